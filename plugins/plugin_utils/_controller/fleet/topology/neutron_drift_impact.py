# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the VMs that a difference between Neutron and MidoNet affects, by verifying the topology against Neutron's own objects."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from copy import copy as shallow_copy
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import is_ipv4
from ...topology import intent
from ...topology.audit import Kind, Problem
from ...topology.audit.cloud import Cloud
from ...topology.model import NeutronObjects, Topology
from . import neutron_kinds as kinds
from .neutron_kinds import NeutronObject

_FAULT_KINDS = (Kind.NOT_MADE, Kind.TOO_OPEN, Kind.BROKEN)
_KINDS_AFFECTED_BY_A_PORT = ("subnet", "security group", "port")


class Drift(Struct, frozen=True):
    """An object on which Neutron and MidoNet's copy disagree, in both versions. A version is None if that side lacks the object."""

    kind: kinds.Kind
    in_neutron: NeutronObject | None
    in_midonet: NeutronObject | None

    @property
    def existing_version(self) -> NeutronObject:
        """Neutron's version of the object, or MidoNet's if Neutron lacks it."""
        return self.in_neutron or self.in_midonet


class DriftImpact:
    """The effect on VMs of the differences between Neutron and MidoNet's copy of its objects."""

    def __init__(self, topology: Topology, neutron: NeutronObjects, drifts: Sequence[Drift]) -> None:
        """Find the faults that are caused by the differences (`drifts`) between Neutron and MidoNet's copy of its objects.

        The copy is corrected to match Neutron, and MidoNet's virtual devices are then verified against it. Faults that also appear with
        the uncorrected copy have some other cause, and are ignored. Only the filters of the objects' own projects can differ.
        """
        self._topology = topology
        self._ports = [*(neutron.ports.values()), *topology.neutron.ports.values()]
        self._faults: list[Problem] = []
        projects = _projects_of(drifts, topology.neutron)
        if drifts:
            corrected = replace(topology, neutron=_without_drift(topology.neutron, drifts))
            differences = intent.differences(corrected, projects)
            self._faults = [problem for problem in differences if problem.kind in _FAULT_KINDS and problem.vms]
        if self._faults:
            unrelated_texts = {problem.text for problem in intent.differences(topology, projects)}
            self._faults = [fault for fault in self._faults if fault.text not in unrelated_texts]

    def vms_affected_by(self, drift: Drift) -> list[str]:
        """Return the port UUIDs of the VMs that one differing object affects, possibly with repetitions.

        A fault is attributed to the object if it mentions the object's UUID, its address (a floating IP) or its device (a port).
        """
        drifted = drift.existing_version
        if getattr(drifted, "ether_type", None) == "ipv6":  # IPv6 rules are not simulated
            return []
        identifiers = {drifted.id, getattr(drifted, "address", None), getattr(drifted, "device_id", None)} - {None}
        direct_faults = [fault for fault in self._faults if not identifiers.isdisjoint((fault.subject.id, fault.suspect, *fault.nodes))]
        # A port that differs can also cause faults that are reported against its subnet or its security groups.
        indirect_faults = [fault for fault in self._faults if drifted.id in fault.vms and fault.subject.kind in _KINDS_AFFECTED_BY_A_PORT]
        vms = [vm for fault in direct_faults + indirect_faults for vm in fault.vms]
        return [*vms, *self._affected_by_changed_routing(drift)]

    def _affected_by_changed_routing(self, drift: Drift) -> list[str]:
        """Return the port UUIDs of the VMs behind a router whose routing differs between Neutron and MidoNet.

        That covers a router or router interface that only one side has, and a route that Neutron has withdrawn. The simulation cannot find
        these VMs, because MidoNet's devices agree with its own, outdated copy.
        """
        drifted = drift.existing_version
        is_on_one_side = drift.in_neutron is None or drift.in_midonet is None
        if drift.kind is kinds.ROUTERS:
            changes_routing = is_on_one_side or _has_withdrawn_route(drift.in_neutron, drift.in_midonet)
            return self._vms_behind_router(drifted.id) if changes_routing else []
        is_interface = drift.kind is kinds.PORTS and drifted.kind == kinds.INTERFACE
        return self._cloud.vms_on(drifted.network_id) if is_interface and is_on_one_side else []

    def _vms_behind_router(self, router_id: str) -> list[str]:
        """Return the port UUIDs of the VMs on every network where the router has an interface, in Neutron or in MidoNet."""
        interfaces = [port for port in self._ports if (port.device_id, port.kind) == (router_id, kinds.INTERFACE)]
        return [vm for port in interfaces for vm in self._cloud.vms_on(port.network_id)]

    @cached_property
    def _cloud(self) -> Cloud:
        """An index of the topology, used to look up the VMs on a network."""
        return Cloud(self._topology)


def _projects_of(drifts: Sequence[Drift], copy: NeutronObjects) -> set[str | None]:
    """Return the projects that own the differing objects. Whoever has added a rule need not own its group, so both count."""
    groups = (copy.security_groups.get(drift.existing_version.group) for drift in drifts if drift.kind is kinds.RULES)
    versions = (version for drift in drifts for version in (drift.in_neutron, drift.in_midonet))
    return {owned.project for owned in (*versions, *groups) if owned}


def _has_withdrawn_route(in_neutron: NeutronObject, in_midonet: NeutronObject) -> bool:
    """Return whether MidoNet's copy of a router has an IPv4 route that Neutron lacks; False if Neutron's routes are unknown."""
    if in_neutron.routes is None:
        return False
    return any(route not in in_neutron.routes and is_ipv4(route.destination) for route in in_midonet.routes)


def _without_drift(copy: NeutronObjects, drifts: Iterable[Drift]) -> NeutronObjects:
    """Return a new version of MidoNet's copy in which every differing object is updated, added or removed to match Neutron."""
    corrected = NeutronObjects(**{name: shallow_copy(objects) for name, objects in copy.catalogs.items()})
    for drift in drifts:
        objects = corrected.catalogs[drift.kind.list_name]
        if drift.in_neutron and drift.in_midonet:
            objects[drift.in_neutron.id] = kinds.with_neutron_values(drift.kind, drift.in_neutron, drift.in_midonet)
        elif drift.in_neutron:
            objects[drift.in_neutron.id] = drift.in_neutron
        elif drift.in_midonet:
            objects.pop(drift.in_midonet.id, None)
    _set_gateway_ports(corrected)
    return corrected


def _set_gateway_ports(corrected: NeutronObjects) -> None:
    """Set each router's gateway_port_id from the port that names the router, because Neutron does not report it."""
    gateways = {port.device_id: port.id for port in corrected.ports.values() if port.kind == kinds.GATEWAY}
    for uuid, router in corrected.routers.items():
        corrected.routers[uuid] = replace(router, gateway_port_id=gateways.get(uuid))
