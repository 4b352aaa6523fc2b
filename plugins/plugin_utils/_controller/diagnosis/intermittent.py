# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide how long to watch for a cause that comes and goes."""

from __future__ import annotations

import math
from collections.abc import Iterable

from .check_details import CheckDetails
from .types import CauseEntry, TimelineRow

MAX_WATCH_MINUTES = 120

_UNKNOWN_RHYTHM_S = 120  # for a rate or loss of which a single sample is known
_MIN_WATCH_S = 60
_INTERVALS_TO_WATCH = 3


def is_intermittent(cause: CauseEntry, details: CheckDetails) -> bool:
    """Tell whether the cause is a rate or a loss, about which one clean sample proves nothing."""
    return any(details[finding["check"]].rate for finding in cause["findings"])


def seconds_to_watch(cause: CauseEntry, timeline: Iterable[TimelineRow], details: CheckDetails) -> int:
    """Return how long each host must be watched to show that the cause is gone; 0 unless it is intermittent.

    That is three times the interval at which a watch saw outages on the cause's hosts, but no longer than that watch took.
    """
    if not is_intermittent(cause, details):
        return 0
    hosts = {finding["subject"]["host"] for finding in cause["findings"]}
    rows = [row for row in timeline if row["host"] in hosts and row["bad"]]
    # A stray lost ping says nothing about the rhythm of a cause that is not a path.
    rows = [row for row in rows if row["kind"] != "path"] or rows
    needed = [min(row["watched_s"], _INTERVALS_TO_WATCH * (row["period_s"] or row["watched_s"] // len(row["bad"]))) for row in rows]
    return int(max(_MIN_WATCH_S, *needed)) if needed else _UNKNOWN_RHYTHM_S


def minutes_to_watch(seconds: int, fork_batches: int) -> int:
    """Return the value of midonet_minutes that gives each host these seconds, if the hosts take turns."""
    return min(MAX_WATCH_MINUTES, math.ceil(seconds * max(1, fork_batches) / 60))
