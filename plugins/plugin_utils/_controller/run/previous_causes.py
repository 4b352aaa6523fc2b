# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what became of the causes of the run before. A cause is only fixed if this run was able to find it again."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache, cached_property, partial
from typing import get_args

import msgspec

from ....module_utils._host.facts import SUBSYSTEMS
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.comparison import is_same_subject
from ..diagnosis.entries import absent_hosts, cause_titles, entry_key, finding_key, subject_of, unresponsive_hosts
from ..diagnosis.intermittent import is_intermittent, minutes_to_watch, seconds_to_watch
from ..diagnosis.types import CauseEntry, Diagnosis, EarlierCause, FindingEntry, FixOutcome
from ..diagnosis.verdict import times
from ..fleet.topology.problems import coverage_of
from ..model import EVALUATED, Finding, Subject
from ..record.findings import CheckResults
from ..record.record import Record
from ..texts import plain, t
from ..topology.model import group_by
from .check_config import CheckConfig
from .host_facts import facts_of, topology_of

# Otherwise a host that was removed for good would be mentioned for ever.
_KEPT_OPEN_S = 3 * 86400
# A watch takes no samples between two calls.
_MIN_SAMPLED_SHARE = 2 / 3
_MAX_LINES = 5
# Their key and peer describe the fault, such as a duplicate ID, and change with its fix.
_IDENTIFIED_BY_NAME = ("host", "service", "address")
# A check covers all subjects of these kinds, so one that is no longer listed has no problem.
_ALWAYS_COVERED = ("object", "counter", "address")
_GONE = ("fixed", "unseen")


def open_causes(diagnosis: Diagnosis, hosts: Collection[str]) -> list[EarlierCause]:
    """Return a run's causes, and the recent ones that it could not close. Raises ValueError and the like for a damaged diagnosis."""
    started = diagnosis["times"].get("started")
    details = CheckDetails.of(diagnosis)
    causes = []
    for cause in diagnosis["causes"]:
        sources = {source["host"] for root in cause["findings"] for source in root["evidence"]}
        causes.append(
            EarlierCause(
                title=cause["title"],
                findings=cause["findings"],
                hosts=sorted((_ends_of(cause) | sources).intersection(hosts)),
                watch_s=seconds_to_watch(cause, diagnosis["timeline"], details),
                last_seen=started,
                outcome="unchecked",
                reason="",
            )
        )
    for earlier in diagnosis.get("earlier_causes", ()):
        age_s = times(earlier["last_seen"], started)["seconds"]
        if earlier["outcome"] in ("unchecked", "improved") and age_s is not None and age_s < _KEPT_OPEN_S:
            causes.append(earlier)
    return msgspec.convert(causes, list[EarlierCause])


