# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Agent hosts without an agent, and agents in NSDB that are missing from the inventory."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Annotated, TypedDict

from ..network.addresses import short_name
from ..topology.model import Host as NsdbHost
from .builders import fleet_fact
from .entry import Built, HostEntry, about
from .index import Fleet


class ExpectedAgent(HostEntry):
    group: Annotated[str, "The inventory group."]
    others: Annotated[int, "How many other hosts of the group have an agent."]
    stranded_taps: Annotated[int, "Without an agent, the taps on the host that NSDB has bound to virtual ports (count)."]
    found: Annotated[bool | None, "Whether the host shows any trace of a MidoNet agent; null when it did not answer."]


class RegisteredHost(TypedDict):
    id: Annotated[str, "Its identity."]
    name: Annotated[str, "Its host name."]
    alive: Annotated[bool | None, "Whether its agent has a session with ZooKeeper."]
    in_inventory: Annotated[bool, "Whether a host of the inventory has its identity, name or address."]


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
    return [_registered_host(fleet, nsdb_host) for nsdb_host in nsdb_hosts.values()], about(shared=shared)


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
                    stranded_taps=0 if has_agent else len(bound_interfaces().intersection(host.facts["taps"])),
                    others=agents_in_group[group] - int(has_agent),
                    reason=host.info["answer_reason"] or None,
                )


def _registered_host(fleet: Fleet, nsdb_host: NsdbHost) -> RegisteredHost:
    name = nsdb_host.name or ""
    aliases = (name, short_name(name), *nsdb_host.addresses)
    in_inventory = nsdb_host.id in fleet.by_id or any(alias in fleet.by_address for alias in aliases)
    return RegisteredHost(id=nsdb_host.id, name=name, alive=nsdb_host.alive, in_inventory=in_inventory)
