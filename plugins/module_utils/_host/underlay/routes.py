# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse routing tables from ip or netstat, and build the facts about the main IPv4 table."""

from __future__ import annotations

import ipaddress
import re
from functools import partial
from typing import Dict, List, NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Parser, subsystem
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section, sections, with_absolute_lines


class _NextHop(TypedDict):
    destination: Annotated[str, "default, or prefix/length; a single host has /32."]
    type: Annotated[str, "unicast, blackhole, unreachable, prohibit, throw, …"]
    gateway: Annotated[str | None, "The next hop's address; null for a directly connected network."]
    link: Annotated[str | None, "The outgoing interface."]
    source: Annotated[str | None, "The preferred source address; null if not set."]
    mtu: Annotated[int | None, "Its own MTU, locked or not, in bytes; null if it has that of its interface."]
    linkdown: Annotated[bool, "Its interface is down or has no carrier."]
    dead: Annotated[bool, "The kernel therefore ignores it, and looks for another route."]
    multipath: Annotated[bool, "One of several next hops that share the traffic of one route."]


class Route(_NextHop):
    """One next hop of a route."""

    metric: Annotated[int, "The route's priority: the smallest wins; 0 when none is set."]


class ListedRoute(_NextHop):
    """A route as ip or netstat prints it. A multipath route has one entry per next hop."""

    metric: int | None  # None if not printed, which for IPv4 means 0
    table: str | None  # None if not printed: the route is then in the table that was listed
    tos: str | None  # the only type of service that it applies to


_COMMAND = "underlay.ip_route"

# The words that follow "id N" in the output of `ip nexthop`, by N.
_NexthopObjects = Dict[str, List[str]]

_RULES_HEADER = re.compile(r"^### rules$", re.MULTILINE)
_NETSTAT_HEADING = re.compile(r"^(?:Kernel IP routing table|Destination +Gateway)", re.MULTILINE)


@subsystem("routes", [_COMMAND])
def build(evidence: Evidence) -> list[Route]:
    """List the main routing table, which may be empty, with one entry per next hop.

    Raises:
        Missing: Neither ip nor netstat gave usable output.
    """
    # If the script went on to `ip rule`, the exit code is unrelated to the main table: old kernels may not support rules.
    accepted_exit_codes = None if _RULES_HEADER.search(evidence.stdout(_COMMAND)) else (0,)
    text = evidence.text(_COMMAND, accept=accepted_exit_codes)
    # The main table comes first, in the unnamed section.
    table = next((section for section in sections(text) if not section.name), Section(name="", first_line=1, text=""))
    parse = parse_netstat_routes if _NETSTAT_HEADING.search(table.text[:2000]) else route_parser(evidence)
    routes = evidence.unwrap(_COMMAND, with_absolute_lines(parse(table.text), table))
    return usable_routes([route for route in routes if route["table"] in (None, "main")])


def route_parser(evidence: Evidence) -> Parser[list[ListedRoute]]:
    """Return a parser for `ip route` that looks up the host's nexthop objects, for routes that name nothing but one of them.

    The kernel prints routes in that way if net.ipv4.nexthop_compat_mode is 0, and only then are the objects collected.
    """
    listings = (section for section in sections(evidence.stdout(_COMMAND)) if section.name == "nexthops")
    lines = (line.split() for listing in listings for line in listing.text.splitlines())
    objects = {words[1]: words[2:] for words in lines if len(words) > 2 and words[0] == "id"}
    return partial(parse_ip_route, objects=objects)


def usable_routes(routes: list[ListedRoute]) -> list[Route]:
    """Convert parsed routes to facts, leaving out the dead next hops of multipath routes that still have a live one.

    Routes for one type of service are left out too, because the cloud's packets ask for none.
    """
    live_routes = {(route["destination"], route["metric"]) for route in routes if not route["dead"]}

    def is_bypassed(route: ListedRoute) -> bool:
        """Return whether this is a dead next hop of a multipath route that still has a live one."""
        return route["multipath"] and route["dead"] and (route["destination"], route["metric"]) in live_routes

    return [_to_route_fact(route) for route in routes if not is_bypassed(route) and not route["tos"]]


