# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Query Nova for data that NSDB lacks: the names and states of VMs, and the disabled compute hosts.

Nova is optional. Throughout this module, `cloud` is the entry in clouds.yaml, and `note` prints a line if a query fails.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Iterable, Mapping

from msgspec import structs

from ....module_utils._host.redaction.outputs import Pseudonymiser
from ..analysis.analysis import Analysis
from ..analysis.vm_names import directory_of, late_names, owner_of
from ..expectations.ends import compile_pattern
from ..expectations.file import names_for_nova
from ..fleet.vm.guests import vms_not_running
from ..grouping import group_by
from ..inventory import nova
from ..inventory.client import ApiError
from ..inventory.login import has_openstack_settings
from ..inventory.nova_vms import START_COMMANDS, UNKNOWN, NovaState, NovaVm, merge_states
from ..network.endpoint import extract_vm_name
from ..record.diagnosis import Diagnosis
from ..record.manifest import NovaHosts, QueriedName
from ..record.record import Record
from ..texts import plain, sentence
from ..topology.endpoints.resolve import host_key
from ..topology.model import NameDirectory, Topology
from .errors import one_line

Note = Callable[[str], None]

_SEARCH_TIMEOUT_S = 15
_LISTING_TIMEOUT_S = 60  # for listing all VMs of the cloud
_MAX_STATES = 100
_FEW_VMS = 10  # asking about each of so many is quicker than a listing of the cloud
_MAX_NAMES = 20
_SECONDS_PER_STATE = 0.5


def fetch_vm_states(record: Record, vm_ids: Iterable[str | None], topology: Topology, cloud: str, note: Note) -> None:
    """Fetch the states of these VMs from Nova, in order, and save them in the record's manifest.

    The queries stop after _MAX_STATES VMs, not counting those that are down in Nova, of which an old cloud can have any number. Nothing
    happens without OpenStack credentials. A failed query is reported through `note`, and saved as the status UNKNOWN.

    Raises:
        RecordError: The manifest cannot be written.
    """
    uuids = list(dict.fromkeys(filter(None, vm_ids)))
    if not uuids or not has_openstack_settings(cloud):
        return
    if states := _query_states(uuids, topology, cloud, note):
        _save_states(record, states)


def fetch_states_of_stopped_vms(analysis: Analysis, cloud: str, note: Note, incident_ports: Collection[str] = ()) -> None:
    """Fetch the states of all VMs that have a bound port and do not run, and save them in place of any others in the record's manifest.

    Nothing happens without OpenStack credentials. A failed query is reported through `note`, and leaves earlier answers in place.

    Args:
        incident_ports: The ports that open incidents are about. It always matters who has stopped their VMs.

    Raises:
        RecordError: The manifest cannot be written.
    """
    if not has_openstack_settings(cloud):
        return
    vms = vms_not_running(analysis.facts.build_fleet_index())
    vms |= {uuid: True for port in incident_ports if (uuid := analysis.topology.owner(port).server) and uuid in vms}
    earlier = analysis.record.run.lookup.states
    answers = merge_states(earlier, _states_of_many(vms, analysis.topology, cloud, note))
    states = {uuid: state for uuid, state in answers.items() if uuid in vms}
    if states or earlier:
        _save_states(analysis.record, states)


def _states_of_many(vms: Mapping[str, bool], topology: Topology, cloud: str, note: Note) -> dict[str, NovaState]:
    """Return Nova's answers about VMs that do not run, and possibly others, with few requests.

    One listing covers those that are stopped in Nova too. The others are rare and are asked about singly, except in a large outage, which
    takes a second listing.

    Args:
        vms: By UUID, whether more than its own guest may have stopped the VM. Without the listing, only those are asked about.
    """
    stopped = _list_states(START_COMMANDS, cloud, note) if len(vms) > _FEW_VMS else {}
    if stopped is None:
        return _query_states([uuid for uuid in vms if vms[uuid]], topology, cloud, note)
    # It matters who has stopped these. They go first, because they do not count towards the limit.
    recently_stopped = [uuid for uuid in vms if vms[uuid] and uuid in stopped and stopped[uuid].is_recently_shut_off]
    detailed = _query_states(recently_stopped + [uuid for uuid in vms if uuid not in stopped], topology, cloud, note)
    is_large_outage = len(detailed) >= _MAX_STATES and any(state.is_unknown for state in detailed.values())
    active = _list_states(["ACTIVE"], cloud, note) if is_large_outage else None
    return merge_states(stopped, detailed, active or {})


