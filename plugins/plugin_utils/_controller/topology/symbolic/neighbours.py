# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work out which MAC address answers ARP for each IP address on a bridge, for all addresses at once."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import cache, cached_property, partial

from msgspec import Struct

from ...network.ip import contains, is_ipv4, overlap, parse_network
from ..model import Bridge, NotSimulated, Port, Topology
from ..simulation.bridge import accepted_destinations, arp_listeners, claimed_addresses, fixed_addresses
from ..simulation.value_sets import Prefix
from .expressions import Address, Piecewise
from .sets import AddressVariable, Connections
from .space import Space

UNKNOWN_ARP_ANSWER = "the topology does not tell who answers ARP for the address"
UNKNOWN_MAC_OWNER = "a frame is flooded, and the topology does not tell who has its MAC address"


class Neighbour(Struct, frozen=True):
    """An answer to an ARP request.

    Attributes:
        answering_port: The port of the VM that answers, where the bridge then learns the MAC address. None if the bridge itself answers.
    """

    mac: str
    answering_port: Port | None = None


class NeighbourTable:
    """The ARP answers for all addresses on one bridge.

    Args:
        requester: The port that sends the ARP requests, and therefore does not answer them.

    Attributes:
        resolve: A cached function that maps an address expression to its ResolvedMac.
        is_complete: Whether Neutron knows every port that receives ARP requests, so that no unknown host can answer.

    Raises:
        NotSimulated: The bridge's ports or ARP table were not read.
        MalformedAddress: An address cannot be parsed.
    """

    def __init__(self, topology: Topology, space: Space, bridge: Bridge, requester: Port | None = None) -> None:
        self._topology = topology
        self.space = space
        self.bridge = bridge
        self.resolve = cache(partial(ResolvedMac, self))
        # The bridge itself answers for router ports and for the entries of its ARP table. For any other address, the VM that has
        # it as a fixed IP answers, or failing that the first VM that is allowed to use it.
        self._by_address = {entry.address: Neighbour(entry.mac) for entry in bridge.arp_table.all()}
        for port in reversed(bridge.router_ports.all()):
            if port.address and port.mac:
                self._by_address[port.address] = Neighbour(port.mac)
        self._by_prefix: dict[str, Neighbour] = {}
        # Of a large bridge, a partial read has only the next hops. Who answers for any other address is then unknown.
        has_only_next_hops = topology.is_finished_partial_read and not bridge.ports.is_whole
        listeners = [] if has_only_next_hops else [port for port in arp_listeners(bridge) if port is not requester]
        self._add_claims(listeners)
        self.is_complete = not has_only_next_hops and all(port.id in topology.neutron.ports for port in listeners)

    def _add_claims(self, listeners: list[Port]) -> None:
        """Register the addresses for which the VMs on these ports answer, their fixed IPs first."""
        topology = self._topology
        claims = [(port, prefix, mac) for port in listeners for prefix, mac in claimed_addresses(topology, port)]
        fixed_ip_claims = [(port, prefix, mac) for port, prefix, mac in claims if prefix in fixed_addresses(topology, port.id)]
        for port, prefix, mac in (*fixed_ip_claims, *claims):
            self._add_claim(prefix, Neighbour(mac, port))

    def _add_claim(self, prefix: str, neighbour: Neighbour) -> None:
        """Register that a VM answers ARP for an IPv4 address or prefix. Earlier entries take precedence."""
        if not is_ipv4(prefix):
            return
        if parse_network(prefix).size > 1:
            self._by_prefix.setdefault(prefix, neighbour)
            return
        address = prefix.removesuffix("/32")
        self._by_address[address] = self.find(address) or neighbour

    def find(self, address: str) -> Neighbour | None:
        """Return the ARP answer for an IP address, or None if no known port answers."""
        if exact_match := self._by_address.get(address):
            return exact_match
        for prefix, neighbour in self._by_prefix.items():
            if contains(prefix, address):
                return neighbour
        return None

    def neighbours(self, address: AddressVariable | Piecewise) -> Iterator[tuple[Connections, Address, Neighbour]]:
        """Split the possible values of an address field by the neighbour that answers ARP for them.

        Single addresses take precedence over prefixes (allowed address pairs), and earlier prefixes over later ones.

        Yields:
            (the connections addressed to the neighbour, their address, the neighbour). The address is a string for an entry with a single
            address, and the unchanged field for a prefix.
        """
        candidates = address.pieces if isinstance(address, Piecewise) else self._by_address
        known_addresses = sorted(candidate for candidate in candidates if candidate in self._by_address)
        for constant in known_addresses:
            yield address.equal_to(constant), constant, self._by_address[constant]
        already_answered = self.space.union(map(address.equal_to, known_addresses) if self._by_prefix else ())
        for prefix, neighbour in self._by_prefix.items():
            yield address.within(Prefix(prefix)) - already_answered, address, neighbour
            already_answered |= address.within(Prefix(prefix))

    def has_overlapping_address_pairs(self, port: Port) -> bool:
        """Return whether a port's allowed address pairs overlap another port's.

        A VM does not answer its own ARP request for such an address, but the other VM does. Such a port needs its own NeighbourTable.
        """
        neutron_port = self._topology.neutron.ports.get(port.id)
        prefixes = self._address_pairs_by_port.get(port) if neutron_port and neutron_port.address_pairs else None
        if not prefixes:
            return False
        for other_port, other_prefixes in self._address_pairs_by_port.items():
            if other_port is port:
                continue
            for other_prefix in other_prefixes:
                if any(overlap(prefix, other_prefix) for prefix in prefixes):
                    return True
        return False

    @cached_property
    def _address_pairs_by_port(self) -> dict[Port, list[str]]:
        """Each port's allowed IPv4 address pairs, except those in the bridge's ARP table."""
        shared = defaultdict(list)
        for port in self.bound_ports_by_mac.values():
            neutron_port = self._topology.neutron.ports.get(port.id)
            for pair in (neutron_port and neutron_port.address_pairs) or ():
                if is_ipv4(pair) and not self.bridge.mac_of_address(pair.removesuffix("/32")):
                    shared[port].append(pair)
        return shared

    def answering_ports(self, address: Address) -> list[tuple[Connections, Port]]:
        """Find the VMs that must answer ARP for an address because the bridge does not answer for them.

        Returns:
            Pairs of (the connections addressed to a VM, the VM's port).
        """
        if isinstance(address, str):
            neighbour = self.find(address)
            return [(self.space.everything, neighbour.answering_port)] if neighbour and neighbour.answering_port else []
        return self.resolve(address).answering_ports

    def port_of(self, mac: str) -> Port | None:
        """Return the bridge port that frames for a MAC address leave by, or None if they are flooded. Raises NotSimulated."""
        router_port = self.bridge.router_port_with(mac)
        if router_port:
            return router_port.peer
        port_id = self.bridge.port_of_mac(mac)
        return self._topology.port(port_id) if port_id else None

    def flooded_ports(self, mac: str) -> list[Port]:
        """Return the ports whose VMs accept a flooded frame for this MAC address.

        Raises:
            NotSimulated: The address may belong to an unknown host, behind a port that Neutron does not know or on a linked bridge.
        """
        if mac in self.bound_ports_by_mac:
            return [self.bound_ports_by_mac[mac]]
        ports = self.bridge.ports.all()
        if not self.is_complete or any(port.peer and port.peer.kind == "bridge" for port in ports):
            raise NotSimulated(UNKNOWN_MAC_OWNER)
        return [port for port in ports if port.is_active and accepted_destinations(self._topology, port, mac)]

    @cached_property
    def bound_ports_by_mac(self) -> dict[str | None, Port]:
        """The bound ports by the MAC address that Neutron gave them, or else by those that are known to be behind them."""
        neutron_ports = self._topology.neutron.ports
        bound = [port for port in self.bridge.ports.all() if port.is_bound]
        by_mac: dict[str | None, Port] = {entry.mac: port for port in bound for entry in self._topology.addresses_by_port.get(port.id, ())}
        return by_mac | {neutron_ports[port.id].mac: port for port in bound if port.id in neutron_ports}


