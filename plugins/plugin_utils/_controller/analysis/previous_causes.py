# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determine the outcome of the previous run's causes. A cause only counts as fixed if this run could have detected it again."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache, cached_property, partial
from typing import get_args

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.comparison import is_same_subject
from ..diagnosis.entries import absent_hosts, cause_titles, entry_key, finding_key, subject_of, unresponsive_hosts
from ..diagnosis.intermittent import is_intermittent, minutes_to_watch, seconds_to_watch
from ..diagnosis.verdict import times
from ..fleet.topology.problems import coverage_of
from ..model import EVALUATED, PROVISIONAL, Finding, Subject
from ..record.commands import with_labels
from ..record.diagnosis import CauseEntry, Diagnosis, EarlierCause, FindingEntry, FixOutcome
from ..record.findings import CheckResults
from ..record.record import Record
from ..texts import plain, t
from ..topology.model import group_by
from .check_config import CheckConfig
from .host_facts import subsystem_of, topology_of

# Unresolved causes are dropped after this time, or those of a decommissioned host would be listed for ever.
_KEPT_OPEN_S = 3 * 86400
# The share of the required watch time that must have samples. A watch takes none between two calls of its command.
_MIN_SAMPLED_SHARE = 2 / 3
_MAX_LINES = 5
_FLEET_WIDE = ""  # the host of a subject that belongs to no host
# For subjects of these kinds, the key and peer describe the fault, such as a duplicate ID, and change when it is fixed.
_KINDS_IDENTIFIED_BY_NAME = ("host", "service", "address")
# A check covers all subjects of these kinds, so one that is no longer listed has no problem.
_KINDS_ALWAYS_COVERED = ("object", "counter", "address")
_OUTCOMES_OF_GONE_CAUSES = ("fixed", "unseen")


