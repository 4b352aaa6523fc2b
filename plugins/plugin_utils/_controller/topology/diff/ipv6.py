# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What changed for IPv6. MidoNet does not route it, so only the filters of the VMs' ports are compared."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from ...network import ip
from ...network.packet import IPV6, REMOTE_MAC, Packet, first_packet
from ...network.service import Service
from ..explain import names
from ..matrix.receivers import each_address
from ..matrix.symbolic_cloud import SymbolicCloud
from ..model import group_by
from ..progress import tracked
from ..simulation import Disposition, filter_outcome
from ..simulation.value_sets import Prefix
from ..symbolic import Connections
from ..symbolic.set_formatter import Addresses, SetFormatter
from .attribution import CONTRADICTED, headers_in_scope
from .change import Change, Kind, NamedEndpoint
from .edits import Edit, LocatedEdit, Versions, find_edit
from .witness import Cause

_GLOBAL_UNICAST = Prefix("2000::/3")


class _Filter(Struct, frozen=True, order=True):
    """One direction of one IPv6 address of a VM. is_inbound: from the VM into its network."""

    port_id: str
    mac: str
    address: str
    is_inbound: bool

    def packet(self, remote: str, service: Service) -> Packet:
        if self.is_inbound:
            return replace(first_packet(self.mac, REMOTE_MAC, self.address, remote, service), ether_type=IPV6)
        return replace(first_packet(REMOTE_MAC, self.mac, remote, self.address, service), ether_type=IPV6)


class _Difference(Struct, frozen=True):
    kind: Kind
    cause: Cause
    connections: Connections


def filter_changes(before: SymbolicCloud, after: SymbolicCloud) -> list[Change]:
    """The changes in the filters of ports, for the IPv6 addresses that VMs have in both versions."""
    return _FilterComparison(before, after).changes()


