# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The VMs hurt by a difference between Neutron and MidoNet's copy, found by checking the topology against Neutron's own objects."""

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

_FAULTS = (Kind.NOT_MADE, Kind.TOO_OPEN, Kind.BROKEN)
_SHARED_BY_PORTS = ("subnet", "security group", "port")


class Drift(Struct, frozen=True):
    """An object that the two sides disagree on. It is None on a side that lacks it."""

    kind: kinds.Kind
    in_neutron: NeutronObject | None
    in_midonet: NeutronObject | None

    @property
    def either(self) -> NeutronObject:
        return self.in_neutron or self.in_midonet


class DriftImpact:
    """Finds the VMs that each drift hurts. Faults that also show against MidoNet's own copy are ignored: no drift caused them."""

    def __init__(self, topology: Topology, neutron: NeutronObjects, drifts: Sequence[Drift]) -> None:
        self._topology = topology
        self._ports = [*(neutron.ports.values()), *topology.neutron.ports.values()]
        self._faults: list[Problem] = []
        if drifts:
            wanted = replace(topology, neutron=_without_drift(topology.neutron, drifts))
            self._faults = [problem for problem in intent.differences(wanted) if problem.kind in _FAULTS and problem.vms]
        if self._faults:
            known = {problem.text for problem in intent.differences(topology)}
            self._faults = [fault for fault in self._faults if fault.text not in known]

    def vms_affected_by(self, drift: Drift) -> list[str]:
        """The port UUIDs of the VMs that this drift hurts, possibly with repetitions."""
        drifted = drift.either
        if getattr(drifted, "ether_type", None) == "ipv6":  # which is not simulated
            return []
        ids = {drifted.id, getattr(drifted, "address", None), getattr(drifted, "device_id", None)} - {None}
        named = [fault for fault in self._faults if not ids.isdisjoint((fault.subject.id, fault.suspect, *fault.nodes))]
        # A port's change shows in its subnet or its groups too.
        shared = [fault for fault in self._faults if drifted.id in fault.vms and fault.subject.kind in _SHARED_BY_PORTS]
        return [*(vm for fault in (*named, *shared) for vm in fault.vms), *self._affected_by_changed_routing(drift)]

    def _affected_by_changed_routing(self, drift: Drift) -> list[str]:
        """The VMs behind a router or an interface that only one side has, or behind a router whose route Neutron has withdrawn.

        The simulation cannot find them, because MidoNet's devices agree with its own, outdated copy.
        """
        drifted = drift.either
        is_on_one_side = drift.in_neutron is None or drift.in_midonet is None
        if drift.kind is kinds.ROUTERS:
            changes_routing = is_on_one_side or _has_withdrawn_route(drift.in_neutron, drift.in_midonet)
            return self._on_networks_of(drifted.id) if changes_routing else []
        is_interface = drift.kind is kinds.PORTS and drifted.kind == kinds.INTERFACE
        return self._cloud.vms_on(drifted.network_id) if is_interface and is_on_one_side else []

    def _on_networks_of(self, router: str) -> list[str]:
        interfaces = [port for port in self._ports if (port.device_id, port.kind) == (router, kinds.INTERFACE)]
        return [vm for port in interfaces for vm in self._cloud.vms_on(port.network_id)]

    @cached_property
    def _cloud(self) -> Cloud:
        return Cloud(self._topology)


def _has_withdrawn_route(in_neutron: NeutronObject, in_midonet: NeutronObject) -> bool:
    if in_neutron.routes is None:
        return False
    return any(route not in in_neutron.routes and is_ipv4(route.destination) for route in in_midonet.routes)


def _without_drift(copy: NeutronObjects, drifts: Iterable[Drift]) -> NeutronObjects:
    """MidoNet's copy as it would be if every drifted object matched Neutron."""
    wanted = NeutronObjects(**{name: shallow_copy(objects) for name, objects in copy.catalogs.items()})
    for drift in drifts:
        objects = wanted.catalogs[drift.kind.list_name]
        if drift.in_neutron and drift.in_midonet:
            objects[drift.in_neutron.id] = kinds.as_wanted(drift.kind, drift.in_neutron, drift.in_midonet)
        elif drift.in_neutron:
            objects[drift.in_neutron.id] = drift.in_neutron
        elif drift.in_midonet:
            objects.pop(drift.in_midonet.id, None)
    _set_gateway_ports(wanted)
    return wanted


def _set_gateway_ports(wanted: NeutronObjects) -> None:
    """Set each router's gateway_port_id from the port that names the router, because Neutron does not report it."""
    gateways = {port.device_id: port.id for port in wanted.ports.values() if port.kind == kinds.GATEWAY}
    for uuid, router in wanted.routers.items():
        wanted.routers[uuid] = replace(router, gateway_port_id=gateways.get(uuid))
