# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All outcomes of a packet."""

from __future__ import annotations

from collections import deque

from ...network.packet import Packet
from ..model import Port, Rule, Topology
from . import dhcp, ports, router
from .chains import run_filters
from .outcome import Disposition, DropReason, Termination, Outcome, State
from .packet_context import Choices, GeneratedPacket, Walk, Assumptions

MAX_OUTCOMES = 64
# After these drops the agent discards the NAT bindings that the packet made, so an ICMP error cannot return through them
# (ErrorDrop in PacketWorkflow; case healthy/50).
_FORGETTING = (
    DropReason.TTL,
    DropReason.NEXT_HOP_OFF_LINK,
    DropReason.BLACKHOLE_ROUTE,
    DropReason.TOO_MANY_DEVICES,
    DropReason.NO_ARP_ANSWER,
)


def simulate(topology: Topology, port_id: str, packet: Packet, state: State | None = None, assumptions: Assumptions | None = None) -> list[Outcome]:
    """Everything that can become of a packet that enters at a port. Never empty, and never raises for a broken topology.

    state  from the outcome of an earlier packet, such as the request that this one replies to
    world  what is known beyond the API

    If there are more than MAX_OUTCOMES, the rest stand as one that is not simulated.
    """
    state = state or State()
    outcomes: list[Outcome] = []
    pending: deque[list[int]] = deque([[]])
    while pending and len(outcomes) < MAX_OUTCOMES:
        walk = Walk(topology, assumptions or Assumptions(), Choices(pending.popleft()), state, packet)
        outcomes.append(_simulate_from_host(walk, port_id))
        pending += walk.choices.alternatives()
    if pending:
        rest = Termination(Disposition.NOT_SIMULATED, packet, "", detail=f"there are more than {MAX_OUTCOMES} possible outcomes")
        outcomes.append(Outcome((), (rest,), None, (), state))
    return outcomes


def deciding_rule(topology: Topology, port: Port, packet: Packet, is_inbound: bool) -> Rule | None:
    """The rule with which one filter of a port accepts or drops the first packet of a connection; None if it passes without one.

    is_inbound  the packet goes from the port into its device

    Raises NotSimulated or MalformedAddress.
    """
    outcome = filter_outcome(topology, port, packet, is_inbound)
    accepting = (step.rule for step in outcome.steps if step.rule and step.rule.type == "accept")
    return outcome.terminations[0].rule or next(accepting, None)


def filter_outcome(topology: Topology, port: Port, packet: Packet, is_inbound: bool) -> Outcome:
    """The walk behind deciding_rule(). A packet that passes counts as delivered. Raises NotSimulated or MalformedAddress."""
    walk = Walk(topology, Assumptions(), Choices([]), State(), packet, device=port.device_id, passing=port.id)
    if is_inbound:
        walk.first_port = walk.in_port = port
    else:
        walk.out_port = port
    dropping = run_filters(walk, [port.in_filter if is_inbound else port.out_filter])
    if dropping:
        return _finish(walk, [Termination(Disposition.DROPPED, packet, port.device_id, port.id, DropReason.RULE, dropping)])
    return _finish(walk, [walk.termination(Disposition.DELIVERED)])


def _simulate_from_host(walk: Walk, port_id: str) -> Outcome:
    """Walk a packet that a host sends into a port. Only its first headers and device decide whether it is a reply (ConnTrackState).

    Metadata comes first, then DHCP, then the port (PacketWorkflow).
    """

    def go() -> list[Termination]:
        port = walk.topology.port(port_id)
        walk.first_port = port
        walk.device = port.device_id
        walk.is_return = walk.packet.is_trackable and (walk.device, walk.packet.flow) in walk.state.connections
        dhcp.answer_metadata(walk, port)
        dhcp.answer_dhcp(walk, port)
        return ports.enter(walk, port)

    before = walk.state
    terminations = ports.run_to_end(walk, go)
    if all(termination.reason in _FORGETTING for termination in terminations):
        walk.remember(bindings=before.bindings)
    return _finish(walk, terminations)


def _simulate_generated(origin: Walk, answer: GeneratedPacket) -> Outcome:
    """Walk a packet that MidoNet generated. It is filtered from its first port on, and counts as return traffic (ConnTrackState)."""
    topology = origin.topology
    walk = Walk(topology, origin.assumptions, origin.choices, origin.state, answer.packet, device=origin.device, conditions=origin.conditions)
    walk.is_return = answer.packet.is_trackable

    def go() -> list[Termination]:
        port = topology.port(answer.port) if answer.port else router.send(walk, topology.routers[origin.device])
        return ports.leave(walk, port)

    return _finish(walk, ports.run_to_end(walk, go))


def _finish(walk: Walk, terminations: list[Termination]) -> Outcome:
    # This ends, because only a request is answered and an error gets no error.
    answer = _simulate_generated(walk, walk.answer) if walk.answer else None
    return Outcome(tuple(walk.steps), tuple(terminations), answer, tuple(walk.conditions), walk.state, frozenset(walk.chains))
