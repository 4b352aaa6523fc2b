# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The route from a host to each of its tunnel peers and servers, and the state of the next hop in its neighbour table."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Annotated

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.underlay.ip_neigh import Neighbour
from .....module_utils._host.underlay.links import Link
from .....module_utils._host.underlay.routes import Route
from ...grouping import group_by
from ...linux.netfilter.matches import FirstPacket
from ...linux.routing import UNDECIDED_RULES, route_of_type
from ...network import ip
from ...topology.model import Topology
from ..agent import agents, metadata
from ..agent.software import MINION_ADDRESS, sends_to_minion
from ..entry import UNMEASURED, Measured, PairEntry
from ..hosts import Host, is_host_internal_address
from ..index import Fleet
from ..majority import lower
from ..overlay.tunnels import Endpoint
from .firewall.host_filter import packet_filter_of
from .observed_traffic import Traffic
from .routing import route_table_of


class RouteTo(PairEntry, kw_only=True):
    """The route from a host to one of its tunnel peers or servers."""

    address: Annotated[str, "Address to be reached."]
    purpose: Annotated[str, "The purpose: tunnel, zookeeper, cassandra, minion, or metadata for the answers to a VM."]
    vm_ports: Annotated[list[str], "If it takes the metadata of only some VMs, the UUIDs of their ports."] = field(default_factory=list)
    found: Annotated[bool | None, "Whether a route matches."] = None
    type: Annotated[str | None, "Type of the route: unicast, blackhole, unreachable, prohibit, …"] = None
    is_certain: Annotated[bool, "False for a local route that covers the address, but over which another route may win."] = True
    is_host_route: Annotated[bool, "The route is in the main table and covers only this address, so deleting it affects no other."]
    link: Annotated[str | None, "Interface by which it leaves."] = None
    gateway: Annotated[str | None, "Next hop; null when the address is on link."] = None
    own_address: Annotated[str | None, "If an address of the host's own makes the route local, that address and its length."] = None
    is_by_mark: Annotated[bool, "Without the mark that the host's firewall sets, the packets would take another route."] = False
    mtu: Annotated[int | None, "The route's own MTU, in bytes; null if it has that of its interface."] = None
    packet_bytes: Annotated[int | None, "For a tunnel's route with its own MTU, the largest packet that must pass, in bytes."] = None
    usual_destination: Annotated[str | None, "If there is no route, the destination of the one that hosts in its networks use."] = None
    usual_gateway: Annotated[str | None, "The gateway of that route."] = None
    linkdown: Annotated[bool | None, "Whether the kernel marks the route's interface as down."] = None
    tunnel_link: Annotated[str | None, "Interface with the host's own tunnel address; null unless the purpose is tunnel."] = None
    measured: Annotated[Measured, "Whether anything answers at an address to which no usable route leads."]


class Target(Struct, frozen=True):
    """An address that a host must reach."""

    address: str
    purpose: str  # as in RouteTo
    peer: str  # the inventory name of the host with this address; empty if unknown
    port: int | None = None  # of a server


def is_unremarkable(route_to: RouteTo) -> bool:
    """Return whether a route shows no sign of a problem.

    That is so if it is usable and leaves through the tunnel interface where one is required, which is by far the most common case, or if
    the route is unknown.
    """
    if route_to.found is None:
        return True
    is_usable = route_to.found and route_to.type in (None, "unicast") and not route_to.linkdown and not route_to.mtu
    return is_usable and route_to.tunnel_link in (None, route_to.link)


_METADATA_REQUEST = FirstPacket("tcp", metadata.PORT, destination=metadata.ADDRESS, link=metadata.INTERFACE, kind="metadata")
_REQUEST_TO_SERVER = FirstPacket("tcp", outgoing=True)


