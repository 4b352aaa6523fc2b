# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare Neutron's configuration with the objects that MidoNet made from it, and find routes that lead nowhere.

Start with problems(), which runs every inspection over the whole cloud. The inspections are in groups, networks, routers, tables and
leftovers, and cloud has their shared types. Objects that were not read are skipped. A tenant's deliberate choice is at most a note.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from msgspec.structs import replace

from ...model import Function
from ...network.ip import MalformedAddress
from ..model import NotSimulated, Topology
from . import groups, hand_built, leftovers, networks, routers, tables
from .cloud import Cloud, Kind, Problem

__all__ = ["Kind", "Problem", "problems"]

# The cloud function that each inspection's problems impair. The default is "connections".
_FUNCTIONS: dict[object, Function] = {
    networks.dhcp: "dhcp",
    routers.gateway: "outside",
    routers.default_next_hop: "outside",
    routers.floating_ip: "outside",
}


def problems(topology: Topology) -> list[Problem]:
    """Run every inspection on each object that it applies to, and return the problems in a stable order.

    This never raises. An unread list or a malformed address only ends the current inspection of the current object.
    """
    cloud = Cloud(topology)
    neutron = topology.neutron
    devices = [*topology.bridges, *topology.routers]
    associated = [floating for floating in neutron.floating_ips.values() if floating.port_id]
    inspections: list[tuple[Callable[[Cloud, Any], Iterable[Problem]], Iterable[Any]]] = [
        (groups.missing_chains, [devices]),
        (groups.missing_groups, [topology.rules.known]),
        (networks.missing_device, dict.fromkeys(port.device_id for port in topology.ports.values() if port.device_id)),
        (groups.missing_rules, topology.neutron.ports_by_group),
        (groups.foreign_rules, topology.neutron.ports_by_group),
        (groups.missing_members, groups.remote_groups(topology)),
        (groups.port_filters, cloud.running),
        (groups.fixed_port_rules, cloud.running),
        (networks.disabled, topology.bridges.values()),
        (networks.dhcp, neutron.subnets.values()),
        (networks.dhcp_dead_ends, topology.bridges),
        (networks.address_entries, cloud.running),
        (tables.arp_against_dhcp, topology.bridges.values()),
        (tables.against_anti_spoofing, cloud.running),
        (routers.disabled, topology.routers.values()),
        (routers.disabled_firewall, topology.routers.values()),
        (routers.interfaces, topology.neutron.ports.values()),
        (routers.gateway, neutron.routers.values()),
        (routers.default_next_hop, neutron.routers.values()),
        (routers.extra_routes, neutron.routers.values()),
        (routers.floating_ip, associated),
        (leftovers.translations, neutron.routers.values()),
        (leftovers.routers, topology.routers),
        (leftovers.ports, topology.ports.values()),
        (leftovers.enabled, (*topology.neutron.ports.values(), *(neutron.routers.values()), *(neutron.networks.values()))),
        (routers.dead_ends, topology.routers),
        (hand_built.missing_subnet_route, topology.router_ports),
        (hand_built.unlinked_port, topology.router_ports),
        (hand_built.dhcp_gateway, topology.subnets.known),
        (hand_built.dnat_to_nobody, topology.routers.values()),
        (hand_built.dnat_to_port_zero, topology.routers.values()),
        (routers.unserved_vip, topology.vips.values()),
    ]
    found: list[Problem] = []
    for inspect, subjects in inspections:
        functions = frozenset([_FUNCTIONS.get(inspect, "connections")])
        for subject in subjects:
            with suppress(NotSimulated, MalformedAddress):
                for problem in inspect(cloud, subject):
                    found.append(replace(problem, functions=functions))  # noqa: PERF401  # keep the problems found before an exception
    return found
