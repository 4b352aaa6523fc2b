# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse captured headers, and find a packet or its reply in another capture.

A packet is recognised by fields that address translation leaves alone: its IP identification (RFC 791), and its sequence numbers or length.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import Literal

from msgspec import Struct, field
from msgspec.structs import replace

from ....grouping import group_by
from ....network.packet import ARP, ARP_REPLY, ARP_REQUEST, ECHO_REPLY, ECHO_REQUEST, ICMP, PROTOCOLS_WITH_PORTS, TCP, UDP
from .probes import PROBE_ID

UNKNOWN_MAC = "-"  # in a capture without Ethernet headers

_SYN, _RST, _ACK = 0x02, 0x04, 0x10
_DESTINATION_UNREACHABLE, _TIME_EXCEEDED = 3, 11
_MORE_FRAGMENTS, _FRAGMENT_OFFSET = 0x2000, 0x1FFF
_IP_HEADER = 20  # bytes, without options
_HEADER_WORDS = 7
_SEQUENCE_SPACE = 2**32
_FULL_SEGMENT = 1450  # bytes; the usual MTU of a VM behind VXLAN

_ADDRESS, _NUMBER = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}", "[0-9]{1,5}"
_ROW = re.compile(
    r"^(?P<point>\S+) (?P<time>[0-9]{1,12}\.[0-9]{1,9}) (?P<from_mac>\S+) (?P<to_mac>\S+)"
    rf" (?P<source>{_ADDRESS}) (?P<destination>{_ADDRESS}) (?P<protocol>{_NUMBER})"
    rf" (?P<size>{_NUMBER}),(?P<ip_id>{_NUMBER}),(?P<fragment>{_NUMBER}) (?P<words>{_NUMBER}(?:,{_NUMBER}){{0,6}})"
    rf"(?: (?P<tunnel_from>{_ADDRESS}) (?P<tunnel_to>{_ADDRESS}) (?P<tunnel_fragment>{_NUMBER}))?$",
    re.MULTILINE,
)


