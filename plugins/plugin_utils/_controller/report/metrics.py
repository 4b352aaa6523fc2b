# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render a diagnosis as metrics.prom, in Prometheus's text format (docs/tasks/get-alerts.md).

Each open incident has a series for each of its alerts. Their labels never change, because an alert is resolved when its series disappears.
Texts that do change, such as the title, are the labels of an info metric, which the alert's annotations look up.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import get_args

from msgspec.structs import replace
from prometheus_client import CollectorRegistry, generate_latest
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.parser import text_string_to_metric_families
from prometheus_client.registry import Collector
from prometheus_client.samples import Sample

from ..record.diagnosis import Diagnosis, DiagnosisOutcome, FunctionState
from ..record.incidents import Incident, IncidentLog
from ..texts import sentence
from ..texts.plain import plain, shorten, with_short_ids

METRICS_FILE = "metrics.prom"
MAX_INCIDENT_SERIES = 50
# Raise this, and the number in midonet.rules.yml, when a metric or label is renamed or removed or changes its meaning.
CONTRACT_VERSION = 1

_PREFIX = "midonet_diagnosis_"
_START_METRIC = "incident_start_timestamp_seconds"
_ERROR = "error"  # the outcome of a run with an internal error, whatever it found
_EVIDENCE_METRIC = "evidence_timestamp_seconds"
_OVERFLOW = "more"  # takes the place of an ID for the incidents that have no series of their own
_MAX_GAPS = 5
_MAX_TEXT_LENGTH = 300
_MAX_OVERFLOW_TITLE_LENGTH = 110  # two of them have to fit into one text
_MAX_FIX_LENGTH = 1000


def metrics(diagnosis: Diagnosis, log: IncidentLog | None) -> str:
    """Render the metrics of a run. `log` has the cloud's incidents after it, and is None for a run that updates none, such as a replay."""
    registry = CollectorRegistry()
    registry.register(_DiagnosisCollector(diagnosis))
    if log:
        registry.register(_IncidentCollector(log))
    return generate_latest(registry).decode()


def incidents_in(text: str) -> set[str]:
    """Return the IDs of the incidents that have series in a run's metrics. Raises ValueError or LookupError if the text is damaged."""
    return {sample.labels["incident"] for sample in _samples_of(_START_METRIC, text)} - {_OVERFLOW}


def evidence_time_in(text: str) -> float:
    """Return the Unix time of the evidence in a run's metrics, or 0. Raises ValueError or LookupError if the text is damaged."""
    return max((sample.value for sample in _samples_of(_EVIDENCE_METRIC, text)), default=0)


def _samples_of(name: str, text: str) -> Iterator[Sample]:
    return (sample for family in text_string_to_metric_families(text) for sample in family.samples if sample.name == _PREFIX + name)


