# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate a virtual bridge, which answers ARP from its table and forwards or floods by MAC address. Source: MidoNet's Bridge."""

from __future__ import annotations

from ...network.ip import contains
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_MAC, Packet, is_multicast_mac
from ..model import Bridge, Device, NotSimulated, Port, Topology
from .chains import run_filters
from .outcome import DropReason, StepKind
from .packet_context import PacketContext


def forward(context: PacketContext, bridge: Bridge, in_port: Port) -> list[Port]:
    """Pass the packet through a bridge and its filters, and return the output port, or all output ports of a flood.

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    if is_multicast_mac(context.packet.source_mac):
        context.drop(DropReason.MULTICAST_SOURCE)
    if bridge.admin_up is False:
        context.drop(DropReason.BRIDGE_DOWN)
    # The source is learned even if the inbound chain drops the frame (Bridge.dropIn).
    context.update_agent_state(learned_macs={**context.state.learned_macs, (bridge.id, context.packet.source_mac): in_port.id})
    _apply_filter(context, bridge.in_filter)
    context.out_port = _port_for_destination(context, bridge, in_port)
    if context.out_port == in_port:
        context.drop(DropReason.SAME_PORT)
    _apply_filter(context, bridge.out_filter)
    return [context.out_port] if context.out_port else _flood(context, bridge, in_port)


def known_mac(context: PacketContext, bridge: Bridge, address: str) -> str | None:
    """Return the MAC address that a bridge knows for an IP address, or None.

    Linked router ports come first, then gratuitous ARP seen earlier in the simulation, and then the bridge's ARP table.

    Raises:
        NotSimulated: The bridge's router ports or ARP table were not read in full.
    """
    router_port = bridge.router_port_with(address)
    if router_port:
        return router_port.mac
    return context.state.learned_arp.get((bridge.id, address)) or bridge.mac_of_address(address)


def arp_listeners(bridge: Device) -> list[Port]:
    """Return a bridge's active, enabled ports, which receive a flooded ARP request.

    Raises:
        NotSimulated: The bridge's ports were not read in full.
    """
    return [port for port in bridge.ports.all() if port.is_active and port.admin_up is not False]


def fixed_addresses(topology: Topology, port_id: str | None) -> list[str]:
    """Return a port's fixed addresses in Neutron, or an empty list if they are unknown.

    The simulation assumes that the owner of a fixed address answers ARP before any VM that is merely allowed to use it.
    """
    neutron_port = topology.neutron.ports.get(port_id or "")
    if neutron_port is None:
        return []
    return neutron_port.addresses or []


def claimed_addresses(topology: Topology, port: Port) -> list[tuple[str, str]]:
    """Return the (IP address or prefix, MAC address) pairs for which the VM on a port is assumed to answer ARP.

    These are the Neutron port's fixed addresses and allowed address pairs or, without a Neutron port, those in DHCP and ARP tables.
    """
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None:
        return [(entry.address, entry.mac) for entry in topology.addresses_by_port.get(port.id, ())]
    prefixes = [*(neutron_port.addresses or ()), *(neutron_port.address_pairs or ())]
    return [(prefix, neutron_port.mac) for prefix in prefixes if neutron_port.mac]


def accepts_frame(topology: Topology, port: Port, packet: Packet) -> bool:
    """Return whether the VM on a port accepts a delivered frame, given the frame's destination MAC and IP addresses.

    Raises:
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    prefixes = accepted_destinations(topology, port, packet.destination_mac)
    if prefixes is None:  # the VM accepts any destination
        return True
    return any(contains(prefix, packet.destination) for prefix in prefixes)


