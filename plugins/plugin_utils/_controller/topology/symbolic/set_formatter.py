# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format sets of connections as short text, such as "tcp/22 from 10.0.0.0/24". The text is exact within Space.valid."""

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
_UNFRAGMENTED = 0  # a value of Space.fragment


class Addresses(Struct, frozen=True, order=True):
    """The addresses in `prefixes` that are not in `excepted`. A prefix is in CIDR notation, or one address, or "all"."""

    prefixes: tuple[str, ...]
    excepted: tuple[str, ...] = ()

    def __str__(self) -> str:
        included = ", ".join(self.prefixes)
        return f"{included} but {', '.join(self.excepted)}" if self.excepted else included


EVERY_ADDRESS = Addresses((ALL,))


class Block(Struct, frozen=True):
    """All connections from any of these clients to any of these servers, for any of these services."""

    clients: Addresses
    servers: Addresses
    services: tuple[str, ...]

    def __str__(self) -> str:
        source = "" if self.clients == EVERY_ADDRESS else f" from {self.clients}"
        destination = "" if self.servers == EVERY_ADDRESS else f" to {self.servers}"
        return ", ".join(self.services) + source + destination


class SetFormatter:
    """A formatter for the sets of one Space. It caches its results, because a cloud has few distinct sets of services.

    A set must not depend on Space.receiver. The text covers every connection that is in the set on at least one possible path.
    """

    def __init__(self, space: Space) -> None:
        self._space = space
        self._labels_by_set: dict[Connections, tuple[str, ...]] = {}
        self._cached_shortest_addresses = cache(self._shortest_addresses)
        self._cached_port_ranges = cache(lambda protocol, ports: list(self._port_ranges(protocol, ports)))
        self._nonzero_ports = space.server_port.within(_PORTS) & space.client_port.within(_PORTS)

    def blocks(self, packets: Connections, all_clients: Connections | None = None, all_servers: Connections | None = None) -> list[Block]:
        """Split a set into disjoint blocks such as "tcp/22 from 10.0.0.0/24 to 10.0.1.5", by ascending address.

        Clients that reach the same servers and services form a group. Within a group, servers with the same services form one block.

        Args:
            all_clients: The client addresses that "all" means. This only shortens the text, and does not narrow the set.
            all_servers: The same for server addresses.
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
        """Express address ranges as a list of prefixes, or as one prefix with exceptions if that is shorter.

        Args:
            ranges: Ascending ranges of numeric addresses, as in one value of variable.partition().
            among: The addresses that matter to the reader, such as those outside the cloud. No others are listed as exceptions.
        """
        return self._cached_shortest_addresses(variable, tuple(ranges), among or self._space.everything)

    def _shortest_addresses(self, variable: AddressVariable, ranges: Sequence[range], among: Connections) -> Addresses:
        """Express address ranges as prefixes or, if shorter, as their supernet except the gaps that lie within `among`."""
        prefixes = _prefixes(variable, ranges)
        if len(prefixes) <= 1:
            return Addresses(prefixes)
        supernet = _supernet(ranges)
        missing = (variable.within(supernet) & among) - self._space.union(map(variable.within, ranges))
        excepted = _prefixes(variable, _ranges(variable, missing))
        if len(excepted) + 1 < len(prefixes):
            return Addresses(_prefixes(variable, [supernet]), excepted)
        return Addresses(prefixes)

    # Services

    def services(self, connections: Connections) -> tuple[str, ...]:
        """Return labels for the protocols and ports in a set.

        For example, ("icmp", "icmp/3/4", "tcp/22", "udp from port 53", "protocol 47", "their first fragments"), or ("all",). "icmp" means
        pings, and "icmp/any" all ICMP types. A label that does not mention fragments refers to unfragmented packets.

        Raises:
            ValueError: The set depends on an address.
        """
        if connections not in self._labels_by_set:
            self._labels_by_set[connections] = tuple(self._service_labels(self._space.possibly(connections) & self._space.valid))
        return self._labels_by_set[connections]

    def plain_services(self, services: Connections) -> tuple[str, ...]:
        """Return shorter, less exact labels than services() does.

        Fragments are mentioned only if the set has no unfragmented packet, and ICMP types only if it has no pings.
        """
        unfragmented = services & self._space.unfragmented
        first = services & self._space.first_fragments
        if not unfragmented and first and services & self._space.later_fragments:
            # With both kinds of fragment, "first fragments of tcp/22" is shortened to "fragments of tcp/22".
            return tuple(label.removeprefix("first ") for label in self.services(first))
        if not unfragmented:
            return self.services(services)
        if unfragmented & self._space.pings:
            unfragmented |= self._space.icmp & self._space.unfragmented
        return tuple(label.removesuffix("/any") for label in self.services(unfragmented))

    def _service_labels(self, connections: Connections) -> Iterator[str]:
        """Yield labels for a set's unfragmented packets, then for its first fragments, then for its later fragments.

        Fragments of the same services as the unfragmented packets are shortened to "their fragments". Later fragments carry no ports, so
        they are compared by protocol alone.
        """
        space = self._space
        kinds = (space.unfragmented, space.first_fragments, space.later_fragments)
        unfragmented, first, later = (space.fragment.forget(connections & kind) for kind in kinds)
        yield from self._protocol_labels(unfragmented)
        first_match_unfragmented = bool(unfragmented) and first == unfragmented
        later_match_unfragmented = later == space.server_port.forget(space.client_port.forget(unfragmented))
        if first_match_unfragmented and later_match_unfragmented:
            yield "their fragments"
            return
        if first_match_unfragmented:
            yield "their first fragments"
        else:
            yield from (f"first fragments of {label}" for label in self._protocol_labels(first))
        yield from (f"later fragments of {label}" for label in self._protocol_labels(later))

    def _protocol_labels(self, connections: Connections) -> list[str]:
        """Return labels such as ["icmp", "tcp/22"], or ["all"], for a set that does not depend on fragmentation."""
        space = self._space
        missing = (space.valid & space.unfragmented) - connections
        if not missing:
            return [ALL]
        labels = self._icmp_labels(space.protocol.given(connections, ICMP))
        for protocol in (TCP, UDP):
            labels += self._port_labels(protocol, connections)
        numbers = {number for values in _ranges(space.protocol, connections) for number in values}
        return labels + _other_protocols(numbers, self._port_labels(SCTP, connections))

    def _icmp_labels(self, headers: Connections) -> list[str]:
        """Return labels for a set of ICMP types and codes, such as ["icmp/3/4"], or ["icmp/any but 5"] if that is shorter.

        An echo request (type 8, code 0) is written as plain "icmp".
        """
        if headers == self._space.everything:
            return ["icmp/any"]
        present = self._icmp_types(headers)
        absent = self._icmp_types(~headers)
        if 0 < len(absent) < len(present):
            return [f"icmp/any but {' and '.join(absent)}"]
        return [f"icmp/{label}".removesuffix("/8/0") for label in present]

    def _icmp_types(self, headers: Connections) -> list[str]:
        """List the ICMP types in a set as TYPE or TYPE/CODE ranges, such as ["0-2", "3/4"]."""
        labels = []
        for types, code_set in _ranges_with_other_fields(self._space.icmp_type, headers):
            for codes in _ranges(self._space.icmp_code, code_set):
                labels.append(_format_range(types) if codes == _ICMP_VALUES else f"{_format_range(types)}/{_format_range(codes)}")  # noqa: PERF401
        return labels

    def _port_labels(self, protocol: int, connections: Connections) -> list[str]:
        """Return labels for one protocol's ports in a set, such as ["tcp/22", "tcp/80-90"]."""
        return self._cached_port_ranges(protocol, self._space.protocol.given(connections, protocol))

    def _port_ranges(self, protocol: int, ports: Connections) -> Iterator[str]:
        """Yield a label for each range of destination ports in `ports`, such as "tcp/22" or "udp from port 53"."""
        space = self._space
        # Space.valid excludes DHCP's ports. Treat them like the next client port, so that they split no range.
        invalid = space.protocol.given(space.fragment.given(~space.valid, _UNFRAGMENTED), protocol)
        ports |= invalid & space.client_port.given(ports, dhcp.CLIENT_PORT + 1)
        name = PROTOCOL_NAMES[protocol]
        for server_ports, client_port_set in _ranges_with_other_fields(space.server_port, ports & self._nonzero_ports):
            label = name if server_ports == _PORTS else f"{name}/{_format_range(server_ports)}"
            client_ports = _ranges(space.client_port, client_port_set)
            yield label if client_ports == [_PORTS] else f"{label} from port {' or '.join(map(_format_range, client_ports))}"