def _list_states(statuses: Collection[str], cloud: str, note: Note) -> dict[str, NovaState] | None:
    """List the states of all VMs with these statuses, or return None if that fails."""
    try:
        return nova.list_states(cloud, statuses, _LISTING_TIMEOUT_S)
    except ApiError as error:
        note(plain.plain(f"Nova could not be queried for the state of its VMs: {error}"))
        return None


def _save_states(record: Record, states: Mapping[str, NovaState]) -> None:
    # Nova's fault message may quote a command line or a database URL, and so contain a password.
    redact = Pseudonymiser(secrets.token_bytes(32)).scrub_text
    lookup = record.run.lookup
    lookup.states = {uuid: structs.replace(state, fault=state.fault and one_line(redact(state.fault))) for uuid, state in states.items()}
    record.update_manifest({"lookup": lookup})


def _query_states(uuids: list[str], topology: Topology, cloud: str, note: Note) -> dict[str, NovaState]:
    """Query Nova in batches, until _MAX_STATES VMs have counted towards the limit or a batch gets no answer. The rest are UNKNOWN.

    Each batch has its own deadline, so a hung Nova costs no more time in a cloud with many leftovers.
    """
    states: dict[str, NovaState] = {}
    own_vms = _own_vms(topology) if uuids else []
    counted = asked = 0
    while asked < len(uuids) and counted < _MAX_STATES:
        batch = uuids[asked : asked + _MAX_STATES]
        found = nova.vm_states(cloud, batch, _SEARCH_TIMEOUT_S + len(batch) * _SECONDS_PER_STATE, own_vms)
        states |= found
        asked += len(batch)
        counted += len(batch) - sum(state.is_down for state in found.values())
    for why in dict.fromkeys(state.fault for state in states.values() if state.is_unknown):
        note(plain.plain(f"Nova could not be queried for the state of its VMs: {why}"))
    return states | dict.fromkeys(uuids[asked:], NovaState(UNKNOWN, fault=f"only {_MAX_STATES} VMs are looked up one by one"))


def _own_vms(topology: Topology) -> list[str]:
    """Return the UUIDs of the cloud's VMs, by which its Nova is recognised. Those of active ports come first: they are likely to exist."""
    ports = sorted(topology.ports.values(), key=lambda port: (not port.is_active, port.id))
    return list(dict.fromkeys(port.server for port in ports if port.server and not topology.has_other_owner(port.id)))


def fetch_vm_names(record: Record, diagnosis: Diagnosis, cloud: str, note: Note) -> bool:
    """Fetch the names of the first affected VMs that are still unnamed in the diagnosis, and save them in the record.

    Returns:
        Whether any names were saved, so that the diagnosis should be rebuilt. False if there are no OpenStack credentials.
    """
    affected = (vm for cause in diagnosis["causes"] for vm in cause["impact"]["vms"])
    uuids = list(dict.fromkeys(vm["vm_id"] for vm in affected if vm["vm_id"] and not vm["vm_name"]))[:_MAX_NAMES]
    if not uuids or not has_openstack_settings(cloud):
        return False
    try:
        vms = nova.look_up_names(cloud, uuids, _SEARCH_TIMEOUT_S)
    except ApiError as error:
        note(plain.plain(sentence(t"Nova could not be queried for names: {error}", t"Nova could not be queried")))
        return False
    if not vms:
        return False
    return late_names(record).write(list(map(owner_of, vms)))


def fetch_maintenance_state(analysis: Analysis, cloud: str, note: Note) -> None:
    """Query Nova for disabled and idle compute hosts, and save their inventory names in the record's manifest.

    Nothing happens without OpenStack credentials. A failed query is only reported through `note`.

    Raises:
        RecordError: The manifest cannot be written.
    """
    record = analysis.record
    hosts = record.hosts_in("compute")
    if not hosts or not has_openstack_settings(cloud):
        return
    by_short_name = group_by(hosts, host_key)
    in_maintenance = set(filter(analysis.config.is_in_maintenance, hosts))

    def inventory_name(name: str) -> str:
        """Return the inventory name of a Nova host, or "" if no host or several hosts match."""
        matches = [name] if name in hosts else by_short_name.get(host_key(name), [])
        return matches[0] if len(matches) == 1 else ""

    try:
        nova_hosts = nova.compute_hosts(cloud, lambda name: inventory_name(name) in in_maintenance, _SEARCH_TIMEOUT_S)
    except ApiError as error:
        note(plain.plain(f"Nova did not report which hosts are disabled: {error}"))
        return
    # A host that is also a gateway or a server stays in service when Nova stops scheduling VMs on it.
    disabled = [host for host in map(inventory_name, nova_hosts.disabled) if record.planned(host).groups == ["compute"]]
    idle = [host for host in map(inventory_name, nova_hosts.idle) if host]
    record.update_manifest({"nova": NovaHosts(disabled, idle=idle)})


