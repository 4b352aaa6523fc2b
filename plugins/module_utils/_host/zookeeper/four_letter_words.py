# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the replies of ZooKeeper 3.3 to 3.9 to its four-letter words (status commands such as ruok and srvr).

A server without a quorum replies to ruok with "imok", and to other commands with a fixed message. A server with a whitelist refuses
commands by name. A hung or overloaded server accepts the connection and sends nothing. These are all results, not errors.
"""

from __future__ import annotations

import re
from typing import Literal, TypedDict, TypeVar, get_args

from ..annotated import Annotated
from ..parsing.lines import MAX_ERROR_LENGTH, Scan, nonblank, outcome, strip_ansi
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .zoo_cfg import read_settings

T = TypeVar("T")
Mode = Literal["leader", "follower", "observer", "standalone", "read-only"]
Ruok = Literal["imok", "not_allowed", "silent", "refused", "timeout"]


class Latency(TypedDict):
    """Request latency since startup or the last counter reset."""

    min: Annotated[float | None, "Minimum, in milliseconds."]
    avg: Annotated[float | None, "Mean, in milliseconds."]
    max: Annotated[float | None, "Maximum, in milliseconds."]


class Status(TypedDict):
    """The state of a server. The replies to srvr, mntr and isro each fill a part of it."""

    serving: Annotated[bool | None, "It accepts reads and writes. False if it is down, unresponsive or read-only."]
    mode: Annotated[Mode | None, "Its role in the ensemble."]
    version: Annotated[str | None, "Version number."]
    zxid: Annotated[str | None, "Last transaction, hexadecimal."]
    latency_ms: Latency | None
    received: Annotated[int | None, "Requests and four-letter words since startup or the last counter reset (count)."]
    outstanding: Annotated[int | None, "Requests waiting (count)."]
    connections: Annotated[int | None, "Open client connections, including ours (count)."]
    read_only: Annotated[bool | None, "It is in read-only mode."]
    followers_synced: Annotated[int | None, "Followers in sync with this leader (count); null on other servers."]
    open_files: Annotated[int | None, "File descriptors in use (count)."]
    max_open_files: Annotated[int | None, "The file descriptor limit (count)."]
    nodes: Annotated[int | None, "Nodes in its tree (count)."]
    ephemerals: Annotated[int | None, "Nodes that end with their session (count)."]
    data_size_bytes: Annotated[int | None, "Approximate size of its data, in bytes."]


class Limits(TypedDict):
    """Effective limits; null if not reported."""

    max_client_connections: Annotated[int | None, "Connection limit per address (count); 0 means unlimited."]
    min_session_timeout_ms: Annotated[int | None, "Shortest session timeout a client can have, in milliseconds."]
    max_session_timeout_ms: Annotated[int | None, "Longest session timeout a client can have, in milliseconds."]


class Connection(TypedDict):
    """A client's connection. One without a session, such as that of a four-letter word, has no latency."""

    address: str
    session: str | None  # hexadecimal
    queued: int | None
    latency_max_ms: int | None
    latency_last_ms: int | None


_NOT_SERVING = re.compile(r"This ZooKeeper instance is not currently serving requests\.?")
_NOT_ALLOWED = re.compile(r"\w+ is not executed because it is not in the whitelist\.?")
_NC_OR_SHELL_ERROR = re.compile(r"nc: |bash: |sh: |\S+: connect|.*Connection refused|.*[Nn]o such file|.*not found$")

_VERSION = re.compile(r"Zookeeper version: ([^,]*?)(?:, built on (.*))?", re.IGNORECASE)
# A distributor's build that did not expand its own variable: 3.8.0-${mvngit.commit.id}
_UNEXPANDED_VARIABLE = re.compile(r"-?\$\{[^}]{0,200}\}.*")
_LATENCY = re.compile(r"Latency min/avg/max: *(-?[0-9.]{1,20})/(-?[0-9.E-]{1,20})/(-?[0-9.]{1,20})")
_ZXID = re.compile(r"0x[0-9a-fA-F]{1,16}")
# The clients that stat lists, and other lines that are not needed.
_IGNORED_SRVR_LINE = re.compile(
    r"Clients:|/?\S{1,80}?\[[0-9]{1,9}\]\(.*\)|Sent:\s*-?[0-9]{1,20}"
    r"|Proposal sizes last/min/max: -?[0-9]+/-?[0-9]+/-?[0-9]+|READ-ONLY mode; serving only read-only clients"
)
_CONNECTION = re.compile(r"\s?/?(\S{0,80}?):[0-9]{1,5}\[[0-9a-f]{1,9}\]\(([^()]{0,600})\)")
_MODES: dict[str, Mode] = {mode: mode for mode in get_args(Mode)}
# The fields of Status, by their labels in the replies.
_FIELD_BY_SRVR_LABEL = {"Connections": "connections", "Outstanding": "outstanding", "Node count": "nodes", "Received": "received"}
_FIELD_BY_MNTR_METRIC = {
    "zk_outstanding_requests": "outstanding",
    "zk_num_alive_connections": "connections",
    "zk_synced_followers": "followers_synced",
    "zk_open_file_descriptor_count": "open_files",
    "zk_max_file_descriptor_count": "max_open_files",
    "zk_ephemerals_count": "ephemerals",
    "zk_approximate_data_size": "data_size_bytes",
}


