# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of servers and projects in a record: those that its run looked up, and those in its compute hosts' libvirt."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from msgspec.structs import asdict, replace

from ....module_utils._host.evidence import Outputs
from ....module_utils._host.facts import SUBSYSTEMS, build_subsystem
from ..inventory.nova_vms import NovaVm
from ..model import Vm
from ..record.cache import Cache
from ..record.manifest import Lookup
from ..record.record import Record, to_json
from ..topology.explain import names
from ..topology.model import NameDirectory, Owner

(LIBVIRT_COMMAND,) = SUBSYSTEMS["libvirt"].commands


def resolve_names(lookup: Lookup, vms: list[NovaVm]) -> None:
    """Fill in the matching servers for each name of the lookup that has none yet."""
    directory = NameDirectory()
    directory.add(map(owner_of, vms))
    for queried in lookup.names:
        meant = set(directory.vms_named(queried.name))
        # The project's name may be known only from another of its servers.
        queried.servers = queried.servers or [
            {**vm, "project": vm["project"] or directory.owner(vm["id"]).project_name} for vm in vms if vm["id"] in meant
        ]


def directory_of_lookup(lookup: Lookup) -> NameDirectory:
    uuids = {queried.name: sorted({str(vm["id"]) for vm in queried.servers}) for queried in lookup.names}
    directory = NameDirectory(resolved=uuids, gaps=list(lookup.gaps), absent=dict(lookup.absent), states=dict(lookup.states))
    directory.add(map(owner_of, lookup.vms))
    return directory


def directory_of(record: Record) -> NameDirectory:
    """All names in a record. What was looked up comes first, because Nova's names are newer than libvirt's."""
    with record.files.holding("hosts"):
        keys = {host: key for host in record.hosts() if (key := record.evidence_cache_key(host, LIBVIRT_COMMAND))}
        in_libvirt = record.memo("libvirt", keys, lambda: list(_owners_in_libvirt(record, keys)))
    directory = record.memo("names", (keys, to_json(record.run.lookup)), lambda: directory_of_lookup(record.run.lookup))
    directory.add(in_libvirt)
    return directory


def _owners_in_libvirt(record: Record, hosts: Iterable[str]) -> Iterator[Owner]:
    for host in hosts:
        vms, _is_complete = vms_on(host, record.outputs_beside(host, LIBVIRT_COMMAND))
        yield from map(owner_of, vms)


def vms_on(host: str, outputs: Outputs) -> tuple[list[NovaVm], bool]:
    """The servers in a host's libvirt, running or not, and whether these are all."""
    facts, about = build_subsystem("libvirt", outputs, {"name": host, "groups": ["compute"]})
    domains: Iterable[Mapping[str, Any]] = facts["domains"] if facts else ()
    vms = [
        NovaVm(id=domain["uuid"], name=domain["server_name"], project_id=domain["project_id"], project=domain["project_name"], host=host)
        for domain in domains
    ]
    return vms, about["state"] in ("known", "not_applicable")


def owner_of(vm: NovaVm) -> Owner:
    return Owner(vm["id"], vm["name"], vm["project_id"], vm["project"])


def late_names(record: Record) -> Cache[list[Owner]]:
    """What Nova told after the diagnosis. It is kept apart from the manifest, so that it outdates no finding."""
    return Cache(record, "names", list[Owner], key="")


def with_late_names(vms: Iterable[Vm], record: Record) -> list[Vm]:
    directory = NameDirectory()
    directory.add(late_names(record).read() or ())

    def named(vm: Vm) -> Vm:
        owner = directory.owner(vm.server, vm.project)
        if vm.server_name or not owner.server_name:
            return replace(vm, project_name=vm.project_name or owner.project_name)
        return replace(vm, name=names.quoted(*filter(None, (owner.project_name, owner.server_name))), **asdict(owner))

    return list(map(named, vms))
