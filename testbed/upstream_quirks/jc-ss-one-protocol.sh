#!/bin/sh
# jc 1.25.5 cannot read `ss -uln`: asked for one protocol only, ss leaves out the column Netid, and the parser needs it.
# Seen: KeyError('netid'). With two protocols (`ss -tuln`) the same sockets are read.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
python3 -m pip install --quiet --disable-pip-version-check --target "$here" jc==1.25.5
PYTHONPATH="$here" python3 - <<'PYTHON'
import jc

two = """\
Netid State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process
udp   UNCONN 0      0            0.0.0.0:6677      0.0.0.0:*
"""
one = """\
State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process
UNCONN 0      0            0.0.0.0:6677      0.0.0.0:*
"""
assert jc.parse("ss", two, quiet=True)[0]["local_port"] == "6677"
try:
    jc.parse("ss", one, quiet=True)
except KeyError as error:
    print(repr(error))
    assert error.args == ("netid",), "it behaves differently now"
else:
    raise SystemExit("it behaves differently now")
PYTHON
