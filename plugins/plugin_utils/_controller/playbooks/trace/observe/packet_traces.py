# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow each captured packet along the path, to find where it was last seen and where it went missing."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from enum import IntEnum
from functools import partial
from typing import cast

from msgspec import Struct

from ....grouping import group_by
from ....network.packet import PROTOCOLS_WITH_PORTS
from ....network.service import Service
from .attachment import Attachment
from .capture import Capture, CapturedPacket, Match
from .measurements import Measurements

_SCANNER_PACKETS = 3  # an arbitrary external address that sends at most this many packets is taken for a scanner

PacketFilter = Callable[[Measurements, CapturedPacket], bool]


class Point(IntEnum):
    """The capture points, in the order in which a packet passes them."""

    SENDER_TAP = 0
    TUNNEL_ENTRY = 1  # the underlay interface of the sender's host
    TUNNEL_EXIT = 2  # the underlay interface of the receiver's host
    RECEIVER_TAP = 3

    @property
    def is_tap(self) -> bool:
        return self in (Point.SENDER_TAP, Point.RECEIVER_TAP)


class PacketTrace(Struct, frozen=True):
    """One packet, followed through the captures."""

    measured: Measurements  # the path that the packet takes
    matches: tuple[Match, ...]  # indexed by Point: the captured copy, False if provably absent, or None if unknown

    @property
    def last_seen(self) -> Point:
        """The furthest capture point that saw the packet."""
        return max(point for point in Point if self.matches[point])

    @property
    def missed_at(self) -> Point | None:
        """The first capture point after `last_seen` that provably did not see the packet; None if there is none."""
        for point in Point:
            if point > self.last_seen and self.matches[point] is False:
                return point
        return None

    @property
    def is_lost(self) -> bool:
        """Whether a capture proves that the packet was lost."""
        return self.missed_at is not None

    @property
    def packet(self) -> CapturedPacket:
        """The packet as it was sent."""
        return self.seen_at(Point.SENDER_TAP)

    @property
    def service(self) -> Service:
        return service_of(self.packet, self.measured)

    def seen_at(self, point: Point) -> CapturedPacket:
        """Return the packet as it was captured at a point. The caller must know that the point saw it."""
        return cast("CapturedPacket", self.matches[point])


def delivered_packets(packet_traces: Iterable[PacketTrace]) -> list[PacketTrace]:
    """Return the traces of the packets that were captured on the receiver's tap or uplink."""
    return [traced for traced in packet_traces if traced.last_seen is Point.RECEIVER_TAP]


def packets_at(packet_traces: Iterable[PacketTrace], point: Point) -> list[CapturedPacket]:
    """Return the packets as they were captured at one point, which must have seen all of them."""
    return [traced.seen_at(point) for traced in packet_traces]


def traces_via(packet_traces: Iterable[PacketTrace], measured: Measurements) -> list[PacketTrace]:
    """Return the traces of the packets that took the path of `measured`, rather than a path through another uplink."""
    return [traced for traced in packet_traces if traced.measured is measured]


def tap_capture(measured: Measurements, attachment: Attachment) -> Capture | None:
    """Return the capture of the traced traffic on a tap or uplink, or None if there is no usable one.

    An uplink has a second capture for BGP, which is ignored.
    """
    return _find_capture(measured, attachment, lambda kind, link: kind != "bgp" and link == attachment.interface)


def tap_capture_or_empty(measured: Measurements, attachment: Attachment) -> Capture:
    """Return the capture on a tap or uplink, or an empty capture if there is no usable one."""
    return tap_capture(measured, attachment) or Capture()


def tunnel_capture(measured: Measurements, attachment: Attachment) -> Capture | None:
    """Return the capture on the underlay interface of the attachment's host, or None if there is no usable one."""
    return _find_capture(measured, attachment, lambda kind, _peer: kind == "tunnel")


def _find_capture(measured: Measurements, attachment: Attachment, is_wanted: Callable[[str, str], bool]) -> Capture | None:
    """Return the first capture on the attachment's host whose label satisfies `is_wanted`, or None.

    Args:
        is_wanted: Called with the two parts of a label, such as "from:tap0" or "tunnel:192.0.2.1".
    """
    if not attachment.sampling_window:  # a capture proves no loss unless it is known when it ran
        return None
    for label, capture in measured.context.tools_at(attachment).captures.items():
        kind, _colon, name = label.partition(":")
        if is_wanted(kind, name):
            return capture
    return None


