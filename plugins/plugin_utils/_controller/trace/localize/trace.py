# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hops of one direction, up to the place where packets end. PRIVATE to the collection: may change without notice.

Each hop is seen, not seen, or could not be checked. Packets end before the first hop that did not see them; a hop that could not be
checked makes the answer wider and never names a place.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import NamedTuple

from ..direction import Way
from ..endpoints.attachment import Site
from ..observe.measurements import Direction
from ..phrases import Text
from .drop_reason import Loss, Place

# The commands whose output shows a hop.
DATAPATH, FLOWS, LINKS = "overlay.datapath", "overlay.path", "underlay.ip_link"
CAPTURE, API, BGP = "vm.undo", "topology.rest", "bgp.routes"


class Hop(NamedTuple):
    way: Way
    host: str
    place: Text
    seen: bool | None  # None: it could not be checked
    evidence: str  # ID of the command
    packets: int | None = None  # between the two samples, at least
    why: Text = ""  # why it could not be checked


Hops = tuple[Hop, ...]


class Step(NamedTuple):
    """What one look at a direction shows."""

    hops: Hops = ()
    loss: Loss | None = None
    doubts: tuple[Text, ...] = ()  # sentences about losses that are possible, but not proven


NOTHING = Step()


def passed(direction: Direction, site: Site, place: Text, evidence: str, packets: int | None = None) -> Step:
    """A hop that saw the packets."""
    return Step((Hop(direction.way, site.where, place, True, evidence, packets),))


def missed(direction: Direction, site: Site, place: Text, evidence: str, loss: Loss, packets: int | None = None) -> Step:
    """A hop that provably did not."""
    return Step((Hop(direction.way, site.where, place, False, evidence, packets),), loss)


def unchecked(direction: Direction, site: Site, place: Text, evidence: str, why: Text) -> Step:
    return Step((Hop(direction.way, site.where, place, None, evidence, why=why),))


def doubt(text: Text) -> Step:
    return Step(doubts=(text,))


def all_seen(hops: Iterable[Hop]) -> bool:
    return all(hop.seen for hop in hops)


def unchecked_among(hops: Iterable[Hop]) -> list[Hop]:
    return [hop for hop in hops if hop.seen is None]


@dataclass(frozen=True)
class Walk:
    """The steps along one direction so far."""

    direction: Direction
    hops: Hops = ()
    loss: Loss | None = None
    doubts: tuple[Text, ...] = ()

    @property
    def place(self) -> Place | None:
        """Where packets end; None if they get through."""
        return self.loss.place if self.loss else None

    def then(self, step: Step) -> Walk:
        return Walk(self.direction, self.hops + step.hops, step.loss or self.loss, self.doubts + step.doubts)

    def ending(self, loss: Loss) -> Walk:
        return replace(self, loss=loss)

    def doubting(self, *doubts: Text) -> Walk:
        return replace(self, doubts=self.doubts + doubts)

    def back_to(self, hops: int) -> Walk:
        """The walk with only its first hops; a negative number counts from the end."""
        return replace(self, hops=self.hops[:hops], loss=None)

    def was_seen(self, site: Site, *evidence: str) -> bool:
        """Whether one of these commands saw the packets on a site's host."""
        return any(hop.seen and hop.evidence in evidence and hop.host == site.where for hop in self.hops)
