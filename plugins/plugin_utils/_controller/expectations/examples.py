# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain one connection that breaks an expectation: the rule or route that decides, its last change, and the trace that shows it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from operator import attrgetter

from msgspec import Struct

from ..network.endpoint import Endpoint, address, outside
from ..network.ip import PRIVATE_NETWORKS, is_within
from ..texts import t
from ..topology import traceroute
from ..topology.diff.witness import Witness, pick_witness
from ..topology.explain import changes, names, security_groups
from ..topology.explain.remedies import delete_rule, remedy
from ..topology.matrix.symbolic_cloud import SymbolicCloud
from ..topology.model import Rule
from ..topology.running_vms import RunningVm
from ..topology.simulation import Assumptions, Step, StepKind
from ..topology.symbolic import OUTSIDE
from ..topology.traceroute import DropExplainer, Question, Reachability, RoundTrip, trace_command
from ..topology.traceroute.narration import describe_accepting_rule
from ..topology.traceroute.round_trip import describe_service
from .connections import ANYBODY, Demand
from .ends import Undecided


class Example(Struct, frozen=True):
    """One connection that breaks an expectation.

    Attributes:
        text: What becomes of it and why, as a clause.
        deciding_ids: The UUIDs of the objects that decide. A fault in one of them explains the broken expectation.
        changed: The change that most likely made it so, as a clause; empty if NSDB does not tell.
        unsynced_ids: The UUIDs of the objects that Neutron has otherwise than MidoNet, in a way that may decide.
    """

    text: str
    fix: str
    deciding_ids: list[str]
    changed: str
    unsynced_ids: list[str]


class _Opening(Struct, frozen=True):
    """Why a request gets through, like an Example. `nodes` has the UUIDs of the objects whose last change may have opened the way."""

    text: str
    fix: str
    deciding_ids: list[str]
    nodes: Sequence[str]