def _to_route_fact(route: ListedRoute) -> Route:
    return Route(
        destination=route["destination"],
        type=route["type"],
        gateway=route["gateway"],
        link=route["link"],
        source=route["source"],
        mtu=route["mtu"],
        # iproute2 prints an IPv4 metric only when it is not zero.
        metric=route["metric"] or 0,
        # The kernel marks a next hop as "dead" when its interface is disabled.
        linkdown=route["linkdown"] or route["dead"],
        dead=route["dead"],
        multipath=route["multipath"],
    )


_TYPES = frozenset("unicast local broadcast multicast throw unreachable prohibit blackhole nat anycast".split())
_PREFIX = re.compile(r"(?:[0-9]{1,3}(?:\.[0-9]{1,3}){0,3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{0,41})(?:/([0-9]{1,3}))?")
# Flags. All other keywords take a value.
_VALUELESS_FLAGS = frozenset(
    "onlink linkdown dead pervasive offload rt_offload rt_offload_failed trap rt_trap unresolved notify cache".split()
)
_KEYWORDS_WITH_VALUE = frozenset(
    "via dev proto scope src metric table tos dsfield mtu advmss hoplimit initcwnd initrwnd weight nhid pref realm"
    " realms error window rtt rttvar rto_min ssthresh cwnd reordering expires age users used congctl quickack iif uid"
    " fastopen_no_cookie features from preference".split()
)
# Nexthop objects (-d) and cached routes (-s).
_DETAIL_LINE_KEYWORDS = ("nh_info", "cache")


def parse_ip_route(text: str, objects: _NexthopObjects | None = None) -> Parsed[list[ListedRoute]]:
    """Parse `ip -4 route show` (iproute2 3.x to 6.x, and busybox).

    Example input:
        default via 10.0.0.1 dev eth0 proto static metric 100
        10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.4 linkdown
        blackhole 10.9.0.0/16
        10.8.0.0/16 proto static
            nexthop via 10.0.0.2 dev eth0 weight 1
            nexthop via 10.0.0.3 dev eth1 weight 1 dead linkdown

    Args:
        objects: The host's nexthop objects, if its routes name only these.

    Returns:
        One route per next hop, in the order printed. A route with an unknown word is kept, but its line is reported as unparsed.
    """
    scan = Scan(text)
    table = _Table(objects or {})
    for line, _stripped in scan.complete_lines():
        words = line.text.split()
        if line.text[0].isspace() and words[0] in _DETAIL_LINE_KEYWORDS:
            continue
        parsed = table.add(words)
        if parsed.route is None:
            scan.reject(line)
        elif parsed.unknown_word is not None:
            scan.reject(line, column=line.text.index(parsed.unknown_word) + 1)
    return scan.result(table.routes, understood=bool(table.routes))


class _ParsedRoute(NamedTuple):
    """The result of parsing one line: its route (None if the line is invalid) and the first unknown word, if any."""

    route: ListedRoute | None
    unknown_word: str | None = None


