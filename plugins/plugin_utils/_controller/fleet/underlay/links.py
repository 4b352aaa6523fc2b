# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interfaces, routes and neighbours that a host uses to reach its peers and servers."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import Annotated

from msgspec import Struct
from msgspec.structs import asdict

from .....module_utils._host.underlay.links import Link
from ...linux.routing import is_default
from ...network.ip import host_of, is_loopback
from ..agent import metadata
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import lower
from ..overlay.dhcp import VmMtus
from ..overlay.tunnels import Endpoint
from ..server_ports import DEFAULT_CLIENT_PORTS, split_server
from .observed_traffic import Traffic
from .peer_routes import NextHop, RouteFinder, RouteTo, Target, actual_macs, is_unremarkable, metadata_next_hops, next_hops
from .routing import UsualRoutes

LinkUses = Mapping[str, list[str]]  # the purposes of each interface, such as {"eth0": ["tunnel"]}


class UsedLink(HostEntry, kw_only=True):
    """An interface that carries traffic on which the cloud depends."""

    name: Annotated[str | None, "Name of the interface."] = None
    interface: Annotated[Link | None, "Its flags, settings and counters."] = None
    oper_state: Annotated[str | None, "Operational state as ip prints it, in small letters."] = None
    is_stray_bridge: Annotated[bool | None, "It is a bridge without ports and without the default route, as docker0 may be."] = None
    has_arp_off: Annotated[bool | None, "It has the flag NOARP, although it needs ARP for an address or a route of the host."] = None
    used_for: Annotated[list[str] | None, "Why it matters: tunnel, default_route, zookeeper, cassandra, uplink, trunk."] = None


class UsedNextHop(NextHop, kw_only=True):
    """A next hop, with the traffic that passes it."""

    used_for: Annotated[list[str], "What the routes through it lead to: tunnel, zookeeper, cassandra or metadata."]


_NSDB_SERVICES = ("zookeeper", "cassandra")
_STACKED_KINDS = ("vlan", "macvlan", "ipvlan")
_KINDS_WITHOUT_ARP = ("dummy", "ipvlan")


class RouteLookups(Struct, frozen=True):
    """Three fleet facts that are built together, in one pass over the hosts' routing tables."""

    used_links: Iterable[UsedLink]
    routes_to: Iterable[RouteTo]
    neighbours: Iterable[UsedNextHop]


@fleet_fact("used_links")
def build_used_links(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[UsedLink]]:
    """List the interfaces that carry tunnels, control traffic, the default route or an uplink.

    A host whose interfaces are unknown has one entry with null values.
    """
    return route_lookups.used_links, _route_provenance(fleet, "underlay.ip_link", "underlay.ip_route")


@fleet_fact("routes_to")
def build_routes_to(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[RouteTo]]:
    """List each host's routes to its tunnel peers and servers, found by its routing rules and longest prefix match."""
    return route_lookups.routes_to, _route_provenance(fleet, "underlay.ip_route")


@fleet_fact("neighbours")
def build_neighbours(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[UsedNextHop]]:
    """List each host's next hops towards its tunnel peers and servers, with their state in the neighbour table."""
    return route_lookups.neighbours, _route_provenance(fleet, "underlay.ip_neigh", "underlay.ip_route")


def _route_provenance(fleet: Fleet, *evidence: str) -> Entry:
    """Cite the sources of a routing fact: the commands with these IDs, and the topology, which names the tunnel peers."""
    return about(evidence=evidence, shared=fleet.topology_evidence("topology.rest"))


