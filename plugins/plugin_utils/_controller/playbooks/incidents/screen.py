# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show the incidents of a period and the times without runs, for a terminal and as plain data."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from ...analysis.incidents.period import Gap, History, status_of
from ...record.incidents import Incident
from ...report.terminal_page import TerminalPage
from ...texts import plain, sentence

_STATUS_WIDTH = len("fixed  ")


def entry(history: History, kept_records: set[str]) -> dict[str, Any]:
    """Return a cloud's history as plain data, for the callback json. `kept_records` are the first records that still exist."""
    log = history.log

    def incident_entry(incident: Incident) -> dict[str, Any]:
        fields = ("id", "check", "title", "fix", "vm_count", "vms", "functions", "first_seen", "last_seen", "ended", "ending", "reason")
        return {
            **{name: getattr(incident, name) for name in fields},
            "severity": "critical" if incident.critical_since else "warning",
            "record": incident.first_record if incident.first_record in kept_records else None,
        }

    cloud = {
        "id": log.id,
        "hosts": plain.natural_order(log.cloud.hosts),
        "runs": len(history.runs),
        "incidents": list(map(incident_entry, history.incidents)),
        "gaps": history.gaps,
        "damage": log.damage,
    }
    return dict(msgspec.to_builtins(cloud))


def screen(history: History, kept_records: dict[str, str], close_command: str, width: int, colour: bool) -> str:
    """Render a cloud's history for a terminal.

    Args:
        kept_records: The path to show for each first record that still exists.
        close_command: The command that closes an incident, to which its ID is appended.
    """
    page = TerminalPage(width, colour)
    page.label_width = len("record")
    log = history.log
    period = history.span(history.start, history.end)
    page.put("", sentence(t"The cloud of {plain.hosts(log.cloud.hosts)}, {period} UTC: {len(history.runs):run}"), "bold")
    if log.damage and log.damage.time >= history.start:
        page.put("", plain.plain(f"{plain.moment(log.damage.time.isoformat())}: {log.damage.text}"), "yellow")
    events: Sequence[Incident | Gap] = [*history.incidents, *history.gaps]
    for event in sorted(events, key=lambda event: event.start if isinstance(event, Gap) else event.first_seen):
        page.blank()
        if isinstance(event, Gap):
            page.put(f"{'gap':<{_STATUS_WIDTH}}", f"{history.span(event.start, event.end)}: {event.label}", "yellow")
        else:
            _add_incident(page, history, event, kept_records.get(event.first_record, "no longer kept"), close_command)
    return page.text()


def _add_incident(page: TerminalPage, history: History, incident: Incident, record: str, close_command: str) -> None:
    style_if_open = "red" if incident.critical_since else "yellow"
    page.put(f"{status_of(incident):<{_STATUS_WIDTH}}", history.heading(incident), "" if incident.ended else style_if_open)
    page.put(page.label("cause"), plain.plain(incident.title))
    page.put(page.label("state"), f"{history.state(incident)}; incident {incident.id}")
    page.line(page.label("record"), plain.plain(record))
    if incident.ended:
        return
    page.fix(incident.fix)
    if incident.reason:
        page.line(page.label("close"), close_command + incident.id)
