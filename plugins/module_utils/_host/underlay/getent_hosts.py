# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`getent hosts NAME …` and `getent ahosts NAME`: what a name resolves to here.

10.0.0.11       zk1.example.com zk1
127.0.0.1       STREAM localhost
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Entry(TypedDict):
    """One address with its names, the canonical one first."""

    address: str
    names: list[str]


_ADDRESS = re.compile(r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,41}(?:%\S{1,16})?")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
_SOCKET_TYPES = ("STREAM", "DGRAM", "RAW")


def parse(text: str) -> Parsed[list[Entry]]:
    """The entries in the tool's order. A name that does not resolve prints nothing (and gives exit code 2)."""
    scan = Scan(text)
    entries: list[Entry] = []
    for line, stripped in scan.complete_lines():
        address, *names = stripped.split()
        if not names or not _ADDRESS.fullmatch(address) or not all(map(_NAME.fullmatch, names)):
            scan.reject(line)
        elif names[0] not in _SOCKET_TYPES:
            entries.append(Entry(address=address, names=names))
        elif names[0] == "STREAM":  # ahosts repeats each address for every socket type
            entries.append(Entry(address=address, names=names[1:]))
    return scan.result(entries, understood=bool(entries))
