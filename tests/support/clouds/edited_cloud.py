# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The recorded Neutron cloud, with changes in the terms of its API."""

from __future__ import annotations

import copy
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from simulator.printers import nsdb

from tests.support.clouds import real_neutron, recorded_cloud
from tests.support.clouds.recorded_cloud import Listings

_NEUTRON_LISTS = ("networks", "subnets", "ports", "routers", "floating_ips", "security_groups", "security_group_rules")


class Change(Strict, frozen=True):
    """A change to one response of the API."""

    path: str  # for Neutron, the name of a list, such as ports
    body: Any = None  # replaces the response; 404 stands for that status
    add: dict[str, Any] = {}  # a new entry of the list
    at: int | None = None  # its index; by default it is the last
    where: dict[str, Any] = {}  # fields of the entries to change or remove
    set: dict[str, Any] = {}
    remove: bool = False


class EditedCloud(Strict, frozen=True):
    """The cloud of tests/recorded/neutron-topology-5.6.0, beside four agents that report only their IDs and their ports' interfaces.

    The changes follow MidoNet's translators, but no agent ran on them. They are turned into ZooKeeper's nodes, which the real reader reads.
    """

    cloud: str = "healthy"  # a recorded variant, or eucalyptus: a VPC as Eucalyptus 4.4 builds it, not recorded
    changes: list[Change] = []
    neutron: list[Change] | None = None  # if given, Neutron is queried too; its lists begin as MidoNet's changed copy

    def write_record(self, path: Path) -> Record:
        midonet = self.listings()
        neutron = {} if self.neutron is None else _neutron(midonet, self.neutron)
        return real_neutron.write_record(real_neutron.Cloud(midonet, neutron), path, snapshot(midonet))

    def listings(self) -> Listings:
        """Return the MidoNet API's responses after the changes."""
        bodies = recorded_cloud.listings(self.cloud)
        for change in self.changes:
            _apply(bodies, change)
        for path, body in bodies.items():
            if path.startswith("/chains/") and body != recorded_cloud.NOT_FOUND:
                for position, rule in enumerate(body, 1):
                    rule["position"] = position
        _put_rules_into_groups(bodies["/neutron/security_groups"], bodies["/neutron/security_group_rules"])
        return bodies


def snapshot(midonet: Listings) -> list[Output]:
    """Build the NSDB snapshot that corresponds to these API responses.

    An address group is left out if the request for its addresses returned 404.
    """
    gone = {path.split("/")[2] for path, body in midonet.items() if body == recorded_cloud.NOT_FOUND}
    found = {path: body for path, body in midonet.items() if body != recorded_cloud.NOT_FOUND}
    found["/ip_addr_groups"] = [group for group in found["/ip_addr_groups"] if group["id"] not in gone]
    return recorded_cloud.snapshot_of(nsdb.tree(nsdb.objects_of(found)))


def _apply(bodies: Listings, change: Change) -> None:
    path = change.path
    if change.body is not None:
        bodies[path] = copy.deepcopy(change.body)
        return
    if change.add:
        bodies[path].insert(len(bodies[path]) if change.at is None else change.at, copy.deepcopy(change.add))
        return
    chosen = [entry for entry in bodies[path] if change.where.items() <= entry.items()]
    if not chosen:
        raise LookupError(f"{path} has no entry with {change.where}")
    for entry in chosen:
        entry.update(copy.deepcopy(change.set))
        if change.remove:
            bodies[path].remove(entry)


def _put_rules_into_groups(groups: list[dict[str, Any]], rules: list[dict[str, Any]]) -> None:
    for group in groups:
        group["security_group_rules"] = [rule for rule in rules if rule["security_group_id"] == group["id"]]


def _neutron(midonet: Listings, changes: list[Change]) -> Listings:
    """Build Neutron's responses by applying the changes to MidoNet's copy of the Neutron data."""
    lists = {name: copy.deepcopy(midonet[f"/neutron/{name}"]) for name in _NEUTRON_LISTS}
    for network in lists["networks"]:
        network["provider:network_type"] = network.get("provider:network_type") or "midonet"
    for change in changes:
        _apply(lists, change)
    _put_rules_into_groups(lists["security_groups"], lists["security_group_rules"])
    lists.update(floatingips=lists.pop("floating_ips"), agents=[])
    return {f"/v2.0/{name.replace('_', '-')}": {name: objects} for name, objects in lists.items()}
