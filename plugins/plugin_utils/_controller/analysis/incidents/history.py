# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add to a diagnosis which causes are new, and what became of the open incidents. This never changes the verdict."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import get_args

from ...diagnosis.build import diagnosis as build_diagnosis
from ...diagnosis.entries import subject_entry
from ...diagnosis.inputs import DiagnosisInput
from ...diagnosis.verdict import times
from ...record import incidents
from ...record.diagnosis import Diagnosis, EarlierCause, FixOutcome
from ...record.incidents import BASELINE_FILE, Baseline, Cloud, Incident, IncidentLog, KnownHost
from ...record.record import Record
from ...texts import sentence
from ...texts.plain import period
from ..facts import HostOverview
from .matching import FollowUp, IncidentIndex, with_age

_MAX_LINES = 5
_OUTCOMES_OF_GONE_CAUSES = ("fixed", "unseen", "gone")

LookUpIncidents = Callable[[Cloud], Baseline]


def cloud_of(record: Record, overview: HostOverview) -> Cloud:
    """Return the tunnel zones and hosts by which a record's cloud is recognised."""
    hosts = {name: KnownHost(record.planned(name).address or "", overview.agent_ids.get(name, "")) for name in record.hosts()}
    return Cloud(overview.zones, hosts)


def baseline_of(record: Record, overview: HostOverview, look_up: LookUpIncidents | None) -> Baseline:
    """Return the incidents that were open before a record's run. The run itself looks them up, and saves them for later analyses."""
    if saved := incidents.saved_baseline(record.files):
        return saved
    if look_up is None:
        return Baseline()
    baseline = look_up(cloud_of(record, overview))
    with contextlib.suppress(OSError):
        incidents.write(record.files, BASELINE_FILE, baseline)
    return baseline


def log_of(record: Record) -> IncidentLog | None:
    """Return the incidents as a record's run left them, or None if it did not update any."""
    for name in incidents.log_files(record.files):
        with contextlib.suppress(OSError, ValueError):
            return incidents.read(record.files, name, IncidentLog)
    return None


def with_history(diagnosis: Diagnosis, inputs: DiagnosisInput, baseline: Baseline, follow_ups: Mapping[str, FollowUp]) -> Diagnosis:
    """Return the diagnosis with the age of each cause, and with the outcome of each open incident that it does not report.

    Args:
        inputs: What the diagnosis was built from. It is built again, because new causes rank higher.
    """
    if diagnosis["causes"] and (baseline.incidents or baseline.has_earlier_run):
        index = IncidentIndex(baseline.incidents, follow_ups)
        diagnosis = build_diagnosis(inputs, lambda cause: with_age(cause, index, baseline.has_earlier_run))
        matches = ((cause, incident) for cause in diagnosis["causes"] for incident in index.continued_by(cause))
        continued = {incident.id for cause, incident in matches if not index.is_stand_in(cause, incident)}
        follow_ups = {incident_id: follow_up for incident_id, follow_up in follow_ups.items() if incident_id not in continued}
    missing = list(_earlier_causes(baseline.incidents, follow_ups))
    if not missing:
        return diagnosis
    missing.sort(key=lambda cause: get_args(FixOutcome).index(cause["outcome"]))
    return {**diagnosis, "earlier_causes": missing, "history": list(_outcome_lines(missing, inputs))}


def _earlier_causes(open_incidents: Sequence[Incident], follow_ups: Mapping[str, FollowUp]) -> Iterator[EarlierCause]:
    """Yield the entry in diagnosis.json of each incident that is no longer reported."""
    for incident in open_incidents:
        follow_up = follow_ups.get(incident.id)
        if follow_up is None or follow_up.outcome == "present":
            continue
        yield EarlierCause(
            incident=incident.id,
            title=incident.title,
            findings=[{"check": root.check, "subject": subject_entry(root.subject)} for root in incident.roots],
            hosts=sorted({host for root in incident.roots for host in root.hosts}),
            watch_s=incident.watch_s,
            last_seen=incident.last_seen.isoformat(),
            outcome=follow_up.outcome,
            reason=follow_up.reason,
        )


def _outcome_lines(causes: Sequence[EarlierCause], inputs: DiagnosisInput) -> Iterator[str]:
    """Yield a line for the outcome of each of the first few earlier causes, and one line that counts the rest."""
    for cause in causes[:_MAX_LINES]:
        yield _outcome_line(cause, inputs)
    if others := causes[_MAX_LINES:]:
        gone = sum(cause["outcome"] in _OUTCOMES_OF_GONE_CAUSES for cause in others)
        yield sentence(t"{len(others):more cause} of earlier runs, {gone} of them gone: see earlier_causes in diagnosis.json")


def _outcome_line(cause: EarlierCause, inputs: DiagnosisInput) -> str:
    title, reason = cause["title"], cause["reason"]
    match cause["outcome"]:
        case "fixed":
            return f"fixed: {title}"
        case "unseen":
            return sentence(t"not seen in {inputs.run.watch_s} s: {title}", t"not seen in two runs: {title}")
        case "passed_once":
            return f"not seen this time: {title}; {reason}"
        case "gone":
            return f"gone: {title}; {reason}"
        case "suppressed":
            return f"suppressed: {title}; {reason}"
        case "improved":
            return f"now only a warning: {title}"
        case "replaced":
            return f"may persist as a new cause on the same host: {title}"
        case _:
            unchecked_s = times(cause["last_seen"], inputs.run.started)["seconds"] or 0
            return f"not checked again: {title}; {reason}; last seen {period(unchecked_s)} ago"
