# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A check as it is used: compiled, immutable."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from msgspec import Struct, field

from ..check_files.definition import Definition
from ..model import Layer, Status
from .expression import Expression
from .template import Template


class Check(Struct, frozen=True):
    """One check, with its expressions and texts compiled.

    subjects    path of the subjects, split: ("facts", "links"), ("fleet", "agents"), ("facts",)
    naming      the name, peer and key of a finding's Subject; None leaves that field empty
    verdicts    status and condition, the worst first
    messages    by status; remedies likewise
    escalates_when  the further condition of fails_when_all, if it has one
    proof_fields  the fields of an entry that its proof needs
    keeps       the fields of an entry that a finding keeps among its values, although no condition or text reads them
    paths       every path that its conditions, texts and proof read: "delta.error_ratio", "fleet.agents"
    limits      thresholds with the values that hold when nobody sets another
    place       file and line, for messages to its author
    definition  the check as it stands in its file, for all keys that need no compiling
    """

    id: str
    role: str
    asserts: str
    layer: Layer
    subjects: tuple[str, ...]
    naming: tuple[Expression | None, ...]
    definition: Definition
    generations: tuple[str, ...] = ()
    where: Expression | None = None
    skip_when: Expression | None = None
    verdicts: tuple[tuple[Status, Expression], ...] = ()
    messages: Mapping[str, Template] = field(default_factory=dict)
    remedies: Mapping[str, Template] = field(default_factory=dict)
    escalates_when: Expression | None = None
    proof_fields: tuple[Expression, ...] = ()
    keeps: tuple[Expression, ...] = ()
    paths: frozenset[str] = frozenset()
    thresholds: Mapping[str, Any] = field(default_factory=dict)
    place: str = ""

    @property
    def of_fleet(self) -> bool:
        """Whether its subjects come from the facts of the fleet, and not from those of one host."""
        return self.subjects[0] == "fleet"

    @property
    def reads_fleet(self) -> bool:
        """Whether it reads anything that combines several hosts."""
        return self.of_fleet or bool(self.definition.log) or any(path.startswith("fleet.") for path in self.paths)

    def applies_to(self, groups: Iterable[str]) -> bool:
        """Whether it is evaluated on a host in these groups."""
        return not self.definition.groups or not set(self.definition.groups).isdisjoint(groups)
