# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One direction of a round trip through ports and devices. simulation/ports.py says what agents do."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable
from typing import TypeVar

from ...network.ip import MalformedAddress
from ..model import Bridge, NotSimulated, Port, Router
from ..simulation.bridge import accepted_destinations
from ..simulation.ports import MAX_DEVICES, listed_device, require_modelled, why_not_simulated
from .chains import Filter
from .context import Context
from .expressions import Address
from .flow import Flow, State, merge
from .neighbours import UNKNOWN_ARP_ANSWER, NeighbourTable
from .reach import Disposition
from .sets import Connections

Target = TypeVar("Target")


class Leg(ABC):
    """Passes flows from port to port. Subclasses say what happens inside devices, and on delivery.

    request  the state in which the requests begin
    """

    def __init__(self, context: Context, request: State) -> None:
        self.request = request
        self.context = context
        self.space = context.space
        self.topology = context.topology

    @abstractmethod
    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        """Note what has become of some connections."""

    @abstractmethod
    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Go on with a flow that a device has admitted."""

    @abstractmethod
    def deliver(self, port: Port, flow: Flow) -> None:
        """Go on with a flow that has left a bound port."""

    @abstractmethod
    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """Go on with a flow for one of a router's own addresses."""

    def attempt(self, step: Callable[[Target, Flow], None], target: Target, flow: Flow) -> None:
        """Take a step unless the flow is empty. If the step cannot be computed, the flow is recorded as UNKNOWN."""
        try:
            if flow:
                step(target, flow)
        except (NotSimulated, MalformedAddress) as error:
            self.record(Disposition.UNKNOWN, flow.connections, why_not_simulated(error))

    def enter(self, port: Port, flow: Flow) -> None:
        """Into a port, and on through its device. Raises NotSimulated or MalformedAddress."""
        for admitted in self.admit(port, flow):
            self.attempt(self.cross, listed_device(self.topology, port.device_id), admitted)

    def admit(self, port: Port, flow: Flow) -> list[Flow]:
        """What gets through a port into its device. Raises NotSimulated."""
        state = flow.state
        is_for_other_mac = port.kind == "router" and state.destination_mac != port.mac
        if not _can_pass(port, flow) or is_for_other_mac or port.device.admin_up is False:
            return []
        flow = flow.rewrite(devices_entered=state.devices_entered + 1, in_port=port.id, out_port=None, destination_rewritten=False)
        if self.context.cannot_be_loaded(port.device_id):
            flow = flow.without(self.space.agent_restarted)
        return [self._note_passed(port.device_id, part) for part in self._filter_at(port, port.in_filter, flow)]

    def leave(self, port: Port, flow: Flow) -> None:
        """Out of a port: to its host, or into its peer. Raises NotSimulated."""
        if not _can_pass(port, flow):
            return
        for accepted in self._filter_at(port, port.out_filter, flow):
            if port.is_bound:
                self.attempt(self.deliver, port, self._taken_at(port, accepted))
            elif port.peer_id:
                self.attempt(self.enter, self.topology.port(port.peer_id), accepted)

    def _filter_at(self, port: Port, chain: str | None, flow: Flow) -> list[Flow]:
        flow = self._note_passed(port.id, flow)
        return self._run_filter(port.device_id, chain, flow) if chain else [flow]

    def _taken_at(self, port: Port, flow: Flow) -> Flow:
        """Without the frames that the host behind a bound port ignores."""
        prefixes = accepted_destinations(self.topology, port, str(flow.state.destination_mac)) if port.is_active else []
        return flow if prefixes is None else flow.only(self.context.within_any(flow.state.destination, prefixes))

    def run_filters(self, device: str, chains: Iterable[str | None], flow: Flow) -> list[Flow]:
        """The parts of a flow that pass all the chains in turn. Records the FILTERED and UNKNOWN parts."""
        flows = [flow]
        for chain in filter(self.context.has_effect, filter(None, chains)):
            flows = merge([accepted for part in flows for accepted in self._run_filter(device, chain, part)])
        return flows

    def _run_filter(self, device: str, chain: str, flow: Flow) -> list[Flow]:
        result = Filter(self.context, device, chain, flow)
        for reason, connections in result.unknown.items():
            self.record(Disposition.UNKNOWN, connections, reason)
        for rule, connections in result.dropped:
            # Nobody chose to filter a reply that only lacks its state.
            if not self.context.is_fixed_drop(rule) and not flow.state.lacks_state:
                self.record(Disposition.FILTERED, connections, rule.id)
        return result.passed

    def resolve(self, table: NeighbourTable, next_hop: Address, flow: Flow) -> Flow:
        """The part of a flow whose next hop answers ARP, addressed to it. Raises NotSimulated or MalformedAddress."""
        if isinstance(next_hop, str):
            neighbour = table.find(next_hop)
            mac = neighbour.mac if neighbour else None
            holder = neighbour.holder if neighbour else None
            answered = (flow if mac else flow.only(self.space.nothing)).rewrite(destination_mac=mac, learned_port=holder)
        else:
            resolved = table.resolve(next_hop)
            answered = flow.only(resolved.answered).rewrite(destination_mac=resolved)
        if not table.is_complete:
            self.record(Disposition.UNKNOWN, flow.connections - answered.connections, UNKNOWN_ARP_ANSWER)
        return answered

    def _note_passed(self, uuid: str, flow: Flow) -> Flow:
        return flow.rewrite(passed=flow.state.passed | {uuid}) if uuid in self.context.named_devices else flow


def _can_pass(port: Port, flow: Flow) -> bool:
    if flow.state.devices_entered >= MAX_DEVICES:
        return False
    require_modelled(port)
    return port.admin_up is not False
