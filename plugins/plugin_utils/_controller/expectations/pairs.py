# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the pairs of source and destination that break an expectation, and no pair that meets it."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ..grouping import group_by
from ..texts import sentence
from ..texts.plain import natural_order
from ..topology.explain import names
from ..topology.running_vms import RunningVm
from ..topology.symbolic import OUTSIDE, Connections
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from .connections import ANYBODY, EXTERNAL_HOSTS, Demand, name_of

_MAX_CLAUSES = 3


class BrokenPairs:
    """The pairs of one broken expectation. Destinations stay sets until they are named, because a cloud can have millions of pairs."""

    def __init__(self, cloud: SymbolicCloud, breaches: Iterable[Demand]) -> None:
        self._topology = cloud.topology
        self._space = space = cloud.space
        by_source = group_by(breaches, lambda breach: breach.sender.port_id if isinstance(breach.sender, RunningVm) else OUTSIDE)
        self._source_names = {source: name_of(of_source[0].sender) for source, of_source in by_source.items()}
        self._destinations = {
            source: self._destinations_in(space.union(breach.connections for breach in of_source))
            for source, of_source in by_source.items()
        }

    def text(self) -> str:
        """Describe the pairs in a clause, or return "" if there is only one."""
        total = sum(map(self._size, self._destinations.values()))
        if total == 1:
            return ""
        shown = list(self._alike().items())[:_MAX_CLAUSES]
        clauses = ", ".join(self._clause(sources, destinations) for destinations, sources in shown)
        named = sum(self._size(self._destinations[source]) for _destinations, sources in shown for source in sources)
        return sentence(t"{total:pair} break it: {clauses}, and {total - named:other pair}", t"{total:pair} break it: {clauses}")

    def vm_names(self) -> list[str]:
        """Return the names of the VMs at either end of a pair."""
        receivers = self._receivers(self._space.union(set(self._destinations.values())))
        ports = {*self._source_names, *receivers} - {OUTSIDE, ANYBODY}
        return natural_order({names.port(self._topology, port).name for port in ports})

    def _destinations_in(self, connections: Connections) -> Connections:
        """Reduce a set to its receivers. Only where anybody may receive does the address tell the destinations apart."""
        space = self._space
        ends = space.destinations_of(connections)
        by_address = ends & space.receiver.equal_to(ANYBODY)
        return space.server.forget(ends - by_address) | by_address

    def _alike(self) -> dict[Connections, list[str]]:
        """Group the sources by their destinations. A VM is never its own, so it can be added to them if it then shares them with others."""
        receiver = self._space.receiver
        with_itself = {
            source: destinations if source == OUTSIDE else destinations | receiver.equal_to(source)
            for source, destinations in self._destinations.items()
        }
        counts = Counter(key for source, own in self._destinations.items() for key in dict.fromkeys((own, with_itself[source])))
        alike = defaultdict(list)
        for source, own in self._destinations.items():
            alike[with_itself[source] if counts[with_itself[source]] > 1 else own].append(source)
        return alike

    def _clause(self, sources: Sequence[str], destinations: Connections) -> str:
        senders = natural_order(self._source_names[source] for source in sources)
        if len(sources) == 1:
            destinations = self._destinations[sources[0]]
        receivers = natural_order(self._names(destinations))
        if len(senders) > 1 and senders == receivers:
            return f"among {names.listing(senders)}"
        return f"from {names.listing(senders)} to {names.listing(receivers)}"

    def _names(self, destinations: Connections) -> Iterator[str]:
        for receiver in self._receivers(destinations):
            if receiver == ANYBODY:
                yield from self._addresses(destinations)
            else:
                yield EXTERNAL_HOSTS if receiver == OUTSIDE else names.port(self._topology, receiver).name

    def _size(self, destinations: Connections) -> int:
        receiver = self._space.receiver
        ports = self._space.server.forget(destinations - receiver.equal_to(ANYBODY))
        return round(ports.fraction * receiver.size) + len(self._addresses(destinations))

    def _receivers(self, destinations: Connections) -> list[str]:
        receiver = self._space.receiver
        ranges = receiver.partition(self._space.server.forget(destinations)).values()
        return [receiver.names[number] for of_part in ranges for numbers in of_part for number in numbers]

    def _addresses(self, destinations: Connections) -> list[str]:
        server = self._space.server
        ranges = server.partition(self._space.receiver.given(destinations, ANYBODY)).values()
        return [server.text(number) for of_part in ranges for numbers in of_part for number in numbers]
