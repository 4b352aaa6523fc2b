# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate a virtual router: inbound chains, route lookup, TTL, outbound chains and next hop. Source: MidoNet's RouterBase and Router."""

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
    REMOTE_MAC,
    TCP,
    TIME_EXCEEDED,
    UDP,
)
from ..features import STOPS_AT
from ..model import NotSimulated, Port, Route, Router, Rule, Topology
from . import balancer, bridge
from .chains import run_filters
from .outcome import DropReason, StepKind
from .packet_context import PacketContext

# A placeholder for the MAC address of a neighbour outside the cloud, which the topology does not store.
UNKNOWN_MAC = "00:00:00:00:00:00"
VXLAN_PORT = 4789
_BGP_PORT = 179


def forward(context: PacketContext, router: Router, in_port: Port) -> Port:
    """Route the packet through a router, updating its headers, and return the output port.

    A load-balanced request skips the router's inbound chains, and its reply skips the outbound chains.

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    context.packet_at_router_entry = context.packet
    _require_routable(context, router, in_port)
    packet = context.packet
    if (packet.protocol, packet.destination_port) == (UDP, VXLAN_PORT) and packet.destination in tunnel_addresses(router):
        raise NotSimulated(STOPS_AT["peering"])
    if not balancer.balance(context, router.balancer_id):
        _filter_inbound(context, router)
    route = _look_up_route(context, router)
    out_port = _follow_route(context, route, in_port)
    _decrement_ttl(context, in_port, out_port)
    # A packet for the output port's own address is dropped if no local route has matched it (RouterBase.postRouting).
    if context.packet.destination in own_addresses(context.topology, out_port):
        context.drop(DropReason.FOR_ROUTER)
    context.out_port = out_port
    if not balancer.restore_vip(context, router.balancer_id):
        _drop_if_denied(context, run_filters(context, router.out_filters))
    _rewrite_macs(context, route, out_port)
    return out_port


def send(context: PacketContext, router: Router) -> Port:
    """Route a ping reply that the router itself has generated, and return the output port.

    The reply passes only the outbound chains, and keeps its TTL (MidoNet's Router.sendIpPacket).

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    route = _look_up_route(context, router)
    if route.type != "normal":
        context.drop(DropReason.NO_ROUTE)
    context.out_port = context.topology.port(route.port_id)
    _rewrite_macs(context, route, context.out_port)
    _drop_if_denied(context, run_filters(context, router.out_filters))
    return context.out_port


def tunnel_addresses(router: Router) -> list[str]:
    """Return the addresses at which a router unwraps VXLAN from peered sites, before any of its chains (RouterBase.decapPacket)."""
    return [port.tunnel_address for port in router.ports.known if port.tunnel_address]


def own_addresses(topology: Topology, port: Port) -> list[str | None]:
    """Return the IP addresses of a router port. The first entry is None if the port has no address.

    For a load balancer's port, the API shows the subnet's address, and only the linked Neutron port has the real one (seen in
    tests/recorded/neutron-real).
    """
    neutron_peer = topology.neutron.ports.get(port.peer_id or "")
    if neutron_peer is not None and str(neutron_peer.kind).startswith("neutron:LOADBALANCER"):
        return [port.address, *(neutron_peer.addresses or ())]
    return [port.address]


def _require_routable(context: PacketContext, router: Router, in_port: Port) -> None:
    """Raise Stop unless the router is enabled and the packet is untagged IPv4 for the input port's MAC address.

    ARP is answered or dropped here. A disabled router sends an ICMP "administratively prohibited" error.
    """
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
    """Answer or drop an ARP packet at a router port, raising Stop in both cases.

    MidoNet answers only requests for the port's own address from a sender in the port's subnet (Router.processArpRequest).
    """
    packet = context.packet
    asks_for_port = packet.protocol == ARP_REQUEST and packet.destination == port.address
    if asks_for_port and contains(str(port.network), packet.source):
        context.answer_with(packet.arp_reply(str(port.mac)), port.id)
    context.drop(DropReason.ARP_IGNORED)


def _filter_inbound(context: PacketContext, router: Router) -> None:
    """Run a router's inbound chains, and drop the packet if a rule drops or rejects it.

    MidoNet answers a dropped first fragment with ICMP "fragmentation needed", whichever rule dropped it (RouterBase.dropIn).
    """
    rule = run_filters(context, router.in_filters)
    if rule is not None and rule.type == "drop" and context.packet.fragment == "first":
        context.send_error(FRAGMENTATION_NEEDED, context.packet_at_router_entry)
    _drop_if_denied(context, rule)


def _drop_if_denied(context: PacketContext, rule: Rule | None) -> None:
    """Drop the packet if the router's filters returned a drop or reject rule. A reject also sends an ICMP error."""
    if rule is None:
        return
    if rule.type == "reject":
        context.send_error(PROHIBITED, context.packet_at_router_entry)
    context.drop(DropReason.RULE, rule)


def _look_up_route(context: PacketContext, router: Router) -> Route:
    """Return the best route for the packet, or drop the packet with ICMP "network unreachable" if there is none.

    The longest destination prefix wins, then the lowest weight. Equal routes share the traffic, so each becomes a separate outcome
    (MidoNet's RoutingTable and RouteBalancer). A route's source prefix must match, but its length gives no precedence (case
    routes-by-hand/1). If no source matches, a shorter destination prefix is tried (routes-by-hand/3).
    """
    packet = context.packet
    matching = [
        route for route in router.routes.all() if contains(route.destination, packet.destination) and contains(route.source, packet.source)
    ]
    usable = [route for route in matching if route is not context.assumptions.treated_as_deleted and _is_in_routing_table(context, route)]
    if not usable:
        context.send_error(NETWORK_UNREACHABLE, context.packet_at_router_entry)
        context.drop(DropReason.NO_ROUTE)
    best_rank = min(map(_rank, usable))
    best = [route for route in usable if _rank(route) == best_rank]
    route = context.choose(best, lambda route: f"the flow's hash picks {_describe_choice(route)}")
    context.add_step(StepKind.ROUTE, route=route)
    return route


def _describe_choice(route: Route) -> str:
    next_hop = route.gateway or route.port_id
    return f"the route via {next_hop}" if next_hop else f"the {route.type} route"


def _rank(route: Route) -> tuple[int, int]:
    """Return a sort key that puts the best route first: longest destination prefix, then lowest weight."""
    return -parse_network(route.destination).prefixlen, route.weight


def is_plugged(port: Port) -> bool:
    """Return whether a router port is linked to a peer, or is bound to a host and not known to be inactive.

    Agents use only the routes of such ports, although the API lists the routes of all ports.
    """
    return bool(port.peer_id) or port.is_active


def _is_in_routing_table(context: PacketContext, route: Route) -> bool:
    """Return whether the agent has a route in its routing table.

    A route through a port is used only while the port is plugged and enabled (MidoNet's RouterMapper.isPublishingRoutes; case
    uplink-inactive/1). However, a real agent kept the routes of a port that was disabled after it had loaded the router (observed, but not
    recorded). Agents can therefore disagree, and both cases are simulated.
    """
    if route.type not in ("normal", "local"):
        return True
    port = context.topology.port(route.port_id)
    if not is_plugged(port):
        return False
    if port.admin_up is False:
        return context.branch_on("the agent has run since before the port was disabled", "the agent started after the port was disabled")
    return True


def _follow_route(context: PacketContext, route: Route, in_port: Port) -> Port:
    """Return the output port of a forwarding route, or end the packet's path for any other route.

    Raises:
        Stop: The route leads to the router itself, or is a blackhole or reject route.
        NotSimulated: The route's type or the traffic is not modelled, or the route's port was not read.
    """
    if is_local(context.topology, route):
        _receive_locally(context, in_port)
    if route.type == "blackhole":
        context.drop(DropReason.BLACKHOLE_ROUTE)
    if route.type == "reject":
        context.send_error(PROHIBITED, context.packet_at_router_entry)
        context.drop(DropReason.REJECT_ROUTE)
    if route.type != "normal":
        raise unmodelled_route(route.type)
    return context.topology.port(route.port_id)


def unmodelled_route(route_type: str) -> NotSimulated:
    """Return the error that ends a simulation at a route of this type."""
    return NotSimulated(STOPS_AT["fip64"] if route_type == "fip64" else f"a route of type {route_type} is not modelled")


def is_local(topology: Topology, route: Route) -> bool:
    """Return whether a route leads to one of the router's own addresses.

    The API of MidoNet 2015.06 shows local routes as "normal" (RouteDataConverter), so they are also recognised by their destination.

    Raises:
        NotRead: The port of a normal route is not listed.
    """
    if route.type != "normal":
        return route.type == "local"
    return route.destination == f"{topology.port(route.port_id).address}/32" and not route.gateway


def _receive_locally(context: PacketContext, in_port: Port) -> None:
    """Handle a packet that is addressed to the router itself. This always raises Stop or NotSimulated.

    A router answers pings (case healthy/42), and silently drops everything else (MidoNet's RouterBase.continueIn). The exception is BGP on
    an uplink, which is not modelled.
    """
    packet = context.packet
    if packet.is_echo_request:
        context.answer_with(packet.reply(), port=None)
    if in_port.is_bound and packet.protocol == TCP and _BGP_PORT in (packet.source_port, packet.destination_port):
        raise NotSimulated("an uplink hands BGP to its daemon, which is not modelled")
    context.drop(DropReason.FOR_ROUTER)


def _decrement_ttl(context: PacketContext, in_port: Port, out_port: Port) -> None:
    """Decrement the packet's TTL, or drop the packet with ICMP "time exceeded" if the TTL runs out.

    A service container, such as a VPN, counts as part of its router, so its packets keep their TTL (MidoNet's RouterBase.continueIn).
    """
    if in_port.container_id or out_port.container_id:
        return
    if context.packet.ttl <= 1:
        context.send_error(TIME_EXCEEDED, context.packet_at_router_entry)
        context.drop(DropReason.TTL)
    context.rewrite(ttl=context.packet.ttl - 1)


def _rewrite_macs(context: PacketContext, route: Route, port: Port) -> None:
    """Set the frame's source MAC address to that of the output port, and its destination MAC address to that of the next hop."""
    next_hop = route.gateway or context.packet.destination
    mac = _resolve_next_hop(context, str(next_hop), port, is_gateway=next_hop == route.gateway)
    context.packet = replace(context.packet, source_mac=str(port.mac), destination_mac=mac)


def _resolve_next_hop(context: PacketContext, next_hop: str, port: Port, is_gateway: bool) -> str:
    """Return the MAC address of the next hop behind an output port, or drop the packet if it cannot be resolved.

    If ARP gets no answer, the drop is silent (case healthy/20). MidoNet sends an ICMP error only if the next hop is outside the subnet of a
    port that is bound to a host (Router.getMacForIp, RouterBase.continueOut).

    Args:
        is_gateway: Whether `next_hop` is the route's gateway, rather than the packet's final destination.
    """
    if port.peer_id:
        mac = _mac_behind_link(context, next_hop, context.topology.port(port.peer_id))
    elif contains(str(port.network), next_hop):
        mac = _mac_behind_bound_port(context, next_hop, port)
    else:
        context.send_error(NETWORK_UNREACHABLE if is_gateway else HOST_UNREACHABLE, context.packet_at_router_entry)
        context.drop(DropReason.NEXT_HOP_OFF_LINK, detail=next_hop)
    if mac is None:
        context.drop(DropReason.NO_ARP_ANSWER, detail=next_hop)
    return mac


def _mac_behind_link(context: PacketContext, next_hop: str, peer: Port) -> str | None:
    """Return the next hop's MAC address for a router port that is linked to `peer`, or None if ARP gets no answer.

    A link to another router always uses the peer's MAC address. On a bridge, MidoNet consults the bridge's tables first, and then sends an
    ARP request (Router.getPeerMac).
    """
    if peer.kind == "router":
        return peer.mac
    bridge_id = peer.device_id
    context.drop_if_unloadable(bridge_id)
    known_mac = bridge.known_mac(context, context.topology.bridges.resolve(bridge_id), next_hop)
    return known_mac or _arp_on_bridge(context, next_hop, bridge_id)


def _mac_behind_bound_port(context: PacketContext, next_hop: str, port: Port) -> str | None:
    """Return the MAC address of a next hop behind a bound router port, such as an uplink, or None if it does not answer ARP.

    Unless the simulation was given explicit ARP answers, the next hop is assumed to answer, and gets the placeholder UNKNOWN_MAC.
    """
    if context.assumptions.arp_answers is not None:
        return context.assumptions.arp_answers.get(port.id, {}).get(next_hop)
    context.assume(f"{next_hop} answers ARP")
    return UNKNOWN_MAC


def _arp_on_bridge(context: PacketContext, next_hop: str, bridge_id: str) -> str | None:
    """Simulate a router's ARP request on a bridge, and return the MAC address that answers, or None.

    The port that has `next_hop` as a fixed address is tried first. The bridge learns the port from which the answer comes.

    Raises:
        NotSimulated: The simulation has no explicit ARP answers, and a port that Neutron does not know might have the address.
    """
    listeners = bridge.arp_listeners(context.topology.device(bridge_id))
    vteps_last = sorted(listeners, key=lambda port: port.kind == "vxlan")
    owner_first = sorted(vteps_last, key=lambda port: next_hop not in bridge.fixed_addresses(context.topology, port.id))
    for port in owner_first:
        mac = _arp_answer_from(context, port, next_hop)
        if mac:
            context.update_agent_state(learned_macs={**context.state.learned_macs, (bridge_id, mac): port.id})
            return mac
    if context.assumptions.arp_answers is not None:
        return None
    if any(port.id not in context.topology.neutron.ports for port in listeners):
        raise NotSimulated(f"the router asks for {next_hop} by ARP, and the topology does not tell who has that address")
    context.assume(f"nobody uses {next_hop} without Neutron's knowledge")
    return None


def _arp_answer_from(context: PacketContext, port: Port, address: str) -> str | None:
    """Return the MAC address with which the VM on a port answers ARP for `address`, or None if it does not answer.

    Unless the simulation was given explicit ARP answers, the VM is assumed to answer for the addresses that Neutron or DHCP gives it.
    """
    if context.assumptions.arp_answers is not None:
        return context.assumptions.arp_answers.get(port.id, {}).get(address)
    if port.kind == "vxlan":
        return REMOTE_MAC if address == context.assumptions.vtep_server else None
    for prefix, mac in bridge.claimed_addresses(context.topology, port):
        if contains(prefix, address):
            context.assume(f"{address} answers ARP")
            return mac
    return None
