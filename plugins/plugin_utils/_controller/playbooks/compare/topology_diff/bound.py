# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bound the connections that the differences between two snapshots can affect (docs/internals/architecture.md).

Edge routers and external networks are the *transit* of the cloud. Without them it falls apart into *islands*, usually one for each tenant.
A connection has the same result in both snapshots unless its request or its reply meets a difference. To meet one on an island, it must
start there, or enter from the transit, which it can do only with certain addresses.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cached_property

from msgspec import Struct

from ....network.endpoint import Endpoint
from ....network.ip import MalformedAddress, is_ipv4, networks_between, overlap, parse_network
from ....topology.model import Bridge, NotSimulated, Route, Topology
from ....topology.running_vms import RunningVm
from ....topology.simulation.bridge import claimed_addresses
from ....topology.symbolic.symbolic_cloud import SymbolicCloud
from ....topology.symbolic.translations import Translations
from ....topology.traceroute.next_hop import ON_LINK, routes_of
from .changed_objects import ChangedObjects, Places, Unbounded


class Prefixes:
    """A set of IPv4 prefixes, most of which are single addresses."""

    def __init__(self, prefixes: Iterable[str | None]) -> None:
        self.all = frozenset(str(prefix).removesuffix("/32") for prefix in prefixes if is_ipv4(prefix))
        self._networks = [prefix for prefix in self.all if "/" in prefix]

    def overlaps(self, prefix: str) -> bool:
        """Return whether an address or prefix has an address in common with the set."""
        prefix = prefix.removesuffix("/32")
        return prefix in self.all or any(overlap(prefix, other) for other in (self.all if "/" in prefix else self._networks))


class Bound(Struct, frozen=True):
    """The connections that may differ: those of the VMs on these ports, and those from or to these addresses."""

    ports: frozenset[str]
    addresses: Prefixes

    def has_all_of(self, sender: RunningVm) -> bool:
        """Return whether any connection of a VM may differ, and not only those to `addresses`."""
        return sender.port_id in self.ports or self.addresses.overlaps(sender.address)


def find_bound(before: SymbolicCloud, after: SymbolicCloud) -> Bound | None:
    """Return the connections that may differ between two clouds, or None if no bound is certain."""
    if before.topology is after.topology:
        return Bound(frozenset(), Prefixes(()))
    try:
        return require_bound(before, after)
    except Unbounded, NotSimulated, MalformedAddress:
        return None


def require_bound(before: SymbolicCloud, after: SymbolicCloud) -> Bound:
    """Return the connections that may differ between two clouds.

    Raises:
        Unbounded, NotSimulated, MalformedAddress: No bound is certain, for the reason in the message.
    """
    changed = ChangedObjects(before, after)
    islands = _Islands(before, after)
    places = changed.places()
    readdressed = {address for bridge in islands.transit for address in places.addresses_by_bridge.get(bridge, ())}
    places.devices |= places.addresses_by_bridge.keys() - islands.transit
    touched = islands.around(places)
    while True:
        addresses = islands.addresses_leading_into(touched, readdressed)
        # A reply goes to the address that the request had after SNAT, which may be one of a touched island's.
        borrowing = islands.around(changed.users_of(set(islands.chains_with_snat_to(addresses))))
        if borrowing <= touched:
            return Bound(frozenset(port.id for port in islands.ports if port.device_id in touched), addresses)
        touched |= borrowing


