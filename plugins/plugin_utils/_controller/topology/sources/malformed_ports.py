# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which lists a malformed port makes incomplete.

A VM's port matters only to that VM. But a router's port has routes and may be an uplink, and a bridge finds its routers by its links.
"""

from __future__ import annotations

from ..model import Topology


def mark_owners(topology: Topology, port_id: str, device_id: str | None, has_routes: bool) -> None:
    """Call this after Topology.link(). A port that no router, route or link points to is taken for a VM's.

    For any other whose owner cannot be told, every router or bridge is marked.

    device_id   the port's bridge or router, if the source can still tell
    has_routes  a route leads through the port, so it is a router's
    """
    if device_id is not None and device_id in topology.routers:
        topology.routers[device_id].ports.mark_incomplete()
    elif has_routes:
        for router in topology.routers.values():
            router.ports.mark_incomplete()
    _mark_bridge_on_link(topology, port_id, device_id)


def _mark_bridge_on_link(topology: Topology, port_id: str, device_id: str | None) -> None:
    """If the port is either end of a link between a bridge and a router, that bridge's list of routers is incomplete."""
    other_end = next((port for port in topology.ports.values() if port.peer_id == port_id), None)
    if other_end is None:
        return
    bridge_id = other_end.device_id if other_end.kind == "bridge" else device_id
    for bridge in topology.bridges.values():
        if bridge_id is None or bridge.id == bridge_id:
            bridge.router_ports.mark_incomplete()
