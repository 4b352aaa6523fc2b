# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts of a run from the inventory."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from . import common, layers
from .errors import UserError
from .options import did_you_mean


def hosts_of_run(
    task_vars: Mapping[str, Any], options: Mapping[str, Any], extra_vars: Mapping[str, Any], arguments: Mapping[str, Any]
) -> dict[str, dict[str, Any]]:
    """The manifest entries of the hosts to query. Raises UserError if there are none."""
    group_names = common.group_names(options)
    _validate_group_options(task_vars.get("groups", {}), group_names, extra_vars)
    hosts = hosts_in_groups(task_vars, options, common.groups_without_inventory(arguments))
    if hosts:
        return hosts

    listed_groups = ", ".join(group_names.values())
    limit = task_vars.get("ansible_limit")
    if limit and any(_members_by_group(task_vars, group_names).values()):
        raise UserError(f"--limit {limit} matches no host in the groups {listed_groups}")
    raise UserError(
        f"the inventory has no host in any of the groups {listed_groups}: pass -i INVENTORY with these groups, "
        "or map your own with -e midonet_compute_group=… (see inventories/example)"
    )


def hosts_in_groups(task_vars: Mapping[str, Any], options: Mapping[str, Any], fallback: Sequence[str] = ()) -> dict[str, dict[str, Any]]:
    """The manifest entries of the play's hosts. One that is in none of the five groups gets those in `fallback`, or is left out."""
    members = _members_by_group(task_vars, common.group_names(options))
    hosts = {}
    for host in sorted(common.play_hosts(task_vars)):
        groups = [group for group in members if host in members[group]] or list(fallback)
        if groups:
            hosts[host] = {"groups": groups, **_address_and_labels(task_vars, host)}
    return hosts


def hosts_left_out(task_vars: Mapping[str, Any], options: Mapping[str, Any], hosts: Collection[str]) -> set[str]:
    """Hosts of the fleet's groups that --limit left out."""
    members = _members_by_group(task_vars, common.group_names(options))
    fleet = set[str]().union(*members.values())
    return fleet - set(hosts)


def agents_left_out(task_vars: Mapping[str, Any], options: Mapping[str, Any], hosts: Collection[str]) -> set[str]:
    """The compute and gateway hosts that --limit left out."""
    members = _members_by_group(task_vars, common.group_names(options))
    return (members["compute"] | members["gateway"]) - set(hosts)


def batch_of(task_vars: Mapping[str, Any]) -> set[str]:
    """The hosts that run the current task: those of the batch that have not failed."""
    return set(task_vars.get("ansible_play_batch") or ())


def hosts_of_batch(hosts: Mapping[str, dict[str, Any]], batch: Collection[str]) -> dict[str, dict[str, Any]]:
    """The hosts that a role asks under `serial`: those of the batch, and the play's servers and gateways.

    Other computes are left out, because asking all of them in every batch would take quadratic time.
    """
    return {name: entry for name, entry in hosts.items() if name in batch or layers.REDUNDANT_GROUPS.intersection(entry["groups"])}


def servers_left_out(task_vars: Mapping[str, Any], options: Mapping[str, Any], hosts: Collection[str], role: str) -> list[str]:
    """The servers and gateways of the role's groups that are not among the hosts; else such API hosts, which most roles read too."""
    members = _members_by_group(task_vars, common.group_names(options))
    of_role = set[str]().union(*(members[group] for group in layers.REDUNDANT_GROUPS.intersection(layers.ROLES[role])))
    return sorted(of_role.difference(hosts) or members["api"].difference(hosts))


def members_left_out(task_vars: Mapping[str, Any], options: Mapping[str, Any], asked: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """For each group of which some hosts were asked, its other hosts in the inventory."""
    members = _members_by_group(task_vars, common.group_names(options))
    return {group: sorted(members[group].difference(hosts)) for group, hosts in asked.items() if hosts}


def _validate_group_options(inventory: Mapping[str, list[str]], group_names: Mapping[str, str], extra_vars: Collection[str]) -> None:
    """Raise UserError if a midonet_*_group option names a group without hosts, or was not passed with -e."""
    for group, name in group_names.items():
        option = f"midonet_{group}_group"
        if option not in extra_vars:
            if name != group:
                raise UserError(
                    f"{option}={name} must be given with -e: Ansible chooses the hosts of a play before it reads an inventory's variables"
                )
        elif name not in inventory:
            raise UserError(f"{option}={name}: the group {name} is not in the inventory{did_you_mean(name, inventory)}")
        elif not inventory[name]:
            raise UserError(f"{option}={name}: the group {name} is empty")


def _members_by_group(task_vars: Mapping[str, Any], group_names: Mapping[str, str]) -> dict[str, set[str]]:
    """The inventory's hosts in each of the five groups, regardless of --limit."""
    inventory: Mapping[str, list[str]] = task_vars.get("groups", {})
    return {group: set(inventory.get(name) or ()) for group, name in group_names.items()}


def _address_and_labels(task_vars: Mapping[str, Any], host: str) -> dict[str, Any]:
    """A host's address and labels, such as its rack, from the inventory."""
    variables: Mapping[str, Any] = {}
    with contextlib.suppress(Exception):  # an inventory may hold variables that cannot be evaluated; they matter to Ansible, not here
        variables = task_vars["hostvars"].raw_get(host)
    address = variables.get("ansible_host")
    address_is_literal = isinstance(address, str) and "{{" not in address
    labels = variables.get("midonet_labels")
    if not isinstance(labels, dict):
        labels = {}
    return {
        "address": str(address) if address_is_literal else None,
        "labels": {str(key): str(value) for key, value in labels.items()},
    }
