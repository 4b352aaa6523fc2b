# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A virtual router: inbound chains, route, TTL, outbound chains, next hop. Source: RouterBase and Router."""

from __future__ import annotations

from dataclasses import replace

from ...network.ip import contains, parse_network
from ...network.packet import (
    ARP,
    ARP_REQUEST,
    BROADCAST_MAC,
    FRAGMENTATION_NEEDED,
    HOST_UNREACHABLE,
    IPV4,
    NETWORK_UNREACHABLE,
    PROHIBITED,
    TCP,
    TIME_EXCEEDED,
)
from ..model import NotSimulated, Port, Route, Router, Rule, Topology
from . import balancer, bridge
from .chains import run_filters
from .outcome import DropReason, StepKind
from .packet_context import Walk

# Stands for the MAC address of a neighbour outside the cloud, which no listing has.
UNKNOWN_MAC = "00:00:00:00:00:00"
_BGP_PORT = 179


def forward(walk: Walk, router: Router, in_port: Port) -> Port:
    """The port by which the packet leaves. Raises Stop, NotSimulated or MalformedAddress."""
    walk.before_router = walk.packet
    _admit(walk, router, in_port)
    if not balancer.balance(walk, router.balancer_id):
        _filter_inbound(walk, router)
    route = _look_up(walk, router)
    out_port = _follow_route(walk, route, in_port)
    _count_down_ttl(walk, in_port, out_port)
    if walk.packet.destination in own_addresses(walk.topology, out_port):  # but no local route led here (RouterBase.postRouting)
        walk.drop(DropReason.FOR_ROUTER)
    walk.out_port = out_port
    if not balancer.restore_vip(walk, router.balancer_id):
        _drop_if(walk, run_filters(walk, router.out_filters))
    _address_to_next_hop(walk, route, out_port)
    return out_port


def send(walk: Walk, router: Router) -> Port:
    """The port by which a ping reply of the router itself leaves.

    It passes the outbound chains only, and keeps its TTL (Router.sendIpPacket).

    Raises Stop, NotSimulated or MalformedAddress.
    """
    route = _look_up(walk, router)
    if route.type != "normal":
        walk.drop(DropReason.NO_ROUTE)
    walk.out_port = walk.topology.port(route.port_id)
    _address_to_next_hop(walk, route, walk.out_port)
    _drop_if(walk, run_filters(walk, router.out_filters))
    return walk.out_port


def own_addresses(topology: Topology, port: Port) -> list[str | None]:
    """The addresses of a router port.

    The API shows a load balancer's port with its subnet's address; only the linked Neutron port has the real one
    (seen in tests/recorded/neutron-real).
    """
    linked = topology.neutron.ports.get(port.peer_id or "")
    is_balancer = linked is not None and str(linked.kind).startswith("neutron:LOADBALANCER")
    return [port.address, *(linked.addresses or ())] if linked and is_balancer else [port.address]


def _admit(walk: Walk, router: Router, in_port: Port) -> None:
    """Only IPv4 that is addressed to the port's MAC address is routed."""
    packet = walk.packet
    if packet.vlan is not None or packet.ether_type not in (IPV4, ARP):
        walk.drop(DropReason.NOT_IPV4)
    if router.admin_up is False:
        walk.send_error(PROHIBITED, packet)
        walk.drop(DropReason.ROUTER_DOWN)
    if packet.ether_type == ARP and packet.destination_mac in (in_port.mac, BROADCAST_MAC):
        _answer_arp(walk, in_port)
    if packet.destination_mac != in_port.mac:
        walk.drop(DropReason.WRONG_MAC)


def _answer_arp(walk: Walk, port: Port) -> None:
    """Only for the port's own address, and only to a sender in its subnet (Router.processArpRequest)."""
    packet = walk.packet
    asks_for_port = packet.protocol == ARP_REQUEST and packet.destination == port.address
    if asks_for_port and contains(str(port.network), packet.source):
        walk.answer_with(packet.arp_reply(str(port.mac)), port.id)
    walk.drop(DropReason.ARP_IGNORED)


