# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters on sets. simulation/chains.py says what agents do."""

from __future__ import annotations

from collections.abc import Sequence

from ...network.packet import ARP
from ...network.prefixes import MalformedAddress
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
    """What one filter does with a flow. Never raises.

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
        for returned in undecided:
            self._decide(None, "accept", returned)
        self.passed = merge(self.passed)

    def _enter(self, chain: str, flow: Flow, depth: int) -> list[Flow]:
        """What returns from a chain, or runs out of it. A packet enters each chain once, and skips it after that."""
        before = self._entered.get(chain, self._nothing)
        self._entered[chain] = before | flow.connections
        returned = []
        if before and flow.only(before):
            returned.append(flow.only(before))
            flow = flow.without(before)
        try:
            instructions = self._context.chain(chain)
        except (NotSimulated, MalformedAddress) as error:
            self._give_up(flow.connections, error)
            return returned
        return returned + self._run(instructions, flow, depth)

    def _run(self, instructions: Sequence[Instruction], flow: Flow, depth: int) -> list[Flow]:
        returned: list[Flow] = []
        remaining = [flow] if flow else []
        for instruction in instructions:
            if not remaining:
                break
            continuing = []
            for part in remaining:
                continuing += self._execute(instruction, part, returned, depth)
            remaining = merge(continuing)
        return returned + remaining

    def _execute(self, instruction: Instruction, flow: Flow, returned: list[Flow], depth: int) -> list[Flow]:
        """What goes on to the next rule. What returns from the chain is added to `returned`."""
        if not flow.state.direction_was_asked and _asks_for_direction(instruction):
            flow = flow.rewrite(direction_was_asked=True)
        matching, unknown = self._match(instruction, flow)
        if not matching and not unknown:
            return [flow]
        rest = flow.connections - unknown
        continuing = []
        try:
            for action, result in self._apply(instruction, Flow(matching, flow.state)) if matching else ():
                rest -= result.connections
                if action == "jump":
                    continuing += self._enter(jump_target(instruction.rule, depth), result, depth + 1)
                elif action == "continue":
                    continuing.append(result)
                elif action == "return":
                    returned.append(result)
                else:
                    self._decide(instruction.rule, action, result)
        except NotSimulated as error:
            self._give_up(matching, error)
            rest -= matching
        return [*continuing, Flow(rest, flow.state)] if rest else continuing

    def _apply(self, instruction: Instruction, flow: Flow) -> list[tuple[str, Flow]]:
        """Each part of a matching flow that the rule applies to, with its action. Raises NotSimulated."""
        rule = instruction.rule
        if rule.type in PLAIN_TYPES:
            return [(rule.type, flow)]
        action = nat_action(rule)
        return [(action, translated) for translated in nat.apply(self._context, self._device, instruction, flow)]

    def _match(self, instruction: Instruction, flow: Flow) -> tuple[Connections, Connections]:
        """The connections that match, and those for which that cannot be told."""
        rule, match, _table = instruction
        admitted = self._context.admitted_by_policy.get(match.fragment_policy)
        if admitted is None:
            return self._nothing, self._give_up(flow.connections, conditions.unknown_policy(rule))
        if flow.state.ether_type == ARP:  # it is whole, even if it is sent for a fragment
            admitted = self._context.space.all_if(match.fragment_policy != "nonheader")
        passing, error = self._test(instruction, flow, admitted)
        unknown = self._give_up(flow.connections & passing, error) if error else self._nothing
        if match.is_inverted:
            return flow.connections & (admitted - passing), unknown
        return self._nothing if error else flow.connections & passing, unknown

    def _test(self, instruction: Instruction, flow: Flow, passing: Connections) -> tuple[Connections, Exception | None]:
        """What passes all tests; with an error, what gets as far as the test that cannot be made."""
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

    def _decide(self, rule: Rule | None, action: str, flow: Flow) -> None:
        self.decided[rule] = self.decided.get(rule, self._nothing) | flow.connections
        if action == "accept":
            self.passed.append(flow)

    def _give_up(self, connections: Connections, error: Exception) -> Connections:
        if connections:
            reason = why_not_simulated(error)
            self.unknown[reason] = self.unknown.get(reason, self._nothing) | connections
        return connections


def _asks_for_direction(instruction: Instruction) -> bool:
    """It matters only for whole packets, since fragments get no reply."""
    condition = instruction.rule.condition
    return (condition.forward_flow or condition.return_flow) and instruction.match.fragment_policy != "nonheader"
