# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A virtual router: inbound chains, route, TTL, outbound chains, next hop. Source: RouterBase and Router."""

from __future__ import annotations

from msgspec.structs import replace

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
from .packet_context import PacketContext

# Stands for the MAC address of a neighbour outside the cloud, which no listing has.
UNKNOWN_MAC = "00:00:00:00:00:00"
_BGP_PORT = 179


def forward(context: PacketContext, router: Router, in_port: Port) -> Port:
    """The port by which the packet leaves. Raises Stop, NotSimulated or MalformedAddress."""
    context.before_router = context.packet
    _admit(context, router, in_port)
    if not balancer.balance(context, router.balancer_id):
        _filter_inbound(context, router)
    route = _look_up(context, router)
    out_port = _follow_route(context, route, in_port)
    _count_down_ttl(context, in_port, out_port)
    if context.packet.destination in own_addresses(context.topology, out_port):  # but no local route led here (RouterBase.postRouting)
        context.drop(DropReason.FOR_ROUTER)
    context.out_port = out_port
    if not balancer.restore_vip(context, router.balancer_id):
        _drop_if(context, run_filters(context, router.out_filters))
    _address_to_next_hop(context, route, out_port)
    return out_port


def send(context: PacketContext, router: Router) -> Port:
    """The port by which a ping reply of the router itself leaves.

    It passes the outbound chains only, and keeps its TTL (Router.sendIpPacket).

    Raises Stop, NotSimulated or MalformedAddress.
    """
    route = _look_up(context, router)
    if route.type != "normal":
        context.drop(DropReason.NO_ROUTE)
    context.out_port = context.topology.port(route.port_id)
    _address_to_next_hop(context, route, context.out_port)
    _drop_if(context, run_filters(context, router.out_filters))
    return context.out_port


def own_addresses(topology: Topology, port: Port) -> list[str | None]:
    """The addresses of a router port.

    The API shows a load balancer's port with its subnet's address; only the linked Neutron port has the real one
    (seen in tests/recorded/neutron-real).
    """
    linked = topology.neutron.ports.get(port.peer_id or "")
    is_balancer = linked is not None and str(linked.kind).startswith("neutron:LOADBALANCER")
    return [port.address, *(linked.addresses or ())] if linked and is_balancer else [port.address]


def _admit(context: PacketContext, router: Router, in_port: Port) -> None:
    """Only IPv4 that is addressed to the port's MAC address is routed."""
    packet = context.packet
    if packet.vlan is not None or packet.ether_type not in (IPV4, ARP):
        context.drop(DropReason.NOT_IPV4)
    if router.admin_up is False:
        context.send_error(PROHIBITED, packet)
        context.drop(DropReason.ROUTER_DOWN)
    if packet.ether_type == ARP and packet.destination_mac in (in_port.mac, BROADCAST_MAC):
        _answer_arp(context, in_port)
    if packet.destination_mac != in_port.mac:
        context.drop(DropReason.WRONG_MAC)


def _answer_arp(context: PacketContext, port: Port) -> None:
    """Only for the port's own address, and only to a sender in its subnet (Router.processArpRequest)."""
    packet = context.packet
    asks_for_port = packet.protocol == ARP_REQUEST and packet.destination == port.address
    if asks_for_port and contains(str(port.network), packet.source):
        context.answer_with(packet.arp_reply(str(port.mac)), port.id)
    context.drop(DropReason.ARP_IGNORED)


def _filter_inbound(context: PacketContext, router: Router) -> None:
    """A dropped first fragment gets "fragmentation needed", whichever rule drops it (RouterBase.dropIn)."""
    rule = run_filters(context, router.in_filters)
    if rule is not None and rule.type == "drop" and context.packet.fragment == "first":
        context.send_error(FRAGMENTATION_NEEDED, context.before_router)
    _drop_if(context, rule)


def _drop_if(context: PacketContext, rule: Rule | None) -> None:
    if rule is None:
        return
    if rule.type == "reject":
        context.send_error(PROHIBITED, context.before_router)
    context.drop(DropReason.RULE, rule)


def _look_up(context: PacketContext, router: Router) -> Route:
    """Pick the route: the longest destination, then the lowest weight. Equal routes share the flows (RoutingTable, RouteBalancer).

    A longer source gives no precedence (case routes-by-hand/1), and if no source fits, a shorter destination is tried (routes-by-hand/3).
    """
    packet = context.packet
    fitting = [
        route for route in router.routes.all() if contains(route.destination, packet.destination) and contains(route.source, packet.source)
    ]
    usable = [route for route in fitting if route is not context.assumptions.ignored and _is_in_table(context, route)]
    if not usable:
        context.send_error(NETWORK_UNREACHABLE, context.before_router)
        context.drop(DropReason.NO_ROUTE)
    best_rank = min(map(_rank, usable))
    best = [route for route in usable if _rank(route) == best_rank]
    route = context.choose(best, lambda route: f"the flow's hash picks the route via {route.gateway or route.port_id}")
    context.note(StepKind.ROUTE, route=route)
    return route


def _rank(route: Route) -> tuple[int, int]:
    return -parse_network(route.destination).prefixlen, route.weight


def is_plugged(port: Port) -> bool:
    """Whether a router port is linked, or bound and not known to be inactive. The API lists the routes of other ports all the same."""
    return bool(port.peer_id) or port.is_active


