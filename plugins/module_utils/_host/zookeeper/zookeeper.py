# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ZooKeeper's four-letter words and zoo.cfg, 3.3 to 3.9.

A server without a quorum answers ruok with "imok" and other commands with a fixed message. A server with a whitelist refuses commands by
name. A hung or overloaded one accepts the connection and stays silent. These are results, not errors: see data["serving"] and
data["allowed"].
"""

from __future__ import annotations

import re
from typing import Any, Dict, NamedTuple

from ..parsing.lines import MAX_ERROR_LENGTH, Line, Scan, lines, nonblank, outcome, strip_ansi, unread
from ..parsing.numbers import maybe_integer, optional_int
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas

Answer = Dict[str, Any]

_NOT_SERVING = re.compile(r"This ZooKeeper instance is not currently serving requests\.?")
_NOT_ALLOWED = re.compile(r"\w+ is not executed because it is not in the whitelist\.?")
ERROR = re.compile(r"nc: |bash: |sh: |\S+: connect|.*Connection refused|.*[Nn]o such file|.*not found$")

_VERSION = re.compile(r"Zookeeper version: ([^,]*?)(?:, built on (.*))?", re.IGNORECASE)
# A distributor's build that did not expand its own variable: 3.8.0-${mvngit.commit.id}
_UNEXPANDED = re.compile(r"-?\$\{[^}]{0,200}\}.*")
_LATENCY = re.compile(r"Latency min/avg/max: *(-?[0-9.]{1,20})/(-?[0-9.E-]{1,20})/(-?[0-9.]{1,20})")
_CLIENT = re.compile(r"/?(\S{1,80}?)\[[0-9]{1,9}\]\(.*\)")
_ZXID = re.compile(r"0x[0-9a-fA-F]{1,16}")
_PROPOSALS = re.compile(r"Proposal sizes last/min/max: -?[0-9]+/-?[0-9]+/-?[0-9]+")
_READ_ONLY = re.compile(r"READ-ONLY mode; serving only read-only clients")
_MODES = ("leader", "follower", "observer", "standalone", "read-only")


class Refusal(NamedTuple):
    """What a refusal says about the server. Both are None if the text is not a refusal."""

    serving: bool | None
    allowed: bool | None


def refusal(text: str) -> Refusal:
    """Recognise the two messages with which a server refuses a four-letter word."""
    message = strip_ansi(text).strip()
    if _NOT_SERVING.fullmatch(message):
        return Refusal(serving=False, allowed=True)
    if _NOT_ALLOWED.fullmatch(message):
        return Refusal(serving=None, allowed=False)
    return Refusal(serving=None, allowed=None)


def parse_ruok(text: str) -> Parsed[Answer]:
    """The answer to ruok. Data: answer, one of imok, not_allowed, silent (the connection was closed without a word), None."""
    reply = strip_ansi(text).strip()
    answer: str | None = None
    if reply == "imok":
        answer = "imok"
    elif not reply:
        answer = "silent"
    elif refusal(reply).allowed is False:
        answer = "not_allowed"
    return _one_word_result(text, {"answer": answer}, understood=answer is not None)


def parse_isro(text: str) -> Parsed[Answer]:
    """The answer to isro. Data: read_only (True for ro, False for rw, None otherwise); serving (False for "null": no quorum); allowed."""
    reply = strip_ansi(text).strip()
    serving, allowed = refusal(reply)
    data: Answer = {"read_only": None, "serving": serving, "allowed": allowed}
    if reply in ("ro", "rw"):
        data.update(read_only=reply == "ro", serving=True, allowed=True)
    elif reply == "null":
        data.update(serving=False, allowed=True)
    return _one_word_result(text, data, understood=data["allowed"] is not None)


def _one_word_result(text: str, data: Answer, understood: bool) -> Parsed[Answer]:
    scan = Scan(text)
    if not understood:
        for line, stripped in nonblank(text):
            if ERROR.match(line.text):
                return outcome(text, data, False, [], stripped[:MAX_ERROR_LENGTH])
            scan.reject(line)
    return scan.result(data, understood)


def parse_srvr(text: str) -> Parsed[Answer]:
    """Parse the answer to srvr, or to stat, which also lists the clients.

    Data: serving (False when the server says so, True when it answers, None otherwise), allowed, version, mode, zxid (hexadecimal
    text), latency_ms {min, avg, max} since the start or the last reset, received, sent (packets), connections, outstanding
    (requests), nodes, read_only, clients [{address}] (stat only, else None).
    """
    serving, allowed = refusal(text)
    data: Answer = {
        "serving": serving,
        "allowed": allowed,
        "version": None,
        "mode": None,
        "zxid": None,
        "latency_ms": {"min": None, "avg": None, "max": None},
        "received": None,
        "sent": None,
        "connections": None,
        "outstanding": None,
        "nodes": None,
        "read_only": None,
        "clients": None,
    }
    scan = Scan(text)
    if allowed is not None:
        return scan.result(data, understood=True)
    refuses = False
    for line, stripped in nonblank(text):
        if _NOT_SERVING.fullmatch(stripped):
            refuses = True
        elif not line.terminated and not stripped.startswith("Zookeeper version"):
            scan.truncated = True
        elif _read_srvr_line(stripped, data):
            data["serving"] = data["allowed"] = True
        elif ERROR.match(stripped):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    if refuses:
        data["serving"] = False
    lacks_mode = not refuses and data["mode"] is None
    return scan.result(data, understood=bool(data["allowed"]), incomplete=lacks_mode)


_COUNTS = {
    "Received": "received",
    "Sent": "sent",
    "Connections": "connections",
    "Outstanding": "outstanding",
    "Node count": "nodes",
}


def _read_srvr_line(line: str, data: Answer) -> bool:
    """Returns False if the line is not recognised."""
    label, _colon, value = line.partition(":")
    value = value.strip()
    if label in _COUNTS:
        count = maybe_integer(value)
        data[_COUNTS[label]] = count
        return count is not None
    if label == "Mode":
        is_known_mode = _read_mode(value, data)
        if is_known_mode:
            data["read_only"] = value == "read-only"
        return is_known_mode
    if label == "Zxid" and _ZXID.fullmatch(value):
        data["zxid"] = value
    elif latency := _LATENCY.fullmatch(line):
        data["latency_ms"] = dict(zip(("min", "avg", "max"), map(_number, latency.groups())))
    elif version := _VERSION.fullmatch(line):
        data["version"] = clean_version(version.group(1))
    elif client := _CLIENT.fullmatch(line):
        data["clients"] = data["clients"] or []
        data["clients"].append({"address": client.group(1)})
    elif line == "Clients:":
        data["clients"] = []
    else:
        return bool(_PROPOSALS.fullmatch(line) or _READ_ONLY.fullmatch(line))
    return True


def _read_mode(mode: str, data: Answer) -> bool:
    data["mode"] = mode if mode in _MODES else None
    return mode in _MODES


def clean_version(text: str) -> str | None:
    """``3.4.5-1392090`` or ``3.4.5--1`` to ``3.4.5``, also when the build left a variable in it; None when there is no number."""
    text = _UNEXPANDED.sub("", text)
    number = re.match(r"\s*([0-9]{1,4}(?:\.[0-9]{1,4}){1,3})", text)
    return number.group(1) if number else None


def _number(text: str) -> float | None:
    """A number of milliseconds: an int where the server printed one (before 3.6 all are)."""
    integer = maybe_integer(text)
    if integer is not None:
        return integer
    return float(text) if re.fullmatch(r"-?[0-9]{1,15}\.[0-9]{1,18}(?:E-?[0-9]{1,2})?", text) else None


def parse_mntr(text: str) -> Parsed[Answer]:
    """The answer to mntr: serving, allowed, version, mode (zk_server_state), values: every number by its name without "zk_"."""
    serving, allowed = refusal(text)
    data: Answer = {"serving": serving, "allowed": allowed, "version": None, "mode": None, "values": {}}
    scan = Scan(text)
    if allowed is not None:
        return scan.result(data, understood=True)
    for line, stripped in scan.complete_lines(reject_truncated=False):
        name, tab, value = line.text.partition("\t")
        if tab and name.startswith("zk_") and _read_mntr_value(name[len("zk_") :], value.strip(), data):
            data["serving"] = data["allowed"] = True
        elif ERROR.match(line.text):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(data, understood=bool(data["serving"]))


def _read_mntr_value(name: str, value: str, data: Answer) -> bool:
    """Returns False if the value is invalid."""
    if name == "server_state":
        return _read_mode(value, data)
    if name == "version":
        data["version"] = clean_version(value)
    elif name != "peer_state":
        number = _number(value)
        if number is None and value not in ("NaN", "Infinity", "-Infinity"):
            return False
        data["values"][name] = number
    return True


_SERVER = re.compile(r"server\.([0-9]{1,9})")
_WANTED = frozenset(
    "clientPort secureClientPort dataDir dataLogDir tickTime initLimit syncLimit maxClientCnxns minSessionTimeout maxSessionTimeout"
    " serverId dataDirSize dataLogSize dynamicConfigFile autopurge.purgeInterval autopurge.snapRetainCount 4lw.commands.whitelist"
    " electionAlg".split()
)
# Each is also a Java property, with "zookeeper." before it.
AUTHENTICATION_SWITCHES = ("sessionRequireClientSASLAuth", "enforce.auth.enabled")
_SETTING = re.compile(r"(\w[\w.\-]*)(?:\s*[=:]\s*|\s+|$)(.*)")


def parse_conf(text: str) -> Parsed[Answer]:
    """The answer to conf (3.4 and newer): as parse_config reads zoo.cfg, with my_id from serverId; serving, allowed."""
    serving, allowed = refusal(text)
    was_refused = allowed is not None
    if was_refused:
        return outcome(text, {**_config({}), "serving": serving, "allowed": allowed}, True, [])
    scan = Scan(text)
    settings = _read_settings([line for line in lines(text) if line.text.strip() != "membership:"], scan)
    # The version of the membership comes last, so an answer that has it is complete even without a final newline.
    if "version" in settings:
        scan.truncated = False
    answered = True if settings else None
    data = _config(settings)
    data.update(my_id=maybe_integer(settings.get("serverId", "")), serving=answered, allowed=answered)
    return scan.result(data, understood=bool(settings))


def parse_config(text: str) -> Parsed[Answer]:
    """zoo.cfg, a Java properties file.

    Data: servers [{id, host, peer_port, election_port, observer}], client_port, data_dir, data_log_dir (None: the data directory),
    tick_ms, init_ticks, sync_ticks, max_client_connections (from one address; 0: no limit), min_session_timeout_ms,
    max_session_timeout_ms, data_size_bytes, log_size_bytes (both only in the answer to conf), purge_interval_h,
    snapshots_kept, whitelist (words, or None), my_id (always None here), secure_client_port, requires_authentication.
    Unset values are None; the defaults depend on the version. A server without `servers` is standalone.
    """
    scan = Scan(text)
    settings = _read_settings(lines(text), scan)
    return scan.result(_config(settings), understood=bool(settings))


def parse_my_id(text: str) -> Parsed[int | None]:
    """The file myid: this server's own number."""
    number = maybe_integer(strip_ansi(text).strip())
    if number is None:
        return outcome(text, None, False, [unread(line) for line, _stripped in nonblank(text)])
    return outcome(text, number, True, [])


