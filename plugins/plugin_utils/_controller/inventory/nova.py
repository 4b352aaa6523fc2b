# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask Nova for the names and states of servers and compute hosts, and Keystone for the names of their projects. It only reads."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from datetime import datetime
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

from msgspec import Struct

from .login import query_openstack
from .nova_vms import NovaState, NovaVm


class ComputeHosts(Struct, frozen=True):
    """Compute hosts that are out of service, under the names that Nova uses."""

    disabled: list[str]  # by an operator
    idle: list[str]  # none of their servers should run


# How the reason begins when Nova's libvirt driver, its count of failed builds, or Masakari has disabled a service.
_AUTOMATIC_REASONS = ("AUTO: ", "Auto-disabled", "Masakari")
_AT_REST = ("SHUTOFF", "SUSPENDED", "SHELVED", "SHELVED_OFFLOADED", "SOFT_DELETED")


def compute_hosts(cloud: str, is_declared: Callable[[str], bool], deadline_s: float) -> ComputeHosts:
    """The disabled and the idle hosts. Raises ApiError, whose text has no secret.

    is_declared  whether the user put a host in maintenance; only those and the disabled hosts are checked for being idle
    """

    def query(connection: Any) -> ComputeHosts:
        services = _get(connection, "/os-services", binary="nova-compute")["services"]
        disabled = [str(service["host"]) for service in services if _was_disabled_by_operator(service)]
        # Whatever their state: Nova has a host as up for service_down_time after it was switched off.
        hosts = [str(service["host"]) for service in services]
        planned = [host for host in hosts if host in disabled or is_declared(host)]
        return ComputeHosts(disabled, [host for host in planned if _is_idle(connection, host)])

    return query_openstack(cloud, deadline_s, "listing Nova's compute services", query)


def _was_disabled_by_operator(service: Mapping[str, Any]) -> bool:
    return service["status"] == "disabled" and not (service["disabled_reason"] or "").startswith(_AUTOMATIC_REASONS)


def _is_idle(connection: Any, host: str) -> bool:
    """Whether all of the host's servers are stopped. An empty list gives False, because Nova omits the cells that it cannot reach."""
    page = _get(connection, "/servers/detail", all_tenants="1", host=host)
    is_whole = bool(page["servers"]) and not page.get("servers_links")
    return is_whole and all(vm["status"] in _AT_REST for vm in page["servers"])


def _get(connection: Any, path: str, **query: str) -> Any:
    response = connection.compute.get(path, params=query)
    response.raise_for_status()
    return response.json()


def vm_states(cloud: str, uuids: Collection[str], deadline_s: float) -> dict[str, NovaState]:
    """By UUID, the states of those of these servers that exist. Raises ApiError, whose text has no secret."""

    def query(connection: Any) -> dict[str, NovaState]:
        return {uuid: _state(vm, date) for uuid, vm, date in _details(connection, uuids)}

    return query_openstack(cloud, deadline_s, "querying the state of VMs", query)


def _details(connection: Any, uuids: Collection[str]) -> Iterator[tuple[str, Mapping[str, Any], str | None]]:
    """(UUID, server, Nova's time) for each that exists. Each takes a request, because the list can lack the fault (docs/behaviour.md)."""
    for uuid in uuids:
        response = connection.compute.get(f"/servers/{quote(uuid, safe='')}")
        if response.status_code == HTTPStatus.NOT_FOUND:
            continue
        response.raise_for_status()
        yield uuid, response.json()["server"], response.headers.get("Date")


def _state(vm: Mapping[str, Any], now: str | None) -> NovaState:
    updated = datetime.strptime(vm["updated"], "%Y-%m-%dT%H:%M:%S%z")
    return NovaState(
        status=vm["status"],
        task=vm.get("OS-EXT-STS:task_state") or "",
        fault=vm.get("fault", {}).get("message") or "",
        host=vm.get("OS-EXT-SRV-ATTR:host") or "",
        unchanged_s=round((parsedate_to_datetime(now) - updated).total_seconds()) if now else None,
    )


def look_up_names(cloud: str, uuids: Collection[str], deadline_s: float) -> list[NovaVm]:
    """The names of those of these servers that exist, and of their projects. Raises ApiError, whose text has no secret."""

    def query(connection: Any) -> Iterator[NovaVm]:
        projects = {project.id: project.name for project in connection.identity.projects()}
        for uuid, vm, _date in _details(connection, uuids):
            project = vm["tenant_id"]
            yield NovaVm(id=uuid, name=str(vm["name"]), project_id=project, project=projects.get(project), host=None)

    return query_openstack(cloud, deadline_s, "querying the names of VMs", lambda connection: list(query(connection)))


def find_vms(cloud: str, names: Collection[str] | None, deadline_s: float) -> list[NovaVm]:
    """The servers of all projects that these names may mean, and perhaps others. Raises ApiError, whose text has no secret.

    cloud  an entry of clouds.yaml, or empty
    names  each NAME or PROJECT/NAME, in lower case; None for all servers
    """
    return query_openstack(cloud, deadline_s, "listing the VMs of all projects", lambda connection: list(_list_vms(connection, names)))


def _list_vms(connection: Any, names: Collection[str] | None) -> Iterator[NovaVm]:
    projects = {project.id: project.name for project in connection.identity.projects()}
    queries = [{}] if names is None else [query for name in names for query in _queries(name, projects)]
    for query in queries:
        for vm in connection.compute.servers(all_projects=True, **query):
            project = projects.get(vm.project_id)
            yield NovaVm(id=vm.id, name=vm.name, project_id=vm.project_id, project=project, host=vm.compute_host)


def _queries(name: str, projects: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Nova's filters for a name. Projects in different domains can share a name."""
    if "/" not in name:
        yield {"name": _pattern(name)}
    for project_id, project_name in projects.items():
        for prefix in (f"{project_id}/".lower(), f"{project_name}/".lower()):
            if name.startswith(prefix):
                yield {"name": _pattern(name.removeprefix(prefix)), "project_id": project_id}


def _pattern(name: str) -> str:
    """A regex for Nova's name filter, which its database evaluates. It matches either case, and uses wildcards to avoid escapes."""
    loose = re.sub(r"[^a-z0-9_-]+", ".+", name)
    return "^" + "".join(f"[{char}{char.upper()}]" if char.isalpha() else char for char in loose) + "$"
