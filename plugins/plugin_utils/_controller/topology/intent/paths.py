# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify end to end that the intended connections pass.

Set operations find the connections that fail, and the single-packet simulator explains one example of each failure.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, cached_property, partial

from msgspec.structs import replace

from ...model import Function
from ...network.endpoint import Endpoint, outside
from ...network.ip import PRIVATE_NETWORKS, MalformedAddress, is_in_network, is_ipv4
from ...network.packet import ARP
from ..audit import Kind, Problem
from ..audit.cloud import Cloud
from ..features import STOPS_AT
from ..model import NotSimulated, Topology
from ..model.gaps import gaps
from ..progress import tracked
from ..relations import is_from_neutron, nearest_uplinks
from ..running_vms import RunningVm, RunningVms
from ..simulation import Assumptions
from ..simulation.value_sets import Prefix
from ..symbolic import Connections, Disposition, Engine, SenderReachability
from ..symbolic.neighbours import UNKNOWN_ARP_ANSWER, UNKNOWN_MAC_OWNER
from ..traceroute import DropExplainer, Question, Reachability, round_trips, trace_command, worst
from .allowed_traffic import SecurityGroupPolicy
from .deliberate_filters import DeliberateFilters
from .exemptions import BlockedRoundTrip
from .implied_intents import ImpliedIntents
from .neutron_intents import Intent, NeutronIntents, within_any
from .unknown_addresses import guards_against_spoofing, has_stand_in, may_depend_on_address, unverified_vms, without_stand_in
from .violations import SimulatorMismatch, Violation, not_computed, not_simulated
from .what_if import Experiments

# In a Neutron cloud, these reasons for an unknown result concern hosts that MidoNet does not manage, such as those on a physical
# network. No snapshot of the topology can resolve them.
_UNMANAGED_HOST_REASONS = (UNKNOWN_ARP_ANSWER, UNKNOWN_MAC_OWNER)
_TEST_BY_HAND = "Test these connections with real packets."
_MIN_FAILING_SENDERS = 2  # senders that must fail at a destination before it is taken to be broken for all


