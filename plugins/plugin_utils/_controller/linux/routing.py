# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up routes as a host's kernel would."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from functools import cached_property, lru_cache
from itertools import chain, pairwise, takewhile

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.parsing.parsed import blank
from ....module_utils._host.underlay.packet_filter import PROTOCOLS
from ....module_utils._host.underlay.routes import Route
from ....module_utils._host.underlay.routing_rules import RoutingRule
from ..network import ip
from ..three_valued import all_of, negate
from .netfilter.matches import FirstPacket, match_port, value_and_mask

UNKNOWN_TABLES = "routing rules refer to unknown tables"
UNDECIDED_RULES = "a routing rule depends on a table or on a field of the packet that is unknown"
_TOS_KEYWORDS = ("tos", "dsfield")
_VRF_TABLE = "[l3mdev-table]"
_NO_SOURCE = "0.0.0.0"
_FAILING_TYPES = ("blackhole", "unreachable", "prohibit")
# Words of a rule that do not restrict which packets it matches.
_NON_SELECTOR_KEYWORDS = ("suppress_prefixlength", "protocol", "proto", "goto", "realms")


def is_default(route: Route) -> bool:
    """Return whether the route is a default route."""
    return route["destination"] in ("default", "0.0.0.0/0")


class RouteTable:
    """A host's routing of its own outgoing packets: policy rules, then longest prefix match in the selected table."""

    def __init__(self, routes: Iterable[Route], rules: Sequence[RoutingRule] = (), addresses: Sequence[SourceAddress] = ()) -> None:
        """Index the routes of the main table, and the tables to which the policy rules (`ip rule`) refer."""
        self._routes = list(routes)
        self._addresses = addresses
        self._main = PrefixTable(self._routes)
        # With only the kernel's default ("usual") rules, lookups can go straight to the main table.
        self.has_custom_rules = any(rule["routes"] or not rule["usual"] for rule in rules)
        self.depends_on_firewall = any(rule["mark"] or any(word.startswith(_TOS_KEYWORDS) for word in rule["other"]) for rule in rules)
        before_local = takewhile(lambda rule: rule["table"] != "local", rules if self.has_custom_rules else ())
        self._early_rules = [(rule, self._table_of(rule)) for rule in before_local if rule["table"] != _VRF_TABLE]
        self._may_merge_tables = all(rule["usual"] for rule in rules)
        self._rules = [(rule, self._table_of(rule)) for rule in rules if self.has_custom_rules and _affects_remote_traffic(rule)]

    def _table_of(self, rule: RoutingRule) -> PrefixTable | None:
        """Return the routing table that a policy rule looks up, or None if that table was not collected."""
        if rule["table"] == "main":
            return self._main
        return None if rule["routes"] is None else PrefixTable(rule["routes"])

    def lookup(self, address: str, source: str = "", link: str = "") -> Route | None:
        """Return the route to an IPv4 address, or None if there is none.

        Args:
            source: The packet's source address, or "" if it is unknown.
            link: The interface to prefer among the next hops of a multipath route.
        """
        route, _is_certain = self.route_of(FirstPacket("", source=source, destination=address, link=link, outgoing=True))
        return route

    @cached_property
    def _multipath_links(self) -> set[str]:
        """The interfaces of the routes that have several next hops."""
        all_routes = chain(self._routes, *(rule["routes"] or () for rule, _table in self._rules))
        return {route["link"] for route in all_routes if route["multipath"] and route["link"]}

    @cached_property
    def _boundaries(self) -> set[int]:
        """The addresses, as integers, at which a route, a policy rule or a subnet of the host begins or has ended."""
        routes = chain(self._routes, *(rule["routes"] or () for rule, _table in self._rules))
        networks = [route["destination"] for route in routes] + [rule["destination"] or "" for rule, _table in self._rules]
        networks += (network for own in self._addresses for network in (own.address, f"{own.address}/{own.prefix_length}"))
        spans = filter(None, map(_mask_and_start, networks))
        return {bound for mask, start in spans for bound in (start, start + 2**32 - mask)}

    def routed_alike(self, addresses: list[str]) -> list[list[str]]:
        """Cut addresses in numerical order into runs that take the same routes, so that one lookup serves thousands of peers."""
        cuts = {bisect_left(addresses, bound, key=lambda address: ip.ipv4(address) or 0) for bound in self._boundaries}
        return [addresses[start:end] for start, end in pairwise(sorted({0, len(addresses), *cuts}))]

    def links_towards(self, address: str, source: str = "") -> set[str]:
        """Return the interfaces of all next hops towards an IPv4 address, as far as they are known."""
        routes = (self.lookup(address, source, link) for link in self._multipath_links or [""])
        return {route["link"] for route in routes if route and route["link"]}

    def route_of(self, packet: FirstPacket) -> tuple[Route | None, bool]:
        """Find the route of an outgoing packet. Without a source, it is routed twice, as by the kernel: the first route gives it one.

        The packet's link is the interface to prefer among the next hops of a multipath route.

        Returns:
            The route (None if there is none), and whether it is certain. It is uncertain if a rule had to be skipped because its table was
            not collected, or because it matches on an unknown value. A dead route is only returned if there is no other.
        """
        if not self.has_custom_rules:
            return self._main.lookup(packet.destination, packet.link), True
        if packet.source:
            return self._route_by_rules(packet)
        route, is_certain = self._route_by_rules(replace(packet, source=_NO_SOURCE))
        if route is None or route["type"] != "unicast" or route["dead"]:
            return route, is_certain
        route, is_still_certain = self._route_by_rules(replace(packet, source=self.source_for(packet)))
        return route, is_certain and is_still_certain

    def source_for(self, packet: FirstPacket) -> str:
        """Return the source address that an outgoing packet gets from its first route, or "" if it is unknown."""
        route, _is_certain = self.route_of(replace(packet, source=_NO_SOURCE))
        if route is None or (route["multipath"] and not route["source"]):
            return ""
        next_hop = route["gateway"] or packet.destination
        on_link = [source for source in self._addresses if source.link == route["link"]]
        in_subnet = [source for source in on_link if ip.is_in_network(f"{source.address}/{source.prefix_length}", next_hop)]
        return route["source"] or next((source.address for source in in_subnet + on_link), "")

    def may_divert(self, packet: FirstPacket) -> bool:
        """Return whether a packet for the host's own address may get another route, from a rule that precedes the table local."""
        marked = replace(packet, mark=None, has_tos=True)
        return any(_route_of_rule(rule, table, packet) and _rule_matches(rule, marked) is not False for rule, table in self._early_rules)

    def is_outdone_in_main(self, route: Route, address: str) -> bool:
        """Return whether the main table may win over a route of the table local. Until a rule is added, the kernel searches both as one."""
        rival = self._main.lookup(address)
        return self._may_merge_tables and rival is not None and _prefix_length(rival) > _prefix_length(route)

    def _route_by_rules(self, packet: FirstPacket) -> tuple[Route | None, bool]:
        is_certain = True
        next_priority = 0
        dead_route = None
        for rule, table in self._rules:
            matches = rule["priority"] >= next_priority and _rule_matches(rule, packet)
            if matches is False:
                continue
            if rule["action"] == "goto" or (rule["action"] == "lookup" and table is None):
                is_followed = bool(matches) and rule["action"] == "goto"
                next_priority = _goto_target(rule) if is_followed else next_priority
                is_certain &= is_followed
                continue
            route = _route_of_rule(rule, table, packet)
            if route is None:
                continue
            if route["dead"]:
                dead_route = dead_route or route
            elif matches:
                return route, is_certain and not self._is_doubtful(rule, route, packet)
            else:
                is_certain = False  # the rule has a route, but may not match
        return dead_route, is_certain

    def _is_doubtful(self, rule: RoutingRule, route: Route, packet: FirstPacket) -> bool:
        return rule["table"] == "local" and self.is_outdone_in_main(route, packet.destination)


