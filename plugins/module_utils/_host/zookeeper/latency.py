# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Estimate a ZooKeeper server's current latency. The server only reports an average since its start."""

from __future__ import annotations

import re
from statistics import median_low

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from .four_letter_words import Connection, Status

# Four-letter words are counted as received, but are not part of the average.
_MIN_NEW_REQUESTS = 30


def parse_timed_request(text: str) -> Parsed[int | None]:
    """Parse the duration of our own request, such as "12 ms"."""
    scan = Scan(text)
    milliseconds = None
    for line, stripped in nonblank(text):
        if match := re.fullmatch(r"([0-9]{1,9}) ms", stripped):
            milliseconds = int(match[1])
        else:
            scan.reject(line)
    return scan.result(milliseconds, understood=milliseconds is not None)


def estimate(timed_ms: int | None, connections: list[Connection], first: Status | None, second: Status | None) -> int | None:
    """Return the time of our own request, or else of the clients' latest ones, unless two samples of srvr show a longer one."""
    latest = [connection["latency_last_ms"] for connection in connections if connection["latency_last_ms"] is not None]
    measured = median_low(latest) if timed_ms is None and latest else timed_ms
    between = _between_samples(first, second, must_rise=timed_ms is not None) if first and second else None
    return max((value for value in (measured, between) if value is not None), default=None)


def _between_samples(first: Status, second: Status, must_rise: bool) -> int | None:
    """Return a lower bound on the mean latency between two samples; None if they prove no delay.

    must_rise  ignore an average that has not risen, as on an idle server that only monitoring talks to
    """
    old_mean, new_mean = (status["latency_ms"]["avg"] if status["latency_ms"] else None for status in (first, second))
    old_count, new_count = first["received"], second["received"]
    if old_mean is None or new_mean is None or old_count is None or new_count is None:
        return None
    if new_count - old_count < _MIN_NEW_REQUESTS or (must_rise and new_mean <= old_mean):
        return None
    # ZooKeeper 3.4 truncates the average, so each earlier request may have taken up to 1 ms more.
    added_ms = new_mean * new_count - (old_mean + 1) * old_count
    return int(added_ms / (new_count - old_count)) if added_ms > 0 else None
