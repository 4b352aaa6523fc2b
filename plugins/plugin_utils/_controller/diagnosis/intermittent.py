# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide how long to watch for a cause that comes and goes."""

from __future__ import annotations

import math
from collections.abc import Iterable

from ..record.diagnosis import CauseEntry, TimelineRow
from .check_details import CheckDetails

MAX_WATCH_MINUTES = 120

_DEFAULT_WATCH_S = 120  # used when only a single sample of the rate or loss is known
_MIN_WATCH_S = 60
_INTERVALS_TO_WATCH = 3


def is_intermittent(cause: CauseEntry, details: CheckDetails) -> bool:
    """Return whether the cause involves a rate or packet loss, so that one clean sample cannot prove it fixed."""
    return any(details[finding["check"]].rate for finding in cause["findings"])


def seconds_to_watch(cause: CauseEntry, timeline: Iterable[TimelineRow], details: CheckDetails) -> int:
    """Return how many seconds each host must be watched to show that a cause is gone, or 0 if it is not intermittent.

    This is three times the interval between outages on the cause's hosts. It is capped at the length of the watch that saw them, but is at
    least a minute.

    Args:
        timeline: The outages seen during this run's watch; empty if there was no watch.
    """
    if not is_intermittent(cause, details):
        return 0
    hosts = {finding["subject"]["host"] for finding in cause["findings"]}
    rows = [row for row in timeline if row["host"] in hosts and row["outages"]]
    # Use lost pings ("path") only if there are no other outages: a stray one does not show how often another fault recurs.
    rows = [row for row in rows if row["kind"] != "path"] or rows
    if not rows:
        return _DEFAULT_WATCH_S
    durations_s = []
    for row in rows:
        outage_count = len(row["outages"])
        interval_s = row["period_s"] or row["watched_s"] // outage_count
        durations_s.append(min(row["watched_s"], _INTERVALS_TO_WATCH * interval_s))
    return int(max(_MIN_WATCH_S, *durations_s))


def minutes_to_watch(seconds: int, fork_batches: int) -> int:
    """Return the value of midonet_minutes that lets each host be watched for `seconds`, up to the maximum.

    With more hosts than Ansible forks, the hosts are watched in `fork_batches` consecutive batches that share the time.
    """
    return min(MAX_WATCH_MINUTES, math.ceil(seconds * max(1, fork_batches) / 60))
