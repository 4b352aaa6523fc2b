# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The results of one role's checks, which cache.py keeps in the record."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from msgspec import Struct, field

from ..model import Finding, RedundancyGroup, Status, Subject, UnreportedCount, Vm


class UnreportedSubject(Struct, array_like=True):
    """A subject that passed or was skipped. values: those that causes and pictures need."""

    subject: Subject
    status: Status
    reason: str
    values: dict[str, Any]


class LatestState(Struct):
    """Newer states than those of the first collection. vms: by port, None for one that is gone. groups: empty if they are unchanged."""

    vms: dict[str, Vm | None] = field(default_factory=dict)
    groups: list[RedundancyGroup] = field(default_factory=list)


class CheckResults(Struct):
    """The results of one role's checks. The mappings are by check ID.

    asserts         the sentence that is true when a check passes, for all checks that were evaluated
    every           all quiet subjects are kept, with all their values
    tool_errors     what failed in this program, one line each
    hosts           how many hosts the checks were about
    findings        of the subjects that did not pass, and that the check did not skip
    quiet_counts    how many others there are
    quiet_subjects  those others, where causes or pictures need them
    followed_up     those others, without values, for the checks that found the causes of the run before
    latest          what the confirmation has shown of the cloud; the same for all roles
    """

    role: str
    asserts: dict[str, str]
    every: bool = False
    tool_errors: list[str] = field(default_factory=list)
    hosts: int = 0
    findings: dict[str, list[Finding]] = field(default_factory=dict)
    quiet_counts: list[UnreportedCount] = field(default_factory=list)
    quiet_subjects: dict[str, list[UnreportedSubject]] = field(default_factory=dict)
    followed_up: dict[str, list[UnreportedSubject]] = field(default_factory=dict)
    latest: LatestState = field(default_factory=LatestState)

    @property
    def counts(self) -> dict[str, Counter[str]]:
        """By check, how many subjects have each status."""
        counts: dict[str, Counter[str]] = {check: Counter() for check in (*self.asserts, *self.findings)}
        for finding in self.reported():
            counts[finding.check][finding.status] += 1
        for counted in self.quiet_counts:
            counts[counted.check][counted.status] += counted.number
        return counts

    def reported(self, *checks: str) -> Iterator[Finding]:
        """The findings that neither passed nor were skipped: of these checks, or of all."""
        for check in checks or self.findings:
            yield from self.findings.get(check, ())

    def unreported_of(self, check: str) -> Iterator[Finding]:
        """The quiet findings of a check, if they were kept."""
        if not self.quiet_subjects.get(check):
            return
        [layer] = {counted.layer for counted in self.quiet_counts if counted.check == check}
        for unreported in self.quiet_subjects[check]:
            yield Finding(
                check, unreported.subject, unreported.status, layer, self.asserts[check], reason=unreported.reason, values=unreported.values
            )

    def passed_pairs(self, check: str) -> list[tuple[str, str]]:
        """The host and the peer of each subject that passed."""
        return [
            (unreported.subject.host, unreported.subject.peer)
            for unreported in self.quiet_subjects.get(check, ())
            if unreported.status == "pass"
        ]

    def __iter__(self) -> Iterator[Finding]:
        yield from self.reported()
        for check in self.quiet_subjects:
            yield from self.unreported_of(check)
