# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Into and out of ports. "Inbound" is towards the device, so a VM's egress rules hang on the inbound chain of its port."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from ...network.ip import MalformedAddress
from ...network.packet import IPV6, PROHIBITED
from ..model import Bridge, NotSimulated, Port, Router, Topology
from . import bridge, router
from .chains import run_filters
from .outcome import Disposition, DropReason, StepKind, Termination
from .packet_context import PacketContext, Stop

MAX_DEVICES = 12  # Simulator.MaxDevicesTraversed. A packet can enter the twelfth device, but not leave it (Port).


def run_to_end(context: PacketContext, go: Callable[[], list[Termination]]) -> list[Termination]:
    """Run a part of the walk, and turn whatever stops it into an ending."""
    try:
        return go()
    except Stop as stop:
        return [stop.termination]
    except (NotSimulated, MalformedAddress) as error:
        return [context.termination(Disposition.NOT_SIMULATED, detail=why_not_simulated(error))]


def why_not_simulated(error: Exception) -> str:
    """NotSimulated or MalformedAddress as a clause."""
    if isinstance(error, MalformedAddress):
        return f"a listing has {str(error)[:60]!r} in place of an address"
    return str(error)


def enter(context: PacketContext, port: Port) -> list[Termination]:
    """Into a port, through its device, and out of the ports that the device picks. Raises Stop, NotSimulated or MalformedAddress."""
    _arrive(context, port, StepKind.INTO_PORT)
    context.devices_entered += 1
    context.in_port = port
    context.out_port = None
    context.destination_rewritten = False
    if port.kind == "router" and context.packet.ether_type == IPV6:  # before the port's chain (Port; case healthy/47)
        context.drop(DropReason.NOT_IPV4)
    context.load(context.device)
    _filter(context, port, port.in_filter)
    context.passing = None
    context.passed.add(context.device)
    terminations = []
    out_ports = _forward(context, port)
    packet, direction_was_asked = context.packet, context.direction_was_asked
    for out_port in out_ports:
        # Each flooded copy starts afresh. Flooding stops once the receiver's MAC is learned, so no connection may rely on other copies.
        context.packet, context.direction_was_asked = packet, direction_was_asked
        terminations += run_to_end(context, partial(leave, context, out_port))
    return terminations


def leave(context: PacketContext, port: Port) -> list[Termination]:
    """Out of a port: to its host, or into its peer. Raises Stop, NotSimulated or MalformedAddress."""
    _arrive(context, port, StepKind.OUT_OF_PORT)
    # A router port takes back a frame whose two MAC addresses are equal (Port; case floating-ip-without-dnat/1).
    is_for_own_port = port.kind == "router" and context.packet.source_mac == context.packet.destination_mac
    if is_for_own_port:
        return enter(context, port)
    context.out_port = port
    _filter(context, port, port.out_filter)
    if port.is_bound:
        if bridge.takes_frame(context.topology, port, context.packet):
            _track_connection(context)
        return [context.termination(Disposition.DELIVERED)]
    if not port.peer_id:
        context.drop(DropReason.PORT_UNPLUGGED)
    return enter(context, context.topology.port(port.peer_id))


def _arrive(context: PacketContext, port: Port, kind: StepKind) -> None:
    context.device = port.device_id
    context.passing = port.id
    context.passed.add(port.id)
    context.note(kind)
    if context.devices_entered >= MAX_DEVICES:
        context.drop(DropReason.TOO_MANY_DEVICES)
    require_modelled(port)


def require_modelled(port: Port) -> None:
    """Raises NotSimulated."""
    if port.redirects or (port.vlan and port.peer_id):
        raise NotSimulated(f"port {port.id} has a VLAN, a service insertion or a peered router, which are not modelled")


def _filter(context: PacketContext, port: Port, chain: str | None) -> None:
    if port.admin_up is False:
        _reject(context, port)
        context.drop(DropReason.PORT_DOWN)
    rule = run_filters(context, [chain])
    if rule is None:
        return
    if rule.type == "reject":
        _reject(context, port)
    context.drop(DropReason.RULE, rule)


def _reject(context: PacketContext, port: Port) -> None:
    """Only a router port sends an error, and it quotes the current headers (Port; for a bridge port, case chains-by-hand/4)."""
    if port.kind == "router":
        context.send_error(PROHIBITED, context.packet)


def _forward(context: PacketContext, port: Port) -> list[Port]:
    device = listed_device(context.topology, context.device)
    if isinstance(device, Router):
        return [router.forward(context, device, port)]
    return bridge.forward(context, device, port)


def listed_device(topology: Topology, device_id: str) -> Bridge | Router:
    """Raises NotSimulated if only ports name it."""
    device = topology.routers.get(device_id) or topology.bridges.get(device_id)
    if device is None:
        raise NotSimulated(f"device {device_id} is not in the lists of bridges and routers")
    return device


def _track_connection(context: PacketContext) -> None:
    """Expect the reply to the final headers, if any rule on the path asked for the direction (ConnTrackState)."""
    if context.direction_was_asked and context.packet.is_trackable and not context.is_return:
        context.remember(connections=context.state.connections | {(context.device, context.packet.flow.reversed())})
