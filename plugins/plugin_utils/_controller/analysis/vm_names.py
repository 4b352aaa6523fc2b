# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect the names of VMs and projects in a record, from the run's name lookup and from libvirt on its compute hosts."""

from __future__ import annotations

from collections import Counter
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

LATE_NAMES = "names"  # the file in findings/
(LIBVIRT_COMMAND,) = SUBSYSTEMS["libvirt"].commands


def resolve_names(lookup: Lookup, vms: list[NovaVm]) -> None:
    """Match each unresolved name in the lookup against `vms`, and store the matching VMs in the lookup."""
    directory = NameDirectory()
    directory.add(map(owner_of, vms))
    for queried in lookup.names:
        matching_ids = set(directory.vms_named(queried.name))
        # The project's name may be known only from another of its VMs.
        queried.servers = queried.servers or [
            {**vm, "project": vm["project"] or directory.owner(vm["id"]).project_name} for vm in vms if vm["id"] in matching_ids
        ]


def directory_of_lookup(lookup: Lookup) -> NameDirectory:
    """Build a directory of the VM names and states that the run looked up in Nova or libvirt, and of the gaps in that search."""
    uuids = {queried.name: sorted({str(vm["id"]) for vm in queried.servers}) for queried in lookup.names}
    directory = NameDirectory(resolved=uuids, gaps=list(lookup.gaps), absent=dict(lookup.absent))
    directory.set_states(lookup.states)
    directory.add(map(owner_of, lookup.vms))
    return directory


def directory_of(record: Record) -> NameDirectory:
    """Return a directory of all VM and project names in a record.

    The results of the run's lookup take precedence, because Nova's names are newer than libvirt's.
    """
    with record.files.keep_open("hosts"):
        keys = {host: key for host in record.hosts() if (key := record.evidence_cache_key(host, LIBVIRT_COMMAND))}
        libvirt_owners = record.memo("libvirt", keys, lambda: list(_owners_in_libvirt(record, keys)))
    directory = record.memo("names", (keys, to_json(record.run.lookup)), lambda: directory_of_lookup(record.run.lookup))
    directory.add(libvirt_owners)
    return directory


def _owners_in_libvirt(record: Record, hosts: Iterable[str]) -> Iterator[Owner]:
    """Yield the UUID, name and project of each VM in the recorded libvirt output of these hosts."""
    for host in hosts:
        vms, _is_complete = vms_on(host, record.outputs_in_file_of(host, LIBVIRT_COMMAND))
        yield from map(owner_of, vms)


def vms_on(host: str, outputs: Outputs) -> tuple[list[NovaVm], bool]:
    """Return the VMs in a host's libvirt output, running or not, and whether the list is complete."""
    facts, status = build_subsystem("libvirt", outputs, {"name": host, "groups": ["compute"]})
    domains: Iterable[Mapping[str, Any]] = facts["domains"] if facts else ()
    vms = [
        NovaVm(id=domain["uuid"], name=domain["server_name"], project_id=domain["project_id"], project=domain["project_name"], host=host)
        for domain in domains
    ]
    return vms, status["state"] in ("known", "not_applicable")


def running_vm_ids(outputs: Outputs) -> list[str]:
    """Return the UUIDs of the VMs that run according to a host's libvirt output."""
    facts, _status = build_subsystem("libvirt", outputs, {"groups": ["compute"]})
    return [domain["uuid"] for domain in (facts["domains"] if facts else ()) if domain["state"] == "running"]


def owner_of(vm: NovaVm) -> Owner:
    """Convert a VM to an Owner, which holds the IDs and names of the VM and project that a port belongs to."""
    return Owner(vm["id"], vm["name"], vm["project_id"], vm["project"])


def late_names(record: Record) -> Cache[list[Owner]]:
    """Return the cache of the VM names that were fetched from Nova after the diagnosis.

    They are stored outside the manifest, so that adding them does not invalidate the cached findings.
    """
    return Cache(record, LATE_NAMES, list[Owner], key="")


def with_late_names(vms: Iterable[Vm], record: Record) -> list[Vm]:
    """Return the VMs, with missing VM and project names filled in from those fetched from Nova after the diagnosis."""
    directory = NameDirectory()
    directory.add(late_names(record).read() or ())
    vms = list(vms)
    late_owners = (directory.owner(vm.server, vm.project) for vm in vms if not vm.server_name)
    port_counts = Counter(names.vm(owner) for owner in (*late_owners, *map(_known_owner, vms)) if owner.server_name)

    def with_names(vm: Vm) -> Vm:
        """Fill in the VM's name and display name if it has none and Nova has one; otherwise fill in only a missing project name."""
        owner = directory.owner(vm.server, vm.project)
        if vm.server_name or not owner.server_name:
            return replace(vm, project_name=vm.project_name or owner.project_name)
        name = names.vm(owner)
        return replace(vm, name=name if port_counts[name] == 1 else names.on_port(name, vm.port), **asdict(owner))

    return list(map(with_names, vms))


def _known_owner(vm: Vm) -> Owner:
    return Owner(vm.server, vm.server_name, vm.project, vm.project_name)
