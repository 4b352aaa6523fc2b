# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Chains and routing tables, prepared once for the many flows that pass them."""

from __future__ import annotations

from collections import defaultdict
from typing import NamedTuple

from ...network.ip import is_ipv4, parse_network
from ..model import Route, Router, Rule, Topology
from ..simulation.chains import rules_to_run
from ..simulation.conditions import Match, Test, compile_condition
from ..simulation.nat import is_static
from ..simulation.router import is_local, is_plugged
from ..simulation.values import Prefix
from .expressions import Address, NatTable
from .space import Space

_ENDING_TYPES = ("accept", "drop", "reject", "return")
TRANSLATED_FIELD = {"dnat": "destination", "snat": "source"}


class Instruction(NamedTuple):
    """A rule, or with `table` a run of static NAT rules that differ only in their addresses. Then `match` is what they share."""

    rule: Rule
    match: Match
    table: NatTable | None = None

    @property
    def asks_for_direction(self) -> bool:
        """Whether the rule tests for forward or return flow. That matters only for whole packets, since fragments get no reply."""
        condition = self.rule.condition
        return (condition.forward_flow or condition.return_flow) and condition.fragments != "nonheader"


def compile_chain(topology: Topology, space: Space, chain: str) -> list[Instruction]:
    """A chain's instructions, without the repeats that Neutron adds for each floating IP, which never match. Raises NotSimulated."""
    instructions: list[Instruction] = []
    ending_matches: set[Match] = set()
    for rule in rules_to_run(topology, chain):
        match = compile_condition(rule.condition)
        if match in ending_matches or _has_no_effect(topology, rule):
            continue
        if rule.type in _ENDING_TYPES:
            ending_matches.add(match)
            instructions.append(Instruction(rule, match))
        else:
            ending_matches.clear()  # the headers may change here
            _append(space, instructions, Instruction(rule, match))
    return instructions


def _has_no_effect(topology: Topology, rule: Rule) -> bool:
    """Whether a rule can be skipped: it always jumps to an empty chain, only traces, or needs a quoted packet, which no flow has."""
    condition = rule.condition
    if rule.jump_chain and not compile_condition(condition).tests:
        target = topology.rules_of(rule.jump_chain)
        return rule.type == "jump" and target.is_whole and not target.known
    needs_quoted_packet = bool(condition.quoted_source or condition.quoted_destination) and not condition.inverted
    return needs_quoted_packet or rule.type == "trace"


def _append(space: Space, instructions: list[Instruction], instruction: Instruction) -> None:
    """Append an instruction. Consecutive static NAT rules that differ only in their single addresses are merged into one NatTable."""
    rule, match, _table = instruction
    prefix = _translated_prefix(rule)
    if prefix is None:
        instructions.append(instruction)
        return
    address_test = Test(TRANSLATED_FIELD[rule.type], Prefix(prefix), is_inverted=False)
    shared = match._replace(tests=tuple(test for test in match.tests if test != address_test))
    last = instructions[-1] if instructions else instruction
    table = last.table
    if table is None or (last.rule.type, last.rule.action, last.match) != (rule.type, rule.action, shared):
        table = NatTable(space)
        instructions.append(Instruction(rule, shared, table))
    table.targets.setdefault(prefix.removesuffix("/32"), rule.nat_targets[0].first_address)


def _translated_prefix(rule: Rule) -> str | None:
    """The one address that a plain static NAT rule translates before it leaves its chain; None for any other rule."""
    is_plain = not rule.condition.inverted and not rule.condition.unknown_fields
    if not (is_plain and rule.nat_targets and is_static(rule) and rule.action in _ENDING_TYPES):
        return None
    prefix: str = getattr(rule.condition, TRANSLATED_FIELD[rule.type])
    return prefix if is_ipv4(prefix) and parse_network(prefix).size == 1 else None


class NextHop(NamedTuple):
    """What a route does. Routes with the same next hop give one flow."""

    type: str
    port_id: str = ""
    gateway: str = ""


class Candidate(NamedTuple):
    """A route. is_stale: its port is disabled, so only agents that have run since before still use it."""

    source: Prefix
    next_hop: NextHop
    is_stale: bool = False


class EqualRoutes(NamedTuple):
    """Routes with one destination and one weight."""

    destination: Prefix
    candidates: list[Candidate]


class RoutingTable:
    """The IPv4 routes of a router's plugged ports. Raises NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, router: Router) -> None:
        by_rank: dict[tuple[int, int, int], EqualRoutes] = {}
        for route in router.routes.all():
            destination = parse_network(route.destination)
            candidate = _candidate(topology, route)
            if candidate and destination.version == 4:
                host_bits = 32 - destination.prefixlen
                rank = host_bits, destination.first >> host_bits, route.weight
                by_rank.setdefault(rank, EqualRoutes(Prefix(route.destination), [])).candidates.append(candidate)
        self._best_first = [by_rank[rank] for rank in sorted(by_rank)]
        self._by_host_bits: dict[int, dict[int, list[EqualRoutes]]] = defaultdict(dict)
        for (host_bits, leading_bits, _weight), routes in zip(sorted(by_rank), self._best_first, strict=True):
            self._by_host_bits[host_bits].setdefault(leading_bits, []).append(routes)

    def routes_for(self, destination: Address) -> list[EqualRoutes]:
        """The routes that may match, the best first. A constant address uses an index: an edge can have a route for each floating IP."""
        if not isinstance(destination, str):
            return self._best_first
        number = parse_network(destination).first
        return [routes for host_bits, networks in self._by_host_bits.items() for routes in networks.get(number >> host_bits, ())]


def _candidate(topology: Topology, route: Route) -> Candidate | None:
    source = Prefix(route.source)
    if route.type not in ("normal", "local"):
        return Candidate(source, NextHop(route.type))
    forwarding = NextHop("normal", str(route.port_id), route.gateway or "")
    port = topology.ports.get(forwarding.port_id)
    if port is None:  # only the flows that take this route become unknown
        return Candidate(source, forwarding)
    if not is_plugged(port):
        return None
    next_hop = NextHop("local") if is_local(topology, route) else forwarding
    return Candidate(source, next_hop, is_stale=not port.admin_up)
