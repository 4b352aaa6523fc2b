# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each captured packet was seen, and where it was missed. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import NamedTuple, cast

from ...network.packet import TCP, UDP
from ...network.service import Service
from ..endpoints.attachment import Site
from ..localize import taps
from ..localize.trace import CAPTURE, Hop, Walk
from ..phrases import Text, phrase
from .capture import ARP, Capture, Packet, Sighting
from .measurements import Direction

# The points that a packet passes: the sender's tap, the tunnel interfaces of both hosts, and the receiver's tap.
SENT, LEFT, CAME, DELIVERED = range(4)
_SCAN = 3  # an unnamed outside address that sends no more packets than this is a passing scanner

Wanted = Callable[[Direction, Packet], bool]


class Trail(NamedTuple):
    """One packet on its way."""

    direction: Direction  # between the sites that it uses
    sightings: tuple[Sighting, ...]  # at each point

    @property
    def last(self) -> int:
        """The last point that saw it."""
        return max(point for point, sighting in enumerate(self.sightings) if sighting)

    @property
    def missed(self) -> int | None:
        """The next point that provably did not."""
        return next((point for point in range(self.last, DELIVERED + 1) if self.sightings[point] is False), None)

    @property
    def packet(self) -> Packet:
        """The packet as it was sent."""
        return self.at(SENT)

    @property
    def service(self) -> Service:
        return service_of(self.packet, self.direction)

    def at(self, point: int) -> Packet:
        """The packet as a point saw it, which it must have."""
        return cast("Packet", self.sightings[point])


def delivered(trails: Iterable[Trail]) -> list[Trail]:
    return [trail for trail in trails if trail.last == DELIVERED]


def packets_of(trails: Iterable[Trail], point: int = SENT) -> list[Packet]:
    return [trail.at(point) for trail in trails]


def along(trails: Iterable[Trail], direction: Direction) -> list[Trail]:
    return [trail for trail in trails if trail.direction is direction]


def tap_capture(direction: Direction, site: Site) -> Capture | None:
    """The capture on a site's tap or uplink."""
    return _capture(direction, site, lambda kind, link: kind != "bgp" and link == site.interface)


def tunnel_capture(direction: Direction, site: Site) -> Capture | None:
    """The capture on the tunnel interface of its host."""
    return _capture(direction, site, lambda kind, _peer: kind == "tunnel")


def _capture(direction: Direction, site: Site, is_wanted: Callable[[str, str], bool]) -> Capture | None:
    # Without the window, a capture proves no loss.
    if not site.window:
        return None
    for point, capture in direction.context.tools_at(site).captures.items():
        kind, _colon, name = point.partition(":")
        if is_wanted(kind, name):
            return capture
    return None


def on_tap(direction: Direction, site: Site) -> Capture:
    """The capture on a site's tap or uplink; an empty one if there is none."""
    return tap_capture(direction, site) or Capture()


def is_between(direction: Direction, packet: Packet) -> bool:
    """Whether a packet is of the traced service, and goes from the sender to the receiver."""
    if packet.protocol == ARP or packet.is_error:
        return False
    if direction.service.port not in (None, service_of(packet, direction).port):
        return False
    return direction.means([packet.source], direction.sender) and direction.means([packet.destination], direction.receiver)


def sent_on(direction: Direction, wanted: Wanted) -> list[Packet]:
    """The wanted packets on the sender's tap or uplink."""
    sender = direction.sender
    sent = on_tap(direction, sender).select(partial(wanted, direction))
    from_anywhere = direction.way == "there" and sender.outside and not sender.addresses
    if not from_anywhere:
        return sent
    sources = Counter(packet.source for packet in sent)
    return [packet for packet in sent if sources[packet.source] > _SCAN]


def trails_of(directions: Sequence[Direction], wanted: Wanted) -> list[Trail]:
    """The wanted packets of each sending site that got furthest or were provably lost."""
    by_sender: dict[Site, list[Direction]] = {}
    for direction in directions:
        by_sender.setdefault(direction.sender, []).append(direction)
    trails = []
    for options in by_sender.values():
        trails += _closest(options, sent_on(options[0], wanted))
    furthest = max([LEFT, *(trail.last for trail in trails)])
    return [trail for trail in trails if trail.last == furthest or trail.missed]


def _closest(options: Sequence[Direction], sent: Sequence[Packet]) -> list[Trail]:
    """The trail of each packet towards the site that it got closest to; in doubt, the one that most packets got close to."""
    by_receiver = [_towards(direction, sent) for direction in options]
    by_receiver.sort(key=lambda trails: -sum(trail.last for trail in trails))
    return [max(choices, key=lambda trail: (trail.last, trail.missed is None)) for choices in zip(*by_receiver, strict=True)]


def _towards(direction: Direction, sent: Sequence[Packet]) -> list[Trail]:
    """The trails of packets towards one site. Each capture also holds the other direction, whose packets may look alike."""
    sender, receiver = direction.sender, direction.receiver
    goals = receiver.addresses.union(packet.destination for packet in sent)

    def sightings(capture: Capture | None, is_ours: Callable[[Packet], bool]) -> Sequence[Sighting]:
        return capture.only(is_ours).copies(sent, sender.window) if capture and sent else [None] * len(sent)

    def in_tunnel(site: Site) -> Sequence[Sighting]:
        capture = None if direction.is_local else tunnel_capture(direction, site)
        return sightings(capture, lambda packet: packet.tunnel_to in receiver.tunnel_addresses)

    at_tap = sightings(tap_capture(direction, receiver), lambda packet: packet.destination in goals)
    return [Trail(direction, points) for points in zip(sent, in_tunnel(sender), in_tunnel(receiver), at_tap, strict=True)]


def service_of(packet: Packet, direction: Direction) -> Service:
    """The protocol, and the port at the trace's receiver."""
    if packet.protocol not in (TCP, UDP):
        return Service(packet.protocol)
    source_port, destination_port = packet.ports
    port = destination_port if direction.way == "there" else source_port
    return Service(packet.protocol, port or None)


def main_service(packets: Sequence[Packet], direction: Direction) -> Service:
    return Counter(service_of(packet, direction) for packet in packets).most_common(1)[0][0]


def walk_of(trails: Sequence[Trail], last: int = DELIVERED, missed: int | None = None) -> Walk:
    """The walk that most of these packets take, with its hops up to the point that missed some of them."""
    direction = Counter(trail.direction for trail in trails).most_common(1)[0][0]
    reach = [trail.last for trail in along(trails, direction)]
    hops: list[Hop] = []
    for point in (SENT, DELIVERED) if direction.is_local else (SENT, LEFT, CAME, DELIVERED):
        site = direction.sender if point < CAME else direction.receiver
        if point in (SENT, DELIVERED):
            # The state of a tap does not matter once packets have passed it.
            hops += [hop for hop in taps.state_of(direction, site).hops if hop.seen]
        hop = Hop(direction.way, site.where, _name_of(point, direction), point != missed, CAPTURE, sum(got >= point for got in reach))
        if last < point != missed:
            hop = hop._replace(seen=None, packets=None, why=phrase("unseen.capture", host=site.where))
        hops.append(hop)
        if point == missed:
            break
    return Walk(direction, tuple(hops))


def _name_of(point: int, direction: Direction) -> Text:
    names = {
        SENT: phrase("hop.datapath_for", vm=direction.receiver.name),
        LEFT: phrase("hop.tunnel_in", host=direction.receiver.where),
        CAME: phrase("hop.wire", host=direction.sender.where),
        DELIVERED: phrase("hop.to", vm=direction.receiver.name),
    }
    return names[point]
