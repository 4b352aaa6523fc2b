# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts of a run from the inventory."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..analysis import layers
from ..record.manifest import PlannedHost
from ..record.untrusted import as_dict
from ..run.errors import UserError
from ..run.options import GroupOptions, Template
from ..run.record_dir import LATEST
from ..run.state import Hosts
from ..schema import did_you_mean
from . import dry_run
from .internals import context


class Inventory:
    """The inventory as a task sees it.

    Attributes:
        hosts_by_group: The hosts in each of the five MidoNet groups, regardless of --limit.
        batch: The hosts of the current `serial` batch that have not failed.
        play_hosts: All hosts of the play.
        active_hosts: Those of them that have not failed.
        has_other_batches: Whether the play has active hosts outside this batch.
        is_replay: Whether midonet_replay is set for the task or any host. It is complete only after the hosts have been chosen.
        replays_latest: Whether such a value names the link "latest".
        has_live_host: Whether any host is contacted rather than replayed. It is set when the hosts are chosen.
        limit: The pattern given with --limit, or None.
    """

    def __init__(self, task_vars: Mapping[str, Any], options: GroupOptions, template: Template) -> None:
        self._template = template
        self._task_vars = task_vars
        self._group_names = options.group_names
        self._inventory_groups: Mapping[str, list[str]] = task_vars.get("groups", {})
        self.hosts_by_group = {group: set(self._inventory_groups.get(name) or ()) for group, name in self._group_names.items()}
        self.batch = set(task_vars.get("ansible_play_batch") or ())
        self.play_hosts = set(task_vars.get("ansible_play_hosts_all") or ())
        self.active_hosts = set(task_vars.get("ansible_play_hosts") or ())
        self.has_other_batches = not self.batch.issuperset(self.active_hosts)
        # The value is not templated, because it may use variables that the implicit localhost lacks. Host variables can also set it.
        self.is_replay = bool(task_vars.get("midonet_replay"))
        self.replays_latest = LATEST in str(task_vars.get("midonet_replay"))
        self.has_live_host = False
        self.limit = task_vars.get("ansible_limit")

    def hosts_of_run(self, extra_vars: Collection[str]) -> Hosts:
        """Validate the group options, and return the play's MidoNet hosts by inventory name.

        Args:
            extra_vars: The names of the variables that were passed with -e.

        Raises:
            UserError: There are no hosts, or a midonet_*_group option is invalid.
        """
        self._validate_group_options(extra_vars)
        hosts = self.hosts_of_play()
        if hosts:
            return hosts

        listed_groups = ", ".join(self._group_names.values())
        if self.limit and any(self.hosts_by_group.values()):
            raise UserError(f"--limit {self.limit} matches no host in the groups {listed_groups}")
        raise UserError(
            f"the inventory has no host in any of the groups {listed_groups}: pass -i INVENTORY with these groups, "
            "or map your own with -e midonet_compute_group=… (see inventories/example)"
        )

    def hosts_of_play(self) -> Hosts:
        """Return the play's MidoNet hosts by inventory name, each with its groups, address and labels.

        Raises:
            UserError: midonet_dry_run is set for only some hosts.
        """
        hosts = {}
        for host in sorted(self.play_hosts):
            if groups := self._groups_of(host):
                hosts[host] = _planned_host(self._read_host_variables(host), groups)
        return hosts

    def hosts_of_role(self, extra_vars: Collection[str], default_groups: Sequence[str], changes_agents: bool) -> Hosts:
        """Validate the group options, and return the current `serial` batch and the other hosts that a standalone role needs.

        The play and --limit choose the hosts to check. The others are only read, through delegate_to, so they may be outside both.

        Args:
            extra_vars: The names of the variables that were passed with -e.
            default_groups: The groups to assume for a host of the play that is in no MidoNet group.
            changes_agents: Whether the role creates things on all compute and gateway hosts of its run, which must then be in the play.

        Raises:
            UserError: A midonet_*_group option is invalid.
        """
        self._validate_group_options(extra_vars)
        groups_by_host = {}
        # The implicit localhost can be in a play, but is not in the group all.
        for host in dict.fromkeys([*self._inventory_groups.get("all", ()), *sorted(self.play_hosts)]):
            groups = self._groups_of(host)
            is_off_limits = changes_agents and not {"compute", "gateway"}.isdisjoint(groups)
            if host in self.play_hosts:
                groups_by_host[host] = groups or list(default_groups)
            elif groups and not is_off_limits:
                groups_by_host[host] = groups
        needed = layers.hosts_needed(self.batch, groups_by_host)
        return {host: _planned_host(self._read_host_variables(host), groups_by_host[host]) for host in needed}

    def _groups_of(self, host: str) -> list[str]:
        return [group for group, members in self.hosts_by_group.items() if host in members]

    def _read_host_variables(self, host: str) -> Mapping[str, Any]:
        """Return a host's untemplated variables, and note whether its output is replayed from a record or collected live.

        Raises:
            UserError: The host sets midonet_dry_run, but the run as a whole is not a dry run.
        """
        variables: Mapping[str, Any] = {}
        with contextlib.suppress(Exception):  # an inventory may hold variables that cannot be evaluated; they matter to Ansible, not here
            variables = context.raw_variables(self._task_vars, host)
        if dry_run.is_set(variables, self._template) and not dry_run.is_set(self._task_vars, self._template):
            raise UserError(dry_run.PARTIAL)
        self.is_replay |= bool(variables.get("midonet_replay"))
        self.replays_latest |= LATEST in str(variables.get("midonet_replay"))
        self.has_live_host |= not (variables.get("midonet_replay") or self._task_vars.get("midonet_replay"))
        return variables

    def _validate_group_options(self, extra_vars: Collection[str]) -> None:
        """Raise UserError if a midonet_*_group option names a group without hosts, or changes the default name without using -e."""
        for default_name, name in self._group_names.items():
            option = f"midonet_{default_name}_group"
            if option not in extra_vars:
                if name != default_name:
                    why = "Ansible chooses the hosts of a play before it reads an inventory's variables"
                    raise UserError(f"{option}={name} must be given with -e: {why}")
            elif name not in self._inventory_groups:
                raise UserError(f"{option}={name}: the group {name} is not in the inventory{did_you_mean(name, self._inventory_groups)}")
            elif not self._inventory_groups[name]:
                raise UserError(f"{option}={name}: the group {name} is empty")


def _planned_host(variables: Mapping[str, Any], groups: list[str]) -> PlannedHost:
    """Build a host's manifest entry from its untemplated variables: its groups, address, and labels such as its rack."""
    address = variables.get("ansible_host")
    address_is_literal = isinstance(address, str) and "{{" not in address
    labels = {str(key): str(value) for key, value in as_dict(variables.get("midonet_labels")).items()}
    return PlannedHost(groups, str(address) if address_is_literal else None, labels)
