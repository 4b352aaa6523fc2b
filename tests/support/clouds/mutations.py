# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delete or alter each route, rule and table entry of a healthy cloud in turn, and simulate which connections break."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, cached_property
from ipaddress import IPv4Address
from itertools import product, starmap
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, Reachability, RoundTrip

from tests.support.clouds import recorded_cloud

VARIANTS = {"neutron": "healthy", "eucalyptus": "eucalyptus"}
_LISTS = ("routes", "rules", "arp_table", "mac_table", "hosts", "ip_addrs")
_SERVICES = (PING, Service(TCP, 22), Service(TCP, 80), Service(TCP, 443), Service(TCP, 5432), Service(UDP, 53), Service(UDP, 16384))
_PUBLIC = ("203.0.113.21", "203.0.113.22", "203.0.113.23", "203.0.113.31")
_CAUSES = (Kind.MISSING_CHAIN, Kind.NOT_MADE, Kind.TOO_OPEN, Kind.BROKEN)
_WARNINGS = (Kind.DEAD_END, Kind.DISABLED, Kind.DRIFT)
_STRANGE_MAC = "02:00:00:12:34:56"


class Mutation(NamedTuple):
    """A change to the entry at `index` of the API listing `path`.

    `fields` has the entry's new values, and is empty if the entry is deleted.
    """

    path: str
    index: int
    fields: dict[str, Any]


class Result(NamedTuple):
    """The diagnosis of a mutation that breaks a connection.

    Attributes:
        is_tenants: Whether a tenant controls the entry, so that its intended value cannot be known.
        reported: The causes, or the warnings if there is no cause.
    """

    description: str
    is_tenants: bool
    reported: list[Problem]
    names_the_object: bool


