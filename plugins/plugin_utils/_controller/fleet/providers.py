# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts provide each function of the cloud."""

from __future__ import annotations

from ..model import Function
from ..topology.model import NeutronObjects, Port
from .agent import metadata
from .index import Fleet


def providers(fleet: Fleet) -> dict[Function, list[str] | None]:
    """By function, the hosts of this run that provide it or may. None if the topology or the settings show that the cloud has none."""
    agents = [host.name for host in fleet.agents]
    is_single_host = len(agents) == 1 and len(fleet.topology.hosts) == 1
    computes = fleet.in_group("compute")
    lacks_metadata = set(metadata.enabled_states(computes)) == {False}
    return {
        "tunnels": None if is_single_host else agents,
        "connections": agents,
        "outside": _gateways(fleet),
        "dhcp": None if _lacks_dhcp(fleet) else agents,
        "metadata": None if lacks_metadata else [host.name for host in computes],
        "changes": agents,
    }


def _lacks_dhcp(fleet: Fleet) -> bool:
    subnets = fleet.topology.subnets
    if not subnets.was_read or fleet.test_hosts:  # the test brings a subnet of its own
        return False
    return all(subnet.enabled is False for subnet in subnets.known)


def _gateways(fleet: Fleet) -> list[str] | None:
    """The hosts with a router's uplink, or with a physical network bound to an external one."""
    plain_routers = [host.name for host in fleet.hosts if host.is_plain_router]
    ports = fleet.topology.ports
    if not ports.was_read:
        return [*(host.name for host in fleet.in_group("gateway")), *plain_routers]
    exits = [port for port in ports.values() if port.is_uplink or _is_physical_on_external(fleet.topology.neutron, port)]
    if not exits:
        return plain_routers or None
    return sorted({fleet.member(port.host_id or "") for port in exits}.union(plain_routers) - {""})


def _is_physical_on_external(neutron: NeutronObjects, port: Port) -> bool:
    """A bound port that is not Neutron's leads to a physical network."""
    return port.is_bound and port.device_id in neutron.external_networks and neutron.ports.lacks(port.id)
