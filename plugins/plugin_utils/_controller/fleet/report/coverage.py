# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How well the run covers the cloud: which hosts responded and when, and where the inventory, the agents and NSDB disagree."""

from __future__ import annotations

import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec import Struct

from ...grouping import group_by
from ...host_access import AccessProblem, access_fix, access_problem
from ...network.ip import short_name
from ...record.commands import with_labels
from ...topology.model import Host as NsdbHost
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from ..topology.vms import all_vms


class FleetHost(Struct, kw_only=True):
    """An inventory host and its collection status."""

    host: Annotated[str, "Inventory name of the host the entry is about."]
    groups: Annotated[list[str] | None, "Inventory groups of the host."] = None
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "The collection state."] = None
    answer_reason: Annotated[str | None, "Why its output is incomplete."] = None
    problem: Annotated[AccessProblem | None, "The kind of that reason; null if at most single commands have failed."] = None
    fix: Annotated[str, "The advice for that problem, as a clause."] = ""
    missing: Annotated[list[str] | None, "Labels of the commands that did not finish."] = None


class ExpectedAgent(HostEntry, kw_only=True):
    """A host that should run a MidoNet agent because of its inventory group."""

    group: Annotated[str, "The inventory group."]
    others: Annotated[int, "How many other hosts of the group have an agent."]
    stranded_taps: Annotated[int, "Without an agent, the taps on the host that NSDB has bound to virtual ports (count)."]
    found: Annotated[bool | None, "Whether the host shows any trace of a MidoNet agent; null when it did not respond."] = None


class RegisteredHost(Struct, kw_only=True):
    """An agent host that is registered in NSDB."""

    id: Annotated[str, "Its host ID."]
    name: Annotated[str, "Its host name."]
    alive: Annotated[bool | None, "Whether its agent has a session with ZooKeeper."] = None
    in_inventory: Annotated[bool, "Whether a host of the inventory has its identity, name or address."]
    bindings: Annotated[int, "Virtual ports that are bound to it (count)."]
    vm_ports: Annotated[list[str], "Outside the inventory: UUIDs of its VMs' ports, except for VMs that are stopped or run elsewhere."]


class FormerIdentity(HostEntry, kw_only=True):
    """A host whose ID has changed, leaving a dead entry in NSDB."""

    host_id: Annotated[str, "The ID that the host has now."]
    former_id: Annotated[str, "The ID of the dead host in NSDB that has its name or address."]
    vm_ports: Annotated[list[str] | None, "UUIDs of the ports that are bound to the former ID, and whose interfaces are in use."] = None
    new_bindings: Annotated[int, "Virtual ports that are bound to the new ID (count)."]


@fleet_fact("hosts")
def build_hosts(fleet: Fleet) -> Built[Iterable[FleetHost]]:
    """List every inventory host with its collection status."""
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
    """List the hosts that should run an agent: one entry for each membership of the groups compute and gateway."""
    return list(_expected_agents(fleet)), about(evidence=["agent.packages", "agent.processes", "agent.files"])


@fleet_fact("registered_hosts")
def build_registered_hosts(fleet: Fleet) -> Built[Iterable[RegisteredHost] | None]:
    """List the agent hosts in NSDB; null if they could not be read."""
    nsdb_hosts = fleet.topology.hosts
    shared = fleet.topology_evidence("topology.rest")
    if not nsdb_hosts.was_read:
        return None, about("not_applicable", fleet.topology.origin.reason, shared=shared)
    bindings = group_by(fleet.bindings, lambda binding: binding.host_id)
    # Listing all VMs is only necessary if some port is bound to a host outside this run.
    has_other_hosts = not all(binding.host for binding in fleet.bindings)
    ports_outside_run = {vm.port for vm in all_vms(fleet) if vm.attachment == "left_out"} if has_other_hosts else set()
    entries = [_registered_host(fleet, nsdb_host, bindings.get(nsdb_host.id, []), ports_outside_run) for nsdb_host in nsdb_hosts.values()]
    return entries, about(shared=shared)


