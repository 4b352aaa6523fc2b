# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Relations between servers and agents: voter connections, clients, and settings that must agree."""

from __future__ import annotations

import re
from collections import Counter
from typing import Annotated, TypedDict

from .....module_utils._host.facts._log import Log, Message
from .....module_utils._host.facts.zookeeper import Server
from ..entry import HostEntry
from ..hosts import NO_SECOND_ROUND, Entry, Facts, Fleet, Host, Lists, about, host_of, is_address


class Voter(HostEntry):
    running: Annotated[bool | None, "Whether the server runs."]
    witnesses: Annotated[int | None, "Other voters that tried to connect and reach at least one voter (count); null when there is none."]
    closed_for: Annotated[list[str] | None, "The voters that cannot reach this one."]
    closed_count: Annotated[int | None, "Their number."]
    results: Annotated[list[str], "Their results: refused, timeout or unreachable."]


class EnsembleClient(HostEntry):
    running: Annotated[bool | None, "Whether the agent runs."]
    uptime_s: Annotated[int | None, "For how long, in seconds."]
    is_client: Annotated[bool | None, "Whether a server has a connection from one of the addresses of the host."]


class ServerMessage(HostEntry):
    service: Annotated[str, "Whose log it is: zookeeper, cassandra or api."]
    peer: Annotated[str, "Inventory name of the server that the message is about; empty when it names none."]
    signature: Annotated[str | None, "The message's signature; error if it is not recognised."]
    message: Annotated[str, "The log message."]
    count: Annotated[int, "How often, in the part that was read."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    kept: Annotated[bool | None, "Whether the server keeps a log where it is looked for."]


class CassandraConfig(HostEntry):
    cluster_name: Annotated[str | None, "Name of the cluster."]
    common_cluster_name: Annotated[str | None, "The name that most servers have."]
    same_cluster: Annotated[bool | None, "Whether it is that of most servers."]
    listen_address: Annotated[str | None, "Address for other servers."]
    listens_on_own: Annotated[bool | None, "Whether the host has this address."]
    rpc_address: Annotated[str | None, "Address for clients."]
    only_for_itself: Annotated[
        bool | None,
        "Whether clients on other hosts, which there are, cannot reach it because it is a loopback address.",
    ]
    seeds: Annotated[list[str] | None, "Addresses of the seeds."]
    seeds_known: Annotated[int | None, "Seeds that may be servers of the inventory (count)."]


class ServerFacts(TypedDict):
    zookeeper_voters: Annotated[
        list[Voter] | None,
        "Voters of the ZooKeeper ensemble, and who reaches them for elections; null without a second round.",
    ]
    zookeeper_members: Annotated[list[EnsembleClient], "Agents, and whether they are clients of the ensemble."]
    server_messages: Annotated[
        list[ServerMessage],
        "Known messages in the logs of servers, the latest of each; one entry with an empty signature for a log that has none.",
    ]
    cassandra_configs: Annotated[list[CassandraConfig], "Each server's cassandra.yaml settings, compared with the others."]


_PEERS = "zookeeper.peers"
_CLIENTS = "zookeeper.cons"
# Log signatures to report for each server, except those that have their own check.
_WORTH = {
    "zookeeper": (
        "zookeeper_shutdown", "zookeeper_peer_unreachable", "zookeeper_frame_too_long", "disk_full", "zookeeper_slow_disk",
        "zookeeper_bad_config", "zookeeper_corrupt_data", "zookeeper_my_id_missing", "out_of_memory",
    ),
    "cassandra": (
        "cassandra_disk_failed", "disk_full", "cassandra_fatal", "cassandra_corrupt_table", "cassandra_messages_dropped",
        "cassandra_cluster_name", "cassandra_seeds_unreachable", "out_of_memory",
    ),
    "api": (
        "cluster_start_failed", "tunnel_key_failed", "zookeeper_session_expired", "zookeeper_exit", "vtep_error", "neutron_sync_failed",
        "out_of_memory",
    ),
}  # fmt: skip
# Services for which every error counts. ZooKeeper and the API log many harmless errors.
_EVERY_ERROR = ("cassandra",)
_RECENT_S = 300  # a shorter log may not cover the period being checked
_NONE_THERE = ".log: no log:"
_ELECTION = re.compile(r"Cannot open channel to (\d{1,9}) at election address \S*?/?\[?([0-9a-fA-F.:]+?)\]?:\d+(?!\S)")


def build(fleet: Fleet) -> Lists:
    servers = [host for host in fleet.hosts if host.is_in("zookeeper")]
    asked = [host for host in servers if host.zookeeper["peers"] is not None]
    shared = [{"host": host.name, "item": _PEERS} for host in asked]
    seen = [{"host": host.name, "item": _CLIENTS} for host in servers]
    return {
        "zookeeper_voters": (_voters(fleet, servers, asked), about("known", "", ("agent.processes",), shared))
        if asked
        else (None, about("not_applicable", NO_SECOND_ROUND, (_PEERS,))),
        "server_messages": (_messages(fleet), about("known", "", ("zookeeper.log", "cassandra.log", "api.log"))),
        "cassandra_configs": (_configs(fleet), about("known", "", ("cassandra.config", "underlay.ip_addr"))),
        "zookeeper_members": (_members(fleet, servers), about("known", "", ("agent.processes", "underlay.ip_addr"), seen)),
    }


# --- connections between voters


def others(fleet: Fleet, host: Host) -> list[Server]:
    """The other voters in a server's list that have an election port."""
    config = host.zookeeper_config
    own = config["my_id"]
    return [
        line
        for line in config["servers"] or ()
        if not line["observer"]
        and line["election_port"]
        and line["id"] != own
        and fleet.named(line["host"]) != host.name
        and not (is_loopback(line["host"]) or line["host"] in ("0.0.0.0", "::"))
    ]


def election_address(line: Server) -> str:
    """A voter's election endpoint, as address:port."""
    name = line["host"]
    return f"[{name}]:{line['election_port']}" if ":" in name else f"{name}:{line['election_port']}"


def _voters(fleet: Fleet, servers: list[Host], asked: list[Host]) -> list[Entry]:
    """One entry per voter, with the voters that reach it. A voter that reaches no other is itself cut off, and does not count."""
    reached: dict[str, dict[str, str]] = {}  # connection results by voter and witness
    for host in asked:
        attempts = {str(one["server"]): str(one["result"]) for one in host.zookeeper["peers"] or ()}
        found = {
            fleet.named(host_of(server)): result for server, result in attempts.items() if result not in ("no_tool", "unresolved", "None")
        }
        if "open" in found.values():
            for voter, result in found.items():
                reached.setdefault(voter, {})[host.name] = result
    return [_voter(host, reached.get(host.name, {})) for host in servers if _votes(fleet, host)]


def _votes(fleet: Fleet, host: Host) -> bool:
    own = host.zookeeper_config["my_id"]
    watches = any(line["observer"] for line in _lines(host) if line["id"] == own)
    return bool(others(fleet, host)) and not watches


def _voter(host: Host, results: dict[str, str]) -> Entry:
    closed = sorted(name for name, result in results.items() if result != "open")
    running = host.zookeeper["running"]
    return {
        "host": host.name,
        "running": running,
        "witnesses": len(results) or None,
        "closed_for": closed if results else None,
        "closed_count": len(closed) if results else None,
        "results": sorted({result for result in results.values() if result != "open"}),
        "reason": host.why("zookeeper") if running is None else None if results else "no connected voter tested it",
    }


# --- agents among the clients


def _members(fleet: Fleet, servers: list[Host]) -> list[Entry]:
    """One entry for each agent: whether a server of the ensemble has a connection from one of its addresses."""
    clients = {host.name: _clients(host) for host in servers}
    silent = [name for name, found in clients.items() if found is None]
    strangers = sorted({line["host"] for host in servers for line in _lines(host) if not fleet.named(line["host"])})
    everywhere: set[str] = set()
    for name, found in clients.items():
        # A client on the server's own host may come by the loopback address.
        everywhere.update(name if is_loopback(address) else address for address in found or ())
    return [_member(host, everywhere, silent, strangers, fleet) for host in fleet.agents] if servers else []


def _member(host: Host, everywhere: set[str], silent: list[str], strangers: list[str], fleet: Fleet) -> Entry:
    agent = host.agent
    seen = any(source[0] in everywhere for source in host.sources) or not everywhere.isdisjoint(
        [host.name, str(host.own_info["address"]), *(row["address"] for row in host.facts["addresses"] or ())]
    )
    reason = None
    if not seen and (host.facts["addresses"] is None or not host.is_complete("addresses")):
        reason = host.why("addresses")
    elif not seen and silent:
        reason = f"{', '.join(silent)} did not list clients"
        reason += "" if fleet.by_name[silent[0]].facts["zookeeper"] is not None else f": {fleet.by_name[silent[0]].why('zookeeper')}"
    elif not seen and strangers:
        reason = f"it may be a client of {', '.join(strangers)}, which is not in the inventory"
    return {
        "host": host.name,
        "running": agent["running"],
        "uptime_s": agent["uptime_s"],
        "is_client": True if seen else None if reason else False,
        "reason": host.why("agent") if agent["running"] is None else reason,
    }


def _lines(host: Host) -> list[Server]:
    return host.zookeeper_config["servers"] or []


def _clients(host: Host) -> list[str] | None:
    """The addresses of a server's clients; empty if it is not serving."""
    told = host.zookeeper
    if told["serving"] is False:
        return []
    found = told["clients"]
    if found is None or not host.is_complete("zookeeper", _CLIENTS):
        return None
    return [one["address"] for one in found]


def is_loopback(address: str) -> bool:
    return address == "localhost" or address.startswith("127.") or address in ("::1", "0:0:0:0:0:0:0:1")


# --- what servers say in their logs


def _messages(fleet: Fleet) -> list[Entry]:
    """One entry for each known message of each server's log; one with an empty signature for a log that has none."""
    return [entry for host in fleet.hosts for service in _WORTH if host.is_in(service) for entry in _of_log(fleet, host, service)]


def _log(host: Host, service: str) -> Log | None:
    told = {"zookeeper": host.facts["zookeeper"], "cassandra": host.facts["cassandra"], "api": host.facts["api"]}[service]
    return told and told["log"]


def _of_log(fleet: Fleet, host: Host, service: str) -> list[Entry]:
    log = _log(host, service)
    nothing = {"host": host.name, "service": service, "peer": "", "message": "", "count": 0}
    nothing |= {"kept": True, "signature": None, "age_s": None, "reason": None}
    if log is None:
        why = _why_no_log(host, service)
        return [{**nothing, "kept": False if _NONE_THERE in why else None, "reason": why}]
    known = [one for one in log["signatures"] if one["signature"] in _WORTH[service] and not _is_over(fleet, host, one)]
    if service in _EVERY_ERROR:
        known += [
            {"signature": "error", "count": 1, "last": None, "age_s": one["age_s"], "message": one["message"]}
            for one in log["newest"][-1:]
            if _is_plain_error(one)
        ]
    if not known:
        reason = _why_not_whole(log)
        return [{**nothing, "reason": reason} if reason else {**nothing, "signature": "", "age_s": 0.0}]
    return [
        {
            **nothing,
            "peer": _peer(fleet, one),
            **{name: one.get(name) for name in ("signature", "message", "count", "age_s")},
            "reason": None if one["age_s"] is not None else "the log has no usable timestamps",
        }
        for one in known
    ]


def _is_over(fleet: Fleet, host: Host, message: Facts) -> bool:
    """Whether a connection error between voters, which is normal at startup, is resolved because both are in the ensemble."""
    peer = fleet.by_name.get(_peer(fleet, message))
    return peer is not None and all(one.zookeeper["mode"] in ("leader", "follower", "observer") for one in (host, peer))


def _why_not_whole(log: Log) -> str:
    """Why recent messages may be missing from the log; empty if it is complete."""
    back = log["reaches_back_s"]
    if back is not None and back < _RECENT_S:
        return f"the log covers only the last {back:.0f} s"
    return "the end of the log is missing" if log["errors_last_hour"] is None else ""


def _is_plain_error(record: Message) -> bool:
    return record["level"] in ("error", "fatal") and record["signature"] is None


def _peer(fleet: Fleet, message: Facts) -> str:
    """The voter that a server could not connect to, found by address or else by server ID."""
    match = _ELECTION.search(str(message["message"]))
    if match is None:
        return ""
    number = int(match.group(1))
    numbered = [host.name for host in fleet.hosts if host.zookeeper_config["my_id"] == number]
    return fleet.named(match.group(2)) or (numbered[0] if len(numbered) == 1 else "")


def _why_no_log(host: Host, service: str) -> str:
    if host.get(service) is None:
        return host.why(service)
    reasons = host.reason(service).split("; ")
    return "; ".join(reason for reason in reasons if reason.startswith(f"{service}.log")) or f"{service}.log was not collected"


# --- Cassandra's configurations


def _configs(fleet: Fleet) -> list[Entry]:
    nodes = [host for host in fleet.hosts if host.is_in("cassandra")]
    counted = Counter(name for host in nodes if (name := host.cassandra_config["cluster_name"]))
    # In a tie, prefer the agents' default name.
    common = max(counted, key=lambda name: (counted[name], name == "midonet", name), default=None)
    return [_config(fleet, host, nodes, common) for host in nodes]


def _config(fleet: Fleet, host: Host, nodes: list[Host], common: str | None) -> Entry:
    config, read = host.cassandra_config, host.cassandra["config"] is not None
    name, seeds, rpc = config["cluster_name"], config["seeds"], str(config["rpc_address"] or "")
    own = _is_own(fleet, host, str(config["listen_address"] or "")) if read else None
    alone = len(nodes) < 2
    known = [seed for seed in seeds or () if (alone and is_loopback(seed)) or fleet.named(seed) or not is_address(seed)]
    return {
        "host": host.name,
        "cluster_name": name,
        "common_cluster_name": common,
        "same_cluster": name == common if name is not None else None,
        "listen_address": config["listen_address"],
        "listens_on_own": own,
        "rpc_address": config["rpc_address"],
        # Agents elsewhere cannot connect then.
        "only_for_itself": (is_loopback(rpc) and _is_used_elsewhere(fleet, host)) if read else None,
        "seeds": seeds,
        "seeds_known": len(known) if seeds is not None else None,
        "reason": host.why("cassandra") if not read else None if own is not None else "the owner of listen_address is unknown",
    }


def _is_own(fleet: Fleet, host: Host, address: str) -> bool | None:
    """Whether the host has the address. An empty address means the host's own name."""
    if not address:
        return True
    if not is_address(address):
        return True if fleet.named(address) == host.name or address == "localhost" else None
    if host.facts["addresses"] is None:
        return None
    return any(row["address"] == address for row in host.facts["addresses"] or ()) or (None if not host.is_complete("addresses") else False)


def _is_used_elsewhere(fleet: Fleet, host: Host) -> bool:
    agents = (one.facts for one in fleet.agents if one is not host)
    told = (part for agent in agents for part in (agent["agent_config"], agent["agent_settings"]))
    return any(part["cassandra_servers"] for part in told if part)
