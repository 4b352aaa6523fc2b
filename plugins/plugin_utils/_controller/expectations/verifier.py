# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify expectations by simulating all their connections. Start at verify()."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property
from itertools import islice
from typing import Any

from msgspec import Struct, field

from ..fleet.topology.expectations import ExpectationResult
from ..grouping import group_by
from ..network.endpoint import Endpoint, outside
from ..network.ip import MalformedAddress, is_ipv4
from ..network.packet import TCP, UDP
from ..network.service import REQUEST_REPLY_PORTS
from ..texts import sentence
from ..topology.endpoints.resolve import ResolvedEndpoint
from ..topology.explain import names
from ..topology.model import NotSimulated, Topology
from ..topology.progress import tracked
from ..topology.running_vms import RunningVm
from ..topology.symbolic import OUTSIDE, Connections, Disposition, Engine, NotComputed, header_space
from ..topology.symbolic.outages import as_if_running, as_if_up
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from ..topology.traceroute import Question
from ..topology.traceroute.given_addresses import has_given_address, with_given_addresses
from .connections import ANYBODY, ConnectionSets, Demand, Sender, name_of
from .ends import End, Ends
from .examples import Example, Examples
from .file import Expectation, terms
from .new_rules import RuleWriter
from .overlaps import wider_entries
from .pairs import BrokenPairs
from .repairs import RepairFinder, Repairs
from .undecided import Undecided, no_connection, not_simulated, sender_not_simulated

_MAX_EXAMPLES = 50  # of one expectation, in the search for a reason that no fault explains
_MAX_REPAIRS = 6  # sentences in the fix of one expectation


class _Case(Struct):
    """An expectation, with what has been found out about it so far.

    Attributes:
        senders: The senders that have connections to verify.
        breaches: The connections that break the expectation, for each sender that has any.
        gaps: The reasons why some of its connections were not verified.
        example: The connection that shows it to be broken, if it is.
        repaired_with: The name of an expectation that the same rule breaks, and whose repairs include its own.
    """

    expectation: Expectation
    sources: End = field(default_factory=End)
    destinations: End = field(default_factory=End)
    senders: set[Sender] = field(default_factory=set)
    breaches: list[Demand] = field(default_factory=list)
    gaps: list[Undecided] = field(default_factory=list)
    example: Example | None = None
    repairs: Repairs = field(default_factory=Repairs)
    repaired_with: str = ""

    @property
    def vm_ports(self) -> list[ResolvedEndpoint]:
        return [*self.sources.vm_ports, *self.destinations.vm_ports]


def verify(topology: Topology, expectations: Sequence[Expectation]) -> list[ExpectationResult]:
    """Return the result of each expectation, in their order. Never raises for a broken topology.

    They are judged on the configuration, as if all VMs, agents, links and BGP sessions were up.
    """
    if topology.is_partial_read or not topology.ports.is_intact:
        gap = Undecided(
            sentence(t"the virtual topology was not read in full: {topology.origin.reason}", t"the virtual topology was not read in full")
        )
        return [_undecided(expectation, gap) for expectation in expectations]
    ends = Ends(topology)
    cases = [_resolve(ends, expectation) for expectation in expectations]
    if (completed := _with_given_addresses(topology, cases)) is not topology:
        topology, ends = completed, Ends(completed)
        cases = [_resolve(ends, expectation) for expectation in expectations]
    try:
        with configured_cloud(topology, {port["port"] for case in cases for port in case.vm_ports}) as cloud:
            return _Verifier(cloud).results(cases)
    except NotComputed as error:
        return [_undecided(expectation, not_simulated(error)) for expectation in expectations]


@contextmanager
def configured_cloud(topology: Topology, vm_ports: Iterable[str]) -> Iterator[SymbolicCloud]:
    """Yield the cloud as if nothing were down, and the VMs on these ports were running. Raises NotComputed."""
    with as_if_running(topology, vm_ports), as_if_up(topology) as configured, header_space(configured) as space:
        yield SymbolicCloud(configured, space)


