# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Captured packets, from a to b unless they are replies.

A packet's number is its IP ID, and tells it from the others. `first` gives a second batch numbers that the first has not used.
All packets are captured soon after the time 101, which is inside the hosts' sampling window of 100 to 105.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.capture import CapturedPacket
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.packet_traces import Point
from msgspec.structs import replace

from tests.support.traces.layout import IP_A, IP_B, MAC_A, MAC_B

# The capture points, in the order in which a packet passes them. For a reply, the sender is b.
SENDER_TAP, TUNNEL_ENTRY, TUNNEL_EXIT, RECEIVER_TAP = Point
SYN, RST, ACK = 0x02, 0x04, 0x10
BEFORE_WINDOW = 90  # a time at which the other captures may not have been running yet


class Captured(NamedTuple):
    """Packets that the captures saw at every point of their direction up to and including `up_to`."""

    packets: list[CapturedPacket]
    up_to: Point = RECEIVER_TAP


def packet(number: int, protocol: int, *header_words: int, **fields: Any) -> CapturedPacket:
    """Build a packet of 84 bytes whose transport header begins with these 16-bit words."""
    padded = (*header_words, *[0] * (7 - len(header_words)))
    return replace(CapturedPacket(101 + number / 1000, MAC_A, MAC_B, IP_A, IP_B, protocol, 84, number, False, padded), **fields)


def from_b(original: CapturedPacket, **fields: Any) -> CapturedPacket:
    """Return a copy of the packet that is addressed from b to a."""
    return replace(original, **{"from_mac": MAC_B, "to_mac": MAC_A, "source": IP_B, "destination": IP_A} | fields)


def pings(count: int, first: int = 1, identifier: int = 7, **fields: Any) -> list[CapturedPacket]:
    """Build ICMP echo requests."""
    return [packet(number, ICMP, 8 << 8, 0, identifier, number, **fields) for number in range(first, first + count)]


def segment(number: int, flags: int, seq: int = 0, ack: int = 0, data: int = 0, ports: Any = (40000, 80), **fields: Any) -> CapturedPacket:
    """Build a TCP segment with `data` bytes of payload."""
    return packet(number, TCP, *ports, *divmod(seq, 65536), *divmod(ack, 65536), 5 << 12 | flags, size=40 + data, **fields)


def syns(count: int, first: int = 1, **fields: Any) -> list[CapturedPacket]:
    """Build SYNs to port 80, each on a separate connection."""
    return [segment(number, SYN, ports=(40000 + number, 80), **fields) for number in range(first, first + count)]


def data_segments(count: int, first: int = 1, data: int = 100, **fields: Any) -> list[CapturedPacket]:
    """Build TCP segments to port 80, each on the connection that the SYN of the same number opens."""
    return [segment(n, ACK, seq=n * 10000, data=data, ports=(40000 + n, 80), **fields) for n in range(first, first + count)]


def datagrams(count: int, first: int = 1, port: int = 5000) -> list[CapturedPacket]:
    """Build UDP datagrams, by default to a port whose service may need no reply."""
    return [packet(number, UDP, 40000 + number, port, 64) for number in range(first, first + count)]


def arp_request(**fields: Any) -> CapturedPacket:
    return packet(0, ARP, 1, **fields)


def arp_reply(**fields: Any) -> CapturedPacket:
    return packet(0, ARP, 2, **fields)


def replies_to(requests: list[CapturedPacket], flags: int = ACK, **fields: Any) -> list[CapturedPacket]:
    """Build b's reply to each packet. `flags` are the TCP flags of the replies."""

    def reply_to(request: CapturedPacket) -> CapturedPacket:
        if request.protocol == TCP:
            return segment(request.ip_id, flags, ack=request.sequence_number + max(1, request.payload_size), ports=request.reverse_ports)
        first_words = (0, 0) if request.protocol == ICMP else request.reverse_ports
        return packet(request.ip_id, request.protocol, *first_words, *request.header_words[2:])

    return [from_b(reply_to(request), **fields) for request in requests]


def icmp_errors_about(requests: list[CapturedPacket], icmp_type: int = 3, code: int = 3, mtu: int = 0) -> list[CapturedPacket]:
    """Build an ICMP error from b that quotes each packet: by default "port unreachable"."""
    return [from_b(packet(900 + request.ip_id, ICMP, icmp_type << 8 | code, 0, 0, mtu, request.ip_id)) for request in requests]


def answered(requests: list[CapturedPacket], flags: int = ACK, **reply_fields: Any) -> Captured:
    """Capture these requests, and b's replies to them, at every point."""
    return Captured(requests + replies_to(requests, flags, **reply_fields))
