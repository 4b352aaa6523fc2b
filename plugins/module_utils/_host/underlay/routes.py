# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The main IPv4 routing table."""

from __future__ import annotations

import ipaddress
import re
from typing import NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section, placed, sections


class _NextHop(TypedDict):
    destination: Annotated[str, "default, or prefix/length; a single host has /32."]
    type: Annotated[str, "unicast, blackhole, unreachable, prohibit, throw, …"]
    gateway: Annotated[str | None, "The next hop's address; null for a directly connected network."]
    link: Annotated[str | None, "The outgoing interface."]
    source: Annotated[str | None, "The preferred source address; null if not set."]
    linkdown: Annotated[bool, "The kernel ignores it because the interface is down or has no carrier."]
    multipath: Annotated[bool, "One of several next hops that share the traffic of one route."]


class Route(_NextHop):
    metric: Annotated[int, "The route's priority: the smallest wins; 0 when none is set."]


class ListedRoute(_NextHop):
    """A route as a tool prints it; a route over several next hops is one entry for each of them."""

    metric: int | None  # None: none printed, which for IPv4 means 0
    table: str | None  # None: not printed, which is the table that was asked for
    dead: bool


_COMMAND = "underlay.ip_route"


_RULES_HEADER = re.compile(r"^### rules$", re.MULTILINE)
_NETSTAT_HEADING = re.compile(r"^(?:Kernel IP routing table|Destination +Gateway)", re.MULTILINE)


@subsystem("routes", [_COMMAND])
def build(evidence: Evidence) -> list[Route]:
    """One route per next hop, from either ip or netstat. An empty table is a valid result."""
    # Once the rules are requested, the exit code is theirs, and old kernels may not support rules.
    accept = None if _RULES_HEADER.search(evidence.stdout(_COMMAND)) else (0,)
    text = evidence.text(_COMMAND, accept=accept)
    table = next((section for section in sections(text) if not section.name), Section("", 1, ""))
    parse = parse_netstat_routes if _NETSTAT_HEADING.search(table.text[:2000]) else parse_ip_route
    routes = evidence.take(_COMMAND, placed(parse(table.text), table))
    return usable_routes([route for route in routes if route["table"] in (None, "main")])


def usable_routes(routes: list[ListedRoute]) -> list[Route]:
    """Drop dead next hops from routes that have alternatives."""
    alive = {(route["destination"], route["metric"]) for route in routes if not route["dead"]}

    def is_bypassed(route: ListedRoute) -> bool:
        return route["multipath"] and route["dead"] and (route["destination"], route["metric"]) in alive

    return [_route(route) for route in routes if not is_bypassed(route)]


def _route(route: ListedRoute) -> Route:
    return Route(
        destination=route["destination"],
        type=route["type"],
        gateway=route["gateway"],
        link=route["link"],
        source=route["source"],
        # iproute2 prints an IPv4 metric only when it is not zero.
        metric=route["metric"] or 0,
        # The kernel marks a next hop as "dead" when its interface is disabled.
        linkdown=route["linkdown"] or route["dead"],
        multipath=route["multipath"],
    )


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


def parse_ip_route(text: str) -> Parsed[list[ListedRoute]]:
    """`ip -4 route show`: routes, as iproute2 3.x to 6.x and busybox print them.

    default via 10.0.0.1 dev eth0 proto static metric 100
    10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.4 linkdown
    blackhole 10.9.0.0/16
    10.8.0.0/16 proto static
        nexthop via 10.0.0.2 dev eth0 weight 1
        nexthop via 10.0.0.3 dev eth1 weight 1 dead linkdown

    Returns the routes in the tool's order.
    """
    scan = Scan(text)
    table = _Table()
    for line, _stripped in scan.complete_lines():
        words = line.text.split()
        if line.text[0].isspace() and words[0] in _DETAILS:
            continue
        parsed = table.add(words)
        if parsed.route is None:
            scan.reject(line)
        elif parsed.unknown_word is not None:
            scan.reject(line, column=line.text.index(parsed.unknown_word) + 1)
    return scan.result(table.routes, understood=bool(table.routes))


class _ParsedRoute(NamedTuple):
    """The route on a line, or None if the line is invalid, and the first word that is not known."""

    route: ListedRoute | None
    unknown_word: str | None = None


class _Table:
    """Collects routes, and expands those whose next hops follow on lines of their own."""

    def __init__(self) -> None:
        self.routes: list[ListedRoute] = []
        self._parent: ListedRoute | None = None  # the route that "nexthop" lines belong to
        self._has_next_hops = False

    def add(self, words: list[str]) -> _ParsedRoute:
        """Add the route or next hop on one line."""
        if words[0] == "nexthop":
            return self._add_next_hop(words[1:])
        parsed = _read_route(words)
        self._parent = parsed.route
        self._has_next_hops = False
        if parsed.route is not None:
            self.routes.append(parsed.route)
        return parsed

    def _add_next_hop(self, words: list[str]) -> _ParsedRoute:
        if self._parent is None:
            return _ParsedRoute(None)
        parsed = _read_attributes({**self._parent, "multipath": True}, words)
        if parsed.route is not None:
            if not self._has_next_hops:
                # The route's own line has no gateway and no interface: its next hops stand for it.
                self.routes.pop()
            self.routes.append(parsed.route)
        self._has_next_hops = True
        return parsed


