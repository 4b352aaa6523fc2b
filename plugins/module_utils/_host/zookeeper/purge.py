# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work out whether autopurge.purgeInterval makes ZooKeeper delete its old snapshots and logs."""

from __future__ import annotations

import re
from typing import Literal

Purge = Literal["unset", "on", "off", "overflows", "overflows_after_upgrade"]

_UNITS_MS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
# This release added the units, and stores the interval as milliseconds in a signed 32-bit integer.
_OVERFLOWS_SINCE = (3, 10)


def effect_of(interval: str | None, version: str | None) -> Purge | None:
    """Return the effect that a value of autopurge.purgeInterval has on a ZooKeeper server.

    Args:
        interval: The setting, such as "12" (hours) or "30m"; None if it is not set.
        version: The server's version. An unknown version is treated as 3.10 or newer.

    Returns:
        "unset", "on" or "off"; "overflows" if the server's 32-bit integer wraps to zero or less; "overflows_after_upgrade" if that will
        happen once the server runs 3.10; or None if the value is malformed.
    """
    if interval is None:
        return "unset"
    match = re.fullmatch(r"([+-]?[0-9]{1,10})(ms|[smhd])?", interval.lower())
    if match is None:
        return None
    amount, unit = match.groups()
    interval_ms = int(amount) * _UNITS_MS[unit or "h"]
    if interval_ms <= 0:
        return "off"
    is_positive_as_int32 = 0 < interval_ms % 2**32 < 2**31
    if is_positive_as_int32:
        return "on"
    release = tuple(int(number) for number in re.findall(r"[0-9]{1,9}", version or ""))
    return "overflows_after_upgrade" if release and release < _OVERFLOWS_SINCE else "overflows"