def _parse_refusal(text: str) -> Status | None:
    """Recognise the fixed messages with which ZooKeeper declines a four-letter word.

    Returns:
        A status with `serving` False for "not currently serving requests", a status with all fields None for "not in the whitelist", or
        None for any other text.
    """
    message = strip_ansi(text).strip()
    if _NOT_SERVING.fullmatch(message):
        return {**blank(Status), "serving": False}
    return blank(Status) if _NOT_ALLOWED.fullmatch(message) else None


def parse_ruok(text: str) -> Parsed[Ruok | None]:
    """Parse the reply to ruok as "imok", "not_allowed" (not whitelisted) or "silent" (empty). Any other text gives None as data."""
    reply = strip_ansi(text).strip()
    response: Ruok | None = None
    if reply == "imok":
        response = "imok"
    elif not reply:
        response = "silent"
    elif _NOT_ALLOWED.fullmatch(reply):
        response = "not_allowed"
    return _one_word_result(text, response, understood=response is not None)


def parse_isro(text: str) -> Parsed[Status]:
    """Parse the reply to isro into `serving` and `read_only`. The reply is "rw", "ro", or "null" from a server without a quorum."""
    reply = strip_ansi(text).strip()
    status = _parse_refusal(reply)
    if reply in ("ro", "rw"):
        status = {**blank(Status), "serving": True, "read_only": reply == "ro"}
    elif reply == "null":
        status = {**blank(Status), "serving": False}
    return _one_word_result(text, status or blank(Status), understood=status is not None)


def _one_word_result(text: str, data: T, understood: bool) -> Parsed[T]:
    """Wrap the `data` parsed from a one-word reply (ruok or isro) in a parse result.

    If the reply `text` was not understood, report the error message of nc or the shell in it, or else report its lines as unparsed.
    """
    scan = Scan(text)
    if not understood:
        for line, stripped in nonblank(text):
            if _NC_OR_SHELL_ERROR.match(line.text):
                return outcome(text, data, understood=False, unparsed=[], error=stripped[:MAX_ERROR_LENGTH])
            scan.reject(line)
    return scan.result(data, understood)


def parse_srvr(text: str) -> Parsed[Status]:
    """Parse the reply to srvr, or to stat, which also lists the clients.

    A server that reports its status is serving, unless it says otherwise. A serving server always prints its mode, so a reply without one
    is incomplete. A last line without a newline may be truncated, and is only used if it is the version.
    """
    scan = Scan(text)
    if refusal := _parse_refusal(text):
        return scan.result(refusal, understood=True)
    status = blank(Status)
    is_not_serving = False
    understood = False
    for line, stripped in nonblank(text):
        if _NOT_SERVING.fullmatch(stripped):
            is_not_serving = True
        elif not line.terminated and not stripped.startswith("Zookeeper version"):
            scan.truncated = True
        elif _read_srvr_line(stripped, status):
            understood = True
        elif _NC_OR_SHELL_ERROR.match(stripped):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    if understood:
        status["serving"] = not is_not_serving
    lacks_mode = not is_not_serving and status["mode"] is None
    return scan.result(status, understood, incomplete=lacks_mode)


def _read_srvr_line(line: str, status: Status) -> bool:
    """Store a line of srvr, such as "Mode: leader", in `status`, and return whether it was recognised."""
    label, _colon, value = line.partition(":")
    value = value.strip()
    if label in _FIELD_BY_SRVR_LABEL and maybe_integer(value) is not None:
        status[_FIELD_BY_SRVR_LABEL[label]] = int(value)  # type: ignore[literal-required]
    elif label == "Mode" and value in _MODES:
        status["mode"] = _MODES[value]
        status["read_only"] = value == "read-only"
    elif label == "Zxid" and _ZXID.fullmatch(value):
        status["zxid"] = value
    elif latency := _LATENCY.fullmatch(line):
        minimum, mean, maximum = map(_parse_number, latency.groups())
        status["latency_ms"] = Latency(min=minimum, avg=mean, max=maximum)
    elif version := _VERSION.fullmatch(line):
        status["version"] = clean_version(version.group(1))
    else:
        return _IGNORED_SRVR_LINE.fullmatch(line) is not None
    return True