class Examples:
    """An explainer of examples, which simulates them packet by packet."""

    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._topology = cloud.topology
        self._explainer = DropExplainer(cloud.topology)

    def of_blocked(self, breach: Demand) -> Example:
        """Explain one of the connections that fail although they must work. Raises Undecided if the simulator does not confirm it."""
        question, witness = self._pick(breach)
        answer = traceroute.ask(self._topology, question, _assumptions(witness), self._explainer)
        explanation = traceroute.worst(answer.round_trips).explanation  # without its last change
        if explanation is None or answer.verdict is Reachability.UNKNOWN:
            raise _unconfirmed(question, answer.round_trip)
        port = self._topology.ports.get(explanation.subject.id)
        deciding = [explanation.subject.id, port.peer_id if port else None]  # a disabled link is reported at only one of its ends
        changed = changes.last_change(self._topology, explanation.nodes, f"{explanation.text} {explanation.fix}")
        text, fix = answer.summary.removesuffix(f"; {changed}"), _with_trace(explanation.fix, question, witness)
        unsynced = [*self._ports_out_of_sync(question), *self._only_in_neutron(question, explanation.subject.id)]
        return Example(text, fix, list(filter(None, deciding)), changed, [explanation.subject.id, *unsynced])

    def of_open(self, breach: Demand) -> Example:
        """Explain one of the connections that get through although they must not. Raises Undecided like of_blocked()."""
        topology = self._topology
        question, witness = self._pick(breach)
        trips = traceroute.round_trips(topology, question, self._cloud.null_explainer, _assumptions(witness))
        arriving = [trip for trip in trips if trip.request and (trip.arrival or trip.verdict is Reachability.REACHES)]
        if not arriving:
            raise _unconfirmed(question, traceroute.worst(trips))
        trip = min(arriving, key=lambda trip: trip.verdict is not Reachability.REACHES)
        steps = _steps_to_receiver(trip)
        destination = question.destination
        opening = self._empty_firewall(steps) or self._deciding_rule(steps, destination) or self._missing_filter(steps, destination)
        text = t(
            "expectation.open" if trip.verdict is Reachability.REACHES else "expectation.arrives",
            source=question.source.label,
            destination=_label_at_address(question.destination),
            service=describe_service(question.service),
            reason=opening.text,
            condition=" and ".join(trip.conditions) if len(arriving) < len(trips) else "",
        )
        changed = changes.last_change(topology, [*opening.nodes, *self._other_suspects(steps, question)])
        is_private = any(
            end.kind == "outside" and is_within(str(end.address), PRIVATE_NETWORKS) for end in (question.source, question.destination)
        )
        fix = _with_trace(opening.fix, question, witness) + (f" {t('expectation.private')}" if is_private else "")
        return Example(text, fix, opening.deciding_ids, changed, [*opening.deciding_ids[:1], *self._ports_out_of_sync(question)])

    def _ports_out_of_sync(self, question: Question) -> Iterator[str]:
        """Yield the ports at the ends of a connection whose filters Neutron has otherwise than MidoNet's copy."""
        filters_of = attrgetter("security_groups", "port_security", "address_pairs")
        for port_id in filter(None, (question.source.port, question.destination.port)):
            versions = [neutron.ports.get(port_id) for neutron in (self._topology.neutron, self._topology.neutron_api_objects)]
            if all(versions) and filters_of(versions[0]) != filters_of(versions[1]):
                yield port_id

    def _only_in_neutron(self, question: Question, deciding_id: str) -> Iterator[str]:
        """Yield what Neutron has, MidoNet lacks, and would help a connection: rules of the deciding group, and floating IPs of its port."""
        copy, neutron = self._topology.neutron, self._topology.neutron_api_objects
        groups = {group for end in (question.source, question.destination) for group in security_groups.groups_of(self._topology, end.port)}
        for rule in neutron.security_group_rules.values() if deciding_id in groups else ():
            if rule.id not in copy.security_group_rules and rule.group in groups and security_groups.covers(rule, question.service):
                yield rule.id
        yield from (floating.id for floating in neutron.floating_ips.values() if floating.port_id == deciding_id)

    def _pick(self, breach: Demand) -> tuple[Question, Witness]:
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
                fix = remedy("Send its rules again by updating it: see `neutron firewall-show {}`.", firewall)
                return _Opening(t("expectation.no_rules", firewall=names.chain(topology, chain)), fix, [chain, firewall], [chain])
        return None

    def _deciding_rule(self, steps: Sequence[Step], destination: Endpoint) -> _Opening | None:
        """Return the last rule that accepts a request, or None. The sender's own filter counts only on the way out of the cloud."""
        topology = self._topology
        is_between_vms = destination.kind != "outside" and topology.port(steps[0].port).kind == "bridge"
        relevant = (step for step in steps if not (is_between_vms and step.port == steps[0].port))
        rules = [step.rule for step in relevant if step.rule and describe_accepting_rule(topology, step.rule)]
        if not rules:
            return None
        rule = rules[-1]
        _role, owner = topology.chain_owner(rule.chain_id)
        related = [rule.id, owner, rule.condition.source_group, destination.port]
        deciding = topology.reachable_chains(topology.port(destination.port).filters) if destination.port else ()
        others = self._listed(chain for chain in self._own_chains(steps) if chain != rule.chain_id and chain not in deciding)
        text = t("expectation.accepted", reason=describe_accepting_rule(topology, rule), chains=others)
        return _Opening(text, self._removal_of(rule), list(filter(None, related)), [rule.id])

    def _missing_filter(self, steps: Sequence[Step], destination: Endpoint) -> _Opening:
        """Explain a request that no rule had to accept: a port has no port security, or else a route leads there and nothing drops it."""
        topology = self._topology
        port = topology.ports.get((steps[0].port if destination.kind == "outside" else destination.port) or "")
        neutron_port = topology.neutron.ports.get(port.id) if port else None
        if port and neutron_port and neutron_port.port_security is False:
            fix = remedy("To filter it, run `openstack port set --enable-port-security --security-group GROUP {}`.", port.id)
            return _Opening(t("expectation.no_port_security", port=names.port(topology, port.id)), fix, [port.id], port.filters)
        chains = self._own_chains(steps)
        text = t("expectation.unfiltered", chains=self._listed(chains))
        routes = [step.route for step in steps if step.route]
        if routes:
            text = t("expectation.routed", router=names.device(topology, routes[-1].router_id), route=names.route(routes[-1]), reason=text)
        devices = [route.router_id for route in routes]
        return _Opening(text, t("expectation.add_filter"), [*reversed(chains), *([port.id] if port else []), *devices, steps[0].device], [])

    def _listed(self, chains: Iterable[str]) -> str:
        return names.listing(dict.fromkeys(str(names.chain(self._topology, chain)) for chain in chains))

    def _removal_of(self, rule: Rule) -> str:
        """Write the fix that removes an accepting rule, in Neutron if it comes from there."""
        topology = self._topology
        if rule.id in topology.neutron.security_group_rules:
            return remedy("If it is not wanted, delete it: `openstack security group rule delete {}`.", rule.id)
        role, owner = topology.chain_owner(rule.chain_id)
        if role.startswith("OS_FW_"):
            return remedy("If it is not wanted, remove it from the firewall's policy: see `neutron firewall-show {}`.", owner)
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


def _assumptions(witness: Witness) -> Assumptions:
    """Return the settings under which the simulator agrees with the sets."""
    return Assumptions(agent_metadata=False, snat_port=witness.example.snat_port)


def _outside_endpoint(ip: str) -> Endpoint:
    return outside() if ip == outside().address else outside(ip)


def _label_at_address(destination: Endpoint) -> str:
    """Name a destination, with the address that was used if that is not its own."""
    is_translated = destination.target_address not in (None, destination.address) and str(destination.address) not in destination.label
    return names.at_address(destination.label, str(destination.target_address) if is_translated else "")


def _steps_to_receiver(trip: RoundTrip) -> list[Step]:
    """Return the steps of a request. After a flood, only those of the copy that arrives."""
    steps = trip.outcomes[0].steps
    flood = next((index for index, step in enumerate(steps) if step.kind is StepKind.FLOOD), len(steps))
    receiver = trip.arrival.port if trip.arrival else None
    return [*steps[:flood], *(step for step in steps[flood:] if step.port == receiver)]


def _with_trace(fix: str, question: Question, witness: Witness) -> str:
    return t("expectation.fix", fix=fix, trace=trace_command(question, witness.example.snat_port))


def _unconfirmed(question: Question, trip: RoundTrip) -> Undecided:
    """Build the gap for an example whose packets the simulator cannot follow, or follows to another end than the sets."""
    if trip.verdict is Reachability.UNKNOWN and trip.explanation:
        return Undecided("sender_not_simulated", sender=question.source.label, reason=trip.explanation.text)
    return Undecided("mismatch", trace=trace_command(question))
