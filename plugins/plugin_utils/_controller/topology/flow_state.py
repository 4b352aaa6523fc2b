# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the uplinks by which a reply can return, and whether their gateways have its connection tracking and NAT state.

An agent sends that state to the hosts of the request's first and last port, and of all ports that share a stateful port group with
either of them (FlowStateReplicator; the same in 2015.06 and 5.x).
"""

from __future__ import annotations

from functools import cached_property

from msgspec import Struct

from ..network.ip import is_ipv4
from .announcements import is_established, is_peer_of
from .model import Port, Topology


class ReturnPath(Struct, frozen=True):
    """Another uplink than the request's, to which the upstream routers may send replies for these prefixes."""

    uplink: Port
    prefixes: list[str]
    shares_state: bool  # its gateway gets the state of every request that leaves by the first uplink


class FlowState:
    """The return paths of one topology. If its port groups were not read, all uplinks are assumed to share their state."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology

    @cached_property
    def return_paths(self) -> dict[str, list[ReturnPath]]:
        """Map the UUID of each working uplink to its alternatives."""
        paths = {}
        for uplinks in self._topology.uplinks.values():
            working = sorted((port for port in uplinks if port.is_active and port.admin_up is not False), key=lambda port: port.id)
            for egress in working:
                candidates = (self._return_path(egress, other) for other in working if other is not egress)
                paths[egress.id] = [path for path in candidates if path.prefixes]
        return paths

    def gateways_informed_by(self, sender: str | None) -> frozenset[str | None]:
        """Return the gateways that would lack state, but get it through the sender's port. Empty in a healthy cloud."""
        port = self._topology.ports.get(sender or "")
        return self.uninformed & self._recipients(port) if port and self.uninformed else frozenset()

    @cached_property
    def uninformed(self) -> frozenset[str | None]:
        """Return the gateways at which replies may enter, although no port group sends them the state."""
        return frozenset(path.uplink.host_id for paths in self.return_paths.values() for path in paths if not path.shares_state)

    @cached_property
    def _groups(self) -> list[frozenset[str]] | None:
        """Return the members of each stateful group that has any; None if they are not all known."""
        stateful = [group for group in self._topology.port_groups.values() if group.shares_state]
        if not self._topology.port_groups.is_intact or not all(group.members.is_whole for group in stateful):
            return None
        return [group.member_set for group in stateful if group.member_set]

    def _recipients(self, port: Port) -> set[str | None]:
        """Return the hosts that get the state of connections through a port."""
        peers = (self._topology.ports.get(peer) for members in self._groups or () if port.id in members for peer in members)
        return {port.host_id, *(peer.host_id for peer in peers if peer)}

    def _return_path(self, egress: Port, other: Port) -> ReturnPath:
        shares_state = self._groups is None or other.host_id in self._recipients(egress)
        return ReturnPath(other, self._attracted(egress, other), shares_state)

    def _attracted(self, egress: Port, other: Port) -> list[str]:
        """Return the prefixes whose replies may enter by `other`. Upstream routers are assumed to mirror equal static routes."""
        peers = self._topology.bgp_peers.known
        router = self._topology.routers.resolve(other.device_id)
        sessions = [peer for peer in peers if is_peer_of(other, peer)]
        if sessions and any(is_peer_of(egress, peer) for peer in peers):
            established = (peer for peer in sessions if is_established(other, peer, router.routes.known))
            announced = (peer.bgp_networks if peer.port_id else router.bgp_networks for peer in established)
            return [entry.network for networks in announced for entry in networks.known if is_ipv4(entry.network)]
        return ["0.0.0.0/0"] if self._outward_routes(egress) & self._outward_routes(other) else []

    def _outward_routes(self, uplink: Port) -> set[tuple[str, str, int]]:
        routes = self._topology.routers.resolve(uplink.device_id).routes.known
        return {(route.source, route.destination, route.weight) for route in routes if route.port_id == uplink.id and route.gateway}
