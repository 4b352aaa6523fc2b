# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of servers and projects in a record: those that its run looked up, and those in its compute hosts' libvirt."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ....module_utils._host.evidence import Outputs
from ....module_utils._host.facts import SUBSYSTEMS, build_subsystem
from ..inventory.nova import Server, ServerState
from ..record.record import Record
from ..record.untrusted import as_dict, as_list, as_text
from ..topology.model import Directory, Owner

(LIBVIRT_COMMAND,) = SUBSYSTEMS["libvirt"].commands


@dataclass
class Lookup:
    """What a run has found out about the names in its question. It is kept in the manifest.

    resolved  by name or UUID in lower case, its servers. A server that several hosts have is listed once for each
    gaps      why a server may have been missed, as phrases without names
    absent, states  as in Directory
    """

    resolved: dict[str, list[Server]] = field(default_factory=dict)
    gaps: list[str] = field(default_factory=list)
    absent: dict[str, list[str]] = field(default_factory=dict)
    states: dict[str, ServerState] = field(default_factory=dict)

    @classmethod
    def of(cls, record: Record) -> Lookup:
        saved = as_dict(record.manifest.get("lookup"))
        entries = map(as_dict, as_list(saved.get("names")))
        resolved = {as_text(entry.get("name")): list(map(_as_server, as_list(entry.get("servers")))) for entry in entries}
        absent = {server: _as_texts(hosts) for server, hosts in as_dict(saved.get("absent")).items()}
        states = {server: _as_state(as_dict(state)) for server, state in as_dict(saved.get("states")).items()}
        return cls(resolved, _as_texts(saved.get("gaps")), absent, states)

    def save(self, record: Record) -> None:
        """Raises RecordError."""
        names = [{"name": name, "servers": servers} for name, servers in self.resolved.items()]
        states = {server: state._asdict() for server, state in self.states.items()}
        record.update_manifest({"lookup": {"names": names, "gaps": self.gaps, "absent": self.absent, "states": states}})

    @property
    def unknown(self) -> list[str]:
        """The names that no server is known to have."""
        return [name for name, servers in self.resolved.items() if not servers]

    @property
    def servers(self) -> list[Server]:
        return [server for servers in self.resolved.values() for server in servers]

    def choose_among(self, servers: list[Server]) -> None:
        """Give each unknown name those of the servers that it means."""
        directory = Directory()
        directory.add(map(owner_of, servers))
        for name in self.unknown:
            meant = set(directory.servers_named(name))
            # The project's name may be known only from another of its servers.
            self.resolved[name] = [
                {**server, "project": server["project"] or directory.owner(server["id"]).project_name}
                for server in servers
                if server["id"] in meant
            ]

    def directory(self) -> Directory:
        uuids = {name: sorted({str(server["id"]) for server in servers}) for name, servers in self.resolved.items()}
        directory = Directory(resolved=uuids, gaps=self.gaps, absent=self.absent, states=self.states)
        directory.add(map(owner_of, self.servers))
        return directory


def directory_of(record: Record) -> Directory:
    """All names in a record. What was looked up comes first, because Nova's names are newer than libvirt's."""
    directory = Lookup.of(record).directory()
    with record.files.holding("hosts"):
        for host in record.hosts():
            if outputs := record.outputs_beside(host, LIBVIRT_COMMAND):
                servers, _is_complete = servers_on(host, outputs)
                directory.add(map(owner_of, servers))
    return directory


def servers_on(host: str, outputs: Outputs) -> tuple[list[Server], bool]:
    """The servers in a host's libvirt, running or not, and whether these are all."""
    facts, about = build_subsystem("libvirt", outputs, {"name": host, "groups": ["compute"]})
    domains: Iterable[Mapping[str, Any]] = facts["domains"] if facts else ()
    servers = [
        Server(id=domain["uuid"], name=domain["server_name"], project_id=domain["project_id"], project=domain["project_name"], host=host)
        for domain in domains
    ]
    return servers, about["state"] in ("known", "not_applicable")


def owner_of(server: Server) -> Owner:
    return Owner(server["id"], server["name"], server["project_id"], server["project"])


def _as_texts(saved: Any) -> list[str]:
    return list(map(as_text, as_list(saved)))


def _as_state(saved: Mapping[str, Any]) -> ServerState:
    status, task, fault, host = (as_text(saved.get(key)) for key in ("status", "task", "fault", "host"))
    seconds = saved.get("unchanged_s")
    return ServerState(status, task, fault, host, seconds if isinstance(seconds, int) else None)


def _as_server(saved: Any) -> Server:
    def text(key: str) -> str | None:
        return as_text(as_dict(saved).get(key)) or None

    return Server(id=text("id"), name=text("name"), project_id=text("project_id"), project=text("project"), host=text("host"))
