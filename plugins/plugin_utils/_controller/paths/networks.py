# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cloud's subnets, and whether networks contain an address. Malformed ones match nothing. PRIVATE to the collection."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable
from functools import cache, lru_cache
from typing import NamedTuple

from ....module_utils._host.facts.topology import Topology


class Subnet(NamedTuple):
    bridge: str | None
    network: str | None
    gateway: str | None


def subnets_of(topology: Topology) -> list[Subnet]:
    """Those of DHCP and of Neutron. The subnet of an uplink has no bridge, and counts as the outside."""
    subnets = [Subnet(subnet["bridge"], subnet["network"], subnet["gateway"]) for subnet in topology["subnets"] or ()]
    bridges = {bridge["id"] for bridge in topology["bridges"] or ()}
    copy = topology["neutron_copy"]
    of_neutron = [Subnet(subnet["network"], subnet["prefix"], subnet["gateway"]) for subnet in (copy and copy["subnets"]) or ()]
    return subnets + [subnet for subnet in of_neutron if subnet.bridge in bridges]


def holds(network: str | None, address: str) -> bool:
    """Whether a network (address/length) contains an address."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(str(network), strict=False)
    except ValueError:
        return False


def held_by(networks: Iterable[str | None]) -> Callable[[str], bool]:
    """A test whether one of many IPv4 networks contains an address, in a time that does not grow with their number."""
    known = set(filter(None, map(_ipv4_network, networks)))
    lengths = {network.prefixlen for network in known}

    @cache
    def test(address: str) -> bool:
        return any(_ipv4_network(f"{address}/{length}") in known for length in lengths)

    return test


@lru_cache(maxsize=16384)
def _ipv4_network(text: str | None) -> ipaddress.IPv4Network | None:
    try:
        return ipaddress.IPv4Network(str(text), strict=False)
    except ValueError:
        return None