@fleet_fact("former_identities")
def build_former_identities(fleet: Fleet) -> Built[Iterable[FormerIdentity]]:
    """List the dead hosts in NSDB whose name or tunnel address now belongs to a host with a different ID."""
    bindings = group_by(fleet.bindings, lambda binding: binding.host_id)
    entries = []
    for former in fleet.topology.hosts.values():
        is_known_dead = former.alive is False
        if not is_known_dead or former.id in fleet.by_id:
            continue
        name = former.name or ""
        tunnel_addresses = [member.address or "" for member in fleet.topology.zone_members.known if member.host_id == former.id]
        successors = filter(None, map(fleet.name_by_address, [name, short_name(name), *tunnel_addresses]))
        host = fleet.by_name.get(next(successors, ""))
        if host and host.host_id:
            entries.append(_former_identity(host, former.id, bindings))
    return entries, about(evidence=["agent.host_id"], shared=fleet.topology_evidence("topology.rest"))


def _former_identity(host: Host, former_id: str, bindings: Mapping[str, list[NsdbBinding]]) -> FormerIdentity:
    """Describe a host whose ID has changed, with the ports that are stranded on its former ID.

    A port is stranded if its interface has a carrier but no binding under the new ID.

    Args:
        bindings: NSDB's port bindings, by host ID.
    """
    bound_to_new_id = {binding.interface for binding in bindings.get(str(host.host_id), ())}
    unbound = {name for name, link in host.all_links.items() if link["carrier"]} - bound_to_new_id
    stranded = [binding.port for binding in bindings.get(former_id, ()) if binding.interface in unbound]
    return FormerIdentity(
        host=host.name,
        host_id=str(host.host_id),
        former_id=former_id,
        vm_ports=None if host.links is None else stranded,
        new_bindings=len(bound_to_new_id),
        reason=host.why_missing("links") if host.links is None else None,
    )


def _expected_agents(fleet: Fleet) -> Iterator[ExpectedAgent]:
    """Yield for each compute and gateway host whether it has a MidoNet agent, and how many others in its group do.

    A host without any trace of an agent has these inventory groups in "without_agent" instead of `groups`.
    """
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


def _registered_host(fleet: Fleet, nsdb_host: NsdbHost, bindings: list[NsdbBinding], ports_outside_run: set[str]) -> RegisteredHost:
    """Describe a host in NSDB, matching it to the inventory by ID, name or address.

    Args:
        bindings: The port bindings of this host.
        ports_outside_run: The UUIDs of the VM ports that are on no host of this run.
    """
    name = nsdb_host.name or ""
    aliases = (name, short_name(name), *nsdb_host.addresses)
    in_inventory = nsdb_host.id in fleet.by_id or any(alias in fleet.by_address for alias in aliases)
    ports = [binding.port for binding in bindings if binding.port in ports_outside_run]
    return RegisteredHost(
        id=nsdb_host.id, name=name, alive=nsdb_host.alive, in_inventory=in_inventory, bindings=len(bindings), vm_ports=ports
    )


# --- collection times: comparisons between hosts need data from about the same time


class EvidenceTime(HostEntry, kw_only=True):
    """A host's collection time relative to the other hosts."""

    after_others_s: Annotated[
        float | None,
        "Seconds from the median collection time of all hosts to this host's, by the controller's clock; negative when it came before.",
    ] = None


@fleet_fact("evidence_times")
def build_evidence_times(fleet: Fleet) -> Built[Iterable[EvidenceTime]]:
    """List when each host's data was collected, relative to the fleet's median."""
    timestamps = [host.collected_at for host in fleet.hosts if host.collected_at is not None]
    median = statistics.median_low(timestamps) if timestamps else None
    times = [_evidence_time(host, median) for host in fleet.hosts]
    return times, about(evidence=["underlay.clock"])


def _evidence_time(host: Host, median: float | None) -> EvidenceTime:
    """Return how many seconds after the fleet's median time the host was collected, or the reason why that is unknown."""
    if host.collected_at is None or median is None:
        reason = host.why_missing("clock") if host.facts["clock"] is None else "the host's clock was not measured"
        return EvidenceTime(host=host.name, reason=reason)
    return EvidenceTime(host=host.name, after_others_s=round(host.collected_at - median, 3))
