# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of servers and projects. MidoNet has only their IDs, so the names come from Nova and Keystone, or from libvirt."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct, field

from ...inventory.nova_vms import NovaState


class Owner(Struct, frozen=True, array_like=True):
    """Whose a port is. Names are a tenant's free text and may be out of date: explain/names.py words them for screens."""

    server: str | None = None
    server_name: str | None = None
    project: str | None = None
    project_name: str | None = None

    @property
    def spellings(self) -> list[str]:
        """The server as NAME and as PROJECT/NAME, with the project's ID or name."""
        name = self.server_name
        if not name:
            return []
        qualified = [f"{project}/{name}" for project in (self.project, self.project_name) if project]
        # With a slash in its name, a server could pose as one of another project.
        return qualified if "/" in name else [name, *qualified]


class NameDirectory(Struct):
    """The servers and projects whose names are known.

    servers   by UUID
    projects  names by ID
    resolved  by a name that the run looked up, in lower case, the UUIDs of the servers that had it then
    gaps      why that search may have missed a server, as phrases
    absent    by the UUID of a server that was sought on all hosts, the UUIDs of the hosts that do not have it
    states    by UUID, of the servers that Nova was asked about
    """

    vms: dict[str, Owner] = field(default_factory=dict)
    projects: dict[str, str] = field(default_factory=dict)
    resolved: dict[str, list[str]] = field(default_factory=dict)
    gaps: list[str] = field(default_factory=list)
    absent: dict[str, list[str]] = field(default_factory=dict)
    states: dict[str, NovaState] = field(default_factory=dict)

    def add(self, owners: Iterable[Owner]) -> None:
        """The first name of an ID stays, so add the best source first."""
        for owner in owners:
            if owner.server and owner.server_name:
                self.vms.setdefault(owner.server, owner)
            if owner.project and owner.project_name:
                self.projects.setdefault(owner.project, owner.project_name)

    def owner(self, vm_id: str | None, project: str | None = None) -> Owner:
        """These IDs with their names. A server's own project wins, because an administrator may have made its port."""
        known = self.vms.get(vm_id or "", Owner())
        project = known.project or project
        return Owner(vm_id or None, known.server_name, project or None, self.projects.get(project or ""))

    def vms_named(self, text: str) -> list[str]:
        """The UUIDs of the servers that NAME or PROJECT/NAME means. `text` is in lower case."""
        if text in self.resolved:
            return self.resolved[text]
        return sorted(uuid for uuid, vm in self.vms.items() if text in self._spellings(vm))

    def _spellings(self, vm: Owner) -> list[str]:
        """A server's spellings in lower case, with both project names: libvirt keeps the one from when the server was created."""
        return [name.lower() for owner in (vm, self.owner(vm.server)) for name in owner.spellings]
