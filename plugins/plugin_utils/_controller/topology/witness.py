# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate one example of the changed connections, the witness, in both snapshots.

The symbolic sets show which connections changed. Simulating a witness shows why.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from itertools import product

from msgspec import Struct
from msgspec.structs import replace

from ..network.endpoint import Endpoint, address, outside
from .edits import Edit, LocatedEdit, PathSegment, TopologyVersions, find_edit, presence_edits
from .edits.neutron import floating_ip_updates
from .running_vms import RunningVm
from .simulation import Assumptions
from .symbolic import OUTSIDE, Connections, Example, Space
from .symbolic.symbolic_cloud import SymbolicCloud
from .traceroute import DropExplainer, Question, Reachability, RoundTrip, ask, round_trips, trace_command, vm, worst


class Sender(Struct, frozen=True):
    """A sending VM in the snapshot where its connections pass, and in the snapshot where they fail. Both are None for the outside."""

    passing: RunningVm | None
    failing: RunningVm | None


class Witness(Struct, frozen=True):
    """An example connection that represents a set of changed connections.

    Attributes:
        receiver: The UUID of the receiving port or router, or OUTSIDE.
        connection: The example as a set, labelled with its receiver.
    """

    example: Example
    receiver: str
    connection: Connections


class Cause(Struct, frozen=True):
    """An edit, with an example of a connection that it changed.

    Attributes:
        example: The connection in words, such as "tcp/22 from 10.0.0.5 to 10.0.1.7".
        command: The command that traces the connection, or "" if it cannot be traced.
        question: The connection as input for the simulator, if available.
    """

    edit: Edit
    example: str
    command: str = ""
    question: Question | None = None

    @classmethod
    def with_example(cls, edit: Edit, question: Question, example: Example) -> Cause:
        """Build the Cause for an edit, with the description and trace command of a connection that demonstrates it."""
        connection = f"{question.service} from {question.source.address} to {example.server}"
        return cls(edit, connection, trace_command(question, example.snat_port), question)


def pick_witness(space: Space, labelled: Connections) -> Witness:
    """Pick the most typical connection from a non-empty set of connections that are labelled with their receivers."""
    example = space.example(labelled)
    connection = space.client.equal_to(example.client) & space.server.equal_to(example.server) & space.of_service(example.service)
    receiver = space.receiver.names[space.receiver.lowest(labelled & connection)]
    return Witness(example, receiver, connection & space.receiver.equal_to(receiver))


def _source(running_vm: RunningVm | None, example: Example) -> Endpoint:
    """Return the sending endpoint: the VM, or the example's client address outside the cloud if there is no VM."""
    return running_vm.endpoint() if running_vm else outside(example.client)


def explain_unknown(before: SymbolicCloud, after: SymbolicCloud, sender: RunningVm | None, example: Example, reason: str) -> Cause:
    """Build the Cause for a connection that can no longer be computed, naming the edit on its path if there is one.

    Args:
        sender: The sending VM, or None for the outside.
        reason: Why the symbolic engine could not compute the connection.
    """
    question = Question(_source(sender, example), address(example.server), example.service)
    old, new = (worst(round_trips(cloud.topology, question, cloud.null_explainer, _assumptions(example))) for cloud in (before, after))
    located = find_edit(TopologyVersions(before.topology, after.topology, examined_is_later=False), old.outcomes, new.outcomes)
    edit = Edit(located.edit.object_id, f"{located.edit.text}, and {reason}") if located else Edit(object_id="", text=reason)
    return Cause.with_example(edit, question, example)


def _assumptions(example: Example) -> Assumptions:
    """Return the simulator settings that match the symbolic engine's assumptions for an example, so that their results agree."""
    return Assumptions(agent_metadata=False, snat_port=example.snat_port)