class RouteFinder:
    """A lookup of one host's routes to its tunnel peers and servers."""

    def __init__(self, host: Host, endpoint: Endpoint | None, traffic: Traffic) -> None:
        """Index the host's routes.

        Args:
            endpoint: The host's tunnel endpoint, if it has one.
            traffic: The measured traffic, which may show that an address is reachable despite a bad route.
        """
        self._host = host
        self._traffic = traffic
        self._table = route_table_of(host)
        firewall = host.facts["firewall"]
        self._packet_filter = packet_filter_of(host, firewall) if firewall and self._table.depends_on_firewall else None
        self._own_addresses = {source.address for source in host.source_addresses}
        # If the list of routes was truncated, the best match may be missing from it.
        self._has_all_routes = host.lists_all("routes")
        self._packet_by_purpose = {"tunnel": _outer_packet(host, endpoint), "metadata": _METADATA_REQUEST}
        self._required_tunnel_link = _required_link(host, endpoint) if endpoint else None

    def all_routes(self, targets: Iterable[Target]) -> Iterator[RouteTo]:
        """Yield the route to each distinct IPv4 target, except the host's own addresses."""
        for target in self._remote_targets(targets):
            route, is_certain = self._look_up(target)
            yield self._build_entry(target, route, is_certain)

    def distinct_routes(self, tunnel_peers: Iterable[Target]) -> Iterator[RouteTo]:
        """Yield the routes to remote tunnel peers, with only one entry for all the peers that share a healthy route.

        A peer whose route is faulty or uncertain always gets its own entry.
        """
        healthy_route_ids: set[int] = set()
        for target in self._remote_targets(tunnel_peers):
            route, is_certain = self._look_up(target)
            if is_certain and id(route) in healthy_route_ids:
                continue
            route_to = self._build_entry(target, route, is_certain)
            if is_certain and _is_usable(route) and is_unremarkable(route_to):
                healthy_route_ids.add(id(route))
            yield route_to

    def metadata_routes(self, address_by_port: Mapping[str, str]) -> Iterator[RouteTo]:
        """Yield the routes of the proxy's answers, with one entry for all the VMs that share a route."""
        targets = {port: Target(address, "metadata", peer="") for port, address in address_by_port.items()}
        targets = targets or {"": Target(metadata.TYPICAL_CLIENT_ADDRESS, "metadata", peer="")}
        ports_by_route = group_by(targets, lambda port: _way_of(*self._look_up(targets[port])))
        for ports in ports_by_route.values():
            target = targets[ports[0]]
            route_to = self._build_entry(target, *self._look_up(target))
            yield route_to if len(ports_by_route) == 1 else replace(route_to, vm_ports=ports)

    def failing_minion_routes(self) -> Iterator[RouteTo]:
        """Yield the route to the minion if it makes the agent's send fail. That needs a host without a loopback address."""
        host = self._host
        lacks_loopback = host.lists_all("addresses") and not any(address.startswith("127.") for address in self._own_addresses)
        if lacks_loopback and host.is_agent and sends_to_minion(host):
            routes = self.all_routes([Target(MINION_ADDRESS, "minion", peer="")])
            yield from (route for route in routes if route.found is False or route.type not in (None, "unicast"))

    def _remote_targets(self, targets: Iterable[Target]) -> Iterator[Target]:
        """Yield each distinct target whose address is IPv4, and is not rightly one of this host's."""
        for target in dict.fromkeys(targets):
            if ip.ipv4(target.address) is not None and (target.address not in self._own_addresses or self._local_route(target)):
                yield target

    def _local_route(self, target: Target) -> Route | None:
        """Return the route by which the host keeps the packets for another host, because of an address that it need not share.

        An address on lo makes its whole network local. A server may share a service address with the other servers.
        """
        if target.peer in ("", self._host.name) or self._host.is_in(target.purpose) or ip.is_loopback(target.address):
            return None
        for own in self._host.source_addresses:
            is_in_subnet = own.link == "lo" and ip.is_in_network(f"{own.address}/{own.prefix_length}", target.address)
            if (own.address == target.address or is_in_subnet) and is_host_internal_address(self._host, own.address, own.link):
                return {**route_of_type("local"), "destination": f"{own.address}/{own.prefix_length}", "link": own.link}
        return None

    def _look_up(self, target: Target) -> tuple[Route | None, bool]:
        """Return the route to a target (None if there is none), and whether the lookup is certain."""
        if local_route := self._local_route(target):
            return local_route, target.address in self._own_addresses or not self._table.is_outdone_in_main(local_route, target.address)
        packet = self._packet_to(target)
        route, is_certain = self._route_of(packet)
        is_way_back_unknown = bool(packet.source) and packet.outgoing and self._table.may_divert(packet.reversed())
        return route, is_certain and not is_way_back_unknown

    def _route_of(self, first: FirstPacket) -> tuple[Route | None, bool]:
        """Return the route of the host's packets in the connection that this one opens."""
        return self._packet_filter.route_of(first, self._table) if self._packet_filter else self._unmarked_route(first)

    def _unmarked_route(self, first: FirstPacket) -> tuple[Route | None, bool]:
        return self._table.route_of(first if first.outgoing else replace(first.reply(), link=""))

    def _packet_to(self, target: Target) -> FirstPacket:
        request = replace(_REQUEST_TO_SERVER, port=target.port)
        return self._packet_by_purpose.get(target.purpose, request).with_peer(target.address)

    def _build_entry(self, target: Target, route: Route | None, is_certain: bool) -> RouteTo:
        """Build the entry for a target from the result of its route lookup.

        `found` stays None, with a reason, if the host's routes are incomplete or the lookup is uncertain. Without a usable route, the entry
        also records whether the address replied anyway.
        """
        route_to = RouteTo(
            host=self._host.name,
            peer=target.peer,
            address=target.address,
            purpose=target.purpose,
            is_host_route=False,
            tunnel_link=self._required_tunnel_link if target.purpose == "tunnel" else None,
            measured=UNMEASURED,
        )
        if not self._has_all_routes:
            route_to.reason = self._host.why_missing("routes")
        elif not is_certain and (route is None or route["type"] != "local"):
            route_to.reason = UNDECIDED_RULES
        elif route is None:
            route_to.found = False
            route_to.linkdown = False
        else:
            route_to.found = True
            route_to.type = route["type"]
            route_to.is_certain = is_certain
            route_to.is_host_route = route["destination"] == f"{target.address}/32" and route in self._host.routes
            route_to.link = route["link"]
            route_to.gateway = route["gateway"]
            route_to.linkdown = route["linkdown"]
            route_to.mtu = route["mtu"]
            if self._local_route(target):
                route_to.own_address = route["destination"]
            elif self._packet_filter:
                route_to.is_by_mark = route != self._unmarked_route(self._packet_to(target))[0]
        if not _is_usable(route) and self._would_stop_pings(target, route):
            route_to.measured = self._traffic.evidence_of_reply(self._host.name, target.address)
        return route_to

    def _would_stop_pings(self, target: Target, route: Route | None) -> bool:
        """Return whether a reply refutes an unusable route. It doesn't if a rule spares pings, or if the host answers them itself."""
        ping = replace(self._packet_to(target), protocol="icmp", port=None)
        route_of_ping, _is_certain = self._route_of(ping)
        return not _is_usable(route_of_ping) and (route is None or route["type"] != "local")


