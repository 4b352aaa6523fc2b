# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The main IPv4 routing table."""

from __future__ import annotations

import re
from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.sections import Section, placed, sections
from . import ip_route, netstat_routes


class Route(TypedDict):
    destination: Annotated[str, "default, or prefix/length; a single host has /32."]
    type: Annotated[str, "unicast, blackhole, unreachable, prohibit, throw, …"]
    gateway: Annotated[str | None, "The next hop's address; null for a directly connected network."]
    link: Annotated[str | None, "The outgoing interface."]
    source: Annotated[str | None, "The preferred source address; null if not set."]
    metric: Annotated[int, "The route's priority: the smallest wins; 0 when none is set."]
    linkdown: Annotated[bool, "The kernel ignores it because the interface is down or has no carrier."]
    multipath: Annotated[bool, "One of several next hops that share the traffic of one route."]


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
    parse = netstat_routes.parse if _NETSTAT_HEADING.search(table.text[:2000]) else ip_route.parse
    routes = evidence.take(_COMMAND, placed(parse(table.text), table))
    return usable_routes([route for route in routes if route["table"] in (None, "main")])


def usable_routes(routes: list[ip_route.Route]) -> list[Route]:
    """Drop dead next hops from routes that have alternatives."""
    alive = {(route["destination"], route["metric"]) for route in routes if not route["dead"]}

    def is_bypassed(route: ip_route.Route) -> bool:
        return route["multipath"] and route["dead"] and (route["destination"], route["metric"]) in alive

    return [_route(route) for route in routes if not is_bypassed(route)]


def _route(route: ip_route.Route) -> Route:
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
