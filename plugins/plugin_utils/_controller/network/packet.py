# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The headers of a simulated packet, and protocol constants."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal

from msgspec import Struct
from msgspec.structs import replace

from .ip import MalformedAddress

if TYPE_CHECKING:
    from .service import Service

IPV4 = 0x0800
ARP = 0x0806
IPV6 = 0x86DD

ICMP = 1
TCP = 6
UDP = 17
SCTP = 132
PROTOCOLS_WITH_PORTS = (TCP, UDP, SCTP)

ARP_REQUEST = 1
ARP_REPLY = 2

ECHO_REPLY = 0
ECHO_REQUEST = 8
_ICMP_ERRORS = (3, 11, 12)  # destination unreachable, time exceeded, parameter problem
CLIENT_PORT = 49152  # the ephemeral source port of simulated clients

BROADCAST_MAC = "ff:ff:ff:ff:ff:ff"
REMOTE_MAC = "02:00:00:00:00:01"  # a placeholder for a host whose MAC address is not in the topology
BROADCAST_ADDRESS = "255.255.255.255"
METADATA_ADDRESS = "169.254.169.254"


class IcmpError(Struct, frozen=True):
    """The type and code of an ICMP error message."""

    type: int
    code: int


NETWORK_UNREACHABLE = IcmpError(3, 0)
HOST_UNREACHABLE = IcmpError(3, 1)
FRAGMENTATION_NEEDED = IcmpError(3, 4)
PROHIBITED = IcmpError(3, 13)
TIME_EXCEEDED = IcmpError(11, 0)


class Flow(Struct, frozen=True):
    """The five-tuple that identifies a connection. For ICMP, both ports hold the ICMP identifier."""

    protocol: int
    source: str
    source_port: int
    destination: str
    destination_port: int

    def reversed(self) -> Flow:
        """Return the five-tuple of the replies."""
        return Flow(self.protocol, self.destination, self.destination_port, self.source, self.source_port)


class DhcpAnswer(Struct, frozen=True):
    """The settings in the agent's DHCP reply to a VM.

    Attributes:
        mtu: The MTU in bytes, or None if it depends only on the agent's configuration.
        routes: (destination, next hop) for each static route.
    """

    address: str
    prefix_length: int
    server: str
    router: str | None
    dns_servers: tuple[str, ...]
    mtu: int | None
    routes: tuple[tuple[str, str], ...]


class Packet(Struct, frozen=True):
    """The packet headers that MidoNet inspects, laid out as its rules see them.

    Attributes:
        source: The source IP address; for ARP, the sender's address.
        destination: The destination IP address; for ARP, the target's address.
        protocol: The IP protocol number; for ARP, the opcode.
        source_port: For ICMP, the type. It is 0 for other packets without ports.
        destination_port: For ICMP, the code. It is 0 for other packets without ports.
        fragment: Which fragment this is, or None for a whole packet.
        quoted: The packet that caused this ICMP error.
        dhcp: The DHCP message type: discover, request, offer, ack or nak.
        dhcp_requested: The address that a DHCP client requests.
    """

    source_mac: str
    destination_mac: str
    source: str
    destination: str
    protocol: int
    source_port: int = 0
    destination_port: int = 0
    ether_type: int = IPV4
    vlan: int | None = None
    ttl: int = 64
    tos: int = 0
    fragment: Literal["first", "later"] | None = None
    icmp_id: int = 0
    quoted: Packet | None = None
    dhcp: str | None = None
    dhcp_requested: str | None = None
    dhcp_answer: DhcpAnswer | None = None

    @property
    def has_ports(self) -> bool:
        """Whether the packet has a TCP, UDP or SCTP header, which fragments after the first lack."""
        return self.ether_type != ARP and self.protocol in PROTOCOLS_WITH_PORTS and self.fragment != "later"

    @property
    def is_icmp(self) -> bool:
        """Whether this is an ICMP packet over IPv4."""
        return self.ether_type == IPV4 and self.protocol == ICMP

    @property
    def is_echo_request(self) -> bool:
        """Whether this is a ping. For ICMP, the port fields hold the type and code."""
        return self.is_icmp and (self.source_port, self.destination_port) == (ECHO_REQUEST, 0)

    @property
    def is_icmp_error(self) -> bool:
        """Whether this is an ICMP error message. For ICMP, `source_port` holds the type."""
        return self.is_icmp and self.source_port in _ICMP_ERRORS

    @property
    def is_trackable(self) -> bool:
        """Whether connection tracking applies to the packet: TCP, UDP or ICMP over IPv4."""
        return self.ether_type == IPV4 and self.protocol in (TCP, UDP, ICMP)

    @property
    def flow(self) -> Flow:
        """The packet's five-tuple, with the ICMP identifier in place of both ports for ICMP."""
        if self.is_icmp:
            return Flow(ICMP, self.source, self.icmp_id, self.destination, self.icmp_id)
        return Flow(self.protocol, self.source, self.source_port, self.destination, self.destination_port)

    def reply(self) -> Packet:
        """Build the receiver's reply to this TCP or UDP packet, or to this ping."""
        ports = (ECHO_REPLY, 0) if self.is_icmp else (self.destination_port, self.source_port)
        return Packet(self.destination_mac, self.source_mac, self.destination, self.source, self.protocol, *ports, icmp_id=self.icmp_id)

    def arp_reply(self, mac: str) -> Packet:
        """Build the reply to this ARP request, announcing `mac` as the target's address."""
        return replace(self.reply(), source_mac=mac, ether_type=ARP, protocol=ARP_REPLY)


def first_packet(source_mac: str, destination_mac: str, source: str, destination: str, service: Service) -> Packet:
    """Build the packet with which a client opens a connection to a service, or a ping if the service has no protocol.

    For ICMP, the port fields hold the type and code. Fragments after the first have neither ports nor a type.
    """
    protocol = ICMP if service.protocol is None else service.protocol
    ports = (0, 0)
    if service.has_ports:
        client_port = CLIENT_PORT if service.client_port is None else service.client_port
        ports = (client_port, service.port or 0)
    elif protocol == ICMP and service.fragment != "later":
        ports = service.icmp or (ECHO_REQUEST, 0)
    return Packet(source_mac, destination_mac, source, destination, protocol, *ports, fragment=service.fragment, icmp_id=1)


def is_multicast_mac(mac: str) -> bool:
    """Return whether a MAC address has its group bit set, which includes the broadcast address.

    Raises:
        MalformedAddress: The text is not hexadecimal.
    """
    return bool(mac_number(mac) >> 40 & 1)


def mac_number(text: str) -> int:
    """Convert a MAC address ("aa:bb:cc:dd:ee:ff") or mask ("ffff.ffff.0000") to an integer.

    Raises:
        MalformedAddress: The text is not hexadecimal.
    """
    try:
        return int(text.replace(":", "").replace(".", ""), 16)
    except ValueError:
        raise MalformedAddress(text) from None
