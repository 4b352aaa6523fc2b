# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read captured headers, and find a packet or its answer in another capture. PRIVATE to the collection: may change without notice.

A packet is recognised by fields that address translation leaves alone: its IP identification (RFC 791), and its sequence numbers or length.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from ...network.packet import ICMP, TCP, UDP

ARP = 0x0806  # in place of an IP protocol
PROBE = 0x4D44  # IP identification, ICMP identifier and TCP source port of probes
SYN, RST, ACK = 0x02, 0x04, 0x10
ECHO_REPLY, UNREACHABLE, ECHO, TIME_EXCEEDED = 0, 3, 8, 11
_MORE_FRAGMENTS, _OFFSET = 0x2000, 0x1FFF
_SEQUENCE = 2**32
_FULL_SEGMENT = 1450  # bytes; the usual MTU of a VM behind VXLAN

_ADDRESS, _WORD = r"([0-9]{1,3}(?:\.[0-9]{1,3}){3})", "([0-9]{1,5})"
# POINT TIME FROM_MAC TO_MAC SOURCE DESTINATION PROTOCOL LENGTH,ID,FRAGMENT WORDS [TUNNEL_SOURCE TUNNEL_DESTINATION TUNNEL_FRAGMENT]
_ROW = re.compile(
    rf"^(\S+) ([0-9]{{1,12}}\.[0-9]{{1,9}}) (\S+) (\S+) {_ADDRESS} {_ADDRESS} {_WORD} {_WORD},{_WORD},{_WORD}"
    rf" ([0-9]{{1,5}}(?:,[0-9]{{1,5}}){{0,6}})(?: {_ADDRESS} {_ADDRESS} {_WORD})?$",
    re.MULTILINE,
)


class Packet(NamedTuple):
    """The headers of one captured IPv4 or ARP packet."""

    time: float  # seconds since 1970, by the clock of the capturing host
    from_mac: str
    to_mac: str
    source: str
    destination: str
    protocol: int
    size: int  # bytes, without the Ethernet header
    ident: int
    later_fragment: bool  # it has no header after IP's
    words: tuple[int, ...]  # the first seven 16-bit words of that header; of an ICMP error, the fifth is the quoted IP identification
    tunnel_from: str = ""
    tunnel_to: str = ""
    split: bool = False  # the tunnel packet around it is fragmented

    @property
    def icmp_type(self) -> int | None:
        return self.words[0] >> 8 if self.protocol == ICMP and not self.later_fragment else None

    @property
    def ports(self) -> tuple[int, int]:
        """Source and destination port; the identifier of a ping as both; zeros if it has neither."""
        if self.icmp_type in (ECHO, ECHO_REPLY):
            return self.words[2], self.words[2]
        return (self.words[0], self.words[1]) if self.protocol in (TCP, UDP) else (0, 0)

    @property
    def flags(self) -> int:
        return self.words[6] & 0x3F if self.protocol == TCP and not self.later_fragment else 0

    @property
    def sequence(self) -> int:
        return self.words[2] << 16 | self.words[3]

    @property
    def acknowledged(self) -> int:
        return self.words[4] << 16 | self.words[5]

    @property
    def data(self) -> int:
        """Bytes of TCP payload."""
        return max(0, self.size - 20 - 4 * (self.words[6] >> 12)) if self.protocol == TCP and not self.later_fragment else 0

    @property
    def wire_size(self) -> int:
        """The size, but no more than that of a full TCP segment: offloading cuts larger ones up."""
        return min(self.size, _FULL_SEGMENT) if self.protocol == TCP else self.size

    @property
    def is_error(self) -> bool:
        return self.icmp_type in (UNREACHABLE, TIME_EXCEEDED)

    @property
    def opens(self) -> bool:
        """Whether it asks for a new TCP connection."""
        return self.flags & (SYN | ACK) == SYN

    @property
    def asks(self) -> bool:
        """Whether the receiver should answer. With UDP that is up to the application."""
        return self.icmp_type == ECHO or self.opens or self.data > 0 or (self.protocol == UDP and not self.later_fragment)

    @property
    def continues(self) -> bool:
        """Whether it is an echo reply, or a part of a TCP connection other than its first packet."""
        return self.icmp_type == ECHO_REPLY or (self.protocol == TCP and not self.opens)

    @property
    def is_probe(self) -> bool:
        """Whether it is a probe, or the reply to one."""
        return PROBE in self.ports

    @property
    def flow(self) -> Hashable:
        return self.protocol, self.source, self.destination, self.ports

    @property
    def reverse_flow(self) -> Hashable:
        """The flow of its answers."""
        return self.protocol, self.destination, self.source, self.ports[::-1]

    def carries(self, other: Packet) -> bool:
        """Whether the data of another TCP segment begins within this one's."""
        return 0 < (other.sequence - self.sequence) % _SEQUENCE < self.data

    @property
    def identity(self) -> Hashable:
        if self.later_fragment:
            return self.protocol, self.ident
        if self.protocol == TCP:
            return self.protocol, self.ident, self.sequence, self.flags & (SYN | RST), 0 if self.data else self.acknowledged
        return self.protocol, self.ident, self.icmp_type, self.words[3 if self.protocol == ICMP else 2]


