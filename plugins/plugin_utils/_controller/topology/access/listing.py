# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The matrix, listed by destination.

Where many senders meet many receivers, as on a public network, their pairs would be quadratic. Such a place is listed as a transit:
what each sender gets there, and what each destination takes from there, once each.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..explain import names
from ..guests import Guest
from ..model import Topology
from ..progress import tracked
from ..symbolic import OUTSIDE, Connections, Fate, Row, Shared, Term, header_space
from ..symbolic.wording import EVERY_ADDRESS, Addresses, Wording
from .description import Destination, FromVms, Home, Matrix, Result, ToTransit, Traffic, Transit, Unknown, Vm
from .ends import THE_OUTSIDE, each_address, receiver_kind, receiver_name
from .snapshot import Snapshot

_MOST_PAIRS_PER_END = 16  # a shared place with more is a transit


class _Sending(NamedTuple):
    """One term of a VM's row."""

    vm: str
    term: Term


def matrix(topology: Topology) -> Matrix:
    """All IPv4 connections of the running VMs and of the outside. Raises NotComputed."""
    with header_space(topology) as space:
        return _Listing(Snapshot(topology, space)).matrix()


class _Listing:
    def __init__(self, snapshot: Snapshot) -> None:
        self._snapshot = snapshot
        self._topology = snapshot.topology
        self._space = snapshot.space
        self._wording = Wording(self._space)
        self._guests = _by_unique_name(snapshot.guests.running)
        self._destinations: dict[tuple[str, Addresses], Destination] = {}
        self._unknown: dict[tuple[str, Connections], list[str]] = defaultdict(list)

    def matrix(self) -> Matrix:
        guests = self._guests
        self._list_outside()
        terms = {vm: self._passing_terms(vm, guest) for vm, guest in tracked(guests.items(), "computing the connections of VMs")}
        crowded = _crowded_places(terms)
        self._list_pairs(terms, crowded)
        transits = [self._list_transit(f"t{number}", *place) for number, place in enumerate(crowded.items(), 1)]
        return Matrix(
            vms=[self._vm(name, guest) for name, guest in guests.items()],
            destinations=sorted(self._destinations.values(), key=_open_ones_first),
            transits=transits,
            not_outside=sorted(set(self._snapshot.engine.never_outside)),
            private_networks={router: sorted(networks) for router, networks in self._snapshot.private_networks.items()},
            not_simulated=[self._not_simulated(*unknown, sources) for unknown, sources in self._unknown.items()],
            unaddressed=sorted(names.port(self._topology, port).name for port in self._snapshot.guests.unaddressed),
        )

    def _row(self, name: str, sender: Guest | None) -> Row:
        row = self._snapshot.row(sender)
        for unknown in self._snapshot.unknown(row).items():
            self._unknown[unknown].append(name)
        return row

    def _passing_terms(self, vm: str, guest: Guest) -> list[Term]:
        terms = self._row(vm, guest).terms
        answered = [term for term in terms if term.fate is Fate.ANSWERED]
        one_way = [term._replace(connections=term.connections & self._space.one_way) for term in terms if term.fate is Fate.ARRIVED]
        return [term for term in (*answered, *one_way) if term.connections]

    def _results(self, fate: Fate, connections: Connections, to_any_receiver: Connections) -> Iterator[tuple[Result, Connections]]:
        """Without chance. A connection to a VIP is answered on all paths, although chance picks its receiver."""
        space = self._space
        possible = space.possibly(connections) & space.valid
        if fate is Fate.ARRIVED:
            yield "one_way", possible & space.one_way
            return
        uncertain = space.possibly(possible - connections - to_any_receiver)
        yield "answered", possible - uncertain
        yield "on_some_paths", uncertain

    def _results_by_receiver(self, fate: Fate, by_end: Mapping[str, Connections]) -> Iterator[tuple[str, Result, Connections]]:
        # Only sets that depend on chance can complete each other, and they are few.
        united = self._space.union(connections for connections in by_end.values() if connections != self._space.possibly(connections))
        for receiver, connections in by_end.items():
            self._space.collect_garbage()
            yield from ((receiver, result, part) for result, part in self._results(fate, connections, united) if part)

    # From the outside

    def _list_outside(self) -> None:
        space = self._space
        row = self._row(THE_OUTSIDE, None)
        answered, arrived = _inside(row.by_end(Fate.ANSWERED)), _inside(row.by_end(Fate.ARRIVED))
        found = list(self._results_by_receiver(Fate.ANSWERED, answered))
        for receiver, requests in arrived.items():
            unanswered = space.possibly(requests) - space.possibly(answered.get(receiver, space.nothing))
            found.append((receiver, "without_reply", unanswered & (space.valid - space.one_way)))
        found += self._results_by_receiver(Fate.ARRIVED, arrived)
        for receiver, result, connections in tracked(found, "listing what the outside reaches"):
            for destination, traffic in self._by_client(receiver, result, connections, self._snapshot.outside_for(receiver, space.client)):
                destination["from_outside"].append(traffic)

    # From VMs

    def _list_pairs(self, terms: Mapping[str, list[Term]], crowded: Mapping[Shared, object]) -> None:
        senders: dict[tuple[str, Result, Connections, Connections | None], list[str]] = defaultdict(list)
        for vm, own_terms in tracked(terms.items(), "listing the connections of VMs"):
            row = Row(self._space, (self._only_to_outside(term) if term.shared in crowded else term for term in own_terms))
            outside = self._snapshot.outside_for(self._guests[vm].port_id, self._space.server)
            for fate in (Fate.ANSWERED, Fate.ARRIVED):
                for receiver, result, connections in self._results_by_receiver(fate, row.by_end(fate)):
                    senders[receiver, result, connections, outside if receiver == OUTSIDE else None].append(vm)
        for (receiver, result, connections, among), vms in senders.items():
            found = self._by_destination(receiver, connections) if among is None else self._by_network(connections, among)
            for destination, services in found:
                _add_senders(destination["from_vms"], FromVms(vms=list(vms), result=result, services=services))

    def _only_to_outside(self, term: Term) -> Term:
        """The outside is a single receiver, so it needs no transit."""
        return Term(term.fate, Row(self._space, [term]).to(term.fate, OUTSIDE), OUTSIDE)

    def _list_transit(self, transit: str, place: Shared, sendings: Sequence[_Sending]) -> Transit:
        space = self._space
        fate = sendings[0].term.fate
        clients = space.client.within(frozenset(term.client for _vm, term in sendings))
        found = list(self._results_by_receiver(fate, _inside(place.by_end)))
        for receiver, result, connections in tracked(found, "listing what shared networks reach"):
            for destination, traffic in self._by_client(receiver, result, connections, clients):
                destination["from_transits"].append({"transit": transit, **traffic})
        served = space.union(self._servers_of(connections) for _receiver, _result, connections in found)
        return Transit(id=transit, senders=list(self._to_transit(fate, sendings, served)))

    def _to_transit(self, fate: Fate, sendings: Sequence[_Sending], served: Connections) -> Iterator[ToTransit]:
        """served: the addresses of the transit's destinations. What is said of others makes no difference."""
        classes: dict[Connections, list[_Sending]] = defaultdict(list)
        for sending in sendings:
            classes[sending.term.connections & served].append(sending)
        for connections, members in classes.items():
            vms = [vm for vm, _term in members]
            seen_as = [str(term.client) for _vm, term in members]
            for result, part in self._results(fate, connections, connections):
                for block in self._wording.blocks(self._without_gaps(part, served), servers=served):
                    yield {"vms": vms, "seen_as": seen_as, **_traffic(block.servers, result, block.services)}

    def _without_gaps(self, connections: Connections, served: Connections) -> Connections:
        """The unused addresses of a network cut it into many ranges, which would be gone through for each sender."""
        services = self._space.server.forget(connections)
        is_same_for_each = connections == services & self._servers_of(connections)
        return connections | (services - served) if is_same_for_each else connections

    def _servers_of(self, connections: Connections) -> Connections:
        """Of a set without chance."""
        space = self._space
        for variable in (space.client_port, space.server_port, space.protocol, space.fragment, space.client):
            connections = variable.forget(connections)
        return connections

    # Sets as entries

    def _by_client(
        self, receiver: str, result: Result, connections: Connections, among: Connections
    ) -> Iterator[tuple[Destination, Traffic]]:
        """First what is open to all of these clients, and then what some have in addition."""
        client = self._space.client
        open_to_all = ~client.forget(among - connections)
        classes = {open_to_all: EVERY_ADDRESS}
        for part, ranges in client.partition(connections - open_to_all).items():
            if any(among & client.within(values) for values in ranges):
                classes[part] = self._wording.addresses(client, ranges, among)
        for part, clients in classes.items():
            for destination, services in self._by_destination(receiver, part):
                yield destination, _traffic(clients, result, services)

    def _by_destination(self, receiver: str, connections: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """Each address of a receiver with its services."""
        server = self._space.server
        for services, ranges in server.partition(connections).items():
            for addresses in each_address(self._wording, server, ranges):
                yield self._destination(receiver, addresses), list(self._wording.services(services))

    def _by_network(self, connections: Connections, outside: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """The same for the outside."""
        for block in self._wording.blocks(connections & outside, servers=outside):
            yield self._destination(OUTSIDE, block.servers), list(block.services)

    def _destination(self, receiver: str, addresses: Addresses) -> Destination:
        if (receiver, addresses) not in self._destinations:
            self._destinations[receiver, addresses] = Destination(
                name=receiver_name(self._topology, receiver),
                kind=receiver_kind(self._topology, receiver),
                id=receiver,
                addresses=list(addresses.prefixes),
                excepted=list(addresses.excepted),
                **self._home(receiver),
                from_outside=[],
                from_vms=[],
                from_transits=[],
            )
        return self._destinations[receiver, addresses]

    def _vm(self, name: str, guest: Guest) -> Vm:
        network = names.device(self._topology, self._topology.ports[guest.port_id].device_id)
        return Vm(name=name, port=guest.port_id, address=guest.address, network=network.name, **self._home(guest.port_id))

    def _home(self, end: str) -> Home:
        router = self._topology.routers.get(end)
        owner = self._topology.directory.owner(None, router.project) if router else self._topology.owner(end)
        return Home(
            server=owner.server,
            server_name=owner.server_name,
            project=owner.project,
            project_name=owner.project_name,
            routers=[device for device in self._snapshot.home_of(end) if device in self._snapshot.private_networks],
        )

    def _not_simulated(self, reason: str, connections: Connections, sources: list[str]) -> Unknown:
        blocks = self._wording.blocks(connections, clients=self._snapshot.engine.outside_addresses)
        return Unknown(sources=sources, connections=list(map(str, blocks)), reason=reason)


def _by_unique_name(guests: Sequence[Guest]) -> dict[str, Guest]:
    """Tenants choose the same names, and a port may have several addresses."""
    counts = Counter(guest.name for guest in guests)
    named = {guest.name if counts[guest.name] == 1 else f"{guest.name} ({guest.address}@{guest.port_id})": guest for guest in guests}
    return dict(sorted(named.items()))


def _crowded_places(terms: Mapping[str, list[Term]]) -> dict[Shared, list[_Sending]]:
    sendings = defaultdict(list)
    for vm, own_terms in terms.items():
        for term in own_terms:
            if term.shared:
                sendings[term.shared].append(_Sending(vm, term))
    return {place: found for place, found in sendings.items() if _is_crowded(len(found), len(place.by_end))}


def _is_crowded(senders: int, receivers: int) -> bool:
    return senders * receivers > _MOST_PAIRS_PER_END * (senders + receivers)


def _inside(by_end: Mapping[str, Connections]) -> dict[str, Connections]:
    return {end: connections for end, connections in by_end.items() if end != OUTSIDE}


def _traffic(addresses: Addresses, result: Result, services: Sequence[str]) -> Traffic:
    return Traffic(addresses=list(addresses.prefixes), excepted=list(addresses.excepted), result=result, services=list(services))


def _add_senders(entries: list[FromVms], new: FromVms) -> None:
    for entry in entries:
        if (entry["result"], entry["services"]) == (new["result"], new["services"]):
            entry["vms"] = sorted(entry["vms"] + new["vms"])
            return
    entries.append(new)


def _open_ones_first(destination: Destination) -> tuple[object, ...]:
    return not destination["from_outside"], destination["kind"] != "vm", destination["name"], destination["id"], destination["addresses"]
