# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the uplink that traffic with the outside takes, and add routing and BGP. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._host.facts.bgp import Router
from ..texts import t
from .ends import Site, holds
from .walk import API, BGP, CAPTURE, FLOWS, Walk, best_route


def taken(walks: list[Walk]) -> Walk:
    """Of the walks through each uplink, the one that packets take, with the routing at the edge. An idle gateway is never blamed."""

    def progress(walk: Walk) -> tuple[int, ...]:
        seen = [hop["seen"] for hop in walk.hops]
        carried = any(hop["seen"] and hop["evidence"] in (FLOWS, CAPTURE) and hop["host"] == walk.b.where for hop in walk.hops)
        idle = walk.stop == "wrong_host" or (walk.stop == "uplink_down" and not carried)
        return walk.entered, carried and not walk.stop, not idle, walk.stop == "at_uplink", None in seen and not carried, seen.count(True)

    walk = max(walks, key=progress)
    if walk.a.end["outside"] and walk.stop and not walk.entered:
        dead = [one.a for one in walks if one.stop == "uplink_down" and one is not walk]
        walk.doubts += [t("trace_answer.other_uplink", tap=site.end["interface"], x=site.where) for site in dead]
    if walk.b.end["outside"] and (route := best_route(walk.topology, walk.b)) and route[0] and not walk.stop:
        walk.hop(walk.b, route[1], True, API)
    if walk.a.end["outside"] and walk.b.end["floating"]:
        address = walk.b.end["floating"][0]
        states = {one.a.where: _announces(one.a, address) for one in walks}
        missing = set(states.values()) == {False} and not walk.entered and walk.stop in ("never_came", "at_uplink", "lost_between")
        if missing:
            walk.hops, walk.stop, walk.wrong = [], "not_announced", address
        if walk.stop and not walk.entered and not any(states.values()):
            walk.doubts += sorted({text for one in walks for text in _bgp_obstacles(one.a)})
        if missing or states[walk.a.where]:
            walk.hop(walk.a, t("hop.announced", address=address), not missing, BGP)
            walk.hops.insert(0, walk.hops.pop())
    elif walk.a.end["outside"] and walk.way == "there" and walk.stop and not walk.entered and _is_private(walks):
        walk.hops, walk.stop, walk.at_receiver = [], "no_floating", False
        walk.hop(walk.b, t("hop.floating", vm=walk.b.name), False, API)
    return walk


def _is_private(walks: list[Walk]) -> bool:
    """Whether the receiver is known to have no floating address, and the gateways not to announce its fixed ones."""
    copy, addresses = walks[0].topology["neutron_copy"], walks[0].b.end["addresses"]
    announced = {_announces(one.a, address) for one in walks if one.a.facts for address in addresses}
    return bool(copy and copy["floating_ips"] is not None) and announced == {False}


def at_the_edge(kind: str, walk: Walk) -> str:
    """The place, made more exact for packets to the outside that are lost on a host without a known reason."""
    if not walk.b.end["outside"] or kind not in ("dropped", "stuck", "dropped_there", "not_delivered", "tap_drops"):
        return kind
    if walk.fix or walk.reason not in ("", t("drop.unknown")):
        return "uplink_drops" if kind == "tap_drops" else kind
    if (best_route(walk.topology, walk.b) or (None,))[0] is False:
        return "no_route"
    # Up to 2015.06 the API does not list learnt routes.
    if (routers := _routers(walk.b)) and all(
        one["peers"] and not any(peer["prefixes_received"] for peer in one["peers"]) for one in routers
    ):
        return "no_prefixes"
    return "not_out" if kind == "tap_drops" else kind


def _announces(gateway: Site, address: str) -> bool | None:
    """Whether a gateway originates a route for the address and sends it to a peer; None: not known, or it has no BGP."""

    def announces(router: Router) -> bool | None:
        routes, peers = router["routes"], router["peers"]
        if routes is None or peers is None or not routes["complete"]:
            return None
        sends = any(one["state"] == "established" and one["prefixes_sent"] != 0 for one in peers)
        if not sends or not any(one["best"] and holds(one["network"], address) for one in routes["own"]):
            return False
        return None if router["filters_out"] else True

    states = set(map(announces, _routers(gateway)))
    return True if True in states else False if states == {False} else None


def _routers(gateway: Site) -> list[Router]:
    bgp = gateway.facts and gateway.facts.get("bgp")
    return bgp["routers"] if bgp else []


def _bgp_obstacles(gateway: Site) -> Iterator[str]:
    """Sentences about what a gateway's configuration does to hold announcements back."""
    for router in _routers(gateway):
        for peer in router["peers"] or ():
            if peer["state"] == "idle_admin":
                yield t("trace_answer.bgp_shutdown", x=gateway.where, peer=peer["address"])
            elif peer["state"] == "established" and router["filters_out"]:
                yield t("trace_answer.bgp_filter", x=gateway.where, peer=peer["address"])
