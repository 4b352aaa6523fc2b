# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show the incidents of a period and the times without runs: as plain data, for a terminal, and as a timeline for the HTML report."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from itertools import groupby, pairwise
from statistics import median
from typing import Any, Literal

import msgspec
from msgspec import Struct

from ...record.incidents import Incident, IncidentLog, PastRun
from ...report.terminal_page import TerminalPage
from ...report.timeline import extent
from ...texts import plain, t
from ...topology.model import group_by

DEFAULT_PERIOD = timedelta(hours=24)

# Runs count as missing if a pause is several times as long as the usual one, and always if it is as long as the rules allow.
_USUAL_PAUSES = 3
_SHORTEST_GAP = timedelta(minutes=1)
_LONGEST_PAUSE = timedelta(hours=1)
_MAX_ROWS = 40
_MAX_NAMED_GAPS = 5


class Gap(Struct, frozen=True):
    """A period in which a fault could have gone unnoticed."""

    start: datetime
    end: datetime
    kind: Literal["no_runs", "incomplete"]


class History(Struct, frozen=True):
    """What happened in one cloud between two times."""

    log: IncidentLog
    start: datetime
    end: datetime

    @property
    def incidents(self) -> list[Incident]:
        """The incidents that were open at any time in the period, oldest first."""
        in_period = (incident for incident in self.log.incidents if not incident.ended or incident.ended >= self.start)
        return sorted(in_period, key=lambda incident: incident.first_seen)

    @property
    def runs(self) -> list[PastRun]:
        """The runs of the whole cloud in the period."""
        return [run for run in self.log.runs if run.finished >= self.start]

    @property
    def gaps(self) -> list[Gap]:
        """The periods without runs, and those in which every run was incomplete, oldest first."""
        gaps = [*self._pauses(), *self._incomplete_periods()]
        return sorted(gaps, key=lambda gap: gap.start)

    def _pauses(self) -> Iterator[Gap]:
        runs = self.log.runs
        pauses = [later.started - earlier.finished for earlier, later in pairwise(runs)]
        usual_s = median(pause.total_seconds() for pause in pauses) if pauses else _LONGEST_PAUSE.total_seconds()
        tolerated = min(_LONGEST_PAUSE, max(_SHORTEST_GAP, timedelta(seconds=_USUAL_PAUSES * usual_s)))
        covered_until = None
        for started, finished in [*((run.started, run.finished) for run in runs), (self.end, self.end)]:
            is_long = started - (covered_until or self.start) > tolerated
            if is_long and started > self.start:
                yield Gap(max(covered_until or self.start, self.start), started, "no_runs")
            covered_until = max(covered_until or finished, finished)

    def _incomplete_periods(self) -> Iterator[Gap]:
        for is_complete, group in groupby(self.runs, key=lambda run: run.is_complete):
            runs = list(group)
            if not is_complete:
                yield Gap(runs[0].started, runs[-1].finished, "incomplete")

    def span(self, start: datetime, end: datetime | None) -> str:
        """Format a part of the period, such as "03:12 to 03:57". Dates are left out for the period's last day, and are never repeated."""
        is_one_day = _date(start) == _date(end or self.end)
        start_text = _clock(start, has_date=_date(start) != _date(self.end))
        if end is None:
            return t("incidents.since", start=start_text)
        return t("incidents.span", start=start_text, end=_clock(end, has_date=not is_one_day))

    def line(self, incident: Incident) -> str:
        """Describe an incident in one line, such as "03:12 to 03:57, 3 VMs, the tunnel between compute1 and gw2 is broken"."""
        impact = t("incidents.vms", n=incident.vm_count, is_critical=bool(incident.critical_since) and t("incidents.vms_unknown"))
        return plain.plain(f"{self.span(incident.first_seen, incident.ended)}, {impact}, {incident.title}")

    def state(self, incident: Incident) -> str:
        """Say how an incident ended, or for how long it has gone unchecked."""
        if incident.ending:
            return plain.plain(t(f"incidents.{incident.ending}", reason=incident.reason))
        unchecked = plain.period((self.end - incident.last_seen).total_seconds())
        return plain.plain(t("incidents.open", period=unchecked, reason=incident.reason))


def _clock(time: datetime, has_date: bool) -> str:
    return time.astimezone(UTC).strftime("%F %H:%M" if has_date else "%H:%M")


def _date(time: datetime) -> str:
    return f"{time.astimezone(UTC):%F}"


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
    page.label_width = len(t("word.record"))
    log = history.log
    period = history.span(history.start, history.end)
    page.put("", t("incidents.heading", hosts=plain.hosts(log.cloud.hosts), period=period, runs=len(history.runs)), "bold")
    if log.damage and log.damage.time >= history.start:
        page.put("", plain.plain(f"{plain.moment(log.damage.time.isoformat())}: {log.damage.text}"), "yellow")
    events: Sequence[Incident | Gap] = [*history.incidents, *history.gaps]
    for event in sorted(events, key=lambda event: event.start if isinstance(event, Gap) else event.first_seen):
        page.blank()
        if isinstance(event, Gap):
            page.put("", f"{history.span(event.start, event.end)}, {t(f'incidents.{event.kind}')}", "yellow")
        else:
            _add_incident(page, history, event, kept_records.get(event.first_record, t("incidents.deleted")), close_command)
    return page.text()


def _add_incident(page: TerminalPage, history: History, incident: Incident, record: str, close_command: str) -> None:
    page.put("", history.line(incident), "" if incident.ended else "red")
    page.put(page.label("state"), f"{history.state(incident)}; {t('incidents.id', id=incident.id)}")
    page.line(page.label("record"), plain.plain(record))
    if incident.ended:
        return
    page.fix(incident.fix)
    if incident.reason:
        page.line(page.label("close"), close_command + incident.id)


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
        return {"host": "", "label": label, "pattern": pattern, "watch": None, "bars": bars, "kind": kind}

    shown = sorted(incidents, key=lambda incident: incident.ended or end)[-_MAX_ROWS:]
    rows = [
        row(history.line(incident), f"({history.state(incident)})", [bar_of(incident.first_seen, incident.ended)], "bad")
        for incident in incidents
        if incident in shown
    ]
    for kind, gaps in group_by(history.gaps, lambda gap: gap.kind).items():
        bars = [bar_of(gap.start, gap.end) for gap in gaps]
        rows.append(row(t(f"incidents.{kind}"), ", ".join(text for _x, _width, text in bars[-_MAX_NAMED_GAPS:]), bars, "unseen"))
    ticks = [history.start + (end - history.start) * share for share in (0, 0.5, 1)]
    return {
        "id": "incidents",
        "title": t("incidents.timeline"),
        "rows": rows,
        "more": len(incidents) - len(shown),
        "ticks": [f"{tick.astimezone(UTC):%H:%M}" for tick in ticks],
    }
