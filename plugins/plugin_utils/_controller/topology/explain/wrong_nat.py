# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the NAT fault that breaks a simulated round trip: a translation that is skipped, unwanted, or not undone in the reply."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import Endpoint
from ...network.ip import contains, is_private
from ...network.packet import ARP, TCP, UDP, Packet
from ...texts.shell import advice
from ..model import Rule, Topology
from ..relations import device_of, is_from_neutron, nat_rules, neighbours, shared_filters, translated_prefixes
from ..simulation import SimulatedPath, Step, StepKind, nat
from . import names
from .drops import DropExplanation, guards_snat
from .remedies import midonet_cli, rules_query

# The rule types that undo each translation in the reply: (for static NAT, for dynamic NAT).
_INVERSE_TYPES = {"snat": ("dnat", "rev_snat"), "dnat": ("snat", "rev_dnat")}


class _RouterTraversal(Struct, frozen=True):
    """A packet's steps through one router, from the port by which it enters."""

    steps: list[Step]

    @property
    def packet_in(self) -> Packet:
        """The packet as it entered the router."""
        return self.steps[0].packet

    @property
    def packet_out(self) -> Packet:
        """The packet at its last step in the router, after any NAT."""
        return self.steps[-1].packet

    @property
    def in_port(self) -> str | None:
        """The UUID of the port by which the packet entered the router."""
        return self.steps[0].port

    @property
    def out_port(self) -> str | None:
        """The UUID of the port that routing chose, or None if the packet was not routed onward."""
        return next((step.route.port_id for step in self.steps if step.route and step.route.type == "normal"), None)

    def last_matched_rule(self, *types: str) -> Rule | None:
        """Return the last rule of one of the given types, such as "snat", that matched the packet in this router, or None."""
        return next((step.rule for step in reversed(self.steps) if step.rule and step.rule.type in types), None)


