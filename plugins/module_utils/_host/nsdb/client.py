# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How a client of the network state database reaches its servers."""

from __future__ import annotations

import re
from typing import Literal, Mapping, TypedDict

from ..agent import midolman_conf
from ..agent.files import log_ages
from ..annotated import Annotated
from ..evidence import Evidence, age_s, is_path, subsystem
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed
from ..parsing.sections import Section, sections
from ..services import daemons, log_summary, log_times, logs, shell_variables
from ..underlay import listening

SessionEvent = Literal["connected", "disconnected", "expired"]


class Session(TypedDict):
    server: Annotated[str, "The server's end as address:port."]
    process: Annotated[str | None, "Name of the program that holds the connection; null if not reported."]
    pid: Annotated[int | None, "Its PID."]


class Events(TypedDict):
    """NSDB session events from the event logs; null if there is no event log."""

    disconnects_last_hour: Annotated[int | None, "Sessions interrupted in the last hour (count)."]
    expirations_last_hour: Annotated[int | None, "Sessions that expired in the last hour (count). Expiry makes the agent exit."]
    last: Annotated[SessionEvent | None, "The latest event."]
    last_age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]


class RemoteProbe(TypedDict):
    target: Annotated[str, "The server as service@address:port."]
    served: Annotated[bool, "Its reply shows that it serves clients."]


class Nsdb(TypedDict):
    """Connectivity to NSDB."""

    zookeeper_sessions: Annotated[int | None, "Established connections from this host to ZooKeeper servers (count)."]
    sessions: Annotated[list[Session] | None, "Established ZooKeeper connections."]
    event_log: Annotated[bool | None, "The agent, or the API server, keeps an event log."]
    zookeeper: Annotated[
        list[daemons.Connection] | None,
        "The result of connecting to each configured ZooKeeper server; null without a second round.",
    ]
    cassandra: Annotated[
        list[daemons.Connection] | None,
        "The result of connecting to each configured Cassandra server; null without a second round.",
    ]
    remote_probes: Annotated[
        list[RemoteProbe] | None, "Requests to servers that did not respond on their own hosts; null if none was sent."
    ]
    events: Events | None


_SESSIONS = "nsdb.sessions"
_ZOOKEEPER_CONNECT = "nsdb.zookeeper_connect"
_CASSANDRA_CONNECT = "nsdb.cassandra_connect"
_REMOTE_PROBES = "nsdb.remote_probes"
_LOGS = ("agent.log", "api.log")

_ZOOKEEPER_PORT = 2181
# By the first word of the message.
_EVENTS: dict[str, SessionEvent] = {"CONNECT": "connected", "DISCONNECT": "disconnected", "CONN_EXPIRE": "expired"}


@subsystem("nsdb", [_SESSIONS, _ZOOKEEPER_CONNECT, _CASSANDRA_CONNECT, _REMOTE_PROBES, *_LOGS], groups=["compute", "gateway", "api"])
def build(evidence: Evidence) -> Nsdb:
    """The host's open sessions, its attempts to connect, and the session events that it has logged."""
    sessions = _sessions(evidence)
    zookeeper = daemons.read_connections(evidence, _ZOOKEEPER_CONNECT)
    cassandra = daemons.read_connections(evidence, _CASSANDRA_CONNECT)
    logs_by_command = _read_logs(evidence)
    nsdb = Nsdb(
        zookeeper_sessions=None if sessions is None else len(sessions),
        sessions=sessions,
        zookeeper=zookeeper,
        cassandra=cassandra,
        remote_probes=_remote_probes(evidence),
        event_log=_keeps_event_log(evidence, logs_by_command),
        events=_events(evidence, logs_by_command),
    )
    evidence.require_any(nsdb, "no data on NSDB connections was collected", besides="event_log")
    return nsdb


def _remote_probes(evidence: Evidence) -> list[RemoteProbe] | None:
    if not evidence.was_collected(_REMOTE_PROBES, round_number=2):
        return None
    results = re.findall(r"^(\S+) (served|failed)$", evidence.stdout(_REMOTE_PROBES, round_number=2), re.MULTILINE)
    return [RemoteProbe(target=target, served=result == "served") for target, result in results]


