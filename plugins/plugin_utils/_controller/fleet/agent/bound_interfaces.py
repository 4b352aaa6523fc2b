# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a bound interface is for, by its virtual port. Names say little: only Nova calls the interface of a VM "tap"."""

from __future__ import annotations

from typing import Literal

from ...topology.model import Port
from ..hosts import Host
from ..index import Fleet, NsdbBinding

Purpose = Literal["vm", "container", "uplink"]

# MidoNet links a service container (VPN, health monitor) to its router with a network from this range.
_LINK_LOCAL = "169.254."
_TRUNK_KINDS = ("bond", "team", "vlan")


class Purposes:
    """Classifies the bindings of a fleet."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet
        self.router_ports = {port.id: port for port in fleet.topology.router_ports}
        self._bgp_routers = {router.id for router in fleet.topology.routers.values() if router.asn}
        self._bgp_ports = {peer.port_id for peer in fleet.topology.bgp_peers.known}

    def of(self, binding: NsdbBinding) -> Purpose:
        """The purpose of a binding on an inventory host. A pod counts as a VM."""
        if binding.interface.startswith("tap"):
            return "vm"
        # The cluster names a container's interface after its port.
        if binding.interface.endswith(f"-{binding.port[:8]}"):
            return "container"
        router_port = self.router_ports.get(binding.port)
        if router_port is not None:
            return "container" if self._leads_to_container(router_port) else "uplink"
        return "uplink" if leads_off_host(self._fleet.by_name[binding.host], binding.interface) else "vm"

    def _leads_to_container(self, port: Port) -> bool:
        speaks_bgp = port.device_id in self._bgp_routers or port.id in self._bgp_ports
        return (port.address or "").startswith(_LINK_LOCAL) and not speaks_bgp


def leads_off_host(host: Host, interface: str) -> bool:
    """Whether an interface leads to a physical network, for when no router port says so."""
    if not host.is_in("compute"):
        return True
    link = host.link(interface)
    if link is not None and link["kind"] in _TRUNK_KINDS:
        return True
    return any(card["name"] == interface for card in host.facts["link_settings"] or ())
