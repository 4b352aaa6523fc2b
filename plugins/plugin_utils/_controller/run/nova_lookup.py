# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask Nova for what NSDB does not have: the names and states of VMs, and the hosts that are disabled."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Iterable

from msgspec import structs

from ....module_utils._host.redaction.outputs import Pseudonymiser
from ..diagnosis.types import Diagnosis
from ..inventory import nova
from ..inventory.client import ApiError
from ..inventory.login import has_openstack_settings
from ..inventory.nova_vms import NovaVm
from ..network.endpoint import extract_vm_name
from ..record.manifest import NovaHosts
from ..record.record import Record
from ..texts import plain, t
from ..topology.model import NameDirectory, group_by
from ..trace.endpoints.resolve import host_key
from . import loaders
from .check_config import CheckConfig
from .errors import one_line
from .vm_names import directory_of, late_names, owner_of

Note = Callable[[str], None]

_SEARCH_S = 15
_LISTING_S = 60  # for all servers of the cloud
_MAX_STATES = 100
_MAX_NAMES = 20
_SECONDS_PER_STATE = 0.5


def fetch_vm_states(record: Record, vm_ids: Iterable[str | None], cloud: str, note: Note) -> None:
    """Save Nova's state of these servers (UUIDs, at most _MAX_STATES), if there are credentials. Raises RecordError."""
    uuids = list(dict.fromkeys(filter(None, vm_ids)))[:_MAX_STATES]
    if not uuids or not has_openstack_settings(cloud):
        return
    try:
        states = nova.vm_states(cloud, uuids, _SEARCH_S + len(uuids) * _SECONDS_PER_STATE)
    except ApiError as error:
        note(plain.plain(t("lookup.no_states", why=error)))
        return
    # A fault may quote a command line, or the URL of a database.
    redact = Pseudonymiser(secrets.token_bytes(32)).scrub_text
    lookup = record.run.lookup
    lookup.states = {uuid: structs.replace(state, fault=state.fault and one_line(redact(state.fault))) for uuid, state in states.items()}
    record.update_manifest({"lookup": lookup})


def fetch_vm_names(record: Record, diagnosis: Diagnosis, cloud: str, note: Note) -> bool:
    """Save the names of the first affected servers that no host has named, if there are credentials. Returns whether there are any."""
    affected = (vm for cause in diagnosis["causes"] for vm in cause["impact"]["vms"])
    uuids = list(dict.fromkeys(vm["server"] for vm in affected if vm["server"] and not vm["server_name"]))[:_MAX_NAMES]
    if not uuids or not has_openstack_settings(cloud):
        return False
    try:
        vms = nova.look_up_names(cloud, uuids, _SEARCH_S)
    except ApiError as error:
        note(plain.plain(t("lookup.no_nova", why=error)))
        return False
    return bool(vms) and late_names(record).write(list(map(owner_of, vms)))


def fetch_maintenance_state(record: Record, cloud: str, note: Note) -> None:
    """Save which compute hosts Nova has as disabled or idle, if there are credentials. Raises RecordError."""
    hosts = record.hosts_in("compute")
    if not hosts or not has_openstack_settings(cloud):
        return
    by_short_name = group_by(hosts, host_key)
    declared = set(filter(CheckConfig.of(record).is_in_maintenance, hosts))

    def in_inventory(name: str) -> str:
        namesakes = [name] if name in hosts else by_short_name.get(host_key(name), [])
        return namesakes[0] if len(namesakes) == 1 else ""

    try:
        in_nova = nova.compute_hosts(cloud, lambda name: in_inventory(name) in declared, _SEARCH_S)
    except ApiError as error:
        note(plain.plain(t("service.no_nova", why=error)))
        return
    # A gateway or a server is not out of service because it takes no more VMs.
    disabled = [host for host in map(in_inventory, in_nova.disabled) if record.planned(host).groups == ["compute"]]
    record.update_manifest({"nova": NovaHosts(disabled, idle=list(filter(None, map(in_inventory, in_nova.idle))))})


def hosts_with_vms(record: Record) -> set[str]:
    """The hosts on which the lookup has found a server of the question, wherever its ports are bound."""
    found = {vm["host"] for vm in record.run.lookup.vms}
    return {host for host in record.hosts() if host in found}


def directory_for_module(record_path: str, asked: Iterable[str] | None, cloud: str, note: Note) -> NameDirectory:
    """The names for a module, which cannot ask other hosts: from a record if one is given, else from Nova. Raises UserError.

    asked  the ends of its questions; None for the names of all servers
    """
    if record_path:
        return directory_of(loaders.open_record(record_path))
    directory = NameDirectory()
    names = None if asked is None else free_names(asked)
    if names is None or names:
        vms, directory.gaps = fetch_vms(names, cloud, note)
        directory.add(map(owner_of, vms))
    return directory


def fetch_vms(names: Collection[str] | None, cloud: str, note: Note) -> tuple[list[NovaVm], list[str]]:
    """The servers that may match these names (None: all), and a list with the reason if Nova could not be asked."""
    if not has_openstack_settings(cloud):
        return [], [t("lookup.no_credentials")]
    try:
        return nova.find_vms(cloud, names, _LISTING_S if names is None else _SEARCH_S), []
    except ApiError as error:
        note(plain.plain(t("lookup.no_nova", why=error)))
        return [], [t("lookup.no_nova", why="")]


def free_names(asked: Iterable[str]) -> list[str]:
    return sorted(set(filter(None, map(extract_vm_name, asked))))
