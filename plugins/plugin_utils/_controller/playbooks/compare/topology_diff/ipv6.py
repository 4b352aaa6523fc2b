# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the IPv6 connections of two snapshots. MidoNet does not route IPv6, so only the filters of VM ports are compared."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from ....grouping import group_by
from ....network import ip
from ....network.packet import IPV6, REMOTE_MAC, Packet, first_packet
from ....network.service import Service
from ....topology.edits import Edit, LocatedEdit, TopologyVersions, find_edit
from ....topology.explain import names
from ....topology.progress import tracked
from ....topology.simulation import Disposition, filter_outcome
from ....topology.simulation.value_sets import Prefix
from ....topology.symbolic import Connections
from ....topology.symbolic.receivers import each_address
from ....topology.symbolic.set_formatter import Addresses, SetFormatter
from ....topology.symbolic.symbolic_cloud import SymbolicCloud
from ....topology.witness import Cause
from .attribution import CONTRADICTED, headers_in_scope
from .bound import Bound
from .change import Change, Kind, NamedEndpoint

_GLOBAL_UNICAST = Prefix("2000::/3")


class _Filter(Struct, frozen=True, order=True):
    """A VM's port filter, for one IPv6 address and one direction. Inbound means from the VM into its network."""

    port_id: str
    mac: str
    address: str
    is_inbound: bool

    def packet(self, remote: str, service: Service) -> Packet:
        """Build the first packet of a connection between the VM and the address `remote`, in this filter's direction."""
        if self.is_inbound:
            return replace(first_packet(self.mac, REMOTE_MAC, self.address, remote, service), ether_type=IPV6)
        return replace(first_packet(REMOTE_MAC, self.mac, remote, self.address, service), ether_type=IPV6)


class _Difference(Struct, frozen=True):
    """The connections through one filter that changed in the same way for the same cause."""

    kind: Kind
    cause: Cause
    connections: Connections


def ipv6_filter_changes(before: SymbolicCloud, after: SymbolicCloud, bound: Bound | None) -> list[Change]:
    """Return the changes in the IPv6 traffic that port filters allow, for the addresses that running VMs have in both snapshots."""
    return _FilterComparison(before, after).changes(bound)


