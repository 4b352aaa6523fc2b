# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out which causes are new and which are fixed, by the diagnoses of earlier runs. Neither changes the verdict.

Each diagnosis passes on the ages of its causes, and the earlier causes that it could not check, so no record is analysed again.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from pathlib import Path

from msgspec import Struct

from ..diagnosis.build import diagnosis as build_diagnosis
from ..diagnosis.entries import FindingKey, absent_hosts, entry_key, findings_of
from ..diagnosis.inputs import DiagnosisInput
from ..diagnosis.types import Diagnosis, EarlierCause, NumberedCause
from ..model import EVALUATED
from ..record.findings import CheckResults
from ..record.names import records_in
from ..record.record import Record, RecordError
from ..texts import t
from .check_config import CheckConfig, roles, roles_of
from .diagnosis_input import gather_input
from .previous_causes import PreviousCauses, open_causes

_RECORDS_SEARCHED = 20
_DAMAGE = (RecordError, OSError, LookupError, TypeError, ValueError, AttributeError)


class _Cloud(Struct, frozen=True):
    hosts: set[str]
    zones: set[str]

    def is_same_as(self, other: _Cloud) -> bool:
        """Tell whether both share a tunnel zone. Host names are only the fallback, because two clouds may use the same ones."""
        if self.zones and other.zones:
            return not self.zones.isdisjoint(other.zones)
        return not self.hosts.isdisjoint(other.hosts)


class DiagnosedRun:
    """What a run has seen. Raises LookupError, TypeError, ValueError or AttributeError for a damaged diagnosis."""

    def __init__(self, record: Record, diagnosis: Diagnosis) -> None:
        self.cloud = _Cloud(set(record.hosts()), set(diagnosis.get("zones", ())))
        self.since: dict[FindingKey, str] = {}  # when each failure's cause was first seen
        self.affected_hosts: dict[FindingKey, frozenset[str]] = {}  # not VMs, because they come and go behind an old cause
        for cause in diagnosis["causes"]:
            keys = [entry_key(finding) for finding in findings_of(cause) if finding["status"] == "fail"]
            keys += map(entry_key, cause["findings"])
            since = datetime.fromisoformat(cause.get("since") or diagnosis["times"]["started"] or "").isoformat()
            self.since |= dict.fromkeys(keys, since)
            self.affected_hosts |= dict.fromkeys(keys, frozenset(cause["impact"]["hosts"]))

        self._seen_hosts = {"", *self.cloud.hosts} - absent_hosts(diagnosis.get("out_of_service", ()))
        self._set_aside = set(map(entry_key, [*diagnosis["waived"], *diagnosis["unconfirmed"]]))
        self._blind_spots = {(check, host) for gap in diagnosis["unknown"] for check in gap["checks"] for host in gap["hosts"] or [""]}
        self._extent = diagnosis["kind"], diagnosis["verdict"]["scope"], bool(diagnosis["verdict"]["tested_pairs"])
        self._evaluated = {check for check, counts in diagnosis["counts"]["by_check"].items() if any(map(counts.get, EVALUATED))}

    def rules_out(self, key: FindingKey, other: DiagnosedRun) -> bool:
        """Whether this run was able to detect the other run's failure `key`, and did not find it."""
        check, subject = key
        has_looked = check in self._evaluated or self._extent == other._extent
        could_see = {subject.host, subject.peer} <= self._seen_hosts and (check, subject.host) not in self._blind_spots
        return has_looked and could_see and key not in self.since and key not in self._set_aside


def diagnose_with_history(record: Record, check_config: CheckConfig, results: Mapping[str, CheckResults]) -> Diagnosis:
    """Build the diagnosis with the age of each cause, and with what became of the earlier ones."""
    inputs = gather_input(record, check_config, results)
    diagnosis = _diagnose_with_ages(inputs, record)
    earlier = _earlier_causes(record, inputs.zones)
    return PreviousCauses(record, check_config, results.values(), diagnosis).with_outcomes(earlier) if earlier else diagnosis