def _route_of_rule(rule: RoutingRule, table: PrefixTable | None, packet: FirstPacket) -> Route | None:
    """Return the route that a policy rule gives to a packet which matches it, or None if the next rule is tried."""
    route = table.lookup(packet.destination, packet.link) if table else route_of_type(rule["action"])
    return None if route is None or route["type"] in ("throw", "nop") or _suppresses(rule, route) else route


def _affects_remote_traffic(rule: RoutingRule) -> bool:
    """Return whether a policy rule can determine the route to another host.

    Of the kernel's three default ("usual") rules, only the one for the main table does, unless somebody has added local routes.
    """
    if rule["usual"]:
        return rule["table"] == "main" or bool(rule["routes"])
    return rule["action"] != "nop" and "unresolved" not in rule["other"]


def _goto_target(rule: RoutingRule) -> int:
    targets = (option.removeprefix("goto ") for option in rule["other"])
    return next((int(target) for target in targets if target.isdecimal()), 0)


def route_of_type(action: str) -> Route:
    """Build a default route without a next hop, such as one with the effect of the policy rule "blackhole"."""
    return {**blank(Route), "destination": "default", "type": action, "metric": 0, "linkdown": False, "dead": False, "multipath": False}


def _suppresses(rule: RoutingRule, route: Route) -> bool:
    """Return whether a policy rule ignores the route that it found, as "suppress_prefixlength N" does with prefixes up to /N."""
    if route["type"] in _FAILING_TYPES:
        return False
    for option in rule["other"]:
        keyword, _space, length = option.partition(" ")
        if keyword == "suppress_prefixlength" and length.isdecimal():
            return _prefix_length(route) <= int(length)
    return False