def _resolve(ends: Ends, expectation: Expectation) -> _Case:
    """Find the sources and destinations of an expectation. If that fails, the case has neither, and a gap."""
    try:
        sources = ends.resolve(terms(expectation.from_), terms(expectation.except_from))
        destinations = ends.resolve(terms(expectation.to), terms(expectation.except_to))
    except Undecided as gap:
        return _Case(expectation, gaps=[gap])
    return _Case(expectation, sources, destinations, gaps=list(filter(None, (sources.doubt, destinations.doubt))))


def _with_given_addresses(topology: Topology, cases: Iterable[_Case]) -> Topology:
    """Return a copy of the topology that knows the addresses which only the file tells (ADDRESS@VM), or the topology itself if none."""
    for port in (port for case in cases for port in case.vm_ports if port["role"]):  # it says why the VM has the address
        vm = Endpoint("vm", port["asked"], port["addresses"][0], port["port"], port["mac"])
        with suppress(NotSimulated):  # the VM's address then remains unknown
            if has_given_address(topology, vm):
                topology, _question = with_given_addresses(topology, Question(vm, outside()))
    return topology


def _undecided(expectation: Expectation, gap: Undecided) -> ExpectationResult:
    return _result_of(expectation, state="unknown", text=str(gap), fix=gap.fix)


def _result_of(expectation: Expectation, **fields: Any) -> ExpectationResult:
    return ExpectationResult(name=expectation.name, expect=expectation.expect, definition=expectation.definition, **fields)


class SenderOutcome:
    """What becomes of some connections of one sender. The sets are labelled with their receivers, and still depend on MidoNet's picks."""

    def __init__(self, engine: Engine, sender: Sender, connections: Connections, virtual_addresses: Connections) -> None:
        """Simulate the connections.

        Args:
            virtual_addresses: The connections to the addresses of routers and VIPs. No external host may answer in their place.
        """
        self._space = engine.space
        self._is_from_outside = not isinstance(sender, RunningVm)
        self._virtual_addresses = virtual_addresses
        self._among = self._space.receiver.forget(connections)
        self._reach = engine.reach(sender, self._among) if isinstance(sender, RunningVm) else engine.reach_from_outside(sender, self._among)
        self.unknown = self._reach.connections(Disposition.UNKNOWN, self._among)

    @cached_property
    def working(self) -> Connections:
        """The connections that are answered, or that arrive and have no reply."""
        return self._labelled(Disposition.ANSWERED, self._among) | self._labelled(Disposition.ARRIVED, self._among & self._space.one_way)

    @cached_property
    def getting_through(self) -> Connections:
        """The working connections, and the requests that do harm without a reply: those from outside, and datagrams such as syslog's."""
        space = self._space
        asks_server = space.protocol.equal_to(UDP) & space.server_port.within(frozenset(REQUEST_REPLY_PORTS))
        needs_reply = space.nothing if self._is_from_outside else space.protocol.equal_to(TCP) | space.pings | asks_server
        return self._labelled(Disposition.ANSWERED, self._among) | self._labelled(Disposition.ARRIVED, self._among - needs_reply)

    def failing(self, required: Connections) -> Connections:
        """Return the required connections that fail on some path.

        A port that is forwarded at a router's address takes the replies to the one SNAT port with its number, which does not count.
        """
        return ~self._space.snat_port.forget(~(required - self.working - self.unknown))

    def reason_for(self, unknown: Connections) -> str:
        """Return why some of these connections cannot be simulated."""
        return min(self._reach.by_location(Disposition.UNKNOWN, self._space.receiver.forget(unknown)))

    def _labelled(self, disposition: Disposition, among: Connections) -> Connections:
        """Return the connections with a disposition, each labelled both with its receiver and with ANYBODY."""
        receiver = self._space.receiver
        labelled = self._reach.labelled(disposition, among)
        by_impostor = receiver.equal_to(OUTSIDE) & self._virtual_addresses
        return labelled | (receiver.forget(labelled - by_impostor) & receiver.equal_to(ANYBODY))


