# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the two things that a router peering needs of the topology (docs/reference/topology.md). The peering itself is not simulated.

The outer packets are routed like any others, so their way is simulated in both directions. The inner frames need the peering table.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

from ..network.endpoint import outside
from ..network.ip import contains
from ..network.packet import REMOTE_MAC, UDP, first_packet
from ..network.service import Service
from ..texts.shell import advice
from .explain import drops, names
from .explain.drops import DropExplanation
from .explain.remedies import add_extra_route, add_route
from .features import STOPS_AT
from .model import NeutronPort, NotSimulated, Port, Topology
from .simulation import Disposition, DropReason, SimulatedPath, StepKind, Termination, simulate
from .simulation.router import VXLAN_PORT, is_plugged

_REMOTE_SITE = "network:remote_site"


def remote_ports(topology: Topology, port: Port) -> list[NeutronPort]:
    """Return the Neutron ports that stand for the far site's machines on the network of a port with a VNI."""
    network = port.peer.device_id if port.peer else None
    return [remote for remote in topology.neutron.ports.values() if remote.kind == _REMOTE_SITE and remote.network_id == network]


def explain_missing_entries(topology: Topology, port: Port) -> DropExplanation | None:
    """Explain which of the far site's MAC addresses the peering tables of a port's network lack, or return None if they have all.

    Raises:
        NotSimulated: A table or Neutron's ports were not read.
    """
    remotes = remote_ports(topology, port)
    if port.peer is None or (not remotes and topology.neutron.ports.is_intact):
        return None
    tables = [link.peering_table for link in topology.bridges.resolve(port.peer.device_id).router_ports.all() if link.vni]
    if None in tables or not topology.neutron.ports.is_intact:
        raise NotSimulated("its table of remote MAC addresses was not read")
    missing = [remote for remote in remotes if not any(remote.mac in table for table in tables if table)]
    return _explain_missing_macs(topology, port, missing) if missing else None


def _explain_missing_macs(topology: Topology, port: Port, missing: Sequence[NeutronPort]) -> DropExplanation:
    router = names.device(topology, port.device_id)
    addresses = names.listing(address for remote in missing for address in remote.addresses or ())
    macs = names.listing(str(remote.mac) for remote in missing)
    text = f"{router} has no remote MAC entry for {macs}, so it drops all frames to {addresses} at the peered site"
    fix = advice(
        t"Add one for each, with the far site's tunnel ADDRESS and the DEVICE from `neutron gateway-device-list`: "
        t"`neutron gateway-device-remote-mac-entry-create DEVICE --mac-address {missing[0].mac} --vtep-address ADDRESS --segmentation-id "
        t"{port.vni}`."
    )
    return DropExplanation(router, text, fix, is_fault=True, nodes=[port.id])


def explain_lost_tunnel(topology: Topology, port: Port) -> DropExplanation | None:
    """Explain why VXLAN does not get from a port's tunnel address to the far sites and back, or return None if it does.

    Without the addresses of the far sites, any external one stands in, and only a wrong route to the tunnel address counts.

    Raises:
        NotSimulated: The way depends on something that was not read, or on the far site's address.
        MalformedAddress: An address in the topology is invalid.
    """
    remotes = sorted(set((port.peering_table or {}).values())) or [str(outside().address)]
    return next((loss for remote in remotes for loss in _Tunnel(topology, port, remote).losses()), None)


