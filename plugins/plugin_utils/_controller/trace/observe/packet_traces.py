# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each captured packet was seen, and where it was missed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from enum import IntEnum
from functools import partial
from typing import cast

from msgspec import Struct

from ...network.packet import TCP, UDP
from ...network.service import Service
from ...topology.model import group_by
from .attachment import Attachment
from .capture import Capture, CapturedPacket, Match
from .measurements import Measurements

_SCANNER_PACKETS = 3  # an unnamed outside address that sends no more packets than this is a passing scanner

PacketFilter = Callable[[Measurements, CapturedPacket], bool]


class Point(IntEnum):
    """The capture points, in the order in which a packet passes them."""

    SENDER_TAP = 0
    TUNNEL_ENTRY = 1  # the underlay interface of the sender's host
    TUNNEL_EXIT = 2  # that of the receiver's host
    RECEIVER_TAP = 3

    @property
    def is_tap(self) -> bool:
        return self in (Point.SENDER_TAP, Point.RECEIVER_TAP)


class PacketTrace(Struct, frozen=True):
    """One packet, followed through the captures."""

    measured: Measurements  # of the path that it takes
    matches: tuple[Match, ...]  # its copy at each Point

    @property
    def last_seen(self) -> Point:
        return max(point for point in Point if self.matches[point])

    @property
    def missed_at(self) -> Point | None:
        """The first point after `last_seen` that provably did not see the packet."""
        return next((point for point in Point if point > self.last_seen and self.matches[point] is False), None)

    @property
    def is_lost(self) -> bool:
        return self.missed_at is not None

    @property
    def packet(self) -> CapturedPacket:
        """The packet as it was sent."""
        return self.seen_at(Point.SENDER_TAP)

    @property
    def service(self) -> Service:
        return service_of(self.packet, self.measured)

    def seen_at(self, point: Point) -> CapturedPacket:
        """The packet as it was captured at a point that is known to have seen it."""
        return cast("CapturedPacket", self.matches[point])


def delivered_packets(packet_traces: Iterable[PacketTrace]) -> list[PacketTrace]:
    return [traced for traced in packet_traces if traced.last_seen is Point.RECEIVER_TAP]


def packets_at(packet_traces: Iterable[PacketTrace], point: Point) -> list[CapturedPacket]:
    return [traced.seen_at(point) for traced in packet_traces]


def traces_via(packet_traces: Iterable[PacketTrace], measured: Measurements) -> list[PacketTrace]:
    """The packets that use this sender and this receiver. With several uplinks, others may not."""
    return [traced for traced in packet_traces if traced.measured is measured]


def tap_capture(measured: Measurements, attachment: Attachment) -> Capture | None:
    """The capture on a tap or uplink."""
    return _find_capture(measured, attachment, lambda kind, link: kind != "bgp" and link == attachment.interface)


def tap_capture_or_empty(measured: Measurements, attachment: Attachment) -> Capture:
    return tap_capture(measured, attachment) or Capture()


def tunnel_capture(measured: Measurements, attachment: Attachment) -> Capture | None:
    """The capture on the underlay interface of an attachment's host."""
    return _find_capture(measured, attachment, lambda kind, _peer: kind == "tunnel")


def _find_capture(measured: Measurements, attachment: Attachment, is_wanted: Callable[[str, str], bool]) -> Capture | None:
    """The first capture on the attachment's host whose label, KIND:NAME, is wanted."""
    if not attachment.window:  # a capture proves no loss unless it is known when it ran
        return None
    for label, capture in measured.context.tools_at(attachment).captures.items():
        kind, _colon, name = label.partition(":")
        if is_wanted(kind, name):
            return capture
    return None


def service_of(packet: CapturedPacket, measured: Measurements) -> Service:
    """The packet's protocol, and its port at the destination of the trace."""
    if packet.protocol not in (TCP, UDP):
        return Service(packet.protocol)
    source_port, destination_port = packet.ports
    port = destination_port if measured.is_forward else source_port
    return Service(packet.protocol, port or None)


def is_traced_packet(measured: Measurements, packet: CapturedPacket) -> bool:
    """Whether a packet is of the traced service, and goes from the sender to the receiver."""
    if packet.is_arp or packet.is_icmp_error:
        return False
    if measured.service.port not in (None, service_of(packet, measured).port):
        return False
    return measured.is_between_endpoints([packet.source], [packet.destination])


def captured_at_sender(measured: Measurements, is_wanted: PacketFilter) -> list[CapturedPacket]:
    """The wanted packets on the sender's tap or uplink. Scanners are left out if the source is any outside address."""
    sender = measured.sender
    sent = tap_capture_or_empty(measured, sender).select_with_fragments(partial(is_wanted, measured))
    source_is_anyone = measured.is_forward and sender.outside and not sender.addresses
    if not source_is_anyone:
        return sent
    packets_by_source = Counter(packet.source for packet in sent)
    return [packet for packet in sent if packets_by_source[packet.source] > _SCANNER_PACKETS]


def trace_packets(paths: Sequence[Measurements], is_wanted: PacketFilter) -> list[PacketTrace]:
    """Follow the wanted packets of each sending tap or uplink. Returns those that got furthest, and those that were provably lost."""
    packet_traces = []
    for own_paths in group_by(paths, lambda path: path.sender).values():
        packet_traces += _trace_along_best_path(own_paths, captured_at_sender(own_paths[0], is_wanted))
    furthest = max([Point.TUNNEL_ENTRY, *(traced.last_seen for traced in packet_traces)])
    return [traced for traced in packet_traces if traced.last_seen == furthest or traced.is_lost]


def _trace_along_best_path(paths: Sequence[Measurements], sent: Sequence[CapturedPacket]) -> list[PacketTrace]:
    """For each packet, its trace along the path on which it got furthest. There is one path for each uplink that it may leave by."""
    traces_by_path = [_find_at_later_points(path, sent) for path in paths]
    # On a tie, max() takes the first: the path on which the packets as a whole got furthest.
    traces_by_path.sort(key=lambda packet_traces: -sum(traced.last_seen for traced in packet_traces))
    candidates_by_packet = zip(*traces_by_path, strict=True)
    return [max(candidates, key=lambda traced: (traced.last_seen, not traced.is_lost)) for candidates in candidates_by_packet]


def _find_at_later_points(measured: Measurements, sent: Sequence[CapturedPacket]) -> list[PacketTrace]:
    """Look for each sent packet at the three later capture points of one path."""
    sender, receiver = measured.sender, measured.receiver
    destinations = receiver.addresses.union(packet.destination for packet in sent)

    # Each capture also holds the opposite direction, whose packets may look alike.
    def find_copies(capture: Capture | None, is_our_direction: Callable[[CapturedPacket], bool]) -> Sequence[Match]:
        if capture is None or not sent:
            return [None] * len(sent)
        return capture.filter(is_our_direction).find_copies(sent, sender.window)

    def find_in_tunnel(attachment: Attachment) -> Sequence[Match]:
        capture = None if measured.is_same_host else tunnel_capture(measured, attachment)
        return find_copies(capture, lambda packet: packet.tunnel_to in receiver.tunnel_addresses)

    at_receiver = find_copies(tap_capture(measured, receiver), lambda packet: packet.destination in destinations)
    matches_by_packet = zip(sent, find_in_tunnel(sender), find_in_tunnel(receiver), at_receiver, strict=True)
    return [PacketTrace(measured, matches) for matches in matches_by_packet]
