# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate both endpoints of a connection: the sender's ARP and request, and the receiver's reply.

Each possible outcome is a RoundTrip. Start with ask().
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import Enum
from functools import cached_property
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import Endpoint
from ...network.ip import MalformedAddress, contains, is_in_network
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_ADDRESS, BROADCAST_MAC, ICMP, REMOTE_MAC, TCP, UDP, Packet, first_packet
from ...network.service import Service
from ...texts.shell import advice
from .. import vteps
from ..audit.networks import advice_after_subnet_update, restore_leases
from ..explain import changes, drops, names
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..flow_state import ReturnPath
from ..model import NotSimulated, Port, Topology
from ..model.vm_addresses import is_one_known_vm
from ..relations import device_of, nearest_uplinks, subnet_of, vlan_link
from ..simulation import Assumptions, Disposition, DropReason, SimulatedPath, State, StepKind, Termination, dhcp, simulate
from ..simulation.bridge import accepts_frame, claimed_addresses, fixed_addresses
from ..simulation.router import UNKNOWN_MAC, is_plugged, own_addresses
from . import services
from .drop_explainer import DropExplainer, NullExplainer
from .given_addresses import has_given_address, with_given_addresses
from .next_hop import next_hop
from .question import Question, destination_address


class Reachability(Enum):
    """The verdict on a simulated connection."""

    REACHES = "reaches"  # the request arrives, and the reply comes back
    BLOCKED = "blocked"
    DEPENDS = "depends"  # only some round trips are blocked; applies to an Answer, never to a single RoundTrip
    UNKNOWN = "unknown"  # not simulated


class RoundTrip(Struct, frozen=True):
    """One possible outcome of a request and its reply.

    Attributes:
        request: The simulated request, or the ARP request if the round trip ends there. None if nothing could be sent.
        reply: The simulated reply. None if the request does not arrive, or if only its delivery counts (Service.is_one_way).
        arrival: Where the request leaves the virtual topology, with its final headers.
        explanation: Why the round trip is blocked or unknown.
        conditions: What must be true for this outcome, as clauses such as "10.0.0.9 answers ARP".
        lacks_state: Whether it is blocked only because the reply enters at a gateway without the connection's flow state.
        lost_arp: The ARP request or reply of a later hop that a rule drops, if only that blocks it.
    """

    verdict: Reachability
    request: SimulatedPath | None = None
    reply: SimulatedPath | None = None
    arrival: Termination | None = None
    explanation: DropExplanation | None = None
    conditions: tuple[str, ...] = ()
    lacks_state: bool = False
    lost_arp: SimulatedPath | None = None

    @property
    def outcomes(self) -> list[SimulatedPath]:
        """The simulated request and reply, omitting any that was not sent."""
        return list(filter(None, (self.request, self.reply)))


class Answer(Struct, frozen=True):
    """The result of simulating a Question.

    Attributes:
        summary: One sentence, without a full stop.
        round_trip: The round trip to show, which is a blocked one if there is any.
        round_trips: All possible round trips.
    """

    verdict: Reachability
    summary: str
    round_trip: RoundTrip
    round_trips: tuple[RoundTrip, ...]
    question: Question


def ask(topology: Topology, question: Question, assumptions: Assumptions | None = None, explainer: DropExplainer | None = None) -> Answer:
    """Simulate whether the source reaches the destination, and explain any failure. Never raises.

    Args:
        explainer: Pass the same one for all questions about a topology, so that the topology is audited only once.
    """
    trips = round_trips(topology, question, explainer or DropExplainer(topology), assumptions)
    shown = _with_last_change(topology, worst(trips))
    verdict = verdict_of(trips)
    return Answer(verdict, _summary(question, verdict, shown), shown, trips, question)


def round_trips(
    topology: Topology, question: Question, explainer: DropExplainer, assumptions: Assumptions | None = None
) -> tuple[RoundTrip, ...]:
    """Return every possible outcome of a connection. The result is never empty, and errors become an UNKNOWN round trip."""
    assumptions = assumptions or Assumptions()
    if question.service.snat_port:
        assumptions = replace(assumptions, snat_port=question.service.snat_port)
    if question.destination.kind == "address":
        assumptions = replace(assumptions, vtep_server=question.destination.address)
    try:
        if has_given_address(topology, question.source) or has_given_address(topology, question.destination):
            topology, question = with_given_addresses(topology, question)
            explainer = type(explainer)(topology)
        conversation = _Conversation(topology, question, assumptions, explainer)
        return tuple(map(conversation.block_if_unresolved, conversation.round_trips()))
    except NotSimulated as error:
        return (_unknown_round_trip(str(error)),)
    except MalformedAddress as error:
        return (_unknown_round_trip(f"{str(error)[:60]!r} is not an address"),)


def worst(trips: Sequence[RoundTrip]) -> RoundTrip:
    """Return a blocked round trip if there is one, otherwise an unknown one, otherwise the first.

    Among blocked round trips, those that only lack flow state are chosen last.
    """
    order = (Reachability.BLOCKED, Reachability.UNKNOWN, Reachability.REACHES)
    return min(trips, key=lambda round_trip: (order.index(round_trip.verdict), round_trip.lacks_state))


