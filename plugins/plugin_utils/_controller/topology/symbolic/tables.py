# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile chains and routing tables once, for the many flows that pass through them."""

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
    """A rule, or several consecutive rules that can be evaluated as one.

    Attributes:
        rule: The first of `rules`.
        tests_flow_direction: Whether the rule tests for forward or return flow.
        table: The address mapping, if these are static NAT rules that differ only in their addresses. In that case `matcher` holds only the
            tests that they share.
    """

    rule: Rule
    rules: Sequence[Rule]
    matcher: Matcher
    tests_flow_direction: bool
    table: NatTable | None


class _EffectiveRule(Struct, frozen=True):
    """A rule that can have an effect, with its compiled condition.

    Attributes:
        static_nat_address: The single address that a static NAT rule translates. If it is set, `match` omits the test for that address.
    """

    rule: Rule
    match: Match
    static_nat_address: str | None = None

    def merge_key(self) -> object:
        """Return a key that is equal for consecutive rules that can be merged into one.

        These are static NAT rules that differ only in their addresses, and accept or return rules without connection tracking. Drop rules
        are never merged, because a report may have to name the exact rule.
        """
        if self.static_nat_address:
            return self.rule.type, self.rule.action, self.match
        is_mergeable = self.rule.type in ("accept", "return") and not _tests_flow_direction(self.rule)
        return self.rule.type if is_mergeable else self.rule


def compile_chain(topology: Topology, space: Space, matcher_of: Callable[[Sequence[Match]], Matcher], chain: str) -> list[CompiledRule]:
    """Compile the chain with this UUID, merging consecutive rules that can be evaluated as one. Raises NotSimulated.

    Args:
        matcher_of: Returns the cached Matcher for a tuple of conditions.
    """
    compiled_rules = []
    for _key, run in groupby(_effective_rules(topology, chain), _EffectiveRule.merge_key):
        mergeable = list(run)
        first = mergeable[0]
        distinct_matches = tuple({effective.match: None for effective in mergeable})
        matcher = matcher_of(distinct_matches)
        table = _nat_table(space, mergeable) if first.static_nat_address else None
        compiled_rules.append(
            CompiledRule(first.rule, [effective.rule for effective in mergeable], matcher, _tests_flow_direction(first.rule), table)
        )
    return compiled_rules


def _effective_rules(topology: Topology, chain: str) -> Iterator[_EffectiveRule]:
    """Yield the rules of a chain that can have an effect.

    A rule never matches if an earlier rule with the same condition has already ended the chain. Neutron adds such duplicates for each
    floating IP.
    """
    terminal_matches: set[Match] = set()
    for rule in rules_to_run(topology, chain):
        match = compile_rule(rule, rule.condition)
        if match in terminal_matches or _has_no_effect(topology, rule):
            continue
        if rule.type in _TERMINAL_TYPES:
            terminal_matches.add(match)
            yield _EffectiveRule(rule, match)
        else:
            terminal_matches.clear()  # the headers may change here
            yield _without_address_test(rule, match)


def _tests_flow_direction(rule: Rule) -> bool:
    """Return whether a rule tests for forward or return flow, which makes the agent track the connection.

    A rule for later fragments only ("nonheader") does not count, because fragments get no reply.
    """
    condition = rule.condition
    return (condition.forward_flow or condition.return_flow) and condition.fragments != "nonheader"


def _has_no_effect(topology: Topology, rule: Rule) -> bool:
    """Return whether a rule can be skipped.

    This applies to an unconditional jump to an empty chain, to a trace rule, and to a rule that tests the packet quoted in an ICMP error,
    which symbolic flows never carry.
    """
    condition = rule.condition
    if rule.jump_chain and not compile_condition(condition).tests:
        target = topology.rules_of(rule.jump_chain)
        return rule.type == "jump" and target.is_whole and not target.known
    needs_quoted_packet = bool(condition.quoted_source or condition.quoted_destination) and not condition.inverted
    return needs_quoted_packet or rule.type == "trace"


def _without_address_test(rule: Rule, match: Match) -> _EffectiveRule:
    """Wrap a rule in an _EffectiveRule, separating a static NAT rule's single address from the rest of its condition.

    Rules that differ only in that address, such as those of floating IPs, can then be merged into one table.
    """
    prefix = _translated_prefix(rule)
    if prefix is None:
        return _EffectiveRule(rule, match)
    address_test = Test(TRANSLATED_FIELD[rule.type], Prefix(prefix), is_inverted=False)
    shared = replace(match, tests=tuple(test for test in match.tests if test != address_test))
    return _EffectiveRule(rule, shared, prefix.removesuffix("/32"))


