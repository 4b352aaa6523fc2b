# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the ports, devices, routes, table entries, load balancers and BGP announcements that a packet used in two snapshots."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec.structs import asdict, replace

from ...network.ip import contains
from ...network.packet import Packet
from ...texts import field_label
from ..announcements import Announcements
from ..explain import names
from ..model import Device, LoadBalancer, Pool, PoolMember, Port, Route, Router, Topology, Vip
from ..relations import subnet_of
from . import neutron
from .versions import Edit, TopologyVersions

_BalancerPart = LoadBalancer | Pool | PoolMember | Vip


def presence_edits(versions: TopologyVersions, port_id: str) -> Iterator[Edit]:
    """Yield an edit if a port of `versions.examined` is missing in the other snapshot, lacks its link there, or is active in only one.

    The edit is attributed to Neutron if Neutron has the port or its peer in only one snapshot, or if a Neutron port became active.
    """
    port = versions.examined.ports[port_id]
    other_port = versions.other.ports.get(port_id)
    name = _port_name(versions.examined, port)
    by_neutron = versions.differ(lambda topology: topology.neutron.ports.keys().isdisjoint((port_id, port.peer_id or "")))
    if other_port is None:
        yield Edit(port_id, f"{name} {versions.new_or_gone_phrase}", by_neutron)
    elif port.peer_id and port.peer_id != other_port.peer_id:
        yield Edit(port_id, f"the link of {name} {versions.new_or_gone_phrase}", by_neutron)
    elif port.is_active != other_port.is_active:
        is_active = versions.later.ports[port_id].is_active
        was_started = is_active and port_id in versions.later.neutron.ports
        yield Edit(port_id, f"{name} is {'now' if is_active else 'no longer'} active", by_neutron=was_started)


def port_edits(versions: TopologyVersions, port_id: str) -> Iterator[Edit]:
    """Yield the changes to a port between two snapshots: its presence, port security, administrative state, filters and addresses."""
    yield from presence_edits(versions, port_id)
    old, new = versions.earlier_and_later(lambda topology: topology.ports.get(port_id))
    if old is None or new is None:
        return
    name = _port_name(versions.later, new)
    if old.filters != new.filters:
        yield from neutron.port_security_updates(versions, port_id)
    yield from _setting_edits(versions, name, old, new)
    if (old.address, old.network, old.mac) != (new.address, new.network, new.mac):
        yield Edit(port_id, f"{name} has other addresses")


def device_edits(versions: TopologyVersions, device_id: str) -> Iterator[Edit]:
    """Yield the changes to a bridge or router between two snapshots: its existence, administrative state and filters."""
    name = names.device(versions.examined, device_id)
    old, new = versions.earlier_and_later(lambda topology: topology.routers.get(device_id) or topology.bridges.get(device_id))
    if old and new:
        yield from _setting_edits(versions, str(name), old, new)
    elif old or new:
        by_neutron = versions.differ(lambda topology: neutron.is_enabled(topology, device_id))
        yield Edit(device_id, f"{name} {versions.new_or_gone_phrase}", by_neutron)


def route_edits(versions: TopologyVersions, route: Route) -> Iterator[Edit]:
    """Yield the edits that explain why a route of `versions.examined` is not used in the other snapshot.

    Changes to the route's port come first, because even an unchanged route is out of use while its port is down. The route itself counts as
    unchanged if only its UUID or its `learned` flag differs.
    """
    others = [other for other in versions.other.routers.resolve(route.router_id).routes.known if other.destination == route.destination]
    if route.port_id and route.port_id in versions.examined.ports:
        yield from _port_state_edits(versions, route.port_id)
    if any(replace(other, id=route.id, learned=route.learned) == route for other in others):
        return
    is_altered = route.id is not None and route.id in versions.other.routes_by_id
    noun = "route" if route.type == "normal" else f"{route.type} route"
    name = f"the {noun} to {names.route(route)} of {names.device(versions.examined, route.router_id)}"
    text = f"{name} {'was altered' if is_altered else versions.new_or_gone_phrase}"
    yield Edit(
        route.id or route.router_id,
        text,
        by_neutron=neutron.accounts_for_route(versions, route),
        prefixes=(route.destination, route.source),
    )