@intermediate("route_lookups")
def look_up_routes(
    fleet: Fleet,
    endpoint_by_host: Mapping[str, Endpoint],
    probed_peers: Mapping[str, list[str]],
    traffic: Traffic,
    bound_links: Mapping[str, dict[str, str]],
    metadata_clients: Mapping[str, Mapping[str, str]],
    vm_mtus: VmMtus,
) -> RouteLookups:
    """Look up each host's routes to its tunnel peers and NSDB servers, with the next hops and interfaces that they use.

    Args:
        endpoint_by_host: The tunnel endpoint of each tunnel zone member.
        probed_peers: The names of the peers that each host pings, by host name.
        traffic: The measured traffic, which may show that an address is reachable despite a bad route.
        bound_links: The uplinks and trunks of each host.
        metadata_clients: The metadata address of each VM, by host and port.
    """
    used_links: list[UsedLink] = []
    routes_to = []
    neighbours: list[UsedNextHop] = []
    tunnel_targets = {name: Target(str(endpoint.address), "tunnel", name) for name, endpoint in endpoint_by_host.items()}
    probers = _probers_by_host(probed_peers)
    get_actual_macs = cache(lambda: actual_macs(fleet))
    usual_routes = UsualRoutes(fleet.hosts)
    services_by_address = _services_by_address(fleet)
    for host in fleet.hosts:
        endpoint = endpoint_by_host.get(host.name)
        targets = [tunnel_targets[peer] for peer in probed_peers.get(host.name, ())]
        targets += _server_targets(fleet, host)
        # Peers that this host does not ping itself are only listed if something is wrong with the route to them.
        other_peers = [tunnel_targets[peer] for peer in probers.get(host.name, ())]
        other_peers += _flow_targets(fleet, host)

        finder = RouteFinder(host, endpoint, traffic)
        routes = list(finder.all_routes(targets))
        other_routes = list(finder.distinct_routes(_exclude_targets(other_peers, targets)))
        for route in routes + other_routes:
            if route.found is False:
                route.usual_destination, route.usual_gateway = usual_routes.suggest_route(host, str(route.address))
            if route.mtu and route.purpose == "tunnel" and endpoint:
                route.packet_bytes = vm_mtus.with_tunnel_headers(endpoint)
        routes_to.extend(routes + [route for route in other_routes if not is_unremarkable(route)])
        routes_to.extend(finder.failing_minion_routes())
        neighbours.extend(_with_uses(next_hops(host, routes, get_actual_macs), routes))
        if host.name in metadata_clients and _has_metadata_address(host):
            routes_to.extend(finder.metadata_routes(metadata_clients[host.name]))
            neighbours.extend(_with_uses(metadata_next_hops(host, metadata_clients[host.name], fleet.topology), routes=()))
        used_routes = [*routes, *other_routes, *finder.all_routes(_named_server_targets(host))]
        uses = _direct_uses(host, used_routes, endpoint, services_by_address)
        used_links.extend(_used_links(host, list(uses), bound_links.get(host.name, {})))
    return RouteLookups(used_links, routes_to, neighbours)


@intermediate("link_uses")
def uses_by_host(used_links: Iterable[UsedLink]) -> Mapping[str, LinkUses]:
    """Index the interfaces in use as {host: {interface: purposes}}, leaving out hosts that have none."""
    uses: dict[str, dict[str, list[str]]] = {}
    for link in used_links:
        if link.name:
            uses.setdefault(link.host, {})[link.name] = link.used_for or []
    return uses


# --- the addresses that a host must reach


