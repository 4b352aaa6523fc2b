# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names of VMs and projects. MidoNet stores only their IDs, so the names come from Nova and Keystone, or from libvirt."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cached_property

from msgspec import Struct, field

from ...inventory.nova_vms import NovaState


class Owner(Struct, frozen=True, array_like=True):
    """The VM (`server`, in Nova's terms) and the project that a port belongs to. Unknown fields are None.

    The names are free text chosen by tenants, and may be out of date. Use explain/names.py to display them.
    """

    server: str | None = None
    server_name: str | None = None
    project: str | None = None
    project_name: str | None = None

    @property
    def vm_aliases(self) -> list[str]:
        """The names by which a user can refer to the VM: NAME, PROJECT_ID/NAME and PROJECT_NAME/NAME. Empty if it has no known name."""
        name = self.server_name
        if not name:
            return []
        qualified = [f"{project}/{name}" for project in (self.project, self.project_name) if project]
        # A VM named "other/web" must not be mistaken for the VM "web" of the project "other".
        return qualified if "/" in name else [name, *qualified]


class NameDirectory(Struct, dict=True):
    """A lookup table of VM and project names.

    Attributes:
        vms: The VMs by UUID.
        projects: The project names by ID.
        resolved: For each lower-case name that the run looked up, the UUIDs of the VMs that had the name at that time.
        gaps: Phrases that explain why that lookup may have missed a VM.
        absent: For each VM that was searched for on all hosts, the hosts that do not have it. Both are given by UUID.
        states: The state of each VM that was queried in Nova, by UUID.
        unanswered: For each VM that Nova was asked about and could not tell of, why not. It is not in `states`.
    """

    vms: dict[str, Owner] = field(default_factory=dict)
    projects: dict[str, str] = field(default_factory=dict)
    resolved: dict[str, list[str]] = field(default_factory=dict)
    gaps: list[str] = field(default_factory=list)
    absent: dict[str, list[str]] = field(default_factory=dict)
    states: dict[str, NovaState] = field(default_factory=dict)
    unanswered: dict[str, str] = field(default_factory=dict)

    def set_states(self, states: Mapping[str, NovaState]) -> None:
        """Replace `states` and `unanswered` with the results of queries to Nova, by UUID."""
        self.states = {uuid: state for uuid, state in states.items() if not state.is_unknown}
        self.unanswered = {uuid: state.fault for uuid, state in states.items() if state.is_unknown}

    def add(self, owners: Iterable[Owner]) -> None:
        """Register VM and project names. An ID keeps its first name, so add the most reliable source first."""
        vars(self).pop("_vms_by_name", None)
        vars(self).pop("_vms_by_alias", None)
        for owner in owners:
            if owner.server and owner.server_name:
                self.vms.setdefault(owner.server, owner)
            if owner.project and owner.project_name:
                self.projects.setdefault(owner.project, owner.project_name)

    def owner(self, vm_id: str | None, project: str | None = None) -> Owner:
        """Return an Owner for a port's VM and project IDs, with their names filled in where known.

        The VM's own project overrides `project`, because an administrator may have created the port in another project.
        """
        vm = self.vms.get(vm_id or "", Owner())
        project = vm.project or project
        return Owner(vm_id or None, vm.server_name, project or None, self.projects.get(project or ""))

    def namesakes(self, owner: Owner) -> set[str]:
        """Return the UUIDs of all VMs that have the same PROJECT/NAME as this one, including its own."""
        return self._vms_by_name.get((owner.project_name or owner.project, owner.server_name), set())

    @cached_property
    def _vms_by_name(self) -> dict[tuple[str | None, str | None], set[str]]:
        """The UUIDs of the VMs, by (project, name). Projects count by name, because two Keystone domains can use the same one."""
        uuids: dict[tuple[str | None, str | None], set[str]] = {}
        for uuid in self.vms:
            owner = self.owner(uuid)
            uuids.setdefault((owner.project_name or owner.project, owner.server_name), set()).add(uuid)
        return uuids

    def vms_named(self, text: str) -> list[str]:
        """Return the UUIDs of the VMs that match `text`, a lower-case NAME or PROJECT/NAME.

        If the run has looked up that exact name, the result of the lookup takes precedence.
        """
        if text in self.resolved:
            return self.resolved[text]
        return sorted(self._vms_by_alias.get(text, ()))

    @cached_property
    def _vms_by_alias(self) -> dict[str, set[str]]:
        uuids: dict[str, set[str]] = {}
        for uuid, vm in self.vms.items():
            for alias in self._lower_case_aliases(vm):
                uuids.setdefault(alias, set()).add(uuid)
        return uuids

    def _lower_case_aliases(self, vm: Owner) -> list[str]:
        """Return every NAME and PROJECT/NAME by which a user can refer to a VM, in lower case.

        libvirt keeps the name that the project had when the VM was created, so both the VM's and the directory's project name are used.
        """
        return [name.lower() for owner in (vm, self.owner(vm.server)) for name in owner.vm_aliases]
