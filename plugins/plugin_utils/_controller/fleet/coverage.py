# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How well the run covers the cloud: which hosts answered and when, and where the inventory, the agents and NSDB disagree."""

from __future__ import annotations

import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec import Struct

from ..host_access import AccessProblem, access_fix, access_problem
from ..network.ip import short_name
from ..record.commands import with_labels
from ..topology.model import Host as NsdbHost
from ..topology.model import group_by
from .builders import fleet_fact
from .entry import Built, HostEntry, about
from .hosts import Host
from .index import Fleet, NsdbBinding
from .topology.vms import all_vms


class FleetHost(Struct, kw_only=True):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    groups: Annotated[list[str] | None, "Inventory groups of the host."] = None
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "The collection state."] = None
    answer_reason: Annotated[str | None, "Why its output is incomplete."] = None
    problem: Annotated[AccessProblem | None, "The kind of that reason; null if at most single commands have failed."] = None
    fix: Annotated[str, "The advice for that problem, as a clause."] = ""
    missing: Annotated[list[str] | None, "Labels of the commands that did not finish."] = None


class ExpectedAgent(HostEntry, kw_only=True):
    group: Annotated[str, "The inventory group."]
    others: Annotated[int, "How many other hosts of the group have an agent."]
    stranded_taps: Annotated[int, "Without an agent, the taps on the host that NSDB has bound to virtual ports (count)."]
    found: Annotated[bool | None, "Whether the host shows any trace of a MidoNet agent; null when it did not respond."] = None


class RegisteredHost(Struct, kw_only=True):
    id: Annotated[str, "Its identity."]
    name: Annotated[str, "Its host name."]
    alive: Annotated[bool | None, "Whether its agent has a session with ZooKeeper."] = None
    in_inventory: Annotated[bool, "Whether a host of the inventory has its identity, name or address."]
    bindings: Annotated[int, "Virtual ports that are bound to it (count)."]
    vm_ports: Annotated[list[str], "Outside the inventory: UUIDs of its VMs' ports, except for VMs that are stopped or run elsewhere."]


class FormerIdentity(HostEntry, kw_only=True):
    host_id: Annotated[str, "The ID that the host has now."]
    former_id: Annotated[str, "The ID of the dead host in NSDB that has its name or address."]
    vm_ports: Annotated[list[str] | None, "UUIDs of the ports that are bound to the former ID, and whose interfaces are in use."] = None
    new_bindings: Annotated[int, "Virtual ports that are bound to the new ID (count)."]


@fleet_fact("hosts")
def build_hosts(fleet: Fleet) -> Built[Iterable[FleetHost]]:
    """Every host of the inventory."""
    entries = []
    for host in fleet.hosts:
        entry = FleetHost(
            host=host.name,
            groups=list(host.groups),
            answer=host.info["answer"],
            answer_reason=host.info["answer_reason"],
            problem=access_problem(host.info["answer"], host.info["answer_reason"] or ""),
            fix=access_fix(host.info["answer"], host.info["answer_reason"] or ""),
            missing=[with_labels(command_id) for command_id in host.info["missing"] or ()],
        )
        entries.append(entry)
    return entries, about()


@fleet_fact("expected_agents")
def build_expected_agents(fleet: Fleet) -> Built[Iterable[ExpectedAgent]]:
    """Hosts of the inventory groups compute and gateway, one entry for each group."""
    return list(_expected_agents(fleet)), about(evidence=["agent.packages", "agent.processes", "agent.files"])


@fleet_fact("registered_hosts")
def build_registered_hosts(fleet: Fleet) -> Built[Iterable[RegisteredHost] | None]:
    """Agent hosts in NSDB; null if no API host listed them."""
    nsdb_hosts = fleet.topology.hosts
    shared = fleet.shared("topology.rest")
    if not nsdb_hosts.was_read:
        return None, about("not_applicable", fleet.topology.origin.reason, shared=shared)
    bindings = group_by(fleet.bindings, lambda binding: binding.host_id)
    has_other_hosts = not all(binding.host for binding in fleet.bindings)
    unseen = {vm.port for vm in all_vms(fleet) if vm.attachment == "left_out"} if has_other_hosts else set()
    return [_registered_host(fleet, nsdb_host, bindings.get(nsdb_host.id, []), unseen) for nsdb_host in nsdb_hosts.values()], about(
        shared=shared
    )


