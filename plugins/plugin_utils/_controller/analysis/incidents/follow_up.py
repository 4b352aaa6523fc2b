# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the open incidents again. A root of an incident only counts as fixed if this run could have detected it."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import cache, cached_property, partial
from typing import get_args

from msgspec import Struct

from ...diagnosis.check_details import CheckDetails, assertion_of
from ...diagnosis.entries import absent_hosts, cause_titles, entry_key, finding_key, subject_of, unresponsive_hosts
from ...diagnosis.intermittent import is_intermittent, minutes_to_watch
from ...diagnosis.verdict import is_narrowed
from ...fleet.topology.problems import coverage_of
from ...grouping import group_by
from ...model import EVALUATED, EXPECTATIONS_CHECK, IN_DOUBT, PROVISIONAL, UUID, Finding, Subject, Vm, is_same_subject
from ...record.commands import with_labels
from ...record.diagnosis import CauseEntry, Diagnosis, FixOutcome
from ...record.findings import CheckResults
from ...record.incidents import Baseline, Incident, Root
from ...record.record import Record
from ...texts import plain, sentence
from ..check_config import CheckConfig
from ..findings import Findings
from ..host_facts import subsystem_of, topology_of
from .matching import KINDS_IDENTIFIED_BY_NAME, FollowUp, FollowUpOutcome, hosts_of

# The share of the required watch time that must have samples. A watch takes none between two calls of its command.
_MIN_SAMPLED_SHARE = 2 / 3
_MAX_SILENT_SHARE = 1 / 3  # of a group. From this share on, a comparison between its hosts proves nothing
_MAX_REASON_LENGTH = 160
_FLEET_WIDE = ""  # the host of a subject that belongs to no host
# A check covers all subjects of these kinds, so one that is no longer listed has no problem.
_KINDS_ALWAYS_COVERED = ("object", "counter", "address")
# Subjects of these kinds are only listed while traffic shows them, so their absence proves nothing.
_KINDS_SHOWN_BY_TRAFFIC = ("pair", "neighbour", "flow", "outside", "setting")
_CLEARED = ("suppressed", "gone", "unseen", "fixed")
# An incident has the first of these outcomes that one of its roots has.
_PRECEDENCE: tuple[FollowUpOutcome, ...] = ("present", *get_args(FixOutcome))


class _Result(Struct, frozen=True):
    """The outcome of one root, with the reason for any other than "present" and "fixed"."""

    outcome: FollowUpOutcome
    reason: str = ""