def _read_settings(config_lines: list[Line], scan: Scan) -> dict[str, str]:
    """Settings by name. Continuation lines (a backslash at the end) are joined, comments left out."""
    settings: dict[str, str] = {}
    continued: list[str] = []
    for line in config_lines:
        stripped = line.text.strip()
        is_blank_or_comment = not stripped or stripped[0] in "#!"
        if is_blank_or_comment and not continued:
            continue
        if line.text.endswith("\\"):
            continued.append(line.text[:-1].strip())
            continue
        if not _add_setting(settings, "".join(continued) + stripped):
            scan.reject(line)
        continued = []
    scan.truncated = bool(continued)
    # Any two words look like a setting, so at least one must be recognisably ZooKeeper's.
    if not any(name in _WANTED or _SERVER.fullmatch(name) for name in settings):
        scan.reject_all()
        return {}
    return settings


def _add_setting(settings: dict[str, str], line: str) -> bool:
    """Returns False if the line is not a setting, or names a server with an invalid address."""
    setting = _SETTING.fullmatch(line)
    if setting is None:
        return False
    name, value = setting.groups()
    if _SERVER.fullmatch(name) and _server(0, value) is None:
        return False
    settings[name] = value
    return True


def _config(settings: dict[str, str]) -> Answer:
    whitelist = settings.get("4lw.commands.whitelist")
    return {
        "servers": _servers(settings),
        "my_id": None,
        "client_port": maybe_integer(settings.get("clientPort", "")) or _dynamic_client_port(settings),
        "secure_client_port": maybe_integer(settings.get("secureClientPort", "")),
        "requires_authentication": any(settings.get(name, "").lower() == "true" for name in AUTHENTICATION_SWITCHES),
        "data_dir": settings.get("dataDir"),
        "data_log_dir": settings.get("dataLogDir"),
        "tick_ms": maybe_integer(settings.get("tickTime", "")),
        "init_ticks": maybe_integer(settings.get("initLimit", "")),
        "sync_ticks": maybe_integer(settings.get("syncLimit", "")),
        "max_client_connections": maybe_integer(settings.get("maxClientCnxns", "")),
        "min_session_timeout_ms": maybe_integer(settings.get("minSessionTimeout", "")),
        "max_session_timeout_ms": maybe_integer(settings.get("maxSessionTimeout", "")),
        "data_size_bytes": maybe_integer(settings.get("dataDirSize", "")),
        "log_size_bytes": maybe_integer(settings.get("dataLogSize", "")),
        "purge_interval_h": maybe_integer(settings.get("autopurge.purgeInterval", "")),
        "snapshots_kept": maybe_integer(settings.get("autopurge.snapRetainCount", "")),
        "whitelist": None if whitelist is None else split_commas(whitelist),
    }