@fleet_fact("former_identities")
def build_former_identities(fleet: Fleet) -> Built[Iterable[FormerIdentity]]:
    """The dead hosts in NSDB whose name or tunnel address a host with another ID has."""
    bindings = group_by(fleet.bindings, lambda binding: binding.host_id)
    entries = []
    for former in fleet.topology.hosts.values():
        if former.alive is not False or former.id in fleet.by_id:
            continue
        name = former.name or ""
        in_zones = [member.address or "" for member in fleet.topology.zone_members.known if member.host_id == former.id]
        successors = filter(None, map(fleet.named, [name, short_name(name), *in_zones]))
        host = fleet.by_name.get(next(successors, ""))
        if host and host.host_id:
            entries.append(_former_identity(host, former.id, bindings))
    return entries, about(evidence=["agent.host_id"], shared=fleet.shared("topology.rest"))


def _former_identity(host: Host, former_id: str, bindings: Mapping[str, list[NsdbBinding]]) -> FormerIdentity:
    bound_anew = {binding.interface for binding in bindings.get(str(host.host_id), ())}
    unbound = {name for name, link in host.all_links.items() if link["carrier"]} - bound_anew
    stranded = [binding.port for binding in bindings.get(former_id, ()) if binding.interface in unbound]
    return FormerIdentity(
        host=host.name,
        host_id=str(host.host_id),
        former_id=former_id,
        vm_ports=None if host.links is None else stranded,
        new_bindings=len(bound_anew),
        reason=host.why("links") if host.links is None else None,
    )


def _expected_agents(fleet: Fleet) -> Iterator[ExpectedAgent]:
    """For each compute and gateway host: whether it has MidoNet, and how many others in its group do."""
    agents_in_group = Counter(group for host in fleet.agents for group in host.groups)
    bound_interfaces = {binding.interface for binding in fleet.bindings}
    for host in fleet.hosts:
        responded = host.info["answer"] in ("complete", "partial")
        groups_without_agent = host.info["without_agent"] or ()
        for group in ("compute", "gateway"):
            has_agent = group in host.groups
            if has_agent or group in groups_without_agent:
                yield ExpectedAgent(
                    host=host.name,
                    group=group,
                    found=has_agent if responded else None,
                    stranded_taps=0 if has_agent else len(bound_interfaces.intersection(host.taps)),
                    others=agents_in_group[group] - int(has_agent),
                    reason=host.info["answer_reason"] or None,
                )


def _registered_host(fleet: Fleet, nsdb_host: NsdbHost, bindings: list[NsdbBinding], unseen_ports: set[str]) -> RegisteredHost:
    name = nsdb_host.name or ""
    aliases = (name, short_name(name), *nsdb_host.addresses)
    in_inventory = nsdb_host.id in fleet.by_id or any(alias in fleet.by_address for alias in aliases)
    ports = [binding.port for binding in bindings if binding.port in unseen_ports]
    return RegisteredHost(
        id=nsdb_host.id, name=name, alive=nsdb_host.alive, in_inventory=in_inventory, bindings=len(bindings), vm_ports=ports
    )


# --- when each host was asked: comparisons between hosts need data from about the same time


class EvidenceTime(HostEntry, kw_only=True):
    after_others_s: Annotated[
        float | None,
        "Seconds from the median collection time of all hosts to this host's, by the controller's clock; negative when it came before.",
    ] = None


@fleet_fact("evidence_times")
def build_evidence_times(fleet: Fleet) -> Built[Iterable[EvidenceTime]]:
    """When each host was asked."""
    moments = [host.collected_at for host in fleet.hosts if host.collected_at is not None]
    median = statistics.median_low(moments) if moments else None
    times = [_evidence_time(host, median) for host in fleet.hosts]
    return times, about(evidence=["underlay.clock"])


def _evidence_time(host: Host, median: float | None) -> EvidenceTime:
    if host.collected_at is None or median is None:
        reason = host.why("clock") if host.facts["clock"] is None else "the host's clock was not measured"
        return EvidenceTime(host=host.name, reason=reason)
    return EvidenceTime(host=host.name, after_others_s=round(host.collected_at - median, 3))