def checks_to_follow_up(record: Record, zones: Collection[str]) -> set[str]:
    """Return the checks that found the earlier causes. Counting their passes is not enough to call a cause fixed."""
    return {root["check"] for cause in _earlier_causes(record, zones) for root in cause["findings"]}


def _earlier_records(record: Record) -> list[Path]:
    """Return the records to compare this one with, newest first."""
    records = records_in(record.path.parent)
    if record.path not in records or not record.run.playbook.has_history:
        return []
    return list(reversed(records[: records.index(record.path)]))[:_RECORDS_SEARCHED]


def _earlier_causes(record: Record, zones: Collection[str]) -> list[EarlierCause]:
    """Return the causes that the last run on this cloud left open, even if it was limited or interrupted."""
    cloud = _Cloud(set(record.hosts()), set(zones))
    for path in _earlier_records(record):
        with contextlib.suppress(*_DAMAGE):  # _run_before() reports it
            earlier = Record.open(path)
            if earlier.run.playbook.has_history and "diagnosis.json" in earlier.files.names():
                diagnosis = earlier.read_json("diagnosis.json")
                if cloud.is_same_as(_Cloud(set(earlier.hosts()), set(diagnosis.get("zones", ())))):
                    return open_causes(diagnosis, earlier.hosts())
    return []


def _diagnose_with_ages(inputs: DiagnosisInput, record: Record) -> Diagnosis:
    without_history = build_diagnosis(inputs)
    earlier = _earlier_records(record)
    if not earlier or inputs.times["seconds"] is None:
        return without_history
    now = DiagnosedRun(record, without_history)
    before, notes = _run_before(now, earlier, inputs.scope)
    if before is None:
        return {**without_history, "history": notes}
    dated = build_diagnosis(inputs, lambda cause: _with_age(cause, before, now)) if without_history["causes"] else without_history
    return {**dated, "history": notes}


def _run_before(now: DiagnosedRun, earlier: Sequence[Path], scope: str) -> tuple[DiagnosedRun | None, list[str]]:
    """The last diagnosed run on the same cloud that was not narrower, and a note if a later record was unusable."""
    notes = []
    for path in earlier:
        try:
            run = _read_unless_narrower(Record.open(path), scope)
        except _DAMAGE:
            notes.append(t("history.damaged", record=path.name))
            continue
        if run and run.cloud.is_same_as(now.cloud):
            return run, notes[:1]
        if run:
            notes.append(t("history.foreign", record=path.name))
    return None, notes[:1]


def _read_unless_narrower(record: Record, scope: str) -> DiagnosedRun | None:
    """The record's run; None if it is unfinished, has no comparable diagnosis, or was limited to a scope other than `scope`."""
    if "diagnosis.json" not in record.files.names() or not record.run.playbook.has_history or record.run.finished is None:
        return None
    if not record.run.kind or not record.run.finished:
        raise RecordError(f"{record.path} has a damaged manifest")
    diagnosis = record.read_json("diagnosis.json")
    is_partial = record.run.left_out or set(roles_of(record)) != set(roles())
    is_as_partial = bool(scope) and diagnosis["verdict"]["scope"] == scope
    return None if is_partial and not is_as_partial else DiagnosedRun(record, diagnosis)


def _with_age(cause: NumberedCause, before: DiagnosedRun, now: DiagnosedRun) -> NumberedCause:
    """Set `is_new` if the cause has appeared or spread, `since` if it is old, and neither if the previous run could not have seen it."""
    roots = set(map(entry_key, cause["findings"]))
    if any(before.rules_out(root, now) for root in roots):
        return {**cause, "is_new": True}
    known = roots & before.since.keys()
    if not known:
        return cause
    affected_before = {before.affected_hosts[root] for root in known}
    has_spread = set(cause["impact"]["hosts"]).difference(*affected_before)
    if has_spread:
        return {**cause, "is_new": True}
    return {**cause, "since": max(before.since[root] for root in known)} if known == roots else cause