class Recheck:
    """An index of this run's results, for deciding whether the open incidents are over."""

    def __init__(self, record: Record, check_config: CheckConfig, results: Findings, diagnosis: Diagnosis, baseline: Baseline) -> None:
        """Index this run's findings, including passes, for the checks that found the open incidents."""
        self._record = record
        self._check_config = check_config
        self._results = results
        self._diagnosis = diagnosis
        self._baseline = baseline
        self._keys_in_current_causes = set(cause_titles(diagnosis))
        self._lacks_servers = any(group.uncollected for group in results.overview.groups)
        findings = _followed_findings(results.by_role.values(), check_config)
        self._findings_by_key = group_by(findings, finding_key)
        self._findings_by_check_and_host = group_by(findings, lambda finding: (finding.check, finding.subject.host))
        self._seconds_sampled = cache(partial(_seconds_sampled, record))
        self._hosts = set(record.hosts())
        self._absent_hosts = absent_hosts(diagnosis["out_of_service"])
        self._unresponsive_hosts = {entry["host"] for entry in unresponsive_hosts(diagnosis)}
        self._is_narrowed = is_narrowed(diagnosis["coverage"]["scope"])
        self._hosts_with_causes = {host for cause in diagnosis["causes"] for host in _hosts_involved(cause)}

    def follow_up(self, incident: Incident) -> FollowUp:
        """Check each root of an incident on its own, so that a fix on one host does not end the fault of another that is silent."""
        results = {root.key: self._result(root, incident) for root in incident.roots}
        overall = min(results.values(), key=lambda result: _PRECEDENCE.index(result.outcome))
        if overall.outcome == "fixed":  # the title may name an expectation that was given up, and is still broken
            given_up = (result for (check, _subject), result in results.items() if check == EXPECTATIONS_CHECK and result.outcome == "gone")
            overall = next(given_up, overall)
        return FollowUp(
            overall.outcome,
            plain.shorten(with_labels(overall.reason), _MAX_REASON_LENGTH),
            cleared=frozenset(key for key, result in results.items() if result.outcome in _CLEARED),
            passed={key: result.outcome == "passed_once" for key, result in results.items() if result.outcome != "unchecked"},
            counterparts=frozenset(finding_key(finding) for root in incident.roots for finding in self._current_findings_for(root)),
        )

    def _result(self, root: Root, incident: Incident) -> _Result:
        """Decide what has become of one root of an incident."""
        if self._is_still_reported(root):
            return _Result("present")
        if reason := next(self._run_gaps(incident), ""):
            return _Result("unchecked", reason)
        if dismissal := self._dismissal(root):
            return dismissal if self._baseline.may_suppress else _Result("unchecked", dismissal.reason)
        if self._may_be_replaced(root):
            return _Result("replaced", "another check now finds a loss on the same host")
        if reason := next(self._coverage_gaps(root), ""):
            return _Result("unchecked", reason)
        if result := self._result_of_vm(root):
            return result
        if self._is_subject_gone(root):
            return _Result("gone", sentence(t"{root.subject} no longer exists or is no longer in use"))
        return self._result_of_repeated_check(root, incident.watch_s)

    def _result_of_vm(self, root: Root) -> _Result | None:
        """Decide about the port of a VM that does not run, if the root's check has not passed on it; otherwise return None.

        The checks take such a VM for stopped on purpose if Nova is silent, and for abandoned after a day. Here it is known to have failed.
        """
        vm = self._vms_by_port.get(root.subject.key) if root.subject.kind == "port" else None
        statuses = {finding.status for finding in self._current_findings_for(root)}
        if vm is None or "pass" in statuses:
            return None
        nova = topology_of(self._record).nova_state(vm.port)
        if nova.is_stopped_on_purpose and not nova.task:  # a task may be stuck, or be Nova's own reaction to a crash
            return _Result("gone", "its owner has stopped or deleted the VM")
        is_down = vm.attachment == "stopped" or (not statuses and vm.attachment != "plugged")
        return _Result("unchecked", "its VM is not seen to run, and Nova does not show that its owner has stopped it") if is_down else None

    @cached_property
    def _vms_by_port(self) -> dict[str, Vm]:
        """The VMs' ports that NSDB still has."""
        ports = topology_of(self._record).ports
        return {vm.port: vm for vm in self._results.latest_vms(self._record) if ports.get(vm.port)}

    def _result_of_repeated_check(self, root: Root, watch_s: int) -> _Result:
        """Decide about a root whose hosts have responded, and whose check has run.

        One clean sample says little about a rate or a loss. So it takes a watch, or two runs if a run without a watch could find it.
        """
        watch_gap = next(self._watch_gaps(root, watch_s), "")
        if watch_gap and root.was_watched:
            return _Result("unchecked", watch_gap)
        if reason := next(self._result_gaps(root), ""):
            return _Result("unchecked", reason)
        if name := self._changed_threshold(root):
            return _Result("suppressed" if self._baseline.may_suppress else "unchecked", f"the threshold {name} has changed")
        if any(finding.status == "warn" for finding in self._current_findings_for(root)):
            return _Result("improved", "its check still warns")  # many checks only warn while no traffic meets the fault
        if watch_gap and not root.has_passed:
            return _Result("passed_once", "one run has not seen it, and a rate or a loss takes a second run or a watch to end")
        return _Result("unseen" if watch_s else "fixed")

    def _is_still_reported(self, root: Root) -> bool:
        """Return whether a root, or its counterpart in this run, belongs to a current cause."""
        keys = (root.key, *map(finding_key, self._current_findings_for(root)))
        return not self._keys_in_current_causes.isdisjoint(keys)

    def _may_be_replaced(self, root: Root) -> bool:
        """Return whether another check finds a new loss on one of a root's hosts. It may be the same fault, for example seen by a watch."""
        own_hosts = hosts_of(root.subject)
        others = (cause for cause in self._new_intermittent_causes if cause["findings"][0]["check"] != root.check)
        return any(own_hosts & _hosts_involved(cause) for cause in others)

    @cached_property
    def _new_intermittent_causes(self) -> list[CauseEntry]:
        known = {root.key for incident in self._baseline.incidents for root in incident.roots}
        new_causes = (cause for cause in self._diagnosis["causes"] if known.isdisjoint(map(entry_key, cause["findings"])))
        return [cause for cause in new_causes if is_intermittent(cause, self._check_config.details)]

    # ---- what the operator has taken out of the diagnosis

    def _dismissal(self, root: Root) -> _Result | None:
        """Return the result for a root that is waived, or whose host or check the operator has taken out of service; otherwise None."""
        own_hosts = hosts_of(root.subject).intersection(root.hosts)
        if absent := own_hosts & self._absent_hosts:
            return _Result("suppressed", f"out of service: {plain.hosts(absent)}")
        if any(finding.waiver for finding in self._current_findings_for(root)):
            return _Result("suppressed", "it is waived")
        if removed := [host for host in own_hosts if self._has_left_cloud(host)]:
            return _Result("gone", f"no longer part of the cloud: {plain.hosts(removed)}")
        if root.check == EXPECTATIONS_CHECK:
            return self._edit_of_expectation(root)
        is_removed_check = not self._is_narrowed and not assertion_of(root.check) and root.check not in self._diagnosis["assertions"]
        return _Result("suppressed", f"the check {root.check} no longer exists") if is_removed_check else None

    def _edit_of_expectation(self, root: Root) -> _Result | None:
        """Return the result for an expectation that this run's file lacks or defines otherwise. A run without a file says nothing."""
        entries = self._check_config.expectations
        is_listed = any(entry.name == root.subject.name or entry.definition == root.definition for entry in entries)
        if entries and not is_listed:
            return _Result("gone", "this run's file of expectations does not have it")
        verified = (finding for finding in self._current_findings_for(root) if finding.status in EVALUATED)
        is_edited = any(finding.definition != root.definition for finding in verified)
        return _Result("suppressed", "this run's file of expectations defines it differently") if is_edited else None

    def _has_left_cloud(self, host: str) -> bool:
        """Return whether the inventory no longer has a host, and neither NSDB nor the other servers still count it."""
        if host in self._hosts or self._is_narrowed:
            return False
        agent_id = self._baseline.agent_ids.get(host)
        if not agent_id:
            return not self._lacks_servers
        return self._has_whole_snapshot and not topology_of(self._record).hosts.get(agent_id)

    def _changed_threshold(self, root: Root) -> str:
        """Return the name of a threshold that had another value when the root was found, or ""."""
        current = self._check_config.thresholds
        return next((name for name, value in root.thresholds.items() if name in current and current[name] != value), "")

    # ---- why this run could have missed a root

    def _run_gaps(self, incident: Incident) -> Iterator[str]:
        """Yield the reasons why nothing that this run lacks counts as evidence."""
        if self._record.run.is_interrupted:
            yield "the run was interrupted"
        if self._diagnosis["verdict"]["tool_failed"]:
            yield "the run had an internal error"
        times = self._diagnosis["times"]
        with contextlib.suppress(ValueError, TypeError):  # the record of a run that was cut off may lack a time
            if incident.was_seen_between(datetime.fromisoformat(times["started"] or ""), datetime.fromisoformat(times["finished"] or "")):
                yield "another run has found it since this one began"

    def _coverage_gaps(self, root: Root) -> Iterator[str]:
        """Yield the reasons why a root's check was not repeated: its hosts gave no output, or the run left it out."""
        needed = {host for host in root.hosts if not self._has_left_cloud(host)}
        if left_out := needed - self._hosts:
            yield f"this run leaves out {plain.hosts(left_out)}"
        if out_of_service := needed & self._absent_hosts:
            yield f"out of service: {plain.hosts(out_of_service)}"
        if silent := needed & self._unresponsive_hosts:
            yield f"{plain.hosts(silent)} did not respond"
        if root.check.startswith("connectivity.") and not self._record.run.connectivity:
            yield "needs -e midonet_connectivity=true"
        if root.check not in self._diagnosis["assertions"]:
            yield f"this run leaves out the check {root.check}"
        if self._check_config.details[root.check].compares_hosts and self._lacks_peers_of(root.subject.host):
            yield "too few of the hosts that it is compared with were seen"

    def _lacks_peers_of(self, host: str) -> bool:
        """Return whether the run has left out hosts, or too many in one of this host's groups did not respond."""
        if self._diagnosis["coverage"]["scope"]["hosts_left_out"]:
            return True
        groups = [set(self._record.hosts_in(group)) for group in self._record.planned(host).groups]
        return any(len(members & self._unresponsive_hosts) >= len(members) * _MAX_SILENT_SHARE for members in groups)

    def _watch_gaps(self, root: Root, watch_s: int) -> Iterator[str]:
        """Yield the reasons why this run's watch cannot rule out an intermittent root: it was too short, or took too few samples."""
        if not watch_s:
            return
        run = self._record.run
        if run.options.checks:  # a watch may notice the same fault with another check
            yield "needs a watch with all checks"
        if run.watch_s < watch_s:
            yield f"needs a watch with -e midonet_minutes={minutes_to_watch(watch_s, run.turns):,}"
        hosts = hosts_of(root.subject) & self._hosts or self._hosts
        sampled_s = min(map(self._seconds_sampled, hosts), default=0)
        if sampled_s < watch_s * _MIN_SAMPLED_SHARE:
            yield f"the watch sampled only {sampled_s:,} s"

    def _result_gaps(self, root: Root) -> Iterator[str]:
        """Yield the reasons why this run's results do not prove that a root is fixed."""
        results = self._current_findings_for(root)
        if root.subject.kind == "object":  # a healthy object has no result while other objects have problems
            if not self._has_covered_topology(root.check):
                yield "only a part of the virtual topology was verified"
        elif not results and root.subject.kind == "pair":
            yield f"no traffic or probe from {root.subject.host} to {root.subject.peer or root.subject.name} was seen"
        elif not results:
            yield sentence(t"{root.check} has no result for {root.subject}")
        yield from filter(None, (_why_no_proof(finding, self._check_config.details) for finding in results))
        if not self._may_vanish_when_fixed(root) and any(finding.is_idle for finding in results):
            yield "no packet was seen that could have been lost"

    def _is_subject_gone(self, root: Root) -> bool:
        """Return whether a root's subject has been removed, like the port of a deleted VM or a BGP peer that is no longer configured.

        A subject also vanishes behind a worse fault of its host, or if evidence is missing. So unless NSDB shows that a port was deleted,
        only a complete run without such a fault on that host can tell.
        """
        subject = root.subject
        is_named = bool(subject.name or subject.key)
        if not is_named or subject.kind in (*_KINDS_SHOWN_BY_TRAFFIC, "object") or self._is_narrowed:
            return False
        is_listed = not all(self._says_host_has_no_subjects(finding, subject.host) for finding in self._current_findings_for(root))
        if is_listed or not self._has_whole_snapshot:
            return False
        is_vm_port = subject.kind == "port" and subject.host and UUID.fullmatch(subject.key)
        if is_vm_port and not topology_of(self._record).ports.get(subject.key):
            return True
        if self._may_be_hidden(root):
            return False
        has_all_evidence = not self._diagnosis["verdict"]["not_checked"]
        return has_all_evidence and self._hosts_with_causes.isdisjoint(hosts_of(subject))

    def _may_be_hidden(self, root: Root) -> bool:
        """Return whether another check has a problem with a root's subject, or with something in its layer that the subject may need.

        For example, an agent that has only just started has no BGP sessions to list, and is no fault yet.
        """
        subject = root.subject
        layer = next((check.layer for check in self._check_config.checks if check.id == root.check), None)

        def may_hide(finding: Finding) -> bool:
            if finding.subject.kind == subject.kind:
                return is_same_subject(subject, finding.subject)
            return finding.layer == layer and bool(self._check_config.details[finding.check].breaks)

        return any(map(may_hide, self._problems_by_host.get(subject.host, ())))

    @cached_property
    def _problems_by_host(self) -> Mapping[str, list[Finding]]:
        problems = (finding for finding in self._results.reported() if finding.status in ("warn", "fail") or finding.state in IN_DOUBT)
        return group_by(problems, lambda finding: finding.subject.host)

    def _says_host_has_no_subjects(self, finding: Finding, host: str) -> bool:
        """Return whether a check was skipped on a host only because it found nothing to check there."""
        return finding.has_no_subjects and bool(host) and finding.subject.host == host

    # ---- this run's results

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

    def _current_findings_for(self, root: Root) -> list[Finding]:
        """Return the findings of this run that correspond to a root finding of an earlier run.

        The findings of the same check are searched in this order, and the first matches are returned:

        1. Findings with the same subject.
        2. Findings whose subject a fix has changed, such as a port that is now bound to another interface.
        3. Findings that could not be evaluated, on the same host or, if that has no findings, fleet-wide.
        4. The host's passes, if a subject of this kind may have no finding of its own once it is fixed.
        """
        check, subject = root.key
        if (check, subject) in self._findings_by_key:
            return self._findings_by_key[check, subject]
        host_findings = self._findings_by_check_and_host.get((check, subject.host), [])
        if check == EXPECTATIONS_CHECK:  # its entry may have been renamed
            return [finding for finding in host_findings if finding.definition == root.definition]
        renamed = _match_changed_subject(subject, host_findings)
        if renamed:
            return renamed
        host_or_fleet_findings = host_findings or self._findings_by_check_and_host.get((check, _FLEET_WIDE), [])
        undecided = [finding for finding in host_or_fleet_findings if finding.status not in EVALUATED]
        if undecided or not self._may_vanish_when_fixed(root):
            return undecided
        return [finding for finding in host_findings if finding.status == "pass"]

    def _may_vanish_when_fixed(self, root: Root) -> bool:
        """Return whether the subject may have no finding at all once fixed, like a counter that stopped rising or a removed address."""
        details = self._check_config.details[root.check]
        return details.merges_healthy or root.subject.kind in _KINDS_ALWAYS_COVERED


