# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up related devices, uplinks, subnets and floating IPs. A device is a bridge or a router, and is passed by UUID."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress

from msgspec import Struct

from ..network.endpoint import Endpoint
from ..network.ip import MalformedAddress, contains, parse_network
from .model import Bridge, Device, FloatingAddress, NeutronRoute, NeutronSubnet, Port, Route, Router, Rule, Topology
from .model.services import VpnTunnel


class CloudSubnet(Struct, frozen=True):
    """A subnet inside the cloud: its bridge's UUID, its CIDR prefix (`network`) and its gateway address."""

    bridge: str | None
    network: str | None
    gateway: str | None


def is_from_neutron(topology: Topology, device: str | None) -> bool:
    """Return whether Neutron may have made a bridge or router, so that its commands apply.

    If Neutron's copy was not read in full, that is assumed, except for a router without Neutron's inbound chain.
    """
    neutron = topology.neutron
    if device in neutron.networks or device in neutron.routers:
        return True
    if not neutron.routers.is_whole or not neutron.networks.is_whole:
        return device not in topology.routers or _may_have_neutron_chain(topology, topology.routers[str(device)])
    # A load balancer's router is not among Neutron's routers, but it has a port on one of Neutron's networks.
    return any(port.peer_id in neutron.ports for port in topology.device(device or "").ports.known)


def _may_have_neutron_chain(topology: Topology, router: Router) -> bool:
    if router.in_filter not in topology.chains:
        return router.in_filter is not None
    role, _owner = topology.chain_owner(router.in_filter)
    return role.startswith("OS_")


def vlan_networks(bridge: Device) -> dict[int, str]:
    """Map each VLAN of a VLAN-aware bridge to the UUID of the network that it is linked to."""
    return {port.vlan: port.peer.device_id for port in bridge.ports.known if port.vlan and port.peer}


def vlan_link(network: Device) -> Port | None:
    """Return the port of a VLAN-aware bridge that a network is linked to, or None."""
    return next((port.peer for port in network.ports.known if port.peer and port.peer.vlan), None)


def subnets_of(topology: Topology) -> list[CloudSubnet]:
    """List the cloud's subnets from MidoNet's DHCP settings and from Neutron. A subnet may appear twice.

    Neutron subnets without a bridge are left out: an uplink's subnet has none, and counts as outside the cloud.
    """
    subnets = [CloudSubnet(subnet.bridge_id, subnet.network, subnet.gateway) for subnet in topology.subnets.known]
    neutron_subnets = [CloudSubnet(subnet.network_id, subnet.prefix, subnet.gateway) for subnet in topology.neutron.subnets.values()]
    return subnets + [subnet for subnet in neutron_subnets if subnet.bridge in topology.bridges]


def floating_ips(topology: Topology, port_id: str | None) -> list[FloatingAddress]:
    """Return the floating IPs that are associated with a port, or [] if `port_id` is None."""
    return topology.neutron.floating_ips_by_port.get(port_id, []) if port_id else []


def subnet_of(topology: Topology, bridge: str | None, address: str | None) -> NeutronSubnet | None:
    """Return the Neutron subnet on a bridge that contains an address, or None if there is none or an address is malformed."""
    subnets = topology.neutron.subnets_by_network.get(bridge or "", ())
    with suppress(MalformedAddress):
        return next((subnet for subnet in subnets if contains(subnet.prefix, str(address))), None)
    return None


def external_network(topology: Topology) -> str:
    """Return the external network's UUID for a suggested command, or the placeholder NETWORK unless there is exactly one."""
    networks = topology.neutron.external_networks
    return str(next(iter(networks))) if len(networks) == 1 else "NETWORK"


def device_of(topology: Topology, endpoint: Endpoint) -> str | None:
    """Return the UUID of the bridge or router that an endpoint's port belongs to, or None if it has no known port."""
    port = topology.ports.get(endpoint.port or "")
    return port.device_id if port else None


def neighbours(topology: Topology, device: str) -> list[str]:
    """Return the UUIDs of the bridges and routers that are directly linked to a device.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    return [port.peer.device_id for port in topology.device(device).ports.all() if port.peer]


def shared_filters(topology: Topology, device: str) -> list[str]:
    """Return the UUIDs of the filter chains on a device and on its links and uplinks, leaving out the filters of VM ports."""
    ports = [port for port in topology.device(device).ports.known if port.peer_id or port.kind == "router"]
    return [*topology.device(device).filters, *(chain for port in ports for chain in port.filters)]


def nat_rules(topology: Topology, router: str) -> list[Rule]:
    """Return the NAT rules of a router and its ports, except rules that only rewrite the packet quoted in an ICMP error."""
    rules = (rule for rule in topology.rules_reached(shared_filters(topology, router)) if rule.type.endswith("nat"))
    return [rule for rule in rules if not rule.condition.quoted_source and not rule.condition.quoted_destination]


def translated_prefixes(topology: Topology, rule: Rule) -> list[str]:
    """Return the prefixes or addresses that a NAT rule matches in the address field that it rewrites.

    The result is ["0.0.0.0/0"] if the rule has no condition on that field, or only a negated one.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    field = "source" if rule.type in ("snat", "rev_dnat") else "destination"
    prefix = getattr(rule.condition, field)
    group = getattr(rule.condition, f"{field}_group")
    if group and f"{field}_group" not in rule.condition.inverted:
        return sorted(topology.addresses_in(group))
    return [prefix] if prefix and field not in rule.condition.inverted else ["0.0.0.0/0"]


