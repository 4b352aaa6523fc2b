# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Agent hosts without an agent, agents in NSDB that are missing from the inventory, and hosts that NSDB has twice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import Annotated

from msgspec import Struct

from ..network.ip import short_name
from ..topology.model import Host as NsdbHost
from ..topology.model import group_by
from .builders import fleet_fact
from .entry import Built, HostEntry, about
from .hosts import Host
from .index import Fleet, NsdbBinding


class ExpectedAgent(HostEntry, kw_only=True):
    group: Annotated[str, "The inventory group."]
    others: Annotated[int, "How many other hosts of the group have an agent."]
    stranded_taps: Annotated[int, "Without an agent, the taps on the host that NSDB has bound to virtual ports (count)."]
    found: Annotated[bool | None, "Whether the host shows any trace of a MidoNet agent; null when it did not answer."] = None


class RegisteredHost(Struct, kw_only=True):
    id: Annotated[str, "Its identity."]
    name: Annotated[str, "Its host name."]
    alive: Annotated[bool | None, "Whether its agent has a session with ZooKeeper."] = None
    in_inventory: Annotated[bool, "Whether a host of the inventory has its identity, name or address."]
    bindings: Annotated[int, "Virtual ports that are bound to it (count)."]


class FormerIdentity(HostEntry, kw_only=True):
    host_id: Annotated[str, "The ID that the host has now."]
    former_id: Annotated[str, "The ID of the dead host in NSDB that has its name or address."]
    vm_ports: Annotated[list[str] | None, "UUIDs of the ports that are bound to the former ID, and whose interfaces are in use here."] = (
        None
    )
    new_bindings: Annotated[int, "Virtual ports that are bound to the new ID (count)."]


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
    bindings = Counter(binding.host_id for binding in fleet.bindings)
    return [_registered_host(fleet, nsdb_host, bindings[nsdb_host.id]) for nsdb_host in nsdb_hosts.values()], about(shared=shared)


@fleet_fact("former_identities")
def build_former_identities(fleet: Fleet) -> Built[Iterable[FormerIdentity]]:
    """The dead hosts in NSDB whose name or tunnel address a host with another ID has."""
    return _former_identities(fleet), about(evidence=["agent.host_id"], shared=fleet.shared("topology.rest"))


def _former_identities(fleet: Fleet) -> Iterator[FormerIdentity]:
    bindings = cache(lambda: group_by(fleet.bindings, lambda binding: binding.host_id))
    for former in fleet.topology.hosts.values():
        if former.alive is not False or former.id in fleet.by_id:
            continue
        name = former.name or ""
        in_zones = [member.address or "" for member in fleet.topology.zone_members.known if member.host_id == former.id]
        successors = filter(None, map(fleet.named, [name, short_name(name), *in_zones]))
        host = fleet.by_name.get(next(successors, ""))
        if host and host.host_id:
            yield _former_identity(host, former.id, bindings())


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
    bound_interfaces = cache(lambda: {binding.interface for binding in fleet.bindings})
    for host in fleet.hosts:
        answered = host.info["answer"] in ("complete", "partial")
        groups_without_agent = host.info["without_agent"] or ()
        for group in ("compute", "gateway"):
            has_agent = group in host.groups
            if has_agent or group in groups_without_agent:
                yield ExpectedAgent(
                    host=host.name,
                    group=group,
                    found=has_agent if answered else None,
                    stranded_taps=0 if has_agent else len(bound_interfaces().intersection(host.taps)),
                    others=agents_in_group[group] - int(has_agent),
                    reason=host.info["answer_reason"] or None,
                )


def _registered_host(fleet: Fleet, nsdb_host: NsdbHost, bindings: int) -> RegisteredHost:
    name = nsdb_host.name or ""
    aliases = (name, short_name(name), *nsdb_host.addresses)
    in_inventory = nsdb_host.id in fleet.by_id or any(alias in fleet.by_address for alias in aliases)
    return RegisteredHost(id=nsdb_host.id, name=name, alive=nsdb_host.alive, in_inventory=in_inventory, bindings=bindings)
