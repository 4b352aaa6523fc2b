#!/bin/sh
# Run a command, and add its wall time to a file. `make test-all` prints that file at its end.
#
# usage: timed.sh FILE NAME COMMAND…
set -u

file=$1 name=$2
shift 2
began=$(date +%s)
"$@"
code=$?
result=passed
[ $code -eq 0 ] || result=FAILED
printf '%6d s  %-18s %s\n' $(($(date +%s) - began)) "$name" "$result" >>"$file"
exit $code
