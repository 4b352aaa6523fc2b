# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a rule matches. Source: Condition. compile_condition() declares it for the simulator and for the symbolic engine alike.

The ports of ICMP are its type and code (case chains-by-hand/5), and the protocol of ARP is its opcode (chains-by-hand/6).
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache, partial
from operator import attrgetter
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ..model import Condition, NotSimulated, Rule, Topology
from .packet_context import PacketContext
from .value_sets import MaskedMac, PathsThrough, Prefix, Values

_HIGHEST_PORT = 65535
# By fragment policy, the values of Packet.fragment that it admits.
FRAGMENT_POLICIES = {
    "any": (None, "first", "later"),
    "header": (None, "first"),
    "nonheader": ("later",),
    "unfragmented": (None,),
}


class GroupReference(Struct, frozen=True):
    """It is looked up only when a packet gets as far as its test, because the group may be unread or gone."""

    id: str
    holds_ports: bool = False


class Test(Struct, frozen=True, gc=False):
    """An attribute of the packet or of its path must have one of some values; if the test is inverted, none of them."""

    attribute: str
    wanted: Values | GroupReference
    is_inverted: bool

    def values(self, topology: Topology) -> Values:
        """Raises NotSimulated."""
        wanted = self.wanted
        if not isinstance(wanted, GroupReference):
            return wanted
        return topology.port_groups.resolve(wanted.id).member_set if wanted.holds_ports else topology.addresses_in(wanted.id)


class Match(Struct, frozen=True, gc=False, cache_hash=True):
    """A rule matches if its fragment policy admits the packet, and all tests hold; if the match is inverted, if one fails.

    Inversions do not affect the policy, and the inversion of an empty field means nothing (Condition.matches; case chains-by-hand/4).
    """

    fragment_policy: str
    tests: tuple[Test, ...]
    is_inverted: bool
    unmodelled: str = ""  # why it is unknown whether the rule matches what passes the tests


@lru_cache(maxsize=1024)
def _only(value: object) -> Values:
    return frozenset([value])


def port_range(bounds: list[int | None]) -> range:
    first, last = bounds
    return range(first or 0, (_HIGHEST_PORT if last is None else last) + 1)


_port_group = partial(GroupReference, holds_ports=True)

# By field of a Condition, in the order in which the agent tests them: the attribute, and how the field gives its values.
_FIELDS: dict[str, tuple[str, Callable[[Any], Values | GroupReference]]] = {
    "forward_flow": ("is_return", lambda _is_set: _only(False)),
    "return_flow": ("is_return", _only),
    "untagged": ("vlan", lambda _is_set: _only(None)),
    "vlan": ("vlan", _only),
    "port_group": ("first_port", _port_group),
    "in_port_group": ("in_port", _port_group),
    "out_port_group": ("out_port", _port_group),
    "in_ports": ("in_port", frozenset),
    "out_ports": ("out_port", frozenset),
    "ether_type": ("ether_type", _only),
    "source_mac": ("source_mac", MaskedMac),
    "destination_mac": ("destination_mac", MaskedMac),
    "tos": ("tos", _only),
    "protocol": ("protocol", _only),
    "source": ("source", Prefix),
    "destination": ("destination", Prefix),
    "source_ports": ("source_port", port_range),
    "destination_ports": ("destination_port", port_range),
    "source_group": ("source", GroupReference),
    "destination_group": ("destination", GroupReference),
    "traversed_device": ("passed", PathsThrough),
    "quoted_source": ("quoted_source", Prefix),
    "quoted_destination": ("quoted_destination", Prefix),
    "destination_rewritten": ("destination_rewritten", _only),
}
_values_of = attrgetter(*_FIELDS)


def set_fields(condition: Condition) -> dict[str, Any]:
    """The fields by which a rule matches, in the order in which the agent tests them. Zero is a value."""
    values = zip(_FIELDS, _values_of(condition), strict=True)
    return {name: value for name, value in values if value is not None and value is not False and (value or value == 0)}


@lru_cache(maxsize=65536)
def compile_condition(condition: Condition) -> Match:
    """The result is kept, because to work it out is a third of a simulation."""
    tests = []
    for name, value in set_fields(condition).items():
        attribute, values_from = _FIELDS[name]
        tests.append(Test(attribute, values_from(value), name in condition.inverted))
    # No policy is stored both for a rule without a condition and for a condition with the default policy.
    # Neutron's SNAT rule is one of the latter, so fragments miss it (case healthy/45).
    default_policy = "unfragmented" if tests else "any"
    return Match(condition.fragments or default_policy, tuple(tests), "all" in condition.inverted)


def compile_rule(rule: Rule, condition: Condition) -> Match:
    """Like compile_condition(), with what is not modelled of it. condition: the rule's own, or one that an experiment puts in its place."""
    match = compile_condition(condition)
    if match.fragment_policy not in FRAGMENT_POLICIES:
        return Match("any", (), False, f"rule {rule.id} has the fragment policy {match.fragment_policy}, which is not modelled")
    if rule.condition.unknown_fields:
        return replace(match, unmodelled=f"rule {rule.id} uses {', '.join(rule.condition.unknown_fields)}, which is not modelled")
    return match


# One packet


def matches(rule: Rule, context: PacketContext) -> bool:
    """Raises NotSimulated if the answer depends on a field that is not modelled or a group that was not read, and MalformedAddress."""
    match = compile_rule(rule, context.assumptions.conditions.get(rule, rule.condition))
    if context.packet.fragment not in FRAGMENT_POLICIES[match.fragment_policy]:
        return False
    for test in match.tests:
        if _has_value(context, test) == test.is_inverted:
            return match.is_inverted
    if match.unmodelled:
        raise NotSimulated(match.unmodelled)
    return not match.is_inverted


def _has_value(context: PacketContext, test: Test) -> bool:
    values = test.values(context.topology)
    if test.attribute == "source_port" and context.any_ports and isinstance(values, range):
        return _snat_picks(context, context.any_ports, values)
    of_path = _PATH_ATTRIBUTES.get(test.attribute)
    value = of_path(context) if of_path else getattr(context.packet, test.attribute)
    return value in values


def _snat_picks(context: PacketContext, possible: range, wanted: range) -> bool:
    """Whether the source port that SNAT picks from `possible` is in `wanted`. If that depends on chance, each answer gets a walk."""
    if possible[0] in wanted and possible[-1] in wanted:
        return True
    if possible[-1] < wanted.start or possible[0] >= wanted.stop:
        return False
    ports = f"{wanted.start} to {wanted.stop - 1}"
    return context.either(f"SNAT picks a source port from {ports}", f"SNAT picks a source port outside {ports}")


def _is_return(context: PacketContext) -> bool:
    """Whether the packet is a reply. This test turns on connection tracking, even if its rule fails (ConnTrackState.isForwardFlow)."""
    context.direction_was_asked = True
    return context.is_return


# All other attributes are fields of Packet.
_PATH_ATTRIBUTES: dict[str, Callable[[PacketContext], object]] = {
    "is_return": _is_return,
    "first_port": lambda context: context.first_port and context.first_port.id,
    "in_port": lambda context: context.in_port and context.in_port.id,
    "out_port": lambda context: context.out_port and context.out_port.id,
    "passed": lambda context: context.passed,
    "quoted_source": lambda context: context.packet.quoted and context.packet.quoted.source,
    "quoted_destination": lambda context: context.packet.quoted and context.packet.quoted.destination,
    "destination_rewritten": lambda context: context.destination_rewritten,
}
