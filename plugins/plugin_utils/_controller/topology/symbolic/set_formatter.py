# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sets of connections in short words. The words are exact for all valid connections (Space.valid)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from msgspec import Struct

from ...network.ip import networks_between
from ...network.packet import ICMP, PROTOCOLS_WITH_PORTS, SCTP, TCP, UDP
from ...network.service import PROTOCOL_NAMES
from ..simulation import dhcp
from .sets import AddressVariable, Connections, Variable
from .space import Space

ALL = "all"
_PORTS = range(1, 65536)
_PROTOCOLS = range(1, 256)
_ICMP_VALUES = range(256)


class Addresses(Struct, frozen=True):
    """The addresses in `prefixes` that are not in `excepted`. A prefix is in CIDR notation, or one address, or "all"."""

    prefixes: tuple[str, ...]
    excepted: tuple[str, ...] = ()

    def __str__(self) -> str:
        included = ", ".join(self.prefixes)
        return f"{included} but {', '.join(self.excepted)}" if self.excepted else included


EVERY_ADDRESS = Addresses((ALL,))


class Block(Struct, frozen=True):
    """Each of these clients with each of these servers and services."""

    clients: Addresses
    servers: Addresses
    services: tuple[str, ...]

    def __str__(self) -> str:
        source = "" if self.clients == EVERY_ADDRESS else f" from {self.clients}"
        destination = "" if self.servers == EVERY_ADDRESS else f" to {self.servers}"
        return ", ".join(self.services) + source + destination


class SetFormatter:
    """Words for the sets of one space. It remembers them, because a cloud has few distinct sets of services.

    A set must not mention the receiver. Of one that mentions chance, the words tell what is possible.
    """

    def __init__(self, space: Space) -> None:
        self._space = space
        self._services: dict[Connections, tuple[str, ...]] = {}
        self._addresses = cache(self._shortest_addresses)
        self._ports = cache(lambda protocol, ports: list(self._port_ranges(protocol, ports)))
        self._nonzero_ports = space.server_port.within(_PORTS) & space.client_port.within(_PORTS)

    def blocks(self, packets: Connections, all_clients: Connections | None = None, all_servers: Connections | None = None) -> list[Block]:
        """Split a set into disjoint blocks such as "tcp/22 from 10.0.0.0/24 to 10.0.1.5", by ascending address.

        Clients that reach the same form an equivalence class. Within it, the servers with the same services form one block.
        all_clients, all_servers: the addresses that "all" stands for. They shorten the words, and do not narrow the set.
        """
        space = self._space
        possible = space.possibly(packets) & space.valid
        blocks = []
        for servers_and_services, client_ranges in space.client.partition(possible).items():
            clients = self.addresses(space.client, client_ranges, all_clients)
            for services, server_ranges in space.server.partition(servers_and_services).items():
                servers = self.addresses(space.server, server_ranges, all_servers)
                blocks.append(Block(clients, servers, self.services(services)))
        return blocks

    # Addresses

    def addresses(self, variable: AddressVariable, ranges: Sequence[range], among: Connections | None = None) -> Addresses:
        """One equivalence class of variable.partition(): its prefixes, or one prefix with exceptions if that is shorter.

        among  the addresses that the reader has in mind, such as those outside the cloud. No others are listed as exceptions
        """
        return self._addresses(variable, tuple(ranges), among or self._space.everything)

    def _shortest_addresses(self, variable: AddressVariable, ranges: Sequence[range], among: Connections) -> Addresses:
        listed = _prefixes(variable, ranges)
        if len(listed) <= 1:
            return Addresses(listed)
        supernet = _supernet(ranges)
        missing = (variable.within(supernet) & among) - self._space.union(map(variable.within, ranges))
        excepted = _prefixes(variable, _ranges(variable, missing))
        return Addresses(_prefixes(variable, [supernet]), excepted) if len(excepted) + 1 < len(listed) else Addresses(listed)

    # Services

    def services(self, connections: Connections) -> tuple[str, ...]:
        """Such as ("icmp", "icmp/3/4", "tcp/22", "udp from port 53", "protocol 47", "their first fragments"), or ("all",).

        "icmp" stands for pings, and "icmp/any" for all types. Words that do not mention fragments are about whole packets.

        Raises ValueError if the set mentions an address.
        """
        if connections not in self._services:
            self._services[connections] = tuple(self._by_fragment(self._space.possibly(connections) & self._space.valid))
        return self._services[connections]

    def plain_services(self, services: Connections) -> tuple[str, ...]:
        """Short words for services. Fragments are named only if no whole packet is concerned, and ICMP's types only if pings are not."""
        whole = services & self._space.unfragmented
        first = services & self._space.first_fragments
        if not whole and first and services & self._space.later_fragments:
            return tuple(word.removeprefix("first ") for word in self.services(first))
        if not whole:
            return self.services(services)
        if whole & self._space.pings:
            whole |= self._space.icmp & self._space.unfragmented
        return tuple(word.removesuffix("/any") for word in self.services(whole))

    def _by_fragment(self, connections: Connections) -> Iterator[str]:
        space = self._space
        kinds = (space.unfragmented, space.first_fragments, space.later_fragments)
        whole, first, later = (space.fragment.forget(connections & kind) for kind in kinds)
        yield from self._by_protocol(whole)
        has_its_first = bool(whole) and first == whole
        has_its_later = later == space.server_port.forget(space.client_port.forget(whole))
        if has_its_first and has_its_later:
            yield "their fragments"
            return
        if has_its_first:
            yield "their first fragments"
        else:
            yield from (f"first fragments of {word}" for word in self._by_protocol(first))
        yield from (f"later fragments of {word}" for word in self._by_protocol(later))

    def _by_protocol(self, connections: Connections) -> list[str]:
        """Words for the protocols and ports of a set that no longer mentions the kind of fragment."""
        space = self._space
        if not (space.valid & space.unfragmented) - connections:
            return [ALL]
        words = self._icmp_words(space.protocol.given(connections, ICMP))
        for protocol in (TCP, UDP):
            words += self._port_words(protocol, connections)
        numbers = {number for values in _ranges(space.protocol, connections) for number in values}
        return words + _other_protocols(numbers, self._port_words(SCTP, connections))

    def _icmp_words(self, headers: Connections) -> list[str]:
        if headers == self._space.everything:
            return ["icmp/any"]
        present, absent = self._icmp_types(headers), self._icmp_types(~headers)
        if 0 < len(absent) < len(present):
            return [f"icmp/any but {' and '.join(absent)}"]
        return [f"icmp/{word}".removesuffix("/8/0") for word in present]

    def _icmp_types(self, headers: Connections) -> list[str]:
        """Such as ["0-2", "3/4"]."""
        words = []
        for types, cofactor in _ranges_with_cofactors(self._space.icmp_type, headers):
            for codes in _ranges(self._space.icmp_code, cofactor):
                words.append(_span(types) if codes == _ICMP_VALUES else f"{_span(types)}/{_span(codes)}")  # noqa: PERF401
        return words

    def _port_words(self, protocol: int, connections: Connections) -> list[str]:
        return self._ports(protocol, self._space.protocol.given(connections, protocol))

    def _port_ranges(self, protocol: int, ports: Connections) -> Iterator[str]:
        space = self._space
        # Space.valid excludes DHCP's ports. Treat them like the next client port, so that they split no range.
        invalid = space.protocol.given(space.fragment.given(~space.valid, 0), protocol)
        ports |= invalid & space.client_port.given(ports, dhcp.CLIENT_PORT + 1)
        name = PROTOCOL_NAMES[protocol]
        for server_ports, cofactor in _ranges_with_cofactors(space.server_port, ports & self._nonzero_ports):
            word = name if server_ports == _PORTS else f"{name}/{_span(server_ports)}"
            client_ports = _ranges(space.client_port, cofactor)
            yield word if client_ports == [_PORTS] else f"{word} from port {' or '.join(map(_span, client_ports))}"


