# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who lies behind a cause: VMs, their networks and their floating IPs. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cached_property

from ..model import HURT_PORTS, Cause, Finding, Vm
from .check_details import CheckDetails
from .plain import natural
from .types import Impact

_MOST_LISTED = 1000
_OUTSIDE = object()


class Cloud:
    """The running VMs, and the gateways."""

    def __init__(self, vms: Sequence[Vm], gateways: Iterable[str], details: CheckDetails) -> None:
        self._impact_of = details.having("impact")
        self._vms = vms
        self._gateways = frozenset(gateways)

    @cached_property
    def _by_place(self) -> dict[object, list[Vm]]:
        """By port, by host, and by host and interface."""
        places: dict[object, list[Vm]] = {}
        for vm in self._vms:
            for place in (vm.port, vm.host, (vm.host, vm.interface)):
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
            "vm_count": len(vms),
            "network_count": len({vm.network_id for vm in vms}),
            "floating_ip_count": sum(len(vm.floating_ips) for vm in vms),
            "hosts": sorted({vm.host for vm in vms} - {""}, key=natural),
            "vms": [
                {"name": vm.name, "port": vm.port, "host": vm.host, "network": vm.network, "floating_ips": list(vm.floating_ips)}
                for vm in vms[:_MOST_LISTED]
            ],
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
            return [vm for port in finding.values[HURT_PORTS] for vm in self._by_place.get(port, ())]
        if finding.subject.kind == "fleet" and place != _OUTSIDE:
            return list(self._vms)
        vms = self._by_place.get(place, []) if place else []
        if place == _OUTSIDE or place in self._gateways:
            return [*vms, *(vm for vm in self._vms if vm.floating_ips)]
        return vms