class _Table:
    """The routes parsed so far, with each multipath route expanded to one entry per "nexthop" line."""

    def __init__(self, objects: _NexthopObjects) -> None:
        self._objects = objects
        self.routes: list[ListedRoute] = []
        self._preceding_route: ListedRoute | None = None  # the route that "nexthop" lines belong to
        self._has_seen_nexthop_line = False

    def add(self, words: list[str]) -> _ParsedRoute:
        """Parse the words of a route or "nexthop" line, add the route to the table if it is valid, and return the parse result."""
        if words[0] == "nexthop":
            return self._add_next_hop(words[1:])
        parsed = _read_route(words)
        self._preceding_route = parsed.route
        self._has_seen_nexthop_line = False
        if parsed.route is not None:
            self.routes += self._with_nexthop_object(parsed.route, words) or [parsed.route]
        return parsed

    def _with_nexthop_object(self, route: ListedRoute, words: list[str]) -> list[ListedRoute]:
        """Return a copy of the route for each next hop of the object that its words name; empty unless that object is known."""
        if "nhid" not in words[:-1]:
            return []
        described = self._objects.get(words[words.index("nhid") + 1], [])
        members = [described]
        if described[:1] == ["group"]:  # such as "group 1/2,5", where 5 is a weight
            members = [self._objects.get(member.partition(",")[0], []) for group in described[1:2] for member in group.split("/")]
        hops = (_read_attributes({**route, "multipath": len(members) > 1}, member).route for member in members if member)
        return [hop for hop in hops if hop]

    def _add_next_hop(self, words: list[str]) -> _ParsedRoute:
        """Add a copy of the preceding route with the attributes of a "nexthop" line, and return the parse result."""
        if self._preceding_route is None:
            return _ParsedRoute(route=None)
        parsed = _read_attributes({**self._preceding_route, "multipath": True}, words)
        if parsed.route is not None:
            if not self._has_seen_nexthop_line:
                # The route's own line has no gateway and no interface, so its next hops replace it.
                self.routes.pop()
            self.routes.append(parsed.route)
        self._has_seen_nexthop_line = True
        return parsed


def _read_route(words: list[str]) -> _ParsedRoute:
    """Parse the words "[TYPE] DESTINATION ATTRIBUTES…" of an `ip route` line. The result has no route if they are invalid."""
    route_type = "unicast"
    if words[0] in _TYPES:
        route_type, *words = words
    destination = _parse_destination(words[0]) if words else None
    if destination is None:
        return _ParsedRoute(route=None)
    return _read_attributes(_new_route(destination, route_type), words[1:])


def _new_route(destination: str, route_type: str) -> ListedRoute:
    return {**blank(ListedRoute), "destination": destination, "type": route_type, "linkdown": False, "dead": False, "multipath": False}


def _parse_destination(word: str) -> str | None:
    """Normalise a destination to "default" or "PREFIX/LENGTH", or return None if it is invalid. A bare address is a host route."""
    if word in ("default", "all", "0.0.0.0/0", "::/0"):
        return "default"
    match = _PREFIX.fullmatch(word)
    if match is None:
        return None
    has_prefix_length = match.group(1) is not None
    if has_prefix_length:
        return word
    host_length = 128 if ":" in word else 32
    return f"{word}/{host_length}"


def _read_attributes(route: ListedRoute, words: list[str]) -> _ParsedRoute:
    """Fill in a route from words such as "via 10.0.0.1 dev eth0 metric 100".

    Returns:
        The route and the first unknown word, if any. If an unknown word comes before any attribute, the line is probably not a route at
        all, and the result has no route.
    """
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
        elif word in _VALUELESS_FLAGS:
            continue
        elif word in _KEYWORDS_WITH_VALUE and index < len(words):
            index = _skip_qualifier(word, words, index)
            values[word] = words[index]
            index += 1
        elif values or route["linkdown"] or route["dead"]:  # an attribute has already been recognised
            unknown_word = unknown_word or word
        else:
            return _ParsedRoute(route=None)
    route["gateway"] = values.get("via", route["gateway"])
    route["link"] = values.get("dev", route["link"])
    route["source"] = values.get("src", route["source"])
    route["table"] = values.get("table", route["table"])
    route["tos"] = values.get("tos", values.get("dsfield", route["tos"]))
    if "metric" in values:
        route["metric"] = maybe_integer(values["metric"])
    if "mtu" in values:
        route["mtu"] = maybe_integer(values["mtu"]) or None
    return _ParsedRoute(route, unknown_word)


def _skip_encapsulation(words: list[str], index: int) -> int:
    """Return the index after the arguments of a route's "encap", whose source and destination must not be taken for the route's."""
    while index < len(words) and words[index] not in ("via", "dev", "nhid"):
        index += 1
    return index


