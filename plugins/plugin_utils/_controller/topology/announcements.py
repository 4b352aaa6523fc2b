# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What edge routers announce by BGP. An edge that has nothing but BGP gets no traffic for the rest."""

from __future__ import annotations

from ..network.ip import contains, is_ipv4
from .model import BgpNetwork, BgpPeer, PartialListing, Port, Route, Topology
from .relations import subnet_of


class Announcements:
    """The announcements of one topology.

    networks  what each edge router announces, if its inbound traffic depends on BGP. A router whose lists were not read is left out
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self.networks = {edge: self._networks_of(edge) for edge in topology.uplinks if self._depends_on_bgp(edge) and self._is_known(edge)}

    def is_missing(self, edge: str, address: str) -> bool:
        """Whether the edge must announce an address, and does not. Raises MalformedAddress."""
        announced = self.networks.get(edge)
        if announced is None or any(contains(prefix, address) for prefix in announced):
            return False
        return any(contains(prefix, address) for prefix in self.expected(edge))

    def expected(self, edge: str) -> list[str]:
        """The networks that an edge must announce: Neutron's external subnets. If it announces nothing at all, every address counts."""
        if not self.networks.get(edge):
            return ["0.0.0.0/0"]
        neutron = self._topology.neutron
        subnets = (subnet for network in neutron.external_networks for subnet in neutron.subnets_by_network.get(network or "", ()))
        return [subnet.prefix for subnet in subnets if is_ipv4(subnet.prefix)]

    def public_network(self, address: str) -> str | None:
        """The subnet of an external network that holds an address."""
        subnets = (subnet_of(self._topology, network, address) for network in self._topology.neutron.external_networks)
        return next((subnet.prefix for subnet in subnets if subnet), None)

    def port_sessions(self, edge: str) -> dict[str, str]:
        """The uplink of each BGP session up to 2015.06, where networks belong to a session and not to the router."""
        uplinks = {uplink.id for uplink in self._topology.uplinks[edge]}
        return {peer.id: str(peer.port_id) for peer in self._topology.bgp_peers.known if peer.port_id in uplinks}

    def _depends_on_bgp(self, edge: str) -> bool:
        """Whether it has BGP and no static default route. With such a route, inbound traffic is assumed to be static too."""
        defaults = (route for route in self._topology.routers.resolve(edge).routes.known if route.destination == "0.0.0.0/0")
        if any(route.type == "normal" and not route.learned for route in defaults):
            return False
        has_peers = any(peer.router_id == edge for peer in self._topology.bgp_peers.known)
        return has_peers or bool(self.port_sessions(edge) or self._networks_of(edge))

    def _is_known(self, edge: str) -> bool:
        return self._topology.routers.resolve(edge).routes.is_whole and all(networks.is_whole for networks in self._lists_of(edge))

    def _networks_of(self, edge: str) -> list[str]:
        return [entry.network for networks in self._lists_of(edge) for entry in networks.known if is_ipv4(entry.network)]

    def _lists_of(self, edge: str) -> list[PartialListing[BgpNetwork]]:
        sessions = self.port_sessions(edge)
        of_sessions = [peer.bgp_networks for peer in self._topology.port_bgp_peers.known if peer.id in sessions]
        return of_sessions or [self._topology.routers.resolve(edge).bgp_networks]


def is_peer_of(uplink: Port, peer: BgpPeer) -> bool:
    """Tell whether a BGP session runs over an uplink."""
    if not is_ipv4(peer.address):
        return False
    if peer.port_id:
        return peer.port_id == uplink.id
    return peer.router_id == uplink.device_id and is_ipv4(uplink.network) and contains(str(uplink.network), peer.address)


def is_established(uplink: Port, peer: BgpPeer, routes: list[Route]) -> bool:
    """Tell by a learned route or by the daemon's status, which not every source has."""
    has_route = any(route.learned is not False and (route.port_id, route.gateway) == (uplink.id, peer.address) for route in routes)
    states = [session.state for session in uplink.bgp_sessions or () if session.address == peer.address]
    return uplink.is_active and (has_route or "established" in states or "state = Established" in (peer.status or ""))
