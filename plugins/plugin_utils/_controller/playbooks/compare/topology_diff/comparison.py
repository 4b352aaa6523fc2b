# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the connections that differ between two snapshots of a cloud.

Whole sets of connections are subtracted for each sender, which avoids visiting every pair of VMs.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import get_args

from msgspec import Struct
from msgspec.structs import replace

from ....network.ip import is_ipv4_address
from ....topology.explain import names
from ....topology.model import Topology
from ....topology.progress import tracked
from ....topology.running_vms import RunningVm
from ....topology.symbolic import OUTSIDE, Connections, Disposition, SenderReachability, header_space
from ....topology.symbolic.neighbours import UNKNOWN_ARP_ANSWER
from ....topology.symbolic.sets import AddressVariable
from ....topology.symbolic.symbolic_cloud import SymbolicCloud
from ....topology.witness import Sender, WitnessSimulator, explain_unknown
from .attribution import CONTRADICTED, Attribution
from .bound import Bound, find_bound
from .change import Change, Describer, Kind, NamedEndpoint
from .ipv6 import ipv6_filter_changes


class Changes(Struct, frozen=True):
    """The result of comparing two topologies.

    Attributes:
        changes: The changed connections, with losses first.
        contradicted: Example connections that differ in the symbolic sets but not in the simulator, which is a bug in this collection.
        added_vms: The names of the VMs that run only in the later topology.
        removed_vms: The names of the VMs that run only in the earlier topology, except stranded VMs.
        stranded: The VMs that are no longer active and whose host's agent has died, by host name.
        is_bounded: Whether only the connections that a changed object can affect were followed. The others are the same in both.
        not_simulated: The number of senders with followed connections that could not be computed in one topology or both.
        unaddressed: The number of running VMs without a known IPv4 address.
    """

    changes: list[Change]
    contradicted: list[str]
    added_vms: list[str]
    removed_vms: list[str]
    stranded: dict[str, list[NamedEndpoint]]
    is_bounded: bool
    not_simulated: int
    unaddressed: int


def changes(earlier: Topology, later: Topology) -> Changes:
    """Compare the connections that two topologies allow, and find the cause of each difference.

    A VM that appeared or disappeared does not count as a change, unless the outside can reach a new VM or a floating IP loses a service.

    Raises:
        NotComputed: The sets of connections could not be computed.
    """
    with header_space(earlier, later) as space:
        after = SymbolicCloud(later, space)
        before = after if earlier is later else SymbolicCloud(earlier, space)
        bound = find_bound(before, after)
        comparison = _Comparison(before, after, bound)
        all_changes = sorted([*comparison.changes(), *ipv6_filter_changes(before, after, bound)], key=_display_order)
    stranded, removed = _split_by_dead_agent(later, _vms_only_in(before, after))
    return Changes(
        changes=[change for change in all_changes if change.cause.edit is not CONTRADICTED],
        contradicted=[change.cause.example for change in all_changes if change.cause.edit is CONTRADICTED],
        added_vms=sorted({vm.name for vm in _vms_only_in(after, before)}),
        removed_vms=sorted({vm.name for vm in removed}),
        stranded=stranded,
        is_bounded=bound is not None,
        not_simulated=comparison.not_simulated,
        unaddressed=len({*before.vms.unaddressed, *after.vms.unaddressed}),
    )


