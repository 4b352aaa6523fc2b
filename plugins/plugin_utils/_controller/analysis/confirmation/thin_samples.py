# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a loss goes on, if its sample has too few lost packets to be a fault by itself (docs/internals/verdict.md#rates)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ...diagnosis.entries import FindingKey, finding_key
from ...model import Finding
from ...record.record import CONFIRMATION_ROUNDS
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar, with_replacements
from .rounds import ConfirmationRound
from .unconfirmed import without_symptoms

_ALL_SAMPLES = 1 + len(CONFIRMATION_ROUNDS)
# One clean sample is not enough: 20 pings miss a loss of 10% once in eight times.
_QUIET_ROUNDS = 2
_MANY_PATHS = 3
_MAX_HOSTS = 100


class _Series(Struct):
    """The samples of one subject. A sample is lossy if it meets the check's `fails_when`, and otherwise clean.

    Attributes:
        finding: The finding of the last lossy sample.
        lost: The packets that the lossy samples have lost together.
        quiet_rounds: The rounds that have collected from its hosts since the last lossy sample.
        warning: The warning of the last clean sample, if it had one.
    """

    finding: Finding
    lost: float
    lossy: int = 1
    clean: int = 0
    quiet_rounds: int = 0
    warning: Finding | None = None

    @property
    def is_fault(self) -> bool:
        """Whether the losses add up to the check's minimum, or the first collection and all rounds show them."""
        sample = self.finding.sample
        return sample is None or self.lost >= sample.minimum or self.lossy == _ALL_SAMPLES

    @property
    def is_open(self) -> bool:
        """Whether another sample is needed."""
        return not self.is_fault and self.quiet_rounds < _QUIET_ROUNDS

    def add(self, finding: Finding | None, has_passed: bool) -> None:
        """Add the result of a round that collected from the subject's hosts. A round without packets gives no sample."""
        self.quiet_rounds += 1
        if finding is None or finding.sample is None:
            self._add_conclusive(finding, has_passed)
        elif not finding.sample.is_running_count:
            self.finding = finding
            self.lost += finding.sample.lost
            self.lossy += 1
            self.quiet_rounds = 0

    def _add_conclusive(self, finding: Finding | None, has_passed: bool) -> None:
        if finding and finding.status == "fail":
            self.finding = finding
        elif has_passed or (finding and finding.status in ("warn", "info")):
            self.clean += 1
            self.warning = finding if finding and finding.status == "warn" else None

    def result(self) -> Finding:
        """Return the finding that the samples so far justify. It stays thin as a note, or while no sample was clean."""
        finding = self.finding
        if finding.state != "thin":
            return finding
        definite = replace(finding, state="definite", sample=None)
        samples = self.lossy + self.clean
        if self.is_fault:
            message = f"{finding.message}; the loss went on, with {self.lost:,} packets in {self.lossy:,} of {samples:,} samples"
            return replace(definite, status="fail", message=message)
        if not self.clean:
            message = f"{finding.message}; this is too little for a fault, and no further sample could rule one out"
            return finding if finding.status == "fail" else replace(finding, message=message)
        if self.lossy > 1:
            message = (
                f"{finding.message}; {self.lossy:,} of {samples:,} samples lost {self.lost:,} packets in all, which are too few for a fault"
            )
            return replace(definite, status="warn", message=message)
        return self.warning or replace(finding, status="info", remedy="")


class ThinSamples(Mechanism):
    """The subjects of a run that had a thin sample: one that meets a check's `fails_when`, but not the minimum of its `sample`."""

    def __init__(self, first: FirstCollection) -> None:
        """Start a series for each thin sample of the first collection."""
        self._check_config = first.check_config
        self._series = {finding_key(finding): _begin(finding, clean=0) for finding in first.findings if finding.state == "thin"}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for another sample of each undecided loss that no definite failure explains, the largest first."""
        largest_first = sorted(self._series.values(), key=lambda series: -series.lost)
        undecided = [series.finding for series in largest_first if series.is_open]
        if not undecided:
            return RoundPlan()
        pending = without_symptoms(undecided, so_far.findings(), self._check_config)
        return RoundPlan.to_sample(len(pending), _hosts_to_sample(pending, available))

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Add the samples of a round. The findings of other hosts only repeat their earlier output, and are ignored."""
        refreshed_hosts = this_round.facts.refreshed_hosts
        findings = _without_thin_samples_of_failures(this_round.findings, so_far.findings())
        by_key = {finding_key(finding): finding for finding in findings}
        thin = [finding for finding in findings if finding.state == "thin"]
        sources = _Sources([*thin, *(series.finding for series in self._series.values())])
        for key, series in self._series.items():
            if not series.is_fault and sources.of(series.finding) <= refreshed_hosts:
                series.add(by_key.get(key), this_round.has_passed(key))
        for finding in thin:
            if sources.of(finding) <= refreshed_hosts:
                self._series.setdefault(finding_key(finding), _begin(finding, clean=1))

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Give each subject the finding that its samples justify so far."""
        unrefuted = [series.finding for series in self._series.values() if not series.clean and series.lost > 1]
        widespread = _on_many_paths_of_a_host(unrefuted)
        justified = {}
        for key, series in self._series.items():
            is_undecided_fault = key in widespread and not series.is_fault
            justified[key] = replace(series.finding, status="fail") if is_undecided_fault else series.result()
        return with_replacements(findings, justified)


def _without_thin_samples_of_failures(findings: Iterable[Finding], earlier: Iterable[Finding]) -> list[Finding]:
    """Return a round's findings without the thin samples of subjects that have already failed, because those never replace a failure."""
    failed = {finding_key(finding) for finding in earlier if finding.status == "fail" and finding.state != "thin"}
    return [finding for finding in findings if finding.state != "thin" or finding_key(finding) not in failed]


def _hosts_to_sample(pending: Sequence[Finding], available: Collection[str]) -> set[str]:
    """Return the hosts from which the next round must collect for these findings. No more are added once there are _MAX_HOSTS."""
    sources = _Sources(pending)
    hosts: set[str] = set()
    for needed in map(sources.of, pending):
        if len(hosts) < _MAX_HOSTS and needed.issubset(available):
            hosts |= needed
    return hosts


def _on_many_paths_of_a_host(findings: Sequence[Finding]) -> set[FindingKey]:
    """Return the keys of the findings about a host on which one check has found several lossy paths, which chance does not explain."""
    peers = defaultdict(set)
    for finding in findings:
        subject = finding.subject
        if subject.peer:
            peers[finding.check, subject.host].add(subject.peer)
            peers[finding.check, subject.peer].add(subject.host)
    return {
        finding_key(finding)
        for finding in findings
        if any(len(peers[finding.check, end]) >= _MANY_PATHS for end in (finding.subject.host, finding.subject.peer))
    }


def _begin(finding: Finding, clean: int) -> _Series:
    return _Series(finding, finding.sample.lost if finding.sample else 0, clean=clean)


class _Sources:
    """A lookup of the hosts on whose output a finding is based."""

    def __init__(self, findings: Iterable[Finding]) -> None:
        self._paths = {(finding.check, finding.subject.host, finding.subject.peer) for finding in findings}

    def of(self, finding: Finding) -> set[str]:
        """Return the finding's host, and also its peer if that reports the same loss, because their pings are added up."""
        subject = finding.subject
        is_mutual = (finding.check, subject.peer, subject.host) in self._paths
        return {subject.host, subject.peer} if is_mutual else {subject.host}