def table_edits(versions: TopologyVersions, bridge_id: str, packet: Packet, next_hop: str) -> Iterator[Edit]:
    """Yield the changes to the ARP and MAC table entries that a bridge uses to deliver a packet.

    Args:
        next_hop: The IP address that is looked up in the ARP table. If it is a floating IP that has changed, that edit comes first.

    Raises:
        NotRead: A table was not read.
    """
    network = names.device(versions.examined, bridge_id)
    macs = versions.earlier_and_later(lambda topology: topology.bridges.resolve(bridge_id).mac_of_address(next_hop))
    old_mac, new_mac = macs
    if old_mac != new_mac:
        yield from neutron.floating_ip_updates(versions, next_hop)
        by_neutron = macs == versions.earlier_and_later(lambda topology: _mac_in_neutron(topology, bridge_id, next_hop))
        yield Edit(
            bridge_id,
            f"the ARP entry for {next_hop} of {network} {_describe_entry_change(old_mac, new_mac)}",
            by_neutron,
            prefixes=(next_hop,),
        )
    old_port_id, new_port_id = versions.earlier_and_later(
        lambda topology: topology.bridges.resolve(bridge_id).port_of_mac(packet.destination_mac)
    )
    router_port = versions.examined.bridges.resolve(bridge_id).router_port_with(packet.destination_mac)  # router ports need no MAC entry
    if old_port_id != new_port_id and not router_port:
        # If the MAC address is the next hop's, only traffic to that hop is affected.
        prefixes = (next_hop,) if packet.destination_mac in macs else ()
        new_port_name = str(names.port(versions.later, new_port_id)) if new_port_id else new_port_id
        change = _describe_entry_change(old_port_id, new_port_name)
        yield Edit(bridge_id, f"the MAC entry for {packet.destination_mac} of {network} {change}", prefixes=prefixes)


def dhcp_edits(versions: TopologyVersions, bridge_id: str, address: str) -> Iterator[Edit]:
    """Yield an edit if the gateway or routes that DHCP gives to the VM with this address differ between two snapshots.

    Raises:
        MalformedAddress: An address or prefix cannot be parsed.
    """

    def dhcp_settings(topology: Topology) -> list[object]:
        """Return (prefix, gateway, host routes) for each of the bridge's subnets that contains the address."""
        subnets = topology.bridges.resolve(bridge_id).subnets.known
        return [(subnet.network, subnet.gateway, subnet.routes) for subnet in subnets if contains(subnet.network, address)]

    if versions.differ(dhcp_settings):
        by_neutron = versions.differ(lambda topology: subnet_of(topology, bridge_id, address))
        yield Edit(bridge_id, f"DHCP of {names.device(versions.examined, bridge_id)} gives another gateway or other routes", by_neutron)


def balancer_edits(versions: TopologyVersions, router_id: str, packet: Packet) -> Iterator[Edit]:
    """Yield the changes to the load balancer, pool, VIPs and pool member that served a packet in `versions.examined`.

    Args:
        packet: The packet after load balancing, whose destination identifies the member.
    """
    examined, other = versions.examined, versions.other
    for member in examined.pool_members.values():
        is_picked = (member.address, member.port) == (packet.destination, packet.destination_port)
        if not is_picked or examined.pool_routers.get(member.pool_id) != router_id:
            continue
        pool = examined.pools[str(member.pool_id)]
        yield from _balancer_part_edits(
            versions, pool, f"load balancer {pool.balancer_id}", examined.balancers[str(pool.balancer_id)], other.balancers
        )
        yield from _balancer_part_edits(versions, pool, f"pool {pool.id}", pool, other.pools)
        for vip in examined.vips.values():
            if vip.pool_id == pool.id:
                yield from _balancer_part_edits(versions, pool, f"VIP {vip.address}:{vip.port}", vip, other.vips)
        yield from _balancer_part_edits(
            versions, pool, f"member {member.address}:{member.port} of pool {pool.id}", member, other.pool_members
        )


