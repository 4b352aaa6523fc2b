# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The timeline of a watch: what was bad when."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timezone
from typing import Any

from ..diagnosis.types import TimelineRow
from ..texts.plain import natural

_MAX_ROWS = 40
_LAST_SECOND = 253_402_300_799  # that datetime can show
_NARROWEST_PERCENT = 0.4


def rows(watched: Iterable[Mapping[str, Any]]) -> list[TimelineRow]:
    """One row for each entry of fleet.watched that had an outage. Paths are last, because they are many and mostly symptoms."""
    changing = [entry for entry in watched if entry["episodes"] and entry["ever_good"]]
    changing.sort(key=lambda entry: (entry["kind"] in ("path", "tunnel", "full_size"), natural(entry["label"])))
    return [
        TimelineRow(
            kind=entry["kind"],
            host=entry["host"],
            label=entry["label"],
            pattern=entry["pattern"],
            period_s=entry["period_s"],
            start_s=entry["start_s"],
            watched_s=entry["watched_s"],
            bad=[[episode["start_s"], episode["end_s"]] for episode in entry["episodes"]],
        )
        for entry in changing
    ]


def drawing(timeline: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """The first rows with their bars as (x, width, time), in percent of the time axis, and the times at its ends and middle."""
    shown = timeline[:_MAX_ROWS]
    if not shown:
        return {}
    start_s = min(row["start_s"] for row in shown)
    length_s = max(1, *(row["start_s"] + row["watched_s"] - start_s for row in shown))

    def stretch(from_s: float, to_s: float) -> tuple[float, float, str]:
        width = max(_NARROWEST_PERCENT, 100 * (to_s - from_s) / length_s)
        return round(100 * (from_s - start_s) / length_s, 2), round(width, 2), f"{_clock(from_s)} to {_clock(to_s)} UTC"

    return {
        "rows": [
            {**row, "watch": stretch(row["start_s"], row["start_s"] + row["watched_s"]), "bars": [stretch(*span) for span in row["bad"]]}
            for row in shown
        ],
        "more": len(timeline) - len(shown),
        "ticks": [_clock(start_s + length_s * share) for share in (0, 0.5, 1)],
    }


def _clock(epoch_s: float) -> str:
    return datetime.fromtimestamp(min(max(epoch_s, 0), _LAST_SECOND), timezone.utc).strftime("%H:%M:%S")
