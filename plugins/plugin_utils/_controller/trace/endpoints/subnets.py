# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cloud's subnets."""

from __future__ import annotations

from typing import NamedTuple

from ...topology.model import Topology


class CloudSubnet(NamedTuple):
    bridge: str | None
    network: str | None
    gateway: str | None


def subnets_of(topology: Topology) -> list[CloudSubnet]:
    """Those of DHCP and of Neutron. The subnet of an uplink has no bridge, and counts as the outside."""
    subnets = [CloudSubnet(subnet.bridge_id, subnet.network, subnet.gateway) for subnet in topology.subnets.known]
    of_neutron = [CloudSubnet(subnet.network_id, subnet.prefix, subnet.gateway) for subnet in topology.neutron.subnets.values()]
    return subnets + [subnet for subnet in of_neutron if subnet.bridge in topology.bridges]