def _filter_inbound(walk: Walk, router: Router) -> None:
    """A dropped first fragment gets "fragmentation needed", whichever rule drops it (RouterBase.dropIn)."""
    rule = run_filters(walk, router.in_filters)
    if rule is not None and rule.type == "drop" and walk.packet.fragment == "first":
        walk.send_error(FRAGMENTATION_NEEDED, walk.before_router)
    _drop_if(walk, rule)


def _drop_if(walk: Walk, rule: Rule | None) -> None:
    if rule is None:
        return
    if rule.type == "reject":
        walk.send_error(PROHIBITED, walk.before_router)
    walk.drop(DropReason.RULE, rule)


def _look_up(walk: Walk, router: Router) -> Route:
    """Pick the route: the longest destination, then the lowest weight. Equal routes share the flows (RoutingTable, RouteBalancer).

    A longer source gives no precedence (case routes-by-hand/1), and if no source fits, a shorter destination is tried (routes-by-hand/3).
    """
    packet = walk.packet
    fitting = [
        route for route in router.routes.all() if contains(route.destination, packet.destination) and contains(route.source, packet.source)
    ]
    usable = [route for route in fitting if route is not walk.assumptions.ignored and _is_in_table(walk, route)]
    if not usable:
        walk.send_error(NETWORK_UNREACHABLE, walk.before_router)
        walk.drop(DropReason.NO_ROUTE)
    best_rank = min(map(_rank, usable))
    best = [route for route in usable if _rank(route) == best_rank]
    route = walk.choose(best, lambda route: f"the flow's hash picks the route via {route.gateway or route.port_id}")
    walk.note(StepKind.ROUTE, route=route)
    return route


def _rank(route: Route) -> tuple[int, int]:
    return -parse_network(route.destination).prefixlen, route.weight


def is_plugged(port: Port) -> bool:
    """Whether a router port is linked, or bound and not known to be inactive. The API lists the routes of other ports all the same."""
    return bool(port.peer_id) or port.is_active


def _is_in_table(walk: Walk, route: Route) -> bool:
    """A port's routes count only while it is plugged and enabled (RouterMapper.isPublishingRoutes; case uplink-inactive/1).

    A real agent that had loaded the router before the port was disabled kept them, so agents can disagree. No recording shows that.
    """
    if route.type not in ("normal", "local"):
        return True
    port = walk.topology.port(route.port_id)
    if not is_plugged(port):
        return False
    if port.admin_up is False:
        return walk.either("the agent has run since before the port was disabled", "the agent started after the port was disabled")
    return True


def _follow_route(walk: Walk, route: Route, in_port: Port) -> Port:
    """Raises Stop unless the route forwards."""
    if is_local(walk.topology, route):
        _receive(walk, in_port)
    if route.type == "blackhole":
        walk.drop(DropReason.BLACKHOLE_ROUTE)
    if route.type == "reject":
        walk.send_error(PROHIBITED, walk.before_router)
        walk.drop(DropReason.REJECT_ROUTE)
    if route.type != "normal":
        raise NotSimulated(f"route {route.id} of type {route.type} is not modelled")
    return walk.topology.port(route.port_id)


def is_local(topology: Topology, route: Route) -> bool:
    """Whether a route leads to the router's own address. The API of 2015.06 shows such a route as "normal" (its RouteDataConverter)."""
    if route.type != "normal":
        return route.type == "local"
    return route.destination == f"{topology.port(route.port_id).address}/32" and not route.gateway


def _receive(walk: Walk, in_port: Port) -> None:
    """A router answers pings (case healthy/42), and drops all else without an error (RouterBase.continueIn)."""
    packet = walk.packet
    if packet.is_echo_request:
        walk.answer_with(packet.reply(), None)
    if in_port.is_bound and packet.protocol == TCP and _BGP_PORT in (packet.source_port, packet.destination_port):
        raise NotSimulated("an uplink hands BGP to its daemon, which is not modelled")
    walk.drop(DropReason.FOR_ROUTER)


