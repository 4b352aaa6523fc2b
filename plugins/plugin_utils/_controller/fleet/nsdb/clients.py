# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determine whether agents and API servers can connect to each ZooKeeper and Cassandra server."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated, Literal, cast

from ...network.ip import host_of
from ..builders import fleet_fact
from ..entry import NO_SECOND_ROUND, Built, PairEntry, about
from ..hosts import Host
from ..index import Fleet
from ..service_blockers import listens_elsewhere

_Service = Literal["zookeeper", "cassandra"]
_Result = Literal["open", "refused", "timeout", "unreachable", "unresolved"]


class ServerConnection(PairEntry, kw_only=True):
    """One client's attempt to connect to one ZooKeeper or Cassandra server."""

    key: Annotated[str, "The server as configured."]
    service: Annotated[str, "zookeeper or cassandra."]
    server: Annotated[str | None, "The server as configured; null when the client's servers are not known."] = None
    result: Annotated[_Result | None, "The result of connecting."] = None
    servers: Annotated[int | None, "Servers that the client tried."] = None
    open: Annotated[int | None, "Servers that it reached."] = None
    accepts_others: Annotated[bool, "Another client reached the server."] = False
    probe_lost: Annotated[bool, "The client's only attempt timed out, but its sessions with that server work."]
    cut_off: Annotated[bool, "The server responds on its own host, but several remote clients try and none connects."] = False
    path_lost: Annotated[bool, "The attempt timed out and all pings were lost, but the server answers another client's pings."] = False
    serves_itself: Annotated[bool, "The service responds on the server's own host."]
    listens_at: Annotated[str | None, "After a refusal, where the server listens instead; empty if there, null if unknown."] = None
    tls_only: Annotated[bool, "The server accepts only TLS."]


_UNKNOWN_SERVER = ""
_CLIENT_GROUPS = {
    "zookeeper": ("compute", "gateway", "api"),
    "cassandra": ("compute", "gateway"),
}


@fleet_fact("zookeeper_clients")
def build_zookeeper_clients(fleet: Fleet) -> Built[list[ServerConnection] | None]:
    """List each ZooKeeper client's connection to each server that it should reach; null without a second collection round."""
    return _build_connections(fleet, "zookeeper")


@fleet_fact("cassandra_clients")
def build_cassandra_clients(fleet: Fleet) -> Built[list[ServerConnection] | None]:
    """List each Cassandra client's connection to each server that it should reach; null without a second collection round."""
    return _build_connections(fleet, "cassandra")


def _build_connections(fleet: Fleet, service: _Service) -> Built[list[ServerConnection] | None]:
    """Return (the connections of all clients to a service's servers, their provenance), with None if no host tried to connect."""
    evidence = (f"nsdb.{service}_connect",)
    if all(host.nsdb[service] is None for host in fleet.hosts):
        return None, about("not_applicable", NO_SECOND_ROUND, evidence)
    clients = [host for host in fleet.hosts if host.is_in(*_CLIENT_GROUPS[service])]
    connections = [connection for host in clients for connection in _client_connections(fleet, host, service)]
    _compare_clients(connections)
    _mark_lost_paths(fleet, connections)
    return connections, about(evidence=evidence)


def _mark_lost_paths(fleet: Fleet, connections: Iterable[ServerConnection]) -> None:
    """Mark the connections whose path loses every packet. That is a fault even with other servers left, as a lossy path is."""
    replies = {(host.name, ping["peer"]): ping["received"] for host in fleet.hosts for ping in host.facts["server_pings"] or ()}
    answering = {address for (_client, address), received in replies.items() if received}
    for connection in connections:
        address = host_of(connection.key) if connection.result == "timeout" else None
        connection.path_lost = address in answering and replies.get((connection.host, address)) == 0


