# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read TCP connections as ss and netstat list them, with their owners.

0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",pid=1234,fd=45))     ss -tnp state established
ESTAB  0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",1234,45))     ss of iproute2 3.x
tcp    0      0 10.20.0.15:45212   10.20.0.12:2181   ESTABLISHED 1234/java             netstat -tnp
"""

from __future__ import annotations

import re
from typing import Any, Dict

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from ..underlay import listening

Connection = Dict[str, Any]

# ss -i prints the keys of TCP MD5 before its heading, without a blank.
_HEADER = re.compile(
    r"(?:\S{0,400}(?:State|Netid) +){0,2}Recv-Q +Send-Q +.*|Proto +Recv-Q.*|Active Internet connections.*|" + listening.TITLE
)
_NOTE = re.compile(r"\((?:Not all|No info|servers|only).*|will not be shown.*|you would have to be root.*")
_NETSTAT = re.compile(r"tcp6?\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)\s+([A-Z0-9_]+)(?:\s+(.*))?")
_SS = re.compile(r"(?:(?:tcp\s+)?([A-Z][A-Z0-9\-]+)\s+)?[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(.*))?")
_PROGRAM = re.compile(r"([0-9]{1,10})/(.*)")


_STATES = {"ESTAB": "established", "LISTEN": "listen", "SYN-SENT": "syn_sent", "SYN-RECV": "syn_recv"}


def parse(text: str) -> Parsed[list[Connection]]:
    """Data: [{local_address, local_port, peer_address, peer_port (None: any), state (established, listen, …), owners
    [{name, pid}]}]. Owners are empty unless the tool was run as root.
    """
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
        owners = _netstat_owners(program)
    elif ss := _SS.fullmatch(line):
        state, local_column, peer_column, users = ss.groups("")
        owners = [{"name": name, "pid": int(pid)} for name, pid in listening.USER.findall(users)]
    else:
        return None
    local = listening.endpoint(local_column)
    peer = listening.endpoint(peer_column)
    if local is None or peer is None:
        return None
    return {
        "local_address": local.address,
        "local_port": local.port,
        "peer_address": peer.address,
        "peer_port": peer.port,
        "state": _state(state),
        "owners": owners,
    }


def _netstat_owners(column: str) -> list[dict[str, Any]]:
    program = _PROGRAM.fullmatch(column.strip())
    if program is None:
        return []
    pid, name = program.groups()
    return [{"name": name, "pid": int(pid)}]


def _state(column: str) -> str:
    if not column:
        # ss leaves the column out when it was asked for one state, which here is always the same.
        return "established"
    return _STATES.get(column, column.lower().replace("-", "_"))
