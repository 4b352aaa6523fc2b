# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether an installed flow does with its first packet what the topology says (docs/internals/confirmation.md).

An agent also decides by state that nobody else sees: tracked connections, NAT bindings, its ARP cache and chance. So a flow disagrees
only if no such state can explain it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import ARP, Packet
from ..model import Topology
from .outcome import Disposition, DropReason, Outcome, State, StepKind
from .router import UNKNOWN_MAC
from .simulator import simulate

Verdict = Literal["agrees", "disagrees", "undecided"]

_FIRST_CLIENT_PORT = 32768  # Linux; other systems begin higher
# Agents go on delivering to a disabled port (docs/behaviour.md), and to a pool member that a client sticks to.
_UNCERTAIN_DROPS = (DropReason.PORT_DOWN, DropReason.NO_POOL_MEMBER)


class InstalledFlow(Struct, frozen=True):
    """A flow in the terms of the topology."""

    port_id: str  # where it enters
    received: Packet
    is_opening: bool  # it cannot be a reply
    sent: Packet | None  # None if it drops
    output: str | None  # a local interface, or a tunnel address

    @property
    def translates(self) -> bool:
        return self.sent is not None and self.sent.flow != self.received.flow


class Revalidator(Struct, frozen=True):
    """Replays the flows of one host. tunnel_hosts: by tunnel address, the UUIDs of the hosts that share a zone with it."""

    topology: Topology
    host_id: str
    interfaces: frozenset[str]  # of its datapath
    tunnel_hosts: Mapping[str | None, str]

    def replay(self, flow: InstalledFlow) -> tuple[Verdict, Outcome]:
        """The verdict, and what the topology does with the packet as a request. Never raises for a broken topology."""
        outcomes = simulate(self.topology, flow.port_id, flow.received)
        verdict = self._compare(flow, outcomes)
        if verdict == "disagrees" and self._may_be_reply(flow):
            return "undecided", outcomes[0]
        return verdict, outcomes[0]

    def agrees_with(self, flow: InstalledFlow, other: Topology) -> bool:
        """Whether the flow is right in another version of the topology, as a request or as a reply."""
        then = replace(self, topology=other)
        outcomes = simulate(other, flow.port_id, flow.received)
        if not flow.is_opening and then._may_be_reply(flow):
            outcomes += then._as_reply(flow)
        return any(then._matches(flow, outcome) or (flow.sent is None and then._ends_at_lost_tap(outcome)) for outcome in outcomes)

    def _ends_at_lost_tap(self, outcome: Outcome) -> bool:
        """An agent that has missed a migration drops the packets for the tap that has left."""
        ports = (self.topology.port(delivery.port) for delivery in outcome.deliveries)
        return any(port.host_id == self.host_id and port.interface not in self.interfaces for port in ports)

    def _compare(self, flow: InstalledFlow, outcomes: list[Outcome]) -> Verdict:
        outcome, *alternatives = outcomes
        if alternatives or any(step.kind in (StepKind.FLOOD, StepKind.BALANCE) for step in outcome.steps):
            return "undecided"
        if self._matches(flow, outcome):
            return "agrees"
        return "disagrees" if self._is_certain(flow, outcome) else "undecided"

    def _matches(self, flow: InstalledFlow, outcome: Outcome) -> bool:
        """Compares the output, the next hop and NAT, but not the source port, which SNAT picks."""
        if flow.sent is None:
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

    def _is_certain(self, flow: InstalledFlow, outcome: Outcome) -> bool:
        """Whether the outcome leaves a healthy agent no way to install this flow."""
        termination = outcome.terminations[0]
        # The ARP cache of an uplink decides only whether a packet leaves, and not where.
        awaits_uplinks_arp = termination.packet.destination_mac == UNKNOWN_MAC and len(outcome.conditions) == 1
        if outcome.conditions and not (awaits_uplinks_arp and flow.sent):
            return False
        if self._may_be_diverted(outcome):
            return False
        if flow.received.ether_type == ARP:  # an uplink also hands ARP to its BGP daemon
            return termination.disposition is Disposition.ANSWERED and flow.sent is None
        if termination.disposition is Disposition.DELIVERED:
            return self._can_reach(str(termination.port))
        return termination.disposition is Disposition.DROPPED and termination.reason not in _UNCERTAIN_DROPS

    def _may_be_diverted(self, outcome: Outcome) -> bool:
        """Whether the packet passes a mirror, or a bridge that knows its destination in two places."""
        for step in (step for step in outcome.steps if step.port):
            port = self.topology.port(step.port)
            bridge = self.topology.bridges.get(step.device)
            is_contested = bridge and bridge.contested & {step.packet.destination, step.packet.destination_mac}
            if port.is_mirrored or port.device.is_mirrored or is_contested:
                return True
        return False

    def _can_reach(self, port_id: str) -> bool:
        """Whether this host has an output for a port. Other checks tell why it has none."""
        port = self.topology.port(port_id)
        if port.host_id == self.host_id:
            return port.is_active and port.interface in self.interfaces
        return port.is_active and port.host_id in self.tunnel_hosts.values()

    def _may_be_reply(self, flow: InstalledFlow) -> bool:
        """Whether the state of an earlier packet can explain the flow. That packet's own flow may have expired, or be on another host."""
        if flow.is_opening:
            return False
        if flow.translates:
            return True
        as_reply = self._as_reply(flow)
        verdict = self._compare(flow, as_reply)
        is_from_client_port = flow.received.destination_port < _FIRST_CLIENT_PORT <= flow.received.source_port
        if verdict != "agrees" or flow.sent is None or not is_from_client_port:
            return verdict != "disagrees"
        # Servers listen on high ports too, so it takes a topology that would not have let the request in.
        requests = simulate(self.topology, str(as_reply[0].terminations[0].port), flow.sent.reply())
        return any(request.disposition is not Disposition.DROPPED for request in requests)

    def _as_reply(self, flow: InstalledFlow) -> list[Outcome]:
        port = self.topology.ports.get(flow.port_id)
        connection = (port.device_id if port else "", flow.received.flow)
        return simulate(self.topology, flow.port_id, flow.received, State(connections=frozenset([connection])))


def objects_on_path(topology: Topology, outcome: Outcome) -> list[str]:
    """The UUIDs of the devices, ports, chains and address groups that have a say in an outcome."""
    conditions = [rule.condition for chain in outcome.chains for rule in topology.rules_of(chain).known]
    groups = (group for condition in conditions for group in (condition.source_group, condition.destination_group))
    places = (uuid for step in outcome.steps for uuid in (step.device, step.port))
    return sorted(filter(None, {*places, *outcome.chains, *groups}))
