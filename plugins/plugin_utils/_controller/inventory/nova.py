# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read-only queries to Nova for the names and states of VMs and compute hosts, and to Keystone for project names."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime
from functools import partial
from http import HTTPStatus
from itertools import takewhile
from typing import Any
from urllib.parse import quote

from msgspec import Struct
from msgspec.structs import replace

from .client import ApiError
from .login import query_openstack, why_failed
from .nova_vms import DELETED, STOPPED_STATUSES, UNKNOWN, NovaState, NovaVm

_Get = Callable[[str], Any]  # sends a request to Nova, and returns the response


class ComputeHosts(Struct, frozen=True):
    """Compute hosts that are out of service, under the names that Nova uses."""

    disabled: list[str]  # by an operator
    idle: list[str]  # none of their VMs is meant to be running


# How the reason begins when Nova's libvirt driver, its count of failed builds, or Masakari has disabled a service.
_AUTOMATIC_REASONS = ("AUTO: ", "Auto-disabled", "Masakari")
# The actions that stop a VM, or that start or replace its domain.
_POWER_ACTIONS = ("stop", "start", "reboot", "rebuild", "resize", "migrate", "evacuate", "unshelve")
_MAX_WITNESSES = 10
_SHARE_OF_ONE_VM = 0.4  # of the deadline: a VM in a dead cell can hang its request, which must leave time for the others
OTHER_CLOUD = "it shows no VM of this cloud, so it may be another cloud's: check OS_REGION_NAME and OS_CLOUD"


def compute_hosts(cloud: str, is_in_maintenance: Callable[[str], bool], deadline_s: float) -> ComputeHosts:
    """Fetch the compute hosts that an operator has disabled in Nova, and the out-of-service hosts whose VMs are all stopped.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.
        is_in_maintenance: Returns whether the user has declared a host to be in maintenance. Only such hosts and disabled hosts have
            their VMs checked.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """

    def query(connection: Any) -> ComputeHosts:
        """List the nova-compute services, and check whether each disabled or in-maintenance host has only stopped VMs."""
        response = connection.compute.get("/os-services", params={"binary": "nova-compute"})
        response.raise_for_status()
        services = response.json()["services"]
        disabled = [str(service["host"]) for service in services if _was_disabled_by_operator(service)]
        # Hosts that Nova shows as up are included, because a host stays up for service_down_time after it is switched off.
        hosts = [str(service["host"]) for service in services]
        out_of_service = [host for host in hosts if host in disabled or is_in_maintenance(host)]
        return ComputeHosts(disabled=disabled, idle=[host for host in out_of_service if _is_idle(connection, host)])

    return query_openstack(cloud, deadline_s, "listing Nova's compute services", query)


def _was_disabled_by_operator(service: Mapping[str, Any]) -> bool:
    """Return whether a nova-compute service was disabled by a person, rather than automatically after a failure."""
    return service["status"] == "disabled" and not (service.get("disabled_reason") or "").startswith(_AUTOMATIC_REASONS)


def _is_idle(connection: Any, host: str) -> bool:
    """Return whether Nova confirms that all VMs on a compute host are stopped.

    An empty list is no proof, because Nova omits the cells that it cannot reach. Nor is a list with more than one page, or an error.
    """
    response = connection.compute.get("/servers/detail", params={"all_tenants": "1", "host": host})
    page = response.json() if response.ok else {"servers": []}
    is_complete = bool(page["servers"]) and not page.get("servers_links")  # the links lead to further pages
    return is_complete and all(vm["status"] in STOPPED_STATUSES for vm in page["servers"])


def vm_states(cloud: str, uuids: Collection[str], deadline_s: float, own_vms: Sequence[str] = ()) -> dict[str, NovaState]:
    """Fetch the states of VMs from Nova, keyed by UUID. A VM without an answer gets the status UNKNOWN, with the reason as its `fault`.

    A VM that Nova does not find gets the status DELETED only if this is the cloud's Nova, which it shows by knowing another of its VMs.
    The VM is left out if the credentials are limited to one project, because Nova responds in the same way for another project's VM.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.
        own_vms: The UUIDs of some VMs of this cloud that are likely to exist.
    """
    states: dict[str, NovaState | None] = {}
    end_s = time.monotonic() + deadline_s

    def query(connection: Any) -> None:
        get = partial(connection.compute.get, timeout=deadline_s * _SHARE_OF_ONE_VM, connect_retries=0)
        not_found = []
        for uuid in takewhile(lambda _uuid: time.monotonic() < end_s, uuids):
            if state := _state_of(get, uuid):
                states[uuid] = state
            else:
                not_found.append(uuid)
        if not_found and not _sees_all_projects(connection):
            states.update(dict.fromkeys(not_found))
        elif not_found:
            has_answered = any(state and not state.is_unknown for state in states.values())
            is_own = has_answered or _knows_any(get, [uuid for uuid in own_vms if uuid not in not_found])
            states.update(dict.fromkeys(not_found, NovaState(DELETED) if is_own else NovaState(UNKNOWN, fault=OTHER_CLOUD)))

    unanswered = NovaState(UNKNOWN, fault=f"time ran out after {deadline_s:g} s")
    try:
        query_openstack(cloud, deadline_s, "querying the state of VMs", query)
    except ApiError as error:
        unanswered = NovaState(UNKNOWN, fault=str(error))
    return {uuid: state for uuid in uuids if (state := states.get(uuid, unanswered))}


