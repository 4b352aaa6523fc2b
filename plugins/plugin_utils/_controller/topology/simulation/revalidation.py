# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare datapath flows with a simulation of their first packet (docs/internals/verdict.md#confirmation).

An agent's decisions also depend on state that cannot be read: tracked connections, NAT bindings, its ARP cache and random choices. A flow
therefore disagrees with the topology only if no such state can explain it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import ARP, Packet
from ..model import Topology
from .outcome import Disposition, DropReason, SimulatedPath, State, StepKind
from .router import UNKNOWN_MAC
from .simulator import simulate

Agreement = Literal["agrees", "disagrees", "undecided"]

_FIRST_CLIENT_PORT = 32768  # the start of Linux's ephemeral ports; other systems start higher
# Agents go on delivering to a disabled port (tests/recorded/BEHAVIOUR.md), and to a pool member that a client sticks to.
_UNCERTAIN_DROPS = (DropReason.PORT_DOWN, DropReason.NO_POOL_MEMBER)


class InstalledFlow(Struct, frozen=True):
    """A datapath flow, expressed as a packet that enters a virtual port and the result of the flow's actions."""

    port_id: str  # the virtual port at which the packet enters
    received: Packet
    is_opening: bool  # the packet opens a connection, so it cannot be a reply
    sent: Packet | None  # the packet after the flow's actions, or None if the flow drops it
    output: str | None  # a local interface, or a tunnel address

    @property
    def translates(self) -> bool:
        """Whether the flow applies NAT, so that the packet leaves with different addresses or ports."""
        return self.sent is not None and self.sent.flow != self.received.flow


