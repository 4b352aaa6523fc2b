# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters on sets. simulation/chains.py says what agents do."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..model import NotSimulated, Rule
from ..simulation.chains import PLAIN_TYPES, jump_target, nat_action
from ..simulation.conditions import compile_rule
from ..simulation.ports import why_not_simulated
from . import nat
from .context import Context
from .flow import Flow, merge
from .sets import Connections
from .tables import CompiledRule


class Filter:
    """The result of a filter's transfer function for one flow. Never raises.

    passed   what goes on, with its new headers
    dropped  each dropping or rejecting rule, with what it takes
    unknown  by reason
    """

    def __init__(self, context: Context, device: str, chain: str | None, flow: Flow) -> None:
        self._context = context
        self._device = device
        self._nothing = context.space.nothing
        self._entered: dict[str, Connections] = {}
        self._accepted: list[Flow] = []
        self._decisions: list[tuple[CompiledRule, Flow]] = []
        self.dropped: list[tuple[Rule, Connections]] = []
        self.unknown: dict[str, Connections] = {}
        self._undecided = list(filter(None, self._enter(chain, flow, depth=0) if chain else [flow]))
        self.passed = merge(self._accepted + self._undecided)

    def by_deciding_rule(self) -> dict[Rule | None, Connections]:
        """By accepting, dropping or rejecting rule; under None, what passes without one."""
        parts: list[tuple[Rule | None, Flow]] = [part for decision in self._decisions for part in self._split_by_rule(*decision)]
        parts += [(None, flow) for flow in self._undecided]
        decided: dict[Rule | None, Connections] = {}
        for rule, flow in parts:
            if flow:
                decided[rule] = decided.get(rule, flow.connections) | flow.connections
        return decided

    def _split_by_rule(self, compiled: CompiledRule, flow: Flow) -> Iterator[tuple[Rule, Flow]]:
        if compiled.rule.type != "accept":
            yield compiled.rule, flow
            return
        for rule in compiled.rules:
            matching = self._context.matcher((compile_rule(rule, rule.condition),)).matched(flow.state).connections
            yield rule, flow.only(matching)
            flow = flow.without(matching)

    def _enter(self, chain: str, flow: Flow, depth: int) -> list[Flow]:
        """Run a chain, and return the flows that it leaves undecided. A packet enters each chain once, and skips it after that."""
        before = self._entered.get(chain)
        skipping = []
        if before is None:
            self._entered[chain] = flow.connections
        else:
            self._entered[chain] |= flow.connections
            skipping, flow = [flow.only(before)], flow.without(before)
        try:
            return skipping + self._run(self._context.chain(chain), flow, depth)
        except NotSimulated as error:
            self._give_up(flow, flow.connections, why_not_simulated(error))
            return skipping

    def _run(self, compiled_rules: Sequence[CompiledRule], flow: Flow, depth: int) -> list[Flow]:
        returned: list[Flow] = []
        remaining = [flow]
        for compiled in compiled_rules:
            if len(remaining) == 1:
                remaining = self._execute(compiled, remaining[0], returned, depth)
            elif remaining:
                remaining = [result for part in merge(remaining) for result in self._execute(compiled, part, returned, depth)]
        return returned + remaining

    def _execute(self, compiled: CompiledRule, flow: Flow, returned: list[Flow], depth: int) -> list[Flow]:
        """Run one instruction. Returns the flows for the next one, and adds to `returned` those that return from the chain."""
        if compiled.asks_for_direction and not flow.state.direction_was_asked:
            flow = flow.rewrite(direction_was_asked=True)
        matched = compiled.matcher.matched(flow.state)
        for reason, connections in matched.unknown:
            flow = self._give_up(flow, connections, reason)
        matching = None if matched.connections is self._nothing else flow.only(matched.connections)
        if not matching:
            return [flow]
        try:
            action, results = self._apply(compiled, matching)
            continuing = self._act(compiled, action, results, depth)
        except NotSimulated as error:
            return [self._give_up(flow, matching.connections, why_not_simulated(error))]
        if action == "return":
            returned += results
        for result in results:
            if result.connections == flow.connections:
                return continuing
            flow = flow.without(result.connections)
        return [*continuing, flow]

    def _apply(self, compiled: CompiledRule, flow: Flow) -> tuple[str, list[Flow]]:
        """A rule's action, and the parts of a matching flow that it applies to. Raises NotSimulated."""
        rule = compiled.rule
        if rule.type in PLAIN_TYPES:
            return rule.type, [flow]
        return nat_action(rule), nat.apply(self._context, self._device, compiled, flow)

    def _act(self, compiled: CompiledRule, action: str, flows: list[Flow], depth: int) -> list[Flow]:
        """Carry out a rule's action. Returns the flows that go on to the next rule. Raises NotSimulated."""
        if action == "continue":
            return flows
        if action == "jump":
            return self._enter(jump_target(compiled.rule, depth), flows[0], depth + 1)
        if action == "return":
            return []
        for flow in flows:
            self._decisions.append((compiled, flow))
            if action == "accept":
                self._accepted.append(flow)
            else:
                self.dropped.append((compiled.rule, flow.connections))
        return []

    def _give_up(self, flow: Flow, connections: Connections, reason: str) -> Flow:
        """Note a part of a flow as unknown. Returns the rest."""
        if unknown := flow.connections & connections:
            self.unknown[reason] = self.unknown.get(reason, unknown) | unknown
        return flow.without(connections)
