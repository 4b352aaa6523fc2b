# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate filters for one packet. A filter is a chain of rules plus the chains that it jumps to. Source: MidoNet's Chain and Rule."""

from __future__ import annotations

from collections.abc import Iterable

from ..model import NotSimulated, Rule, Topology
from . import nat
from .conditions import matches
from .outcome import StepKind
from .packet_context import PacketContext

_VERDICTS = ("accept", "drop", "reject")
PLAIN_TYPES = (*_VERDICTS, "return", "jump", "continue")
_MAX_JUMP_DEPTH = 100  # far beyond any real topology, and well within Python's stack


def run_filters(context: PacketContext, chains: Iterable[str | None]) -> Rule | None:
    """Run a port's or device's filters in order, and return the rule that drops or rejects the packet, or None if it passes.

    An accept rule ends only its own filter, so later filters still run (MidoNet's InAndOutFilters.applyAllFilters). The same holds for a
    return rule in a top-level chain (case chains-by-hand/3). The rule that drops may be a jump that is nested too deeply.

    Args:
        chains: The UUIDs of the top-level chains. None entries are skipped.

    Raises:
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    for chain in filter(None, chains):
        deciding_rule = _run_chain(context, chain, entered_chains=set(), depth=0)
        if deciding_rule is not None and deciding_rule.type in ("drop", "reject", "jump"):
            return deciding_rule
    return None


def _run_chain(context: PacketContext, chain: str, entered_chains: set[str], depth: int) -> Rule | None:
    """Run one chain, and return the rule that accepts, drops or rejects the packet, or None if the chain returns or runs out of rules.

    Args:
        entered_chains: The UUIDs of the chains that this filter has entered. Updated in place.
        depth: The number of nested jumps that led to this chain.
    """
    rules = rules_to_run(context.topology, chain)
    entered_chains.add(chain)
    context.chains.add(chain)
    for rule in rules:
        action = _apply_rule(context, rule)
        if action in _VERDICTS:
            return rule
        if action == "return":
            return None
        if action == "jump":
            deciding_rule = _jump(context, rule, entered_chains, depth)
            if deciding_rule is not None:
                return deciding_rule
    return None


def _jump(context: PacketContext, rule: Rule, entered_chains: set[str], depth: int) -> Rule | None:
    """Run a jump rule's target chain, and return the rule that accepts, drops or rejects the packet, if any.

    A chain that this filter has already entered is skipped, so jumps cannot loop (MidoNet's Chain.jump).
    """
    target = jump_target(rule, depth)
    if target in entered_chains:
        return None
    if is_too_deep(context.topology, depth):
        return rule
    return _run_chain(context, target, entered_chains, depth + 1)


def is_too_deep(topology: Topology, depth: int) -> bool:
    """Return whether the agent gives a packet up at a further jump from a chain to which `depth` nested jumps have led."""
    limit = topology.agents.max_nested_jumps
    return limit is not None and depth >= limit


def _apply_rule(context: PacketContext, rule: Rule) -> str:
    """Apply one rule to the packet, including any NAT, and return its action, such as "accept" or "jump".

    The action is "continue" if the rule does not match or its NAT cannot be applied (MidoNet's Rule.process; case healthy/44). Trace rules
    are skipped, and so is a rule that a what-if simulation treats as deleted.
    """
    if rule.type == "trace" or rule is context.assumptions.treated_as_deleted or not matches(rule, context):
        return "continue"
    if rule.type in PLAIN_TYPES:
        context.add_step(StepKind.RULE, rule)
        return rule.type
    action = nat_action(rule)
    if not nat.apply(context, rule):
        return "continue"
    context.add_step(StepKind.RULE, rule)
    return action


def rules_to_run(topology: Topology, chain: str) -> list[Rule]:
    """Return all rules of the chain with this UUID, in order.

    Raises:
        NotSimulated: The chain was deleted, or its rules were not read in full.
    """
    if topology.is_missing_chain(chain):
        raise NotSimulated(f"chain {chain} was deleted, and the copy that running agents keep cannot be read")
    return topology.rules_of(chain).all()


def jump_target(rule: Rule, depth: int) -> str:
    """Return the UUID of the chain that a rule jumps to.

    Args:
        depth: The number of nested jumps that led to this rule.

    Raises:
        NotSimulated: The rule has no target, or jumps are nested too deeply.
    """
    if rule.jump_chain is None:
        raise NotSimulated(f"rule {rule.id} jumps to no chain")
    if depth >= _MAX_JUMP_DEPTH:
        raise NotSimulated(f"jumps are nested more than {_MAX_JUMP_DEPTH} deep")
    return rule.jump_chain


def nat_action(rule: Rule) -> str:
    """Return the action that a NAT rule takes after translating: "accept", "continue" or "return".

    Raises:
        NotSimulated: The rule is not a NAT rule, or has any other action.
    """
    if rule.type not in nat.TYPES or rule.action not in ("accept", "continue", "return"):
        raise NotSimulated(f"rule {rule.id} of type {rule.type} is not modelled")
    return rule.action