class ResolvedMac(Piecewise):
    """A destination MAC address that varies within a flow, because each packet goes directly to its destination IP address.

    Attributes:
        answering_ports: (connections, port) for the VMs that answer ARP themselves.
        answered: The connections whose ARP request gets an answer.
    """

    def __init__(self, table: NeighbourTable, address: AddressVariable | Piecewise) -> None:
        """Look up every possible value of an IP address field in a bridge's ARP answers, and group the connections by MAC address."""
        self.table = table
        self.address = address
        self.answering_ports: list[tuple[Connections, Port]] = []
        by_mac: dict[str, Connections] = defaultdict(lambda: table.space.nothing)
        for connections, _address, neighbour in table.neighbours(address):
            by_mac[neighbour.mac] |= connections
            if neighbour.answering_port:
                self.answering_ports.append((connections, neighbour.answering_port))
        super().__init__(table.space, by_mac)
        self.answered = table.space.union(by_mac.values())

    def forwarded_to(self, port: Port) -> Connections:
        """Return the connections that the bridge sends out of this port."""
        return self._by_port.get(port, self.table.space.nothing)

    @cached_property
    def _by_port(self) -> dict[Port | None, Connections]:
        """The connections, grouped by the bridge port that they leave by; None if that port is unknown.

        The port that answered ARP takes precedence, then the bridge's own forwarding, then the Neutron port with that MAC address.
        """
        by_port = defaultdict(list)
        for connections, _address, neighbour in self.table.neighbours(self.address):
            by_port[self._port_of(neighbour)].append(connections)
        return {port: self.table.space.union(sets) for port, sets in by_port.items()}

    def _port_of(self, neighbour: Neighbour) -> Port | None:
        try:
            return neighbour.answering_port or self.table.port_of(neighbour.mac) or self.table.bound_ports_by_mac.get(neighbour.mac)
        except NotSimulated:  # the bridge meets this error again, and then only for this neighbour's connections
            return None
