# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether hosts that must reach each other are in one tunnel zone.

An agent drops packets for a host that shares no zone with it. Hosts must reach each other if they have ports on the same virtual bridge,
and gateways must reach hosts with VMs.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated

from ...topology.model import ZoneMember
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .tunnels import overlay_zones, zone_label


class ZoneReachability(HostEntry, kw_only=True):
    zone_count: Annotated[int | None, "Overlay zones that it is in (count)."] = None
    zones: Annotated[list[str] | None, "Their names."] = None
    apart: Annotated[list[str] | None, "The first of the hosts that it must reach and cannot."] = None
    apart_count: Annotated[int | None, "How many they are (count)."] = None
    apart_zone: Annotated[str | None, "UUID of a zone of the first of them."] = None
    host_id: Annotated[str | None, "The host's UUID; only if there are such hosts."] = None
    address: Annotated[str | None, "Its tunnel address in its own zone; only if there are such hosts."] = None


_Zones = frozenset[str]  # the IDs of one host's zones
_COMMAND_IDS = ("topology.rest", "topology.rest_details")
_SHOWN_HOSTS = 3


@fleet_fact("zone_company")
def build_zone_company(fleet: Fleet) -> Built[Iterable[ZoneReachability]]:
    """Every agent host, with the hosts that it must reach and shares no tunnel zone with: those with ports of the same virtual bridge, for
    a gateway those with VMs. Of two separated groups, the one whose zones have fewer hosts is reported.
    """
    shared = fleet.shared("topology.rest")
    return _zone_reachability(fleet), about(shared=shared)


def _zone_reachability(fleet: Fleet) -> list[ZoneReachability]:
    """One entry per agent host, with the required peers that share no zone with it."""
    zones_by_host = _zones_by_host(fleet)
    if zones_by_host is None:
        return [_unknown(host, fleet.topology.origin.reason) for host in fleet.agents]
    unreachable, is_complete = _unreachable_peers(fleet, zones_by_host)
    overlay = overlay_zones(fleet)
    entries = []
    for host in fleet.agents:
        zone_ids = zones_by_host.get(host.name)
        if zone_ids is None:
            entries.append(_unknown(host, f"the ID of {host.name} in NSDB is unknown"))
            continue
        zone_names = [zone_label(overlay[zone_id]) for zone_id in sorted(zone_ids)]
        peers = sorted(unreachable.get(host.name, ()))
        entry = _reachability(fleet, host, zone_names, peers, is_complete)
        if peers:
            member = _membership(fleet, host, zone_ids)
            entry.apart_zone = min(zones_by_host[peers[0]], default=None)
            entry.host_id = member.host_id if member else None
            entry.address = member.address if member else None
        entries.append(entry)
    return entries


def _membership(fleet: Fleet, host: Host, zone_ids: _Zones) -> ZoneMember | None:
    members = (member for member in fleet.topology.zone_members.known if member.zone_id in zone_ids)
    return next((member for member in members if fleet.member(member.host_id) == host.name), None)


def _unknown(host: Host, reason: str) -> ZoneReachability:
    return ZoneReachability(host=host.name, reason=reason)


def _reachability(fleet: Fleet, host: Host, zone_names: list[str], unreachable: list[str], is_complete: bool) -> ZoneReachability:
    entry = ZoneReachability(
        host=host.name,
        zone_count=len(zone_names),
        zones=zone_names,
    )
    if unreachable or is_complete:
        entry.apart = unreachable[:_SHOWN_HOSTS]
        entry.apart_count = len(unreachable)
    else:
        entry.reason = fleet.topology.origin.reason or "the list of virtual ports is incomplete"
    return entry


def _zones_by_host(fleet: Fleet) -> dict[str, _Zones] | None:
    """Each agent host's overlay zones, omitting hosts whose ID is unknown."""
    members = fleet.topology.zone_members
    if not members.was_read or not fleet.topology.zones.was_read:
        return None
    overlay = overlay_zones(fleet)
    zones: dict[str, set[str]] = {}
    for member in members.known:
        if member.zone_id in overlay:
            name = fleet.member(member.host_id)
            zones.setdefault(name, set()).add(member.zone_id)
    identified = set(map(fleet.member, fleet.by_id))
    return {host.name: frozenset(zones.get(host.name, ())) for host in fleet.agents if host.name in identified}


def _unreachable_peers(fleet: Fleet, zones_by_host: dict[str, _Zones]) -> tuple[dict[str, set[str]], bool]:
    """By host, the hosts that it must reach and cannot; and whether the evidence for that is complete."""
    is_complete = fleet.knows_zones(*_COMMAND_IDS)
    host_counts = Counter(filter(None, zones_by_host.values()))
    if len(host_counts) <= 1:
        # All hosts are in the same zones, so the ports don't matter.
        return {}, is_complete
    unreachable: dict[str, set[str]] = {}
    for hosts_by_zones in _hosts_on_bridges(fleet, zones_by_host):
        _add_split_bridge(unreachable, hosts_by_zones, host_counts)
    for host in fleet.agents:
        if host.is_in("gateway"):
            unreachable.setdefault(host.name, set()).update(_unreachable_computes(fleet, host, zones_by_host))
    return unreachable, is_complete and fleet.topology.ports.was_read and not fleet.topology.is_part


def _hosts_on_bridges(fleet: Fleet, zones_by_host: dict[str, _Zones]) -> Iterable[dict[_Zones, set[str]]]:
    """For each bridge, the hosts with ports on it, grouped by their zones."""
    bridges: dict[str | None, dict[_Zones, set[str]]] = {}
    for port in fleet.topology.ports.values():
        name = fleet.member(port.host_id or "")
        zones = zones_by_host.get(name)
        if port.kind == "bridge" and zones:
            hosts_by_zones = bridges.setdefault(port.device_id, {})
            hosts_by_zones.setdefault(zones, set()).add(name)
    return bridges.values()


def _add_split_bridge(unreachable: dict[str, set[str]], hosts_by_zones: dict[_Zones, set[str]], host_counts: Counter[_Zones]) -> None:
    """Record the hosts that share this bridge but no zone. Of two groups, the one whose zones have fewer hosts is reported."""
    for zones, names in hosts_by_zones.items():
        for other_zones, other_names in hosts_by_zones.items():
            if zones.isdisjoint(other_zones) and host_counts[zones] <= host_counts[other_zones]:
                for name in names:
                    unreachable.setdefault(name, set()).update(other_names)


def _unreachable_computes(fleet: Fleet, gateway: Host, zones_by_host: dict[str, _Zones]) -> set[str]:
    """All compute hosts, if a gateway shares a zone with none of them."""
    gateway_zones = zones_by_host.get(gateway.name)
    if not gateway_zones:
        return set()
    computes = {host.name for host in fleet.agents if host.is_in("compute") and zones_by_host.get(host.name)}
    if any(zones_by_host[name] & gateway_zones for name in computes):
        return set()
    return computes
