# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the first stage at which a BGP daemon stops a route.

To be announced, a route must be configured, in the table, valid, chosen as the best path, permitted by the filters, and sent. To be
learned, its address family must be negotiated, and it must be permitted, in the table, steady (not dampened), valid and chosen.
"""

from __future__ import annotations

from typing import Annotated, Literal

from msgspec import Struct

from .....module_utils._host.bgp.model import Peer, Routes
from .....module_utils._host.bgp.model import Router as Daemon
from ...network import ip
from .daemons import peers_of

Stage = Literal["negotiated", "configured", "in_table", "steady", "valid", "chosen", "has_policy", "permitted", "sent"]


class RouteStop(Struct, kw_only=True):
    """The point at which a BGP daemon stops a route."""

    stage: Annotated[Stage, "The first stage that it fails."]
    detail: Annotated[str | None, "The filter, next hop or peer that stops it; null if there is none or it is unknown."] = None


_FIRST_UPDATE_S = 60  # by then, a new session has sent its routes


def outward_stop(daemon: Daemon, routes: Routes, network: str) -> RouteStop | None:
    """Return the first requirement for being announced that a network fails.

    In order, it must be "configured", "in_table", "valid", "chosen" as the best path, and then get through to a peer.

    Args:
        network: A network in canonical CIDR notation.

    Returns:
        None if the network reaches at least one peer, or only waits for a session. If it reaches none, the reason for the first peer.
    """
    paths = [path for path in routes["own"] if normalise(path["network"]) == network]
    if not paths:
        is_unconfigured = daemon["configured"] is not None and network not in configured_networks(daemon)
        return RouteStop(stage="configured" if is_unconfigured else "in_table")
    if not any(path["best"] for path in paths):
        return RouteStop(stage="chosen" if any(path["valid"] for path in paths) else "valid")
    stops = [_stop_towards(daemon, routes, peer, network) for peer in _established_peers(daemon)]
    return stops[0] if stops and all(stops) else None


def _stop_towards(daemon: Daemon, routes: Routes, peer: Peer, network: str) -> RouteStop | None:
    """Return the requirement that a network fails for being announced to an established peer, or None if none is known to fail.

    The result names what is NOT met: "has_policy" if a required outbound policy is missing, "permitted" if a filter is in the way, and
    "sent" if the session has been up for a minute without sending any prefix. A filter is harmless if an aggregate covers the network.
    """
    if peer["policy_blocked"] and peer["prefixes_sent"] is None:
        return RouteStop(stage="has_policy")
    # The count of sent prefixes includes the peer's own routes, so only 0 proves anything.
    sends_nothing = peer["prefixes_sent"] == 0
    denying_filter = find_denying_filter(daemon, peer, "out", network)
    if denying_filter and not _sends_aggregate(daemon, routes, peer, network):
        return RouteStop(stage="permitted", detail=denying_filter)
    if sends_nothing and daemon["filters_out"]:
        return RouteStop(stage="permitted")
    if sends_nothing and (peer["uptime_s"] or 0) >= _FIRST_UPDATE_S:
        return RouteStop(stage="sent")
    return None


def _sends_aggregate(daemon: Daemon, routes: Routes, peer: Peer, network: str) -> bool:
    """Return whether the daemon may announce a larger network that contains this one to the peer instead."""
    inner = ip.network_or_none(network)
    for path in routes["own"]:
        outer = ip.network_or_none(path["network"])
        if not inner or not outer:
            continue
        is_aggregate = inner != outer and inner in outer
        if is_aggregate and path["best"] and not find_denying_filter(daemon, peer, "out", str(outer)):
            return True
    return False


def default_route_stop(daemon: Daemon, routes: Routes) -> RouteStop:
    """Return the first requirement that the default route fails, for a daemon that has none in use.

    The result names what is NOT met. A route in the table is not "steady" (it is dampened), not "valid", or not "chosen" as the best path.
    Without a route, IPv4 was not "negotiated" with a peer, the route is not "permitted" by an inbound filter, or it is not "in_table" for
    an unknown reason.
    """
    if routes["default"]:
        path = max(routes["default"], key=lambda path: path["valid"])
        if path["dampened"]:
            return RouteStop(stage="steady", detail=path["next_hop"])
        return RouteStop(stage="chosen" if path["valid"] else "valid", detail=path["next_hop"])
    for peer in _established_peers(daemon):
        # FRR prints NoNeg in place of the prefix count if the address family was not negotiated.
        if peer["prefixes_received"] is None and not peer["policy_blocked"] and "IPv6" not in (peer["family"] or ""):
            return RouteStop(stage="negotiated", detail=peer["address"])
        if denying_filter := find_denying_filter(daemon, peer, "in"):
            return RouteStop(stage="permitted", detail=denying_filter)
    return RouteStop(stage="in_table")


def find_denying_filter(daemon: Daemon, peer: Peer, direction: str, network: str = "0.0.0.0/0") -> str | None:
    """Return the configured filter that denies a network "in" from the peer or "out" to it, or None if none is known to."""
    if not daemon["configured"]:
        return None
    for denial in daemon["configured"]["denials"]:
        if denial["peer"] == peer["address"] and denial["direction"] == direction and normalise(denial["network"]) == network:
            return denial["filter"]
    return None


def _established_peers(daemon: Daemon) -> list[Peer]:
    return [peer for peer in peers_of(daemon) if peer["state"] == "established"]


def configured_networks(daemon: Daemon) -> list[str]:
    """Return the IPv4 networks that the daemon is configured to announce, sorted; empty if its configuration was not read."""
    if daemon["configured"] is None:
        return []
    return sorted({normalise(network) for network in daemon["configured"]["networks"] if ":" not in network})


def normalise(network: str) -> str:
    """Return a network in canonical CIDR notation. Invalid text is returned unchanged."""
    return str(ip.network_or_none(network) or network)
