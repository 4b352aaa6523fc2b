# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The simulator's entry points, which follow a packet through the whole topology or through one port filter."""

from __future__ import annotations

from collections import deque
from functools import partial

from ...network.packet import Packet
from ..model import Port, Rule, Topology
from . import dhcp, ports, router
from .chains import run_filters
from .outcome import Disposition, DropReason, SimulatedPath, State, Termination
from .packet_context import Assumptions, Choices, GeneratedPacket, PacketContext

MAX_OUTCOMES = 64
# After these drops the agent discards the NAT bindings that the packet made, so an ICMP error cannot return through them
# (ErrorDrop in PacketWorkflow; case healthy/50).
_DROPS_THAT_DISCARD_NAT = (
    DropReason.TTL,
    DropReason.NEXT_HOP_OFF_LINK,
    DropReason.BLACKHOLE_ROUTE,
    DropReason.TOO_MANY_DEVICES,
    DropReason.NO_ARP_ANSWER,
)


def simulate(
    topology: Topology, port_id: str, packet: Packet, state: State | None = None, assumptions: Assumptions | None = None
) -> list[SimulatedPath]:
    """Return every possible outcome for a packet that a host sends into a port.

    The simulation is repeated for each combination of random choices and unknown facts. A broken topology raises no exception.

    Args:
        state: The agents' state from an earlier outcome, such as that of the request to which this packet replies.
        assumptions: Known facts that are not stored in the topology.

    Returns:
        At least one outcome. All outcomes beyond MAX_OUTCOMES are represented by a single NOT_SIMULATED outcome.
    """
    state = state or State()
    outcomes: list[SimulatedPath] = []
    pending: deque[list[int]] = deque([[]])  # for each run still to do, the options to take at its first branch points
    while pending and len(outcomes) < MAX_OUTCOMES:
        context = PacketContext(topology, assumptions or Assumptions(), Choices(pending.popleft()), state, packet)
        outcomes.append(_simulate_from_host(context, port_id))
        pending += context.choices.alternatives()
    if pending:
        overflow = Termination(Disposition.NOT_SIMULATED, packet, device="", detail=f"there are more than {MAX_OUTCOMES} possible outcomes")
        outcomes.append(SimulatedPath(steps=(), terminations=(overflow,), answer=None, conditions=(), state=state))
    return outcomes


def simulate_arp_request(topology: Topology, port: Port, request: Packet, assumptions: Assumptions) -> SimulatedPath:
    """Return the first outcome of an ARP request that a router sends out of its port, or that a VM sends into its bridge port."""
    context = PacketContext(topology, assumptions, Choices([]), State(), request, device=port.device_id)
    if port.kind != "router":
        return _simulate_from_host(context, port.id)
    return _build_outcome(context, ports.run_to_end(context, partial(ports.leave, context, port)))


def deciding_rule(topology: Topology, port: Port, packet: Packet, is_inbound: bool) -> Rule | None:
    """Return the rule in a port's filter that accepts or drops a connection's first packet, or None if the packet passes by default.

    Args:
        is_inbound: Whether the packet goes from the port into its device, which is egress for a VM.

    Raises:
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    outcome = filter_outcome(topology, port, packet, is_inbound)
    accepting_rules = (step.rule for step in outcome.steps if step.rule and step.rule.type == "accept")
    dropping_rule = outcome.terminations[0].rule
    return dropping_rule or next(accepting_rules, None)


def filter_outcome(topology: Topology, port: Port, packet: Packet, is_inbound: bool) -> SimulatedPath:
    """Simulate a connection's first packet through a single filter of a port. A packet that passes counts as delivered.

    Args:
        is_inbound: Whether the packet goes from the port into its device, which is egress for a VM.

    Raises:
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    context = PacketContext(topology, Assumptions(), Choices([]), State(), packet, device=port.device_id, current_port_id=port.id)
    if is_inbound:
        context.first_port = context.in_port = port
    else:
        context.out_port = port
    dropping_rule = run_filters(context, [port.in_filter if is_inbound else port.out_filter])
    if dropping_rule:
        return _build_outcome(context, [Termination(Disposition.DROPPED, packet, port.device_id, port.id, DropReason.RULE, dropping_rule)])
    return _build_outcome(context, [context.termination(Disposition.DELIVERED)])


def _simulate_from_host(context: PacketContext, port_id: str) -> SimulatedPath:
    """Run one simulation of a packet that a host sends into a port.

    The agent tries its metadata proxy first, then DHCP, and then normal forwarding (MidoNet's PacketWorkflow). Whether the packet is a
    reply depends only on its original headers and its first device (ConnTrackState).
    """

    def simulate_path() -> list[Termination]:
        port = context.topology.port(port_id)
        context.first_port = port
        context.device = port.device_id
        context.is_return = context.packet.is_trackable and (context.device, context.packet.flow) in context.state.connections
        dhcp.answer_metadata(context, port)
        dhcp.answer_dhcp(context, port)
        return ports.enter(context, port)

    initial_state = context.state
    terminations = ports.run_to_end(context, simulate_path)
    # The agent rolls back new NAT bindings after these drops, so an ICMP error cannot return through them.
    if all(termination.reason in _DROPS_THAT_DISCARD_NAT for termination in terminations):
        context.update_agent_state(bindings=initial_state.bindings)
    return _build_outcome(context, terminations)


def _simulate_generated(origin: PacketContext, answer: GeneratedPacket) -> SimulatedPath:
    """Simulate a reply or ICMP error that MidoNet generated while handling the packet in `origin`.

    The generated packet is filtered from its first port onwards, and counts as return traffic (MidoNet's ConnTrackState).
    """
    topology = origin.topology
    context = PacketContext(
        topology,
        origin.assumptions,
        origin.choices,
        origin.state,
        answer.packet,
        device=origin.device,
        assumed_clauses=origin.assumed_clauses,
    )
    context.is_return = answer.packet.is_trackable

    def simulate_path() -> list[Termination]:
        port = topology.port(answer.port) if answer.port else router.send(context, topology.routers[origin.device])
        return ports.leave(context, port)

    return _build_outcome(context, ports.run_to_end(context, simulate_path))


def _build_outcome(context: PacketContext, terminations: list[Termination]) -> SimulatedPath:
    """Build the outcome of a finished simulation run, after simulating any reply or ICMP error that MidoNet generated."""
    # The recursion is finite: only requests are answered, and an ICMP error never triggers another error.
    answer = _simulate_generated(context, context.answer) if context.answer else None
    return SimulatedPath(
        tuple(context.steps), tuple(terminations), answer, tuple(context.assumed_clauses), context.state, frozenset(context.chains)
    )
