# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn an expectation into sets of connections, one for each sender. All sets here are labelled with their receivers (Space.receiver)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, cached_property

from msgspec import Struct

from ..network.endpoint import EXTERNAL
from ..network.ip import PRIVATE_NETWORKS, is_ipv4, is_ipv4_address, is_within, overlap
from ..network.packet import CLIENT_PORT
from ..network.service import PING
from ..topology.announcements import is_peer_of
from ..topology.endpoints.expected import Traffic, build_question
from ..topology.endpoints.pairs import choose_pair
from ..topology.endpoints.resolve import ResolvedEndpoint, ipv4_addresses, resolve_endpoint
from ..topology.explain import names
from ..topology.relations import is_default_route, nearest_uplinks
from ..topology.running_vms import RunningVm
from ..topology.simulation.value_sets import Prefix
from ..topology.symbolic import OUTSIDE, Connections
from ..topology.symbolic.sets import AddressVariable
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from ..topology.symbolic.translations import Translations
from ..topology.traceroute.question import destination_address
from .ends import End, Member
from .file import Expectation, ServiceRange, Term, services
from .undecided import Undecided

# The receiver of a connection to an address that no VM has, such as a VIP. Whoever answers it counts.
ANYBODY = "anybody"
# A VM, or the UUID of the edge router at which external hosts enter.
Sender = RunningVm | str
EXTERNAL_HOSTS = "external hosts"

_MAX_PAIRS = 100_000  # of a source's network and a destination, for each of which the address to use is chosen singly


class Demand(Struct, frozen=True):
    """The connections of one sender that an expectation is about."""

    sender: Sender
    connections: Connections


class Target(Struct, frozen=True):
    """The address at which a source reaches a destination, and the receiver that must get the connection."""

    address: str
    receiver: str


