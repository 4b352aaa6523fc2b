# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count each gateway's uplinks and established BGP sessions, and summarise all gateways."""

from __future__ import annotations

from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...three_valued import certain
from ..agent.bindings import Binding
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .daemons import (
    are_sessions_known,
    as_numbers_by_router,
    bgp_hosts,
    daemons_of,
    has_peers,
    nsdb_lists_as_numbers,
    why_daemons_are_unknown,
)
from .speakers import count_uplink_sessions


class Gateway(HostEntry, kw_only=True):
    """The number of BGP uplinks, namespaces and sessions on one gateway."""

    bgp_uplinks: Annotated[int | None, "Ports of virtual routers with an AS number that are bound to this host."] = None
    router_ids: Annotated[list[str] | None, "UUIDs of the routers of those ports."] = None
    namespaces: Annotated[int | None, "Namespaces for BGP."] = None
    established: Annotated[int | None, "Established sessions."] = None
    numbers_told: Annotated[bool | None, "Whether NSDB lists the AS numbers of routers (since 5.0)."] = None


class BgpSummary(Struct, kw_only=True):
    """The gateways with and without a BGP session."""

    gateways: Annotated[int, "Gateways."]
    working: Annotated[list[str] | None, "Gateways with an established session."] = None
    working_count: Annotated[int | None, "Their number; null if none was found and a gateway's sessions are unknown."] = None
    without: Annotated[list[str] | None, "Gateways without an established session."] = None
    without_count: Annotated[int | None, "Their number; null if none was found and a gateway's sessions are unknown."] = None
    uses_bgp: Annotated[bool | None, "Whether any gateway has a BGP namespace or uplink."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


@fleet_fact("gateways")
def build_gateways(fleet: Fleet, router_bindings: list[Binding]) -> Built[list[Gateway]]:
    """List every MidoNet gateway."""
    uplinks = _routers_of_bgp_uplinks(fleet, router_bindings) if _are_uplinks_known(fleet) else None
    gateways = []
    for host in fleet.in_group("gateway"):
        routers = None if uplinks is None else uplinks.get(host.name, [])
        gateways.append(_gateway_entry(fleet, host, routers))
    return gateways, about(evidence=["bgp.namespaces", "bgp.summary"], shared=fleet.topology_evidence("topology.rest"))


@intermediate("groups_left_out")
def assume_whole_groups() -> list[str]:
    """Return no group. A recorded run overrides this with the groups of the hosts that it has left out."""
    return []


@fleet_fact("bgp")
def build_bgp(fleet: Fleet, gateways: list[Gateway], groups_left_out: list[str]) -> Built[BgpSummary | None]:
    """Summarise the BGP sessions of all gateways; null if the run has no gateway."""
    # Gateways without an agent are summarised only in a fleet that has no others.
    summarised = gateways or [_gateway_entry(fleet, host, routers=[]) for host in bgp_hosts(fleet)]
    if not summarised:
        return None, about("not_applicable", "the fleet has no gateways")
    summary = _summarise(summarised, lacks_gateways="gateway" in groups_left_out)
    return summary, about(shared=[{"host": gateway.host, "item": "bgp.summary"} for gateway in summarised])


def _are_uplinks_known(fleet: Fleet) -> bool:
    """Return whether the topology shows all BGP uplinks, which requires all routers with their AS numbers, ports and bindings."""
    if not fleet.topology.ports.was_read or not fleet.topology.bindings.was_read:
        return False
    if not nsdb_lists_as_numbers(fleet):
        return False
    # A truncated list of routers, ports or bindings may hide uplinks.
    return fleet.knows_routers("topology.rest", "topology.rest_details")


def _routers_of_bgp_uplinks(fleet: Fleet, bindings: list[Binding]) -> dict[str, list[str]]:
    """Return, by host, the router of each bound port, if it has an AS number and is not known to lack peers."""
    host_by_port = {binding.key: binding.host for binding in bindings}
    bgp_routers = {router for router in as_numbers_by_router(fleet) if has_peers(fleet, router) is not False}
    uplinks: dict[str, list[str]] = {}
    for port in fleet.topology.router_ports:
        if port.id in host_by_port and port.device_id in bgp_routers:
            uplinks.setdefault(host_by_port[port.id], []).append(port.device_id)
    return uplinks


def _gateway_entry(fleet: Fleet, host: Host, routers: list[str] | None) -> Gateway:
    """Build the entry that counts a gateway's BGP daemons and working sessions. A count of 0 from incomplete output becomes None.

    Args:
        routers: The router of each BGP uplink that NSDB binds to the host; None if unknown.
    """
    uplinks = None if routers is None else len(routers)
    gateway = Gateway(
        host=host.name, bgp_uplinks=uplinks, router_ids=sorted(set(routers or ())), numbers_told=nsdb_lists_as_numbers(fleet)
    )
    daemons = daemons_of(host)
    if daemons is None:
        return replace(gateway, reason=why_daemons_are_unknown(host))
    all_sessions_known = all(map(are_sessions_known, daemons)) and host.is_complete("bgp", "bgp.namespaces", "bgp.summary")
    gateway.namespaces = certain(len(daemons), is_complete=host.is_complete("bgp", "bgp.namespaces"))
    gateway.established = certain(count_uplink_sessions(fleet, host, daemons), is_complete=all_sessions_known)
    if uplinks is None:
        gateway.reason = fleet.topology.origin.reason
    return gateway


def _summarise(gateways: list[Gateway], lacks_gateways: bool) -> BgpSummary:
    """Divide the gateways into those with and without a working BGP session, and name any whose sessions are unknown."""
    working = [gateway.host for gateway in gateways if gateway.established]
    without_session = [gateway.host for gateway in gateways if gateway.established == 0]
    unknown_reasons = {gateway.host: gateway.reason for gateway in gateways if gateway.established is None}
    if gateways and lacks_gateways:
        unknown_reasons["the other gateways"] = "this run leaves them out"
    summary = BgpSummary(
        gateways=len(gateways),
        working=working,
        working_count=certain(len(working), is_complete=not unknown_reasons),
        without=without_session,
        without_count=certain(len(without_session), is_complete=not unknown_reasons),
        uses_bgp=any(gateway.namespaces or gateway.bgp_uplinks for gateway in gateways),
    )
    if unknown_reasons:
        # If a gateway did not respond, the result is unknown unless another one settles it.
        summary.uses_bgp = summary.uses_bgp or None
        first_reason = next(iter(unknown_reasons.values())) or "no session was found"
        summary.reason = f"{', '.join(unknown_reasons)}: {first_reason}"
    return summary
