# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the uplink that traffic with the outside takes, and add routing and BGP. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import ip_network
from typing import NamedTuple

from ....module_utils._host.facts.bgp import Router
from ....module_utils._host.parsers.rest_routers import Route
from .direction import Context
from .networks import holds
from .phrases import Phrase, phrase
from .places import Loss, Place
from .sites import Site
from .walk import API, BGP, CAPTURE, FLOWS, Walk, missed, passed, unchecked_among

_NO_PACKETS = (Place.NEVER_CAME, Place.AT_UPLINK, Place.LOST_BETWEEN)
_ON_A_HOST = (Place.DROPPED, Place.STUCK, Place.DROPPED_THERE, Place.NOT_DELIVERED, Place.TAP_DROPS)


class _Progress(NamedTuple):
    """The signs that packets take an uplink, strongest first."""

    entered: bool
    delivered: bool
    not_idle: bool
    uplink_drops: bool
    may_be_hidden: bool
    hops_seen: int


def taken(walks: Sequence[Walk]) -> Walk:
    """Of the walks through each uplink, the one that packets take, with the routing at the edge. An idle gateway is never blamed."""
    walk = max(walks, key=_progress)
    if walk.direction.receiver.outside:
        return _outbound(walk)
    if walk.direction.sender.outside:
        return _inbound(walk, walks)
    return walk


def _progress(walk: Walk) -> _Progress:
    carried = walk.was_seen(walk.direction.receiver, FLOWS, CAPTURE)
    is_idle = walk.place is Place.WRONG_HOST or (walk.place is Place.UPLINK_DOWN and not carried)
    return _Progress(
        entered=bool(walk.direction.entering),
        delivered=carried and not walk.loss,
        not_idle=not is_idle,
        uplink_drops=walk.place is Place.AT_UPLINK,
        may_be_hidden=bool(unchecked_among(walk.hops)) and not carried,
        hops_seen=sum(hop.seen is True for hop in walk.hops),
    )


def _outbound(walk: Walk) -> Walk:
    """The walk with the edge router's best route as its last hop."""
    direction = walk.direction
    route = _best_route(_routes_at(direction.context, direction.receiver), direction.receiver)
    if walk.loss or route is None or _discards(route):
        return walk
    place = phrase("hop.route", network=route["destination"], gateway=route["gateway"])
    return walk.then(passed(direction, direction.receiver, place, API))


def _inbound(walk: Walk, walks: Sequence[Walk]) -> Walk:
    """The walk with what decides whether the outside sends packets to the cloud at all."""
    direction = walk.direction
    gateways = [other.direction.sender for other in walks]
    nothing_enters = walk.loss is not None and not direction.entering
    if nothing_enters:
        dead = [other.direction.sender for other in walks if other.place is Place.UPLINK_DOWN and other is not walk]
        walk = walk.doubting(*(phrase("trace_answer.other_uplink", tap=site.interface, x=site.where) for site in dead))
    if direction.receiver.end["floating"]:
        return _with_announcement(walk, gateways, nothing_enters)
    if nothing_enters and direction.way == "there" and _is_private(direction.context, direction.receiver, gateways):
        place = phrase("hop.floating", vm=direction.receiver.name)
        return walk.back_to(0).then(missed(direction, direction.receiver, place, API, Loss(Place.NO_FLOATING)))
    return walk


def _with_announcement(walk: Walk, gateways: Sequence[Site], nothing_enters: bool) -> Walk:
    """The walk with the announcement of the receiver's floating address as its first hop."""
    direction = walk.direction
    address = direction.receiver.end["floating"][0]
    place = phrase("hop.announced", address=address)
    announced = {_announces(gateway, address) for gateway in gateways}
    if nothing_enters and True not in announced:
        walk = walk.doubting(*_bgp_obstacles(gateways))
    if nothing_enters and announced == {False} and walk.place in _NO_PACKETS:
        return walk.back_to(0).then(missed(direction, direction.sender, place, BGP, Loss(Place.NOT_ANNOUNCED, address=address)))
    if _announces(direction.sender, address):
        return replace(walk, hops=passed(direction, direction.sender, place, BGP).hops + walk.hops)
    return walk


