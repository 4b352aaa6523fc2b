# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A ZooKeeper server's configuration and status."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Literal, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import zookeeper, zookeeper_cons, zookeeper_tree
from ..parsers._sections import placed, sections
from . import _daemons, _log
from ._context import Evidence, Missing
from ._daemons import attempts, optional, running, silence, takes_connections


class Server(TypedDict):
    id: Annotated[int, "The server's number."]
    host: Annotated[str, "Its address or name."]
    peer_port: Annotated[int | None, "TCP port on which followers reach the leader."]
    election_port: Annotated[int | None, "TCP port for elections."]
    observer: Annotated[bool, "It is an observer and does not vote."]


class Config(TypedDict):
    """Settings from zoo.cfg and myid; null when they were not read."""

    servers: Annotated[
        list[Server] | None,
        "The ensemble; empty for a standalone server, null when its lines were not read.",
    ]
    my_id: Annotated[int | None, "This server's own number; null when the myid file was not read."]
    client_port: Annotated[int | None, "TCP port for clients; null if not set."]
    data_dir: Annotated[str | None, "The snapshot directory."]
    data_log_dir: Annotated[str | None, "The transaction log directory; null if it is data_dir."]


class Latency(TypedDict):
    """Request latency since startup or the last counter reset."""

    min: Annotated[float | None, "Minimum, in milliseconds."]
    avg: Annotated[float | None, "Mean, in milliseconds."]
    max: Annotated[float | None, "Maximum, in milliseconds."]


class Client(TypedDict):
    address: Annotated[str, "The client address."]
    connections: Annotated[int, "Connections with a session (count)."]
    queued: Annotated[int, "Outstanding requests (count)."]
    latency_max_ms: Annotated[int | None, "Maximum latency, in milliseconds."]


class Limits(TypedDict):
    """Effective limits; null if not reported."""

    max_client_connections: Annotated[int | None, "Connection limit per address (count); 0 means unlimited."]
    min_session_timeout_ms: Annotated[int | None, "Shortest session timeout a client can have, in milliseconds."]
    max_session_timeout_ms: Annotated[int | None, "Longest session timeout a client can have, in milliseconds."]


class Node(TypedDict):
    path: Annotated[str, "The node's path."]
    exists: Annotated[bool | None, "The node exists; null if the server refused the request."]
    children: Annotated[list[str] | None, "Names of its children; null when there is no such node."]


class Zookeeper(TypedDict):
    """A ZooKeeper server."""

    running: Annotated[bool | None, "ZooKeeper is running."]
    config: Config | None
    ruok: Annotated[
        Literal["imok", "not_allowed", "silent", "refused", "timeout"] | None,
        "The reply to ruok: imok, not_allowed (not whitelisted), silent (connected, no reply), refused or timeout.",
    ]
    serving: Annotated[
        bool | None,
        "It accepts reads and writes. False if it is down, unresponsive or read-only.",
    ]
    mode: Annotated[Literal["leader", "follower", "observer", "standalone", "read-only"] | None, "Its role in the ensemble."]
    version: Annotated[str | None, "Version number."]
    zxid: Annotated[str | None, "Last transaction, hexadecimal."]
    latency_ms: Latency | None
    outstanding: Annotated[int | None, "Requests waiting (count)."]
    connections: Annotated[int | None, "Open client connections, including ours (count)."]
    read_only: Annotated[bool | None, "It is in read-only mode."]
    followers_synced: Annotated[int | None, "Followers in sync with this leader (count); null on other servers."]
    clients: Annotated[
        list[Client] | None,
        "Clients with a session, by address; null if not reported.",
    ]
    limits: Limits | None
    open_files: Annotated[int | None, "File descriptors in use (count)."]
    max_open_files: Annotated[int | None, "The file descriptor limit (count)."]
    outstanding_again: Annotated[
        int | None,
        "Outstanding requests at the second sample (count); null without a second round.",
    ]
    peers: Annotated[
        list[_daemons.Connection] | None,
        "The result of connecting to each other server's election port; null without a second round.",
    ]
    tree: Annotated[
        list[Node] | None,
        "Top-level nodes and MidoNet's root nodes; null if not requested or not reported.",
    ]
    log: Annotated[_log.Log | None, "Summary of the server's recent logs; null if they were not read."]


