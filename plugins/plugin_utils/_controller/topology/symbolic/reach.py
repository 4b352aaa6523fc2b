# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of the symbolic engine: how and where each connection of one sender ends."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from enum import Enum
from functools import cached_property, reduce
from itertools import chain
from operator import and_

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import ipv4, prefix
from .expressions import PickedPort
from .sets import Connections
from .space import Space

OUTSIDE = "outside"  # the receiver of traffic that leaves by an uplink, or goes to a router on a physical network


class Disposition(Enum):
    """The outcome of a round trip. A connection without a disposition is lost.

    Not to be confused with simulation.Disposition, which describes a single packet.
    """

    ARRIVED = "arrived"  # the request is delivered. Location: the UUID of the receiving port or pinged router, or OUTSIDE
    ANSWERED = "answered"  # the request has ARRIVED and its reply comes back; never applies to Space.one_way
    FILTERED = "filtered"  # a rule other than Neutron's built-in drops stops the request or reply. Location: the rule's UUID
    UNKNOWN = "unknown"  # cannot be simulated. Location: the reason, as a clause


class LazyIntersection(Struct, frozen=True):
    """The intersection of two sets, stored as its two operands.

    Attributes:
        servers: A set that does not depend on the client's address.
        constraints: The remaining constraints, which are often the same for many servers.
    """

    servers: Connections
    constraints: Connections


class ClientUnion:
    """A lazily built union of many sets, from which each sender needs only the part for its own address.

    The full union would distinguish every client that any rule names, so it is built for one /8 block of clients at a time.
    """

    def __init__(self, space: Space, parts: Sequence[LazyIntersection]) -> None:
        self._space = space
        self._parts = parts
        self._by_block: dict[int, Connections] = {}

    def for_client(self, client: str | None) -> Connections:
        """Return the part of the union that applies to one client address, or the full union if `client` is None.

        The full union can be huge, so it is built and cached only for the client's /8 block, and then narrowed to the address.
        """
        if client is None:
            return self._for_all_clients
        space = self._space
        number = ipv4(client)
        if number is None:  # a NAT rule may name an IPv6 address
            return space.nothing
        block = prefix(number, len(space.client_block.levels))
        if block not in self._by_block:
            self._by_block[block] = self._unite(lambda constraints: space.client_block.given(constraints, block))
        return space.client.given(self._by_block[block], client)

    @cached_property
    def _for_all_clients(self) -> Connections:
        """The union of all parts, without restricting it to any client address."""
        return self._unite(lambda constraints: constraints)

    def _unite(self, narrow: Callable[[Connections], Connections]) -> Connections:
        """Build the union, after applying `narrow` to the client-dependent operand of each part."""
        return self._space.union(part.servers & narrow(part.constraints) for part in self._parts)


class FanOut:
    """The connections that get from one device to each location beyond it, computed once for all senders.

    In these sets, Space.client is the sender's address as that device sees it.

    Attributes:
        parts: The connections, by location (see Disposition).
        at_any_location: Their union over all locations.
    """

    def __init__(self, space: Space, parts: Mapping[str, Sequence[LazyIntersection]]) -> None:
        """Store the connections that end beyond a device. `parts` groups them by location: a receiver, a dropping rule or a reason."""
        self._space = space
        self.parts = parts
        self._all_parts = list(chain.from_iterable(parts.values()))
        self.at_any_location = ClientUnion(space, self._all_parts)
        self._behind_snat: dict[PickedPort, FanOut] = {}

    @cached_property
    def by_location(self) -> dict[str, Connections]:
        """The connections that end at each location, for all clients."""
        return {location: ClientUnion(self._space, parts).for_client(None) for location, parts in self.parts.items()}

    @cached_property
    def clients(self) -> Connections:
        """The set of client addresses that occur in any part."""
        return self._space.union(map(self._space.clients_of, {part.constraints for part in self._all_parts}))

    @cached_property
    def labelled(self) -> ClientUnion:
        """The union over all locations, with each connection's location stored in Space.receiver."""
        label = self._space.receiver.equal_to
        labelled_parts: list[LazyIntersection] = []
        for location, parts in self.parts.items():
            labelled_parts += [LazyIntersection(part.servers & label(location), part.constraints) for part in parts]
        return ClientUnion(self._space, labelled_parts)

    def behind_snat(self, port: PickedPort) -> FanOut:
        """Return these shared results as they apply to clients whose source port SNAT has replaced with `port`.

        Few rules test a client's port, so the result is usually this same object.
        """
        if port not in self._behind_snat:
            translate = port.as_client_port
            translated = {}
            for location, parts in self.parts.items():
                translated[location] = [LazyIntersection(part.servers, translate(part.constraints)) for part in parts]
            self._behind_snat[port] = self if translated == self.parts else FanOut(self._space, translated)
        return self._behind_snat[port]


class Branch(Struct, frozen=True):
    """Connections of one sender that have the same disposition, either at one location or beyond one fan-out.

    Attributes:
        location: Where the connections end. Empty if the fan-out supplies the locations.
        fan_out: If set, only connections that are also in the fan-out count. That intersection may be large, so SenderReachability computes
            it on demand.
        source_after_nat: The sender's address at the fan-out, after any NAT. None if it is still the variable Space.client.
    """

    connections: Connections
    disposition: Disposition
    location: str
    fan_out: FanOut | None = None
    source_after_nat: str | None = None

    def only(self, connections: Connections) -> Branch:
        """Return a copy of the branch, restricted to `connections`."""
        return replace(self, connections=self.connections & connections)


