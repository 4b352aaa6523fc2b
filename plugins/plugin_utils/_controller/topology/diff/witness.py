# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One connection of a difference, walked by the simulator in both versions. Sets decide what changed; this tells why."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from itertools import product

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import Endpoint, address, outside
from ..matrix.symbolic_cloud import SymbolicCloud
from ..running_vms import RunningVm
from ..simulation import Assumptions
from ..symbolic import OUTSIDE, Connections, Example, Space
from ..traceroute import DropExplainer, Question, Reachability, RoundTrip, ask, round_trips, trace_command, vm, worst
from .edits import Edit, LocatedEdit, PathSegment, Versions, find_edit, presence_edits
from .edits.neutron import floating_ip_updates


class Sender(Struct, frozen=True):
    """A guest in the version in which its connections pass, and in that in which they fail. Both are None for the outside."""

    passing: RunningVm | None
    failing: RunningVm | None


class Witness(Struct, frozen=True):
    """One connection that stands for a set. receiver: a UUID, or OUTSIDE. connection: the example as a labelled set."""

    example: Example
    receiver: str
    connection: Connections


class Cause(Struct, frozen=True):
    """An edit with one connection that it changed. command: empty if trace cannot follow that."""

    edit: Edit
    example: str
    command: str = ""
    question: Question | None = None

    @classmethod
    def shown_by(cls, edit: Edit, question: Question, example: Example) -> Cause:
        connection = f"{question.service} from {question.source.address} to {example.server}"
        return cls(edit, connection, trace_command(question, example.snat_port), question)


def pick_witness(space: Space, labelled: Connections) -> Witness:
    """The most ordinary connection of a labelled set that is not empty."""
    example = space.example(labelled)
    connection = space.client.equal_to(example.client) & space.server.equal_to(example.server) & space.of_service(example.service)
    receiver = space.receiver.names[space.receiver.lowest(labelled & connection)]
    return Witness(example, receiver, connection & space.receiver.equal_to(receiver))


def _source(running_vm: RunningVm | None, example: Example) -> Endpoint:
    return running_vm.endpoint() if running_vm else outside(example.client)


def explain_unknown(before: SymbolicCloud, after: SymbolicCloud, sender: RunningVm | None, example: Example, reason: str) -> Cause:
    """The reason for which a connection is no longer computed, with any edit on its path."""
    question = Question(_source(sender, example), address(example.server), example.service)
    old, new = (worst(round_trips(side.topology, question, side.undecided, _assumptions(example))) for side in (before, after))
    found = find_edit(Versions(before.topology, after.topology, own_is_later=False), old.outcomes, new.outcomes)
    edit = Edit(found.edit.object_id, f"{found.edit.text}, and {reason}") if found else Edit("", reason)
    return Cause.shown_by(edit, question, example)


def _assumptions(example: Example) -> Assumptions:
    """What the engine assumes."""
    return Assumptions(agent_metadata=False, snat_port=example.snat_port)