def is_default_route(route: Route | NeutronRoute) -> bool:
    """Return whether a route is a default route, or one of the two /1 routes that are used to override a default route.

    Raises:
        MalformedAddress: An address or prefix cannot be parsed.
    """
    return bool(parse_network(route.destination).prefixlen <= 1)


def ports_in_scope(topology: Topology, device: str) -> Sequence[Port]:
    """Return all ports of a device, or after a partial read those that it has asked for.

    Raises:
        NotSimulated: Some of them were not read.
    """
    ports = topology.device(device).ports
    return ports.known if topology.is_finished_partial_read else ports.all()


def neighbours_in_scope(topology: Topology, device: str) -> list[str]:
    """Return the UUIDs of the devices that are linked to a device's ports_in_scope()."""
    return [port.peer.device_id for port in ports_in_scope(topology, device) if port.peer]


def distances_from(topology: Topology, starts: Iterable[str], linked: Callable[[Topology, str], list[str]] = neighbours) -> dict[str, int]:
    """Return {device UUID: number of links to the nearest device in `starts`} for all reachable devices, nearest first.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    distances = dict.fromkeys(starts, 0)
    pending = deque(distances)
    while pending:
        device = pending.popleft()
        for neighbour in linked(topology, device):
            if neighbour not in distances:
                distances[neighbour] = distances[device] + 1
                pending.append(neighbour)
    return distances


def has_static_uplinks(topology: Topology, router: str) -> bool:
    """Return whether a router has uplinks, all of them work, and it does not use BGP.

    Such a router's table is exactly as configured, so no outage can explain a missing route. The result is False if the router or the BGP
    peers were not read.
    """
    uplinks = topology.uplinks.get(router, [])
    peers = topology.bgp_peers
    router_and_uplinks = {router, *(uplink.id for uplink in uplinks)}
    if not peers.was_read or router not in topology.routers:
        return False
    uses_bgp = topology.routers[router].asn or any((peer.router_id or peer.port_id) in router_and_uplinks for peer in peers.known)
    if not uplinks or uses_bgp:
        return False
    return all(uplink.is_active and uplink.admin_up is not False for uplink in uplinks)


def nearest_uplinks(topology: Topology, device: str | None) -> list[Port]:
    """Return the uplinks of the edge router nearest to a device, or all uplinks if no links lead to an edge router.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    if len(topology.uplinks) > 1:  # with a single edge router there is nothing to search for
        for reached in distances_from(topology, [device or ""]):
            if reached in topology.uplinks:
                return topology.uplinks[reached]
    return [uplink for uplinks in topology.uplinks.values() for uplink in uplinks]


def sharing_ports(topology: Topology, reserving_id: str, address: str) -> list[str]:
    """Return the UUIDs of the bound ports that may use an address which an unbound port reserves, as with VRRP.

    These are the ports on the same network with an allowed address pair for exactly that address. If there are none, and the reserving port
    belongs to no VM or host, a wider address pair or disabled port security is enough.

    Args:
        reserving_id: The UUID of the unbound port.
    """
    neutron_ports = topology.neutron.ports
    bound_ports = [
        neutron_ports[port.id] for port in topology.ports[reserving_id].device.ports.known if port.is_bound and port.id in neutron_ports
    ]
    with_exact_pair = [port.id for port in bound_ports if {address, f"{address}/32"}.intersection(port.address_pairs or ())]
    reserving = neutron_ports.get(reserving_id)
    if with_exact_pair or reserving is None or reserving.device_id or reserving.host:
        return with_exact_pair
    return [port.id for port in bound_ports if port.may_share(address)]


def vpn_far_end(topology: Topology, tunnel: VpnTunnel) -> Port | None:
    """Return the port of the container that has the other end of a tunnel up, or None if no container in this cloud has."""
    mirrored = VpnTunnel(tunnel.remote, tunnel.peer, tunnel.address, tunnel.local, is_up=True)
    peers = (container for container in topology.containers.values() if mirrored in container.tunnels)
    return next((topology.ports.get(container.port_id or "") for container in peers), None)


def bandwidth_limit(topology: Topology, port: Port) -> tuple[str, int | None] | None:
    """Return the UUID of a port's QoS policy, and its limit in kbit/s if that was read. Return None if no policy limits the port.

    A port's own policy replaces its network's (MidoNet's PortMapper).
    """
    policy_id = port.qos_policy_id or (port.device.qos_policy_id if isinstance(port.device, Bridge) else None)
    limits = [limit.max_kbps for limit in topology.bandwidth_limits.values() if limit.policy_id == policy_id]
    if policy_id is None or (topology.bandwidth_limits.is_intact and not limits):
        return None
    return policy_id, limits[0] if len(limits) == 1 else None
