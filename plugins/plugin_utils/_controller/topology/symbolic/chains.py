# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate filters for sets of packets. simulation/chains.py documents the agents' behaviour."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..model import NotSimulated, Port, Rule
from ..simulation.chains import PLAIN_TYPES, is_too_deep, jump_target, nat_action
from ..simulation.conditions import compile_rule
from ..simulation.ports import why_not_simulated
from . import nat
from .context import Context
from .expressions import PickedPort
from .flow import Flow, merge
from .sets import Connections
from .tables import CompiledRule


class Filter:
    """The result of running a set of packets through one filter. Packets that cannot be simulated raise no exception.

    Attributes:
        passed: The flows that pass, with their headers after any NAT.
        dropped: (rule, connections) for each rule that drops or rejects some of the packets.
        unknown: The connections that cannot be simulated, by reason.
    """

    def __init__(self, context: Context, device: str, chain: str | None, flow: Flow) -> None:
        """Run `flow` through a filter. Packets pass if a rule accepts them or no rule decides.

        Args:
            device: The UUID of the bridge or router, which owns any NAT bindings.
            chain: The UUID of the top-level chain. If None, all packets pass.
        """
        self._context = context
        self._device = device
        self._nothing = context.space.nothing
        self._connections_by_entered_chain: dict[str, Connections] = {}
        self._accepted: list[Flow] = []
        self._decisions: list[tuple[CompiledRule, Flow]] = []
        self.dropped: list[tuple[Rule, Connections]] = []
        self.unknown: dict[str, Connections] = {}
        undecided = self._enter_chain(chain, flow, depth=0) if chain else [flow]
        self._undecided = list(filter(None, undecided))
        self.passed = merge(self._accepted + self._undecided)

    @classmethod
    def of_port(cls, context: Context, port: Port, chain: str | None, flow: Flow) -> Filter:
        """Run `flow` through one of a port's filters, whose rules may not see the input and output port."""
        if context.topology.agents.port_filters_see_ports:
            return cls(context, port.device_id, chain, flow)
        result = cls(context, port.device_id, chain, flow.rewrite(in_port=None, out_port=None))
        result.passed = [part.rewrite(in_port=flow.state.in_port, out_port=flow.state.out_port) for part in result.passed]
        return result

    def by_deciding_rule(self) -> dict[Rule | None, Connections]:
        """Return the connections grouped by the rule that accepts, drops or rejects them. Those that pass by default are under None."""
        parts: list[tuple[Rule | None, Flow]] = []
        for compiled, flow in self._decisions:
            parts.extend(self._split_by_rule(compiled, flow))
        parts += [(None, flow) for flow in self._undecided]
        decided: dict[Rule | None, Connections] = {}
        for rule, flow in parts:
            if flow:
                decided[rule] = decided.get(rule, flow.connections) | flow.connections
        return decided

    def _split_by_rule(self, compiled: CompiledRule, flow: Flow) -> Iterator[tuple[Rule, Flow]]:
        """Yield (original rule, the packets that it decided) for the packets that a compiled rule decided.

        Consecutive accept rules are compiled into one, so each packet is attributed to the first of them that matches it.
        """
        if compiled.rule.type != "accept":
            yield compiled.rule, flow
            return
        for rule in compiled.rules:
            matching = self._context.matcher((compile_rule(rule, rule.condition),)).matched(flow.state).connections
            yield rule, flow.only(matching)
            flow = flow.without(matching)

    def _enter_chain(self, chain: str, flow: Flow, depth: int) -> list[Flow]:
        """Run a set of packets through a chain, and return the flows that it neither accepts nor drops.

        A packet enters each chain only once per filter, so packets that have been here before skip it. If the chain cannot be simulated,
        the other packets are recorded as unknown.

        Args:
            depth: The number of nested jumps that led to this chain.
        """
        entered_before = self._connections_by_entered_chain.get(chain)
        skipping = []
        if entered_before is None:
            self._connections_by_entered_chain[chain] = flow.connections
        else:
            self._connections_by_entered_chain[chain] |= flow.connections
            skipping = [flow.only(entered_before)]
            flow = flow.without(entered_before)
        try:
            return skipping + self._run_rules(self._context.chain(chain), flow, depth)
        except NotSimulated as error:
            self._mark_unknown(flow, flow.connections, why_not_simulated(error))
            return skipping

    def _run_rules(self, compiled_rules: Sequence[CompiledRule], flow: Flow, depth: int) -> list[Flow]:
        """Run a set of packets through a chain's rules, and return the flows that hit a return rule or reach the end of the chain."""
        returned: list[Flow] = []
        remaining = [flow]
        for compiled in compiled_rules:
            if len(remaining) == 1:  # nothing to merge
                remaining = self._run_rule(compiled, remaining[0], returned, depth)
            elif remaining:
                remaining = [result for part in merge(remaining) for result in self._run_rule(compiled, part, returned, depth)]
        return returned + remaining

    def _run_rule(self, compiled: CompiledRule, flow: Flow, returned: list[Flow], depth: int) -> list[Flow]:
        """Apply one compiled rule to a set of packets, and return the flows that continue to the next rule.

        A rule that tests for forward or return flow turns on connection tracking, even for packets that it does not match. Packets that
        cannot be simulated are recorded as unknown, and go no further.

        Args:
            returned: The flows that have left this chain through a return action. Extended in place.
            depth: The number of nested jumps that led to this chain.
        """
        if _redirects_only_by_chance(compiled.rule, flow):
            return [flow]
        if compiled.tests_flow_direction and not flow.state.direction_was_asked:
            flow = flow.rewrite(direction_was_asked=True)
        matched = compiled.matcher.matched(flow.state)
        for reason, connections in matched.unknown:
            flow = self._mark_unknown(flow, connections, reason)
        matching = None if matched.connections is self._nothing else flow.only(matched.connections)
        if not matching:
            return [flow]
        try:
            action, results = self._apply_nat_if_any(compiled, matching)
            continuing = self._take_action(compiled, action, results, depth)
        except NotSimulated as error:
            return [self._mark_unknown(flow, matching.connections, why_not_simulated(error))]
        if action == "return":
            returned += results
        # Packets to which the rule was not applied also go on to the next rule.
        for result in results:
            if result.connections == flow.connections:
                return continuing
            flow = flow.without(result.connections)
        return [*continuing, flow]

    def _apply_nat_if_any(self, compiled: CompiledRule, flow: Flow) -> tuple[str, list[Flow]]:
        """Return (the rule's action, the flows that the action applies to) for packets that match a rule.

        For a NAT rule, these flows are the packets that it could translate, with their new headers. Other rules leave the flow unchanged.

        Raises:
            NotSimulated: The result depends on something that was not read or is not modelled.
        """
        rule = compiled.rule
        if rule.type in PLAIN_TYPES:
            return rule.type, [flow]
        return nat_action(rule), nat.apply(self._context, self._device, compiled, flow)

    def _take_action(self, compiled: CompiledRule, action: str, flows: list[Flow], depth: int) -> list[Flow]:
        """Carry out a rule's action on the matching flows, and return the flows that continue to the next rule.

        Accepted, dropped and rejected flows are recorded here. A jump rule does no NAT, so it always has exactly one flow.

        Raises:
            NotSimulated: A jump has no target, or is nested too deeply.
        """
        if action == "continue":
            return flows
        if action == "jump":
            return self._jump(compiled, flows[0], depth)
        if action == "return":
            return []
        for flow in flows:
            self._decisions.append((compiled, flow))
            if action == "accept":
                self._accepted.append(flow)
            else:
                self.dropped.append((compiled.rule, flow.connections))
        return []

    def _jump(self, compiled: CompiledRule, flow: Flow, depth: int) -> list[Flow]:
        """Run a flow through a jump rule's target, and return the flows that come back. A jump that is nested too deeply drops it."""
        target = jump_target(compiled.rule, depth)
        if not is_too_deep(self._context.topology, depth):
            return self._enter_chain(target, flow, depth + 1)
        entered_before = self._connections_by_entered_chain.get(target, self._nothing)
        self._take_action(compiled, "drop", list(filter(None, [flow.without(entered_before)])), depth)
        return [flow.only(entered_before)]

    def _mark_unknown(self, flow: Flow, connections: Connections, reason: str) -> Flow:
        """Record that the flow's packets in `connections` cannot be simulated, and return the rest of the flow."""
        if unknown := flow.connections & connections:
            self.unknown[reason] = self.unknown.get(reason, unknown) | unknown
        return flow.without(connections)


def _redirects_only_by_chance(rule: Rule, flow: Flow) -> bool:
    """Return whether a rule takes one port of a router for its VPN, and a flow goes to whichever port SNAT has picked.

    That is one connection in 64,000, which must not make all UDP from behind the router unknown.
    """
    is_for_one_port = len(set(rule.condition.destination_ports or ())) == 1
    return rule.type == "l2_transform" and is_for_one_port and isinstance(flow.state.destination_port.port, PickedPort)
