# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether hosts that must reach each other are in one tunnel zone.

An agent drops packets for a host that shares no zone with it. Hosts must reach each other if they have ports on the same virtual bridge,
and gateways must reach hosts with VMs.
"""

from __future__ import annotations

from collections import Counter
from typing import Annotated, TypedDict

from ..entry import HostEntry
from ..hosts import Entry, Fleet, Host, Lists, about
from .tunnels import overlay_zones


class ZoneReachability(HostEntry):
    zone_count: Annotated[int | None, "Overlay zones that it is in (count)."]
    zones: Annotated[list[str] | None, "Their names."]
    apart: Annotated[list[str] | None, "The first of the hosts that it must reach and cannot."]
    apart_count: Annotated[int | None, "How many they are (count)."]


class ZoneFacts(TypedDict):
    zone_company: Annotated[
        list[ZoneReachability],
        "Every agent host, with the hosts that it must reach and shares no tunnel zone with: those with ports of the same virtual"
        " bridge, for a gateway those with machines. Of two groups that are apart the one in the zones with fewer hosts is told.",
    ]


_Zones = frozenset[str]
_LISTS = ("overlay.tunnel_zones", "topology.rest", "topology.rest_details")
_SHOWN = 3


def build(fleet: Fleet) -> Lists:
    shared = [*fleet.shared("overlay.tunnel_zones"), *fleet.shared("topology.rest")]
    return {"zone_company": (_zone_reachability(fleet), about("known", "", (), shared))}


def _zone_reachability(fleet: Fleet) -> list[Entry]:
    """One entry per agent host, with the required peers that share no zone with it."""
    zones = _zones_of(fleet)
    if zones is None:
        return [_entry(host, None, None, None, fleet.topology_reason) for host in fleet.agents]
    names = {key: str(zone["name"] or key) for key, zone in overlay_zones(fleet).items()}
    sizes = Counter(mine for mine in zones.values() if mine)
    # With one zone for all there is nothing to compare, whatever the ports are.
    several = len(sizes) > 1
    ports = fleet.topology["all_ports"] if several else []
    apart = _by_bridge(fleet, zones, sizes) if several and ports is not None else {}
    for host in fleet.agents:
        if several and host.is_in("gateway"):
            apart.setdefault(host.name, set()).update(_without_machines(fleet, host, zones))
    sure = fleet.is_complete(*_LISTS) and ports is not None
    entries = []
    for host in fleet.agents:
        mine = zones.get(host.name)
        others = sorted(apart.get(host.name, ()))
        reason = None if mine is not None else f"the ID of {host.name} in NSDB is unknown"
        if mine is not None and not others and not sure:
            reason = fleet.topology_reason if fleet.topology_reason else "the list of virtual ports is incomplete"
        told = others if others or (sure and mine is not None) else None
        entries.append(_entry(host, mine, [names[one] for one in sorted(mine or ())], told, reason))
    return entries


def _entry(host: Host, zones: _Zones | None, names: list[str] | None, apart: list[str] | None, reason: str | None) -> Entry:
    return {
        "host": host.name,
        "zone_count": None if zones is None else len(zones),
        "zones": None if zones is None else names,
        "apart": None if apart is None else apart[:_SHOWN],
        "apart_count": None if apart is None else len(apart),
        "reason": reason,
    }


def _zones_of(fleet: Fleet) -> dict[str, _Zones] | None:
    """Each agent host's overlay zones, omitting hosts whose identity is unknown."""
    members = fleet.topology["members"]
    if members is None or fleet.topology["zones"] is None:
        return None
    overlay = overlay_zones(fleet)
    found = {name: set[str]() for holders in fleet.by_id.values() for name in holders if len(holders) == 1}
    for member in members:
        name, zone = fleet.member(str(member["host_id"])), str(member["zone"])
        if name in found and zone in overlay:
            found[name].add(zone)
    agents = {host.name for host in fleet.agents}
    return {name: frozenset(zones) for name, zones in found.items() if name in agents}


def _by_bridge(fleet: Fleet, zones: dict[str, _Zones], sizes: Counter[_Zones]) -> dict[str, set[str]]:
    """Hosts that share a bridge but no zone. Maps each host in a smaller zone to the hosts it cannot reach."""
    bridges: dict[str, dict[_Zones, set[str]]] = {}
    for port in fleet.topology["all_ports"] or ():
        name = fleet.member(str(port["host_id"] or ""))
        if port["kind"] == "bridge" and zones.get(name):
            bridges.setdefault(str(port["device"]), {}).setdefault(zones[name], set()).add(name)
    apart: dict[str, set[str]] = {}
    for groups in bridges.values():
        for mine, hosts in groups.items():
            others = [other for theirs, other in groups.items() if not theirs & mine and sizes[theirs] >= sizes[mine]]
            for name in hosts if others else ():
                apart.setdefault(name, set()).update(*others)
    return apart


def _without_machines(fleet: Fleet, gateway: Host, zones: dict[str, _Zones]) -> set[str]:
    """All compute hosts, if a gateway shares a zone with none of them."""
    computes = [host.name for host in fleet.agents if host.is_in("compute") and zones.get(host.name)]
    mine = zones.get(gateway.name)
    if not mine or any(zones[name] & mine for name in computes):
        return set()
    return set(computes)