class _FilterComparison:
    """A comparison of the IPv6 port filters that two snapshots have in common."""

    def __init__(self, before: SymbolicCloud, after: SymbolicCloud) -> None:
        self._before = before
        self._after = after
        self._space = space = before.space
        self._formatter = SetFormatter(space)
        old, new = set(_ipv6_filters(before)), set(_ipv6_filters(after))
        self._filters = sorted(old & new)
        self._filters_by_network = group_by((vm_filter for vm_filter in self._filters if vm_filter.is_inbound), self._network_of)
        # Connections with an address that exists in only one snapshot do not count as a change.
        came_or_went = frozenset(_ipv6_addresses(before) ^ _ipv6_addresses(after))
        self._with_stable_remote = ~space.remote_ipv6.within(came_or_went)
        subnets = (subnet.prefix for subnet in after.topology.neutron.subnets.values())
        inside = frozenset(filter(ip.is_ipv6, subnets)) | _ipv6_addresses(after)
        self._with_external_remote = space.remote_ipv6.within(_GLOBAL_UNICAST) - space.remote_ipv6.within(inside)

    def changes(self, bound: Bound | None) -> list[Change]:
        """Compare the filters within a bound, and return one Change for each group with the same direction, difference and cause."""
        groups: dict[tuple[object, ...], list[tuple[_Filter, _Difference]]] = defaultdict(list)
        filters = [vm_filter for vm_filter in self._filters if bound is None or vm_filter.port_id in bound.ports]
        for vm_filter in tracked(filters, "comparing the filters for IPv6"):
            for difference in self._differences(vm_filter):
                key = (vm_filter.is_inbound, difference.kind, difference.cause.edit.text, difference.connections)
                groups[key].append((vm_filter, difference))
        changes = []
        for members in groups.values():
            _first_filter, shared_difference = members[0]
            changes.append(self._describe([vm_filter for vm_filter, _difference in members], shared_difference))
        return changes

    def _differences(self, vm_filter: _Filter) -> Iterator[_Difference]:
        """Yield the connections through one filter that can no longer be computed, then the lost and the gained connections."""
        space = self._space
        space.collect_garbage()
        old_passing, old_unknown = self._evaluate_filter(self._before, vm_filter)
        new_passing, new_unknown = self._evaluate_filter(self._after, vm_filter)
        comparable = (space.valid & self._with_stable_remote) - space.union(old_unknown.values())
        for reason, connections in new_unknown.items():
            if connections & comparable:
                yield _Difference("unknown", Cause(Edit(object_id="", text=reason), example=""), connections & comparable)
            comparable -= connections
        versions = TopologyVersions(self._before.topology, self._after.topology, examined_is_later=False)
        yield from self._split_by_cause("lost", versions, vm_filter, (old_passing - new_passing) & comparable)
        yield from self._split_by_cause("gained", versions.swapped(), vm_filter, (new_passing - old_passing) & comparable)

    def _evaluate_filter(self, cloud: SymbolicCloud, vm_filter: _Filter) -> tuple[Connections, dict[str, Connections]]:
        """Return (the connections that pass a filter in one snapshot, {reason: connections that could not be computed})."""
        result = cloud.engine.port_filter(cloud.topology.ports[vm_filter.port_id], vm_filter.is_inbound, vm_filter.address, vm_filter.mac)
        return self._space.union(flow.connections for flow in result.passed), result.unknown

    def _split_by_cause(self, kind: Kind, versions: TopologyVersions, vm_filter: _Filter, remaining: Connections) -> Iterator[_Difference]:
        """Split a filter's changed connections by cause.

        Each iteration simulates one example to find its edit, and attributes to that edit all remaining connections that it can affect.
        """
        space, remote_field = self._space, self._space.remote_ipv6
        while remaining:
            service = space.example(remaining).service
            remote = remote_field.text(remote_field.lowest(remaining & space.of_service(service)))
            packet = vm_filter.packet(remote, service)
            located = _find_filter_edit(versions, vm_filter, packet)
            part = remaining & headers_in_scope(space, located, remote_field.equal_to(remote) & space.of_service(service), [remote_field])
            yield _Difference(kind, Cause(located.edit, f"{service} from {packet.source} to {packet.destination}"), part)
            remaining -= part

    def _describe(self, filters: list[_Filter], difference: _Difference) -> Change:
        """Build the Change for a difference that several filters of the same direction share.

        The filters' VMs are the local end. The remote end is shown as neighbouring VMs where possible, and otherwise as addresses.
        Fragments are left out unless only they changed. New access to the VMs from outside the cloud has the kind "opened".
        """
        space = self._space
        connections = (difference.connections & space.unfragmented) or difference.connections
        services = self._formatter.plain_services(space.remote_ipv6.forget(connections))
        local = [self._endpoint(vm_filter.port_id, vm_filter.address) for vm_filter in filters]
        ranges_by_services = space.remote_ipv6.partition(connections)
        networks = (
            addresses for ranges in ranges_by_services.values() for addresses in each_address(self._formatter, space.remote_ipv6, ranges)
        )
        neighbours = self._neighbours(filters, connections)
        vm_addresses = {endpoint.addresses for endpoint in (*neighbours, *local)}
        non_vm_endpoints = [
            NamedEndpoint.of_addresses(addresses, everywhere="any IPv6 address") for addresses in networks if addresses not in vm_addresses
        ]
        remote = [*non_vm_endpoints, *neighbours] or local
        sources, destinations = (local, remote) if filters[0].is_inbound else (remote, local)
        destinations = [replace(endpoint, services=services) for endpoint in destinations]
        is_opened = difference.kind == "gained" and not filters[0].is_inbound and bool(connections & self._with_external_remote)
        kind: Kind = "opened" if is_opened else difference.kind
        return Change(kind, sources, destinations, services, difference.cause, is_uniform=len(ranges_by_services) == 1)

    def _neighbours(self, filters: list[_Filter], connections: Connections) -> list[NamedEndpoint]:
        """Return the VMs on the filters' networks that are at the remote end of `connections`.

        If all filters belong to one port, that port is left out: a VM is not its own neighbour.
        """
        ports = {vm_filter.port_id for vm_filter in filters}
        neighbours = []
        for network in dict.fromkeys(map(self._network_of, filters)):
            for candidate in self._filters_by_network[network]:
                is_remote_end = bool(connections & self._space.remote_ipv6.equal_to(candidate.address))
                if is_remote_end and ports != {candidate.port_id}:
                    neighbours.append(self._endpoint(candidate.port_id, candidate.address))
        return neighbours

    def _network_of(self, vm_filter: _Filter) -> str:
        return self._after.topology.ports[vm_filter.port_id].device_id

    def _endpoint(self, port_id: str, address: str) -> NamedEndpoint:
        name = names.port(self._after.topology, port_id).name
        return NamedEndpoint(name, port_id, Addresses((address,)), names.port(self._after.topology, port_id, address).name)


def _find_filter_edit(versions: TopologyVersions, vm_filter: _Filter, packet: Packet) -> LocatedEdit:
    """Find the edit that makes a packet pass a port filter in `versions.examined` and be dropped in `versions.other`.

    The edit is CONTRADICTED if the simulator does not confirm the difference, and a generic one if no changed object is found.
    """
    passing = filter_outcome(versions.examined, versions.examined.ports[vm_filter.port_id], packet, vm_filter.is_inbound)
    failing = filter_outcome(versions.other, versions.other.ports[vm_filter.port_id], packet, vm_filter.is_inbound)
    if (passing.disposition, failing.disposition) != (Disposition.DELIVERED, Disposition.DROPPED):
        return LocatedEdit(CONTRADICTED)
    unexplained = Edit(vm_filter.port_id, f"the filter of {names.port(versions.later, vm_filter.port_id)} has changed")
    return find_edit(versions, [passing], [failing]) or LocatedEdit(unexplained)


def _ipv6_filters(cloud: SymbolicCloud) -> Iterator[_Filter]:
    """Yield an inbound and an outbound filter for each IPv6 address of each running VM."""
    for port in cloud.topology.neutron.ports.values():
        if port.mac and port.id in cloud.vms.by_port:
            for address in filter(ip.is_ipv6, port.addresses or ()):
                yield _Filter(port.id, port.mac, address, is_inbound=True)
                yield _Filter(port.id, port.mac, address, is_inbound=False)


def _ipv6_addresses(cloud: SymbolicCloud) -> set[str]:
    """Return the IPv6 addresses of all Neutron ports."""
    return {address for port in cloud.topology.neutron.ports.values() for address in filter(ip.is_ipv6, port.addresses or ())}
