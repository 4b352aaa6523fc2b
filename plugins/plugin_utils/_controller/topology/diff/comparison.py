# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections in which two versions of a cloud differ. Whole sets are subtracted for each sender, so no pair of VMs is visited."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import get_args

from msgspec import Struct
from msgspec.structs import replace

from ..explain import names
from ..matrix.symbolic_cloud import SymbolicCloud
from ..model import Topology
from ..progress import tracked
from ..running_vms import RunningVm
from ..symbolic import OUTSIDE, Connections, Disposition, SenderReachability, header_space
from ..symbolic.neighbours import UNKNOWN_ARP_ANSWER
from ..symbolic.sets import AddressVariable
from .attribution import CONTRADICTED, Attribution
from .change import Change, Describer, Kind, NamedEndpoint
from .ipv6 import filter_changes
from .witness import Sender, WitnessSimulator, explain_unknown


class Changes(Struct, frozen=True):
    """All that differs between two topologies.

    changes        lost ones first
    contradicted   examples that differ by the sets and not by the simulator, which is an error of this collection
    came, went     names of the VMs that run on one side only
    stranded       by the name of a host whose agent has died since, its VMs
    not_simulated  the number of senders with connections that are unknown on either side
    unaddressed    the number of running VMs without a known IPv4 address
    """

    changes: list[Change]
    contradicted: list[str]
    came: list[str]
    went: list[str]
    stranded: dict[str, list[NamedEndpoint]]
    not_simulated: int
    unaddressed: int


def changes(earlier: Topology, later: Topology) -> Changes:
    """Compare the connections of two topologies.

    VMs that came or went are no change, unless the outside reaches a new one or a floating IP loses a service. Raises NotComputed.
    """
    with header_space(earlier, later) as space:
        before, after = SymbolicCloud(earlier, space), SymbolicCloud(later, space)
        comparison = _Comparison(before, after)
        found = sorted([*comparison.changes(), *filter_changes(before, after)], key=_order)
    went = _by_failed_host(later, _only_in(before, after))
    return Changes(
        changes=[change for change in found if change.cause.edit is not CONTRADICTED],
        contradicted=[change.cause.example for change in found if change.cause.edit is CONTRADICTED],
        came=sorted({vm.name for vm in _only_in(after, before)}),
        went=sorted({vm.name for vm in went.pop("", ())}),
        stranded=went,
        not_simulated=comparison.not_simulated,
        unaddressed=len({*before.vms.unaddressed, *after.vms.unaddressed}),
    )


class _Differences:
    """What passes in one snapshot, and on fewer paths in the other: all that is lost, or all that is gained."""

    def __init__(self, kind: Kind, passing: SymbolicCloud, failing: SymbolicCloud, describer: Describer) -> None:
        self._kind = kind
        self._space = passing.space
        self._simulator = WitnessSimulator(passing, failing, passing_is_later=kind == "gained")
        self._describer = describer
        receiver = self._space.receiver
        # `_absent` holds the connections to receivers that `failing` lacks. As a rule, these do not count as a change.
        new_or_gone = {*passing.topology.ports, *passing.topology.routers} - {*failing.topology.ports, *failing.topology.routers}
        vms = passing.vms.by_port.keys() - failing.vms.by_port.keys()
        self._absent = self._space.union(map(receiver.equal_to, sorted(new_or_gone | vms)))
        for port in passing.topology.router_ports:
            if port.address and port.id in new_or_gone:
                self._absent |= receiver.equal_to(port.device_id) & self._space.server.equal_to(port.address)
        self._absent_for_outside = self._absent - receiver.within(frozenset(vms)) if kind == "gained" else self._absent
        moved = _moved_floating_ips(passing.topology, failing.topology) if kind == "lost" else frozenset()
        self._taken_over = self._space.server.within(moved)
        # Senders by their difference: of those that fail on all paths, and on some.
        self._entirely: dict[Connections, list[Sender]] = defaultdict(list)
        self._partly: dict[Connections, list[Sender]] = defaultdict(list)

    def add(self, sender: Sender, better: Connections, worse: Connections) -> None:
        """Note what a sender has in `better` and lacks in `worse`, on all paths or on some. Both are labelled sets."""
        space = self._space
        absent = self._absent if sender.passing else self._absent_for_outside
        to_anybody = space.receiver.forget(worse)
        # A floating IP outlives its VM, so it has lost what the next VM does not answer.
        absent -= self._taken_over - space.possibly(to_anybody)
        # `better` keeps its chance variables, so that an example can name the port that SNAT must pick.
        entirely = better - space.possibly(worse) - absent
        was_certain = space.certainly(space.receiver.forget(better))
        partly = ((better - to_anybody) & was_certain & space.possibly(to_anybody)) - entirely
        self._entirely[entirely].append(sender)
        self._partly[partly].append(sender)

    def changes(self) -> Iterator[Change]:
        for differences, on_some_paths in ((self._entirely, False), (self._partly, True)):
            attribution = Attribution(self._simulator)
            classes = tracked(differences.items(), "explaining the differences")
            parts = (part for difference, senders in classes for part in attribution.parts(difference, senders))
            yield from (replace(change, on_some_paths=on_some_paths) for change in self._describer.changes(self._kind, parts))