def _is_in_table(context: PacketContext, route: Route) -> bool:
    """A port's routes count only while it is plugged and enabled (RouterMapper.isPublishingRoutes; case uplink-inactive/1).

    A real agent that had loaded the router before the port was disabled kept them, so agents can disagree. No recording shows that.
    """
    if route.type not in ("normal", "local"):
        return True
    port = context.topology.port(route.port_id)
    if not is_plugged(port):
        return False
    if port.admin_up is False:
        return context.either("the agent has run since before the port was disabled", "the agent started after the port was disabled")
    return True


def _follow_route(context: PacketContext, route: Route, in_port: Port) -> Port:
    """Raises Stop unless the route forwards."""
    if is_local(context.topology, route):
        _receive(context, in_port)
    if route.type == "blackhole":
        context.drop(DropReason.BLACKHOLE_ROUTE)
    if route.type == "reject":
        context.send_error(PROHIBITED, context.before_router)
        context.drop(DropReason.REJECT_ROUTE)
    if route.type != "normal":
        raise NotSimulated(f"route {route.id} of type {route.type} is not modelled")
    return context.topology.port(route.port_id)


def is_local(topology: Topology, route: Route) -> bool:
    """Whether a route leads to the router's own address. The API of 2015.06 shows such a route as "normal" (its RouteDataConverter)."""
    if route.type != "normal":
        return route.type == "local"
    return route.destination == f"{topology.port(route.port_id).address}/32" and not route.gateway


def _receive(context: PacketContext, in_port: Port) -> None:
    """A router answers pings (case healthy/42), and drops all else without an error (RouterBase.continueIn)."""
    packet = context.packet
    if packet.is_echo_request:
        context.answer_with(packet.reply(), None)
    if in_port.is_bound and packet.protocol == TCP and _BGP_PORT in (packet.source_port, packet.destination_port):
        raise NotSimulated("an uplink hands BGP to its daemon, which is not modelled")
    context.drop(DropReason.FOR_ROUTER)


def _count_down_ttl(context: PacketContext, in_port: Port, out_port: Port) -> None:
    """A service container counts as part of its router, so its packets keep their TTL (RouterBase.continueIn)."""
    if in_port.container_id or out_port.container_id:
        return
    if context.packet.ttl <= 1:
        context.send_error(TIME_EXCEEDED, context.before_router)
        context.drop(DropReason.TTL)
    context.rewrite(ttl=context.packet.ttl - 1)


def _address_to_next_hop(context: PacketContext, route: Route, port: Port) -> None:
    next_hop = route.gateway or context.packet.destination
    mac = _resolve_next_hop(context, str(next_hop), port, is_gateway=next_hop == route.gateway)
    context.packet = replace(context.packet, source_mac=str(port.mac), destination_mac=mac)


def _resolve_next_hop(context: PacketContext, next_hop: str, port: Port, is_gateway: bool) -> str:
    """The next hop's MAC address. Without an answer to ARP, the packet is dropped silently (case healthy/20).

    Only a next hop outside a bound port's subnet gets an error (Router.getMacForIp, RouterBase.continueOut).
    """
    if port.peer_id:
        mac = _mac_behind_link(context, next_hop, context.topology.port(port.peer_id))
    elif contains(str(port.network), next_hop):
        mac = _mac_outside(context, next_hop, port)
    else:
        context.send_error(NETWORK_UNREACHABLE if is_gateway else HOST_UNREACHABLE, context.before_router)
        context.drop(DropReason.NEXT_HOP_OFF_LINK, detail=next_hop)
    if mac is None:
        context.drop(DropReason.NO_ARP_ANSWER, detail=next_hop)
    return mac


def _mac_behind_link(context: PacketContext, next_hop: str, peer: Port) -> str | None:
    """The MAC address of a linked router, whatever the next hop; on a bridge, the next hop's, by table or else ARP (Router.getPeerMac)."""
    if peer.kind == "router":
        return peer.mac
    bridge_id = peer.device_id
    context.load(bridge_id)
    return bridge.known_mac(context, context.topology.bridges.resolve(bridge_id), next_hop) or _ask_on_bridge(context, next_hop, bridge_id)


def _mac_outside(context: PacketContext, next_hop: str, port: Port) -> str | None:
    if context.assumptions.arp_answers is not None:
        return context.assumptions.arp_answers.get(port.id, {}).get(next_hop)
    context.assume(f"{next_hop} answers ARP")
    return UNKNOWN_MAC


def _ask_on_bridge(context: PacketContext, next_hop: str, bridge_id: str) -> str | None:
    """Flood an ARP request to the active ports. Returns the MAC address that answers, if any, and the bridge learns its port."""
    listeners = bridge.arp_listeners(context.topology.device(bridge_id))
    owner_first = sorted(listeners, key=lambda port: next_hop not in bridge.fixed_addresses(context.topology, port.id))
    for port in owner_first:
        mac = _answer_from(context, port, next_hop)
        if mac:
            context.remember(macs={**context.state.macs, (bridge_id, mac): port.id})
            return mac
    if context.assumptions.arp_answers is not None:
        return None
    if any(port.id not in context.topology.neutron.ports for port in listeners):
        raise NotSimulated(f"the router asks for {next_hop} by ARP, and the topology does not tell who has that address")
    context.assume(f"nobody uses {next_hop} without Neutron's knowledge")
    return None


def _answer_from(context: PacketContext, port: Port, address: str) -> str | None:
    if context.assumptions.arp_answers is not None:
        return context.assumptions.arp_answers.get(port.id, {}).get(address)
    for prefix, mac in bridge.claimed_addresses(context.topology, port):
        if contains(prefix, address):
            context.assume(f"{address} answers ARP")
            return mac
    return None
