# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Agent hosts without an agent, and agents in NSDB that are missing from the inventory."""

from __future__ import annotations

from collections import Counter
from typing import Annotated, TypedDict

from ....module_utils._host.facts.topology import Host
from .entry import HostEntry
from .hosts import Entry, Fleet, Lists, about


class ExpectedAgent(HostEntry):
    group: Annotated[str, "The inventory group."]
    others: Annotated[int, "How many other hosts of the group have an agent."]
    found: Annotated[bool | None, "Whether the host shows any trace of a MidoNet agent; null when it did not answer."]


class RegisteredHost(TypedDict):
    id: Annotated[str, "Its identity."]
    name: Annotated[str, "Its host name."]
    alive: Annotated[bool | None, "Whether its agent has a session with ZooKeeper."]
    in_inventory: Annotated[bool, "Whether a host of the inventory has its identity, name or address."]


class CoverageFacts(TypedDict):
    expected_agents: Annotated[list[ExpectedAgent], "Hosts of the inventory groups compute and gateway, one entry for each group."]
    registered_hosts: Annotated[list[RegisteredHost] | None, "Agent hosts in NSDB; null if no API host listed them."]


def build(fleet: Fleet) -> Lists:
    listed = fleet.topology["hosts"]
    state, reason = ("known", "") if listed is not None else ("not_applicable", fleet.topology_reason)
    return {
        "expected_agents": (_expected_agents(fleet), about("known", "", ("agent.packages", "agent.processes", "agent.files"))),
        "registered_hosts": (_registered(fleet, listed), about(state, reason, (), fleet.shared("topology.rest"))),
    }


def _expected_agents(fleet: Fleet) -> list[Entry]:
    """For each compute and gateway host: whether it has MidoNet, and how many others in its group do."""
    agents = Counter(group for host in fleet.agents for group in host.groups)
    return [
        {
            "host": host.name,
            "group": group,
            "found": group in host.groups if host.info["answer"] in ("complete", "partial") else None,
            "others": agents[group] - (group in host.groups),
            "reason": host.info["answer_reason"] or None,
        }
        for host in fleet.hosts
        for group in ("compute", "gateway")
        if group in host.groups or group in (host.info["without_agent"] or ())
    ]


def _registered(fleet: Fleet, listed: list[Host] | None) -> list[Entry] | None:
    """Every agent host in NSDB: whether it is alive, and whether the inventory has it."""
    if listed is None:
        return None
    return [
        {
            "id": row["id"],
            "name": row["name"] or "",
            "alive": row["alive"],
            "in_inventory": _is_in_inventory(fleet, row),
        }
        for row in listed
    ]


def _is_in_inventory(fleet: Fleet, row: Host) -> bool:
    name = row["name"] or ""
    return row["id"] in fleet.by_id or any(one in fleet.by_address for one in (name, name.split(".", 1)[0], *row["addresses"]))
