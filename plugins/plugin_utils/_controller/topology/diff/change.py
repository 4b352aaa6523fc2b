# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All that one edit did to connections, in an operator's words."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import PRIVATE_NETWORKS
from ..explain import names
from ..matrix.receivers import THE_OUTSIDE, each_address, receiver_name
from ..matrix.symbolic_cloud import SymbolicCloud
from ..model import group_by
from ..running_vms import RunningVm
from ..simulation.value_sets import Prefix
from ..symbolic import OUTSIDE, Connections
from ..symbolic.set_formatter import EVERY_ADDRESS, Addresses, SetFormatter
from .attribution import AttributedPart
from .witness import Cause

Kind = Literal["lost", "opened", "gained", "unknown"]
_MAX_CLASSES = 20  # of senders, that are searched for blocks


class NamedEndpoint(Struct, frozen=True, order=True):
    """A source or destination of a change, as the operator reads it.

    id        UUID of the port or router; empty for addresses outside, or of no known owner
    label     the name, with the address unless that is the VM's only fixed one
    services  of a destination, those that changed
    """

    name: str
    id: str
    addresses: Addresses
    label: str
    services: tuple[str, ...] = ()

    @classmethod
    def of_vm(cls, vm: RunningVm) -> NamedEndpoint:
        return cls(vm.name, vm.port_id, Addresses((vm.address,)), vm.name)

    @classmethod
    def of_addresses(cls, addresses: Addresses, services: tuple[str, ...] = (), everywhere: str = THE_OUTSIDE) -> NamedEndpoint:
        name = everywhere if addresses.prefixes == EVERY_ADDRESS.prefixes else names.listing(addresses.prefixes)
        return cls(name, "", addresses, f"{name} but {names.listing(addresses.excepted)}" if addresses.excepted else name, services)


class Block(Struct, frozen=True):
    """A part of a change that holds for each source, each destination but the source itself, and each service."""

    sources: Sequence[NamedEndpoint]
    destinations: Sequence[NamedEndpoint]
    services: tuple[str, ...]


class Change(Struct, frozen=True):
    """Connections that changed in one way for one reason.

    kind           opened: gained from the outside. unknown: they can no longer be computed
    is_uniform     it holds for each source, each destination but the source itself, and each service. Otherwise for some of each
    on_some_paths  they pass in both versions, but in one only by some uplinks, routes or pool members
    blocks         if it is not uniform, parts of it that are, the largest first. A large change has more than these
    """

    kind: Kind
    sources: Sequence[NamedEndpoint]
    destinations: Sequence[NamedEndpoint]
    services: tuple[str, ...]
    cause: Cause
    is_uniform: bool = True
    on_some_paths: bool = False
    blocks: Sequence[Block] = ()


