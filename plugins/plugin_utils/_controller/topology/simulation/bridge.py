# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A virtual bridge: it answers ARP from its table, and forwards or floods by MAC address. Source: Bridge."""

from __future__ import annotations

from ...network.ip import contains
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_MAC, Packet, is_multicast_mac
from ..model import Bridge, Device, NotSimulated, Port, Topology
from .chains import run_filters
from .outcome import DropReason, StepKind
from .packet_context import PacketContext


def forward(context: PacketContext, bridge: Bridge, in_port: Port) -> list[Port]:
    """The ports by which the packet leaves. Raises Stop, NotSimulated or MalformedAddress."""
    if is_multicast_mac(context.packet.source_mac):
        context.drop(DropReason.MULTICAST_SOURCE)
    if bridge.admin_up is False:
        context.drop(DropReason.BRIDGE_DOWN)
    # The source is learned even if the inbound chain drops the frame (Bridge.dropIn).
    context.remember(macs={**context.state.macs, (bridge.id, context.packet.source_mac): in_port.id})
    _filter(context, bridge.in_filter)
    context.out_port = _port_for_destination(context, bridge, in_port)
    if context.out_port == in_port:
        context.drop(DropReason.SAME_PORT)
    _filter(context, bridge.out_filter)
    return [context.out_port] if context.out_port else _flood(context, bridge, in_port)


def known_mac(context: PacketContext, bridge: Bridge, address: str) -> str | None:
    """The MAC address that a bridge knows for an IP address: that of a linked router's port, or else from its ARP table.

    Raises NotSimulated.
    """
    router_port = bridge.router_port_with(address)
    if router_port:
        return router_port.mac
    return context.state.addresses.get((bridge.id, address)) or bridge.mac_of_address(address)


def arp_listeners(bridge: Device) -> list[Port]:
    """The ports behind which somebody hears a flooded request. Raises NotSimulated."""
    return [port for port in bridge.ports.all() if port.is_active and port.admin_up is not False]


def fixed_addresses(topology: Topology, port_id: str | None) -> list[str]:
    """A port's fixed addresses in Neutron. Their owner is assumed to answer ARP before a VM that is merely allowed to use them."""
    neutron_port = topology.neutron.ports.get(port_id or "")
    return (neutron_port and neutron_port.addresses) or []


def claimed_addresses(topology: Topology, port: Port) -> list[tuple[str, str]]:
    """The (address or prefix, MAC address) pairs for which a port's VM is assumed to answer ARP: from Neutron, or else from DHCP."""
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None:
        leases = topology.bridges.resolve(port.device_id).leases_by_port.get(port.id, [])
        return [(lease.address, lease.mac) for lease in leases if lease.address]
    prefixes = [*(neutron_port.addresses or ()), *(neutron_port.address_pairs or ())]
    return [(prefix, neutron_port.mac) for prefix in prefixes if neutron_port.mac]


def takes_frame(topology: Topology, port: Port, packet: Packet) -> bool:
    """Whether the VM on a port takes a frame that is delivered to it. Raises NotSimulated or MalformedAddress."""
    prefixes = accepted_destinations(topology, port, packet.destination_mac)
    return prefixes is None or any(contains(prefix, packet.destination) for prefix in prefixes)


def accepted_destinations(topology: Topology, port: Port, mac: str) -> list[str] | None:
    """The addresses for which the VM on a port takes frames to a MAC address; None: all. Raises NotSimulated.

    With allowed pairs or without port security, a VM may have further MAC addresses, such as VRRP's virtual one.
    """
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None or port.kind != "bridge" or mac in (neutron_port.mac, BROADCAST_MAC):
        return None
    pairs = neutron_port.address_pairs or []
    if not pairs and neutron_port.port_security is not False:
        return []
    was_learned_here = topology.bridges.resolve(port.device_id).port_of_mac(mac) == port.id
    if mac in topology.neutron.port_macs:  # an allowed pair may use the MAC address of the port that reserves its IP address
        return pairs if was_learned_here else []
    return None if was_learned_here else pairs


def _filter(context: PacketContext, chain: str | None) -> None:
    """Run a bridge's chain, unless the frame is tagged (Bridge.areChainsApplicable). "reject" only drops: a bridge has no address."""
    rule = run_filters(context, [chain]) if context.packet.vlan is None else None
    if rule is not None:
        context.drop(DropReason.RULE, rule)


def _port_for_destination(context: PacketContext, bridge: Bridge, in_port: Port) -> Port | None:
    """The port to which the bridge forwards the frame; None if it floods it."""
    packet = context.packet
    if packet.ether_type == ARP and packet.destination_mac == BROADCAST_MAC and packet.vlan is None:
        return _handle_arp(context, bridge, in_port)
    if is_multicast_mac(packet.destination_mac):
        return None
    router_port = bridge.router_port_with(packet.destination_mac)
    if router_port:
        return router_port.peer
    learned = context.state.macs.get((context.device, packet.destination_mac))
    port_id = learned or _listed_port(context, bridge, packet.destination_mac)
    return context.topology.port(port_id) if port_id else None


def _listed_port(context: PacketContext, bridge: Bridge, mac: str) -> str | None:
    """The UUID of the port that the MAC table lists for `mac`. If the table was not read, assume that it agrees with Neutron."""
    topology = context.topology
    try:
        return bridge.port_of_mac(mac)
    except NotSimulated:
        for port in bridge.ports.all():
            if port.id in topology.neutron.ports and topology.neutron.ports[port.id].mac == mac:
                context.assume(f"the network's MAC table has {mac} on its own port")
                return port.id
        raise


def _handle_arp(context: PacketContext, bridge: Bridge, in_port: Port) -> Port | None:
    """The port for a broadcast ARP packet; None: flood.

    The bridge answers for every address that it knows, even for a disabled router (case router-down/2). So a gratuitous request for a
    known address changes nothing, whereas a gratuitous reply replaces the entry (Bridge.handleArpRequest, handleArpGeneric).
    """
    packet = context.packet
    if packet.protocol == ARP_REQUEST:
        mac = known_mac(context, bridge, packet.destination)
        if mac:
            context.answer_with(packet.arp_reply(mac), in_port.id)
    router_port = bridge.router_port_with(packet.destination)
    if router_port:
        return router_port.peer
    is_gratuitous = packet.source == packet.destination
    if is_gratuitous:
        context.remember(addresses={**context.state.addresses, (context.device, packet.source): packet.source_mac})
    return None


def _flood(context: PacketContext, bridge: Bridge, in_port: Port) -> list[Port]:
    """To all other bound ports, and never to routers (Bridge.floodAction; case healthy/39)."""
    ports = bridge.ports.all()
    if any(port.peer and port.peer.kind == "bridge" for port in ports):
        raise NotSimulated("flooding between linked bridges (VLANs) is not modelled")
    others = [port for port in ports if port.is_bound and port != in_port]
    if not others:
        context.drop(DropReason.NO_OTHER_PORT)
    context.note(StepKind.FLOOD)
    return others
