"""A drawn change, and the seeded generator that the families draw with."""

from __future__ import annotations

import ipaddress
import math
import random
import re
from collections.abc import Mapping, Sequence

import msgspec

from random_faults.space import Header, Link, Space

BUSY_LINK_SHARE = 0.92


class Change(msgspec.Struct, frozen=True):
    # Two harmful changes of one family and kind are alike.
    kind: str
    # Two changes of one place on a host cannot be applied together.
    place: str
    # The undo must work as soon as the first command has succeeded.
    commands: tuple[str, ...]
    undo: str
    # A cause names this change if its text has all of these words.
    keywords: tuple[str, ...]
    # Runs once after a batch of changes, and again after their undo.
    activate: str = ""


class Draw(msgspec.Struct, frozen=True):
    family: str
    number: int
    host: str
    change: Change

    @property
    def name(self) -> str:
        return f"{self.family}-{self.number}"

    @property
    def kind(self) -> tuple[str, str]:
        return self.family, self.change.kind

    @property
    def place(self) -> tuple[str, str]:
        return self.host, self.change.place


class Dice(random.Random):
    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def entry[T](self, table: Mapping[str, T]) -> tuple[str, T]:
        return self.choice(sorted(table.items()))

    def some[T](self, options: Sequence[T]) -> list[T]:
        """Keep each option with a chance of one half."""
        return [option for option in options if self.chance(0.5)]

    def magnitude(self, low: int, high: int) -> int:
        """Draw an integer so that each order of magnitude is equally likely."""
        return round(math.expm1(self.uniform(math.log1p(low), math.log1p(high))))

    def fill(self, template: str, values: Mapping[str, object]) -> str:
        """Fill in a template: {name} from the values, <1..9> by magnitude, <1~9> uniformly, and <a|b> with one alternative."""
        text = template.format_map(values)
        text = re.sub(r"<(\d+)\.\.(\d+)>", lambda bounds: str(self.magnitude(int(bounds[1]), int(bounds[2]))), text)
        text = re.sub(r"<(\d+)~(\d+)>", lambda bounds: str(self.randint(int(bounds[1]), int(bounds[2]))), text)
        text = re.sub(r"<([^<>]*\|[^<>]*)>", lambda options: self.choice(options[1].split("|")), text)
        return " ".join(text.split())

    def mac(self) -> str:
        return "02:" + self.randbytes(5).hex(":")

    def network_around(self, address: str) -> str:
        length = self.choice([32, self.randint(24, 32), self.randint(8, 32)])
        return str(ipaddress.ip_network((address, length), strict=False))

    def address_near(self, address: str) -> str:
        return f"{address.rpartition('.')[0]}.{self.randint(1, 254)}"

    def link(self, links: Sequence[Link]) -> Link:
        """Draw a link, usually one that has carried traffic."""
        busy = [link for link in links if link.headers]
        return self.choice(busy if busy and self.chance(BUSY_LINK_SHARE) else links)

    def packet(self, links: Sequence[Link]) -> tuple[Link, Header]:
        """Draw a link and an IP packet that it has carried. Raises IndexError if there is none."""
        link = self.choice([link for link in links if _ip_headers(link)])
        return link, self.choice(_ip_headers(link))

    def host_packet(self, space: Space) -> tuple[Link, Header]:
        """Draw a packet, usually one of the host's own IP stack, which the packets of VMs never reach."""
        if self.chance(BUSY_LINK_SHARE):
            return self.packet([link for link in space.links if link.reaches_ip_stack])
        return self.packet(space.links)

    def values(self, space: Space, link: Link, header: Header) -> dict[str, object]:
        """Return the values for templates about a packet."""
        own, peer = (header.source, header.destination) if header.outgoing else (header.destination, header.source)
        return {
            **msgspec.structs.asdict(header),
            "link": link.name,
            "other_link": self.choice(_loop_free_targets(space, link)),
            "own": own,
            "peer": peer,
            "stray": self.address_near(peer),
            "mac": self.mac(),
            "own_network": self.network_around(own),
            "peer_network": self.network_around(peer),
            "source_network": self.network_around(header.source),
            "destination_network": self.network_around(header.destination),
        }


def _ip_headers(link: Link) -> list[Header]:
    return [header for header in link.headers if header.protocol != "arp"]


def _loop_free_targets(space: Space, link: Link) -> list[str]:
    """Return the other links that lead off the host. A packet sent to any other could come back and circle for ever."""
    loops_back = {"loopback", "tunnel"}
    return [
        other.name
        for other in space.links
        if other is not link and other.headers and other.role not in loops_back and "link" not in other.attributes
    ]