ITEMS: Tuple[str, ...] = (
    "zookeeper.config",
    "zookeeper.ruok",
    "zookeeper.srvr",
    "zookeeper.mntr",
    "zookeeper.isro",
    "zookeeper.cons",
    "zookeeper.conf",
    "zookeeper.peers",
    "zookeeper.tree",
    "zookeeper.log",
)
GROUPS: Tuple[str, ...] = ("zookeeper",)

_PROCESS = re.compile(r"\borg\.apache\.zookeeper\.server\.(?:quorum\.QuorumPeerMain|ZooKeeperServerMain)\b|\bQuorumPeerMain\b")
_WORDS = ("zookeeper.ruok", "zookeeper.srvr", "zookeeper.mntr", "zookeeper.isro")
# The service may be listening on another address, so this refusal proves nothing.
_ELSEWHERE = "elsewhere"
_PORTS = (2181,)
_SERVING_MODES = ("leader", "follower", "observer", "standalone")
_LIMITS = ("max_client_connections", "min_session_timeout_ms", "max_session_timeout_ms")
_CONFIG = ("servers", "my_id", "client_port", "data_dir", "data_log_dir")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    runs, config = running(evidence, _PROCESS), _config(evidence)
    silences = {item: silence(evidence, item) for item in _WORDS}
    if "refused" in silences.values() and takes_connections(evidence, _WORDS[0], runs, _port(config), _PORTS) is None:
        silences = {item: _ELSEWHERE if said == "refused" else said for item, said in silences.items()}
    ruok = _ask(evidence, "zookeeper.ruok", zookeeper.parse_ruok, silences) or {}
    srvr = _ask(evidence, "zookeeper.srvr", zookeeper.parse_srvr, silences) or {}
    mntr = _ask(evidence, "zookeeper.mntr", zookeeper.parse_mntr, silences) or {}
    isro = _ask(evidence, "zookeeper.isro", zookeeper.parse_isro, silences) or {}
    mode = srvr.get("mode") or mntr.get("mode")
    values = mntr.get("values") or {}
    data = {
        # A server that answers is running, whatever its process is called.
        "running": True if ruok or mode else runs,
        "config": config,
        "ruok": ruok.get("answer") or (None if silences["zookeeper.ruok"] == _ELSEWHERE else silences["zookeeper.ruok"]),
        "serving": _serving(mode, (srvr, mntr, isro), silences),
        "mode": mode,
        "version": srvr.get("version") or mntr.get("version"),
        "zxid": srvr.get("zxid"),
        "latency_ms": srvr.get("latency_ms") or dict.fromkeys(("min", "avg", "max")),
        "outstanding": _first(srvr.get("outstanding"), values.get("outstanding_requests")),
        "connections": _first(srvr.get("connections"), values.get("num_alive_connections")),
        "read_only": _first(isro.get("read_only"), srvr.get("read_only")),
        "followers_synced": values.get("synced_followers"),
        "clients": _clients(evidence),
        "limits": _limits(evidence),
        "open_files": values.get("open_file_descriptor_count"),
        "max_open_files": values.get("max_file_descriptor_count"),
        "outstanding_again": _again(evidence),
        "peers": attempts(evidence, "zookeeper.peers"),
        "tree": _tree(evidence),
        "log": _log.build(evidence, "zookeeper.log") if _log.asked(evidence, "zookeeper.log") else None,
    }
    if all(value is None for name, value in data.items() if name != "latency_ms"):
        raise Missing("; ".join(evidence.gaps) or "nothing was collected about ZooKeeper")
    return data


def _port(config: Optional[Dict[str, Any]]) -> Optional[int]:
    port: Optional[int] = config["client_port"] if config else None
    return port


def _tree(evidence: Evidence) -> Optional[List[Dict[str, Any]]]:
    """The nodes under which MidoNet may store its data. None, without a gap, if not collected."""
    if not _log.asked(evidence, "zookeeper.tree"):
        return None
    nodes = evidence.read_optional("zookeeper.tree", zookeeper_tree.parse)
    for node in nodes or ():
        if node["exists"] is None:
            evidence.note_missing(f"zookeeper.tree: the server answered with error {node['error']} for {node['path']}")
    return None if nodes is None else [{key: node[key] for key in ("path", "exists", "children")} for node in map(dict, nodes)]