def _servers(settings: dict[str, str]) -> list[Answer] | None:
    """The servers in order of their IDs; None if they are in a dynamic configuration file."""
    servers = []
    for name, value in settings.items():
        server_name = _SERVER.fullmatch(name)
        server = _server(int(server_name.group(1)), value) if server_name else None
        if server is not None:
            servers.append(server)
    if not servers and "dynamicConfigFile" in settings:
        return None
    return sorted(servers, key=lambda server: server["id"])


def _server(number: int, value: str) -> Answer | None:
    """``zk1:2888:3888[:observer][;[address:]2181]``, also with an IPv6 address in brackets; only the first of several addresses (3.6)."""
    value = value.split(";", 1)[0].split("|", 1)[0].strip()
    match = re.fullmatch(r"(\[[0-9a-fA-F:.%]+\]|[^\s:\[\]]+)(?::([0-9]{1,5}))?(?::([0-9]{1,5}))?(?::(participant|observer))?", value)
    if match is None:
        return None
    host, peer, election, kind = match.groups()
    return {
        "id": number,
        "host": host.strip("[]"),
        "peer_port": optional_int(peer),
        "election_port": optional_int(election),
        "observer": kind == "observer",
    }


def _dynamic_client_port(settings: dict[str, str]) -> int | None:
    """The client port from a server line of a dynamic configuration, when all agree."""
    ports = set()
    for name, value in settings.items():
        if _SERVER.fullmatch(name) and ";" in value:
            client_address = value.rpartition(";")[2]
            ports.add(client_address.rpartition(":")[2])
    return maybe_integer(ports.pop().strip()) if len(ports) == 1 else None
