# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`chronyc -n tracking`: the source that chronyd follows and how far off the clock is; also in the form of -c.

Reference ID    : 0A140011 (10.20.0.17)
Stratum         : 4
System time     : 0.000002229 seconds fast of NTP time
Leap status     : Normal
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Tracking(TypedDict):
    """chronyd's current source and offset. Missing fields are None."""

    reference_id: str | None  # eight hexadecimal digits
    source: str | None  # address or name of the selected source
    stratum: int | None
    offset_s: float | None  # host's clock minus the source's, seconds; above 0: the host is ahead
    leap_status: str | None  # Normal, Insert second, Delete second, Not synchronised
    synced: bool | None  # a source other than the host's own clock is selected


_FIELDS = (
    "Reference ID",
    "Stratum",
    "Ref time (UTC)",
    "System time",
    "Last offset",
    "RMS offset",
    "Frequency",
    "Residual freq",
    "Skew",
    "Root delay",
    "Root dispersion",
    "Update interval",
    "Leap status",
)
_REFERENCE = re.compile(r"([0-9A-Fa-f]{8}|[0-9.]{7,15})\s*(?:\(([^()]*)\))?")
_SYSTEM_TIME = re.compile(r"([0-9]{1,15}(?:\.[0-9]{1,15})?) seconds (fast|slow) of NTP time")
_DECIMAL = re.compile(r"[+-]?[0-9]{1,15}(?:\.[0-9]{1,15})?")
# 7F7F0101 is the host's own clock ("local stratum"), zero is nothing at all.
_NO_SOURCE = ("00000000", "7F7F0101", "0.0.0.0", "127.127.1.1")
_CSV_FIELDS = 14


def parse_tracking(text: str) -> Parsed[Tracking]:
    """Parse `tracking` output, in human-readable or CSV (-c) form."""
    scan = Scan(text)
    fields: dict[str, str] = {}
    for line, stripped in nonblank(text):
        name, colon, value = stripped.partition(":")
        if line.terminated and colon and name.strip() in _FIELDS:
            fields.setdefault(name.strip(), value.strip())
        elif stripped.count(",") == _CSV_FIELDS - 1 and not fields:
            fields = _from_csv(stripped)
        else:
            scan.reject(line)
    reference_id, source = _reference(fields.get("Reference ID", ""))
    leap_status = fields.get("Leap status")
    tracking = Tracking(
        reference_id=reference_id,
        source=source,
        stratum=maybe_integer(fields.get("Stratum", "")),
        offset_s=_offset_s(fields.get("System time", "")),
        leap_status=leap_status,
        synced=_is_synced(reference_id, leap_status),
    )
    return scan.result(tracking, understood=bool(fields))


def _from_csv(line: str) -> dict[str, str]:
    """Convert CSV output to the human-readable fields. Its offset has the opposite sign: positive means slow."""
    reference_id, source, stratum, _reference_time, offset, *_statistics, leap_status = line.split(",")
    fields = {"Reference ID": f"{reference_id} ({source})", "Stratum": stratum, "Leap status": leap_status}
    if _DECIMAL.fullmatch(offset):
        direction = "fast" if offset.startswith("-") else "slow"
        fields["System time"] = f"{offset.lstrip('+-')} seconds {direction} of NTP time"
    return fields


def _reference(text: str) -> tuple[str | None, str | None]:
    """The reference ID and the source's name."""
    match = _REFERENCE.fullmatch(text)
    if match is None:
        return None, None
    reference_id = match.group(1).upper()
    if reference_id in _NO_SOURCE:
        return reference_id, None
    return reference_id, match.group(2) or None


def _offset_s(system_time: str) -> float | None:
    match = _SYSTEM_TIME.fullmatch(system_time)
    if match is None:
        return None
    seconds = float(match.group(1))
    is_behind = match.group(2) == "slow" and seconds > 0
    return -seconds if is_behind else seconds


def _is_synced(reference_id: str | None, leap_status: str | None) -> bool | None:
    if reference_id in _NO_SOURCE:
        return False
    if leap_status is None:
        return None
    if leap_status.lower().startswith("not sync"):
        return False
    return None if reference_id is None else True
