# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a partly read topology gives the same result as the whole would (docs/internals/topology-code.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from msgspec import Struct
from msgspec.structs import replace

from ..network.endpoint import extract_vm_name
from ..network.ip import is_ipv4_address
from ..network.service import Service
from ..topology import audit, intent
from ..topology.model import NameDirectory, Topology
from ..topology.traceroute import Answer, DropExplainer, Reachability, RoundTrip, ask
from .endpoints.pairs import choose_pair
from .endpoints.resolve import AmbiguousName, EndpointNotFound, ResolvedEndpoint, has_secondary_address, may_name_unread_port, resolve_vm
from .expected import Traffic, build_question
from .vm_prerequisites import simulate_prerequisites

_FAULT_KINDS = (audit.Kind.MISSING_CHAIN, audit.Kind.NOT_MADE, audit.Kind.TOO_OPEN, audit.Kind.BROKEN)


class UserQuery(Struct, frozen=True):
    """A query as the user typed it. `names` holds one VM to locate, or the two endpoints of a connection."""

    names: tuple[str, ...]
    service: Service
    vm_ids: tuple[str, ...] = ()  # the UUIDs of the VMs that have these names

    def with_vm_ids(self, directory: NameDirectory) -> UserQuery:
        """Return a copy with the VM names resolved to UUIDs, which NSDB can be searched for."""
        vm_names = filter(None, map(extract_vm_name, self.names))
        return replace(self, vm_ids=tuple(uuid for name in vm_names for uuid in directory.vms_named(name)))


def needs_whole(topology: Topology, user_queries: Iterable[UserQuery]) -> bool:
    """Return whether the whole topology still has to be read to answer these queries.

    It does if the partial read did not finish, if a packet leaves the part that was read, or if a fault shows up, because explaining a
    fault takes the whole topology.
    """
    if not topology.is_partial_read:
        return False
    if not topology.is_finished_partial_read:
        return True
    explainer = DropExplainer(topology)
    return not all(_is_part_sufficient(topology, user_query, explainer) for user_query in user_queries)


def _is_part_sufficient(part: Topology, user_query: UserQuery, explainer: DropExplainer) -> bool:
    """Return whether a partial topology is enough for one query: every simulation reaches a verdict, and no fault shows up.

    For one name, the VM's basic connectivity is simulated; for two, the connection between them.
    """
    if any(may_name_unread_port(part, name) or _may_be_secondary_address(part, name) for name in user_query.names):
        return False
    try:
        ports_by_vm = [resolve_vm(part, name) for name in user_query.names]
    except EndpointNotFound:
        return True  # the reader has searched the whole cloud for these names
    if len(ports_by_vm) == 1:
        endpoints = ports_by_vm[0]
        answers = _simulate_vm_prerequisites(part, endpoints, user_query.service, explainer)
        problems = intent.problems(part)
    else:
        pair = choose_pair(part, *ports_by_vm)
        endpoints = [pair.source, pair.destination]
        answers = [ask(part, build_question(part, pair.source, pair.destination, Traffic(user_query.service)), explainer=explainer)]
        problems = explainer.problems
    all_conclusive = all(_is_conclusive(round_trip) for answer in answers for round_trip in answer.round_trips)
    return all_conclusive and not any(_has_fault(endpoint, problems) for endpoint in endpoints)


def _simulate_vm_prerequisites(
    part: Topology, endpoints: Iterable[ResolvedEndpoint], service: Service, explainer: DropExplainer
) -> list[Answer]:
    """Simulate DHCP, metadata, egress and ingress for each endpoint that is a VM, and return all the results."""
    answers: list[Answer] = []
    for endpoint in endpoints:
        if endpoint["kind"] == "vm":
            answers += simulate_prerequisites(part, endpoint, service, explainer).answers
    return answers


def _may_be_secondary_address(part: Topology, name: str) -> bool:
    """Return whether a name may refer to a shared (VRRP) or elastic (non-Neutron floating) address.

    A partial read can miss these, because it does not search ARP tables, allowed address pairs or NAT rules.
    """
    try:
        endpoints = resolve_vm(part, name)
    except AmbiguousName:
        return False
    except EndpointNotFound:
        return is_ipv4_address(name.strip())
    # Without Neutron, an address that seems to be external may be one that an unread NAT rule translates to a VM.
    may_be_elastic = endpoints[0]["outside"] and is_ipv4_address(name.strip()) and not part.neutron.ports
    return may_be_elastic or any(has_secondary_address(part, endpoint) for endpoint in endpoints)


def _is_conclusive(round_trip: RoundTrip) -> bool:
    """Return whether a round trip succeeds or is blocked without a fault, so that it needs no further explanation."""
    is_fault = round_trip.explanation is not None and round_trip.explanation.is_fault
    return round_trip.verdict is not Reachability.UNKNOWN and not is_fault


def _has_fault(endpoint: ResolvedEndpoint, problems: Collection[audit.Problem]) -> bool:
    """Return whether an endpoint is affected by a fault, or has a problem with its own port.

    A fault counts even if the simulated packet avoids it, because a trace also simulates the traffic that it observes.
    """
    affecting = [problem for problem in problems if endpoint["port"] in problem.vms]
    return bool(endpoint["troubles"]) or any(
        problem.kind in _FAULT_KINDS or problem.subject.id == endpoint["port"] for problem in affecting
    )
