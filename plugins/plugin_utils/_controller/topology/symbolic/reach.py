# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The engine's result: the disposition and location of each connection of one sender."""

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

OUTSIDE = "outside"  # the receiver of what leaves by an uplink, or for a router on a physical network


class Disposition(Enum):
    """How a round trip ends; simulation.Disposition is about a single packet. A connection that has none is lost."""

    ARRIVED = "arrived"  # the request. Its location is the receiver: the UUID of a port or of a pinged router, or OUTSIDE
    ANSWERED = "answered"  # it has ARRIVED, and the reply comes back too; never for Space.one_way
    FILTERED = "filtered"  # request or reply, by a rule that is not one of Neutron's fixed drops. Its location is the rule's UUID
    UNKNOWN = "unknown"  # the reason, as a clause, stands in for the location


class LazyIntersection(Struct, frozen=True):
    """The intersection of two sets, kept apart. `servers` does not mention the client; `rest` is often the same for many servers."""

    servers: Connections
    rest: Connections


class ClientUnion:
    """A union of many sets, of which each sender needs its own share.

    The whole union would tell apart every client that any rule names. So it is built for one block of clients at a time.
    """

    def __init__(self, space: Space, parts: Sequence[LazyIntersection]) -> None:
        self._space = space
        self._parts = parts
        self._by_block: dict[int, Connections] = {}

    def of(self, client: str | None) -> Connections:
        """What holds for one client address; all of it for None."""
        if client is None:
            return self._whole
        space, number = self._space, ipv4(client)
        if number is None:  # a NAT rule may name an IPv6 address
            return space.nothing
        block = prefix(number, len(space.client_block.levels))
        if block not in self._by_block:
            self._by_block[block] = self._unite(lambda rest: space.client_block.given(rest, block))
        return space.client.given(self._by_block[block], client)

    @cached_property
    def _whole(self) -> Connections:
        return self._unite(lambda rest: rest)

    def _unite(self, narrow: Callable[[Connections], Connections]) -> Connections:
        return self._space.union(part.servers & narrow(part.rest) for part in self._parts)


class FanOut:
    """The connections that get from one device to each location beyond it. Space.client is any sender's address at that device."""

    def __init__(self, space: Space, parts: Mapping[str, Sequence[LazyIntersection]]) -> None:
        """parts: by location."""
        self._space = space
        self.parts = parts
        self._all_parts = list(chain.from_iterable(parts.values()))
        self.united = ClientUnion(space, self._all_parts)
        self._behind_snat: dict[PickedPort, FanOut] = {}

    @cached_property
    def by_location(self) -> dict[str, Connections]:
        return {location: ClientUnion(self._space, parts).of(None) for location, parts in self.parts.items()}

    @cached_property
    def clients(self) -> Connections:
        return self._space.union(map(self._space.clients_of, {part.rest for part in self._all_parts}))

    @cached_property
    def labelled(self) -> ClientUnion:
        """Like `united`, with each location as the value of Space.receiver."""
        label = self._space.receiver.equal_to
        parts = [LazyIntersection(part.servers & label(location), part.rest) for location, parts in self.parts.items() for part in parts]
        return ClientUnion(self._space, parts)

    def behind_snat(self, port: PickedPort) -> FanOut:
        """The same for clients whose port SNAT has replaced. Few rules test a client's port, so this is usually the same object."""
        if port not in self._behind_snat:
            translate = port.as_client_port
            parts = {
                location: [LazyIntersection(part.servers, translate(part.rest)) for part in parts] for location, parts in self.parts.items()
            }
            self._behind_snat[port] = self if parts == self.parts else FanOut(self._space, parts)
        return self._behind_snat[port]


class Branch(Struct, frozen=True):
    """Connections of one sender that have the same disposition, at one location or beyond one fan-out.

    location  empty if the locations are those of the fan-out
    fan_out   only the connections that are in it too count. The intersection may be large, so Reach computes it on demand
    seen_as   the sender's address at the fan-out, after any NAT; None if it is still Space.client
    """

    connections: Connections
    disposition: Disposition
    location: str
    fan_out: FanOut | None = None
    seen_as: str | None = None

    def only(self, connections: Connections) -> Branch:
        return replace(self, connections=self.connections & connections)