def _client_connections(fleet: Fleet, host: Host, service: _Service) -> list[ServerConnection]:
    """Return an entry for each server that a client host is configured for or has probed, with the result of connecting to it."""
    attempts = [attempt for attempt in host.nsdb[service] or () if _may_use(fleet, host, service, attempt["server"])]
    results = {attempt["server"]: cast("_Result | None", attempt["result"]) for attempt in attempts}
    servers = list(dict.fromkeys([*host.configured_servers(service), *results]))
    if not servers:
        # Without the agent's server list, we don't know which Cassandra servers it should have reached.
        if service == "cassandra":
            return []
        servers = [_UNKNOWN_SERVER]  # every client needs ZooKeeper, so report its servers as unknown
    tried_count = len(results) or None
    open_count = list(results.values()).count("open") if results else None
    reason = _why_not_tried(host, service)
    connections: list[ServerConnection] = []
    for server in servers:
        peer = fleet.name_by_address(host_of(server))
        # A live ZooKeeper session shows that the client does reach its only server, so only the probe was lost.
        only_attempt_timed_out = results == {server: "timeout"}
        probe_lost = only_attempt_timed_out and service == "zookeeper" and _has_live_sessions(host)
        connection = ServerConnection(
            host=host.name,
            peer=peer,
            key=server,
            probe_lost=probe_lost,
            service=service,
            server=server or None,
            result=results.get(server),
            servers=tried_count,
            open=open_count,
            serves_itself=False,
            tls_only=False,
            reason=reason,
        )
        if peer in fleet.by_name:
            _add_server_side(connection, fleet.by_name[peer], service)
        connections.append(connection)
    return connections


def _has_live_sessions(host: Host) -> bool:
    """Return whether the host has ZooKeeper sessions whose server has acknowledged all data. A dead one stays established for a while."""
    sessions = host.nsdb["sessions"] or ()
    return bool(sessions) and not any(session["unacknowledged_bytes"] for session in sessions)


def _may_use(fleet: Fleet, host: Host, service: _Service, server: str) -> bool:
    """Return whether a server that the client host probed is one that it may really use.

    In runs recorded by older releases, a client also probed the servers in other hosts' configurations. Such a server counts only if it is
    an inventory host, or if the client's own server list is unknown.
    """
    configured = host.configured_servers(service)
    return not configured or server in configured or bool(fleet.name_by_address(host_of(server)))


def _why_not_tried(host: Host, service: _Service) -> str | None:
    """Return the reason why a host has no connection attempts for the service, or None if it has them."""
    if host.nsdb[service] is not None:
        return None
    if host.facts["nsdb"] is None:
        return host.why_missing("nsdb")
    return "connections are tried in the second round"


def _add_server_side(connection: ServerConnection, server: Host, service: _Service) -> None:
    """Add facts from the server's own host to a connection: whether it is serving, and why it may have turned the client away."""
    if service == "zookeeper":
        connection.serves_itself = bool(server.zookeeper["serving"])
        connection.tls_only = bool(server.zookeeper["tls_only"])
    else:
        connection.serves_itself = bool(server.cassandra["native_answers"])
    if connection.result == "refused":
        address_and_port = connection.key
        _address, _colon, port = address_and_port.rpartition(":")
        connection.listens_at = listens_elsewhere(server, service, host_of(address_and_port), port=port)


def _compare_clients(connections: list[ServerConnection]) -> None:
    """Mark each connection attempt with how the other clients of the same server fared.

    accepts_others means that this client did not connect but another did. cut_off means that the server responds on its own host, but
    several remote clients failed and none connected. A connection's key is the server's "address:port", and its peer is the server's host.
    """
    reached = {connection.key for connection in connections if connection.result == "open"}
    cut_off = _cut_off_servers(connections)
    for connection in connections:
        connection.accepts_others = connection.result != "open" and connection.key in reached
        connection.cut_off = connection.peer in cut_off


def _cut_off_servers(connections: Iterable[ServerConnection]) -> set[str]:
    """Return the inventory names of the servers that respond locally, but that several remote clients tried and none reached."""
    reached = set()
    failures: Counter[str] = Counter()
    for connection in connections:
        server = connection.peer
        if not connection.serves_itself or server == connection.host:
            continue
        if connection.result == "open":
            reached.add(server)
        elif connection.result in ("timeout", "unreachable", "refused"):
            failures[server] += 1
    return {server for server, count in failures.items() if count > 1} - reached
