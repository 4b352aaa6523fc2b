#!/bin/sh
# jc 1.25.5 shifts the columns of `ntpq -pnw` by two where a peer's IPv6 address is too long for its column.
# ntpq then prints the address on a line of its own, and the reference below it is taken for the peer: its reachability reads as its delay.
# Seen: {"remote": "198.51.100.7", "reach": 0, "delay": -1.201}, without an error; the real values are 377 and 0.512.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
python3 -m pip install --quiet --disable-pip-version-check --target "$here" jc==1.25.5
PYTHONPATH="$here" python3 - <<'PYTHON'
import jc

peers = """\
     remote           refid      st t when poll reach   delay   offset  jitter
==============================================================================
*2001:db8:1234:5678::123
                 198.51.100.7     2 u   33   64  377    0.512   -1.201   0.044
"""
_address, below = jc.parse("ntpq", peers, quiet=True)
seen = {name: below[name] for name in ("remote", "reach", "delay")}
print(seen)
assert seen == {"remote": "198.51.100.7", "reach": 0, "delay": -1.201}, "it behaves differently now"
PYTHON
