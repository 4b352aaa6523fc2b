# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the reachability matrix, listed by destination.

A fan-out holds the connections from one device to all receivers beyond it. Where many senders share a fan-out to many receivers, as on a
public network, the number of pairs grows quadratically. Such a crowded fan-out is therefore listed in two halves: from each sender to the
fan-out, and from the fan-out to each destination. The output calls it a "transit".
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ..topology.explain import names
from ..topology.model import Topology
from ..topology.model.gaps import gaps
from ..topology.progress import tracked
from ..topology.running_vms import RunningVm
from ..topology.symbolic import OUTSIDE, Connections, Disposition, SenderReachability, header_space
from ..topology.symbolic.outages import as_if_up, outages
from ..topology.symbolic.reach import Branch, FanOut
from ..topology.symbolic.receivers import EXTERNAL_HOSTS, each_address, receiver_kind, receiver_name
from ..topology.symbolic.set_formatter import EVERY_ADDRESS, Addresses, SetFormatter
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from .schema import Destination, FromVms, LargeFanOut, Matrix, PortOwner, Result, ToFanOut, Traffic, Unknown, Vm

_MAX_PAIRS_PER_ENDPOINT = 16  # a fan-out with more sender-receiver pairs per endpoint counts as crowded


class _VmBranch(Struct, frozen=True):
    """A VM's name, with one branch of its reachability: a set of its connections that end in the same way."""

    vm: str
    branch: Branch


def build_matrix(topology: Topology) -> Matrix:
    """Compute the IPv4 connections that each VM and the outside can open, assuming that all links, agents and BGP sessions are up.

    Raises:
        NotComputed: The sets of connections could not be computed.
    """
    assumed_up = outages(topology)
    with as_if_up(topology) as configured, header_space(configured) as space:
        return _MatrixBuilder(SymbolicCloud(configured, space)).matrix(assumed_up)


def _left_out(topology: Topology) -> list[str]:
    """Describe what the matrix cannot cover, because it was not read or is not bound to a host."""
    unbound = [port for port in topology.ports.values() if port.server and not port.is_bound and not port.peer_id]
    by_kind = {
        "not read in full": "; ".join(gaps(topology)),
        "malformed objects": names.listing(f"{entry.kind} {entry.id}" for entry in topology.all_broken()),
        "not bound to a host, and so left out": names.listing(names.port(topology, port.id).name for port in unbound),
    }
    phrases = [f"{kind}: {listed}" for kind, listed in by_kind.items() if listed]
    return phrases if topology.uplinks else ["no router has a bound uplink, so traffic from the internet was not simulated", *phrases]


