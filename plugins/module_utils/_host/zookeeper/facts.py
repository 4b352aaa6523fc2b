# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about a ZooKeeper server from its configuration, its log and its replies to the four-letter words."""

from __future__ import annotations

from typing import Any, Mapping, TypedDict, TypeVar

from ..annotated import Annotated
from ..evidence import Evidence, Parser, complete_lines, sections_by_name, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import blank
from ..services import daemons, log_summary
from ..services.programs import identify_program
from . import four_letter_words, latency, purge, zoo_cfg, zookeeper_tree
from .four_letter_words import Connection, Latency, Limits, Mode, Ruok, Status
from .purge import Purge
from .votes import Vote, votes_in
from .zoo_cfg import Config
from .zookeeper_tree import Node


class Client(TypedDict):
    """The sessions from one client address."""

    address: Annotated[str, "The client address."]
    connections: Annotated[int, "Connections with a session (count)."]
    queued: Annotated[int, "Outstanding requests (count)."]
    latency_max_ms: Annotated[int | None, "Maximum latency, in milliseconds."]


class Sample(TypedDict):
    """The server's copy of the data at one moment."""

    after_s: Annotated[float, "Time since the first sample, in seconds."]
    zxid: Annotated[int, "The last transaction that it applied (id)."]
    nodes: Annotated[int, "Nodes in its tree (count)."]
    outstanding: Annotated[int, "Requests waiting (count)."]


class Zookeeper(Status):
    """A ZooKeeper server."""

    running: Annotated[bool | None, "ZooKeeper is running."]
    config: Config | None
    votes: Annotated[list[Vote] | None, "Groups and weights; empty if a plain majority decides, and null without a list of servers."]
    tls_only: Annotated[bool | None, "It runs and accepts only TLS, so it could not be queried; null if its configuration was not read."]
    requires_authentication: Annotated[
        bool | None, "Its configuration, command line or log shows that clients must authenticate; null if its configuration was not read."
    ]
    ruok: Annotated[
        Ruok | None,
        "The reply to ruok: imok, not_allowed (not whitelisted), silent (connected, no reply), refused or timeout.",
    ]
    probe_failure: Annotated[str | None, "Why a running server responded to no status command, as a clause; otherwise null."]
    clients: Annotated[list[Client] | None, "Clients with a session, by address; null if not reported."]
    limits: Limits | None
    autopurge: Annotated[Purge | None, "The effect of the purge interval; null if the configuration was not read or understood."]
    current_latency_ms: Annotated[int | None, "How long a request takes now, in milliseconds; null if nothing shows it."]
    later_mode: Annotated[Mode | None, "Its mode at the second sample; null if it reported none."]
    outstanding_again: Annotated[int | None, "Outstanding requests at the second sample (count); null without a second round."]
    samples: Annotated[list[Sample] | None, "Its data in both rounds; null unless it reported them twice."]
    peers: Annotated[
        list[daemons.Connection] | None,
        "The result of connecting to each other server's election port; null without a second round.",
    ]
    tree: Annotated[list[Node] | None, "Top-level nodes and MidoNet's root nodes; null if not requested or not reported."]
    log: Annotated[log_summary.Log | None, "Summary of the server's recent logs; null if they were not read."]


T = TypeVar("T")

_CONFIG = "zookeeper.config"
_RUOK = "zookeeper.ruok"
_SRVR = "zookeeper.srvr"
_MNTR = "zookeeper.mntr"
_ISRO = "zookeeper.isro"
_CONS = "zookeeper.cons"
_CONF = "zookeeper.conf"
_REQUEST = "zookeeper.request"
_PEERS = "zookeeper.peers"
_TREE = "zookeeper.tree"
_LOG = "zookeeper.log"

_STATUS_COMMANDS = (_RUOK, _SRVR, _MNTR, _ISRO)
_DEFAULT_PORT = 2181
_RECENT_S = 300
_SERVING_MODES = ("leader", "follower", "observer", "standalone")