class WitnessSimulator:
    """A simulator for connections that work in the snapshot `passing`, and fail on some or all paths in the snapshot `failing`."""

    def __init__(self, passing: SymbolicCloud, failing: SymbolicCloud, passing_is_later: bool) -> None:
        self.passing = passing
        self.failing = failing
        self.versions = TopologyVersions(passing.topology, failing.topology, passing_is_later)
        self._explainer = DropExplainer(failing.topology)

    def cause(self, edit: Edit, running_vm: RunningVm | None, witness: Witness) -> Cause:
        """Build the Cause for an edit, with the witness as its example connection and trace command.

        A load balancer's VIP is traced by address, because a trace to one pool member fails if another member is picked.

        Args:
            running_vm: The sender, or None for the outside.
        """
        question = _question(self.passing, running_vm, witness)
        if witness.example.server in self._vip_addresses:
            question = replace(question, destination=address(witness.example.server))
        return Cause.with_example(edit, question, witness.example)

    @cached_property
    def _vip_addresses(self) -> set[str | None]:
        """The addresses of all load balancer VIPs, and the floating IPs that lead to them."""
        topology = self.passing.topology
        fixed = {vip.address for vip in topology.vips.values()}
        return fixed | {floating.address for floating in topology.neutron.floating_ips.values() if floating.fixed_address in fixed}

    def locate_edit(self, sender: Sender, witness: Witness) -> LocatedEdit | None:
        """Simulate an example connection in both snapshots, and find the edit that makes it fail in one.

        An edit of the receiver itself is preferred to an edit on the path. If neither exists, the result only describes what blocks the
        connection.

        Returns:
            The edit, or None if the simulator sees no difference.
        """
        passed = [trip for trip in _simulate(self.passing, sender.passing, witness) if _reaches(trip, witness.receiver)]
        failed = [trip for trip in _simulate(self.failing, sender.failing, witness) if not _reaches(trip, witness.receiver)]
        is_from_outside = sender.passing is None
        if passed and is_from_outside and not self.failing.topology.uplinks:
            # Without an uplink, a packet from outside has nowhere to start, so there is no failing path to compare.
            return self._uplink_edit(passed[0])
        if not passed or not failed:
            return None
        # A reply that lacks flow state because a port group changed has no edit on its path, so do not search there.
        # But if both snapshots lack the same state, an edit on the path must have made the reply depend on that state.
        state_sharing_differs = (
            self.passing.null_explainer.flow_state.gateways_lacking_state != self._explainer.flow_state.gateways_lacking_state
        )
        failed_on_path = [trip for trip in failed if not (trip.lacks_state and state_sharing_differs)]
        located = self._receiver_edit(witness) or self._path_edit(passed, failed_on_path)
        return located or LocatedEdit(
            self._describe_blocker(_question(self.failing, sender.failing, witness), _assumptions(witness.example))
        )

    def _uplink_edit(self, trip: RoundTrip) -> LocatedEdit | None:
        """Return an edit if the uplink by which a request entered the cloud exists or is active in only one snapshot, otherwise None."""
        uplink_id = str(trip.outcomes[0].steps[0].port)
        edit = next(presence_edits(self.versions, uplink_id), None)
        return LocatedEdit(edit) if edit else None

    def _receiver_edit(self, witness: Witness) -> LocatedEdit | None:
        """Return an edit if the receiving port exists, is linked or is active in only one snapshot, otherwise None.

        If the port has gone and the target address is a floating IP that was moved or disassociated, that edit is returned instead.
        """
        port = self.passing.topology.ports.get(witness.receiver)
        if port is None:
            return None
        segment = PathSegment(port.device_id, port.id, is_reply=False)
        edit = next(presence_edits(self.versions, port.id), None)
        if edit and not self.versions.examined_is_later:
            edit = next(floating_ip_updates(self.versions, witness.example.server), edit)
        return LocatedEdit(edit, segment) if edit else None

    def _path_edit(self, passed: Sequence[RoundTrip], failed: Sequence[RoundTrip]) -> LocatedEdit | None:
        """Compare successful round trips with failed ones, and return the first edit found on their paths, or None.

        Pairs that use the same uplink, route and pool member differ least, so they are compared first.
        """
        pairs = sorted(product(passed, failed), key=lambda pair: len(set(pair[0].conditions) ^ set(pair[1].conditions)))
        for passed_trip, failed_trip in pairs:
            located = find_edit(self.versions, passed_trip.outcomes, failed_trip.outcomes)
            if located:
                return located
        return None

    def _describe_blocker(self, question: Question, assumptions: Assumptions) -> Edit:
        """Build a fallback Edit that only describes what blocks a connection, for when no object on its path has changed."""
        explanation = ask(self.failing.topology, question, assumptions, self._explainer).round_trip.explanation
        text = explanation.text if explanation else "somebody else answers"
        return Edit(object_id="", text=f"until now, {text}" if self.versions.examined_is_later else text)


def _question(cloud: SymbolicCloud, running_vm: RunningVm | None, witness: Witness) -> Question:
    """Convert an example connection into the simulator's input. `running_vm` is the sender, or None for the outside."""
    return Question(_source(running_vm, witness.example), _destination(cloud, witness), witness.example.service)


def _destination(cloud: SymbolicCloud, witness: Witness) -> Endpoint:
    """Return the endpoint that receives an example connection: the outside, a running VM, a router's address or another port.

    For a VM with several addresses, the entry for the target address is preferred.
    """
    target_address = witness.example.server
    if witness.receiver == OUTSIDE:
        return outside(target_address)
    vms = cloud.vms.by_port.get(witness.receiver)
    if vms:
        return next((candidate for candidate in vms if candidate.address == target_address), vms[0]).endpoint(target_address)
    if witness.receiver in cloud.topology.routers:
        return address(target_address)
    return vm(cloud.topology, witness.receiver, target_address)


def _simulate(cloud: SymbolicCloud, running_vm: RunningVm | None, witness: Witness) -> list[RoundTrip]:
    """Simulate an example connection from a VM or the outside (None), and return the round trips whose result is known."""
    trips = round_trips(cloud.topology, _question(cloud, running_vm, witness), cloud.null_explainer, _assumptions(witness.example))
    return [trip for trip in trips if trip.verdict is not Reachability.UNKNOWN]


def _reaches(trip: RoundTrip, receiver: str) -> bool:
    """Return whether a round trip succeeds and is answered by the expected receiver.

    Success alone is not enough, because another device may answer for a router's address.

    Args:
        receiver: The UUID of a port or router, or OUTSIDE, which accepts any port.
    """
    if trip.verdict is not Reachability.REACHES or trip.request is None:
        return False
    if trip.arrival:
        return receiver in (OUTSIDE, trip.arrival.port)
    # The request did not leave by any port, so a virtual device answered it.
    return trip.request.terminations[0].device == receiver
