# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow one direction of a round trip through ports and devices. simulation/ports.py documents the agent's behaviour."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator

from ...network.ip import MalformedAddress, parse_network
from ...network.packet import REMOTE_MAC
from ..model import Bridge, NotSimulated, Port, Router
from ..relations import vpn_far_end
from ..simulation.bridge import accepted_destinations
from ..simulation.ports import MAX_DEVICES, listed_device, require_modelled, why_not_simulated
from .chains import Filter
from .context import Context
from .expressions import Address
from .flow import Flow, State, merge
from .neighbours import UNKNOWN_ARP_ANSWER, NeighbourTable
from .reach import Disposition
from .sets import Connections


class Leg(ABC):
    """One direction of a round trip, which passes flows from port to port.

    Subclasses define what happens inside devices and on delivery.

    Attributes:
        request: The initial state of the round trip's requests.
    """

    def __init__(self, context: Context, request: State) -> None:
        self.request = request
        self.context = context
        self.space = context.space
        self.topology = context.topology

    @abstractmethod
    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        """Record the outcome of some connections. The location is a receiver, a rule or a reason: see Disposition."""

    @abstractmethod
    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward a flow through the bridge or router that it has just entered."""

    @abstractmethod
    def deliver(self, port: Port, flow: Flow) -> None:
        """Handle a flow that has left the virtual topology through a bound port."""

    @abstractmethod
    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """Handle a flow that is addressed to the router itself."""

    def attempt[Target](self, step: Callable[[Target, Flow], None], target: Target, flow: Flow) -> None:
        """Call step(target, flow) unless the flow is empty. If the step cannot be simulated, record the flow as UNKNOWN."""
        try:
            if flow:
                step(target, flow)
        except (NotSimulated, MalformedAddress) as error:
            self.record(Disposition.UNKNOWN, flow.connections, why_not_simulated(error))

    def enter(self, port: Port, flow: Flow) -> None:
        """Send a flow into a port and on through the port's device. Raises NotSimulated or MalformedAddress."""
        for admitted in self.admit(port, flow):
            self.attempt(self.cross, listed_device(self.topology, port.device_id), admitted)

    def admit(self, port: Port, flow: Flow) -> list[Flow]:
        """Return the parts of a flow that pass a port's inbound filter and enter its device.

        Nothing enters a disabled port or device, and a router port accepts only frames for its own MAC address. An agent cannot load a
        device that refers to a missing chain or group, so such a device works only until the agent restarts. Raises NotSimulated.
        """
        state = flow.state
        is_for_other_mac = port.kind == "router" and state.destination_mac != port.mac
        if not _can_pass(port, flow) or is_for_other_mac or port.device.admin_up is False:
            return []
        flow = flow.rewrite(devices_entered=state.devices_entered + 1, in_port=port.id, out_port=None, destination_rewritten=False)
        if port.mirrors_on_entry or port.may_mark:
            flow = flow.rewrite(mirrors_passed=state.mirrors_passed + port.mirrors_on_entry, tos=None if port.may_mark else state.tos)
        if self.context.cannot_be_loaded(port.device_id):
            flow = flow.without(self.space.agent_restarted)
        return [self._mark_traversed(port.device_id, part) for part in self._filter_at(port, port.in_filter, flow)]

    def leave(self, port: Port, flow: Flow) -> None:
        """Send a flow through a port's outbound filter, then deliver it or pass it to the peer port. Raises NotSimulated."""
        if port.mirrors_on_exit:
            flow = flow.rewrite(mirrors_passed=flow.state.mirrors_passed + port.mirrors_on_exit)
        if not _can_pass(port, flow):
            return
        for accepted in self._filter_at(port, port.out_filter, flow):
            if port.is_bound and not accepted.state.is_unresolved:
                self.attempt(self.deliver, port, self._accepted_by_receiver(port, self._carry_by_vpn(port, accepted)))
            elif port.peer_id:
                self.attempt(self.enter, self.topology.port(port.peer_id), accepted)

    def _carry_by_vpn(self, port: Port, flow: Flow) -> Flow:
        """Send a flow on from the far ends of the tunnels of a VPN's container, and return the part that stays with the container.

        That is the part for a peer outside the cloud, or for the container itself. A tunnel that is down loses its part.
        """
        container = self.topology.containers.get(port.container_id or "")
        for tunnel in container.tunnels if container and port.is_active else ():
            from_local = self.context.within_any(flow.state.source, [tunnel.local])
            covered = flow.only(from_local & self.context.within_any(flow.state.destination, [tunnel.remote]))
            far_port = vpn_far_end(self.topology, tunnel) if tunnel.is_up else None
            if far_port:
                self.attempt(self.enter, far_port, covered.rewrite(source_mac=REMOTE_MAC, destination_mac=far_port.mac, passed=frozenset()))
            if far_port or not tunnel.is_up:
                flow = flow.without(covered.connections)
        return flow

    def _filter_at(self, port: Port, chain: str | None, flow: Flow) -> list[Flow]:
        """Mark the port as traversed, and return the parts of the flow that pass its filter `chain` (a UUID, or None)."""
        flow = self._mark_traversed(port.id, flow)
        return self.run_port_filter(port, chain, flow)

    def run_port_filter(self, port: Port, chain: str | None, flow: Flow) -> list[Flow]:
        """Return the parts of a flow that pass one of a port's filters, and record the FILTERED and UNKNOWN parts."""
        return self._recorded(Filter.of_port(self.context, port, chain, flow), flow) if chain else [flow]

    def _accepted_by_receiver(self, port: Port, flow: Flow) -> Flow:
        """Return the part of a flow that the VM or host behind a bound port accepts. An inactive port accepts nothing."""
        prefixes = accepted_destinations(self.topology, port, str(flow.state.destination_mac)) if port.is_active else []
        # None means that any destination address is accepted.
        return flow if prefixes is None else flow.only(self.context.within_any(flow.state.destination, prefixes))

    def run_filters(self, device: str, chains: Iterable[str | None], flow: Flow) -> list[Flow]:
        """Return the parts of a flow that pass all the chains in turn, and record the FILTERED and UNKNOWN parts.

        Args:
            device: The UUID of the device that the flow is in.
            chains: Chain UUIDs. None is skipped.
        """
        flows = [flow]
        for chain in filter(self.context.has_effect, filter(None, chains)):
            results = (self._recorded(Filter(self.context, device, chain, part), part) for part in flows)
            flows = merge([accepted for passed in results for accepted in passed])
        return flows

    def _recorded(self, result: Filter, flow: Flow) -> list[Flow]:
        """Record the FILTERED and UNKNOWN parts of a flow that has been run through a filter, and return the parts that pass."""
        for reason, connections in result.unknown.items():
            self.record(Disposition.UNKNOWN, connections, reason)
        for rule, connections in result.dropped:
            # FILTERED means deliberate filtering, which excludes Neutron's built-in drops and replies that only lack flow state.
            if not self.context.is_built_in_drop(rule) and not flow.state.lacks_state:
                self.record(Disposition.FILTERED, connections, rule.id)
        return result.passed

    def resolve_arp(self, table: NeighbourTable, next_hop: Address, flow: Flow) -> Flow:
        """Return the part of a flow whose next hop answers ARP, with the destination MAC address set from the answer.

        If the bridge has ports that Neutron does not know, an unknown host might answer, so the rest is recorded as UNKNOWN. Raises
        NotSimulated or MalformedAddress.
        """
        if isinstance(next_hop, str):
            neighbour = table.find(next_hop)
            mac = neighbour.mac if neighbour else None
            answering_port = neighbour.answering_port if neighbour else None
            answered = flow if mac else flow.only(self.space.nothing)
            answered = answered.rewrite(destination_mac=mac, learned_port=answering_port)
        else:
            resolved = table.resolve(next_hop)
            answered = flow.only(resolved.answered).rewrite(destination_mac=resolved)
        if not table.is_complete:
            self.record(Disposition.UNKNOWN, flow.connections - answered.connections, UNKNOWN_ARP_ANSWER)
        return answered

    def mark_unresolved(self, port: Port, own: tuple[Address | None, object], next_hop: Address, flow: Flow) -> list[Flow]:
        """Split a flow by whether the VM or router at `port` can resolve its next hop, and mark the part for which it cannot.

        Args:
            own: The requester's IP and MAC address. If they vary within the flow, the request is taken to succeed.

        Raises:
            NotSimulated: A required part of the topology was not read.
            MalformedAddress: An address cannot be parsed.
        """
        address, mac = own
        resolution = self.context.address_resolution
        if not (flow and resolution.may_fail(port) and isinstance(address, str) and isinstance(mac, str)):
            return [flow]
        used = ((connections, hop) for connections, hop in self._next_hops(port, next_hop) if flow.only(connections))
        failing = self.space.union(connections for connections, hop in used if resolution.failure(port, address, mac, hop))
        return list(filter(None, (flow.without(failing), flow.only(failing).rewrite(is_unresolved=True))))

    def _next_hops(self, port: Port, next_hop: Address) -> Iterator[tuple[Connections, str]]:
        """Yield (connections, address) for each known value of a next hop. One address stands for all behind a bound router port."""
        if isinstance(next_hop, str):
            yield self.space.everything, next_hop
        elif port.kind == "router" and port.peer is None:
            subnet = parse_network(str(port.network))
            yield self.space.everything, str(subnet[subnet.size // 2])
        else:
            table = self.context.neighbour_table(port.peer.device if port.kind == "router" and port.peer else port.device)
            for connections, address, _neighbour in table.neighbours(next_hop):
                if isinstance(address, str):
                    yield connections, address

    def _mark_traversed(self, uuid: str, flow: Flow) -> Flow:
        """Add a port or device to the flow's history, but only if some rule tests whether packets have traversed it."""
        return flow.rewrite(passed=flow.state.passed | {uuid}) if uuid in self.context.tested_for_traversal else flow


def _can_pass(port: Port, flow: Flow) -> bool:
    """Return whether the port is enabled and the flow is below the agent's limit on devices, which ends loops.

    Raises NotSimulated if the port is not modelled.
    """
    if flow.state.devices_entered >= MAX_DEVICES:
        return False
    require_modelled(port, flow.state.devices_entered + flow.state.mirrors_passed)
    return port.admin_up is not False
