# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Route lookups, and the routes that a host's neighbours have, from which it can restore its own."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import cached_property, lru_cache

from msgspec import Struct

from .....module_utils._host.underlay.routes import Route
from .....module_utils._host.underlay.routing_rules import RoutingRule
from ...network import ip
from ...three_valued import all_of, negate
from ...topology.model import Host as NsdbHost
from ..hosts import Host

UNKNOWN_TABLES = "routing rules refer to unknown tables"
# Words of a rule that do not restrict which packets it matches.
_NO_SELECTORS = ("suppress_prefixlength", "protocol", "proto")


class Egress(Struct, frozen=True):
    """The address and interface that a host sends from; empty if unknown."""

    source: str = ""
    link: str = ""


def egress(host: Host, destination: str) -> Egress:
    """The source address and interface for a destination, from its connected network or else the default route."""
    number = ip.ipv4(destination)
    default = None
    for own in host.sources:
        if number is not None and ip.prefix(number, own.prefix_length) == ip.prefix(own.number, own.prefix_length):
            return Egress(own.address, own.link)
        if own.has_default_route:
            default = own
    return Egress(default.address, default.link) if default else Egress()


def source_towards(host: Host, destination: str) -> str | None:
    """Return the address from which the host's routes send to an IPv4 address; None if they do not show it."""
    route = RouteTable.of(host).lookup(destination) if ip.is_ipv4_address(destination) else None
    if route is None:
        return None
    return route["source"] or host.address_beside(route["gateway"] or destination)


def routable_addresses(agent: NsdbHost) -> list[str]:
    """Return the IPv4 addresses that an agent has reported to NSDB, except those that any host may have."""
    links = {address: interface.name for interface in agent.interfaces.known for address in interface.addresses}
    return [address for address in agent.addresses if ip.is_ipv4_address(address) and not ip.is_everywhere(address, links.get(address, ""))]


def is_default(route: Route) -> bool:
    return route["destination"] in ("default", "0.0.0.0/0")


class RouteTable:
    """Routes a host's outgoing packets: policy rules, then longest prefix match in the selected table."""

    def __init__(self, routes: Iterable[Route], rules: Sequence[RoutingRule] = ()) -> None:
        self._main = PrefixTable(routes)
        # Without rules of its own a host has only the main table, so its lookups need not match any rule.
        has_own_rules = not all(rule["usual"] for rule in rules)
        self._rules = [(rule, self._table_of(rule)) for rule in rules if has_own_rules and _can_decide(rule)]

    @classmethod
    def of(cls, host: Host) -> RouteTable:
        return cls(host.routes, host.routing_rules)

    def _table_of(self, rule: RoutingRule) -> PrefixTable | None:
        """The table that a rule consults; None if it was not collected."""
        if rule["table"] == "main":
            return self._main
        return None if rule["routes"] is None else PrefixTable(rule["routes"])

    def lookup(self, address: str, source: str = "", link: str = "") -> Route | None:
        """The route to an address; of several next hops the one by `link`, if there is one. None without a route."""
        route, _is_certain = self.decide(address, source, link)
        return route

    def decide(self, address: str, source: str = "", link: str = "") -> tuple[Route | None, bool]:
        """The route as in lookup(), and whether it is certain: a rule may use an uncollected table, or match on an unknown value."""
        is_certain = True
        for rule, table in self._rules:
            matches = _rule_matches(rule, address, source)
            if matches is False:
                continue
            if rule["action"] != "lookup":
                route: Route | None = _route_for_action(rule["action"])
            elif table is not None:
                route = table.lookup(address, link)
            else:
                is_certain = False
                continue
            if route is None or _suppresses(rule, route):
                continue
            if matches:
                return route, is_certain
            is_certain = False
        return self._main.lookup(address, link), is_certain


def _can_decide(rule: RoutingRule) -> bool:
    """Of the kernel's three default rules, only that of the main table leads to other hosts."""
    return rule["table"] == "main" if rule["usual"] else rule["action"] != "nop"


