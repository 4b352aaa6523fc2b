# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why an agent drops packets: the virtual topology, its tracer, or what the simulation cannot know. PRIVATE to the collection."""

from __future__ import annotations

from dataclasses import replace

from ...topology.explain.remedies import Command
from ..endpoints.attachment import Site
from ..observe.measurements import Direction
from ..phrases import Text, phrase
from .drop_reason import Loss, Place


def why_dropped(direction: Direction) -> Loss:
    """The loss in the sender's agent. It has a reason if one is known, and a fix if that is certain."""
    for explanation in (_by_topology, _by_tracer, _disabled_port, _no_tunnel_zone, _foreign_mac, _no_router_mac):
        if loss := explanation(direction):
            return loss
    return _compared(direction, Loss(Place.DROPPED))


def _dropped(reason: Text, fix: Text = "") -> Loss:
    return Loss(Place.DROPPED, reason=reason, fix=fix)


def _compared(direction: Direction, loss: Loss) -> Loss:
    """The loss with a simulation that contradicts it, if the packets are known well enough for that."""
    simulation = direction.simulation
    is_contradicted = simulation.reaches and not simulation.traffic.is_assumed and direction.way == "there"
    return replace(loss, simulation=simulation) if is_contradicted else loss


def _by_topology(direction: Direction) -> Loss | None:
    simulation = direction.simulation
    if simulation.decision is None or simulation.loses_reply != (direction.way == "back"):
        return None
    return replace(_dropped(simulation.decision.text, simulation.decision.fix), simulation=simulation)


def _by_tracer(direction: Direction) -> Loss | None:
    traced = direction.traced
    return _compared(direction, _dropped(traced.dropped, traced.fix)) if traced.dropped else None


def disabled_end(direction: Direction) -> Site | None:
    """The VM whose port is administratively down."""
    return next((site for site in (direction.sender, direction.receiver) if site.end["admin_up"] is False and not site.outside), None)


def _disabled_port(direction: Direction) -> Loss | None:
    site = disabled_end(direction)
    if site is None:
        return None
    return _dropped(phrase("drop.port_down", vm=site.name), phrase("trace_fix.port_down", port=Command.of(site.end["port"])))


def _no_tunnel_zone(direction: Direction) -> Loss | None:
    if direction.is_local or not direction.context.topology["members"]:
        return None
    for site in (direction.receiver, direction.sender):
        if site.end["host_id"] and not site.tunnel_addresses:
            zones = {member["zone"] for member in direction.context.topology["members"]}
            zone = zones.pop() if len(zones) == 1 else "ZONE"
            fix = phrase("trace_fix.no_zone", x=site.where, host_id=Command.of(site.end["host_id"]), zone=Command.of(zone))
            return _dropped(phrase("drop.no_zone", host=site.where), fix)
    return None


def _foreign_mac(direction: Direction) -> Loss | None:
    sender = direction.sender
    mac = direction.other_mac("from_mac", sender)
    if not mac:
        return None
    # Only a port with filters has the anti-spoofing rules that make this certain.
    address = next(iter(sender.end["addresses"]), "ADDRESS")
    options = Command.of("--allowed-address", f"ip-address={address},mac-address={mac}", sender.end["port"])
    fix = phrase("trace_fix.foreign_mac", vm=sender.name, options=options)
    return _dropped(phrase("drop.foreign_mac", mac=mac), fix if sender.end["filtered"] else "")


def _no_router_mac(direction: Direction) -> Loss | None:
    if direction.is_bridged or direction.sender.outside:
        return None
    macs = set(filter(None, direction.macs("to_mac")))
    if macs - {direction.receiver.end["mac"]} and macs.isdisjoint(port["mac"] for port in direction.context.ports):
        return _dropped(phrase("drop.no_router_mac", vm=direction.sender.name, mac=min(macs)))
    return None