def _count_down_ttl(walk: Walk, in_port: Port, out_port: Port) -> None:
    """A service container counts as part of its router, so its packets keep their TTL (RouterBase.continueIn)."""
    if in_port.container_id or out_port.container_id:
        return
    if walk.packet.ttl <= 1:
        walk.send_error(TIME_EXCEEDED, walk.before_router)
        walk.drop(DropReason.TTL)
    walk.rewrite(ttl=walk.packet.ttl - 1)


def _address_to_next_hop(walk: Walk, route: Route, port: Port) -> None:
    next_hop = route.gateway or walk.packet.destination
    mac = _resolve_next_hop(walk, str(next_hop), port, is_gateway=next_hop == route.gateway)
    walk.packet = replace(walk.packet, source_mac=str(port.mac), destination_mac=mac)


def _resolve_next_hop(walk: Walk, next_hop: str, port: Port, is_gateway: bool) -> str:
    """The next hop's MAC address. Without an answer to ARP, the packet is dropped silently (case healthy/20).

    Only a next hop outside a bound port's subnet gets an error (Router.getMacForIp, RouterBase.continueOut).
    """
    if port.peer_id:
        mac = _mac_behind_link(walk, next_hop, walk.topology.port(port.peer_id))
    elif contains(str(port.network), next_hop):
        mac = _mac_outside(walk, next_hop, port)
    else:
        walk.send_error(NETWORK_UNREACHABLE if is_gateway else HOST_UNREACHABLE, walk.before_router)
        walk.drop(DropReason.NEXT_HOP_OFF_LINK, detail=next_hop)
    if mac is None:
        walk.drop(DropReason.NO_ARP_ANSWER, detail=next_hop)
    return mac


def _mac_behind_link(walk: Walk, next_hop: str, peer: Port) -> str | None:
    """The MAC address of a linked router, whatever the next hop; on a bridge, the next hop's, by table or else ARP (Router.getPeerMac)."""
    if peer.kind == "router":
        return peer.mac
    bridge_id = peer.device_id
    walk.load(bridge_id)
    return bridge.known_mac(walk, walk.topology.bridges.resolve(bridge_id), next_hop) or _ask_on_bridge(walk, next_hop, bridge_id)


def _mac_outside(walk: Walk, next_hop: str, port: Port) -> str | None:
    if walk.assumptions.arp_answers is not None:
        return walk.assumptions.arp_answers.get(port.id, {}).get(next_hop)
    walk.assume(f"{next_hop} answers ARP")
    return UNKNOWN_MAC


def _ask_on_bridge(walk: Walk, next_hop: str, bridge_id: str) -> str | None:
    """Flood an ARP request to the active ports. Returns the MAC address that answers, if any, and the bridge learns its port."""
    listeners = bridge.arp_listeners(walk.topology.device(bridge_id))
    owner_first = sorted(listeners, key=lambda port: next_hop not in bridge.fixed_addresses(walk.topology, port.id))
    for port in owner_first:
        mac = _answer_from(walk, port, next_hop)
        if mac:
            walk.remember(macs={**walk.state.macs, (bridge_id, mac): port.id})
            return mac
    if walk.assumptions.arp_answers is not None:
        return None
    if any(port.id not in walk.topology.neutron.ports for port in listeners):
        raise NotSimulated(f"the router asks for {next_hop} by ARP, and the topology does not tell who has that address")
    walk.assume(f"nobody uses {next_hop} without Neutron's knowledge")
    return None


def _answer_from(walk: Walk, port: Port, address: str) -> str | None:
    if walk.assumptions.arp_answers is not None:
        return walk.assumptions.arp_answers.get(port.id, {}).get(address)
    for prefix, mac in bridge.claimed_addresses(walk.topology, port):
        if contains(prefix, address):
            walk.assume(f"{address} answers ARP")
            return mac
    return None
