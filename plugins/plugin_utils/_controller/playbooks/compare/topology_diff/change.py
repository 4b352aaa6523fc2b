# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the connections that an edit changed as named sources, destinations and services."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ....grouping import group_by
from ....network.ip import PRIVATE_NETWORKS
from ....topology.explain import names
from ....topology.running_vms import RunningVm
from ....topology.simulation.value_sets import Prefix
from ....topology.symbolic import OUTSIDE, Connections
from ....topology.symbolic.receivers import EXTERNAL_HOSTS, each_address, receiver_name
from ....topology.symbolic.set_formatter import EVERY_ADDRESS, Addresses, SetFormatter
from ....topology.symbolic.symbolic_cloud import SymbolicCloud
from ....topology.witness import Cause
from .attribution import AttributedPart

Kind = Literal["lost", "opened", "gained", "unknown"]
_MAX_SOURCE_GROUPS = 20  # only this many groups of senders are searched for blocks


class NamedEndpoint(Struct, frozen=True, order=True):
    """A source or destination of changed connections, named for the operator.

    Attributes:
        id: The UUID of the port or router. Empty for addresses that are outside the cloud or have no known owner.
        label: The name, followed by the address unless that is the VM's only fixed address.
        services: For a destination, the services that changed.
    """

    name: str
    id: str
    addresses: Addresses
    label: str
    services: tuple[str, ...] = ()

    @classmethod
    def of_vm(cls, vm: RunningVm) -> NamedEndpoint:
        """Build the endpoint for a VM at its fixed address."""
        return cls(vm.name, vm.port_id, Addresses((vm.address,)), vm.name)

    @classmethod
    def of_addresses(cls, addresses: Addresses, services: tuple[str, ...] = (), everywhere: str = EXTERNAL_HOSTS) -> NamedEndpoint:
        """Build an endpoint that is named after its prefixes, with a label such as "10.0.0.0/8 except 10.1.0.0/16".

        Args:
            everywhere: The name to use instead if the prefixes cover every address.
        """
        name = everywhere if addresses.prefixes == EVERY_ADDRESS.prefixes else names.listing(addresses.prefixes)
        return cls(name, "", addresses, f"{name} except {names.listing(addresses.excepted)}" if addresses.excepted else name, services)


class Block(Struct, frozen=True):
    """A part of a change that applies to every combination of its sources, destinations and services, except from a VM to itself."""

    sources: Sequence[NamedEndpoint]
    destinations: Sequence[NamedEndpoint]
    services: tuple[str, ...]


class Change(Struct, frozen=True):
    """Connections that changed in the same way for the same reason.

    Attributes:
        kind: "lost", "gained", "opened" (gained from outside the cloud) or "unknown" (can no longer be computed).
        is_uniform: Whether every combination of source, destination and service changed, except from a VM to itself.
        on_some_paths: Whether the connections pass in both snapshots, but in one only by some uplinks, routes or pool members.
        blocks: The uniform parts of a change that is not uniform, largest first.
        other_sources: The sources of a large change that the blocks do not cover.
    """

    kind: Kind
    sources: Sequence[NamedEndpoint]
    destinations: Sequence[NamedEndpoint]
    services: tuple[str, ...]
    cause: Cause
    is_uniform: bool = True
    on_some_paths: bool = False
    blocks: Sequence[Block] = ()
    other_sources: Sequence[NamedEndpoint] = ()


