# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.undo: After midonet_capture, midonet_mm_trace or midonet_probe only. Prints their results and has their timers undo them at once.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2035  # the file names start with a letter
# shellcheck disable=SC2154  # variables come from other parts of the script

for directory in "/var/run/midonet-undo.$tool_run".*; do
  cd "$directory" 2>/dev/null || continue
  section "${directory##*.}"
  case $directory in
    *.mm_trace) tail -c "+$(($(cat offset) + 1))" /var/log/midolman/mm-trace.log | head -c 500000; echo ;;
    *.probe) tail -n 1 errors ;;
    *.capture)
      # libpcap holds packets back for up to a second.
      sleep 1
      awk "$(include packet_headers.awk)" *:*
      ;;
  esac
  : >stop
done
cd /
for second in 1 2 3 4 5 6 7 8 9 10 11 12; do
  set -- "/var/run/midonet-undo.$tool_run".*
  [ -e "$1" ] || { section undone; exit; }
  sleep 1
done