class SenderReachability:
    """One sender's row of the reachability matrix.

    Its sets still depend on which uplink, route and so on gets picked (see Space.possibly), and are not limited to Space.valid.
    """

    def __init__(self, space: Space, branches: Iterable[Branch]) -> None:
        self._space = space
        self.branches = list(branches)

    def connections(self, disposition: Disposition, among: Connections | None = None) -> Connections:
        """Return the connections that have a disposition, at any location.

        Args:
            among: Consider only these connections, which is fast if they are few.
        """
        return self._space.union(map(self._at_any_location, self._branches(disposition, among)))

    def at(self, disposition: Disposition, location: str) -> Connections:
        """Return the connections that have a disposition at one location, such as all that one port answers or one rule drops."""
        return self._space.union(reduce(and_, factors) for factors in self._terms(disposition, location))

    def lacking(self, disposition: Disposition, wanted: Connections, location: str | None = None) -> Connections:
        """Return the connections in `wanted` that do not have the disposition at `location`, or anywhere if that is None.

        If the result is empty, hardly any intermediate set is built.
        """
        if not wanted:
            return wanted
        for factors in self._terms(disposition, location):
            wanted = _without_intersection(wanted, factors)
            if not wanted:
                break
        return wanted

    def _terms(self, disposition: Disposition, location: str | None) -> Iterator[tuple[Connections, ...]]:
        """Yield the connections that have a disposition at `location` (None: anywhere), as tuples of sets to be intersected.

        The full result is the union of these intersections. They may be large, so the caller decides whether to compute them.

        A branch with a `fan_out` was followed only as far as a device. The fan-out holds the results beyond that device for all senders,
        and supplies the locations if the branch has none.
        """
        for branch in self._branches(disposition):
            fan_out = branch.fan_out
            if location in (None, branch.location):
                yield (
                    (branch.connections, fan_out.at_any_location.for_client(branch.source_after_nat)) if fan_out else (branch.connections,)
                )
            elif fan_out and not branch.location:
                for part in fan_out.parts.get(str(location), ()):
                    yield branch.connections, part.servers, evaluate_for_client(self._space, branch.source_after_nat, part.constraints)

    def by_location(self, disposition: Disposition, among: Connections | None = None) -> dict[str, Connections]:
        """Return the connections that have a disposition, grouped by receiver, dropping rule or reason.

        Args:
            among: Consider only these connections. The call is slow if they reach a large fan-out.
        """
        by_location: dict[str, Connections] = defaultdict(lambda: self._space.nothing)
        for branch in self._branches(disposition, among):
            if branch.fan_out and not branch.location:
                for location, for_all_clients in branch.fan_out.by_location.items():
                    by_location[location] |= self._through_fan_out(branch, for_all_clients)
            else:
                by_location[branch.location] |= self._at_any_location(branch)
        return {location: connections for location, connections in by_location.items() if connections}

    def labelled(self, disposition: Disposition, among: Connections | None = None) -> Connections:
        """Return the result of by_location() as one set, with the location in Space.receiver. Use only for ARRIVED and ANSWERED."""
        return self._space.union(map(self._labelled, self._branches(disposition, among)))

    def _branches(self, disposition: Disposition, among: Connections | None = None) -> list[Branch]:
        """Return the branches with this disposition, restricted to the connections in `among` if it is given."""
        branches = [branch for branch in self.branches if branch.disposition is disposition]
        if among is None:
            return branches
        narrowed = (branch.only(among) for branch in branches)
        return [branch for branch in narrowed if branch.connections]

    def _at_any_location(self, branch: Branch) -> Connections:
        """Return the connections of one result (`branch`), wherever they end.

        If they were followed only as far as a device, keep those that are also in the shared results beyond that device (`fan_out`).
        """
        return (
            branch.connections & branch.fan_out.at_any_location.for_client(branch.source_after_nat)
            if branch.fan_out
            else branch.connections
        )

    def _labelled(self, branch: Branch) -> Connections:
        """Return a branch's connections, with the location at which each one ends stored in Space.receiver."""
        if branch.fan_out:
            return branch.connections & branch.fan_out.labelled.for_client(branch.source_after_nat)
        return branch.connections & self._space.receiver.equal_to(branch.location)

    def _through_fan_out(self, branch: Branch, for_all_clients: Connections) -> Connections:
        """Intersect a branch's connections with a result that covers all clients, evaluated for the sender's address after NAT."""
        return branch.connections & evaluate_for_client(self._space, branch.source_after_nat, for_all_clients)


def _without_intersection(wanted: Connections, factors: Sequence[Connections]) -> Connections:
    """Subtract the intersection of `factors` from `wanted`, without building that possibly large intersection.

    By De Morgan's law, W - (A & B) equals (W - A) | (W - B).
    """
    remainder = wanted - factors[0]
    for factor in factors[1:]:
        if remainder != wanted:  # otherwise the remainder cannot grow any more
            remainder |= wanted - factor
    return remainder


def evaluate_for_client(space: Space, client: str | None, for_all_clients: Connections) -> Connections:
    """Evaluate a set that covers all clients for one client address. If `client` is None, return the set unchanged."""
    return space.client.given(for_all_clients, client) if client else for_all_clients
