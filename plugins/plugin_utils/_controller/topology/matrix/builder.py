# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The matrix, listed by destination.

Where many senders meet many receivers, as on a public network, their pairs would be quadratic. Such a crowded fan-out is listed in
two halves: from each sender to the fan-out, and from there to each destination. The output calls it a "transit".
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ...texts import t
from ..explain import names
from ..model import Topology
from ..model.gaps import gaps
from ..progress import tracked
from ..running_vms import RunningVm
from ..symbolic import OUTSIDE, Connections, Disposition, SenderReachability, header_space
from ..symbolic.reach import Branch, FanOut
from ..symbolic.set_formatter import EVERY_ADDRESS, Addresses, SetFormatter
from .outages import as_if_up, outages
from .receivers import THE_OUTSIDE, each_address, receiver_kind, receiver_name
from .schema import Destination, FromVms, LargeFanOut, Matrix, PortOwner, Result, ToFanOut, Traffic, Unknown, Vm
from .symbolic_cloud import SymbolicCloud

_MAX_PAIRS_PER_ENDPOINT = 16  # a fan-out with more is crowded


class _VmBranch(Struct, frozen=True):
    """A branch of a VM's reach, with the VM's name."""

    vm: str
    branch: Branch


def build_matrix(topology: Topology) -> Matrix:
    """List the IPv4 connections of the VMs and of the outside, as if links, agents and BGP sessions were up. Raises NotComputed."""
    assumed_up = outages(topology)
    with as_if_up(topology) as configured, header_space(configured) as space:
        return _MatrixBuilder(SymbolicCloud(configured, space)).matrix(assumed_up)


def _left_out(topology: Topology) -> list[str]:
    """Describe what the matrix cannot cover, because it was not read or is not bound to a host."""
    unbound = [port for port in topology.ports.values() if port.server and not port.is_bound and not port.peer_id]
    by_kind = {
        "matrix.unread": "; ".join(gaps(topology)),
        "matrix.malformed": names.listing(f"{entry.kind} {entry.id}" for entry in topology.all_broken()),
        "matrix.unbound": names.listing(names.port(topology, port.id).name for port in unbound),
    }
    phrases = [t(key, names=listed) for key, listed in by_kind.items() if listed]
    return phrases if topology.uplinks else [t("matrix.no_uplink"), *phrases]


