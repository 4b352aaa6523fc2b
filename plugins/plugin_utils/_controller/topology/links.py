# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which devices, uplinks, subnets and floating IPs belong together."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from contextlib import suppress

from ..network.endpoint import Endpoint
from ..network.prefixes import MalformedAddress, contains
from .index import FloatingAddress, NeutronSubnet, Port, VirtualTopology, is_active


def floating_ips(topology: VirtualTopology, port_id: str | None) -> list[FloatingAddress]:
    return topology.floating_ips.get(port_id, []) if port_id else []


def subnet_of(topology: VirtualTopology, bridge: str | None, address: str | None) -> NeutronSubnet | None:
    """Neutron's subnet of a network that holds an address."""
    subnets = topology.neutron_subnets.get(bridge or "", ())
    with suppress(MalformedAddress):
        return next((subnet for subnet in subnets if contains(str(subnet["prefix"]), str(address))), None)
    return None


def external_network(topology: VirtualTopology) -> str:
    """For commands: the network on which all Neutron routers have their gateways, or a placeholder if there is a choice."""
    networks = topology.external_networks
    return str(next(iter(networks))) if len(networks) == 1 else "NETWORK"


def device_of(topology: VirtualTopology, end: Endpoint) -> str | None:
    port = topology.ports.get(end.port or "")
    return port["device"] if port else None


def neighbours(topology: VirtualTopology, device: str) -> list[str]:
    """The devices that are linked to one. Raises NotSimulated."""
    peers = [topology.peer(port) for port in topology.ports_of(device)]
    return [str(peer["device"]) for peer in peers if peer]


def shared_filters(topology: VirtualTopology, device: str) -> list[str]:
    """The chains of a device, and of those of its ports that are no VM's: its links and uplinks."""
    ports = [port for port in topology.known_ports(device) if port["peer"] or port["kind"] == "router"]
    return [*topology.filters_of(device), *(chain for port in ports for chain in (port["in_filter"], port["out_filter"]) if chain)]


def _nearest_first(topology: VirtualTopology, start: str) -> Iterator[str]:
    """`start`, and each device that links lead to from there. Raises NotSimulated."""
    seen = {start}
    pending = deque([start])
    while pending:
        device = pending.popleft()
        yield device
        for neighbour in neighbours(topology, device):
            if neighbour not in seen:
                seen.add(neighbour)
                pending.append(neighbour)


def has_static_uplinks(topology: VirtualTopology, router: str) -> bool:
    """Whether all of a router's uplinks work and none learns routes, so that its table is as somebody configured it."""
    uplinks = topology.uplinks.get(router, [])
    peers = topology.facts["bgp_peers"]
    owners = {router, *(uplink["id"] for uplink in uplinks)}
    if peers is None or router not in topology.routers:
        return False
    may_learn = topology.routers[router]["asn"] or any((peer["router"] or peer["port"]) in owners for peer in peers)
    return bool(uplinks) and not may_learn and all(is_active(uplink) and uplink["admin_up"] is not False for uplink in uplinks)


def nearest_uplinks(topology: VirtualTopology, device: str | None) -> list[Port]:
    """The uplinks of the nearest router that has any; all uplinks if no link leads to one. Raises NotSimulated."""
    # With one such router there is nothing to search for.
    for reached in _nearest_first(topology, device or "") if len(topology.uplinks) > 1 else ():
        if reached in topology.uplinks:
            return topology.uplinks[reached]
    return [uplink for uplinks in topology.uplinks.values() for uplink in uplinks]
