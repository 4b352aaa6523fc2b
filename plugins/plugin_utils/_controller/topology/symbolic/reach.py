# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The engine's result: the disposition and location of each connection of one sender."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from enum import Enum
from functools import cached_property
from typing import NamedTuple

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


class FanOut:
    """The connections that get from one device to each location beyond it. Space.client is any sender's address at that device."""

    def __init__(self, space: Space, by_location: dict[str, Connections]) -> None:
        self._space = space
        self.by_location = by_location
        self._behind_snat: dict[PickedPort, FanOut] = {}

    @cached_property
    def united(self) -> Connections:
        return self._space.union(self.by_location.values())

    @cached_property
    def clients(self) -> Connections:
        return self._space.union(map(self._space.clients_of, self.by_location.values()))

    @cached_property
    def labelled(self) -> Connections:
        """Like `united`, with each location as the value of Space.receiver."""
        return self._space.union(part & self._space.receiver.equal_to(location) for location, part in self.by_location.items())

    def behind_snat(self, port: PickedPort) -> FanOut:
        """The same for clients whose port SNAT has replaced. Few rules test a client's port, so this is usually the same object."""
        if port not in self._behind_snat:
            substitute = self._space.client_port.substitute
            by_location = {location: substitute(connections, port.bits) for location, connections in self.by_location.items()}
            self._behind_snat[port] = self if by_location == self.by_location else FanOut(self._space, by_location)
        return self._behind_snat[port]


class Branch(NamedTuple):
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


class Reach:
    """One sender's row of the reachability matrix. Its sets depend on chance, and are not limited to Space.valid."""

    def __init__(self, space: Space, branches: Iterable[Branch]) -> None:
        self._space = space
        self.branches = list(branches)

    def connections(self, disposition: Disposition, among: Connections | None = None) -> Connections:
        """The connections with a disposition, at any location. among: look only at these, which is fast if they are few."""
        return self._space.union(map(self._at_any_location, self._branches(disposition, among)))

    def at(self, disposition: Disposition, location: str) -> Connections:
        """The connections with a disposition at one location, such as all that one port answers or one rule drops."""
        found = self._space.nothing
        for branch in self._branches(disposition):
            if branch.location == location:
                found |= self._at_any_location(branch)
            elif not branch.location and branch.fan_out and location in branch.fan_out.by_location:
                found |= self._through_fan_out(branch, branch.fan_out.by_location[location])
        return found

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
        narrowed = (branch._replace(connections=branch.connections & among) for branch in branches)
        return [branch for branch in narrowed if branch.connections]

    def _at_any_location(self, branch: Branch) -> Connections:
        return self._through_fan_out(branch, branch.fan_out.united) if branch.fan_out else branch.connections

    def _labelled(self, branch: Branch) -> Connections:
        if branch.fan_out:
            return self._through_fan_out(branch, branch.fan_out.labelled)
        return branch.connections & self._space.receiver.equal_to(branch.location)

    def _through_fan_out(self, branch: Branch, of_any_client: Connections) -> Connections:
        return branch.connections & of_client(self._space, branch.seen_as, of_any_client)


def of_client(space: Space, client: str | None, of_any_client: Connections) -> Connections:
    """The part of a fan-out's set that holds for one client address; all of it for None."""
    return space.client.given(of_any_client, client) if client else of_any_client
