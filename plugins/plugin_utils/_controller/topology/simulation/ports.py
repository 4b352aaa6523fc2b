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
from .outcome import Disposition, DropReason, Termination, StepKind
from .packet_context import Stop, Walk

MAX_DEVICES = 12  # Simulator.MaxDevicesTraversed. A packet can enter the twelfth device, but not leave it (Port).


def run_to_end(walk: Walk, go: Callable[[], list[Termination]]) -> list[Termination]:
    """Run a part of the walk, and turn whatever stops it into an ending."""
    try:
        return go()
    except Stop as stop:
        return [stop.termination]
    except (NotSimulated, MalformedAddress) as error:
        return [walk.termination(Disposition.NOT_SIMULATED, detail=why_not_simulated(error))]


def why_not_simulated(error: Exception) -> str:
    """NotSimulated or MalformedAddress as a clause."""
    if isinstance(error, MalformedAddress):
        return f"a listing has {str(error)[:60]!r} in place of an address"
    return str(error)


def enter(walk: Walk, port: Port) -> list[Termination]:
    """Into a port, through its device, and out of the ports that the device picks. Raises Stop, NotSimulated or MalformedAddress."""
    _arrive(walk, port, StepKind.INTO_PORT)
    walk.devices_entered += 1
    walk.in_port = port
    walk.out_port = None
    walk.destination_rewritten = False
    if port.kind == "router" and walk.packet.ether_type == IPV6:  # before the port's chain (Port; case healthy/47)
        walk.drop(DropReason.NOT_IPV4)
    walk.load(walk.device)
    _filter(walk, port, port.in_filter)
    walk.passing = None
    walk.passed.add(walk.device)
    terminations = []
    out_ports = _forward(walk, port)
    packet, direction_was_asked = walk.packet, walk.direction_was_asked
    for out_port in out_ports:
        # Each flooded copy starts afresh. Flooding stops once the receiver's MAC is learned, so no connection may rely on other copies.
        walk.packet, walk.direction_was_asked = packet, direction_was_asked
        terminations += run_to_end(walk, partial(leave, walk, out_port))
    return terminations


def leave(walk: Walk, port: Port) -> list[Termination]:
    """Out of a port: to its host, or into its peer. Raises Stop, NotSimulated or MalformedAddress."""
    _arrive(walk, port, StepKind.OUT_OF_PORT)
    # A router port takes back a frame whose two MAC addresses are equal (Port; case floating-ip-without-dnat/1).
    is_for_own_port = port.kind == "router" and walk.packet.source_mac == walk.packet.destination_mac
    if is_for_own_port:
        return enter(walk, port)
    walk.out_port = port
    _filter(walk, port, port.out_filter)
    if port.is_bound:
        if bridge.takes_frame(walk.topology, port, walk.packet):
            _track_connection(walk)
        return [walk.termination(Disposition.DELIVERED)]
    if not port.peer_id:
        walk.drop(DropReason.PORT_UNPLUGGED)
    return enter(walk, walk.topology.port(port.peer_id))


def _arrive(walk: Walk, port: Port, kind: StepKind) -> None:
    walk.device = port.device_id
    walk.passing = port.id
    walk.passed.add(port.id)
    walk.note(kind)
    if walk.devices_entered >= MAX_DEVICES:
        walk.drop(DropReason.TOO_MANY_DEVICES)
    require_modelled(port)


def require_modelled(port: Port) -> None:
    """Raises NotSimulated."""
    if port.redirects or (port.vlan and port.peer_id):
        raise NotSimulated(f"port {port.id} has a VLAN, a service insertion or a peered router, which are not modelled")


def _filter(walk: Walk, port: Port, chain: str | None) -> None:
    if port.admin_up is False:
        _reject(walk, port)
        walk.drop(DropReason.PORT_DOWN)
    rule = run_filters(walk, [chain])
    if rule is None:
        return
    if rule.type == "reject":
        _reject(walk, port)
    walk.drop(DropReason.RULE, rule)


def _reject(walk: Walk, port: Port) -> None:
    """Only a router port sends an error, and it quotes the current headers (Port; for a bridge port, case chains-by-hand/4)."""
    if port.kind == "router":
        walk.send_error(PROHIBITED, walk.packet)


def _forward(walk: Walk, port: Port) -> list[Port]:
    device = listed_device(walk.topology, walk.device)
    if isinstance(device, Router):
        return [router.forward(walk, device, port)]
    return bridge.forward(walk, device, port)


def listed_device(topology: Topology, device_id: str) -> Bridge | Router:
    """Raises NotSimulated if only ports name it."""
    device = topology.routers.get(device_id) or topology.bridges.get(device_id)
    if device is None:
        raise NotSimulated(f"device {device_id} is not in the lists of bridges and routers")
    return device


def _track_connection(walk: Walk) -> None:
    """Expect the reply to the final headers, if any rule on the path asked for the direction (ConnTrackState)."""
    if walk.direction_was_asked and walk.packet.is_trackable and not walk.is_return:
        walk.remember(connections=walk.state.connections | {(walk.device, walk.packet.flow.reversed())})
