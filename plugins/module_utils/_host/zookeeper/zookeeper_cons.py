# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ZooKeeper's answer to cons: its clients and their request statistics.

/172.16.1.31:39684[1](queued=0,recved=88,sent=88,sid=0x100003eacc30000,lop=PING,est=1795362663500,to=30000,…,lresp=4875416,llat=4,minlat=0,avglat=6,maxlat=306)
/127.0.0.1:36124[0](queued=0,recved=1,sent=0)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from .zookeeper import ERROR, refusal


class Connection(TypedDict):
    """A client. Connections without a session, such as four-letter commands, only have packet counts."""

    address: str
    port: int
    queued: int | None
    received: int | None  # packets
    sent: int | None
    session: str | None  # hexadecimal; None: no session
    session_timeout_ms: int | None
    established_ms: int | None  # since the epoch
    last_operation: str | None
    latency_avg_ms: int | None
    latency_max_ms: int | None


class Clients(TypedDict):
    """`serving` and `allowed` have the same meaning as in zookeeper.py."""

    serving: bool | None
    allowed: bool | None
    connections: list[Connection]


_CLIENT = re.compile(r"\s?/?(\S{0,80}?):([0-9]{1,5})\[[0-9a-f]{1,9}\]\(([^()]{0,600})\)")


def parse(text: str) -> Parsed[Clients]:
    """Every connection in the order of the answer."""
    serving, allowed = refusal(text)
    clients = Clients(serving=serving, allowed=allowed, connections=[])
    scan = Scan(text)
    if allowed is not None:
        return scan.result(clients, understood=True)
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if client := _CLIENT.fullmatch(line.text.rstrip()):
            address, port, statistics = client.groups()
            clients["connections"].append(_connection(address, int(port), statistics))
            clients["serving"] = clients["allowed"] = True
        elif ERROR.match(line.text):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(clients, understood=bool(clients["connections"]))


def _connection(address: str, port: int, statistics: str) -> Connection:
    fields: dict[str, str] = {}
    for pair in statistics.split(","):
        name, equals, value = pair.partition("=")
        if equals:
            fields[name] = value

    def number(name: str) -> int | None:
        return maybe_integer(fields.get(name, ""))

    return Connection(
        address=address.strip("[]"),
        port=port,
        queued=number("queued"),
        received=number("recved"),
        sent=number("sent"),
        session=fields.get("sid"),
        session_timeout_ms=number("to"),
        established_ms=number("est"),
        last_operation=fields.get("lop"),
        latency_avg_ms=number("avglat"),
        latency_max_ms=number("maxlat"),
    )
