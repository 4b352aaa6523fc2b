# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Promised connections, compared with those that pass. Sets decide, and the simulator explains one example of each loss."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cache, cached_property, partial

from msgspec.structs import replace

from ...model import Function
from ...network.endpoint import Endpoint, outside
from ...network.ip import PRIVATE_NETWORKS, MalformedAddress
from ..audit import Kind, Problem
from ..audit.cloud import Cloud
from ..model import NotSimulated, Topology
from ..model.gaps import gaps
from ..progress import tracked
from ..relations import nearest_uplinks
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
from .violations import SimulatorMismatch, Violation, not_computed, not_simulated
from .what_if import Experiments

# With Neutron, these reasons are about hosts that MidoNet does not manage, as on a physical network. No reading settles them.
_UNMANAGED = (UNKNOWN_ARP_ANSWER, UNKNOWN_MAC_OWNER)
_TEST_BY_HAND = "Test these connections with real packets."
_WITNESSES = 2  # senders that must fail at a destination before it is taken to be broken for all


class Paths:
    """Verifies the promises of one topology, once."""

    def __init__(self, engine: Engine, policy: SecurityGroupPolicy, vms: RunningVms, explainer: DropExplainer) -> None:
        space = self._space = engine.space
        self._topology = engine.topology
        self._engine = engine
        self._policy = policy
        self._vms = vms
        self._explainer = explainer
        self._neutron = NeutronIntents(self._topology.neutron, policy, vms)
        self._implied = ImpliedIntents(self._topology, policy, vms, self._neutron)
        self._filters = DeliberateFilters(self._topology, policy, vms)
        self._experiments = Experiments(self._topology)
        elsewhere = list(_not_beyond_uplinks(self._topology))
        self._to_outside = engine.outside(space.server) - within_any(space, space.server, elsewhere)
        self._from_outside = engine.outside(space.client) - within_any(space, space.client, elsewhere)
        self._of_rule: dict[tuple[str, Kind], Violation] = {}
        self._witnesses: Counter[tuple[Endpoint, str]] = Counter()  # by destination and culprit
        self._explained: dict[int, Connections] = defaultdict(lambda: space.nothing)  # broken for all, by id(Intent.destinations)

    def verify(self) -> list[Violation]:
        """Return the violations of all intents: each running VM's, then the outside's. Never raises for a broken topology."""
        found: list[Violation] = []
        for vm in tracked(self._vms.running, "checking the connections of VMs"):
            found += self._verify_vm(vm)
        return [*found, *self._verify_outside()]

    def _verify_vm(self, vm: RunningVm) -> Iterator[Violation]:
        vms = [vm.port_id]
        intents, errors = self._gather([self._neutron.of_vm(vm), self._implied.of_vm(vm)], vms)
        yield from errors
        reach = self._engine.reach(vm, self._space.union(intent.connections for intent in intents))
        for intent in intents:
            yield from self._guarded(self._verify(intent, reach), vms)

    def _verify_outside(self) -> Iterator[Violation]:
        space = self._space
        intents, errors = self._gather([self._neutron.of_outside(), self._implied.of_outside()], [])
        yield from errors
        public = space.server.within(frozenset(address for intent in intents for address in intent.destinations))
        reach_from = cache(partial(self._engine.reach_from_outside, among=public - within_any(space, space.client, PRIVATE_NETWORKS)))
        for intent in intents:
            yield from self._guarded(self._verify_from_outside(intent, reach_from), [])

    def _verify_from_outside(self, intent: Intent, reach_from: Callable[[str], SenderReachability]) -> Iterator[Violation]:
        """Verify a promise from the nearest edge router. An external network without a link to one is physical, and is skipped."""
        self._space.collect_garbage()
        is_unlinked = intent.device in self._topology.bridges and intent.device not in self._implied.to_edge
        if self._topology.uplinks and not is_unlinked:
            reach = reach_from(nearest_uplinks(self._topology, intent.device)[0].device_id)
            yield from self._guarded(self._verify(intent, reach), self._vms_of(intent))

    def _gather(self, sources: Iterable[Iterator[Intent]], vms: list[str]) -> tuple[list[Intent], list[Violation]]:
        """Return each source's intents up to its first error, and a note about each error."""
        intents: list[Intent] = []
        errors: list[Violation] = []
        for source in sources:
            try:
                intents += map(self._narrowed, source)
            except (NotSimulated, MalformedAddress) as error:
                errors.append(not_simulated(error, vms))
        return intents, errors

    def _guarded(self, violations: Iterable[Violation], vms: list[str]) -> Iterator[Violation]:
        try:
            yield from violations
        except (NotSimulated, MalformedAddress) as error:
            yield not_simulated(error, vms)
        except SimulatorMismatch as error:
            yield error.violation

    # The sets

    def _narrowed(self, intent: Intent) -> Intent:
        """A promise about the outside holds only for what lies beyond the uplinks."""
        if not intent.is_with_outside:
            return intent
        return replace(intent, connections=intent.connections & (self._to_outside if intent.source else self._from_outside))

    def _verify(self, intent: Intent, reach: SenderReachability) -> Iterator[Violation]:
        missing = self._missing(intent, reach)
        if not missing:
            return
        intent = replace(intent, connections=intent.connections & self._space.valid)
        unknown = reach.connections(Disposition.UNKNOWN, missing)
        filtered = reach.connections(Disposition.FILTERED, missing)
        if unknown:
            yield from self._report_unknown(intent, reach, unknown)
        if filtered:
            yield from self._explain_filtered(intent, reach, filtered)
        # Count only what fails whichever port SNAT picks. Port forwarding steals the replies to a single port, which nobody notices.
        by_every_snat_port = ~self._space.snat_port.forget(~missing)
        filtered_with_state = self._space.return_path.given(filtered, 0)
        yield from self._explain_lost(intent, by_every_snat_port - unknown - filtered - filtered_with_state)

    def _missing(self, intent: Intent, reach: SenderReachability) -> Connections:
        """Return the connections that fail, with the chances by which they do. If one VM is the destination, no other may answer."""
        receiver = intent.only_destination.port if intent.only_destination else None
        two_way, one_way = self._space.valid & self._space.two_way, self._space.valid - self._space.two_way
        unanswered = reach.lacking(Disposition.ANSWERED, intent.connections & two_way, receiver)
        return unanswered | reach.lacking(Disposition.ARRIVED, intent.connections & one_way, receiver)

    def _report_unknown(self, intent: Intent, reach: SenderReachability, unknown: Connections) -> Iterator[Violation]:
        """A note for unknown connections. The run is also incomplete if they leave nothing of an essential promise to check."""
        reasons = reach.by_location(Disposition.UNKNOWN, unknown)
        yield not_simulated(min(reasons), self._vms_of(intent))
        unmodelled = [reason for reason in reasons if reason not in _UNMANAGED or not self._topology.neutron.ports]
        essential = intent.connections & self._space.two_way
        known = essential - unknown
        is_wholly_unchecked = essential and not known - reach.connections(Disposition.FILTERED, known)
        if is_wholly_unchecked and unmodelled and intent.kind is Kind.BROKEN and self._was_read_completely:
            yield not_computed(f"some intended connections could not be checked at all, because {unmodelled[0]}", _TEST_BY_HAND)

    @cached_property
    def _was_read_completely(self) -> bool:
        """Whether the topology has no gaps or broken objects. The checks topology.coverage and topology.nodes report those."""
        return not gaps(self._topology) and not self._topology.all_broken()

    # The examples

    def _explain_filtered(self, intent: Intent, reach: SenderReachability, filtered: Connections) -> Iterator[Violation]:
        """A violation for each rule that drops promised connections. One example serves for all the VMs behind a rule."""
        for rule, kind, dropped in self._filters.grade(intent, reach, filtered):
            question, assumptions = self._example(intent, dropped)
            if (rule.id, kind) not in self._of_rule:
                losses = sorted(
                    self._losses(question, assumptions), key=lambda loss: loss.termination.rule is not rule
                )  # this rule's drops first
                if not losses or losses[0].is_exempt(intent, self._policy):
                    continue
                self._of_rule[rule.id, kind] = self._violation(intent, losses[0], assumptions, kind)
            violation = self._of_rule[rule.id, kind]
            yield Violation(replace(violation.problem, vms=self._vms_of(intent, question.destination)), violation.suspects)

    def _explain_lost(self, intent: Intent, lost: Connections) -> Iterator[Violation]:
        """Simulate an example for each lost destination. Stop when a culprit repeats, because it is then on the sender's side."""
        is_shared = len(intent.destinations) > 1
        if is_shared:
            lost -= self._explained[id(intent.destinations)]
        culprits: set[str] = set()
        while lost:
            question, assumptions = self._example(intent, lost)
            losses = self._losses(question, assumptions)
            if not losses:
                return
            breaches = [loss for loss in losses if not loss.is_exempt(intent, self._policy)]
            loss = (breaches or losses)[0]
            if breaches:
                loss.explanation = self._experiments.culprit_of(loss, assumptions)
            violation = self._violation(intent, loss, assumptions, _kind_of(intent, loss))
            if breaches:
                yield violation
            culprit = violation.problem.subject.id
            if culprit in culprits:
                return
            culprits.add(culprit)
            same_way = self._same_way(intent, loss)
            lost -= same_way
            self._witnesses[question.destination, culprit] += 1
            if is_shared and self._witnesses[question.destination, culprit] >= _WITNESSES:
                self._explained[id(intent.destinations)] |= same_way

    def _same_way(self, intent: Intent, loss: BlockedRoundTrip) -> Connections:
        """The connections that one lost example explains: all to its destination. With the outside, those of its detour, or else all."""
        if not intent.is_with_outside:
            endpoint = loss.question.destination
            return self._space.server.equal_to(endpoint.target_address or endpoint.address)
        far_end = self._space.server if intent.source else self._space.client
        return far_end.within(Prefix(loss.detour.destination)) if loss.detour else self._space.everything

    def _example(self, intent: Intent, connections: Connections) -> tuple[Question, Assumptions]:
        example = self._space.example(connections)
        source = intent.source.endpoint() if intent.source else _outside(example.client)
        destination = intent.destinations.get(example.server) or _outside(example.server)
        assumptions = Assumptions(agent_metadata=False, snat_port=example.snat_port, routed_upstream=True)
        return Question(source, destination, example.service), assumptions

    def _losses(self, question: Question, assumptions: Assumptions) -> list[BlockedRoundTrip]:
        """The blocked round trips; none if nothing is sent, for lack of a gateway or uplink. Raises NotSimulated or Disagreement."""
        possible = round_trips(self._topology, question, self._explainer, assumptions)
        shown = worst(possible)
        if shown.explanation is None:
            raise SimulatorMismatch(question)
        if shown.verdict is Reachability.UNKNOWN:
            raise NotSimulated(shown.explanation.text)
        blocked = (one for one in possible if one.verdict is Reachability.BLOCKED and one.request)
        return [BlockedRoundTrip(self._topology, question, one, one.explanation) for one in blocked if one.explanation]

    def _violation(self, intent: Intent, loss: BlockedRoundTrip, assumptions: Assumptions, kind: Kind) -> Violation:
        problem = Problem.of(loss.explanation, self._vms_of(intent, loss.question.destination))
        text = f"{problem.text}, so {loss.effect}"
        function: Function = "outside" if intent.is_with_outside else "connections"
        # The audit names one end of a disabled link.
        port = self._topology.ports.get(problem.subject.id)
        example = trace_command(loss.question, assumptions.snat_port)
        return Violation(replace(problem, kind=kind, text=text, function=function, example=example), [port.peer_id] if port else [])

    def _vms_of(self, intent: Intent, destination: Endpoint | None = None) -> list[str]:
        """The ports of the affected VMs: the receiver, or else the sender, or else the VMs behind a load balancer."""
        endpoint = destination or intent.only_destination
        if endpoint and endpoint.port:
            return [endpoint.port]
        return [intent.source.port_id] if intent.source else self._cloud.affected_by(intent.device)

    @cached_property
    def _cloud(self) -> Cloud:
        return Cloud(self._topology)


def _outside(address: str) -> Endpoint:
    return outside() if address == outside().address else outside(address)


def _kind_of(intent: Intent, loss: BlockedRoundTrip) -> Kind:
    """Lost fragments, and a lost part of the internet, are only a warning."""
    return Kind.DEAD_END if loss.question.service.fragment or loss.detour else intent.kind


def _not_beyond_uplinks(topology: Topology) -> Iterator[str | None]:
    """The prefixes that do not count as outside: the networks of router ports, and those of blackhole and reject routes."""
    yield from (port.network for port in topology.router_ports if not str(port.network).endswith("/0"))
    for route in topology.routes.known:
        if route.type in ("blackhole", "reject"):
            yield from (prefix for prefix in (route.source, route.destination) if not prefix.endswith("/0"))