def _prefix_length(route: Route) -> int:
    network = ip.route_network(route["destination"])
    return network.prefixlen if network is not None else ip.IPV4_BITS


def matches_ordinary_traffic(rule: RoutingRule) -> bool:
    """Return whether a policy rule matches the host's unmarked packets from any source to destinations that it does not name."""
    return _rule_matches(rule, FirstPacket("", outgoing=True)) is True


def _rule_matches(rule: RoutingRule, packet: FirstPacket) -> bool | None:
    """Return whether a policy rule matches a packet.

    The result is None if it depends on an unknown value of the packet, or on a selector that is not modelled.
    """
    conditions: list[bool | None] = [
        rule["in_link"] in (None, "lo" if packet.outgoing else packet.link),  # "iif lo" selects locally generated packets
        not rule["out_link"],  # "oif" only selects sockets that are bound to an interface
    ]
    if rule["mark"]:
        mark, mask = value_and_mask(rule["mark"])
        conditions.append(None if mark is None or packet.mark is None else not (mark ^ packet.mark) & mask)
    if rule["destination"]:
        conditions.append(ip.is_in_network(rule["destination"], packet.destination))
    if rule["source"]:
        conditions.append(ip.is_in_network(rule["source"], packet.source) if packet.source else None)
    conditions += (_selector_matches(selector, packet) for selector in rule["other"] if not selector.startswith(_NON_SELECTOR_KEYWORDS))
    matches = all_of(conditions)
    return negate(matches) if rule["inverted"] else matches


def _selector_matches(selector: str, packet: FirstPacket) -> bool | None:
    """Return whether a packet matches a further selector of a policy rule, such as "dport 6677", or None if that is unknown."""
    keyword, _space, value = selector.partition(" ")
    if keyword in _TOS_KEYWORDS:
        return None if packet.has_tos else False  # by themselves, the cloud's packets ask for no type of service
    if not packet.protocol:
        return None
    if keyword == "ipproto":
        return PROTOCOLS.get(value.removeprefix("ipproto-"), value) == packet.protocol
    if keyword in ("dport", "sport"):
        return packet.protocol in ("tcp", "udp") and match_port(value, packet, of_server=(keyword == "dport") != packet.is_reply)
    return None


@lru_cache(maxsize=1024)
def _mask_and_start(destination: str) -> tuple[int, int] | None:
    """Return a route destination's (netmask, first address) as integers, or None if it is not an IPv4 network."""
    network = ip.route_network(destination)
    if network is None or network.version != 4:
        return None
    return int(network.netmask), network.first


class PrefixTable:
    """One IPv4 routing table, in which the longest prefix wins, and then the lowest metric. Dead routes come after all others."""

    def __init__(self, routes: Iterable[Route]) -> None:
        """Index the routes by netmask and network, keeping for each network the lowest-metric route with all its next hops."""
        by_mask: dict[tuple[bool, int], dict[int, list[Route]]] = {}
        for route in routes:
            network = _mask_and_start(route["destination"])
            if network is None:
                continue
            mask, start = network
            best = by_mask.setdefault((not route["dead"], mask), {}).setdefault(start, [])
            if not best or route["metric"] < best[0]["metric"]:
                best[:] = [route]
            elif _are_same_multipath(route, best[0]):
                best.append(route)
        self._by_mask = sorted(by_mask.items(), reverse=True)

    def lookup(self, address: str, link: str = "") -> Route | None:
        """Return the best route to an IPv4 address, or None if there is none.

        Among the next hops of a multipath route, the one on the interface `link` is preferred, and otherwise the first.
        """
        number = ip.ipv4(address)
        if number is None:
            return None
        for (_is_alive, mask), by_start in self._by_mask:
            next_hops = by_start.get(number & mask)
            if not next_hops:
                continue
            for route in next_hops:
                if link and route["link"] == link:
                    return route
            return next_hops[0]
        return None


def _are_same_multipath(route: Route, other: Route) -> bool:
    """Return whether two routes to one destination are next hops of the same multipath route."""
    return route["multipath"] and other["multipath"] and route["metric"] == other["metric"]


class SourceAddress(Struct, frozen=True):
    """An IPv4 address that a host can send from."""

    address: str
    link: str
    number: int  # the address as a number
    prefix_length: int
    has_default_route: bool  # a default route uses its interface
