# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the uplink that traffic with the outside takes, and add BGP. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from .....module_utils._host.facts.bgp import Router
from ...network.ip import is_in_network
from ..endpoints.attachment import Site
from ..phrases import Phrase, phrase
from .drop_reason import Loss, Place
from .trace import BGP, CAPTURE, FLOWS, Walk, missed, passed, unchecked_among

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
    """Of the walks through each uplink, the one that packets take, with what BGP announces. An idle gateway is never blamed."""
    walk = max(walks, key=_progress)
    return _inbound(walk, walks) if walk.direction.sender.outside else walk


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


def _inbound(walk: Walk, walks: Sequence[Walk]) -> Walk:
    """The walk with what decides whether the outside sends packets to the cloud at all."""
    direction = walk.direction
    gateways = [other.direction.sender for other in walks]
    nothing_enters = walk.loss is not None and not direction.entering
    if nothing_enters:
        dead = [other.direction.sender for other in walks if other.place is Place.UPLINK_DOWN and other is not walk]
        walk = walk.doubting(*(phrase("trace_answer.other_uplink", tap=site.interface, x=site.where) for site in dead))
    return _with_announcement(walk, gateways, nothing_enters) if direction.receiver.end["floating"] else walk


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


def refined(loss: Loss, receiver: Site) -> Place:
    """The place, made more exact for packets to the outside that are lost on a host."""
    if not receiver.outside or loss.place not in _ON_A_HOST:
        return loss.place
    at_uplink = loss.place is Place.TAP_DROPS
    if loss.reason:
        return Place.UPLINK_DROPS if at_uplink else loss.place
    if receiver.bgp_routers and all(map(_has_learnt_nothing, receiver.bgp_routers)):
        return Place.NO_PREFIXES
    return Place.NOT_OUT if at_uplink else loss.place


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
    originates = any(route["best"] and is_in_network(route["network"], address) for route in routes["own"])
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
