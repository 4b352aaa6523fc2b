# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The first translation that is skipped, unwanted, or not undone in the other direction."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct

from ...network.endpoint import Endpoint
from ...network.ip import contains, is_private
from ...network.packet import ARP, TCP, UDP, Packet
from ..model import Rule, Topology
from ..relations import device_of, nat_rules, neighbours, shared_filters, translated_prefixes
from ..simulation import Outcome, Step, StepKind, nat
from . import names
from .drops import DropExplanation, guards_snat
from .remedies import midonet_cli, remedy, rules_query

_INVERSE_TYPES = {"snat": ("dnat", "rev_snat"), "dnat": ("snat", "rev_dnat")}


class _RouterTraversal(Struct, frozen=True):
    """A packet's steps through one router, from the port by which it enters."""

    steps: list[Step]

    @property
    def before(self) -> Packet:
        return self.steps[0].packet

    @property
    def after(self) -> Packet:
        return self.steps[-1].packet

    @property
    def out_port(self) -> str | None:
        """None if it was not routed onward."""
        return next((step.route.port_id for step in self.steps if step.route and step.route.type == "normal"), None)

    def applied(self, *types: str) -> Rule | None:
        """The last rule of one of these types that matched."""
        return next((step.rule for step in reversed(self.steps) if step.rule and step.rule.type in types), None)


