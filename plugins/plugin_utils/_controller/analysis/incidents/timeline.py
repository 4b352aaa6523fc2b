# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lay out the last day's incidents as a timeline for the HTML report."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from ...grouping import group_by
from ...record.incidents import Incident, IncidentLog
from ...report.timeline import extent
from .period import DEFAULT_PERIOD, History, status_of

_MAX_ROWS = 40
_MAX_NAMED_GAPS = 5
_TONES_IF_OVER = {"fixed": "pass", "ended": "plain"}


def drawing(log: IncidentLog | None) -> dict[str, Any]:
    """Lay out the day up to the last run for timeline.html.j2, or return {} unless an incident in it is older than that run."""
    if log is None or not log.runs:
        return {}
    last_run = log.runs[-1]
    end = max([last_run.finished, *(incident.last_seen for incident in log.incidents)])
    history = History(log, max(end - DEFAULT_PERIOD, log.runs[0].started), end)
    incidents = history.incidents
    if all(incident.first_seen >= last_run.started for incident in incidents):
        return {}

    def bar_of(start: datetime, until: datetime | None) -> tuple[float, float, str]:
        x, width = extent(max(start, history.start).timestamp(), (until or end).timestamp(), history.start.timestamp(), end.timestamp())
        return x, width, f"{history.span(start, until)} UTC"

    def row(label: str, pattern: str, bars: list[tuple[float, float, str]], kind: str) -> dict[str, Any]:
        return {"host": "", "label": label, "pattern": pattern, "watch": None, "bars": bars, "kind": kind, "status": ""}

    def incident_row(incident: Incident) -> dict[str, Any]:
        status = status_of(incident)
        severity = "fail" if incident.critical_since else "warn"
        label = f"{history.heading(incident)}. Cause: {incident.title}"
        pattern = "" if status == "fixed" else f"({history.state(incident)})"
        return {
            **row(label, pattern, [bar_of(incident.first_seen, incident.ended)], "incident"),
            "status": status,
            "status_tone": _TONES_IF_OVER.get(status, severity),
            "severity": severity,
        }

    shown = sorted(incidents, key=lambda incident: incident.ended or end)[-_MAX_ROWS:]
    rows = [incident_row(incident) for incident in incidents if incident in shown]
    for gaps in group_by(history.gaps, lambda gap: gap.kind).values():
        bars = [bar_of(gap.start, gap.end) for gap in gaps]
        rows.append(row(gaps[0].label, ", ".join(text for _x, _width, text in bars[-_MAX_NAMED_GAPS:]), bars, "unseen"))
    ticks = [history.start + (end - history.start) * share for share in (0, 0.5, 1)]
    return {
        "id": "incidents",
        "title": "Incidents of the last day (UTC)",
        "rows": rows,
        "more": len(incidents) - len(shown),
        "ticks": [f"{tick.astimezone(UTC):%H:%M}" for tick in ticks],
    }
