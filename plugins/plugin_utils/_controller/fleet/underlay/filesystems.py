# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the file systems that each host's services write to."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from typing import Annotated

from .....module_utils._host.underlay.filesystems import Filesystem
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet


class UsedFilesystem(HostEntry, kw_only=True):
    """A file system, and the services that write to it."""

    mount: Annotated[str | None, "Mount point."] = None
    filesystem: Annotated[Filesystem | None, "Its space and inodes."] = None
    used_for: Annotated[list[str] | None, "Services that write there: system, log, agent, zookeeper, cassandra."] = None


@fleet_fact("used_filesystems")
def build_used_filesystems(fleet: Fleet) -> Built[Iterable[UsedFilesystem]]:
    """List the file systems that each host's services write to."""
    filesystems = [filesystem for host in fleet.hosts for filesystem in _used_filesystems(host)]
    return filesystems, about(evidence=["underlay.filesystems"])


def _used_filesystems(host: Host) -> list[UsedFilesystem]:
    """Return an entry for each mount that the host's services write to, and one with a reason where the mount is unknown."""
    filesystems = host.facts["filesystems"]
    if filesystems is None:
        services = {service for _directory, service in _written_directories(host)}
        return [UsedFilesystem(host=host.name, used_for=sorted(services), reason=host.why_missing("filesystems"))]
    by_mount = {filesystem["mount"]: filesystem for filesystem in filesystems}
    services_by_mount: dict[str, set[str]] = {}
    unlocated: dict[str, UsedFilesystem] = {}
    for directory, service in _written_directories(host):
        if not directory.startswith("/"):
            reason = f"the file system of the relative path {directory} is unknown"
            unlocated[service] = UsedFilesystem(host=host.name, used_for=[service], reason=reason)
        elif mount := _mount_of(directory, by_mount):
            services_by_mount.setdefault(mount, set()).add(service)
    located = [
        UsedFilesystem(host=host.name, mount=mount, filesystem=by_mount[mount], used_for=sorted(services))
        for mount, services in sorted(services_by_mount.items())
    ]
    return [*located, *unlocated.values()]


def _written_directories(host: Host) -> Iterator[tuple[str, str]]:
    """Yield (directory, service) for each directory that is written to on this host, given its roles."""
    yield "/", "system"
    yield "/var/log", "log"
    if host.is_agent:
        yield "/var/log/midolman", "log"
        yield "/var/lib/midolman", "agent"
    if host.is_in("zookeeper"):
        data_dir = host.zookeeper_config["data_dir"] or "/var/lib/zookeeper"
        yield data_dir, "zookeeper"
        yield host.zookeeper_config["data_log_dir"] or data_dir, "zookeeper"
    if host.is_in("cassandra"):
        yield "/var/lib/cassandra", "cassandra"


def _mount_of(path: str, mounts: Collection[str]) -> str:
    """Return the deepest of the mount points that contains an absolute path, or "" if none does."""
    while path not in mounts:
        if path in ("/", ""):
            return ""
        path = path.rpartition("/")[0] or "/"
    return path