class CapturedPacket(Struct, frozen=True):
    """The headers of one captured IPv4 or ARP packet."""

    time: float  # seconds since 1970, by the clock of the capturing host
    from_mac: str
    to_mac: str
    source: str
    destination: str
    protocol: int  # the IP protocol, or the EtherType of ARP
    size: int  # bytes, without the Ethernet header
    ip_id: int
    later_fragment: bool  # an IP fragment other than the first, which has no transport header
    header_words: tuple[int, ...]  # the first seven 16-bit words of the transport header; only the properties below read them
    tunnel_from: str = ""
    tunnel_to: str = ""
    outer_fragmented: bool = False  # the encapsulating tunnel packet is fragmented

    # ARP

    @property
    def is_arp(self) -> bool:
        return self.protocol == ARP

    @property
    def _arp_operation(self) -> int:
        """The operation code of an ARP packet, which the collector puts into the first header word."""
        return self.header_words[0]

    @property
    def is_arp_request(self) -> bool:
        return self.is_arp and self._arp_operation == ARP_REQUEST

    @property
    def is_arp_reply(self) -> bool:
        return self.is_arp and self._arp_operation == ARP_REPLY

    # ICMP (RFC 792)

    @property
    def icmp_type_and_code(self) -> tuple[int, int]:
        """The first two bytes of the transport header, which are the type and code if the packet is ICMP."""
        return divmod(self.header_words[0], 256)

    @property
    def icmp_type(self) -> int | None:
        """The ICMP type; None for other protocols, and for fragments after the first."""
        return self.icmp_type_and_code[0] if self.protocol == ICMP and not self.later_fragment else None

    @property
    def is_echo_request(self) -> bool:
        return self.icmp_type == ECHO_REQUEST

    @property
    def is_echo_reply(self) -> bool:
        return self.icmp_type == ECHO_REPLY

    @property
    def is_icmp_error(self) -> bool:
        return self.icmp_type in (_DESTINATION_UNREACHABLE, _TIME_EXCEEDED)

    @property
    def echo_id(self) -> int:
        """The identifier of an ICMP echo request or reply: the third 16-bit word of the header."""
        return self.header_words[2]

    @property
    def echo_sequence(self) -> int:
        """The sequence number of an ICMP echo request or reply: the fourth 16-bit word of the header."""
        return self.header_words[3]

    @property
    def next_hop_mtu(self) -> int:
        """The MTU in bytes that an ICMP "fragmentation needed" error reports (RFC 1191)."""
        return self.header_words[3]

    @property
    def quoted_ip_id(self) -> int:
        """The IP identification of the packet that an ICMP error is about. The collector puts it into the fifth word."""
        return self.header_words[4]

    # TCP (RFC 9293) and UDP (RFC 768)

    @property
    def ports(self) -> tuple[int, int]:
        """The (source, destination) ports of TCP, UDP or SCTP. A ping has its identifier as both, and other packets have (0, 0)."""
        if self.is_echo_request or self.is_echo_reply:
            return self.echo_id, self.echo_id
        return (self.header_words[0], self.header_words[1]) if self.protocol in PROTOCOLS_WITH_PORTS else (0, 0)

    @property
    def reverse_ports(self) -> tuple[int, int]:
        """The (source, destination) ports that a reply to this packet has."""
        return self.ports[::-1]

    @property
    def udp_length(self) -> int:
        """The length field of a UDP header: its third 16-bit word."""
        return self.header_words[2]

    @property
    def _has_tcp_header(self) -> bool:
        return self.protocol == TCP and not self.later_fragment

    @property
    def tcp_flags(self) -> int:
        """The six TCP flags from FIN to URG as a bit mask; 0 without a TCP header."""
        return self.header_words[6] & 0x3F if self._has_tcp_header else 0

    @property
    def has_syn_flag(self) -> bool:
        """Whether the packet is a SYN or a SYN-ACK."""
        return bool(self.tcp_flags & _SYN)

    @property
    def is_syn(self) -> bool:
        """Whether the packet opens a TCP connection: SYN without ACK."""
        return self.tcp_flags & (_SYN | _ACK) == _SYN

    @property
    def is_reset(self) -> bool:
        return bool(self.tcp_flags & _RST)

    @property
    def sequence_number(self) -> int:
        """The TCP sequence number, assembled from two 16-bit words of the header."""
        return self.header_words[2] << 16 | self.header_words[3]

    @property
    def ack_number(self) -> int:
        """The TCP acknowledgement number, assembled from two 16-bit words of the header."""
        return self.header_words[4] << 16 | self.header_words[5]

    @property
    def payload_size(self) -> int:
        """The size of the TCP payload in bytes; 0 without a TCP header."""
        if not self._has_tcp_header:
            return 0
        data_offset = self.header_words[6] >> 12  # the length of the TCP header in 32-bit words
        tcp_header = 4 * data_offset
        return max(0, self.size - _IP_HEADER - tcp_header)

    def contains_start_of(self, other: CapturedPacket) -> bool:
        """Return whether another TCP segment starts inside this segment's data, after the first byte. Sequence numbers may wrap."""
        return 0 < (other.sequence_number - self.sequence_number) % _SEQUENCE_SPACE < self.payload_size

    def acknowledges(self, other: CapturedPacket) -> bool:
        """Return whether this packet acknowledges at least the first byte of another TCP segment. Sequence numbers may wrap."""
        return 0 < (self.ack_number - other.sequence_number) % _SEQUENCE_SPACE < _SEQUENCE_SPACE // 2

    # Any protocol

    @property
    def wire_size(self) -> int:
        """The size on the wire in bytes. TCP is capped at a full segment, because offloading splits larger packets after capture."""
        return min(self.size, _FULL_SEGMENT) if self.protocol == TCP else self.size

    @property
    def expects_reply(self) -> bool:
        """Whether the receiver should reply. With UDP that is up to the application."""
        is_udp_datagram = self.protocol == UDP and not self.later_fragment
        return self.is_echo_request or self.is_syn or self.payload_size > 0 or is_udp_datagram

    @property
    def is_reply_or_established(self) -> bool:
        """Whether the packet is an echo reply, or any TCP packet other than the opening SYN."""
        return self.is_echo_reply or (self.protocol == TCP and not self.is_syn)

    @property
    def is_probe(self) -> bool:
        """Whether the packet is an injected probe or a reply to one. Probes use PROBE_ID as a port or ICMP identifier."""
        return PROBE_ID in self.ports

    @property
    def flow_key(self) -> Hashable:
        """The key that identifies one direction of the packet's connection."""
        return self.protocol, self.source, self.destination, self.ports

    @property
    def reverse_flow_key(self) -> Hashable:
        """The `flow_key` that replies to this packet have."""
        return self.protocol, self.destination, self.source, self.reverse_ports

    @property
    def identity(self) -> Hashable:
        """The header fields by which the packet is recognised in another capture. NAT changes none of them."""
        if self.later_fragment:
            return self.protocol, self.ip_id
        if self.protocol == TCP:
            # ACKs without data share a sequence number, so they are told apart by what they acknowledge.
            bare_ack = 0 if self.payload_size else self.ack_number
            return self.protocol, self.ip_id, self.sequence_number, self.has_syn_flag, self.is_reset, bare_ack
        sequence_or_length = self.echo_sequence if self.protocol == ICMP else self.udp_length
        return self.protocol, self.ip_id, self.icmp_type, sequence_or_length


