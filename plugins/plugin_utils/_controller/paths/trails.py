# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each captured packet was seen, and where it was missed. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple, cast

from ..texts import t
from .ends import TCP, UDP, Service, Site
from .packets import ARP, Capture, Packet, Sighting
from .walk import CAPTURE, Hop, Walk

# The points that a packet passes: the sender's tap, the tunnel interfaces of both hosts, and the receiver's tap.
SENT, LEFT, CAME, DELIVERED = range(4)
_SCAN = 3  # an unnamed outside address that sends no more packets than this is a passing scanner


class Trail(NamedTuple):
    """One packet on its way."""

    walk: Walk  # between the sites that it uses
    sightings: tuple[Sighting, ...]  # at each point

    @property
    def last(self) -> int:
        """The last point that saw it."""
        return max(point for point, one in enumerate(self.sightings) if one)

    @property
    def missed(self) -> int | None:
        """The next point that provably did not."""
        return next((point for point, one in enumerate(self.sightings) if point > self.last and one is False), None)

    def at(self, point: int) -> Packet:
        """The packet as a point saw it, which it must have."""
        return cast("Packet", self.sightings[point])


def capture_at(walk: Walk, site: Site, tunnel: bool = False) -> Capture | None:
    """The capture on a site's tap or uplink, or on the tunnel interface of its host."""
    captures = walk.tools[site.host].captures if site.host in walk.tools else {}
    for point, capture in captures.items():
        kind, _colon, link = point.partition(":")
        if kind == "tunnel" if tunnel else (kind != "bgp" and link == site.end["interface"]):
            return capture if site.window else None
    return None


def is_between(walk: Walk, packet: Packet) -> bool:
    """Whether a packet is of the traced service, and goes from the walk's sender to its receiver."""
    if packet.protocol == ARP or packet.is_error or walk.service.port not in (None, service_of(packet, walk).port):
        return False
    return walk.is_of([packet.source], walk.a.end) and walk.is_of([packet.destination], walk.b.end)


def sent_on(walk: Walk, wanted: Callable[[Walk, Packet], bool]) -> list[Packet]:
    """The wanted packets on the sender's tap or uplink."""
    sent = (capture_at(walk, walk.a) or Capture()).select(partial(wanted, walk))
    if walk.way == "back" or not walk.a.end["outside"] or walk.a.end["addresses"]:
        return sent
    sources = Counter(one.source for one in sent)
    return [one for one in sent if sources[one.source] > _SCAN]


def trails_of(walks: Sequence[Walk], wanted: Callable[[Walk, Packet], bool]) -> list[Trail]:
    """The wanted packets of each sending site that got furthest or were provably lost, each towards the site that it got closest to."""
    trails = []
    for site in dict.fromkeys(walk.a for walk in walks):
        options = [walk for walk in walks if walk.a is site]
        sent = sent_on(options[0], wanted)
        by_goal = sorted((_towards(walk, sent) for walk in options), key=lambda some: -sum(one.last for one in some))
        trails += [max(choices, key=lambda one: (one.last, one.missed is None)) for choices in zip(*by_goal, strict=True)]
    furthest = max([LEFT, *(one.last for one in trails)])
    return [one for one in trails if one.last == furthest or one.missed]


def _towards(walk: Walk, sent: Sequence[Packet]) -> list[Trail]:
    """The trails of packets towards one site. Each capture also holds the other direction, whose packets may look alike."""
    a, b = walk.a, walk.b
    goals = {one.destination for one in sent} | {*b.end["addresses"], *b.end["floating"]}
    tunnels = (None if a.host == b.host else capture_at(walk, site, tunnel=True) for site in (a, b))
    captures = [one and one.only(lambda packet: packet.tunnel_to in b.tunnel_addresses) for one in tunnels]
    port = capture_at(walk, b)
    captures.append(port and port.only(lambda packet: packet.destination in goals))
    points = (one.copies(sent, a.window) if one and sent else [None] * len(sent) for one in captures)
    return [Trail(walk, sightings) for sightings in zip(sent, *points, strict=True)]


def service_of(packet: Packet, walk: Walk) -> Service:
    """The protocol, and the port at the trace's receiver."""
    port = packet.ports[walk.way == "there"] if packet.protocol in (TCP, UDP) else None
    return Service(packet.protocol, port or None)


def main_service(packets: Sequence[Packet], walk: Walk) -> Service:
    return Counter(service_of(one, walk) for one in packets).most_common(1)[0][0]


def walk_of(trails: Sequence[Trail], last: int = DELIVERED, missed: int | None = None) -> Walk:
    """The walk that most of these packets take, with its hops up to the point that missed some of them."""
    usual = Counter(one.walk for one in trails).most_common(1)[0][0]
    trails = [one for one in trails if one.walk is usual]
    walk = usual.afresh(entered=True)
    a, b = walk.a, walk.b
    places = [t("hop.datapath_for", vm=b.name), t("hop.tunnel_in", host=b.where), t("hop.wire", host=a.where), t("hop.to", vm=b.name)]
    for point in (SENT, DELIVERED) if a.host == b.host else range(4):
        site, count = a if point < CAME else b, sum(one.last >= point for one in trails)
        if point in (SENT, DELIVERED):
            # The state of a tap does not matter once packets have passed it.
            walk.hops += [hop for hop in _state_of(walk, site) if hop["seen"]]
        if last < point != missed:
            walk.hop(site, places[point], None, CAPTURE, why=t("unseen.capture", host=site.where))
        elif walk.hop(site, places[point], point != missed, CAPTURE, count):
            break
    return walk


def _state_of(walk: Walk, site: Site) -> list[Hop]:
    looked = walk.afresh()
    looked.tap(site)
    return looked.hops
