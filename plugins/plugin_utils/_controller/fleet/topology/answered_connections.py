# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find connections that were answered, although the simulation says that a problem blocks them (docs/internals/verdict.md#confirmation)."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from functools import cache

from ...network.endpoint import Endpoint, address, outside
from ...network.packet import TCP
from ...network.service import Service
from ...topology.explain import names
from ...topology.model import Topology
from ...topology.simulation import Disposition
from ...topology.traceroute import DropExplainer, Question, Reachability, round_trips
from ..agent.flows import FlowReplay, RevalidatedFlows


class AnsweredConnections:
    """The sampled TCP connections, compared with their simulated round trips only when a problem asks for that."""

    def __init__(self, topology: Topology, replays: Sequence[FlowReplay], revalidated: Iterable[RevalidatedFlows]) -> None:
        self._topology = topology
        self._requests = [replay for replay in replays if replay.flow.is_opening and replay.flow.received.protocol == TCP]
        # An agent that still follows an earlier topology says nothing about the present one.
        self._stale_hosts = {entry.host for entry in revalidated if entry.changed}
        self._explainer = DropExplainer(topology)
        self._blockers = cache(self._find_blockers)

    def refuting(self, culprits: Collection[str], vm_ports: Collection[str]) -> str:
        """Describe an answered connection that a problem should block. Return "" if there is none, or if another such connection failed.

        Args:
            culprits: The UUIDs of the objects that the problem blames.
            vm_ports: The UUIDs of the ports whose connections it concerns.
        """

        def is_blocked(request: FlowReplay) -> bool:
            return _may_concern(request, vm_ports) and not self._blockers(self._question(request)).isdisjoint(culprits)

        if any(is_blocked(request) for request in self._requests if request.has_failed):
            return ""
        current = (request for request in self._requests if request.host.name not in self._stale_hosts)
        answered = (request for request in current if request.was_answered_since_change(culprits))
        return next((names.headers(request.flow.received) for request in answered if is_blocked(request)), "")

    def _question(self, request: FlowReplay) -> Question:
        packet = request.flow.received
        port = self._topology.port(request.flow.port_id)
        source = outside(packet.source) if port.kind == "router" else Endpoint("vm", "", packet.source, port.id, packet.source_mac)
        return Question(source, address(packet.destination), Service(TCP, packet.destination_port))

    def _find_blockers(self, question: Question) -> set[str | None]:
        """Return the UUIDs of the objects that the simulation blames, if it blocks a connection on every path."""
        trips = round_trips(self._topology, question, self._explainer)
        if any(trip.verdict is not Reachability.BLOCKED for trip in trips):
            return set()
        explanations = filter(None, (trip.explanation for trip in trips))
        return {uuid for explanation in explanations for uuid in (explanation.subject.id, *explanation.nodes)}


def _may_concern(request: FlowReplay, vm_ports: Collection[str]) -> bool:
    """Return whether a connection is from or to one of these ports. The receiver of a packet that the simulation drops is unknown."""
    ends = (request.flow.port_id, *(end.port for end in request.outcome.terminations))
    return request.outcome.disposition is Disposition.DROPPED or any(port in vm_ports for port in ends)
