# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why an agent drops packets, as far as the topology or a tracer says. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from . import edge, security
from .direction import Direction
from .phrases import Text, phrase
from .places import Loss, Place
from .services import Service
from .sites import Site


def why_dropped(direction: Direction, services: Sequence[Service]) -> Loss:
    """The loss of these services in the sender's agent. It has a reason if one is known, and a fix if that is certain."""
    loss = _disabled(direction) or _filtered(direction, services)
    for guess in (_no_tunnel_zone, _no_way_out, _no_router, _foreign_mac, _no_router_mac):
        loss = loss or guess(direction)
    return loss or Loss(Place.DROPPED)


def refusal(direction: Direction) -> tuple[Text, ...]:
    """A sentence if the security groups refuse new connections of the traced service; older ones and probes may still pass."""
    allowed, words = security.verdict(direction.context.topology, direction.sender.end, direction.receiver.end, direction.service)
    return (phrase("trace_answer.groups_refuse", reason=words),) if allowed is False else ()


def _dropped(reason: Text, fix: Text = "") -> Loss:
    return Loss(Place.DROPPED, reason=reason, fix=fix)


def _disabled(direction: Direction) -> Loss | None:
    sites = (direction.sender, direction.receiver)
    for site in sites:
        if site.end["admin_up"] is False:
            return _dropped(phrase("drop.port_down", vm=site.name), phrase("trace_fix.port_down", port=site.end["port"]))
    networks = {site.end["network"] for site in sites}
    for bridge in direction.context.topology["bridges"] or ():
        if bridge["id"] in networks and bridge["admin_up"] is False:
            name = bridge["name"] or bridge["id"]
            return _dropped(phrase("drop.network_down", network=name), phrase("trace_fix.network_down", network=bridge["id"]))
    return None


def _filtered(direction: Direction, services: Sequence[Service]) -> Loss | None:
    # Security groups let replies through.
    if direction.way != "there":
        return None
    sender, receiver = _as_seen(direction, direction.sender), _as_seen(direction, direction.receiver)
    verdicts = [security.verdict(direction.context.topology, sender.end, receiver.end, service) for service in services]
    traced = direction.traced
    if {allowed for allowed, _words in verdicts} == {False}:
        return _dropped("; ".join(filter(None, (traced.dropped, verdicts[0][1]))), phrase("trace_fix.rule"))
    return _dropped(traced.dropped, traced.fix) if traced.dropped else None


def _as_seen(direction: Direction, site: Site) -> Site:
    """The site; for any outside address, with those that the dropped packets have."""
    if not site.outside or site.end["addresses"]:
        return site
    return replace(site, end={**site.end, "addresses": direction.dropped_addresses})


def _no_tunnel_zone(direction: Direction) -> Loss | None:
    if direction.is_local or not direction.context.topology["members"]:
        return None
    for site in (direction.receiver, direction.sender):
        if site.end["host_id"] and not site.tunnel_addresses:
            return _dropped(phrase("drop.no_zone", host=site.where), phrase("trace_fix.no_zone", x=site.where))
    return None


def _no_way_out(direction: Direction) -> Loss | None:
    if direction.receiver.outside and edge.has_no_route(direction.context, _as_seen(direction, direction.receiver)):
        return _dropped(phrase("drop.no_route"), phrase("trace_fix.no_route"))
    return None


def _no_router(direction: Direction) -> Loss | None:
    ends = (direction.sender.end, direction.receiver.end)
    networks = {end["network"] for end in ends} - {""}
    if len(networks) == 2 and not all(end["routers"] for end in ends):
        return _dropped(phrase("drop.no_router"))
    return None


def _foreign_mac(direction: Direction) -> Loss | None:
    sender = direction.sender
    mac = direction.other_mac("from_mac", sender)
    if not mac:
        return None
    # Only a port with filters has the anti-spoofing rules that make this certain.
    fix = phrase("trace_fix.foreign_mac", vm=sender.name, mac=mac, port=sender.end["port"])
    return _dropped(phrase("drop.foreign_mac", mac=mac), fix if sender.end["filtered"] else "")


def _no_router_mac(direction: Direction) -> Loss | None:
    if direction.is_bridged or direction.sender.outside:
        return None
    macs = set(filter(None, direction.macs("to_mac")))
    if macs - {direction.receiver.end["mac"]} and macs.isdisjoint(port["mac"] for port in direction.context.ports):
        return _dropped(phrase("drop.no_router_mac", vm=direction.sender.name, mac=min(macs)))
    return None
