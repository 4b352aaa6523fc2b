# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare a diagnosis with those of earlier runs, to show which causes are new and which are fixed.

This never changes the verdict. Each diagnosis stores the ages of its causes and the earlier causes that it could not check, so old records
do not have to be analysed again.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from pathlib import Path

from msgspec import Struct

from ..diagnosis.build import diagnosis as build_diagnosis
from ..diagnosis.entries import FindingKey, absent_hosts, entry_key, findings_of
from ..diagnosis.inputs import DiagnosisInput
from ..diagnosis.verdict import is_partial
from ..model import EVALUATED
from ..record.diagnosis import Diagnosis, EarlierCause, NumberedCause
from ..record.names import records_in
from ..record.record import Record, RecordError
from ..report.metrics import METRICS_FILE, CauseSeries, parse_cause_series
from ..texts import t
from .check_config import CheckConfig
from .findings import Findings
from .previous_causes import PreviousCauses, open_causes
from .scope import scope_of

_RECORDS_SEARCHED = 20
_DAMAGED_RECORD_ERRORS = (RecordError, OSError, LookupError, TypeError, ValueError, AttributeError)


class _Cloud(Struct, frozen=True):
    """The host names and tunnel zones that identify the cloud of a record."""

    hosts: set[str]
    zones: set[str]
    is_recording: bool

    @classmethod
    def of(cls, record: Record, zones: Collection[str]) -> _Cloud:
        """Identify the cloud of a record that has these tunnel zones."""
        return cls(set(record.hosts()), set(zones), record.run.replayed)

    def is_same_as(self, other: _Cloud) -> bool:
        """Return whether the two clouds share a tunnel zone or, if either has no known zones, a host name.

        Host names are only the fallback, because different clouds may use the same ones. A replay, such as the demo, says nothing
        about the present state of a live cloud.
        """
        if self.is_recording != other.is_recording:
            return False
        if self.zones and other.zones:
            return not self.zones.isdisjoint(other.zones)
        return not self.hosts.isdisjoint(other.hosts)


class DiagnosedRun:
    """The failures that a run found and the checks and hosts that it covered, for comparison with another run.

    The constructor raises LookupError or ValueError if the diagnosis lacks a valid time.
    """

    def __init__(self, record: Record, diagnosis: Diagnosis) -> None:
        """Index a diagnosis's failures by (check ID, subject), and note which checks and hosts its run covered."""
        self.cloud = _Cloud.of(record, diagnosis["tunnel_zones"])
        self.first_seen_by_failure: dict[FindingKey, str] = {}  # when each failure's cause was first seen
        self.affected_hosts: dict[FindingKey, frozenset[str]] = {}  # not VMs, which come and go while a cause stays the same
        for cause in diagnosis["causes"]:
            keys = [entry_key(finding) for finding in findings_of(cause) if finding["status"] == "fail"]
            keys += map(entry_key, cause["findings"])
            since = datetime.fromisoformat(cause["since"] or diagnosis["times"]["started"] or "").isoformat()
            self.first_seen_by_failure |= dict.fromkeys(keys, since)
            self.affected_hosts |= dict.fromkeys(keys, frozenset(cause["impact"]["hosts"]))

        # "" is included so that subjects without a host or peer always count as covered.
        self._covered_hosts = {"", *self.cloud.hosts} - absent_hosts(diagnosis["out_of_service"])
        self._waived_or_unconfirmed = set(map(entry_key, [*diagnosis["waived"], *diagnosis["unconfirmed"]]))
        self._blind_spots: set[tuple[str, str]] = set()  # (check ID, host) without a result; the host "" is the whole fleet
        for gap in diagnosis["unknown"]:
            for check in gap["checks"]:
                self._blind_spots.update((check, host) for host in gap["hosts"] or [""])
        self._run_settings = diagnosis["kind"], diagnosis["verdict"]["scope"], bool(diagnosis["verdict"]["tested_pairs"])
        self._evaluated_checks = {check for check, counts in diagnosis["counts"]["by_check"].items() if any(map(counts.get, EVALUATED))}

    def rules_out(self, key: FindingKey, other: DiagnosedRun) -> bool:
        """Return whether this run could have detected the failure `key` of the other run, and did not find it.

        A check that has no results here still counts if both runs have the same playbook and scope, and both or neither tested
        connectivity.
        """
        check, subject = key
        ran_check = check in self._evaluated_checks or self._run_settings == other._run_settings
        has_covered_hosts = {subject.host, subject.peer} <= self._covered_hosts and (check, subject.host) not in self._blind_spots
        was_found = key in self.first_seen_by_failure or key in self._waived_or_unconfirmed
        return ran_check and has_covered_hosts and not was_found


