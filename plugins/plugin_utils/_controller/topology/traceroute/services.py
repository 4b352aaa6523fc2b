# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow a connection through what the agents do not decide: a VPN's tunnel, a VLAN trunk, or a dead pool member."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import is_in_network
from ...network.packet import REMOTE_MAC, Packet
from ..explain import drops, names
from ..explain.drops import DropExplanation
from ..model import Container, NotSimulated, Port, Topology
from ..model.services import VpnTunnel
from ..relations import vpn_far_end
from ..service_health import explain_ignored_report, has_stopped_monitor, vpn_routes, vpn_trouble
from ..simulation import Assumptions, SimulatedPath, StepKind, balancer, simulate


class Vpn(Struct, frozen=True):
    """A VPN that a packet is meant for, with the tunnels that cover the packet."""

    container: Container
    port: Port
    tunnels: list[VpnTunnel]

    def name(self, topology: Topology) -> str:
        """Return a phrase such as "the VPN of router r1"."""
        return f"the VPN of {names.device(topology, self.port.device_id)}"


def vpn_for(topology: Topology, outcome: SimulatedPath) -> Vpn | None:
    """Return the first VPN that a router on a packet's path has a route for, or None. Raises NotSimulated.

    A router ignores that route while the container has no host, so the packet need not have taken it.
    """
    containers = {container.port_id: container for container in topology.containers.values() if container.kind == "ipsec"}
    kinds = (StepKind.INTO_PORT, StepKind.ROUTE)  # a router's own packets enter by no port
    steps = (step for step in outcome.steps if step.kind in kinds and step.port not in containers) if containers else ()
    for step in steps:
        ports = (port for port in topology.device(step.device).ports.known if port.id in containers)
        if port := next((port for port in ports if _is_meant_for(topology, port, step.packet, outcome)), None):
            tunnels = [tunnel for tunnel in containers[port.id].tunnels if _covers(tunnel.local, tunnel.remote, step.packet)]
            return Vpn(containers[port.id], port, tunnels)
    return None


def _is_meant_for(topology: Topology, port: Port, packet: Packet, outcome: SimulatedPath) -> bool:
    is_routed = any(_covers(route.source, route.destination, packet) for route in vpn_routes(topology, port))
    return is_routed and (not port.is_active or any(delivery.port == port.id for delivery in outcome.deliveries))


def explain_vpn_failure(topology: Topology, vpn: Vpn) -> DropExplanation | None:
    """Explain why a VPN does not carry a packet, or return None unless it is known not to."""
    trouble = vpn_trouble(topology, vpn.container, vpn.tunnels)
    if trouble.condition in ("up", "silent"):
        return None
    subject = names.NamedObject("VPN", vpn.container.id, f"of {names.device(topology, vpn.port.device_id)}")
    is_fault = trouble.condition in ("unscheduled", "fault")
    return DropExplanation(subject, f"{vpn.name(topology)} {trouble.text}", trouble.fix, is_fault)


def through_vpn(topology: Topology, outcome: SimulatedPath, assumptions: Assumptions) -> Iterator[SimulatedPath]:
    """Yield the outcomes of a packet that goes on at the far end of a working VPN in this cloud, or else the outcome itself."""
    if outcome.answer:  # a router's reply may take a VPN too
        yield from (replace(outcome, answer=answer) for answer in through_vpn(topology, outcome.answer, assumptions))
        return
    vpn = vpn_for(topology, outcome)
    tunnels = vpn.tunnels if vpn and not explain_vpn_failure(topology, vpn) else []
    far_port = vpn_far_end(topology, tunnels[0]) if tunnels else None
    if vpn is None or far_port is None:
        yield outcome
        return
    packet = replace(outcome.deliveries[0].packet, source_mac=REMOTE_MAC, destination_mac=str(far_port.mac))
    for rest in simulate(topology, far_port.id, packet, outcome.state, assumptions):
        conditions = (*outcome.conditions, f"{vpn.name(topology)} stays up", *rest.conditions)
        whole = replace(rest, steps=(*outcome.steps, *rest.steps), conditions=conditions, chains=outcome.chains | rest.chains)
        yield from through_vpn(topology, whole, assumptions) if whole.answer else [whole]


def explain_dead_member(topology: Topology, request: SimulatedPath) -> DropExplanation | None:
    """Explain that a load balancer has sent a request to a member that its monitor has found down, or return None."""
    for step in (step for step in request.steps if step.kind is StepKind.BALANCE):
        socket = (step.packet.destination, step.packet.destination_port)
        members = (member for member in topology.pool_members.values() if topology.pool_routers.get(member.pool_id) == step.device)
        same_socket = [member for member in members if (member.address, member.port) == socket]
        if same_socket and all(member.status == "inactive" for member in same_socket):
            pool = str(same_socket[0].pool_id)
            if not balancer.members_up(topology, pool):
                first = request.steps[0].packet
                return drops.empty_pool(topology, pool, f"{first.destination}:{first.destination_port}")
            return explain_ignored_report(topology, same_socket[0], topology.port(request.steps[0].port).host_id)
    return None


def unmonitored_members(topology: Topology, request: SimulatedPath) -> list[str]:
    """Return the condition that a load balancer's member is up, for each one on a path whose health monitor does not run."""
    conditions = []
    for step in (step for step in request.steps if step.kind is StepKind.BALANCE):
        with suppress(NotSimulated):
            if has_stopped_monitor(topology, topology.routers.resolve(step.device)):
                conditions.append(f"{step.packet.destination} is up (its health monitor does not run)")
    return conditions


def describe_trunk(topology: Topology, link: Port) -> tuple[bool, DropExplanation]:
    """Return whether a VLAN has a trunk that is active, and what that means for a packet to a physical machine.

    Args:
        link: The VLAN's port on the VLAN-aware bridge.
    """
    trunks = [port for port in link.device.ports.known if port.role == "trunk" and port.is_bound]
    active = [trunk for trunk in trunks if trunk.is_active and trunk.admin_up]
    shown = [names.port(topology, trunk.id) for trunk in active or trunks] or [names.device(topology, link.device_id)]
    if active:
        text = f"it leaves by {names.listing(shown)} in VLAN {link.vlan}, and the cloud cannot see the switch or the machine behind that"
        return True, DropExplanation(shown[0], text, f"Check that the switch and the machine use VLAN {link.vlan}.")
    text = f"VLAN {link.vlan} has no active trunk: {names.listing(shown)} " + ("is down" if trunks else "has none that is bound")
    return False, DropExplanation(shown[0], text, "Check the trunk's interface and its binding.", is_fault=bool(trunks))


def _covers(sources: str, destinations: str, packet: Packet) -> bool:
    return is_in_network(sources, packet.source) and is_in_network(destinations, packet.destination)
