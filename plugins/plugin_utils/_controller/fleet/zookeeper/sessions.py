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
    clients: Annotated[int | None, "Agents that run and can connect to a server (count)."] = None
    without: Annotated[int | None, "Those of them that have no session (count)."] = None
    refusal: Annotated[str | None, "The servers that log refused sessions, and their message."] = None
    remedy: Annotated[str | None, "The remedy, if one is known."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class EnsembleClient(HostEntry, kw_only=True):
    running: Annotated[bool | None, "Whether the agent runs."] = None
    uptime_s: Annotated[int | None, "For how long, in seconds."] = None
    is_client: Annotated[bool | None, "Whether a server has a connection from one of the addresses of the host."] = None


class ZookeeperLoad(HostEntry, kw_only=True):
    peer: Annotated[str, "Inventory name of that client; empty when it is none of the inventory."]
    serving: Annotated[bool | None, "The server serves clients."] = None
    client: Annotated[str | None, "Address of the client with the most connections; null when none has any."] = None
    connections: Annotated[int | None, "Its connections (count)."] = None
    limit: Annotated[int | None, "Connections that the server takes from one address (count); 0: any number."] = None
    used_ratio: Annotated[float | None, "Part of the limit that the client uses, 0 to 1; 0 when there is no limit."] = None
    refused_age_s: Annotated[float | None, "Seconds since the server last logged too many connections; null if it never did."] = None


_CLIENTS_COMMAND_ID = "zookeeper.cons"
_SETTLED_S = 60  # by then, an agent that has started has a session
_RECENT_REFUSAL_S = 900
_MAX_CITED_AGENTS = 50


@fleet_fact("zookeeper_sessions")
def build_zookeeper_sessions(fleet: Fleet) -> Built[ZookeeperSessions | None]:
    """How many agents that reach ZooKeeper have a session; null when the run has no server."""
    servers = fleet.in_group("zookeeper")
    if not servers:
        return None, about("not_applicable", NO_SERVER)
    if all(host.nsdb["zookeeper"] is None for host in fleet.agents):
        return None, about("not_applicable", NO_SECOND_ROUND)
    source = about(shared=[{"host": host.name, "item": "nsdb.sessions"} for host in fleet.agents[:_MAX_CITED_AGENTS]])
    return _sessions(fleet, servers), source


@fleet_fact("zookeeper_members")
def build_zookeeper_members(fleet: Fleet) -> Built[list[EnsembleClient]]:
    """Agents, and whether they are clients of the ensemble."""
    servers = fleet.in_group("zookeeper")
    shared = [{"host": host.name, "item": _CLIENTS_COMMAND_ID} for host in servers]
    connections = _connections(fleet, servers)
    clients = [_ensemble_client(host, connections) for host in fleet.agents] if servers else []
    return clients, about(evidence=["agent.processes", "underlay.ip_addr"], shared=shared)


@fleet_fact("zookeeper_loads")
def build_zookeeper_loads(fleet: Fleet) -> Built[list[ZookeeperLoad]]:
    """Every ZooKeeper server, with the client that has the most connections to it."""
    loads = [_load(fleet, host) for host in fleet.in_group("zookeeper")]
    return loads, about(evidence=[_CLIENTS_COMMAND_ID, "zookeeper.conf", "zookeeper.log"])


def _logged(host: Host, signature: str) -> Iterator[Signature]:
    """The messages with this signature in a server's log."""
    log = host.zookeeper["log"]
    if log is not None:
        yield from (message for message in log["signatures"] if message["signature"] == signature)


# --- sessions that the agents report


def _sessions(fleet: Fleet, servers: list[Host]) -> ZookeeperSessions:
    """How many of the agents that run, and can connect to a server, have a session."""
    counts = {host.name: host.nsdb["zookeeper_sessions"] for host in fleet.agents if _should_have_session(host)}
    known_counts = [count for count in counts.values() if count is not None]
    refusals = {host.name: message for host in servers if (message := _recent_refusal(host))}
    sessions = ZookeeperSessions(clients=len(known_counts), without=known_counts.count(0))
    if counts and not known_counts:
        example = fleet.by_name[min(counts)]
        sessions.clients = None
        sessions.without = None
        sessions.reason = f"{example.name}: {example.why('nsdb')}"
    if refusals:
        message = next(iter(refusals.values()))
        sessions.refusal = f"{', '.join(sorted(refusals))} said: {message}"
        sessions.remedy = remedy_for(message)
    return sessions


def _should_have_session(host: Host) -> bool:
    uptime_s = host.agent["uptime_s"] or 0
    if not host.agent["running"] or uptime_s < _SETTLED_S:
        return False
    return any(attempt["result"] == "open" for attempt in host.nsdb["zookeeper"] or ())


def _recent_refusal(host: Host) -> str:
    """A server's message about recently refused sessions, or ""."""
    for message in _logged(host, "zookeeper_session_refused"):
        if message["age_s"] is None or message["age_s"] < _RECENT_REFUSAL_S:
            return message["message"]
    return ""


# --- clients that the servers report


class _Connections(Struct, frozen=True):
    """The clients of all servers, and the gaps in that list."""

    clients: set[str]  # addresses, and the names of servers that have a client on their own host
    unresponsive_servers: list[Host]
    servers_outside_inventory: list[str]


def _connections(fleet: Fleet, servers: list[Host]) -> _Connections:
    clients: set[str] = set()
    unresponsive = []
    outside_inventory: set[str] = set()
    for host in servers:
        outside_inventory.update(server["host"] for server in configured_servers(host) if not fleet.named(server["host"]))
        addresses = _client_addresses(host)
        if addresses is None:
            unresponsive.append(host)
            continue
        for address in addresses:
            # A client on the server's own host may come by the loopback address.
            clients.add(host.name if ip.is_loopback(address) else address)
    return _Connections(clients, unresponsive, sorted(outside_inventory))


def _client_addresses(host: Host) -> list[str] | None:
    """The addresses of a server's clients; empty if it is not serving."""
    if host.zookeeper["serving"] is False:
        return []
    clients = host.zookeeper["clients"]
    if clients is None or not host.is_complete("zookeeper", _CLIENTS_COMMAND_ID):
        return None
    return [client["address"] for client in clients]


def _ensemble_client(host: Host, connections: _Connections) -> EnsembleClient:
    agent = host.agent
    entry = EnsembleClient(host=host.name, running=agent["running"], uptime_s=agent["uptime_s"], is_client=True)
    addresses = [assigned["address"] for assigned in host.addresses]
    if connections.clients.isdisjoint([host.name, host.info["address"], *addresses]):
        entry.reason = _why_connection_may_be_unseen(host, connections)
        entry.is_client = None if entry.reason else False
    if agent["running"] is None:
        entry.reason = host.why("agent")
    return entry


def _why_connection_may_be_unseen(host: Host, connections: _Connections) -> str | None:
    if not host.lists_all("addresses"):
        return host.why("addresses")
    if connections.unresponsive_servers:
        names = ", ".join(server.name for server in connections.unresponsive_servers)
        first = connections.unresponsive_servers[0]
        if first.facts["zookeeper"] is None:
            return f"{names} did not list clients: {first.why('zookeeper')}"
        return f"{names} did not list clients"
    if connections.servers_outside_inventory:
        return f"it may be a client of {', '.join(connections.servers_outside_inventory)}, which was not collected"
    return None


# --- the connection limit


def _load(fleet: Fleet, host: Host) -> ZookeeperLoad:
    """A server's busiest client, its per-address connection limit, and the clients it recently refused."""
    zookeeper = host.zookeeper
    limit = zookeeper["limits"]["max_client_connections"] if zookeeper["limits"] else None
    refusal = next(_logged(host, "zookeeper_too_many_connections"), None)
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
        load.peer = fleet.named(busiest["address"])
        load.client = busiest["address"]
        load.connections = busiest["connections"]
    elif clients is not None:
        load.connections = 0
    if host.facts["zookeeper"] is None:
        load.reason = host.why("zookeeper")
    elif load.connections is None or limit is None:
        load.reason = "the server did not report its connections and limits"
    else:
        # A limit of 0 means unlimited.
        load.used_ratio = load.connections / limit if limit else 0.0
    return load