class MutatedCloud:
    def __init__(self, name: str) -> None:
        self._bodies = recorded_cloud.listings(VARIANTS[name])
        self._healthy = recorded_cloud.parse(self._bodies)

    def mutations(self) -> Iterator[Mutation]:
        for path, entries in self._bodies.items():
            is_mutated = path.count("/") > 2 and path.endswith(_LISTS)
            for index, entry in enumerate(entries if is_mutated else ()):
                yield from (Mutation(path, index, fields) for fields in ({}, *self._alterations(entry)))

    def _alterations(self, entry: dict[str, Any]) -> Iterator[dict[str, Any]]:
        for field in ("nextHopGateway", "ipAddr"):
            if entry.get(field):
                yield {field: _shifted(entry[field], 70)}
        for field, length in (("dstNetworkAddr", "dstNetworkLength"), ("nwSrcAddress", "nwSrcLength"), ("nwDstAddress", "nwDstLength")):
            if entry.get(length):
                yield {field: _shifted(entry[field], 1 << 17)}
        for field in ("nextHopPort", "portId"):
            if entry.get(field):
                yield {field: self._other_port(entry[field])}
        if entry.get("nextHopGateway"):
            yield {"nextHopGateway": None}
        if entry.get("mac"):
            yield {"mac": _STRANGE_MAC}
        if entry.get("type") in ("accept", "return"):
            yield {"type": "drop"}
        for target in entry.get("natTargets") or ():
            address = _shifted(target["addressFrom"], 70)
            yield {"natTargets": [target | {"addressFrom": address, "addressTo": address}]}

    def _other_port(self, port_id: str) -> str:
        ports = [port.id for port in self._healthy.ports[port_id].device.ports.all()]
        return ports[ports.index(port_id) - 1]

    def result_of(self, mutation: Mutation) -> Result | None:
        """Apply and diagnose a mutation, or return None if it breaks no connection."""
        entries = list(self._bodies[mutation.path])
        entry = entries.pop(mutation.index)
        if mutation.fields:
            entries.insert(mutation.index, entry | mutation.fields)
        topology = recorded_cloud.parse(self._bodies | {mutation.path: entries})
        owner = mutation.path.split("/")[2]
        concerned = (question for question, met in self._working.items() if owner in met or owner in self._healthy.address_groups)
        lost = next((question for question in concerned if _is_lost(topology, question)), None)
        if lost is None:
            return None
        problems = [problem for problem in intent.problems(topology) if problem.vms]
        causes = [problem for problem in problems if problem.kind in _CAUSES]
        reported = causes or [problem for problem in problems if problem.kind in _WARNINGS]
        names_it = len(reported) == 1 and any(
            word in _searchable_text(reported[0]) for word in self._names_of(owner, entry | mutation.fields, entry)
        )
        change = f"{self._label(owner)} {mutation.path.rpartition('/')[2]}[{mutation.index}] {mutation.fields or 'deleted'}"
        loss = f"{lost.source.label} > {lost.destination.target_address or lost.destination.label} {lost.service}"
        return Result(f"{change} loses {loss}", self._is_tenants(owner, entry), reported, names_it)

    def _is_tenants(self, owner: str, entry: dict[str, Any]) -> bool:
        """Return whether a tenant controls this entry.

        With Neutron, that applies to firewall rules. With Eucalyptus, it applies to an instance's filters, their groups, and a subnet's
        default route.
        """
        if self._healthy.neutron.ports:
            return self._label(owner).startswith("OS_FW_")
        return self._label(owner).startswith(("sg_", "ic_")) or owner in self._healthy.address_groups or bool(entry.get("srcNetworkLength"))

    def _label(self, owner: str) -> str:
        named = self._healthy.chains.get(owner) or self._healthy.device(owner)
        return named.name or owner

    def _names_of(self, owner: str, *versions: dict[str, Any]) -> list[str]:
        """Return the strings by which a report may identify an entry.

        These are its UUID, its address and its address group. A rule may also be identified by its chain or the chain's owner.
        """
        fields = ("id", "ip", "ipAddr", "macAddr", "addr", "dstNetworkAddr")
        words = [entry.get(field) for entry in versions for field in fields]
        if owner in self._healthy.chains:
            words += [owner, self._healthy.chain_owner(owner)[1]]
        if owner in self._healthy.address_groups:
            words.append(owner)
        return list(filter(None, words))

    @cached_property
    def _working(self) -> dict[Question, set[str]]:
        """The working connections of the healthy cloud, each with the devices and chains that it passes through."""
        vms = RunningVms(self._healthy).running
        sources = [outside(), *(vm.endpoint() for vm in vms)]
        destinations = [*sources, *(vm.endpoint(public) for vm in vms for public in _PUBLIC)]
        destinations += [endpoint.address(str(vip.address)) for vip in self._healthy.vips.values()]
        working = {}
        for question in starmap(Question, product(sources, destinations, _SERVICES)):
            possible = _round_trips(self._healthy, question)
            if question.source != question.destination and traceroute.verdict_of(possible) is Reachability.REACHES:
                outcomes = [outcome for round_trip in possible for outcome in round_trip.outcomes]
                working[question] = {met for one in outcomes for met in (*one.chains, *(step.device for step in one.steps))}
        return working


@cache
def cloud(name: str) -> MutatedCloud:
    return MutatedCloud(name)


def _shifted(address: str, by: int) -> str:
    return str(IPv4Address(address) + by)


def _round_trips(topology: Topology, question: Question) -> Sequence[RoundTrip]:
    return traceroute.round_trips(topology, question, traceroute.NullExplainer(topology))


def _is_lost(topology: Topology, question: Question) -> bool:
    return any(round_trip.verdict is Reachability.BLOCKED for round_trip in _round_trips(topology, question))


def _searchable_text(problem: Problem) -> str:
    """Return a problem's text without the example connection, whose addresses do not prove that the object was identified."""
    return " ".join([problem.subject.id, problem.text.partition(", so ")[0], problem.fix, *filter(None, problem.nodes)])
