# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a rule matches a packet. Source: Condition.

The ports of ICMP are its type and code (case chains-by-hand/5), and the protocol of ARP is its opcode (chains-by-hand/6).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple, cast

from ...network.packet import mac_number
from ...network.prefixes import contains
from ..index import NotSimulated, Port, Rule, VirtualTopology
from .walk import Walk

_HIGHEST_PORT = 65535
# By fragment policy, the values of Packet.fragment that it admits.
_FRAGMENTS = {
    "any": (None, "first", "later"),
    "header": (None, "first"),
    "nonheader": ("later",),
    "unfragmented": (None,),
}


class _Condition(NamedTuple):
    """tests: for each field that is set, its test, its value, and whether it is inverted."""

    fragments: tuple[str | None, ...]
    tests: list[tuple[Callable[[Any, Walk], bool], Any, bool]]


def matches(rule: Rule, walk: Walk) -> bool:
    """A rule matches if its fragment policy admits the packet, and all fields that are set match. Inversions do not affect the policy,
    and the inversion of an empty field means nothing (Condition.matches; case chains-by-hand/4).

    Raises NotSimulated if the answer depends on a field that is not modelled or a group that was not read, and MalformedAddress.
    """
    fragments, tests = _condition(rule, walk.topology)
    if walk.packet.fragment not in fragments:
        return False
    is_inverted = "all" in rule["inverted"]
    for test, value, must_fail in tests:
        if test(value, walk) == must_fail:
            return is_inverted
    if rule["other"]:
        raise NotSimulated(f"rule {rule['id']} uses {', '.join(rule['other'])}, which is not modelled")
    return not is_inverted


def set_fields(rule: Rule) -> dict[str, Any]:
    """The fields by which a rule matches, in the order in which the agent tests them. Zero is a value."""
    values = cast(Mapping[str, Any], rule)
    return {name: values[name] for name in _TESTS if values[name] is not None and _is_set(values[name])}


def _condition(rule: Rule, topology: VirtualTopology) -> _Condition:
    """It is kept, because to work it out is a third of a simulation. So is the rule, so that its id() stays its own."""
    if id(rule) not in topology.conditions:
        fields = set_fields(rule)
        tests = [(_TESTS[name], value, name in rule["inverted"]) for name, value in fields.items()]
        topology.conditions[id(rule)] = rule, _Condition(_admitted_fragments(rule, has_fields=bool(fields)), tests)
    return cast(_Condition, topology.conditions[id(rule)][1])


def _is_set(value: object) -> bool:
    return bool(value) or (value == 0 and value is not False)


def _admitted_fragments(rule: Rule, has_fields: bool) -> tuple[str | None, ...]:
    # The API shows no policy both for a rule without a condition and for a condition with the default policy.
    # Neutron's SNAT rule is one of the latter, so fragments miss it (case healthy/45).
    default = "unfragmented" if has_fields else "any"
    policy = rule["fragments"] or default
    if policy not in _FRAGMENTS:
        raise NotSimulated(f"rule {rule['id']} has the fragment policy {policy}, which is not modelled")
    return _FRAGMENTS[policy]


def _is_return(walk: Walk) -> bool:
    """Asking is what makes the agent track the connection, even if the rule then fails to match (ConnTrackState.isForwardFlow)."""
    walk.direction_was_asked = True
    return walk.is_return


def _port_id(port: Port | None) -> str | None:
    return port["id"] if port else None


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
    "port_group": lambda group, walk: _port_id(walk.first_port) in walk.topology.ports_in(group),
    "in_port_group": lambda group, walk: _port_id(walk.in_port) in walk.topology.ports_in(group),
    "out_port_group": lambda group, walk: _port_id(walk.out_port) in walk.topology.ports_in(group),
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