def _skip_qualifier(keyword: str, words: list[str], index: int) -> int:
    """Return the index of a route keyword's value, given the `index` of the word after the keyword.

    A qualifier may come first: "via inet6 fe80::1" for a gateway of the other address family, or "mtu lock 1300" for a metric that the
    kernel may not change.
    """
    qualifiers = ("inet", "inet6") if keyword == "via" else ("lock",)
    is_qualified = words[index] in qualifiers and index + 1 < len(words)
    return index + 1 if is_qualified else index


# Column names are localised, but their positions are fixed.
_NETSTAT_TITLE = re.compile(r"(?=[^0-9]{0,80}\bIP(?:v[46])?\b)[^.:/]{5,80}")
_NETSTAT_FLAGS = re.compile(r"[A-Za-z!]{1,12}|-")
_IPV4_FIRST_COLUMNS = ("Destination", "Gateway", "Genmask", "Flags")
_IPV4_COLUMN_COUNT = 8
_IPV6_COLUMN_COUNT = 7


def parse_netstat_routes(text: str) -> Parsed[list[ListedRoute]]:
    """Parse the IPv4 and IPv6 routes of `netstat -nr` or `route -n`, in the order printed.

    Example input:
        Kernel IP routing table
        Destination     Gateway         Genmask         Flags   MSS Window  irtt Iface
        0.0.0.0         10.20.0.18      0.0.0.0         UG        0 0          0 eth1
        10.99.0.0       -               255.255.255.0   !     0      -        0 -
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
    """Return the column names if the words are a heading of netstat or route, and otherwise None.

    A localised IPv4 heading is recognised by the untranslated "Genmask", and the columns that are used get their English names. The fifth
    column is MSS in netstat and Metric in route.
    """
    if words[0] == "Destination" and ("Iface" in words or words[-1] == "If"):
        return ["Iface" if word == "If" else word for word in words]
    if len(words) == _IPV4_COLUMN_COUNT and words[2] == "Genmask":
        fifth_column = "MSS" if "MSS" in words else "Metric"
        return [*_IPV4_FIRST_COLUMNS, fifth_column, *words[5:7], "Iface"]
    return None


def _read_netstat_row(words: list[str], heading: list[str]) -> ListedRoute | None:
    """Parse a row as IPv4 or IPv6 according to its table's heading, or return None if it is invalid or precedes any heading."""
    if not heading:
        return None
    return _ipv4_route(words, heading) if "Genmask" in heading else _ipv6_route(words)


def _ipv4_route(words: list[str], heading: list[str]) -> ListedRoute | None:
    """Parse an IPv4 row of netstat or route, or return None if it is invalid. `heading` has the column names."""
    if len(words) != len(heading) or len(words) < _IPV4_COLUMN_COUNT:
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
    """Parse an IPv6 row of netstat or route, or return None if it is invalid."""
    if len(words) != _IPV6_COLUMN_COUNT:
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
        # The kernel's final "no route" entry has the metric -1.
        metric = None
    return _netstat_route(network, gateway, flags, metric, link)


def _netstat_route(
    network: ipaddress.IPv4Network | ipaddress.IPv6Network, gateway: str, flags: str, metric: int | None, link: str
) -> ListedRoute:
    """Build a route from the columns of netstat or route, where the flag "G" means a gateway and "!" a reject route."""
    # These tools don't distinguish between blackhole, unreachable and prohibit routes.
    is_reject_route = "!" in flags or link in ("*", "-")
    has_gateway = "G" in flags and gateway not in ("*", "-", "0.0.0.0", "::")
    route = _new_route("default" if network.prefixlen == 0 else str(network), "unreachable" if is_reject_route else "unicast")
    route["gateway"] = gateway if has_gateway else None
    route["link"] = None if is_reject_route else link
    route["metric"] = metric
    return route
