# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive the routing table that a VM is presumed to have from the settings of its subnet."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from ...network.endpoint import Endpoint
from ...network.ip import contains, parse_network
from ..model import NotSimulated, Topology
from ..relations import device_of
from ..simulation.dhcp import settings_for

ON_LINK = "0.0.0.0"
_Routes = list[tuple[str | None, str | None]]  # destination and next hop


def next_hop(topology: Topology, vm: Endpoint, destination: str) -> str | None:
    """Return the address that a VM resolves by ARP to reach a destination, or None if it has no route.

    Raises NotSimulated or MalformedAddress.
    """
    for prefix, gateway in routes_of(topology, vm):
        if contains(prefix, destination):
            return destination if gateway == ON_LINK else gateway
    return None


def routes_of(topology: Topology, vm: Endpoint) -> list[tuple[str, str]]:
    """Return a VM's presumed routes as (prefix, gateway or ON_LINK), longest prefix first.

    The first source that knows the VM's subnet is used. If none does, every address is assumed to be on-link. Raises NotSimulated or
    MalformedAddress.
    """
    bridge_id = str(device_of(topology, vm))
    table: _Routes = [("0.0.0.0/0", ON_LINK)]
    for find_routes in (_from_lease, _from_dhcp_subnet, _from_neutron, _from_routers):
        if found := find_routes(topology, bridge_id, vm):
            table = found
            break
    routes = [(str(prefix), gateway) for prefix, gateway in table if gateway]
    return sorted(routes, key=lambda route: -parse_network(route[0]).prefixlen)


def _routing_table(prefix: str | None, gateway: str | None, host_routes: Iterable[tuple[str | None, str | None]] = ()) -> _Routes:
    """Return (destination, next hop) pairs for the local subnet, any host routes, and the default route."""
    return [(prefix, ON_LINK), *host_routes, ("0.0.0.0/0", gateway)]


def _from_lease(topology: Topology, bridge_id: str, vm: Endpoint) -> _Routes:
    """Return the routes that MidoNet's DHCP offers to the VM's MAC address; empty if no enabled entry is known."""
    with suppress(NotSimulated):
        for subnet in topology.bridges.resolve(bridge_id).subnets.all():
            lease = subnet.leases_by_mac.get(vm.mac or "")
            if lease and subnet.enabled is not False:
                settings = settings_for(subnet, lease)
                return _routing_table(subnet.network, settings.router, settings.routes)
    return []


def _from_dhcp_subnet(topology: Topology, bridge_id: str, vm: Endpoint) -> _Routes:
    """Return the routes of the enabled DHCP subnet that contains the VM's address; empty if none with a gateway is known.

    This fallback is needed because a trace reads the subnets of its VMs, but not all their leases.
    """
    with suppress(NotSimulated):
        for subnet in topology.bridges.resolve(bridge_id).subnets.all():
            if subnet.enabled is not False and subnet.gateway and contains(subnet.network, str(vm.address)):
                routes = [(route.destination, route.gateway) for route in subnet.routes]
                return _routing_table(subnet.network, subnet.gateway, routes)
    return []


def _from_neutron(topology: Topology, bridge_id: str, vm: Endpoint) -> _Routes:
    """Return the routes of the Neutron subnet that contains the VM's address; empty if there is none."""
    for subnet in topology.neutron.subnets_by_network.get(bridge_id, ()):
        if contains(subnet.prefix, str(vm.address)):
            return _routing_table(subnet.prefix, subnet.gateway, [(route.destination, route.gateway) for route in subnet.routes])
    return []


def _from_routers(topology: Topology, bridge_id: str, vm: Endpoint) -> _Routes:
    """Return routes that use a router port in the VM's subnet as the default gateway; empty if there is no such port."""
    for port in topology.bridges.resolve(bridge_id).router_ports.all():
        if port.network and contains(port.network, str(vm.address)):
            return _routing_table(port.network, port.address)
    return []
