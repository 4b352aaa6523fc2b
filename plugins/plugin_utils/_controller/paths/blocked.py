# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What stops all traffic between two ends by the topology alone, whatever the hosts saw. PRIVATE to the collection."""

from __future__ import annotations

from ....module_utils._host.parsers.rest_routers import Route
from .direction import Context, Direction
from .ends import End
from .faults import broken
from .networks import holds
from .phrases import phrase
from .places import TAPS, Loss, Place
from .verdict import Verdict
from .walk import API, NOTHING, Step, Walk, missed

# Losses that neither a disabled port nor a missing route can cause, and that are therefore a fault of their own.
_INDEPENDENT = (*TAPS, Place.TAP_FILTER, Place.WRONG_ADDRESS, Place.NO_AGENT, Place.TOO_LARGE, Place.LOSSY)


def corrected(verdict: Verdict, direction: Direction) -> Verdict | None:
    """The verdict with a disabled port or a missing route as its reason; None if there is neither.

    Flows, counters and captures only show the consequences: unanswered ARP, a silent VM, a detour.
    """
    step = _disabled_port(direction)
    if not step.loss and verdict.outcome != "works":
        step = _missing_route(direction)
    if not step.loss:
        return None
    passed = tuple(hop for hop in verdict.hops if hop.seen)
    blocked = broken(Walk(direction).then(step), step.loss, passed + step.hops)
    return verdict.with_second(blocked) if verdict.place in _INDEPENDENT else blocked


def _disabled_port(direction: Direction) -> Step:
    """A disabled port stays active, and flows may still deliver to it. What comes from it is always dropped."""
    for site in (direction.sender, direction.receiver):
        if site.end["admin_up"] is False and not site.outside:
            loss = Loss(Place.PORT_DOWN, at_receiver=site is direction.receiver)
            return missed(direction, site, phrase("hop.enabled", vm=site.name), API, loss)
    return NOTHING


def _missing_route(direction: Direction) -> Step:
    sites = (direction.receiver, direction.sender)
    if direction.is_bridged or any(site.outside or site.end["asked"] in site.end["floating"] for site in sites):
        return NOTHING
    for site in sites:
        if _has_no_route_to(direction.context, site.end):
            reason = phrase("drop.no_route_inside", routers=", ".join(site.end["routers"]), vm=site.name, network=site.end["network_name"])
            loss = Loss(Place.NO_ROUTE_INSIDE, reason=reason)
            return missed(direction, direction.sender, phrase("hop.route_to", vm=site.name), API, loss)
    return NOTHING


def _has_no_route_to(context: Context, end: End) -> bool:
    """Whether the routes of all routers on a VM's network are known, and none leads to it."""
    router_ports = {port["peer"] for port in context.ports if port["device"] == end["network"]} - {None}
    routers = {port["device"] for port in context.ports if port["id"] in router_ports}
    routes = [route for route in context.topology["routes"] or () if route["router"] in routers]
    # Every router has routes to its own addresses, so one without any was not asked.
    all_known = set() < routers == {route["router"] for route in routes}
    return all_known and bool(end["addresses"]) and not any(_leads(route, router_ports, end) for route in routes)


def _leads(route: Route, ports: set[str | None], end: End) -> bool:
    onto_network = route["type"] == "normal" and route["port"] in ports
    return onto_network and any(holds(route["destination"], address) for address in end["addresses"])
