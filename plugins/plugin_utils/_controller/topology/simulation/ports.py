# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Move a packet into and out of ports.

In MidoNet, "inbound" means towards the bridge or router, so a VM's egress rules are in the inbound chain of its port.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from ...network.ip import MalformedAddress
from ...network.packet import IPV6, PROHIBITED
from ..features import STOPS_AT
from ..model import Bridge, NotSimulated, Port, Router, Topology
from ..model.fields import feature_of
from . import bridge, router
from .chains import run_filters
from .outcome import Disposition, DropReason, StepKind, Termination
from .packet_context import PacketContext, Stop

MAX_DEVICES = 12  # Simulator.MaxDevicesTraversed. A packet can enter the twelfth device, but not leave it (Port).


def run_to_end(context: PacketContext, simulate_path: Callable[[], list[Termination]]) -> list[Termination]:
    """Call `simulate_path` and return where the packet ends, converting an exception that stops the simulation to a Termination."""
    try:
        return simulate_path()
    except Stop as stop:
        return [stop.termination]
    except (NotSimulated, MalformedAddress) as error:
        return [context.termination(Disposition.NOT_SIMULATED, detail=why_not_simulated(error))]


def why_not_simulated(error: Exception) -> str:
    """Describe a NotSimulated or MalformedAddress error, as a clause for the operator."""
    if isinstance(error, MalformedAddress):
        return f"a listing has {str(error)[:60]!r} in place of an address"
    return str(error)


def enter(context: PacketContext, port: Port) -> list[Termination]:
    """Simulate the packet from entering a bridge or router at `port` to the end of its path.

    The packet passes the port's inbound filter and the device, and continues through each output port that the device selects.

    Returns:
        Where the packet ends, with one entry for each copy if it is flooded.

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    _move_to_port(context, port, StepKind.INTO_PORT)
    context.devices_entered += 1
    context.mirrors_passed += port.mirrors_on_entry
    context.may_be_marked |= port.may_mark
    context.in_port = port
    context.out_port = None
    context.destination_rewritten = False
    if port.kind == "router" and context.packet.ether_type == IPV6:  # dropped before the port's chain runs (Port; case healthy/47)
        context.drop(DropReason.NOT_IPV4)
    context.drop_if_unloadable(context.device)
    _apply_filter(context, port, port.in_filter)
    context.current_port_id = None
    context.traversed_ids.add(context.device)
    terminations = []
    out_ports = _forward(context, port)
    packet = context.packet
    direction_was_asked = context.direction_was_asked
    mirrors_passed = context.mirrors_passed
    for out_port in out_ports:
        # Reset the headers and connection tracking for each flooded copy. Flooding stops once the receiver's MAC is learned,
        # so a connection must not depend on rules that only another copy passes.
        context.packet = packet
        context.direction_was_asked = direction_was_asked
        context.mirrors_passed = mirrors_passed
        terminations += run_to_end(context, partial(leave, context, out_port))
    return terminations


def leave(context: PacketContext, port: Port) -> list[Termination]:
    """Simulate the packet from leaving a bridge or router at `port` to the end of its path.

    After the port's outbound filter, a bound port delivers the packet to its host, and a linked port passes it to its peer. The connection
    is tracked only if the VM accepts the frame.

    Returns:
        Where the packet ends, with one entry for each copy if it is flooded later.

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    context.mirrors_passed += port.mirrors_on_exit
    _move_to_port(context, port, StepKind.OUT_OF_PORT)
    # A frame that a router port sends to its own MAC address re-enters the router (Port; case floating-ip-without-dnat/1).
    is_for_own_port = port.kind == "router" and context.packet.source_mac == context.packet.destination_mac
    if is_for_own_port:
        return enter(context, port)
    context.out_port = port
    _apply_filter(context, port, port.out_filter)
    if port.is_bound:
        if bridge.accepts_frame(context.topology, port, context.packet):
            _track_connection(context)
        return [context.termination(Disposition.DELIVERED)]
    if not port.peer_id:
        context.drop(DropReason.PORT_UNPLUGGED)
    return enter(context, context.topology.port(port.peer_id))


def _move_to_port(context: PacketContext, port: Port, kind: StepKind) -> None:
    """Move the packet to a port and record the step. Drop the packet if it has reached MidoNet's limit on traversed devices."""
    context.device = port.device_id
    context.current_port_id = port.id
    context.traversed_ids.add(port.id)
    context.add_step(kind)
    if context.devices_entered >= MAX_DEVICES:
        context.drop(DropReason.TOO_MANY_DEVICES)
    require_modelled(port, context.devices_entered + context.mirrors_passed)


def require_modelled(port: Port, steps: int) -> None:
    """Raise NotSimulated if a port uses a VLAN link or a feature such as router peering, or if mirrors may use up the packet's steps.

    Args:
        steps: The devices and mirrors that the packet has passed. Each mirror counts like a device, whether it matches or not (Mirror).
    """
    if steps >= MAX_DEVICES:
        raise NotSimulated(f"the mirrors on the path count towards the limit of {MAX_DEVICES} devices, which may lose the packet")
    if port.vlan and port.peer_id:
        raise NotSimulated(f"port {port.id} has a VLAN, which is not modelled")
    if (feature := feature_of(port)) in STOPS_AT:
        raise NotSimulated(STOPS_AT[feature])


def _apply_filter(context: PacketContext, port: Port, chain: str | None) -> None:
    """Drop the packet, by raising Stop, if the port is disabled or its filter `chain` drops or rejects the packet."""
    if port.admin_up is False:
        _send_prohibited(context, port)
        context.drop(DropReason.PORT_DOWN)
    rule = run_filters(context, [chain])
    if rule is None:
        return
    if rule.type == "reject":
        _send_prohibited(context, port)
    context.drop(DropReason.RULE, rule)


def _send_prohibited(context: PacketContext, port: Port) -> None:
    """Send an ICMP "administratively prohibited" error if `port` is a router port.

    The error quotes the current headers (MidoNet's Port). Bridge ports send no error (case chains-by-hand/4).
    """
    if port.kind == "router":
        context.send_error(PROHIBITED, context.packet)


def _forward(context: PacketContext, port: Port) -> list[Port]:
    """Pass a packet that entered at `port` through the current bridge or router, and return the output ports."""
    device = listed_device(context.topology, context.device)
    if isinstance(device, Router):
        return [router.forward(context, device, port)]
    return bridge.forward(context, device, port)


def listed_device(topology: Topology, device_id: str) -> Bridge | Router:
    """Return the bridge or router with this UUID, or raise NotSimulated if it is not among those that were read."""
    device = topology.routers.get(device_id) or topology.bridges.get(device_id)
    if device is None:
        raise NotSimulated(f"device {device_id} is not in the lists of bridges and routers")
    return device


def _track_connection(context: PacketContext) -> None:
    """Add a connection tracking entry for the reply to a delivered request, based on the request's final headers.

    MidoNet does this only if a rule on the path has tested for forward or return flow (ConnTrackState).
    """
    if context.direction_was_asked and context.packet.is_trackable and not context.is_return:
        context.update_agent_state(connections=context.state.connections | {(context.device, context.packet.flow.reversed())})
