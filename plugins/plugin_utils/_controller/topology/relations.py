# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which devices, uplinks, subnets and floating IPs belong together."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextlib import suppress

from msgspec import Struct

from ..network.endpoint import Endpoint
from ..network.ip import MalformedAddress, contains, parse_network
from .model import FloatingAddress, NeutronRoute, NeutronSubnet, Port, Route, Rule, Topology


class CloudSubnet(Struct, frozen=True):
    bridge: str | None
    network: str | None
    gateway: str | None


def subnets_of(topology: Topology) -> list[CloudSubnet]:
    """The cloud's subnets, from DHCP and from Neutron. The subnet of an uplink has no bridge, and counts as the outside."""
    subnets = [CloudSubnet(subnet.bridge_id, subnet.network, subnet.gateway) for subnet in topology.subnets.known]
    of_neutron = [CloudSubnet(subnet.network_id, subnet.prefix, subnet.gateway) for subnet in topology.neutron.subnets.values()]
    return subnets + [subnet for subnet in of_neutron if subnet.bridge in topology.bridges]


def floating_ips(topology: Topology, port_id: str | None) -> list[FloatingAddress]:
    return topology.neutron.floating_ips_by_port.get(port_id, []) if port_id else []


def subnet_of(topology: Topology, bridge: str | None, address: str | None) -> NeutronSubnet | None:
    """Neutron's subnet of a network that holds an address."""
    subnets = topology.neutron.subnets_by_network.get(bridge or "", ())
    with suppress(MalformedAddress):
        return next((subnet for subnet in subnets if contains(subnet.prefix, str(address))), None)
    return None


def external_network(topology: Topology) -> str:
    """For commands: the network on which all Neutron routers have their gateways, or a placeholder if there is a choice."""
    networks = topology.neutron.external_networks
    return str(next(iter(networks))) if len(networks) == 1 else "NETWORK"


def device_of(topology: Topology, end: Endpoint) -> str | None:
    port = topology.ports.get(end.port or "")
    return port.device_id if port else None


def neighbours(topology: Topology, device: str) -> list[str]:
    """The devices that are linked to one. Raises NotSimulated."""
    return [port.peer.device_id for port in topology.device(device).ports.all() if port.peer]


def shared_filters(topology: Topology, device: str) -> list[str]:
    """The chains of a device, and of those of its ports that are no VM's: its links and uplinks."""
    ports = [port for port in topology.device(device).ports.known if port.peer_id or port.kind == "router"]
    return [*topology.device(device).filters, *(chain for port in ports for chain in port.filters)]


def nat_rules(topology: Topology, router: str) -> list[Rule]:
    """The NAT rules of a router and its ports, except those that only rewrite the packet quoted in an ICMP error."""
    rules = (rule for rule in topology.rules_reached(shared_filters(topology, router)) if rule.type.endswith("nat"))
    return [rule for rule in rules if not rule.condition.quoted_source and not rule.condition.quoted_destination]


def translated_prefixes(topology: Topology, rule: Rule) -> list[str]:
    """The networks or addresses that a NAT rule is limited to, in the field that it rewrites. Raises NotSimulated."""
    field = "source" if rule.type in ("snat", "rev_dnat") else "destination"
    prefix, group = getattr(rule.condition, field), getattr(rule.condition, f"{field}_group")
    if group and f"{field}_group" not in rule.condition.inverted:
        return sorted(topology.addresses_in(group))
    return [prefix] if prefix and field not in rule.condition.inverted else ["0.0.0.0/0"]


def is_default_route(route: Route | NeutronRoute) -> bool:
    """Whether it is a default route, or one of the two /1 routes that are used to override one. Raises MalformedAddress."""
    return bool(parse_network(route.destination).prefixlen <= 1)


def distances_from(topology: Topology, starts: Iterable[str]) -> dict[str, int]:
    """For each reachable device, the number of links to the nearest of `starts`. Ordered by distance. Raises NotSimulated."""
    distances = dict.fromkeys(starts, 0)
    pending = deque(distances)
    while pending:
        device = pending.popleft()
        for neighbour in neighbours(topology, device):
            if neighbour not in distances:
                distances[neighbour] = distances[device] + 1
                pending.append(neighbour)
    return distances


def has_static_uplinks(topology: Topology, router: str) -> bool:
    """Whether all of a router's uplinks work and none learns routes, so that its table is as somebody configured it."""
    uplinks = topology.uplinks.get(router, [])
    peers = topology.bgp_peers
    owners = {router, *(uplink.id for uplink in uplinks)}
    if not peers.was_read or router not in topology.routers:
        return False
    may_learn = topology.routers[router].asn or any((peer.router_id or peer.port_id) in owners for peer in peers.known)
    return bool(uplinks) and not may_learn and all(uplink.is_active and uplink.admin_up is not False for uplink in uplinks)


def nearest_uplinks(topology: Topology, device: str | None) -> list[Port]:
    """The uplinks of the nearest router that has any; all uplinks if no link leads to one. Raises NotSimulated."""
    if len(topology.uplinks) > 1:  # with one such router there is nothing to search for
        for reached in distances_from(topology, [device or ""]):
            if reached in topology.uplinks:
                return topology.uplinks[reached]
    return [uplink for uplinks in topology.uplinks.values() for uplink in uplinks]


def sharing_ports(topology: Topology, reserving_id: str, address: str) -> list[str]:
    """The UUIDs of the bound ports that may use the address of the unbound port `reserving_id`, as with VRRP.

    They have an allowed address pair of exactly that address. If no server owns the port, a wider pair or no port security is enough.
    """
    of_neutron = topology.neutron.ports
    bound = [of_neutron[port.id] for port in topology.ports[reserving_id].device.ports.known if port.is_bound and port.id in of_neutron]
    exact = [port.id for port in bound if {address, f"{address}/32"}.intersection(port.address_pairs or ())]
    reserving = of_neutron.get(reserving_id)
    if exact or reserving is None or reserving.device_id or reserving.host:
        return exact
    return [port.id for port in bound if port.may_share(address)]
