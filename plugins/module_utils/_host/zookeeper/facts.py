# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A ZooKeeper server's configuration and status."""

from __future__ import annotations

from typing import (
    Any,
    Literal,
    Mapping,
    NamedTuple,
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Parser, complete_lines, sections_by_name, subsystem
from ..services import daemons, log_summary
from ..services.programs import identify_program
from . import zookeeper, zookeeper_cons, zookeeper_tree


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
    secure_client_port: Annotated[int | None, "TCP port for clients that use TLS; null if not set."]
    requires_authentication: Annotated[bool, "Clients must authenticate."]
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


class Sample(TypedDict):
    """The server's copy of the data at one moment."""

    after_s: Annotated[float, "Time since the first sample, in seconds."]
    zxid: Annotated[int, "The last transaction that it applied (id)."]
    nodes: Annotated[int, "Nodes in its tree (count)."]
    outstanding: Annotated[int, "Requests waiting (count)."]


class Zookeeper(TypedDict):
    """A ZooKeeper server."""

    running: Annotated[bool | None, "ZooKeeper is running."]
    config: Config | None
    tls_only: Annotated[bool | None, "It runs and accepts only TLS, so it could not be asked; null if its configuration was not read."]
    requires_authentication: Annotated[
        bool | None, "Its configuration, command line or log shows that clients must authenticate; null if its configuration was not read."
    ]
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
    samples: Annotated[list[Sample] | None, "Its data in both rounds; null unless it reported them twice."]
    ephemerals: Annotated[int | None, "Nodes that end with their session (count)."]
    data_size_bytes: Annotated[int | None, "Approximate size of its data, in bytes."]
    peers: Annotated[
        list[daemons.Connection] | None,
        "The result of connecting to each other server's election port; null without a second round.",
    ]
    tree: Annotated[
        list[Node] | None,
        "Top-level nodes and MidoNet's root nodes; null if not requested or not reported.",
    ]
    log: Annotated[log_summary.Log | None, "Summary of the server's recent logs; null if they were not read."]


class _Replies(NamedTuple):
    """The replies to the four-letter words; empty where there is none."""

    ruok: Mapping[str, Any]
    srvr: Mapping[str, Any]
    mntr: Mapping[str, Any]
    isro: Mapping[str, Any]


_CONFIG = "zookeeper.config"
_RUOK = "zookeeper.ruok"
_SRVR = "zookeeper.srvr"
_MNTR = "zookeeper.mntr"
_ISRO = "zookeeper.isro"
_CONS = "zookeeper.cons"
_CONF = "zookeeper.conf"
_PEERS = "zookeeper.peers"
_TREE = "zookeeper.tree"
_LOG = "zookeeper.log"


_STATUS_COMMANDS = (_RUOK, _SRVR, _MNTR, _ISRO)
_DEFAULT_PORT = 2181
_RECENT_S = 300
_SERVING_MODES = ("leader", "follower", "observer", "standalone")


@subsystem("zookeeper", [_CONFIG, _RUOK, _SRVR, _MNTR, _ISRO, _CONS, _CONF, _PEERS, _TREE, _LOG], groups=["zookeeper"])
def build(evidence: Evidence) -> Zookeeper:
    """The server's configuration and its replies to the four-letter words. Where two replies have a value, either will do."""
    running = daemons.is_running(evidence, "zookeeper")
    config = _config(evidence)
    unanswered = _unanswered_commands(evidence, running, config)
    replies = _Replies(
        ruok=_reply(evidence, _RUOK, zookeeper.parse_ruok),
        srvr=_reply(evidence, _SRVR, zookeeper.parse_srvr),
        mntr=_reply(evidence, _MNTR, zookeeper.parse_mntr),
        isro=_reply(evidence, _ISRO, zookeeper.parse_isro),
    )
    mode = replies.srvr.get("mode") or replies.mntr.get("mode")
    metrics = replies.mntr.get("values") or {}
    if replies.ruok or mode:
        # A server that answers is running, whatever its process is called.
        running = True
    tls_only = _is_tls_only(config, running, replies)
    if tls_only:
        unanswered = {}
        evidence.note_gap("ZooKeeper accepts only TLS connections, so it could not be asked")
    log = log_summary.build(evidence, _LOG)

    second_status = evidence.read_second_sample(_SRVR, zookeeper.parse_srvr, accept=(0, 1)) or {}
    server = Zookeeper(
        running=running,
        config=config,
        tls_only=tls_only,
        requires_authentication=_requires_authentication(evidence, config, log),
        ruok=replies.ruok.get("answer") or unanswered.get(_RUOK),
        serving=_is_serving(mode, replies, unanswered),
        mode=mode,
        version=replies.srvr.get("version") or replies.mntr.get("version"),
        zxid=replies.srvr.get("zxid"),
        latency_ms=replies.srvr.get("latency_ms") or Latency(min=None, avg=None, max=None),
        outstanding=_first_known(replies.srvr.get("outstanding"), metrics.get("outstanding_requests")),
        connections=_first_known(replies.srvr.get("connections"), metrics.get("num_alive_connections")),
        read_only=_first_known(replies.isro.get("read_only"), replies.srvr.get("read_only")),
        followers_synced=metrics.get("synced_followers"),
        clients=_clients(evidence),
        limits=_limits(evidence),
        open_files=metrics.get("open_file_descriptor_count"),
        max_open_files=metrics.get("max_file_descriptor_count"),
        outstanding_again=second_status.get("outstanding"),
        samples=_samples(replies.srvr, second_status, evidence.seconds_between(_SRVR)),
        ephemerals=metrics.get("ephemerals_count"),
        data_size_bytes=metrics.get("approximate_data_size"),
        peers=daemons.read_connections(evidence, _PEERS),
        tree=_tree(evidence),
        log=log,
    )
    evidence.require_any(server, "nothing was collected about ZooKeeper", besides="latency_ms")
    return server


def _config(evidence: Evidence) -> Config | None:
    """The settings in zoo.cfg, and the number in the myid file."""
    text = evidence.text_optional(_CONFIG, accept=(0, 1))
    if text is None:
        return None
    truncated = evidence.ended_early(_CONFIG)
    if truncated:
        text = complete_lines(text)  # "clientPort=218" may have been 2181
    files = sections_by_name(text, is_name=lambda name: name == "myid")
    settings = evidence.parse_section(_CONFIG, files[""], zookeeper.parse_config) if "" in files else None
    if settings is None:
        evidence.note_gap(f"{_CONFIG}: zoo.cfg was not read")
        return None
    config = Config(
        servers=settings["servers"],
        my_id=settings["my_id"],
        client_port=settings["client_port"],
        secure_client_port=settings["secure_client_port"],
        requires_authentication=settings["requires_authentication"],
        data_dir=settings["data_dir"],
        data_log_dir=settings["data_log_dir"],
    )
    my_id_file = files.get("myid")
    if truncated and my_id_file is None:
        # The server lines may have been truncated.
        config["servers"] = None
        return config
    if config["servers"] is None:
        evidence.note_gap(f"{_CONFIG}: the file with the list of servers (dynamicConfigFile) was not read")
    if my_id_file is not None and my_id_file.text.strip():
        config["my_id"] = evidence.parse_section(_CONFIG, my_id_file, zookeeper.parse_my_id)
    elif config["servers"]:  # a standalone server needs no ID
        evidence.note_gap(f"{_CONFIG}: the myid file was not read")
    return config


def _is_tls_only(config: Config | None, running: bool | None, replies: _Replies) -> bool | None:
    if config is None:
        return None
    secure_port = config["secure_client_port"]
    has_plain_port = config["client_port"] not in (None, secure_port)
    # A server that answers was started with another configuration.
    return bool(secure_port) and not has_plain_port and running is not False and not any(replies)


def _requires_authentication(evidence: Evidence, config: Config | None, log: log_summary.Log | None) -> bool | None:
    """No four-letter word shows this, and a session of our own would spoil the average latency of a quiet server."""
    processes = [process for process in daemons.read_processes(evidence) or () if identify_program(process["command"]) == "zookeeper"]
    arguments = {argument for process in processes for argument in process["command"].split()}
    if any(f"-Dzookeeper.{switch}=true" in arguments for switch in zookeeper.AUTHENTICATION_SWITCHES):
        return True
    # The restart that ends the refusals leaves them in the log.
    within_s = min([_RECENT_S, *(process["age_s"] for process in processes if process["age_s"] is not None)])
    if log and _has_refused_a_client(log, within_s):
        return True
    return config["requires_authentication"] if config else None


def _has_refused_a_client(log: log_summary.Log, within_s: int) -> bool:
    ages_s = (group["age_s"] for group in log["messages"] if group["signature"] == "zookeeper_authentication_required")
    return any(age_s is not None and age_s < within_s for age_s in ages_s)


def _unanswered_commands(evidence: Evidence, running: bool | None, config: Config | None) -> dict[str, daemons.NoAnswer]:
    """Why status commands got no answer. Leaves out refusals if the server may be listening on another address."""
    unanswered: dict[str, daemons.NoAnswer] = {}
    for command_id in _STATUS_COMMANDS:
        reason = daemons.why_unanswered(evidence, command_id)
        if reason is not None:
            unanswered[command_id] = reason
    if "refused" not in unanswered.values():
        return unanswered
    port = config["client_port"] if config else None
    if daemons.refusal_is_conclusive(evidence, _RUOK, running, port, (_DEFAULT_PORT,)):
        return unanswered
    return {command_id: reason for command_id, reason in unanswered.items() if reason != "refused"}


def _reply(evidence: Evidence, command_id: str, parse: Parser[Any]) -> Mapping[str, Any]:
    """The reply to a four-letter word. Getting no answer is a fact about the server, not a gap."""
    if daemons.why_unanswered(evidence, command_id) is not None:
        return {}
    return evidence.read_optional(command_id, parse, accept=(0, 1)) or {}


def _first_known(preferred: Any, fallback: Any) -> Any:
    return fallback if preferred is None else preferred


def _is_serving(mode: str | None, replies: _Replies, unanswered: Mapping[str, daemons.NoAnswer]) -> bool | None:
    """Whether the server accepts reads and writes, in a quorum or standalone."""
    statuses = (replies.srvr, replies.mntr, replies.isro)
    # The commands are sent in sequence. If any reply says "not serving", the server is unreliable.
    if mode == "read-only" or any(status.get("serving") is False for status in statuses):
        return False
    if mode in _SERVING_MODES or any(status.get("read_only") is False for status in statuses):
        return True
    if "refused" in unanswered.values():
        return False
    # One reply can be lost, but a server that accepts connections and never replies is not serving.
    never_replies = len(unanswered) == len(_STATUS_COMMANDS)
    return False if never_replies else None


def _samples(first: Mapping[str, Any], second: Mapping[str, Any], seconds: float | None) -> list[Sample] | None:
    if seconds is None:
        return None
    samples = []
    for after_s, status in ((0.0, first), (seconds, second)):
        if any(status.get(name) is None for name in ("zxid", "nodes", "outstanding")):
            return None
        samples.append(Sample(after_s=after_s, zxid=int(status["zxid"], 16), nodes=status["nodes"], outstanding=status["outstanding"]))
    return samples


def _clients(evidence: Evidence) -> list[Client] | None:
    """Connections by client address, excluding four-letter-word queries such as ours."""
    reply = evidence.read_if_answered(_CONS, zookeeper_cons.parse)
    if reply is None or not reply["serving"]:
        return None
    by_address: dict[str, list[zookeeper_cons.Connection]] = {}
    for connection in reply["connections"]:
        if connection["session"] is not None:
            by_address.setdefault(connection["address"], []).append(connection)
    return [_client(address, by_address[address]) for address in sorted(by_address)]


def _client(address: str, connections: list[zookeeper_cons.Connection]) -> Client:
    latencies = [connection["latency_max_ms"] for connection in connections if connection["latency_max_ms"] is not None]
    return Client(
        address=address,
        connections=len(connections),
        queued=sum(connection["queued"] or 0 for connection in connections),
        latency_max_ms=max(0, *latencies) if latencies else None,
    )


def _limits(evidence: Evidence) -> Limits | None:
    reply = evidence.read_if_answered(_CONF, zookeeper.parse_conf)
    if reply is None or not reply["serving"]:
        return None
    return Limits(
        max_client_connections=reply["max_client_connections"],
        min_session_timeout_ms=reply["min_session_timeout_ms"],
        max_session_timeout_ms=reply["max_session_timeout_ms"],
    )


def _tree(evidence: Evidence) -> list[Node] | None:
    """The nodes under which MidoNet may store its data. None, without a gap, if not collected."""
    if not evidence.was_collected(_TREE):
        return None
    nodes = evidence.read_optional(_TREE, zookeeper_tree.parse)
    if nodes is None:
        return None
    for node in nodes:
        if node["exists"] is None:
            evidence.note_gap(f"{_TREE}: the server answered with error {node['error']} for {node['path']}")
    return [Node(path=node["path"], exists=node["exists"], children=node["children"]) for node in nodes]
