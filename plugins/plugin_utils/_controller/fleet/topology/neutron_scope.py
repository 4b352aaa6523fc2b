# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a listing of Neutron can be compared with: it may cover only some projects, and it is older than the snapshot."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

from msgspec.structs import replace

from ...topology.model import NeutronObjects, NeutronResponse, PartialCatalog, Topology
from . import neutron_kinds as kinds
from .neutron_drift_impact import Drift
from .neutron_kinds import NeutronObject

_CLOCK_ERROR_S = 2
# By list, the field that names the object with which Neutron lists an entry, whoever owns it.
_PARENT_FIELDS = {"subnets": "network_id", "ports": "device_id", "security_group_rules": "group"}


def within_listed_projects(response: NeutronResponse) -> NeutronResponse:
    """Reduce MidoNet's copy to what a narrowed listing would include, so that absence from it is a difference only there.

    A list of the result counts as whole if MidoNet's copy of everything that Neutron listed was read, or is known not to exist.
    """
    if not response.projects:
        return response
    listed_ids = {uuid for objects in response.objects.catalogs.values() for uuid in objects}

    def would_be_listed(list_name: str, entry: NeutronObject) -> bool:
        parent = getattr(entry, _PARENT_FIELDS.get(list_name, "id"))
        return entry.id in listed_ids or parent in listed_ids or entry.project in response.projects

    neutron, copy = NeutronObjects(), NeutronObjects()
    for name, listed in response.objects.catalogs.items():
        copies = response.copy.catalogs[name]
        if not (listed.was_read and copies.was_read):
            continue
        is_embedded = name == kinds.RULES.list_name  # in their groups
        is_whole = is_embedded or _were_looked_up(listed, copies)
        neutron.catalogs[name].fill(listed.values())
        copy.catalogs[name].fill((entry for entry in copies.values() if would_be_listed(name, entry)), is_whole)
        copy.catalogs[name].malformed = copies.malformed
    if omits_floating_ip(response.copy, listed_ids, response.projects):
        copy.floating_ips.is_whole = False
    return replace(response, objects=neutron, copy=copy)


def _were_looked_up(uuids: Iterable[str], copies: PartialCatalog[Any]) -> bool:
    """Return whether MidoNet's copy of each of these objects was read, or is known not to exist."""
    return all(uuid in copies or uuid in copies.malformed or copies.lacks(uuid) for uuid in uuids)


def omits_floating_ip(copy: NeutronObjects, listed_ids: Collection[str], projects: Collection[str]) -> bool:
    """Return whether MidoNet gives a listed port a floating IP of another project, about which a narrowed listing says nothing.

    Neutron may have deleted that floating IP, disassociated it or moved it. Only a whole listing tells which.
    """
    on_listed_ports = (entry for entry in copy.floating_ips.values() if entry.port_id in listed_ids)
    return any(entry.id not in listed_ids and entry.project not in projects for entry in on_listed_ports)


def had_neutrons_version(topology: Topology, drift: Drift, listing_began_s: float | None) -> bool:
    """Return whether ZooKeeper's log shows that MidoNet's copy agreed with Neutron's list, and was changed after the listing began."""
    history = topology.history
    if history is None or listing_began_s is None:
        return False
    entry = drift.existing_version
    is_embedded = drift.kind is kinds.RULES and not topology.origin.is_legacy_nsdb
    earlier_copies = history.copies_replaced(entry.group if is_embedded else entry.id, round(1000 * (listing_began_s - _CLOCK_ERROR_S)))
    versions = (copy.catalogs[drift.kind.list_name].get(entry.id) for copy in earlier_copies)
    return any(_agree(drift.kind, drift.in_neutron, version) for version in versions)


def _agree(kind: kinds.Kind, in_neutron: NeutronObject | None, in_midonet: NeutronObject | None) -> bool:
    if in_neutron is None or in_midonet is None:
        return in_neutron is in_midonet
    return not list(kinds.differing_fields(kind, in_neutron, in_midonet))
