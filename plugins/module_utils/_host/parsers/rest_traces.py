# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Trace requests in MidoNet's REST API (TraceRequest-v1, 5.x).

/traces
[{"id": "7b01…", "name": "ping", "deviceType": "PORT", "deviceId": "0df2…", "condition": {…}, "creationTimestampMs": 1451606400000,
  "limit": 9223372036854775807, "enabled": true, …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_str
from ._parsed import Parsed


class Trace(TypedDict):
    """One request."""

    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    device_kind: Annotated[str | None, "port, bridge or router."]
    device: Annotated[str | None, "UUID of the device."]
    created_s: Annotated[float | None, "When it was created, in seconds since 1970-01-01 UTC."]
    limit: Annotated[int | None, "Maximum packets to trace (count); null: no limit."]
    enabled: Annotated[bool | None, "It is enabled."]


_NO_LIMIT = 2**63 - 1


def parse(text: str) -> Parsed[list[Trace]]:
    """/traces, or one of them."""
    return _rest.read(text, _trace)


def _trace(record: _rest.Record) -> Trace | None:
    identity = get_str(record, "id")
    if identity is None or "enabled" not in record:
        return None
    created_ms = get_int(record, "creationTimestampMs")
    limit = get_int(record, "limit")
    return Trace(
        id=identity,
        name=get_str(record, "name"),
        device_kind=get_lower(record, "deviceType"),
        device=get_str(record, "deviceId"),
        created_s=None if created_ms is None else created_ms / 1000,
        limit=None if limit == _NO_LIMIT else limit,
        enabled=get_bool(record, "enabled"),
    )
