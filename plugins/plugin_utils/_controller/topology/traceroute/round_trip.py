# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What two ends would do: the sender asks by ARP and sends, and the receiver replies. Each possible outcome is a round trip."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import Enum
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import Endpoint
from ...network.ip import MalformedAddress, contains
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_ADDRESS, BROADCAST_MAC, ICMP, REMOTE_MAC, TCP, UDP, Packet, first_packet
from ...network.service import Service
from ..audit.networks import after_subnet_update, restore_leases
from ..explain import changes, names
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..explain.remedies import remedy
from ..flow_state import ReturnPath
from ..model import NotSimulated, Port, Topology
from ..relations import device_of, nearest_uplinks, subnet_of
from ..simulation import Assumptions, Disposition, DropReason, Outcome, State, StepKind, Termination, dhcp, simulate
from ..simulation.bridge import claimed_addresses, fixed_addresses, takes_frame
from ..simulation.router import UNKNOWN_MAC, is_plugged, own_addresses
from .drop_explainer import DropExplainer, NullExplainer
from .next_hop import next_hop
from .question import Question, destination_address


class Reachability(Enum):
    REACHES = "reaches"  # the request arrives, and the reply comes back
    BLOCKED = "blocked"
    DEPENDS = "depends"  # some round trips reach and some do not; only of an Answer
    UNKNOWN = "unknown"  # not simulated


class RoundTrip(Struct, frozen=True):
    """One possible course of a request and its reply.

    request    the ARP request instead, if the round trip ends there; None if nothing could be sent
    reply      None if the request does not arrive, or if only its delivery counts (Service.is_one_way)
    arrival    where the request leaves the virtual topology, with its last headers
    decision   why it is blocked or unknown
    lacks_state  it is blocked only because the reply enters at a gateway without the connection's flow state
    """

    verdict: Reachability
    request: Outcome | None = None
    reply: Outcome | None = None
    arrival: Termination | None = None
    explanation: DropExplanation | None = None
    conditions: tuple[str, ...] = ()
    lacks_state: bool = False

    @property
    def outcomes(self) -> list[Outcome]:
        """Of the request and of its reply, as far as they were sent."""
        return list(filter(None, (self.request, self.reply)))


class Answer(Struct, frozen=True):
    """round_trip: the one to show, which is a blocked one if there is any. summary: one sentence, without a full stop."""

    verdict: Reachability
    summary: str
    round_trip: RoundTrip
    round_trips: tuple[RoundTrip, ...]
    question: Question


def ask(topology: Topology, question: Question, assumptions: Assumptions | None = None, explainer: DropExplainer | None = None) -> Answer:
    """Whether the source reaches the destination, and if not, why. Never raises. Questions about one topology can share a decider."""
    possible = round_trips(topology, question, explainer or DropExplainer(topology), assumptions)
    shown = _with_last_change(topology, worst(possible))
    verdict = verdict_of(possible)
    return Answer(verdict, _summary(question, verdict, shown), shown, possible, question)


def round_trips(
    topology: Topology, question: Question, explainer: DropExplainer, assumptions: Assumptions | None = None
) -> tuple[RoundTrip, ...]:
    """Each course that a connection can take. Never empty, and never raises."""
    assumptions = assumptions or Assumptions()
    if question.service.snat_port:
        assumptions = replace(assumptions, snat_port=question.service.snat_port)
    try:
        return tuple(_Conversation(topology, question, assumptions, explainer).round_trips())
    except NotSimulated as error:
        return (_unknown(str(error)),)
    except MalformedAddress as error:
        return (_unknown(f"{str(error)[:60]!r} is not an address"),)


def worst(possible: Sequence[RoundTrip]) -> RoundTrip:
    """Return a blocked one, or else an unknown one, or else the first. Any other obstacle comes before missing flow state."""
    order = (Reachability.BLOCKED, Reachability.UNKNOWN, Reachability.REACHES)
    return min(possible, key=lambda round_trip: (order.index(round_trip.verdict), round_trip.lacks_state))


def verdict_of(possible: Sequence[RoundTrip]) -> Reachability:
    verdicts = {round_trip.verdict for round_trip in possible}
    is_mixed = Reachability.BLOCKED in verdicts and len(verdicts) > 1
    return Reachability.DEPENDS if is_mixed else worst(possible).verdict


def _with_last_change(topology: Topology, round_trip: RoundTrip) -> RoundTrip:
    explanation = round_trip.explanation
    if explanation is None:
        return round_trip
    changed = changes.last_change(topology, explanation.nodes, f"{explanation.text} {explanation.fix}")
    return replace(round_trip, explanation=replace(explanation, text=f"{explanation.text}; {changed}")) if changed else round_trip