class Paths:
    """A single-use verifier of the intents of one topology."""

    def __init__(self, engine: Engine, policy: SecurityGroupPolicy, vms: RunningVms, explainer: DropExplainer) -> None:
        space = self._space = engine.space
        self._topology = engine.topology
        self._engine = engine
        self._policy = policy
        self._vms = vms
        self._explainer = explainer
        self._neutron_intents = NeutronIntents(self._topology.neutron, policy, vms)
        self._implied_intents = ImpliedIntents(self._topology, policy, vms, self._neutron_intents)
        self._deliberate_filters = DeliberateFilters(self._topology, policy, vms)
        self._experiments = Experiments(self._topology)
        excluded_prefixes = list(_not_beyond_uplinks(self._topology))
        self._to_outside = engine.outside(space.server) - within_any(space, space.server, excluded_prefixes)
        self._from_outside = engine.outside(space.client) - within_any(space, space.client, excluded_prefixes)
        self._violation_by_rule: dict[tuple[str, Kind], Violation] = {}
        self._doubtful_ports: set[str] = set()  # of VMs whose losses may be due to the address that stands in for theirs
        self._failure_counts: Counter[tuple[Endpoint, str]] = Counter()  # keyed by (destination, the culprit's UUID)
        # Connections that are assumed to fail for every sender, keyed by id(Intent.destinations).
        self._failing_for_all_senders: dict[int, Connections] = defaultdict(lambda: space.nothing)

    def verify(self, vms: Sequence[RunningVm]) -> list[Violation]:
        """Return the violations of the intents of these VMs, and then of the outside's towards them. Never raises for a broken topology."""
        violations: list[Violation] = []
        for vm in tracked(vms, "checking the connections of VMs"):
            violations += self._verify_vm(vm)
        left_out = self._vms.by_port.keys() - {vm.port_id for vm in vms} - set(self._vms.unaddressed)
        return [*violations, *self._verify_outside(left_out), *unverified_vms(self._topology, self._vms, self._doubtful_ports)]

    def _verify_vm(self, vm: RunningVm) -> Iterator[Violation]:
        """Yield the violations of the intents that have this VM as their sender, computing its reachability once for all of them."""
        vm_ports = [vm.port_id]
        intents, errors = self._collect_intents([self._neutron_intents.of_vm(vm), self._implied_intents.of_vm(vm)], vm_ports)
        yield from errors
        reach = self._engine.reach(vm, self._space.union(intent.connections for intent in intents))
        for intent in intents:
            yield from self._catch_simulation_errors(self._verify_intent(intent, reach), vm_ports)

    def _verify_outside(self, left_out: set[str]) -> Iterator[Violation]:
        """Yield the violations of the intents whose sender is outside the cloud, and whose receiver is not one of the ports `left_out`.

        Reachability is computed once per edge router, and only from public sources to the intents' destinations.
        """
        space = self._space
        intents, errors = self._collect_intents([self._neutron_intents.of_outside(), self._implied_intents.of_outside()], vm_ports=[])
        yield from errors
        intents = [intent for intent in intents if not (intent.only_destination and intent.only_destination.port in left_out)]
        public = space.server.within(frozenset(address for intent in intents for address in intent.destinations))
        reach_from = cache(partial(self._engine.reach_from_outside, among=public - within_any(space, space.client, PRIVATE_NETWORKS)))
        for intent in intents:
            yield from self._catch_simulation_errors(self._verify_from_outside(intent, reach_from), vm_ports=[])

    def _verify_from_outside(self, intent: Intent, reach_from: Callable[[str], SenderReachability]) -> Iterator[Violation]:
        """Yield the violations of an inbound intent, whose traffic enters at the nearest edge router.

        An external network that is not linked to an edge router is a physical network, and is skipped.

        Args:
            reach_from: A function from an edge router's UUID to the reachability of the traffic that enters there.
        """
        self._space.collect_garbage()
        is_unlinked = intent.device in self._topology.bridges and intent.device not in self._implied_intents.distances_to_edge
        if self._topology.uplinks and not is_unlinked:
            reach = reach_from(nearest_uplinks(self._topology, intent.device)[0].device_id)
            yield from self._catch_simulation_errors(self._verify_intent(intent, reach), self._affected_vms(intent))

    def _collect_intents(self, sources: Iterable[Iterator[Intent]], vm_ports: list[str]) -> tuple[list[Intent], list[Violation]]:
        """Exhaust several generators of intents, and return (intents, notes about errors).

        A generator that raises keeps the intents that it has yielded so far, and adds a "not simulated" note for `vm_ports`.
        """
        intents: list[Intent] = []
        errors: list[Violation] = []
        for source in sources:
            try:
                intents += map(self._restrict_to_external, source)
            except (NotSimulated, MalformedAddress) as error:
                errors.append(not_simulated(error, vm_ports))
        return intents, errors

    def _catch_simulation_errors(self, violations: Iterable[Violation], vm_ports: list[str]) -> Iterator[Violation]:
        """Yield from `violations`, turning an exception into a last entry: a "not simulated" note for `vm_ports`, or an internal error."""
        try:
            yield from violations
        except (NotSimulated, MalformedAddress) as error:
            yield not_simulated(error, vm_ports)
        except SimulatorMismatch as error:
            yield error.violation

    # Finding the failing connections

    def _restrict_to_external(self, intent: Intent) -> Intent:
        """Restrict an intent with the outside to the remote addresses that lie beyond the uplinks. Other intents are returned unchanged."""
        if not intent.involves_outside:
            return intent
        return replace(intent, connections=intent.connections & (self._to_outside if intent.source else self._from_outside))

    def _verify_intent(self, intent: Intent, reach: SenderReachability) -> Iterator[Violation]:
        """Yield the violations of one intent, given the reachability of its sender.

        The failing connections are reported in three classes: not simulated, dropped by a rule, and lost in some other way.
        """
        failing = self._failing_connections(intent, reach)
        if not failing:
            return
        intent = replace(intent, connections=intent.connections & self._space.valid)
        unknown = reach.connections(Disposition.UNKNOWN, failing)
        filtered = reach.connections(Disposition.FILTERED, failing)
        if unknown:
            yield from self._report_unknown(intent, reach, unknown)
        if filtered and intent.source and has_stand_in(self._topology, intent.source.port_id):
            # A VM's own filters may drop anything, but if they drop for the made-up address, its paths are not verified.
            is_lost_with_any_address = bool(self._simulate_losses(*self._pick_example(intent, filtered)))
            if is_lost_with_any_address and guards_against_spoofing(self._topology, intent.source.port_id):
                yield from self._explain_lost(intent, filtered)  # the filter is meant to let the real address pass, but drops ARP
                return
        if filtered:
            yield from self._explain_filtered(intent, reach, filtered)
        # Count only what fails whichever port SNAT picks. A port forwarding rule on the SNAT address captures the replies to its own
        # port, but that affects too few connections to report.
        failing_on_all_ports = ~self._space.snat_port.forget(~failing)
        # A connection that is filtered even when its reply returns by the same uplink (path 0) has been dealt with above.
        filtered_with_state = self._space.return_path.given(filtered, 0)
        yield from self._explain_lost(intent, failing_on_all_ports - unknown - filtered - filtered_with_state)

    def _failing_connections(self, intent: Intent, reach: SenderReachability) -> Connections:
        """Return the intent's connections that fail, each with the random choices (such as the uplink) under which it does.

        Unfragmented TCP, UDP and pings must be answered, while other traffic only has to arrive. If the intent has a single destination VM,
        delivery to any other VM is a failure.
        """
        receiver = intent.only_destination.port if intent.only_destination else None
        two_way = self._space.valid & self._space.two_way
        one_way = self._space.valid - self._space.two_way
        unanswered = reach.lacking(Disposition.ANSWERED, intent.connections & two_way, receiver)
        return unanswered | reach.lacking(Disposition.ARRIVED, intent.connections & one_way, receiver)

    def _report_unknown(self, intent: Intent, reach: SenderReachability, unknown: Connections) -> Iterator[Violation]:
        """Yield a note that the `unknown` connections of an intent could not be simulated.

        A second entry marks the run as incomplete if all two-way traffic of a fault-level intent is unknown or filtered, so that nothing
        was verified. It is omitted if the cause is a host that MidoNet does not manage, or an incompletely read topology, which is reported
        elsewhere. Connections that stop at a feature, such as a service insertion, belong to its own line and get neither entry.
        """
        reasons = reach.by_location(Disposition.UNKNOWN, unknown).keys() - STOPS_AT.values()
        if not reasons:
            return
        yield not_simulated(min(reasons), self._affected_vms(intent))
        unmodelled = sorted(reasons.difference(_UNMANAGED_HOST_REASONS) if self._topology.neutron.ports else reasons)
        two_way = intent.connections & self._space.two_way
        known = two_way - unknown
        is_wholly_unchecked = two_way and not known - reach.connections(Disposition.FILTERED, known)
        if is_wholly_unchecked and unmodelled and intent.kind is Kind.BROKEN and self._was_read_completely:
            yield not_computed(f"some intended connections could not be checked at all, because {unmodelled[0]}", _TEST_BY_HAND)

    @cached_property
    def _was_read_completely(self) -> bool:
        """Whether the topology was read in full and has no malformed objects. Other checks report it if not."""
        return not gaps(self._topology) and not self._topology.all_broken()

    # Explaining them by simulating examples

    def _explain_filtered(self, intent: Intent, reach: SenderReachability, filtered: Connections) -> Iterator[Violation]:
        """Yield a violation for each rule that drops some of the intent's `filtered` connections, unless the drop is exempt.

        One example is simulated per rule and problem kind. Its explanation is reused for all other VMs that the rule affects.
        """
        for rule, kind, dropped in self._deliberate_filters.grade(intent, reach, filtered):
            question, assumptions = self._pick_example(intent, dropped)
            if (rule.id, kind) not in self._violation_by_rule or self._ports_with_stand_ins(question):
                losses = self._simulate_losses(question, assumptions)
                losses.sort(key=lambda loss: loss.termination.rule is not rule)  # this rule's drops first
                if not losses or losses[0].is_exempt(intent, self._policy):
                    continue
                self._violation_by_rule[rule.id, kind] = self._violation(intent, losses[0], assumptions, kind)
            violation = self._violation_by_rule[rule.id, kind]
            vms = self._victims(intent, question.destination, violation.problem.subject.id)
            yield Violation(replace(violation.problem, vms=vms, functions=_functions_of(intent)), violation.suspects)

    def _explain_lost(self, intent: Intent, lost: Connections) -> Iterator[Violation]:
        """Yield violations for connections that are lost other than by a filter, such as through wrong routes or NAT.

        Each iteration simulates one example, finds the object at fault (the culprit), and removes the connections that the example
        explains. The loop stops when a culprit repeats, because the fault is then on the sender's side.

        Many senders share the same destinations. Once enough of them have failed at one destination with the same culprit, later senders
        skip that destination.
        """
        is_shared = len(intent.destinations) > 1
        destinations_key = id(intent.destinations)  # senders with the same destinations share one mapping object
        if is_shared:
            lost -= self._failing_for_all_senders[destinations_key]
        culprits: set[str] = set()
        while lost:
            question, assumptions = self._pick_example(intent, lost)
            losses = self._simulate_losses(question, assumptions)
            if not losses:
                return
            reportable = [loss for loss in losses if not loss.is_exempt(intent, self._policy)]
            loss = (reportable or losses)[0]
            if reportable:
                loss.explanation = self._experiments.culprit_of(loss, assumptions)
            violation = self._violation(intent, loss, assumptions, _kind_of(intent, loss))
            if reportable:
                yield violation
            culprit = violation.problem.subject.id
            if culprit in culprits:
                return
            culprits.add(culprit)
            explained = self._failing_for_same_reason(intent, loss)
            lost -= explained
            self._failure_counts[question.destination, culprit] += 1
            if is_shared and self._failure_counts[question.destination, culprit] >= _MIN_FAILING_SENDERS:
                self._failing_for_all_senders[destinations_key] |= explained

    def _failing_for_same_reason(self, intent: Intent, loss: BlockedRoundTrip) -> Connections:
        """Return the connections that are assumed to fail for the same reason as one simulated example.

        Inside the cloud, these are all connections to the same address. With the outside, they are those that match the non-default route
        that the example took, or all connections if it took none.
        """
        if not intent.involves_outside:
            endpoint = loss.question.destination
            return self._space.server.equal_to(endpoint.target_address or endpoint.address)
        external_address = self._space.server if intent.source else self._space.client
        return (
            external_address.within(Prefix(loss.specific_egress_route.destination))
            if loss.specific_egress_route
            else self._space.everything
        )

    def _pick_example(self, intent: Intent, connections: Connections) -> tuple[Question, Assumptions]:
        """Pick one of an intent's connections, and return the question and assumptions with which the simulator reproduces it."""
        example = self._space.example(connections)
        source = intent.source.endpoint() if intent.source else _outside_endpoint(example.client)
        destination = intent.destinations.get(example.server) or _outside_endpoint(example.server)
        assumptions = Assumptions(agent_metadata=False, snat_port=example.snat_port, routed_upstream=True)
        return Question(source, destination, example.service), assumptions

    def _simulate_losses(self, question: Question, assumptions: Assumptions) -> list[BlockedRoundTrip]:
        """Simulate a connection that the set computation found to fail, and return its blocked round trips.

        The list is empty if no packet can be sent, for lack of a gateway or uplink, or if the loss may be due to a made-up address.

        Raises:
            SimulatorMismatch: The connection works in the simulator.
            NotSimulated: The simulator cannot determine the result.
        """
        trips = round_trips(self._topology, question, self._explainer, assumptions)
        worst_trip = worst(trips)
        if worst_trip.explanation is None:
            raise SimulatorMismatch(question)
        if worst_trip.verdict is Reachability.UNKNOWN:
            raise NotSimulated(worst_trip.explanation.text)
        blocked = [trip for trip in trips if trip.verdict is Reachability.BLOCKED and trip.request]
        outcomes = [outcome for trip in blocked for outcome in ([trip.lost_arp] if trip.lost_arp else trip.outcomes)]
        for port in self._ports_with_stand_ins(question):
            if may_depend_on_address(self._topology, port, outcomes):
                self._doubtful_ports.add(port)
                return []
        return [BlockedRoundTrip(self._topology, question, trip, trip.explanation) for trip in blocked if trip.explanation]

    def _ports_with_stand_ins(self, question: Question) -> list[str]:
        return [str(end.port) for end in (question.source, question.destination) if has_stand_in(self._topology, end.port)]

    def _violation(self, intent: Intent, loss: BlockedRoundTrip, assumptions: Assumptions, kind: Kind) -> Violation:
        """Build the violation for a blocked round trip, with its cause, its symptom, the affected VMs and a command that traces it."""
        problem = Problem.of(loss.explanation, self._victims(intent, loss.question.destination, loss.explanation.subject.id))
        text = f"{problem.text}, so {loss.symptom}"
        for port_id in self._ports_with_stand_ins(loss.question):
            text = without_stand_in(self._topology, port_id, text)
        # The audit reports only one end of a disabled link, so its problem with the peer port also explains this violation.
        port = self._topology.ports.get(problem.subject.id)
        example = "" if self._ports_with_stand_ins(loss.question) else trace_command(loss.question, assumptions.snat_port)
        suspects = [port.peer_id] if port else []
        drop = loss.round_trip.lost_arp.terminations[0] if loss.round_trip.lost_arp else loss.termination
        if drop.packet.ether_type == ARP:  # the audit compares a port's anti-spoofing rules with its DHCP entry
            suspects.append(drop.port)
        sender = intent.source.port_id if intent.source else ""
        return Violation(replace(problem, kind=kind, text=text, functions=_functions_of(intent), example=example, sender=sender), suspects)

    def _victims(self, intent: Intent, destination: Endpoint, culprit: str) -> list[str]:
        """Return the port UUIDs of the VMs that a lost connection counts against. A fault of the sender's own port spares the receiver."""
        return [culprit] if intent.source and culprit == intent.source.port_id else self._affected_vms(intent, destination)

    def _affected_vms(self, intent: Intent, destination: Endpoint | None = None) -> list[str]:
        """Return the port UUIDs of the VMs that a violation affects: the receiver, or else the sender, or else a load balancer's VMs.

        `destination` selects the receiver if the intent has several.
        """
        endpoint = destination or intent.only_destination
        if endpoint and endpoint.port:
            return [endpoint.port]
        return [intent.source.port_id] if intent.source else self._cloud.vms_behind(intent.device)

    @cached_property
    def _cloud(self) -> Cloud:
        return Cloud(self._topology)


