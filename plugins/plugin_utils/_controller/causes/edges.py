# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edges of the cause graph: which failed check explains which other one. declarations.py reads them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec import Struct

from ..check_files import ByCheck
from ..check_files.definition import Traits
from .conditions import Condition, HostCondition, Match
from .joins import JOINED_VALUES


class Edge(Struct, frozen=True):
    """A rule that a failure of the check `cause` explains a failure of the check `effect`.

    Attributes:
        join: The name of the join that decides which findings of the two checks belong together (joins.py).
        because: The reason, in one sentence.
        on_cause: The conditions that the cause's finding must meet (conditions.py).
        on_effect: The conditions that the effect's finding must meet.
        matches: The values that the two findings must have in common.
        always: Whether the effect can never pass while the cause lasts.
        from_warning: Whether a warning can explain a failure that no other failure explains.
    """

    cause: str
    effect: str
    join: str
    because: str
    on_cause: tuple[Condition, ...] = ()
    on_effect: tuple[Condition, ...] = ()
    matches: tuple[Match, ...] = ()
    always: bool = False
    from_warning: bool = False


class Edges(Struct, frozen=True, dict=True):
    """All edges, and the traits of their checks. The edges form no cycle.

    Attributes:
        lost_traffic: The kinds of traffic, such as "tunnel", by the ID of each check that shows their loss.
    """

    edges: tuple[Edge, ...]
    traits: ByCheck[Traits]
    lost_traffic: Mapping[str, Sequence[str]] = {}

    def __iter__(self) -> Iterator[Edge]:
        return iter(self.edges)

    @cached_property
    def host_conditions(self) -> list[HostCondition]:
        """The conditions of all edges that test a check's results on a finding's host or peer."""
        conditions: list[Condition] = []
        for edge in self:
            conditions += edge.on_cause + edge.on_effect
        return [condition for condition in conditions if isinstance(condition, HostCondition)]


def possible_explainers(edges: Edges, effect: str) -> set[str]:
    """Return the IDs of the checks whose results can turn a failure of the check `effect` into a symptom.

    Besides the causes of edges, these are the checks that an edge consults, and those behind the links that root_causes.py adds itself.
    """
    traits = edges.traits
    checks: set[str] = set()
    if traits[effect].needs_network or traits[effect].shows_partition:
        checks.update(traits.having("shows_partition"))
    if traits[effect].from_log:
        checks.update(traits.having("effect"))
    for edge in edges:
        if edge.effect == effect:
            checks |= {edge.cause, traits[edge.cause].members_from, traits[effect].members_from}
            checks.update(condition.check for condition in edge.on_cause + edge.on_effect if isinstance(condition, HostCondition))
    return checks - {""}


def required_passing_checks(edges: Edges, unevaluated: Collection[str]) -> set[str]:
    """Return the IDs of the checks whose passing findings the root cause analysis needs even if they never failed.

    These findings show which hosts are ZooKeeper voters or agents, and rule out unevaluated checks as possible causes.

    Args:
        unevaluated: The IDs of the checks that could not be evaluated for some subject.
    """
    traits = edges.traits
    always_needed = set(traits.having("members_from").values())
    needed_if_unevaluated = set(traits.having("shows_partition"))
    for condition in edges.host_conditions:
        needed_if_unevaluated.add(condition.check)
        if condition.kind == "member":
            always_needed.add(condition.check)
    for rule in traits.having("needs_confirmation").values():
        always_needed.add(rule.confirmed_by)
        needed_if_unevaluated.update(rule.witnesses)
    for check in unevaluated:
        always_needed.update(traits[check].ruled_out_by)
    return always_needed | needed_if_unevaluated.intersection(unevaluated)


def required_passing_values(edges: Edges, check: str) -> frozenset[str]:
    """Return the names of the values that the root cause analysis reads from a check's passing findings."""
    traits = edges.traits[check]
    return frozenset((*JOINED_VALUES, traits.other_hosts, *traits.settings))