def _state_of(get: _Get, uuid: str) -> NovaState | None:
    """Return the state of one VM, which is UNKNOWN if the request fails, or None if Nova does not find it."""
    try:
        vm, date = _fetch_vm(get, uuid)
        state = _parse_state(vm, date) if vm else None
    except Exception as error:
        return NovaState(UNKNOWN, fault=why_failed(error))
    if state and state.is_recently_shut_off:
        with suppress(Exception):  # the diagnosis then warns that it is not known who has stopped the VM
            return _with_last_stop(get, uuid, state)
    return state


def knows_any(cloud: str, uuids: Sequence[str], deadline_s: float) -> bool:
    """Return whether Nova shows one of the first of these VMs, which proves that it is their cloud's.

    Without OS_REGION_NAME, keystoneauth takes any region's Nova. The names of hosts would prove nothing, because regions repeat them.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """
    return query_openstack(cloud, deadline_s, "querying the state of VMs", lambda connection: _knows_any(connection.compute.get, uuids))


def _knows_any(get: _Get, uuids: Sequence[str]) -> bool:
    return any(get(_path_of(uuid)).ok for uuid in uuids[:_MAX_WITNESSES])


def _path_of(uuid: str) -> str:
    return f"/servers/{quote(uuid, safe='')}"


def _with_last_stop(get: _Get, uuid: str, state: NovaState) -> NovaState:
    """Add to a VM's state who has stopped it since its last start, and when, if Nova shows that.

    Nova's own requests have no user. The time of the VM's last update will not do, because renaming or locking it renews that.
    """
    response = get(f"{_path_of(uuid)}/os-instance-actions")
    response.raise_for_status()
    succeeded = (action for action in response.json()["instanceActions"] if not action.get("message"))
    starts_and_stops = [action for action in succeeded if action["action"] in _POWER_ACTIONS]
    latest = max(starts_and_stops, key=lambda action: action["start_time"], default=None)
    if latest is None or latest["action"] != "stop":
        return state
    stopped_s = _age_s(datetime.fromisoformat(latest["start_time"]).replace(tzinfo=UTC), response.headers.get("Date"))
    return replace(state, stopped_by="user" if latest["user_id"] else "nova", unchanged_s=stopped_s)


def _age_s(then: datetime, now: str | None) -> int | None:
    """Return the seconds from a time to that in a response's Date header, so that both are by Nova's clock; None without the header."""
    return round((parsedate_to_datetime(now) - then).total_seconds()) if now else None


def list_states(cloud: str, statuses: Collection[str], deadline_s: float) -> dict[str, NovaState]:
    """List the states of all projects' VMs that have one of these statuses, keyed by UUID.

    Unlike vm_states(), this takes one request for a thousand VMs. But it may lack `fault`, lacks `stopped_by`, and proves nothing about a
    VM that it leaves out. It is empty if the credentials are limited to one project, and ends early if a later page fails.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """

    def query(connection: Any) -> dict[str, NovaState]:
        states: dict[str, NovaState] = {}
        filters = {"all_tenants": "1", "status": sorted(statuses)}
        while True:
            response = connection.compute.get("/servers/detail", params=filters)
            if response.status_code == HTTPStatus.FORBIDDEN or (states and not response.ok):
                return states
            response.raise_for_status()
            page = response.json()
            found = {vm["id"]: _parse_state(vm, response.headers.get("Date")) for vm in page["servers"] if vm["id"] not in states}
            states |= found
            if not found or not page.get("servers_links"):
                return states
            filters["marker"] = page["servers"][-1]["id"]

    return query_openstack(cloud, deadline_s, "listing the states of VMs", query)


def _sees_all_projects(connection: Any) -> bool:
    """Return whether Nova lists the VMs of all projects, and treats the user as an administrator.

    A policy may allow anybody to ask for all projects, so the response must also have a field that only administrators see.
    """
    response = connection.compute.get("/servers/detail", params={"all_tenants": "1", "limit": "1"})
    if response.status_code == HTTPStatus.FORBIDDEN:
        return False
    response.raise_for_status()
    # An empty list shows no limit. It cannot lead to DELETED either, because such a Nova knows no VM of this cloud.
    return all("OS-EXT-SRV-ATTR:host" in vm for vm in response.json()["servers"])