def _outer_packet(host: Host, endpoint: Endpoint | None) -> FirstPacket:
    """Return a tunnel packet that the host sends, as far as it is known."""
    if endpoint is None:
        return FirstPacket("", outgoing=True)
    packet = FirstPacket("gre", source=endpoint.address or "", link=endpoint.link or "", outgoing=True, kind="tunnel")
    return packet if endpoint.zone_type == "gre" else replace(packet, protocol="udp", port=agents.tunnel_udp_port(host))


def _way_of(route: Route | None, is_certain: bool) -> tuple[object, ...]:
    return (is_certain, *route.values()) if route else (is_certain,)


def _is_usable(route: Route | None) -> bool:
    return route is not None and route["type"] == "unicast" and not route["linkdown"]


def _required_link(host: Host, endpoint: Endpoint) -> str | None:
    """Return the interface that tunnel routes must use, which is the one with the tunnel address.

    The result is None if any interface will do, as when the address is on lo.
    """
    for source in host.source_addresses:
        if source.address == endpoint.address and source.link == endpoint.link:
            return source.link
    return None


_STATIC_STATES = ("PERMANENT", "NOARP")  # the kernel never corrects such entries


class NextHop(PairEntry, kw_only=True):
    """A next hop towards a host's peers or servers, with its state in the neighbour table."""

    address: Annotated[str, "Address of the next hop."]
    link: Annotated[str | None, "Interface of the route."] = None
    purpose: Annotated[str, "Its role: gateway, tunnel, zookeeper, cassandra, or metadata for a VM."]
    vm_ports: Annotated[list[str], "For metadata, the UUID of that VM's port."] = field(default_factory=list)
    listed: Annotated[bool | None, "Whether the neighbour table has an entry."] = None
    state: Annotated[str | None, "State of the entry as ip prints it, in small letters; null when there is none."] = None
    actual_mac: Annotated[str | None, "The real hardware address, where a permanent or NOARP entry has another; else null."] = None
    is_arp_off: Annotated[bool, "The Ethernet interface has the flag NOARP, and no permanent entry makes up for it."] = False