def _unknown(why: str, request: Outcome | None = None, reply: Outcome | None = None) -> RoundTrip:
    return RoundTrip(Reachability.UNKNOWN, request, reply, explanation=DropExplanation(NamedObject("simulation", "", ""), why))


def _summary(question: Question, verdict: Reachability, shown: RoundTrip) -> str:
    source = question.source
    goal = question.destination.label
    if question.destination.kind not in ("dhcp", "metadata"):
        goal += f" {_traffic(question.service)}"
    if shown.explanation is None:
        return f"the virtual topology lets {source.label} reach {goal}"
    if verdict is Reachability.UNKNOWN:
        return f"whether {source.label} can reach {goal} was not simulated: {shown.explanation.text}"
    if shown.lacks_state:
        return f"some connections from {source.label} to {goal} lose their replies, because {shown.explanation.text}"
    leg = "the reply is lost, because " if shown.reply else ""
    if verdict is Reachability.DEPENDS:
        return f"{source.label} cannot reach {goal} if {' and '.join(shown.conditions)}: {leg}{shown.explanation.text}"
    return f"{source.label} cannot reach {goal}: {leg}{shown.explanation.text}"


def _traffic(service: Service) -> str:
    if service == Service(service.protocol):
        return f"with {names.protocol(ICMP if service.protocol is None else service.protocol)}"
    return f"on {service}" if service.has_ports else f"with {service}"


