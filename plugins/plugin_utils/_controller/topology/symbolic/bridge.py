# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A bridge on sets. simulation/bridge.py says what agents do."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from ..model import Bridge, Port
from ..simulation.bridge import claimed_addresses, may_have_other_macs
from .flow import Flow
from .leg import Leg
from .neighbours import ResolvedMac


def forward(leg: Leg, bridge: Bridge, flow: Flow, learned: Mapping[str | None, Port]) -> None:
    """learned: by MAC address, the ports that the bridge has learned from this connection."""
    for accepted in leg.run_filters(bridge.id, [bridge.in_filter], flow):
        for to_neighbour in _split_by_neighbour(accepted):
            leg.attempt(partial(_switch, leg, learned), bridge, to_neighbour)


def _split_by_neighbour(flow: Flow) -> list[Flow]:
    resolved = flow.state.destination_mac
    if not isinstance(resolved, ResolvedMac):
        return [flow]
    was_translated_since = resolved.address is not flow.state.destination
    flows = []
    for connections, address, mac in resolved.table.neighbours(resolved.address):
        part = flow.only(connections)
        if part:
            flows.append(part.rewrite(destination_mac=mac, destination=flow.state.destination if was_translated_since else address))
    return flows


def _switch(leg: Leg, learned: Mapping[str | None, Port], bridge: Bridge, flow: Flow) -> None:
    mac = str(flow.state.destination_mac)
    port = learned.get(mac) or leg.context.neighbour_table(bridge).port_of(mac)
    for accepted in leg.run_filters(bridge.id, [bridge.out_filter], flow.rewrite(out_port=port and port.id)):
        deliveries = [(port, accepted)] if port else _flood(leg, bridge, accepted)
        for out_port, part in deliveries:
            if out_port.id != flow.state.in_port:
                leg.attempt(leg.leave, out_port, part)


def _flood(leg: Leg, bridge: Bridge, flow: Flow) -> list[tuple[Port, Flow]]:
    """Only the copies that a VM takes: for its MAC address, or else for one of its allowed pairs, which may have another."""
    table = leg.context.neighbour_table(bridge)
    owner = table.owners.get(str(flow.state.destination_mac))
    if owner:
        return [(owner, flow.rewrite(out_port=owner.id))]
    copies = []
    for port in table.flooded_ports():
        neutron_port = leg.topology.neutron.ports.get(port.id)
        if neutron_port and may_have_other_macs(neutron_port):
            addresses = [prefix for prefix, _mac in claimed_addresses(leg.topology, port)]
            copies.append((port, flow.only(leg.context.within_any(flow.state.destination, addresses)).rewrite(out_port=port.id)))
    return copies
