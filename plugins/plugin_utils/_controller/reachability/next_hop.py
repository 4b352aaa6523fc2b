# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The routing table that a VM is presumed to have: what its subnet tells it."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from ..simulation.dhcp import settings_for
from ..simulation.packet import contains, network
from ..simulation.topology import NotSimulated, VirtualTopology
from .ends import Endpoint, device_of

_ON_LINK = "0.0.0.0"
_Routes = list[tuple[str | None, str | None]]  # destination and next hop


def next_hop(topology: VirtualTopology, vm: Endpoint, destination: str) -> str | None:
    """The address that a VM asks for by ARP to reach a destination; None if it has no route."""
    bridge = str(device_of(topology, vm))
    routes = _from_dhcp(topology, bridge, vm) or _from_neutron(topology, bridge, vm) or _from_routers(topology, bridge, vm)
    fitting = [(str(prefix), hop) for prefix, hop in routes or [("0.0.0.0/0", _ON_LINK)] if hop and contains(str(prefix), destination)]
    if not fitting:
        return None
    _prefix, hop = max(fitting, key=lambda route: network(route[0]).prefixlen)
    return destination if hop == _ON_LINK else hop


def _table(prefix: str | None, gateway: str | None, others: Iterable[tuple[str | None, str | None]] = ()) -> _Routes:
    return [(prefix, _ON_LINK), *others, ("0.0.0.0/0", gateway)]


def _from_dhcp(topology: VirtualTopology, bridge: str, vm: Endpoint) -> _Routes:
    with suppress(NotSimulated):
        for subnet in topology.subnets(bridge):
            lease = topology.leases(subnet).get(vm.mac or "")
            if lease and subnet["enabled"] is not False:
                settings = settings_for(subnet, lease)
                return _table(subnet["network"], settings.router, settings.routes)
    return []


def _from_neutron(topology: VirtualTopology, bridge: str, vm: Endpoint) -> _Routes:
    for subnet in topology.neutron["subnets"] or ():
        if subnet["network"] == bridge and contains(str(subnet["prefix"]), str(vm.address)):
            return _table(subnet["prefix"], subnet["gateway"], [(route["destination"], route["gateway"]) for route in subnet["routes"]])
    return []


def _from_routers(topology: VirtualTopology, bridge: str, vm: Endpoint) -> _Routes:
    for port in topology.router_ports_on(bridge):
        if port["network"] and contains(port["network"], str(vm.address)):
            return _table(port["network"], port["address"])
    return []
