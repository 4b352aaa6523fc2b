# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain one connection that breaks an expectation: the rule or route that decides, its last change, and the trace that shows it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ..network.endpoint import Endpoint, address, outside
from ..network.ip import PRIVATE_NETWORKS, is_within
from ..network.packet import Packet
from ..texts import sentence
from ..texts.shell import Command, advice
from ..topology import traceroute
from ..topology.audit import Kind
from ..topology.explain import changes, names, security_groups
from ..topology.explain.drops import DropExplanation
from ..topology.explain.names import NamedObject
from ..topology.explain.remedies import delete_rule
from ..topology.intent.deleted_ports import DeletedPorts
from ..topology.model import GroupRule, Rule
from ..topology.relations import device_of
from ..topology.running_vms import RunningVm
from ..topology.simulation import Assumptions, DropReason, Step, StepKind
from ..topology.simulation.nat import is_static
from ..topology.symbolic import OUTSIDE
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from ..topology.traceroute import DropExplainer, Question, Reachability, RoundTrip, trace_command
from ..topology.traceroute.drop_explainer import as_explanation
from ..topology.traceroute.narration import describe_accepting_rule
from ..topology.traceroute.round_trip import describe_service
from ..topology.witness import Witness, pick_witness
from .connections import ANYBODY, Demand
from .drift import Crossing, Drift, admitting_rules
from .path import Path, path_of
from .undecided import Undecided, sender_not_simulated


class Example(Struct, frozen=True, kw_only=True):
    """One connection that breaks an expectation.

    Attributes:
        witness: That connection, with its receiver.
        connection: The same with its sender.
        text: What becomes of it and why, as a clause.
        fixes: What would change that, as advice.
        closing: How to see it, and how to accept it.
        decider: The rule, route or other object that decides.
        reason: What two examples share if, and only if, one rule or setting decides both.
        admitting_rules: The rules of security groups that let it through, if they decide.
        related_ids: The UUIDs of the objects whose fault would explain it.
        drifted_ids: The UUIDs of the objects that Neutron has otherwise than MidoNet, in a way that decides.
        is_fault: Whether MidoNet deviates from its own copy of Neutron's configuration here.
        is_at_edge: Whether an edge router or an uplink decides.
        may_be_symptom: Whether another check may well report the reason. If not, the operator or a tenant has probably chosen it.
        changed: The change that most likely made it so, as a clause; empty if NSDB does not tell.
    """

    witness: Witness
    connection: Demand
    text: str
    fixes: list[str]
    closing: str
    decider: NamedObject
    reason: str
    path: Path
    admitting_rules: Sequence[GroupRule] = ()
    related_ids: list[str]
    drifted_ids: list[str]
    is_fault: bool
    is_at_edge: bool = False
    may_be_symptom: bool
    changed: str


class _Opening(Struct, frozen=True):
    """Why a request gets through, like an Example.

    Attributes:
        nodes: The UUIDs of the objects whose last change may have opened the way.
        places: The UUIDs of the port and the device at which it is decided.
    """

    decider: NamedObject
    text: str
    fixes: list[str]
    related_ids: list[str]
    nodes: Sequence[str]
    is_fault: bool = False
    places: Sequence[str | None] = ()
    admitting_rules: Sequence[GroupRule] = ()


