# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The object that decides a failed round trip. Where MidoNet lacks what Neutron asked for, that is the reason, not the rule that drops."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import cache, cached_property, partial

from ...network.endpoint import Endpoint
from ...network.ip import MalformedAddress, contains
from .. import audit
from ..announcements import Announcements
from ..audit import Kind, Problem
from ..audit.groups import correct_rule, lost_chain, lost_group, lost_reply_rule
from ..explain import drops, names, port_groups, security_groups, wrong_nat, wrong_routes
from ..explain.drops import DropExplanation
from ..explain.remedies import Command, midonet_cli, remedy
from ..flow_state import FlowState
from ..model import GroupRule, Rule, Topology
from ..relations import device_of, external_network, floating_ips, neighbours, subnet_of
from ..simulation import DropReason, Outcome, Step, StepKind, Termination

# These are often the effect of a missing route, NAT rule or table entry.
_INDIRECT = (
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
_FAULTS = (Kind.NOT_MADE, Kind.MISSING_CHAIN, Kind.BROKEN)


class DropExplainer:
    """Decides the round trips in one topology. It audits the topology when the first of them needs that."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._wrong_routes = wrong_routes.WrongRoutes(topology)
        self.flow_state = FlowState(topology)
        self.explain_unshared_state = cache(partial(port_groups.unshared_state, topology))

    @cached_property
    def problems(self) -> list[Problem]:
        return audit.problems(self._topology)

    @cached_property
    def announcements(self) -> Announcements:
        return Announcements(self._topology)

    def explain_unannounced(self, edge: str, network: str | None) -> DropExplanation:
        """Why nothing comes in for a network. None: the edge announces nothing, and the topology does not tell what it should."""
        router = names.device(self._topology, edge)
        sessions = self.announcements.port_sessions(edge)
        owners: list[tuple[str, ...]] = [("router", edge, "port", port, "bgp", session) for session, port in sessions.items()]
        owners = owners or [("router", edge)]
        noun = "route" if sessions else "bgp-network"
        if network:
            text = f"{router} does not announce {network} to its BGP peers, so nothing from outside reaches the addresses in it"
        else:
            text = f"{router} announces no network to its BGP peers, so nothing from outside reaches the cloud"
        commands = " and ".join(remedy("`{}`", midonet_cli((*owner, "add", noun, "net", network or "NETWORK"))) for owner in owners)
        fix = f"Unless the upstream routers have a static route to the public network, announce it: {commands} on an API host."
        return DropExplanation(router, text, fix, is_fault=True, nodes=[edge])

    def explain_drop(self, termination: Termination, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation:
        """Why a packet was dropped. outcomes: the round trip so far, ending with that packet's. goal: where it was meant to arrive.

        Raises NotSimulated or MalformedAddress.
        """
        topology = self._topology
        plain = drops.explain(topology, termination, outcomes[-1].steps)
        is_reply = len(outcomes) > 1
        lost = self._lost_object(termination, plain, is_reply=is_reply)
        if lost:
            return lost
        if self._is_off_course(termination, outcomes, goal):
            return self._first_deviation(outcomes, goal) or plain
        if termination.rule is None:
            return plain
        untracked = self._untracked_reply(termination, termination.rule) if is_reply and not plain.is_fault else None
        if drops.is_default_deny(topology, termination.rule):
            return self._wrong_translation(outcomes, goal) or untracked or self._unenforced_rule(termination) or plain
        return self._contradiction_at(termination) or untracked or plain

    def _is_off_course(self, termination: Termination, outcomes: Sequence[Outcome], goal: Endpoint) -> bool:
        """Whether a drop may be the mere effect of something earlier on the path."""
        topology = self._topology
        if termination.reason in _INDIRECT or drops.leads_nowhere(topology, termination):
            return True
        if termination.rule is None:
            return False
        port = topology.ports.get(termination.port or "")
        is_at_vm = (port is not None and port.kind == "bridge" and port.is_bound) or drops.is_default_deny(topology, termination.rule)
        is_at_end = termination.port in (goal.port, outcomes[-1].steps[0].port) or goal.kind == "address"
        return (is_at_vm and not is_at_end) or drops.guards_snat(topology, termination.rule)

    def _first_deviation(self, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation | None:
        """The object that first turns a packet from its way. Neutron's terms come first, because their fixes last."""
        return (
            self.find_problem_on_path(outcomes)
            or self._no_floating_ip(outcomes, goal)
            or wrong_nat.find(self._topology, outcomes, goal)
            or self._unrouted_public(outcomes[-1])
            or self._wrong_routes.find(outcomes, goal)
        )

    def _wrong_translation(self, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation | None:
        """Blame wrong NAT on the path, if there is any: a security group is right to drop a packet that arrives with wrong addresses."""
        wrong = wrong_nat.find(self._topology, outcomes, goal)
        return wrong and (self.find_problem_on_path(outcomes) or wrong)

    def _contradiction_at(self, termination: Termination) -> DropExplanation | None:
        """The audit's fault for the packet's addresses at this device, if any. Anti-spoofing is not to blame for a wrong bridge table."""
        addresses = {termination.packet.source, termination.packet.destination}
        contradictions = (problem for problem in self.problems if problem.kind is Kind.BROKEN and problem.place == termination.device)
        return next((_as_explanation(problem) for problem in contradictions if _concerns(problem, addresses)), None)

    def _lost_object(self, termination: Termination, plain: DropExplanation, is_reply: bool) -> DropExplanation | None:
        """Explain a drop that directly shows a lost chain, group or balancer rule; else None. plain: the drop's literal explanation."""
        topology = self._topology
        if termination.reason is DropReason.MISSING_CHAIN:
            subject, fix = lost_chain(topology, termination.detail, termination.device)
            return DropExplanation(subject, f"{subject} has lost a chain: {plain.text}", fix, is_fault=True)
        if termination.reason is DropReason.MISSING_GROUP:
            subject, fix = lost_group(topology, termination.detail)
            return DropExplanation(subject, f"MidoNet's list of the members of {subject} is gone: {plain.text}", fix, is_fault=True)
        if termination.reason is DropReason.FOR_ROUTER and plain.subject.kind == "load balancer" and is_reply:
            text = f"{plain.subject} has lost the rule that translates the replies of its members back"
            return DropExplanation(
                plain.subject, text, "No safe command is known. Replace it with a new load balancer in Neutron.", is_fault=True
            )
        return None

    def explain_misdelivery(self, outcomes: Sequence[Outcome], goal: Endpoint, what_happens: DropExplanation) -> DropExplanation:
        """Why a packet arrives elsewhere than at its goal, or with other addresses than expected.

        Raises NotSimulated or MalformedAddress.
        """
        return self._first_deviation(outcomes, goal) or self._detached(outcomes[-1], goal, what_happens) or what_happens

    def find_problem_on_path(self, outcomes: Sequence[Outcome]) -> DropExplanation | None:
        """The problem of the topology that these packets met: a fault before a choice, and the most specific first."""
        steps = [step for outcome in outcomes for step in outcome.steps]
        places = {*(step.device for step in steps), *(step.port for step in steps)}
        addresses = {address for step in steps for address in (step.packet.source, step.packet.destination)}
        met = [problem for problem in self.problems if problem.prefixes and problem.is_met_at(places) and _concerns(problem, addresses)]
        met = [problem for problem in met if problem.kind in _FAULTS or _was_used(problem, steps)]
        met.sort(key=lambda problem: (problem.kind not in _FAULTS, "0.0.0.0/0" in problem.prefixes))
        return _as_explanation(met[0]) if met else None

    def explain_next_hop(self, port_id: str, next_hop: str) -> DropExplanation | None:
        """The fault by which a VM is given this next hop."""
        faults = (problem for problem in self.problems if problem.kind in _FAULTS and port_id in problem.vms)
        return next((_as_explanation(fault) for fault in faults if fault.subject.kind == "subnet" and next_hop in fault.prefixes), None)

    def _untracked_reply(self, termination: Termination, rule: Rule) -> DropExplanation | None:
        """Blame a port's filter that lacks the rule for return flow, if any. With it in both filters, replies need no other rule."""
        topology = self._topology
        port = topology.ports.get(termination.port or "")
        if port is None or rule.chain_id not in port.filters:
            return None
        if not topology.chain_owner(rule.chain_id)[0].startswith("OS_PORT_"):  # not a port filter that Neutron made
            return drops.lost_tracking(topology, port)
        lost = (lost_reply_rule(topology, port.id, chain) for chain in (rule.chain_id, *port.filters))
        return next(map(_as_explanation, filter(None, lost)), None)

    def _unenforced_rule(self, termination: Termination) -> DropExplanation | None:
        """If a Neutron rule allows the dropped packet, blame that rule, its remote group or the port's jump to it; else None."""
        topology = self._topology
        role, port_id = topology.chain_owner(termination.rule.chain_id if termination.rule else None)
        direction = "ingress" if role == "OS_PORT_OUTBOUND" else "egress"
        for group in security_groups.groups_of(topology, port_id):
            for rule in security_groups.rules_of(topology, group):
                if rule.direction != direction or not _admits(topology, rule, termination):
                    continue
                suspects = (rule.id, rule.remote_group, port_id)
                found = [problem for problem in self.problems if problem.kind is Kind.NOT_MADE and problem.subject.id in suspects]
                if found:
                    return _as_explanation(found[0])
                subject = names.group(topology, group)
                text = f"rule {rule.id} of {subject} ({security_groups.describe(topology, rule)}) has no effect in MidoNet"
                return DropExplanation(
                    names.NamedObject("security group rule", rule.id, rule.id), text, correct_rule(topology, rule.id), is_fault=True
                )
        return None

    def _no_floating_ip(self, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation | None:
        """Explain a request from outside that is addressed to a VM's private address; None in any other case."""
        topology = self._topology
        first = outcomes[0].steps[0]
        if len(outcomes) > 1 or not topology.port(first.port).is_uplink or goal.port is None or first.packet.destination != goal.address:
            return None
        if device_of(topology, goal) in neighbours(topology, first.device):
            return None
        port = names.port(topology, goal.port)
        floating = floating_ips(topology, goal.port)
        if floating:
            return DropExplanation(port, f"{goal.address} is private: from outside, {port} is {floating[0].address}")
        text = f"{port} has no floating IP, and its private address {goal.address} is not routed to it from outside"
        options = Command.of("--port", port.id, "--fixed-ip-address", goal.address, external_network(topology))
        return DropExplanation(port, text, remedy("To give it one, run `openstack floating ip create {}`.", options))

    def _unrouted_public(self, outcome: Outcome) -> DropExplanation | None:
        """Blame the edge router if it has no interface on the destination's subnet of its external network; else None."""
        topology = self._topology
        last = outcome.terminations[0]
        destination = last.packet.destination
        if last.device not in topology.uplinks or any(step.device != last.device for step in outcome.steps[-2:]):
            return None
        external = [bridge for bridge in neighbours(topology, last.device) if bridge in topology.neutron.external_networks]
        subnet = next(filter(None, (subnet_of(topology, bridge, destination) for bridge in external)), None)
        if subnet is None or any(port.network == subnet.prefix for port in topology.device(last.device).ports.all()):
            return None
        router = names.device(topology, last.device)
        text = f"{router} has no interface on the subnet {subnet.prefix} of {names.device(topology, subnet.network_id)}"
        return DropExplanation(router, text, remedy("Give it one: `openstack router add subnet {} {}`.", router.id, subnet.id))

    def _detached(self, outcome: Outcome, goal: Endpoint, what_happens: DropExplanation) -> DropExplanation | None:
        """Blame the first router if it has no interface on the goal's network, and so uses its default route; else None."""
        topology = self._topology
        bridge = device_of(topology, goal)
        routed = next((step for step in outcome.steps if step.kind is StepKind.ROUTE), None)
        if bridge is None or routed is None or routed.packet.destination != goal.address:
            return None
        router = names.device(topology, routed.device)
        if bridge in neighbours(topology, routed.device):
            return None
        text = f"{router} has no interface on {names.device(topology, bridge)}, so {what_happens.text}"
        subnet = subnet_of(topology, bridge, goal.address)
        fix = remedy("To connect them, run `openstack router add subnet {} {}`.", router.id, subnet.id) if subnet else ""
        return DropExplanation(router, text, fix)


class NullExplainer(DropExplainer):
    """A Decider that explains nothing, where only verdicts matter. Most pairs are blocked, and explaining costs more than simulating."""

    _NO_EXPLANATION = DropExplanation(names.NamedObject("", "", ""), "")

    @cached_property
    def problems(self) -> list[Problem]:
        return []

    def explain_drop(self, termination: Termination, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation:
        return self._NO_EXPLANATION

    def explain_misdelivery(self, outcomes: Sequence[Outcome], goal: Endpoint, what_happens: DropExplanation) -> DropExplanation:
        return self._NO_EXPLANATION


def _admits(topology: Topology, rule: GroupRule, termination: Termination) -> bool:
    with suppress(MalformedAddress):
        return security_groups.admits(topology, rule, termination.packet)
    return False


def _was_used(problem: Problem, steps: Sequence[Step]) -> bool:
    """Whether a problem affected the packets: they took its route or, for a router that lacks SNAT, no SNAT rule there applied."""
    if problem.subject.kind == "route":
        return any(step.route and step.route.id in problem.nodes for step in steps)
    return not any(step.device == problem.place and step.rule and step.rule.type == "snat" for step in steps)


def _concerns(problem: Problem, addresses: set[str]) -> bool:
    with suppress(MalformedAddress):
        return any(contains(str(prefix), address) for prefix in problem.prefixes for address in addresses)
    return False


def _as_explanation(problem: Problem) -> DropExplanation:
    return DropExplanation(problem.subject, problem.text, problem.fix, problem.kind in _FAULTS, problem.nodes)
