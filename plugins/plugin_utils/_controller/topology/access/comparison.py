# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections in which two versions of a cloud differ. Each sender's rows are subtracted, so no pair of VMs is visited."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple, get_args

from ..explain import names
from ..guests import Guest
from ..model import Topology
from ..progress import tracked
from ..symbolic import OUTSIDE, Connections, Fate, Row, header_space
from ..symbolic.neighbours import UNKNOWN_ARP_ANSWER
from ..symbolic.sets import AddressVariable
from .attribution import CONTRADICTED, Attribution
from .change import Change, Describer, End, Kind
from .ipv6 import filter_changes
from .snapshot import Snapshot
from .witness import Examiner, Sender, explain_unknown


class Changes(NamedTuple):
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
    stranded: dict[str, list[End]]
    not_simulated: int
    unaddressed: int


def changes(earlier: Topology, later: Topology) -> Changes:
    """VMs that came or went are no change, unless the outside reaches a new one or a floating IP loses a service. Raises NotComputed."""
    with header_space(earlier, later) as space:
        before, after = Snapshot(earlier, space), Snapshot(later, space)
        comparison = _Comparison(before, after)
        found = sorted([*comparison.changes(), *filter_changes(before, after)], key=_order)
    went = _by_failed_host(later, _only_in(before, after))
    return Changes(
        changes=[change for change in found if change.cause.edit is not CONTRADICTED],
        contradicted=[change.cause.example for change in found if change.cause.edit is CONTRADICTED],
        came=sorted({guest.name for guest in _only_in(after, before)}),
        went=sorted({end.name for end in went.pop("", ())}),
        stranded=went,
        not_simulated=comparison.not_simulated,
        unaddressed=len({*before.guests.unaddressed, *after.guests.unaddressed}),
    )


class _Direction:
    """What passes in one snapshot, and on fewer paths in the other: all that is lost, or all that is gained."""

    def __init__(self, kind: Kind, passing: Snapshot, failing: Snapshot, describer: Describer) -> None:
        self._kind = kind
        self._space = passing.space
        self._examiner = Examiner(passing, failing, passing_is_later=kind == "gained")
        self._describer = describer
        receiver = self._space.receiver
        new_or_gone = {*passing.topology.ports, *passing.topology.routers} - {*failing.topology.ports, *failing.topology.routers}
        vms = passing.guests.by_port.keys() - failing.guests.by_port.keys()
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
        """better, worse: the sender's labelled connections in the two snapshots."""
        space = self._space
        absent = self._absent if sender.passing else self._absent_for_outside
        to_anybody = space.receiver.forget(worse)
        # A floating IP outlives its VM, so it has lost what the next VM does not answer.
        absent -= self._taken_over - space.possibly(to_anybody)
        # With chance, so that its example tells the port that SNAT must pick.
        entirely = better - space.possibly(worse) - absent
        was_certain = space.certainly(space.receiver.forget(better))
        partly = ((better - to_anybody) & was_certain & space.possibly(to_anybody)) - entirely
        self._entirely[entirely].append(sender)
        self._partly[partly].append(sender)

    def changes(self) -> Iterator[Change]:
        for differences, on_some_paths in ((self._entirely, False), (self._partly, True)):
            attribution = Attribution(self._examiner)
            classes = tracked(differences.items(), "explaining the differences")
            parts = (part for difference, senders in classes for part in attribution.parts(difference, senders))
            yield from (change._replace(on_some_paths=on_some_paths) for change in self._describer.changes(self._kind, parts))