def _nat_table(space: Space, mergeable: Sequence[_EffectiveRule]) -> NatTable:
    """Build the address mapping of consecutive static NAT rules. The first rule for an address wins."""
    table = NatTable(space)
    for effective in mergeable:
        table.targets.setdefault(str(effective.static_nat_address), effective.rule.nat_targets[0].first_address)
    return table


def _translated_prefix(rule: Rule) -> str | None:
    """Return the single IPv4 address, possibly with "/32", that a static NAT rule translates.

    Return None unless the rule can be merged into a lookup table: it must have no inverted or unknown conditions, and its action must end
    the chain.
    """
    is_plain = not rule.condition.inverted and not rule.condition.unknown_fields
    if not is_plain or not rule.nat_targets:
        return None
    if not is_static(rule) or rule.action not in _TERMINAL_TYPES:
        return None
    prefix: str = getattr(rule.condition, TRANSLATED_FIELD[rule.type])
    return prefix if is_ipv4(prefix) and parse_network(prefix).size == 1 else None


class NextHop(Struct, frozen=True, order=True):
    """The action of a route. Traffic on routes with the same next hop is merged into one flow."""

    type: str
    port_id: str = ""
    gateway: str = ""


class Candidate(Struct, frozen=True):
    """One of several equally good routes to a destination.

    Attributes:
        is_stale: Whether the route's port is disabled. Only agents that have not restarted since then still use the route.
    """

    source: Prefix
    next_hop: NextHop
    is_stale: bool = False


class EqualRoutes(Struct, frozen=True):
    """Routes with the same destination and weight."""

    destination: Prefix
    candidates: list[Candidate]


class RoutingTable:
    """The IPv4 routes of a router's plugged ports. Raises NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, space: Space, router: Router) -> None:
        """Sort the routes by longest prefix and then lowest weight, and index them by prefix length and network."""
        self._space = space
        self._cached_group_by_next_hops = cache(self._group_by_next_hops)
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
        """Group connections by the next hops of their best routes. Each key lists all the next hops that the agent may pick.

        Connections without a route are left out. The result is cached, and shared by all sources if no route tests the source address.
        Raises MalformedAddress.
        """
        return self._cached_group_by_next_hops(source if self._tests_source else self._space.client, destination)

    def _group_by_next_hops(self, source: Address, destination: Address) -> dict[tuple[NextHop, ...], Connections]:
        """Assign each connection to its best matching routes, and group the connections by the next hops of those routes."""
        unrouted = self._space.everything
        groups: dict[tuple[NextHop, ...], Connections] = {}
        for routes in self._routes_for(destination):
            matching = unrouted & having(self._space, destination, routes.destination)
            if not matching:
                continue
            for next_hops, connections in self._split_by_usable_routes(routes.candidates, source, matching):
                unrouted -= connections
                groups[next_hops] = groups.get(next_hops, connections) | connections
        return groups

    def _split_by_usable_routes(
        self, candidates: list[Candidate], source: Address, matching: Connections
    ) -> list[tuple[tuple[NextHop, ...], Connections]]:
        """Split the connections in `matching` by which of several equally good routes they can take.

        Routes may apply to different source prefixes, and a route through a disabled port is used only until the agent restarts.

        Returns:
            Pairs of (usable next hops, connections). Connections that can take none of the routes are left out.
        """
        groups: list[tuple[set[NextHop], Connections]] = [(set(), matching)]
        for candidate in candidates:
            usable = having(self._space, source, candidate.source)
            if candidate.is_stale:
                usable -= self._space.agent_restarted
            with_route = [(next_hops | {candidate.next_hop}, connections & usable) for next_hops, connections in groups]
            without_route = [(next_hops, connections - usable) for next_hops, connections in groups]
            groups = [(next_hops, connections) for next_hops, connections in with_route + without_route if connections]
        return [(tuple(sorted(next_hops)), connections) for next_hops, connections in groups if next_hops]

    def _routes_for(self, destination: Address) -> list[EqualRoutes]:
        """Return the routes that may match a destination, best first.

        A single address is looked up in an index, because an edge router can have a route for each floating IP.
        """
        if not isinstance(destination, str):
            return self._best_first
        number = parse_network(destination).first
        matching: list[EqualRoutes] = []
        for host_bits, networks in self._by_host_bits.items():
            matching += networks.get(number >> host_bits, ())
        return matching


def _candidate(topology: Topology, route: Route) -> Candidate | None:
    """Convert a route to an entry of the routing table, or return None if its port is not plugged."""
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