def _outside_endpoint(address: str) -> Endpoint:
    """Return the endpoint for an external address, using the generic outside endpoint if the address is the default sample address."""
    return outside() if address == outside().address else outside(address)


def _functions_of(intent: Intent) -> frozenset[Function]:
    return frozenset(["outside" if intent.involves_outside else "connections"])


def _kind_of(intent: Intent, loss: BlockedRoundTrip) -> Kind:
    """Return the kind of problem for a loss: the intent's kind, or a warning (DEAD_END) if only fragments or part of the internet fail."""
    return Kind.DEAD_END if loss.question.service.fragment or loss.specific_egress_route else intent.kind


def _not_beyond_uplinks(topology: Topology) -> Iterator[str | None]:
    """Yield the prefixes that do not count as outside.

    These are the networks of router ports, those of blackhole and reject routes, and the addresses at which the cloud offers services.
    A /0 prefix is skipped, because it would exclude every address.
    """
    yield from (port.network for port in topology.router_ports if not str(port.network).endswith("/0"))
    yield from _service_addresses(topology)
    for route in topology.routes.known:
        if route.type in ("blackhole", "reject"):
            yield from (prefix for prefix in (route.source, route.destination) if not prefix.endswith("/0"))


def _service_addresses(topology: Topology) -> Iterator[str]:
    """Yield the VIPs, and the single addresses that routers without Neutron forward into the cloud."""
    yield from (str(vip.address) for vip in topology.vips.values() if is_ipv4(vip.address))
    subnets = [port.network for port in topology.router_ports if not port.is_uplink]
    for router in topology.routers.values():
        if is_from_neutron(topology, router.id):
            continue
        for rule in topology.rules_reached(router.filters):
            public = rule.condition.destination or ""
            is_inward = any(is_in_network(subnet, target.first_address) for target in rule.nat_targets for subnet in subnets)
            if rule.type == "dnat" and public.endswith("/32") and not rule.condition.inverted and is_inward:
                yield public
