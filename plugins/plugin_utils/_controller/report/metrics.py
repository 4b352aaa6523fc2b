# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render a diagnosis as metrics.prom, in Prometheus's text format (docs/tasks/get-alerts.md).

Each series of a cause becomes an alert, which is resolved when the series disappears. So its labels must stay the same while the fault
lasts, and a run that could not check the cause again must keep it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import get_args

from msgspec import Struct
from prometheus_client import CollectorRegistry, generate_latest
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.parser import text_string_to_metric_families
from prometheus_client.registry import Collector

from ..diagnosis.entries import absent_hosts, entry_key, subject_of, unresponsive_hosts
from ..diagnosis.impact import blamed_hosts
from ..record.diagnosis import CauseEntry, Diagnosis, EarlierCause, FunctionState, NumberedCause, Outcome, Scope
from ..texts.plain import natural, plain
from ..topology.model import group_by

METRICS_FILE = "metrics.prom"
MAX_CAUSE_SERIES = 50

_PREFIX = "midonet_diagnosis_"
_CAUSE_METRIC = "cause_affected_vms"
_ERROR = "error"  # the outcome of a run with an internal error, whatever it found
_MAX_HOSTS_IN_LABEL = 3


class CauseLabels(Struct, frozen=True):
    """The labels of a cause's series."""

    check: str
    host: str  # names separated by commas; empty if the cause has no host, or many


CauseSeries = Mapping[CauseLabels, float]  # the number of affected VMs


def metrics(diagnosis: Diagnosis, previous: CauseSeries) -> str:
    """Render the metrics of a run. `previous` has the series of the run before it on the same cloud."""
    registry = CollectorRegistry()
    registry.register(_DiagnosisCollector(diagnosis, previous))
    return generate_latest(registry).decode()


def parse_cause_series(text: str) -> CauseSeries:
    """Return the series of the causes in a run's metrics.prom. Raises ValueError or LookupError if the text is damaged."""
    samples = (sample for family in text_string_to_metric_families(text) for sample in family.samples)
    of_causes = (sample for sample in samples if sample.name == _PREFIX + _CAUSE_METRIC)
    return {CauseLabels(plain(sample.labels["check"]), plain(sample.labels["host"])): sample.value for sample in of_causes}


def is_narrowed(scope: Scope) -> bool:
    """Return whether a run leaves out layers, checks or hosts. Skipped evidence does not count, because a site may always skip it."""
    return bool(scope["layers"] or scope["checks"] or scope["hosts_left_out"])


class _DiagnosisCollector(Collector):
    def __init__(self, diagnosis: Diagnosis, previous: CauseSeries) -> None:
        self._diagnosis = diagnosis
        self._previous = previous

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield all metrics. States that do not hold have the value 0, so that their series never go stale."""
        diagnosis = self._diagnosis
        verdict = diagnosis["verdict"]

        outcome = _ERROR if verdict["tool_failed"] else verdict["outcome"]
        outcomes = _gauge("outcome", "1 for the outcome of the run, and 0 for the others.", "outcome")
        for name in (*get_args(Outcome), _ERROR):
            outcomes.add_metric([name], name == outcome)
        yield outcomes

        functions = _gauge("function_state", "1 for the state of each function of the cloud, and 0 for the others.", "function", "state")
        for function in diagnosis["functions"]:
            for state in get_args(FunctionState):
                functions.add_metric([function["name"], state], state == function["state"])
        yield functions

        causes = _gauge(_CAUSE_METRIC, "VMs that a root cause affects. The series exists as long as the cause does.", "check", "host")
        for labels, vm_count in self._cause_series().items():
            causes.add_metric([labels.check, labels.host], vm_count)
        yield causes

        yield _value("causes", "Root causes that the run found.", len(diagnosis["causes"]))
        yield _value("gaps", "Reasons why the run is incomplete, even if it also found faults.", len(verdict["not_checked"]))

        evidence = _gauge("evidence_timestamp_seconds", "Unix time at which the evidence was collected; 0 if it is unknown.", "source")
        evidence.add_metric([verdict["source"]], _evidence_time(diagnosis))
        yield evidence

    def _cause_series(self) -> CauseSeries:
        """Return the series of this run's causes and of those that it could not check again, at most MAX_CAUSE_SERIES."""
        series = {labels: float(_count_vms(causes)) for labels, causes in group_by(self._diagnosis["causes"], _labels).items()}
        if _may_have_missed_causes(self._diagnosis):
            for labels in _not_checked_again(self._diagnosis, self._previous):
                series.setdefault(labels, self._previous[labels])
        # A new cause must not displace an old one, whose alert would be resolved.
        oldest_first = sorted(series, key=lambda labels: labels not in self._previous)
        return {labels: series[labels] for labels in oldest_first[:MAX_CAUSE_SERIES]}