@subsystem("zookeeper", [_CONFIG, _RUOK, _SRVR, _MNTR, _ISRO, _CONS, _CONF, _REQUEST, _PEERS, _TREE, _LOG], groups=["zookeeper"])
def build(evidence: Evidence) -> Zookeeper:
    """Build a ZooKeeper server's facts from its configuration, process, log and replies to the four-letter words.

    ruok, srvr, mntr and isro each report part of the status, and any of them may fail. srvr is sent again in round 2 as a second sample.

    Raises:
        Missing: Nothing at all is known about the server.
    """
    running = daemons.is_running(evidence, "zookeeper")
    config = _read_config(evidence)
    no_response_reasons = _commands_without_response(evidence, running, config)
    ruok = _read_reply(evidence, _RUOK, four_letter_words.parse_ruok)
    srvr = _read_reply(evidence, _SRVR, four_letter_words.parse_srvr)
    mntr = _read_reply(evidence, _MNTR, four_letter_words.parse_mntr)
    isro = _read_reply(evidence, _ISRO, four_letter_words.parse_isro)
    replies = [reply for reply in (isro, srvr, mntr) if reply]
    second_status = evidence.read_second_sample(_SRVR, four_letter_words.parse_srvr, accept=(0, 1))
    srvr_failure = None if replies or ruok else no_response_reasons.get(_SRVR, daemons.no_response_reason(evidence, _SRVR))
    status = merge_replies(replies)
    if ruok or status["mode"]:
        # A server that responds is running, whatever its process is called.
        running = True
    tls_only = _is_tls_only(config, running, has_replied=bool(ruok or replies))
    if tls_only:
        # The plain-text queries were bound to fail, so they show nothing about the server's health.
        no_response_reasons = {}
        srvr_failure = None
        evidence.note_gap("ZooKeeper accepts only TLS connections, so it could not be queried")
    status["serving"] = is_serving(status["mode"], replies, no_response_reasons)
    log = log_summary.build(evidence, _LOG)

    connections = evidence.read_if_present(_CONS, four_letter_words.parse_zookeeper_cons) or []
    timed_request_ms = evidence.read_if_present(_REQUEST, latency.parse_timed_request)
    server = Zookeeper(
        **status,
        running=running,
        config=config,
        votes=_read_votes(evidence, config),
        tls_only=tls_only,
        requires_authentication=_requires_authentication(evidence, config, log),
        ruok=ruok or no_response_reasons.get(_RUOK),
        probe_failure=daemons.describe_no_response(srvr_failure, running),
        later_mode=second_status["mode"] if second_status else None,
        clients=clients_of(connections),
        current_latency_ms=latency.estimate(timed_request_ms, connections, srvr, second_status),
        limits=evidence.read_if_present(_CONF, four_letter_words.parse_conf),
        autopurge=purge.effect_of(config["purge_interval"], status["version"]) if config else None,
        outstanding_again=second_status["outstanding"] if second_status else None,
        samples=_samples(srvr, second_status, evidence.seconds_between(_SRVR)),
        peers=daemons.read_connections(evidence, _PEERS),
        tree=_read_tree(evidence),
        log=log,
    )
    # latency_ms is a dict even if nothing is known, so it must not count as a result.
    evidence.require_any(server, "nothing was collected about ZooKeeper", ignored_field="latency_ms")
    return server


def _read_config(evidence: Evidence) -> Config | None:
    """Parse zoo.cfg and the myid file, or return None if zoo.cfg could not be read. Missing parts are noted as gaps in the facts."""
    text = evidence.text_optional(_CONFIG, accept=(0, 1))
    if text is None:
        return None
    truncated = evidence.ended_early(_CONFIG)
    if truncated:
        text = complete_lines(text)  # "clientPort=218" may have been 2181
    files = sections_by_name(text, is_name=lambda name: name == "myid")
    my_id_file = files.get("myid")
    my_id = evidence.parse_nonblank_section(_CONFIG, my_id_file, zoo_cfg.parse_my_id)
    zoo_cfg_file = files.get("")  # printed first, without a section header
    config = evidence.parse_section(_CONFIG, zoo_cfg_file, lambda zoo_text: zoo_cfg.parse_config(zoo_text, my_id))
    if config is None:
        evidence.note_gap(f"{_CONFIG}: zoo.cfg was not read", _CONFIG)
        return None
    if truncated and my_id_file is None:
        # The output ended inside zoo.cfg, which comes before myid, so the list of servers may be incomplete.
        config["servers"] = None
        return config
    if config["servers"] is None:
        evidence.note_gap(f"{_CONFIG}: the file with the list of servers (dynamicConfigFile) was not read", _CONFIG)
    if my_id is None and config["servers"]:  # a standalone server needs no ID
        evidence.note_gap(f"{_CONFIG}: the myid file was not read", _CONFIG)
    return config