class Revalidator(Struct, frozen=True):
    """A checker that replays one host's datapath flows through the simulator.

    Attributes:
        interfaces: The names of the interfaces in the host's datapath.
        tunnel_hosts: The UUIDs of the hosts that share a tunnel zone with this host, by tunnel address.
    """

    topology: Topology
    host_id: str
    interfaces: frozenset[str]
    tunnel_hosts: Mapping[str | None, str]

    def replay(self, flow: InstalledFlow) -> tuple[Agreement, SimulatedPath]:
        """Simulate a datapath flow's packet, and compare the result with the flow's actions.

        A mismatch is "undecided" if the packet could be a reply on an existing connection. A broken topology raises no exception.

        Returns:
            (verdict, the first outcome of simulating the packet as a request).
        """
        outcomes = simulate(self.topology, flow.port_id, flow.received)
        verdict = self._compare(flow, outcomes)
        if verdict == "disagrees" and self._may_be_reply(flow):
            return "undecided", outcomes[0]
        return verdict, outcomes[0]

    def agrees_with(self, flow: InstalledFlow, other: Topology) -> bool:
        """Return whether another version of the topology explains a datapath flow, as either a request or a reply.

        A drop flow is also explained if that version delivers the packet to a local interface that has since left the datapath.
        """
        revalidator = replace(self, topology=other)
        outcomes = simulate(other, flow.port_id, flow.received)
        if not flow.is_opening and revalidator._may_be_reply(flow):
            outcomes += revalidator._simulate_as_reply(flow)
        is_drop_flow = flow.sent is None
        for outcome in outcomes:
            if revalidator._matches(flow, outcome):
                return True
            if is_drop_flow and revalidator._delivers_to_missing_tap(outcome):
                return True
        return False

    def _delivers_to_missing_tap(self, outcome: SimulatedPath) -> bool:
        """Return whether the outcome delivers the packet to an interface of this host that is not in the datapath.

        An agent that has missed a VM's migration still considers the port local, and drops its packets because the tap is gone.
        """
        ports = (self.topology.port(delivery.port) for delivery in outcome.deliveries)
        return any(port.host_id == self.host_id and port.interface not in self.interfaces for port in ports)

    def _compare(self, flow: InstalledFlow, outcomes: list[SimulatedPath]) -> Agreement:
        """Return whether a datapath flow "agrees" or "disagrees" with the simulated outcomes, or "undecided".

        Several outcomes, flooding and load balancing leave no single expected result to compare with. A mismatch is also undecided if a
        healthy agent could have caused it.
        """
        outcome, *alternatives = outcomes
        if alternatives or any(step.kind in (StepKind.FLOOD, StepKind.BALANCE) for step in outcome.steps):
            return "undecided"
        if self._matches(flow, outcome):
            return "agrees"
        return "disagrees" if self._is_mismatch_conclusive(flow, outcome) else "undecided"

    def _matches(self, flow: InstalledFlow, outcome: SimulatedPath) -> bool:
        """Return whether a datapath flow and a simulated outcome both drop the packet, or both forward it in the same way.

        The output (local interface or tunnel), next hop and NAT must be equal. The source port is ignored, because SNAT picks it.
        """
        if flow.sent is None:  # a drop flow
            return outcome.disposition is Disposition.DROPPED
        termination = outcome.terminations[0]
        if termination.disposition is not Disposition.DELIVERED:
            return False
        port = self.topology.port(termination.port)
        is_local = port.host_id == self.host_id
        has_right_output = port.interface == flow.output if is_local else port.host_id == self.tunnel_hosts.get(flow.output)
        has_right_next_hop = termination.packet.destination_mac in (flow.sent.destination_mac, UNKNOWN_MAC)
        has_right_nat = replace(termination.packet, source_port=flow.sent.source_port).flow == flow.sent.flow
        return has_right_output and has_right_next_hop and has_right_nat

    def _is_mismatch_conclusive(self, flow: InstalledFlow, outcome: SimulatedPath) -> bool:
        """Return whether a healthy agent could not have installed `flow`, given that it differs from the simulated outcome.

        The difference proves nothing if the outcome depends on assumptions, if a mirror or conflicting bridge entries may divert the
        packet, or if this host cannot reach the output port. Nor does it for the drops in _UNCERTAIN_DROPS, which running agents do not
        always apply. For ARP, the only conclusive case is a flow that drops a request that MidoNet should answer.
        """
        termination = outcome.terminations[0]
        # One assumption is harmless if the flow forwards: an uplink's ARP cache decides only whether a packet leaves, not where.
        assumes_only_uplink_arp = termination.packet.destination_mac == UNKNOWN_MAC and len(outcome.conditions) == 1
        is_assumption_harmless = assumes_only_uplink_arp and flow.sent is not None
        if outcome.conditions and not is_assumption_harmless:
            return False
        if self._may_be_diverted(outcome):
            return False
        if flow.received.ether_type == ARP:  # an uplink also hands ARP to its BGP daemon
            return termination.disposition is Disposition.ANSWERED and flow.sent is None
        if termination.disposition is Disposition.DELIVERED:
            return self._can_reach(str(termination.port))
        return termination.disposition is Disposition.DROPPED and termination.reason not in _UNCERTAIN_DROPS

    def _may_be_diverted(self, outcome: SimulatedPath) -> bool:
        """Return whether the packet passes a port mirror, or a bridge with conflicting MAC or ARP entries for its destination.

        In both cases, a correct datapath flow may have a different output from the simulated one.
        """
        for step in outcome.steps:
            if not step.port:
                continue
            port = self.topology.port(step.port)
            bridge = self.topology.bridges.get(step.device)
            destinations = {step.packet.destination, step.packet.destination_mac}
            has_conflict = bridge is not None and not bridge.conflicting_addresses.isdisjoint(destinations)
            if port.mirrors_on_entry or port.mirrors_on_exit or has_conflict:
                return True
        return False

    def _can_reach(self, port_id: str) -> bool:
        """Return whether a port is active, and this host can send to it through a local interface or a tunnel.

        Other checks report why a port is unreachable.
        """
        port = self.topology.port(port_id)
        if port.host_id == self.host_id:
            return port.is_active and port.interface in self.interfaces
        return port.is_active and port.host_id in self.tunnel_hosts.values()

    def _may_be_reply(self, flow: InstalledFlow) -> bool:
        """Return whether a datapath flow could be correct as the reply direction of an existing connection.

        The request's own flow may have expired or be on another host, so the packet is simulated as if its connection were tracked. A flow
        that applies NAT gets the benefit of the doubt, because the agent's NAT bindings are unknown.
        """
        if flow.is_opening:
            return False
        if flow.translates:
            return True
        reply_outcomes = self._simulate_as_reply(flow)
        verdict = self._compare(flow, reply_outcomes)
        if verdict == "disagrees":
            return False
        is_from_client_port = flow.received.destination_port < _FIRST_CLIENT_PORT <= flow.received.source_port
        if verdict == "undecided" or flow.sent is None or not is_from_client_port:
            return True
        # The port numbers suggest a request, but servers listen on high ports too. Rule out a reply only if the topology
        # would have dropped the corresponding request.
        requester_port_id = str(reply_outcomes[0].terminations[0].port)
        requests = simulate(self.topology, requester_port_id, flow.sent.reply())
        return any(request.disposition is not Disposition.DROPPED for request in requests)

    def _simulate_as_reply(self, flow: InstalledFlow) -> list[SimulatedPath]:
        """Simulate a datapath flow's packet as if connection tracking expected it as a reply."""
        port = self.topology.ports.get(flow.port_id)
        connection = (port.device_id if port else "", flow.received.flow)
        return simulate(self.topology, flow.port_id, flow.received, State(connections=frozenset([connection])))


def objects_on_path(topology: Topology, outcome: SimulatedPath) -> list[str]:
    """Return the sorted UUIDs of the devices, ports, chains and address groups that can affect a simulated outcome."""
    conditions = [rule.condition for chain in outcome.chains for rule in topology.rules_of(chain).known]
    groups = (group for condition in conditions for group in (condition.source_group, condition.destination_group))
    places = (uuid for step in outcome.steps for uuid in (step.device, step.port))
    return sorted(filter(None, {*places, *outcome.chains, *groups}))