class _Comparison:
    def __init__(self, before: Snapshot, after: Snapshot) -> None:
        self._before = before
        self._after = after
        self._space = before.space
        self._describer = Describer(after, before)
        self._lost = _Direction("lost", before, after, Describer(before, after))
        self._gained = _Direction("gained", after, before, self._describer)
        self._newly_unknown: dict[str, dict[Guest | None, Connections]] = defaultdict(dict)
        self._vacated = frozenset(guest.address for guest in _only_in(before, after))
        self.not_simulated = 0

    def changes(self) -> list[Change]:
        for old, new in tracked([(None, None), *_common_guests(self._before, self._after)], "comparing the connections of VMs"):
            self._compare(old, new)
        return [*self._lost.changes(), *self._gained.changes(), *self._unknown_changes()]

    def _compare(self, old: Guest | None, new: Guest | None) -> None:
        space = self._space
        old_row, new_row = self._before.row(old), self._after.row(new)
        unknown = self._note_unknown(new, old_row, new_row)
        before, after = self._passing(old_row), self._passing(new_row)
        if before == after:
            return
        # The rows are large and what differs is small, so all further steps get only that.
        differing = (space.possibly(space.receiver.forget(before ^ after)) - unknown) & space.valid
        before, after = self._without_own_networks(old, before & differing), self._without_own_networks(old, after & differing)
        self._lost.add(Sender(old, new), before, after)
        self._gained.add(Sender(new, old), after, before)

    def _without_own_networks(self, sender: Guest | None, labelled: Connections) -> Connections:
        """A tenant's new subnet hides the same private addresses outside, which nobody would call a loss."""
        space = self._space
        if sender:
            return labelled & (self._outside_for(sender.port_id, space.server) | ~space.receiver.equal_to(OUTSIDE))
        receivers_by_clients = defaultdict(list)
        for end in space.receiver.names:
            if end != OUTSIDE:
                receivers_by_clients[self._outside_for(end, space.client)].append(end)
        return labelled & space.union(clients & space.receiver.within(frozenset(ends)) for clients, ends in receivers_by_clients.items())

    def _outside_for(self, end: str, variable: AddressVariable) -> Connections:
        return self._before.outside_for(end, variable) & self._after.outside_for(end, variable)

    def _passing(self, row: Row) -> Connections:
        return row.labelled(Fate.ANSWERED) | row.labelled(Fate.ARRIVED, self._space.one_way)

    def _note_unknown(self, sender: Guest | None, old_row: Row, new_row: Row) -> Connections:
        """Returns what is unknown on either side."""
        before = self._space.union(self._before.unknown(old_row).values())
        by_reason = self._after.unknown(new_row)
        for reason, connections in by_reason.items():
            if newly := connections - before - self._with_vacated_address(sender, reason):
                self._newly_unknown[reason][sender] = newly
        self.not_simulated += bool(before or by_reason)
        return self._space.union([before, *by_reason.values()])

    def _with_vacated_address(self, sender: Guest | None, reason: str) -> Connections:
        """Without Neutron, nothing tells who has the address of a VM that went, as for every unused one."""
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


def _common_guests(before: Snapshot, after: Snapshot) -> Iterator[tuple[Guest, Guest]]:
    """An address that a port no longer has is compared with its first one."""
    for old in before.guests.running:
        successors = after.guests.by_port.get(old.port_id)
        if successors:
            yield old, next((new for new in successors if new.address == old.address), successors[0])


def _moved_floating_ips(earlier: Topology, later: Topology) -> frozenset[str]:
    old, new = earlier.neutron.associated_floating_ips, later.neutron.associated_floating_ips
    return frozenset(address for address in old.keys() & new.keys() if old[address].port_id != new[address].port_id)


def _only_in(own: Snapshot, other: Snapshot) -> list[Guest]:
    """A port that could not be decoded may well be running."""
    elsewhere = other.guests.by_port.keys() | other.topology.ports.malformed
    return [guest for guest in own.guests.running if guest.port_id not in elsewhere]


def _by_failed_host(topology: Topology, guests: list[Guest]) -> dict[str, list[End]]:
    """By the name of the host that they are still bound to, if its agent is dead; the others are under ""."""
    dead = {host.id for host in topology.hosts.values() if host.alive is False}
    by_host = defaultdict(list)
    for guest in guests:
        port = topology.ports.get(guest.port_id)
        host = names.host(topology, port.host_id) if port and port.host_id in dead else ""
        by_host[host].append(End.of_guest(guest))
    return dict(sorted(by_host.items()))


def _order(change: Change) -> tuple[object, ...]:
    """By kind; then those from the outside, and the largest."""
    pairs = len(change.sources) * len(change.destinations)
    return get_args(Kind).index(change.kind), bool(change.sources[0].id), -pairs, change.cause.edit.text, min(change.destinations)