class Describer:
    """Turns parts of differences into changes. snapshot: the version in which they pass."""

    def __init__(self, cloud: SymbolicCloud, other: SymbolicCloud) -> None:
        self._cloud = cloud
        self._space = cloud.space
        self._formatter = SetFormatter(cloud.space)
        # Each tenant's own networks are missing from its outside. To list them as exceptions would only confuse.
        private = cloud.routed_inside | other.routed_inside
        self._outside_clients, self._outside_servers = (
            (cloud.outside(variable) & other.outside(variable)) - variable.within(private)
            for variable in (self._space.client, self._space.server)
        )
        self._not_to_private_outside = self._outside_servers | ~self._space.receiver.equal_to(OUTSIDE)

    def changes(self, kind: Kind, parts: Iterable[AttributedPart]) -> Iterator[Change]:
        """One for each edit and direction: from the outside, to it, or inside the cloud."""
        by_edit = group_by(parts, lambda part: f"{part.cause.edit.object_id} {part.cause.edit.text}")
        for of_edit in by_edit.values():
            inward = [part for part in of_edit if part.senders[0].passing is None]
            if inward:
                yield self._change("opened" if kind == "gained" else kind, self._most_significant(inward))
            of_vms = [part for part in self._most_significant(of_edit) if part.senders[0].passing]
            for of_direction in group_by(of_vms, self._direction).values():
                yield self._change(kind, of_direction)

    def _direction(self, part: AttributedPart) -> str:
        return "outward" if part.connections & self._space.receiver.equal_to(OUTSIDE) else "inside"

    def unknown(self, cause: Cause, senders: Sequence[RunningVm | None], connections: Connections) -> Change:
        """The change for connections that can no longer be computed. They have no receiver, so addresses are their destinations."""
        space = self._space
        any_client = space.client.forget(connections)
        destinations = [
            NamedEndpoint.of_addresses(
                self._formatter.addresses(space.server, ranges), self._formatter.plain_services(services), "any address"
            )
            for services, ranges in space.server.partition(any_client).items()
        ]
        sources = [NamedEndpoint.of_vm(vm) if vm else NamedEndpoint.of_addresses(EVERY_ADDRESS) for vm in senders]
        all_services = self._formatter.plain_services(space.server.forget(any_client))
        return Change("unknown", sources, destinations, all_services, cause, is_uniform=False)

    def _most_significant(self, parts: list[AttributedPart]) -> list[AttributedPart]:
        """Without the fragments and ICMP errors that go with a change, unless they are all of it."""
        for kept in (~self._space.one_way, self._space.unfragmented):
            narrowed = [replace(part, connections=part.connections & kept) for part in parts if part.connections & kept]
            if narrowed:
                return narrowed
        return parts

    def _change(self, kind: Kind, parts: Sequence[AttributedPart]) -> Change:
        space = self._space
        by_sender: dict[RunningVm | None, Connections] = defaultdict(lambda: space.nothing)
        for part in parts:
            possible = space.possibly(part.connections)
            for sender in part.senders:
                by_sender[sender.passing] |= possible
        united = space.union(set(by_sender.values()))
        any_client = space.client.forget(united)
        destinations = list(self._destinations(any_client))
        services = self._formatter.plain_services(space.receiver.forget(space.server.forget(any_client)))
        sources, have_all = self._outside_sources(united) if None in by_sender else self._vm_sources(by_sender, united)
        is_uniform = have_all and all(endpoint.services == services for endpoint in destinations)
        blocks = [] if is_uniform else self._blocks(self._equivalence_classes(by_sender))
        return Change(kind, sources, destinations, services, parts[0].cause, is_uniform, blocks=blocks)

    def _equivalence_classes(self, by_sender: dict[RunningVm | None, Connections]) -> dict[Connections, list[NamedEndpoint]]:
        """The sources by what has changed for them."""
        from_outside = by_sender.get(None)
        if from_outside:
            return dict(self._classes_outside(from_outside))
        classes = defaultdict(list)
        for vm in filter(None, by_sender):
            classes[by_sender[vm]].append(NamedEndpoint.of_vm(vm))
        return classes

    def _classes_outside(self, connections: Connections) -> Iterator[tuple[Connections, list[NamedEndpoint]]]:
        """Private addresses are left out, unless only they are concerned: rules for them are mostly meant for VMs."""
        space, client = self._space, self._space.client
        internet = self._outside_clients - space.union(client.within(Prefix(prefix)) for prefix in PRIVATE_NETWORKS)
        for changed in client.partition((connections & internet) or connections):
            with_at_least_that = ~space.clients_of(changed - connections)
            [ranges] = client.partition(with_at_least_that).values()
            addresses = self._formatter.addresses(client, ranges, internet if connections & internet else self._outside_clients)
            yield changed, [NamedEndpoint.of_addresses(addresses, everywhere="the internet")]

    def _blocks(self, classes: dict[Connections, list[NamedEndpoint]]) -> list[Block]:
        sources_of: dict[NamedEndpoint, list[NamedEndpoint]] = defaultdict(list)
        for connections in sorted(classes, key=lambda connections: -len(classes[connections]))[:_MAX_CLASSES]:
            for destination in self._destinations(connections):
                sources_of[destination] += classes[connections]
        grouped = group_by(sources_of, lambda destination: (tuple(sources_of[destination]), destination.services))
        blocks = [Block(sources, destinations, services) for (sources, services), destinations in grouped.items()]
        return sorted(blocks, key=lambda block: -len(block.sources) * len(block.destinations))

    def _outside_sources(self, connections: Connections) -> tuple[list[NamedEndpoint], bool]:
        """The outside clients as one source, and whether the same connections changed for all of them."""
        client = self._space.client
        classes = client.partition(connections)
        ranges = sorted((values for ranges in classes.values() for values in ranges), key=lambda values: values.start)
        have_all = len(client.partition((connections & self._outside_clients) or connections)) == 1
        return [NamedEndpoint.of_addresses(self._formatter.addresses(client, ranges, self._outside_clients))], have_all

    def _vm_sources(self, by_sender: dict[RunningVm | None, Connections], united: Connections) -> tuple[list[NamedEndpoint], bool]:
        """The sending VMs, and whether all of `united` changed for each, apart from its connections to itself."""
        vms = list(filter(None, by_sender))
        expected = (united & self._not_to_private_outside) or united
        lacking = (expected - by_sender[vm] - self._space.receiver.equal_to(vm.port_id) for vm in vms)
        return list(map(NamedEndpoint.of_vm, vms)), not any(lacking)

    def _destinations(self, connections: Connections) -> Iterator[NamedEndpoint]:
        space = self._space
        for at_addresses, addresses in space.server.partition(connections).items():
            for services, numbers in space.receiver.partition(at_addresses).items():
                for number in chain.from_iterable(numbers):
                    yield from self._endpoints_of(space.receiver.names[number], addresses, self._formatter.plain_services(services))

    def _endpoints_of(self, receiver: str, ranges: Sequence[range], services: tuple[str, ...]) -> Iterator[NamedEndpoint]:
        if receiver == OUTSIDE:
            yield NamedEndpoint.of_addresses(self._formatter.addresses(self._space.server, ranges, self._outside_servers), services)
            return
        name = receiver_name(self._cloud.topology, receiver)
        fixed = tuple(vm.address for vm in self._cloud.vms.by_port.get(receiver, ()))
        for addresses in each_address(self._formatter, self._space.server, ranges):
            is_implied = addresses.prefixes == fixed or name.endswith(f" {addresses}")
            label = name if is_implied else f"{name} at {names.listing(addresses.prefixes)}"
            yield NamedEndpoint(name, receiver, addresses, label, services)
