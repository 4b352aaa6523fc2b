# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edges of the cause graph: which failed check explains which other one. declarations.py reads them."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property

from msgspec import Struct

from ..check_files import ByCheck
from ..check_files.definition import Traits
from .conditions import Condition, HostCondition, Match
from .joins import JOINED_VALUES


class Edge(Struct, frozen=True):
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


class Edges(Struct, frozen=True, dict=True):
    """All edges, and the traits of their checks. The edges form no cycle."""

    edges: tuple[Edge, ...]
    traits: ByCheck[Traits]

    def __iter__(self) -> Iterator[Edge]:
        return iter(self.edges)

    @cached_property
    def host_conditions(self) -> list[HostCondition]:
        """The conditions of all edges that test another check's result."""
        conditions = (condition for edge in self for condition in (*edge.on_cause, *edge.on_effect))
        return [condition for condition in conditions if isinstance(condition, HostCondition)]


def checks_to_know(edges: Edges, unevaluated: Collection[str]) -> set[str]:
    """The checks whose passing findings are needed even if they never failed.

    They identify voters and agents, and rule out failures of checks that could not be evaluated.
    """
    traits = edges.traits
    needed = set(traits.having("members_from").values())
    consulted = set(traits.having("shows_partition"))
    for condition in edges.host_conditions:
        consulted.add(condition.check)
        if condition.kind == "member":
            needed.add(condition.check)
    for rule in traits.having("needs_confirmation").values():
        needed.add(rule.confirmed_by)
        consulted.update(rule.witnesses)
    for check in unevaluated:
        needed.update(traits[check].ruled_out_by)
    return needed | consulted.intersection(unevaluated)


def values_to_know(edges: Edges, check: str) -> frozenset[str]:
    """The values to keep from passing findings."""
    traits = edges.traits[check]
    return frozenset((*JOINED_VALUES, traits.other_hosts, *traits.settings))
