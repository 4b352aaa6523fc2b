# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Forward sets of connections through a router and its load balancer. simulation/router.py documents the agent's behaviour."""

from __future__ import annotations

from collections import defaultdict
from functools import partial

from ...network.packet import TCP, UDP
from ..features import STOPS_AT
from ..model import Port, Router
from ..simulation.router import UNKNOWN_MAC, VXLAN_PORT, unmodelled_route
from ..simulation.value_sets import Prefix
from . import nat
from .expressions import having
from .flow import Flow, Socket, merge
from .leg import Leg
from .neighbours import ResolvedMac
from .reach import Disposition
from .tables import NextHop


def forward(leg: Leg, router: Router, flow: Flow) -> None:
    """Pass a flow through a router's inbound chains, routing table and outbound chains, and send it to its next hops.

    Raises NotSimulated or MalformedAddress.
    """
    for accepted in _before_routing(leg, router, flow):
        for next_hop, routed in _split_by_next_hop(leg, router, _without_stopped_vpn(leg, router, accepted)):
            leg.attempt(partial(_follow_route, leg, router), next_hop, routed)


def _without_stopped_vpn(leg: Leg, router: Router, flow: Flow) -> Flow:
    """Return a flow without the part for a VPN whose container does not run. That takes the default route, and never reaches its peer."""
    for route in leg.context.routes_of_stopped_vpn(router):
        from_local = leg.context.within_any(flow.state.source, [route.source])
        flow = flow.without(from_local & leg.context.within_any(flow.state.destination, [route.destination]))
    return flow


def _before_routing(leg: Leg, router: Router, flow: Flow) -> list[Flow]:
    """Load-balance traffic for VIPs, run the inbound chains on the rest, and return the flows to be routed.

    Packets that the router itself generates skip both steps.
    """
    if flow.state.is_made_by_router:
        return [flow.rewrite(is_made_by_router=False)]
    if addresses := leg.context.tunnel_addresses(router):
        is_vxlan = leg.space.protocol.equal_to(UDP) & flow.state.destination_port.equal_to(VXLAN_PORT)
        wrapped = flow.connections & is_vxlan & leg.context.within_any(flow.state.destination, addresses)
        leg.record(Disposition.UNKNOWN, wrapped, STOPS_AT["peering"])
        flow = flow.without(wrapped)
    balanced, others = _balance(leg, router.balancer_id, flow) if router.balancer_id else ([], flow)
    return balanced + leg.run_filters(router.id, router.in_filters, others)


def _balance(leg: Leg, balancer_id: str, flow: Flow) -> tuple[list[Flow], Flow]:
    """Translate TCP connections to the load balancer's VIPs into connections to its pool members.

    Returns:
        (a translated flow for each VIP and member, the part of the flow that is not addressed to a VIP).
    """
    context = leg.context
    space = leg.space
    state = flow.state
    balanced: list[Flow] = []

    def send_to_members(pool_id: str, to_vip: Flow) -> None:
        members = sorted(context.members(pool_id), key=lambda member: member.id)
        for member, to_member in context.explore_options(to_vip, members):
            balanced.append(nat.apply_dynamic_dnat(context, balancer_id, to_member, Socket(str(member.address), member.port)))

    for vip in context.vips(balancer_id):
        to_address = having(space, state.destination, Prefix(str(vip.address)))
        to_vip = flow.only(to_address & space.protocol.equal_to(TCP) & state.destination_port.equal_to(vip.port))
        flow = flow.without(to_vip.connections)
        leg.attempt(send_to_members, str(vip.pool_id), to_vip)
    return balanced, flow


def _split_by_next_hop(leg: Leg, router: Router, flow: Flow) -> list[tuple[NextHop, Flow]]:
    """Look a flow up in the routing table, and return (next hop, flow) pairs. All equally good routes are explored."""
    by_next_hop: dict[NextHop, list[Flow]] = defaultdict(list)
    for next_hops, connections in leg.context.routing_table(router).look_up(flow.state.source, flow.state.destination).items():
        routed = flow.only(connections)
        if not routed:
            continue
        for next_hop, via_next_hop in leg.context.explore_options(routed, next_hops):
            by_next_hop[next_hop].append(via_next_hop)
    return [(next_hop, routed) for next_hop, flows in by_next_hop.items() for routed in merge(flows)]


def _follow_route(leg: Leg, router: Router, next_hop: NextHop, flow: Flow) -> None:
    """Deliver a flow locally, discard it, or send it on through the outbound chains, depending on the type of its route.

    Packets that a normal route would send to the outgoing port's own addresses are dropped.
    """
    if next_hop.type == "local":
        if not flow.state.is_unresolved:
            leg.deliver_to_router(router, flow)
        return
    if next_hop.type in ("blackhole", "reject"):
        return
    if next_hop.type != "normal":
        raise unmodelled_route(next_hop.type)
    port = leg.topology.port(next_hop.port_id)
    flow = flow.without(leg.context.addressed_to_port(port, flow.state.destination))
    for accepted in _after_routing(leg, router, flow.rewrite(out_port=port.id)):
        addressed = _address_to_next_hop(leg, port, next_hop, accepted.rewrite(source_mac=port.mac))
        for part in leg.mark_unresolved(port, (port.address, port.mac), next_hop.gateway or accepted.state.destination, addressed):
            _send(leg, port, part)


def _after_routing(leg: Leg, router: Router, flow: Flow) -> list[Flow]:
    """Return the flows that pass the router's outbound chains.

    Replies from a load balancer's members skip the chains, and get the VIP as their source.
    """
    from_members = nat.reverse(leg.context, "rev_dnat", router.balancer_id, flow) if router.balancer_id else []
    for restored in from_members:
        flow = flow.without(restored.connections)
    return from_members + leg.run_filters(router.id, router.out_filters, flow)


def _address_to_next_hop(leg: Leg, port: Port, next_hop: NextHop, flow: Flow) -> Flow:
    """Set the destination MAC address of a flow that leaves by a router port, and drop the part whose next hop has none.

    If the port has no peer, the hosts behind it are unknown, so every address in its subnet is assumed to answer ARP.
    """
    address = next_hop.gateway or flow.state.destination
    if not port.peer_id:
        on_link = having(leg.space, address, Prefix(str(port.network)))
        return flow.only(on_link).rewrite(destination_mac=UNKNOWN_MAC)
    peer = leg.topology.port(port.peer_id)
    if peer.kind == "router":
        return flow.rewrite(destination_mac=peer.mac)
    return leg.resolve_arp(leg.context.neighbour_table(peer.device), address, flow)


def _send(leg: Leg, port: Port, flow: Flow) -> None:
    """Send a flow out of a router port. Frames for the port's own MAC address enter it again instead."""
    mac = flow.state.destination_mac
    if not isinstance(mac, ResolvedMac):
        leg.attempt(leg.enter if mac == port.mac else leg.leave, port, flow)
        return
    for_own_port = flow.only(mac.equal_to(port.mac))
    if for_own_port:
        leg.attempt(leg.enter, port, for_own_port.rewrite(destination_mac=port.mac))
    leg.attempt(leg.leave, port, flow.without(for_own_port.connections))
