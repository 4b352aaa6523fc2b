# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The main IPv4 routing table."""

from __future__ import annotations

import re
from typing import Any, Dict, Iterable, List, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import ip_route, netstat_routes
from ..parsers._parsed import Parsed
from ..parsers._sections import Section, placed, sections
from ._context import Evidence


class Route(TypedDict):
    destination: Annotated[str, "default, or prefix/length; a single host has /32."]
    type: Annotated[str, "unicast, blackhole, unreachable, prohibit, throw, …"]
    gateway: Annotated[str | None, "The next hop's address; null for a directly connected network."]
    link: Annotated[str | None, "The outgoing interface."]
    source: Annotated[str | None, "The preferred source address; null if not set."]
    metric: Annotated[int, "The route's priority: the smallest wins; 0 when none is set."]
    linkdown: Annotated[bool, "The kernel ignores it because the interface is down or has no carrier."]
    multipath: Annotated[bool, "One of several next hops that share the traffic of one route."]


ITEMS: Tuple[str, ...] = ("underlay.ip_route",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.ip_route"
# Once the rules are requested, the exit code is theirs, and old kernels may not support rules.
_RULES = re.compile(r"^### rules$", re.MULTILINE)
_NETSTAT = re.compile(r"^(?:Kernel IP routing table|Destination +Gateway)", re.MULTILINE)


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per next hop. An empty table is a valid result."""
    return usable(route for route in evidence.take(_ITEM, table(evidence)) if route["table"] in (None, "main"))


def usable(found: Iterable[ip_route.Route]) -> List[Dict[str, Any]]:
    """Drop dead next hops from routes that have alternatives."""
    routes = list(found)
    alive = {(route["destination"], route["metric"]) for route in routes if not route["dead"]}
    return [
        _route(route) for route in routes if not (route["multipath"] and route["dead"] and (route["destination"], route["metric"]) in alive)
    ]


def table(evidence: Evidence) -> Parsed[List[ip_route.Route]]:
    """Parse the first section, which comes from either ip or netstat."""
    text = evidence.text(_ITEM, accept=None if _RULES.search(_said(evidence)) else (0,))
    part = next((one for one in sections(text) if not one.name), Section("", 1, ""))
    parse = netstat_routes.parse if _NETSTAT.search(part.text[:2000]) else ip_route.parse
    return placed(parse(part.text), part)


def _said(evidence: Evidence) -> str:
    output = evidence.output(_ITEM)
    return output.stdout or "" if output is not None else ""


def _route(route: ip_route.Route) -> Dict[str, Any]:
    return {
        "destination": route["destination"],
        "type": route["type"],
        "gateway": route["gateway"],
        "link": route["link"],
        "source": route["source"],
        # iproute2 prints an IPv4 metric only when it is not zero.
        "metric": route["metric"] or 0,
        # The kernel marks a next hop as "dead" when its interface is disabled.
        "linkdown": route["linkdown"] or route["dead"],
        "multipath": route["multipath"],
    }
