# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the object responsible for a failed round trip.

If MidoNet lacks something that Neutron configured, that is reported as the cause, rather than the rule that drops the packet.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import cache, cached_property, partial

from ...network.endpoint import Endpoint
from ...network.ip import MalformedAddress, contains
from ...texts.shell import Command, advice
from .. import audit
from ..announcements import Announcements
from ..audit import Kind, Problem
from ..audit.groups import correct_rule, lost_chain, lost_group, lost_reply_rule
from ..explain import changes, drops, names, port_groups, security_groups, wrong_nat, wrong_routes
from ..explain.drops import DropExplanation
from ..explain.remedies import midonet_cli
from ..flow_state import FlowState
from ..model import Rule, Topology
from ..relations import device_of, external_network, floating_ips, neighbours, subnet_of
from ..service_health import vpn_sources_towards
from ..simulation import DropReason, SimulatedPath, Step, StepKind, Termination
from .address_resolution import AddressResolution

# Drop reasons that are often only a symptom of a missing route, NAT rule or table entry.
_SYMPTOM_REASONS = (
    DropReason.NO_ROUTE,
    DropReason.TOO_MANY_DEVICES,
    DropReason.TTL,
    DropReason.NO_ARP_ANSWER,
    DropReason.NEXT_HOP_OFF_LINK,
    DropReason.FOR_ROUTER,
    DropReason.SAME_PORT,
    DropReason.WRONG_MAC,
    DropReason.NO_OTHER_PORT,
)
_FAULT_KINDS = (Kind.NOT_MADE, Kind.MISSING_CHAIN, Kind.BROKEN)


