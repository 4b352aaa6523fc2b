# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about a host's connections to the network state database (NSDB): ZooKeeper and Cassandra."""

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
    """An established TCP connection to a ZooKeeper server."""

    server: Annotated[str, "The server's end as address:port."]
    process: Annotated[str | None, "Name of the program that holds the connection; null if not reported."]
    pid: Annotated[int | None, "Its PID."]
    unacknowledged_bytes: Annotated[int, "Bytes that the client has written and the server has not acknowledged (Send-Q)."]


class Events(TypedDict):
    """NSDB session events from the event logs; null if there is no event log."""

    disconnects_last_hour: Annotated[int | None, "Sessions interrupted in the last hour (count)."]
    expirations_last_hour: Annotated[int | None, "Sessions that expired in the last hour (count). Expiry makes the agent exit."]
    last: Annotated[SessionEvent | None, "The latest event."]
    last_age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]


class RemoteProbe(TypedDict):
    """The result of a request from this host to a server on another host."""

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
    recent_disconnects: Annotated[int | None, "Times that the agent's own log shows its connection break in the last 30 s; null for none."]


_SESSIONS = "nsdb.sessions"
_ZOOKEEPER_CONNECT = "nsdb.zookeeper_connect"
_CASSANDRA_CONNECT = "nsdb.cassandra_connect"
_REMOTE_PROBES = "nsdb.remote_probes"
_LOG_COMMANDS = ("agent.log", "api.log")

_ZOOKEEPER_PORT = 2181
_SUSPENDED = "Backend connection is suspended"  # 5.x logs this once for each connection that breaks
_RECENT_S = 30
# Session events by the first word of their log message.
_EVENTS: dict[str, SessionEvent] = {"CONNECT": "connected", "DISCONNECT": "disconnected", "CONN_EXPIRE": "expired"}


@subsystem(
    "nsdb", [_SESSIONS, _ZOOKEEPER_CONNECT, _CASSANDRA_CONNECT, _REMOTE_PROBES, *_LOG_COMMANDS], groups=["compute", "gateway", "api"]
)
def build(evidence: Evidence) -> Nsdb:
    """Build the host's NSDB facts: open ZooKeeper sessions, results of connection tests, and logged session events.

    Raises:
        Missing: No data on NSDB connections was collected.
    """
    sessions = _read_sessions(evidence)
    zookeeper = daemons.read_connections(evidence, _ZOOKEEPER_CONNECT)
    cassandra = daemons.read_connections(evidence, _CASSANDRA_CONNECT)
    logs_by_command = _read_logs(evidence)
    nsdb = Nsdb(
        zookeeper_sessions=None if sessions is None else len(sessions),
        sessions=sessions,
        zookeeper=zookeeper,
        cassandra=cassandra,
        remote_probes=_read_remote_probes(evidence),
        event_log=_keeps_event_log(evidence, logs_by_command),
        events=_summarise_events(evidence, logs_by_command),
        recent_disconnects=_count_recent_disconnects(logs_by_command.get("agent.log")),
    )
    evidence.require_any(nsdb, "no data on NSDB connections was collected", ignored_field="event_log")
    return nsdb


def _read_remote_probes(evidence: Evidence) -> list[RemoteProbe] | None:
    """Return whether each server that this host probed is serving clients, or None if it probed none.

    A server that does not respond on its own host is probed from other hosts in the second collection round.
    """
    if not evidence.was_collected(_REMOTE_PROBES, round_number=2):
        return None
    results = re.findall(r"^(\S+) (served|failed)$", evidence.stdout(_REMOTE_PROBES, round_number=2), re.MULTILINE)
    return [RemoteProbe(target=target, served=result == "served") for target, result in results]


