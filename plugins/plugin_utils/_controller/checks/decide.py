# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a check's subjects in the facts, and decide the status of each."""

from __future__ import annotations

from collections.abc import Iterable
from functools import reduce
from typing import Any

from msgspec import Struct

from ..model import Status
from ..texts import sentence
from .check import Check
from .expression import Frame, field_of
from .subject_result import Context, sections_of


class NoSubjects(Struct, frozen=True):
    """The status and reason to report when a check does not apply, or the facts with its subjects are missing."""

    status: Status
    reason: str


def subjects_of(check: Check, context: Context) -> list[Any] | NoSubjects:
    """Return the entries at the check's `subjects` path in the facts, such as one entry for each network link.

    Return _NoEntries instead if those facts are missing, or if the host is not known to run a MidoNet generation that the check supports.
    """
    if check.generations and not check.has_fleet_subjects:
        generation = context.host.get("generation")
        if generation is None:
            return NoSubjects("unknown", "the host's MidoNet version is unknown")
        if generation not in check.generations:
            return NoSubjects("skipped", f"does not apply to generation {generation}")
    path = check.subjects_path[1:]  # without the leading "facts" or "fleet"
    if not path:  # the subject is the whole host, which has no fields but "facts"
        return [{}]
    value: Any = reduce(field_of, path, context.facts)
    if value is not None:
        return value if isinstance(value, list) else [value]
    provenance = context.provenance_of(path[0])
    if provenance.get("state") == "not_applicable":
        return NoSubjects("skipped", str(provenance.get("reason") or "does not apply to this host"))
    return NoSubjects("unknown", str(provenance.get("reason") or "the necessary data was not collected"))


def decide(check: Check, context: Context, frame: Frame) -> tuple[Status, str, str] | None:
    """Evaluate the check's conditions for the entry in the frame.

    A condition evaluates to None if its data is missing. The worst status whose condition is true wins, even if the condition of a worse
    status is None. If no condition is true and one is None, the status is unknown.

    Returns:
        (status, reason, failed command), or None if `where` filters the entry out. The reason is empty unless the entry is skipped or data
        is missing.
    """
    is_subject = check.where.run(frame) if check.where else True
    if is_subject is False:
        return None
    is_skipped = check.skip_when.run(frame) if check.skip_when and is_subject else False
    if is_skipped:
        return "skipped", check.definition.skip_reason, ""
    if is_subject is None or is_skipped is None:
        return "unknown", *_why_unknown(check, context, frame)
    undecided = False
    for status, condition in check.status_conditions:
        holds = condition.run(frame)
        if holds:
            return status, "", ""
        if holds is None:
            undecided = True
    if undecided:
        return "unknown", *_why_unknown(check, context, frame)
    return "pass", "", ""


def _why_unknown(check: Check, context: Context, frame: Frame) -> tuple[str, str]:
    """Explain why a subject could not be checked, and return the ID of the command to blame if no gap in the facts has it.

    In order of preference, use the entry's own "reason", the reason why its facts were not collected, the check's `unknown_reason`, the
    "reason" of another fact that it reads, or the command that should have supplied the value. The fields are not named, because they
    mean nothing to an operator. They are null in the finding's values.
    """
    entry_reason = field_of(frame.entry, "reason")
    if isinstance(entry_reason, str) and entry_reason:
        return entry_reason, field_of(frame.entry, "failed_command") or ""

    missing = frame.missing_paths()
    sections = sections_of(check.subjects_path, *missing)
    for section in sections:
        provenance = context.provenance_of(section)
        if provenance.get("reason") and provenance.get("state") != "known":
            return str(provenance["reason"]), ""

    if check.definition.unknown_reason:
        return check.definition.unknown_reason, ""
    for section in sections:
        if fact_reason := field_of(context.facts.get(section), "reason"):
            return str(fact_reason), ""
    command_id = _only_source(context, sections)
    return sentence(t"{command_id} did not give a necessary value", t"the collected data lacks a necessary value"), command_id


def _only_source(context: Context, sections: Iterable[str]) -> str:
    """Return the ID of the command that these sections of the facts were built from, or "" unless there is exactly one."""
    command_ids: set[str] = set()
    for provenance in map(context.provenance_of, sections):
        command_ids.update(provenance.get("evidence") or ())
        command_ids.update(source["item"] for source in provenance.get("shared") or ())
    return command_ids.pop() if len(command_ids) == 1 else ""
