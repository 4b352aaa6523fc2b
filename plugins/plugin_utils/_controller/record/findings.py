# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The results of one role's checks, in the form in which they are saved in the record."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from msgspec import Struct, field

from ..model import Finding, RedundancyGroup, Status, Subject, UnreportedCount, Vm


class UnreportedSubject(Struct, array_like=True):
    """A subject that passed a check or was skipped, with the `values` that root cause analysis and diagrams need."""

    subject: Subject
    status: Status
    reason: str
    values: dict[str, Any]
    has_no_subjects: bool = False
    is_idle: bool = False


class LatestState(Struct):
    """Changes to the cloud that confirmation found after the first collection.

    Attributes:
        vms: The newer state of VMs by port ID, with None for a VM that no longer exists.
        groups: The newer redundancy groups, or an empty list if they are unchanged.
    """

    vms: dict[str, Vm | None] = field(default_factory=dict)
    groups: list[RedundancyGroup] = field(default_factory=list)


class CheckResults(Struct):
    """The results of one role's checks.

    All mappings are keyed by check ID. Subjects that passed or were skipped are called unreported, and most of them are only counted.

    Attributes:
        asserts: For each evaluated check, the sentence that is true when it passes.
        every: Whether all unreported subjects are kept, with all their values.
        tool_errors: Failures in this collection's own code, one line each.
        hosts: The number of hosts that the checks covered.
        findings: The findings for subjects that neither passed nor were skipped.
        quiet_counts: The numbers of unreported subjects.
        quiet_subjects: The unreported subjects that root cause analysis or diagrams need.
        followed_up: The unreported subjects, without their own values, of the checks that found the previous run's causes.
        evidence_ages_s: For a check that shows a function working, how long before the run its newest evidence was; 0 if during the run.
        latest: The changes to the cloud that confirmation found. They are the same for all roles.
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
    evidence_ages_s: dict[str, int] = field(default_factory=dict)
    latest: LatestState = field(default_factory=LatestState)

    @property
    def counts(self) -> dict[str, Counter[str]]:
        """The number of subjects with each status, including those that passed or were skipped, by check ID."""
        evaluated_checks = self.asserts.keys()
        counts: dict[str, Counter[str]] = {check: Counter() for check in (*evaluated_checks, *self.findings)}
        for finding in self.reported():
            counts[finding.check][finding.status] += 1
        for count in self.quiet_counts:  # the subjects that passed or were skipped
            counts[count.check][count.status] += count.number
        return counts

    def reported(self, *checks: str) -> Iterator[Finding]:
        """Yield the findings that neither passed nor were skipped, for the given check IDs or else for all checks."""
        for check in checks or self.findings:
            yield from self.findings.get(check, ())

    def unreported_of(self, check: str) -> Iterator[Finding]:
        """Yield a finding for each subject that passed a check or was skipped, if these subjects were kept and not just counted."""
        passed_or_skipped = self.quiet_subjects.get(check)
        if not passed_or_skipped:
            return
        [layer] = {count.layer for count in self.quiet_counts if count.check == check}  # a check belongs to exactly one layer
        assertion = self.asserts[check]
        for unreported in passed_or_skipped:
            yield Finding(
                check, unreported.subject, unreported.status, layer, assertion, reason=unreported.reason, values=unreported.values
            )

    def passed_pairs(self, check: str) -> list[tuple[str, str]]:
        """Return (host, peer) for each subject that passed a check, if these subjects were kept and not just counted."""
        return [
            (unreported.subject.host, unreported.subject.peer)
            for unreported in self.quiet_subjects.get(check, ())
            if unreported.status == "pass"
        ]

    def fully_passed_pairs(self, check: str) -> set[tuple[str, str]]:
        """Return the result of passed_pairs(), without the hosts and pairs that also have a reported finding of the check.

        A host also counts by itself, with the peer "", if all of its pairs have passed.
        """
        passed = set(self.passed_pairs(check))
        reported = {(finding.subject.host, finding.subject.peer) for finding in self.reported(check)}
        return _with_their_hosts(passed) - _with_their_hosts(reported)

    def __iter__(self) -> Iterator[Finding]:
        """Yield the reported findings, followed by those for the passed and skipped subjects that were kept."""
        yield from self.reported()
        for check in self.quiet_subjects:
            yield from self.unreported_of(check)


def _with_their_hosts(pairs: set[tuple[str, str]]) -> set[tuple[str, str]]:
    return pairs | {(host, "") for host, _peer in pairs}
