# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The next hops towards a host's peers and servers, and their state in its neighbour table."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Annotated

from ..entry import PairEntry
from ..hosts import Host
from ..index import Fleet
from ..values import lower
from .peer_routes import RouteTo


class NextHop(PairEntry, kw_only=True):
    address: Annotated[str, "Address of the next hop."]
    link: Annotated[str | None, "Interface of the route."] = None
    purpose: Annotated[str, "Its role: gateway, tunnel, zookeeper or cassandra."]
    listed: Annotated[bool | None, "Whether the neighbour table has an entry."] = None
    state: Annotated[str | None, "State of the entry as ip prints it, in small letters; null when there is none."] = None
    actual_mac: Annotated[str | None, "The real hardware address, where a permanent entry has another; else null."] = None


def next_hops(host: Host, routes: Iterable[RouteTo], get_actual_macs: Callable[[], dict[str, str]]) -> Iterator[NextHop]:
    """One entry for each next hop of the routes. The actual MAC addresses are only needed to check permanent entries."""
    has_whole_table = host.facts["neighbours"] is not None and host.is_complete("neighbours")
    neighbours = {neighbour["address"]: neighbour for neighbour in host.neighbours}
    for address, route in _first_route_by_hop(routes).items():
        hop = NextHop(
            host=host.name,
            peer="" if route.gateway else route.peer,
            address=address,
            link=route.link,
            purpose="gateway" if route.gateway else route.purpose,
            listed=False if has_whole_table else None,
            reason=None if has_whole_table else host.why("neighbours"),
        )
        neighbour = neighbours.get(address)
        if neighbour:
            hop.listed = True
            hop.state = lower(neighbour["state"])
            if neighbour["state"] == "PERMANENT":
                actual_mac = get_actual_macs().get(address)
                hop.actual_mac = None if actual_mac == neighbour["mac"] else actual_mac
        yield hop


def _first_route_by_hop(routes: Iterable[RouteTo]) -> dict[str, RouteTo]:
    by_hop: dict[str, RouteTo] = {}
    for route in routes:
        if route.found and route.link:
            by_hop.setdefault(route.gateway or route.address, route)
    return by_hop


def actual_macs(fleet: Fleet) -> dict[str, str]:
    """Hardware addresses by IP address: as the owner reports them, else as other hosts learnt them."""
    learnt = {}
    reported = {}
    for host in fleet.hosts:
        for neighbour in host.neighbours:
            if neighbour["mac"] and neighbour["state"] != "PERMANENT":
                learnt[neighbour["address"]] = neighbour["mac"]
        for assigned in host.addresses:
            link = host.link(assigned["link"])
            if link and link["mac"]:
                reported[assigned["address"]] = link["mac"]
    return learnt | reported