def open_causes(diagnosis: Diagnosis, hosts: Collection[str]) -> list[EarlierCause]:
    """Return the causes that the next run must follow up: a diagnosis's own, and recent older ones that are still unresolved.

    Args:
        hosts: The hosts in the diagnosis's record. Each cause lists those of them that are needed to check it again.

    Raises:
        ValueError: The diagnosis has the right types, but invalid values. LookupError and the like are possible too.
    """
    started = diagnosis["times"].get("started")
    details = CheckDetails.of(diagnosis)
    causes = []
    for cause in diagnosis["causes"]:
        evidence_hosts = {source["host"] for root in cause["findings"] for source in root["evidence"]}
        causes.append(
            EarlierCause(
                title=cause["title"],
                findings=cause["findings"],
                hosts=sorted((_hosts_involved(cause) | evidence_hosts).intersection(hosts)),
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
    return causes


class PreviousCauses:
    """An index of this run's results, for deciding whether the causes of earlier runs are fixed."""

    def __init__(self, record: Record, check_config: CheckConfig, results: Collection[CheckResults], diagnosis: Diagnosis) -> None:
        """Index this run's findings, including passes, for the checks that found the causes of earlier runs."""
        self._record = record
        self._check_config = check_config
        self._diagnosis = diagnosis
        self._keys_in_current_causes = set(cause_titles(diagnosis))
        findings = _followed_findings(results, check_config)
        self._findings_by_key = group_by(findings, finding_key)
        self._findings_by_check_and_host = group_by(findings, lambda finding: (finding.check, finding.subject.host))
        self._seconds_sampled = cache(partial(_seconds_sampled, record))

    def with_outcomes(self, earlier: Sequence[EarlierCause]) -> Diagnosis:
        """Return the diagnosis with the outcome of each earlier cause that it no longer reports.

        The outcomes are stored under "earlier_causes", and their lines for the screen are added to "history".
        """
        missing = [cause for cause in earlier if not any(map(self._is_still_reported, cause["findings"]))]
        if not missing:
            return self._diagnosis
        lossy_hosts = self._hosts_with_new_intermittent_causes(earlier)
        causes = [self._with_outcome(cause, lossy_hosts) for cause in missing]
        causes.sort(key=lambda cause: get_args(FixOutcome).index(cause["outcome"]))
        lines = _outcome_lines(causes, self._record.run.watch_s)
        return {**self._diagnosis, "earlier_causes": causes, "history": [*lines, *self._diagnosis["history"]]}

    def _is_still_reported(self, root: FindingEntry) -> bool:
        """Return whether a root finding of an earlier cause, or its counterpart in this run, belongs to a current cause."""
        return entry_key(root) in self._keys_in_current_causes or any(
            finding_key(finding) in self._keys_in_current_causes for finding in self._current_findings_for(root)
        )

    def _hosts_with_new_intermittent_causes(self, earlier: Iterable[EarlierCause]) -> set[str]:
        """Return the hosts involved in intermittent causes that are not among the earlier causes.

        Such a cause may be an old fault that a different check has detected this time, for example a check of the watch.
        """
        earlier_keys = {entry_key(root) for cause in earlier for root in cause["findings"]}
        new_causes = [cause for cause in self._diagnosis["causes"] if earlier_keys.isdisjoint(map(entry_key, cause["findings"]))]
        return {host for cause in new_causes if is_intermittent(cause, self._check_config.details) for host in _hosts_involved(cause)}

    def _with_outcome(self, cause: EarlierCause, lossy_hosts: set[str]) -> EarlierCause:
        """Return an earlier cause that is no longer reported, with its outcome filled in.

        The outcome is "replaced" if the cause involves one of `lossy_hosts`, which have a new intermittent cause; "unchecked" if this run
        could have missed it; and "improved" if it is now a warning. Otherwise it is "fixed", or just "unseen" for an intermittent cause.
        """
        if lossy_hosts & _hosts_involved(cause):
            return {**cause, "outcome": "replaced", "reason": ""}
        if reason := next(self._reasons_unchecked(cause), ""):
            return {**cause, "outcome": "unchecked", "reason": reason}
        if any(finding.status == "warn" for root in cause["findings"] for finding in self._current_findings_for(root)):
            return {**cause, "outcome": "improved", "reason": ""}
        return {**cause, "outcome": "unseen" if cause["watch_s"] else "fixed", "reason": ""}

    def _reasons_unchecked(self, cause: EarlierCause) -> Iterator[str]:
        """Yield the reasons why this run could have missed the cause, the most basic one first."""
        if self._record.run.is_interrupted:
            yield t("unchecked.interrupted")
        yield from self._host_gaps(set(cause["hosts"]))
        for root in cause["findings"]:
            yield from self._check_gaps(root)
        if cause["watch_s"]:
            yield from self._watch_gaps(cause)
        for root in cause["findings"]:
            yield from self._result_gaps(root)

    def _host_gaps(self, needed: set[str]) -> Iterator[str]:
        """Yield the reasons why this run lacks output from needed hosts: they were left out, out of service or unresponsive."""
        by_reason = {
            "left_out": needed.difference(self._record.hosts()),
            "out_of_service": needed & absent_hosts(self._diagnosis["out_of_service"]),
            "silent": needed & {entry["host"] for entry in unresponsive_hosts(self._diagnosis)},
        }
        return (t(f"unchecked.{reason}", hosts=plain.hosts(hosts)) for reason, hosts in by_reason.items() if hosts)

    def _check_gaps(self, root: FindingEntry) -> Iterator[str]:
        """Yield the reasons why the check of an earlier finding was not repeated: it did not run, or a threshold has changed."""
        if root["check"].startswith("connectivity.") and not self._record.run.connectivity:
            yield t("unchecked.no_test")
        checks_of_this_run = self._diagnosis["assertions"].keys()
        if root["check"] not in checks_of_this_run:
            yield t("unchecked.no_check", check=root["check"])
        for path, value in root["values"].items():  # includes the thresholds that applied then, as "limit.NAME"
            scope, _dot, name = path.partition(".")
            if scope == "limit" and self._check_config.thresholds.get(name, value) != value:
                yield t("unchecked.threshold", name=name)

    def _watch_gaps(self, cause: EarlierCause) -> Iterator[str]:
        """Yield the reasons why this run's watch cannot rule out an intermittent cause: it was too short, or took too few samples."""
        run = self._record.run
        if run.options.checks:  # a watch may notice the same fault with another check
            yield t("unchecked.partial_watch")
        if run.watch_s < cause["watch_s"]:
            yield t("unchecked.short_watch", minutes=minutes_to_watch(cause["watch_s"], run.turns))
        hosts = _hosts_involved(cause).intersection(cause["hosts"]) or self._record.hosts()
        sampled_s = min(map(self._seconds_sampled, hosts), default=0)
        if sampled_s < cause["watch_s"] * _MIN_SAMPLED_SHARE:
            yield t("unchecked.broken_watch", seconds=sampled_s)

    def _result_gaps(self, root: FindingEntry) -> Iterator[str]:
        """Yield the reasons why this run's results do not prove that an earlier finding is fixed.

        A result proves nothing if it is missing, waived, undecided, provisional, or a failure that did not become a cause.
        """
        results = self._current_findings_for(root)
        if root["subject"]["kind"] == "object":  # a healthy object has no result while other objects have problems
            if not self._has_covered_topology(root["check"]):
                yield t("unchecked.partial_topology")
        elif not results:
            yield t("unchecked.no_subject", check=root["check"], subject=subject_of(root))
        for finding in results:
            if finding.waiver:
                yield t("unchecked.waived")
            elif finding.status not in EVALUATED:
                yield finding.reason or finding.status
            elif finding.status == "fail" or finding.state in PROVISIONAL:
                yield t("unchecked.unconfirmed")
            elif finding.status == "info" and self._check_config.details[finding.check].shows:
                # This check shows that a network function works, but "info" means that it saw no traffic in either direction.
                yield finding.message

    def _has_covered_topology(self, check: str) -> bool:
        """Return whether a check of virtual objects ran and covered the whole topology.

        A pass alone is not enough, because the check also passes if the faulty object was not read or not simulated.
        """
        kinds = {finding.values.get("kind") for finding in self._findings_by_check_and_host.get((check, _FLEET_WIDE), ())}
        has_run = bool(kinds)
        return has_run and "not_simulated" not in kinds and self._has_whole_snapshot

    @cached_property
    def _has_whole_snapshot(self) -> bool:
        return coverage_of(topology_of(self._record)).complete

    def _current_findings_for(self, root: FindingEntry) -> list[Finding]:
        """Return the findings of this run that correspond to a root finding of an earlier run.

        The findings of the same check are searched in this order, and the first matches are returned:

        1. Findings with the same subject.
        2. Findings whose subject a fix has changed, such as a port that is now bound to another interface.
        3. Findings that could not be evaluated, on the same host or, if that has no findings, fleet-wide.
        4. The host's passes, if a subject of this kind may have no finding of its own once it is fixed.
        """
        check, subject = entry_key(root)
        if (check, subject) in self._findings_by_key:
            return self._findings_by_key[check, subject]
        host_findings = self._findings_by_check_and_host.get((check, subject.host), [])
        renamed = _match_changed_subject(subject, host_findings)
        if renamed:
            return renamed
        host_or_fleet_findings = host_findings or self._findings_by_check_and_host.get((check, _FLEET_WIDE), [])
        undecided = [finding for finding in host_or_fleet_findings if finding.status not in EVALUATED]
        if undecided or not self._may_vanish_when_fixed(root):
            return undecided
        return [finding for finding in host_findings if finding.status == "pass"]

    def _may_vanish_when_fixed(self, root: FindingEntry) -> bool:
        """Return whether the subject may have no finding at all once fixed, like a counter that stopped rising or a removed address."""
        details = self._check_config.details[root["check"]]
        return details.merges_healthy or root["subject"]["kind"] in _KINDS_ALWAYS_COVERED


def _match_changed_subject(subject: Subject, host_findings: Sequence[Finding]) -> list[Finding]:
    """Return the host's findings about the same subject after a fix has changed it, as when a port is bound to another interface."""
    matches = [finding for finding in host_findings if is_same_subject(subject, finding.subject)]
    if matches or subject.kind not in _KINDS_IDENTIFIED_BY_NAME:
        return matches
    return [finding for finding in host_findings if finding.subject.name == subject.name]


def _followed_findings(results: Iterable[CheckResults], check_config: CheckConfig) -> list[Finding]:
    """Return all findings of the checks that found the earlier causes, including those that passed or were skipped."""
    layers = {check.id: check.layer for check in check_config.checks}
    findings: list[Finding] = []
    for role_results in results:
        for check, subjects in role_results.followed_up.items():
            findings += role_results.reported(check)
            findings += [
                Finding(check, unreported.subject, unreported.status, layers[check], "", reason=unreported.reason)
                for unreported in subjects
            ]
    return findings


def _hosts_involved(cause: CauseEntry | EarlierCause) -> set[str]:
    """Return the hosts and peers in the subjects of a cause's root findings."""
    return {host for subject in map(subject_of, cause["findings"]) for host in (subject.host, subject.peer)} - {""}


def _seconds_sampled(record: Record, host: str) -> int:
    """Return for how many seconds the watch sampled a host. It takes one sample a second, and the longest series counts."""
    all_series = subsystem_of(record, host, "watch") or ()
    return max((series["samples"] for series in all_series), default=0)


def _outcome_lines(causes: Sequence[EarlierCause], watched_s: int) -> Iterator[str]:
    """Yield a line for the outcome of each of the first few earlier causes, and one line that counts the rest."""
    for cause in causes[:_MAX_LINES]:
        yield t(f"earlier.{cause['outcome']}", title=cause["title"], reason=with_labels(cause["reason"]), seconds=watched_s)
    if others := causes[_MAX_LINES:]:
        yield t("earlier.more", n=len(others), gone=sum(cause["outcome"] in _OUTCOMES_OF_GONE_CAUSES for cause in others))
