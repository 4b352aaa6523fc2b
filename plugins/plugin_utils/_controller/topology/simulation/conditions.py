# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile rule conditions, for both the simulator and the symbolic engine, and match them against a packet.

For ICMP, the source and destination ports hold the type and code (case chains-by-hand/5). For ARP, the protocol holds the opcode
(chains-by-hand/6). Source: MidoNet's Condition.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Sequence
from functools import lru_cache, partial
from operator import attrgetter
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ..model import Condition, NotSimulated, Port, Rule, Topology
from .packet_context import PacketContext
from .value_sets import MaskedMac, PathsThrough, Prefix, Values

UNKNOWN_TOS = "a rule tests the TOS byte, which a QoS policy on the way may have changed, and QoS policies are not read"
_HIGHEST_PORT = 65535
# By fragment policy, the values of Packet.fragment that it admits.
FRAGMENT_POLICIES = {
    "any": (None, "first", "later"),
    "header": (None, "first"),
    "nonheader": ("later",),
    "unfragmented": (None,),
}


class GroupReference(Struct, frozen=True):
    """A reference to an address group or, if `holds_ports` is set, a port group.

    The group may be unread or deleted, so it is looked up only when a packet reaches the test that uses it.
    """

    id: str
    holds_ports: bool = False


class Test(Struct, frozen=True, gc=False):
    """A requirement that an attribute of the packet or its path is in a set of values or, if inverted, is not."""

    attribute: str
    wanted: Values | GroupReference
    is_inverted: bool

    def values(self, topology: Topology) -> Values:
        """Return the set of values to test against, looking up the members if the test refers to a group.

        Raises:
            NotSimulated: The group does not exist, or its members were not read in full.
        """
        wanted = self.wanted
        if not isinstance(wanted, GroupReference):
            return wanted
        if wanted.holds_ports:
            return topology.port_groups.resolve(wanted.id).member_set
        return topology.addresses_in(wanted.id)


class Match(Struct, frozen=True, gc=False, cache_hash=True):
    """A compiled rule condition.

    A packet matches if the fragment policy admits it and all tests pass or, with `is_inverted`, at least one test fails. Inversion never
    applies to the fragment policy, and inverting an unset field has no effect (MidoNet's Condition.matches; case chains-by-hand/4).
    """

    fragment_policy: str
    tests: tuple[Test, ...]
    is_inverted: bool
    unmodelled: str = ""  # if set, the reason why a packet that passes all tests cannot be simulated


@lru_cache(maxsize=1024)
def _singleton(value: object) -> Values:
    """Return a set that contains only `value`. The cache lets rules share these sets."""
    return frozenset([value])


def port_range(bounds: list[int | None]) -> range:
    """Convert inclusive [first, last] port bounds to a range. None leaves that end unrestricted."""
    first, last = bounds
    return range(first or 0, (_HIGHEST_PORT if last is None else last) + 1)


_port_group = partial(GroupReference, holds_ports=True)

# Condition field -> (packet or path attribute that it tests, function that converts the field to a set of values).
# The fields are in the order in which the agent tests them.
_FIELDS: dict[str, tuple[str, Callable[[Any], Values | GroupReference]]] = {
    "forward_flow": ("is_return", lambda _is_set: _singleton(False)),
    "return_flow": ("is_return", _singleton),
    "untagged": ("vlan", lambda _is_set: _singleton(None)),
    "vlan": ("vlan", _singleton),
    "port_group": ("first_port", _port_group),
    "in_port_group": ("in_port", _port_group),
    "out_port_group": ("out_port", _port_group),
    "in_ports": ("in_port", frozenset),
    "out_ports": ("out_port", frozenset),
    "ether_type": ("ether_type", _singleton),
    "source_mac": ("source_mac", MaskedMac),
    "destination_mac": ("destination_mac", MaskedMac),
    "tos": ("tos", _singleton),
    "protocol": ("protocol", _singleton),
    "source": ("source", Prefix),
    "destination": ("destination", Prefix),
    "source_ports": ("source_port", port_range),
    "destination_ports": ("destination_port", port_range),
    "source_group": ("source", GroupReference),
    "destination_group": ("destination", GroupReference),
    "traversed_device": ("passed", PathsThrough),
    "quoted_source": ("quoted_source", Prefix),
    "quoted_destination": ("quoted_destination", Prefix),
    "destination_rewritten": ("destination_rewritten", _singleton),
}
_get_field_values = attrgetter(*_FIELDS)


def set_fields(condition: Condition) -> dict[str, Any]:
    """Return the match fields that a condition sets, as {name: value}, in the order in which the agent tests them.

    None, False and empty values count as unset, but the number 0 is a real value.
    """
    values = zip(_FIELDS, _get_field_values(condition), strict=True)
    return {name: value for name, value in values if value is not None and value is not False and (value or value == 0)}