def _read_sessions(evidence: Evidence) -> list[Session] | None:
    """Return the host's established TCP connections to ZooKeeper ports, or None if the sockets could not be listed."""
    connections = evidence.read_optional(_SESSIONS, parse_sockets)
    if not connections and evidence.error_line(_SESSIONS):
        # The command always exits with 0, because having no connections is valid. An error message means that ss or netstat failed.
        evidence.note_error_line(_SESSIONS)
        return None
    if connections is None:
        return None
    ports = _zookeeper_ports(evidence.stdout("agent.config"))
    return [_to_session(connection) for connection in connections if connection["established"] and connection["peer_port"] in ports]


def _to_session(connection: Connection) -> Session:
    """Convert a TCP connection to a ZooKeeper session, with the server as "address:port" and an IPv6 address in brackets."""
    address = connection["peer_address"]
    if ":" in address:
        address = f"[{address}]"
    return Session(
        server=f"{address}:{connection['peer_port']}",
        process=connection["process"],
        pid=connection["pid"],
        unacknowledged_bytes=connection["unacknowledged_bytes"],
    )


def _zookeeper_ports(config_files: str) -> set[int]:
    """Return the ports of the ZooKeeper servers in the agent's configuration, or the default port if none is found.

    `config_files` is the text of the configuration files, with one section for each path.
    """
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
    """Return the raw list of ZooKeeper servers from an agent's environment script or configuration file, or None if it is not set."""
    if file.name.endswith("-env.sh"):
        return shell_variables.parse(file.text).data.get("MIDO_ZOOKEEPER_HOSTS")
    return midolman_conf.parse(file.text).data.get("zookeeper.zookeeper_hosts")


def _read_logs(evidence: Evidence) -> dict[str, logs.Log]:
    """Return the agent's and the API server's parsed logs by command ID, with corrected timestamps; omit unreadable logs."""
    logs_by_command = {}
    for command_id in _LOG_COMMANDS:
        log = evidence.read_if_present(command_id, logs.parse)
        if log is not None:
            logs_by_command[command_id] = log_times.correct(log, log_ages(evidence))
    return logs_by_command


def _keeps_event_log(evidence: Evidence, logs_by_command: Mapping[str, logs.Log]) -> bool | None:
    """Return whether the agent or the API server writes an event log, or None if that is unknown.

    The absence of an event log is certain only if all log files were seen.
    """
    if not logs_by_command:
        return None
    if any(map(log_summary.has_event_log, logs_by_command.values())):
        return True
    saw_every_file = all(log_summary.saw_every_file(evidence, command_id) for command_id in logs_by_command)
    return False if saw_every_file else None


def _summarise_events(evidence: Evidence, logs_by_command: Mapping[str, logs.Log]) -> Events | None:
    """Summarise the ZooKeeper session events in the agent's and the API server's event logs.

    Returns:
        None if there is no event log. If the end of a log was cut off, the newest events are missing, so all fields are None.
    """
    event_logs = {command_id: log for command_id, log in logs_by_command.items() if log_summary.has_event_log(log)}
    if not event_logs:
        return None
    if any(log_summary.lacks_end(evidence, command_id) for command_id in event_logs):
        return Events(disconnects_last_hour=None, expirations_last_hour=None, last=None, last_age_s=None)
    now_s = None
    records: list[logs.Record] = []
    for log in event_logs.values():
        if now_s is None:
            now_s = log["now_s"]
        records += filter(_is_about_nsdb, log["records"])
    last_record = log_summary.oldest_first(records)[-1] if records else None
    return Events(
        disconnects_last_hour=_count_last_hour(records, "disconnected", now_s),
        expirations_last_hour=_count_last_hour(records, "expired", now_s),
        last=_session_event(last_record) if last_record else None,
        last_age_s=age_s(last_record["time_s"], now_s) if last_record else None,
    )


def _count_recent_disconnects(log: logs.Log | None) -> int | None:
    """Count the recent breaks of the agent's connection, or return None if its log shows none."""
    if log is None or log["now_s"] is None:
        return None
    breaks = (record for record in log["records"] if record["message"].startswith(_SUSPENDED) and "minions" not in (record["file"] or ""))
    return sum(log["now_s"] - (record["time_s"] or 0) <= _RECENT_S for record in breaks) or None


