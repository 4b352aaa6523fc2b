# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts provide each function of the cloud."""

from __future__ import annotations

from collections.abc import Iterable

from ..model import Function
from ..topology.index import Port, is_bound, is_uplink
from .agent import metadata
from .hosts import Host
from .index import Fleet, index_hosts


def providers(hosts: Iterable[Host]) -> dict[Function, list[str] | None]:
    """By function, the hosts of this run that provide it or may. None if the topology or the settings show that the cloud has none."""
    fleet = index_hosts(hosts)
    agents = [host.name for host in fleet.agents]
    is_single_host = len(agents) == 1 and len(fleet.topology["hosts"] or ()) == 1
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
    subnets = fleet.topology["subnets"]
    if subnets is None or fleet.test_hosts:  # the test brings a subnet of its own
        return False
    return all(subnet["enabled"] is False for subnet in subnets)


def _gateways(fleet: Fleet) -> list[str] | None:
    """The hosts with a router's uplink, or with a physical network bound to an external one."""
    plain_routers = [host.name for host in fleet.hosts if host.is_plain_router]
    ports = fleet.topology["all_ports"]
    if ports is None:
        return [*(host.name for host in fleet.in_group("gateway")), *plain_routers]
    exits = [*filter(is_uplink, ports), *_physical_on_external(fleet, ports)]
    if not exits:
        return plain_routers or None
    return sorted({fleet.member(port["host_id"] or "") for port in exits}.union(plain_routers) - {""})


def _physical_on_external(fleet: Fleet, ports: Iterable[Port]) -> list[Port]:
    """A bound port that is not Neutron's leads to a physical network."""
    neutron = fleet.topology["neutron_copy"]
    if neutron is None:
        return []
    neutron_ids = {port["id"] for port in neutron["ports"] or ()}
    external = {port["network"] for port in neutron["ports"] or () if port["kind"] == "network:router_gateway"}
    return [port for port in ports if port["device"] in external and port["id"] not in neutron_ids and is_bound(port)]
