# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the listening sockets of the host and of its BGP namespaces from ss or netstat."""

from __future__ import annotations

import re
from typing import NamedTuple, Sequence, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, subsystem
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed

# The public patterns and split_endpoint() are also used to parse lists of established connections.
# netstat's title in any language.
NETSTAT_TITLE = r"[^0-9:]{0,40}(?:[Ii]nternet|\u30a4\u30f3\u30bf\u30fc\u30cd\u30c3\u30c8)[^0-9:]{0,60}"
# The name and PID of each process in users:(("java",pid=1801,fd=5)).
OWNING_PROCESS = re.compile(r"\(\"([^\"]{0,64})\",(?:pid=)?([0-9]{1,10}),(?:fd=)?[0-9]{1,10}\)")
# The indented second line that ss -i and -e print.
SS_DETAIL_LINE = re.compile(r"[ \t]+\S.*")
_IPV4_MAPPED_PREFIX = "::ffff:"


class Endpoint(NamedTuple):
    """One end of a socket."""

    address: str
    link: str | None
    port: int | None  # None: any


def split_endpoint(text: str) -> Endpoint | None:
    """Parse a socket address as ss or netstat prints it, or return None if it has no valid port.

    Examples are "0.0.0.0:2181", "*:*", ":::6688", "[::ffff:10.0.0.1]:22" and "127.0.0.53%lo:53".
    """
    host, colon, printed_port = text.rpartition(":")
    port = maybe_integer(printed_port)
    is_valid_port = printed_port == "*" if port is None else 0 <= port <= 65535
    if not colon or not is_valid_port:
        return None
    address, _percent, link = host.replace("[", "").replace("]", "").partition("%")
    # A dual-stack socket of Java shows IPv4 peers as mapped addresses.
    if address.lower().startswith(_IPV4_MAPPED_PREFIX) and "." in address:
        address = address[len(_IPV4_MAPPED_PREFIX) :]
    return Endpoint(address, link or None, port)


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
    rf"|{NETSTAT_TITLE}"
)
_SS_LISTENING = re.compile(r"(?:(tcp|udp|udpl|raw|sctp|dccp|mptcp)\s+)?(LISTEN|UNCONN)\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(\S.*))?")
_SS_CONNECTED = re.compile(
    r"(?:(?:tcp|udp|udpl|sctp|dccp|mptcp)\s+)?(?:ESTAB|SYN-SENT|SYN-RECV|FIN-WAIT-[12]|TIME-WAIT|CLOSE-WAIT|LAST-ACK|CLOSING|CLOSED|UNKNOWN)"
    r"\s+[0-9]+\s+[0-9]+\s+(\S+)\s+\S+(?:\s+\S.*)?"
)
# Non-network sockets, which netstat lists without -t and -u.
_UNIX = re.compile(r"Active UNIX domain sockets .*|Proto +RefCnt +Flags .*|unix +[0-9]+ +\[ .*")
# The state column is empty for UDP.
_NETSTAT = re.compile(r"(tcp|udp|udplite|raw)(6)?\s+[0-9]+\s+[0-9]+\s+(\S+)\s+(\S+)(?:\s+(\S.*))?")
_STATE = re.compile(r"[A-Z][A-Z0-9_]{2,11}")
_PROGRAM = re.compile(r"([0-9]{1,10})/(.{0,64})")
_LISTENING_STATES = {"LISTEN", "7"}


class _Row(NamedTuple):
    """One row of ss or netstat. `local` is the unparsed local address and port."""

    local: str
    is_listening: bool
    protocol: str = ""
    family: str | None = None
    owners: Sequence[Owner] = ()


def parse(text: str) -> Parsed[list[Socket]]:
    """Parse `ss -tulpn` (iproute2 3.x to 6.x) or `netstat -tulpen`, with or without headings.

    Example input:
        udp   UNCONN 0      0            0.0.0.0:6677      0.0.0.0:*    users:(("java",pid=1801,fd=5))
        tcp        0      0 0.0.0.0:2181            0.0.0.0:*               LISTEN      0          903393     1801/java

    Returns:
        The listening sockets in the order printed. Any connections in the output are left out.
    """
    scan = Scan(text)
    sockets: list[Socket] = []
    has_heading = False
    for line, stripped in nonblank(text):
        is_socket_row = stripped.startswith(("tcp ", "udp "))
        if not is_socket_row and _HEADING.fullmatch(stripped):
            has_heading = True
        elif not line.terminated or not _read_line(sockets, line):
            scan.reject(line)
    return scan.table_result(sockets, has_heading)