class _Differences:
    """An accumulator for either all lost or all gained connections."""

    def __init__(self, kind: Kind, passing: SymbolicCloud, failing: SymbolicCloud, describer: Describer) -> None:
        """Work out which connections to ignore because their receiver exists in only one snapshot.

        Args:
            kind: "lost" or "gained".
            passing: The snapshot in which the connections pass: the earlier for losses, and the later for gains.
            failing: The snapshot in which they fail on some or all paths.
        """
        self._kind = kind
        self._space = passing.space
        self._simulator = WitnessSimulator(passing, failing, passing_is_later=kind == "gained")
        self._describer = describer
        receiver = self._space.receiver
        # `_to_absent_receivers` holds the connections to receivers that `failing` lacks. As a rule, these do not count as a change.
        new_or_gone = {*passing.topology.ports, *passing.topology.routers} - {*failing.topology.ports, *failing.topology.routers}
        vms = passing.vms.by_port.keys() - failing.vms.by_port.keys()
        self._to_absent_receivers = self._space.union(map(receiver.equal_to, sorted(new_or_gone | vms)))
        for port in passing.topology.router_ports:
            if port.address and port.id in new_or_gone:
                self._to_absent_receivers |= receiver.equal_to(port.device_id) & self._space.server.equal_to(port.address)
        # A new VM that the outside can reach does count.
        self._ignored_from_outside = (
            self._to_absent_receivers - receiver.within(frozenset(vms)) if kind == "gained" else self._to_absent_receivers
        )
        moved = _moved_floating_ips(passing.topology, failing.topology) if kind == "lost" else frozenset()
        self._to_moved_floating_ips = self._space.server.within(moved)
        # Senders are grouped by their failing connections, so that equal sets are explained together.
        self._failing_on_all_paths: dict[Connections, list[Sender]] = defaultdict(list)
        self._failing_on_some_paths: dict[Connections, list[Sender]] = defaultdict(list)

    def add(self, sender: Sender, better: Connections, worse: Connections) -> None:
        """Record a sender's connections that work in one snapshot, but fail on all paths or on some paths in the other.

        Paths differ by random choices, such as the uplink or pool member. A total failure is ignored if the receiver does not exist.

        Args:
            better: The working connections in the passing snapshot, labelled with their receivers.
            worse: The same for the failing snapshot.
        """
        space = self._space
        is_from_outside = sender.passing is None
        ignored = self._ignored_from_outside if is_from_outside else self._to_absent_receivers
        worse_to_any_receiver = space.receiver.forget(worse)
        # A floating IP outlives its VM, so a service that its new VM does not answer does count as lost.
        ignored -= self._to_moved_floating_ips - space.possibly(worse_to_any_receiver)
        # `better` keeps its random choices, so that an example can name the port that SNAT must pick.
        always_failing = better - space.possibly(worse) - ignored
        better_on_all_paths = space.certainly(space.receiver.forget(better))
        sometimes_failing = (
            (better - worse_to_any_receiver) & better_on_all_paths & space.possibly(worse_to_any_receiver)
        ) - always_failing
        self._failing_on_all_paths[always_failing].append(sender)
        self._failing_on_some_paths[sometimes_failing].append(sender)

    def changes(self) -> Iterator[Change]:
        """Find the causes of the recorded differences and yield them as changes, total failures before failures on some paths."""
        for differences, on_some_paths in ((self._failing_on_all_paths, False), (self._failing_on_some_paths, True)):
            attribution = Attribution(self._simulator)
            classes = tracked(differences.items(), "explaining the differences")
            parts = (part for difference, senders in classes for part in attribution.parts(difference, senders))
            yield from (replace(change, on_some_paths=on_some_paths) for change in self._describer.changes(self._kind, parts))


