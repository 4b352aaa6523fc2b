# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether the tenant or the operator has to act when the virtual topology drops a VM's packet.

The tenant is only named if the project's own objects in Neutron account for the drop.
"""

from __future__ import annotations

from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.explain.drops import DropExplanation
from ...topology.explain.names import NamedObject
from ...topology.model import Topology
from ...topology.vm_state import ActionOwner

_TENANT_FILTER_KINDS = ("security group", "firewall")


def drop_owner(topology: Topology, vm: ResolvedEndpoint, explanation: DropExplanation) -> ActionOwner | None:
    """Return who can change the object that drops a VM's packet: "tenant" or "operator".

    Faults and shared infrastructure always belong to the operator. For other drops, the result is None if the port is not in Neutron,
    because MidoNet alone does not distinguish a tenant's rule from an operator's.
    """
    subject = explanation.subject
    if explanation.is_fault or _is_infrastructure(topology, subject):
        return "operator"
    if vm["port"] not in topology.neutron.ports:
        return None
    if subject.kind in _TENANT_FILTER_KINDS or is_extra_route(topology, vm, subject.id):
        return "tenant"
    return object_owner(topology, vm, subject.id) or "operator"


def object_owner(topology: Topology, vm: ResolvedEndpoint, uuid: str) -> ActionOwner | None:
    """Return who is responsible for the virtual object with this UUID, or None if it is not in Neutron.

    The tenant is responsible for the objects of the VM's project, except those that are disabled in MidoNet but not in Neutron. The
    operator is responsible for the rest.
    """
    neutron_object = next((catalog[uuid] for catalog in topology.neutron.catalogs.values() if uuid in catalog), None)
    if neutron_object is None:
        return None
    if neutron_object.project != vm["project"]:
        return "operator"
    is_disabled_in_midonet_only = is_disabled(topology, uuid) and neutron_object.admin_up is not False
    return "operator" if is_disabled_in_midonet_only else "tenant"


def is_disabled(topology: Topology, uuid: str) -> bool:
    """Return whether a UUID belongs to a port, network or router that is administratively down in MidoNet."""
    port_or_device = topology.ports.get(uuid) or topology.bridges.get(uuid) or topology.routers.get(uuid)
    return port_or_device is not None and port_or_device.admin_up is False


def _is_infrastructure(topology: Topology, subject: NamedObject) -> bool:
    """Return whether an object is an uplink, an external network or an edge router.

    An edge router is recognised by a port with neither a peer nor a service container. Such a port is meant for an uplink, even while it is
    unbound.
    """
    router = topology.routers.get(subject.id)
    is_edge = router is not None and any(port.role in ("uplink", "segment") for port in router.ports.known)
    return is_edge or subject.kind == "uplink" or subject.id in topology.neutron.external_networks


def is_extra_route(topology: Topology, vm: ResolvedEndpoint, uuid: str) -> bool:
    """Return whether a UUID belongs to a MidoNet route that implements a Neutron extra route on a router of the VM's project.

    Routers with uplinks do not count.
    """
    for router in topology.neutron.routers.values():
        if router.project != vm["project"] or router.id in topology.uplinks:
            continue
        neutron_routes = {(route.destination, route.gateway) for route in router.routes or ()}
        midonet_routes = topology.routers.resolve(router.id).routes.known
        if any(route.id == uuid and (route.destination, route.gateway) in neutron_routes for route in midonet_routes):
            return True
    return False