class PreviousCauses:
    """Looks up earlier causes in the results of this run."""

    def __init__(self, record: Record, check_config: CheckConfig, results: Collection[CheckResults], diagnosis: Diagnosis) -> None:
        self._record = record
        self._check_config = check_config
        self._diagnosis = diagnosis
        self._named = cause_titles(diagnosis)
        findings = _followed_findings(results, check_config)
        self._by_key = group_by(findings, finding_key)
        self._by_host = group_by(findings, lambda finding: (finding.check, finding.subject.host))
        self._seconds_sampled = cache(partial(_seconds_sampled, record))

    def with_outcomes(self, earlier: Sequence[EarlierCause]) -> Diagnosis:
        """Return the diagnosis with an entry and a line for each earlier cause that it does not name any more."""
        missing = [cause for cause in earlier if not any(map(self._is_still_named, cause["findings"]))]
        if not missing:
            return self._diagnosis
        lossy_hosts = self._hosts_with_new_losses(earlier)
        causes = [self._with_outcome(cause, lossy_hosts) for cause in missing]
        causes.sort(key=lambda cause: get_args(FixOutcome).index(cause["outcome"]))
        lines = _lines(causes, self._record.run.watch_s)
        return {**self._diagnosis, "earlier_causes": causes, "history": [*lines, *self._diagnosis["history"]]}

    def _is_still_named(self, root: FindingEntry) -> bool:
        return entry_key(root) in self._named or any(finding_key(finding) in self._named for finding in self._results_for(root))

    def _hosts_with_new_losses(self, earlier: Iterable[EarlierCause]) -> set[str]:
        """Return the hosts of new intermittent causes. A fault may come back under another check, such as one of the watch."""
        known = {entry_key(root) for cause in earlier for root in cause["findings"]}
        new = [cause for cause in self._diagnosis["causes"] if known.isdisjoint(map(entry_key, cause["findings"]))]
        return {host for cause in new if is_intermittent(cause, self._check_config.details) for host in _ends_of(cause)}

    def _with_outcome(self, cause: EarlierCause, lossy_hosts: set[str]) -> EarlierCause:
        if lossy_hosts & _ends_of(cause):
            return {**cause, "outcome": "replaced", "reason": ""}
        if reason := next(self._blockers(cause), ""):
            return {**cause, "outcome": "unchecked", "reason": reason}
        if any(finding.status == "warn" for root in cause["findings"] for finding in self._results_for(root)):
            return {**cause, "outcome": "improved", "reason": ""}
        return {**cause, "outcome": "unseen" if cause["watch_s"] else "fixed", "reason": ""}

    def _blockers(self, cause: EarlierCause) -> Iterator[str]:
        """Yield the reasons why this run could have missed the cause, the most basic one first."""
        if self._record.run.is_interrupted:
            yield t("unchecked.interrupted")
        yield from self._missing_hosts(set(cause["hosts"]))
        for root in cause["findings"]:
            yield from self._missing_check(root)
        if cause["watch_s"]:
            yield from self._missing_watch(cause)
        for root in cause["findings"]:
            yield from self._missing_result(root)

    def _missing_hosts(self, needed: set[str]) -> Iterator[str]:
        by_reason = {
            "left_out": needed.difference(self._record.hosts()),
            "out_of_service": needed & absent_hosts(self._diagnosis["out_of_service"]),
            "silent": needed & {entry["host"] for entry in unresponsive_hosts(self._diagnosis)},
        }
        return (t(f"unchecked.{reason}", hosts=plain.hosts(hosts)) for reason, hosts in by_reason.items() if hosts)

    def _missing_check(self, root: FindingEntry) -> Iterator[str]:
        if root["check"].startswith("connectivity.") and not self._record.run.connectivity:
            yield t("unchecked.no_test")
        if root["check"] not in self._diagnosis["asserts"]:
            yield t("unchecked.no_check", check=root["check"])
        for path, value in root["values"].items():
            scope, _dot, name = path.partition(".")
            if scope == "limit" and self._check_config.thresholds.get(name, value) != value:
                yield t("unchecked.threshold", name=name)

    def _missing_watch(self, cause: EarlierCause) -> Iterator[str]:
        run = self._record.run
        if run.watch_s < cause["watch_s"]:
            yield t("unchecked.short_watch", minutes=minutes_to_watch(cause["watch_s"], run.turns))
        hosts = _ends_of(cause).intersection(cause["hosts"]) or self._record.hosts()
        sampled_s = min(map(self._seconds_sampled, hosts), default=0)
        if sampled_s < cause["watch_s"] * _MIN_SAMPLED_SHARE:
            yield t("unchecked.broken_watch", seconds=sampled_s)

    def _missing_result(self, root: FindingEntry) -> Iterator[str]:
        results = self._results_for(root)
        if root["subject"]["kind"] == "object":  # it has no result while only other objects have problems
            if not self._has_covered_topology(root["check"]):
                yield t("unchecked.partial_topology")
        elif not results:
            yield t("unchecked.no_subject", check=root["check"], subject=subject_of(root))
        for finding in results:
            if finding.waiver:
                yield t("unchecked.waived")
            elif finding.status not in EVALUATED:
                yield finding.reason or finding.status
            elif finding.status == "fail" or finding.is_provisional:
                yield t("unchecked.unconfirmed")
            elif finding.status == "info" and self._check_config.details[finding.check].shows:  # it saw no traffic either way
                yield finding.message

    def _has_covered_topology(self, check: str) -> bool:
        """Tell whether a check of virtual objects saw them all. It also passes if the faulty one was not read, or not simulated."""
        kinds = {finding.values.get("kind") for finding in self._by_host.get((check, ""), ())}
        return bool(kinds) and "not_simulated" not in kinds and self._has_whole_snapshot

    @cached_property
    def _has_whole_snapshot(self) -> bool:
        return coverage_of(topology_of(self._record)).complete

    def _results_for(self, root: FindingEntry) -> list[Finding]:
        """Return the findings of this run that say what became of an earlier one."""
        check, subject = entry_key(root)
        if (check, subject) in self._by_key:
            return self._by_key[check, subject]
        on_host = self._by_host.get((check, subject.host), [])
        renamed = _renamed(subject, on_host)
        if renamed:
            return renamed
        undecided = [finding for finding in on_host or self._by_host.get((check, ""), []) if finding.status not in EVALUATED]
        if undecided or not self._may_vanish_when_fixed(root):
            return undecided
        return [finding for finding in on_host if finding.status == "pass"]

    def _may_vanish_when_fixed(self, root: FindingEntry) -> bool:
        """Tell whether a fixed subject may have no finding, like a counter that stands still or an address that was removed."""
        details = self._check_config.details[root["check"]]
        return details.merges_healthy or root["subject"]["kind"] in _ALWAYS_COVERED


def _renamed(subject: Subject, on_host: Sequence[Finding]) -> list[Finding]:
    """Return the findings about a subject that its fix has changed, as when a port is bound to another interface."""
    same = [finding for finding in on_host if is_same_subject(subject, finding.subject)]
    if same or subject.kind not in _IDENTIFIED_BY_NAME:
        return same
    return [finding for finding in on_host if finding.subject.name == subject.name]


def _followed_findings(results: Iterable[CheckResults], check_config: CheckConfig) -> list[Finding]:
    """Return all findings of the checks that found the earlier causes, including those that passed or were skipped."""
    layers = {check.id: check.layer for check in check_config.checks}
    findings: list[Finding] = []
    for of_role in results:
        for check, subjects in of_role.followed_up.items():
            findings += of_role.reported(check)
            findings += [
                Finding(check, unreported.subject, unreported.status, layers[check], "", reason=unreported.reason)
                for unreported in subjects
            ]
    return findings


def _ends_of(cause: CauseEntry | EarlierCause) -> set[str]:
    """Return the hosts and peers of a cause's own findings."""
    return {host for subject in map(subject_of, cause["findings"]) for host in (subject.host, subject.peer)} - {""}


def _seconds_sampled(record: Record, host: str) -> int:
    all_series = facts_of(record, host, skip=SUBSYSTEMS.keys() - {"watch"})["watch"] or ()
    return max((series["samples"] for series in all_series), default=0)


def _lines(causes: Sequence[EarlierCause], watched_s: int) -> Iterator[str]:
    for cause in causes[:_MAX_LINES]:
        yield t(f"earlier.{cause['outcome']}", title=cause["title"], reason=cause["reason"], seconds=watched_s)
    if others := causes[_MAX_LINES:]:
        yield t("earlier.more", n=len(others), gone=sum(cause["outcome"] in _GONE for cause in others))