def _other_protocols(numbers: set[int], sctp_labels: list[str]) -> list[str]:
    """Return labels for the protocols other than ICMP, TCP and UDP, listing the absent ones instead if they are fewer.

    Args:
        numbers: The IP protocol numbers that occur in the set.
        sctp_labels: The labels for the set's SCTP ports; ["sctp"] if it has them all.
    """
    portless = set(_PROTOCOLS) - {ICMP, *PROTOCOLS_WITH_PORTS}
    present = sorted(portless & numbers)
    absent = sorted(portless - numbers)
    if len(present) <= len(absent):
        return [*sctp_labels, *(f"protocol {number}" for number in present)]
    exceptions = list(map(str, absent))
    if sctp_labels != ["sctp"]:
        return [*sctp_labels, f"other protocols but {' and '.join([*exceptions, 'sctp'])}"]
    return [f"other protocols but {' and '.join(exceptions)}" if exceptions else "other protocols"]


def _ranges_with_other_fields(variable: Variable, connections: Connections) -> list[tuple[range, Connections]]:
    """Return the ranges of values that a field has in a set, ascending, each with the set's constraints on the other fields.

    For example, a range of destination ports comes with its source ports. The set must not depend on a field before `variable`.
    """
    pairs = [(values, other_fields) for other_fields, ranges in variable.partition(connections).items() for values in ranges]
    return sorted(pairs, key=lambda pair: pair[0].start)


def _ranges(variable: Variable, connections: Connections) -> list[range]:
    """Return the ranges of values that a field has in a set, in ascending order."""
    return [values for values, _rest in _ranges_with_other_fields(variable, connections)]


def _format_range(values: range) -> str:
    return str(values[0]) if len(values) == 1 else f"{values[0]}-{values[-1]}"


def _supernet(ranges: Sequence[range]) -> range:
    """Return the smallest CIDR block that contains these ascending ranges of numeric addresses."""
    first, last = ranges[0][0], ranges[-1][-1]
    size = 1 << (first ^ last).bit_length()
    start = first - first % size
    return range(start, start + size)


def _prefixes(variable: AddressVariable, ranges: Iterable[range]) -> tuple[str, ...]:
    """Convert ranges of numeric addresses to CIDR prefixes, or to ("all",) for the whole address space."""
    prefixes: list[str] = []
    for values in ranges:
        if values == range(variable.size):
            return (ALL,)
        prefixes += networks_between(variable.text(values[0]), variable.text(values[-1]))
    return tuple(prefixes)
