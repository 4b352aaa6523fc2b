# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A packet's headers, and the numbers of protocols."""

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
_ICMP_ERRORS = (3, 11, 12)
CLIENT_PORT = 49152

BROADCAST_MAC = "ff:ff:ff:ff:ff:ff"
REMOTE_MAC = "02:00:00:00:00:01"  # stands for a host whose MAC address no listing has
BROADCAST_ADDRESS = "255.255.255.255"
METADATA_ADDRESS = "169.254.169.254"


class IcmpError(Struct, frozen=True):
    type: int
    code: int


NETWORK_UNREACHABLE = IcmpError(3, 0)
HOST_UNREACHABLE = IcmpError(3, 1)
FRAGMENTATION_NEEDED = IcmpError(3, 4)
PROHIBITED = IcmpError(3, 13)
TIME_EXCEEDED = IcmpError(11, 0)


class Flow(Struct, frozen=True):
    """What identifies a connection. An ICMP identifier stands for both ports."""

    protocol: int
    source: str
    source_port: int
    destination: str
    destination_port: int

    def reversed(self) -> Flow:
        return Flow(self.protocol, self.destination, self.destination_port, self.source, self.source_port)


class DhcpAnswer(Struct, frozen=True):
    """What the agent tells a VM. Routes are (destination, next hop); the MTU is None if only the agent's settings decide it."""

    address: str
    prefix_length: int
    server: str
    router: str | None
    dns_servers: tuple[str, ...]
    mtu: int | None
    routes: tuple[tuple[str, str], ...]


class Packet(Struct, frozen=True):
    """The headers that MidoNet looks at, laid out as its rules see them.

    source, destination            of ARP: the sender's and the target's address
    protocol                       of ARP: the opcode
    source_port, destination_port  of ICMP: type and code; 0 where there are no ports
    quoted                         the packet that an ICMP error is about
    dhcp                           the message type: discover, request, offer, ack or nak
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
        return self.ether_type != ARP and self.protocol in PROTOCOLS_WITH_PORTS and self.fragment != "later"

    @property
    def is_icmp(self) -> bool:
        return self.ether_type == IPV4 and self.protocol == ICMP

    @property
    def is_echo_request(self) -> bool:
        return self.is_icmp and (self.source_port, self.destination_port) == (ECHO_REQUEST, 0)

    @property
    def is_icmp_error(self) -> bool:
        return self.is_icmp and self.source_port in _ICMP_ERRORS

    @property
    def is_trackable(self) -> bool:
        return self.ether_type == IPV4 and self.protocol in (TCP, UDP, ICMP)

    @property
    def flow(self) -> Flow:
        if self.is_icmp:
            return Flow(ICMP, self.source, self.icmp_id, self.destination, self.icmp_id)
        return Flow(self.protocol, self.source, self.source_port, self.destination, self.destination_port)

    def reply(self) -> Packet:
        """What the receiver of this TCP or UDP packet, or of this ping, sends back."""
        ports = (ECHO_REPLY, 0) if self.is_icmp else (self.destination_port, self.source_port)
        return Packet(self.destination_mac, self.source_mac, self.destination, self.source, self.protocol, *ports, icmp_id=self.icmp_id)

    def arp_reply(self, mac: str) -> Packet:
        """The answer to this ARP request."""
        return replace(self.reply(), source_mac=mac, ether_type=ARP, protocol=ARP_REPLY)


def first_packet(source_mac: str, destination_mac: str, source: str, destination: str, service: Service) -> Packet:
    """The packet with which a client opens a connection to a service: a ping unless that has a protocol."""
    protocol = ICMP if service.protocol is None else service.protocol
    ports = (0, 0)
    if service.has_ports:
        ports = (CLIENT_PORT if service.client_port is None else service.client_port, service.port or 0)
    elif protocol == ICMP and service.fragment != "later":
        ports = service.icmp or (ECHO_REQUEST, 0)
    return Packet(source_mac, destination_mac, source, destination, protocol, *ports, fragment=service.fragment, icmp_id=1)


def is_multicast_mac(mac: str) -> bool:
    """Whether the group bit of a MAC address is set, as it is for broadcast too. Raises MalformedAddress."""
    return bool(mac_number(mac) >> 40 & 1)


def mac_number(text: str) -> int:
    """A MAC address (aa:bb:…) or mask (ffff.ffff.0000). Raises MalformedAddress."""
    try:
        return int(text.replace(":", "").replace(".", ""), 16)
    except ValueError:
        raise MalformedAddress(text) from None
