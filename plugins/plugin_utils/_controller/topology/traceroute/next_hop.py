# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The routing table that a VM is presumed to have: what its subnet tells it."""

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
    """The address that a VM asks for by ARP to reach a destination; None if it has no route. Raises NotSimulated or MalformedAddress."""
    gateway = next((gateway for prefix, gateway in routes_of(topology, vm) if contains(prefix, destination)), None)
    return destination if gateway == ON_LINK else gateway


def routes_of(topology: Topology, vm: Endpoint) -> list[tuple[str, str]]:
    """Each destination with its gateway or ON_LINK, the longest prefix first. Raises NotSimulated or MalformedAddress."""
    bridge = str(device_of(topology, vm))
    tables = (source(topology, bridge, vm) for source in (_from_lease, _from_dhcp_subnet, _from_neutron, _from_routers))
    table = next(filter(None, tables), None) or [("0.0.0.0/0", ON_LINK)]
    routes = [(str(prefix), gateway) for prefix, gateway in table if gateway]
    return sorted(routes, key=lambda route: -parse_network(route[0]).prefixlen)


def _table(prefix: str | None, gateway: str | None, others: Iterable[tuple[str | None, str | None]] = ()) -> _Routes:
    return [(prefix, ON_LINK), *others, ("0.0.0.0/0", gateway)]


def _from_lease(topology: Topology, bridge: str, vm: Endpoint) -> _Routes:
    with suppress(NotSimulated):
        for subnet in topology.bridges.resolve(bridge).subnets.all():
            lease = subnet.leases_by_mac.get(vm.mac or "")
            if lease and subnet.enabled is not False:
                settings = settings_for(subnet, lease)
                return _table(subnet.network, settings.router, settings.routes)
    return []


def _from_dhcp_subnet(topology: Topology, bridge: str, vm: Endpoint) -> _Routes:
    """The routes of the DHCP subnet that contains the VM's address. A trace reads the subnets of its VMs, but not all their leases."""
    with suppress(NotSimulated):
        for subnet in topology.bridges.resolve(bridge).subnets.all():
            if subnet.enabled is not False and subnet.gateway and contains(subnet.network, str(vm.address)):
                routes = [(route.destination, route.gateway) for route in subnet.routes]
                return _table(subnet.network, subnet.gateway, routes)
    return []


def _from_neutron(topology: Topology, bridge: str, vm: Endpoint) -> _Routes:
    for subnet in topology.neutron.subnets_by_network.get(bridge, ()):
        if contains(subnet.prefix, str(vm.address)):
            return _table(subnet.prefix, subnet.gateway, [(route.destination, route.gateway) for route in subnet.routes])
    return []


def _from_routers(topology: Topology, bridge: str, vm: Endpoint) -> _Routes:
    for port in topology.bridges.resolve(bridge).router_ports.all():
        if port.network and contains(port.network, str(vm.address)):
            return _table(port.network, port.address)
    return []
