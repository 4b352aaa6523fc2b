# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Known messages in the logs of ZooKeeper, Cassandra and the API."""

from __future__ import annotations

import re
from typing import Annotated, Literal, TypedDict

from .....module_utils._host.facts._log import Log, Signature
from ..entry import HostEntry, Lists, about
from ..hosts import Host
from ..index import Fleet


class ServerMessage(HostEntry):
    service: Annotated[str, "Whose log it is: zookeeper, cassandra or api."]
    peer: Annotated[str, "Inventory name of the server that the message is about; empty when it names none."]
    signature: Annotated[str | None, "The message's signature; error if it is not recognised."]
    message: Annotated[str, "The log message."]
    count: Annotated[int, "How often, in the part that was read."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    kept: Annotated[bool | None, "Whether the server keeps a log where it is looked for."]


class ServerLogFacts(TypedDict):
    server_messages: Annotated[
        list[ServerMessage],
        "Known messages in the logs of servers, the latest of each; one entry with an empty signature for a log that has none.",
    ]


_Service = Literal["zookeeper", "cassandra", "api"]

# Log signatures to report for each server, except those that have their own check.
_REPORTED_SIGNATURES: dict[_Service, tuple[str, ...]] = {
    "zookeeper": (
        "zookeeper_shutdown",
        "zookeeper_peer_unreachable",
        "zookeeper_frame_too_long",
        "disk_full",
        "zookeeper_slow_disk",
        "zookeeper_bad_config",
        "zookeeper_corrupt_data",
        "zookeeper_my_id_missing",
        "out_of_memory",
    ),
    "cassandra": (
        "cassandra_disk_failed",
        "disk_full",
        "cassandra_fatal",
        "cassandra_corrupt_table",
        "cassandra_messages_dropped",
        "cassandra_cluster_name",
        "cassandra_seeds_unreachable",
        "out_of_memory",
    ),
    "api": (
        "cluster_start_failed",
        "tunnel_key_failed",
        "zookeeper_session_expired",
        "zookeeper_exit",
        "vtep_error",
        "neutron_sync_failed",
        "out_of_memory",
    ),
}
_MIN_COVERED_S = 300  # a shorter log may not cover the period being checked
_NO_LOG_FILE = ".log: no log:"
_ELECTION_FAILURE = re.compile(r"Cannot open channel to (\d{1,9}) at election address \S*?/?\[?([0-9a-fA-F.:]+?)\]?:\d+(?!\S)")


def build(fleet: Fleet) -> Lists:
    messages: list[ServerMessage] = []
    for host in fleet.hosts:
        for service in _REPORTED_SIGNATURES:
            if host.is_in(service):
                messages += _server_messages(fleet, host, service)
    return {"server_messages": (messages, about("known", "", ("zookeeper.log", "cassandra.log", "api.log")))}


def _server_messages(fleet: Fleet, host: Host, service: _Service) -> list[ServerMessage]:
    """One entry for each known message in a log, or one with an empty signature if it has none."""
    no_message: ServerMessage = {
        "host": host.name,
        "service": service,
        "peer": "",
        "message": "",
        "count": 0,
        "kept": True,
        "signature": None,
        "age_s": None,
        "reason": None,
    }
    facts = host.facts[service]
    if facts is None or facts["log"] is None:
        reason = _why_no_log(host, service)
        kept = False if _NO_LOG_FILE in reason else None
        return [{**no_message, "kept": kept, "reason": reason}]
    messages = _messages_to_report(fleet, host, service, facts["log"])
    if messages:
        return [_server_message(fleet, host, service, message) for message in messages]
    reason = _why_incomplete(facts["log"])
    if reason:
        return [{**no_message, "reason": reason}]
    return [{**no_message, "signature": "", "age_s": 0.0}]


def _server_message(fleet: Fleet, host: Host, service: _Service, message: Signature) -> ServerMessage:
    return {
        "host": host.name,
        "service": service,
        "peer": _unreachable_voter(fleet, message),
        "message": message["message"],
        "count": message["count"],
        "kept": True,
        "signature": message["signature"],
        "age_s": message["age_s"],
        "reason": "the log has no usable timestamps" if message["age_s"] is None else None,
    }


def _messages_to_report(fleet: Fleet, host: Host, service: _Service, log: Log) -> list[Signature]:
    known = [message for message in log["signatures"] if message["signature"] in _REPORTED_SIGNATURES[service]]
    messages = [message for message in known if not _is_resolved(fleet, host, message)]
    # For Cassandra, unrecognised errors count too. ZooKeeper and the API log many harmless ones.
    if service == "cassandra" and log["newest"]:
        last = log["newest"][-1]
        if last["level"] in ("error", "fatal") and last["signature"] is None:
            messages.append(Signature(signature="error", count=1, last=None, age_s=last["age_s"], message=last["message"]))
    return messages


def _is_resolved(fleet: Fleet, host: Host, message: Signature) -> bool:
    """Whether a connection error between voters, which is normal at startup, is resolved because both are in the ensemble."""
    peer = fleet.by_name.get(_unreachable_voter(fleet, message))
    if peer is None:
        return False
    return _is_in_ensemble(host) and _is_in_ensemble(peer)


def _is_in_ensemble(host: Host) -> bool:
    return host.zookeeper["mode"] in ("leader", "follower", "observer")


def _unreachable_voter(fleet: Fleet, message: Signature) -> str:
    """The voter that a server could not connect to, found by address or else by server ID; empty for other messages."""
    match = _ELECTION_FAILURE.search(message["message"])
    if match is None:
        return ""
    server_id, address = match.groups()
    return fleet.named(address) or _server_with_id(fleet, int(server_id))


def _server_with_id(fleet: Fleet, server_id: int) -> str:
    names = [host.name for host in fleet.hosts if host.zookeeper_config["my_id"] == server_id]
    return names[0] if len(names) == 1 else ""


def _why_incomplete(log: Log) -> str:
    """Why recent messages may be missing from the log; empty if it is complete."""
    covered_s = log["reaches_back_s"]
    if covered_s is not None and covered_s < _MIN_COVERED_S:
        return f"the log covers only the last {covered_s:.0f} s"
    if log["errors_last_hour"] is None:
        return "the end of the log is missing"
    return ""


def _why_no_log(host: Host, service: _Service) -> str:
    if host.facts[service] is None:
        return host.why(service)
    command_id = f"{service}.log"
    reasons = [reason for reason in host.reason(service).split("; ") if reason.startswith(command_id)]
    return "; ".join(reasons) or f"{command_id} was not collected"