def _again(evidence: Evidence) -> Optional[int]:
    """Outstanding requests in the second sample."""
    later = evidence.read_second_sample("zookeeper.srvr", zookeeper.parse_srvr, accept=(0, 1))
    return later["outstanding"] if later else None


def _ask(evidence: Evidence, item: str, parse: Any, silences: Dict[str, Optional[str]]) -> Optional[Dict[str, Any]]:
    if silences[item] is not None:
        return None
    answer: Optional[Dict[str, Any]] = evidence.read_optional(item, parse, accept=(0, 1))
    return answer


def _serving(mode: Optional[str], answers: Tuple[Dict[str, Any], ...], silences: Dict[str, Optional[str]]) -> Optional[bool]:
    """Whether the server accepts reads and writes, in a quorum or standalone."""
    told = [answer["serving"] for answer in answers if answer.get("serving") is not None]
    # The commands are sent in sequence. If any reply says "not serving", the server is unreliable.
    if mode in _SERVING_MODES and False not in told:
        return True
    if mode == "read-only" or False in told:
        return False
    if any(answer.get("read_only") is False for answer in answers):
        return True
    if "refused" in silences.values():
        return False
    # One reply can be lost, but a server that accepts connections and never replies is not serving.
    return False if all(what in ("silent", "timeout") for what in silences.values()) else None


def _clients(evidence: Evidence) -> Optional[List[Dict[str, Any]]]:
    """Connections by client address, excluding four-letter-word queries such as ours."""
    answer = optional(evidence, "zookeeper.cons", zookeeper_cons.parse)
    if answer is None or answer["serving"] is not True:
        return None
    found: Dict[str, Dict[str, Any]] = {}
    for one in answer["connections"]:
        if one["session"] is None:
            continue
        entry = found.setdefault(one["address"], {"address": one["address"], "connections": 0, "queued": 0, "latency_max_ms": None})
        entry["connections"] += 1
        entry["queued"] += one["queued"] or 0
        if one["latency_max_ms"] is not None:
            entry["latency_max_ms"] = max(entry["latency_max_ms"] or 0, one["latency_max_ms"])
    return [found[address] for address in sorted(found)]


def _limits(evidence: Evidence) -> Optional[Dict[str, Any]]:
    answer = optional(evidence, "zookeeper.conf", zookeeper.parse_conf)
    if answer is None or answer["serving"] is not True:
        return None
    return {name: answer[name] for name in _LIMITS}


def _first(*values: Optional[Any]) -> Optional[Any]:
    return next((value for value in values if value is not None), None)


def _config(evidence: Evidence) -> Optional[Dict[str, Any]]:
    try:
        text = evidence.text("zookeeper.config", accept=(0, 1))
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None
    cut = evidence.ended_early("zookeeper.config")
    if cut:
        text = text[: text.rfind("\n") + 1]  # "clientPort=218" may have been 2181
    parts = {part.name: part for part in sections(text, is_name=lambda name: name == "myid")}
    config: Optional[Dict[str, Any]] = None
    if "" in parts:
        config = evidence.try_take("zookeeper.config", placed(zookeeper.parse_config(parts[""].text), parts[""]))
    if config is None:
        evidence.note_missing("zookeeper.config: zoo.cfg was not read")
        return None
    if cut and "myid" not in parts:
        # The server lines may have been truncated.
        config["servers"] = None
        return {name: config[name] for name in _CONFIG}
    if config["servers"] is None:
        evidence.note_missing("zookeeper.config: the file with the list of servers (dynamicConfigFile) was not read")
    # A standalone server needs no ID.
    if "myid" in parts and parts["myid"].text.strip():
        config["my_id"] = evidence.try_take("zookeeper.config", placed(zookeeper.parse_my_id(parts["myid"].text), parts["myid"]))
    elif config["servers"]:
        evidence.note_missing("zookeeper.config: the myid file was not read")
    return {name: config[name] for name in _CONFIG}
