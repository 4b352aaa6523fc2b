#!/bin/sh
# Open vSwitch's own Python reader of datapath flows (ovs 4.0.0, ovs.flow.odp) refuses a flow that `ovs-appctl dpctl/dump-flows -m` prints
# on every host with a tunnel: with -m ports have names, and it wants the argument of tnl_pop to be a number.
# Seen: ParseError; with the port's number, as without -m, the same flow is read.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
python3 -m pip install --quiet --disable-pip-version-check --target "$here" ovs==4.0.0 netaddr==1.3.0 pyparsing==3.2.5
PYTHONPATH="$here" python3 - <<'PYTHON'
from ovs.flow.kv import ParseError
from ovs.flow.odp import ODPFlow

flow = (
    "recirc_id(0),in_port(%s),eth(src=02:00:00:00:00:01,dst=02:00:00:00:00:02),eth_type(0x0800),"
    "ipv4(proto=17,frag=no),udp(dst=4789), packets:7, bytes:700, used:0.1s, actions:tnl_pop(%s)"
)
assert ODPFlow(flow % (1, 3)).info["packets"] == 7
try:
    ODPFlow(flow % ("eth1", "vxlan_sys_4789"))
except ParseError as error:
    print(f"{type(error).__name__}: {str(error)[:80]}")
else:
    raise SystemExit("it behaves differently now")
PYTHON
