# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each host's default routes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from msgspec.structs import replace

from .....module_utils._host.underlay.routes import Route
from .....module_utils._host.underlay.routing_rules import RoutingRule
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .routing import UNKNOWN_TABLES, UsualRoutes, is_default


class DefaultRoute(HostEntry, kw_only=True):
    default_routes: Annotated[int | None, "Number of default routes in the main table."] = None
    default_links: Annotated[list[str] | None, "Interfaces of the default routes."] = None
    default_conflict: Annotated[bool | None, "Whether two default routes of the same metric leave by different interfaces."] = None
    default_down: Annotated[list[str] | None, "Interfaces of default routes that are down."] = None
    usual_gateway: Annotated[str | None, "If it has no default route, the gateway of most hosts in its networks."] = None
    default_expected: Annotated[
        bool, "Whether most hosts have a default route, and this one does not speak BGP itself, which may give it all routes instead."
    ]


@fleet_fact("routing")
def build_routing(fleet: Fleet) -> Built[Iterable[DefaultRoute]]:
    """The default route of each host."""
    usual_routes = UsualRoutes(fleet.hosts)
    entries = [_default_route(host, usual_routes) for host in fleet.hosts]
    hosts_without = sum(entry.default_routes == 0 for entry in entries)
    most_have_none = 2 * hosts_without > len(fleet.hosts)
    if most_have_none:
        entries = [replace(entry, default_expected=False) for entry in entries]
    return entries, about(evidence=["underlay.ip_route", "underlay.ip_link"])


def _default_route(host: Host, usual_routes: UsualRoutes) -> DefaultRoute:
    routes = host.facts["routes"]
    if routes is None:
        return DefaultRoute(host=host.name, default_expected=not host.is_plain_router, reason=host.why("routes"))
    defaults = list(filter(is_default, routes))
    early_rules = list(filter(_precedes_main_table, host.routing_rules))
    count = len(defaults) + sum(map(_count_defaults, early_rules))
    has_conflict = _has_conflict(defaults)
    links = sorted({route["link"] for route in defaults if route["link"]})
    # If routes may be missing, what was found still counts, but what was not found is unknown.
    reason = _why_incomplete(host, early_rules)
    return DefaultRoute(
        host=host.name,
        default_routes=certain(count, is_complete=not reason),
        default_links=links,
        default_conflict=certain(has_conflict, is_complete=not reason),
        default_down=sorted({str(route["link"]) for route in defaults if _is_down(host, route)}),
        usual_gateway=None if count else usual_routes.towards(host)[1],
        default_expected=not host.is_plain_router,
        reason=reason,
    )


def _precedes_main_table(rule: RoutingRule) -> bool:
    """Whether a rule matches all local traffic, and so consults another table before the main one."""
    return not rule["usual"] and rule["table"] != "main" and not rule["source"]  # usual: one of the kernel's three default rules


def _count_defaults(rule: RoutingRule) -> int:
    return sum(route["destination"] == "default" for route in rule["routes"] or ())


def _why_incomplete(host: Host, early_rules: list[RoutingRule]) -> str | None:
    if not host.is_complete("routes"):
        return host.why("routes")
    if any(rule["routes"] is None for rule in early_rules):
        return UNKNOWN_TABLES
    return None


def _has_conflict(defaults: list[Route]) -> bool:
    """Whether two default routes of the same metric leave by different interfaces."""
    links_by_metric: dict[int, set[str | None]] = {}
    for route in defaults:
        # The next hops of one route share its traffic.
        if not route["multipath"]:
            links_by_metric.setdefault(route["metric"], set()).add(route["link"])
    return any(len(links) > 1 for links in links_by_metric.values())


def _is_down(host: Host, route: Route) -> bool:
    name = route["link"]
    if route["linkdown"] or not name:
        return route["linkdown"]
    link = host.link(name)
    if link is None:
        return host.lacks_link(name)
    return link["admin_up"] is False or link["carrier"] is False
