# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether something that happened several times is still going on."""

from __future__ import annotations

from math import sqrt
from typing import Iterable

SHORTEST_SILENCE_S = 45
_DEVIATIONS = 4  # as in TCP's retransmission timer (RFC 6298)


def is_overdue(ages_s: Iterable[float]) -> bool:
    """Whether the next event is much later than the intervals so far allow. False without any event.

    ages_s  seconds since each event, in any order. Events within one second count as one.
    """
    seconds = sorted(set(map(round, ages_s)))
    if not seconds:
        return False
    intervals = [earlier - later for later, earlier in zip(seconds, seconds[1:])] or [0]
    mean_s = sum(intervals) / len(intervals)
    deviation_s = sqrt(sum((interval - mean_s) ** 2 for interval in intervals) / len(intervals))
    margin_s = max(_DEVIATIONS * deviation_s, mean_s / 2)
    return seconds[0] > max(mean_s + margin_s, SHORTEST_SILENCE_S)