class _MatrixBuilder:
    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._topology = cloud.topology
        self._space = cloud.space
        self._formatter = SetFormatter(self._space)
        self._vms = _by_unique_name(cloud.vms.running)
        self._destinations: dict[tuple[str, Addresses], Destination] = {}
        self._unknown: dict[tuple[str, Connections], list[str]] = defaultdict(list)

    def matrix(self, assumed_up: list[str]) -> Matrix:
        """List what the outside reaches, then what each VM does: pair by pair, or in two halves where a fan-out is crowded."""
        vms = self._vms
        self._list_outside()
        branches = {
            vm_name: self._passing_branches(vm_name, vm) for vm_name, vm in tracked(vms.items(), "computing the connections of VMs")
        }
        crowded = _crowded_fan_outs(branches)
        self._list_pairs(branches, crowded)
        fan_outs = [self._list_fan_out(f"t{number}", fan_out, crowded[fan_out]) for number, fan_out in enumerate(crowded, 1)]
        return Matrix(
            vms=[self._vm(name, vm) for name, vm in vms.items()],
            destinations=sorted(self._destinations.values(), key=_open_ones_first),
            transits=fan_outs,
            not_outside=sorted(set(self._cloud.engine.never_outside)),
            private_networks={router: sorted(networks) for router, networks in self._cloud.private_networks.items()},
            not_simulated=[self._not_simulated(*unknown, sources) for unknown, sources in self._unknown.items()],
            unaddressed=sorted(names.port(self._topology, port).name for port in self._cloud.vms.unaddressed),
            left_out=_left_out(self._topology),
            assumed_up=assumed_up,
        )

    def _reach_noting_unknown(self, name: str, sender: RunningVm | None) -> SenderReachability:
        reach = self._cloud.reach(sender)
        for unknown in self._cloud.unknown(reach).items():
            self._unknown[unknown].append(name)
        return reach

    def _passing_branches(self, vm_name: str, vm: RunningVm) -> list[Branch]:
        branches = self._reach_noting_unknown(vm_name, vm).branches
        answered = [branch for branch in branches if branch.disposition is Disposition.ANSWERED]
        arrived = [branch for branch in branches if branch.disposition is Disposition.ARRIVED]
        one_way = [branch.only(self._space.one_way) for branch in arrived]
        return [branch for branch in (*answered, *one_way) if branch.connections]

    def _results(self, disposition: Disposition, connections: Connections, to_anybody: Connections) -> Iterator[tuple[Result, Connections]]:
        """Split one receiver's connections by result. to_anybody: those of all receivers, since any member may answer for a VIP."""
        space = self._space
        possible = space.possibly(connections) & space.valid
        if disposition is Disposition.ARRIVED:
            yield "one_way", possible & space.one_way
            return
        uncertain = space.possibly(possible - connections - to_anybody)
        yield "answered", possible - uncertain
        yield "on_some_paths", uncertain

    def _results_by_receiver(self, disposition: Disposition, sets: Mapping[str, Connections]) -> Iterator[tuple[str, Result, Connections]]:
        # Only sets that depend on chance can complete each other, and they are few.
        united = self._space.union(connections for connections in sets.values() if connections != self._space.possibly(connections))
        for receiver, connections in sets.items():
            self._space.collect_garbage()
            yield from ((receiver, result, part) for result, part in self._results(disposition, connections, united) if part)

    # From the outside

    def _list_outside(self) -> None:
        """Add to each destination what the outside gets to it: answered, unanswered on every path, or of a kind that needs no reply."""
        space = self._space
        reach = self._reach_noting_unknown(THE_OUTSIDE, None)
        answered = _without_outside(reach.by_location(Disposition.ANSWERED))
        arrived = _without_outside(reach.by_location(Disposition.ARRIVED))
        found = list(self._results_by_receiver(Disposition.ANSWERED, answered))
        for receiver, requests in arrived.items():
            unanswered = space.possibly(requests) - space.possibly(answered.get(receiver, space.nothing))
            found.append((receiver, "without_reply", unanswered & (space.valid - space.one_way)))
        found += self._results_by_receiver(Disposition.ARRIVED, arrived)
        for receiver, result, connections in tracked(found, "listing what the outside reaches"):
            for destination, traffic in self._by_client(receiver, result, connections, self._cloud.outside_for(receiver, space.client)):
                destination["from_outside"].append(traffic)

    # From VMs

    def _list_pairs(self, branches: Mapping[str, list[Branch]], crowded: Mapping[FanOut, object]) -> None:
        """Add to each destination the VMs that reach it, except through a crowded fan-out. VMs with equal sets share an entry."""
        senders: dict[tuple[str, Result, Connections, Connections | None], list[str]] = defaultdict(list)
        for vm_name, own_branches in tracked(branches.items(), "listing the connections of VMs"):
            reach = SenderReachability(
                self._space, (self._only_to_outside(branch) if branch.fan_out in crowded else branch for branch in own_branches)
            )
            outside = self._cloud.outside_for(self._vms[vm_name].port_id, self._space.server)
            for disposition in (Disposition.ANSWERED, Disposition.ARRIVED):
                for receiver, result, connections in self._results_by_receiver(disposition, reach.by_location(disposition)):
                    senders[receiver, result, connections, outside if receiver == OUTSIDE else None].append(vm_name)
        for (receiver, result, connections, among), vms in senders.items():
            found = self._by_destination(receiver, connections) if among is None else self._by_network(connections, among)
            for destination, services in found:
                _add_senders(destination["from_vms"], FromVms(vms=list(vms), result=result, services=services))

    def _only_to_outside(self, branch: Branch) -> Branch:
        """The part of a branch that leaves the cloud. The outside is a single receiver, so its pairs are always listed."""
        return Branch(SenderReachability(self._space, [branch]).at(branch.disposition, OUTSIDE), branch.disposition, OUTSIDE)

    def _list_fan_out(self, fan_out_id: str, fan_out: FanOut, incoming: Sequence[_VmBranch]) -> LargeFanOut:
        """Add to each destination what it accepts from a crowded fan-out. Returns the other half: what each VM gets to the fan-out."""
        disposition = incoming[0].branch.disposition  # all branches into one fan-out have the same
        sender_addresses = self._space.client.within(frozenset(member.branch.seen_as for member in incoming))
        accepted = list(self._results_by_receiver(disposition, _without_outside(fan_out.by_location)))
        for receiver, result, connections in tracked(accepted, "listing what shared networks reach"):
            for destination, traffic in self._by_client(receiver, result, connections, sender_addresses):
                destination["from_transits"].append({"transit": fan_out_id, **traffic})
        destination_addresses = self._space.union(self._servers_of(connections) for _receiver, _result, connections in accepted)
        return LargeFanOut(id=fan_out_id, senders=list(self._sender_entries(disposition, incoming, destination_addresses)))

    def _sender_entries(self, disposition: Disposition, incoming: Sequence[_VmBranch], served: Connections) -> Iterator[ToFanOut]:
        """Group the VMs that get the same connections to a fan-out. served: its destinations' addresses, and only these matter."""
        classes: dict[Connections, list[_VmBranch]] = defaultdict(list)
        for vm_branch in incoming:
            classes[vm_branch.branch.connections & served].append(vm_branch)
        for connections, members in classes.items():
            vms = [member.vm for member in members]
            seen_as = [str(member.branch.seen_as) for member in members]
            for result, part in self._results(disposition, connections, connections):
                for block in self._formatter.blocks(self._without_gaps(part, served), all_servers=served):
                    yield {"vms": vms, "seen_as": seen_as, **_traffic(block.servers, result, block.services)}

    def _without_gaps(self, connections: Connections, served: Connections) -> Connections:
        """If all servers have the same services, extend the set to the addresses outside `served`, so that it prints as fewer ranges."""
        services = self._space.server.forget(connections)
        is_same_for_each = connections == services & self._servers_of(connections)
        return connections | (services - served) if is_same_for_each else connections

    def _servers_of(self, connections: Connections) -> Connections:
        """The server addresses of a set that does not depend on chance, with any client and service."""
        space = self._space
        for variable in (space.client_port, space.server_port, space.protocol, space.fragment, space.client):
            connections = variable.forget(connections)
        return connections

    # Sets as entries

    def _by_client(
        self, receiver: str, result: Result, connections: Connections, among: Connections
    ) -> Iterator[tuple[Destination, Traffic]]:
        """A receiver's entries: first what is open to all clients in `among`, then what each class of them has in addition."""
        client = self._space.client
        open_to_all = ~client.forget(among - connections)
        classes = {open_to_all: EVERY_ADDRESS}
        for part, ranges in client.partition(connections - open_to_all).items():
            if any(among & client.within(values) for values in ranges):
                classes[part] = self._formatter.addresses(client, ranges, among)
        for part, clients in classes.items():
            for destination, services in self._by_destination(receiver, part):
                yield destination, _traffic(clients, result, services)

    def _by_destination(self, receiver: str, connections: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """Each address of a receiver with its services."""
        server = self._space.server
        for services, ranges in server.partition(connections).items():
            for addresses in each_address(self._formatter, server, ranges):
                yield self._destination(receiver, addresses), list(self._formatter.services(services))

    def _by_network(self, connections: Connections, outside: Connections) -> Iterator[tuple[Destination, list[str]]]:
        """Each group of outside networks with its services."""
        for block in self._formatter.blocks(connections & outside, all_servers=outside):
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

    def _vm(self, name: str, vm: RunningVm) -> Vm:
        network = names.device(self._topology, self._topology.ports[vm.port_id].device_id)
        return Vm(name=name, port=vm.port_id, address=vm.address, network=network.name, **self._home(vm.port_id))

    def _home(self, receiver: str) -> PortOwner:
        router = self._topology.routers.get(receiver)
        owner = self._topology.directory.owner(None, router.project) if router else self._topology.owner(receiver)
        return PortOwner(
            server=owner.server,
            server_name=owner.server_name,
            project=owner.project,
            project_name=owner.project_name,
            routers=[device for device in self._cloud.home_of(receiver) if device in self._cloud.private_networks],
        )

    def _not_simulated(self, reason: str, connections: Connections, sources: list[str]) -> Unknown:
        blocks = self._formatter.blocks(connections, all_clients=self._cloud.engine.outside_addresses)
        return Unknown(sources=sources, connections=list(map(str, blocks)), reason=reason)


def _by_unique_name(vms: Sequence[RunningVm]) -> dict[str, RunningVm]:
    """The guests by name, with ADDRESS@PORT added to duplicates: tenants choose the same names, and a port may have several addresses."""
    counts = Counter(vm.name for vm in vms)
    named = {vm.name if counts[vm.name] == 1 else f"{vm.name} ({vm.address}@{vm.port_id})": vm for vm in vms}
    return dict(sorted(named.items()))


def _crowded_fan_outs(branches: Mapping[str, list[Branch]]) -> dict[FanOut, list[_VmBranch]]:
    incoming = defaultdict(list)
    for vm_name, own_branches in branches.items():
        for branch in own_branches:
            if branch.fan_out:
                incoming[branch.fan_out].append(_VmBranch(vm_name, branch))
    return {fan_out: senders for fan_out, senders in incoming.items() if _is_crowded(len(senders), len(fan_out.by_location))}


def _is_crowded(senders: int, receivers: int) -> bool:
    return senders * receivers > _MAX_PAIRS_PER_ENDPOINT * (senders + receivers)


def _without_outside(sets: Mapping[str, Connections]) -> dict[str, Connections]:
    return {receiver: connections for receiver, connections in sets.items() if receiver != OUTSIDE}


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
