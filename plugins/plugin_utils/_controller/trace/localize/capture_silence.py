# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict when the captures hold none of a direction's packets. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from ...network.service import Service
from ..conclude.result import Verdict, unknown
from ..observe.capture import ARP, Packet
from ..observe.measurements import Direction
from ..observe.packet_traces import is_between, on_tap, sent_on, tap_capture
from ..phrases import phrase
from .capture_losses import LEAST
from .dead_ends import stopped, stopped_back
from .drop_reason import MUTE, Loss, Place
from .hops import walk_flows
from .trace import Walk
from .uplinks import taken

_ARP_REQUEST, _ARP_REPLY = 1, 2


def nothing_sent(forward: Sequence[Direction]) -> Verdict | None:
    """For the forward path; None if the captures don't prove the silence. There is one direction for every uplink."""
    if not _are_complete(forward):
        return None
    in_window = {_is_in_window(direction, packet) for direction in forward for packet in sent_on(direction, is_between)}
    if True in in_window:
        return None
    if in_window:
        return unknown(phrase("trace_answer.sparse", a=forward[0].sender.name, b=forward[0].receiver.name), ())
    walk = _silent_walk(forward, forward[0].service)
    return stopped(walk, walk.loss) if walk.loss else None


def nothing_sent_back(there: Walk, backward: Sequence[Direction], service: Service) -> Verdict | None:
    """The same for the return path of one service."""
    if not _are_complete(backward):
        return None
    walk = _silent_walk(backward, service)
    return stopped_back(there, walk, walk.loss) if walk.loss else None


def _are_complete(directions: Sequence[Direction]) -> bool:
    captures = [tap_capture(direction, direction.sender) for direction in directions]
    return all(capture and not capture.full for capture in captures)


def _is_in_window(direction: Direction, packet: Packet) -> bool:
    start, end = direction.sender.window
    return start <= packet.time <= end


def _silent_walk(directions: Sequence[Direction], service: Service) -> Walk:
    walk = taken([walk_flows(replace(direction, absent=True, service=service)) for direction in directions])
    direction = walk.direction
    if walk.place not in (*MUTE, Place.TAP_FILTER) or direction.sender.outside:
        return walk
    if address := _unanswered_arp(direction):
        return walk.ending(Loss(Place.NO_ANSWER_TO_ARP, address=address))
    if address := _foreign_source(direction):
        return walk.ending(Loss(Place.WRONG_ADDRESS, address=address))
    # tcpdump sees packets before the tap's filters do.
    return walk.ending(Loss(Place.NEVER_LEFT)) if walk.place is Place.TAP_FILTER else walk


def _own_packets(direction: Direction) -> list[Packet]:
    sender = direction.sender
    return [packet for packet in on_tap(direction, sender).packets if packet.from_mac == sender.end["mac"]]


def _is_arp(packet: Packet, operation: int) -> bool:
    return packet.protocol == ARP and packet.words[0] == operation


def _unanswered_arp(direction: Direction) -> str:
    """The address of the receiver, or of the router towards it, that the sender asks for in vain; else empty."""
    replied = {packet.source for packet in on_tap(direction, direction.sender).packets if _is_arp(packet, _ARP_REPLY)}
    requests = (packet for packet in _own_packets(direction) if _is_arp(packet, _ARP_REQUEST))
    # A VM that asks for its own address only announces it.
    asked = Counter(packet.destination for packet in requests if packet.source != packet.destination)
    wanted = _next_hops(direction) - replied
    return next((address for address, count in asked.items() if address in wanted and count >= LEAST), "")


def _next_hops(direction: Direction) -> set[str | None]:
    addresses: set[str | None] = {*direction.receiver.addresses}
    if not direction.is_bridged:
        addresses.update(subnet.gateway for subnet in direction.context.subnets if subnet.bridge == direction.sender.end["network"])
    return addresses


def _foreign_source(direction: Direction) -> str:
    """An address other than its own with which the sender sends to the receiver; else empty."""
    for packet in _own_packets(direction):
        is_for_receiver = packet.protocol != ARP and direction.means([packet.destination], direction.receiver)
        if is_for_receiver and not direction.means([packet.source], direction.sender):
            return packet.source
    return ""