class _DiagnosisCollector(Collector):
    def __init__(self, diagnosis: Diagnosis) -> None:
        self._diagnosis = diagnosis

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield all metrics. States that do not hold have the value 0, so that their series never go stale."""
        diagnosis = self._diagnosis
        verdict = diagnosis["verdict"]

        yield _value("contract_version", "The version of these metrics. Alert rules fit only one version.", CONTRACT_VERSION)

        outcome = _ERROR if verdict["tool_failed"] else verdict["outcome"]
        outcomes = _gauge("outcome", "1 for the outcome of the run, and 0 for the others.", "outcome")
        for name in (*get_args(DiagnosisOutcome), _ERROR):
            outcomes.add_metric([name], name == outcome)
        yield outcomes

        functions = _gauge("function_state", "1 for the state of each network service, and 0 for the others.", "function", "state")
        for function in diagnosis["functions"]:
            for state in get_args(FunctionState):
                functions.add_metric([function["name"], state], state == function["state"])
        yield functions

        yield _value("causes", "Root causes that the run found.", len(diagnosis["causes"]))
        yield _value("gaps", "Reasons why the run is incomplete, even if it also found faults.", len(verdict["not_checked"]))

        gaps = _gauge("gap_info", "The first few reasons why the run is incomplete, and how to complete it.", "text", "fix")
        for labels in dict.fromkeys((_text(gap["text"]), _fix(gap["fix"])) for gap in verdict["not_checked"][:_MAX_GAPS]):
            gaps.add_metric(labels, 1)
        yield gaps

        evidence = _gauge(_EVIDENCE_METRIC, "Unix time at which the evidence was collected; 0 if it is unknown.", "source")
        evidence.add_metric([verdict["source"]], evidence_time(diagnosis))
        yield evidence


class _IncidentCollector(Collector):
    def __init__(self, log: IncidentLog) -> None:
        self._log = log

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield the metrics of the open incidents, and of the files in which they are kept."""
        log = self._log
        starts = _gauge(_START_METRIC, "Unix time since which an open incident has had a severity.", "incident", "check", "severity")
        texts = _gauge("incident_info", "What an open incident is about.", "incident", "title", "impact", "fix", "unchecked", "record")
        last_seen = _gauge("incident_last_seen_timestamp_seconds", "Unix time at which a run last found an open incident.", "incident")
        vms = _gauge("incident_affected_vms", "The most VMs that an open incident has affected; 0 if they are unknown.", "incident")
        for incident in _bounded(log.open_incidents):
            for severity, start in _starts(incident).items():
                starts.add_metric([incident.id, _text(incident.check), severity], start.timestamp())
            described = [_text(incident.title), _text(incident.impact), _fix(incident.fix), _text(incident.reason)]
            texts.add_metric([incident.id, *described, _fix(incident.first_record)], 1)
            last_seen.add_metric([incident.id], incident.last_seen.timestamp())
            vms.add_metric([incident.id], incident.vm_count)
        # The shared alert is firing already. Only an alert with new labels makes Alertmanager notify again.
        for severity, newest in _newest_by_severity(log.open_incidents[MAX_INCIDENT_SERIES:]).items():
            labels = {"incident": _OVERFLOW, "check": "", "severity": severity, "newest": newest.id}
            starts.add_sample(starts.name, labels, _starts(newest)[severity].timestamp())
        yield from (starts, texts, last_seen, vms)

        yield _value("open_incidents", "Open incidents, including those without series of their own.", len(log.open_incidents))
        yield _value("record_dir_full", "1 if the directory of records was full or read-only in the last run.", bool(log.fallback_dir))
        damaged = log.damage.time.timestamp() if log.damage else 0
        yield _value("incident_file_damaged_timestamp_seconds", "Unix time at which the file was last missing or damaged, or 0.", damaged)


def _starts(incident: Incident) -> dict[str, datetime]:
    """Return since when an incident has had each of its severities."""
    return {"warning": incident.first_seen} | ({"critical": incident.critical_since} if incident.critical_since else {})


def _newest_by_severity(incidents: Sequence[Incident]) -> dict[str, Incident]:
    """Return the incident that was the last to get each severity."""
    events = ((start, severity, incident) for incident in incidents for severity, start in _starts(incident).items())
    return {severity: incident for _start, severity, incident in sorted(events, key=lambda event: event[0])}


def _bounded(incidents: Sequence[Incident]) -> list[Incident]:
    """Return the oldest incidents, and one that stands for all others. A new one must not displace an old one, whose alert would end."""
    shown, others = incidents[:MAX_INCIDENT_SERIES], incidents[MAX_INCIDENT_SERIES:]
    if not others:
        return list(shown)
    worst = max(others, key=lambda incident: (incident.critical_since is not None, incident.vm_count))
    newest = max(reversed(others), key=lambda incident: max(_starts(incident).values()))
    newest_title, worst_title = (shorten(_text(incident.title), _MAX_OVERFLOW_TITLE_LENGTH) for incident in (newest, worst))
    title = sentence(
        t"{len(others):more incident}, which the playbook incidents lists. The newest: {newest_title}. The worst: {worst_title}"
    )
    return [*shown, replace(worst, id=_OVERFLOW, check="", title=title)]


def _text(text: str) -> str:
    return shorten(with_short_ids(plain(text)), _MAX_TEXT_LENGTH)


def _fix(text: str) -> str:
    """Return a label's value with its IDs and commands whole, unless it is very long."""
    return shorten(plain(text), _MAX_FIX_LENGTH)


def _gauge(name: str, description: str, *labels: str) -> GaugeMetricFamily:
    return GaugeMetricFamily(_PREFIX + name, description, labels=labels)


def _value(name: str, description: str, value: float) -> GaugeMetricFamily:
    return GaugeMetricFamily(_PREFIX + name, description, value=value)


def evidence_time(diagnosis: Diagnosis) -> float:
    """Return the Unix time of the evidence. An unknown time is 0, so that the run counts as overdue."""
    try:
        return datetime.fromisoformat(diagnosis["times"].get("collected") or "").timestamp()
    except ValueError, OverflowError:
        return 0