class _Conversation(Struct, frozen=True, dict=True):
    topology: Topology
    question: Question
    assumptions: Assumptions
    explainer: DropExplainer

    def round_trips(self) -> Iterator[RoundTrip]:
        source = self.question.source
        if source.kind == "outside":
            yield from self._send_from_outside()
        elif source.kind != "vm":
            raise NotSimulated("the source must be a VM or the outside")
        elif source.mac and self.question.destination.kind == "dhcp":
            yield from self._send_dhcp_discover(source.mac)
        elif source.mac is None or source.address is None:
            raise NotSimulated(f"the topology does not tell the MAC and IPv4 address of {source.label}")
        else:
            yield from self._send_from_vm(source.mac, source.address)

    def _packet(self, source_mac: str, destination_mac: str, source: str) -> Packet:
        destination = destination_address(self.topology, self.question)
        if destination is None:
            raise NotSimulated(f"the topology does not tell an IPv4 address of {self.question.destination.label}")
        service = self.question.service
        if self.question.destination.kind == "metadata":
            service = Service(TCP, dhcp.METADATA_PORT, service.client_port)
        return first_packet(source_mac, destination_mac, source, destination, service)

    def _simulate(self, port_id: str | None, packet: Packet, state: State | None = None) -> list[Outcome]:
        return simulate(self.topology, str(port_id), packet, state or State(addresses=self._claims), self.assumptions)

    @cached_property
    def _claims(self) -> dict[tuple[str, str], str]:
        """Assumed ARP entries, (bridge, address) → MAC, for endpoints whose address is neither a fixed one nor in the ARP table."""
        claims = {}
        for end in (self.question.source, self.question.destination):
            neutron_port = self.topology.neutron.ports.get(end.port or "")
            if neutron_port is None or end.address in (None, *(neutron_port.addresses or ())):
                continue
            bridge = self.topology.bridges.resolve(self.topology.port(end.port).device_id)
            if bridge.mac_of_address(str(end.address)) is None:
                claims[bridge.id, str(end.address)] = str(end.mac)
        return claims

    # Sending

    def _send_from_outside(self) -> Iterator[RoundTrip]:
        uplinks = nearest_uplinks(self.topology, device_of(self.topology, self.question.destination))
        if not uplinks:
            raise NotSimulated("no virtual router has an uplink, so it is unknown where traffic from outside enters")
        active = list(filter(is_plugged, uplinks))
        if not active:
            router = names.device(self.topology, uplinks[0].device_id)
            explanation = DropExplanation(router, f"no uplink of {router} is active", "Check the agents on its gateways.")
            yield RoundTrip(Reachability.BLOCKED, explanation=explanation)
        for uplink in active:
            packet = self._packet(REMOTE_MAC, str(uplink.mac), str(self.question.source.address))
            entry = (f"it enters by {names.port(self.topology, uplink.id)}",) if len(active) > 1 else ()
            yield from self._send_request(uplink.id, packet, entry)

    def _send_from_vm(self, mac: str, address: str) -> Iterator[RoundTrip]:
        source = self.question.source
        packet = self._packet(mac, BROADCAST_MAC, address)
        neighbour = next_hop(self.topology, source, packet.destination)
        if neighbour is None:
            network = names.device(self.topology, str(device_of(self.topology, source)))
            subnet = subnet_of(self.topology, network.id, address)
            fix = ""
            if subnet:
                fix = remedy("Choose one outside its allocation pools: `openstack subnet set --gateway ADDRESS {}`.", subnet.id)
                fix += after_subnet_update(self.topology, network.id)
            yield RoundTrip(Reachability.BLOCKED, explanation=DropExplanation(network, f"{network} gives its VMs no gateway", fix))
            return
        for arp in self._simulate(source.port, Packet(mac, BROADCAST_MAC, address, neighbour, ARP_REQUEST, ether_type=ARP)):
            neighbour_mac, holder = self._arp_answer(arp, neighbour)
            if neighbour_mac is None:
                yield self._conclude_unanswered_arp(arp, neighbour)
                continue
            learned = {(holder.device_id, neighbour_mac): holder.id} if holder else {}
            state = State(macs=learned, addresses=self._claims)
            yield from self._send_request(str(source.port), replace(packet, destination_mac=neighbour_mac), arp.conditions, state)

    def _arp_answer(self, arp: Outcome, neighbour: str) -> tuple[str | None, Port | None]:
        """The answer to an ARP request: (MAC address, the VM's port). The port is None if MidoNet answers, and both are if nobody does."""
        if arp.disposition is Disposition.ANSWERED:
            answered_mac = (
                arp.answer.terminations[0].packet.source_mac if arp.answer else UNKNOWN_MAC
            )  # the metadata proxy's is not simulated
            return answered_mac, None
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
        return None, None

    def _conclude_unanswered_arp(self, arp: Outcome, neighbour: str) -> RoundTrip:
        goal = self.question.destination
        was_flooded = any(step.kind is StepKind.FLOOD for step in arp.steps) or arp.terminations[0].reason is DropReason.NO_OTHER_PORT
        is_for_goal = neighbour == goal.address and (self._misses_unbound(arp, goal) or goal.port in [end.port for end in arp.terminations])
        if not was_flooded or is_for_goal:
            return self._conclude_failure(arp, None, arp.conditions)
        if any(termination.port and termination.port not in self.topology.neutron.ports for termination in arp.terminations):
            return _unknown(f"the topology does not tell who answers ARP for {neighbour}", arp)
        network = names.device(self.topology, arp.steps[0].device)
        nobody = DropExplanation(network, f"no active port of {network} has the address {neighbour}")
        return RoundTrip(
            Reachability.BLOCKED, arp, explanation=self.explainer.find_problem_on_path([arp]) or nobody, conditions=arp.conditions
        )

    def _send_dhcp_discover(self, mac: str) -> Iterator[RoundTrip]:
        source = self.question.source
        discover = Packet(mac, BROADCAST_MAC, "0.0.0.0", BROADCAST_ADDRESS, UDP, dhcp.CLIENT_PORT, dhcp.SERVER_PORT, dhcp="discover")
        for request in self._simulate(source.port, discover):
            was_flooded = any(step.kind is StepKind.FLOOD for step in request.steps)
            if request.disposition is Disposition.ANSWERED:
                yield self._check_offer(request)
            elif was_flooded:
                network = names.device(self.topology, request.steps[0].device)
                unanswered = DropExplanation(network, f"{network} has no enabled DHCP entry for {mac}")
                yield RoundTrip(Reachability.BLOCKED, request, explanation=self.explainer.find_problem_on_path([request]) or unanswered)
            else:
                yield self._conclude_failure(request, None, request.conditions)

    def _check_offer(self, request: Outcome) -> RoundTrip:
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

    def _send_request(self, port_id: str, packet: Packet, before: Sequence[str], state: State | None = None) -> Iterator[RoundTrip]:
        """Send the request, and yield each round trip that can follow. before: the conditions assumed so far."""
        claimed = [f"{address} answers ARP" for _bridge, address in self._claims]
        for request in self._simulate(port_id, packet, state):
            conditions = _joined([*claimed, *before], request.conditions)
            if conditions is None:
                continue
            arrival = self._arrival(request, self.question.destination)
            is_for_router = request.disposition is Disposition.ANSWERED and self.question.destination.kind != "vm"
            if request.disposition is Disposition.ANSWERED and request.answer is None:  # the agent's own metadata proxy
                yield RoundTrip(Reachability.REACHES, request, conditions=conditions)
            elif self.question.service.is_one_way and (arrival or is_for_router):
                yield self._check_delivery(request, arrival, conditions)
            elif is_for_router and request.answer:
                yield self._check_reply(request, request.answer, None, conditions)
            elif arrival is None:
                yield self._conclude_failure(request, None, conditions)
            else:
                yield from self._send_reply(request, arrival, conditions)

    def _arrival(self, outcome: Outcome, goal: Endpoint) -> Termination | None:
        """The delivery at which a packet reaches an end."""
        return next(
            (
                termination
                for termination in outcome.deliveries
                if self._is_at(self.topology.port(termination.port), goal, termination.packet)
            ),
            None,
        )

    def _is_at(self, port: Port, goal: Endpoint, packet: Packet) -> bool:
        """Whether a packet that is delivered to this port has reached the goal."""
        if goal.kind == "vm":
            return port.id == goal.port and takes_frame(self.topology, port, packet)
        if goal.kind == "outside":
            # A bridge port that is not Neutron's leads to a physical network.
            return port.is_uplink or (port.kind == "bridge" and port.id not in self.topology.neutron.ports)
        if port.is_uplink:
            turns_back = self.question.source.kind == "outside"
            return goal.kind == "address" and not turns_back and not self._is_router_address(goal.address)
        return takes_frame(self.topology, port, packet)

    def _is_router_address(self, address: str | None) -> bool:
        """Whether a router, load balancer or floating IP has this address. A packet for it that leaves the cloud has gone astray."""
        if any(floating.address == address for floating in self.topology.neutron.floating_ips.values()):
            return True
        return any(address in own_addresses(self.topology, port) for port in self.topology.router_ports)

    def _check_delivery(self, request: Outcome, arrival: Termination | None, conditions: tuple[str, ...]) -> RoundTrip:
        """The round trip of a delivered packet that expects no reply. arrival: None if it was for a router."""
        inactive = self._why_inactive(self.topology.port(arrival.port)) if arrival else None
        if inactive:
            return RoundTrip(Reachability.BLOCKED, request, None, arrival, inactive, conditions)
        return self._check_ingress(RoundTrip(Reachability.REACHES, request, None, arrival, None, conditions))

    def _send_reply(self, request: Outcome, arrival: Termination, before: Sequence[str]) -> Iterator[RoundTrip]:
        port = self.topology.port(arrival.port)
        explanation = self._why_inactive(port) or self._why_silent(port, arrival.packet)
        if explanation:
            yield RoundTrip(Reachability.BLOCKED, request, None, arrival, explanation, tuple(before))
            return
        yield from self._reply_by(port, request, arrival, before, request.state)
        client = arrival.packet.source
        for path in self.explainer.flow_state.return_paths.get(port.id, ()):
            is_on_link = port.network is not None and contains(port.network, client)
            if not is_on_link and any(contains(prefix, client) for prefix in path.prefixes):
                yield from self._reply_by_other_uplink(path, request, arrival, before)

    def _reply_by_other_uplink(
        self, path: ReturnPath, request: Outcome, arrival: Termination, before: Sequence[str]
    ) -> Iterator[RoundTrip]:
        """Send the reply with the state that this gateway has. Blame the port group only if the missing state would let it through."""
        uplink = path.uplink
        conditions = (*before, f"the reply returns by {names.port(self.topology, uplink.id)}")
        with_state = list(self._reply_by(uplink, request, arrival, conditions, request.state))
        if path.shares_state or uplink.host_id in self.explainer.flow_state.gateways_informed_by(request.steps[0].port):
            yield from with_state
            return
        would_reach = any(trip.verdict is Reachability.REACHES for trip in with_state)
        no_state = replace(request.state, connections=frozenset(), bindings={})
        for trip in replace(self, explainer=NullExplainer(self.topology))._reply_by(uplink, request, arrival, conditions, no_state):
            if trip.verdict is not Reachability.BLOCKED:
                yield trip
            elif would_reach:
                yield replace(trip, explanation=self.explainer.explain_unshared_state(uplink.device_id), lacks_state=True)
            else:
                yield from with_state

    def _reply_by(self, port: Port, request: Outcome, arrival: Termination, before: Sequence[str], state: State) -> Iterator[RoundTrip]:
        for reply in self._simulate(port.id, self._reply_packet(port, arrival.packet), state):
            conditions = _joined(before, reply.conditions)
            if conditions is not None:
                yield self._check_reply(request, reply, arrival, conditions)

    def _why_inactive(self, port: Port) -> DropExplanation | None:
        if port.active is not False:
            return None
        named = names.port(self.topology, port.id)
        host = names.host(self.topology, port.host_id)
        return DropExplanation(named, f"{named} is not active on {host}", "Check that its VM runs, and the agent on that host.")

    def _why_silent(self, port: Port, request: Packet) -> DropExplanation | None:
        """The fault that gives the receiving VM a next hop which no router has, so that it cannot reply; None if there is none."""
        neighbour = None if port.kind == "router" else self._next_hop_back(port, request)
        if neighbour in (None, request.source) or self._router_mac(port, neighbour):
            return None
        return self.explainer.explain_next_hop(port.id, str(neighbour))

    def _next_hop_back(self, port: Port, request: Packet) -> str | None:
        return next_hop(self.topology, Endpoint("vm", "", request.destination, port.id), request.source)

    def _router_mac(self, port: Port, address: str | None) -> str | None:
        """Of the router that has this address on a port's network."""
        router_port = self.topology.bridges.resolve(port.device_id).router_port_with(address)
        return router_port.mac if router_port else None

    def _reply_packet(self, port: Port, request: Packet) -> Packet:
        """A VM replies through its own next hop, which need not be the router that the request came from."""
        reply = request.reply()
        if port.kind == "router":
            return replace(reply, source_mac=REMOTE_MAC, destination_mac=str(port.mac))
        router_mac = self._router_mac(port, self._next_hop_back(port, request))
        return replace(reply, destination_mac=router_mac or reply.destination_mac)

    def _check_reply(self, request: Outcome, reply: Outcome, arrival: Termination | None, conditions: tuple[str, ...]) -> RoundTrip:
        """The round trip that ends with this reply. It succeeds only if the reply arrives from the address and port that were dialled."""
        source = self.question.source
        back = self._arrival(reply, source)
        if back is None:
            return replace(self._conclude_failure(request, reply, conditions), arrival=arrival)
        if back.packet.flow == request.steps[0].packet.flow.reversed():
            return self._check_ingress(RoundTrip(Reachability.REACHES, request, reply, arrival, None, conditions))
        subject = names.device(self.topology, back.device)
        mismatch = DropExplanation(subject, f"it comes back as {names.headers(back.packet)}, which {source.label} does not expect")
        explanation = self.explainer.explain_misdelivery([request, reply], source, mismatch)
        return RoundTrip(Reachability.BLOCKED, request, reply, arrival, explanation, conditions)

    def _check_ingress(self, round_trip: RoundTrip) -> RoundTrip:
        """Mark a successful round trip as blocked if its request or reply comes from outside to an address that is not announced."""
        if self.assumptions.routed_upstream:
            return round_trip
        announcements = self.explainer.announcements
        for outcome in round_trip.outcomes:
            first = outcome.steps[0]
            port = self.topology.ports.get(first.port or "")
            address = first.packet.destination
            enters_by_uplink = first.kind is StepKind.INTO_PORT and port is not None and port.is_uplink and port.address != address
            if enters_by_uplink and announcements.is_missing(first.device, address):
                explanation = self.explainer.explain_unannounced(first.device, announcements.public_network(address))
                if outcome is round_trip.request:
                    return RoundTrip(Reachability.BLOCKED, explanation=explanation, conditions=round_trip.conditions)
                return replace(round_trip, verdict=Reachability.BLOCKED, reply=None, explanation=explanation)
        return round_trip

    def _misses_unbound(self, outcome: Outcome, goal: Endpoint) -> bool:
        """Whether the goal's network floods a packet, which leaves out the goal's port because that is not bound."""
        port = self.topology.ports.get(goal.port or "")
        if port is None or port.is_bound:
            return False
        return any(step.kind is StepKind.FLOOD and step.device == port.device_id for step in outcome.steps)

    def _conclude_failure(self, request: Outcome, reply: Outcome | None, conditions: tuple[str, ...]) -> RoundTrip:
        """The round trip whose last packet did not reach its end."""
        outcomes = [request, reply] if reply else [request]
        goal = self.question.source if reply else self.question.destination
        terminations = outcomes[-1].terminations
        termination = next((termination for termination in terminations if goal.port and termination.port == goal.port), terminations[0])
        if self._misses_unbound(outcomes[-1], goal):
            termination = Termination(Disposition.DROPPED, termination.packet, termination.device, goal.port, DropReason.PORT_UNPLUGGED)
        if termination.disposition is Disposition.NOT_SIMULATED:
            return replace(_unknown(termination.detail, request, reply), conditions=conditions)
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
        return RoundTrip(Reachability.BLOCKED, request, reply, None, explanation, conditions)


def _joined(before: Sequence[str], more: Sequence[str]) -> tuple[str, ...] | None:
    """The conditions of two packets of one round trip; None if they contradict each other."""
    joined = tuple(dict.fromkeys([*before, *more]))
    return None if set(dhcp.METADATA_SETTINGS).issubset(joined) else joined