def _gauge(name: str, description: str, *labels: str) -> GaugeMetricFamily:
    return GaugeMetricFamily(_PREFIX + name, description, labels=labels)


def _value(name: str, description: str, value: float) -> GaugeMetricFamily:
    return GaugeMetricFamily(_PREFIX + name, description, value=value)


def _evidence_time(diagnosis: Diagnosis) -> float:
    """Return the Unix time of the evidence. An unknown time is 0, so that the run counts as overdue."""
    try:
        return datetime.fromisoformat(diagnosis["times"].get("collected") or "").timestamp()
    except (ValueError, OverflowError):
        return 0


def _labels(cause: CauseEntry | EarlierCause) -> CauseLabels:
    """Return the check of a cause's leading finding, and the hosts at fault."""
    hosts = sorted(blamed_hosts(map(subject_of, cause["findings"])), key=natural)
    host = ",".join(hosts) if len(hosts) <= _MAX_HOSTS_IN_LABEL else ""
    return CauseLabels(plain(cause["findings"][0]["check"]), plain(host))


def _count_vms(causes: Sequence[NumberedCause]) -> int:
    """Count the VMs that any of these causes affects, each only once."""
    impacts = [cause["impact"] for cause in causes]
    vm_of_port = {vm["port"]: vm["vm_id"] for impact in impacts for vm in impact["vms"]}
    ports = set(vm_of_port).union(*(impact["more_ports"] for impact in impacts))
    vms = {vm_of_port.get(port) or port for port in ports}
    # A large impact does not name the VMs of all its ports, so a VM with two ports may be in the set twice.
    return min(len(vms), sum(impact["vm_count"] for impact in impacts))


def _may_have_missed_causes(diagnosis: Diagnosis) -> bool:
    """Return whether the run is incomplete, had an internal error, or is narrowed.

    Any other run also ends the series of a cause whose subject is gone, such as a deleted VM. A narrowed run is never published, but has to
    pass the series on to the next run.
    """
    verdict = diagnosis["verdict"]
    return bool(verdict["not_checked"]) or verdict["tool_failed"] or is_narrowed(diagnosis["coverage"]["scope"])


def _not_checked_again(diagnosis: Diagnosis, previous: CauseSeries) -> list[CauseLabels]:
    """Return the previous series whose causes this run could not check, unless the operator has suppressed them since."""
    waived = set(map(entry_key, diagnosis["waived"]))
    unchecked = {
        _labels(cause)
        for cause in diagnosis.get("earlier_causes", ())
        if cause["outcome"] == "unchecked" and not waived.issuperset(map(entry_key, cause["findings"]))
    }
    unresponsive = {entry["host"] for entry in unresponsive_hosts(diagnosis)}
    out_of_service = absent_hosts(diagnosis["out_of_service"])

    def is_kept(labels: CauseLabels) -> bool:
        hosts = set(labels.host.split(","))
        if hosts <= out_of_service:
            return False
        return labels in unchecked or not hosts.isdisjoint(unresponsive)

    return list(filter(is_kept, previous))