class SenderReachability:
    """One sender's row of the reachability matrix. Its sets depend on chance, and are not limited to Space.valid."""

    def __init__(self, space: Space, branches: Iterable[Branch]) -> None:
        self._space = space
        self.branches = list(branches)

    def connections(self, disposition: Disposition, among: Connections | None = None) -> Connections:
        """The connections with a disposition, at any location. among: look only at these, which is fast if they are few."""
        return self._space.union(map(self._at_any_location, self._branches(disposition, among)))

    def at(self, disposition: Disposition, location: str) -> Connections:
        """The connections with a disposition at one location, such as all that one port answers or one rule drops."""
        return self._space.union(reduce(and_, factors) for factors in self._terms(disposition, location))

    def lacking(self, disposition: Disposition, wanted: Connections, location: str | None = None) -> Connections:
        """The part of `wanted` without that disposition, at one location or at any. If that is empty, hardly any set is built."""
        for factors in self._terms(disposition, location) if wanted else ():
            wanted = _without_intersection(wanted, factors)
            if not wanted:
                break
        return wanted

    def _terms(self, disposition: Disposition, location: str | None) -> Iterator[tuple[Connections, ...]]:
        """Sets whose intersections add up to the connections with a disposition."""
        for branch in self._branches(disposition):
            fan_out = branch.fan_out
            if location in (None, branch.location):
                yield (branch.connections, fan_out.united.of(branch.seen_as)) if fan_out else (branch.connections,)
            elif fan_out and not branch.location:
                for part in fan_out.parts.get(str(location), ()):
                    yield branch.connections, part.servers, of_client(self._space, branch.seen_as, part.rest)

    def by_location(self, disposition: Disposition, among: Connections | None = None) -> dict[str, Connections]:
        """The connections with a disposition, by receiver, dropping rule or reason. Slow if `among` leads to a large fan-out."""
        found: dict[str, Connections] = defaultdict(lambda: self._space.nothing)
        for branch in self._branches(disposition, among):
            if branch.fan_out and not branch.location:
                for location, of_any_client in branch.fan_out.by_location.items():
                    found[location] |= self._through_fan_out(branch, of_any_client)
            else:
                found[branch.location] |= self._at_any_location(branch)
        return {location: connections for location, connections in found.items() if connections}

    def labelled(self, disposition: Disposition, among: Connections | None = None) -> Connections:
        """Like by_location(), but as one set in which Space.receiver holds the location. Only for ARRIVED and ANSWERED."""
        return self._space.union(map(self._labelled, self._branches(disposition, among)))

    def _branches(self, disposition: Disposition, among: Connections | None = None) -> list[Branch]:
        branches = [branch for branch in self.branches if branch.disposition is disposition]
        if among is None:
            return branches
        narrowed = (branch.only(among) for branch in branches)
        return [branch for branch in narrowed if branch.connections]

    def _at_any_location(self, branch: Branch) -> Connections:
        return branch.connections & branch.fan_out.united.of(branch.seen_as) if branch.fan_out else branch.connections

    def _labelled(self, branch: Branch) -> Connections:
        if branch.fan_out:
            return branch.connections & branch.fan_out.labelled.of(branch.seen_as)
        return branch.connections & self._space.receiver.equal_to(branch.location)

    def _through_fan_out(self, branch: Branch, of_any_client: Connections) -> Connections:
        return branch.connections & of_client(self._space, branch.seen_as, of_any_client)


def _without_intersection(wanted: Connections, factors: Sequence[Connections]) -> Connections:
    left = wanted - factors[0]
    for factor in factors[1:]:
        if left != wanted:
            left |= wanted - factor
    return left


def of_client(space: Space, client: str | None, of_any_client: Connections) -> Connections:
    """The part of a fan-out's set that holds for one client address; all of it for None."""
    return space.client.given(of_any_client, client) if client else of_any_client
