# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who lies behind a cause: VMs, their projects, networks and floating IPs. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from ..model import HURT_PORTS, Cause, Finding, Vm
from ..topology.model import group_by
from .check_details import CheckDetails
from .plain import natural, plain
from .spreadsheet import as_csv
from .types import HurtProject, HurtVm, Impact

_MOST_LISTED = 1000
_OUTSIDE = object()
_COLUMNS = ("project", "project_id", "server", "server_id", "port_id", "vm", "floating_ips", "network", "host", "cause", "title")


class Cloud:
    """The VMs, and the gateways."""

    def __init__(self, vms: Sequence[Vm], gateways: Iterable[str], details: CheckDetails) -> None:
        self._impact_of = details.having("impact")
        self._vms = vms
        self._gateways = frozenset(gateways)

    @cached_property
    def _by_place(self) -> dict[object, list[Vm]]:
        """By port, by host, and by host and interface."""
        places: dict[object, list[Vm]] = {}
        for vm in self._vms:
            for place in (vm.port, vm.host, (vm.host, vm.interface)) if vm.interface else (vm.port,):
                places.setdefault(place, []).append(vm)
        return places

    def impact(self, cause: Cause) -> Impact:
        """The far ends of probes are a sample, and their symptoms say nothing about who suffers."""
        symptoms = [symptom.finding for symptom in cause.symptoms]
        findings = [*cause.findings, *(finding for finding in symptoms if finding.status == "fail" and not finding.subject.peer)]
        # A fault of a server hurts only the agents that it makes fail, even on a host that has VMs too.
        findings = [finding for finding in findings if self._impact_of.get(finding.check) != "server"]
        # Each host or port counts once, however many findings name it.
        by_place = {self._place(finding): finding for finding in findings}
        hurt = {vm.port: vm for finding in by_place.values() for vm in self._behind(finding)}
        vms = sorted(hurt.values(), key=lambda vm: (natural(vm.host), natural(vm.name)))
        return {
            "vm_count": _count_servers(vms),
            "network_count": len({vm.network_id for vm in vms}),
            "floating_ip_count": sum(len(vm.floating_ips) for vm in vms),
            "hosts": sorted({vm.host for vm in vms} - {""}, key=natural),
            "projects": _projects(vms),
            "vms": list(map(_listed, vms[:_MOST_LISTED])),
            "more_ports": [vm.port for vm in vms[_MOST_LISTED:]],
        }

    def _place(self, finding: Finding) -> object:
        """What a finding is about: a VM's port or interface, an object of the topology, the path to the outside, or a host."""
        subject = finding.subject
        if HURT_PORTS in finding.values:
            return subject
        for place in (subject.key, (subject.host, subject.name)):
            if subject.kind != "host" and place in self._by_place and place != subject.host:
                return place
        if self._impact_of.get(finding.check) == "gateway":
            return _OUTSIDE
        return None if subject.kind == "port" and subject.key else subject.host

    def _behind(self, finding: Finding) -> list[Vm]:
        place = self._place(finding)
        if HURT_PORTS in finding.values:
            ports = finding.values[HURT_PORTS] or filter(None, [finding.subject.key])
            return [vm for port in ports for vm in self._by_place.get(port, ())]
        if finding.subject.kind == "fleet" and place != _OUTSIDE:
            return [vm for vm in self._vms if vm.interface]
        vms = self._by_place.get(place, []) if place else []
        if place == _OUTSIDE or place in self._gateways:
            return [*vms, *(vm for vm in self._vms if vm.has_way_out)]
        return vms


def hurt_ports(cause: Mapping[str, Any]) -> list[str]:
    """The UUIDs of all ports behind a cause of the diagnosis."""
    return [*(vm["port"] for vm in cause["impact"]["vms"]), *cause["impact"]["more_ports"]]


def affected_csv(causes: Iterable[Mapping[str, Any]], vms: Iterable[Vm]) -> str:
    """Whom to tell: a row for each cause and each port that it hurts, in the order of projects."""
    by_port = {vm.port: vm for vm in vms}
    rows = []
    for cause in causes:
        for vm in map(by_port.__getitem__, hurt_ports(cause)):
            whose = (vm.project_name, vm.project, vm.server_name, vm.server)
            cells = (*whose, vm.port, vm.name, " ".join(vm.floating_ips), vm.network, vm.host, cause["number"], cause["title"])
            rows.append([plain(cell or "") for cell in cells])
    return as_csv(_COLUMNS, sorted(rows))


def _count_servers(vms: Iterable[Vm]) -> int:
    return len({vm.server or vm.port for vm in vms})


def _projects(vms: Iterable[Vm]) -> list[HurtProject]:
    by_project = group_by((vm for vm in vms if vm.project), lambda vm: vm.project)
    projects = [HurtProject(id=project, name=own[0].project_name, vm_count=_count_servers(own)) for project, own in by_project.items()]
    return sorted(projects, key=lambda project: (-project["vm_count"], project["name"] or project["id"]))


def _listed(vm: Vm) -> HurtVm:
    return HurtVm(
        name=vm.name,
        port=vm.port,
        server=vm.server,
        server_name=vm.server_name,
        project=vm.project,
        host=vm.host,
        network=vm.network,
        floating_ips=list(vm.floating_ips),
    )
