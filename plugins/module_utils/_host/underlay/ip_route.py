# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip -4 route show`: routes, as iproute2 3.x to 6.x and busybox print them.

default via 10.0.0.1 dev eth0 proto static metric 100
10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.4 linkdown
blackhole 10.9.0.0/16
10.8.0.0/16 proto static
    nexthop via 10.0.0.2 dev eth0 weight 1
    nexthop via 10.0.0.3 dev eth1 weight 1 dead linkdown
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank


class Route(TypedDict):
    """One route; a route over several next hops is one entry for each of them."""

    destination: str  # "default" or prefix/length, with the length also for a single host
    type: str  # unicast, blackhole, unreachable, prohibit, throw, local, broadcast, …
    gateway: str | None
    link: str | None
    source: str | None
    metric: int | None  # None: none printed, which for IPv4 means 0
    table: str | None  # None: not printed, which is the table that was asked for
    linkdown: bool
    dead: bool
    multipath: bool  # one of the next hops of a route


_TYPES = frozenset("unicast local broadcast multicast throw unreachable prohibit blackhole nat anycast".split())
_PREFIX = re.compile(r"(?:[0-9]{1,3}(?:\.[0-9]{1,3}){0,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{0,41})(?:/([0-9]{1,3}))?")
# Flags. All other keywords take a value.
_FLAGS = frozenset("onlink linkdown dead pervasive offload rt_offload rt_offload_failed trap rt_trap unresolved notify cache".split())
_KEYWORDS = frozenset(
    "via dev proto scope src metric table tos dsfield mtu advmss hoplimit initcwnd initrwnd weight nhid pref realm"
    " realms error window rtt rttvar rto_min ssthresh cwnd reordering expires age users used congctl quickack iif uid"
    " fastopen_no_cookie features from preference".split()
)
# Nexthop objects (-d) and cached routes (-s).
_DETAILS = ("nh_info", "cache")


def parse(text: str) -> Parsed[list[Route]]:
    """The routes in the tool's order."""
    scan = Scan(text)
    table = _Table()
    for line, _stripped in scan.complete_lines():
        words = line.text.split()
        if line.text[0].isspace() and words[0] in _DETAILS:
            continue
        reading = table.add(words)
        if reading.route is None:
            scan.reject(line)
        elif reading.unknown_word is not None:
            scan.reject(line, column=line.text.index(reading.unknown_word) + 1)
    return scan.result(table.routes, understood=bool(table.routes))


class _Reading(NamedTuple):
    """The route on a line, or None if the line is invalid, and the first word that is not known."""

    route: Route | None
    unknown_word: str | None = None


class _Table:
    """Collects routes, and expands those whose next hops follow on lines of their own."""

    def __init__(self) -> None:
        self.routes: list[Route] = []
        self._parent: Route | None = None  # the route that "nexthop" lines belong to
        self._has_next_hops = False

    def add(self, words: list[str]) -> _Reading:
        """Add the route or next hop on one line."""
        if words[0] == "nexthop":
            return self._add_next_hop(words[1:])
        reading = _read_route(words)
        self._parent = reading.route
        self._has_next_hops = False
        if reading.route is not None:
            self.routes.append(reading.route)
        return reading

    def _add_next_hop(self, words: list[str]) -> _Reading:
        if self._parent is None:
            return _Reading(None)
        reading = _read_attributes({**self._parent, "multipath": True}, words)
        if reading.route is not None:
            if not self._has_next_hops:
                # The route's own line has no gateway and no interface: its next hops stand for it.
                self.routes.pop()
            self.routes.append(reading.route)
        self._has_next_hops = True
        return reading


def _read_route(words: list[str]) -> _Reading:
    route_type = "unicast"
    if words[0] in _TYPES:
        route_type, *words = words
    destination = _destination(words[0]) if words else None
    if destination is None:
        return _Reading(None)
    return _read_attributes(_new_route(destination, route_type), words[1:])


def _new_route(destination: str, route_type: str) -> Route:
    return {**blank(Route), "destination": destination, "type": route_type, "linkdown": False, "dead": False, "multipath": False}


def _destination(word: str) -> str | None:
    """default, or prefix/length: a bare address is a single host."""
    if word in ("default", "all", "0.0.0.0/0", "::/0"):
        return "default"
    match = _PREFIX.fullmatch(word)
    if match is None:
        return None
    if match.group(1) is not None:
        return word
    host_length = 128 if ":" in word else 32
    return f"{word}/{host_length}"


def _read_attributes(route: Route, words: list[str]) -> _Reading:
    """Fill in a route from words like "via 10.0.0.1 dev eth0 metric 100"."""
    values: dict[str, str] = {}
    unknown_word: str | None = None
    index = 0
    while index < len(words):
        word = words[index]
        index += 1
        if word == "encap":
            index = _skip_encapsulation(words, index)
        elif word in ("linkdown", "dead"):
            route[word] = True  # type: ignore[literal-required]
        elif word in _FLAGS:
            continue
        elif word in _KEYWORDS and index < len(words):
            index = _skip_qualifier(word, words, index)
            values[word] = words[index]
            index += 1
        elif values or route["linkdown"] or route["dead"]:
            unknown_word = unknown_word or word
        else:
            return _Reading(None)
    route["gateway"] = values.get("via", route["gateway"])
    route["link"] = values.get("dev", route["link"])
    route["source"] = values.get("src", route["source"])
    route["table"] = values.get("table", route["table"])
    if "metric" in values:
        route["metric"] = maybe_integer(values["metric"])
    return _Reading(route, unknown_word)


def _skip_encapsulation(words: list[str], index: int) -> int:
    """The index of the next word that describes the route again. The encapsulation has its own source and destination."""
    while index < len(words) and words[index] not in ("via", "dev", "nhid"):
        index += 1
    return index


def _skip_qualifier(keyword: str, words: list[str], index: int) -> int:
    """The index of a keyword's value.

    A gateway of the other family reads "via inet6 fe80::1", and a metric that the kernel may not change "mtu lock 1300".
    """
    qualifiers = ("inet", "inet6") if keyword == "via" else ("lock",)
    is_qualified = words[index] in qualifiers and index + 1 < len(words)
    return index + 1 if is_qualified else index
