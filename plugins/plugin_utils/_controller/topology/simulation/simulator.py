# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All outcomes of a packet."""

from __future__ import annotations

from collections import deque

from ...network.packet import Packet
from ..model import Port, Rule, Topology
from . import dhcp, ports, router
from .chains import run_filters
from .outcome import Disposition, DropReason, Outcome, State, Termination
from .packet_context import Assumptions, Choices, GeneratedPacket, PacketContext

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


def simulate(
    topology: Topology, port_id: str, packet: Packet, state: State | None = None, assumptions: Assumptions | None = None
) -> list[Outcome]:
    """Everything that can become of a packet that enters at a port. Never empty, and never raises for a broken topology.

    state  from the outcome of an earlier packet, such as the request that this one replies to
    world  what is known beyond the API

    If there are more than MAX_OUTCOMES, the rest stand as one that is not simulated.
    """
    state = state or State()
    outcomes: list[Outcome] = []
    pending: deque[list[int]] = deque([[]])
    while pending and len(outcomes) < MAX_OUTCOMES:
        context = PacketContext(topology, assumptions or Assumptions(), Choices(pending.popleft()), state, packet)
        outcomes.append(_simulate_from_host(context, port_id))
        pending += context.choices.alternatives()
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
    context = PacketContext(topology, Assumptions(), Choices([]), State(), packet, device=port.device_id, passing=port.id)
    if is_inbound:
        context.first_port = context.in_port = port
    else:
        context.out_port = port
    dropping = run_filters(context, [port.in_filter if is_inbound else port.out_filter])
    if dropping:
        return _finish(context, [Termination(Disposition.DROPPED, packet, port.device_id, port.id, DropReason.RULE, dropping)])
    return _finish(context, [context.termination(Disposition.DELIVERED)])


def _simulate_from_host(context: PacketContext, port_id: str) -> Outcome:
    """Walk a packet that a host sends into a port. Only its first headers and device decide whether it is a reply (ConnTrackState).

    Metadata comes first, then DHCP, then the port (PacketWorkflow).
    """

    def go() -> list[Termination]:
        port = context.topology.port(port_id)
        context.first_port = port
        context.device = port.device_id
        context.is_return = context.packet.is_trackable and (context.device, context.packet.flow) in context.state.connections
        dhcp.answer_metadata(context, port)
        dhcp.answer_dhcp(context, port)
        return ports.enter(context, port)

    before = context.state
    terminations = ports.run_to_end(context, go)
    if all(termination.reason in _FORGETTING for termination in terminations):
        context.remember(bindings=before.bindings)
    return _finish(context, terminations)


def _simulate_generated(origin: PacketContext, answer: GeneratedPacket) -> Outcome:
    """Walk a packet that MidoNet generated. It is filtered from its first port on, and counts as return traffic (ConnTrackState)."""
    topology = origin.topology
    context = PacketContext(
        topology, origin.assumptions, origin.choices, origin.state, answer.packet, device=origin.device, conditions=origin.conditions
    )
    context.is_return = answer.packet.is_trackable

    def go() -> list[Termination]:
        port = topology.port(answer.port) if answer.port else router.send(context, topology.routers[origin.device])
        return ports.leave(context, port)

    return _finish(context, ports.run_to_end(context, go))


def _finish(context: PacketContext, terminations: list[Termination]) -> Outcome:
    # This ends, because only a request is answered and an error gets no error.
    answer = _simulate_generated(context, context.answer) if context.answer else None
    return Outcome(tuple(context.steps), tuple(terminations), answer, tuple(context.conditions), context.state, frozenset(context.chains))
