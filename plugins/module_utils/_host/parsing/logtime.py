# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert the timestamps of logs, which rarely name their time zone.

The collector prints the host's clock, and before each log its last write:

    1795353042 2026-11-22 22:10:42 +0900
    ### modified 1795353030, last entry 13:10:30

This log is in UTC on a host in JST. A logger's pattern, a Java option or a container can each set a zone of its own.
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
LAST_WRITE = re.compile(r"### modified ([0-9]{1,12}), last entry ([0-9]{1,2}):([0-9]{2}):([0-9]{2})(?: ([AP]M))?")
# A time of day cannot tell UTC-11 from UTC+13, so the less populous zones at the date line are left out.
_UTC_OFFSETS_S = [int(hours * _HOUR_S) for hours in (*range(-10, 14), -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 9.5, 10.5)]
_WRITE_DELAY_S = 10  # between an entry's timestamp and the modification of its file
_COLLECTION_TIME_S = 60  # the clock is read before the log, so an entry can appear to be this far in the future


class HostTime(NamedTuple):
    """The host's clock: seconds since the epoch, and local time minus UTC in seconds."""

    epoch_s: int
    utc_offset_s: int


def now(line: str) -> HostTime | None:
    """Read the line that `date '+%s %Y-%m-%d %H:%M:%S %z'` printed; None for any other line."""
    match = _NOW.fullmatch(line.strip())
    if match is None:
        return None
    epoch, sign, hours, minutes = match.groups()
    return HostTime(int(epoch), utc_offset_s(sign, hours, minutes))


def split_clock(text: str) -> tuple[HostTime | None, list[Line]]:
    """Return the host's clock if the text starts with it, and the other lines."""
    all_lines = lines(text)
    clock = now(all_lines[0].text) if all_lines else None
    if clock is None:
        return None, all_lines
    return clock, all_lines[1:]


def split_log_clock(text: str) -> tuple[HostTime | None, list[Line]]:
    """Split the output for a single log into the clock in that log's time zone, and the log's lines."""
    clock, body = split_clock(text)
    last_write = LAST_WRITE.fullmatch(body[0].text) if body else None
    if last_write is None:
        return clock, body
    return measure_zone(last_write, clock) or clock, body[1:]


def measure_zone(last_write: re.Match[str], clock: HostTime | None) -> HostTime | None:
    """Return the clock in a log's time zone, from a match of LAST_WRITE. Return None if the file was modified after its last entry."""
    if clock is None:
        return None
    modified_s, hour, minute, second = map(int, last_write.groups()[:4])
    if last_write[5]:
        hour = hour_of_day(hour, last_write[5])
    ahead_s = hour * _HOUR_S + minute * 60 + second - modified_s
    for offset_s in (clock.utc_offset_s, *_UTC_OFFSETS_S):
        error_s = (ahead_s - offset_s) % _DAY_S
        if min(error_s, _DAY_S - error_s) <= _WRITE_DELAY_S:
            return HostTime(clock.epoch_s, offset_s)
    return None


def estimate_utc_offset_s(newest_s: float, modified_s: int | None, clock: HostTime, has_utc_layout: bool) -> int:
    """Estimate the zone of a log that could not be measured: the host's, unless UTC fits better or an entry would be in the future.

    Args:
        newest_s: The newest collected entry, read in the host's zone. The file may have later ones of a lower level.
        modified_s: The file's modification time, if known.
        clock: The host's clock.
        has_utc_layout: Whether the log has a layout that is shipped with UTC.
    """
    printed_s = newest_s + clock.utc_offset_s
    is_impossible = is_in_future(newest_s, clock)
    candidates = _UTC_OFFSETS_S if is_impossible else [0]
    for offset_s in (clock.utc_offset_s, *candidates):
        if modified_s is not None and abs(printed_s - offset_s - modified_s) <= _WRITE_DELAY_S:
            return offset_s
    if (is_impossible or has_utc_layout) and not is_in_future(printed_s, clock):
        return 0
    return clock.utc_offset_s


def is_in_future(time_s: float | None, clock: HostTime | None) -> bool:
    """Tell whether a time is later than the reading of the log."""
    return time_s is not None and clock is not None and time_s > clock.epoch_s + _COLLECTION_TIME_S


def hour_of_day(hour: int, am_or_pm: str) -> int:
    """Convert an hour of the 12-hour clock to one from 0 to 23."""
    return hour % 12 + (12 if am_or_pm == "PM" else 0)


def month_number(name: str) -> int:
    """1 for "Jan"; raises ValueError for an unknown name."""
    return MONTHS.index(name) + 1


@lru_cache(maxsize=256)
def local(text: str, clock: HostTime | None) -> float | None:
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


def latest(text: str, clock: HostTime | None, ahead_s: int = _HOUR_S) -> float | None:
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
