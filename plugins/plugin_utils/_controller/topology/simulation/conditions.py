# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a rule matches a packet. Source: Condition.

The ports of ICMP are its type and code (case chains-by-hand/5), and the protocol of ARP is its opcode (chains-by-hand/6).
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Any, NamedTuple

from ...network.packet import mac_number
from ...network.prefixes import contains
from ..model import Condition, NotSimulated, Port, Rule
from .walk import Walk

_HIGHEST_PORT = 65535
# By fragment policy, the values of Packet.fragment that it admits.
_FRAGMENTS = {
    "any": (None, "first", "later"),
    "header": (None, "first"),
    "nonheader": ("later",),
    "unfragmented": (None,),
}


class _Compiled(NamedTuple):
    """tests: for each field that is set, its test, its value, and whether it is inverted."""

    fragment_policy: str
    tests: list[tuple[Callable[[Any, Walk], bool], Any, bool]]


def matches(rule: Rule, walk: Walk) -> bool:
    """A rule matches if its fragment policy admits the packet, and all fields that are set match. Inversions do not affect the policy,
    and the inversion of an empty field means nothing (Condition.matches; case chains-by-hand/4).

    Raises NotSimulated if the answer depends on a field that is not modelled or a group that was not read, and MalformedAddress.
    """
    policy, tests = _compiled(rule.condition)
    if policy not in _FRAGMENTS:
        raise NotSimulated(f"rule {rule.id} has the fragment policy {policy}, which is not modelled")
    if walk.packet.fragment not in _FRAGMENTS[policy]:
        return False
    is_inverted = "all" in rule.condition.inverted
    for test, value, must_fail in tests:
        if test(value, walk) == must_fail:
            return is_inverted
    if rule.condition.unknown_fields:
        raise NotSimulated(f"rule {rule.id} uses {', '.join(rule.condition.unknown_fields)}, which is not modelled")
    return not is_inverted


def set_fields(condition: Condition) -> dict[str, Any]:
    """The fields by which a rule matches, in the order in which the agent tests them. Zero is a value."""
    values = {name: getattr(condition, name) for name in _TESTS}
    return {name: value for name, value in values.items() if _is_set(value)}


@lru_cache(maxsize=65536)
def _compiled(condition: Condition) -> _Compiled:
    """It is kept, because to work it out is a third of a simulation."""
    tests = [(_TESTS[name], value, name in condition.inverted) for name, value in set_fields(condition).items()]
    # No policy is stored both for a rule without a condition and for a condition with the default policy.
    # Neutron's SNAT rule is one of the latter, so fragments miss it (case healthy/45).
    default_policy = "unfragmented" if tests else "any"
    return _Compiled(condition.fragments or default_policy, tests)


def _is_set(value: object) -> bool:
    return bool(value) or (value == 0 and value is not False)


def _is_return(walk: Walk) -> bool:
    """Asking is what makes the agent track the connection, even if the rule then fails to match (ConnTrackState.isForwardFlow)."""
    walk.direction_was_asked = True
    return walk.is_return


def _port_id(port: Port | None) -> str | None:
    return port.id if port else None


def is_mac(masked_mac: str, mac: str) -> bool:
    """Raises MalformedAddress."""
    wanted, _slash, mask = masked_mac.partition("/")
    return (mac_number(wanted) ^ mac_number(mac)) & mac_number(mask or "ffff.ffff.ffff") == 0


def port_range(bounds: list[int | None]) -> range:
    first, last = bounds
    return range(first or 0, (_HIGHEST_PORT if last is None else last) + 1)


def _has_source_port(bounds: list[int | None], walk: Walk) -> bool:
    wanted = port_range(bounds)
    possible = walk.any_ports or [walk.packet.source_port]
    if possible[0] in wanted and possible[-1] in wanted:
        return True
    if possible[-1] < wanted.start or possible[0] >= wanted.stop:
        return False
    ports = f"{wanted.start} to {wanted.stop - 1}"
    return walk.either(f"SNAT picks a source port from {ports}", f"SNAT picks a source port outside {ports}")


def _quotes_source(prefix: str, walk: Walk) -> bool:
    return walk.packet.quoted is not None and contains(prefix, walk.packet.quoted.source)


def _quotes_destination(prefix: str, walk: Walk) -> bool:
    return walk.packet.quoted is not None and contains(prefix, walk.packet.quoted.destination)


_TESTS: dict[str, Callable[[Any, Walk], bool]] = {
    "forward_flow": lambda _wanted, walk: not _is_return(walk),
    "return_flow": lambda _wanted, walk: _is_return(walk),
    "untagged": lambda _wanted, walk: walk.packet.vlan is None,
    "vlan": lambda vlan, walk: walk.packet.vlan == vlan,
    "port_group": lambda group, walk: _port_id(walk.first_port) in walk.topology.port_groups.resolve(group).member_set,
    "in_port_group": lambda group, walk: _port_id(walk.in_port) in walk.topology.port_groups.resolve(group).member_set,
    "out_port_group": lambda group, walk: _port_id(walk.out_port) in walk.topology.port_groups.resolve(group).member_set,
    "in_ports": lambda ports, walk: _port_id(walk.in_port) in ports,
    "out_ports": lambda ports, walk: _port_id(walk.out_port) in ports,
    "ether_type": lambda ether_type, walk: walk.packet.ether_type == ether_type,
    "source_mac": lambda mac, walk: is_mac(mac, walk.packet.source_mac),
    "destination_mac": lambda mac, walk: is_mac(mac, walk.packet.destination_mac),
    "tos": lambda tos, walk: walk.packet.tos == tos,
    "protocol": lambda protocol, walk: walk.packet.protocol == protocol,
    "source": lambda prefix, walk: contains(prefix, walk.packet.source),
    "destination": lambda prefix, walk: contains(prefix, walk.packet.destination),
    "source_ports": _has_source_port,
    "destination_ports": lambda bounds, walk: walk.packet.destination_port in port_range(bounds),
    "source_group": lambda group, walk: walk.packet.source in walk.topology.addresses_in(group),
    "destination_group": lambda group, walk: walk.packet.destination in walk.topology.addresses_in(group),
    "traversed_device": lambda device, walk: device in walk.passed,
    "quoted_source": _quotes_source,
    "quoted_destination": _quotes_destination,
    "destination_rewritten": lambda _wanted, walk: walk.destination_rewritten,
}