def _is_about_nsdb(record: logs.Record) -> bool:
    """Return whether a log record comes from MidoNet's logger for NSDB session events."""
    return (record["logger"] or "").endswith(".Nsdb")


def _session_event(record: logs.Record) -> SessionEvent | None:
    """Return the session event that the first word of a log message names, such as "CONN_EXPIRE", or None if it names none."""
    return _EVENTS.get(record["message"].split(" ", 1)[0])


def _count_last_hour(records: list[logs.Record], event: SessionEvent, now_s: int | None) -> int | None:
    """Count the log records of one kind of session event in the hour before `now_s`, or return None if the host's time is unknown."""
    if now_s is None:
        return None
    return sum(log_summary.is_in_last_hour(record["time_s"], now_s) for record in records if _session_event(record) == event)


# TCP connections


class Connection(TypedDict):
    """A TCP connection as listed by ss or netstat."""

    peer_address: str
    peer_port: int | None  # None for a wildcard port
    established: bool
    unacknowledged_bytes: int
    process: str | None  # the first owner, which the tools show only to root
    pid: int | None


# ss -i prints TCP MD5 keys directly before its heading, without a space.
_HEADER = re.compile(
    r"(?:\S{0,400}(?:State|Netid) +){0,2}Recv-Q +Send-Q +.*|Proto +Recv-Q.*|Active Internet connections.*|" + listening.NETSTAT_TITLE
)
_NETSTAT_NOTICE = re.compile(r"\((?:Not all|No info|servers|only).*|will not be shown.*|you would have to be root.*")
_NETSTAT = re.compile(r"tcp6?\s+[0-9]+\s+([0-9]{1,20})\s+(\S+)\s+(\S+)\s+([A-Z0-9_]+)(?:\s+(.*))?")
_SS = re.compile(r"(?:(?:tcp\s+)?([A-Z][A-Z0-9\-]+)\s+)?[0-9]+\s+([0-9]{1,20})\s+(\S+)\s+(\S+)(?:\s+(.*))?")
_PROGRAM = re.compile(r"([0-9]{1,10})/(.*)")
# ss omits the state column when it filters on a single state.
_ESTABLISHED = ("ESTABLISHED", "ESTAB", "")


def parse_sockets(text: str) -> Parsed[list[Connection]]:
    """Parse the output of ss or netstat into TCP connections and the processes that own them.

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
        connection = _parse_connection(stripped)
        # An unterminated line is only complete if it ends with an owner's closing bracket.
        if connection and (line.terminated or stripped.endswith("))")):
            connections.append(connection)
        elif not line.terminated:
            scan.truncated = True
        elif connections and listening.SS_DETAIL_LINE.fullmatch(line.text):
            continue  # further details of the previous connection
        elif not _NETSTAT_NOTICE.fullmatch(stripped):
            scan.reject(line)
    return scan.result(connections, understood=bool(connections) or has_heading)


def _parse_connection(line: str) -> Connection | None:
    """Parse one row of netstat or ss, or return None if the line is not a TCP connection."""
    if netstat := _NETSTAT.fullmatch(line):
        send_queue, local_column, peer_column, state, program = netstat.groups("")
        owner = _PROGRAM.fullmatch(program)
        pid, process = owner.groups() if owner else (None, None)
    elif ss := _SS.fullmatch(line):
        state, send_queue, local_column, peer_column, users = ss.groups("")
        owner = listening.OWNING_PROCESS.search(users)
        process, pid = owner.groups() if owner else (None, None)
    else:
        return None
    local = listening.split_endpoint(local_column)
    peer = listening.split_endpoint(peer_column)
    if local is None or peer is None:
        return None
    return Connection(
        peer_address=peer.address,
        peer_port=peer.port,
        established=state in _ESTABLISHED,
        unacknowledged_bytes=int(send_queue),
        process=process,
        pid=optional_int(pid),
    )
