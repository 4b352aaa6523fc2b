# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the prefixes that edge routers announce by BGP. A router that relies on BGP alone receives no traffic for other prefixes."""

from __future__ import annotations

from ..network.ip import contains, is_ipv4
from .model import BgpNetwork, BgpPeer, PartialListing, Port, Route, Topology
from .relations import subnet_of


class Announcements:
    """The BGP announcements of a topology's edge routers. In all methods, `edge` is the UUID of an edge router.

    Attributes:
        networks: The announced IPv4 prefixes, by router UUID. Only routers whose inbound traffic depends on BGP are included, and only if
            their routes and BGP networks were read completely.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self.networks = {
            edge: self._announced_prefixes(edge) for edge in topology.uplinks if self._depends_on_bgp(edge) and self._was_fully_read(edge)
        }

    def is_missing(self, edge: str, address: str) -> bool:
        """Return whether an edge router should announce an address but does not.

        The result is False for a router that does not depend on BGP, or whose announcements are unknown.

        Raises:
            MalformedAddress: An address or prefix cannot be parsed.
        """
        announced = self.networks.get(edge)
        if announced is None or any(contains(prefix, address) for prefix in announced):
            return False
        return any(contains(prefix, address) for prefix in self.expected(edge))

    def is_routed_upstream(self, edge: str) -> bool:
        """Return whether the upstream routers must have static routes anyway, because Neutron's speaker announces no external network."""
        return edge in self._topology.speaker_ports

    def expected(self, edge: str) -> list[str]:
        """Return the prefixes that an edge router should announce: the IPv4 subnets of Neutron's external networks.

        For a router that announces nothing at all, the result is 0.0.0.0/0, so that every address counts as missing.
        """
        if not self.networks.get(edge):
            return ["0.0.0.0/0"]
        neutron = self._topology.neutron
        subnets = (subnet for network in neutron.external_networks for subnet in neutron.subnets_by_network.get(network or "", ()))
        return [subnet.prefix for subnet in subnets if is_ipv4(subnet.prefix)]

    def public_network(self, address: str) -> str | None:
        """Return the prefix of the external subnet that contains an address, or None if there is no such subnet."""
        for network in self._topology.neutron.external_networks:
            subnet = subnet_of(self._topology, network, address)
            if subnet:
                return subnet.prefix
        return None

    def port_sessions(self, edge: str) -> dict[str, str]:
        """Return {BGP peer UUID: uplink UUID} for the sessions that are configured on an edge router's ports.

        Only MidoNet up to 2015.06 has such sessions. There, announced networks belong to a session and not to the router.
        """
        uplinks = {uplink.id for uplink in self._topology.uplinks[edge]}
        return {peer.id: str(peer.port_id) for peer in self._topology.bgp_peers.known if peer.port_id in uplinks}

    def _depends_on_bgp(self, edge: str) -> bool:
        """Return whether an edge router has BGP configured and no static default route.

        With a static default route, inbound traffic is assumed to be routed statically too.
        """
        default_routes = (route for route in self._topology.routers.resolve(edge).routes.known if route.destination == "0.0.0.0/0")
        if any(route.type == "normal" and not route.learned for route in default_routes):
            return False
        has_peers = any(peer.router_id == edge for peer in self._topology.bgp_peers.known)
        return has_peers or bool(self.port_sessions(edge) or self._announced_prefixes(edge))

    def _was_fully_read(self, edge: str) -> bool:
        """Return whether an edge router's routes and BGP networks were all read."""
        return self._topology.routers.resolve(edge).routes.is_whole and all(networks.is_whole for networks in self._bgp_network_lists(edge))

    def _announced_prefixes(self, edge: str) -> list[str]:
        """Return the IPv4 prefixes that an edge router is configured to announce."""
        return [entry.network for networks in self._bgp_network_lists(edge) for entry in networks.known if is_ipv4(entry.network)]

    def _bgp_network_lists(self, edge: str) -> list[PartialListing[BgpNetwork]]:
        """Return an edge router's lists of BGP networks: one per session up to MidoNet 2015.06, otherwise the router's single list."""
        sessions = self.port_sessions(edge)
        session_lists = [peer.bgp_networks for peer in self._topology.port_bgp_peers.known if peer.id in sessions]
        return session_lists or [self._topology.routers.resolve(edge).bgp_networks]


def is_peer_of(uplink: Port, peer: BgpPeer) -> bool:
    """Return whether the IPv4 BGP session with a peer runs over an uplink.

    Up to MidoNet 2015.06, a peer is configured on a port. Later it is configured on the router, and the subnet identifies the uplink.
    """
    if not is_ipv4(peer.address):
        return False
    if peer.port_id:
        return peer.port_id == uplink.id
    return peer.router_id == uplink.device_id and is_ipv4(uplink.network) and contains(str(uplink.network), peer.address)


def is_established(uplink: Port, peer: BgpPeer, routes: list[Route]) -> bool:
    """Return whether the BGP session with a peer is established on an active uplink.

    Not every source of the topology has the BGP daemon's status, so a route learned from the peer also counts as evidence.

    Args:
        routes: The routes of the uplink's router. A route is assumed to be learned unless it is known to be static.
    """
    has_route = any(route.learned is not False and (route.port_id, route.gateway) == (uplink.id, peer.address) for route in routes)
    states = [session.state for session in uplink.bgp_sessions or () if session.address == peer.address]
    is_reported_established = "established" in states or "state = Established" in (peer.status or "")
    return uplink.is_active and (has_route or is_reported_established)