class _Tunnel:
    """The outer packets between the tunnel address of a port and one remote VTEP."""

    def __init__(self, topology: Topology, port: Port, remote: str) -> None:
        self._topology = topology
        self._port = port
        self._local = str(port.tunnel_address)
        self._remote = remote
        self._is_remote_known = bool(port.peering_table)

    def losses(self) -> Iterator[DropExplanation]:
        """Yield why packets are lost on their way to the far site, or on their way back from the port by which they leave."""
        for outward in self._send(self._entry_port(), self._local, self._remote):
            exits = self._exits_of(outward.terminations[0])
            if not exits and not _ends_at_peering(outward):
                yield self._explain_outward(outward)
            inwards = (inward for exit_port in exits for inward in self._send(exit_port, self._remote, self._local))
            yield from (self._explain_inward(outward, inward) for inward in inwards if not _ends_at_peering(inward))

    def _entry_port(self) -> Port:
        """Return a port by which to hand the router a packet that it would make itself."""
        for port in self._port.device.ports.all():
            if port.mac and is_plugged(port):
                return port
        raise NotSimulated("its router has no other port that is plugged in")

    def _send(self, port: Port, source: str, destination: str) -> list[SimulatedPath]:
        """Return what may become of a VXLAN packet, or raise NotSimulated if that is unknown for another reason than a peering."""
        outcomes = simulate(self._topology, port.id, first_packet(REMOTE_MAC, str(port.mac), source, destination, Service(UDP, VXLAN_PORT)))
        for outcome in outcomes:
            if outcome.disposition is Disposition.NOT_SIMULATED and not _ends_at_peering(outcome):
                raise NotSimulated(outcome.terminations[0].detail)
        return outcomes

    def _exits_of(self, end: Termination) -> Sequence[Port]:
        """Return the ports by which the far site is reached. An edge router without a route is left to the checks of BGP."""
        port = self._topology.ports.get(end.port or "")
        if end.disposition is Disposition.DELIVERED and port and port.leaves_cloud:
            return [port]
        return self._topology.uplinks.get(end.device, ()) if end.reason is DropReason.NO_ROUTE else ()

    def _explain_outward(self, outward: SimulatedPath) -> DropExplanation:
        end = outward.terminations[0]
        # A filter may have dropped the packet only because of the port that it was sent into.
        if end.disposition is not Disposition.DROPPED or end.rule or not self._is_remote_known:
            raise NotSimulated("the topology does not show by which port the far site is reached")
        return self._explain_drop(outward, f"nothing reaches the peered site at {self._remote}")

    def _explain_inward(self, outward: SimulatedPath, inward: SimulatedPath) -> DropExplanation:
        end = inward.terminations[0]
        effect = f"nothing from the peered site reaches the tunnel address {self._local}"
        if end.rule and not self._is_remote_known:
            raise NotSimulated("a rule tests the far site's address, which was not read")
        if end.disposition is Disposition.DROPPED and end.reason is not DropReason.NO_ROUTE:
            return self._explain_drop(inward, effect)
        visited = {step.device for step in inward.steps}
        for next_hop, way_back in reversed(self._hops_between_routers(outward)):
            if next_hop.device_id not in visited:
                return self._explain_missing_route(way_back, next_hop)
        raise NotSimulated("the far site's packets reach its router, but not its tunnel address")

    def _explain_drop(self, outcome: SimulatedPath, effect: str) -> DropExplanation:
        drop = drops.explain(self._topology, outcome.terminations[0], outcome.steps)
        return DropExplanation(drop.subject, f"{drop.text}, so {effect}", drop.fix, is_fault=True, nodes=drop.nodes)

    def _hops_between_routers(self, outcome: SimulatedPath) -> list[tuple[Port, Port]]:
        """Return (the port by which a packet leaves a router, the port by which it enters the next), in the order of its path."""
        crossings = (step for step in outcome.steps if step.kind in (StepKind.INTO_PORT, StepKind.OUT_OF_PORT))
        ports = (port for port in (self._topology.port(step.port) for step in crossings) if port.kind == "router")
        return [(left, entered) for left, entered in pairwise(ports) if left.device_id != entered.device_id]

    def _explain_missing_route(self, way_back: Port, next_hop: Port) -> DropExplanation:
        router = names.device(self._topology, way_back.device_id)
        text = f"{router} does not route the tunnel address {self._local} to {names.device(self._topology, next_hop.device_id)}"
        fix = self._add_route(way_back, next_hop.address)
        return DropExplanation(router, f"{text}, so nothing from the peered site arrives", fix, is_fault=True, nodes=[router.id])

    def _add_route(self, port: Port, next_hop: str | None) -> str:
        prefix = f"{self._local}/32"
        router = self._topology.neutron.routers.get(port.device_id)
        if router is None:
            return add_route(port.device_id, prefix, port.id, next_hop)
        by_next_hop = (route for route in router.routes or () if route.gateway == next_hop)
        lost = next((route for route in by_next_hop if contains(route.destination, self._local)), None)
        return add_extra_route(router.id, lost.destination if lost else prefix, next_hop, is_in_neutron=lost is not None)


def _ends_at_peering(outcome: SimulatedPath) -> bool:
    return all(end.detail == STOPS_AT["peering"] for end in outcome.terminations)