def _other_protocols(numbers: set[int], sctp_words: list[str]) -> list[str]:
    """Words for all but ICMP, TCP and UDP. numbers: the protocols of which a set has anything."""
    portless = set(_PROTOCOLS) - {ICMP, *PROTOCOLS_WITH_PORTS}
    present, absent = sorted(portless & numbers), sorted(portless - numbers)
    if len(present) <= len(absent):
        return [*sctp_words, *(f"protocol {number}" for number in present)]
    exceptions = list(map(str, absent))
    if sctp_words != ["sctp"]:
        return [*sctp_words, f"other protocols but {' and '.join([*exceptions, 'sctp'])}"]
    return [f"other protocols but {' and '.join(exceptions)}" if exceptions else "other protocols"]


def _ranges_with_cofactors(variable: Variable, connections: Connections) -> list[tuple[range, Connections]]:
    """The ranges of a set's top field in ascending order, each with the values of the lower fields that go with it."""
    pairs = [(values, cofactor) for cofactor, ranges in variable.partition(connections).items() for values in ranges]
    return sorted(pairs, key=lambda pair: pair[0].start)


def _ranges(variable: Variable, connections: Connections) -> list[range]:
    return [values for values, _rest in _ranges_with_cofactors(variable, connections)]


def _span(values: range) -> str:
    return str(values[0]) if len(values) == 1 else f"{values[0]}-{values[-1]}"


def _supernet(ranges: Sequence[range]) -> range:
    """The smallest prefix that holds these ascending ranges."""
    first, last = ranges[0][0], ranges[-1][-1]
    size = 1 << (first ^ last).bit_length()
    start = first - first % size
    return range(start, start + size)


def _prefixes(variable: AddressVariable, ranges: Iterable[range]) -> tuple[str, ...]:
    prefixes: list[str] = []
    for values in ranges:
        if values == range(variable.size):
            return (ALL,)
        prefixes += networks_between(variable.text(values[0]), variable.text(values[-1]))
    return tuple(prefixes)
