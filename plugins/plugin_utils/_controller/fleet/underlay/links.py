# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interfaces, routes and neighbours that a host uses to reach its peers and servers."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from math import isclose
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.links import Delta, Link
from ...network.ip import host_of
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import lower
from ..overlay.tunnels import Endpoint
from .observed_traffic import Traffic
from .peer_routes import NextHop, RouteFinder, RouteTo, Target, actual_macs, is_unremarkable, next_hops
from .routing import UsualRoutes, is_default

LinkUses = Mapping[str, list[str]]  # by interface, what it is used for


class UsedLink(HostEntry, kw_only=True):
    name: Annotated[str | None, "Name of the interface."] = None
    interface: Annotated[Link | None, "Its flags, settings and counters. Its delta leaves out what standby members discard."] = None
    oper_state: Annotated[str | None, "Operational state as ip prints it, in small letters."] = None
    is_stray_bridge: Annotated[bool | None, "It is a bridge without ports and without the default route, as docker0 may be."] = None
    used_for: Annotated[list[str] | None, "Why it matters: tunnel, default_route, zookeeper, cassandra, uplink."] = None


_STACKED_KINDS = ("vlan", "macvlan", "ipvlan")


class RouteLookups(Struct, frozen=True):
    """Three facts that are made in one pass over the hosts' routing tables."""

    used_links: Iterable[UsedLink]
    routes_to: Iterable[RouteTo]
    neighbours: Iterable[NextHop]


@fleet_fact("used_links")
def build_used_links(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[UsedLink]]:
    """Interfaces that carry tunnels, control traffic, the default route or an uplink; one entry with null leaves for a host whose
    interfaces are not known.
    """
    return route_lookups.used_links, _about_routes(fleet, "underlay.ip_link", "underlay.ip_route")


@fleet_fact("routes_to")
def build_routes_to(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[RouteTo]]:
    """The route from each host to its tunnel peers and servers by longest prefix match in the main table."""
    return route_lookups.routes_to, _about_routes(fleet, "underlay.ip_route")


@fleet_fact("neighbours")
def build_neighbours(fleet: Fleet, route_lookups: RouteLookups) -> Built[Iterable[NextHop]]:
    """Next hops towards those peers and servers, with their state in the neighbour table."""
    return route_lookups.neighbours, _about_routes(fleet, "underlay.ip_neigh", "underlay.ip_route")


def _about_routes(fleet: Fleet, *evidence: str) -> Entry:
    return about(evidence=evidence, shared=fleet.shared("topology.rest"))


@intermediate("route_lookups")
def look_up_routes(
    fleet: Fleet,
    endpoint_by_host: Mapping[str, Endpoint],
    probed_peers: Mapping[str, list[str]],
    traffic: Traffic,
    uplink_names: Mapping[str, list[str]],
) -> RouteLookups:
    """Look up each host's route to everybody it must reach."""
    used_links: list[UsedLink] = []
    routes_to = []
    neighbours: list[NextHop] = []
    tunnel_targets = {name: Target(str(endpoint.address), "tunnel", name) for name, endpoint in endpoint_by_host.items()}
    probers = _probers(probed_peers)
    get_actual_macs = cache(lambda: actual_macs(fleet))
    usual_routes = UsualRoutes(fleet.hosts)
    for host in fleet.hosts:
        endpoint = endpoint_by_host.get(host.name)
        targets = [tunnel_targets[peer] for peer in probed_peers.get(host.name, ())]
        targets += _server_targets(fleet, host)
        # Peers outside the host's own sample are only listed if something is wrong with their route.
        other_peers = [tunnel_targets[peer] for peer in probers.get(host.name, ())]
        other_peers += _flow_targets(fleet, host)

        finder = RouteFinder(host, endpoint, traffic)
        routes = list(finder.all_routes(targets))
        other_routes = list(finder.distinct_routes(_without(other_peers, targets)))
        for route in routes + other_routes:
            if route.found is False:
                route.usual_destination, route.usual_gateway = usual_routes.towards(host, str(route.address))
        routes_to.extend(routes + [route for route in other_routes if not is_unremarkable(route)])
        neighbours.extend(next_hops(host, routes, get_actual_macs))
        used_links.extend(_used_links(host, routes + other_routes, endpoint, uplink_names.get(host.name, ())))
    return RouteLookups(used_links, routes_to, neighbours)


@intermediate("link_uses")
def uses_by_host(used_links: Iterable[UsedLink]) -> Mapping[str, LinkUses]:
    """The uses of each host's interfaces, for the hosts that have any."""
    uses: dict[str, dict[str, list[str]]] = {}
    for link in used_links:
        if link.name:
            uses.setdefault(link.host, {})[link.name] = link.used_for or []
    return uses


# --- whom a host must reach