class Examples:
    """An explainer of examples, which simulates them packet by packet."""

    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._topology = cloud.topology
        self.explainer = DropExplainer(cloud.topology)
        self._drift = Drift(cloud.topology)

    def of_blocked(self, breach: Demand) -> Example:
        """Explain one of the connections that fail although they must work. Raises Undecided if the simulator does not confirm it."""
        question, witness = self.pick(breach)
        answer = traceroute.ask(self._topology, question, assumptions_for(witness), self.explainer)
        trip = traceroute.worst(answer.round_trips)
        explanation = trip.explanation  # without its last change
        if explanation is None or answer.verdict is Reachability.UNKNOWN:
            raise _unconfirmed(question, answer.round_trip)
        changed = changes.last_change(self._topology, explanation.nodes, f"{explanation.text} {explanation.fix}")
        related = self._obstacles(trip, explanation)
        drifted = list(self._drift_behind_drop(question, trip, explanation, related))
        lost_links = self._lost_links(question) if explanation.subject.kind in ("router", "network") else []
        is_fault = explanation.is_fault or bool(lost_links)
        is_at_edge = not self._edge_ids.isdisjoint(related)
        return Example(
            witness=witness,
            connection=Demand(breach.sender, breach.connections & witness.connection),
            text=answer.summary.removesuffix(f"; {changed}"),
            fixes=[explanation.fix],
            closing=_closing(question, witness),
            decider=explanation.subject,
            reason=self._reason_for_drop(question, trip, explanation),
            path=path_of(self._topology, question, _steps_to_receiver(trip), self._places_of_drop(trip, explanation)),
            related_ids=[*related, *lost_links],
            drifted_ids=drifted,
            is_fault=is_fault,
            is_at_edge=is_at_edge,
            may_be_symptom=is_fault or is_at_edge or bool(drifted) or any(map(self._is_out_of_order, related)),
            changed=changed,
        )

    def of_open(self, breach: Demand) -> Example:
        """Explain one of the connections that get through although they must not. Raises Undecided like of_blocked()."""
        topology = self._topology
        question, witness = self.pick(breach)
        trips = traceroute.round_trips(topology, question, self._cloud.null_explainer, assumptions_for(witness))
        arriving = [trip for trip in trips if trip.request and (trip.arrival or trip.verdict is Reachability.REACHES)]
        if not arriving:
            raise _unconfirmed(question, traceroute.worst(trips))
        trip = min(arriving, key=lambda trip: trip.verdict is not Reachability.REACHES)
        steps = _steps_to_receiver(trip)
        destination = question.destination
        opening = self._empty_firewall(steps) or self._deciding_rule(steps, question) or self._missing_filter(steps, destination)
        target = _label_at_address(question.destination)
        service = describe_service(question.service)
        condition = " and ".join(trip.conditions) if len(arriving) < len(trips) else ""
        text = (
            sentence(
                t"{question.source.label} reaches {target} {service} if {condition}: {opening.text}",
                t"{question.source.label} reaches {target} {service}: {opening.text}",
            )
            if trip.verdict is Reachability.REACHES
            else (f"requests from {question.source.label} arrive at {target} {service}, although the replies are lost: {opening.text}")
        )
        changed = changes.last_change(topology, [*opening.nodes, *self._other_suspects(steps, question)])
        is_private = any(
            end.kind == "outside" and is_within(str(end.address), PRIVATE_NETWORKS) for end in (question.source, question.destination)
        )
        closing = _closing(question, witness) + (
            " If private addresses cannot occur beyond your uplinks, leave them out with an exception such as 10.0.0.0/8@external."
            if is_private
            else ""
        )
        drifted = list(self._drift_behind_arrival(question, steps))
        return Example(
            witness=witness,
            connection=Demand(breach.sender, breach.connections & witness.connection),
            text=text,
            fixes=opening.fixes,
            closing=closing,
            decider=opening.decider,
            reason=" ".join(["open", opening.decider.id, *opening.nodes]),
            path=path_of(topology, question, steps, opening.places),
            admitting_rules=opening.admitting_rules,
            related_ids=opening.related_ids,
            drifted_ids=drifted,
            is_fault=opening.is_fault,
            may_be_symptom=opening.is_fault or bool(drifted),
            changed=changed,
        )

    def _reason_for_drop(self, question: Question, trip: RoundTrip, explanation: DropExplanation) -> str:
        """Identify the rule or setting that stops a round trip. One object can stop two for different reasons."""
        subject = explanation.subject
        nodes = sorted(filter(None, explanation.nodes))
        if missing := explanation.missing_rule:
            deleted_rules = [node for node in nodes if node not in self._topology.chains]
            return " ".join(deleted_rules or [subject.id, missing.direction, names.service(missing.packet)])
        for problem in self.explainer.problems:
            if as_explanation(problem) == explanation:
                return " ".join([subject.id, problem.kind.name, *nodes, *map(str, problem.prefixes)])
        drops = {end.reason.name for outcome in trip.outcomes[-1:] for end in outcome.terminations if end.reason}
        destination = question.destination
        # Without an object that has changed, the subject lacks something, such as a route, and may lack another for another destination.
        lacking_for = [] if nodes else [device_of(self._topology, destination) or destination.kind]
        return " ".join([subject.id, *nodes, *sorted(drops), *lacking_for])

    def _places_of_drop(self, trip: RoundTrip, explanation: DropExplanation) -> Iterator[str | None]:
        """Yield the UUIDs of the ports and devices at which a round trip may be said to be stopped, the most telling first."""
        uuid = explanation.subject.id
        yield uuid
        if route := self._topology.routes_by_id.get(uuid):
            yield route.router_id
        for end in (end for outcome in trip.outcomes[-1:] for end in outcome.terminations):
            yield from (end.port, end.device)

    def _obstacles(self, trip: RoundTrip, explanation: DropExplanation) -> list[str]:
        """Return the UUIDs of the objects that stop a round trip."""
        ends = [end for outcome in trip.outcomes for end in outcome.terminations]
        if not explanation.fix and any(end.reason is DropReason.FOR_ROUTER for end in ends):
            return []  # a router or load balancer is asked for what it does not serve, so nothing is to be repaired
        port = self._topology.ports.get(explanation.subject.id)
        if port is None:
            return [explanation.subject.id]
        # A port that the packets never meet is named for something that it lacks, such as a floating IP. Its own state is irrelevant.
        met = {step.port for step in _steps_of(trip)} | {end.port for end in ends}
        ends_of_link = list(filter(None, (port.id, port.peer_id)))  # a disabled link is reported at only one of its ends
        return ends_of_link if explanation.is_fault or port.id in met else []

    def _lost_links(self, question: Question) -> list[str]:
        """Return the UUIDs under which the audit reports that the network of either end has lost the link to its router."""
        networks = {self._topology.port(port).device_id for port in _vm_ports(question)}
        return [problem.subject.id for problem in self.explainer.problems if problem.far_side in networks]

    def _drift_behind_drop(self, question: Question, trip: RoundTrip, explanation: DropExplanation, obstacles: list[str]) -> Iterator[str]:
        """Yield the objects that Neutron has otherwise than MidoNet, so that it would not stop a round trip."""
        ends = _vm_ports(question)
        for outcome in trip.outcomes[-1:]:
            if drop := next((end for end in outcome.terminations if end.rule and end.port in ends), None):
                yield from self._drift.at_filter(_crossing(question, outcome.steps[0], str(drop.port), drop.packet))
                return
        for uuid in obstacles:
            yield from self._drift.in_switches(uuid, with_snat=True)
        if explanation.subject.kind not in ("rule", "firewall"):
            steps = _steps_of(trip)
            yield from self._drift.on_path(steps)
            yield from self._drift.in_floating_ips(address for step in steps for address in (step.packet.source, step.packet.destination))
            yield from self._drift.missing_from(steps, ends)

    def _drift_behind_arrival(self, question: Question, steps: Sequence[Step]) -> Iterator[str]:
        """Yield the objects that Neutron has otherwise than MidoNet, so that it would not deliver a request."""
        for step in (steps[0], steps[-1]):
            if step.port and step.port in _vm_ports(question):
                yield from self._drift.at_filter(_crossing(question, steps[0], step.port, step.packet))
        yield from self._drift.on_path(steps)
        for step in steps:
            uses_snat = step.rule is not None and step.rule.type == "snat" and not is_static(step.rule)
            yield from self._drift.in_switches(step.device, with_snat=uses_snat)
            yield from self._drift.in_switches(step.port, with_snat=False)
        # An address that Neutron has only moved to another VM stays open.
        target = steps[0].packet.destination
        if question.destination.port or target not in self._topology.neutron_api_objects.associated_floating_ips:
            yield from self._drift.in_floating_ips([target])

    def _is_out_of_order(self, uuid: str) -> bool:
        """Return whether an object is a disabled port, or has a problem other than a tenant's choice."""
        port = self._topology.ports.get(uuid)
        return (port is not None and port.admin_up is False) or uuid in self._ids_with_problems

    @cached_property
    def _ids_with_problems(self) -> set[str]:
        return {problem.subject.id for problem in self.explainer.problems if problem.kind in (Kind.DISABLED, Kind.DEAD_END)}

    @cached_property
    def _edge_ids(self) -> set[str]:
        """The UUIDs of the edge routers and their uplinks."""
        uplinks = (port for port in self._topology.router_ports if port.role == "uplink")
        return {uuid for port in uplinks for uuid in (port.id, port.device_id)}

    def pick(self, breach: Demand) -> tuple[Question, Witness]:
        """Pick a typical connection from a set, as a question for the simulator."""
        witness = pick_witness(self._cloud.space, breach.connections)
        example = witness.example
        source = breach.sender.endpoint() if isinstance(breach.sender, RunningVm) else _outside_endpoint(example.client)
        return Question(source, self._destination(witness), example.service), witness

    def _destination(self, witness: Witness) -> Endpoint:
        """Return the endpoint that an example is meant for."""
        server = witness.example.server
        if witness.receiver == OUTSIDE:
            return _outside_endpoint(server)
        if witness.receiver == ANYBODY:
            return address(server)
        vms = self._cloud.vms.by_port.get(witness.receiver)
        if witness.receiver in self._topology.neutron.ports or not vms:
            return traceroute.vm(self._topology, witness.receiver, server)
        return next((vm for vm in vms if vm.address == server), vms[0]).endpoint(server)

    def _empty_firewall(self, steps: Sequence[Step]) -> _Opening | None:
        """Return a firewall of Neutron on a path that has lost all its rules, or None. Even an empty policy gives it one that drops."""
        topology = self._topology
        for chain in self._own_chains(steps):
            role, firewall = topology.chain_owner(chain)
            if role and not topology.rules_of(chain).known:
                fix = advice(t"Send its rules again by updating it: see `neutron firewall-show {firewall}`.")
                text = sentence(t"{names.chain(topology, chain)} has no rules, so it drops nothing")
                decider = replace(names.chain(topology, chain), id=chain)
                return _Opening(decider, text, [fix], [chain, firewall], [chain], is_fault=True, places=self._places_of(chain, steps))
        return None

    def _deciding_rule(self, steps: Sequence[Step], question: Question) -> _Opening | None:
        """Return the last rule that accepts a request, or None. The sender's own filter counts only on the way out of the cloud."""
        topology, destination = self._topology, question.destination
        is_between_vms = destination.kind != "outside" and topology.port(steps[0].port).kind == "bridge"
        relevant = (step for step in steps if not (is_between_vms and step.port == steps[0].port))
        accepting = [(step, step.rule) for step in relevant if step.rule and describe_accepting_rule(topology, step.rule)]
        if not accepting:
            return None
        step, rule = accepting[-1]
        deciding = topology.reachable_chains(topology.port(destination.port).filters) if destination.port else ()
        others = self._listed(chain for chain in self._own_chains(steps) if chain != rule.chain_id and chain not in deciding)
        reason = describe_accepting_rule(topology, rule)
        text = sentence(t"{reason}, and no rule of {others} drops it", t"{reason}")
        opening = self._grade_rule(rule, _crossing(question, steps[0], step.port or "", step.packet), text)
        return replace(opening, places=[step.port, step.device])

    def _grade_rule(self, rule: Rule, crossing: Crossing, text: str) -> _Opening:
        """Decide whether a rule accepts a packet as Neutron intends, by a deleted port's address, or against the port's groups."""
        topology = self._topology
        decider = NamedObject("rule", rule.id, f"{rule.id} of {names.chain(topology, rule.chain_id)}")
        if admitting := admitting_rules(
            topology, crossing
        ):  # whatever else is wrong with the port or its groups, they are meant to admit this
            fixes = [self._removal_of(rule), *(_removal_in_neutron(other.id) for other in admitting)]
            return _Opening(decider, text, fixes, [rule.id], [rule.id], admitting_rules=admitting)
        role, owner = topology.chain_owner(rule.chain_id)
        group, address = rule.condition.source_group, crossing.packet.source
        if crossing.direction == "egress":
            group, address = rule.condition.destination_group, crossing.packet.destination
        related = list(filter(None, (rule.id, owner, group, crossing.port)))
        if group and address in topology.leftover_addresses.get(group, ()):
            text = sentence(t"{text}, and a deleted port has left {address} in MidoNet's address list of {names.group(topology, group)}")
            return _Opening(decider, text, [DeletedPorts(topology).clean_up_advice(address)], related, [group], is_fault=True)
        return _Opening(decider, text, [self._removal_of(rule)], related, [rule.id], is_fault=role.startswith("OS_SG_"))

    def _missing_filter(self, steps: Sequence[Step], destination: Endpoint) -> _Opening:
        """Explain a request that no rule had to accept: a port has no port security, or else a route leads there and nothing drops it."""
        topology = self._topology
        port = topology.ports.get((steps[0].port if destination.kind == "outside" else destination.port) or "")
        neutron_port = topology.neutron.ports.get(port.id) if port else None
        if port and neutron_port and neutron_port.port_security is False:
            fix = advice(t"To filter it, run `openstack port set --enable-port-security --security-group GROUP {port.id}`.")
            message = sentence(t"{names.port(topology, port.id)} has no port security, so no security group filters it")
            return _Opening(names.port(topology, port.id), message, [fix], [port.id], port.filters, places=[port.id])
        chains = self._own_chains(steps)
        text = sentence(t"no rule of {self._listed(chains)} drops it", t"nothing on the way filters it")
        routes = [step.route for step in steps if step.route]
        if routes:
            router = names.device(topology, routes[-1].router_id)
            text = sentence(t"{router} takes the route to {names.route(routes[-1])}, and {text}")
        related = [*reversed(chains), *([port.id] if port else []), *(route.router_id for route in routes), steps[0].device]
        has_groups = bool(port and security_groups.groups_of(topology, port.id))
        if chains:
            decider, places = replace(names.chain(topology, chains[-1]), id=chains[-1]), self._places_of(chains[-1], steps)
        else:
            decider, places = names.port(topology, port.id) if port else names.device(topology, related[0]), [related[0]]
        fix = "If it is not wanted, add a rule that drops it."
        return _Opening(decider, text, [fix], related, [], is_fault=has_groups, places=places)

    def _places_of(self, chain: str, steps: Sequence[Step]) -> list[str | None]:
        """Return the UUIDs of the port and the device at which a path meets a chain."""
        return next(([step.port, step.device] for step in steps if chain in self._own_chains([step])), [])

    def _listed(self, chains: Iterable[str]) -> str:
        return names.listing(dict.fromkeys(str(names.chain(self._topology, chain)) for chain in chains))

    def _removal_of(self, rule: Rule) -> str:
        """Write the fix that removes an accepting rule, in Neutron if it comes from there."""
        topology = self._topology
        if rule.id in topology.neutron.security_group_rules:
            return _removal_in_neutron(rule.id)
        role, owner = topology.chain_owner(rule.chain_id)
        if role.startswith("OS_FW_"):
            return advice(t"If it is not wanted, remove it from the firewall's policy: see `neutron firewall-show {owner}`.")
        return delete_rule(rule, "If it is not wanted, delete it")

    def _filters_on(self, steps: Sequence[Step]) -> Iterator[str]:
        """Yield the UUIDs of the chains that filter the ports and devices on a path."""
        for step in steps:
            if step.kind is StepKind.INTO_PORT:
                yield from filter(None, [self._topology.port(step.port).in_filter, *self._topology.device(step.device).filters])
            elif step.kind is StepKind.OUT_OF_PORT:
                yield from filter(None, [self._topology.port(step.port).out_filter])

    def _own_chains(self, steps: Sequence[Step]) -> list[str]:
        """Return the firewalls and hand-made chains on a path, as opposed to the chains that Neutron makes for every object."""
        chains = self._topology.reachable_chains(self._filters_on(steps))
        return [chain for chain in chains if (role := self._topology.chain_owner(chain)[0]) == "" or role.startswith("OS_FW_")]

    def _other_suspects(self, steps: Sequence[Step], question: Question) -> list[str | None]:
        """Return the UUIDs of the other objects whose change may have opened a path: a floating IP, and deleted rules that covered it."""
        topology = self._topology
        floating = [ip.id for ip in topology.neutron.floating_ips.values() if ip.address == question.destination.target_address]
        chains = self._own_chains(steps)
        return [*floating, *changes.nodes_dating_missing_rule(topology, chains, steps[0].packet)]


