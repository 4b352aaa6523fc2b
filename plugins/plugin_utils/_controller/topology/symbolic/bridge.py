# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A bridge on sets. simulation/bridge.py says what agents do."""

from __future__ import annotations

from functools import partial

from ..model import Bridge
from .flow import Flow
from .leg import Leg
from .neighbours import ResolvedMac


def forward(leg: Leg, bridge: Bridge, flow: Flow) -> None:
    """Filter a flow, and switch each part to its port."""
    for accepted in leg.run_filters(bridge.id, [bridge.in_filter], flow):
        for to_neighbour in split_by_neighbour(accepted):
            leg.attempt(partial(_switch, leg), bridge, to_neighbour)


def split_by_neighbour(flow: Flow) -> list[Flow]:
    """Split a flow whose destination MAC address varies (a ResolvedMac) into one flow for each neighbour."""
    resolved = flow.state.destination_mac
    if not isinstance(resolved, ResolvedMac):
        return [flow]
    was_translated_since = resolved.address is not flow.state.destination
    flows = []
    for connections, address, neighbour in resolved.table.neighbours(resolved.address):
        part = flow.only(connections)
        if part:
            destination = flow.state.destination if was_translated_since else address
            flows.append(part.rewrite(destination=destination, destination_mac=neighbour.mac, learned_port=neighbour.holder))
    return flows


def _switch(leg: Leg, bridge: Bridge, flow: Flow) -> None:
    table = leg.context.neighbour_table(bridge)
    mac = str(flow.state.destination_mac)
    # The sender's own bridge has learned its port from the request.
    sender = leg.topology.ports.get(leg.request.first_port or "")
    is_for_sender = mac == leg.request.source_mac and sender is not None and sender.device is bridge
    learned = sender if is_for_sender else None
    port = flow.state.learned_port or learned or table.port_of(mac)
    for accepted in leg.run_filters(bridge.id, [bridge.out_filter], flow.rewrite(out_port=port and port.id, learned_port=None)):
        for out_port in [port] if port else table.flooded_ports(mac):
            if out_port.id != flow.state.in_port:
                leg.attempt(leg.leave, out_port, accepted if port else accepted.rewrite(out_port=out_port.id))