def _probers(peers: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """By host, the hosts that probe it. It needs a route back to each of them."""
    probers: dict[str, list[str]] = {}
    for name, probed in peers.items():
        for peer in probed:
            probers.setdefault(peer, []).append(name)
    return probers


def _server_targets(fleet: Fleet, host: Host) -> Iterator[Target]:
    for service in ("zookeeper", "cassandra"):
        for server in host.servers(service):
            address = host_of(server)
            yield Target(address, service, fleet.named(address))


def _flow_targets(fleet: Fleet, host: Host) -> Iterator[Target]:
    """The hosts that its flows tunnel to. These are known without the API."""
    for destination in host.tunnel_flows("to"):
        peer = fleet.named(destination["address"])
        if peer:
            yield Target(destination["address"], "tunnel", peer)


def _without(targets: Iterable[Target], excluded: Iterable[Target]) -> list[Target]:
    addresses = {target.address for target in excluded}
    return [target for target in targets if target.address not in addresses]


# --- the interfaces that this takes


def _used_links(host: Host, routes: list[RouteTo], endpoint: Endpoint | None, uplinks: Iterable[str]) -> Iterator[UsedLink]:
    if host.links is None:
        yield UsedLink(host=host.name, reason=host.why("links"))
        return
    uses: dict[str, set[str]] = {}
    for name, purpose in _direct_uses(host, routes, endpoint, uplinks):
        if name:
            uses.setdefault(name, set()).add(purpose)
    _add_lower_links(host, uses)
    for name in sorted(uses):
        link = host.link(name)
        if link and name != "lo":
            yield _used_link(host, link, sorted(uses[name]))


def _direct_uses(host: Host, routes: list[RouteTo], endpoint: Endpoint | None, uplinks: Iterable[str]) -> Iterator[tuple[str | None, str]]:
    """Each use of an interface, as its name and the purpose."""
    for route_to in routes:
        yield route_to.link, route_to.purpose
    for route in filter(is_default, host.routes):
        yield route["link"], "default_route"
    if endpoint:
        yield endpoint.link, "tunnel"
    for name in uplinks:
        yield name, "uplink"
    for service, address in _server_addresses(host):
        for assigned in host.addresses:
            if assigned["address"] == address:
                yield assigned["link"], service


def _server_addresses(host: Host) -> Iterator[tuple[str, str]]:
    """(service, address) for each address in the configuration of this host's ZooKeeper and Cassandra servers."""
    for server in host.zookeeper_config["servers"] or ():
        yield "zookeeper", server["host"]
    cassandra = host.cassandra_config
    for address in filter(None, (cassandra["listen_address"], cassandra["rpc_address"])):
        yield "cassandra", address


def _add_lower_links(host: Host, uses: dict[str, set[str]]) -> None:
    """Copy the uses of each VLAN to the interfaces below it, which it needs. Bond members are left out: a bond survives losing one."""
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


def _used_link(host: Host, link: Link, used_for: list[str]) -> UsedLink:
    return UsedLink(
        host=host.name,
        name=link["name"],
        interface=_without_standby_drops(host, link),
        oper_state=lower(link["oper_state"]),
        is_stray_bridge=_is_stray_bridge(host, link, used_for),
        used_for=used_for,
    )


def _without_standby_drops(host: Host, link: Link) -> Link:
    """Subtract what the standby members of a bond or team discard by design."""
    delta = link["delta"]
    if link["kind"] not in ("bond", "team") or not delta or not delta["rx_dropped"]:
        return link
    discarded = sum(member["rx_dropped"] or 0 for member in _standby_deltas(host, link))
    delta = delta.copy()
    delta["rx_dropped"] = rx_dropped = max(0, (delta["rx_dropped"] or 0) - discarded)
    dropped = rx_dropped + (delta["tx_dropped"] or 0)
    delta["drop_ratio"] = dropped / max(1, dropped + (delta["rx_packets"] or 0) + (delta["tx_packets"] or 0))
    return {**link, "delta": delta}


def _standby_deltas(host: Host, bundle: Link) -> list[Delta]:
    """Return the counters of a bundle's standby members. Unless the driver names them, they are those that discard all they receive."""
    members = {name: link["delta"] for name, link in host.all_links.items() if link["master"] == bundle["name"] and link["delta"]}
    bond = next((bond for bond in host.facts["bonds"] or () if bond["name"] == bundle["name"]), None)
    if bond and not bond["active"]:  # all members carry traffic
        return []
    if bond and "active-backup" in (bond["mode"] or ""):
        return [delta for name, delta in members.items() if name != bond["active"]]
    standby = list(filter(_discards_everything, members.values()))
    return standby if len(standby) < len(members) else []


def _discards_everything(delta: Delta) -> bool:
    return isclose(delta["rx_dropped"] or 0, delta["rx_packets"] or 0, rel_tol=0.1)


def _is_stray_bridge(host: Host, link: Link, used_for: list[str]) -> bool:
    if link["kind"] != "bridge" or "default_route" in used_for or not host.is_complete("links"):
        return False
    return all(other["master"] != link["name"] for other in host.all_links.values())
