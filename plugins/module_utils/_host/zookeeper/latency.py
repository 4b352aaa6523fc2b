# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Estimate a ZooKeeper server's current latency. The server only reports an average since its start."""

from __future__ import annotations

import re
from statistics import median_low

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from .four_letter_words import Connection, Status

_MIN_NEW_REQUESTS = 30


def parse_timed_request(text: str) -> Parsed[int | None]:
    """Parse the duration of the collector's test request, such as "12 ms", into milliseconds; None if it is missing."""
    scan = Scan(text)
    milliseconds = None
    for line, stripped in nonblank(text):
        if match := re.fullmatch(r"([0-9]{1,9}) ms", stripped):
            milliseconds = int(match[1])
        else:
            scan.reject(line)
    return scan.result(milliseconds, understood=milliseconds is not None)


def estimate(test_request_ms: int | None, connections: list[Connection], first: Status | None, second: Status | None) -> int | None:
    """Estimate a ZooKeeper server's current latency in milliseconds, or return None if there is no data.

    The estimate is the duration of the collector's test request or, failing that, the median latency of the clients' latest requests. If
    two samples of `srvr` prove a higher mean latency, that is returned instead.

    Args:
        test_request_ms: The duration of the test request; None if it was not measured.
        connections: The server's client connections.
        first: The earlier sample of `srvr`, if any.
        second: The later sample, if any.
    """
    client_latencies_ms = [connection["latency_last_ms"] for connection in connections if connection["latency_last_ms"] is not None]
    measured_ms = test_request_ms
    if test_request_ms is None and client_latencies_ms:
        measured_ms = median_low(client_latencies_ms)
    # A direct measurement is only overruled if the server's mean latency rose between the samples.
    lower_bound_ms = _min_latency_between(first, second, require_rising_mean=test_request_ms is not None) if first and second else None
    return max((value for value in (measured_ms, lower_bound_ms) if value is not None), default=None)


def _min_latency_between(first: Status, second: Status, require_rising_mean: bool) -> int | None:
    """Return a lower bound on the mean latency between two samples of `srvr`, in ms; None if they prove no delay.

    Each sample has the request count and the average latency since the server started. Their product is the total time spent on requests,
    and its increase is due to the new requests.

    Args:
        require_rising_mean: Return None unless the average has risen. It stays the same on an idle server that only monitoring talks to.
    """
    old_mean = first["latency_ms"]["avg"] if first["latency_ms"] else None
    new_mean = second["latency_ms"]["avg"] if second["latency_ms"] else None
    old_count, new_count = first["received"], second["received"]
    if old_mean is None or new_mean is None or old_count is None or new_count is None:
        return None
    new_requests = new_count - old_count
    if new_requests < _MIN_NEW_REQUESTS:
        # So few may all be four-letter words, which count as received but are not part of the average.
        return None
    if require_rising_mean and new_mean <= old_mean:
        return None
    # ZooKeeper 3.4 truncates the average, so each earlier request may have taken up to 1 ms more.
    added_ms = new_mean * new_count - (old_mean + 1) * old_count
    return int(added_ms / new_requests) if added_ms > 0 else None
