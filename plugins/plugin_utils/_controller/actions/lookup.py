# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the names in a question into the UUIDs of servers before NSDB is read, because NSDB has no such names.

Nova is asked first. For a name that it does not give, every compute host lists its guests. Only the servers that fit enter the record.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from msgspec import structs

from ....module_utils._host.collector.command import Output
from ....module_utils._host.redaction.outputs import Pseudonymiser
from ..diagnosis.types import Diagnosis
from ..inventory import nova
from ..inventory.client import ApiError
from ..inventory.login import has_openstack_settings
from ..inventory.servers import Server
from ..network.endpoint import free_name
from ..record.manifest import Lookup, NovaHosts, SoughtName
from ..record.record import Record
from ..record.untrusted import as_dict
from ..run.rules import Rules
from ..run.server_names import directory_of, late_names, owner_of, resolve_names, servers_on
from ..texts import plain, t
from ..topology.model import Directory, group_by
from ..trace.endpoints.resolve import ResolvedEndpoint, host_key
from . import common
from .current_run import chosen_cloud
from .errors import one_line

Note = Callable[[str], None]

_SOUGHT_FILE = "plan/sought.json"  # the manifest is too large to be read for each host
_SEARCH_S = 15
_LISTING_S = 60  # for all servers of the cloud
_MOST_STATES = 100
_MOST_NAMES = 20
_SECONDS_PER_STATE = 0.5


def begin(record: Record, asked: Iterable[str], is_replay: bool, note: Note) -> list[str]:
    """Ask Nova, and save its answer. Returns the hosts that must list their guests. Raises RecordError."""
    lookup = Lookup([SoughtName(name) for name in _free_names(asked)])
    if not lookup.unknown:
        return []
    if not is_replay:
        servers, lookup.gaps = _ask_nova(lookup.unknown, note)
        in_inventory = {host_key(host): host for host in record.hosts()}
        resolve_names(lookup, [{**server, "host": in_inventory.get(host_key(server["host"]))} for server in servers])
    record.update_manifest({"lookup": lookup})
    return _seek(record, lookup.unknown) if lookup.unknown else []


def answer_of(record: Record, host: str, outputs: Iterable[Output]) -> dict[str, Any]:
    """A compute host's task result. servers: its VMs that may match the names saved by _seek(); listed: libvirt's list was complete."""
    servers, is_complete = servers_on(host, {(output.item, output.round): output for output in outputs})
    sought = " ".join(record.read_json(_SOUGHT_FILE) or ())

    def may_fit(server: Server) -> bool:
        return any(word.lower() in sought for word in (server["id"], server["name"], server["project"]) if word)

    return {"servers": list(filter(may_fit, servers)), "listed": is_complete}


def finish(record: Record, task_vars: Mapping[str, Any], note: Note) -> None:
    """Save what the compute hosts have answered, if they were asked. Raises RecordError."""
    lookup = record.run.lookup
    if not lookup.unknown:
        return
    answers = _answers(record, task_vars)
    resolve_names(lookup, [server for answer in answers.values() for server in answer.get("servers", ())])
    silent = [host for host, answer in answers.items() if not answer.get("listed")]
    if silent:
        lookup.gaps.append(t("lookup.unlisted", n=len(silent)))
        note(t("lookup.silent", hosts=plain.hosts(silent)))
    if record.run.left_out:
        lookup.gaps.append(t("lookup.limited"))
    record.update_manifest({"lookup": lookup})


def seek_unplugged(record: Record, ports: Iterable[ResolvedEndpoint]) -> list[str]:
    """Search for VMs with an inactive or unbound port, which are stopped or run elsewhere. Returns hosts to ask. Raises RecordError."""
    servers = {port["server"] for port in ports if port["server"] and (port["active"] is False or not port["host_id"])}
    return _seek(record, sorted(servers)) if servers else []


def finish_unplugged(record: Record, hosts_by_id: Mapping[str, str | None], server_id: str, task_vars: Mapping[str, Any]) -> None:
    """Save which hosts have that server, and which do not. hosts_by_id: their inventory names. Raises RecordError."""
    answers = _answers(record, task_vars)
    found = [server for answer in answers.values() for server in answer.get("servers", ()) if server["id"] == server_id]
    without_it = {host for host, answer in answers.items() if answer.get("listed")} - {server["host"] for server in found}
    lookup = record.run.lookup
    lookup.names = [sought for sought in lookup.names if sought.name != server_id]
    lookup.names.append(SoughtName(server_id, found))
    lookup.absent[server_id] = sorted(host_id for host_id, host in hosts_by_id.items() if host in without_it)
    record.update_manifest({"lookup": lookup})