def _sessions(evidence: Evidence) -> list[Session] | None:
    connections = evidence.read_optional(_SESSIONS, parse_sockets)
    if not connections and evidence.error_line(_SESSIONS):
        # The command always exits with 0, because having no connections is valid. Any error is about the tool.
        evidence.note_error_line(_SESSIONS)
        return None
    if connections is None:
        return None
    ports = _zookeeper_ports(evidence.stdout("agent.config"))
    return [_session(connection) for connection in connections if connection["established"] and connection["peer_port"] in ports]


def _session(connection: Connection) -> Session:
    address = connection["peer_address"]
    if ":" in address:
        address = f"[{address}]"
    return Session(server=f"{address}:{connection['peer_port']}", process=connection["process"], pid=connection["pid"])


def _zookeeper_ports(config_files: str) -> set[int]:
    """The ports of the configured servers, or the default port if the configuration is unknown."""
    ports: set[int] = set()
    for file in sections(config_files, is_name=is_path):
        servers = _zookeeper_hosts(file)
        if not servers:
            continue
        for server in midolman_conf.servers(servers, _ZOOKEEPER_PORT):
            port = server.rsplit(":", 1)[-1]
            if port.isdigit() and len(port) < 6:
                ports.add(int(port))
    return ports or {_ZOOKEEPER_PORT}


def _zookeeper_hosts(file: Section) -> str | None:
    if file.name.endswith("-env.sh"):
        return shell_variables.parse(file.text).data.get("MIDO_ZOOKEEPER_HOSTS")
    return midolman_conf.parse(file.text).data.get("zookeeper.zookeeper_hosts")


def _read_logs(evidence: Evidence) -> dict[str, logs.Log]:
    """The logs of the agent and the API that could be read, by command ID."""
    logs_by_command = {}
    for command_id in _LOGS:
        log = evidence.read_if_present(command_id, logs.parse)
        if log is not None:
            logs_by_command[command_id] = log_times.correct(log, log_ages(evidence))
    return logs_by_command


def _keeps_event_log(evidence: Evidence, logs_by_command: Mapping[str, logs.Log]) -> bool | None:
    if not logs_by_command:
        return None
    if any(map(log_summary.has_event_log, logs_by_command.values())):
        return True
    saw_every_file = all(log_summary.saw_every_file(evidence, command_id) for command_id in logs_by_command)
    return False if saw_every_file else None


def _events(evidence: Evidence, logs_by_command: Mapping[str, logs.Log]) -> Events | None:
    """Session events from the agent's and the API's event logs; None without an event log."""
    event_logs = {command_id: log for command_id, log in logs_by_command.items() if log_summary.has_event_log(log)}
    if not event_logs:
        return None
    if any(log_summary.lacks_end(evidence, command_id) for command_id in event_logs):
        return Events(disconnects_last_hour=None, expirations_last_hour=None, last=None, last_age_s=None)
    now = None
    records: list[logs.Record] = []
    for log in event_logs.values():
        if now is None:
            now = log["now_s"]
        records += filter(_is_about_nsdb, log["records"])
    last = records[-1] if records else None
    return Events(
        disconnects_last_hour=_count_last_hour(records, "disconnected", now),
        expirations_last_hour=_count_last_hour(records, "expired", now),
        last=_event(last) if last else None,
        last_age_s=age_s(last["time_s"], now) if last else None,
    )


def _is_about_nsdb(record: logs.Record) -> bool:
    return (record["logger"] or "").endswith(".Nsdb")


def _event(record: logs.Record) -> SessionEvent | None:
    return _EVENTS.get(record["message"].split(" ", 1)[0])


def _count_last_hour(records: list[logs.Record], event: SessionEvent, now: int | None) -> int | None:
    if now is None:
        return None
    return sum(log_summary.is_in_last_hour(record["time_s"], now) for record in records if _event(record) == event)


# TCP connections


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


def parse_sockets(text: str) -> Parsed[list[Connection]]:
    """TCP connections as ss and netstat list them, with their owners.

    0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",pid=1234,fd=45))     ss -tnp state established
    ESTAB  0      0      10.20.0.15:45212   10.20.0.12:2181   users:(("java",1234,45))     ss of iproute2 3.x
    tcp    0      0 10.20.0.15:45212   10.20.0.12:2181   ESTABLISHED 1234/java             netstat -tnp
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