def service_of(packet: CapturedPacket, measured: Measurements) -> Service:
    """Return the service that a packet belongs to: its protocol and, if it has ports, its port at the destination of the trace."""
    if packet.protocol not in PROTOCOLS_WITH_PORTS:
        return Service(packet.protocol)
    source_port, destination_port = packet.ports
    port = destination_port if measured.is_forward else source_port
    return Service(packet.protocol, port or None)


def is_traced_packet(measured: Measurements, packet: CapturedPacket) -> bool:
    """Return whether a packet goes from the sender to the receiver and uses the traced port, if one is specified.

    ARP packets and ICMP errors never count. The protocol is not compared here, because the capture filter selects it.
    """
    if packet.is_arp or packet.is_icmp_error:
        return False
    if measured.service.port not in (None, service_of(packet, measured).port):
        return False
    return measured.is_between_endpoints([packet.source], [packet.destination])


def captured_at_sender(measured: Measurements, is_wanted: PacketFilter) -> list[CapturedPacket]:
    """Return the packets captured on the sender's tap or uplink that satisfy `is_wanted`, with their fragments.

    If the source of the trace is any external address, sources with very few packets are taken for scanners and left out.
    """
    sender = measured.sender
    sent = tap_capture_or_empty(measured, sender).select_with_fragments(partial(is_wanted, measured))
    source_is_anyone = measured.is_forward and sender.is_external and not sender.addresses
    if not source_is_anyone:
        return sent
    packets_by_source = Counter(packet.source for packet in sent)
    return [packet for packet in sent if packets_by_source[packet.source] > _SCANNER_PACKETS]


def trace_packets(paths: Sequence[Measurements], is_wanted: PacketFilter) -> list[PacketTrace]:
    """Follow the packets that satisfy `is_wanted` from each sending tap or uplink through the later captures.

    Args:
        paths: The measurements of one direction: one entry, or one per uplink if an endpoint is outside the cloud.

    Returns:
        The packets that were provably lost, and the packets that got furthest beyond the sender's tap. The rest prove nothing, because a
        later capture may not have been running.
    """
    packet_traces = []
    for sender_paths in group_by(paths, lambda path: path.sender).values():
        packet_traces += _trace_along_best_path(sender_paths, captured_at_sender(sender_paths[0], is_wanted))
    # The floor of TUNNEL_ENTRY keeps packets that were seen only on the sender's tap from counting as the furthest.
    furthest = max([Point.TUNNEL_ENTRY, *(traced.last_seen for traced in packet_traces)])
    return [traced for traced in packet_traces if traced.last_seen == furthest or traced.is_lost]


def _trace_along_best_path(paths: Sequence[Measurements], sent: Sequence[CapturedPacket]) -> list[PacketTrace]:
    """Follow each sent packet along every path, and return for each the trace on which it got furthest.

    Args:
        paths: The paths from one sender, one for each uplink through which its packets may leave.
    """
    traces_by_path = [_find_at_later_points(path, sent) for path in paths]
    # On a tie, max() takes the first: the path on which the packets as a whole got furthest.
    traces_by_path.sort(key=lambda packet_traces: -sum(traced.last_seen for traced in packet_traces))
    candidates_by_packet = zip(*traces_by_path, strict=True)
    return [max(candidates, key=lambda traced: (traced.last_seen, not traced.is_lost)) for candidates in candidates_by_packet]


def _find_at_later_points(measured: Measurements, sent: Sequence[CapturedPacket]) -> list[PacketTrace]:
    """Look for each packet from the sender's tap at both ends of the tunnel and on the receiver's tap; return a trace for each."""
    sender, receiver = measured.sender, measured.receiver
    destinations = receiver.addresses.union(packet.destination for packet in sent)

    # Each capture also holds the opposite direction, whose packets may look alike.
    def find_copies(capture: Capture | None, is_traced_direction: Callable[[CapturedPacket], bool]) -> Sequence[Match]:
        """Return the match for each sent packet in a capture, or None (unknown) for each if there is no capture."""
        if capture is None or not sent:
            return [None] * len(sent)
        return capture.filter(is_traced_direction).find_copies(sent, sender.sampling_window)

    def find_in_tunnel(attachment: Attachment) -> Sequence[Match]:
        """Return the match for each sent packet in the underlay capture of the attachment's host."""
        capture = None if measured.is_same_host else tunnel_capture(measured, attachment)
        return find_copies(capture, lambda packet: packet.tunnel_to in receiver.tunnel_addresses)

    at_receiver = find_copies(tap_capture(measured, receiver), lambda packet: packet.destination in destinations)
    matches_by_packet = zip(sent, find_in_tunnel(sender), find_in_tunnel(receiver), at_receiver, strict=True)
    return [PacketTrace(measured, matches) for matches in matches_by_packet]