def _route_for_action(action: str) -> Route:
    """The equivalent of a rule that consults no table, such as "blackhole"."""
    return Route(destination="default", type=action, gateway=None, link=None, source=None, metric=0, linkdown=False, multipath=False)


def _suppresses(rule: RoutingRule, route: Route) -> bool:
    return route["destination"] == "default" and "suppress_prefixlength 0" in rule["other"]


def _rule_matches(rule: RoutingRule, address: str, source: str) -> bool | None:
    """Whether a rule matches an unmarked local packet; None if undecidable."""
    mark, _slash, _mask = (rule["mark"] or "0").partition("/")
    conditions: list[bool | None] = [
        rule["in_link"] in (None, "lo"),
        not rule["out_link"],
        mark.strip("0x") == "",  # the mark is zero
    ]
    if rule["destination"]:
        conditions.append(ip.is_in_network(rule["destination"], address))
    if rule["source"]:
        conditions.append(ip.is_in_network(rule["source"], source) if source else None)
    has_unknown_selector = any(not word.startswith(_NO_SELECTORS) for word in rule["other"])
    if has_unknown_selector:
        conditions.append(None)
    matches = all_of(conditions)
    return negate(matches) if rule["inverted"] else matches


@lru_cache(maxsize=1024)
def _mask_and_start(destination: str) -> tuple[int, int] | None:
    """The mask and the first address of an IPv4 destination."""
    network = ip.route_network(destination)
    if network is None or network.version != 4:
        return None
    return int(network.netmask), network.first


class PrefixTable:
    """Longest prefix match among IPv4 routes; of equal prefixes the lowest metric wins."""

    def __init__(self, routes: Iterable[Route]) -> None:
        by_mask: dict[int, dict[int, list[Route]]] = {}
        for route in routes:
            network = _mask_and_start(route["destination"])
            if network is None:
                continue
            mask, start = network
            best = by_mask.setdefault(mask, {}).setdefault(start, [])
            if not best or route["metric"] < best[0]["metric"]:
                best[:] = [route]
            elif _share_traffic(route, best[0]):
                best.append(route)
        self._by_mask = sorted(by_mask.items(), reverse=True)

    def lookup(self, address: str, link: str = "") -> Route | None:
        number = ip.ipv4(address)
        if number is None:
            return None
        for mask, by_start in self._by_mask:
            next_hops = by_start.get(number & mask)
            if next_hops:
                return next((route for route in next_hops if link and route["link"] == link), next_hops[0])
        return None


def _share_traffic(route: Route, other: Route) -> bool:
    """Whether two routes to one destination are next hops of the same multipath route."""
    return route["multipath"] and other["multipath"] and route["metric"] == other["metric"]


_MAX_ROUTES = 200  # a host that speaks BGP may have a full table


class UsualRoutes:
    """The fleet's routes through gateways. They are read only once a host lacks one."""

    def __init__(self, hosts: Iterable[Host]) -> None:
        self._hosts = hosts

    @cached_property
    def _most_common_first(self) -> list[tuple[str, str]]:
        counts = Counter((route["destination"], route["gateway"]) for host in self._hosts for route in host.routes if route["gateway"])
        return [route for route, _count in counts.most_common(_MAX_ROUTES)]

    def towards(self, host: Host, address: str = "") -> tuple[str | None, str | None]:
        """The fleet's most common (destination, gateway) that would take the host to an address; (None, None) if it is on link.

        Without an address or a matching route, the destination is "default", and the gateway may be None.
        """
        if host.address_beside(address):
            return None, None
        default_gateway = None
        for destination, gateway in self._most_common_first:
            is_usable = host.address_beside(gateway) not in (None, gateway)
            if is_usable and ip.is_in_network(destination, address):
                return destination, gateway
            if is_usable and destination == "default":
                default_gateway = default_gateway or gateway
        return "default", default_gateway
