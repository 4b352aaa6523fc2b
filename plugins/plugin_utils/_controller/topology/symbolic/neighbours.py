# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who has which address on a bridge: the outcome of ARP, for all addresses at once."""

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
    """An answer to ARP. holder: the port of the VM that gives it, which the bridge learns from that; None if the bridge answers."""

    mac: str
    holder: Port | None = None


class NeighbourTable:
    """The addresses of one bridge. Raises NotSimulated if its ports or its ARP table were not read, and MalformedAddress.

    asker        a port that does not answer, because the requests are its own
    is_complete  nobody else answers ARP, because Neutron knows all who hear it
    """

    def __init__(self, topology: Topology, space: Space, bridge: Bridge, asker: Port | None = None) -> None:
        self._topology = topology
        self.space = space
        self.bridge = bridge
        self.resolve = cache(partial(ResolvedMac, self))
        # The bridge answers for its routers and from its table. Otherwise the owner answers, or else the first VM that may.
        self._by_address = {entry.address: Neighbour(entry.mac) for entry in bridge.arp_table.all()}
        for port in reversed(bridge.router_ports.all()):
            if port.address and port.mac:
                self._by_address[port.address] = Neighbour(port.mac)
        self._by_prefix: dict[str, Neighbour] = {}
        listeners = [port for port in arp_listeners(bridge) if port is not asker]
        claims = [(port, prefix, mac) for port in listeners for prefix, mac in claimed_addresses(topology, port)]
        owned = [(port, prefix, mac) for port, prefix, mac in claims if prefix in fixed_addresses(topology, port.id)]
        for port, prefix, mac in (*owned, *claims):
            self._add_claim(prefix, Neighbour(mac, port))
        self.is_complete = all(port.id in topology.neutron.ports for port in listeners)

    def _add_claim(self, prefix: str, neighbour: Neighbour) -> None:
        if not is_ipv4(prefix):
            return
        if parse_network(prefix).size > 1:
            self._by_prefix.setdefault(prefix, neighbour)
            return
        address = prefix.removesuffix("/32")
        self._by_address[address] = self.find(address) or neighbour

    def find(self, address: str) -> Neighbour | None:
        in_prefixes = (neighbour for prefix, neighbour in self._by_prefix.items() if contains(prefix, address))
        return self._by_address.get(address) or next(in_prefixes, None)

    def neighbours(self, address: AddressVariable | Piecewise) -> Iterator[tuple[Connections, Address, Neighbour]]:
        """Each neighbour, with the connections that are addressed to it, and their address: a constant if there is only one."""
        candidates = address.pieces if isinstance(address, Piecewise) else self._by_address
        listed = sorted(filter(self._by_address.__contains__, candidates))
        for constant in listed:
            yield address.equal_to(constant), constant, self._by_address[constant]
        taken = self.space.union(map(address.equal_to, listed) if self._by_prefix else ())
        for prefix, neighbour in self._by_prefix.items():
            yield address.within(Prefix(prefix)) - taken, address, neighbour
            taken |= address.within(Prefix(prefix))

    def shadows_others(self, port: Port) -> bool:
        """Whether a VM's allowed pairs overlap another VM's. If so, that other VM answers when this one asks for such an address."""
        own = self._shared_prefixes.get(port, [])
        others = (prefixes for other, prefixes in self._shared_prefixes.items() if other is not port)
        return bool(own) and any(overlap(one, theirs) for prefixes in others for theirs in prefixes for one in own)

    @cached_property
    def _shared_prefixes(self) -> dict[Port, list[str]]:
        """By port, its allowed IPv4 address pairs that have no entry in the ARP table."""
        shared = defaultdict(list)
        for port in self.owners.values():
            for pair in self._topology.neutron.ports[port.id].address_pairs or ():
                if is_ipv4(pair) and not self.bridge.mac_of_address(pair.removesuffix("/32")):
                    shared[port].append(pair)
        return shared

    def holders(self, address: Address) -> list[tuple[Connections, Port]]:
        """The ports of the VMs that must answer ARP themselves, each with the connections that are addressed to it."""
        if isinstance(address, str):
            neighbour = self.find(address)
            return [(self.space.everything, neighbour.holder)] if neighbour and neighbour.holder else []
        return self.resolve(address).holders

    def port_of(self, mac: str) -> Port | None:
        """The port that frames for a MAC address are forwarded to; None if they are flooded. Raises NotSimulated."""
        router_port = self.bridge.router_port_with(mac)
        if router_port:
            return router_port.peer
        listed = self.bridge.port_of_mac(mac)
        return self._topology.port(listed) if listed else None

    def flooded_ports(self, mac: str) -> list[Port]:
        """Those whose VMs take a flooded frame. Raises NotSimulated unless Neutron tells which they are."""
        if mac in self.owners:
            return [self.owners[mac]]
        ports = self.bridge.ports.all()
        if not self.is_complete or any(port.peer and port.peer.kind == "bridge" for port in ports):
            raise NotSimulated(UNKNOWN_MAC_OWNER)
        return [port for port in ports if port.is_active and accepted_destinations(self._topology, port, mac)]

    @cached_property
    def owners(self) -> dict[str | None, Port]:
        """The bound ports by the MAC address that Neutron gave them."""
        neutron_ports = self._topology.neutron.ports
        return {neutron_ports[port.id].mac: port for port in self.bridge.ports.all() if port.is_bound and port.id in neutron_ports}


class ResolvedMac(Piecewise):
    """The destination MAC address of packets that go straight to their destination, which differs among them."""

    def __init__(self, table: NeighbourTable, address: AddressVariable | Piecewise) -> None:
        self.table = table
        self.address = address
        self.holders: list[tuple[Connections, Port]] = []
        by_mac: dict[str, Connections] = defaultdict(lambda: table.space.nothing)
        for connections, _address, neighbour in table.neighbours(address):
            by_mac[neighbour.mac] |= connections
            if neighbour.holder:
                self.holders.append((connections, neighbour.holder))
        super().__init__(table.space, by_mac)
        self.answered = table.space.union(by_mac.values())

    def forwarded_to(self, port: Port) -> Connections:
        """The connections that the bridge sends out of a port. Raises NotSimulated."""
        return self._by_port.get(port, self.table.space.nothing)

    @cached_property
    def _by_port(self) -> dict[Port | None, Connections]:
        by_port = defaultdict(list)
        for connections, _address, neighbour in self.table.neighbours(self.address):
            by_port[neighbour.holder or self.table.port_of(neighbour.mac) or self.table.owners.get(neighbour.mac)].append(connections)
        return {port: self.table.space.union(sets) for port, sets in by_port.items()}
