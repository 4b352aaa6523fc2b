# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read-only queries to Nova for the names and states of VMs and compute hosts, and to Keystone for project names."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

from msgspec import Struct
from msgspec.structs import replace

from .login import query_openstack
from .nova_vms import DELETED, STOPPED_STATUSES, NovaState, NovaVm


class ComputeHosts(Struct, frozen=True):
    """Compute hosts that are out of service, under the names that Nova uses."""

    disabled: list[str]  # by an operator
    idle: list[str]  # none of their VMs is meant to be running


# How the reason begins when Nova's libvirt driver, its count of failed builds, or Masakari has disabled a service.
_AUTOMATIC_REASONS = ("AUTO: ", "Auto-disabled", "Masakari")
# The actions that stop a VM, or that start or replace its domain.
_POWER_ACTIONS = ("stop", "start", "reboot", "rebuild", "resize", "migrate", "evacuate", "unshelve")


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
        services = _get_json(connection, "/os-services", binary="nova-compute")["services"]
        disabled = [str(service["host"]) for service in services if _was_disabled_by_operator(service)]
        # Hosts that Nova shows as up are included, because a host stays up for service_down_time after it is switched off.
        hosts = [str(service["host"]) for service in services]
        out_of_service = [host for host in hosts if host in disabled or is_in_maintenance(host)]
        return ComputeHosts(disabled=disabled, idle=[host for host in out_of_service if _is_idle(connection, host)])

    return query_openstack(cloud, deadline_s, "listing Nova's compute services", query)


def _was_disabled_by_operator(service: Mapping[str, Any]) -> bool:
    """Return whether a nova-compute service was disabled by a person, rather than automatically after a failure."""
    return service["status"] == "disabled" and not (service["disabled_reason"] or "").startswith(_AUTOMATIC_REASONS)


def _is_idle(connection: Any, host: str) -> bool:
    """Return whether Nova confirms that all VMs on a compute host are stopped.

    An empty list is no proof, because Nova omits the cells that it cannot reach. Nor is a list with more than one page.
    """
    page = _get_json(connection, "/servers/detail", all_tenants="1", host=host)
    is_complete = bool(page["servers"]) and not page.get("servers_links")  # the links lead to further pages
    return is_complete and all(vm["status"] in STOPPED_STATUSES for vm in page["servers"])


def _get_json(connection: Any, path: str, **query: str) -> Any:
    """Fetch a path from Nova's API and return the parsed JSON, raising an exception for an HTTP error."""
    response = connection.compute.get(path, params=query)
    response.raise_for_status()
    return response.json()


def vm_states(cloud: str, uuids: Collection[str], deadline_s: float) -> dict[str, NovaState]:
    """Fetch the states of VMs from Nova, keyed by UUID.

    A VM that Nova does not find gets the status DELETED. It is left out instead if the credentials are limited to one project, because Nova
    responds in the same way for another project's VM.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """

    def query(connection: Any) -> dict[str, NovaState]:
        details = list(_fetch_vm_details(connection, uuids))
        states = {uuid: _parse_state(vm, date) for uuid, vm, date in details if vm}
        states |= {uuid: _with_last_stop(connection, uuid, state) for uuid, state in states.items() if state.is_recently_shut_off}
        not_found = [uuid for uuid, vm, _date in details if not vm]
        if not_found and _sees_all_projects(connection):
            states |= dict.fromkeys(not_found, NovaState(DELETED))
        return states

    return query_openstack(cloud, deadline_s, "querying the state of VMs", query)


def _with_last_stop(connection: Any, uuid: str, state: NovaState) -> NovaState:
    """Add to a VM's state who has stopped it since its last start, and when, if Nova shows that.

    Nova's own requests have no user. The time of the VM's last update will not do, because renaming or locking it renews that.
    """
    response = connection.compute.get(f"/servers/{quote(uuid, safe='')}/os-instance-actions")
    if response.status_code in (HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND):
        return state
    response.raise_for_status()
    succeeded = (action for action in response.json()["instanceActions"] if not action.get("message"))
    starts_and_stops = [action for action in succeeded if action["action"] in _POWER_ACTIONS]
    latest = max(starts_and_stops, key=lambda action: action["start_time"], default=None)
    if latest is None or latest["action"] != "stop":
        return state
    stopped_s = _age_s(datetime.fromisoformat(latest["start_time"]).replace(tzinfo=UTC), response.headers.get("Date"))
    return replace(state, stopped_by="user" if latest["user_id"] else "nova", unchanged_s=stopped_s)


def _age_s(time: datetime, now: str | None) -> int | None:
    """Return the seconds from a time to that in a response's Date header, so that both are by Nova's clock; None without the header."""
    return round((parsedate_to_datetime(now) - time).total_seconds()) if now else None


def list_states(cloud: str, statuses: Collection[str], deadline_s: float) -> dict[str, NovaState]:
    """List the states of all projects' VMs that have one of these statuses, keyed by UUID.

    Unlike vm_states(), this takes one request for a thousand VMs. But it may lack `fault`, lacks `stopped_by`, and proves nothing about a
    VM that it leaves out. It is empty if the credentials are limited to one project.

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
            if response.status_code == HTTPStatus.FORBIDDEN:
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
    return bool(response.ok) and any("OS-EXT-SRV-ATTR:host" in vm for vm in response.json()["servers"])


def _fetch_vm_details(connection: Any, uuids: Collection[str]) -> Iterator[tuple[str, Mapping[str, Any] | None, str | None]]:
    """Yield (UUID, Nova's server object, the response's Date header) for each VM. The object is None if Nova does not find the VM.

    Each VM takes its own request, because Nova's list of servers can omit the `fault` field (see docs/behaviour.md).
    """
    for uuid in uuids:
        response = connection.compute.get(f"/servers/{quote(uuid, safe='')}")
        # A 404 without Nova's fault in its body comes from a proxy or a wrong URL, and is an error like any other.
        if response.status_code == HTTPStatus.NOT_FOUND and "itemNotFound" in response.text:
            yield uuid, None, None
            continue
        response.raise_for_status()
        yield uuid, response.json()["server"], response.headers.get("Date")


def _parse_state(vm: Mapping[str, Any], now: str | None) -> NovaState:
    """Convert Nova's server object into a NovaState.

    Args:
        now: The response's Date header, so that the time since the last update is measured on Nova's clock. None if it is missing.
    """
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
    """Fetch the names of VMs and of their projects, leaving out VMs that do not exist.

    Args:
        cloud: An entry of clouds.yaml, or "" for the default.

    Raises:
        ApiError: The query failed or took more than `deadline_s` seconds. The message contains no secrets.
    """

    def query(connection: Any) -> Iterator[NovaVm]:
        projects = {project.id: project.name for project in connection.identity.projects()}
        for uuid, vm, _date in _fetch_vm_details(connection, uuids):
            if vm:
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


def _list_vms(connection: Any, names: Collection[str] | None) -> Iterator[NovaVm]:
    """Yield the VMs in any project that loosely match one of the names (NAME or PROJECT/NAME), or all VMs for None."""
    projects = {project.id: project.name for project in connection.identity.projects()}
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
