# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interpret log timestamps using the host's clock, which is printed before them.

1795353042 2026-11-22 22:10:42 +0900
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from functools import lru_cache
from typing import NamedTuple

from .lines import Line, lines
from .numbers import utc_offset_s

_NOW = re.compile(r"([0-9]{6,12}) [0-9]{4}[-.][0-9]{2}[-.][0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2} ([+-])([0-9]{2})([0-9]{2})")
_NUMERIC = re.compile(r"([0-9]{4})[-./]([0-9]{2})[-./]([0-9]{2})[ T]([0-9]{2}):([0-9]{2}):([0-9]{2})(?:[.,]([0-9]{1,6}))?")
_SPELLED = re.compile(r"[A-Z][a-z]{2} ([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) ([0-9]{2}):([0-9]{2}):([0-9]{2})(?: [A-Z]{3,5})? ([0-9]{4})")
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_EPOCH = datetime(1970, 1, 1)
# Without a year, as syslog writes, or without a day, as on a console.
_SHORT = re.compile(r"(?:([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) )?([0-9]{2}:[0-9]{2}:[0-9]{2})")
_DAY_S = 86400
_HOUR_S = 3600


class Now(NamedTuple):
    """The host's clock: seconds since the epoch, and local time minus UTC in seconds."""

    epoch_s: int
    utc_offset_s: int


def now(line: str) -> Now | None:
    """Read the line that `date '+%s %Y-%m-%d %H:%M:%S %z'` printed; None for any other line."""
    match = _NOW.fullmatch(line.strip())
    if match is None:
        return None
    epoch, sign, hours, minutes = match.groups()
    return Now(int(epoch), utc_offset_s(sign, hours, minutes))


def split_clock(text: str) -> tuple[Now | None, list[Line]]:
    """The host's clock if the text starts with it, and the other lines."""
    all_lines = lines(text)
    clock = now(all_lines[0].text) if all_lines else None
    if clock is None:
        return None, all_lines
    return clock, all_lines[1:]


def month_number(name: str) -> int:
    """1 for "Jan"; raises ValueError for an unknown name."""
    return MONTHS.index(name) + 1


@lru_cache(maxsize=256)
def local(text: str, clock: Now | None) -> float | None:
    """Seconds since the epoch of a local time without a zone, at the start of a text; None without a clock or a time."""
    if clock is None:
        return None
    try:
        moment, fraction = _leading_timestamp(text)
    except ValueError:
        return None
    return (moment - _EPOCH).total_seconds() - clock.utc_offset_s + fraction


def _leading_timestamp(text: str) -> tuple[datetime, float]:
    """The time at the start of a text, and its fraction of a second. Raises ValueError if there is none."""
    numeric = _NUMERIC.match(text)
    if numeric:
        decimals = numeric.group(7) or "0"
        return datetime.fromisoformat(f"{text[:4]}-{text[5:7]}-{text[8:19]}"), float("0." + decimals)
    spelled = _SPELLED.match(text)
    if spelled is None:
        raise ValueError("not a timestamp")
    month, *numbers = spelled.groups()
    day, hour, minute, second, year = map(int, numbers)
    return datetime(year, month_number(month), day, hour, minute, second), 0.0


def latest(text: str, clock: Now | None, ahead_s: int = _HOUR_S) -> float | None:
    """Epoch seconds for a leading timestamp without a year or day: its last occurrence that is at most `ahead_s` in the future."""
    match = _SHORT.match(text)
    if clock is None or match is None:
        return None
    month, day, time_of_day = match.groups()
    try:
        today = _EPOCH + timedelta(seconds=clock.epoch_s + clock.utc_offset_s)
    except OverflowError:
        return None
    limit = clock.epoch_s + ahead_s
    if month is None:
        time = local(f"{today:%Y-%m-%d} {time_of_day}", clock)
        if time is not None and time > limit:
            return time - _DAY_S  # it was yesterday
        return time
    if month not in MONTHS:
        return None
    for year in (today.year, today.year - 1):
        time = local(f"{year}-{month_number(month):02d}-{int(day):02d} {time_of_day}", clock)
        if time is not None and time <= limit:
            return time
    return None