def _is_private(context: Context, vm: Site, gateways: Sequence[Site]) -> bool:
    """Whether a VM is known to have no floating address, and the gateways not to announce its fixed ones."""
    copy = context.topology["neutron_copy"]
    if not copy or copy["floating_ips"] is None:
        return False
    return {_announces(gateway, address) for gateway in gateways if gateway.facts for address in vm.end["addresses"]} == {False}


def refined(loss: Loss, context: Context, receiver: Site) -> Place:
    """The place, made more exact for packets to the outside that are lost on a host."""
    if not receiver.outside or loss.place not in _ON_A_HOST:
        return loss.place
    at_uplink = loss.place is Place.TAP_DROPS
    if loss.reason:
        return Place.UPLINK_DROPS if at_uplink else loss.place
    if has_no_route(context, receiver):
        return Place.NO_ROUTE
    # Up to 2015.06 the API does not list learnt routes.
    if receiver.bgp_routers and all(map(_has_learnt_nothing, receiver.bgp_routers)):
        return Place.NO_PREFIXES
    return Place.NOT_OUT if at_uplink else loss.place


def has_no_route(context: Context, uplink: Site) -> bool:
    """Whether the routes of the uplink's router are known, and none forwards to the outside address."""
    routes = _routes_at(context, uplink)
    best = _best_route(routes, uplink)
    return _discards(best) if best else bool(routes)


def _routes_at(context: Context, uplink: Site) -> list[Route]:
    routers = {port["device"] for port in context.ports if port["id"] == uplink.end["port"]}
    return [route for route in context.topology["routes"] or () if route["router"] in routers]


def _best_route(routes: Sequence[Route], uplink: Site) -> Route | None:
    def precedence(route: Route) -> tuple[int, int, bool]:
        length = ip_network(str(route["destination"]), strict=False).prefixlen
        return length, -(route["weight"] or 0), route["port"] == uplink.end["port"]

    address = next(iter(uplink.end["addresses"]), "0.0.0.0")
    return max((route for route in routes if holds(route["destination"], address)), key=precedence, default=None)


def _discards(route: Route) -> bool:
    return route["type"] in ("blackhole", "reject")


def _has_learnt_nothing(router: Router) -> bool:
    peers = router["peers"]
    return bool(peers and not any(peer["prefixes_received"] for peer in peers))


def _announces(gateway: Site, address: str) -> bool | None:
    """Whether a gateway originates a route for the address and sends it to a peer; None: not known, or it has no BGP."""
    states = {_router_announces(router, address) for router in gateway.bgp_routers}
    if True in states:
        return True
    return False if states == {False} else None


def _router_announces(router: Router, address: str) -> bool | None:
    routes, peers = router["routes"], router["peers"]
    if routes is None or peers is None or not routes["complete"]:
        return None
    sends = any(peer["state"] == "established" and peer["prefixes_sent"] != 0 for peer in peers)
    originates = any(route["best"] and holds(route["network"], address) for route in routes["own"])
    if not (sends and originates):
        return False
    return None if router["filters_out"] else True


def _bgp_obstacles(gateways: Sequence[Site]) -> Iterator[Phrase]:
    """Sentences about what the gateways' configuration does to hold announcements back."""
    # A gateway with several uplinks is among the sites once for each.
    for host, gateway in sorted({gateway.where: gateway for gateway in gateways}.items()):
        for router in gateway.bgp_routers:
            for peer in router["peers"] or ():
                if peer["state"] == "idle_admin":
                    yield phrase("trace_answer.bgp_shutdown", x=host, peer=peer["address"])
                elif peer["state"] == "established" and router["filters_out"]:
                    yield phrase("trace_answer.bgp_filter", x=host, peer=peer["address"])