def find(topology: Topology, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation | None:
    """Explain the first NAT fault on the path of a failed round trip, or return None if there is none.

    Args:
        outcomes: The simulated request, followed by the reply if one was sent.
        goal: The endpoint that the last of these packets should have reached.

    Raises:
        NotSimulated: A required part of the topology was not read or cannot be simulated.
        MalformedAddress: An address in the topology is invalid.
    """
    has_reply = len(outcomes) > 1
    replies = _traversals(topology, outcomes[1]) if has_reply else {}
    for router_id, request in _traversals(topology, outcomes[0]).items():
        router = _RouterNat(topology, router_id, request)
        faults = router.faults_of_round_trip(replies.get(router_id)) if has_reply else router.faults_of_request(goal)
        if explanation := next(faults, None):
            return explanation
    return None


def _traversals(topology: Topology, outcome: SimulatedPath) -> dict[str, _RouterTraversal]:
    """Return the packet's first pass through each router, keyed by router UUID in path order. ARP packets are ignored."""
    traversals: dict[str, _RouterTraversal] = {}
    steps: list[Step] = []
    for step in outcome.steps:
        if step.kind is StepKind.INTO_PORT:
            steps = []
        steps.append(step)
        if step.device in topology.routers and step.packet.ether_type != ARP:
            traversals.setdefault(step.device, _RouterTraversal(steps))  # the list keeps growing until the next device
    return traversals


class _RouterNat:
    """An analysis of the NAT that one router applied to a request.

    NAT rules only work in combination, so the subject of each explanation is the router rather than a single rule.
    """

    def __init__(self, topology: Topology, router_id: str, request: _RouterTraversal) -> None:
        self._topology = topology
        self._router_id = router_id
        self._request = request
        self._nat_rules = nat_rules(topology, router_id)

    def faults_of_request(self, goal: Endpoint) -> Iterator[DropExplanation]:
        """Yield this router's NAT faults for a request that did not reach `goal`.

        The faults are unwanted SNAT, DNAT to the wrong address, and a skipped rule. The first two are checked only at a router that is
        linked to the goal's device, where the addresses should be final.
        """
        request = self._request
        snat, dnat = request.last_matched_rule("snat"), request.last_matched_rule("dnat")
        is_goal_adjacent = device_of(self._topology, goal) in neighbours(self._topology, self._router_id)
        is_to_fixed_address = request.packet_in.destination == goal.address
        if snat and is_goal_adjacent and self._must_keep_source(is_to_fixed_address):
            yield self._explain_unwanted_snat(snat, request)
        if dnat and is_goal_adjacent and request.packet_out.destination != goal.address:
            yield self._fault(f"sends {request.packet_in.destination} to {request.packet_out.destination} instead of {goal.address}", dnat)
        if not dnat and not is_to_fixed_address:
            yield from self._explain_skipped_rules("dnat", request, request.packet_in.destination)
        yield from self._explain_skipped_egress_snat()

    def faults_of_round_trip(self, reply: _RouterTraversal | None) -> Iterator[DropExplanation]:
        """Yield this router's NAT faults for a request that was answered: a translation is skipped, not undone, or unwanted.

        A correct reply leaves the router with the request's original addresses swapped. Its destination is checked first, then its source.

        Args:
            reply: The reply's pass through this router, or None if the reply never reaches it.
        """
        request = self._request
        snat, dnat = request.last_matched_rule("snat"), request.last_matched_rule("dnat")
        yield from self._explain_skipped_egress_snat()
        if reply is None:
            yield from self._reply_misses_router(snat, dnat)
            return
        was_routed = any(step.route for step in reply.steps)
        # A filter that drops the reply before an existing inverse rule can run is not a NAT fault.
        was_stopped_early = (
            not was_routed and reply.last_matched_rule("drop", "reject") and self._has_inverse_for(request.packet_out.source)
        )
        if snat and reply.packet_out.destination != request.packet_in.source and not was_stopped_early:
            yield self._explain_not_undone(snat, request.packet_in.source, request.packet_out.source, reply)
        has_left = any(step.kind is StepKind.OUT_OF_PORT for step in reply.steps)
        if not has_left or reply.packet_out.source == request.packet_in.destination:
            return
        if dnat:
            yield from self._explain_skipped_rules("snat", reply, reply.packet_in.source)
            yield self._explain_not_undone(dnat, request.packet_in.destination, request.packet_out.destination, reply)
        elif unwanted := reply.last_matched_rule("snat"):
            yield self._explain_unwanted_snat(unwanted, reply)

    def _reply_misses_router(self, snat: Rule | None, dnat: Rule | None) -> Iterator[DropExplanation]:
        """Yield the NAT faults that explain why a reply never returns to this router.

        The faults are SNAT without an inverse rule, a NAT gateway without an SNAT rule for the sender, and hairpin DNAT without SNAT.
        `snat` and `dnat` are the rules that translated the request, if any.
        """
        request = self._request
        if snat and not self._has_inverse_for(request.packet_out.source):
            yield self._explain_not_undone(snat, request.packet_in.source, request.packet_out.source, None)
        reverse = next((rule for rule in self._nat_rules if rule.type == "rev_snat"), None)
        if reverse and not snat and self._is_nat_gateway():
            yield self._fault(f"translates replies back, but has no snat rule for {request.packet_in.source}", reverse)
        if dnat and not snat and request.out_port == request.in_port:
            text = f"sends {request.packet_in.destination} back into the sender's network without SNAT, so the reply bypasses it"
            yield self._fault(text, dnat)

    def _must_keep_source(self, is_to_fixed_address: bool) -> bool:
        """Return whether Neutron's semantics forbid SNAT for this request.

        They do if the request leaves by a router interface other than the one it entered by, and either came from the external gateway or
        was sent to the receiver's fixed address (`is_to_fixed_address`).
        """
        in_port, out_port = self._request.in_port, self._request.out_port
        if in_port == out_port or self._device_owner(out_port) != "network:router_interface":
            return False
        return is_to_fixed_address or self._device_owner(in_port) == "network:router_gateway"

    def _device_owner(self, port_id: str | None) -> str | None:
        """Return the device_owner of the Neutron port linked to a router port, such as "network:router_gateway", or None."""
        port = self._topology.ports.get(port_id or "")
        linked = self._topology.neutron.ports.get(str(port.peer_id)) if port else None
        return linked.kind if linked else None

    def _is_nat_gateway(self) -> bool:
        """Return whether this router appears to act as a NAT gateway for the request.

        It does if it is neither an edge router nor a Neutron router, and another router forwarded it a packet from a private to a public
        address.
        """
        topology, source = self._topology, self._request.packet_in.source
        is_edge_or_neutron = self._router_id in topology.uplinks or self._router_id in topology.neutron.routers
        is_sender_on_link = contains(topology.port(self._request.in_port).network or "0.0.0.0/0", source)
        return (
            is_private(source) and not is_private(self._request.packet_in.destination) and not is_edge_or_neutron and not is_sender_on_link
        )

    def _translates_address(self, rule: Rule, address: str) -> bool:
        """Return whether `address` is among the addresses that a NAT rule rewrites."""
        return any(contains(prefix, address) for prefix in translated_prefixes(self._topology, rule))

    def _has_inverse_for(self, address: str) -> bool:
        """Return whether the router has a dnat or rev_snat rule for replies sent to this SNAT address."""
        return any(rule.type in _INVERSE_TYPES["snat"] and self._translates_address(rule, address) for rule in self._nat_rules)

    # Explanations

    def _explain_skipped_egress_snat(self) -> Iterator[DropExplanation]:
        """Yield a fault for each SNAT rule that the request missed, if it left by a Neutron router's external gateway untranslated."""
        request = self._request
        neutron_router = self._topology.neutron.routers.get(self._router_id)
        port = self._topology.ports.get(request.out_port or "")
        leaves_by_gateway = neutron_router and port and port.peer_id and port.peer_id == neutron_router.gateway_port_id
        if leaves_by_gateway and not request.last_matched_rule("snat"):
            yield from self._explain_skipped_rules("snat", request, request.packet_in.source)

    def _explain_skipped_rules(self, rule_type: str, traversal: _RouterTraversal, address: str) -> Iterator[DropExplanation]:
        """Yield a fault for each "snat" or "dnat" rule that should have translated `address`, static rules first.

        Nothing is yielded if a rule of this type did apply, or if a filter dropped the packet. Neutron's drop rules for untranslated
        packets do not count as filters, because hitting one is a symptom of the missed translation.
        """
        drop_rule = traversal.last_matched_rule("drop", "reject")
        is_filtered = drop_rule is not None and not guards_snat(self._topology, drop_rule)
        if is_filtered or traversal.last_matched_rule(rule_type):
            return
        candidates = [rule for rule in self._nat_rules if rule.type == rule_type and self._translates_address(rule, address)]
        candidates.sort(key=nat.is_static, reverse=True)
        for rule in candidates:
            if _is_meant_for(rule, traversal):
                yield self._fault(
                    f"does not translate {address} to {names.listing(rule.targets)}: {self._why_skipped(rule, traversal)}", rule
                )

    def _why_skipped(self, rule: Rule, traversal: _RouterTraversal) -> str:
        """Return a clause that says why a NAT rule did not apply to the packet."""
        if traversal.packet_in.fragment and rule.condition.fragments != "any":
            return "its NAT rule matches no fragments"
        last = traversal.last_matched_rule("accept", "return")
        if last and last.type == "accept" and rule.type == "snat":
            return f"{self._describe_rule(last)} accepts the packet before its NAT rule"
        return f"the packet misses its NAT rule, which matches {names.conditions(self._topology, rule)}"

    def _explain_unwanted_snat(self, rule: Rule, traversal: _RouterTraversal) -> DropExplanation:
        """Explain that an SNAT rule rewrote a source address that should have been kept, naming the router's skip-SNAT chain if any."""
        translation = f"{traversal.packet_in.source} to {traversal.packet_out.source}"
        exemption = self._topology.chain_for("OS_SKIP_SNAT", self._router_id)
        why = f", because {names.chain(self._topology, exemption)} does not exempt it first" if exemption else ""
        return self._fault(f"translates {translation} in traffic that must keep its addresses{why}", rule)

    def _explain_not_undone(self, rule: Rule, original: str, translated: str, reply: _RouterTraversal | None) -> DropExplanation:
        """Explain that `rule` translated an address in the request, and the reply was translated back wrongly or not at all.

        `reply` is None if the reply never reached this router.
        """
        forward = f"translates {original} to {translated}"
        static_inverse, dynamic_inverse = _INVERSE_TYPES[rule.type]
        inverse = reply.last_matched_rule(static_inverse, dynamic_inverse) if reply else None
        if inverse:
            return self._fault(f"{forward}, but translates the reply to {names.listing(inverse.targets)}", rule, inverse)
        missing_type = static_inverse if nat.is_static(rule) else dynamic_inverse
        fault = self._fault(f"{forward}, but no {missing_type} rule translates the reply back", rule)
        if reply is None or nat.is_static(rule):
            return fault
        return replace(fault, fix=self._advise_reverse_rule(dynamic_inverse) or fault.fix)

    def _advise_reverse_rule(self, rule_type: str) -> str:
        """Return the advice to add a rev_snat or rev_dnat rule to a hand-built router, or "" if Neutron made it or it has no chain for it.

        The rule needs no addresses, because it acts only on the replies to translated connections.
        """
        router = self._topology.routers[self._router_id]
        chain = router.in_filter if rule_type == "rev_snat" else router.out_filter
        if not chain or is_from_neutron(self._topology, router.id):
            return ""
        words = f"add rule pos 1 fragment-policy unfragmented type {rule_type} action accept".split()
        return advice(t"Add the rule: `{midonet_cli(('chain', chain, *words))}` on an API host.")

    def _describe_rule(self, rule: Rule) -> str:
        return f"rule {rule.position} of {names.chain(self._topology, rule.chain_id)}"

    def _fault(self, complaint: str, *rules: Rule) -> DropExplanation:
        """Build an explanation that reads "<router> <complaint> (<rules>)", with advice on reviewing the router's NAT rules."""
        router = names.device(self._topology, self._router_id)
        text = f"{router} {complaint} ({names.listing(map(self._describe_rule, rules))})"
        list_command = midonet_cli(*map(rules_query, shared_filters(self._topology, self._router_id)))
        fix = advice(
            t"Compare its NAT rules, their order and the chains that they jump to with those of a router that works: "
            t"`{list_command}` on an API host. Add the right rule before you delete a wrong one."
        )
        nodes = [node for rule in rules for node in (rule.id, rule.chain_id)]
        return DropExplanation(router, text, fix, nodes=nodes)


def _is_meant_for(rule: Rule, traversal: _RouterTraversal) -> bool:
    """Return whether a NAT rule that matches the packet's address should have applied to the packet.

    A rule with a protocol is port forwarding for a single service, and is never expected to apply. Other static NAT always applies. Dynamic
    SNAT applies to unfragmented TCP, UDP and pings that leave by one of the rule's ports.
    """
    if rule.condition.protocol is not None:
        return False
    if nat.is_static(rule):
        return True
    packet = traversal.packet_in
    is_translatable = packet.protocol in (TCP, UDP) or packet.is_echo_request
    return is_translatable and not packet.fragment and traversal.out_port in rule.condition.out_ports
