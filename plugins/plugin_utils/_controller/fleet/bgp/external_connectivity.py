# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise the external connectivity of the whole cloud. uplink_traffic.py evaluates each uplink separately."""

from __future__ import annotations

from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.links import Delta
from ..agent.bindings import Binding
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet


class Outside(Struct, kw_only=True):
    """The cloud's uplinks and their total traffic."""

    uplinks: Annotated[list[str] | None, "The uplinks of virtual routers, as 'INTERFACE on HOST'."] = None
    sees_all_uplinks: Annotated[bool, "No live host outside the inventory has a port of these routers, as far as NSDB is known."]
    has_static_default: Annotated[bool, "NSDB shows that one of these routers has a default route that was not learned by BGP."]
    sampled_twice: Annotated[bool | None, "The counters of all uplinks were sampled twice."] = None
    sent: Annotated[int | None, "Packets that left by the uplinks between the two samples (count)."] = None
    received: Annotated[int | None, "Packets that came in by them (count)."] = None
    seconds: Annotated[float | None, "Time between the samples, in seconds."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


@fleet_fact("outside")
def build_outside(fleet: Fleet, router_bindings: list[Binding]) -> Built[Outside]:
    """Summarise the traffic between the cloud and external networks."""
    router_by_port = {port.id: port.device_id for port in fleet.topology.router_ports}
    uplinks = [binding for binding in router_bindings if binding.purpose == "uplink" and binding.key in router_by_port]
    routers = {router_by_port[uplink.key] for uplink in uplinks}
    edge_ports = {port_id for port_id, router in router_by_port.items() if router in routers}
    outside = Outside(
        uplinks=[f"{uplink.interface} on {uplink.host}" for uplink in uplinks],
        sees_all_uplinks=not _is_bound_elsewhere(fleet, edge_ports),
        has_static_default=_has_static_default(fleet, routers),
    )
    if not fleet.topology.ports.was_read or not fleet.topology.bindings.was_read:
        outside.uplinks = None
        outside.reason = fleet.topology.origin.reason
    else:
        _add_traffic(outside, fleet, uplinks)
    shared = [{"host": host, "item": "underlay.ip_link"} for host in sorted({uplink.host for uplink in uplinks})]
    return outside, about(shared=shared)


def _is_bound_elsewhere(fleet: Fleet, port_ids: set[str]) -> bool:
    """Return whether any of these ports is bound to a host that is outside the inventory and not known to be dead."""
    return any(not binding.host and binding.port in port_ids and not fleet.is_agent_dead(binding.host_id) for binding in fleet.bindings)


def _has_static_default(fleet: Fleet, routers: set[str]) -> bool:
    """Return whether any of these routers (UUIDs) has a forwarding default route that was not learned by BGP."""
    defaults = [route for route in fleet.topology.routes.known if route.destination == "0.0.0.0/0" and route.type == "normal"]
    return any(route.router_id in routers and route.learned is False for route in defaults)


def _add_traffic(outside: Outside, fleet: Fleet, uplinks: list[Binding]) -> None:
    """Fill in the total packets that the uplinks sent and received between the two counter samples.

    If it is unknown whether one of the interfaces exists, only the reason is set.
    """
    deltas: list[Delta | None] = []
    for uplink in uplinks:
        host = fleet.by_name[uplink.host]
        if uplink.link_exists is None:
            outside.reason = f"{host.name}: {host.why_missing('links')}"
            return
        link = (host.links or {}).get(uplink.interface)
        if link:
            deltas.append(link["delta"])
    measured = [delta for delta in deltas if delta and delta["rx_packets"] is not None]
    outside.sampled_twice = len(measured) == len(deltas)
    outside.sent = sum(delta["tx_packets"] or 0 for delta in measured)
    outside.received = sum(delta["rx_packets"] or 0 for delta in measured)
    outside.seconds = max((delta["seconds"] for delta in measured), default=0)
