# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`date '+%s %z %Z'`, or `date`: the wall clock and the time zone.

1795353042 +0900 JST
Sun Nov 22 13:10:42 UTC 2026
"""

from __future__ import annotations

import re
from datetime import datetime
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import utc_offset_s
from ..parsing.parsed import Parsed, blank


class Clock(TypedDict):
    """The host's clock when the command ran."""

    epoch_s: int | None  # seconds since 1970-01-01 UTC
    utc_offset_s: int | None  # local time minus UTC, seconds
    timezone: str | None  # the abbreviation; +09 where the zone has none


_CLOCK = re.compile(r"([0-9]{1,12})\s+([+-])([0-9]{2}):?([0-9]{2})(?:\s+(\S{1,40}))?")
# The default format in English locales. Only these zone names are unambiguous.
_MONTH_FIRST = re.compile(
    r"[A-Z][a-z]{2} +([A-Z][a-z]{2}) +([0-9]{1,2}) ([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4}) ([0-9]{4})"
)
# The day before the month, as newer C libraries have it in English, and the standards' forms (date -R, date -Is).
_DAY_FIRST = re.compile(
    r"[A-Z][a-z]{2},? +([0-9]{1,2}) +([A-Z][a-z]{2}) +([0-9]{4}) +([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4})"
)
_ISO = re.compile(r"([0-9]{4}-[0-9]{2}-[0-9]{2})[T ]([0-9]{2}:[0-9]{2}:[0-9]{2})(?:[.,][0-9]{1,9})? ?([+-][0-9]{2}:?[0-9]{2}|Z)")
# In other languages, only the zone is read.
_ANY_LANGUAGE = re.compile(r"(?=.{0,60}(?<![0-9])[0-9]{4}(?![0-9]))[^\n]{3,50}?[0-9]{2}:[0-9]{2}:[0-9]{2} ([A-Z]{1,6})(?: [0-9]{4})?")
_OFFSET = re.compile(r"([+-])([0-9]{2}):?([0-9]{2})")
_UTC = ("UTC", "GMT")


def parse(text: str) -> Parsed[Clock]:
    """The first line that reads like a clock."""
    scan = Scan(text)
    clock: Clock | None = None
    for line, stripped in nonblank(text):
        if clock is None:
            clock = _clock(stripped, line.terminated)
            if clock is not None:
                continue
        scan.reject(line)
    return scan.result(clock or blank(Clock), understood=clock is not None)


def _clock(line: str, terminated: bool) -> Clock | None:
    match = _CLOCK.fullmatch(line)
    if match is None:
        return _from_date(line) if terminated else None
    epoch, sign, hours, minutes, zone = match.groups()
    # An unterminated line is usable once it reaches the third word.
    if not terminated and not zone:
        return None
    return Clock(epoch_s=int(epoch), utc_offset_s=utc_offset_s(sign, hours, minutes), timezone=zone)


def _from_date(line: str) -> Clock | None:
    if month_first := _MONTH_FIRST.fullmatch(line):
        month, day, time, am_or_pm, zone, year = month_first.groups()
    elif day_first := _DAY_FIRST.fullmatch(line):
        day, month, year, time, am_or_pm, zone = day_first.groups()
    elif iso := _ISO.fullmatch(line):
        date, time, zone = iso.groups()
        return _from_local_time(f"{date} {time}", "%Y-%m-%d %H:%M:%S", zone.replace("Z", "+00:00"))
    else:
        return _from_localised_date(line)
    if am_or_pm:
        return _from_local_time(f"{year} {month} {day} {time} {am_or_pm}", "%Y %b %d %I:%M:%S %p", zone)
    return _from_local_time(f"{year} {month} {day} {time}", "%Y %b %d %H:%M:%S", zone)


def _from_localised_date(line: str) -> Clock | None:
    match = _ANY_LANGUAGE.fullmatch(line)
    if match is None:
        return None
    zone = match.group(1)
    return Clock(epoch_s=None, utc_offset_s=0 if zone in _UTC else None, timezone=zone)


def _from_local_time(local_time: str, time_format: str, zone: str) -> Clock | None:
    """Interpret a date's fields. The epoch time is only known if the zone is numeric or clearly UTC."""
    try:
        local_s = int(datetime.strptime(f"{local_time} +0000", f"{time_format} %z").timestamp())
    except ValueError:
        return None
    if zone in _UTC:
        return Clock(epoch_s=local_s, utc_offset_s=0, timezone=zone)
    offset = _OFFSET.fullmatch(zone)
    if offset is None:
        return Clock(epoch_s=None, utc_offset_s=None, timezone=zone)
    offset_s = utc_offset_s(*offset.groups())
    return Clock(epoch_s=local_s - offset_s, utc_offset_s=offset_s, timezone=None)
