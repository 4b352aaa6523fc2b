# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert log timestamps, which rarely name their time zone, to seconds since the epoch.

The collector prints the host's clock first. Before each log, it prints the file's modification time and the time of day of the file's last
entry:

    1795353042 2026-11-22 22:10:42 +0900
    ### modified 1795353030, last entry 13:10:30

Comparing the two shows that this log is in UTC, although the host is in JST. A logger's pattern, a Java option or a container can each set
a zone of its own.
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from functools import lru_cache
from typing import NamedTuple

from .lines import Line, lines
from .numbers import utc_offset_s

_HOST_CLOCK = re.compile(r"([0-9]{6,12}) [0-9]{4}[-.][0-9]{2}[-.][0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2} ([+-])([0-9]{2})([0-9]{2})")
_NUMERIC_DATE = re.compile(r"([0-9]{4})[-./]([0-9]{2})[-./]([0-9]{2})[ T]([0-9]{2}):([0-9]{2}):([0-9]{2})(?:[.,](?P<decimals>[0-9]{1,6}))?")
_CTIME_DATE = re.compile(r"[A-Z][a-z]{2} ([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) ([0-9]{2}):([0-9]{2}):([0-9]{2})(?: [A-Z]{3,5})? ([0-9]{4})")
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_EPOCH = datetime(1970, 1, 1)
# A timestamp without a year (syslog) or without any date (console output).
_PARTIAL_DATE = re.compile(r"(?:([A-Z][a-z]{2}) {1,2}([0-9]{1,2}) )?([0-9]{2}:[0-9]{2}:[0-9]{2})")
_DAY_S = 86400
_HOUR_S = 3600
LAST_WRITE = re.compile(r"### modified ([0-9]{1,12}), last entry ([0-9]{1,2}):([0-9]{2}):([0-9]{2})(?: ([AP]M))?")
# A time of day cannot distinguish UTC-11 from UTC+13, so the less populous zones at the date line are left out.
_UTC_OFFSETS_S = [int(hours * _HOUR_S) for hours in (*range(-10, 14), -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 9.5, 10.5)]
_WRITE_DELAY_S = 10  # between an entry's timestamp and the modification of its file
_COLLECTION_TIME_S = 60  # the clock is read before the log, so an entry can appear to be this far in the future


class HostTime(NamedTuple):
    """The host's clock: seconds since the epoch, and local time minus UTC in seconds."""

    epoch_s: int
    utc_offset_s: int


def parse_host_clock(line: str) -> HostTime | None:
    """Parse the host's clock from the output of `date '+%s %Y-%m-%d %H:%M:%S %z'`, or return None for any other line."""
    match = _HOST_CLOCK.fullmatch(line.strip())
    if match is None:
        return None
    epoch, sign, hours, minutes = match.groups()
    return HostTime(int(epoch), utc_offset_s(sign, hours, minutes))


def split_clock(text: str) -> tuple[HostTime | None, list[Line]]:
    """Split a command's output into the host's clock on its first line (None if absent) and the remaining lines."""
    all_lines = lines(text)
    clock = parse_host_clock(all_lines[0].text) if all_lines else None
    if clock is None:
        return None, all_lines
    return clock, all_lines[1:]


def split_log_clock(text: str) -> tuple[HostTime | None, list[Line]]:
    """Split the collected output of a single log into a clock and the log's own lines.

    The clock has the log's UTC offset if the "### modified ..." header reveals it, and otherwise the host's. It is None if the output does
    not start with the host's clock.
    """
    clock, body = split_clock(text)
    last_write = LAST_WRITE.fullmatch(body[0].text) if body else None
    if last_write is None:
        return clock, body
    return measure_zone(last_write, clock) or clock, body[1:]


def measure_zone(last_write: re.Match[str], clock: HostTime | None) -> HostTime | None:
    """Find a log's time zone by comparing its last entry's time of day with the file's modification time.

    Args:
        last_write: A match of LAST_WRITE, such as "### modified 1795353030, last entry 13:10:30".
        clock: The host's clock. Its zone is tried first.

    Returns:
        The host's current time with the log's UTC offset. None if the clock is unknown or no zone makes the two times agree, as when the
        file was modified after its last entry.
    """
    if clock is None:
        return None
    *numbers, am_or_pm = last_write.groups()
    modified_s, hour, minute, second = map(int, numbers)
    if am_or_pm:
        hour = hour_of_day(hour, am_or_pm)
    # The entry has no date, so this difference is only meaningful modulo one day.
    ahead_s = hour * _HOUR_S + minute * 60 + second - modified_s
    for offset_s in (clock.utc_offset_s, *_UTC_OFFSETS_S):
        error_s = (ahead_s - offset_s) % _DAY_S
        if min(error_s, _DAY_S - error_s) <= _WRITE_DELAY_S:
            return HostTime(clock.epoch_s, offset_s)
    return None


