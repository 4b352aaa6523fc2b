# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Model how VMs and external hosts route, resolve next hops by ARP, accept frames and reply.

This module works on sets of connections; traceroute/round_trip.py does the same for a single packet.
"""

from __future__ import annotations

from collections import defaultdict
from functools import partial

from ...network.endpoint import Endpoint
from ...network.ip import parse_network
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_MAC, REMOTE_MAC
from ..model import Port, Topology
from ..running_vms import RunningVm
from ..simulation.value_sets import Prefix
from ..traceroute.next_hop import ON_LINK, routes_of
from ..traceroute.next_hop import next_hop as next_hop_of
from .expressions import Address, having
from .flow import Flow, State, merge
from .leg import Leg
from .neighbours import NeighbourTable
from .reach import OUTSIDE
from .sets import Connections


def send_from_vm(leg: Leg, vm: RunningVm, flow: Flow) -> None:
    """Route a flow by the VM's own routing table, resolve each next hop by ARP, and send the flow into the VM's port.

    Raises NotSimulated or MalformedAddress.
    """
    port = leg.topology.port(vm.port_id)
    for gateway, routed in _split_by_gateway(leg, vm.endpoint(), flow).items():
        leg.attempt(partial(_send_after_arp, leg, gateway), port, Flow(routed, flow.state))


def _split_by_gateway(leg: Leg, vm: Endpoint, flow: Flow) -> dict[str, Connections]:
    """Group a flow's connections by the gateway (or ON_LINK) that the VM's routes select. Unroutable ones are left out."""
    unrouted = flow.connections
    by_gateway: dict[str, Connections] = {}
    for prefix, gateway in routes_of(leg.topology, vm):
        matching = unrouted & having(leg.space, flow.state.destination, Prefix(prefix))
        unrouted -= matching
        by_gateway[gateway] = by_gateway.get(gateway, matching) | matching
    return by_gateway


def _send_after_arp(leg: Leg, gateway: str, port: Port, flow: Flow) -> None:
    """Simulate a VM's ARP request for its next hop, then send the connections for which the request is answered.

    Args:
        gateway: The next hop's address, or ON_LINK if the VM resolves the destination itself.
        port: The sending VM's port.
    """
    next_hop = flow.state.destination if gateway == ON_LINK else gateway
    no_port = leg.context.transport_field(0, 0)
    arp = flow.rewrite(
        ether_type=ARP,
        protocol=ARP_REQUEST,
        destination=next_hop,
        destination_mac=BROADCAST_MAC,
        source_port=no_port,
        destination_port=no_port,
    )
    bridge = leg.topology.bridges.resolve(port.device_id)
    table = leg.context.neighbour_table(bridge)
    if table.has_overlapping_address_pairs(port):
        table = leg.context.neighbour_table(bridge, port)  # leaves out the sender, which does not answer its own request
    requests: list[Flow] = []
    for admitted in leg.admit(port, arp):
        requests += leg.run_filters(bridge.id, [bridge.in_filter], admitted)
    delivered = leg.space.union(request.connections - _with_dropped_arp(leg, table, request) for request in requests)
    _enter_after_arp(leg, next_hop, port, leg.resolve_arp(table, next_hop, flow.only(delivered)))


def _enter_after_arp(leg: Leg, next_hop: Address, port: Port, flow: Flow) -> None:
    """Send a flow into a VM's port, marking the part for which the VM's ARP exchange with its next hop fails."""
    for part in leg.mark_unresolved(port, (flow.state.source, flow.state.source_mac), next_hop, flow):
        leg.attempt(leg.enter, port, part)


def _with_dropped_arp(leg: Leg, table: NeighbourTable, arp: Flow) -> Connections:
    """Return the connections whose flooded ARP request an outbound filter drops before it reaches the VM that would answer."""
    dropped = leg.space.nothing
    bridge = table.bridge
    if not leg.context.filters_arp(bridge):
        return dropped
    for connections, answering_port in table.answering_ports(arp.state.destination):
        flooded = leg.run_filters(bridge.id, [bridge.out_filter], arp.only(connections))
        delivered: list[Flow] = []
        for part in flooded:
            delivered += leg.run_port_filter(answering_port, answering_port.out_filter, part.rewrite(out_port=answering_port.id))
        dropped |= connections - leg.space.union(copy.connections for copy in delivered)
    return dropped


def send_from_outside(leg: Leg, port: Port, flow: Flow) -> None:
    """Send a flow from the physical network into a bound router port.

    At an uplink, destinations that the edge router fails to announce are left out, because the upstream routers have no route to them. The
    uplink's own address needs no announcement. Raises NotSimulated or MalformedAddress.
    """
    if port.is_uplink:
        destination = flow.state.destination
        to_uplink_itself = leg.context.within_any(destination, [port.address] if port.address else [])
        flow = flow.without(leg.context.where_unannounced(port.device_id, destination) - to_uplink_itself)
    leg.attempt(leg.enter, port, flow.rewrite(first_port=port.id, source_mac=REMOTE_MAC, destination_mac=port.mac))


def receiver_at(topology: Topology, port: Port, state: State) -> str:
    """Return the receiver of a frame that has left a bound port: OUTSIDE if it leaves the cloud, otherwise the port's UUID."""
    is_physical_network = port.kind == "bridge" and port.id not in topology.neutron.ports
    # The bridge turns the destination into a string if a host on this network has that address.
    # Any other destination is therefore behind a physical router.
    is_behind_physical_router = is_physical_network and not isinstance(state.destination, str)
    return OUTSIDE if port.leaves_cloud or is_behind_physical_router else port.id


