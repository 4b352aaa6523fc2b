# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`date '+%s %z %Z'`, or `date`: the wall clock and the time zone.

1795353042 +0900 JST
Sun Nov 22 13:10:42 UTC 2026
"""

from __future__ import annotations

import re
from datetime import datetime
from typing import Optional, TypedDict

from ._lines import lines, outcome, unread
from ._parsed import Parsed


class Clock(TypedDict):
    """The host's clock when the command ran."""

    epoch_s: Optional[int]  # seconds since 1970-01-01 UTC
    utc_offset_s: Optional[int]  # local time minus UTC, seconds
    timezone: Optional[str]  # the abbreviation; +09 where the zone has none


_CLOCK = re.compile(r"([0-9]{1,12})\s+([+-])([0-9]{2}):?([0-9]{2})(?:\s+(\S{1,40}))?")
# The default format in English locales. Only these zone names are unambiguous.
_BY_NAME = re.compile(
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
    clock: Optional[Clock] = None
    not_read = []
    for line in lines(text):
        said = line.text.strip()
        match = _CLOCK.fullmatch(said)
        # An unterminated line is usable once it reaches the third word.
        if match is not None and clock is None and (line.terminated or match.group(5)):
            offset = (int(match.group(3)) * 60 + int(match.group(4))) * 60
            clock = Clock(epoch_s=int(match.group(1)), utc_offset_s=-offset if match.group(2) == "-" else offset, timezone=match.group(5))
        elif clock is None and line.terminated and _by_name(said) is not None:
            clock = _by_name(said)
        elif said:
            not_read.append(unread(line))
    data = clock or Clock(epoch_s=None, utc_offset_s=None, timezone=None)
    return outcome(text, data, clock is not None, not_read)


def _by_name(said: str) -> Optional[Clock]:
    month_first, day_first, iso = _BY_NAME.fullmatch(said), _DAY_FIRST.fullmatch(said), _ISO.fullmatch(said)
    if month_first is not None:
        month, day, time, half, zone, year = month_first.groups()
    elif day_first is not None:
        day, month, year, time, half, zone = day_first.groups()
    elif iso is not None:
        return _moment(f"{iso.group(1)} {iso.group(2)}", "%Y-%m-%d %H:%M:%S", iso.group(3).replace("Z", "+00:00"))
    else:
        other = _ANY_LANGUAGE.fullmatch(said)
        return None if other is None else Clock(epoch_s=None, utc_offset_s=0 if other.group(1) in _UTC else None, timezone=other.group(1))
    form = "%Y %b %d %I:%M:%S %p" if half else "%Y %b %d %H:%M:%S"
    return _moment(" ".join(word for word in (year, month, day, time, half) if word), form, zone)


def _moment(said: str, form: str, zone: str) -> Optional[Clock]:
    """Interpret a date's fields. The epoch time is only known if the zone is numeric or clearly UTC."""
    try:
        moment = datetime.strptime(f"{said} +0000", f"{form} %z")
    except ValueError:
        return None
    offset = _OFFSET.fullmatch(zone)
    if offset is None and zone not in _UTC:
        return Clock(epoch_s=None, utc_offset_s=None, timezone=zone)
    seconds = (int(offset.group(2)) * 60 + int(offset.group(3))) * 60 if offset else 0
    seconds = -seconds if zone.startswith("-") else seconds
    return Clock(epoch_s=int(moment.timestamp()) - seconds, utc_offset_s=seconds, timezone=zone if offset is None else None)