def announcement_edits(versions: TopologyVersions, edge_id: str, address: str) -> Iterator[Edit]:
    """Yield an edit for each prefix containing `address` that an edge router announces by BGP only in `versions.examined`.

    Raises:
        MalformedAddress: An address or prefix cannot be parsed.
    """
    if not Announcements(versions.other).is_missing(edge_id, address):
        return
    edge = names.device(versions.examined, edge_id)
    for prefix in Announcements(versions.examined).networks.get(edge_id, ()):
        if contains(prefix, address):
            yield Edit(edge_id, f"{edge} {'now' if versions.examined_is_later else 'no longer'} announces {prefix}", prefixes=(prefix,))


def _port_state_edits(versions: TopologyVersions, port_id: str) -> Iterator[Edit]:
    """Return all edits of a port if its administrative state differs, otherwise only changes to its existence, link or activity."""
    admin_state_differs = versions.differ(lambda topology: port_id in topology.ports and topology.ports[port_id].admin_up)
    return port_edits(versions, port_id) if admin_state_differs else presence_edits(versions, port_id)


def _setting_edits(versions: TopologyVersions, name: str, old: Port | Device, new: Port | Device) -> Iterator[Edit]:
    """Yield an edit if a port or device was enabled or disabled, and one for each filter chain that was attached or detached."""
    if old.admin_up != new.admin_up:
        by_neutron = versions.earlier_and_later(lambda topology: neutron.is_enabled(topology, new.id)) == (old.admin_up, new.admin_up)
        yield Edit(new.id, f"{name} was {'enabled' if new.admin_up else 'disabled'}", by_neutron)
    # This chain comes and goes with a VPN, and only takes IPsec's own packets. The VPN's port and routes show the change better.
    redirects = {device.redirect_filter for device in (old, new) if isinstance(device, Router)}
    for chain in sorted(set(new.filters) - set(old.filters) - redirects):
        yield Edit(new.id, f"{name} is now filtered by {names.chain(versions.later, chain)}")
    for chain in sorted(set(old.filters) - set(new.filters) - redirects):
        yield Edit(new.id, f"{name} is no longer filtered by {names.chain(versions.earlier, chain)}")


def _balancer_part_edits(
    versions: TopologyVersions, pool: Pool, name: str, part: _BalancerPart, others: Mapping[str, _BalancerPart]
) -> Iterator[Edit]:
    """Yield an edit if a load balancer, pool, VIP or member is missing or different in the other snapshot.

    A change of `status` is never attributed to Neutron.

    Args:
        pool: The related pool. A deleted object has no last writer, so the pool's writer is used instead.
        name: The object's display name.
        part: The object in `versions.examined`.
        others: The objects of the same type in `versions.other`, by UUID.
    """
    other = others.get(part.id)
    by_neutron = versions.was_written_by_neutron(part.id if other else pool.id)
    if other is None:
        yield Edit(part.id, f"{name} {versions.new_or_gone_phrase}", by_neutron)
        return
    old, new = map(asdict, (other, part) if versions.examined_is_later else (part, other))
    changed = [field for field in new if new[field] != old[field] and field != "status_by_host"]  # `status` sums that up
    if not changed:
        return
    settings = ", ".join(f"{field_label(field)} {new[field]} instead of {old[field]}".lower() for field in changed)
    yield Edit(part.id, f"{name} now has {settings}", by_neutron and "status" not in changed)


def _port_name(topology: Topology, port: Port) -> str:
    """Return a port's display name, which for a router port includes the router."""
    name = names.port(topology, port.id)
    lacks_router = port.kind == "router" and port.role not in ("container", "monitor")
    return f"{name} of {names.device(topology, port.device_id)}" if lacks_router else str(name)


def _mac_in_neutron(topology: Topology, network_id: str, address: str) -> str | None:
    """Return the MAC address of the Neutron port that has an IP address on a network, or None if no port has it."""
    ports = (port for port in topology.neutron.ports.values() if port.network_id == network_id)
    return next((port.mac for port in ports if address in (port.addresses or ())), None)


def _describe_entry_change(old: str | None, new: str | None) -> str:
    """Describe how the value of an ARP or MAC table entry changed. None means that there is no entry."""
    if new is None:
        return "is gone"
    return "is new" if old is None else f"now leads to {new}"