class WitnessSimulator:
    """Walks connections that pass in one snapshot, and fail in the other on some path or on all."""

    def __init__(self, passing: SymbolicCloud, failing: SymbolicCloud, passing_is_later: bool) -> None:
        self.passing = passing
        self.failing = failing
        self.versions = Versions(passing.topology, failing.topology, passing_is_later)
        self._explainer = DropExplainer(failing.topology)

    def cause(self, edit: Edit, running_vm: RunningVm | None, witness: Witness) -> Cause:
        """An edit with its example and trace command. A VIP is traced by address: a trace to one member fails if another is picked."""
        question = _question(self.passing, running_vm, witness)
        if witness.example.server in self._vip_addresses:
            question = replace(question, destination=address(witness.example.server))
        return Cause.shown_by(edit, question, witness.example)

    @cached_property
    def _vip_addresses(self) -> set[str | None]:
        topology = self.passing.topology
        fixed = {vip.address for vip in topology.vips.values()}
        return fixed | {floating.address for floating in topology.neutron.floating_ips.values() if floating.fixed_address in fixed}

    def examine(self, sender: Sender, witness: Witness) -> LocatedEdit | None:
        """The edit that makes the difference; None if the simulator sees no difference."""
        passed = [trip for trip in _simulate(self.passing, sender.passing, witness) if _reaches(trip, witness.receiver)]
        failed = [trip for trip in _simulate(self.failing, sender.failing, witness) if not _reaches(trip, witness.receiver)]
        if passed and sender.passing is None and not self.failing.topology.uplinks:  # there the simulator has nowhere to start
            return next(map(LocatedEdit, presence_edits(self.versions, str(passed[0].outcomes[0].steps[0].port))), None)
        if not passed or not failed:
            return None
        # Port groups are on no path. But if both versions lack the same state, an edit on the path has made the reply depend on it.
        groups_differ = self.passing.undecided.flow_state.uninformed != self._explainer.flow_state.uninformed
        on_path = [trip for trip in failed if not (trip.lacks_state and groups_differ)]
        found = self._receiver_edit(witness) or self._path_edit(passed, on_path)
        return found or LocatedEdit(self._blocker(_question(self.failing, sender.failing, witness), _assumptions(witness.example)))

    def _receiver_edit(self, witness: Witness) -> LocatedEdit | None:
        """The edit if the receiver itself came or went; it outranks edits on the path. If it went, prefer the edit of its floating IP."""
        port = self.passing.topology.ports.get(witness.receiver)
        if port is None:
            return None
        segment = PathSegment(port.device_id, port.id, is_reply=False)
        edit = next(presence_edits(self.versions, port.id), None)
        if edit and not self.versions.own_is_later:
            edit = next(floating_ip_updates(self.versions, witness.example.server), edit)
        return LocatedEdit(edit, segment) if edit else None

    def _path_edit(self, passed: Sequence[RoundTrip], failed: Sequence[RoundTrip]) -> LocatedEdit | None:
        """The first edit on the paths. Round trips with the same uplink, route and pool member differ least, so they come first."""
        pairs = sorted(product(passed, failed), key=lambda pair: len(set(pair[0].conditions) ^ set(pair[1].conditions)))
        return next(filter(None, (find_edit(self.versions, good.outcomes, bad.outcomes) for good, bad in pairs)), None)

    def _blocker(self, question: Question, assumptions: Assumptions) -> Edit:
        """The fallback if no object on the path differs: an Edit that only says what blocks the connection."""
        explanation = ask(self.failing.topology, question, assumptions, self._explainer).round_trip.explanation
        text = explanation.text if explanation else "somebody else answers"
        return Edit("", f"until now, {text}" if self.versions.own_is_later else text)


def _question(cloud: SymbolicCloud, running_vm: RunningVm | None, witness: Witness) -> Question:
    return Question(_source(running_vm, witness.example), _destination(cloud, witness), witness.example.service)


def _destination(cloud: SymbolicCloud, witness: Witness) -> Endpoint:
    target_address = witness.example.server
    if witness.receiver == OUTSIDE:
        return outside(target_address)
    vms = cloud.vms.by_port.get(witness.receiver)
    if vms:
        return next((candidate for candidate in vms if candidate.address == target_address), vms[0]).endpoint(target_address)
    return address(target_address) if witness.receiver in cloud.topology.routers else vm(cloud.topology, witness.receiver, target_address)


def _simulate(cloud: SymbolicCloud, running_vm: RunningVm | None, witness: Witness) -> list[RoundTrip]:
    """The round trips that could be simulated."""
    trips = round_trips(cloud.topology, _question(cloud, running_vm, witness), cloud.undecided, _assumptions(witness.example))
    return [trip for trip in trips if trip.verdict is not Reachability.UNKNOWN]


def _reaches(trip: RoundTrip, receiver: str) -> bool:
    """Whether a round trip succeeds with this receiver. Somebody else may answer for a router's address."""
    if trip.verdict is not Reachability.REACHES or trip.request is None:
        return False
    if trip.arrival:
        return receiver in (OUTSIDE, trip.arrival.port)
    return trip.request.terminations[0].device == receiver
