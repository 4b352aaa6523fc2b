# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The incidents of a period, and the times without runs."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from itertools import groupby, pairwise
from statistics import median
from typing import Literal

from msgspec import Struct

from ...diagnosis.entries import NO_VM_AFFECTED
from ...record.incidents import Ending, Incident, IncidentLog, PastRun
from ...texts import plain, sentence

DEFAULT_PERIOD = timedelta(hours=24)
# Runs count as missing if a pause is several times as long as the usual one, and always if it is as long as the rules allow.
_USUAL_PAUSES = 3
_SHORTEST_GAP = timedelta(minutes=1)
_LONGEST_PAUSE = timedelta(hours=1)


class Gap(Struct, frozen=True):
    """A period in which a fault could have gone unnoticed."""

    start: datetime
    end: datetime
    kind: Literal["no_runs", "incomplete"]

    @property
    def label(self) -> str:
        return "no runs" if self.kind == "no_runs" else "runs could not check everything"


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
            return f"since {start_text}"
        return f"{start_text} to {_clock(end, has_date=not is_one_day)}"

    def heading(self, incident: Incident) -> str:
        """Give an incident's time and its worst impact, such as "03:12 to 03:57: outage, 3 VMs"."""
        return plain.plain(f"{self.span(incident.first_seen, incident.ended)}: {_describe_impact(incident)}")

    def state(self, incident: Incident) -> str:
        """Say how an incident ended, or for how long it has gone unchecked."""
        if incident.ending:
            return plain.plain(_describe_ending(incident.ending, incident.reason))
        unchecked = plain.period((self.end - incident.last_seen).total_seconds())
        return plain.plain(sentence(t"open, last seen {unchecked} ago: {incident.reason}", t"open, last seen {unchecked} ago"))


def status_of(incident: Incident) -> Literal["open", "fixed", "ended"]:
    """Return an incident's status in one word. "ended" means that no run has confirmed a fix."""
    if not incident.ended:
        return "open"
    return "fixed" if incident.ending == "fixed" else "ended"


def _describe_impact(incident: Incident) -> str:
    """Say whether an incident has been an outage at any time, or else what it cost when it was last seen."""
    if incident.functions or incident.vm_count:
        return sentence(t"outage, {incident.vm_count:VM}", t"outage, affected VMs unknown")
    if incident.critical_since:
        return "broken expectation"
    certainty, _separator, remaining_redundancy = incident.impact.partition("; ")
    if certainty != NO_VM_AFFECTED:
        return "no known outage"
    if not remaining_redundancy:
        return "no outage"
    return "lost redundancy" if incident.ended else f"lost redundancy, {remaining_redundancy}"


def _clock(time: datetime, has_date: bool) -> str:
    return time.astimezone(UTC).strftime("%F %H:%M" if has_date else "%H:%M")


def _date(time: datetime) -> str:
    return f"{time.astimezone(UTC):%F}"


def _describe_ending(ending: Ending, reason: str) -> str:
    match ending:
        case "fixed":
            return "fixed"
        case "unseen":
            return "no longer seen"
        case "suppressed":
            return f"suppressed: {reason}"
        case "gone":
            return sentence(t"ended: {reason}", t"ended")
        case "closed":
            return "closed by hand"
