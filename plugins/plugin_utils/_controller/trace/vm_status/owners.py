# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whose matter it is that the virtual topology drops a packet. It is the tenant's only if the project's objects in Neutron say so."""

from __future__ import annotations

from ...topology.explain.drops import DropExplanation
from ...topology.explain.names import NamedObject
from ...topology.model import Topology
from ...topology.vm_state import ActionOwner
from ..endpoints.resolve import ResolvedEndpoint

_TENANTS_FILTERS = ("security group", "firewall")


def drop_owner(topology: Topology, vm: ResolvedEndpoint, explanation: DropExplanation) -> ActionOwner | None:
    """Who can change what drops a packet. None without Neutron, where nothing tells a tenant's rule from an operator's."""
    subject = explanation.subject
    if explanation.is_fault or _is_infrastructure(topology, subject):
        return "operator"
    if vm["port"] not in topology.neutron.ports:
        return None
    if subject.kind in _TENANTS_FILTERS or is_extra_route(topology, vm, subject.id):
        return "tenant"
    return object_owner(topology, vm, subject.id) or "operator"


def object_owner(topology: Topology, vm: ResolvedEndpoint, uuid: str) -> ActionOwner | None:
    """The tenant for its own project's objects, unless they are disabled in MidoNet only; else the operator. None if not in Neutron."""
    listed = next((catalog[uuid] for catalog in topology.neutron.catalogs.values() if uuid in catalog), None)
    if listed is None:
        return None
    if listed.project != vm["project"]:
        return "operator"
    is_disabled_behind_neutron = is_disabled(topology, uuid) and listed.admin_up is not False
    return "operator" if is_disabled_behind_neutron else "tenant"


def is_disabled(topology: Topology, uuid: str) -> bool:
    """Whether it is a port, network or router that is administratively down in MidoNet."""
    found = topology.ports.get(uuid) or topology.bridges.get(uuid) or topology.routers.get(uuid)
    return found is not None and found.admin_up is False


def _is_infrastructure(topology: Topology, subject: NamedObject) -> bool:
    """An uplink, an external network, or a router with a port that is meant for an uplink, even an unbound one."""
    router = topology.routers.get(subject.id)
    is_edge = router is not None and any(not port.peer_id and not port.container_id for port in router.ports.known)
    return is_edge or subject.kind == "uplink" or subject.id in topology.neutron.external_networks


def is_extra_route(topology: Topology, vm: ResolvedEndpoint, uuid: str) -> bool:
    """Whether it is a route that Neutron has on a router of the VM's project."""
    for router in topology.neutron.routers.values():
        if router.project != vm["project"] or router.id in topology.uplinks:
            continue
        wanted = {(route.destination, route.gateway) for route in router.routes or ()}
        made = topology.routers.resolve(router.id).routes.known
        if any(route.id == uuid and (route.destination, route.gateway) in wanted for route in made):
            return True
    return False