class Describer:
    """A converter from sets of changed connections to Change records.

    Args:
        cloud: The snapshot in which the connections pass.
        other: The snapshot that it is compared with.
    """

    def __init__(self, cloud: SymbolicCloud, other: SymbolicCloud) -> None:
        self._cloud = cloud
        self._space = cloud.space
        self._formatter = SetFormatter(cloud.space)
        # A tenant's private networks hide the same addresses outside the cloud. Listing them as exceptions would only confuse.
        private = cloud.internal_prefixes | other.internal_prefixes
        self._outside_clients, self._outside_servers = (
            (cloud.outside_addresses(variable) & other.outside_addresses(variable)) - variable.within(private)
            for variable in (self._space.client, self._space.server)
        )
        self._all_but_outbound_to_tenant_addresses = self._outside_servers | ~self._space.receiver.equal_to(OUTSIDE)

    def changes(self, kind: Kind, parts: Iterable[AttributedPart]) -> Iterator[Change]:
        """Yield one Change for each edit and direction: into the cloud, out of it, or within it.

        Connections that the outside has gained get the kind "opened". A sender whose `passing` is None is the outside.
        """
        by_edit = group_by(parts, lambda part: f"{part.cause.edit.object_id} {part.cause.edit.text}")
        for edit_parts in by_edit.values():
            inward = [part for part in edit_parts if part.senders[0].passing is None]
            if inward:
                yield self._merge_parts("opened" if kind == "gained" else kind, self._most_significant(inward))
            vm_parts = [part for part in self._most_significant(edit_parts) if part.senders[0].passing]
            for direction_parts in group_by(vm_parts, self._direction).values():
                yield self._merge_parts(kind, direction_parts)

    def _direction(self, part: AttributedPart) -> str:
        """Return "outward" if any of the part's connections leaves the cloud, otherwise "inside"."""
        return "outward" if part.connections & self._space.receiver.equal_to(OUTSIDE) else "inside"

    def unknown(self, cause: Cause, senders: Sequence[RunningVm | None], connections: Connections) -> Change:
        """Build the Change for connections that can no longer be computed.

        Their receivers are unknown, so the destinations are target addresses, grouped by service.

        Args:
            senders: The sending VMs. None represents the outside.
        """
        space = self._space
        any_client = space.client.forget(connections)
        destinations = []
        for services, ranges in space.server.partition(any_client).items():
            addresses = self._formatter.addresses(space.server, ranges)
            destinations.append(NamedEndpoint.of_addresses(addresses, self._formatter.plain_services(services), everywhere="any address"))
        sources = [NamedEndpoint.of_vm(vm) if vm else NamedEndpoint.of_addresses(EVERY_ADDRESS) for vm in senders]
        all_services = self._formatter.plain_services(space.server.forget(any_client))
        return Change("unknown", sources, destinations, all_services, cause, is_uniform=False)

    def _most_significant(self, parts: list[AttributedPart]) -> list[AttributedPart]:
        """Remove the fragments and ICMP errors that accompany a change, unless nothing else has changed.

        The first filter that leaves any connections is used: traffic that expects a reply, then unfragmented traffic.
        """
        for significant in (~self._space.one_way, self._space.unfragmented):
            narrowed = [replace(part, connections=part.connections & significant) for part in parts if part.connections & significant]
            if narrowed:
                return narrowed
        return parts

    def _merge_parts(self, kind: Kind, parts: Sequence[AttributedPart]) -> Change:
        """Merge the changed connections of one edit and direction into a Change with named sources, destinations and services.

        The change is uniform if all sources have the same changed connections and all destinations the same services. Otherwise it is also
        broken down into uniform blocks.
        """
        space = self._space
        by_sender: dict[RunningVm | None, Connections] = defaultdict(lambda: space.nothing)
        for part in parts:
            possible = space.possibly(part.connections)
            for sender in part.senders:
                by_sender[sender.passing] |= possible
        all_changed = space.union(set(by_sender.values()))
        any_client = space.client.forget(all_changed)
        destinations = list(self._destinations(any_client))
        services = self._formatter.plain_services(space.receiver.forget(space.server.forget(any_client)))
        if None in by_sender:  # the sender is the outside
            sources, are_sources_alike = self._outside_sources(all_changed)
        else:
            sources, are_sources_alike = self._vm_sources(by_sender, all_changed)
        is_uniform = are_sources_alike and all(endpoint.services == services for endpoint in destinations)
        change = Change(kind, sources, destinations, services, parts[0].cause, is_uniform)
        if is_uniform:
            return change
        largest_first = sorted(self._group_sources(by_sender).items(), key=lambda group: -len(group[1]))
        other_sources = [source for _connections, group in largest_first[_MAX_SOURCE_GROUPS:] for source in group]
        return replace(change, blocks=self._blocks(dict(largest_first[:_MAX_SOURCE_GROUPS])), other_sources=other_sources)

    def _group_sources(self, by_sender: dict[RunningVm | None, Connections]) -> dict[Connections, list[NamedEndpoint]]:
        """Group the sources for which the same connections changed, as {changed connections: sources}.

        Args:
            by_sender: The changed connections of each VM, or of the outside under the key None.
        """
        from_outside = by_sender.get(None)
        if from_outside:
            return dict(self._group_outside_sources(from_outside))
        source_groups = defaultdict(list)
        for vm in filter(None, by_sender):
            source_groups[by_sender[vm]].append(NamedEndpoint.of_vm(vm))
        return source_groups

    def _group_outside_sources(self, connections: Connections) -> Iterator[tuple[Connections, list[NamedEndpoint]]]:
        """Group the clients outside the cloud by the connections that changed for them.

        Private addresses are left out unless only they are affected, because rules for them are mostly meant for VMs.

        Yields:
            (changed connections, [one endpoint with all client addresses for which at least those connections changed]).
        """
        space, client = self._space, self._space.client
        internet = self._outside_clients - space.union(client.within(Prefix(prefix)) for prefix in PRIVATE_NETWORKS)
        for changed in client.partition((connections & internet) or connections):
            # A client is affected unless one of the connections in `changed` stayed the same for it.
            affected_clients = ~space.clients_of(changed - connections)
            [ranges] = client.partition(affected_clients).values()
            addresses = self._formatter.addresses(client, ranges, internet if connections & internet else self._outside_clients)
            yield changed, [NamedEndpoint.of_addresses(addresses, everywhere="the internet")]

    def _blocks(self, source_groups: dict[Connections, list[NamedEndpoint]]) -> list[Block]:
        """Split a change into blocks of destinations that have the same sources and services, largest block first.

        Args:
            source_groups: The sources, grouped by their changed connections.
        """
        sources_by_destination: dict[NamedEndpoint, list[NamedEndpoint]] = defaultdict(list)
        for connections, group in source_groups.items():
            for destination in self._destinations(connections):
                sources_by_destination[destination] += group
        grouped = group_by(sources_by_destination, lambda destination: (tuple(sources_by_destination[destination]), destination.services))
        blocks = [Block(sources, destinations, services) for (sources, services), destinations in grouped.items()]
        return sorted(blocks, key=lambda block: -len(block.sources) * len(block.destinations))

    def _outside_sources(self, connections: Connections) -> tuple[list[NamedEndpoint], bool]:
        """Return ([one endpoint for all outside clients of `connections`], whether the same connections changed for every client)."""
        client = self._space.client
        source_groups = client.partition(connections)
        ranges = sorted((values for ranges in source_groups.values() for values in ranges), key=lambda values: values.start)
        are_sources_alike = len(client.partition((connections & self._outside_clients) or connections)) == 1
        return [NamedEndpoint.of_addresses(self._formatter.addresses(client, ranges, self._outside_clients))], are_sources_alike

    def _vm_sources(self, by_sender: dict[RunningVm | None, Connections], all_changed: Connections) -> tuple[list[NamedEndpoint], bool]:
        """Return (the sending VMs as endpoints, whether the same connections changed for every VM).

        A VM's connections to itself are ignored. So are connections that leave the cloud for private addresses which tenants also use,
        unless nothing else changed.

        Args:
            by_sender: The changed connections of each VM.
            all_changed: The union of those sets.
        """
        vms = list(filter(None, by_sender))
        expected = (all_changed & self._all_but_outbound_to_tenant_addresses) or all_changed
        unchanged_per_vm = (expected - by_sender[vm] - self._space.receiver.equal_to(vm.port_id) for vm in vms)
        return list(map(NamedEndpoint.of_vm, vms)), not any(unchanged_per_vm)

    def _destinations(self, connections: Connections) -> Iterator[NamedEndpoint]:
        """Yield the destinations of a set of connections, each with its target addresses and services.

        The set is split first by target address and then by receiver. It must not restrict the client address.
        """
        space = self._space
        for at_addresses, addresses in space.server.partition(connections).items():
            for services, index_ranges in space.receiver.partition(at_addresses).items():
                for index in chain.from_iterable(index_ranges):
                    yield from self._endpoints_of(space.receiver.names[index], addresses, self._formatter.plain_services(services))

    def _endpoints_of(self, receiver: str, ranges: Sequence[range], services: tuple[str, ...]) -> Iterator[NamedEndpoint]:
        """Yield the named destinations for one receiver. A label includes the address unless the name already implies it.

        Args:
            receiver: The UUID of a port or router, or OUTSIDE.
            ranges: The target addresses at which the receiver is reached, as ranges of integers.
        """
        if receiver == OUTSIDE:
            yield NamedEndpoint.of_addresses(self._formatter.addresses(self._space.server, ranges, self._outside_servers), services)
            return
        name = receiver_name(self._cloud.topology, receiver)
        fixed = tuple(vm.address for vm in self._cloud.vms.by_port.get(receiver, ()))
        for addresses in each_address(self._formatter, self._space.server, ranges):
            is_implied = addresses.prefixes == fixed or name.endswith(f" {addresses}")
            label = name if is_implied else receiver_name(self._cloud.topology, receiver, names.listing(addresses.prefixes))
            yield NamedEndpoint(name, receiver, addresses, label, services)
