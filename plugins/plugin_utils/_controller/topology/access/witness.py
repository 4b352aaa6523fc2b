# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One connection of a difference, walked by the simulator in both versions. Sets decide what changed; this tells why."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from itertools import product
from typing import NamedTuple

from ...network.endpoint import Endpoint, address, outside
from ..guests import Guest
from ..reachability import Decider, Question, Reachability, RoundTrip, ask, round_trips, trace_command, vm
from ..simulation import World
from ..symbolic import OUTSIDE, Connections, Example, Space
from .edits import Edit, Found, Place, Versions, find_edit, presence_edits
from .snapshot import Snapshot


class Sender(NamedTuple):
    """A guest in the version in which its connections pass, and in that in which they fail. Both are None for the outside."""

    passing: Guest | None
    failing: Guest | None


class Witness(NamedTuple):
    """receiver: as the end of a row. connection: the example as a set."""

    example: Example
    receiver: str
    connection: Connections


class Cause(NamedTuple):
    """An edit with one connection that it changed. command: empty if trace cannot follow that."""

    edit: Edit
    example: str
    command: str = ""

    @classmethod
    def shown_by(cls, edit: Edit, question: Question, example: Example) -> Cause:
        source, _destination, service = question
        return cls(edit, f"{service} from {source.address} to {example.server}", trace_command(question, example.snat_port))


def pick_witness(space: Space, labelled: Connections) -> Witness:
    """Of a set that is not empty."""
    example = space.example(labelled)
    connection = space.client.equal_to(example.client) & space.server.equal_to(example.server) & space.of_service(example.service)
    receiver = space.receiver.names[space.receiver.lowest(labelled & connection)]
    return Witness(example, receiver, connection & space.receiver.equal_to(receiver))


def source_of(guest: Guest | None, example: Example) -> Endpoint:
    return guest.endpoint() if guest else outside(example.client)


class Examiner:
    """Walks connections that pass in one snapshot, and fail in the other on some path or on all."""

    def __init__(self, passing: Snapshot, failing: Snapshot, passing_is_later: bool) -> None:
        self.passing = passing
        self.failing = failing
        self.versions = Versions(passing.topology, failing.topology, passing_is_later)

    def question(self, guest: Guest | None, witness: Witness) -> Question:
        return Question(source_of(guest, witness.example), self._destination(witness), witness.example.service)

    def cause(self, edit: Edit, guest: Guest | None, witness: Witness) -> Cause:
        """A trace to one member of a pool would fail whenever the balancer picks another, so a VIP is traced as such."""
        question = self.question(guest, witness)
        if witness.example.server in self._vip_addresses:
            question = question._replace(destination=address(witness.example.server))
        return Cause.shown_by(edit, question, witness.example)

    @cached_property
    def _vip_addresses(self) -> set[str | None]:
        topology = self.passing.topology
        fixed = {vip.address for vip in topology.vips.values()}
        return fixed | {floating.address for floating in topology.neutron.floating_ips.values() if floating.fixed_address in fixed}

    def examine(self, sender: Sender, witness: Witness) -> Found | None:
        """The edit that makes the difference; None if the simulator sees no difference."""
        world = World(agent_metadata=False, snat_port=witness.example.snat_port)
        passed = [trip for trip in _walk(self.passing, self.question(sender.passing, witness), world) if _reaches(trip, witness.receiver)]
        question = self.question(sender.failing, witness)
        known = (trip for trip in _walk(self.failing, question, world) if trip.verdict is not Reachability.UNKNOWN)
        failed = [trip for trip in known if not _reaches(trip, witness.receiver)]
        if not passed or not failed:
            return None
        found = self._receiver_edit(witness.receiver) or self._path_edit(passed, failed)
        return found or Found(self._obstacle(question, world))

    def _destination(self, witness: Witness) -> Endpoint:
        dialled = witness.example.server
        if witness.receiver == OUTSIDE:
            return outside(dialled)
        guests = self.passing.guests.by_port.get(witness.receiver)
        if guests:
            return next((guest for guest in guests if guest.address == dialled), guests[0]).endpoint(dialled)
        return vm(self.passing.topology, witness.receiver, dialled) if witness.receiver in self.passing.topology.ports else address(dialled)

    def _receiver_edit(self, receiver: str) -> Found | None:
        """All on the way to a new VM is new, but the VM is the news."""
        port = self.passing.topology.ports.get(receiver)
        if port is None:
            return None
        place = Place(port.device_id, port.id, is_reply=False)
        return next((Found(edit, place) for edit in presence_edits(self.versions, receiver)), None)

    def _path_edit(self, passed: Sequence[RoundTrip], failed: Sequence[RoundTrip]) -> Found | None:
        """Round trips with the same uplink, route and pool member differ in the least."""
        pairs = sorted(product(passed, failed), key=lambda pair: len(set(pair[0].conditions) ^ set(pair[1].conditions)))
        return next(filter(None, (find_edit(self.versions, good.outcomes, bad.outcomes) for good, bad in pairs)), None)

    def _obstacle(self, question: Question, world: World) -> Edit:
        """What stops the connection, for want of an object that differs."""
        decision = ask(self.failing.topology, question, world, self._decider).round_trip.decision
        text = decision.text if decision else "it is dropped"
        return Edit("", f"until now, {text}" if self.versions.own_is_later else text)

    @cached_property
    def _decider(self) -> Decider:
        return Decider(self.failing.topology)


def _walk(snapshot: Snapshot, question: Question, world: World) -> tuple[RoundTrip, ...]:
    return round_trips(snapshot.topology, question, snapshot.undecided, world)


def _reaches(trip: RoundTrip, receiver: str) -> bool:
    """A router is asked for by an address, which somebody else may answer for in the other version."""
    if trip.verdict is not Reachability.REACHES:
        return False
    reached = trip.arrival.port if trip.arrival else trip.outcomes[0].endings[0].device
    return receiver in (reached, OUTSIDE)