class _Comparison:
    """A comparison of the IPv4 connections of two snapshots, sender by sender."""

    def __init__(self, before: SymbolicCloud, after: SymbolicCloud, bound: Bound | None) -> None:
        """Prepare to compare the connections within a bound, or all if it is None."""
        self._bound = bound
        self._before = before
        self._after = after
        self._space = before.space
        self._describer = Describer(after, before)
        self._lost = _Differences("lost", before, after, Describer(before, after))
        self._gained = _Differences("gained", after, before, self._describer)
        self._newly_unknown: dict[str, dict[RunningVm | None, Connections]] = defaultdict(dict)
        self._vacated_addresses = frozenset(vm.address for vm in _vms_only_in(before, after))
        self.not_simulated = 0

    def changes(self) -> list[Change]:
        """Return the lost, gained and newly unknown connections of the outside and of each VM that runs in both snapshots."""
        outside_sender = (None, None)
        for old, new in tracked([outside_sender, *_common_vms(self._before, self._after)], "comparing the connections of VMs"):
            if scope := self._scope_of(old, new):
                self._compare(old, new, scope)
        return [*self._lost.changes(), *self._gained.changes(), *self._unknown_changes()]

    def _scope_of(self, old: RunningVm | None, new: RunningVm | None) -> Connections:
        """Return the connections of a VM, or of the outside for None, that may differ."""
        space, bound = self._space, self._bound
        if bound is None:
            return space.everything
        if old and new:
            may_all_differ = bound.has_all_of(old) or bound.has_all_of(new)
        else:
            may_all_differ = bool(space.client.within(bound.addresses.all) & self._after.engine.outside_addresses)
        return space.everything if may_all_differ else space.server.within(bound.addresses.all)

    def _compare(self, old: RunningVm | None, new: RunningVm | None, scope: Connections) -> None:
        """Record the connections that one sender has lost and gained, ignoring any that either snapshot cannot compute.

        Args:
            old: The sending VM in the earlier snapshot, or None for the outside.
            new: The same sender in the later snapshot.
            scope: The connections to follow.
        """
        space = self._space
        old_reach, new_reach = self._before.reach(old, scope), self._after.reach(new, scope)
        unknown = self._record_unknown(new, old_reach, new_reach)
        before, after = self._working_connections(old_reach), self._working_connections(new_reach)
        if before == after:
            return
        # The sets are large and their difference is small, so narrow them to the difference first.
        differing = (space.possibly(space.receiver.forget((before ^ after) - self._to_itself(old))) - unknown) & space.valid
        before = self._without_own_networks(old, before & differing)
        after = self._without_own_networks(old, after & differing)
        self._lost.add(Sender(passing=old, failing=new), before, after)
        self._gained.add(Sender(passing=new, failing=old), after, before)

    def _to_itself(self, sender: RunningVm | None) -> Connections:
        """Return the connections that never leave a VM: to the address that it sends from, or to a shared one that it holds itself."""
        space = self._space
        if sender is None:
            return space.nothing
        port = self._before.topology.neutron.ports.get(sender.port_id)
        pairs = (pair.removesuffix("/32") for pair in (port.address_pairs if port else None) or ())
        held = space.server.within(frozenset(pair for pair in pairs if is_ipv4_address(pair))) & space.receiver.equal_to(sender.port_id)
        return space.server.equal_to(sender.address) | held

    def _without_own_networks(self, sender: RunningVm | None, labelled: Connections) -> Connections:
        """Remove connections to or from outside addresses that overlap the tenant's own subnets in either snapshot.

        A new private subnet hides the same addresses outside the cloud, but nobody would call that a loss.

        Args:
            sender: The sending VM, whose subnets apply. None is the outside, in which case each receiver's subnets apply.
            labelled: The connections to filter, labelled with their receivers.
        """
        space = self._space
        if sender:
            return labelled & (self._external_in_both(sender.port_id, space.server) | ~space.receiver.equal_to(OUTSIDE))
        receivers_by_clients = defaultdict(list)
        for receiver in space.receiver.names:
            if receiver != OUTSIDE:
                receivers_by_clients[self._external_in_both(receiver, space.client)].append(receiver)
        return labelled & space.union(clients & space.receiver.within(frozenset(uuids)) for clients, uuids in receivers_by_clients.items())

    def _external_in_both(self, receiver: str, variable: AddressVariable) -> Connections:
        """Return the connections whose client or server address (`variable`) is external in both snapshots.

        Args:
            receiver: The UUID of a port or router. The private subnets of its own routers do not count as external.
        """
        return self._before.outside_addresses_for(receiver, variable) & self._after.outside_addresses_for(receiver, variable)

    def _working_connections(self, reach: SenderReachability) -> Connections:
        """Return a sender's connections that are answered, or that arrive and expect no reply, labelled with their receivers."""
        return reach.labelled(Disposition.ANSWERED) | reach.labelled(Disposition.ARRIVED, self._space.one_way)

    def _record_unknown(self, sender: RunningVm | None, old_reach: SenderReachability, new_reach: SenderReachability) -> Connections:
        """Record, by reason, a sender's connections that could be computed in the earlier snapshot but not in the later.

        Returns:
            All of the sender's connections that cannot be computed in one snapshot or both.
        """
        before = self._space.union(self._before.unsimulated_by_reason(old_reach).values())
        by_reason = self._after.unsimulated_by_reason(new_reach)
        for reason, connections in by_reason.items():
            if newly_unknown := connections - before - self._with_vacated_address(sender, reason):
                self._newly_unknown[reason][sender] = newly_unknown
        if before or by_reason:
            self.not_simulated += 1
        return self._space.union([before, *by_reason.values()])

    def _with_vacated_address(self, sender: RunningVm | None, reason: str) -> Connections:
        """Return the connections that cannot be computed only because they use the address of a VM that has disappeared.

        Without Neutron, it is unknown who answers ARP for an unused address. For any other `reason`, the set is empty. The client address
        only matters if the sender is the outside (None).
        """
        space = self._space
        if reason != UNKNOWN_ARP_ANSWER:
            return space.nothing
        as_client = space.nothing if sender else space.client.within(self._vacated_addresses)
        return space.server.within(self._vacated_addresses) | as_client

    def _unknown_changes(self) -> Iterator[Change]:
        """Yield one Change for each reason why connections can no longer be computed, with an example from the first sender."""
        for reason, by_sender in self._newly_unknown.items():
            (sender, connections), *_others = by_sender.items()
            cause = explain_unknown(self._before, self._after, sender, self._space.example(connections), reason)
            yield self._describer.unknown(cause, list(by_sender), self._space.union(by_sender.values()))