def _read_line(sockets: list[Socket], line: Line) -> bool:
    """Append the socket on a line to `sockets` if it is listening, and return whether the line was recognised.

    Connections, Unix sockets and the indented details below a socket are recognised but ignored.
    """
    stripped = line.text.strip()
    row = _parse_ss_row(stripped) or _parse_netstat_row(stripped)
    if row is not None and _add_socket(sockets, row):
        return True
    if sockets and SS_DETAIL_LINE.fullmatch(line.text):
        return True
    return _UNIX.fullmatch(stripped) is not None


def _parse_ss_row(line: str) -> _Row | None:
    """Parse a listening socket or a connection in the format of ss, or return None for any other line."""
    match = _SS_LISTENING.fullmatch(line)
    if match is None:
        connection = _SS_CONNECTED.fullmatch(line)
        return _Row(local=connection.group(1), is_listening=False) if connection else None
    protocol, state, local, _peer, users = match.groups("")
    if not protocol:
        # With only -t or -u there is no protocol column, but only TCP has the LISTEN state.
        protocol = "tcp" if state == "LISTEN" else "udp"
    owners = [Owner(name=name, pid=int(pid)) for name, pid in OWNING_PROCESS.findall(users)]
    return _Row(local, is_listening=True, protocol=protocol, owners=owners)


def _parse_netstat_row(line: str) -> _Row | None:
    """Parse a listening socket or a connection in the format of netstat, or return None for any other line.

    The columns after the peer vary: they may start with a state, which UDP sockets can lack, and end with "PID/program".
    """
    match = _NETSTAT.fullmatch(line)
    if match is None:
        return None
    protocol, ipv6_suffix, local, peer, rest = match.groups("")
    state = rest.split()[0] if rest else ""
    has_connection_state = _STATE.fullmatch(state) and state not in _LISTENING_STATES
    is_connected_udp = protocol == "udp" and not peer.endswith(":*")
    if has_connection_state or is_connected_udp:
        return _Row(local, is_listening=False)
    owners = []
    if program := _PROGRAM.search(rest):
        pid, name = program.groups()
        owners.append(Owner(name=name.strip() or None, pid=int(pid)))
    return _Row(local, is_listening=True, protocol=protocol, family="inet6" if ipv6_suffix else "inet", owners=owners)


def _add_socket(sockets: list[Socket], row: _Row) -> bool:
    """Append a row's socket to `sockets` if it is listening, and return whether the row has a local address and port."""
    local = split_endpoint(row.local)
    printed_address = row.local.rpartition(":")[0]
    if local is None or local.port is None or not printed_address:
        return False
    if row.is_listening:
        family = row.family or _family(local.address)
        sockets.append(
            Socket(protocol=row.protocol, family=family, address=local.address, port=local.port, link=local.link, owners=list(row.owners))
        )
    return True


def _family(address: str) -> str | None:
    """Return "inet" or "inet6" for a socket's address, or None for "*", which may be either."""
    if address == "*":
        return None
    return "inet6" if ":" in address else "inet"


class NamespaceSocket(Socket):
    """A listening socket and its network namespace."""

    namespace: Annotated[str | None, "Its BGP namespace; null for the host's own namespace."]


_COMMAND = "underlay.sockets"


@subsystem("sockets", [_COMMAND])
def build(evidence: Evidence) -> list[NamespaceSocket]:
    """List the listening sockets of the host and of its BGP namespaces.

    The output has one section per namespace. The unnamed section is the host's own namespace.

    Raises:
        Missing: No namespace has usable output.
    """
    listings = evidence.sections(_COMMAND)
    evidence.note_error_line(_COMMAND)
    sockets: list[NamespaceSocket] = []
    has_output = False
    for namespace, listing in listings.items():
        if not listing.text.strip():
            evidence.note_gap(f"{_COMMAND}: no output for {namespace}", _COMMAND)
            continue
        listeners = evidence.parse_section(_COMMAND, listing, parse)
        if listeners is not None:
            has_output = True
            sockets.extend(NamespaceSocket(namespace=namespace or None, **listener) for listener in listeners)
    if not has_output:
        raise Missing(f"{_COMMAND}: neither ss nor netstat gave any output", _COMMAND)
    return sockets
