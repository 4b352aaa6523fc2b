# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask Nova for the names of servers, and Keystone for those of their projects. It only reads."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any, TypedDict

from .login import ask_openstack


class Server(TypedDict):
    """A server as a record keeps it. The anonymiser knows names by these keys."""

    id: str | None
    name: str | None
    project_id: str | None
    project: str | None
    host: str | None


def find_servers(cloud: str, names: Collection[str] | None, deadline_s: float) -> list[Server]:
    """The servers of all projects that these names may mean, and perhaps others. Raises ApiError, whose text has no secret.

    cloud  an entry of clouds.yaml, or empty
    names  each NAME or PROJECT/NAME, in lower case; None for all servers
    """
    return ask_openstack(cloud, deadline_s, "listing the servers of all projects", lambda connection: list(_servers(connection, names)))


def _servers(connection: Any, names: Collection[str] | None) -> Iterator[Server]:
    projects = {project.id: project.name for project in connection.identity.projects()}
    queries = [{}] if names is None else [query for name in names for query in _queries(name, projects)]
    for query in queries:
        for server in connection.compute.servers(all_projects=True, **query):
            project = projects.get(server.project_id)
            yield Server(id=server.id, name=server.name, project_id=server.project_id, project=project, host=server.compute_host)


def _queries(name: str, projects: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Nova's filters for a name. Projects in different domains can share a name."""
    if "/" not in name:
        yield {"name": _pattern(name)}
    for project_id, project_name in projects.items():
        for prefix in (f"{project_id}/".lower(), f"{project_name}/".lower()):
            if name.startswith(prefix):
                yield {"name": _pattern(name.removeprefix(prefix)), "project_id": project_id}


def _pattern(name: str) -> str:
    """Nova gives the name to its database as a regular expression. This one needs no escapes, and matches either case."""
    loose = re.sub(r"[^a-z0-9_-]+", ".+", name)
    return "^" + "".join(f"[{char}{char.upper()}]" if char.isalpha() else char for char in loose) + "$"
