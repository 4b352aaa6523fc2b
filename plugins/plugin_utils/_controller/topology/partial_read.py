# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a partly read topology gives the same result as the whole would (docs/internals/architecture.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from copy import copy

from msgspec import Struct
from msgspec.structs import replace

from ..network.endpoint import extract_vm_name
from ..network.ip import is_ipv4_address
from ..network.service import Service
from . import intent
from .audit import Kind
from .endpoints.expected import Traffic, build_question
from .endpoints.pairs import choose_pair
from .endpoints.resolve import (
    AmbiguousName,
    EndpointNotFound,
    ResolvedEndpoint,
    all_port_endpoints,
    has_secondary_address,
    may_name_unread_port,
    resolve_vm,
)
from .endpoints.vm_prerequisites import simulate_prerequisites
from .explain import security_groups
from .model import NameDirectory, Topology
from .traceroute import Answer, DropExplainer, Reachability, RoundTrip, ask

_KEYWORDS = ("external", "dhcp", "metadata")


class UserQuery(Struct, frozen=True):
    """A query as the user typed it. `names` holds one VM to locate, or the two endpoints of a connection."""

    names: tuple[str, ...]
    service: Service
    vm_ids: tuple[str, ...] = ()  # the UUIDs of the VMs that have these names
    vm_names: tuple[str, ...] = ()  # those of the names that VMs have

    @property
    def names_in_neutron(self) -> list[str]:
        """The names and UUIDs by which Neutron can find the endpoints in the cloud. ADDRESS@PLACE is found by its place."""
        places = (name.strip().rpartition("@")[2] for name in self.names if name not in self.vm_names)
        return [*self.vm_ids, *(place for place in places if place.lower() not in _KEYWORDS)]

    def with_vm_ids(self, directory: NameDirectory) -> UserQuery:
        """Return a copy with the VM names resolved to UUIDs, which NSDB can be searched for."""
        ids_by_name = {name: directory.vms_named(vm_name) for name in self.names if (vm_name := extract_vm_name(name))}
        vm_ids = tuple(uuid for uuids in ids_by_name.values() for uuid in uuids)
        return replace(self, vm_ids=vm_ids, vm_names=tuple(name for name, uuids in ids_by_name.items() if uuids))


def needs_whole(topology: Topology, user_queries: Iterable[UserQuery]) -> bool:
    """Return whether the whole topology still has to be read to answer these queries.

    It does if the partial read did not finish, if a packet leaves the part that was read, or if a fault shows up that the part
    alone cannot explain.
    """
    if not topology.is_partial_read:
        return False
    if not topology.is_finished_partial_read:
        return True
    explainer = DropExplainer(topology)
    return not all(_is_part_sufficient(topology, user_query, explainer) for user_query in user_queries)


def needs_whole_for_ports(part: Topology, ports: Collection[str]) -> bool:
    """Return whether the whole topology may give another result for the VMs on these ports than a part with their paths does."""
    endpoints = (endpoint for endpoint in all_port_endpoints(part) if endpoint["port"] in ports)
    return not all(_has_all_copies(part, endpoint) for endpoint in endpoints) or _may_differ_in_whole(part, ports, DropExplainer(part))


def _is_part_sufficient(part: Topology, user_query: UserQuery, explainer: DropExplainer) -> bool:
    """Return whether a partial topology is enough for one query: every simulation reaches the verdict of the whole.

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
        ports = [endpoint["port"] for endpoint in endpoints if endpoint["port"]]
        if ports and _may_differ_in_whole(part, ports, explainer):
            return False
    else:
        pair = choose_pair(part, *ports_by_vm)
        endpoints = [pair.source, pair.destination]
        answers = [ask(part, build_question(part, pair.source, pair.destination, Traffic(user_query.service)), explainer=explainer)]
    all_conclusive = all(_is_conclusive(round_trip, explainer) for answer in answers for round_trip in answer.round_trips)
    return all_conclusive and all(_has_all_copies(part, endpoint) for endpoint in endpoints)


def _is_conclusive(round_trip: RoundTrip, explainer: DropExplainer) -> bool:
    """Return whether a round trip succeeds, is blocked without a fault, or meets a fault that the audit has found."""
    explanation = round_trip.explanation
    if round_trip.verdict is Reachability.UNKNOWN:
        return False
    if explanation is None or not explanation.is_fault:
        return True
    return any(problem.subject.id == explanation.subject.id for problem in explainer.problems)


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


def _has_all_copies(part: Topology, endpoint: ResolvedEndpoint) -> bool:
    """Return whether an endpoint's port is in MidoNet, and in its copy of Neutron if that has any. Only the whole shows why one is not."""
    port = endpoint["port"]
    if endpoint["kind"] != "vm" or port is None:
        return True
    return port in part.ports and (port in part.neutron.ports or not part.neutron.ports)


def _may_differ_in_whole(part: Topology, ports: Collection[str], explainer: DropExplainer) -> bool:
    """Return whether the whole topology may show other problems for these ports than the part does.

    The audit compares an object with its own copy, so a part gives the same result. But to explain any other violation of an intent can
    take objects that no packet of these ports meets, and what was not simulated may hide one. Some problems are the absence of an object,
    which a part cannot prove. So it is also verified as if nothing else existed, and must give the same problems.
    """
    if not all(_has_chains_of_groups(part, port) for port in ports):
        return True
    suspected = _problems_of(_as_if_complete(part), ports)
    audited = {(problem.subject.id, problem.text) for problem in explainer.problems}
    if any((subject, text) not in audited for subject, text in suspected):
        return True
    return bool(suspected) and suspected != _problems_of(part, ports)


def _has_chains_of_groups(part: Topology, port: str) -> bool:
    """Return whether the chains of a port's security groups were read. They are not if its filters have lost their jumps to them."""
    groups = security_groups.groups_of(part, port)
    return all(part.chain_for(role, group) for group in groups for role in ("OS_SG_INGRESS", "OS_SG_EGRESS"))


def _as_if_complete(part: Topology) -> Topology:
    """Return a copy of a part in which Neutron has no ports or floating IPs besides those that were read."""
    ports, floating_ips = copy(part.neutron.ports), copy(part.neutron.floating_ips)
    ports.is_whole = floating_ips.is_whole = True
    return replace(part, neutron=replace(part.neutron, ports=ports, floating_ips=floating_ips)) if ports else part


def _problems_of(topology: Topology, ports: Collection[str]) -> dict[tuple[str, str], Kind]:
    """Return the kind of each problem that affects these ports, by the UUID of its subject and its text."""
    return {(problem.subject.id, problem.text): problem.kind for problem in intent.problems(topology, ports) if problem.vms}
