# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edges of the cause graph: which failed check explains which other one. declarations.py reads them. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from .conditions import Condition, HostCondition, Match
from .joins import JOINED_VALUES
from .traits import Traits


@dataclass(frozen=True)
class Edge:
    """A failed `cause` explains a failed `effect`.

    join           which two findings belong together (joins.py)
    because        the reason, one sentence
    on_cause       what must hold for the cause's finding, and on_effect for the effect's (conditions.py)
    matches        values that the two must have in common
    always         whether none of the effects can pass while the cause lasts
    from_warning   whether a warning can explain a failure that no other failure explains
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


class Edges(Sequence[Edge]):
    """All edges, and the traits of their checks."""

    def __init__(self, edges: Iterable[Edge], traits: Traits | None = None) -> None:
        self._edges = tuple(edges)
        self.traits = traits or Traits()

    def __getitem__(self, index: Any) -> Any:
        return self._edges[index]

    def __len__(self) -> int:
        return len(self._edges)

    def __iter__(self) -> Iterator[Edge]:
        return iter(self._edges)

    @cached_property
    def host_conditions(self) -> list[HostCondition]:
        """The conditions of all edges that test another check's result."""
        conditions = (condition for edge in self for condition in (*edge.on_cause, *edge.on_effect))
        return [condition for condition in conditions if isinstance(condition, HostCondition)]


def checks_to_know(edges: Edges, unevaluated: Collection[str]) -> set[str]:
    """The checks whose passing findings are needed even if they never failed.

    They identify voters, agents and interfaces, and rule out failures of checks that could not be evaluated.
    """
    traits = edges.traits
    needed = {*traits.members_from.values(), *traits.lists_interfaces}
    consulted = set(traits.shows_partition)
    for condition in edges.host_conditions:
        consulted.add(condition.check)
        if condition.asks == "member":
            needed.add(condition.check)
    for rule in traits.needs_confirmation.values():
        needed.add(rule.confirmed_by)
        consulted.update(rule.witnesses)
    for check in unevaluated:
        needed.update(traits.ruled_out_by.get(check, ()))
    return needed | consulted.intersection(unevaluated)


def values_to_know(edges: Edges, check: str) -> frozenset[str]:
    """The values to keep from passing findings."""
    uses = ["used_for"] if check in edges.traits.lists_interfaces else []
    return frozenset((*JOINED_VALUES, *uses, edges.traits.other_hosts.get(check, ""), *edges.traits.settings.get(check, ())))