class _FilterComparison:
    def __init__(self, before: SymbolicCloud, after: SymbolicCloud) -> None:
        self._before = before
        self._after = after
        self._space = space = before.space
        self._formatter = SetFormatter(space)
        old, new = set(_filters(before)), set(_filters(after))
        self._filters = sorted(old & new)
        self._by_network = group_by((one for one in self._filters if one.is_inbound), self._network_of)
        came_or_went = frozenset(_addresses(before) ^ _addresses(after))
        self._remotes = ~space.remote_ipv6.within(came_or_went)
        subnets = (subnet.prefix for subnet in after.topology.neutron.subnets.values())
        inside = frozenset(filter(ip.is_ipv6, subnets)) | _addresses(after)
        self._outside = space.remote_ipv6.within(_GLOBAL_UNICAST) - space.remote_ipv6.within(inside)

    def changes(self) -> list[Change]:
        """Filters with the same difference for the same reason are one change."""
        classes: dict[tuple[object, ...], list[tuple[_Filter, _Difference]]] = defaultdict(list)
        for one in tracked(self._filters, "comparing the filters for IPv6"):
            for difference in self._differences(one):
                classes[one.is_inbound, difference.kind, difference.cause.edit.text, difference.connections].append((one, difference))
        return [self._change([one for one, _difference in members], members[0][1]) for members in classes.values()]

    def _differences(self, one: _Filter) -> Iterator[_Difference]:
        space = self._space
        space.collect_garbage()
        was_passing, was_unknown = self._run(self._before, one)
        is_passing, is_unknown = self._run(self._after, one)
        known = (space.valid & self._remotes) - space.union(was_unknown.values())
        for reason, connections in is_unknown.items():
            if connections & known:
                yield _Difference("unknown", Cause(Edit("", reason), ""), connections & known)
            known -= connections
        versions = Versions(self._before.topology, self._after.topology, own_is_later=False)
        yield from self._explain("lost", versions, one, (was_passing - is_passing) & known)
        yield from self._explain("gained", versions.swapped(), one, (is_passing - was_passing) & known)

    def _run(self, cloud: SymbolicCloud, one: _Filter) -> tuple[Connections, dict[str, Connections]]:
        """What passes, and what is unknown by reason."""
        result = cloud.engine.port_filter(cloud.topology.ports[one.port_id], one.is_inbound, one.address, one.mac)
        return self._space.union(flow.connections for flow in result.passed), result.unknown

    def _explain(self, kind: Kind, versions: Versions, one: _Filter, rest: Connections) -> Iterator[_Difference]:
        """Split the connections in `rest` by cause: find the edit behind one example, take all that it can affect, and repeat."""
        space, variable = self._space, self._space.remote_ipv6
        while rest:
            service = space.example(rest).service
            remote = variable.text(variable.lowest(rest & space.of_service(service)))
            packet = one.packet(remote, service)
            found = _examine(versions, one, packet)
            part = rest & headers_in_scope(space, found, variable.equal_to(remote) & space.of_service(service), [variable])
            yield _Difference(kind, Cause(found.edit, f"{service} from {packet.source} to {packet.destination}"), part)
            rest -= part

    def _change(self, filters: list[_Filter], difference: _Difference) -> Change:
        """Describe a difference that these filters share. Their VMs are the local end, and the addresses in the set the remote one."""
        space = self._space
        connections = (difference.connections & space.unfragmented) or difference.connections
        services = self._formatter.plain_services(space.remote_ipv6.forget(connections))
        local = [self._endpoint(one.port_id, one.address) for one in filters]
        classes = space.remote_ipv6.partition(connections)
        networks = (addresses for ranges in classes.values() for addresses in each_address(self._formatter, space.remote_ipv6, ranges))
        neighbours = self._neighbours(filters, connections)
        named = {endpoint.addresses for endpoint in (*neighbours, *local)}
        others = [NamedEndpoint.of_addresses(addresses, everywhere="any IPv6 address") for addresses in networks if addresses not in named]
        remote = [*others, *neighbours] or local
        sources, destinations = (local, remote) if filters[0].is_inbound else (remote, local)
        destinations = [replace(endpoint, services=services) for endpoint in destinations]
        is_opened = difference.kind == "gained" and not filters[0].is_inbound and bool(connections & self._outside)
        kind: Kind = "opened" if is_opened else difference.kind
        return Change(kind, sources, destinations, services, difference.cause, is_uniform=len(classes) == 1)

    def _neighbours(self, filters: list[_Filter], connections: Connections) -> list[NamedEndpoint]:
        """The VMs on the filters' networks that are at the far end. A single VM is not its own neighbour."""
        ports = {one.port_id for one in filters}
        candidates = (one for network in dict.fromkeys(map(self._network_of, filters)) for one in self._by_network[network])
        concerned = (one for one in candidates if connections & self._space.remote_ipv6.equal_to(one.address))
        return [self._endpoint(one.port_id, one.address) for one in concerned if ports != {one.port_id}]

    def _network_of(self, one: _Filter) -> str:
        return self._after.topology.ports[one.port_id].device_id

    def _endpoint(self, port_id: str, address: str) -> NamedEndpoint:
        name = names.port(self._after.topology, port_id).name
        return NamedEndpoint(name, port_id, Addresses((address,)), f"{name} at {address}")


def _examine(versions: Versions, one: _Filter, packet: Packet) -> LocatedEdit:
    passing = filter_outcome(versions.own, versions.own.ports[one.port_id], packet, one.is_inbound)
    failing = filter_outcome(versions.other, versions.other.ports[one.port_id], packet, one.is_inbound)
    if (passing.disposition, failing.disposition) != (Disposition.DELIVERED, Disposition.DROPPED):
        return LocatedEdit(CONTRADICTED)
    unexplained = Edit(one.port_id, f"the filter of {names.port(versions.later, one.port_id)} has changed")
    return find_edit(versions, [passing], [failing]) or LocatedEdit(unexplained)


def _filters(cloud: SymbolicCloud) -> Iterator[_Filter]:
    for port in cloud.topology.neutron.ports.values():
        if port.mac and port.id in cloud.vms.by_port:
            for address in filter(ip.is_ipv6, port.addresses or ()):
                yield _Filter(port.id, port.mac, address, is_inbound=True)
                yield _Filter(port.id, port.mac, address, is_inbound=False)


def _addresses(cloud: SymbolicCloud) -> set[str]:
    return {address for port in cloud.topology.neutron.ports.values() for address in filter(ip.is_ipv6, port.addresses or ())}