def find(topology: Topology, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation | None:
    """Why NAT makes a round trip fail; None if it does not.

    `outcomes` has the request's, then the reply's if one was sent. `goal` is where the last of them was meant to arrive.
    Raises NotSimulated or MalformedAddress.
    """
    has_reply = len(outcomes) > 1
    replies = _traversals(topology, outcomes[1]) if has_reply else {}
    for router_id, request in _traversals(topology, outcomes[0]).items():
        router = _Router(topology, router_id, request)
        faults = router.faults_of_round_trip(replies.get(router_id)) if has_reply else router.faults_of_request(goal)
        if explanation := next(faults, None):
            return explanation
    return None


def _traversals(topology: Topology, outcome: Outcome) -> dict[str, _RouterTraversal]:
    """By router UUID, the packet's first passage through that router, in the order of the path."""
    traversals: dict[str, _RouterTraversal] = {}
    steps: list[Step] = []
    for step in outcome.steps:
        if step.kind is StepKind.INTO_PORT:
            steps = []
        steps.append(step)
        if step.device in topology.routers and step.packet.ether_type != ARP:
            traversals.setdefault(step.device, _RouterTraversal(steps))  # the list keeps growing until the next device
    return traversals


class _Router:
    """What one router did to a request. Its NAT rules work only together, so it is the subject of each decision."""

    def __init__(self, topology: Topology, router_id: str, request: _RouterTraversal) -> None:
        self._topology = topology
        self._id = router_id
        self._request = request
        self._rules = nat_rules(topology, router_id)

    def faults_of_request(self, goal: Endpoint) -> Iterator[DropExplanation]:
        """The NAT faults when no reply was sent: unwanted SNAT, DNAT to the wrong address, or a skipped rule."""
        request = self._request
        snat, dnat = request.applied("snat"), request.applied("dnat")
        is_attached = device_of(self._topology, goal) in neighbours(self._topology, self._id)
        is_direct = request.before.destination == goal.address
        if snat and is_attached and self._must_keep_source(is_direct):
            yield self._unwanted(snat, request)
        if dnat and is_attached and request.after.destination != goal.address:
            yield self._fault(f"sends {request.before.destination} to {request.after.destination} instead of {goal.address}", dnat)
        if not dnat and not is_direct:
            yield from self._skipped("dnat", request, request.before.destination)
        yield from self._skipped_on_egress()

    def faults_of_round_trip(self, reply: _RouterTraversal | None) -> Iterator[DropExplanation]:
        """The NAT faults when a reply was sent: a translation is skipped, not undone, or unwanted. reply: None if it never gets here."""
        request = self._request
        snat, dnat = request.applied("snat"), request.applied("dnat")
        yield from self._skipped_on_egress()
        if reply is None:
            yield from self._reply_misses_router(snat, dnat)
            return
        was_routed = any(step.route for step in reply.steps)
        was_stopped_early = not was_routed and reply.applied("drop", "reject") and self._has_inverse_for(request.after.source)
        if snat and reply.after.destination != request.before.source and not was_stopped_early:
            yield self._not_undone(snat, request.before.source, request.after.source, reply)
        has_left = any(step.kind is StepKind.OUT_OF_PORT for step in reply.steps)
        if not has_left or reply.after.source == request.before.destination:
            return
        if dnat:
            yield from self._skipped("snat", reply, reply.before.source)
            yield self._not_undone(dnat, request.before.destination, request.after.destination, reply)
        elif unwanted := reply.applied("snat"):
            yield self._unwanted(unwanted, reply)

    def _reply_misses_router(self, snat: Rule | None, dnat: Rule | None) -> Iterator[DropExplanation]:
        request = self._request
        if snat and not self._has_inverse_for(request.after.source):
            yield self._not_undone(snat, request.before.source, request.after.source, None)
        reverse = next((rule for rule in self._rules if rule.type == "rev_snat"), None)
        if reverse and not snat and self._is_nat_gateway():
            yield self._fault(f"translates replies back, but has no snat rule for {request.before.source}", reverse)
        if dnat and not snat and request.out_port == request.steps[0].port:
            text = f"sends {request.before.destination} back into the sender's network without SNAT, so the reply bypasses it"
            yield self._fault(text, dnat)

    def _must_keep_source(self, is_direct: bool) -> bool:
        """Whether Neutron wants no SNAT here: from the gateway inwards, or between interfaces to the fixed address (`is_direct`)."""
        in_port, out_port = self._request.steps[0].port, self._request.out_port
        if in_port == out_port or self._neutron_kind(out_port) != "network:router_interface":
            return False
        return is_direct or self._neutron_kind(in_port) == "network:router_gateway"

    def _neutron_kind(self, port_id: str | None) -> str | None:
        port = self._topology.ports.get(port_id or "")
        linked = self._topology.neutron.ports.get(str(port.peer_id)) if port else None
        return linked.kind if linked else None

    def _is_nat_gateway(self) -> bool:
        """Whether this acts as a NAT gateway: it is no edge or Neutron router, and another router sends it private-to-public traffic."""
        topology, source = self._topology, self._request.before.source
        is_other_kind = self._id in topology.uplinks or self._id in topology.neutron.routers
        is_neighbour = contains(topology.port(self._request.steps[0].port).network or "0.0.0.0/0", source)
        return is_private(source) and not is_private(self._request.before.destination) and not is_other_kind and not is_neighbour

    def _is_for(self, rule: Rule, address: str) -> bool:
        return any(contains(prefix, address) for prefix in translated_prefixes(self._topology, rule))

    def _has_inverse_for(self, address: str) -> bool:
        return any(rule.type in _INVERSE_TYPES["snat"] and self._is_for(rule, address) for rule in self._rules)

    # The decisions

    def _skipped_on_egress(self) -> Iterator[DropExplanation]:
        request = self._request
        wanted = self._topology.neutron.routers.get(self._id)
        port = self._topology.ports.get(request.out_port or "")
        leaves_by_gateway = wanted and port and port.peer_id and port.peer_id == wanted.gateway_port_id
        if leaves_by_gateway and not request.applied("snat"):
            yield from self._skipped("snat", request, request.before.source)

    def _skipped(self, rule_type: str, traversal: _RouterTraversal, address: str) -> Iterator[DropExplanation]:
        """A fault for each NAT rule that should have translated the address, unless one did or a filter dropped the packet."""
        dropping = traversal.applied("drop", "reject")
        is_filtered = dropping is not None and not guards_snat(self._topology, dropping)
        if is_filtered or traversal.applied(rule_type):
            return
        candidates = [rule for rule in self._rules if rule.type == rule_type and self._is_for(rule, address)]
        candidates.sort(key=nat.is_static, reverse=True)
        for rule in candidates:
            if _is_meant_for(rule, traversal):
                yield self._fault(
                    f"does not translate {address} to {names.listing(rule.targets)}: {self._why_skipped(rule, traversal)}", rule
                )

    def _why_skipped(self, rule: Rule, traversal: _RouterTraversal) -> str:
        if traversal.before.fragment and rule.condition.fragments != "any":
            return "its NAT rule matches no fragments"
        last = traversal.applied("accept", "return")
        if last and last.type == "accept" and rule.type == "snat":
            return f"{self._describe(last)} accepts the packet before its NAT rule"
        return f"the packet misses its NAT rule, which matches {names.conditions(self._topology, rule)}"

    def _unwanted(self, rule: Rule, traversal: _RouterTraversal) -> DropExplanation:
        translation = f"{traversal.before.source} to {traversal.after.source}"
        exemption = self._topology.chain_for("OS_SKIP_SNAT", self._id)
        why = f", because {names.chain(self._topology, exemption)} does not exempt it first" if exemption else ""
        return self._fault(f"translates {translation} in traffic that must keep its addresses{why}", rule)

    def _not_undone(self, rule: Rule, original: str, translated: str, reply: _RouterTraversal | None) -> DropExplanation:
        forward = f"translates {original} to {translated}"
        inverse_types = _INVERSE_TYPES[rule.type]
        inverse = reply.applied(*inverse_types) if reply else None
        if inverse:
            return self._fault(f"{forward}, but translates the reply to {names.listing(inverse.targets)}", rule, inverse)
        missing = inverse_types[0] if nat.is_static(rule) else inverse_types[1]
        return self._fault(f"{forward}, but no {missing} rule translates the reply back", rule)

    def _describe(self, rule: Rule) -> str:
        return f"rule {rule.position} of {names.chain(self._topology, rule.chain_id)}"

    def _fault(self, what: str, *rules: Rule) -> DropExplanation:
        router = names.device(self._topology, self._id)
        text = f"{router} {what} ({names.listing(map(self._describe, rules))})"
        listing = midonet_cli(*map(rules_query, shared_filters(self._topology, self._id)))
        fix = remedy(
            "Compare its NAT rules, their order and the chains that they jump to with those of a router that works: `{}` on an API host. "
            "Add the right rule before you delete a wrong one.",
            listing,
        )
        nodes = [node for rule in rules for node in (rule.id, rule.chain_id)]
        return DropExplanation(router, text, fix, nodes=nodes)


def _is_meant_for(rule: Rule, traversal: _RouterTraversal) -> bool:
    """Whether a NAT rule should apply to this packet. Port forwarding does not count, as it is for one service only.

    Static NAT always applies. Dynamic SNAT applies to unfragmented TCP, UDP and pings that leave by the rule's port.
    """
    if rule.condition.protocol is not None:
        return False
    if nat.is_static(rule):
        return True
    packet = traversal.before
    is_carried = packet.protocol in (TCP, UDP) or packet.is_echo_request
    return is_carried and not packet.fragment and traversal.out_port in rule.condition.out_ports