def _fetch_vm(get: _Get, uuid: str) -> tuple[Mapping[str, Any] | None, str | None]:
    """Return Nova's server object, or None if Nova does not find the VM, and the response's Date header.

    Each VM takes its own request, because Nova's list of servers can omit the `fault` field (see docs/reference/pitfalls.md).
    """
    response = get(_path_of(uuid))
    # A 404 without Nova's fault in its body comes from a proxy or a wrong URL, and is an error like any other.
    if response.status_code == HTTPStatus.NOT_FOUND and "itemNotFound" in response.text:
        return None, None
    response.raise_for_status()
    return response.json()["server"], response.headers.get("Date")


def _parse_state(vm: Mapping[str, Any], now: str | None) -> NovaState:
    """Convert Nova's server object into a NovaState.

    Args:
        now: The response's Date header, so that the time since the last update is measured on Nova's clock. None if it is missing.
    """
    if vm["status"] == UNKNOWN:  # from microversion 2.69, with few other fields
        return NovaState(UNKNOWN, fault="Nova cannot reach its cell")
    is_paused = vm.get("OS-EXT-STS:vm_state") == "paused"  # during a live migration, its status is MIGRATING
    updated = datetime.strptime(vm["updated"], "%Y-%m-%dT%H:%M:%S%z")
    return NovaState(
        status="PAUSED" if is_paused else vm["status"],
        task=vm.get("OS-EXT-STS:task_state") or "",
        fault=vm.get("fault", {}).get("message") or "",
        host=vm.get("OS-EXT-SRV-ATTR:host") or "",
        unchanged_s=_age_s(updated, now),
    )


def look_up_names(cloud: str, uuids: Collection[str], deadline_s: float) -> list[NovaVm]:
    """Fetch the names of VMs and of their projects, leaving out VMs that Nova does not show.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """

    def query(connection: Any) -> Iterator[NovaVm]:
        projects = _project_names(connection, is_needed=False)
        for uuid in uuids:
            with suppress(Exception):  # one VM in a dead cell must not cost the names of the others
                if vm := _fetch_vm(connection.compute.get, uuid)[0]:
                    project = vm["tenant_id"]
                    yield NovaVm(id=uuid, name=str(vm["name"]), project_id=project, project=projects.get(project), host=None)

    return query_openstack(cloud, deadline_s, "querying the names of VMs", lambda connection: list(query(connection)))


def find_vms(cloud: str, names: Collection[str] | None, deadline_s: float) -> list[NovaVm]:
    """Search all projects for VMs with these names; the match is loose, so the result may include others.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.
        names: NAME or PROJECT/NAME for each VM, in lower case and possibly with * and ?, or None to list all VMs.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """
    return query_openstack(cloud, deadline_s, "listing the VMs of all projects", lambda connection: list(_list_vms(connection, names)))


def _project_names(connection: Any, *, is_needed: bool) -> dict[str, str]:
    """Return the names of projects by ID. If Keystone does not list them, return none unless they are needed."""
    try:
        identity = connection.identity
        # Version 2 of Keystone's API calls them tenants.
        return {project.id: project.name for project in (identity.projects() if hasattr(identity, "projects") else identity.tenants())}
    except Exception:
        if is_needed:
            raise
        return {}


def _list_vms(connection: Any, names: Collection[str] | None) -> Iterator[NovaVm]:
    """Yield the VMs in any project that loosely match one of the names (NAME or PROJECT/NAME), or all VMs for None."""
    projects = _project_names(connection, is_needed=names is None or any("/" in name for name in names))
    queries: list[dict[str, str]] = [{}]  # no filter
    if names is not None:
        queries = [query for name in names for query in _name_filters(name, projects)]
    for query in queries:
        for vm in connection.compute.servers(all_projects=True, **query):
            project = projects.get(vm.project_id)
            yield NovaVm(id=vm.id, name=vm.name, project_id=vm.project_id, project=project, host=vm.compute_host)


def _name_filters(name: str, projects: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Yield the Nova query parameters that search for a VM given as NAME or PROJECT/NAME, in lower case.

    PROJECT is an ID or a name. It can match several projects, because projects in different domains can share a name.

    Args:
        projects: The project names by ID.
    """
    project, slash, rest = name.partition("/")
    if not slash or "*" in project or "?" in project:
        yield {"name": _name_regex(rest if slash else name)}
    for project_id, project_name in projects.items():
        for prefix in (f"{project_id}/".lower(), f"{project_name}/".lower()):
            if name.startswith(prefix):
                yield {"name": _name_regex(name.removeprefix(prefix)), "project_id": project_id}


def _name_regex(name: str) -> str:
    """Build a case-insensitive regular expression for Nova's name filter: "db 1" becomes "^[dD][bB].+1$".

    Nova's database evaluates the expression, so special characters are replaced by wildcards instead of being escaped.
    """
    with_wildcards = re.sub(r"[^a-z0-9_-]+", lambda special: ".*" if "*" in special[0] else ".+", name)
    return "^" + "".join(f"[{char}{char.upper()}]" if char.isalpha() else char for char in with_wildcards) + "$"
