# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters on sets. simulation/chains.py says what agents do."""

from __future__ import annotations

from collections.abc import Sequence

from ...network.ip import MalformedAddress
from ...network.packet import ARP
from ..model import NotSimulated, Rule
from ..simulation import conditions
from ..simulation.chains import PLAIN_TYPES, jump_target, nat_action
from ..simulation.ports import why_not_simulated
from . import nat
from .context import Context
from .flow import Flow, merge
from .sets import Connections, Expression
from .tables import Instruction


class Filter:
    """The result of a filter's transfer function for one flow. Never raises.

    passed   what goes on, with its new headers
    decided  by accepting, dropping or rejecting rule; under None, what passes without one
    unknown  by reason
    """

    def __init__(self, context: Context, device: str, chain: str | None, flow: Flow) -> None:
        self._context = context
        self._device = device
        self._nothing = context.space.nothing
        self._entered: dict[str, Connections] = {}
        self.passed: list[Flow] = []
        self.decided: dict[Rule | None, Connections] = {}
        self.unknown: dict[str, Connections] = {}
        undecided = self._enter(chain, flow, depth=0) if chain else [flow]
        self._decide(None, "accept", list(filter(None, undecided)))
        self.passed = merge(self.passed)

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
            self._give_up(flow, flow.connections, error)
            return skipping

    def _run(self, instructions: Sequence[Instruction], flow: Flow, depth: int) -> list[Flow]:
        returned: list[Flow] = []
        remaining = [flow] if flow else []
        for instruction in instructions:
            if not remaining:
                break
            if instruction.asks_for_direction:
                remaining = [part if part.state.direction_was_asked else part.rewrite(direction_was_asked=True) for part in remaining]
            continuing = []
            for part in remaining:
                continuing += self._execute(instruction, part, returned, depth)
            remaining = merge(continuing)
        return returned + remaining

    def _execute(self, instruction: Instruction, flow: Flow, returned: list[Flow], depth: int) -> list[Flow]:
        """Run one instruction. Returns the flows for the next one, and adds to `returned` those that return from the chain."""
        matching, flow = self._match(instruction, flow)
        if not matching:
            return [flow]
        try:
            action, results = self._apply(instruction, Flow(matching, flow.state))
            continuing = self._act(instruction.rule, action, results, depth)
        except NotSimulated as error:
            return [self._give_up(flow, matching, error)]
        if action == "return":
            returned += results
        for result in results:
            flow = flow.without(result.connections)
        return [*continuing, flow] if flow else continuing

    def _apply(self, instruction: Instruction, flow: Flow) -> tuple[str, list[Flow]]:
        """A rule's action, and the parts of a matching flow that it applies to. Raises NotSimulated."""
        rule = instruction.rule
        if rule.type in PLAIN_TYPES:
            return rule.type, [flow]
        return nat_action(rule), nat.apply(self._context, self._device, instruction, flow)

    def _act(self, rule: Rule, action: str, flows: list[Flow], depth: int) -> list[Flow]:
        """Carry out a rule's action. Returns the flows that go on to the next rule. Raises NotSimulated."""
        if action == "continue":
            return flows
        if action == "jump":
            return self._enter(jump_target(rule, depth), flows[0], depth + 1)
        if action != "return":
            self._decide(rule, action, flows)
        return []

    def _match(self, instruction: Instruction, flow: Flow) -> tuple[Connections | None, Flow]:
        """Returns (the matching connections or None, the flow without the connections whose match is unknown)."""
        match = instruction.match
        admitted = self._context.admitted_by_policy.get(match.fragment_policy)
        if admitted is None:
            return None, self._give_up(flow, flow.connections, conditions.unknown_policy(instruction.rule))
        if flow.state.ether_type == ARP:  # an ARP request is unfragmented, even if it is sent for a fragment
            admitted = self._context.space.all_if(match.fragment_policy != "nonheader")
        passing, error = self._test(instruction, flow, admitted)
        if error:
            flow = self._give_up(flow, flow.connections & passing, error)
        wanted = admitted - passing if match.is_inverted else passing
        matching = None if wanted is self._nothing else flow.connections & wanted
        return matching, flow

    def _test(self, instruction: Instruction, flow: Flow, passing: Connections) -> tuple[Connections, Exception | None]:
        """Returns (the part of `passing` that passes all tests, None), or (the part that reaches a test that cannot be made, its error)."""
        try:
            for test in instruction.match.tests:
                field = getattr(flow.state, test.attribute)
                values = test.values(self._context.topology)
                if isinstance(field, Expression):
                    passing = passing - field.within(values) if test.is_inverted else passing & field.within(values)
                elif (field in values) == test.is_inverted:
                    return self._nothing, None
        except (NotSimulated, MalformedAddress) as error:
            return passing, error
        if instruction.rule.condition.unknown_fields:
            return passing, conditions.unknown_fields(instruction.rule)
        return passing, None

    def _decide(self, rule: Rule | None, action: str, flows: list[Flow]) -> None:
        for connections, _state in flows:
            self.decided[rule] = self.decided[rule] | connections if rule in self.decided else connections
        if action == "accept":
            self.passed += flows

    def _give_up(self, flow: Flow, connections: Connections, error: Exception) -> Flow:
        """Note a part of a flow as unknown. Returns the rest."""
        if connections:
            reason = why_not_simulated(error)
            self.unknown[reason] = self.unknown.get(reason, self._nothing) | connections
        return flow.without(connections)