def ask_for_states(record: Record, servers: Iterable[str | None], note: Note) -> None:
    """Save Nova's state of these servers (UUIDs, at most _MOST_STATES), if there are credentials. Raises RecordError."""
    cloud = chosen_cloud()
    uuids = list(dict.fromkeys(filter(None, servers)))[:_MOST_STATES]
    if not uuids or not has_openstack_settings(cloud):
        return
    try:
        states = nova.server_states(cloud, uuids, _SEARCH_S + len(uuids) * _SECONDS_PER_STATE)
    except ApiError as error:
        note(plain.plain(t("lookup.no_states", why=error)))
        return
    # A fault may quote a command line, or the URL of a database.
    redact = Pseudonymiser(secrets.token_bytes(32)).scrub_text
    lookup = record.run.lookup
    lookup.states = {uuid: structs.replace(state, fault=state.fault and one_line(redact(state.fault))) for uuid, state in states.items()}
    record.update_manifest({"lookup": lookup})


def ask_for_names(record: Record, diagnosis: Diagnosis, note: Note) -> bool:
    """Save the names of the first affected servers that no host has named, if there are credentials. Returns whether there are any."""
    cloud = chosen_cloud()
    affected = (vm for cause in diagnosis["causes"] for vm in cause["impact"]["vms"])
    uuids = list(dict.fromkeys(vm["server"] for vm in affected if vm["server"] and not vm["server_name"]))[:_MOST_NAMES]
    if not uuids or not has_openstack_settings(cloud):
        return False
    try:
        servers = nova.name_servers(cloud, uuids, _SEARCH_S)
    except ApiError as error:
        note(plain.plain(t("lookup.no_nova", why=error)))
        return False
    return bool(servers) and late_names(record).write(list(map(owner_of, servers)))


def ask_for_maintenance(record: Record, note: Note) -> None:
    """Save which compute hosts Nova has as disabled or idle, if there are credentials. Raises RecordError."""
    cloud = chosen_cloud()
    hosts = record.hosts_in("compute")
    if not hosts or not has_openstack_settings(cloud):
        return
    by_short_name = group_by(hosts, host_key)
    declared = set(filter(Rules.of(record).is_in_maintenance, hosts))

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


def hosts_with_servers(record: Record) -> set[str]:
    """The hosts on which the lookup has found a server of the question, wherever its ports are bound."""
    found = {server["host"] for server in record.run.lookup.servers}
    return {host for host in record.hosts() if host in found}


def directory_for_module(record_path: str, asked: Iterable[str] | None, note: Note) -> Directory:
    """The names for a module, which cannot ask other hosts: from a record if one is given, else from Nova. Raises UserError.

    asked  the ends of its questions; None for the names of all servers
    """
    if record_path:
        return directory_of(common.open_record(record_path))
    directory = Directory()
    names = None if asked is None else _free_names(asked)
    if names is None or names:
        servers, directory.gaps = _ask_nova(names, note)
        directory.add(map(owner_of, servers))
    return directory


def _ask_nova(names: Collection[str] | None, note: Note) -> tuple[list[Server], list[str]]:
    """The servers that may match these names (None: all), and a list with the reason if Nova could not be asked."""
    cloud = chosen_cloud()
    if not has_openstack_settings(cloud):
        return [], [t("lookup.no_credentials")]
    try:
        return nova.find_servers(cloud, names, _LISTING_S if names is None else _SEARCH_S), []
    except ApiError as error:
        note(plain.plain(t("lookup.no_nova", why=error)))
        return [], [t("lookup.no_nova", why="")]


def _seek(record: Record, names: list[str]) -> list[str]:
    """Tell answer_of() what to look for. Returns the hosts to ask."""
    record.write_json(_SOUGHT_FILE, names)
    return record.hosts_in("compute")


def _answers(record: Record, task_vars: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """By compute host, the result of answer_of(). It is not templated, because the names are a tenant's text."""
    return {host: as_dict(task_vars["hostvars"].raw_get(host).get("midonet_guests")) for host in record.hosts_in("compute")}


def _free_names(asked: Iterable[str]) -> list[str]:
    return sorted(set(filter(None, map(free_name, asked))))