def _common_vms(before: SymbolicCloud, after: SymbolicCloud) -> Iterator[tuple[RunningVm, RunningVm]]:
    """Yield (earlier entry, later entry) for each address of each VM that runs in both snapshots.

    If the port no longer has the address, the earlier entry is paired with the port's first address.
    """
    for old in before.vms.running:
        successors = after.vms.by_port.get(old.port_id)
        if successors:
            yield old, next((new for new in successors if new.address == old.address), successors[0])


def _moved_floating_ips(earlier: Topology, later: Topology) -> frozenset[str]:
    """Return the floating IP addresses that are associated in both topologies, but with different ports."""
    old, new = earlier.neutron.associated_floating_ips, later.neutron.associated_floating_ips
    return frozenset(address for address in old.keys() & new.keys() if old[address].port_id != new[address].port_id)


def _vms_only_in(cloud: SymbolicCloud, other: SymbolicCloud) -> list[RunningVm]:
    """Return the VMs that run in `cloud` but not in `other`. A port that could not be decoded in `other` is assumed to be running."""
    ports_in_other = other.vms.by_port.keys() | other.topology.ports.malformed
    return [vm for vm in cloud.vms.running if vm.port_id not in ports_in_other]


def _split_by_dead_agent(topology: Topology, vms: list[RunningVm]) -> tuple[dict[str, list[NamedEndpoint]], list[NamedEndpoint]]:
    """Split VMs into ({host name: the VMs still bound to that host, whose agent is dead}, all other VMs)."""
    dead_host_ids = {host.id for host in topology.hosts.values() if host.alive is False}
    by_host = defaultdict(list)
    others = []
    for vm in vms:
        port = topology.ports.get(vm.port_id)
        if port and port.host_id in dead_host_ids:
            by_host[names.host(topology, port.host_id)].append(NamedEndpoint.of_vm(vm))
        else:
            others.append(NamedEndpoint.of_vm(vm))
    return dict(sorted(by_host.items())), others


def _display_order(change: Change) -> tuple[object, ...]:
    """Return a key that sorts changes by kind, then with changes from the outside first, then with the most endpoint pairs first."""
    pairs = len(change.sources) * len(change.destinations)
    is_from_vm = bool(change.sources[0].id)
    return get_args(Kind).index(change.kind), is_from_vm, -pairs, change.cause.edit.text, min(change.destinations)