def next_hops(host: Host, routes: Iterable[RouteTo], get_actual_macs: Callable[[], dict[str, str]]) -> Iterator[NextHop]:
    """Yield each distinct next hop of the routes, with its state in the host's neighbour table.

    Args:
        get_actual_macs: Returns the real MAC address of each IP address. It is only called to check permanent entries, which the kernel
            never corrects.
    """
    has_whole_table = host.lists_all("neighbours")
    neighbours = {neighbour["address"]: neighbour for neighbour in host.neighbours}
    for address, route in _first_route_by_hop(routes).items():
        hop = NextHop(
            host=host.name,
            peer="" if route.gateway else route.peer,
            address=address,
            link=route.link,
            purpose="gateway" if route.gateway else route.purpose,
            listed=False if has_whole_table else None,
            reason=None if has_whole_table else host.why_missing("neighbours"),
        )
        yield _with_entry(hop, host, neighbours.get(address), get_actual_macs)


def metadata_next_hops(host: Host, address_by_port: Mapping[str, str], topology: Topology) -> Iterator[NextHop]:
    """Yield the VMs whose metadata address the host does not resolve by ARP, because it has a static entry or ARP is off."""
    entries = (entry for entry in host.neighbours if entry["link"] == metadata.INTERFACE)
    static = {entry["address"]: entry for entry in entries if entry["state"] in _STATIC_STATES}
    for port, address in address_by_port.items():
        if address not in static and not _has_arp_off(host.link(metadata.INTERFACE)):
            continue
        hop = NextHop(host=host.name, peer="", address=address, link=metadata.INTERFACE, purpose="metadata", vm_ports=[port], listed=False)
        yield _with_entry(hop, host, static.get(address), lambda: _vm_macs(address_by_port, topology))


def _vm_macs(address_by_port: Mapping[str, str], topology: Topology) -> dict[str, str]:
    macs = {address: topology.mac_of_vm(port) for port, address in address_by_port.items()}
    return {address: mac for address, mac in macs.items() if mac}


def _with_entry(hop: NextHop, host: Host, neighbour: Neighbour | None, get_actual_macs: Callable[[], dict[str, str]]) -> NextHop:
    """Return a next hop with what the host's neighbour table says about it."""
    is_permanent = neighbour is not None and neighbour["state"] == "PERMANENT"
    hop = replace(hop, is_arp_off=_has_arp_off(host.link(hop.link)) and not is_permanent)
    if neighbour is None:
        return hop
    actual_mac = get_actual_macs().get(hop.address) if neighbour["state"] in _STATIC_STATES else None
    return replace(hop, listed=True, state=lower(neighbour["state"]), actual_mac=None if actual_mac == neighbour["mac"] else actual_mac)


def _has_arp_off(link: Link | None) -> bool:
    """Return whether an interface that needs ARP has it switched off. Point-to-point links and ipvlan need none."""
    return link is not None and {"NOARP", "BROADCAST"} <= set(link["flags"]) and link["kind"] != "ipvlan"


def _first_route_by_hop(routes: Iterable[RouteTo]) -> dict[str, RouteTo]:
    """Map each next hop (a gateway, or an on-link destination) to the first route that uses it."""
    by_hop: dict[str, RouteTo] = {}
    for route in routes:
        if route.found and route.link and not route.own_address:
            by_hop.setdefault(route.gateway or route.address, route)
    return by_hop


def actual_macs(fleet: Fleet) -> dict[str, str]:
    """Map IP addresses to their real MAC addresses, as reported by their owners or else as learnt by other hosts.

    Permanent neighbour entries are ignored, because they were configured and may be wrong.
    """
    learnt = {}
    reported = {}
    for host in fleet.hosts:
        for neighbour in host.neighbours:
            if neighbour["mac"] and neighbour["state"] not in _STATIC_STATES:
                learnt[neighbour["address"]] = neighbour["mac"]
        for assigned in host.addresses:
            link = host.link(assigned["link"])
            if link and link["mac"]:
                reported[assigned["address"]] = link["mac"]
    return learnt | reported