class DropExplainer:
    """An explainer for the failed round trips in one topology. It audits the topology on first need, so share one instance.

    In its methods, `outcomes` holds the simulated request, followed by the reply if one was sent. `goal` is the endpoint that the last of
    these packets should have reached.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._wrong_routes = wrong_routes.WrongRoutes(topology)
        self.flow_state = FlowState(topology)
        self.address_resolution = AddressResolution(topology)
        self.explain_unshared_state = cache(partial(port_groups.unshared_state, topology))

    @cached_property
    def problems(self) -> list[Problem]:
        return audit.problems(self._topology)

    @cached_property
    def announcements(self) -> Announcements:
        return Announcements(self._topology)

    def explain_unannounced(self, edge: str, network: str | None) -> DropExplanation:
        """Explain that an edge router does not announce a network by BGP, and give the midonet-cli commands that fix it.

        If BGP sessions are configured on the router's ports, each session needs its own command.

        Args:
            edge: The router's UUID.
            network: The missing prefix. None if the router announces nothing and the topology does not show what it should announce.
        """
        router = names.device(self._topology, edge)
        sessions = self.announcements.port_sessions(edge)
        cli_paths: list[tuple[str, ...]] = [("router", edge, "port", port, "bgp", session) for session, port in sessions.items()]
        cli_paths = cli_paths or [("router", edge)]
        noun = "route" if sessions else "bgp-network"
        if self.announcements.is_routed_upstream(edge):
            public = network or "the cloud's public addresses"
            text = f"the BGP speaker of {router} announces no external network, so the upstream routers need a route to {public}"
        elif network:
            text = f"{router} does not announce {network} to its BGP peers, so nothing from outside reaches the addresses in it"
        else:
            text = f"{router} announces no network to its BGP peers, so nothing from outside reaches the cloud"
        commands = " and ".join(advice(t"`{midonet_cli((*owner, 'add', noun, 'net', network or 'NETWORK'))}`") for owner in cli_paths)
        fix = f"Unless the upstream routers have a static route to the public network, announce it: {commands} on an API host."
        return DropExplanation(router, text, fix, is_fault=True, nodes=[edge])

    def explain_drop(self, termination: Termination, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation:
        """Explain why a packet was dropped, preferring an underlying fault to the rule or device that dropped it.

        Raises NotSimulated or MalformedAddress.

        Args:
            termination: The drop.
            outcomes: The round trip so far, ending with the dropped packet.
            goal: The endpoint that the packet should have reached.
        """
        topology = self._topology
        direct_cause = drops.explain(topology, termination, outcomes[-1].steps)
        is_reply = len(outcomes) > 1
        missing_object = self._explain_missing_object(termination, direct_cause, is_reply=is_reply)
        if missing_object:
            return missing_object
        if self._may_be_symptom(termination, outcomes, goal):
            return self._explain_wrong_path(outcomes, goal) or direct_cause
        if termination.rule is None:
            return direct_cause
        untracked = None
        if is_reply and not direct_cause.is_fault:
            untracked = self._explain_untracked_reply(termination, termination.rule)
        if drops.is_default_deny(topology, termination.rule):
            return self._explain_wrong_nat(outcomes, goal) or untracked or self._explain_unenforced_rule(termination) or direct_cause
        return self._explain_broken_device(termination) or untracked or direct_cause

    def _may_be_symptom(self, termination: Termination, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> bool:
        """Return whether a drop may be only a symptom of wrong routing or NAT earlier on the path.

        That is so for reasons such as "no route", at an unplugged port, at the filter of a VM that is neither the sender nor the intended
        receiver (`goal`), and at the drop rules that Neutron adds with SNAT.
        """
        topology = self._topology
        if termination.reason in _SYMPTOM_REASONS or drops.leads_nowhere(topology, termination):
            return True
        if termination.rule is None:
            return False
        port = topology.ports.get(termination.port or "")
        is_vm_port = port is not None and port.kind == "bridge" and port.is_bound
        is_at_vm = is_vm_port or drops.is_default_deny(topology, termination.rule)
        sender_port = outcomes[-1].steps[0].port
        is_at_endpoint = termination.port in (goal.port, sender_port) or goal.kind == "address"
        return (is_at_vm and not is_at_endpoint) or drops.guards_snat(topology, termination.rule)

    def _explain_wrong_path(self, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation | None:
        """Find the object that first diverts a packet from its path to `goal`, or return None.

        Causes that can be fixed in Neutron are tried first, because those fixes last.
        """
        return (
            self.find_problem_on_path(outcomes)
            or self._explain_private_destination(outcomes, goal)
            or wrong_nat.find(self._topology, outcomes, goal)
            or self._explain_unrouted_public_subnet(outcomes[-1])
            or self._wrong_routes.find(outcomes, goal)
        )

    def _explain_wrong_nat(self, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation | None:
        """Explain a security group's drop by wrong NAT earlier on the path to `goal`. Return None if no wrong NAT is found.

        The group is right to drop a packet that arrives with the wrong addresses. If the topology audit also found a problem on the path,
        that problem is returned instead, as the underlying cause.
        """
        nat_fault = wrong_nat.find(self._topology, outcomes, goal)
        if nat_fault is None:
            return None
        return self.find_problem_on_path(outcomes) or nat_fault

    def _explain_broken_device(self, termination: Termination) -> DropExplanation | None:
        """Return the fault that the audit found for the packet's addresses at the dropping device, or None.

        For example, a wrong bridge table should be blamed rather than the anti-spoofing rule that drops the packet.
        """
        addresses = {termination.packet.source, termination.packet.destination}
        for problem in self.problems:
            is_broken_here = problem.kind is Kind.BROKEN and problem.place == termination.device
            if is_broken_here and _covers_any_address(problem, addresses):
                return as_explanation(problem)
        return None

    def _explain_missing_object(self, termination: Termination, direct_cause: DropExplanation, is_reply: bool) -> DropExplanation | None:
        """Explain a drop that is due to a missing chain, group or load balancer rule. Return None for any other drop.

        Args:
            direct_cause: The explanation of the drop itself, without regard to underlying faults.
        """
        topology = self._topology
        if termination.reason is DropReason.MISSING_CHAIN:
            subject, fix = lost_chain(topology, termination.detail, termination.device)
            return DropExplanation(subject, f"{subject} has lost a chain: {direct_cause.text}", fix, is_fault=True)
        if termination.reason is DropReason.MISSING_GROUP:
            subject, fix = lost_group(topology, termination.detail)
            return DropExplanation(subject, f"MidoNet's list of the members of {subject} is gone: {direct_cause.text}", fix, is_fault=True)
        if termination.reason is DropReason.FOR_ROUTER and direct_cause.subject.kind == "load balancer" and is_reply:
            text = f"{direct_cause.subject} has lost the rule that translates the replies of its members back"
            return DropExplanation(
                direct_cause.subject, text, "No safe command is known. Replace it with a new load balancer in Neutron.", is_fault=True
            )
        return None

    def explain_misdelivery(self, outcomes: Sequence[SimulatedPath], goal: Endpoint, symptom: DropExplanation) -> DropExplanation:
        """Explain why a packet arrives somewhere other than at `goal`, or with unexpected addresses.

        `symptom` describes the wrong delivery, and is returned if no cause is found. Raises NotSimulated or MalformedAddress.
        """
        return self._explain_wrong_path(outcomes, goal) or self._explain_missing_interface(outcomes[-1], goal, symptom) or symptom

    def find_problem_on_path(self, outcomes: Sequence[SimulatedPath]) -> DropExplanation | None:
        """Find an audit problem that lies on these packets' path and covers their addresses, or return None.

        Faults rank before deliberate settings, which count only if they actually affected the packets. Problems with specific prefixes rank
        before those that cover all addresses.
        """
        steps = [step for outcome in outcomes for step in outcome.steps]
        places = {*(step.device for step in steps), *(step.port for step in steps)}
        addresses = {address for step in steps for address in (step.packet.source, step.packet.destination)}
        on_path = [
            problem
            for problem in self.problems
            if problem.prefixes and problem.is_met_at(places) and _covers_any_address(problem, addresses)
        ]
        on_path = [problem for problem in on_path if problem.kind in _FAULT_KINDS or _affected_packets(problem, steps)]
        on_path.sort(key=lambda problem: (problem.kind not in _FAULT_KINDS, "0.0.0.0/0" in problem.prefixes))
        return as_explanation(on_path[0]) if on_path else None

    def explain_next_hop(self, port_id: str, next_hop: str) -> DropExplanation | None:
        """Return the subnet fault that gives the VM on this port a wrong next hop, or None if the audit found none."""
        faults = (problem for problem in self.problems if problem.kind in _FAULT_KINDS and port_id in problem.vms)
        for fault in faults:
            if fault.subject.kind == "subnet" and next_hop in fault.prefixes:
                return as_explanation(fault)
        return None

    def _explain_untracked_reply(self, termination: Termination, rule: Rule) -> DropExplanation | None:
        """Explain a dropped reply by a port filter that lacks its rule for return traffic, or return None.

        If both of a port's filters have that rule, replies need no other. `rule` is the rule that dropped the reply.
        """
        topology = self._topology
        port = topology.ports.get(termination.port or "")
        if port is None or rule.chain_id not in port.filters:
            return None
        chain_role, _owner = topology.chain_owner(rule.chain_id)
        if not chain_role.startswith("OS_PORT_"):  # not a port filter that Neutron made
            return drops.lost_tracking(topology, port)
        for chain in (rule.chain_id, *port.filters):
            if problem := lost_reply_rule(topology, port.id, chain):
                return as_explanation(problem)
        return None

    def _explain_unenforced_rule(self, termination: Termination) -> DropExplanation | None:
        """Explain why a packet was dropped although a Neutron security group rule allows it. Return None if no rule allows it.

        MidoNet may lack the rule, its remote group or the port's jump to it. MidoNet names directions from the bridge's point of view, so a
        port's outbound chain holds the VM's ingress rules.
        """
        topology = self._topology
        role, port_id = topology.chain_owner(termination.rule.chain_id if termination.rule else None)
        direction = "ingress" if role == "OS_PORT_OUTBOUND" else "egress"
        for group in security_groups.groups_of(topology, port_id):
            for rule in security_groups.rules_of(topology, group):
                if rule.direction != direction or not security_groups.admits(topology, rule, termination.packet):
                    continue
                suspects = (rule.id, rule.remote_group, port_id)
                found = [problem for problem in self.problems if problem.kind is Kind.NOT_MADE and problem.subject.id in suspects]
                if found:
                    return as_explanation(found[0])
                subject = names.group(topology, group)
                text = f"rule {rule.id} of {subject} ({security_groups.describe(topology, rule)}) has no effect in MidoNet"
                return DropExplanation(
                    names.NamedObject("security group rule", rule.id, rule.id), text, correct_rule(topology, rule.id), is_fault=True
                )
        return None

    def _explain_private_destination(self, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation | None:
        """Explain that a request from outside is addressed to a VM's private address. Return None in any other case.

        An address on a network that is attached directly to the edge router does not count as private.
        """
        topology = self._topology
        first_step = outcomes[0].steps[0]
        is_request_from_outside = len(outcomes) == 1 and topology.port(first_step.port).is_uplink
        if not is_request_from_outside or goal.port is None or first_step.packet.destination != goal.address:
            return None
        if device_of(topology, goal) in neighbours(topology, first_step.device):
            return None
        port = names.port(topology, goal.port)
        floating = floating_ips(topology, goal.port)
        if floating:
            return DropExplanation(port, f"{goal.address} is private: from outside, {port} is {floating[0].address}")
        text = f"{port} has no floating IP, and its private address {goal.address} is not routed to it from outside"
        options = Command.of("--port", port.id, "--fixed-ip-address", goal.address, external_network(topology))
        fix = advice(t"To give it one, run `openstack floating ip create {options}`.")
        return DropExplanation(port, text, fix, nodes=changes.nodes_dating_lost_floating_ip(topology, port.id))

    def _explain_unrouted_public_subnet(self, outcome: SimulatedPath) -> DropExplanation | None:
        """Blame the edge router if it has no interface on the external subnet that contains the destination, or return None."""
        topology = self._topology
        termination = outcome.terminations[0]
        destination = termination.packet.destination
        ends_in_edge_router = termination.device in topology.uplinks and all(
            step.device == termination.device for step in outcome.steps[-2:]
        )
        if not ends_in_edge_router:
            return None
        external = [bridge for bridge in neighbours(topology, termination.device) if bridge in topology.neutron.external_networks]
        subnet = next(filter(None, (subnet_of(topology, bridge, destination) for bridge in external)), None)
        if subnet is None or any(port.network == subnet.prefix for port in topology.device(termination.device).ports.all()):
            return None
        router = names.device(topology, termination.device)
        text = f"{router} has no interface on the subnet {subnet.prefix} of {names.device(topology, subnet.network_id)}"
        return DropExplanation(router, text, advice(t"Give it one: `openstack router add subnet {router.id} {subnet.id}`."))

    def _explain_missing_interface(self, outcome: SimulatedPath, goal: Endpoint, symptom: DropExplanation) -> DropExplanation | None:
        """Blame the first router on the path if it has no interface on the network of `goal`, or return None.

        Such a router uses its default route instead. `symptom` describes where the packet ends up.
        """
        topology = self._topology
        bridge = device_of(topology, goal)
        first_routing_step = next((step for step in outcome.steps if step.kind is StepKind.ROUTE), None)
        if bridge is None or first_routing_step is None or first_routing_step.packet.destination != goal.address:
            return None
        router = names.device(topology, first_routing_step.device)
        if bridge in neighbours(topology, first_routing_step.device):
            return None
        if sources := vpn_sources_towards(topology, first_routing_step.device, str(goal.address)):
            text = f"the VPN of {router} carries only what comes from {names.listing(sources)}, so {symptom.text}"
            return DropExplanation(router, text, "Its owner can add the sender's subnet to the VPN, at both ends.")
        text = f"{router} has no interface on {names.device(topology, bridge)}, so {symptom.text}"
        subnet = subnet_of(topology, bridge, goal.address)
        if subnet is None:
            return DropExplanation(router, text, "")
        if topology.bridges.resolve(bridge).router_port_with(subnet.gateway):
            fix = "That network has another router. Use a floating IP, connect the two routers, or make it the peer's subnet of a VPN."
            return DropExplanation(router, text, fix)
        return DropExplanation(router, text, advice(t"To connect them, run `openstack router add subnet {router.id} {subnet.id}`."))


class NullExplainer(DropExplainer):
    """A DropExplainer that explains nothing, for callers that need only verdicts.

    Most pairs of endpoints are blocked, and explaining costs more than simulating.
    """

    _NO_EXPLANATION = DropExplanation(names.NamedObject("", "", ""), "")

    @cached_property
    def problems(self) -> list[Problem]:
        return []

    def explain_drop(self, termination: Termination, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation:
        """Return an empty explanation."""
        return self._NO_EXPLANATION

    def explain_misdelivery(self, outcomes: Sequence[SimulatedPath], goal: Endpoint, symptom: DropExplanation) -> DropExplanation:
        """Return an empty explanation."""
        return self._NO_EXPLANATION


def _affected_packets(problem: Problem, steps: Sequence[Step]) -> bool:
    """Return whether a questionable route or a router's lack of SNAT actually affected the simulated packets.

    A route did if they took it. A lack of SNAT did if no SNAT rule was applied to them at that router.
    """
    if problem.subject.kind == "route":
        return any(step.route and step.route.id in problem.nodes for step in steps)
    return not any(step.device == problem.place and step.rule and step.rule.type == "snat" for step in steps)


def _covers_any_address(problem: Problem, addresses: set[str]) -> bool:
    with suppress(MalformedAddress):
        return any(contains(str(prefix), address) for prefix in problem.prefixes for address in addresses)
    return False


def as_explanation(problem: Problem) -> DropExplanation:
    return DropExplanation(problem.subject, problem.text, problem.fix, problem.kind in _FAULT_KINDS, problem.nodes)
