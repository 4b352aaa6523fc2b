# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What VMs and the hosts outside do: route, ask by ARP, take a frame, reply. traceroute/round_trip.py does that for one packet."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ...network.endpoint import Endpoint
from ...network.ip import parse_network
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_MAC, REMOTE_MAC
from ..model import Port, Topology
from ..running_vms import RunningVm
from ..simulation.value_sets import Prefix
from ..traceroute.next_hop import ON_LINK, routes_of
from .expressions import having
from .flow import Flow, State, merge
from .leg import Leg
from .neighbours import NeighbourTable
from .reach import OUTSIDE
from .sets import Connections


def send_from_vm(leg: Leg, vm: RunningVm, flow: Flow) -> None:
    """Send a flow by a VM's own routes, after ARP for each next hop. Raises NotSimulated or MalformedAddress."""
    port = leg.topology.port(vm.port_id)
    for gateway, routed in _route(leg, vm.endpoint(), flow).items():
        leg.attempt(partial(_send_after_arp, leg, gateway), port, Flow(routed, flow.state))


def _route(leg: Leg, vm: Endpoint, flow: Flow) -> dict[str, Connections]:
    """Split a flow by the gateway that the VM's routes pick, or ON_LINK."""
    unrouted = flow.connections
    by_gateway: dict[str, Connections] = {}
    for prefix, gateway in routes_of(leg.topology, vm):
        fitting = unrouted & having(leg.space, flow.state.destination, Prefix(prefix))
        unrouted -= fitting
        by_gateway[gateway] = by_gateway.get(gateway, fitting) | fitting
    return by_gateway


def _send_after_arp(leg: Leg, gateway: str, port: Port, flow: Flow) -> None:
    """Send the part of a flow whose ARP request for the next hop passes the filters and is answered."""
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
    if table.shadows_others(port):
        table = leg.context.neighbour_table(bridge, port)
    requests = [request for admitted in leg.admit(port, arp) for request in leg.run_filters(bridge.id, [bridge.in_filter], admitted)]
    heard = leg.space.union(request.connections - _unheard(leg, table, request) for request in requests)
    leg.attempt(leg.enter, port, leg.resolve(table, next_hop, flow.only(heard)))


def _unheard(leg: Leg, table: NeighbourTable, arp: Flow) -> Connections:
    """The connections whose ARP request is flooded, and then dropped on its way to the VM that would answer."""
    unheard = leg.space.nothing
    bridge = table.bridge
    for connections, holder in table.holders(arp.state.destination) if leg.context.filters_arp(bridge) else ():
        flooded = leg.run_filters(bridge.id, [bridge.out_filter], arp.only(connections))
        heard = [copy for part in flooded for copy in leg.run_filters(bridge.id, [holder.out_filter], part.rewrite(out_port=holder.id))]
        unheard |= connections - leg.space.union(copy.connections for copy in heard)
    return unheard


def send_from_outside(leg: Leg, port: Port, flow: Flow) -> None:
    """Into a bound router port. Upstream routers send only what they have a route for. Raises NotSimulated or MalformedAddress."""
    if port.is_uplink:
        destination = flow.state.destination
        for_port = leg.context.within_any(destination, [port.address] if port.address else [])
        flow = flow.without(leg.context.unannounced(port.device_id, destination) - for_port)
    leg.attempt(leg.enter, port, flow.rewrite(first_port=port.id, source_mac=REMOTE_MAC, destination_mac=port.mac))


def receiver_at(topology: Topology, port: Port, state: State) -> str:
    """Who gets a frame that has left a bound port: the port's UUID, or OUTSIDE."""
    is_physical_network = port.kind == "bridge" and port.id not in topology.neutron.ports
    # The bridge has made the destination a constant if it is a neighbour's own address. Any other goes on through a physical router.
    is_routed_on = is_physical_network and not isinstance(state.destination, str)
    return OUTSIDE if port.is_uplink or is_routed_on else port.id


def send_reply(leg: Leg, port: Port, request: Flow) -> None:
    """A VM replies through its own gateway, and else to the MAC address that the request came from.

    Raises NotSimulated or MalformedAddress.
    """
    reply = Flow(request.connections, leg.context.reply_to(request.state))
    if port.kind == "router":
        _reply_from_outside(leg, port, reply, request.state)
        return
    reply = reply.rewrite(first_port=port.id, source_mac=request.state.destination_mac, destination_mac=request.state.source_mac)
    routed = merge(list(_replies_via_gateways(leg, port, reply)))
    direct = reply.without(leg.space.union(flow.connections for flow in routed))
    for flow in (*routed, direct):
        leg.attempt(leg.enter, port, flow)


def _reply_from_outside(leg: Leg, egress: Port, reply: Flow, request: State) -> None:
    """Send replies into each uplink that attracts them, with the flow state that its gateway has."""
    is_for = partial(leg.context.within_any, reply.state.destination)
    for number, path in enumerate(leg.context.flow_state.return_paths.get(egress.id, ()), 1):
        attracted = is_for(path.prefixes) - is_for([egress.network] if egress.network else [])
        diverted = reply.only(attracted & leg.space.return_path.equal_to(number))
        reply = reply.without(diverted.connections)
        if not path.shares_state and path.uplink.host_id not in request.informed:
            diverted = diverted.rewrite(is_return=False, bindings=(), lacks_state=True)
        leg.attempt(partial(send_from_outside, leg), path.uplink, diverted)
    send_from_outside(leg, egress, reply)


def _replies_via_gateways(leg: Leg, port: Port, reply: Flow) -> Iterator[Flow]:
    bridge = leg.topology.bridges.resolve(port.device_id)
    for address, part in _split_by_subnet(leg, port, reply):
        for gateway, routed in _route(leg, Endpoint("vm", "", address, port.id), part).items():
            router_port = bridge.router_port_with(gateway)
            if router_port and routed:
                yield Flow(routed, reply.state).rewrite(destination_mac=router_port.mac)


def _split_by_subnet(leg: Leg, port: Port, reply: Flow) -> list[tuple[str, Flow]]:
    """Split replies by source subnet, which decides the VM's routes. Returns (an address in the subnet, its replies) for each."""
    source = reply.state.source
    if isinstance(source, str):
        return [(source, reply)]
    router_ports = leg.topology.bridges.resolve(port.device_id).router_ports.all()
    subnets = dict.fromkeys(parse_network(router_port.network) for router_port in router_ports if router_port.network)
    return [(str(subnet.network), reply.only(source.within(Prefix(str(subnet))))) for subnet in subnets]