class _MatrixBuilder:
    """A single-use builder that accumulates the matrix's destinations while it goes through the senders."""

    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._topology = cloud.topology
        self._space = cloud.space
        self._formatter = SetFormatter(self._space)
        self._vms = _by_unique_name(cloud.vms.running)
        self._destinations: dict[tuple[str, Addresses], Destination] = {}
        self._senders_by_unsimulated: dict[tuple[str, Connections], list[str]] = defaultdict(list)

    def matrix(self, assumed_up: list[str]) -> Matrix:
        """Build the matrix, listing first the connections from the outside and then those from each VM.

        VMs are listed pair by pair, except where many share a path to many receivers (a crowded fan-out, or "transit").

        Args:
            assumed_up: Descriptions of the outages that were ignored, which are copied into the result.
        """
        vms = self._vms
        self._list_outside()
        branches = {
            vm_name: self._passing_branches(vm_name, vm) for vm_name, vm in tracked(vms.items(), "computing the connections of VMs")
        }
        crowded = _crowded_fan_outs(branches)
        self._list_pairs(branches, crowded)
        fan_outs = [self._list_fan_out(f"t{number}", fan_out, crowded[fan_out]) for number, fan_out in enumerate(crowded, 1)]
        return Matrix(
            vms=[self._vm_entry(name, vm) for name, vm in vms.items()],
            destinations=sorted(self._destinations.values(), key=_exposed_first),
            transits=fan_outs,
            not_outside=sorted(set(self._cloud.engine.never_outside)),
            private_networks={router: sorted(networks) for router, networks in self._cloud.private_networks.items()},
            not_simulated=[
                self._not_simulated_entry(reason, connections, senders)
                for (reason, connections), senders in self._senders_by_unsimulated.items()
            ],
            unaddressed=sorted(names.port(self._topology, port).name for port in self._cloud.vms.unaddressed),
            left_out=_left_out(self._topology),
            assumed_up=assumed_up,
        )

    def _reach_recording_unsimulated(self, name: str, sender: RunningVm | None) -> SenderReachability:
        """Return the reachability of a VM, or of the outside for None, and record under `name` any connections that cannot be simulated."""
        reach = self._cloud.reach(sender)
        for reason, connections in self._cloud.unsimulated_by_reason(reach).items():
            self._senders_by_unsimulated[reason, connections].append(name)
        return reach

    def _passing_branches(self, vm_name: str, vm: RunningVm) -> list[Branch]:
        """Return the parts of a VM's reachability that succeed: answered connections, and delivered packets that expect no reply."""
        branches = self._reach_recording_unsimulated(vm_name, vm).branches
        answered = [branch for branch in branches if branch.disposition is Disposition.ANSWERED]
        arrived = [branch for branch in branches if branch.disposition is Disposition.ARRIVED]
        one_way = [branch.only(self._space.one_way) for branch in arrived]
        return [branch for branch in (*answered, *one_way) if branch.connections]

    def _split_by_result(
        self, disposition: Disposition, connections: Connections, to_any_receiver: Connections
    ) -> Iterator[tuple[Result, Connections]]:
        """Split the connections to one receiver into (result, connections) pairs. A set may be empty.

        ARRIVED gives "one_way", for packets that expect no reply. ANSWERED gives "answered" if the connection works for all of MidoNet's
        random choices (of uplink, route and so on), and "on_some_paths" otherwise.

        Args:
            to_any_receiver: The connections that some receiver answers. They count as working, because any pool member may answer for a
                VIP.
        """
        space = self._space
        possible = space.possibly(connections) & space.valid
        if disposition is Disposition.ARRIVED:
            yield "one_way", possible & space.one_way
            return
        uncertain = space.possibly(possible - connections - to_any_receiver)
        yield "answered", possible - uncertain
        yield "on_some_paths", uncertain

    def _results_by_receiver(
        self, disposition: Disposition, by_receiver: Mapping[str, Connections]
    ) -> Iterator[tuple[str, Result, Connections]]:
        """Split each receiver's connections by result, such as "answered", and yield each non-empty (receiver, result, connections)."""
        # A connection can reach several receivers only through a random choice, such as of a pool member. Only the sets that depend
        # on such a choice are merged: they are the ones that grow when the choice is ignored.
        to_any_receiver = self._space.union(
            connections for connections in by_receiver.values() if connections != self._space.possibly(connections)
        )
        for receiver, connections in by_receiver.items():
            self._space.collect_garbage()
            for result, part in self._split_by_result(disposition, connections, to_any_receiver):
                if part:
                    yield receiver, result, part

    # From the outside

    def _list_outside(self) -> None:
        """Fill in each destination's "from_outside" entries.

        They cover answered connections, requests that arrive but are not answered on any path, and packets that expect no reply.
        """
        space = self._space
        reach = self._reach_recording_unsimulated(EXTERNAL_HOSTS, sender=None)
        answered = _without_outside(reach.by_location(Disposition.ANSWERED))
        arrived = _without_outside(reach.by_location(Disposition.ARRIVED))
        entries = list(self._results_by_receiver(Disposition.ANSWERED, answered))
        for receiver, requests in arrived.items():
            unanswered = space.possibly(requests) - space.possibly(answered.get(receiver, space.nothing))
            entries.append((receiver, "without_reply", unanswered & (space.valid - space.one_way)))
        entries += self._results_by_receiver(Disposition.ARRIVED, arrived)
        for receiver, result, connections in tracked(entries, "listing what external hosts reach"):
            for destination, traffic in self._traffic_by_client(
                receiver, result, connections, self._cloud.outside_addresses_for(receiver, space.client)
            ):
                destination["from_outside"].append(traffic)

    # From VMs

    def _list_pairs(self, branches: Mapping[str, list[Branch]], crowded: Mapping[FanOut, object]) -> None:
        """Fill in each destination's "from_vms" entries. VMs that can open the same connections share an entry.

        Args:
            branches: Each VM's successful connections, by VM name.
            crowded: The fan-outs that _list_fan_out() lists separately. Of the traffic through them, only that to the outside is listed
                here.
        """
        # Which addresses are external depends on the VM's own networks, so for traffic to the outside they are part of the key.
        senders: dict[tuple[str, Result, Connections, Connections | None], list[str]] = defaultdict(list)
        for vm_name, vm_branches in tracked(branches.items(), "listing the connections of VMs"):
            reach = SenderReachability(
                self._space, (self._only_to_outside(branch) if branch.fan_out in crowded else branch for branch in vm_branches)
            )
            outside = self._cloud.outside_addresses_for(self._vms[vm_name].port_id, self._space.server)
            for disposition in (Disposition.ANSWERED, Disposition.ARRIVED):
                for receiver, result, connections in self._results_by_receiver(disposition, reach.by_location(disposition)):
                    outside_addresses = outside if receiver == OUTSIDE else None
                    senders[receiver, result, connections, outside_addresses].append(vm_name)
        for (receiver, result, connections, outside_addresses), vms in senders.items():
            entries = (
                self._services_by_destination(receiver, connections)
                if outside_addresses is None
                else self._services_by_external_network(connections, outside_addresses)
            )
            for destination, services in entries:
                _add_senders(destination["from_vms"], FromVms(vms=list(vms), result=result, services=services))

    def _only_to_outside(self, branch: Branch) -> Branch:
        """Restrict one part of a VM's reachability (`branch`) to the connections that leave the cloud.

        The outside is a single receiver, so these can be listed for each VM even on a path that has too many receivers to list pair by
        pair.
        """
        return Branch(SenderReachability(self._space, [branch]).at(branch.disposition, OUTSIDE), branch.disposition, OUTSIDE)

    def _list_fan_out(self, fan_out_id: str, fan_out: FanOut, incoming: Sequence[_VmBranch]) -> LargeFanOut:
        """List a fan-out that many VMs share, such as a public network, in two halves instead of pair by pair.

        The half from the fan-out to each destination is added to that destination's "from_transits".

        Returns:
            The other half: the connections that reach the fan-out from each VM in `incoming`.
        """
        disposition = incoming[0].branch.disposition  # all branches into one fan-out have the same disposition
        sender_addresses = self._space.client.within(frozenset(member.branch.source_after_nat for member in incoming))
        accepted = list(self._results_by_receiver(disposition, _without_outside(fan_out.by_location)))
        for receiver, result, connections in tracked(accepted, "listing what shared networks reach"):
            for destination, traffic in self._traffic_by_client(receiver, result, connections, sender_addresses):
                destination["from_transits"].append({"transit": fan_out_id, **traffic})
        destination_addresses = self._space.union(self._space.servers_of(connections) for _receiver, _result, connections in accepted)
        return LargeFanOut(id=fan_out_id, senders=list(self._sender_entries(disposition, incoming, destination_addresses)))

    def _sender_entries(
        self, disposition: Disposition, incoming: Sequence[_VmBranch], destination_addresses: Connections
    ) -> Iterator[ToFanOut]:
        """Yield the "senders" entries of a shared path, such as a public network, grouping the VMs that can send the same traffic into it.

        Only connections to `destination_addresses`, the addresses behind that path, are compared. "seen_as" holds each VM's source address
        after NAT.
        """
        senders_by_connections: dict[Connections, list[_VmBranch]] = defaultdict(list)
        for vm_branch in incoming:
            senders_by_connections[vm_branch.branch.connections & destination_addresses].append(vm_branch)
        for connections, members in senders_by_connections.items():
            vms = [member.vm for member in members]
            seen_as = [str(member.branch.source_after_nat) for member in members]
            for result, part in self._split_by_result(disposition, connections, to_any_receiver=connections):
                for block in self._formatter.blocks(
                    self._pad_address_ranges(part, destination_addresses), all_servers=destination_addresses
                ):
                    yield {"vms": vms, "seen_as": seen_as, **_traffic_entry(block.servers, result, block.services)}

    def _pad_address_ranges(self, connections: Connections, destination_addresses: Connections) -> Connections:
        """Pad a set with irrelevant addresses, namely those not in `destination_addresses`, so that it prints as fewer ranges.

        The set is returned unchanged unless it has the same services for all of its destinations.
        """
        services = self._space.server.forget(connections)
        is_same_for_each = connections == services & self._space.servers_of(connections)
        return connections | (services - destination_addresses) if is_same_for_each else connections

    # Converting connection sets to matrix entries

    def _traffic_by_client(
        self, receiver: str, result: Result, connections: Connections, all_clients: Connections
    ) -> Iterator[tuple[Destination, Traffic]]:
        """Yield (destination, traffic entry) for the connections to one receiver, grouped by source address.

        The services open to every address in `all_clients` come first. Each group of clients with further access follows, with only its
        additional services.
        """
        client = self._space.client
        closed_to_some = client.forget(all_clients - connections)
        open_to_all = ~closed_to_some
        clients_by_access = {open_to_all: EVERY_ADDRESS}
        for access, ranges in client.partition(connections - open_to_all).items():
            if any(all_clients & client.within(values) for values in ranges):
                clients_by_access[access] = self._formatter.addresses(client, ranges, all_clients)
        for access, clients in clients_by_access.items():
            for destination, services in self._services_by_destination(receiver, access):
                yield destination, _traffic_entry(clients, result, services)

    def _services_by_destination(self, receiver: str, connections: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """Yield (destination entry, services such as "tcp/22") for each address at which the connections reach a receiver."""
        server = self._space.server
        for services, ranges in server.partition(connections).items():
            for addresses in each_address(self._formatter, server, ranges):
                yield self._get_or_add_destination(receiver, addresses), list(self._formatter.services(services))

    def _services_by_external_network(self, connections: Connections, outside: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """Yield (destination entry, services) for the connections to `outside` addresses, grouping networks with the same services."""
        for block in self._formatter.blocks(connections & outside, all_servers=outside):
            yield self._get_or_add_destination(OUTSIDE, block.servers), list(block.services)

    def _get_or_add_destination(self, receiver: str, addresses: Addresses) -> Destination:
        """Return the matrix entry for a receiver at these addresses, creating it without any senders on first use."""
        if (receiver, addresses) not in self._destinations:
            self._destinations[receiver, addresses] = Destination(
                name=receiver_name(self._topology, receiver),
                kind=receiver_kind(self._topology, receiver),
                id=receiver,
                addresses=list(addresses.prefixes),
                excepted=list(addresses.excepted),
                **self._owner_fields(receiver),
                from_outside=[],
                from_vms=[],
                from_transits=[],
            )
        return self._destinations[receiver, addresses]

    def _vm_entry(self, name: str, vm: RunningVm) -> Vm:
        network = names.device(self._topology, self._topology.ports[vm.port_id].device_id)
        return Vm(name=name, port=vm.port_id, address=vm.address, network=network.name, **self._owner_fields(vm.port_id))

    def _owner_fields(self, receiver: str) -> PortOwner:
        """Return the VM and project that own a port or router, and the UUIDs of its routers that have private networks."""
        router = self._topology.routers.get(receiver)
        owner = self._topology.directory.owner(vm_id=None, project=router.project) if router else self._topology.owner(receiver)
        return PortOwner(
            server=owner.server,
            server_name=owner.server_name,
            project=owner.project,
            project_name=owner.project_name,
            routers=[device for device in self._cloud.local_devices(receiver) if device in self._cloud.private_networks],
        )

    def _not_simulated_entry(self, reason: str, connections: Connections, sources: list[str]) -> Unknown:
        """Build the matrix entry for connections that could not be simulated. `sources` has the names of their senders."""
        blocks = self._formatter.blocks(connections, all_clients=self._cloud.engine.outside_addresses)
        return Unknown(sources=sources, connections=list(map(str, blocks)), reason=reason)


def _by_unique_name(vms: Sequence[RunningVm]) -> dict[str, RunningVm]:
    """Index VMs by name in sorted order, appending "(ADDRESS@PORT)" to names that are not unique.

    Different tenants choose the same names, and a port with several addresses appears once for each.
    """
    counts = Counter(vm.name for vm in vms)
    named = {vm.name if counts[vm.name] == 1 else f"{vm.name} ({vm.address}@{vm.port_id})": vm for vm in vms}
    return dict(sorted(named.items()))


def _crowded_fan_outs(branches: Mapping[str, list[Branch]]) -> dict[FanOut, list[_VmBranch]]:
    """Find the fan-outs (shared paths, such as a public network) that have too many sender-receiver pairs to list individually.

    Args:
        branches: Each VM's successful connections, by VM name.

    Returns:
        For each such fan-out, the VMs' branches that lead into it.
    """
    incoming = defaultdict(list)
    for vm_name, vm_branches in branches.items():
        for branch in vm_branches:
            if branch.fan_out:
                incoming[branch.fan_out].append(_VmBranch(vm_name, branch))
    return {fan_out: senders for fan_out, senders in incoming.items() if _is_crowded(len(senders), len(fan_out.by_location))}


def _is_crowded(senders: int, receivers: int) -> bool:
    """Return whether listing every sender-receiver pair would take far more entries than listing each endpoint once."""
    return senders * receivers > _MAX_PAIRS_PER_ENDPOINT * (senders + receivers)


def _without_outside(by_receiver: Mapping[str, Connections]) -> dict[str, Connections]:
    return {receiver: connections for receiver, connections in by_receiver.items() if receiver != OUTSIDE}


def _traffic_entry(addresses: Addresses, result: Result, services: Sequence[str]) -> Traffic:
    """Build the matrix entry for the services, such as "tcp/22", that pass from or to a set of addresses."""
    return Traffic(addresses=list(addresses.prefixes), excepted=list(addresses.excepted), result=result, services=list(services))


def _add_senders(entries: list[FromVms], new: FromVms) -> None:
    """Merge the VMs of `new` into the entry with the same result and services, or append `new` if there is no such entry."""
    for entry in entries:
        if (entry["result"], entry["services"]) == (new["result"], new["services"]):
            entry["vms"] = sorted(entry["vms"] + new["vms"])
            return
    entries.append(new)


def _exposed_first(destination: Destination) -> tuple[object, ...]:
    """Return a sort key that puts destinations reachable from the outside first, and VMs before other kinds."""
    return not destination["from_outside"], destination["kind"] != "vm", destination["name"], destination["id"], destination["addresses"]