def send_reply(leg: Leg, port: Port, request: Flow) -> None:
    """Send the replies to requests that were delivered at `port`.

    A VM replies through its own gateway if its routes select a virtual router, and otherwise to the MAC address that the request came from.
    Behind a router port, an external host replies. Raises NotSimulated or MalformedAddress.
    """
    reply = Flow(request.connections, leg.context.reply_to(request.state))
    if port.kind == "router":
        _reply_from_outside(leg, port, reply, request.state)
        return
    reply = reply.rewrite(first_port=port.id, source_mac=request.state.destination_mac, destination_mac=request.state.source_mac)
    direct = reply
    for gateway, flows in _replies_via_gateways(leg, port, reply).items():
        for routed in merge(flows):
            _enter_after_arp(leg, gateway, port, routed)
            direct = direct.without(routed.connections)
    if _is_neighbour(leg, port, direct):
        _enter_after_arp(leg, direct.state.destination, port, direct)
    else:
        leg.attempt(leg.enter, port, direct)


def _is_neighbour(leg: Leg, port: Port, reply: Flow) -> bool:
    """Return whether the VM on `port` needs ARP that may fail, to send these replies straight to a known client."""
    source, client = reply.state.source, reply.state.destination
    if not (reply and leg.context.address_resolution.may_fail(port) and isinstance(source, str) and isinstance(client, str)):
        return False
    return next_hop_of(leg.topology, Endpoint("vm", label="", address=source, port=port.id), client) == client


def _reply_from_outside(leg: Leg, egress: Port, reply: Flow, request: State) -> None:
    """Send replies from outside into each uplink that the upstream routers may choose.

    Space.return_path models that choice: value n selects the n-th alternative uplink. All other replies, including those to the subnet of
    `egress` itself, return by `egress`, the port that the request left by. A gateway that did not receive the connection's flow state
    neither recognises the reply as return traffic nor has its NAT bindings.
    """
    addressed_to = partial(leg.context.within_any, reply.state.destination)
    for number, path in enumerate(leg.context.flow_state.return_paths.get(egress.id, ()), 1):
        routable_via_uplink = addressed_to(path.prefixes) - addressed_to([egress.network] if egress.network else [])
        diverted = reply.only(routable_via_uplink & leg.space.return_path.equal_to(number))
        reply = reply.without(diverted.connections)
        if not path.shares_state and path.uplink.host_id not in request.gateways_with_state:
            diverted = diverted.rewrite(is_return=False, bindings=(), lacks_state=True)
        leg.attempt(partial(send_from_outside, leg), path.uplink, diverted)
    send_from_outside(leg, egress, reply)


def _replies_via_gateways(leg: Leg, port: Port, reply: Flow) -> dict[str, list[Flow]]:
    """Return the replies that the VM on `port` routes through virtual routers, by gateway, addressed to that router's MAC address."""
    bridge = leg.topology.bridges.resolve(port.device_id)
    by_gateway = defaultdict(list)
    for address, part in _split_by_subnet(leg, port, reply):
        for gateway, routed in _split_by_gateway(leg, Endpoint("vm", label="", address=address, port=port.id), part).items():
            router_port = bridge.router_port_with(gateway)
            if router_port and routed:
                by_gateway[gateway].append(Flow(routed, reply.state).rewrite(destination_mac=router_port.mac))
    return by_gateway


def _split_by_subnet(leg: Leg, port: Port, reply: Flow) -> list[tuple[str, Flow]]:
    """Split replies by their source subnet, which determines the replying VM's routes.

    Returns:
        For each subnet, (an address in the subnet, the replies from it).
    """
    source = reply.state.source
    if isinstance(source, str):
        return [(source, reply)]
    router_ports = leg.topology.bridges.resolve(port.device_id).router_ports.all()
    subnets = dict.fromkeys(parse_network(router_port.network) for router_port in router_ports if router_port.network)
    return [(str(subnet.network), reply.only(source.within(Prefix(str(subnet))))) for subnet in subnets]
