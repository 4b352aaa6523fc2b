#!/bin/sh
# jc 1.25.5 reads `ip route` of a route with several next hops as that many more routes, whose destination is "nexthop".
# A router with a default route over two uplinks (ECMP) seems to have three routes, and none of them leads to the outside.
# Seen: ["default", "nexthop", "nexthop", "10.1.0.0/16"], without an error.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
python3 -m pip install --quiet --disable-pip-version-check --target "$here" jc==1.25.5
PYTHONPATH="$here" python3 - <<'PYTHON'
import jc

routes = """\
default proto bgp metric 20
\tnexthop via 192.0.2.1 dev eth1 weight 1
\tnexthop via 192.0.2.5 dev eth2 weight 1
10.1.0.0/16 dev eth0 proto kernel scope link src 10.1.0.7
"""
seen = [route["ip"] for route in jc.parse("ip_route", routes, quiet=True)]
print(seen)
assert seen == ["default", "nexthop", "nexthop", "10.1.0.0/16"], "it behaves differently now"
PYTHON
