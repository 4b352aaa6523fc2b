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
    """An uplink by which replies may enter the cloud, although the request left by a different uplink.

    Attributes:
        prefixes: The destinations for which upstream routers may send replies to this uplink.
        shares_state: Whether this uplink's gateway receives the flow state of every request that leaves by the other uplink.
    """

    uplink: Port
    prefixes: list[str]
    shares_state: bool


class FlowState:
    """The asymmetric return paths of a topology, and the gateways that lack the flow state to handle them.

    If the port groups were not read, all uplinks are assumed to share their state.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology

    @cached_property
    def return_paths(self) -> dict[str, list[ReturnPath]]:
        """The other uplinks of the same router by which replies may return, by the UUID of each working uplink."""
        paths = {}
        for uplinks in self._topology.uplinks.values():
            working = sorted((port for port in uplinks if port.is_active and port.admin_up is not False), key=lambda port: port.id)
            for egress in working:
                candidates = (self._return_path(egress, ingress) for ingress in working if ingress is not egress)
                paths[egress.id] = [path for path in candidates if path.prefixes]
        return paths

    def gateways_with_state_from(self, sender: str | None) -> frozenset[str | None]:
        """Return the host UUIDs of the gateways that miss an uplink's flow state, but receive it from the sender's port.

        This happens if the gateway hosts that port, or another port of the same stateful port group. The set is empty in a healthy cloud.

        Args:
            sender: The UUID of the port that sends the request, if any.
        """
        port = self._topology.ports.get(sender or "")
        if not port or not self.gateways_lacking_state:
            return frozenset()
        return self.gateways_lacking_state & self._state_recipients(port)

    @cached_property
    def gateways_lacking_state(self) -> frozenset[str | None]:
        """The host UUIDs of the gateways at which replies may enter, although no port group sends them the flow state."""
        return frozenset(path.uplink.host_id for paths in self.return_paths.values() for path in paths if not path.shares_state)

    @cached_property
    def _stateful_groups(self) -> list[frozenset[str]] | None:
        """The port UUIDs in each non-empty stateful port group, or None if the groups were not read completely."""
        stateful = [group for group in self._topology.port_groups.values() if group.shares_state]
        if not self._topology.port_groups.is_intact or not all(group.members.is_whole for group in stateful):
            return None
        return [group.member_set for group in stateful if group.member_set]

    def _state_recipients(self, port: Port) -> set[str | None]:
        """Return the UUIDs of the hosts that receive a port's flow state: its own host, and the hosts of its stateful port groups."""
        host_ids = {port.host_id}
        for member_ids in self._stateful_groups or ():
            if port.id in member_ids:
                members = map(self._topology.ports.get, member_ids)
                host_ids.update(member.host_id for member in members if member)
        return host_ids

    def _return_path(self, egress: Port, ingress: Port) -> ReturnPath:
        """Describe the return path through the uplink `ingress` for requests that leave by the uplink `egress`.

        If the port groups are unknown, the two uplinks are assumed to share their flow state.
        """
        shares_state = self._stateful_groups is None or ingress.host_id in self._state_recipients(egress)
        return ReturnPath(ingress, self._reply_prefixes(egress, ingress), shares_state)

    def _reply_prefixes(self, egress: Port, ingress: Port) -> list[str]:
        """Return the prefixes whose replies may enter by the uplink `ingress` after the request has left by `egress`.

        If both uplinks use BGP, these are the prefixes announced in the established sessions of `ingress`. Otherwise, if the uplinks have
        equal routes out, the upstream routers are assumed to mirror them, so any reply may use either uplink.
        """
        peers = self._topology.bgp_peers.known
        router = self._topology.routers.resolve(ingress.device_id)
        sessions = [peer for peer in peers if is_peer_of(ingress, peer)]
        if sessions and any(is_peer_of(egress, peer) for peer in peers):
            established = (peer for peer in sessions if is_established(ingress, peer, router.routes.known))
            announced = (peer.bgp_networks if peer.port_id else router.bgp_networks for peer in established)
            return [entry.network for networks in announced for entry in networks.known if is_ipv4(entry.network)]
        return ["0.0.0.0/0"] if self._outward_routes(egress) & self._outward_routes(ingress) else []

    def _outward_routes(self, uplink: Port) -> set[tuple[str, str, int]]:
        """Return (source, destination, weight) for each route that leads through an uplink to a next hop."""
        routes = self._topology.routers.resolve(uplink.device_id).routes.known
        return {(route.source, route.destination, route.weight) for route in routes if route.port_id == uplink.id and route.gateway}
