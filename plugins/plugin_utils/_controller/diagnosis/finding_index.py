# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count, sort and group the findings of a run once, for all parts of the diagnosis."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain

from msgspec import Struct, field

from ..grouping import group_by
from ..model import EVALUATED, LAYERS, RUN_CHECK_PREFIX, Cause, Finding
from ..texts.plain import natural, natural_order
from .entries import finding_key
from .inputs import DiagnosisInput


class FindingIndex(Struct):
    """The findings of a run, counted and grouped in a single pass.

    Attributes:
        by_layer: The number of findings with each status, by layer.
        by_check: The same counts by check ID.
        by_status: The findings that are not passed, skipped or waived, by status.
        waived: The findings that a waiver covers.
        reached_by: For each probed host, the hosts that reached it.
        not_reached_by: For each probed host, the hosts that failed to reach it.
    """

    by_layer: dict[str, Counter[str]] = field(default_factory=dict)
    by_check: dict[str, Counter[str]] = field(default_factory=dict)
    by_status: dict[str, list[Finding]] = field(default_factory=dict)
    waived: list[Finding] = field(default_factory=list)
    reached_by: dict[str, set[str]] = field(default_factory=dict)
    not_reached_by: dict[str, set[str]] = field(default_factory=dict)

    def with_status(self, status: str) -> list[Finding]:
        """Return the findings with this status that are not waived. Passed and skipped findings are not stored."""
        return self.by_status.get(status, [])

    def add_probe(self, probe: Finding) -> None:
        """Record whether a host reached its peer, given the finding of a check that probes peers, such as a ping."""
        subject = probe.subject
        if probe.status in ("pass", "info", "warn"):
            self.reached_by.setdefault(subject.peer, set()).add(subject.host)
        elif probe.status == "fail":
            self.not_reached_by.setdefault(subject.peer, set()).add(subject.host)


def index_findings(
    findings: Iterable[Finding], precomputed_counts: Mapping[tuple[str, str], Mapping[str, int]], probing_checks: Collection[str]
) -> FindingIndex:
    """Count and group the findings of a run.

    Args:
        precomputed_counts: Status counts by (layer, check ID). If empty, `findings` are counted instead.
        probing_checks: The IDs of the checks that show whether a peer host is reachable.
    """
    index = FindingIndex()
    for (layer, check), status_counts in precomputed_counts.items():
        index.by_layer.setdefault(layer, Counter()).update(status_counts)
        index.by_check.setdefault(check, Counter()).update(status_counts)
    for finding in findings:
        status = finding.status
        if not precomputed_counts:
            index.by_layer.setdefault(finding.layer, Counter())[status] += 1
            index.by_check.setdefault(finding.check, Counter())[status] += 1
        if finding.check in probing_checks and finding.subject.peer:
            index.add_probe(finding)
        if finding.waiver:
            index.waived.append(finding)
        elif status not in ("pass", "skipped"):
            index.by_status.setdefault(status, []).append(finding)
    index.waived = sorted_findings(index.waived)
    index.by_status = {status: sorted_findings(group) for status, group in index.by_status.items()}
    return index


def add_promoted_warnings(causes: Iterable[Cause], index: FindingIndex) -> None:
    """Add to the index the info findings that root cause analysis promoted to warnings because they explain other findings."""
    info_keys = set(map(finding_key, index.with_status("info")))
    warnings = index.by_status.setdefault("warn", [])
    warnings += [root for root in roots_of(causes) if root.status == "warn" and finding_key(root) in info_keys]


def drop_shown_log_messages(inputs: DiagnosisInput, index: FindingIndex) -> None:
    """Remove from the index's warnings the log messages that are already shown under a cause or as unexplained."""
    messages = chain(inputs.unexplained_messages, *(cause.quotes for cause in inputs.causes))
    index.by_status["warn"] = without(index.with_status("warn"), chain.from_iterable(messages))


def roots_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    """Yield the findings that make up the causes, without their symptoms."""
    for cause in causes:
        yield from cause.findings


def symptoms_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    for cause in causes:
        for symptom in cause.symptoms:
            yield symptom.finding


def host_names(findings: Iterable[Finding]) -> list[str]:
    """Return the findings' distinct hosts in natural order. Findings about the whole fleet have the host "", which is left out."""
    return natural_order({finding.subject.host for finding in findings} - {""})


def sorted_findings(findings: Iterable[Finding]) -> list[Finding]:
    """Sort findings by layer (lowest first), check ID and subject."""
    # Sort one check at a time: the sort keys of all findings would take more memory than the findings themselves.
    by_check = group_by(findings, lambda finding: (LAYERS.index(finding.layer), finding.check))
    return [finding for check in sorted(by_check) for finding in sorted(by_check[check], key=_subject_order)]


def _subject_order(finding: Finding) -> tuple[str, ...]:
    subject = finding.subject
    return natural(subject.host), natural(subject.name), natural(subject.peer), subject.key, subject.kind


def checks_with(statuses: Sequence[str], index: FindingIndex) -> set[str]:
    """Return the IDs of the checks that have a finding with one of these statuses."""
    return {check for check, counts in index.by_check.items() if any(counts[status] for status in statuses)}


def without(findings: Sequence[Finding], others: Iterable[Finding]) -> list[Finding]:
    """Return the findings whose check and subject do not occur in `others`, in their original order."""
    remaining = set(map(finding_key, findings))
    remaining.difference_update(map(finding_key, others))
    return [finding for finding in findings if finding_key(finding) in remaining]


def with_fleet_if_silent(unresponsive: set[str], inputs: DiagnosisInput) -> set[str]:
    """Add the host "", which stands for the whole fleet, if no host responded. That is then why no fleet-wide check could run."""
    return unresponsive | {""} if unresponsive and not inputs.has_output else unresponsive


def evaluated_checks(index: FindingIndex) -> set[str]:
    """Return the IDs of the checks of the cloud that have a result. Those of the run itself do not count."""
    return {check for check in checks_with(EVALUATED, index) if not check.startswith(RUN_CHECK_PREFIX)}
