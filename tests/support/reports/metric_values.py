# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the text of metrics.prom as Prometheus does."""

from __future__ import annotations

from prometheus_client.parser import text_string_to_metric_families


def values_of(name: str, text: str) -> dict[tuple[str, ...], float]:
    """Return the values of the metric midonet_diagnosis_NAME, by the values of its labels."""
    [family] = (family for family in text_string_to_metric_families(text) if family.name == f"midonet_diagnosis_{name}")
    return {tuple(sample.labels.values()): sample.value for sample in family.samples}


def alerts_in(text: str) -> set[tuple[str, ...]]:
    """Return the (incident, check, severity) of each series that becomes an alert, followed by its label `newest` if it has one."""
    series = values_of("incident_start_timestamp_seconds", text)
    return {(incident, check, severity, *newest) for check, incident, *newest, severity in series}


def outcome_in(text: str) -> str:
    """Return the one outcome whose series is 1."""
    [(outcome,)] = (labels for labels, value in values_of("outcome", text).items() if value)
    return outcome
