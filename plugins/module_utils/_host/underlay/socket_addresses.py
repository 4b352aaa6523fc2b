# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the listings of ss and netstat have in common, for listening sockets and for connections."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..parsing.numbers import maybe_integer

# netstat's title in any language.
TITLE = r"[^0-9:]{0,40}(?:[Ii]nternet|\u30a4\u30f3\u30bf\u30fc\u30cd\u30c3\u30c8)[^0-9:]{0,60}"
# The name and PID of each process in users:(("java",pid=1801,fd=5)).
USER = re.compile(r"\(\"([^\"]{0,64})\",(?:pid=)?([0-9]{1,10}),(?:fd=)?[0-9]{1,10}\)")
# The indented second line that ss -i and -e print.
DETAILS = re.compile(r"[ \t]+\S.*")
_MAPPED = "::ffff:"


class Endpoint(NamedTuple):
    """One end of a socket."""

    address: str
    link: str | None
    port: int | None  # None: any


def endpoint(text: str) -> Endpoint | None:
    """Read ``0.0.0.0:2181``, ``*:*``, ``:::6688``, ``[::ffff:10.0.0.1]:22`` or ``127.0.0.53%lo:53``; None for anything else."""
    host, colon, printed_port = text.rpartition(":")
    port = maybe_integer(printed_port)
    is_valid_port = printed_port == "*" if port is None else 0 <= port <= 65535
    if not colon or not is_valid_port:
        return None
    address, _percent, link = host.strip("[]").partition("%")
    # A dual-stack socket of Java shows IPv4 peers as mapped addresses.
    if address.lower().startswith(_MAPPED) and "." in address:
        address = address[len(_MAPPED) :]
    return Endpoint(address, link or None, port)
