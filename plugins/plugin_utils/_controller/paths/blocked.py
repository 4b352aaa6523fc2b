# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What stops all traffic between two ends by the topology alone, whatever the hosts saw. PRIVATE to the collection."""

from __future__ import annotations

from ....module_utils._host.facts.topology import Topology
from ..texts import t
from .answer import TAPS, Path, broken, with_another
from .ends import End, holds
from .walk import API, Walk

# Losses that neither a disabled port nor a missing route can cause, and that are therefore a fault of their own.
_INDEPENDENT = (*TAPS, "tap_filter", "wrong_address", "no_agent", "too_large", "lossy")


def corrected(path: Path, walk: Walk) -> Path | None:
    """The answer with a disabled port or a missing route as its reason; None if there is neither.

    path  the answer from flows, counters and captures, which only show the consequences: unanswered ARP, a silent VM, a detour
    walk  a fresh walk from the sender to the receiver
    """
    kind = _disabled_port(walk)
    if not kind and path["outcome"] != "works":
        kind = _missing_route(walk)
    if not kind:
        return None
    passed = [hop for hop in path["hops"] if hop["seen"]]
    blocked = broken(kind, walk, passed + walk.hops)
    return with_another(path, blocked) if path["kind"] in _INDEPENDENT else blocked


def _disabled_port(walk: Walk) -> str:
    """A disabled port stays active, and flows may still deliver to it. What comes from it is always dropped."""
    for site in (walk.a, walk.b):
        if site.end["admin_up"] is False and not site.end["outside"]:
            walk.at_receiver = site is walk.b
            walk.hop(site, t("hop.enabled", vm=site.name), False, API)
            return "port_down"
    return ""


def _missing_route(walk: Walk) -> str:
    ends = (walk.a.end, walk.b.end)
    if walk.is_bridged() or any(end["outside"] or end["asked"] in end["floating"] for end in ends):
        return ""
    for site in (walk.b, walk.a):
        if _has_no_route_to(walk.topology, site.end):
            walk.reason = t("drop.no_route_inside", routers=", ".join(site.end["routers"]), vm=site.name, network=site.end["network_name"])
            walk.hop(walk.a, t("hop.route_to", vm=site.name), False, API)
            return "no_route_inside"
    return ""


def _has_no_route_to(topology: Topology, end: End) -> bool:
    """Whether the routes of all routers on a VM's network are known, and none leads to it."""
    ports = topology["all_ports"] or ()
    router_ports = {port["peer"] for port in ports if port["device"] == end["network"] and port["peer"]}
    routers = {port["device"] for port in ports if port["id"] in router_ports}
    routes = [route for route in topology["routes"] or () if route["router"] in routers]
    # Every router has routes to its own addresses, so one without any was not asked.
    all_known = bool(routers) and routers == {route["router"] for route in routes}
    if not all_known or not end["addresses"]:
        return False
    onto_network = [route["destination"] for route in routes if route["type"] == "normal" and route["port"] in router_ports]
    return not any(holds(network, address) for network in onto_network for address in end["addresses"])