def clean_version(text: str) -> str | None:
    """Extract "3.4.5" from a version such as "3.4.5-1392090" or "3.4.5--1", or return None if there is no version number.

    An unexpanded build variable, as in "3.8.0-${mvngit.commit.id}", is dropped too.
    """
    text = _UNEXPANDED_VARIABLE.sub("", text)
    number = re.match(r"\s*([0-9]{1,4}(?:\.[0-9]{1,4}){1,3})", text)
    return number.group(1) if number else None


def _parse_number(text: str) -> float | None:
    """Parse an integer as int and a decimal as float, or return None for other text. Before 3.6, all latencies are integers."""
    integer = maybe_integer(text)
    if integer is not None:
        return integer
    return float(text) if re.fullmatch(r"-?[0-9]{1,15}\.[0-9]{1,18}(?:E-?[0-9]{1,2})?", text) else None


def parse_mntr(text: str) -> Parsed[Status]:
    """Parse the reply to mntr, in which each line has a name that starts with "zk_", a tab and a value.

    Any valid line is taken to mean that the server is serving, because a server that is not sends a fixed message instead.
    """
    scan = Scan(text)
    if refusal := _parse_refusal(text):
        return scan.result(refusal, understood=True)
    status = blank(Status)
    for line, stripped in scan.complete_lines(reject_truncated=False):
        name, tab, value = line.text.partition("\t")
        if tab and name.startswith("zk_") and _read_mntr_value(name, value.strip(), status):
            status["serving"] = True
        elif _NC_OR_SHELL_ERROR.match(line.text):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(status, understood=bool(status["serving"]))


def _read_mntr_value(name: str, value: str, status: Status) -> bool:
    """Store one metric of mntr if `status` has a field for it, and return whether the value is valid.

    Apart from the version and the server and peer states, a value must be a number, which in Java includes NaN and Infinity.
    """
    if name == "zk_server_state":
        status["mode"] = _MODES.get(value)
        return value in _MODES
    if name == "zk_version":
        status["version"] = clean_version(value)
        return True
    number = _parse_number(value)
    if name in _FIELD_BY_MNTR_METRIC:
        status[_FIELD_BY_MNTR_METRIC[name]] = number  # type: ignore[literal-required]
    return number is not None or value in ("NaN", "Infinity", "-Infinity") or name == "zk_peer_state"


def parse_conf(text: str) -> Parsed[Limits | None]:
    """Parse the connection and session limits from the reply to conf (3.4 and newer), which has the format of zoo.cfg.

    The data is None if the server declines the command or reports no settings.
    """
    scan = Scan(text)
    if _parse_refusal(text):
        return scan.result(None, understood=True)
    settings = read_settings(scan)
    if not settings:
        return scan.result(None, understood=False)
    limits = Limits(
        max_client_connections=maybe_integer(settings.get("maxClientCnxns", "")),
        min_session_timeout_ms=maybe_integer(settings.get("minSessionTimeout", "")),
        max_session_timeout_ms=maybe_integer(settings.get("maxSessionTimeout", "")),
    )
    return scan.result(limits, understood=True)


def parse_zookeeper_cons(text: str) -> Parsed[list[Connection]]:
    """Parse the reply to cons into a list of client connections, in the order printed.

    Example input:
        /172.16.1.31:39684[1](queued=0,recved=88,sent=88,sid=0x100003eacc30000,lop=PING,…,llat=4,minlat=0,avglat=6,maxlat=306)
        /127.0.0.1:36124[0](queued=0,recved=1,sent=0)

    The reply includes our own connection, so a valid result is only empty if the server declines the command.
    """
    scan = Scan(text)
    if _parse_refusal(text):
        return scan.result([], understood=True)
    connections = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if connection := _CONNECTION.fullmatch(line.text.rstrip()):
            connections.append(_parse_connection(*connection.groups()))
        elif _NC_OR_SHELL_ERROR.match(line.text):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(connections, understood=bool(connections))


def _parse_connection(address: str, statistics: str) -> Connection:
    """Build a connection from a client's address and its statistics in cons, such as "queued=0,recved=1,sent=0"."""
    fields = dict(pair.split("=", 1) for pair in statistics.split(",") if "=" in pair)
    return Connection(
        address=address.strip("[]"),
        session=fields.get("sid"),
        queued=maybe_integer(fields.get("queued", "")),
        latency_max_ms=maybe_integer(fields.get("maxlat", "")),
        latency_last_ms=maybe_integer(fields.get("llat", "")),
    )
