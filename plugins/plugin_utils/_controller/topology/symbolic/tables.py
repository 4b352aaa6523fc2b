# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Chains and routing tables, prepared once for the many flows that pass them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from itertools import groupby

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import is_ipv4, parse_network
from ..model import Route, Router, Rule, Topology
from ..simulation.chains import rules_to_run
from ..simulation.conditions import Match, Test, compile_condition, compile_rule
from ..simulation.nat import is_static
from ..simulation.router import is_local, is_plugged
from ..simulation.value_sets import Prefix
from .expressions import Address, NatTable, having
from .matcher import Matcher
from .sets import Connections
from .space import Space

_ANY_SOURCE = "0.0.0.0/0"
_TERMINAL_TYPES = ("accept", "drop", "reject", "return")
TRANSLATED_FIELD = {"dnat": "destination", "snat": "source"}


class CompiledRule(Struct, frozen=True):
    """A rule, or a run of rules that act as one.

    rule                the first of `rules`
    asks_for_direction  it tests for forward or return flow
    table               for a run of static NAT rules that differ only in their addresses. Then `matcher` has what they share
    """

    rule: Rule
    rules: Sequence[Rule]
    matcher: Matcher
    asks_for_direction: bool
    table: NatTable | None


class _Step(Struct, frozen=True):
    """A rule that can have an effect. address: the one that it translates, if `match` lacks that test."""

    rule: Rule
    match: Match
    address: str | None = None

    def run_key(self) -> object:
        """Equal for rules that act as one if they follow each other. Each drop stays apart, because it may be reported."""
        if self.address:
            return self.rule.type, self.rule.action, self.match
        is_mergeable = self.rule.type in ("accept", "return") and not _asks_for_direction(self.rule)
        return self.rule.type if is_mergeable else self.rule


def compile_chain(topology: Topology, space: Space, matcher_of: Callable[[Sequence[Match]], Matcher], chain: str) -> list[CompiledRule]:
    """A chain's instructions. Raises NotSimulated."""
    compiled_rules = []
    for _key, run in groupby(_steps(topology, chain), _Step.run_key):
        steps = list(run)
        first = steps[0]
        matcher = matcher_of(tuple({step.match: None for step in steps}))
        table = _nat_table(space, steps) if first.address else None
        compiled_rules.append(CompiledRule(first.rule, [step.rule for step in steps], matcher, _asks_for_direction(first.rule), table))
    return compiled_rules


def _steps(topology: Topology, chain: str) -> Iterator[_Step]:
    """Without the repeats that Neutron adds for each floating IP, which never match."""
    terminal_matches: set[Match] = set()
    for rule in rules_to_run(topology, chain):
        match = compile_rule(rule, rule.condition)
        if match in terminal_matches or _has_no_effect(topology, rule):
            continue
        if rule.type in _TERMINAL_TYPES:
            terminal_matches.add(match)
            yield _Step(rule, match)
        else:
            terminal_matches.clear()  # the headers may change here
            yield _without_address_test(rule, match)


def _asks_for_direction(rule: Rule) -> bool:
    """That matters only for whole packets, since fragments get no reply."""
    condition = rule.condition
    return (condition.forward_flow or condition.return_flow) and condition.fragments != "nonheader"


def _has_no_effect(topology: Topology, rule: Rule) -> bool:
    """Whether a rule can be skipped: it always jumps to an empty chain, only traces, or needs a quoted packet, which no flow has."""
    condition = rule.condition
    if rule.jump_chain and not compile_condition(condition).tests:
        target = topology.rules_of(rule.jump_chain)
        return rule.type == "jump" and target.is_whole and not target.known
    needs_quoted_packet = bool(condition.quoted_source or condition.quoted_destination) and not condition.inverted
    return needs_quoted_packet or rule.type == "trace"


def _without_address_test(rule: Rule, match: Match) -> _Step:
    prefix = _translated_prefix(rule)
    if prefix is None:
        return _Step(rule, match)
    address_test = Test(TRANSLATED_FIELD[rule.type], Prefix(prefix), is_inverted=False)
    shared = replace(match, tests=tuple(test for test in match.tests if test != address_test))
    return _Step(rule, shared, prefix.removesuffix("/32"))


def _nat_table(space: Space, steps: Sequence[_Step]) -> NatTable:
    table = NatTable(space)
    for step in steps:
        table.targets.setdefault(str(step.address), step.rule.nat_targets[0].first_address)
    return table


def _translated_prefix(rule: Rule) -> str | None:
    """The one address that a plain static NAT rule translates before it leaves its chain; None for any other rule."""
    is_plain = not rule.condition.inverted and not rule.condition.unknown_fields
    if not (is_plain and rule.nat_targets and is_static(rule) and rule.action in _TERMINAL_TYPES):
        return None
    prefix: str = getattr(rule.condition, TRANSLATED_FIELD[rule.type])
    return prefix if is_ipv4(prefix) and parse_network(prefix).size == 1 else None


class NextHop(Struct, frozen=True, order=True):
    """What a route does. Routes with the same next hop give one flow."""

    type: str
    port_id: str = ""
    gateway: str = ""


class Candidate(Struct, frozen=True):
    """A route. is_stale: its port is disabled, so only agents that have run since before still use it."""

    source: Prefix
    next_hop: NextHop
    is_stale: bool = False


class EqualRoutes(Struct, frozen=True):
    """Routes with one destination and one weight."""

    destination: Prefix
    candidates: list[Candidate]


class RoutingTable:
    """The IPv4 routes of a router's plugged ports. Raises NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, space: Space, router: Router) -> None:
        self._space = space
        self._classes = cache(self._classify)
        self._tests_source = any(route.source != _ANY_SOURCE for route in router.routes.all())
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

    def look_up(self, source: Address, destination: Address) -> dict[tuple[NextHop, ...], Connections]:
        """The routed connections, by the next hops among which chance picks. Raises MalformedAddress."""
        return self._classes(source if self._tests_source else self._space.client, destination)

    def _classify(self, source: Address, destination: Address) -> dict[tuple[NextHop, ...], Connections]:
        unrouted = self._space.everything
        classes: dict[tuple[NextHop, ...], Connections] = {}
        for routes in self._routes_for(destination):
            fitting = unrouted & having(self._space, destination, routes.destination)
            for next_hops, connections in self._split_by_usable_routes(routes.candidates, source, fitting) if fitting else ():
                unrouted -= connections
                classes[next_hops] = classes.get(next_hops, connections) | connections
        return classes

    def _split_by_usable_routes(
        self, candidates: list[Candidate], source: Address, fitting: Connections
    ) -> list[tuple[tuple[NextHop, ...], Connections]]:
        """Split a set by the next hops that it can take, since equal routes may be for different sources. Unrouted parts are left out."""
        classes: list[tuple[set[NextHop], Connections]] = [(set(), fitting)]
        for candidate in candidates:
            usable = having(self._space, source, candidate.source)
            if candidate.is_stale:
                usable -= self._space.agent_restarted
            with_route = [(next_hops | {candidate.next_hop}, connections & usable) for next_hops, connections in classes]
            without_route = [(next_hops, connections - usable) for next_hops, connections in classes]
            classes = [(next_hops, connections) for next_hops, connections in with_route + without_route if connections]
        return [(tuple(sorted(next_hops)), connections) for next_hops, connections in classes if next_hops]

    def _routes_for(self, destination: Address) -> list[EqualRoutes]:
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
