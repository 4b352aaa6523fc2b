# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find missing, conflicting and dead default routes on each host."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from msgspec.structs import replace

from .....module_utils._host.underlay.routes import Route
from .....module_utils._host.underlay.routing_rules import RoutingRule
from ...linux.routing import UNKNOWN_TABLES, is_default, matches_ordinary_traffic
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .routing import UsualRoutes


class DefaultRoute(HostEntry, kw_only=True):
    """A summary of one host's default routes."""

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
    """Summarise each host's default routes. If most hosts have none, no host is expected to have one."""
    usual_routes = UsualRoutes(fleet.hosts)
    entries = [_default_route_entry(host, usual_routes) for host in fleet.hosts]
    hosts_without = sum(entry.default_routes == 0 for entry in entries)
    most_have_none = 2 * hosts_without > len(fleet.hosts)
    if most_have_none:
        entries = [replace(entry, default_expected=False) for entry in entries]
    return entries, about(evidence=["underlay.ip_route", "underlay.ip_link"])


def _default_route_entry(host: Host, usual_routes: UsualRoutes) -> DefaultRoute:
    """Summarise a host's default routes, also counting those in policy routing tables that precede the main table.

    A gateway that runs its own BGP daemon instead of an agent is not expected to have one, because it may learn all its routes.

    Args:
        usual_routes: The routes of all hosts, used to suggest a gateway if this host has no default route.
    """
    routes = host.facts["routes"]
    if routes is None:
        return DefaultRoute(host=host.name, default_expected=not host.is_plain_router, reason=host.why_missing("routes"))
    defaults = list(filter(is_default, routes))
    early_rules = list(filter(_selects_other_table, host.routing_rules))
    count = len(defaults) + sum(map(_count_defaults, early_rules))
    has_conflict = _has_conflict(defaults)
    links = sorted({route["link"] for route in defaults if route["link"]})
    # With an incomplete route list, a route or conflict that was found still counts, but finding none means unknown.
    reason = _why_incomplete(host, early_rules)
    usual_gateway = None
    if not count:
        _destination, usual_gateway = usual_routes.suggest_route(host)
    return DefaultRoute(
        host=host.name,
        default_routes=certain(count, is_complete=not reason),
        default_links=links,
        default_conflict=certain(has_conflict, is_complete=not reason),
        default_down=sorted({str(route["link"]) for route in defaults if _is_down(host, route)}),
        usual_gateway=usual_gateway,
        default_expected=not host.is_plain_router,
        reason=reason,
    )


def _selects_other_table(rule: RoutingRule) -> bool:
    """Return whether a custom `ip rule` sends the host's ordinary traffic to a table other than the main one."""
    is_custom = not rule["usual"]  # not one of the kernel's three default rules
    return is_custom and rule["table"] != "main" and matches_ordinary_traffic(rule)


def _count_defaults(rule: RoutingRule) -> int:
    """Count the default routes in the table that a policy routing rule selects; 0 if that table was not read."""
    return sum(route["destination"] == "default" for route in rule["routes"] or ())


def _why_incomplete(host: Host, early_rules: list[RoutingRule]) -> str | None:
    """Return the reason why a default route may have been missed, or None if all relevant tables were read in full.

    Args:
        early_rules: The policy routing rules whose tables are consulted before the main table.
    """
    if not host.is_complete("routes"):
        return host.why_missing("routes")
    if any(rule["routes"] is None for rule in early_rules):
        return UNKNOWN_TABLES
    return None


def _has_conflict(defaults: list[Route]) -> bool:
    """Return whether two default routes with the same metric leave through different interfaces."""
    links_by_metric: dict[int, set[str | None]] = {}
    for route in defaults:
        # A multipath route uses several interfaces by design.
        if not route["multipath"]:
            links_by_metric.setdefault(route["metric"], set()).add(route["link"])
    return any(len(links) > 1 for links in links_by_metric.values())


def _is_down(host: Host, route: Route) -> bool:
    """Return whether a route is flagged linkdown, or its interface is known to be missing, disabled or without a carrier."""
    name = route["link"]
    if route["linkdown"] or not name:
        return route["linkdown"]
    link = host.link(name)
    if link is None:
        return host.lacks_link(name)
    return link["admin_up"] is False or link["carrier"] is False