def estimate_utc_offset_s(newest_s: float, modified_s: int | None, clock: HostTime, has_utc_layout: bool) -> int:
    """Estimate a log's UTC offset in seconds when measure_zone() could not determine it.

    A zone in which the newest entry matches the file's modification time wins. Otherwise UTC is assumed if the layout suggests it or the
    host's zone puts the entry in the future, provided that UTC does not put it there. The fallback is the host's zone.

    Args:
        newest_s: The epoch time of the newest collected entry, assuming the host's zone. The file may have later entries of a lower level.
        modified_s: The file's modification time in epoch seconds, if known.
        clock: The host's clock.
        has_utc_layout: The log's line format is one that its program ships configured for UTC.
    """
    newest_as_utc_s = newest_s + clock.utc_offset_s
    host_zone_is_wrong = is_in_future(newest_s, clock)
    # Zones other than UTC are only considered if the host's zone is certainly wrong.
    candidates = _UTC_OFFSETS_S if host_zone_is_wrong else [0]
    for offset_s in (clock.utc_offset_s, *candidates):
        if modified_s is not None and abs(newest_as_utc_s - offset_s - modified_s) <= _WRITE_DELAY_S:
            return offset_s
    if (host_zone_is_wrong or has_utc_layout) and not is_in_future(newest_as_utc_s, clock):
        return 0
    return clock.utc_offset_s


def is_in_future(time_s: float | None, clock: HostTime | None) -> bool:
    """Return whether a log entry's epoch time is later than the log's collection; False if either time is unknown."""
    return time_s is not None and clock is not None and time_s > clock.epoch_s + _COLLECTION_TIME_S


def hour_of_day(hour: int, am_or_pm: str) -> int:
    """Convert an hour of the 12-hour clock to one from 0 to 23."""
    return hour % 12 + (12 if am_or_pm == "PM" else 0)


def month_number(name: str) -> int:
    """Convert a month's abbreviation to its number, such as "Jan" to 1. Raise ValueError for an unknown name."""
    return MONTHS.index(name) + 1


@lru_cache(maxsize=256)
def parse_local_time(text: str, clock: HostTime | None) -> float | None:
    """Convert the local timestamp at the start of a text to epoch seconds, using the clock's UTC offset.

    Both "2026-11-22 22:10:42,123" and "Sun Nov 22 22:10:42 2026" are accepted. The result is None if the clock is unknown or the text does
    not start with a valid timestamp.
    """
    if clock is None:
        return None
    try:
        moment, fraction = _parse_leading_timestamp(text)
    except ValueError:
        return None
    return (moment - _EPOCH).total_seconds() - clock.utc_offset_s + fraction


def _parse_leading_timestamp(text: str) -> tuple[datetime, float]:
    """Parse the timestamp at the start of a text into a naive datetime and a fraction of a second.

    The formats are "2026-11-22 22:10:42,123", also with "." or "/" in the date, and "Sun Nov 22 22:10:42 2026".

    Raises:
        ValueError: The text does not start with a valid timestamp.
    """
    numeric = _NUMERIC_DATE.match(text)
    if numeric:
        decimals = numeric["decimals"] or "0"
        iso_timestamp = f"{text[:4]}-{text[5:7]}-{text[8:19]}"  # replaces the date's separators with "-"
        return datetime.fromisoformat(iso_timestamp), float("0." + decimals)
    ctime = _CTIME_DATE.match(text)
    if ctime is None:
        raise ValueError("not a timestamp")
    month, *numbers = ctime.groups()
    day, hour, minute, second, year = map(int, numbers)
    return datetime(year, month_number(month), day, hour, minute, second), 0.0


def parse_partial_time(text: str, clock: HostTime | None, ahead_s: int = _HOUR_S) -> float | None:
    """Convert a leading timestamp that lacks the year ("Nov 22 22:10:42") or the date ("22:10:42") to epoch seconds.

    The missing part is taken from the host's clock. If that puts the time more than `ahead_s` seconds in the future, the previous year or
    day is used. The result is None if the clock is unknown or the timestamp is invalid.
    """
    match = _PARTIAL_DATE.match(text)
    if clock is None or match is None:
        return None
    month, day, time_of_day = match.groups()
    try:
        today = _EPOCH + timedelta(seconds=clock.epoch_s + clock.utc_offset_s)
    except OverflowError:
        return None
    limit = clock.epoch_s + ahead_s
    if month is None:
        time = parse_local_time(f"{today:%Y-%m-%d} {time_of_day}", clock)
        if time is not None and time > limit:
            return time - _DAY_S  # it was yesterday
        return time
    if month not in MONTHS:
        return None
    for year in (today.year, today.year - 1):
        time = parse_local_time(f"{year}-{month_number(month):02d}-{int(day):02d} {time_of_day}", clock)
        if time is not None and time <= limit:
            return time
    return None