@lru_cache(maxsize=65536)
def compile_condition(condition: Condition) -> Match:
    """Compile a rule's condition into one test for each field that it sets.

    The result is cached, because compiling would otherwise take a third of a simulation's time.
    """
    tests = []
    for name, value in set_fields(condition).items():
        attribute, make_value_set = _FIELDS[name]
        tests.append(Test(attribute, make_value_set(value), is_inverted=name in condition.inverted))
    # A missing fragment policy means "any" for a rule without a condition, and the default "unfragmented" otherwise.
    # Neutron's SNAT rule has the default, so it does not match fragments (case healthy/45).
    default_policy = "unfragmented" if tests else "any"
    return Match(condition.fragments or default_policy, tuple(tests), is_inverted="all" in condition.inverted)


def compile_rule(rule: Rule, condition: Condition) -> Match:
    """Compile a rule's condition, and set Match.unmodelled if it has an unknown fragment policy or unknown fields.

    Args:
        condition: The rule's own condition, or its replacement in a what-if simulation.
    """
    match = compile_condition(condition)
    if match.fragment_policy not in FRAGMENT_POLICIES:
        # Match every packet, so that any packet that reaches this rule is reported as not simulated.
        return Match(
            fragment_policy="any",
            tests=(),
            is_inverted=False,
            unmodelled=f"rule {rule.id} has the fragment policy {match.fragment_policy}, which is not modelled",
        )
    if rule.condition.unknown_fields:
        return replace(match, unmodelled=f"rule {rule.id} uses {', '.join(rule.condition.unknown_fields)}, which is not modelled")
    return match


# Matching a single packet


def matches(rule: Rule, context: PacketContext) -> bool:
    """Return whether a rule matches the current packet. A what-if simulation may override the rule's condition.

    Raises:
        NotSimulated: The result depends on a field that is not modelled, or a group that was not read.
        MalformedAddress: An address cannot be parsed.
    """
    match = compile_rule(rule, context.assumptions.condition_overrides.get(rule, rule.condition))
    if context.packet.fragment not in FRAGMENT_POLICIES[match.fragment_policy]:
        return False
    for test in match.tests:
        test_fails = _attribute_in_values(context, test) == test.is_inverted
        if test_fails:
            return match.is_inverted
    if match.unmodelled:
        raise NotSimulated(match.unmodelled)
    return not match.is_inverted


def _attribute_in_values(context: PacketContext, test: Test) -> bool:
    """Return whether the tested attribute of the packet or its path is among the test's values, ignoring inversion.

    After dynamic SNAT the source port may be any of several ports, so all of them are compared.
    """
    values = test.values(context.topology)
    if test.attribute == "source_port" and context.possible_snat_ports and isinstance(values, range):
        return _snat_port_matches(context, context.possible_snat_ports, values)
    get_from_context = _PATH_ATTRIBUTES.get(test.attribute)
    value = get_from_context(context) if get_from_context else getattr(context.packet, test.attribute)
    return value in values


def _snat_port_matches(context: PacketContext, snat_ports: Sequence[int], rule_ports: range) -> bool:
    """Return whether the source port that SNAT picks from `snat_ports` is in `rule_ports`.

    If only some of SNAT's ports match, the simulation branches, and each case becomes a separate outcome with the ports that remain.
    """
    start, stop = bisect_left(snat_ports, rule_ports.start), bisect_left(snat_ports, rule_ports.stop)
    matching = snat_ports[start:stop]
    if not matching:
        return False
    if len(matching) == len(snat_ports):
        return True
    ports = f"{rule_ports.start} to {rule_ports.stop - 1}"
    matches = context.branch_on(f"SNAT picks a source port from {ports}", f"SNAT picks a source port outside {ports}")
    context.possible_snat_ports = matching if matches else [*snat_ports[:start], *snat_ports[stop:]]
    return matches


def _is_return(context: PacketContext) -> bool:
    """Return whether the packet is a reply, and turn on connection tracking.

    MidoNet tracks a connection once any rule tests its direction, even if that rule does not match (ConnTrackState.isForwardFlow).
    """
    context.direction_was_asked = True
    return context.is_return


def _visible_port(context: PacketContext, port: Port | None) -> str | None:
    """Return the UUID of the packet's input or output port, if it has one and the current chain can see it."""
    is_hidden = context.current_port_id is not None and not context.topology.agents.port_filters_see_ports
    return None if port is None or is_hidden else port.id


def _tos(context: PacketContext) -> int:
    """Return the packet's TOS byte, or raise NotSimulated if a QoS policy may have changed it."""
    if context.may_be_marked:
        raise NotSimulated(UNKNOWN_TOS)
    return context.packet.tos


# Getters for the attributes that are not plain fields of Packet.
_PATH_ATTRIBUTES: dict[str, Callable[[PacketContext], object]] = {
    "is_return": _is_return,
    "first_port": lambda context: context.first_port.id if context.first_port else None,
    "in_port": lambda context: _visible_port(context, context.in_port),
    "out_port": lambda context: _visible_port(context, context.out_port),
    "tos": _tos,
    "passed": lambda context: context.traversed_ids,
    "quoted_source": lambda context: context.packet.quoted.source if context.packet.quoted else None,
    "quoted_destination": lambda context: context.packet.quoted.destination if context.packet.quoted else None,
    "destination_rewritten": lambda context: context.destination_rewritten,
}
