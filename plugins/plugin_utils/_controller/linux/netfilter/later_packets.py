# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the packets that follow a connection's first one, with the state, mark and NAT that connection tracking gives them."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from msgspec.structs import replace

from .matches import FirstPacket

SYN_LENGTH = 60
_ACK = frozenset({"ack"})

type _NextPacket = Callable[[FirstPacket, FirstPacket], FirstPacket | None]


def later_packets(first: FirstPacket) -> list[_NextPacket]:
    """Return functions that each make a further packet, from the first one and the last one as they came through."""
    if first.protocol == "tcp":
        return [partial(_answer, first, is_data=False), partial(_request, first), partial(_answer, first, is_data=True)]
    return [partial(_answer, first, is_data=False) if first.protocol == "icmp" else partial(_repetition, first)]


def _of_connection(packet: FirstPacket, opened: FirstPacket, last: FirstPacket, state: str) -> FirstPacket:
    """Give a packet what connection tracking knows from the earlier ones."""
    stored = last if last.has_connection else opened
    return replace(packet, state=state, connection_mark=stored.connection_mark, translations=opened.translations)


def _answer(first: FirstPacket, opened: FirstPacket, last: FirstPacket, is_data: bool) -> FirstPacket:
    answer = replace(first, destination=opened.destination, port=opened.port).reply()
    if opened.forward_link is not None:
        answer = replace(answer, outgoing=False, link=opened.forward_link, forward_link=first.link)
    elif first.source == first.destination and first.link == "lo":
        answer = replace(answer, outgoing=True)
    if is_data:
        return _of_connection(replace(answer, flags=_ACK), opened, last, "ESTABLISHED" if last.state == "ESTABLISHED" else "")
    length = SYN_LENGTH if first.protocol == "tcp" else first.length
    return _of_connection(replace(answer, length=length), opened, last, "ESTABLISHED" if opened.has_connection else "INVALID")


def _request(first: FirstPacket, opened: FirstPacket, last: FirstPacket) -> FirstPacket:
    """Return a TCP packet with data. Its state is unknown if connection tracking has missed a part of the handshake."""
    return _of_connection(replace(first, flags=_ACK), opened, last, "ESTABLISHED" if last.state == "ESTABLISHED" else "")


def _repetition(first: FirstPacket, opened: FirstPacket, last: FirstPacket) -> FirstPacket | None:
    """Return a second datagram, or None if rules could not tell it from the first."""
    return _of_connection(first, opened, last, first.state) if opened.connection_mark != 0 or opened.translations else None


def translated(first: FirstPacket, opened: FirstPacket, packet: FirstPacket) -> FirstPacket:
    """Apply the DNAT of a connection's first packet to a later one, or undo it in an answer, if this hook is the place for that."""
    is_before_routing = packet.hook in ("prerouting", "output")
    if packet.is_reply:
        return packet if is_before_routing else replace(packet, source=first.destination, port=first.port)
    return (
        replace(packet, destination=opened.destination, port=opened.port, forward_link=opened.forward_link) if is_before_routing else packet
    )