def _read_route(words: list[str]) -> _ParsedRoute:
    route_type = "unicast"
    if words[0] in _TYPES:
        route_type, *words = words
    destination = _destination(words[0]) if words else None
    if destination is None:
        return _ParsedRoute(None)
    return _read_attributes(_new_route(destination, route_type), words[1:])


def _new_route(destination: str, route_type: str) -> ListedRoute:
    return {**blank(ListedRoute), "destination": destination, "type": route_type, "linkdown": False, "dead": False, "multipath": False}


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


def _read_attributes(route: ListedRoute, words: list[str]) -> _ParsedRoute:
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
            return _ParsedRoute(None)
    route["gateway"] = values.get("via", route["gateway"])
    route["link"] = values.get("dev", route["link"])
    route["source"] = values.get("src", route["source"])
    route["table"] = values.get("table", route["table"])
    if "metric" in values:
        route["metric"] = maybe_integer(values["metric"])
    return _ParsedRoute(route, unknown_word)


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


# Column names are localised, but their positions are fixed.
_NETSTAT_TITLE = re.compile(r"(?=[^0-9]{0,80}\bIP(?:v[46])?\b)[^.:/]{5,80}")
_NETSTAT_FLAGS = re.compile(r"[A-Za-z!]{1,12}|-")
_IPV4 = ("Destination", "Gateway", "Genmask", "Flags")
_COLUMNS_4 = 8
_COLUMNS_6 = 7


def parse_netstat_routes(text: str) -> Parsed[list[ListedRoute]]:
    """`netstat -nr` and `route -n`: the kernel's routing table in the old tools' form, IPv4 and IPv6.

    Kernel IP routing table
    Destination     Gateway         Genmask         Flags   MSS Window  irtt Iface
    0.0.0.0         10.20.0.18      0.0.0.0         UG        0 0          0 eth1
    10.99.0.0       -               255.255.255.0   !     0      -        0 -

    Returns the routes in the tool's order.
    """
    scan = Scan(text)
    routes: list[ListedRoute] = []
    heading: list[str] = []
    for line, stripped in nonblank(text):
        if _NETSTAT_TITLE.fullmatch(stripped):
            continue
        words = stripped.split()
        if columns := _column_names(words):
            heading = columns
        elif line.terminated and (route := _read_netstat_row(words, heading)):
            routes.append(route)
        else:
            scan.reject(line)
    return scan.table_result(routes, has_heading=bool(heading))


def _column_names(words: list[str]) -> list[str] | None:
    """The English names of the columns if the line is a heading."""
    if words[0] == "Destination" and ("Iface" in words or words[-1] == "If"):
        return ["Iface" if word == "If" else word for word in words]
    if len(words) == _COLUMNS_4 and words[2] == "Genmask":
        fifth = "MSS" if "MSS" in words else "Metric"
        return [*_IPV4, fifth, *words[5:7], "Iface"]
    return None


def _read_netstat_row(words: list[str], heading: list[str]) -> ListedRoute | None:
    if not heading:
        return None
    return _ipv4_route(words, heading) if "Genmask" in heading else _ipv6_route(words)


def _ipv4_route(words: list[str], heading: list[str]) -> ListedRoute | None:
    if len(words) != len(heading) or len(words) < _COLUMNS_4:
        return None
    address, gateway, netmask, flags = words[:4]
    if not _NETSTAT_FLAGS.fullmatch(flags):
        return None
    # Without -n, networks are printed by name. Only "default" can be translated; other names are rejected below.
    if address == "default":
        address = "0.0.0.0"
    try:
        network = ipaddress.IPv4Network(f"{address}/{netmask}", strict=False)
    except ValueError:
        return None
    metric = maybe_integer(words[heading.index("Metric")]) if "Metric" in heading else None
    return _netstat_route(network, gateway, flags, metric, words[heading.index("Iface")])


def _ipv6_route(words: list[str]) -> ListedRoute | None:
    if len(words) != _COLUMNS_6:
        return None
    destination, gateway, flags, printed_metric, _references, _uses, link = words
    if not _NETSTAT_FLAGS.fullmatch(flags):
        return None
    try:
        network = ipaddress.IPv6Network(destination.replace("[::]/0", "::/0"), strict=False)
    except ValueError:
        return None
    metric = maybe_integer(printed_metric)
    if metric is not None and metric < 0:
        # A metric of -1 is that of the kernel's own "no route" at the end.
        metric = None
    return _netstat_route(network, gateway, flags, metric, link)


def _netstat_route(
    network: ipaddress.IPv4Network | ipaddress.IPv6Network, gateway: str, flags: str, metric: int | None, link: str
) -> ListedRoute:
    # These tools don't distinguish between blackhole, unreachable and prohibit routes.
    rejects = "!" in flags or link in ("*", "-")
    has_gateway = "G" in flags and gateway not in ("*", "-", "0.0.0.0", "::")
    route = _new_route("default" if network.prefixlen == 0 else str(network), "unreachable" if rejects else "unicast")
    route["gateway"] = gateway if has_gateway else None
    route["link"] = None if rejects else link
    route["metric"] = metric
    return route
