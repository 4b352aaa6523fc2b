# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`timedatectl status`: the time zone, and whether the kernel's clock is disciplined. Words differ by systemd's version.

       Time zone: Asia/Tokyo (JST, +0900)            older: Timezone: Asia/Tokyo (JST, +0900)
System clock synchronized: yes                       older: NTP synchronized: yes
              NTP service: active                    older: NTP enabled: yes, Network time on: yes
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Line, Scan
from ..parsing.parsed import Parsed


class TimeStatus(TypedDict):
    """systemd's view of the clock. Missing fields are None."""

    timezone: str | None  # Asia/Tokyo
    synchronized: bool | None  # the kernel says that some daemon disciplines the clock
    ntp_enabled: bool | None  # systemd is to run a time daemon
    timesyncd_active: bool | None


_SYNCHRONIZED = ("System clock synchronized", "NTP synchronized")
_ENABLED = ("NTP service", "NTP enabled", "Network time on")
_TIMESYNCD = "systemd-timesyncd.service active"
_ZONE = ("Time zone", "Timezone")
_OTHER = ("Local time", "Universal time", "RTC time", "RTC in local TZ", "DST active", "Last DST change", "Next DST change", "Warning")
_KNOWN = frozenset((*_SYNCHRONIZED, *_ENABLED, _TIMESYNCD, *_ZONE, *_OTHER))
_FIELD = re.compile(r"([A-Za-z][A-Za-z. -]{1,40}): ?(.*)")
_CHANGE = re.compile(r"[A-Z][a-z]{2} [0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:]{8} \S{1,10}")
_YES = {"yes": True, "active": True, "no": False, "inactive": False}


def parse(text: str) -> Parsed[TimeStatus]:
    """The fields that matter; the rest is skipped."""
    scan = Scan(text)
    fields: dict[str, str] = {}
    current_field = ""
    for line, stripped in scan.complete_lines():
        field = _FIELD.fullmatch(stripped)
        if field is not None and field.group(1) in _KNOWN:
            current_field, value = field.groups()
            fields.setdefault(current_field, value.strip())
        elif not _continues(current_field, line):
            scan.reject(line)
    zone = _first_value(fields, _ZONE)
    status = TimeStatus(
        timezone=None if zone in ("", "n/a") else zone.partition(" ")[0],
        synchronized=_YES.get(_first_value(fields, _SYNCHRONIZED)),
        ntp_enabled=_YES.get(_first_value(fields, _ENABLED)),
        timesyncd_active=_YES.get(fields.get(_TIMESYNCD, "")),
    )
    return scan.result(status, understood=bool(fields))


def _continues(field: str, line: Line) -> bool:
    """Only warnings and DST changes span several lines."""
    if not line.text[0].isspace():
        return False
    if "DST" in field:
        return _CHANGE.fullmatch(line.text.strip()) is not None
    return field == "Warning"


def _first_value(fields: dict[str, str], names: tuple[str, ...]) -> str:
    return next((fields[name] for name in names if name in fields), "")
