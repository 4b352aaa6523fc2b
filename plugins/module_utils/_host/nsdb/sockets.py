# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read TCP connections as ss and netstat list them, with their owners.

0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",pid=1234,fd=45))     ss -tnp state established
ESTAB  0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",1234,45))     ss of iproute2 3.x
tcp    0      0 10.20.0.15:45212   10.20.0.12:2181   ESTABLISHED 1234/java             netstat -tnp
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed
from ..underlay import listening


class Connection(TypedDict):
    peer_address: str
    peer_port: int | None  # None: any
    established: bool
    process: str | None  # the first owner, which the tools show only to root
    pid: int | None


# ss -i prints the keys of TCP MD5 before its heading, without a blank.
_HEADER = re.compile(
    r"(?:\S{0,400}(?:State|Netid) +){0,2}Recv-Q +Send-Q +.*|Proto +Recv-Q.*|Active Internet connections.*|" + listening.TITLE
)
_NOTE = re.compile(r"\((?:Not all|No info|servers|only).*|will not be shown.*|you would have to be root.*")
_NETSTAT = re.compile(r"tcp6?\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)\s+([A-Z0-9_]+)(?:\s+(.*))?")
_SS = re.compile(r"(?:(?:tcp\s+)?([A-Z][A-Z0-9\-]+)\s+)?[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(.*))?")
_PROGRAM = re.compile(r"([0-9]{1,10})/(.*)")
# ss leaves the state out when it was asked for only one.
_ESTABLISHED = ("ESTABLISHED", "ESTAB", "")


def parse(text: str) -> Parsed[list[Connection]]:
    """The connections in the tool's order."""
    scan = Scan(text)
    connections: list[Connection] = []
    has_heading = False
    for line, stripped in nonblank(text):
        if _HEADER.fullmatch(stripped):
            has_heading = True
            continue
        connection = _connection(stripped)
        # An unterminated line is only complete if it ends with an owner's closing bracket.
        if connection and (line.terminated or stripped.endswith("))")):
            connections.append(connection)
        elif not line.terminated:
            scan.truncated = True
        elif connections and listening.DETAILS.fullmatch(line.text):
            continue
        elif not _NOTE.fullmatch(stripped):
            scan.reject(line)
    return scan.result(connections, understood=bool(connections) or has_heading)


def _connection(line: str) -> Connection | None:
    if netstat := _NETSTAT.fullmatch(line):
        local_column, peer_column, state, program = netstat.groups("")
        owner = _PROGRAM.fullmatch(program)
        pid, process = owner.groups() if owner else (None, None)
    elif ss := _SS.fullmatch(line):
        state, local_column, peer_column, users = ss.groups("")
        owner = listening.USER.search(users)
        process, pid = owner.groups() if owner else (None, None)
    else:
        return None
    local = listening.endpoint(local_column)
    peer = listening.endpoint(peer_column)
    if local is None or peer is None:
        return None
    return Connection(
        peer_address=peer.address, peer_port=peer.port, established=state in _ESTABLISHED, process=process, pid=optional_int(pid)
    )