def verify_maintenance_state(analysis: Analysis, cloud: str, note: Note) -> None:
    """Forget the hosts that Nova has excused, unless it knows a VM of this cloud. They were fetched before any VM was known.

    Raises:
        RecordError: The manifest cannot be written.
    """
    if analysis.record.run.nova == NovaHosts() or not has_openstack_settings(cloud):
        return
    if why := _why_not_trusted(analysis.topology, cloud):
        note(plain.plain(f"Nova did not report which hosts are disabled: {why}"))
        analysis.record.update_manifest({"nova": NovaHosts()})


def _why_not_trusted(topology: Topology, cloud: str, listed: Collection[str] = ()) -> str:
    """Return why Nova may be another cloud's, or "" if it knows a VM of this one. `listed` has the UUIDs that it is known to have."""
    own_vms = _own_vms(topology)
    if not own_vms or any(uuid in listed for uuid in own_vms):
        return ""
    try:
        return "" if nova.knows_any(cloud, own_vms, _SEARCH_TIMEOUT_S) else nova.OTHER_CLOUD
    except ApiError as error:
        return str(error)


def fetch_vms_of_expectations(analysis: Analysis, cloud: str, note: Note) -> None:
    """Ask Nova for the VMs that the run's expectations name, and save them in the record's manifest.

    libvirt lacks the VMs of a silent host and the shelved ones, and keeps the old name of a renamed one. Nothing happens without OpenStack
    credentials. A failed query is only reported through `note`.

    Raises:
        RecordError: The manifest cannot be written.
    """
    names = names_for_nova(analysis.config.expectations)
    if not names or not has_openstack_settings(cloud):
        return
    vms, gaps = fetch_vms(names, cloud, note)
    if gaps:
        return
    if why := _why_not_trusted(analysis.topology, cloud, {str(vm["id"]) for vm in vms}):
        note(plain.plain(f"Nova was not used for the names in expectations: {why}"))
        return
    lookup = analysis.record.run.lookup
    distinct = {vm["id"]: vm for vm in vms}.values()
    for name in names:
        matches = compile_pattern(name).fullmatch
        lookup.names.append(QueriedName(name, [{**vm, "host": None} for vm in distinct if any(map(matches, owner_of(vm).vm_aliases))]))
    analysis.record.update_manifest({"lookup": lookup})


def hosts_with_vms(record: Record) -> set[str]:
    """Return the hosts on which Nova or libvirt found a VM that the user named, regardless of where its ports are bound."""
    vm_hosts = {vm["host"] for vm in record.run.lookup.vms}
    return {host for host in record.hosts() if host in vm_hosts}


def directory_for_module(record: Record | None, endpoints: Iterable[str] | None, cloud: str, note: Note) -> NameDirectory:
    """Return the names of VMs and projects for an Ansible module, from a record if one is given and otherwise from Nova.

    Unlike a playbook, a module cannot search libvirt on other hosts.

    Args:
        endpoints: The endpoints in the module's arguments, as the user wrote them; None to fetch the names of all VMs.
    """
    if record:
        return directory_of(record)
    directory = NameDirectory()
    names = None if endpoints is None else extract_vm_names(endpoints)
    wants_all_vms = names is None
    if wants_all_vms or names:
        vms, directory.gaps = fetch_vms(names, cloud, note)
        directory.add(map(owner_of, vms))
    return directory


def fetch_vms(names: Collection[str] | None, cloud: str, note: Note) -> tuple[list[NovaVm], list[str]]:
    """Fetch the VMs that may match these names from Nova, or all VMs if `names` is None.

    Returns:
        The VMs, and a list that is empty on success and otherwise holds the reason why Nova could not be queried.
    """
    if not has_openstack_settings(cloud):
        return [], ["the controller has no credentials for Nova"]
    try:
        return nova.find_vms(cloud, names, _LISTING_TIMEOUT_S if names is None else _SEARCH_TIMEOUT_S), []
    except ApiError as error:
        note(plain.plain(sentence(t"Nova could not be queried for names: {error}", t"Nova could not be queried")))
        return [], [sentence(t"Nova could not be queried for names: ", t"Nova could not be queried")]


def extract_vm_names(endpoints: Iterable[str]) -> list[str]:
    """Return the distinct VM names among the endpoints that the user gave, sorted. Addresses, UUIDs and the like are left out."""
    return sorted(set(filter(None, map(extract_vm_name, endpoints))))