class _Comparison:
    def __init__(self, before: SymbolicCloud, after: SymbolicCloud) -> None:
        self._before = before
        self._after = after
        self._space = before.space
        self._describer = Describer(after, before)
        self._lost = _Differences("lost", before, after, Describer(before, after))
        self._gained = _Differences("gained", after, before, self._describer)
        self._newly_unknown: dict[str, dict[RunningVm | None, Connections]] = defaultdict(dict)
        self._vacated = frozenset(vm.address for vm in _only_in(before, after))
        self.not_simulated = 0

    def changes(self) -> list[Change]:
        for old, new in tracked([(None, None), *_common_vms(self._before, self._after)], "comparing the connections of VMs"):
            self._compare(old, new)
        return [*self._lost.changes(), *self._gained.changes(), *self._unknown_changes()]

    def _compare(self, old: RunningVm | None, new: RunningVm | None) -> None:
        """Record what one sender has lost and gained. old, new: the VM in each version; both None for the outside."""
        space = self._space
        old_reach, new_reach = self._before.reach(old), self._after.reach(new)
        unknown = self._note_unknown(new, old_reach, new_reach)
        before, after = self._passing(old_reach), self._passing(new_reach)
        if before == after:
            return
        # The sets are large and what differs is small, so all further steps get only that.
        differing = (space.possibly(space.receiver.forget(before ^ after)) - unknown) & space.valid
        before, after = self._without_own_networks(old, before & differing), self._without_own_networks(old, after & differing)
        self._lost.add(Sender(old, new), before, after)
        self._gained.add(Sender(new, old), after, before)

    def _without_own_networks(self, sender: RunningVm | None, labelled: Connections) -> Connections:
        """Leave out the outside addresses that a tenant's own subnets hide in either version. Nobody would call that a loss."""
        space = self._space
        if sender:
            return labelled & (self._outside_for(sender.port_id, space.server) | ~space.receiver.equal_to(OUTSIDE))
        receivers_by_clients = defaultdict(list)
        for receiver in space.receiver.names:
            if receiver != OUTSIDE:
                receivers_by_clients[self._outside_for(receiver, space.client)].append(receiver)
        return labelled & space.union(clients & space.receiver.within(frozenset(uuids)) for clients, uuids in receivers_by_clients.items())

    def _outside_for(self, receiver: str, variable: AddressVariable) -> Connections:
        return self._before.outside_for(receiver, variable) & self._after.outside_for(receiver, variable)

    def _passing(self, reach: SenderReachability) -> Connections:
        """The connections that work, labelled with their receiver: they are answered, or they arrive and expect no reply."""
        return reach.labelled(Disposition.ANSWERED) | reach.labelled(Disposition.ARRIVED, self._space.one_way)

    def _note_unknown(self, sender: RunningVm | None, old_reach: SenderReachability, new_reach: SenderReachability) -> Connections:
        """Note the connections that have become unknown. Returns all that are unknown in either version."""
        before = self._space.union(self._before.unknown(old_reach).values())
        by_reason = self._after.unknown(new_reach)
        for reason, connections in by_reason.items():
            if newly := connections - before - self._with_vacated_address(sender, reason):
                self._newly_unknown[reason][sender] = newly
        self.not_simulated += bool(before or by_reason)
        return self._space.union([before, *by_reason.values()])

    def _with_vacated_address(self, sender: RunningVm | None, reason: str) -> Connections:
        """The connections that are unknown only because a VM went. Without Neutron, any unused address has an unknown owner."""
        space = self._space
        if reason != UNKNOWN_ARP_ANSWER:
            return space.nothing
        as_client = space.nothing if sender else space.client.within(self._vacated)
        return space.server.within(self._vacated) | as_client

    def _unknown_changes(self) -> Iterator[Change]:
        for reason, by_sender in self._newly_unknown.items():
            (sender, connections), *_others = by_sender.items()
            cause = explain_unknown(self._before, self._after, sender, self._space.example(connections), reason)
            yield self._describer.unknown(cause, list(by_sender), self._space.union(by_sender.values()))


def _common_vms(before: SymbolicCloud, after: SymbolicCloud) -> Iterator[tuple[RunningVm, RunningVm]]:
    """The old and new guest for each VM that runs in both versions. An address that is gone is paired with the port's first."""
    for old in before.vms.running:
        successors = after.vms.by_port.get(old.port_id)
        if successors:
            yield old, next((new for new in successors if new.address == old.address), successors[0])


def _moved_floating_ips(earlier: Topology, later: Topology) -> frozenset[str]:
    old, new = earlier.neutron.associated_floating_ips, later.neutron.associated_floating_ips
    return frozenset(address for address in old.keys() & new.keys() if old[address].port_id != new[address].port_id)


def _only_in(own: SymbolicCloud, other: SymbolicCloud) -> list[RunningVm]:
    """The guests that run only in `own`. A port that could not be decoded in `other` may well be running there."""
    elsewhere = other.vms.by_port.keys() | other.topology.ports.malformed
    return [vm for vm in own.vms.running if vm.port_id not in elsewhere]


def _by_failed_host(topology: Topology, vms: list[RunningVm]) -> dict[str, list[NamedEndpoint]]:
    """Group VMs by the name of the host that they are still bound to, if its agent is dead. All other VMs are under the key ""."""
    dead = {host.id for host in topology.hosts.values() if host.alive is False}
    by_host = defaultdict(list)
    for vm in vms:
        port = topology.ports.get(vm.port_id)
        host = names.host(topology, port.host_id) if port and port.host_id in dead else ""
        by_host[host].append(NamedEndpoint.of_vm(vm))
    return dict(sorted(by_host.items()))


def _order(change: Change) -> tuple[object, ...]:
    """Sort key: by kind, then changes from the outside first, then the most pairs first."""
    pairs = len(change.sources) * len(change.destinations)
    is_from_vm = bool(change.sources[0].id)
    return get_args(Kind).index(change.kind), is_from_vm, -pairs, change.cause.edit.text, min(change.destinations)