class _Islands:
    """The devices and links of both snapshots together."""

    def __init__(self, *clouds: SymbolicCloud) -> None:
        self._clouds = clouds
        self._topologies = [cloud.topology for cloud in clouds]
        self.ports = [port for topology in self._topologies for port in topology.ports.values()]
        self.transit = {str(uuid) for topology in self._topologies for uuid in (*topology.uplinks, *topology.neutron.external_networks)}
        self._devices_by_port: dict[str, set[str]] = defaultdict(set)  # its own, and its peer's
        self._neighbours: dict[str, set[str]] = defaultdict(set)
        for port in self.ports:
            self._devices_by_port[port.id].add(port.device_id)
            if port.peer:
                self._devices_by_port[port.id].add(port.peer.device_id)
                self._devices_by_port[port.peer.id].add(port.device_id)
                self._neighbours[port.device_id].add(port.peer.device_id)
                self._neighbours[port.peer.device_id].add(port.device_id)

    def around(self, places: Places) -> set[str]:
        """Return the UUIDs of all devices on the islands that have one of these places. Raises Unbounded if one is in the transit."""
        devices = places.devices.union(*(self._devices_by_port.get(port, ()) for port in places.ports))
        if not self.transit.isdisjoint(devices):
            raise Unbounded("an edge router or an external network")
        pending = list(devices)
        while pending:
            further = self._neighbours[pending.pop()] - devices - self.transit
            devices |= further
            pending += further
        return devices

    def addresses_leading_into(self, islands: set[str], readdressed: set[str]) -> Prefixes:
        """Return the destinations with which a packet from elsewhere may enter some islands, or meet a changed ARP entry of the transit.

        Raises:
            Unbounded: A packet may enter whatever its destination is.
        """
        self._reject_other_ways_in(islands)
        next_hops = Prefixes([*readdressed, *self._addresses_on_transit(islands)])
        routed = [route.destination for route in self._routes_elsewhere(islands) if self._leads_into(route, islands, next_hops)]
        of_vms = [prefix for prefix, gateway in self._routes_of_transit_vms if next_hops.overlaps(gateway)]
        entering = Prefixes([*next_hops.all, *routed, *of_vms]).all
        everything = self._clouds[0].space.everything
        return Prefixes(prefix for index in self._translations for prefix in index.services_by_prefix(entering, everything))

    def chains_with_snat_to(self, addresses: Prefixes) -> Iterator[str]:
        """Yield the UUIDs of the chains with a rule that gives packets one of these addresses as their source."""
        for topology in self._topologies if addresses.all else ():
            for rule in (rule for rule in topology.rules.known if rule.type == "snat"):
                ranges = ((target.first_address, target.last_address or target.first_address) for target in rule.nat_targets)
                prefixes = (prefix for first, last in ranges if is_ipv4(first) for prefix in networks_between(first, last))
                if any(map(addresses.overlaps, prefixes)):
                    yield rule.chain_id

    def _reject_other_ways_in(self, islands: set[str]) -> None:
        """Raise Unbounded if packets can enter some islands other than by a route or a router's MAC address."""
        for topology in self._topologies if islands else ():
            if any(self._is_on(container.port_id, islands) for container in topology.containers.values() if container.tunnels):
                raise Unbounded("a VPN")
            if _has_foreign_mac_entry(topology):
                raise Unbounded("a MAC entry for a port of another device")
        peers = (port.peer for _cloud, bridge in self._transit_bridges for port in bridge.ports.all() if port.peer)
        if islands and any(peer.kind != "router" for peer in peers):
            raise Unbounded("a bridge that is linked to an external network")

    def _is_on(self, port_id: str | None, islands: set[str]) -> bool:
        return not islands.isdisjoint(self._devices_by_port.get(port_id or "", ()))

    def _addresses_on_transit(self, islands: set[str]) -> Iterator[str | None]:
        """Yield the addresses that ARP on an external network resolves to a router of these islands.

        Raises:
            Unbounded: Somebody else there has the MAC address of such a router, so that replies to it may go to the router.
        """
        for cloud, bridge in self._transit_bridges:
            own = [port for port in bridge.router_ports.all() if port.device_id in islands]
            macs = {port.mac for port in own}
            others = (port.mac for port in bridge.router_ports.all() if port.device_id not in islands)
            if not macs.isdisjoint((*others, *_macs_of_machines(cloud, bridge))):
                raise Unbounded("a MAC address that is used twice")
            yield from (port.address for port in own)
            yield from (entry.address for entry in bridge.arp_table.all() if entry.mac in macs)

    def _routes_elsewhere(self, islands: set[str]) -> Iterator[Route]:
        return (route for topology in self._topologies for route in topology.routes.known if route.router_id not in islands)

    def _leads_into(self, route: Route, islands: set[str], next_hops: Prefixes) -> bool:
        """Return whether a route's port is on one of the islands or linked to one, or its next hop is one of their addresses."""
        return self._is_on(route.port_id, islands) or (is_ipv4(route.gateway) and next_hops.overlaps(str(route.gateway)))

    @cached_property
    def _transit_bridges(self) -> list[tuple[SymbolicCloud, Bridge]]:
        """The external networks of each snapshot."""
        return [(cloud, bridge) for cloud in self._clouds for bridge in filter(None, map(cloud.topology.bridges.get, self.transit))]

    @cached_property
    def _routes_of_transit_vms(self) -> set[tuple[str, str]]:
        """The (prefix, gateway) of each route that a machine on an external network may have, for its requests or its replies."""
        machines = ((cloud, machine) for cloud, bridge in self._transit_bridges for machine in _machines_on(cloud, bridge))
        routes = {route for cloud, machine in machines for route in routes_of(cloud.topology, machine)}
        return {(prefix, gateway) for prefix, gateway in routes if gateway != ON_LINK and is_ipv4(gateway)}

    @cached_property
    def _translations(self) -> list[Translations]:
        return [Translations(cloud.topology, cloud.space) for cloud in self._clouds]


def _has_foreign_mac_entry(topology: Topology) -> bool:
    """Return whether a bridge's MAC table names a port of another device, so that frames bypass the links."""
    entries = ((entry, topology.ports.get(entry.port_id)) for entry in topology.mac_entries.known)
    return any(port and port.device_id != entry.bridge_id for entry, port in entries)


def _macs_of_machines(cloud: SymbolicCloud, bridge: Bridge) -> Iterator[str]:
    return (mac for port in bridge.ports.all() if port.is_bound for _prefix, mac in claimed_addresses(cloud.topology, port))


def _machines_on(cloud: SymbolicCloud, bridge: Bridge) -> Iterator[Endpoint]:
    """Yield the VMs on a bridge and, if it has any bound port, a machine without a DHCP entry at each boundary of its subnets.

    Subnets may be nested, so that other routes apply from the end of the smaller one.
    """
    bound = [port for port in bridge.ports.all() if port.is_bound]
    yield from (vm.endpoint() for port in bound for vm in cloud.vms.by_port.get(port.id, ()))
    networks = {port.network for port in bridge.router_ports.all()} | {subnet.network for subnet in bridge.subnets.known}
    networks |= {subnet.prefix for subnet in cloud.topology.neutron.subnets_by_network.get(bridge.id, ())}
    subnets = [parse_network(str(network)) for network in filter(is_ipv4, networks)] if bound else []
    boundaries = {number for subnet in subnets for number in (subnet.first, subnet.last + 1)}
    for number in boundaries:
        if any(subnet.first <= number <= subnet.last for subnet in subnets):
            yield Endpoint("vm", "", cloud.space.server.text(number), bound[0].id)
