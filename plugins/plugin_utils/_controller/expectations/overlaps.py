# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the expectations that the repairs of another one would meet too, so that a cause does not propose a rule twice."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from netaddr import IPSet

from ..network.ip import is_ipv4
from ..topology.model import Topology
from .repairs import Need, Permission, Repairs

_MAX_CANDIDATES = 20  # each expectation is compared with that many wider ones
_PORT_COUNT = 65536


def wider_entries(topology: Topology, repairs_by_name: Mapping[str, Repairs]) -> dict[str, str]:
    """Map the name of an expectation to that of another whose repairs include its own. That other one is not a key."""

    @cache
    def addresses(permission: Permission) -> IPSet:
        return IPSet([*permission.prefixes, *filter(is_ipv4, topology.neutron.addresses_by_group.get(permission.remote_group, ()))])

    def width(name: str) -> int:
        return sum(addresses(need.permission).size * len(_ports(need.permission)) for need in set(repairs_by_name[name].needs))

    def is_within(need: Need, other: Need) -> bool:
        narrow, wide = need.permission, other.permission
        if (need.port, narrow.direction, narrow.protocol) != (other.port, wide.direction, wide.protocol):
            return False
        has_ports = _ports(narrow)[0] in _ports(wide) and _ports(narrow)[-1] in _ports(wide)
        return has_ports and bool(addresses(narrow) <= addresses(wide))

    def includes(wide: Repairs, narrow: Repairs) -> bool:
        return set(narrow.others) <= set(wide.others) and all(any(is_within(need, other) for other in wide.needs) for need in narrow.needs)

    widest: list[str] = []
    wider: dict[str, str] = {}
    for name in sorted(repairs_by_name, key=width, reverse=True):
        if found := next((other for other in widest[:_MAX_CANDIDATES] if includes(repairs_by_name[other], repairs_by_name[name])), ""):
            wider[name] = found
        else:
            widest.append(name)
    return wider


def _ports(permission: Permission) -> range:
    """Return a permission's ports. ICMP's type and code count as one, of which they are the two bytes."""
    if not permission.ports:
        return range(_PORT_COUNT)
    first, _colon, last = permission.ports.partition(":")
    if permission.protocol == "icmp":
        first = last = str(int(first) * 256 + int(last))
    return range(int(first), int(last or first) + 1)
