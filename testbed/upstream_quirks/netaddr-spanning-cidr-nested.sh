#!/bin/sh
# netaddr 1.3.0: spanning_cidr() promises one network that spans all of its inputs. If one of them contains the others, as an aggregate
# contains its subnets, the result can be smaller than that input: the end is taken from the network that sorts last.
# Seen: 10.0.0.0/16, 10.0.1.0/24 and 10.0.2.0/24 give 10.0.0.0/22; 10.0.0.0/8 and 10.1.0.0/16 give 10.0.0.0/15.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
python3 -m pip install --quiet --disable-pip-version-check --target "$here" netaddr==1.3.0
PYTHONPATH="$here" python3 - <<'PYTHON'
from netaddr import IPNetwork, spanning_cidr

for networks, seen in (
    (["10.0.0.0/16", "10.0.1.0/24", "10.0.2.0/24"], "10.0.0.0/22"),
    (["10.0.0.0/8", "10.1.0.0/16"], "10.0.0.0/15"),
):
    span = spanning_cidr(networks)
    print(networks, "->", span)
    assert str(span) == seen and IPNetwork(networks[0]) not in span, "it behaves differently now"
PYTHON
