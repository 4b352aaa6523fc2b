# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The compiled, immutable form of a check."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any

from msgspec import Struct, field

from ..check_files.definition import Definition
from ..model import Layer, Status
from .expression import Expression
from .template import Template


class SampleCounts(Struct, frozen=True):
    """The compiled expressions of a check's `sample`."""

    lost: Expression
    minimum: Expression
    total: Expression | None


class Check(Struct, frozen=True):
    """One check, with its expressions and texts compiled.

    Attributes:
        subjects_path: The path to the subjects in the facts, such as ("facts", "links"), ("fleet", "agents") or ("facts",).
        subject_expressions: The expressions for the name, peer and key of a finding's Subject. None leaves that field empty.
        definition: The check as written in its file, for the keys that need no compiling.
        status_conditions: (status, condition) pairs, the worst status first.
        messages: The message for each status.
        remedies: The remedy for each status that has one.
        escalates_when: The extra condition of `fails_when_all`, if there is one.
        sample: The counts behind its rate, if it declares them.
        kept_fields: The fields of `keeps` and `rests_on`, which are stored in a finding's values even if they are null.
        needed_fields: The fields that readers of a finding need (check_files/needed_values.py). They are stored unless they are null.
        reserved_names: The names that readers look up. A message or remedy that reads such a field does not store it.
        paths: Every path that the conditions, texts and readers use, such as "delta.error_ratio" or "fleet.agents".
        thresholds: The default value of each threshold.
        place: "file:line", for error messages.
    """

    id: str
    role: str
    assertion: str
    layer: Layer
    subjects_path: tuple[str, ...]
    subject_expressions: tuple[Expression | None, ...]
    definition: Definition
    generations: tuple[str, ...] = ()
    where: Expression | None = None
    skip_when: Expression | None = None
    status_conditions: tuple[tuple[Status, Expression], ...] = ()
    messages: Mapping[str, Template] = field(default_factory=dict)
    remedies: Mapping[str, Template] = field(default_factory=dict)
    escalates_when: Expression | None = None
    sample: SampleCounts | None = None
    kept_fields: tuple[Expression, ...] = ()
    needed_fields: Mapping[str, Expression] = field(default_factory=dict)
    reserved_names: frozenset[str] = frozenset()
    paths: frozenset[str] = frozenset()
    thresholds: Mapping[str, Any] = field(default_factory=dict)
    place: str = ""

    @property
    def has_fleet_subjects(self) -> bool:
        """Whether the check's subjects come from the fleet facts rather than from one host's facts."""
        return self.subjects_path[0] == "fleet"

    @property
    def reads_fleet(self) -> bool:
        """Whether the check needs fleet facts: for its subjects, for its service's last logged error, or in an expression."""
        return self.has_fleet_subjects or bool(self.definition.log) or any(path.startswith("fleet.") for path in self.paths)

    def matches(self, *patterns: str) -> bool:
        """Return whether the check's ID matches one of these shell patterns."""
        return any(fnmatchcase(self.id, pattern) for pattern in patterns)

    def applies_to(self, groups: Iterable[str]) -> bool:
        """Return whether the check applies to a host in these groups. A check without `groups` applies to all hosts."""
        return not self.definition.groups or not set(self.definition.groups).isdisjoint(groups)
