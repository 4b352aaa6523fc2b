# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts of a run from the inventory."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..record.manifest import PlannedHost
from ..record.untrusted import as_dict
from ..run import layers
from ..run.errors import UserError
from ..run.options import GroupOptions, Template
from ..run.state import Hosts
from ..schema import did_you_mean
from . import dry_run


class Inventory:
    """The inventory as a task sees it.

    members  the hosts in each of the five groups, regardless of --limit
    batch    the hosts that run the task: those of the batch that have not failed
    """

    def __init__(self, task_vars: Mapping[str, Any], options: GroupOptions, template: Template) -> None:
        self._template = template
        self._vars = task_vars
        self._group_names = options.group_names
        self._groups: Mapping[str, list[str]] = task_vars.get("groups", {})
        self.members = {group: set(self._groups.get(name) or ()) for group, name in self._group_names.items()}
        self.batch = set(task_vars.get("ansible_play_batch") or ())
        self.available = set(task_vars.get("ansible_play_hosts_all") or ())
        self.has_other_batches = not self.batch.issuperset(task_vars.get("ansible_play_hosts") or ())
        # It is not templated, because it may use variables that the implicit localhost lacks. A host's variables may set it too.
        self.is_replay = bool(task_vars.get("midonet_replay"))
        self.has_live_host = False
        self.limit = task_vars.get("ansible_limit")

    def hosts_of_run(self, extra_vars: Collection[str], fallback: Sequence[str] = ()) -> Hosts:
        """As hosts_of_play(). Raises UserError if there are none, or if an option names a wrong group."""
        self._validate_group_options(extra_vars)
        hosts = self.hosts_of_play(fallback)
        if hosts:
            return hosts

        listed_groups = ", ".join(self._group_names.values())
        if self.limit and any(self.members.values()):
            raise UserError(f"--limit {self.limit} matches no host in the groups {listed_groups}")
        raise UserError(
            f"the inventory has no host in any of the groups {listed_groups}: pass -i INVENTORY with these groups, "
            "or map your own with -e midonet_compute_group=… (see inventories/example)"
        )

    def hosts_of_play(self, fallback: Sequence[str] = ()) -> Hosts:
        """The play's hosts with their groups. A host in none of the five groups gets the groups in `fallback`, or is left out."""
        hosts = {}
        for host in sorted(self.available):
            groups = [group for group, members in self.members.items() if host in members] or list(fallback)
            if groups:
                hosts[host] = _planned_host(self._variables_of(host), groups)
        return hosts

    def _variables_of(self, host: str) -> Mapping[str, Any]:
        """Return a host's variables as written. Raises UserError if they ask for a dry run, and this is none."""
        variables: Mapping[str, Any] = {}
        with contextlib.suppress(Exception):  # an inventory may hold variables that cannot be evaluated; they matter to Ansible, not here
            variables = self._vars["hostvars"].raw_get(host)
        if dry_run.is_set(variables, self._template) and not dry_run.is_set(self._vars, self._template):
            raise UserError(dry_run.PARTIAL)
        self.is_replay |= bool(variables.get("midonet_replay"))
        self.has_live_host |= not (variables.get("midonet_replay") or self._vars.get("midonet_replay"))
        return variables

    def hosts_of_batch(self, hosts: Hosts) -> Hosts:
        """The hosts that a role asks under `serial`: those of the batch, and the play's servers and gateways.

        Other computes are left out, because asking all of them in every batch would take quadratic time.
        """
        return {name: host for name, host in hosts.items() if name in self.batch or layers.REDUNDANT_GROUPS.intersection(host.groups)}

    def _validate_group_options(self, extra_vars: Collection[str]) -> None:
        """Raise UserError if a midonet_*_group option names a group without hosts, or was not passed with -e."""
        for group, name in self._group_names.items():
            option = f"midonet_{group}_group"
            if option not in extra_vars:
                if name != group:
                    why = "Ansible chooses the hosts of a play before it reads an inventory's variables"
                    raise UserError(f"{option}={name} must be given with -e: {why}")
            elif name not in self._groups:
                raise UserError(f"{option}={name}: the group {name} is not in the inventory{did_you_mean(name, self._groups)}")
            elif not self._groups[name]:
                raise UserError(f"{option}={name}: the group {name} is empty")


def _planned_host(variables: Mapping[str, Any], groups: list[str]) -> PlannedHost:
    """A host's address and labels, such as its rack, from the inventory."""
    address = variables.get("ansible_host")
    address_is_literal = isinstance(address, str) and "{{" not in address
    labels = {str(key): str(value) for key, value in as_dict(variables.get("midonet_labels")).items()}
    return PlannedHost(groups, str(address) if address_is_literal else None, labels)
