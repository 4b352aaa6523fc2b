# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record of a case whose base is `cloud`: the recorded Neutron cloud, with the changes of the case. See README.md."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from simulator.printers import nsdb

from tests.support.clouds import real_neutron, recorded_cloud
from tests.support.clouds.recorded_cloud import Listings

Change = Mapping[str, Any]
_NEUTRON_LISTS = ("networks", "subnets", "ports", "routers", "floating_ips", "security_groups", "security_group_rules")


def write_record(case: Mapping[str, Any], path: Path) -> Record:
    midonet = listings(case)
    neutron = _neutron(midonet, case["neutron"]) if "neutron" in case else {}
    return real_neutron.write_record(real_neutron.Cloud(midonet, neutron), path, snapshot(midonet))


def snapshot(midonet: Listings) -> list[Output]:
    """Build the NSDB snapshot that corresponds to these API responses.

    An address group is left out if the request for its addresses returned 404.
    """
    gone = {path.split("/")[2] for path, body in midonet.items() if body == recorded_cloud.NOT_FOUND}
    found = {path: body for path, body in midonet.items() if body != recorded_cloud.NOT_FOUND}
    found["/ip_addr_groups"] = [group for group in found["/ip_addr_groups"] if group["id"] not in gone]
    return recorded_cloud.snapshot_of(nsdb.tree(nsdb.objects_of(found)))


def listings(case: Mapping[str, Any]) -> Listings:
    """Return the MidoNet API's responses with the case's changes applied."""
    bodies = recorded_cloud.listings(case.get("variant", "healthy"))
    for change in case.get("changes", ()):
        _apply(bodies, change)
    for path, body in bodies.items():
        if path.startswith("/chains/") and body != recorded_cloud.NOT_FOUND:
            for position, rule in enumerate(body, 1):
                rule["position"] = position
    _put_rules_into_groups(bodies["/neutron/security_groups"], bodies["/neutron/security_group_rules"])
    return bodies


def _apply(bodies: Listings, change: Change) -> None:
    path = change["path"]
    if "body" in change:
        bodies[path] = copy.deepcopy(change["body"])
        return
    if "add" in change:
        bodies[path].insert(change.get("at", len(bodies[path])), copy.deepcopy(change["add"]))
        return
    chosen = [entry for entry in bodies[path] if change["where"].items() <= entry.items()]
    if not chosen:
        raise LookupError(f"{path} has no entry with {change['where']}")
    for entry in chosen:
        entry.update(change.get("set", {}))
        if change.get("remove"):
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