def virtual_addresses_of(cloud: SymbolicCloud) -> Connections:
    """Return the connections to the addresses of routers and VIPs."""
    topology = cloud.topology
    addresses = (*(port.address for port in topology.router_ports), *(vip.address for vip in topology.vips.values()))
    return cloud.space.server.within(frozenset(address for address in addresses if address and is_ipv4(address)))


class _Verifier:
    """A single-use verifier, which simulates each sender once for all expectations."""

    def __init__(self, cloud: SymbolicCloud) -> None:
        self._cloud = cloud
        self._sets = ConnectionSets(cloud)
        self._examples = Examples(cloud)
        self._demands_by_sender: dict[Sender, list[tuple[_Case, Connections]]] = defaultdict(list)

    def results(self, cases: Sequence[_Case]) -> list[ExpectationResult]:
        """Verify the cases, and return their results."""
        for case in cases:
            self._add_demands(case)
        virtual_addresses = virtual_addresses_of(self._cloud)
        space = self._cloud.space
        by_sender = {sender: space.union(part for _case, part in demands) for sender, demands in self._demands_by_sender.items()}
        engine = self._cloud.engine.narrowed_to(space.union(map(space.servers_of, set(by_sender.values()))))
        for sender, demands in tracked(self._demands_by_sender.items(), "verifying the expectations"):
            outcome = SenderOutcome(engine, sender, by_sender[sender], virtual_addresses)
            for case, connections in demands:
                _judge(case, Demand(sender, connections), outcome)
        return self._conclude(cases)

    def _conclude(self, cases: Sequence[_Case]) -> list[ExpectationResult]:
        """Explain the broken cases, and return all results. The fix of one case depends on what the others need."""
        for case in cases:
            if case.breaches:
                self._explain(case)
        for alike in group_by((case for case in cases if case.example), lambda case: case.example and case.example.reason).values():
            wider = wider_entries(self._cloud.topology, {case.expectation.name: case.repairs for case in alike})
            for case in alike:
                case.repaired_with = wider.get(case.expectation.name, "")
        writer = RuleWriter(self._cloud.topology, (need for case in cases for need in case.repairs.needs))
        return [self._result(case, writer) for case in cases]

    def _add_demands(self, case: _Case) -> None:
        """File a case's connections under their senders."""
        try:
            for entry in self._sets.demands(case.expectation, case.sources, case.destinations):
                if isinstance(entry, Undecided):
                    case.gaps.append(entry)
                elif entry.connections:
                    case.senders.add(entry.sender)
                    self._demands_by_sender[entry.sender].append((case, entry.connections))
        except Undecided as gap:
            case.gaps.append(gap)
        except (NotSimulated, MalformedAddress) as error:
            case.gaps.append(not_simulated(error))
        if not case.senders:
            case.gaps.append(no_connection())

    def _explain(self, case: _Case) -> None:
        """Choose the example of a broken case, and find its repairs."""
        case.breaches.sort(key=_order)
        try:
            case.example = self._choose_example(case.expectation, case.breaches)
        except Undecided as gap:
            case.gaps.insert(0, gap)
            return
        finder = RepairFinder(self._cloud, self._examples, case.sources, case.destinations, self._sets.services_of(case.expectation))
        case.repairs = finder.find(case.example, case.breaches, case.expectation.must_reach)

    def _result(self, case: _Case, writer: RuleWriter) -> ExpectationResult:
        """Conclude a case. One broken connection decides it, whatever else could not be verified."""
        expectation, example = case.expectation, case.example
        scope = "IPv4 only" if case.sources.has_ipv6 or case.destinations.has_ipv6 else ""
        if example is None:
            if case.gaps:
                return _undecided(expectation, case.gaps[0])
            sources, destinations = _count(case.sources), _count(case.destinations)
            if expectation.expect == "reaches":
                text = f"in the simulation, every connection from {sources} to {destinations} works"
            else:
                text = f"in the simulation, no connection from {sources} to {destinations} gets through"
            return _result_of(expectation, state="holds", text=text, scope=scope)
        pairs = BrokenPairs(self._cloud, case.breaches)
        vm_names = pairs.vm_names()
        repairs = _advice_on(case, writer)
        return _result_of(
            expectation,
            state="broken",
            text=example.text,
            scope=scope,
            changed=example.changed,
            objects=example.drifted_ids,
            has_drifted=bool(example.drifted_ids),
            extent=pairs.text(),
            vm_names=vm_names,
            vm_count=len(vm_names),
            repairs=repairs,
            repaired_with=case.repaired_with,
            fix=" ".join([*repairs, example.closing]),
            decided_by=example.decider.id,
            decider=str(example.decider),
            decision=example.reason,
            places=[place.name for place in example.path.places],
            place_kinds=[place.kind for place in example.path.places],
            decided_at=example.path.decided_at,
            is_decided_at_edge=example.is_at_edge,
            is_fault=example.is_fault,
            key=example.related_ids,
        )

    def _choose_example(self, expectation: Expectation, breaches: Sequence[Demand]) -> Example:
        """Return the first example that would remain after all faults were repaired, or else the very first. Raises Undecided."""
        examples = islice(self._examples_of(expectation, breaches), _MAX_EXAMPLES)
        first = next(examples)
        if first.may_be_symptom:
            with suppress(Undecided):
                return next((example for example in examples if not example.may_be_symptom), first)
        return first

    def _examples_of(self, expectation: Expectation, breaches: Sequence[Demand]) -> Iterator[Example]:
        """Yield an example for each sender, receiver and service, taking turns among the senders. Raises Undecided."""
        space = self._cloud.space
        explain = self._examples.of_blocked if expectation.must_reach else self._examples.of_open
        pending = deque(breaches)
        while pending:
            breach = pending.popleft()
            example = explain(breach)
            yield example
            service = space.client_port.forget(space.of_service(example.witness.example.service))
            if remaining := breach.connections - (space.receiver.equal_to(example.witness.receiver) & service):
                pending.append(Demand(breach.sender, remaining))