def _read_votes(evidence: Evidence, config: Config | None) -> list[Vote] | None:
    if not config or not config["servers"]:
        return None
    text = sections_by_name(evidence.stdout(_CONFIG), is_name=lambda name: name == "myid")[""].text
    return votes_in(zoo_cfg.read_settings(Scan(text)))


def _is_tls_only(config: Config | None, running: bool | None, has_replied: bool) -> bool | None:
    """Return whether the server could not be queried because it accepts only TLS, or None if its configuration is unknown.

    A server that is known to be stopped does not count. `has_replied` is whether it replied to any four-letter word.
    """
    if config is None:
        return None
    secure_port = config["secure_client_port"]
    has_plain_port = config["client_port"] not in (None, secure_port)
    if not secure_port or has_plain_port:
        return False
    # A server that replied in plain text was started with a different configuration.
    return running is not False and not has_replied


def _requires_authentication(evidence: Evidence, config: Config | None, log: log_summary.Log | None) -> bool | None:
    """Return whether clients must authenticate, according to the command line, recent refusals in the log, or zoo.cfg.

    No four-letter word shows this, and the server grants a session before it refuses the first request. The result is None if only zoo.cfg
    could decide it, and that was not read.
    """
    processes = [process for process in daemons.read_processes(evidence) or () if identify_program(process["command"]) == "zookeeper"]
    arguments = {argument for process in processes for argument in process["command"].split()}
    if any(f"-Dzookeeper.{switch}=true" in arguments for switch in zoo_cfg.AUTHENTICATION_SWITCHES):
        return True
    # Ignore refusals from before the last restart, which may have turned authentication off.
    process_ages_s = [process["age_s"] for process in processes if process["age_s"] is not None]
    within_s = min([_RECENT_S, *process_ages_s])
    if log and _has_refused_a_client(log, within_s):
        return True
    return config["requires_authentication"] if config else None


def _has_refused_a_client(log: log_summary.Log, within_s: int) -> bool:
    """Return whether ZooKeeper logged the refusal of an unauthenticated client in the last `within_s` seconds."""
    ages_s = (group["age_s"] for group in log["messages"] if group["signature"] == "zookeeper_authentication_required")
    return any(age_s is not None and age_s < within_s for age_s in ages_s)


def _commands_without_response(evidence: Evidence, running: bool | None, config: Config | None) -> dict[str, daemons.NoResponse]:
    """Return the reason ("refused", "timeout" or "silent") for each status command that got no response, by command ID.

    Refused connections are left out if the server may be listening on an address other than the one that was tried.
    """
    # Once the listen queue of a hung server is full, every command times out while connecting.
    if running and all(evidence.timed_out(command_id) and not evidence.stdout(command_id) for command_id in _STATUS_COMMANDS):
        return dict.fromkeys(_STATUS_COMMANDS, "timeout")
    no_response_reasons: dict[str, daemons.NoResponse] = {}
    for command_id in _STATUS_COMMANDS:
        reason = daemons.no_response_reason(evidence, command_id)
        if reason is not None:
            no_response_reasons[command_id] = reason
    if "refused" not in no_response_reasons.values():
        return no_response_reasons
    port = config["client_port"] if config else None
    if daemons.refusal_is_conclusive(evidence, _RUOK, running, configured_port=port, default_ports=(_DEFAULT_PORT,)):
        return no_response_reasons
    return {command_id: reason for command_id, reason in no_response_reasons.items() if reason != "refused"}


