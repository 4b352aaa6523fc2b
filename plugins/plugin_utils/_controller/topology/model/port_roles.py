# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what each port is for: a VM, a link, an uplink, a VLAN trunk, one of MidoNet's or Neutron's services, or another segment."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...network.ip import PRIVATE_NETWORKS, is_in_network, is_ipv4, is_within, parse_network
from ...network.service_ports import service_role
from .chains import Rule
from .devices import Port, PortRole
from .neutron import is_neutron_service_port

if TYPE_CHECKING:
    from .topology import Topology


_LINK_LOCAL = "169.254.0.0/16"


def assign_roles(topology: Topology) -> None:
    """Set the role of every port. Call this once everything else is loaded."""
    vlan_bridges = {port.device_id for port in topology.ports.values() if port.vlan and port.peer_id}
    for port in topology.ports.values():
        if port.peer_id:
            port.role = "link"
        elif port.kind == "router":
            port.role = service_role(port.id, port.interface, port.container_id) or "uplink"
        else:
            port.role = "trunk" if port.device_id in vlan_bridges and not port.vlan else _role_on_network(topology, port)
    for port in _segment_ports(topology):
        # MidoNet gives link-local addresses only to its own services.
        port.role = "container" if is_in_network(_LINK_LOCAL, port.address) else "segment"
    vars(topology).pop("uplinks", None)


def _role_on_network(topology: Topology, port: Port) -> PortRole:
    neutron = topology.neutron
    neutron_port = neutron.ports.get(port.id)
    if neutron_port and neutron_port.kind == "network:dhcp":
        return "dhcp"
    is_physical = port.device_id in neutron.external_networks and neutron.ports.lacks(port.id)
    return "segment" if port.kind == "vxlan" or is_physical or is_neutron_service_port(neutron_port) else "vm"


def _segment_ports(topology: Topology) -> list[Port]:
    """Return the bound router ports that nothing shows to lead to the internet. A port is an uplink if anything about it is unknown."""
    bound = [port for port in topology.router_ports if port.leaves_cloud]
    candidates = [port for port in bound if not _has_signs_of_uplink(topology, port)]
    if not candidates or len(candidates) < len(bound):
        return candidates
    # With no other uplink, source NAT shows that one of these ports is an uplink that has lost its default route.
    return [port for port in candidates if not _may_be_target_of_snat(topology, port)]


def _has_signs_of_uplink(topology: Topology, port: Port) -> bool:
    """Return whether a port has a public address, BGP, a default route, or belongs to one of Neutron's edge routers."""
    router = topology.routers.resolve(port.device_id)
    is_private = is_ipv4(port.network) and is_within(str(port.network), PRIVATE_NETWORKS)
    if not is_private or not router.routes.is_whole or not topology.bgp_peers.is_whole or router.id in topology.neutron.edge_routers:
        return True
    has_peer = any(is_in_network(port.network, peer.address) for peer in topology.bgp_peers.known)
    wide_routes = (route for route in router.routes.known if is_ipv4(route.destination) and parse_network(route.destination).prefixlen <= 1)
    return has_peer or any(route.port_id == port.id for route in wide_routes)


def _may_be_target_of_snat(topology: Topology, port: Port) -> bool:
    """Return whether the cloud has a rule for source NAT that is not limited to other bound ports."""
    rules = [rule for rule in topology.rules.known if rule.type == "snat"]
    is_target = any(port.id in rule.condition.out_ports or not _is_for_bound_port(topology, rule) for rule in rules)
    has_all_rules = topology.chains.is_whole and all(chain.rules.is_whole for chain in topology.chains.values())
    return is_target or not has_all_rules


def _is_for_bound_port(topology: Topology, rule: Rule) -> bool:
    return any(port.leaves_cloud for port in map(topology.ports.get, rule.condition.out_ports) if port)