# The copy or the answer that a capture holds; False: it has none; None: it was not running at the time.
Sighting = Packet | Literal[False] | None


def found(sightings: Iterable[Sighting]) -> list[Packet]:
    return [sighting for sighting in sightings if sighting]


@dataclass(frozen=True)
class Capture:
    """What one tcpdump saw."""

    packets: list[Packet] = field(default_factory=list)
    full: bool = False  # it reached its limit and stopped early

    def only(self, wanted: Callable[[Packet], bool]) -> Capture:
        return Capture(list(filter(wanted, self.packets)), self.full)

    def select(self, wanted: Callable[[Packet], bool]) -> list[Packet]:
        """The wanted packets and their later fragments, which get the ports of the first."""
        first: dict[Hashable, Packet] = {}
        selected = []
        for packet in self.packets:
            key = (packet.source, packet.destination, packet.protocol, packet.ident)
            if not packet.later_fragment and wanted(packet):
                first[key] = packet
                selected.append(packet)
            elif packet.later_fragment and key in first:
                selected.append(packet._replace(words=first[key].words))
        return selected

    def copies(self, packets: Sequence[Packet], window: Sequence[float]) -> list[Sighting]:
        """The same packets in this capture.

        packets  from one other capture
        window   two times by its clock, between which all captures were running
        """
        unused: dict[Hashable, list[Packet]] = {}
        for captured in reversed(self.packets):
            unused.setdefault(captured.identity, []).append(captured)
        segments = [captured for captured in self.packets if captured.data]

        def copy(packet: Packet) -> Packet | None:
            if unused.get(packet.identity):
                return unused[packet.identity].pop()
            # A receiving card may merge TCP segments.
            return next((segment for segment in segments if segment.carries(packet)), None) if packet.data else None

        return self._search(packets, window, copy)

    def answers(self, packets: Sequence[Packet], window: Sequence[float]) -> list[Sighting]:
        """The replies or ICMP errors that these packets got. The arguments are those of `copies`."""
        replies: dict[Hashable, list[Packet]] = {}
        for captured in self.packets:
            replies.setdefault(captured.reverse_flow, []).append(captured)
        errors = {(captured.destination, captured.words[4]): captured for captured in self.packets if captured.is_error}

        def answer(packet: Packet) -> Packet | None:
            back = replies.get(packet.flow, ())
            return next((captured for captured in back if _answers(captured, packet)), None) or errors.get((packet.source, packet.ident))

        return self._search(packets, window, answer)

    def _search(self, packets: Sequence[Packet], window: Sequence[float], find: Callable[[Packet], Packet | None]) -> list[Sighting]:
        """A packet only counts as missing if it was sent within the window, or between two that were found."""
        # Packets that look alike are told apart by number only, so those in the window get the first pick.
        order = sorted(range(len(packets)), key=lambda place: not window[0] <= packets[place].time <= window[1])
        matches = {place: find(packets[place]) for place in order}
        alike = Counter(packet.identity for packet in packets)
        times = [packet.time for place, packet in enumerate(packets) if matches[place] and alike[packet.identity] == 1]
        first, last = min([window[0], *times]), max(times if self.full else [window[1], *times], default=0)
        return [matches[place] or (False if first <= packet.time <= last else None) for place, packet in enumerate(packets)]


def _answers(reply: Packet, packet: Packet) -> bool:
    """Whether a packet with the reverse addresses and ports answers this one."""
    if packet.protocol == ICMP:
        return reply.icmp_type == ECHO_REPLY and reply.words[3] == packet.words[3]
    if packet.protocol != TCP:
        return True
    if packet.opens:
        return bool(reply.flags & (SYN | RST))
    return bool(reply.flags & RST) or 0 < (reply.acknowledged - packet.sequence) % _SEQUENCE < _SEQUENCE // 2


def parse_captures(text: str) -> tuple[dict[str, Capture], dict[str, str]]:
    """By point, the captures that ran, and tcpdump's error for the others. `text` is from vm.undo; other lines are ignored."""
    errors = dict(re.findall(r"^(\S+) (tcpdump: .*)", text, re.MULTILINE))
    full = set(re.findall(r"^(\S+) full$", text, re.MULTILINE))
    captures = {point: Capture(full=point in full) for point in re.findall(r"^(\S+) ready$", text, re.MULTILINE) if point not in errors}
    for point, time, from_mac, to_mac, source, destination, *numbers, words, tunnel_from, tunnel_to, outer in _ROW.findall(text):
        protocol, size, ident, fragment = map(int, numbers)
        header = (*map(int, words.split(",")), *[0] * 7)[:7]
        tunnel = (tunnel_from, tunnel_to, bool(int(outer or 0) & _MORE_FRAGMENTS))
        packet = Packet(
            float(time), from_mac, to_mac, source, destination, protocol, size, ident, bool(fragment & _OFFSET), header, *tunnel
        )
        # The probes that vm.probe writes into a tap have not come along the path.
        if point in captures and not (ident == PROBE and packet.is_probe):
            captures[point].packets.append(packet)
    return captures, errors