def _removal_in_neutron(rule: str) -> str:
    return advice(t"If it is not wanted, delete it: `openstack security group rule delete {rule}`.")


def _vm_ports(question: Question) -> list[str]:
    return list(filter(None, (question.source.port, question.destination.port)))


def _crossing(question: Question, first_step: Step, port: str, packet: Packet) -> Crossing:
    """Describe a packet at a port's filter. `first_step` is where that packet has entered the virtual topology."""
    far_port = next((end for end in _vm_ports(question) if end != port), None)
    return Crossing(port, "egress" if port == first_step.port else "ingress", packet, far_port)


def assumptions_for(witness: Witness) -> Assumptions:
    """Return the settings under which the simulator agrees with the sets."""
    return Assumptions(agent_metadata=False, snat_port=witness.example.snat_port)


def _outside_endpoint(ip: str) -> Endpoint:
    return outside() if ip == outside().address else outside(ip)


def _label_at_address(destination: Endpoint) -> str:
    """Name a destination, with the address that was used if that is not its own."""
    is_translated = destination.target_address not in (None, destination.address) and str(destination.address) not in destination.label
    return names.at_address(destination.label, str(destination.target_address) if is_translated else "")


def _steps_of(trip: RoundTrip) -> list[Step]:
    return [step for outcome in trip.outcomes for step in outcome.steps]


def _steps_to_receiver(trip: RoundTrip) -> list[Step]:
    """Return the steps of a request. After a flood, only those of the copy that arrives."""
    steps = trip.request.steps if trip.request else []
    flood = next((index for index, step in enumerate(steps) if step.kind is StepKind.FLOOD), len(steps))
    receiver = trip.arrival.port if trip.arrival else None
    return [*steps[:flood], *(step for step in steps[flood:] if step.port == receiver)]


def _closing(question: Question, witness: Witness) -> str:
    trace = Command(trace_command(question, witness.example.snat_port))
    return advice(t"To see the connection, run `{trace}`. If the cloud is as it should be, change the expectation.")


def _unconfirmed(question: Question, trip: RoundTrip) -> Undecided:
    """Build the gap for an example whose packets the simulator cannot follow, or follows to another end than the sets."""
    if trip.verdict is Reachability.UNKNOWN and trip.explanation:
        return sender_not_simulated(question.source.label, trip.explanation.text)
    return Undecided(
        f"the sets and the simulator disagree on {trace_command(question)}", fix="Please report this as a bug, with the record."
    )