def _read_reply(evidence: Evidence, command_id: str, parse: Parser[T]) -> T | None:
    """Parse the reply to a four-letter word, or return None if there is no usable reply.

    A server's failure to respond is itself a result, so it does not mark the facts as incomplete.
    """
    if daemons.no_response_reason(evidence, command_id) is not None:
        return None
    return evidence.read_optional(command_id, parse, accept=(0, 1))


def merge_replies(replies: list[Status]) -> Status:
    """Merge the replies to several four-letter words, taking each field from the first reply that has it."""
    status: Status = {**blank(Status), "latency_ms": blank(Latency)}
    for reply in reversed(replies):
        known_fields: Any = {field: value for field, value in reply.items() if value is not None}
        status.update(known_fields)
    return status


def is_serving(mode: str | None, replies: list[Status], no_response_reasons: Mapping[str, daemons.NoResponse]) -> bool | None:
    """Return whether the server accepts reads and writes, in a quorum or standalone, or None if that is unknown.

    Args:
        mode: The role that the server reported, such as "leader", if any.
        replies: The replies to isro, srvr and mntr that were received.
        no_response_reasons: The reason for each status command that got no response, by command ID.
    """
    # The commands are sent one after another, so their replies can differ. One "not serving" outweighs the rest.
    if mode == "read-only" or any(reply["serving"] is False or reply["read_only"] for reply in replies):
        return False
    if mode in _SERVING_MODES or any(reply["read_only"] is False for reply in replies):
        return True
    if "refused" in no_response_reasons.values():
        return False
    # One reply can be lost, but a server that accepts connections and never replies is not serving.
    never_replies = len(no_response_reasons) == len(_STATUS_COMMANDS)
    return False if never_replies else None


def _samples(first: Status | None, second: Status | None, seconds: float | None) -> list[Sample] | None:
    """Return the zxid, node count and queue length of two srvr replies taken `seconds` apart, or None if any value is missing."""
    if first is None or second is None or seconds is None:
        return None
    samples = []
    for after_s, status in ((0.0, first), (seconds, second)):
        if status["zxid"] is None or status["nodes"] is None or status["outstanding"] is None:
            return None
        samples.append(Sample(after_s=after_s, zxid=int(status["zxid"], 16), nodes=status["nodes"], outstanding=status["outstanding"]))
    return samples


def clients_of(connections: list[Connection]) -> list[Client] | None:
    """Summarise the connections by client address, leaving out those without a session, such as four-letter-word queries.

    A real reply to cons includes our own connection, so an empty list means that the clients are unknown, and gives None.
    """
    if not connections:
        return None
    by_address: dict[str, list[Connection]] = {}
    for connection in connections:
        if connection["session"] is not None:
            by_address.setdefault(connection["address"], []).append(connection)
    return [_summarise_client(address, by_address[address]) for address in sorted(by_address)]


def _summarise_client(address: str, connections: list[Connection]) -> Client:
    """Count the connections and queued requests from one address, and find their highest latency (at least 0, or None if unknown)."""
    latencies = [connection["latency_max_ms"] for connection in connections if connection["latency_max_ms"] is not None]
    return Client(
        address=address,
        connections=len(connections),
        queued=sum(connection["queued"] or 0 for connection in connections),
        latency_max_ms=max(0, *latencies) if latencies else None,
    )


def _read_tree(evidence: Evidence) -> list[Node] | None:
    """List the ZooKeeper nodes under which MidoNet may store its data, or return None if the listing is unavailable.

    The command is optional, so its absence does not mark the facts as incomplete. A node that the server could not look up does.
    """
    if not evidence.was_collected(_TREE):
        return None
    nodes = evidence.read_optional(_TREE, zookeeper_tree.parse)
    for node in nodes or ():
        if node["exists"] is None:
            evidence.note_gap(f"{_TREE}: the server returned error {node['error']} for {node['path']}", _TREE)
    return nodes