def verdict_of(trips: Sequence[RoundTrip]) -> Reachability:
    """Return DEPENDS if only some of the round trips are blocked, and otherwise the worst verdict among them."""
    verdicts = {round_trip.verdict for round_trip in trips}
    is_mixed = Reachability.BLOCKED in verdicts and len(verdicts) > 1
    return Reachability.DEPENDS if is_mixed else worst(trips).verdict


def _with_last_change(topology: Topology, round_trip: RoundTrip) -> RoundTrip:
    """Extend a failed round trip's explanation with the last change to the objects responsible, if that is known."""
    explanation = round_trip.explanation
    if explanation is None:
        return round_trip
    last_change = changes.last_change(topology, explanation.nodes, f"{explanation.text} {explanation.fix}")
    if not last_change:
        return round_trip
    return replace(round_trip, explanation=replace(explanation, text=f"{explanation.text}; {last_change}"))


def _unknown_round_trip(reason: str, request: SimulatedPath | None = None, reply: SimulatedPath | None = None) -> RoundTrip:
    return RoundTrip(Reachability.UNKNOWN, request, reply, explanation=DropExplanation(NamedObject("simulation", "", ""), reason))


def _summary(question: Question, verdict: Reachability, shown: RoundTrip) -> str:
    """Summarise the verdict in one sentence, using the explanation of the round trip that is shown to the user."""
    source = question.source
    goal = question.destination.label
    if question.destination.kind not in ("dhcp", "metadata"):
        goal += f" {describe_service(question.service)}"
    if shown.explanation is None:
        return f"the virtual topology lets {source.label} reach {goal}"
    if verdict is Reachability.UNKNOWN:
        return f"whether {source.label} can reach {goal} was not simulated: {shown.explanation.text}"
    if shown.lacks_state:
        return f"some connections from {source.label} to {goal} lose their replies, because {shown.explanation.text}"
    reply_note = "the reply is lost, because " if shown.reply else ""
    if verdict is Reachability.DEPENDS:
        return f"{source.label} cannot reach {goal} if {' and '.join(shown.conditions)}: {reply_note}{shown.explanation.text}"
    return f"{source.label} cannot reach {goal}: {reply_note}{shown.explanation.text}"


def describe_service(service: Service) -> str:
    """Describe a service for the end of "A can reach B ...": "on tcp/22" if it names ports, and otherwise "with ..."."""
    has_only_protocol = service == Service(service.protocol)
    if has_only_protocol:
        return f"with {names.protocol(ICMP if service.protocol is None else service.protocol)}"
    return f"on {service}" if service.has_ports else f"with {service}"


