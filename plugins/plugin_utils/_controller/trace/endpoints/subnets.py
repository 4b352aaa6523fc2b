# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cloud's subnets."""

from __future__ import annotations

from typing import NamedTuple

from .....module_utils._host.facts.topology import Topology


class CloudSubnet(NamedTuple):
    bridge: str | None
    network: str | None
    gateway: str | None


def subnets_of(topology: Topology) -> list[CloudSubnet]:
    """Those of DHCP and of Neutron. The subnet of an uplink has no bridge, and counts as the outside."""
    subnets = [CloudSubnet(subnet["bridge"], subnet["network"], subnet["gateway"]) for subnet in topology["subnets"] or ()]
    bridges = {bridge["id"] for bridge in topology["bridges"] or ()}
    copy = topology["neutron_copy"]
    of_neutron = [CloudSubnet(subnet["network"], subnet["prefix"], subnet["gateway"]) for subnet in (copy and copy["subnets"]) or ()]
    return subnets + [subnet for subnet in of_neutron if subnet.bridge in bridges]
