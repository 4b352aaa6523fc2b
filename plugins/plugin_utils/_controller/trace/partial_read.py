# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the part of the topology that was read for a question answers it as the whole would (docs/internals/topology-code.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from msgspec import Struct
from msgspec.structs import replace

from ..network.endpoint import free_name
from ..network.ip import is_ipv4_address
from ..network.service import Service
from ..topology import audit, intent
from ..topology.model import NameDirectory, Topology
from ..topology.traceroute import Answer, DropExplainer, Reachability, RoundTrip, ask
from .endpoints.pairs import choose_pair
from .endpoints.resolve import AmbiguousName, EndpointNotFound, ResolvedEndpoint, has_further_address, may_lie_beyond, resolve_vm
from .expected import Traffic, build_question
from .vm_prerequisites import simulate_prerequisites

_FAULTS = (audit.Kind.MISSING_CHAIN, audit.Kind.NOT_MADE, audit.Kind.TOO_OPEN, audit.Kind.BROKEN)


class UserQuery(Struct, frozen=True):
    """A question in the user's words. names: one VM to locate, or the two ends of a connection."""

    names: tuple[str, ...]
    service: Service
    vm_ids: tuple[str, ...] = ()  # UUIDs of those that the names mean

    def with_vm_ids(self, directory: NameDirectory) -> UserQuery:
        """The same question in a form that NSDB can be searched for."""
        free_names = filter(None, map(free_name, self.names))
        return replace(self, vm_ids=tuple(uuid for name in free_names for uuid in directory.vms_named(name)))


def needs_whole(topology: Topology, user_queries: Iterable[UserQuery]) -> bool:
    """Whether the whole topology must be read: a packet leaves the part that was read, or hits a fault, which needs all to explain it."""
    if not topology.is_part:
        return False
    if not topology.is_finished_part:
        return True
    explainer = DropExplainer(topology)
    return not all(_is_answered(topology, user_query, explainer) for user_query in user_queries)


def _is_answered(part: Topology, user_query: UserQuery, explainer: DropExplainer) -> bool:
    """Whether the partial topology is enough for this inquiry: every simulation reaches a verdict, and no fault shows."""
    if any(may_lie_beyond(part, name) or _may_be_further_address(part, name) for name in user_query.names):
        return False
    try:
        ports_by_vm = [resolve_vm(part, name) for name in user_query.names]
    except EndpointNotFound:
        return True  # the reader has searched the whole cloud for these names
    if len(ports_by_vm) == 1:
        ends = ports_by_vm[0]
        answers = _answers_to_needs(part, ends, user_query.service, explainer)
        problems = intent.problems(part)
    else:
        pair = choose_pair(part, *ports_by_vm)
        ends = [pair.source, pair.destination]
        answers = [ask(part, build_question(part, pair.source, pair.destination, Traffic(user_query.service)), explainer=explainer)]
        problems = explainer.problems
    is_settled = all(_is_settled(round_trip) for answer in answers for round_trip in answer.round_trips)
    return is_settled and not any(_has_fault(end, problems) for end in ends)


def _answers_to_needs(part: Topology, ends: Iterable[ResolvedEndpoint], service: Service, explainer: DropExplainer) -> list[Answer]:
    return [answer for end in ends if end["kind"] == "vm" for answer in simulate_prerequisites(part, end, service, explainer).answers]


def _may_be_further_address(part: Topology, name: str) -> bool:
    """Whether a name may be a shared or elastic address. The reader searches neither ARP tables, address pairs nor NAT rules."""
    try:
        ends = resolve_vm(part, name)
    except AmbiguousName:
        return False
    except EndpointNotFound:
        return is_ipv4_address(name.strip())
    may_be_elastic = ends[0]["outside"] and is_ipv4_address(name.strip()) and not part.neutron.ports
    return may_be_elastic or any(has_further_address(part, end) for end in ends)


def _is_settled(round_trip: RoundTrip) -> bool:
    is_fault = round_trip.explanation is not None and round_trip.explanation.is_fault
    return round_trip.verdict is not Reachability.UNKNOWN and not is_fault


def _has_fault(end: ResolvedEndpoint, problems: Collection[audit.Problem]) -> bool:
    """Whether any fault hurts this end. One that the simulated packet misses counts, because a trace also simulates real traffic."""
    affecting = [problem for problem in problems if end["port"] in problem.vms]
    return bool(end["troubles"]) or any(problem.kind in _FAULTS or problem.subject.id == end["port"] for problem in affecting)
