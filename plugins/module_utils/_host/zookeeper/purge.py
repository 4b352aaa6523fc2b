# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work out whether autopurge.purgeInterval makes ZooKeeper delete its old snapshots and logs."""

from __future__ import annotations

import re
from typing import Literal

Purge = Literal["unset", "on", "off", "overflows", "overflows_after_upgrade"]

_UNITS_MS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
# This release added the units, and keeps the milliseconds in a signed integer of 32 bits.
_OVERFLOWS_SINCE = (3, 10)


def effect_of(interval: str | None, version: str | None) -> Purge | None:
    """Return the effect of an interval, or None if it is malformed. A server of unknown version counts as a new one."""
    if interval is None:
        return "unset"
    match = re.fullmatch(r"([+-]?[0-9]{1,10})(ms|[smhd])?", interval.lower())
    if match is None:
        return None
    interval_ms = int(match[1]) * _UNITS_MS[match[2] or "h"]
    if interval_ms <= 0:
        return "off"
    if 0 < interval_ms % 2**32 < 2**31:
        return "on"
    release = tuple(int(number) for number in re.findall(r"[0-9]{1,9}", version or ""))
    return "overflows_after_upgrade" if release and release < _OVERFLOWS_SINCE else "overflows"
