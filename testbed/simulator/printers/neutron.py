# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neutron's lists as topology.neutron prints them."""

from __future__ import annotations

import json
from collections.abc import Sequence

from simulator.model import Fleet
from simulator.neutron_api import neutron_lists
from simulator.tenants import Row

Rows = list[dict[str, object]]


def lists(fleet: Fleet) -> str:
    """Render the networks, routers, ports, security groups and agents, each in its own section."""
    networks = [(fleet.bridge_id, "tenant-net"), *fleet.networks_elsewhere]
    subnet = f"{fleet.bridge_id[:9]}5b5b{fleet.bridge_id[13:]}"
    vms = [(host, vm) for host in fleet.agents for vm in host.vms]
    parts: dict[str, Rows] = {
        "networks": [{"id": one, "name": name} for one, name in networks],
        "routers": [{"id": fleet.tenant_router_id, "name": "tenant-router", "status": "ACTIVE", "admin_state_up": True, "tenant_id": fleet.tenant_id}],
        "ports": [{"id": vm.port, "tenant_id": fleet.tenant_id, "mac_address": vm.mac, "fixed_ips": [{"subnet_id": subnet, "ip_address": vm.address}], "status": "ACTIVE"} for _host, vm in vms],
        "security_groups": [{"id": fleet.group_id, "name": "default", "tenant_id": fleet.tenant_id}],
        "agents": [{"id": host.agent.host_id, "agent_type": "Midonet Agent", "host": host.name, "alive": True, "admin_state_up": True} for host in fleet.agents if host.agent],
    }  # fmt: skip
    return _printed(parts)


def tenants_lists(fleet: Fleet) -> str:
    """Render the lists of a public cloud (tenants.py)."""
    parts = {kind: fleet.neutron[kind] for kind in ("networks", "subnets", "ports", "floating_ips", "routers")}
    groups = [dict(group) for group in fleet.neutron["security_groups"]]
    rules = [rule for group in groups for rule in group.pop("security_group_rules")]
    parts["security_group_rules"] = [rule | {"ethertype": rule["ethertype"].replace("ip", "IP")} for rule in rules]
    parts["security_groups"] = groups
    return _printed(parts)


def lists_for(fleet: Fleet, names: Sequence[str]) -> str:
    """Render the lists that the collector fetches from a public cloud for the endpoints of a query."""

    def with_rules(group: Row) -> Row:
        rules = [rule | {"ethertype": rule["ethertype"].replace("ip", "IP")} for rule in group["security_group_rules"]]
        return group | {"security_group_rules": rules}

    lists = {kind.replace("_", ""): fleet.neutron[kind] for kind in ("networks", "routers", "floating_ips")}
    lists["subnets"] = [{"ip_version": 4} | subnet for subnet in fleet.neutron["subnets"]]
    lists["ports"] = [{"binding:host_id": ""} | port for port in fleet.neutron["ports"]]
    lists["security_groups"] = list(map(with_rules, fleet.neutron["security_groups"]))
    return neutron_lists({f"/v2.0/{name.replace('_', '-')}": {name: rows} for name, rows in lists.items()}, names)


def _printed(parts: dict[str, Rows]) -> str:
    return "".join(f"### {name}\n{json.dumps(rows, separators=(',', ':'))}\n" for name, rows in parts.items())