def _why_no_proof(finding: Finding, details: CheckDetails) -> str:
    """Return why a finding proves no fix: it is undecided, provisional, a mere note, or a failure that did not become a cause; or ""."""
    if finding.status not in EVALUATED:
        return finding.reason or finding.status
    if finding.status == "fail" or finding.state in PROVISIONAL:
        return "its check has an unconfirmed result"
    is_mere_note = finding.status == "info" and not details[finding.check].note_clears
    return f"its check has not passed, but notes: {finding.message}" if is_mere_note else ""


def _match_changed_subject(subject: Subject, host_findings: Sequence[Finding]) -> list[Finding]:
    """Return the host's findings about the same subject after a fix has changed it, as when a port is bound to another interface."""
    matches = [finding for finding in host_findings if is_same_subject(subject, finding.subject)]
    if matches or subject.kind not in KINDS_IDENTIFIED_BY_NAME:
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
                Finding(
                    check,
                    quiet.subject,
                    quiet.status,
                    layers[check],
                    "",
                    reason=quiet.reason,
                    has_no_subjects=quiet.has_no_subjects,
                    is_idle=quiet.is_idle,
                )
                for quiet in subjects
            ]
    return findings


def _hosts_involved(cause: CauseEntry) -> set[str]:
    """Return the hosts and peers in the subjects of a cause's root findings."""
    return {host for finding in cause["findings"] for host in hosts_of(subject_of(finding))}


def _seconds_sampled(record: Record, host: str) -> int:
    """Return for how many seconds the watch sampled a host. It takes one sample a second, and the longest series counts."""
    all_series = subsystem_of(record, host, "watch") or ()
    return max((series["samples"] for series in all_series), default=0)
