# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Forward sets of packets through a bridge. simulation/bridge.py documents the agents' behaviour."""

from __future__ import annotations

from functools import partial

from ..model import Bridge
from .flow import Flow
from .leg import Leg
from .neighbours import ResolvedMac


def forward(leg: Leg, bridge: Bridge, flow: Flow) -> None:
    """Run a set of packets through a bridge's inbound filter, and switch the accepted packets to their ports. `leg` records the results."""
    for accepted in leg.run_filters(bridge.id, [bridge.in_filter], flow):
        for to_neighbour in split_by_neighbour(accepted):
            leg.attempt(partial(_switch, leg), bridge, to_neighbour)


def split_by_neighbour(flow: Flow) -> list[Flow]:
    """Split a set of packets into one flow for each neighbour, so that each flow has a single destination MAC address.

    A flow needs splitting only if its MAC address depends on the destination IP address (a ResolvedMac). Each part also gets the
    neighbour's IP address as its destination, unless NAT has changed the destination since ARP resolved it.
    """
    resolved = flow.state.destination_mac
    if not isinstance(resolved, ResolvedMac):
        return [flow]
    was_translated_since = resolved.address is not flow.state.destination
    flows = []
    for connections, address, neighbour in resolved.table.neighbours(resolved.address):
        part = flow.only(connections)
        if part:
            destination = flow.state.destination if was_translated_since else address
            flows.append(part.rewrite(destination=destination, destination_mac=neighbour.mac, learned_port=neighbour.answering_port))
    return flows


def _switch(leg: Leg, bridge: Bridge, flow: Flow) -> None:
    """Send packets with a single destination MAC address through the bridge's outbound filter and out of the right port.

    A port learned from an ARP reply or from the request takes precedence over the MAC table. Packets for an unknown MAC address are
    flooded. Nothing is sent back through the input port.
    """
    table = leg.context.neighbour_table(bridge)
    mac = str(flow.state.destination_mac)
    # The sender's own bridge has learned the sender's port from the request.
    sender = leg.topology.ports.get(leg.request.first_port or "")
    is_for_sender = mac == leg.request.source_mac and sender is not None and sender.device is bridge
    learned_from_request = sender if is_for_sender else None
    port = flow.state.learned_port or learned_from_request or table.port_of(mac)
    outgoing = flow.rewrite(out_port=port.id if port else None, learned_port=None)
    for accepted in leg.run_filters(bridge.id, [bridge.out_filter], outgoing):
        out_ports = [port] if port else table.flooded_ports(mac)
        for out_port in out_ports:
            if out_port.id != flow.state.in_port:
                leg.attempt(leg.leave, out_port, accepted if port else accepted.rewrite(out_port=out_port.id))
