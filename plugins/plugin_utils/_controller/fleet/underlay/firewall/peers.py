# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The addresses that a firewall must admit to each service.

They come from the cloud's own lists (tunnel zones, zoo.cfg, the ring, the agents in NSDB), because a run may cover only some hosts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property

from msgspec import Struct

from ....grouping import group_by
from ....network import ip
from ....topology.model import Host as NsdbHost
from ...hosts import Host
from ...index import Fleet
from ...overlay.zones import agents_outside_run, overlay_zones
from ..routing import routable_addresses, source_towards

_SHOWN_NAMES = 3


class Peers(Struct, frozen=True):
    """The IPv4 addresses of a service's peers or clients."""

    addresses: tuple[str, ...] = ()
    gap: str = ""  # why the list may be incomplete; empty if it is complete


class PeerLists:
    """A lookup of each service's peers and clients.

    A list of members includes the host itself, so that the same firewall fix works on every member.
    """

    def __init__(self, fleet: Fleet, is_limited: bool) -> None:
        """Index the tunnel zones' members; `is_limited` is true if the run covers only part of the inventory."""
        self._fleet = fleet
        self._is_limited_run = is_limited
        self._agent_ids_outside_run = agents_outside_run(fleet)
        self._zones = overlay_zones(fleet)
        self._zone_members = [member for member in fleet.topology.zone_members.known if member.zone_id in self._zones]
        self._memberships_by_host = group_by(self._zone_members, lambda member: fleet.name_by_host_id(member.host_id))
        self._tunnel_peers_cache: dict[frozenset[str], tuple[Peers, tuple[str, ...]]] = {}

    def tunnel_peers(self, host: Host, zone_type: str | None) -> tuple[Peers, tuple[str, ...]]:
        """Find the members of the host's tunnel zones of one type, "gre" or "vxlan".

        Returns:
            All members, and the addresses of the members that are alive but not included in this run.
        """
        host_zone_ids = (member.zone_id for member in self._memberships_by_host.get(host.name, ()))
        zone_ids = frozenset(zone_id for zone_id in host_zone_ids if self._zones[zone_id].type == zone_type)
        if zone_ids not in self._tunnel_peers_cache:
            members = [member for member in self._zone_members if member.zone_id in zone_ids]
            is_complete = self._fleet.knows_zones("topology.rest", "topology.rest_details")
            gap = "" if is_complete else "the tunnel zone was only partly read"
            addresses = _sorted_addresses(member.address for member in members)
            outside_run = _sorted_addresses(member.address for member in members if member.host_id in self._agent_ids_outside_run)
            self._tunnel_peers_cache[zone_ids] = Peers(addresses, gap), outside_run
        return self._tunnel_peers_cache[zone_ids]

    def cluster_members(self, host: Host, servers: Iterable[str]) -> Peers:
        """Resolve the members of a ZooKeeper ensemble or Cassandra ring, given as the names or addresses that the host uses.

        The result's `gap` names the members, other than the host itself, that have no known address.
        """
        by_server = {server: self.resolve(server) for server in servers}
        unknown = [
            server for server, addresses in by_server.items() if not addresses and self._fleet.resolve_host(server, host.name) != host.name
        ]
        members = [address for addresses in by_server.values() for address in addresses]
        return Peers(_sorted_addresses(members), _describe_unresolved(unknown))

    def resolve(self, server: str) -> tuple[str, ...]:
        """Return the IPv4 addresses to which any host resolves a server's name; an address resolves to itself."""
        return _sorted_addresses([server, *self._addresses_by_name.get(server, ())])

    @cached_property
    def _addresses_by_name(self) -> dict[str, set[str]]:
        """The results of all hosts' name lookups, merged by name."""
        addresses: dict[str, set[str]] = {}
        for host in self._fleet.hosts:
            for lookup in host.facts["names"] or ():
                addresses.setdefault(lookup["name"], set()).update(lookup["addresses"])
        return addresses

    def clients(self, groups: tuple[str, ...], network: str) -> Peers:
        """Return the source addresses of a server's clients: the hosts in the inventory groups, and all agents in NSDB.

        The result's `gap` explains why clients may be missing.

        Args:
            network: The server's "address/length", or "" if it is unknown.
        """
        fleet = self._fleet
        by_client = {host.name: _sources_of_host(host, network) for host in fleet.hosts if host.is_in(*groups)}
        for agent in fleet.topology.hosts.values():
            name = fleet.name_by_host_id(agent.id) or agent.name or agent.id
            by_client[name] = by_client.get(name) or _sources_of_agent(agent, network)
        unknown = [name for name, addresses in by_client.items() if not addresses]
        gaps = [_describe_unresolved(unknown), *self._gaps_of_limited_run(groups)]
        clients = [address for addresses in by_client.values() for address in addresses]
        if clients:
            server_address = network.partition("/")[0]
            clients.append(server_address)  # command-line tools on the server connect from this address
        return Peers(_sorted_addresses(clients), ", and ".join(filter(None, gaps)))

    def _gaps_of_limited_run(self, groups: tuple[str, ...]) -> Iterator[str]:
        """Yield the reasons why a run on part of the inventory may not know all the clients in these groups."""
        if not self._is_limited_run:
            return
        if not (self._fleet.topology.hosts.was_read and self._fleet.knows_hosts("topology.rest")):
            yield "NSDB's list of agents was not read"
        if "api" in groups:
            yield "API hosts outside --limit are unknown"


def _sources_of_host(host: Host, network: str) -> tuple[str, ...]:
    """Return the host's source address towards a server at "address/length", or all its addresses if the route is unknown."""
    source = source_towards(host, network.partition("/")[0])
    return (source,) if source else _sorted_addresses(assigned.address for assigned in host.own_addresses)


def _sources_of_agent(agent: NsdbHost, network: str) -> tuple[str, ...]:
    """Return the addresses from which an agent in NSDB may connect to a server in `network`.

    NSDB does not store routes. The result is therefore the agent's addresses in that network, or else all its addresses.
    """
    addresses = routable_addresses(agent)
    in_network = [address for address in addresses if ip.is_in_network(network, address)]
    return _sorted_addresses(in_network or addresses)


def _sorted_addresses(addresses: Iterable[str | None]) -> tuple[str, ...]:
    """Return the distinct IPv4 addresses in numerical order, dropping names, IPv6, loopback and wildcard addresses."""
    usable = {address for address in addresses if address and ip.is_ipv4_address(address) and not ip.is_local(address)}
    return tuple(sorted(usable, key=lambda address: ip.ipv4(address) or 0))


def _describe_unresolved(names: list[str]) -> str:
    """Return a phrase that names the first few hosts without a known address, or "" if there are none."""
    if not names:
        return ""
    others = " and others" if len(names) > _SHOWN_NAMES else ""
    return f"no address is known for {', '.join(sorted(names)[:_SHOWN_NAMES])}{others}"