def _advice_on(case: _Case, writer: RuleWriter) -> list[str]:
    """Return the sentences that say how to meet a broken expectation, and whether that may take more."""
    repairs = case.repairs
    new_rules = writer.advice_for(case.expectation.name, repairs.needs, case.sources, case.destinations)
    sentences = list(filter(None, dict.fromkeys([*repairs.others, *new_rules])))
    if sentences and (not repairs.is_complete or "" in repairs.others or len(sentences) > _MAX_REPAIRS):
        return [*sentences[:_MAX_REPAIRS], "Some of the failed connections may need more, which the next run shows."]
    return sentences


def _judge(case: _Case, demand: Demand, outcome: SenderOutcome) -> None:
    """Add to a case the connections of one sender that break it, or else the reason why some could not be simulated."""
    must_reach = case.expectation.must_reach
    broken = outcome.failing(demand.connections) if must_reach else demand.connections & outcome.getting_through
    if broken:
        case.breaches.append(Demand(demand.sender, broken))
    elif not case.gaps and (unknown := demand.connections & outcome.unknown):
        case.gaps.append(sender_not_simulated(name_of(demand.sender), outcome.reason_for(unknown)))


def _order(breach: Demand) -> tuple[bool, str]:
    return isinstance(breach.sender, RunningVm), name_of(breach.sender)


def _count(end: End) -> str:
    """Describe an end briefly, as in "3 VMs and internet"."""
    vms = sum(member[0]["kind"] == "vm" for member in end.members)
    others = [member[0]["asked"] for member in end.members if member[0]["kind"] != "vm"]
    return names.listing(filter(None, (sentence(t"{vms:VM}", t""), *others, *(term.written for term in end.external))))