# The result of searching a capture: the packet, False if it is provably absent, or None if the capture may have missed it.
Match = CapturedPacket | Literal[False] | None
_Finder = Callable[[CapturedPacket], CapturedPacket | None]


def found_packets(matches: Iterable[Match]) -> list[CapturedPacket]:
    """Return the packets among the results of a capture search, dropping False (absent) and None (unknown)."""
    return [match for match in matches if match]


class Capture(Struct, frozen=True):
    """The packets that one tcpdump process captured."""

    packets: list[CapturedPacket] = field(default_factory=list)
    hit_limit: bool = False  # tcpdump reached its packet limit and stopped early

    def filter(self, is_wanted: Callable[[CapturedPacket], bool]) -> Capture:
        """Return a copy of the capture with only the packets that satisfy `is_wanted`."""
        return Capture(list(filter(is_wanted, self.packets)), self.hit_limit)

    def select_with_fragments(self, is_wanted: Callable[[CapturedPacket], bool]) -> list[CapturedPacket]:
        """Return the packets that satisfy `is_wanted`, together with their remaining IP fragments.

        Fragments after the first have no ports, so they are given the transport header (`header_words`) of the first.
        """
        first_fragments: dict[Hashable, CapturedPacket] = {}
        selected = []
        for packet in self.packets:
            datagram = (packet.source, packet.destination, packet.protocol, packet.ip_id)
            if not packet.later_fragment and is_wanted(packet):
                first_fragments[datagram] = packet
                selected.append(packet)
            elif packet.later_fragment and datagram in first_fragments:
                selected.append(replace(packet, header_words=first_fragments[datagram].header_words))
        return selected

    def find_copies(self, packets: Sequence[CapturedPacket], window: Sequence[float]) -> list[Match]:
        """Find packets from another capture point in this capture.

        No captured packet is matched twice, unless it consists of several merged TCP segments.

        Args:
            packets: Packets that all come from one capture.
            window: The (start, end) times between which all captures were running, by the clock of `packets`.

        Returns:
            For each packet: its copy, False if it is provably absent, or None if this capture may not have been running.
        """
        unmatched = group_by(self.packets, lambda captured: captured.identity)
        segments = [captured for captured in self.packets if captured.payload_size]

        def find_copy(packet: CapturedPacket) -> CapturedPacket | None:
            """Take the next unmatched packet with the same identity, or else find a merged TCP segment that contains the packet."""
            if unmatched.get(packet.identity):
                return unmatched[packet.identity].pop(0)
            if not packet.payload_size:
                return None
            # Receive offload may have merged the packet into the preceding TCP segment.
            return next((segment for segment in segments if segment.contains_start_of(packet)), None)

        return self._match_each(packets, window, find_copy)

    def find_replies(self, packets: Sequence[CapturedPacket], window: Sequence[float]) -> list[Match]:
        """Find the reply to each packet in this capture, or else an ICMP error about the packet.

        Args:
            packets: Packets that all come from one capture.
            window: The (start, end) times between which all captures were running, by the clock of `packets`.

        Returns:
            For each packet: the reply or error, False if there provably was none, or None if this capture may not have been running.
        """
        by_answered_flow = group_by(self.packets, lambda captured: captured.reverse_flow_key)
        errors = {(captured.destination, captured.quoted_ip_id): captured for captured in self.packets if captured.is_icmp_error}

        def find_reply(packet: CapturedPacket) -> CapturedPacket | None:
            """Return the first captured reply to a packet, else an ICMP error that quotes it, else None."""
            replies = (captured for captured in by_answered_flow.get(packet.flow_key, ()) if _is_reply_to(captured, packet))
            return next(replies, None) or errors.get((packet.source, packet.ip_id))

        return self._match_each(packets, window, find_reply)

    def _match_each(self, packets: Sequence[CapturedPacket], window: Sequence[float], find: _Finder) -> list[Match]:
        """Search this capture for each packet with `find`, and decide whether each miss is conclusive.

        Args:
            packets: Packets that all come from one capture.
            window: The (start, end) times between which all captures were running, by the clock of `packets`.

        Returns:
            For each packet, the match. Without one, False if this capture was provably running when the packet was sent, else None.
        """
        start, end = window
        # `find` may use up a match, and identical packets compete for it. Packets sent within the window go first.
        in_window_first = sorted(range(len(packets)), key=lambda index: not start <= packets[index].time <= end)
        found = {index: find(packets[index]) for index in in_window_first}
        matched = [packets[index] for index in found if found[index]]
        running_from, running_until = self._proven_running_time(packets, matched, window)

        def classify_miss(packet: CapturedPacket) -> Match:
            """Return False (provably absent) if the capture was running when the packet was sent, else None (unknown)."""
            return False if running_from <= packet.time <= running_until else None

        return [found[index] or classify_miss(packet) for index, packet in enumerate(packets)]

    def _proven_running_time(
        self, sent: Sequence[CapturedPacket], matched: Sequence[CapturedPacket], window: Sequence[float]
    ) -> tuple[float, float]:
        """Return the (start, end) times between which this capture was provably running.

        This is the window, widened to include every matched packet. Packets with identical headers are ignored, because the match may
        belong to any of them.

        Args:
            sent: The packets that were searched for.
            matched: The packets in `sent` for which this capture has a match.
            window: The (start, end) times between which all captures were running, unless they hit their packet limit.
        """
        start, end = window
        times_sent = Counter(packet.identity for packet in sent)
        proven_times = [packet.time for packet in matched if times_sent[packet.identity] == 1]
        if self.hit_limit:  # the capture may have stopped before the end of the window
            # Without a match, the end is 0, which makes the interval empty.
            return min([start, *proven_times]), max(proven_times, default=0)
        return min([start, *proven_times]), max([end, *proven_times])


