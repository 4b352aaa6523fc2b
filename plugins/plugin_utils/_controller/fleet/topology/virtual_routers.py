# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the virtual routers and their ports, with the hosts that the ports are bound to."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated

from msgspec import Struct

from ...three_valued import certain
from ...topology.explain import admin_state
from ...topology.explain.changes import last_write
from ...topology.model import Router
from ..agent.bindings import Binding
from ..bgp.daemons import has_peers
from ..bgp.routers import default_route_learners
from ..builders import fleet_fact
from ..entry import Built
from ..index import Fleet


class VirtualRouter(Struct, kw_only=True):
    """A virtual router, with its uplink hosts and BGP settings."""

    key: Annotated[str | None, "Id of the router."] = None
    name: Annotated[str | None, "Name of the router."] = None
    admin_up: Annotated[bool | None, "Whether it is administratively up."] = None
    fix: Annotated[str, "How to enable it; empty unless it is down."]
    asn: Annotated[int | None, "AS number; null or 0 when it does not speak BGP."] = None
    hosts: Annotated[list[str] | None, "Hosts to which its uplinks are bound."] = None
    is_edge: Annotated[bool, "Whether it has an uplink: a port that is bound to a host, and not to a service container."]
    has_peers: Annotated[bool | None, "It has a BGP peer; null unless it is an edge router of 5.x whose peers were read."] = None
    has_networks: Annotated[bool, "It has networks to announce by BGP (5.x)."]
    has_default: Annotated[bool | None, "It has a learned or static default route; null if not requested."] = None
    learnt_by: Annotated[list[str], "Gateways of its AS whose daemon has learned a default route by a session that has lasted."]
    routes_offered: Annotated[bool, "The API lists routes of routers, as far as is known."]
    changed: Annotated[str, "When and by whom it was last changed, as a clause; empty if NSDB does not tell."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class VirtualPort(Struct, kw_only=True):
    """A port of a virtual router."""

    host: Annotated[str | None, "Inventory name of the host the entry is about; empty when no inventory host is known for it."] = None
    key: Annotated[str | None, "Id of the port."] = None
    interface: Annotated[str | None, "Interface that it is bound to."] = None
    router: Annotated[str | None, "Name of its router."] = None
    address: Annotated[str | None, "Address of the port."] = None
    admin_up: Annotated[bool | None, "Whether it is administratively up."] = None
    fix: Annotated[str, "How to enable it; empty unless it is down."]
    plugged: Annotated[bool | None, "Whether something is plugged in."] = None
    bound: Annotated[bool, "Whether it is bound to an interface of a host of the inventory."]
    changed: Annotated[str, "When and by whom it was last changed, as a clause; empty if NSDB does not tell."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


@fleet_fact("virtual_routers")
def build_virtual_routers(fleet: Fleet, router_bindings: list[Binding]) -> Built[Iterable[VirtualRouter] | None]:
    """List the virtual routers with their uplink hosts, BGP settings and default route; null if no topology was read."""
    routers = fleet.topology.routers
    if not routers.was_read:
        return None, fleet.provenance_of(fleet.topology.routers)
    binding_by_port = {binding.key: binding for binding in router_bindings}
    hosts_by_router = _uplink_hosts_by_router(fleet, binding_by_port)
    learners_by_asn = default_route_learners(fleet)
    routes_offered = _api_offers_routes(fleet)
    entries = []
    for router in routers.values():
        hosts = sorted(hosts_by_router.get(router.id, ()))
        entry = VirtualRouter(
            key=router.id,
            name=router.name,
            admin_up=router.admin_up,
            fix=admin_state.enable(fleet.topology, "router", router.id) if router.admin_up is False else "",
            asn=router.asn,
            hosts=hosts,
            is_edge=bool(hosts),
            has_peers=has_peers(fleet, router.id) if hosts else None,
            has_networks=bool(router.bgp_networks.known),
            routes_offered=routes_offered,
            has_default=_has_default_route(fleet, router),
            learnt_by=sorted(learners_by_asn.get(router.asn, ())),
            changed=last_write(fleet.topology, router.id, "router"),
        )
        if entry.has_default is None:
            entry.reason = fleet.topology.origin.reason or "its routes were not listed"
        entries.append(entry)
    return entries, fleet.provenance_of(fleet.topology.routers)


@fleet_fact("virtual_ports")
def build_virtual_ports(fleet: Fleet, router_bindings: list[Binding]) -> Built[Iterable[VirtualPort] | None]:
    """List the ports of virtual routers with their bindings and state; null if no topology was read."""
    if not fleet.topology.ports.was_read:
        return None, fleet.provenance_of(fleet.topology.routers)
    binding_by_port = {binding.key: binding for binding in router_bindings}
    entries = []
    for port in fleet.topology.router_ports:
        binding = binding_by_port.get(port.id)
        entry = VirtualPort(
            host=binding.host if binding else "",
            interface=binding.interface if binding else None,
            key=port.id,
            router=port.device.name,
            address=port.address,
            admin_up=port.admin_up,
            fix=admin_state.enable(fleet.topology, "port", port.id) if port.admin_up is False else "",
            plugged=port.active,
            bound=binding is not None,
            changed=last_write(fleet.topology, port.id, "port"),
        )
        entries.append(entry)
    return entries, fleet.provenance_of(fleet.topology.routers)


def _uplink_hosts_by_router(fleet: Fleet, binding_by_port: Mapping[str, Binding]) -> dict[str | None, set[str]]:
    """Map each router's ID to the hosts that its uplinks are bound to. A port bound to a service container is not an uplink."""
    hosts: dict[str | None, set[str]] = {}
    for port in fleet.topology.router_ports:
        binding = binding_by_port.get(port.id)
        if binding and binding.purpose != "container":
            hosts.setdefault(port.device_id, set()).add(binding.host)
    return hosts


def _api_offers_routes(fleet: Fleet) -> bool:
    """Return whether the API may support listing routes.

    The result is False only if the routes are missing although the topology was read without an error. The API then does not support that
    list, which does not count as missing data.
    """
    return fleet.topology.routes.was_read or bool(fleet.topology.origin.reason)


def _has_default_route(fleet: Fleet, router: Router) -> bool | None:
    """Return whether NSDB has a forwarding default route for a router, or None if too few routes were read to know."""
    routes = router.routes.known
    if not routes:
        # Every router has routes to its own ports, so an empty list means that they were not requested.
        return None
    has_default = any(route.destination == "0.0.0.0/0" and route.type == "normal" for route in routes)
    return certain(has_default, router.routes.is_whole and fleet.knows_hosts("topology.rest", "topology.rest_details"))
