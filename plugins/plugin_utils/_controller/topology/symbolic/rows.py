# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the engine returns: the fate of all connections of one sender."""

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


class Fate(Enum):
    """What becomes of a connection. One that has none of these fates is lost."""

    ARRIVED = "arrived"  # the request. Its end is the UUID of a port, or of a router that answers a ping, or OUTSIDE
    ANSWERED = "answered"  # the reply comes back too; never said of Space.one_way
    FILTERED = "filtered"  # request or reply, by a rule that is not one of Neutron's fixed drops. Its end is the rule's UUID
    UNKNOWN = "unknown"  # its end is the reason, as a clause


class Shared:
    """Connections of any client from one place onwards. `client` is the address that they have at that place."""

    def __init__(self, space: Space, by_end: dict[str, Connections]) -> None:
        self._space = space
        self.by_end = by_end
        self._behind_snat: dict[PickedPort, Shared] = {}

    @cached_property
    def united(self) -> Connections:
        return self._space.union(self.by_end.values())

    @cached_property
    def clients(self) -> Connections:
        return self._space.union(map(self._space.clients_of, self.by_end.values()))

    @cached_property
    def labelled(self) -> Connections:
        """With each end as the value of Space.receiver."""
        return self._space.union(connections & self._space.receiver.equal_to(end) for end, connections in self.by_end.items())

    def behind_snat(self, port: PickedPort) -> Shared:
        """The same for clients whose port SNAT has replaced. Few rules test a client's port, so this is usually the same object."""
        if port not in self._behind_snat:
            by_end = {end: self._space.client_port.substitute(connections, port.bits) for end, connections in self.by_end.items()}
            self._behind_snat[port] = self if by_end == self.by_end else Shared(self._space, by_end)
        return self._behind_snat[port]


class Term(NamedTuple):
    """Connections with one fate. With `shared`, only those that are in it too: the product is left open, because it may be large.

    end     empty if `shared` tells the ends
    client  the sender's address at the shared place; None if it is still Space.client
    """

    fate: Fate
    connections: Connections
    end: str
    shared: Shared | None = None
    client: str | None = None


class Row:
    """All connections of one sender. The sets include chance, and what is not in Space.valid."""

    def __init__(self, space: Space, terms: Iterable[Term]) -> None:
        self._space = space
        self.terms = list(terms)

    def connections(self, fate: Fate, among: Connections | None = None) -> Connections:
        """Whatever their end. Fast if `among` is small."""
        return self._space.union(map(self._whole, self._terms(fate, among)))

    def to(self, fate: Fate, end: str) -> Connections:
        """Those with one end."""
        found = self._space.nothing
        for term in self._terms(fate):
            if term.end == end:
                found |= self._whole(term)
            elif not term.end and term.shared and end in term.shared.by_end:
                found |= self._product(term, term.shared.by_end[end])
        return found

    def by_end(self, fate: Fate, among: Connections | None = None) -> dict[str, Connections]:
        """This visits every end of each shared place that `among` leads to."""
        found: dict[str, Connections] = defaultdict(lambda: self._space.nothing)
        for term in self._terms(fate, among):
            if term.end or term.shared is None:
                found[term.end] |= self._whole(term)
                continue
            for end, connections in term.shared.by_end.items():
                found[end] |= self._product(term, connections)
        return {end: connections for end, connections in found.items() if connections}

    def labelled(self, fate: Fate, among: Connections | None = None) -> Connections:
        """ARRIVED or ANSWERED, with each end as the value of Space.receiver."""
        return self._space.union(map(self._labelled, self._terms(fate, among)))

    def _terms(self, fate: Fate, among: Connections | None = None) -> list[Term]:
        terms = [term for term in self.terms if term.fate is fate]
        if among is None:
            return terms
        narrowed = (term._replace(connections=term.connections & among) for term in terms)
        return [term for term in narrowed if term.connections]

    def _whole(self, term: Term) -> Connections:
        return self._product(term, term.shared.united) if term.shared else term.connections

    def _labelled(self, term: Term) -> Connections:
        if term.shared:
            return self._product(term, term.shared.labelled)
        return term.connections & self._space.receiver.equal_to(term.end)

    def _product(self, term: Term, shared: Connections) -> Connections:
        return term.connections & share_of(self._space, term.client, shared)


def share_of(space: Space, client: str | None, connections: Connections) -> Connections:
    """One client's part of a shared set; all of it for None."""
    return space.client.given(connections, client) if client else connections