class ConnectionSets:
    """A builder of the demands of expectations in one cloud."""

    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._topology = cloud.topology
        self._space = cloud.space
        self._senders: dict[tuple[str, str], list[RunningVm]] = {}  # by the port's UUID and the name that it was given by

    def demands(self, expectation: Expectation, sources: End, destinations: End) -> Iterator[Demand | Undecided]:
        """Yield the connections that an expectation is about, and the reason for each part that is left out.

        Raises:
            Undecided, NotSimulated, MalformedAddress: The rest of the connections cannot be determined.
        """
        for port in (*sources.vm_ports, *destinations.vm_ports):
            if not self.senders_on(port):
                yield Undecided(
                    f"the IPv4 or MAC address of {names.port(self._topology, port['port']).name} is unknown",
                    fix=(
                        "Leave it out with except_from or except_to if it has none. "
                        "Without Neutron or DHCP, an address shows once its VM sends."
                    ),
                )
        for address in _other_addresses(sources.members):
            yield Undecided(f"{address} belongs to no VM, so it cannot be a source", fix="Name the VMs that send.")
        vms = self._addressed_vms(sources.members)
        wanted = self.services_of(expectation)
        for doubt in _private_destinations(sources, destinations):
            if expectation.must_reach:
                raise doubt
            yield doubt
        if expectation.must_reach:
            yield from self._required_of_vms(vms, destinations, wanted)
            yield from self._required_of_outside(sources, destinations, wanted)
            return
        # An exception names the service as the client asks for it, so it also covers a port that is translated to a forbidden one.
        forbidden = self._leading_to(destinations, wanted) - self._union_of(services(expectation.except_service))
        if destinations.external:
            yield from self._gaps_of_way_out()
        yield from self._forbidden_to_vms(vms, destinations, forbidden, wanted)
        yield from self._forbidden_to_outside(sources, destinations, forbidden)

    def senders_on(self, port: ResolvedEndpoint) -> list[RunningVm]:
        """Return a port's IPv4 addresses as senders, or only the one by which it was named. Empty if none is known."""
        key = port["port"], port["asked"]
        if key not in self._senders:
            addresses = list(filter(is_ipv4_address, port["addresses"]))
            name = names.port(self._topology, port["port"]).name
            chosen = [port["asked"]] if port["asked"] in addresses else addresses
            self._senders[key] = [RunningVm(port["port"], name, port["mac"], address) for address in chosen if port["mac"]]
        return self._senders[key]

    def _addressed_vms(self, members: Iterable[Member]) -> list[Member]:
        """Keep the ports of VMs that can be simulated."""
        ports = ([port for port in member if port["kind"] == "vm" and self.senders_on(port)] for member in members)
        return list(filter(None, ports))

    # Services

    def services_of(self, expectation: Expectation) -> Connections:
        """Return an expectation's services after its exceptions. Fragments, and ICMP other than pings, count only if they are named."""
        space = self._space
        named = services(expectation.service)
        wanted = self._union_of(named, has_usual_client_port=expectation.must_reach) if named else ~space.one_way
        return (wanted & space.valid) - self._union_of(services(expectation.except_service))

    def _union_of(self, ranges: Iterable[ServiceRange], has_usual_client_port: bool = False) -> Connections:
        """Return the connections of some services. `has_usual_client_port` narrows an unspecified client port to the one of a trace."""
        space = self._space
        parts = []
        for entry in ranges:
            service = entry.service
            connections = space.of_service(service)
            if service.port and entry.last_port:
                connections = space.server_port.forget(connections) & space.server_port.within(range(service.port, entry.last_port + 1))
            if has_usual_client_port and service.has_ports and not service.client_port:
                connections &= space.client_port.equal_to(CLIENT_PORT)
            parts.append(connections)
        return space.union(parts)

    # What must work: each destination at the address that a trace would use

    def _required_of_vms(self, vms: Sequence[Member], destinations: End, wanted: Connections) -> Iterator[Demand]:
        """Yield the connections that each VM must be able to open. Raises Undecided if there are too many pairs."""
        by_position: dict[tuple[object, ...], list[Member]] = defaultdict(list)
        for vm in vms:  # the choice of ports and addresses depends on nothing else
            by_position[tuple((port["network"], bool(port["floating"])) for port in vm)].append(vm)
        if len(by_position) * len(destinations.members) > _MAX_PAIRS:
            raise Undecided(
                f"{len(vms):,} sources and {len(destinations.members):,} destinations are too many to verify pair by pair",
                fix="Split the expectation, for example by project.",
            )
        reachable = self._simulable(destinations.members)
        for alike in by_position.values():
            for index, connections in self._required_by_port(alike[0], reachable, destinations).items():
                for vm in alike:
                    yield Demand(self.senders_on(vm[index])[0], (connections & wanted) - self._to_itself(vm))

    def _required_by_port(self, vm: Member, members: Iterable[Member], destinations: End) -> dict[int, Connections]:
        """Return the connections to all destinations, by the index of the VM's port that opens them."""
        parts: dict[int, list[Connections]] = defaultdict(list)
        for member in members:
            source, target = self.choose_target(vm, member)
            parts[vm.index(source)].append(self.to_target(target))
        if destinations.external:
            source = choose_pair(self._topology, vm, [self._outside_endpoint]).source
            parts[vm.index(source)].append(self._to_external(destinations, source["port"], must_reach=True))
        return {index: self._space.union(connections) for index, connections in parts.items()}

    def _required_of_outside(self, sources: End, destinations: End, wanted: Connections) -> Iterator[Demand | Undecided]:
        """Yield the connections that external hosts must be able to open, through the edge router nearest to each destination."""
        if not sources.external:
            return
        yield from self._gaps_of_outside(sources, destinations)
        by_edge: dict[str, list[Connections]] = defaultdict(list)
        for member in self._simulable(destinations.members):
            _source, target = self.choose_target([self._outside_endpoint], member)
            port = self._topology.ports.get(target.receiver)
            clients = self.external_addresses(sources, target.receiver, self._space.client, must_reach=True)
            for uplink in nearest_uplinks(self._topology, port.device_id if port else None)[:1]:
                by_edge[uplink.device_id].append(clients & self.to_target(target))
        yield from (Demand(edge, self._space.union(parts) & wanted) for edge, parts in by_edge.items())

    def choose_target(self, source: Member, destination: Member) -> tuple[ResolvedEndpoint, Target]:
        """Return the source's port and the destination's address that `trace` would use. Raises NotSimulated."""
        pair = choose_pair(self._topology, source, destination)
        question = build_question(self._topology, pair.source, pair.destination, Traffic(PING))
        return pair.source, Target(str(destination_address(self._topology, question)), self._receiver_of(pair.destination))

    def _receiver_of(self, port: ResolvedEndpoint) -> str:
        """Return the UUID of the VM's port that must receive the connections to an endpoint, or ANYBODY if the address can move."""
        is_router_port = port["kind"] != "vm" and port["network"]
        is_shared = port["kind"] == "vm" and port["role"] and port["port"] in self._topology.neutron.ports
        return port["port"] if port["port"] and not is_router_port and not is_shared else ANYBODY

    def to_target(self, target: Target) -> Connections:
        """Return the connections to an address that are received by the right receiver."""
        return self._space.server.equal_to(target.address) & self._space.receiver.equal_to(target.receiver)

    def _simulable(self, members: Sequence[Member]) -> list[Member]:
        """Keep the destinations that have an address."""
        return self._addressed_vms(members) + [member for member in members if member[0]["kind"] != "vm"]

    # What must not work: each destination at every address that may lead to it

    def _forbidden_to_vms(self, vms: Iterable[Member], destinations: End, forbidden: Connections, wanted: Connections) -> Iterator[Demand]:
        """Yield the connections that no port or address of these VMs may open."""
        receivers = {port["port"] for port in destinations.vm_ports}
        for vm in vms:
            is_destination = any(port["port"] in receivers for port in vm)
            for port in vm:
                connections = forbidden - self._to_itself(vm) if is_destination else forbidden
                if destinations.external:
                    connections |= self._to_external(destinations, port["port"], must_reach=False) & wanted
                yield from (Demand(sender, connections) for sender in self.senders_on(port))

    def _forbidden_to_outside(self, sources: End, destinations: End, forbidden: Connections) -> Iterator[Demand | Undecided]:
        """Yield the connections that external hosts may not open, through any edge router."""
        if not sources.external:
            return
        yield from self._gaps_of_outside(sources, destinations)
        space = self._space
        receivers_by_clients: dict[Connections, set[str]] = defaultdict(set)
        for receiver in (self._forbidden_receiver_of(port) for member in destinations.members for port in member):
            receivers_by_clients[self.external_addresses(sources, receiver, space.client, must_reach=False)].add(receiver)
        pairs = space.union(clients & space.receiver.within(frozenset(receivers)) for clients, receivers in receivers_by_clients.items())
        yield from (Demand(edge, pairs & forbidden) for edge in self._topology.uplinks)

    def _leading_to(self, destinations: End, wanted: Connections) -> Connections:
        """Return the connections that may arrive at a destination in the cloud. One that was named by an address counts only there."""
        ports = [port for member in self._simulable(destinations.members) for port in member]
        whole_ports = [port for port in ports if not _named_address(port)]
        addresses = [address for port in whole_ports for address in self._addresses_of(port)]
        receivers = self._space.receiver.within(frozenset(port["port"] for port in whole_ports))
        targets = (Target(_named_address(port), self._forbidden_receiver_of(port)) for port in ports if _named_address(port))
        at_one_address = map(self.to_target, targets)
        return (self._translations.leading_to(addresses, wanted) & receivers) | (self._space.union(at_one_address) & wanted)

    def _forbidden_receiver_of(self, port: ResolvedEndpoint) -> str:
        """Return who must not get the connections to an endpoint. A floating IP is open even if it leads to the wrong VM."""
        return ANYBODY if _named_address(port) in port["floating"] else self._receiver_of(port)

    def _addresses_of(self, port: ResolvedEndpoint) -> list[str]:
        """Return a VM's own addresses and those that it may take over. One that may use every address is a router, and not their owner."""
        neutron_port = self._topology.neutron.ports.get(port["port"])
        pairs = (neutron_port.address_pairs if neutron_port else None) or ()
        return [prefix for prefix in (*port["addresses"], *pairs) if is_ipv4(prefix) and not prefix.endswith("/0")]

    @cached_property
    def _translations(self) -> Translations:
        return Translations(self._topology, self._space)

    def _to_itself(self, vm: Member) -> Connections:
        own_floating = (self.to_target(Target(address, ANYBODY)) for port in vm for address in filter(is_ipv4, port["floating"]))
        return self._space.union([*own_floating, *(self._space.receiver.equal_to(port["port"]) for port in vm)])

    # External hosts

    def _to_external(self, destinations: End, port_id: str, must_reach: bool) -> Connections:
        """Return the connections from a port to the external hosts among the destinations."""
        return self.external_addresses(destinations, port_id, self._space.server, must_reach) & self._space.receiver.equal_to(OUTSIDE)

    def external_addresses(self, end: End, other_end: str, variable: AddressVariable, must_reach: bool) -> Connections:
        """Return the connections in which an address is one of an end's external hosts.

        Args:
            other_end: The UUID of the port in the cloud, whose own networks hide external ones; or ANYBODY.
            variable: The address to constrain: Space.client or Space.server.
        """
        cloud = self._cloud
        possible = cloud.outside_addresses(variable) if other_end == ANYBODY else cloud.outside_addresses_for(other_end, variable)
        included = self._space.union(self._addresses_of_term(term, variable, must_reach) for term in end.external)
        excepted = self._space.union(self._addresses_of_term(term, variable, must_reach=False) for term in end.except_external)
        return (possible & included) - excepted

    def _addresses_of_term(self, term: Term, variable: AddressVariable, must_reach: bool) -> Connections:
        """Return the addresses of a prefix, or of the internet. As in the matrix, that is anything beyond the uplinks.

        But nobody expects private addresses there to be reachable, or the unused addresses of the routers' own links.
        """
        if term.kind == "prefix":
            return variable.within(Prefix(term.value))
        return ~variable.within(self._not_public) if must_reach else self._space.everything

    @cached_property
    def _not_public(self) -> frozenset[str]:
        links = (str(port.network) for port in self._topology.router_ports if is_ipv4(port.network))
        return frozenset([*PRIVATE_NETWORKS, *(network for network in links if not network.endswith("/0"))])

    def _gaps_of_outside(self, sources: End, destinations: End) -> Iterator[Undecided]:
        """Yield a reason if external hosts may enter other than by an uplink, which is the only way that is simulated."""
        topology = self._topology
        if not topology.uplinks:
            yield Undecided(
                "no virtual router has an uplink, so it is unknown where external hosts enter",
                fix="Test these connections with real packets.",
            )
        segments = [port for port in topology.ports.values() if port.role == "segment" and port.is_bound]
        prefixes = [term.value for term in sources.external if term.kind == "prefix" and not term.value.endswith("/0")]
        nearby = cache(lambda: self._networks_near(destinations))
        for port in segments:
            is_named = is_ipv4(port.network) and any(overlap(prefix, str(port.network)) for prefix in prefixes)
            if is_named or (port.device_id in topology.neutron.external_networks and port.device_id in nearby()):
                yield Undecided(
                    (
                        f"external hosts can also enter by {names.port(topology, port.id)} of {names.device(topology, port.device_id)}, "
                        "which is not simulated"
                    ),
                    fix="Test these connections with real packets.",
                )

    def _gaps_of_way_out(self) -> Iterator[Undecided]:
        """Yield a reason if an outage closes the way out, and so hides whether it is allowed: an edge router has learned no route."""
        topology = self._topology
        for router in map(topology.routers.resolve, {port.device_id for port in topology.router_ports if port.role == "uplink"}):
            uplinks = topology.uplinks.get(router.id, [])
            has_peers = any(is_peer_of(uplink, peer) for uplink in uplinks for peer in topology.bgp_peers.known)
            has_way_out = any(route.learned or is_default_route(route) for route in router.routes.known)
            is_unbound = not uplinks and router.id in topology.neutron.edge_routers
            if is_unbound or (has_peers and not has_way_out):
                yield Undecided(
                    f"{names.device(topology, router.id)} has no way out at present, which hides what would get through",
                    fix="Restore its uplinks and BGP sessions first.",
                )

    def _networks_near(self, destinations: End) -> set[str]:
        """Return the UUIDs of the networks that the destinations or their routers are on."""
        if _other_addresses(destinations.members):  # these may be anywhere
            return set(self._topology.bridges)
        devices = {device for port in destinations.vm_ports for device in self._cloud.local_devices(port["port"])}
        return devices.union(*(self._cloud.linked_to(device) for device in devices if device in self._topology.routers))

    @cached_property
    def _outside_endpoint(self) -> ResolvedEndpoint:
        return resolve_endpoint(self._topology, EXTERNAL)


def name_of(sender: Sender) -> str:
    return sender.name if isinstance(sender, RunningVm) else EXTERNAL_HOSTS


def _named_address(port: ResolvedEndpoint) -> str:
    """Return the one address that an endpoint stands for, or "" for a VM that was not named by an address."""
    addresses = ipv4_addresses(port)
    if port["asked"] in addresses:
        return port["asked"]
    return "" if port["kind"] == "vm" and not port["role"] else next(iter(addresses), "")


def _other_addresses(members: Iterable[Member]) -> list[str]:
    """Return the addresses among the members that no VM has."""
    return [_named_address(port) for member in members for port in member if port["kind"] != "vm"]


def _private_destinations(sources: End, destinations: End) -> Iterator[Undecided]:
    """Yield a doubt for each VM that is named by an address which the internet cannot use, although it has a floating IP."""
    if any(term.kind == "internet" for term in sources.external):
        for port in destinations.vm_ports:
            address, floating = port["asked"], port["floating"]
            if floating and is_ipv4_address(address) and address in port["addresses"] and is_within(address, PRIVATE_NETWORKS):
                yield Undecided(
                    f"{address} is private: the internet reaches its VM at {floating[0]}", fix=f"Name the VM, or {floating[0]}, instead."
                )
