# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate the services that the agent provides before any filter runs: DHCP and, if enabled, metadata.

Source: MidoNet's DhcpImpl and MetadataServiceWorkflow.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...network.ip import parse_network
from ...network.packet import ARP, BROADCAST_ADDRESS, IPV4, METADATA_ADDRESS, TCP, UDP, DhcpAnswer, Packet
from ..model import Lease, Port, Subnet, Topology
from .outcome import Disposition, DropReason
from .packet_context import PacketContext, Stop

CLIENT_PORT = 68
SERVER_PORT = 67
METADATA_PORT = 80
METADATA_SETTINGS = ("the agent serves metadata itself", "the agent does not serve metadata itself")
_SERVER_MAC = "02:a8:9c:de:39:27"  # the same in every cloud (DhcpImpl; case healthy/40)


def answer_metadata(context: PacketContext, port: Port) -> None:
    """End the simulation if the agent's metadata proxy intercepts a packet that enters at `port`.

    The proxy handles HTTP and ARP for the metadata address. If it is unknown whether the proxy is enabled, both cases are simulated.

    Raises:
        Stop: The proxy intercepts the packet.
    """
    packet = context.packet
    is_http = packet.ether_type == IPV4 and (packet.protocol, packet.destination_port) == (TCP, METADATA_PORT)
    is_for_metadata = packet.destination == METADATA_ADDRESS and (is_http or packet.ether_type == ARP)
    if port.kind != "bridge" or not is_for_metadata:
        return
    serves_metadata = context.assumptions.agent_metadata
    if serves_metadata is None:
        serves_metadata = context.branch_on(*METADATA_SETTINGS)
    if serves_metadata:
        raise Stop(context.termination(Disposition.ANSWERED, detail="metadata"))


def answer_dhcp(context: PacketContext, port: Port) -> None:
    """End the simulation if the packet is a DHCP request that the agent answers or fails to process.

    If the client has no DHCP entry or DHCP is disabled, the request continues as an ordinary broadcast (case dhcp-disabled/1).

    Raises:
        Stop: The packet is dropped, or MidoNet answers it.
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    request = context.packet
    is_udp = request.ether_type == IPV4 and request.protocol == UDP
    is_request = is_udp and (request.source_port, request.destination_port) == (CLIENT_PORT, SERVER_PORT)
    if not is_request or port.kind != "bridge" or not port.is_bound:
        return
    context.drop_if_unloadable(context.device)
    # The agent parses every subnet of the bridge as IPv4, so an IPv6 subnet makes it fail (tests/recorded/neutron-real).
    if context.topology.bridges.resolve(context.device).ipv6_subnets():
        context.drop(DropReason.DHCP_BESIDE_IPV6)
    for subnet in context.topology.bridges.resolve(context.device).subnets.all():
        lease = subnet.leases_by_mac.get(request.source_mac)
        if lease is None or not lease.address or lacks_gateway(context.topology, subnet):
            continue
        if subnet.enabled is False:  # the first subnet with an entry decides (DhcpImpl.getHostAndAssignedSubnet)
            return
        context.answer_with(_build_reply(request, settings_for(subnet, lease)), port.id)


def lacks_gateway(topology: Topology, subnet: Subnet) -> bool:
    """Return whether the agents ignore a DHCP subnet because it has no gateway or no server address."""
    return topology.agents.dhcp_needs_gateway and not (subnet.gateway and subnet.server)


def settings_for(subnet: Subnet, lease: Lease) -> DhcpAnswer:
    """Return the settings that a DHCP client gets: those of the subnet, overridden by its port's extra DHCP options.

    Raises:
        MalformedAddress: An address cannot be parsed.
    """
    routes = [(route.destination, str(route.gateway)) for route in subnet.routes]
    # A client that gets option 121 ignores the router option, so the agent repeats it there (DhcpImpl).
    if routes and subnet.gateway:
        routes.append(("0.0.0.0/0", subnet.gateway))
    answer = DhcpAnswer(
        address=str(lease.address),
        prefix_length=parse_network(subnet.network).prefixlen,
        server=subnet.server or "0.0.0.0",
        router=subnet.gateway,
        dns_servers=tuple(subnet.dns_servers),
        mtu=subnet.mtu,
        routes=tuple(routes),
    )
    for option in lease.options:
        answer = _with_option(answer, option.name, option.value)
    return answer


def _with_option(answer: DhcpAnswer, name: str, value: str) -> DhcpAnswer:
    """Return the DHCP settings with one extra option applied. Unrecognised options are ignored.

    Args:
        name: The option's code, or the agent's name for it, which may differ from dnsmasq's (MidoNet's DhcpValueParser and DHCPOption).
        value: Comma-separated values. For static routes, destinations and gateways alternate.
    """
    option = name.strip().lower().replace("_", "-")
    values = value.replace(" ", "").split(",")
    if option in ("3", "router"):
        return replace(answer, router=values[0])
    if option in ("6", "dns"):
        return replace(answer, dns_servers=tuple(values))
    if option in ("26", "interface-mtu") and values[0].isdecimal():
        return replace(answer, mtu=int(values[0]))
    if option in ("121", "classless-static-routes") and len(values) % 2 == 0:
        return replace(answer, routes=tuple(zip(values[::2], values[1::2], strict=True)))
    return answer


def _build_reply(request: Packet, answer: DhcpAnswer) -> Packet:
    """Build the agent's DHCP reply: an offer for a discover, and for a request an ack, or a nak if the client wants another address."""
    if request.dhcp != "request":
        message = "offer"
    elif request.dhcp_requested in (None, answer.address):
        message = "ack"
    else:
        message = "nak"
    reply = Packet(_SERVER_MAC, request.source_mac, answer.server, BROADCAST_ADDRESS, UDP, SERVER_PORT, CLIENT_PORT)
    return replace(reply, dhcp=message, dhcp_answer=answer)
