# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Listening sockets from `ss -tulpn` (iproute2 3.x to 6.x) or `netstat -tulpen`, with or without headings.

udp   UNCONN 0      0            0.0.0.0:6677      0.0.0.0:*    users:(("java",pid=1801,fd=5))
tcp        0      0 0.0.0.0:2181            0.0.0.0:*               LISTEN      0          903393     1801/java
"""

from __future__ import annotations

import re
from typing import NamedTuple, Sequence, TypedDict

from ..annotated import Annotated
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.parsed import Parsed
from . import socket_addresses


class Owner(TypedDict):
    """A process that holds the socket."""

    name: Annotated[str | None, "The process's name."]
    pid: Annotated[int, "PID."]


class Socket(TypedDict):
    """One socket. `owners` is empty for kernel sockets (VXLAN), and when the tool was not run as root."""

    protocol: Annotated[str, "tcp or udp."]
    family: Annotated[str | None, "inet or inet6; null for both."]
    address: Annotated[str, "The address that it is bound to; * for all."]
    port: Annotated[int, "The port."]
    link: Annotated[str | None, "The interface that it is bound to; null for any."]
    owners: Annotated[list[Owner], "Owning processes; empty for kernel sockets (VXLAN) or without root."]


_HEADING = re.compile(
    r"(?:Netid +|State +)+Recv-Q.*|Proto +Recv-Q.*|Active Internet connections.*|\((?:Not all|No info|servers|only).*|will not be shown.*"
    rf"|{socket_addresses.TITLE}"
)
_SS = re.compile(r"(?:(tcp|udp|udpl|raw|sctp|dccp|mptcp)\s+)?(LISTEN|UNCONN)\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(\S.*))?")
# The state column is empty for UDP.
_CONNECTED = re.compile(
    r"(?:(?:tcp|udp|udpl|sctp|dccp|mptcp)\s+)?(?:ESTAB|SYN-SENT|SYN-RECV|FIN-WAIT-[12]|TIME-WAIT|CLOSE-WAIT|LAST-ACK|CLOSING|CLOSED|UNKNOWN)"
    r"\s+[0-9]+\s+[0-9]+\s+(\S+)\s+\S+(?:\s+\S.*)?"
)
# Non-network sockets, which netstat lists without -t and -u.
_UNIX = re.compile(r"Active UNIX domain sockets .*|Proto +RefCnt +Flags .*|unix +[0-9]+ +\[ .*")
_NETSTAT = re.compile(r"(tcp|udp|udplite|raw)(6)?\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(\S.*))?")
_STATE = re.compile(r"[A-Z][A-Z0-9_]{2,11}")
_PROGRAM = re.compile(r"([0-9]{1,10})/(.{0,64})")
_SERVER_STATES = {"LISTEN", "7"}


class _Row(NamedTuple):
    """A socket's line, from either tool."""

    local: str
    is_listening: bool
    protocol: str = ""
    family: str | None = None
    owners: Sequence[Owner] = ()


def parse(text: str) -> Parsed[list[Socket]]:
    """The sockets in the tool's order. Connections that are listed too are left out."""
    scan = Scan(text)
    sockets: list[Socket] = []
    has_heading = False
    for line, stripped in nonblank(text):
        if not stripped.startswith(("tcp ", "udp ")) and _HEADING.fullmatch(stripped):
            has_heading = True
        elif not line.terminated or not _read_line(sockets, line):
            scan.reject(line)
    return scan.table_result(sockets, has_heading)


def _read_line(sockets: list[Socket], line: Line) -> bool:
    """Add the socket on a line if it is listening. Returns False if the line is not recognised."""
    stripped = line.text.strip()
    row = _ss_row(stripped) or _netstat_row(stripped)
    if row is not None and _add_socket(sockets, row):
        return True
    is_detail = sockets and socket_addresses.DETAILS.fullmatch(line.text)
    return bool(is_detail or _UNIX.fullmatch(stripped))


def _ss_row(line: str) -> _Row | None:
    match = _SS.fullmatch(line)
    if match is None:
        connection = _CONNECTED.fullmatch(line)
        return _Row(connection.group(1), is_listening=False) if connection else None
    protocol, state, local, _peer, users = match.groups("")
    if not protocol:
        # With only -t or -u there is no protocol column, but only TCP has the LISTEN state.
        protocol = "tcp" if state == "LISTEN" else "udp"
    owners = [Owner(name=name, pid=int(pid)) for name, pid in socket_addresses.USER.findall(users)]
    return _Row(local, is_listening=True, protocol=protocol, owners=owners)


def _netstat_row(line: str) -> _Row | None:
    match = _NETSTAT.fullmatch(line)
    if match is None:
        return None
    protocol, ipv6_suffix, local, peer, rest = match.groups("")
    state = rest.split()[0] if rest else ""
    has_connection_state = _STATE.fullmatch(state) and state not in _SERVER_STATES
    is_connected_udp = protocol == "udp" and not peer.endswith(":*")
    if has_connection_state or is_connected_udp:
        return _Row(local, is_listening=False)
    owners = []
    if program := _PROGRAM.search(rest):
        pid, name = program.groups()
        owners.append(Owner(name=name.strip() or None, pid=int(pid)))
    return _Row(local, is_listening=True, protocol=protocol, family="inet6" if ipv6_suffix else "inet", owners=owners)


def _add_socket(sockets: list[Socket], row: _Row) -> bool:
    """Add a row's socket if it is listening. Returns False if it lacks an address or a port."""
    local = socket_addresses.endpoint(row.local)
    if local is None or local.port is None or not row.local.rpartition(":")[0]:
        return False
    if row.is_listening:
        family = row.family or _family(local.address)
        sockets.append(
            Socket(protocol=row.protocol, family=family, address=local.address, port=local.port, link=local.link, owners=list(row.owners))
        )
    return True


def _family(address: str) -> str | None:
    if address == "*":
        return None
    return "inet6" if ":" in address else "inet"
