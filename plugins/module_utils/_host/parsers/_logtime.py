# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interpret log timestamps using the host's clock, which is printed before them.

1795353042 2026-11-22 22:10:42 +0900
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from functools import lru_cache
from typing import NamedTuple, Optional

_NOW = re.compile(r"([0-9]{6,12}) [0-9]{4}[-.][0-9]{2}[-.][0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2} ([+-])([0-9]{2})([0-9]{2})")
_NUMERIC = re.compile(r"([0-9]{4})[-./]([0-9]{2})[-./]([0-9]{2})[ T]([0-9]{2}):([0-9]{2}):([0-9]{2})(?:[.,]([0-9]{1,6}))?")
_SPELLED = re.compile(r"[A-Z][a-z]{2} ([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) ([0-9]{2}):([0-9]{2}):([0-9]{2})(?: [A-Z]{3,5})? ([0-9]{4})")
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_EPOCH = datetime(1970, 1, 1)
# Without a year, as syslog writes, or without a day, as on a console.
_SHORT = re.compile(r"(?:([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) )?([0-9]{2}):([0-9]{2}):([0-9]{2})")
_DAY_S = 86400


class Now(NamedTuple):
    """The host's clock: seconds since the epoch, and local time minus UTC in seconds."""

    epoch_s: int
    utc_offset_s: int


@lru_cache(maxsize=64)
def now(line: str) -> Optional[Now]:
    """Read the line that `date '+%s %Y-%m-%d %H:%M:%S %z'` printed; None for any other line."""
    match = _NOW.fullmatch(line.strip())
    if match is None:
        return None
    offset = (int(match.group(3)) * 60 + int(match.group(4))) * 60
    return Now(int(match.group(1)), -offset if match.group(2) == "-" else offset)


@lru_cache(maxsize=256)
def local(text: str, clock: Optional[Now]) -> Optional[float]:
    """Seconds since the epoch of a local time without a zone, at the start of a text; None without a clock or a time."""
    if clock is None:
        return None
    numeric = _NUMERIC.match(text)
    try:
        if numeric is not None:
            moment = datetime.fromisoformat(f"{text[:4]}-{text[5:7]}-{text[8:19]}")
            fraction = float("0." + (numeric.group(7) or "0"))
        elif (spelled := _SPELLED.match(text)) and spelled.group(1) in _MONTHS:
            day, hour, minute, second, year = (int(spelled.group(part)) for part in range(2, 7))
            moment = datetime(year, _MONTHS.index(spelled.group(1)) + 1, day, hour, minute, second)
            fraction = 0.0
        else:
            return None
    except ValueError:
        return None
    return (moment - _EPOCH).total_seconds() - clock.utc_offset_s + fraction


def latest(text: str, clock: Optional[Now]) -> Optional[float]:
    """Epoch seconds for a leading timestamp without a year or day, taking its most recent occurrence."""
    match = _SHORT.match(text)
    if clock is None or match is None:
        return None
    today = _EPOCH + timedelta(seconds=clock.epoch_s + clock.utc_offset_s)
    month, day = match.group(1), match.group(2)
    if month is not None and month not in _MONTHS:
        return None
    clocks = " ".join(match.group(3, 4, 5)).replace(" ", ":")
    for year in (today.year, today.year - 1):
        date = f"{year}-{_MONTHS.index(month) + 1:02d}-{int(day):02d}" if month else f"{today:%Y-%m-%d}"
        time = local(f"{date} {clocks}", clock)
        if time is not None and time <= clock.epoch_s + _DAY_S / 24:
            return time
    return time - _DAY_S if time is not None and not month else None
