# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read nodetool info of Cassandra 2.x to 5.x.

ID                     : ec039750-5126-4496-ab64-2023a8d43774
Gossip active          : true
Native Transport active: true
Load                   : 91.22 KiB
Uptime (seconds)       : 767
Heap Memory (MB)       : 116.59 / 247.50
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from .nodetool import ERROR, decimal, is_noise, size


class Info(TypedDict):
    """Fields that this version does not print are None."""

    id: str | None
    gossip: bool | None
    native_transport: bool | None
    thrift: bool | None  # up to 3.x
    load_bytes: int | None
    uptime_s: int | None
    heap_used_bytes: int | None
    heap_max_bytes: int | None
    datacenter: str | None
    rack: str | None
    exceptions: int | None


_LINE = re.compile(r"([A-Z][A-Za-z0-9 ()]{0,40}?) *: ?(.*)")
_BOOLEANS = {"true": True, "false": False}
_MEGABYTE = 1024**2


def parse(text: str) -> Parsed[Info]:
    """An unterminated last line may be truncated, so it is dropped."""
    scan = Scan(text)
    fields: dict[str, str] = {}
    for line, stripped in nonblank(text):
        if is_noise(stripped):
            continue
        if not line.terminated:
            scan.truncated = True
        elif ERROR.match(stripped):
            scan.note_error(stripped)
        elif field := _LINE.fullmatch(stripped):
            name, value = field.groups()
            fields[name] = value.strip()
        else:
            scan.reject(line)
    understood = not fields.keys().isdisjoint(("ID", "Token", "Gossip active"))
    if scan.error and not understood:
        scan.unread.clear()
    return scan.result(_info(fields), understood, incomplete="Exceptions" not in fields)


def _info(fields: dict[str, str]) -> Info:
    heap_used_bytes, heap_max_bytes = _heap_bytes(fields.get("Heap Memory (MB)", ""))
    return Info(
        id=fields.get("ID"),
        gossip=_BOOLEANS.get(fields.get("Gossip active", "")),
        native_transport=_BOOLEANS.get(fields.get("Native Transport active", "")),
        thrift=_BOOLEANS.get(fields.get("Thrift active", "")),
        load_bytes=size(fields.get("Load", "")),
        uptime_s=maybe_integer(fields.get("Uptime (seconds)", "")),
        heap_used_bytes=heap_used_bytes,
        heap_max_bytes=heap_max_bytes,
        datacenter=fields.get("Data Center"),
        rack=fields.get("Rack"),
        exceptions=maybe_integer(fields.get("Exceptions", "")),
    )


def _heap_bytes(text: str) -> tuple[int | None, int | None]:
    """The used and the maximum size, from "116.59 / 247.50"."""
    if text.count("/") != 1:
        return None, None
    used, maximum = text.split("/")
    return _from_megabytes(used), _from_megabytes(maximum)


def _from_megabytes(text: str) -> int | None:
    megabytes = decimal(text)
    return None if megabytes is None else round(megabytes * _MEGABYTE)
