# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the timeline of the outages seen during a watch."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from ..record.diagnosis import TimelineRow
from ..texts.plain import natural

_MAX_ROWS = 40
_PATHS_BETWEEN_HOSTS = ("path", "tunnel", "full_size")
_LAST_SECOND = 253_402_300_799  # the end of the year 9999, the latest time that datetime supports
_MIN_BAR_PERCENT = 0.4  # keeps a brief outage visible


def rows(watched: Iterable[Mapping[str, Any]]) -> list[TimelineRow]:
    """Return a timeline row for each watched path, link or session that had an outage but also worked at some point.

    Paths between hosts come last, because they are numerous and mostly symptoms.

    Args:
        watched: The entries of the fleet fact `watched`, whose "episodes" are the outages.
    """
    with_outages = [entry for entry in watched if entry["episodes"] and entry["ever_good"]]
    with_outages.sort(key=lambda entry: (entry["kind"] in _PATHS_BETWEEN_HOSTS, natural(entry["label"])))
    return [
        TimelineRow(
            kind=entry["kind"],
            host=entry["host"],
            label=entry["label"],
            pattern=entry["pattern"],
            period_s=entry["period_s"],
            start_s=entry["start_s"],
            watched_s=entry["watched_s"],
            outages=[[episode["start_s"], episode["end_s"]] for episode in entry["episodes"]],
        )
        for entry in with_outages
    ]


def drawing(timeline: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Lay out the first rows of a timeline on a common time axis for the HTML report.

    Returns:
        {} for an empty timeline. Otherwise "id", "title", "rows", "more" (the number left out) and "ticks" (the times at the start,
        middle and end of the axis). Each row gains "watch", a bar for the watched period, and "bars" of the CSS class "kind" for its
        outages. A bar is (x, width, time range as text), with x and width in percent of the axis.
    """
    shown = timeline[:_MAX_ROWS]
    if not shown:
        return {}
    start_s = min(row["start_s"] for row in shown)
    length_s = max(1, *(row["start_s"] + row["watched_s"] - start_s for row in shown))

    def outage_bar(from_s: float, to_s: float) -> tuple[float, float, str]:
        """Return (x, width, time range as text) for a period, with x and width in percent of the time axis."""
        return *extent(from_s, to_s, start_s, start_s + length_s), f"{_time_of_day(from_s)} to {_time_of_day(to_s)} UTC"

    return {
        "id": "timeline",
        "title": "Timeline (UTC)",
        "rows": [
            {
                **row,
                "kind": "bad",
                "status": "",
                "watch": outage_bar(row["start_s"], row["start_s"] + row["watched_s"]),
                "bars": [outage_bar(*span) for span in row["outages"]],
            }
            for row in shown
        ],
        "more": len(timeline) - len(shown),
        "ticks": [_time_of_day(start_s + length_s * share) for share in (0, 0.5, 1)],
    }


def extent(from_s: float, to_s: float, axis_start_s: float, axis_end_s: float) -> tuple[float, float]:
    """Return the position and width of a period, in percent of a time axis."""
    length_s = max(1, axis_end_s - axis_start_s)
    width = max(_MIN_BAR_PERCENT, 100 * (to_s - from_s) / length_s)
    return round(100 * (from_s - axis_start_s) / length_s, 2), round(width, 2)


def _time_of_day(epoch_s: float) -> str:
    """Format seconds since 1970 as HH:MM:SS in UTC, clamping values that are out of range."""
    return datetime.fromtimestamp(min(max(epoch_s, 0), _LAST_SECOND), UTC).strftime("%H:%M:%S")