def _is_reply_to(reply: CapturedPacket, request: CapturedPacket) -> bool:
    """Return whether a packet answers this particular request, given that its addresses and ports are the request's reversed.

    Only ICMP and TCP have sequence numbers, so for other protocols any such packet counts.
    """
    if request.protocol == ICMP:
        return reply.is_echo_reply and reply.echo_sequence == request.echo_sequence
    if request.protocol != TCP:
        return True
    if request.is_syn:
        return reply.has_syn_flag or reply.is_reset
    return reply.is_reset or reply.acknowledges(request)


def parse_captures(text: str) -> tuple[dict[str, Capture], dict[str, str]]:
    """Parse the capture section in the output of the command vm.undo.

    Each line starts with a capture point, such as "from:tap0". The rest is "ready" (tcpdump started), "full" (it reached its packet limit),
    an error from tcpdump, or a packet's headers. Other lines are ignored.

    Returns:
        Two dicts by capture point: the captures that ran, and tcpdump's error message for the ones that failed.
    """
    errors = dict(re.findall(r"^(\S+) (tcpdump: .*)", text, re.MULTILINE))
    started = re.findall(r"^(\S+) ready$", text, re.MULTILINE)
    hit_limit = set(re.findall(r"^(\S+) full$", text, re.MULTILINE))
    captures = {point: Capture(hit_limit=point in hit_limit) for point in started if point not in errors}
    for row in _ROW.finditer(text):
        packet = _parse_packet(row)
        # The probes that vm.probe writes into a tap have not come along the path.
        was_injected = packet.ip_id == PROBE_ID and packet.is_probe
        if row["point"] in captures and not was_injected:
            captures[row["point"]].packets.append(packet)
    return captures, errors


def _parse_packet(row: re.Match[str]) -> CapturedPacket:
    """Build a packet from a line that matched _ROW, padding the 16-bit words of a short transport header with zeros."""
    words = [int(word) for word in row["words"].split(",")]
    return CapturedPacket(
        time=float(row["time"]),
        from_mac=row["from_mac"],
        to_mac=row["to_mac"],
        source=row["source"],
        destination=row["destination"],
        protocol=int(row["protocol"]),
        size=int(row["size"]),
        ip_id=int(row["ip_id"]),
        later_fragment=bool(int(row["fragment"]) & _FRAGMENT_OFFSET),
        header_words=tuple(words + [0] * (_HEADER_WORDS - len(words))),
        tunnel_from=row["tunnel_from"] or "",
        tunnel_to=row["tunnel_to"] or "",
        outer_fragmented=bool(int(row["tunnel_fragment"] or 0) & _MORE_FRAGMENTS),
    )
