"""Read Ethernet frames, and write the agent's answers to ARP and DHCP. IP options and fragments are not understood."""

import socket
import struct
from typing import NamedTuple

IPV4, ARP = 0x0800, 0x0806
ARP_REQUEST, ARP_REPLY = b"\0\1", b"\0\2"
ECHO_REQUEST = 8
DHCP_SERVER, DHCP_CLIENT = 67, 68
DHCP_COOKIE = b"\x63\x82\x53\x63"
DHCP_TYPE, DHCP_OFFER, DHCP_MTU, DHCP_END = 53, 2, 26, 255
DHCP_SERVER_MAC = "02:a8:9c:de:39:27"
# The frame size of an ARP packet, and of an empty UDP datagram.
SMALLEST = 42


class Flow(NamedTuple):
    protocol: int
    source: str
    destination: str
    source_port: int
    destination_port: int

    def reverse(self):
        return Flow(self.protocol, self.destination, self.source, self.destination_port, self.source_port)


def mac_bytes(mac):
    return bytes.fromhex(mac.replace(":", ""))


def destination(frame):
    return frame[:6].hex(":")


def source(frame):
    return frame[6:12].hex(":")


def ether_type(frame):
    return int.from_bytes(frame[12:14], "big")


def addressed(frame, to, sender=None):
    return mac_bytes(to) + mac_bytes(sender or source(frame)) + frame[12:]


def flow(frame):
    protocol = frame[23]
    ports = struct.unpack_from("!HH", frame, 34) if protocol in (socket.IPPROTO_TCP, socket.IPPROTO_UDP) else (0, 0)
    if protocol == socket.IPPROTO_ICMP:  # a ping's identifier stands for the sender's port
        kind, identifier = struct.unpack_from("!B3xH", frame, 34)
        ports = (identifier, 0) if kind == ECHO_REQUEST else (0, identifier)
    return Flow(protocol, socket.inet_ntoa(frame[26:30]), socket.inet_ntoa(frame[30:34]), *ports)


def is_arp_request(frame):
    return ether_type(frame) == ARP and frame[20:22] == ARP_REQUEST


def arp_target(request):
    return socket.inet_ntoa(request[38:42])


def arp_reply(request, mac):
    asker, target = request[22:32], request[38:42]
    return addressed(request[:20], source(request), mac) + ARP_REPLY + mac_bytes(mac) + target + asker


def is_dhcp_request(frame):
    if ether_type(frame) != IPV4:
        return False
    found = flow(frame)
    return found.protocol == socket.IPPROTO_UDP and found.destination_port == DHCP_SERVER


def dhcp_offer(request, server, address, mtu):
    transaction, client = request[46:50], request[70:86]
    server, address = socket.inet_aton(server), socket.inet_aton(address)
    offer = struct.pack("!BBBx4s8x4s4s4x16s192x4s", 2, 1, 6, transaction, address, server, client, DHCP_COOKIE)
    offer += struct.pack("!BBBBBHB", DHCP_TYPE, 1, DHCP_OFFER, DHCP_MTU, 2, mtu, DHCP_END)
    datagram = struct.pack("!4H", DHCP_SERVER, DHCP_CLIENT, 8 + len(offer), 0) + offer
    header = struct.pack("!BxH4xBB", 0x45, 20 + len(datagram), 64, socket.IPPROTO_UDP)
    addresses = server + socket.inet_aton("255.255.255.255")
    checksum = struct.pack("!H", -sum(struct.unpack("!9H", header + addresses)) % 0xFFFF)
    return addressed(request[:14], source(request), DHCP_SERVER_MAC) + header + checksum + addresses + datagram
