# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The addresses that a service must admit.

They come from the cloud's own lists (tunnel zones, zoo.cfg, the ring, the agents in NSDB), because a run may cover only some hosts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property

from msgspec import Struct

from ...network import ip
from ...topology.model import Host as NsdbHost
from ...topology.model import group_by
from ..hosts import Host
from ..index import Fleet
from ..overlay.zones import agents_outside_run, overlay_zones
from .routing import routable_addresses, source_towards

_SHOWN_NAMES = 3


class Peers(Struct, frozen=True):
    """The IPv4 addresses of a service's peers or clients."""

    addresses: tuple[str, ...] = ()
    gap: str = ""  # why there may be more


class PeerLists:
    """The peers of each service. A list of members includes the host itself, so that one fix suits them all."""

    def __init__(self, fleet: Fleet, is_limited: bool) -> None:
        self._fleet = fleet
        self._is_limited = is_limited
        self._outside_run = agents_outside_run(fleet)
        self._zones = overlay_zones(fleet)
        self._members = [member for member in fleet.topology.zone_members.known if member.zone_id in self._zones]
        self._memberships = group_by(self._members, lambda member: fleet.member(member.host_id))
        self._by_zones: dict[frozenset[str], tuple[Peers, tuple[str, ...]]] = {}

    def of_tunnels(self, host: Host, zone_type: str | None) -> tuple[Peers, tuple[str, ...]]:
        """Return the members of the host's zones of this type, and the addresses of the live ones outside the run."""
        own = (member.zone_id for member in self._memberships.get(host.name, ()))
        zone_ids = frozenset(zone_id for zone_id in own if self._zones[zone_id].type == zone_type)
        if zone_ids not in self._by_zones:
            members = [member for member in self._members if member.zone_id in zone_ids]
            is_whole = self._fleet.knows_zones("topology.rest", "topology.rest_details")
            peers = Peers(_in_order(member.address for member in members), "" if is_whole else "the tunnel zone was only partly read")
            self._by_zones[zone_ids] = peers, _in_order(member.address for member in members if member.host_id in self._outside_run)
        return self._by_zones[zone_ids]

    def of_servers(self, host: Host, servers: Iterable[str]) -> Peers:
        """Return the members of an ensemble or a ring, which the host knows by these names or addresses."""
        by_server = {server: self.resolve(server) for server in servers}
        unknown = [server for server, addresses in by_server.items() if not addresses and self._fleet.whose(server, host.name) != host.name]
        return Peers(_in_order(address for addresses in by_server.values() for address in addresses), _lacking_addresses(unknown))

    def resolve(self, server: str) -> tuple[str, ...]:
        """Return the addresses for which a name or address stands on any host."""
        return _in_order([server, *self._lookups.get(server, ())])

    @cached_property
    def _lookups(self) -> dict[str, set[str]]:
        addresses: dict[str, set[str]] = {}
        for host in self._fleet.hosts:
            for lookup in host.facts["names"] or ():
                addresses.setdefault(lookup["name"], set()).update(lookup["addresses"])
        return addresses

    def of_clients(self, groups: tuple[str, ...], network: str) -> Peers:
        """Return the hosts of the groups, and all agents in NSDB. network: the server's "address/length"; empty if it is unknown."""
        fleet = self._fleet
        by_client = {host.name: _sources_of_host(host, network) for host in fleet.hosts if host.is_in(*groups)}
        for agent in fleet.topology.hosts.values():
            name = fleet.member(agent.id) or agent.name or agent.id
            by_client[name] = by_client.get(name) or _sources_of_agent(agent, network)
        unknown = [name for name, addresses in by_client.items() if not addresses]
        gaps = [_lacking_addresses(unknown), *self._gaps_of_limited_run(groups)]
        clients = [address for addresses in by_client.values() for address in addresses]
        if clients:
            clients.append(network.partition("/")[0])  # for the server's own tools
        return Peers(_in_order(clients), ", and ".join(filter(None, gaps)))

    def _gaps_of_limited_run(self, groups: tuple[str, ...]) -> Iterator[str]:
        if not self._is_limited:
            return
        if not (self._fleet.topology.hosts.was_read and self._fleet.knows_hosts("topology.rest")):
            yield "NSDB's list of agents was not read"
        if "api" in groups:
            yield "API hosts outside --limit are unknown"


def _sources_of_host(host: Host, network: str) -> tuple[str, ...]:
    source = source_towards(host, network.partition("/")[0])
    return (source,) if source else _in_order(own.address for own in host.own_addresses)


def _sources_of_agent(agent: NsdbHost, network: str) -> tuple[str, ...]:
    """Return its addresses in the server's network, or else all of them: NSDB does not have its routes."""
    addresses = routable_addresses(agent)
    return _in_order([address for address in addresses if ip.is_in_network(network, address)] or addresses)


def _in_order(addresses: Iterable[str | None]) -> tuple[str, ...]:
    """Sort the IPv4 addresses that can be another host's, and drop everything else."""
    usable = {address for address in addresses if address and ip.is_ipv4_address(address) and not ip.is_local(address)}
    return tuple(sorted(usable, key=lambda address: ip.ipv4(address) or 0))


def _lacking_addresses(names: list[str]) -> str:
    if not names:
        return ""
    others = " and others" if len(names) > _SHOWN_NAMES else ""
    return f"no address is known for {', '.join(sorted(names)[:_SHOWN_NAMES])}{others}"