class _Conversation(Struct, frozen=True, dict=True):
    """The simulation of one Question, which plays both the sender and the receiver."""

    topology: Topology
    question: Question
    assumptions: Assumptions
    explainer: DropExplainer

    def round_trips(self) -> Iterator[RoundTrip]:
        """Send the source's first packet, and yield every possible outcome. Raises NotSimulated or MalformedAddress."""
        source = self.question.source
        if source.kind == "outside":
            yield from self._send_from_outside()
        elif source.kind != "vm":
            raise NotSimulated("the source must be a VM or an external host")
        elif source.mac and self.question.destination.kind == "dhcp":
            yield from self._send_dhcp_discover(source.mac)
        elif source.mac is None or source.address is None:
            raise NotSimulated(f"the topology does not tell the MAC and IPv4 address of {source.label}")
        else:
            yield from self._send_from_vm(source.mac, source.address)

    def block_if_unresolved(self, trip: RoundTrip) -> RoundTrip:
        """Mark a successful round trip as blocked if one of its next hops cannot be resolved. Raises NotSimulated or MalformedAddress."""
        if trip.verdict is not Reachability.REACHES or self.question.destination.kind == "dhcp":
            return trip
        resolution = self.explainer.address_resolution
        outcomes = (outcome for outcome in trip.outcomes if outcome.steps)  # the metadata proxy answers before any step
        for request in chain.from_iterable(map(self._arp_requests, outcomes)):
            if explanation := resolution.failure(*request):
                # The lost packet is the ARP request or its reply, so the explanation must not be taken for that of the connection's reply.
                lost = resolution.lost_packet(*request)
                return RoundTrip(Reachability.BLOCKED, trip.request, explanation=explanation, conditions=trip.conditions, lost_arp=lost)
        return trip

    def _arp_requests(self, outcome: SimulatedPath) -> Iterator[tuple[Port, str, str, str]]:
        """Yield (port, own address, own MAC address, next hop) for the VM that sent a packet, and for each router on its path."""
        may_fail = self.explainer.address_resolution.may_fail
        first, *later = outcome.steps
        packet, sender = first.packet, self.topology.ports.get(first.port or "")
        if sender and sender.kind == "bridge" and first.kind is StepKind.INTO_PORT and may_fail(sender):
            neighbour = next_hop(self.topology, Endpoint("vm", "", packet.source, sender.id, packet.source_mac), packet.destination)
            if neighbour:
                yield sender, packet.source, packet.source_mac, neighbour
        gateway = first.route.gateway if first.route else None
        for step in later:
            gateway = step.route.gateway if step.route else gateway
            port = self.topology.port(step.port) if step.kind is StepKind.OUT_OF_PORT else None
            if port and port.kind == "router":
                yield port, str(port.address), str(port.mac), gateway or step.packet.destination

    def _request_packet(self, source_mac: str, destination_mac: str, source: str) -> Packet:
        """Build the connection's first packet from the IP address `source`. Raises NotSimulated if the destination has no address."""
        destination = destination_address(self.topology, self.question)
        if destination is None:
            raise NotSimulated(f"the topology does not tell an IPv4 address of {self.question.destination.label}")
        service = self.question.service
        if self.question.destination.kind == "metadata":
            service = Service(TCP, dhcp.METADATA_PORT, service.client_port)
        return first_packet(source_mac, destination_mac, source, destination, service)

    def _simulate(self, port_id: str | None, packet: Packet, state: State | None = None) -> list[SimulatedPath]:
        """Send a packet into a port and return its possible outcomes. `state` carries over what earlier packets have set up."""
        outcomes = simulate(self.topology, str(port_id), packet, state or State(learned_arp=self._assumed_arp_entries), self.assumptions)
        return [whole for outcome in outcomes for whole in services.through_vpn(self.topology, outcome, self.assumptions)]

    @cached_property
    def _assumed_arp_entries(self) -> dict[tuple[str, str], str]:
        """The ARP entries to assume for the endpoints, as {(bridge UUID, IP address): MAC address}.

        An endpoint needs one if its address is neither a fixed IP of its Neutron port nor in the bridge's ARP table.
        """
        claims = {}
        for endpoint in (self.question.source, self.question.destination):
            neutron_port = self.topology.neutron.ports.get(endpoint.port or "")
            if neutron_port is None or endpoint.address in (None, *(neutron_port.addresses or ())):
                continue
            bridge = self.topology.bridges.resolve(self.topology.port(endpoint.port).device_id)
            if bridge.mac_of_address(str(endpoint.address)) is None:
                claims[bridge.id, str(endpoint.address)] = str(endpoint.mac)
        return claims

    # Sending

    def _send_from_outside(self) -> Iterator[RoundTrip]:
        """Send the request into each active uplink nearest to the destination, and yield the resulting round trips."""
        source = self.question.source.address
        segments = [port for port in self.topology.router_ports if port.role == "segment" and is_in_network(port.network, source)]
        uplinks = segments or nearest_uplinks(self.topology, device_of(self.topology, self.question.destination))
        if not uplinks:
            raise NotSimulated("no virtual router has an uplink, so it is unknown where traffic from outside enters")
        active = list(filter(is_plugged, uplinks))
        if not active:
            router = names.device(self.topology, uplinks[0].device_id)
            explanation = DropExplanation(router, f"no uplink of {router} is active", "Check the agents on its gateways.")
            yield RoundTrip(Reachability.BLOCKED, explanation=explanation)
        for uplink in active:
            packet = self._request_packet(REMOTE_MAC, str(uplink.mac), str(self.question.source.address))
            conditions = (f"it enters by {names.port(self.topology, uplink.id)}",) if len(active) > 1 else ()
            yield from self._send_request(uplink.id, packet, conditions)

    def _send_from_vm(self, mac: str, address: str) -> Iterator[RoundTrip]:
        """Resolve the source VM's next hop by ARP, send the request to it, and yield the resulting round trips.

        `mac` and `address` are the VM's own. If another VM answers ARP, the bridge learns that VM's port from the answer.
        """
        source = self.question.source
        packet = self._request_packet(mac, BROADCAST_MAC, address)
        neighbour = next_hop(self.topology, source, packet.destination)
        if neighbour is None:
            network = names.device(self.topology, str(device_of(self.topology, source)))
            subnet = subnet_of(self.topology, network.id, address)
            fix = ""
            if subnet:
                fix = advice(t"Choose one outside its allocation pools: `openstack subnet set --gateway ADDRESS {subnet.id}`.")
                fix += advice_after_subnet_update(self.topology, network.id)
            yield RoundTrip(Reachability.BLOCKED, explanation=DropExplanation(network, f"{network} gives its VMs no gateway", fix))
            return
        for arp in self._simulate(source.port, Packet(mac, BROADCAST_MAC, address, neighbour, ARP_REQUEST, ether_type=ARP)):
            neighbour_mac, answering_port = self._arp_answer(arp, neighbour)
            if neighbour_mac is None:
                yield self._conclude_at_trunk(arp) or self._conclude_unanswered_arp(arp, neighbour)
                continue
            learned = {(answering_port.device_id, neighbour_mac): answering_port.id} if answering_port else {}
            state = State(learned_macs=learned, learned_arp=self._assumed_arp_entries)
            yield from self._send_request(str(source.port), replace(packet, destination_mac=neighbour_mac), arp.conditions, state)

    def _arp_answer(self, arp: SimulatedPath, neighbour: str) -> tuple[str | None, Port | None]:
        """Work out who answers a simulated ARP request for the IP address `neighbour`.

        Among the VMs that receive the request, one that has the address as a fixed IP takes precedence.

        Returns:
            (MAC address, the answering VM's port). The port is None if MidoNet answers, and both are None if nobody does.
        """
        if arp.disposition is Disposition.ANSWERED:
            if not arp.answer:  # the metadata proxy's ARP reply is not simulated
                return UNKNOWN_MAC, None
            return arp.answer.terminations[0].packet.source_mac, None
        goal = self.question.destination
        owner_first = sorted(arp.terminations, key=lambda termination: neighbour not in fixed_addresses(self.topology, termination.port))
        for termination in owner_first:
            port = self.topology.ports.get(termination.port or "")
            if port is None or termination.disposition is Disposition.DROPPED:
                continue
            if port.id == goal.port and neighbour == goal.address:
                return goal.mac, port
            claimed = claimed_addresses(self.topology, port) if port.is_active else []
            for prefix, mac in claimed:
                if contains(prefix, neighbour):
                    return mac, port
        return self._answer_from_vtep(arp, neighbour)

    def _answer_from_vtep(self, arp: SimulatedPath, neighbour: str) -> tuple[str | None, Port | None]:
        """Take a destination that no VM has for a server behind the hardware VTEP to which its ARP request is flooded, if there is one."""
        goal = self.question.destination
        is_unclaimed_goal = goal.kind == "address" and neighbour == goal.address
        exits = (port for port in (self.topology.port(delivery.port) for delivery in arp.deliveries) if port.kind == "vxlan")
        port = next(exits, None) if is_unclaimed_goal else None
        return (REMOTE_MAC, port) if port else (None, None)

    def _conclude_at_trunk(self, arp: SimulatedPath) -> RoundTrip | None:
        """Build the round trip for an ARP request that is flooded into a VLAN, or return None for any other."""
        link = vlan_link(self.topology.port(self.question.source.port).device)
        if link is None or arp.disposition is not Disposition.NOT_SIMULATED or self.question.destination.kind == "vm":
            return None
        is_active, explanation = services.describe_trunk(self.topology, link)
        return RoundTrip(Reachability.UNKNOWN if is_active else Reachability.BLOCKED, arp, explanation=explanation)

    def _conclude_unanswered_arp(self, arp: SimulatedPath, neighbour: str) -> RoundTrip:
        """Build the failed round trip for an unanswered ARP request for the IP address `neighbour`.

        A request that stopped before the flood, or at the destination's port, is explained like any other lost packet. Otherwise no VM has
        the address. The verdict is UNKNOWN if the flood included a port whose addresses are not known.
        """
        goal = self.question.destination
        was_flooded = any(step.kind is StepKind.FLOOD for step in arp.steps) or arp.terminations[0].reason is DropReason.NO_OTHER_PORT
        final_ports = [termination.port for termination in arp.terminations]
        fails_at_goal = neighbour == goal.address and (self._flood_skips_unbound_port(arp, goal) or goal.port in final_ports)
        if not was_flooded or fails_at_goal:
            failure = self._conclude_failure(arp, reply=None, conditions=arp.conditions)
            return self._as_lost_arp(failure, arp.steps[0].packet)
        is_gateway = neighbour != destination_address(self.topology, self.question)
        if any(port and not self._knows_addresses_behind(port, is_gateway) for port in final_ports):
            return _unknown_round_trip(f"the topology does not tell who answers ARP for {neighbour}", arp)
        network = names.device(self.topology, arp.steps[0].device)
        unanswered = DropExplanation(network, f"no active port of {network} has the address {neighbour}")
        return RoundTrip(
            Reachability.BLOCKED, arp, explanation=self.explainer.find_problem_on_path([arp]) or unanswered, conditions=arp.conditions
        )

    def _knows_addresses_behind(self, port_id: str, is_gateway: bool) -> bool:
        """Return whether a port's addresses are known. Without Neutron a VM may have further ones, but hardly its network's gateway."""
        return port_id in self.topology.neutron.ports or (is_gateway and is_one_known_vm(self.topology, self.topology.port(port_id)))

    def _as_lost_arp(self, failure: RoundTrip, request: Packet) -> RoundTrip:
        """Say that it is ARP which a rule drops, because the rule itself may not mention it."""
        if failure.explanation is None or failure.explanation.subject.kind != "rule":
            return failure
        port = self.topology.port(self.question.source.port)
        explanation = self.explainer.address_resolution.failure(port, request.source, request.source_mac, request.destination)
        return replace(failure, explanation=explanation or failure.explanation)

    def _send_dhcp_discover(self, mac: str) -> Iterator[RoundTrip]:
        """Send a DHCP discover from the source VM, and yield the round trips. It is flooded if MidoNet has no entry for the VM."""
        source = self.question.source
        discover = Packet(mac, BROADCAST_MAC, "0.0.0.0", BROADCAST_ADDRESS, UDP, dhcp.CLIENT_PORT, dhcp.SERVER_PORT, dhcp="discover")
        for request in self._simulate(source.port, discover):
            was_flooded = any(step.kind is StepKind.FLOOD for step in request.steps)
            if request.disposition is Disposition.ANSWERED:
                yield self._check_offer(request)
            elif was_flooded:
                unanswered = drops.unanswered_dhcp(self.topology, request.steps[0].device, mac)
                yield RoundTrip(Reachability.BLOCKED, request, explanation=self.explainer.find_problem_on_path([request]) or unanswered)
            else:
                yield self._conclude_failure(request, reply=None, conditions=request.conditions)

    def _check_offer(self, request: SimulatedPath) -> RoundTrip:
        """Build the round trip for an answered DHCP discover. It succeeds if the offer reaches the VM with one of its addresses."""
        source = self.question.source
        offer = request.answer
        if offer is None or offer.disposition is not Disposition.DELIVERED:
            return self._conclude_failure(request, offer, request.conditions)
        settings = offer.terminations[0].packet.dhcp_answer
        neutron_port = self.topology.neutron.ports.get(str(source.port))
        own_addresses = (neutron_port.addresses or ()) if neutron_port else [source.address]
        if settings and source.address and settings.address not in own_addresses:
            port = names.port(self.topology, str(source.port))
            fix = restore_leases(self.topology, [port.id])
            explanation = DropExplanation(
                port, f"DHCP offers {port} the address {settings.address} instead of {source.address}", fix, is_fault=True
            )
            return RoundTrip(Reachability.BLOCKED, request, explanation=explanation)
        return RoundTrip(Reachability.REACHES, request, offer, conditions=request.conditions)

    # Arriving and replying

    def _send_request(
        self, port_id: str, packet: Packet, prior_conditions: Sequence[str], state: State | None = None
    ) -> Iterator[RoundTrip]:
        """Send the request into a port, and yield each round trip that can follow.

        Args:
            prior_conditions: The assumptions made so far, as clauses. Outcomes that contradict them are skipped.
            state: The MAC and ARP entries known from the preceding ARP exchange.
        """
        arp_conditions = [f"{address} answers ARP" for _bridge, address in self._assumed_arp_entries]
        for request in self._simulate(port_id, packet, state):
            own_conditions = (*request.conditions, *services.unmonitored_members(self.topology, request))
            conditions = _merge_conditions([*arp_conditions, *prior_conditions], own_conditions)
            if conditions is None:
                continue
            arrival = self._find_arrival(request, self.question.destination)
            is_for_router = request.disposition is Disposition.ANSWERED and self.question.destination.kind != "vm"
            if at_service := self._conclude_at_service(request, conditions):
                yield at_service
            elif request.disposition is Disposition.ANSWERED and request.answer is None:  # the agent's own metadata proxy
                yield RoundTrip(Reachability.REACHES, request, conditions=conditions)
            elif self.question.service.is_one_way and (arrival or is_for_router):
                yield self._check_delivery(request, arrival, conditions)
            elif is_for_router and request.answer:
                yield self._check_reply(request, request.answer, arrival=None, conditions=conditions)
            elif arrival is None:
                yield self._conclude_lost_request(request, conditions)
            else:
                yield from self._send_reply(request, arrival, conditions)

    def _conclude_at_service(self, request: SimulatedPath, conditions: tuple[str, ...]) -> RoundTrip | None:
        """Build the round trip for a request that ends at a dead pool member, or in a VPN. Return None for any other request."""
        if request.deliveries and (dead_member := services.explain_dead_member(self.topology, request)):
            return RoundTrip(Reachability.BLOCKED, request, explanation=dead_member, conditions=conditions)
        vpn = services.vpn_for(self.topology, request)
        if vpn is None:
            return None
        if failure := services.explain_vpn_failure(self.topology, vpn):
            return RoundTrip(Reachability.BLOCKED, request, explanation=failure, conditions=conditions)
        peers = names.listing(tunnel.peer for tunnel in vpn.tunnels)
        state = f"whose tunnel to {peers} is up, and the other side is outside this cloud" if peers else "which reports no tunnel for it"
        return replace(_unknown_round_trip(f"it enters {vpn.name(self.topology)}, {state}", request), conditions=conditions)

    def _find_arrival(self, outcome: SimulatedPath, goal: Endpoint) -> Termination | None:
        """Return the delivery of a simulated packet to the endpoint `goal`, or None if it does not get there."""
        for delivery in outcome.deliveries:
            if self._has_reached(self.topology.port(delivery.port), goal, delivery.packet):
                return delivery
        return None

    def _has_reached(self, port: Port, goal: Endpoint, packet: Packet) -> bool:
        """Return whether a packet that is delivered to this port has reached the endpoint `goal`.

        A plain address may lie beyond an uplink, unless the connection comes from outside or the cloud itself owns that address. NAT may
        also lead to a machine on the subnet of a bound router port.
        """
        if goal.kind == "vm":
            return port.id == goal.port and accepts_frame(self.topology, port, packet)
        if goal.kind == "outside":
            # A bridge port that is not Neutron's leads to a physical network.
            return port.leaves_cloud or (port.kind == "bridge" and port.id not in self.topology.neutron.ports)
        if port.leaves_cloud:
            is_translated_to_neighbour = packet.destination != goal.address and contains(str(port.network), packet.destination)
            if is_translated_to_neighbour:
                return True
            comes_from_outside = self.question.source.kind == "outside"
            return goal.kind == "address" and not comes_from_outside and not self._is_router_address(goal.address)
        return accepts_frame(self.topology, port, packet)

    def _is_router_address(self, address: str | None) -> bool:
        """Return whether a router, load balancer or floating IP has this address, so that its packets should stay in the cloud."""
        if any(floating.address == address for floating in self.topology.neutron.floating_ips.values()):
            return True
        if any(vip.address == address for vip in self.topology.vips.values()):
            return True
        return any(address in (*own_addresses(self.topology, port), port.tunnel_address) for port in self.topology.router_ports)

    def _check_delivery(self, request: SimulatedPath, arrival: Termination | None, conditions: tuple[str, ...]) -> RoundTrip:
        """Build the round trip for a delivered packet that expects no reply. `arrival` is None if a router received it."""
        inactive = self._explain_dead_port(self.topology.port(arrival.port), request) if arrival else None
        if inactive:
            return RoundTrip(Reachability.BLOCKED, request, arrival=arrival, explanation=inactive, conditions=conditions)
        return self._block_if_unannounced(RoundTrip(Reachability.REACHES, request, arrival=arrival, conditions=conditions))

    def _send_reply(self, request: SimulatedPath, arrival: Termination, prior_conditions: Sequence[str]) -> Iterator[RoundTrip]:
        """Send the receiver's reply to a delivered request, and yield the resulting round trips.

        The reply enters at the port where the request arrived. If that is an uplink, the upstream routers may also return it by other
        uplinks, unless the client's address is on the first uplink's own subnet.
        """
        port = self.topology.port(arrival.port)
        explanation = self._explain_dead_port(port, request) or self._explain_bad_reply_gateway(port, arrival.packet)
        if explanation:
            yield RoundTrip(Reachability.BLOCKED, request, arrival=arrival, explanation=explanation, conditions=tuple(prior_conditions))
            return
        if port.kind == "vxlan":
            yield from self._reply_from_vtep(port, request, arrival, prior_conditions)
            return
        yield from self._reply_by(port, request, arrival, prior_conditions, request.state)
        client = arrival.packet.source
        for path in self.explainer.flow_state.return_paths.get(port.id, ()):
            is_on_link = port.network is not None and contains(port.network, client)
            if not is_on_link and any(contains(prefix, client) for prefix in path.prefixes):
                yield from self._reply_by_other_uplink(path, request, arrival, prior_conditions)

    def _reply_from_vtep(
        self, port: Port, request: SimulatedPath, arrival: Termination, prior_conditions: Sequence[str]
    ) -> Iterator[RoundTrip]:
        """Yield the round trips in which a server behind a hardware VTEP replies.

        The switch learns no router's MAC address, so a routed reply enters at the flooding proxy. Only the sender's host has the
        connection's flow state.
        """
        conditions = (*prior_conditions, f"{arrival.packet.destination} answers from {vteps.describe_exit(self.topology, port)}")
        trips = list(self._reply_by(port, request, arrival, conditions, request.state))
        is_routed = any(step.route for step in request.steps)
        proxy = vteps.flooding_proxy_of(self.topology, port)
        if not is_routed or proxy == self.topology.port(request.steps[0].port).host_id:
            yield from trips
            return
        no_state = replace(request.state, connections=frozenset(), bindings={})
        verdicts_only = replace(self, explainer=NullExplainer(self.topology))
        stateless = worst(list(verdicts_only._reply_by(port, request, arrival, conditions, no_state)))
        if stateless.verdict is not Reachability.BLOCKED or worst(trips).verdict is not Reachability.REACHES:
            yield from trips
        elif proxy is None:
            yield _unknown_round_trip("the reply passes only if the flooding proxy is the sender's host, and that was not read", request)
        else:
            yield replace(stateless, explanation=vteps.explain_stateless_proxy(self.topology, port, proxy, arrival.packet.destination))

    def _reply_by_other_uplink(
        self, path: ReturnPath, request: SimulatedPath, arrival: Termination, prior_conditions: Sequence[str]
    ) -> Iterator[RoundTrip]:
        """Yield the round trips in which the reply returns by a different uplink than the request left by.

        That uplink's gateway may not have received the connection's flow state (connection tracking and NAT bindings). The reply is then
        simulated both with and without the state. The stateful port group is blamed only if the state makes the difference.
        """
        uplink = path.uplink
        conditions = (*prior_conditions, f"the reply returns by {names.port(self.topology, uplink.id)}")
        with_state = list(self._reply_by(uplink, request, arrival, conditions, request.state))
        if path.shares_state or uplink.host_id in self.explainer.flow_state.gateways_with_state_from(request.steps[0].port):
            yield from with_state
            return
        would_reach = any(trip.verdict is Reachability.REACHES for trip in with_state)
        no_state = replace(request.state, connections=frozenset(), bindings={})
        verdicts_only = replace(self, explainer=NullExplainer(self.topology))
        for trip in verdicts_only._reply_by(uplink, request, arrival, conditions, no_state):
            if trip.verdict is not Reachability.BLOCKED:
                yield trip
            elif would_reach:
                yield replace(trip, explanation=self.explainer.explain_unshared_state(uplink.device_id), lacks_state=True)
            else:
                yield from with_state

    def _reply_by(
        self, port: Port, request: SimulatedPath, arrival: Termination, prior_conditions: Sequence[str], state: State
    ) -> Iterator[RoundTrip]:
        """Send the reply into `port` with this flow state, and yield a round trip for each outcome that fits the prior conditions."""
        for reply in self._simulate(port.id, self._reply_packet(port, arrival.packet), state):
            conditions = _merge_conditions(prior_conditions, reply.conditions)
            if conditions is not None:
                yield self._check_reply(request, reply, arrival, conditions)

    def _explain_dead_port(self, port: Port, request: SimulatedPath) -> DropExplanation | None:
        """Return an explanation if the port that a request is delivered to is inactive, or leads to a VTEP that is out of its reach."""
        if port.kind == "vxlan":
            return vteps.explain_unreachable(self.topology, port, self.topology.port(request.steps[0].port).host_id)
        if port.active is not False:
            return None
        port_name = names.port(self.topology, port.id)
        host = names.host(self.topology, port.host_id)
        return DropExplanation(port_name, f"{port_name} is not active on {host}", "Check that its VM runs, and the agent on that host.")

    def _explain_bad_reply_gateway(self, port: Port, request: Packet) -> DropExplanation | None:
        """Return the subnet fault that gives the VM on `port` a wrong gateway for its reply to `request`, or None.

        There is no such fault if the reply comes from outside (a router port), has no route, goes directly to the client, or goes to an
        address that a router has.
        """
        neighbour = None if port.kind == "router" else self._next_hop_back(port, request)
        if neighbour in (None, request.source) or self._router_mac(port, neighbour):
            return None
        return self.explainer.explain_next_hop(port.id, str(neighbour))

    def _next_hop_back(self, port: Port, request: Packet) -> str | None:
        """Return the next hop that the VM on `port` uses for its reply to a request, or None if it has no route."""
        return next_hop(self.topology, Endpoint("vm", label="", address=request.destination, port=port.id), request.source)

    def _router_mac(self, port: Port, address: str | None) -> str | None:
        """Return the MAC address of the router interface with this IP address on the port's network, or None."""
        router_port = self.topology.bridges.resolve(port.device_id).router_port_with(address)
        return router_port.mac if router_port else None

    def _reply_packet(self, port: Port, request: Packet) -> Packet:
        """Build the reply to a request, as it enters `port` from a VM or, at a router port, from outside.

        A VM replies through its own next hop, which need not be the router that the request came from.
        """
        reply = request.reply()
        if port.kind == "router":
            return replace(reply, source_mac=REMOTE_MAC, destination_mac=str(port.mac))
        router_mac = self._router_mac(port, self._next_hop_back(port, request))
        return replace(reply, destination_mac=router_mac or reply.destination_mac)

    def _check_reply(
        self, request: SimulatedPath, reply: SimulatedPath, arrival: Termination | None, conditions: tuple[str, ...]
    ) -> RoundTrip:
        """Build the round trip that ends with this reply.

        It succeeds only if the reply reaches the source from the address and port that the request was sent to. `arrival` is the request's
        delivery, or None if a router answered.
        """
        source = self.question.source
        reply_arrival = self._find_arrival(reply, source)
        if reply_arrival is None:
            return replace(self._conclude_failure(request, reply, conditions), arrival=arrival)
        if reply_arrival.packet.flow == request.steps[0].packet.flow.reversed():
            return self._block_if_unannounced(RoundTrip(Reachability.REACHES, request, reply, arrival, conditions=conditions))
        subject = names.device(self.topology, reply_arrival.device)
        mismatch = DropExplanation(subject, f"it comes back as {names.headers(reply_arrival.packet)}, which {source.label} does not expect")
        explanation = self.explainer.explain_misdelivery([request, reply], source, mismatch)
        return RoundTrip(Reachability.BLOCKED, request, reply, arrival, explanation, conditions)

    def _block_if_unannounced(self, round_trip: RoundTrip) -> RoundTrip:
        """Mark a successful round trip as blocked if its request or reply comes from outside to an address not announced by BGP.

        The upstream routers would have no route for that packet. The check is skipped if they are assumed to have routes anyway.
        """
        if self.assumptions.routed_upstream:
            return round_trip
        announcements = self.explainer.announcements
        for outcome in round_trip.outcomes:
            first_step = outcome.steps[0]
            port = self.topology.ports.get(first_step.port or "")
            address = first_step.packet.destination
            enters_by_uplink = first_step.kind is StepKind.INTO_PORT and port is not None and port.is_uplink
            is_for_uplink_itself = port is not None and port.address == address
            if enters_by_uplink and not is_for_uplink_itself and announcements.is_missing(first_step.device, address):
                network = announcements.public_network(address)
                if announcements.is_routed_upstream(first_step.device):
                    return replace(
                        round_trip, conditions=(*round_trip.conditions, f"the upstream routers have a route to {network or address}")
                    )
                explanation = self.explainer.explain_unannounced(first_step.device, network)
                if outcome is round_trip.request:
                    return RoundTrip(Reachability.BLOCKED, explanation=explanation, conditions=round_trip.conditions)
                return replace(round_trip, verdict=Reachability.BLOCKED, reply=None, explanation=explanation)
        return round_trip

    def _flood_skips_unbound_port(self, outcome: SimulatedPath, goal: Endpoint) -> bool:
        """Return whether the packet is flooded on the network of `goal`, but misses that endpoint because its port is not bound."""
        port = self.topology.ports.get(goal.port or "")
        if port is None or port.is_bound:
            return False
        return any(step.kind is StepKind.FLOOD and step.device == port.device_id for step in outcome.steps)

    def _conclude_lost_request(self, request: SimulatedPath, conditions: tuple[str, ...]) -> RoundTrip:
        """Build the round trip for a request that did not arrive. A VIP that is out of service explains wherever it went instead."""
        failure = self._conclude_failure(request, reply=None, conditions=conditions)
        unserved = self._explain_unserved_vip(request) if failure.verdict is Reachability.BLOCKED else None
        return replace(failure, explanation=unserved or failure.explanation)

    def _explain_unserved_vip(self, request: SimulatedPath) -> DropExplanation | None:
        """Return why the VIP that a request is for is out of service, or None. Addresses recur, so its router must be on the path."""
        if any(step.kind is StepKind.BALANCE for step in request.steps):
            return None
        devices = {None, *(step.device for step in request.steps)}
        sockets = {(step.packet.destination, step.packet.destination_port) for step in request.steps if step.packet.protocol == TCP}
        vips = (vip for vip in self.topology.vips.values() if (vip.address, vip.port) in sockets)
        on_path = (vip for vip in vips if self.topology.pool_routers.get(vip.pool_id) in devices)
        return next(filter(None, (drops.unserved_vip(self.topology, vip) for vip in on_path)), None)

    def _conclude_failure(self, request: SimulatedPath, reply: SimulatedPath | None, conditions: tuple[str, ...]) -> RoundTrip:
        """Build and explain the round trip for a reply that did not arrive, or for a request if `reply` is None.

        The packet could not be simulated, was dropped, arrived with the wrong MAC address, or was delivered elsewhere. Of the copies of a
        flooded packet, the one for the intended receiver's port is explained.
        """
        outcomes = [request, reply] if reply else [request]
        goal = self.question.source if reply else self.question.destination
        terminations = outcomes[-1].terminations
        at_goal = [termination for termination in terminations if goal.port and termination.port == goal.port]
        termination = at_goal[0] if at_goal else terminations[0]
        if self._flood_skips_unbound_port(outcomes[-1], goal):
            termination = Termination(Disposition.DROPPED, termination.packet, termination.device, goal.port, DropReason.PORT_UNPLUGGED)
        if termination.disposition is Disposition.NOT_SIMULATED:
            return replace(_unknown_round_trip(termination.detail, request, reply), conditions=conditions)
        if termination.disposition is Disposition.DROPPED:
            explanation = self.explainer.explain_drop(termination, outcomes, goal)
        elif termination.port and termination.port == goal.port:
            port = names.port(self.topology, termination.port)
            ignored = DropExplanation(
                port, f"the frame reaches {port} addressed to {termination.packet.destination_mac}, which is not its MAC address"
            )
            explanation = self.explainer.find_problem_on_path(outcomes) or ignored
        else:
            place = names.port(self.topology, termination.port) if termination.port else names.device(self.topology, termination.device)
            elsewhere = DropExplanation(place, f"the packet ({names.headers(termination.packet)}) goes to {place} instead")
            explanation = self.explainer.explain_misdelivery(outcomes, goal, elsewhere)
        return RoundTrip(Reachability.BLOCKED, request, reply, explanation=explanation, conditions=conditions)


def _merge_conditions(prior_conditions: Sequence[str], new_conditions: Sequence[str]) -> tuple[str, ...] | None:
    """Combine the assumptions made for two packets of one round trip, or return None if they contradict each other.

    They do if one assumes that the agent serves metadata itself, and the other that it does not.
    """
    joined = tuple(dict.fromkeys([*prior_conditions, *new_conditions]))
    return None if set(dhcp.METADATA_SETTINGS).issubset(joined) else joined
