# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The format against which the tests validate comparison.json."""

from __future__ import annotations

from typing import Annotated, Any, Literal, TypedDict

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Status, Threshold
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import (
    ConnectionChanges,
    SubjectEntry,
    _WithOwnChecks,
)


class RecordSummary(TypedDict):
    """The earlier record."""

    record: Annotated[str, "Its path."]
    started: Annotated[str | None, "When the run began."]
    version: Annotated[str, "Version of the collection that checked it."]
    hosts: int
    complete: Annotated[int, "Hosts with complete output."]
    causes: int
    checks: int


class ChangedHost(TypedDict):
    host: str
    before: Literal["complete", "partial", "not_reached", "failed"]
    after: Literal["complete", "partial", "not_reached", "failed"]
    reason: Annotated[str, "Why its output is incomplete now."]


class HostChanges(TypedDict):
    added: Annotated[list[str], "Hosts of the later record only."]
    removed: Annotated[list[str], "Hosts of the earlier record only."]
    changed: Annotated[list[ChangedHost], "Hosts whose collection state changed."]


class CheckChanges(TypedDict):
    added: Annotated[list[str], "Checks of the later record only."]
    removed: Annotated[list[str], "Checks of the earlier record only."]


class Change(TypedDict):
    before: Annotated[Any, "What it was; null when it is not known."]
    after: Annotated[Any, "What it is; null when it is not known."]


class FindingChange(TypedDict):
    check: Annotated[str, "ID of the check."]
    subject: Annotated[SubjectEntry, "What the finding is about."]
    layer: str
    before: Annotated[Status | None, "Status in the earlier record; null when there is no such finding."]
    after: Annotated[Status | None, "Status in the later record."]
    message: Annotated[str, "What is said of it now, or was said before when there is nothing now."]
    reason: Annotated[str, "Why it is not checked now."]
    values: Annotated[dict[str, Change], "Values of the finding that are not what they were, by path."]


class CauseChange(TypedDict):
    title: str
    details: list[str]
    certainty: str
    remedy: str
    explains: Annotated[int, "How many other findings it explains."]
    known: Annotated[bool, "Whether the other record has a problem among its findings."]
    checked: Annotated[bool, "Whether the other record checked all of its findings."]
    findings: Annotated[list[FindingChange], "The findings that are the cause."]


class CauseChanges(TypedDict):
    new: Annotated[list[CauseChange], "Causes of which nothing was a problem before."]
    still: Annotated[list[CauseChange], "Causes of which something was a problem before."]
    gone: Annotated[list[CauseChange], "Causes of before of which nothing is a problem now; see checked."]


class ExplainedChange(FindingChange):
    cause: Annotated[str, "Title of the cause that it is or that explains it; empty when there is none."]


class FindingChanges(TypedDict):
    appeared: Annotated[list[ExplainedChange], "Problems that were none, or were not known."]
    worse: Annotated[list[ExplainedChange], "Warnings that became failures."]
    better: Annotated[list[ExplainedChange], "Failures that became warnings."]
    cleared: Annotated[list[ExplainedChange], "Problems that were checked again and are none."]
    not_checked: Annotated[list[ExplainedChange], "Problems that could not be checked again."]


class ValueChange(TypedDict):
    check: str
    value: Annotated[str, "Path of the value in the check."]
    before: Any
    after: Any
    hosts: Annotated[list[str], "The first twenty hosts on which it changed so."]
    count: Annotated[int, "How many hosts there are."]


class ComparisonVerdict(TypedDict):
    threshold: Threshold
    exceeded: Annotated[bool, "Whether a problem at or above the threshold appeared or got worse, or connections or gaps count."]
    gaps: Annotated[list[str], "Functions that are required or worked before and are not known to work now, and the gaps of `connections`."]


class Comparison(_WithOwnChecks):
    """The differences between two records."""

    format: Annotated[int, "Version of this format."]
    before: Annotated[RecordSummary, "The earlier record."]
    after: Annotated[RecordSummary, "The later record."]
    hosts: HostChanges
    checks: CheckChanges
    thresholds: Annotated[dict[str, Change], "Thresholds that differ, by name."]
    connections: ConnectionChanges
    causes: CauseChanges
    findings: FindingChanges
    values: Annotated[list[ValueChange], "Words, and yes or no, that changed where nothing is wrong."]
    verdict: ComparisonVerdict