def _probers_by_host(probed_peers: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """Invert {host: peers that it pings} into {host: peers that ping it}.

    A host needs a route back to every peer that pings it.
    """
    probers: dict[str, list[str]] = {}
    for name, probed in probed_peers.items():
        for peer in probed:
            probers.setdefault(peer, []).append(name)
    return probers


def _server_targets(fleet: Fleet, host: Host) -> Iterator[Target]:
    """Yield the ZooKeeper and Cassandra servers that the host is configured to use."""
    for service in _NSDB_SERVICES:
        for server in host.configured_servers(service):
            address, port = split_server(server, DEFAULT_CLIENT_PORTS[service])
            yield Target(address, service, fleet.name_by_address(address), port)


def _named_server_targets(host: Host) -> Iterator[Target]:
    """Yield the addresses to which the host resolves the servers that it knows by name."""
    addresses_by_name = {lookup["name"]: lookup["addresses"] for lookup in host.facts["names"] or ()}
    for service in _NSDB_SERVICES:
        for server in host.configured_servers(service):
            addresses = addresses_by_name.get(host_of(server), ())
            yield from (Target(address, service, peer="") for address in addresses if not is_loopback(address))


def _services_by_address(fleet: Fleet) -> dict[str, set[str]]:
    """Map each address at which some host expects a server to "zookeeper", "cassandra" or both."""
    services: dict[str, set[str]] = {}
    for host in fleet.hosts:
        for target in (*_server_targets(fleet, host), *_named_server_targets(host)):
            services.setdefault(target.address, set()).add(target.purpose)
    return services


def _has_metadata_address(host: Host) -> bool:
    """Return whether the interface of the host's proxy is up and has its address. The proxy's own check reports it otherwise."""
    link = host.link(metadata.INTERFACE)
    has_address = any(source.address == metadata.ADDRESS and source.link == metadata.INTERFACE for source in host.source_addresses)
    return link is not None and link["admin_up"] and has_address


def _flow_targets(fleet: Fleet, host: Host) -> Iterator[Target]:
    """Yield the inventory hosts to which this host's datapath flows tunnel packets.

    Unlike the members of a tunnel zone, these peers are known without the API.
    """
    for destination in host.tunnel_flows("to"):
        peer = fleet.name_by_address(destination["address"])
        if peer:
            yield Target(destination["address"], "tunnel", peer)


def _exclude_targets(targets: Iterable[Target], excluded: Iterable[Target]) -> list[Target]:
    """Return the targets that do not share their address with an excluded target."""
    addresses = {target.address for target in excluded}
    return [target for target in targets if target.address not in addresses]


def _with_uses(hops: Iterable[NextHop], routes: Sequence[RouteTo]) -> Iterator[UsedNextHop]:
    """Add to each next hop the purposes of all routes through it. One without a route keeps its own purpose."""
    purposes: dict[str, set[str]] = {}
    for route in routes:
        purposes.setdefault(route.gateway or route.address, set()).add(route.purpose)
    for hop in hops:
        yield UsedNextHop(**asdict(hop), used_for=sorted(purposes.get(hop.address, [hop.purpose])))


# --- the interfaces in use


def _used_links(host: Host, own_uses: Sequence[tuple[str | None, str]], bound: Mapping[str, str]) -> Iterator[UsedLink]:
    """Yield an entry for each interface that the host uses for the cloud, except lo.

    If the host's interfaces are unknown, the only entry gives the reason.

    Args:
        own_uses: The result of _direct_uses().
        bound: "uplink" or "trunk", by the name of each such interface of the host.
    """
    if host.links is None:
        yield UsedLink(host=host.name, reason=host.why_missing("links"))
        return
    uses: dict[str, set[str]] = {}
    for name, purpose in (*own_uses, *bound.items()):
        if name:
            uses.setdefault(name, set()).add(purpose)
    _add_lower_links(host, uses)
    with_neighbours = {name for name, _purpose in own_uses}
    for name in sorted(uses):
        link = host.link(name)
        if link and name != "lo":
            yield _used_link(host, link, sorted(uses[name]), has_neighbours=name in with_neighbours)


def _direct_uses(
    host: Host, routes: list[RouteTo], endpoint: Endpoint | None, services_by_address: Mapping[str, set[str]]
) -> Iterator[tuple[str | None, str]]:
    """Yield (interface name, purpose) for each peer route, default route, tunnel endpoint and server address.

    The name is None if the interface is unknown, or if a route has none.
    """
    for route_to in routes:
        yield None if route_to.own_address else route_to.link, route_to.purpose
    for route in filter(is_default, host.routes):
        yield route["link"], "default_route"
    if endpoint:
        yield from ((name, "tunnel") for name in (endpoint.link, *endpoint.uplinks))
    configured = list(_server_addresses(host))
    for assigned in host.addresses:
        services = {service for service, address in configured if address == assigned["address"]}
        services.update(filter(host.is_in, services_by_address.get(assigned["address"], ())))
        yield from ((assigned["link"], service) for service in services)


def _server_addresses(host: Host) -> Iterator[tuple[str, str]]:
    """Yield (service, address) for each address in the configuration of this host's ZooKeeper and Cassandra servers."""
    for server in host.zookeeper_config["servers"] or ():
        yield "zookeeper", server["host"]
    cassandra = host.cassandra_config
    for address in filter(None, (cassandra["listen_address"], cassandra["rpc_address"])):
        yield "cassandra", address


def _add_lower_links(host: Host, uses: dict[str, set[str]]) -> None:
    """Copy the purposes of each VLAN, macvlan or ipvlan interface to all the parents on which it depends.

    Bond members are left out, because a bond survives the loss of a member.

    Args:
        uses: The purposes by interface name. It is updated in place.
    """
    pending = list(uses)
    while pending:
        name = pending.pop()
        link = host.link(name)
        if link is None or link["kind"] not in _STACKED_KINDS or not link["parent"]:
            continue
        parent_uses = uses.setdefault(link["parent"], set())
        if not uses[name] <= parent_uses:
            parent_uses.update(uses[name])
            pending.append(link["parent"])


def _used_link(host: Host, link: Link, used_for: list[str], has_neighbours: bool) -> UsedLink:
    """Build the entry for an interface that the cloud depends on. `used_for` lists its purposes, such as "tunnel"."""
    return UsedLink(
        host=host.name,
        name=link["name"],
        interface=link,
        oper_state=lower(link["oper_state"]),
        is_stray_bridge=_is_stray_bridge(host, link, used_for),
        has_arp_off=has_neighbours and {"NOARP", "BROADCAST"} <= set(link["flags"]) and link["kind"] not in _KINDS_WITHOUT_ARP,
        used_for=used_for,
    )


def _is_stray_bridge(host: Host, link: Link, used_for: list[str]) -> bool:
    """Return whether the link is a bridge with no ports and no default route, such as an unused docker0.

    The result is False if the host's list of interfaces is incomplete, because the ports may be among the missing entries.
    """
    if link["kind"] != "bridge" or "default_route" in used_for or not host.is_complete("links"):
        return False
    return all(other["master"] != link["name"] for other in host.all_links.values())
