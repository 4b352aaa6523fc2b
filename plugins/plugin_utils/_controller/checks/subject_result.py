# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A check's result for one subject, and the evidence behind it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import lru_cache
from itertools import chain
from typing import Any

from msgspec import Struct, field

from ..model import AFFECTED_PORTS, Evidence, Status, Subject
from .check import Check
from .expression import Expression, Frame, field_of

_MAX_LIST_LENGTH = 20  # entries of a list that are kept among a finding's values
_SCALARS = (str, int, float, type(None))
Facts = Mapping[str, Any]


class Context(Struct):
    """The facts that a check is evaluated against: those of one host, or those of the fleet.

    Attributes:
        facts: The facts in which a check's `subjects` path is looked up.
        variables: The variables that expressions can use besides the subject's fields: "fleet" and, for a host, "facts" and "host".
        host: The host's name, groups and MidoNet generation. Empty for the fleet.
        evidence_cache: A cache of the commands that the facts came from, by (host, section).
    """

    facts: Facts
    variables: Mapping[str, Any]
    host: Facts
    evidence_cache: dict[tuple[str, str], tuple[Evidence, ...]] = field(default_factory=dict)

    def provenance_of(self, section: str) -> Facts:
        """Return the collection state and the source commands of a section of the facts, or {} if they are not recorded.

        A section is a top-level key: a subsystem of a host, or one of the fleet facts.
        """
        by_section = self.facts.get("about") or {}
        return by_section.get(section) or {}


class SubjectResult(Struct):
    """A check's result for one subject, before any text is rendered.

    99 of 100 subjects pass, and most of those are only counted, so a full Finding is built only on demand.

    Attributes:
        frame: The subject's entry in the facts, and the values that were read. It has no entry if the check found no subjects.
        reason: The explanation for the status skipped, unknown or error.
    """

    check: Check
    context: Context
    frame: Frame
    status: Status
    reason: str = ""
    failed_command: str = ""
    has_no_subjects: bool = False

    @property
    def host(self) -> str:
        """The inventory name of the subject's host; empty for the whole fleet."""
        return self.frame.variables.get("host") or field_of(self.frame.entry, "host") or ""

    def subject(self) -> Subject:
        """Build the Subject from the check's name, peer and key expressions. Without an entry, only its kind and host are set."""
        fields = [self.check.definition.subject.kind, self.host]
        if self.frame.entry is None:
            return Subject(*fields)
        # Use a new frame, so that fields that are read only for naming do not end up in the finding's values.
        frame = Frame(self.frame.variables, self.frame.thresholds, self.frame.entry)
        for expression in self.check.subject_expressions:
            value = expression.run(frame) if expression else None
            fields.append("" if value is None else str(value))
        return Subject(*fields)

    def values(self, paths: Collection[str] | None = None) -> dict[str, Any]:
        """Return the scalars and flat lists that the check read, by path.

        Lists are truncated to _MAX_LIST_LENGTH, except for the affected ports and the hosts that causes are joined on.

        Args:
            paths: The paths to include, or None for all.
        """
        traits = self.check.definition.causes
        kept_whole = (AFFECTED_PORTS, traits.other_hosts, traits.except_hosts)
        values: dict[str, Any] = {}
        for path, value in self.frame.values_read.items():
            if paths is not None and path not in paths:
                continue
            if isinstance(value, _SCALARS):
                values[path] = value
            elif isinstance(value, (list, tuple)) and all(isinstance(element, _SCALARS) for element in value):
                values[path] = list(value if path in kept_whole else value[:_MAX_LIST_LENGTH])
        return values

    def count(self, expression: Expression | None) -> Any:
        """Evaluate an expression of the check's `sample` for this subject, without adding to the values that the check read."""
        frame = self.frame
        return expression.run(Frame(frame.variables, frame.thresholds, frame.entry)) if expression else None


def crash_reason(error: Exception) -> str:
    return f"the check crashed: {type(error).__name__}: {error}"


@lru_cache(maxsize=1024)
def sections_of(subjects: tuple[str, ...], *paths: str) -> list[str]:
    """Return the distinct top-level sections of the facts that contain a check's subjects and these dotted paths.

    For example, ("facts", "links") and "fleet.agents" give ["links", "agents"].
    """
    sections = list(subjects[1:2])
    for path in paths:
        root, *names = path.split(".")
        if root in ("facts", "fleet"):
            sections += names[:1]
    return list(dict.fromkeys(sections))


def evidence_of(result: SubjectResult) -> tuple[Evidence, ...]:
    """Return references to the command outputs behind the result's subject and the values that the check read."""
    host = result.context.host.get("name") or result.host
    sections = sections_of(result.check.subjects_path, *result.frame.values_read)
    by_section = [_evidence_of_section(result.context, host, section) for section in sections]
    if len(by_section) == 1:
        return by_section[0]
    return tuple(dict.fromkeys(chain.from_iterable(by_section)))


def _evidence_of_section(context: Context, host: str, section: str) -> tuple[Evidence, ...]:
    """Return references to the command outputs that one section of the facts was built from.

    The section lists commands on the subject's own host under "evidence", and commands on other hosts under "shared".
    """
    if (host, section) not in context.evidence_cache:
        provenance = context.provenance_of(section)
        evidence: list[Evidence] = []
        if host:
            evidence += [Evidence(host, command_id) for command_id in provenance.get("evidence") or ()]
        evidence += [Evidence(source["host"], source["item"]) for source in provenance.get("shared") or ()]
        context.evidence_cache[host, section] = tuple(dict.fromkeys(evidence))
    return context.evidence_cache[host, section]