class History:
    """The earlier runs whose records lie in the same directory as one record."""

    def __init__(self, record: Record, is_ignored: bool = False) -> None:
        """Refer to the runs before `record`. With `is_ignored`, behave as if there were none."""
        self._record = record
        self._is_ignored = is_ignored

    def checks_to_follow_up(self, zones: Collection[str]) -> set[str]:
        """Return the IDs of the checks that found the previous run's open causes.

        Args:
            zones: The tunnel zones of this cloud, which identify its earlier records.
        """
        return {root["check"] for cause in self._open_causes(zones) for root in cause["findings"]}

    def with_ages(self, diagnosis: Diagnosis, inputs: DiagnosisInput) -> Diagnosis:
        """Return the diagnosis with each cause marked as new or old, if there is a comparable earlier run.

        A run with no known duration, such as an interrupted one, is not compared.

        Args:
            inputs: What the diagnosis was built from. It is built again, because new causes rank higher.
        """
        earlier_records = self._paths()
        if not earlier_records or inputs.times["seconds"] is None:
            return diagnosis
        now = DiagnosedRun(self._record, diagnosis)
        before, notes = _find_previous_run(now, earlier_records, diagnosis["verdict"]["scope"])
        if before is not None and diagnosis["causes"]:
            diagnosis = build_diagnosis(inputs, lambda cause: _with_age(cause, before, now))
        return {**diagnosis, "history": notes}

    def with_earlier_causes(self, diagnosis: Diagnosis, findings: Findings, check_config: CheckConfig) -> Diagnosis:
        """Return the diagnosis with what became of the previous run's causes, such as fixed or not checked again."""
        earlier = self._open_causes(findings.overview.zones)
        if not earlier:
            return diagnosis
        return PreviousCauses(self._record, check_config, findings.by_role.values(), diagnosis).with_outcomes(earlier)

    def cause_series(self, zones: Collection[str]) -> CauseSeries:
        """Return the series of the causes in the metrics of the last run on the same cloud that has any metrics."""
        for earlier, _diagnosis in self._runs_on_same_cloud(zones):
            with contextlib.suppress(*_DAMAGED_RECORD_ERRORS):
                if text := earlier.read_text(METRICS_FILE):
                    return parse_cause_series(text)
        return {}

    def _open_causes(self, zones: Collection[str]) -> list[EarlierCause]:
        """Return the causes that the last run on the same cloud left open, even if that run was limited or interrupted."""
        for earlier, diagnosis in self._runs_on_same_cloud(zones):
            with contextlib.suppress(*_DAMAGED_RECORD_ERRORS):
                return open_causes(diagnosis, earlier.hosts())
        return []

    def _runs_on_same_cloud(self, zones: Collection[str]) -> Iterator[tuple[Record, Diagnosis]]:
        """Yield the earlier records of this cloud that have a diagnosis, newest first."""
        cloud = _Cloud.of(self._record, zones)
        for path in self._paths():
            with contextlib.suppress(*_DAMAGED_RECORD_ERRORS):  # _find_previous_run() reports damaged records
                earlier = Record.open(path)
                diagnosis = earlier.stored_diagnosis() if earlier.run.playbook.has_history else None
                if diagnosis and cloud.is_same_as(_Cloud.of(earlier, diagnosis["tunnel_zones"])):
                    yield earlier, diagnosis

    def _paths(self) -> list[Path]:
        return [] if self._is_ignored else _earlier_records(self._record)


def _earlier_records(record: Record) -> list[Path]:
    """Return the paths of the latest older records in the same directory, newest first; none if the playbook keeps no history."""
    records = records_in(record.path.parent)
    if record.path not in records or not record.run.playbook.has_history:
        return []
    return list(reversed(records[: records.index(record.path)]))[:_RECORDS_SEARCHED]


def _find_previous_run(now: DiagnosedRun, earlier: Sequence[Path], scope: str) -> tuple[DiagnosedRun | None, list[str]]:
    """Find the latest diagnosed run on the same cloud that was either complete or limited to the same `scope`.

    Returns:
        The run or None, and at most one note about a newer record that was skipped because it is damaged or from another cloud.
    """
    notes = []
    for path in earlier:
        try:
            run = _read_comparable_run(Record.open(path), scope)
        except _DAMAGED_RECORD_ERRORS:
            notes.append(t("history.damaged", record=path.name))
            continue
        if run and run.cloud.is_same_as(now.cloud):
            return run, notes[:1]
        if run:
            notes.append(t("history.foreign", record=path.name))
    return None, notes[:1]


def _read_comparable_run(record: Record, scope: str) -> DiagnosedRun | None:
    """Load a record's run; return None if it is unfinished, has no comparable diagnosis, or was limited to a different scope.

    Args:
        scope: The text that describes the hosts, layers and checks to which the current run is limited; "" if it is not.

    Raises:
        RecordError: The diagnosis is unusable, or the manifest's playbook or finish time is empty. An unfinished run has the finish time
            None instead.
    """
    if not record.run.playbook.has_history or record.run.finished is None:
        return None
    diagnosis = record.stored_diagnosis()
    if diagnosis is None:
        return None
    if not record.run.kind or not record.run.finished:
        raise RecordError(f"{record.path} has a damaged manifest")
    has_same_scope = bool(scope) and diagnosis["verdict"]["scope"] == scope
    return None if is_partial(scope_of(record.run)) and not has_same_scope else DiagnosedRun(record, diagnosis)


def _with_age(cause: NumberedCause, before: DiagnosedRun, now: DiagnosedRun) -> NumberedCause:
    """Return the cause with `is_new` set if it has appeared or spread to more hosts, or with `since` set if it is old.

    `since` is the time from which all its root findings have been seen. Neither key is set if the previous run was unable to detect
    some of them.
    """
    roots = set(map(entry_key, cause["findings"]))
    if any(before.rules_out(root, now) for root in roots):
        return {**cause, "is_new": True}
    old_roots = roots & before.first_seen_by_failure.keys()
    if not old_roots:
        return cause
    affected_before = {before.affected_hosts[root] for root in old_roots}
    newly_affected_hosts = set(cause["impact"]["hosts"]).difference(*affected_before)
    if newly_affected_hosts:
        return {**cause, "is_new": True}
    if old_roots != roots:
        return cause
    return {**cause, "since": max(before.first_seen_by_failure[root] for root in old_roots)}
