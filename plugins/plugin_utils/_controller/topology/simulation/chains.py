# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters: chains of rules, and the chains that they jump to. Source: Chain and Rule."""

from __future__ import annotations

from collections.abc import Iterable

from ..model import NotSimulated, Rule, Topology
from . import nat
from .conditions import matches
from .outcome import StepKind
from .packet_context import PacketContext

_VERDICTS = ("accept", "drop", "reject")
PLAIN_TYPES = (*_VERDICTS, "return", "jump", "continue")
_DEEPEST_JUMP = 100  # far beyond any real topology, and well within Python's stack


def run_filters(context: PacketContext, chains: Iterable[str | None]) -> Rule | None:
    """Run the filters of one place. Returns the rule that drops or rejects the packet; None if each filter accepts it.

    "accept" ends only its own filter (InAndOutFilters.applyAllFilters). So does "return" at the top (case chains-by-hand/3).

    Raises NotSimulated or MalformedAddress.
    """
    for chain in filter(None, chains):
        deciding = _run(context, chain, entered=set(), depth=0)
        if deciding is not None and deciding.type in ("drop", "reject"):
            return deciding
    return None


def _run(context: PacketContext, chain: str, entered: set[str], depth: int) -> Rule | None:
    """The rule that ends the filter; None if the chain returns or runs out."""
    rules = rules_to_run(context.topology, chain)
    entered.add(chain)
    context.chains.add(chain)
    for rule in rules:
        action = _apply(context, rule)
        if action in _VERDICTS:
            return rule
        if action == "return":
            return None
        if action == "jump":
            deciding = _jump(context, rule, entered, depth)
            if deciding is not None:
                return deciding
    return None


def _jump(context: PacketContext, rule: Rule, entered: set[str], depth: int) -> Rule | None:
    """Run a jump's target chain, unless this filter has already entered it. So a loop of jumps ends by itself (Chain.jump)."""
    target = jump_target(rule, depth)
    if target in entered:
        return None
    return _run(context, target, entered, depth + 1)


def _apply(context: PacketContext, rule: Rule) -> str:
    """What follows a rule: its action, or "continue" if it does not match or its NAT cannot be applied (Rule.process; case healthy/44)."""
    if rule.type == "trace" or rule is context.assumptions.ignored or not matches(rule, context):
        return "continue"
    if rule.type in PLAIN_TYPES:
        context.note(StepKind.RULE, rule)
        return rule.type
    action = nat_action(rule)
    if not nat.apply(context, rule):
        return "continue"
    context.note(StepKind.RULE, rule)
    return action


def rules_to_run(topology: Topology, chain: str) -> list[Rule]:
    """Raises NotSimulated."""
    if topology.is_missing_chain(chain):
        raise NotSimulated(f"chain {chain} was deleted, and the copy that running agents keep cannot be read")
    return topology.rules_of(chain).all()


def jump_target(rule: Rule, depth: int) -> str:
    """The UUID of the chain that a rule jumps to. depth: the number of jumps that led to this one. Raises NotSimulated."""
    if rule.jump_chain is None:
        raise NotSimulated(f"rule {rule.id} jumps to no chain")
    if depth >= _DEEPEST_JUMP:
        raise NotSimulated(f"jumps are nested more than {_DEEPEST_JUMP} deep")
    return rule.jump_chain


def nat_action(rule: Rule) -> str:
    """What follows a NAT rule. Raises NotSimulated for any other rule."""
    if rule.type not in nat.TYPES or rule.action not in ("accept", "continue", "return"):
        raise NotSimulated(f"rule {rule.id} of type {rule.type} is not modelled")
    return rule.action