def accepted_destinations(topology: Topology, port: Port, mac: str) -> list[str] | None:
    """Return the destination IP prefixes that the VM on a port accepts in frames sent to `mac`.

    A VM accepts all frames for its own MAC address, and broadcasts. With allowed address pairs or without port security it may use other
    MAC addresses too, such as VRRP's virtual MAC. The bridge's MAC table shows whether it does. If the table does not have such a MAC
    address on this port, the VM is assumed to use it only for its allowed pairs, and not at all if another port owns it.
    Router ports and ports that Neutron does not know are assumed to accept everything.

    Returns:
        The prefixes, an empty list if the VM ignores such frames, or None if it accepts any destination.

    Raises:
        NotSimulated: The bridge's MAC table is needed but was not read.
    """
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None or port.kind != "bridge" or mac in (neutron_port.mac, BROADCAST_MAC):
        return None
    pairs = neutron_port.address_pairs or []
    may_use_other_macs = bool(pairs) or neutron_port.port_security is False
    if not may_use_other_macs:
        return []
    was_learned_here = topology.bridges.resolve(port.device_id).port_of_mac(mac) == port.id
    is_mac_of_another_port = mac in topology.neutron.port_macs
    if is_mac_of_another_port:  # an allowed pair may use the MAC address of the port that reserves its IP address
        return pairs if was_learned_here else []
    return None if was_learned_here else pairs


def _apply_filter(context: PacketContext, chain: str | None) -> None:
    """Run a bridge's filter chain, and drop the frame if a rule drops or rejects it.

    VLAN-tagged frames bypass the chain (MidoNet's Bridge.areChainsApplicable). A reject sends no ICMP error, because a bridge has no
    address.
    """
    if context.packet.vlan is not None:
        return
    rule = run_filters(context, [chain])
    if rule is not None:
        context.drop(DropReason.RULE, rule)


def _port_for_destination(context: PacketContext, bridge: Bridge, in_port: Port) -> Port | None:
    """Return the port to which the bridge forwards the frame, or None if it floods the frame.

    A unicast MAC address is looked up among the linked router ports, then among the addresses learned earlier in the simulation, and then
    in the bridge's MAC table.
    """
    packet = context.packet
    if packet.ether_type == ARP and packet.destination_mac == BROADCAST_MAC and packet.vlan is None:
        return _handle_arp(context, bridge, in_port)
    if is_multicast_mac(packet.destination_mac):
        return None
    router_port = bridge.router_port_with(packet.destination_mac)
    if router_port:
        return router_port.peer
    learned_port_id = context.state.learned_macs.get((context.device, packet.destination_mac))
    port_id = learned_port_id or _look_up_mac_table(context, bridge, packet.destination_mac)
    return context.topology.port(port_id) if port_id else None


def _look_up_mac_table(context: PacketContext, bridge: Bridge, mac: str) -> str | None:
    """Return the UUID of the port that the bridge's MAC table has for `mac`, or None if there is no entry.

    If the table was not read, use the port that has this MAC address in Neutron, and record that as an assumption.

    Raises:
        NotSimulated: The table was not read, and Neutron's ports do not identify the port either.
    """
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
    """Answer a broadcast ARP packet from the bridge's table, or else return its output port (None means flood).

    Since 5.0 the bridge answers for every address that it knows, even that of a disabled router (case router-down/2). A gratuitous request
    for a known address therefore changes nothing, whereas a gratuitous reply replaces the entry (MidoNet's Bridge.handleArpRequest and
    handleArpGeneric).

    Raises:
        Stop: The bridge has answered the request.
    """
    packet = context.packet
    router_port = bridge.router_port_with(packet.destination)
    may_answer = router_port is None or context.topology.agents.bridges_answer_for_routers
    if packet.protocol == ARP_REQUEST and may_answer:
        mac = known_mac(context, bridge, packet.destination)
        if mac:
            context.answer_with(packet.arp_reply(mac), in_port.id)
    if router_port:
        return router_port.peer
    is_gratuitous = packet.source == packet.destination
    if is_gratuitous:
        context.update_agent_state(learned_arp={**context.state.learned_arp, (context.device, packet.source): packet.source_mac})
    return None


def _flood(context: PacketContext, bridge: Bridge, in_port: Port) -> list[Port]:
    """Return the ports to which a frame is flooded, or drop the frame if there are none.

    MidoNet floods to all other ports that are bound to a host, and never to routers (Bridge.floodAction; case healthy/39).
    """
    ports = bridge.ports.all()
    if any(port.peer and port.peer.kind == "bridge" for port in ports):
        raise NotSimulated("flooding between linked bridges (VLANs) is not modelled")
    other_ports = [port for port in ports if port.is_bound and port != in_port]
    if not other_ports:
        context.drop(DropReason.NO_OTHER_PORT)
    context.add_step(StepKind.FLOOD)
    followed = context.assumptions.followed_copy
    return [followed] if followed is not None and followed in other_ports else other_ports
