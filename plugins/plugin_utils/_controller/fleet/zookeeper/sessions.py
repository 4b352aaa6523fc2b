# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Agents' sessions with ZooKeeper, as the agents and as the servers see them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.services.log_summary import Signature
from ...network import ip
from ..builders import fleet_fact
from ..entry import NO_SECOND_ROUND, Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..known_messages import remedy_for
from .config import configured_servers
from .ensemble import NO_SERVER


class ZookeeperSessions(Struct, kw_only=True):
    """The number of agents that can reach ZooKeeper, and how many of them lack a session."""

    clients: Annotated[int | None, "Agents that run and can connect to a server (count)."] = None
    without: Annotated[int | None, "Those of them that have no session (count)."] = None
    refusal: Annotated[str | None, "The servers that log refused sessions, and their message."] = None
    remedy: Annotated[str | None, "The remedy, if one is known."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class EnsembleClient(HostEntry, kw_only=True):
    """An agent, and whether any ZooKeeper server lists it as a client."""

    running: Annotated[bool | None, "Whether the agent runs."] = None
    uptime_s: Annotated[int | None, "For how long, in seconds."] = None
    is_client: Annotated[bool | None, "Whether a server has a connection from one of the addresses of the host."] = None


class ZookeeperLoad(HostEntry, kw_only=True):
    """A ZooKeeper server's busiest client, compared with the server's connection limit per address."""

    peer: Annotated[str, "Inventory name of the busiest client; empty if it is not in the inventory."]
    serving: Annotated[bool | None, "The server serves clients."] = None
    client: Annotated[str | None, "Address of the client with the most connections; null when none has any."] = None
    connections: Annotated[int | None, "Its connections (count)."] = None
    limit: Annotated[int | None, "Connections that the server takes from one address (count); 0: any number."] = None
    used_ratio: Annotated[float | None, "Part of the limit that the client uses, 0 to 1; 0 when there is no limit."] = None
    refused_age_s: Annotated[float | None, "Seconds since the server last logged too many connections; null if it never did."] = None


_CLIENTS_COMMAND_ID = "zookeeper.cons"
_STARTUP_GRACE_S = 60  # an agent should have a session this long after it starts
_RECENT_REFUSAL_S = 900
_MAX_CITED_AGENTS = 50


@fleet_fact("zookeeper_sessions")
def build_zookeeper_sessions(fleet: Fleet) -> Built[ZookeeperSessions | None]:
    """Summarise how many of the agents that can reach ZooKeeper have a session; null without a server or a second round."""
    servers = fleet.in_group("zookeeper")
    if not servers:
        return None, about("not_applicable", NO_SERVER)
    if all(host.nsdb["zookeeper"] is None for host in fleet.agents):
        return None, about("not_applicable", NO_SECOND_ROUND)
    provenance = about(shared=[{"host": host.name, "item": "nsdb.sessions"} for host in fleet.agents[:_MAX_CITED_AGENTS]])
    return _summarise_sessions(fleet, servers), provenance


@fleet_fact("zookeeper_members")
def build_zookeeper_members(fleet: Fleet) -> Built[list[EnsembleClient]]:
    """List the agents, and whether each is a client of the ZooKeeper ensemble."""
    servers = fleet.in_group("zookeeper")
    shared = [{"host": host.name, "item": _CLIENTS_COMMAND_ID} for host in servers]
    connections = _gather_connections(fleet, servers)
    clients = [_ensemble_client(host, connections) for host in fleet.agents] if servers else []
    return clients, about(evidence=["agent.processes", "underlay.ip_addr"], shared=shared)


@fleet_fact("zookeeper_loads")
def build_zookeeper_loads(fleet: Fleet) -> Built[list[ZookeeperLoad]]:
    """List the ZooKeeper servers, each with the client that has the most connections to it."""
    loads = [_connection_load(fleet, host) for host in fleet.in_group("zookeeper")]
    return loads, about(evidence=[_CLIENTS_COMMAND_ID, "zookeeper.conf", "zookeeper.log"])


def _log_messages(host: Host, signature: str) -> Iterator[Signature]:
    """Yield the messages of one known kind, such as "zookeeper_session_refused", from a ZooKeeper server's log."""
    log = host.zookeeper["log"]
    if log is not None:
        yield from (message for message in log["signatures"] if message["signature"] == signature)


# --- sessions that the agents report


def _summarise_sessions(fleet: Fleet, servers: list[Host]) -> ZookeeperSessions:
    """Count the agents that should have a ZooKeeper session, and those among them that have none.

    The counts are None if none of these agents could report its sessions. If servers recently logged that they refused sessions, the result
    quotes the first server's message and gives the remedy for it.
    """
    counts = {host.name: host.nsdb["zookeeper_sessions"] for host in fleet.agents if _should_have_session(host)}
    known_counts = [count for count in counts.values() if count is not None]
    refusals = {host.name: message for host in servers if (message := _recent_refusal(host))}
    sessions = ZookeeperSessions(clients=len(known_counts), without=known_counts.count(0))
    if counts and not known_counts:
        example = fleet.by_name[min(counts)]
        sessions.clients = None
        sessions.without = None
        sessions.reason = f"{example.name}: {example.why_missing('nsdb')}"
    if refusals:
        message = next(iter(refusals.values()))
        sessions.refusal = f"{', '.join(sorted(refusals))} said: {message}"
        sessions.remedy = remedy_for(message)
    return sessions


def _should_have_session(host: Host) -> bool:
    """Return whether the host's agent is running, has had time to start up, and can connect to a ZooKeeper server."""
    uptime_s = host.agent["uptime_s"] or 0
    if not host.agent["running"] or uptime_s < _STARTUP_GRACE_S:
        return False
    return any(attempt["result"] == "open" for attempt in host.nsdb["zookeeper"] or ())


def _recent_refusal(host: Host) -> str:
    """Return a ZooKeeper server's log message about a refused session, if it is recent or undated, or else ""."""
    for message in _log_messages(host, "zookeeper_session_refused"):
        if message["age_s"] is None or message["age_s"] < _RECENT_REFUSAL_S:
            return message["message"]
    return ""


# --- clients that the servers report


class _Connections(Struct, frozen=True):
    """The clients of all ZooKeeper servers, and the servers whose clients are unknown."""

    client_addresses_and_names: set[str]  # a client on loopback is listed by the inventory name of its host
    servers_without_client_list: list[Host]
    servers_outside_inventory: list[str]


def _gather_connections(fleet: Fleet, servers: list[Host]) -> _Connections:
    """Merge the ZooKeeper servers' client lists, noting the servers that gave no complete list or are not in the inventory."""
    clients: set[str] = set()
    without_client_list = []
    outside_inventory: set[str] = set()
    for host in servers:
        outside_inventory.update(server["host"] for server in configured_servers(host) if not fleet.name_by_address(server["host"]))
        addresses = _client_addresses(host)
        if addresses is None:
            without_client_list.append(host)
            continue
        for address in addresses:
            # A loopback address identifies no host, so list such a client under the name of the server's own host.
            clients.add(host.name if ip.is_loopback(address) else address)
    return _Connections(clients, without_client_list, sorted(outside_inventory))


def _client_addresses(host: Host) -> list[str] | None:
    """Return the addresses of a ZooKeeper server's clients: [] if it is not serving, or None if its list is missing or partial."""
    if host.zookeeper["serving"] is False:
        return []
    clients = host.zookeeper["clients"]
    if clients is None or not host.is_complete("zookeeper", _CLIENTS_COMMAND_ID):
        return None
    return [client["address"] for client in clients]


def _ensemble_client(host: Host, connections: _Connections) -> EnsembleClient:
    """Build an agent's entry, recording whether any ZooKeeper server lists one of the host's addresses as a client.

    If none does but the connection could have been missed, `is_client` is None and `reason` explains why.
    """
    agent = host.agent
    entry = EnsembleClient(host=host.name, running=agent["running"], uptime_s=agent["uptime_s"], is_client=True)
    addresses = [assigned["address"] for assigned in host.addresses]
    if connections.client_addresses_and_names.isdisjoint([host.name, host.info["address"], *addresses]):
        entry.reason = _why_connection_may_be_unseen(host, connections)
        entry.is_client = None if entry.reason else False
    if agent["running"] is None:
        entry.reason = host.why_missing("agent")
    return entry


def _why_connection_may_be_unseen(host: Host, connections: _Connections) -> str | None:
    """Explain why a host that is in no client list may still be connected to ZooKeeper, or return None if it cannot be."""
    if not host.lists_all("addresses"):
        return host.why_missing("addresses")
    if connections.servers_without_client_list:
        names = ", ".join(server.name for server in connections.servers_without_client_list)
        first = connections.servers_without_client_list[0]
        if first.facts["zookeeper"] is None:
            return f"{names} did not list clients: {first.why_missing('zookeeper')}"
        return f"{names} did not list clients"
    if connections.servers_outside_inventory:
        return f"it may be a client of {', '.join(connections.servers_outside_inventory)}, which was not collected"
    return None


# --- the connection limit


def _connection_load(fleet: Fleet, host: Host) -> ZookeeperLoad:
    """Build a ZooKeeper server's entry: its busiest client, its per-address connection limit, and when it last enforced it."""
    zookeeper = host.zookeeper
    limit = zookeeper["limits"]["max_client_connections"] if zookeeper["limits"] else None
    refusal = next(_log_messages(host, "zookeeper_too_many_connections"), None)
    load = ZookeeperLoad(
        host=host.name,
        peer="",
        serving=zookeeper["serving"],
        limit=limit,
        refused_age_s=refusal["age_s"] if refusal else None,
    )
    clients = zookeeper["clients"]
    if clients:
        busiest = max(clients, key=lambda client: (client["connections"], client["address"]))
        load.peer = fleet.name_by_address(busiest["address"])
        load.client = busiest["address"]
        load.connections = busiest["connections"]
    elif clients is not None:
        load.connections = 0
    if host.facts["zookeeper"] is None:
        load.reason = host.why_missing("zookeeper")
    elif load.connections is None or limit is None:
        load.reason = "the server did not report its connections and limits"
    else:
        # A limit of 0 means unlimited.
        load.used_ratio = load.connections / limit if limit else 0.0
    return load
