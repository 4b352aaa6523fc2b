# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe tunnel zones, and find hosts that must reach each other but share no zone.

An agent drops packets for a host that shares no zone with it. Hosts must reach each other if they have ports on the same virtual bridge,
and gateways must reach hosts with VMs.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct

from ...grouping import group_by
from ...network import ip
from ...topology.explain.remedies import midonet_cli
from ...topology.model import Host as NsdbHost
from ...topology.model import Zone, ZoneMember
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..underlay.routing import routable_addresses, source_towards


class Overlay(Struct, kw_only=True):
    """A summary of the cloud's tunnel zones."""

    zones: Annotated[int | None, "Tunnel zones of any type."] = None
    overlay_zones: Annotated[int | None, "Tunnel zones of type gre or vxlan, which carry the overlay."] = None
    create_command: Annotated[str | None, "Without such a zone, a command that creates one with all agents; null if one is unknown."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class ZoneMembership(Struct, kw_only=True):
    """A host's overlay zones, with suggestions for joining or leaving one."""

    names: Annotated[list[str], "Names of the overlay zones that it is a member of."]
    types: Annotated[list[str], "Types of these zones."]
    likely_zone: Annotated[str | None, "If it is in no zone, UUID of the only one that fits."] = None
    likely_address: Annotated[str | None, "The only address of the host that fits that zone, unless a member has it."] = None
    spare_zone: Annotated[str | None, "If its zones differ in type, UUID of one that it can leave without losing a peer."] = None


class ZoneReachability(HostEntry, kw_only=True):
    """An agent host, and the hosts that it must reach but shares no tunnel zone with."""

    zone_count: Annotated[int | None, "Overlay zones that it is in (count)."] = None
    zones: Annotated[list[str] | None, "Their names."] = None
    apart: Annotated[list[str] | None, "The first of the hosts that it must reach and cannot."] = None
    apart_count: Annotated[int | None, "How many they are (count)."] = None
    apart_zone: Annotated[str | None, "UUID of a zone of the first of them."] = None
    host_id: Annotated[str | None, "The host's UUID; only if there are such hosts."] = None
    address: Annotated[str | None, "Its tunnel address in its own zone; only if there are such hosts."] = None


_ZoneIds = frozenset[str]  # the IDs of one host's zones
_OVERLAY_TYPES = ("gre", "vxlan")  # the zone types that carry tunnels between agents
_TOPOLOGY_COMMANDS = ("topology.rest", "topology.rest_details")
_SHOWN_HOSTS = 3
_NEW_ZONE_NAME = "overlay"
_MAX_NEW_MEMBERS = 30  # with more, the command would be too long to paste


@fleet_fact("overlay")
def build_overlay(fleet: Fleet) -> Built[Overlay | None]:
    """Count the tunnel zones, and suggest a command that creates one if none is of type gre or vxlan."""
    zones = fleet.topology.zones
    source = fleet.provenance_of(fleet.topology.zone_members)
    overlay = [zone for zone in zones.values() if zone.type in _OVERLAY_TYPES]
    may_be_truncated = not overlay and not fleet.knows_zones("topology.rest")
    if not zones.was_read or may_be_truncated:
        return Overlay(reason=fleet.topology.origin.reason), source
    return Overlay(zones=len(zones), overlay_zones=len(overlay), create_command=None if overlay else _create_command(fleet)), source


def _create_command(fleet: Fleet) -> str | None:
    """Write the midonet-cli command that creates a VXLAN zone with every live agent in NSDB, including agents outside the run.

    Returns:
        The command, or None if the zone's name is taken, an agent's address is unknown, or there are no agents or too many.
    """
    addresses = {agent.id: _underlay_address(fleet, agent) for agent in fleet.topology.hosts.values() if agent.alive}
    is_name_taken = any(zone.name == _NEW_ZONE_NAME for zone in fleet.topology.zones.values())
    if is_name_taken or not 0 < len(addresses) <= _MAX_NEW_MEMBERS or None in addresses.values():
        return None
    zone = ("tunnel-zone", "name", _NEW_ZONE_NAME)
    additions = [(*zone, "add", "member", "host", host_id, "address", address) for host_id, address in sorted(addresses.items())]
    return str(midonet_cli(("tunnel-zone", "create", "name", _NEW_ZONE_NAME, "type", "vxlan"), *additions))


def _underlay_address(fleet: Fleet, agent: NsdbHost) -> str | None:
    """Choose a tunnel address for an agent: its only routable one, or else its source address towards ZooKeeper, or else None."""
    addresses = routable_addresses(agent)
    if len(addresses) == 1:
        return addresses[0]
    host = fleet.by_name.get(fleet.name_by_host_id(agent.id))
    if host is None:
        return None
    for server in host.configured_servers("zookeeper"):
        source_address = source_towards(host, ip.host_of(server))
        if source_address:
            return source_address
    return None


def tunnel_address_candidates(fleet: Fleet, host: Host, member_addresses: Iterable[str | None]) -> set[str]:
    """Return the host's addresses that could be its tunnel address in a zone whose members have `member_addresses`.

    Addresses in a member's subnet are preferred. A host in a rack of its own has none. Then all of its IPv4 addresses qualify, except those
    in a subnet that other agents are also on, and evidently do not use for tunnels.
    """
    in_member_subnets = set(filter(None, (host.address_in_subnet_of(address or "") for address in member_addresses)))
    if in_member_subnets:
        return in_member_subnets
    others = (agent for agent in fleet.topology.hosts.values() if fleet.name_by_host_id(agent.id) != host.name)
    in_other_networks = {host.address_in_subnet_of(address) for agent in others for address in agent.addresses}
    return {assigned.address for assigned in host.own_addresses if ip.is_ipv4_address(assigned.address)} - in_other_networks


def overlay_zones(fleet: Fleet) -> dict[str, Zone]:
    """Return the GRE and VXLAN zones, which carry tunnels between agents, keyed by ID."""
    return {zone.id: zone for zone in fleet.topology.zones.values() if zone.id and zone.type in _OVERLAY_TYPES}


def zone_label(zone: Zone) -> str:
    """Return the zone's name, or its ID if it has none."""
    return zone.name or zone.id


def _memberships_by_id(fleet: Fleet) -> dict[str, list[ZoneMember]] | None:
    """Group the members of GRE and VXLAN zones by host ID, or return None if zones or members were not read."""
    members = fleet.topology.zone_members
    if not members.was_read or not fleet.topology.zones.was_read:
        return None
    overlay = overlay_zones(fleet)
    return group_by((member for member in members.known if member.zone_id in overlay), lambda member: member.host_id)


def zone_memberships(fleet: Fleet) -> dict[str, ZoneMembership]:
    """Map each agent host's inventory name to its overlay zones, omitting hosts whose zones are unknown.

    If all zones were read, the entry suggests a zone to leave for a host with mixed tunnel types, and a zone to join for a host without
    any.
    """
    memberships_by_id = _memberships_by_id(fleet)
    if memberships_by_id is None:
        return {}
    overlay = overlay_zones(fleet)
    memberships = {}
    for host in fleet.agents:
        host_ids = fleet.ids_by_name.get(host.name, ())
        zones = [overlay[member.zone_id] for host_id in host_ids for member in memberships_by_id.get(host_id, ())]
        if zones:
            types = sorted({str(zone.type) for zone in zones})
            spare_zone = _redundant_zone(zones) if len(types) > 1 and fleet.knows_zones(*_TOPOLOGY_COMMANDS) else None
            memberships[host.name] = ZoneMembership(names=sorted(map(zone_label, zones)), types=types, spare_zone=spare_zone)
        elif host_ids and fleet.knows_zones(*_TOPOLOGY_COMMANDS):
            zone_id, address = _likely_membership(fleet, host)
            memberships[host.name] = ZoneMembership(names=[], types=[], likely_zone=zone_id, likely_address=address)
    return memberships


def _redundant_zone(zones: list[Zone]) -> str | None:
    """Return the ID of a zone that a host can leave because a larger one of its `zones` has all the same members, or None.

    Zones with identical members do not qualify, because either may be the one that works.
    """
    members = {zone.id: {member.host_id for member in zone.members.known} for zone in zones}
    for zone_id, host_ids in members.items():
        if any(host_ids < other_host_ids for other_host_ids in members.values()):
            return zone_id
    return None


def _likely_membership(fleet: Fleet, host: Host) -> tuple[str | None, str | None]:
    """Suggest the (zone ID, tunnel address) with which a host should join a zone.

    The best choice is an unused address in the subnet of an existing member. Each value is None unless there is exactly one candidate.
    """
    overlay = overlay_zones(fleet)
    members = [member for member in fleet.topology.zone_members.known if member.zone_id in overlay]
    taken = {member.address for member in members}
    in_member_subnets = {(member.zone_id, host.address_in_subnet_of(member.address or "")) for member in members}
    choices = [(zone, address) for zone, address in in_member_subnets if address and address not in taken]
    if len(choices) == 1:
        return choices[0]
    only_zone = next(iter(overlay)) if len(overlay) == 1 else None
    addresses = tunnel_address_candidates(fleet, host, taken) - taken
    only_address = addresses.pop() if len(addresses) == 1 else None
    return only_zone, only_address


# --- hosts that share no zone


@fleet_fact("zone_company")
def build_zone_company(fleet: Fleet) -> Built[Iterable[ZoneReachability]]:
    """List every agent host with the hosts that it must reach but shares no tunnel zone with.

    Hosts with ports on the same virtual bridge must reach each other, and a gateway must reach hosts with VMs. Of two separated groups, the
    one whose zones have fewer hosts is reported.
    """
    source = about(shared=fleet.topology_evidence("topology.rest"))
    zones_by_host = _zones_by_host(fleet)
    if zones_by_host is None:
        return [ZoneReachability(host=host.name, reason=fleet.topology.origin.reason) for host in fleet.agents], source
    unreachable, is_complete = _unreachable_peers(fleet, zones_by_host)
    overlay = overlay_zones(fleet)
    entries = []
    for host in fleet.agents:
        zone_ids = zones_by_host.get(host.name)
        if zone_ids is None:
            entries.append(ZoneReachability(host=host.name, reason=f"the ID of {host.name} in NSDB is unknown"))
            continue
        zone_names = [zone_label(overlay[zone_id]) for zone_id in sorted(zone_ids)]
        peers = sorted(unreachable.get(host.name, ()))
        entry = _reachability_entry(fleet, host, zone_names, peers, is_complete)
        if peers:
            # The fix adds the host, with its present tunnel address, to a zone of the first unreachable peer.
            member = _find_membership(fleet, host, zone_ids)
            entry.apart_zone = min(zones_by_host[peers[0]], default=None)
            entry.host_id = member.host_id if member else None
            entry.address = member.address if member else None
        entries.append(entry)
    return entries, source


def _find_membership(fleet: Fleet, host: Host, zone_ids: _ZoneIds) -> ZoneMember | None:
    """Return the host's first membership in any of these tunnel zones, or None."""
    for member in fleet.topology.zone_members.known:
        if member.zone_id in zone_ids and fleet.name_by_host_id(member.host_id) == host.name:
            return member
    return None


def _reachability_entry(fleet: Fleet, host: Host, zone_names: list[str], unreachable: list[str], is_complete: bool) -> ZoneReachability:
    """Build the entry that lists a host's tunnel zones and the peers that it shares none with.

    Args:
        is_complete: Whether all the zones and ports that matter were read. If not, an empty `unreachable` is reported as unknown.
    """
    entry = ZoneReachability(host=host.name, zone_count=len(zone_names), zones=zone_names)
    if unreachable or is_complete:
        entry.apart = unreachable[:_SHOWN_HOSTS]
        entry.apart_count = len(unreachable)
    else:
        entry.reason = fleet.topology.origin.reason or "the list of virtual ports is incomplete"
    return entry


def _zones_by_host(fleet: Fleet) -> dict[str, _ZoneIds] | None:
    """Map each agent's name to the IDs of its overlay zones, or return None if the zones were not read.

    Live agents outside the run are included. Hosts whose NSDB ID is unknown, or shared with another host, are not.
    """
    memberships_by_id = _memberships_by_id(fleet)
    if memberships_by_id is None:
        return None
    zones = {}
    for host in fleet.agents:
        # An ID that several hosts claim resolves to no inventory name, and is dropped.
        unique_ids = list(filter(fleet.name_by_host_id, fleet.ids_by_name.get(host.name, ())))
        if unique_ids:
            zones[host.name] = frozenset(member.zone_id for host_id in unique_ids for member in memberships_by_id.get(host_id, ()))
    for host_id, name in agents_outside_run(fleet).items():
        zones[name] = frozenset(member.zone_id for member in memberships_by_id.get(host_id, ()))
    return zones


def agents_outside_run(fleet: Fleet) -> dict[str, str]:
    """Map the ID of each live agent that the run does not include to a display name.

    The name is the one in NSDB, or the ID if that name is missing or clashes with an inventory name.
    """
    agents = (agent for agent in fleet.topology.hosts.values() if agent.alive and agent.id not in fleet.by_id)
    return {agent.id: agent.name if agent.name and agent.name not in fleet.by_name else agent.id for agent in agents}


def _unreachable_peers(fleet: Fleet, zones_by_host: dict[str, _ZoneIds]) -> tuple[dict[str, set[str]], bool]:
    """Find the hosts that must exchange traffic but share no tunnel zone.

    Returns:
        (the unreachable peers of each host, whether enough of the topology was read to have found them all).
    """
    is_complete = fleet.knows_zones(*_TOPOLOGY_COMMANDS)
    host_counts = Counter(zone_ids for zone_ids in zones_by_host.values() if zone_ids)
    if len(host_counts) <= 1:
        # All hosts that are in any zone are in the same zones, so the ports don't matter.
        return {}, is_complete
    unreachable: dict[str, set[str]] = {}
    for hosts_by_zones in _hosts_on_bridges(fleet, zones_by_host):
        _add_split_bridge(unreachable, hosts_by_zones, host_counts)
    for host in fleet.agents:
        if host.is_in("gateway"):
            unreachable.setdefault(host.name, set()).update(_unreachable_computes(fleet, host, zones_by_host))
    return unreachable, is_complete and fleet.topology.ports.was_read and not fleet.topology.is_partial_read


def _hosts_on_bridges(fleet: Fleet, zones_by_host: dict[str, _ZoneIds]) -> Iterable[dict[_ZoneIds, set[str]]]:
    """Return one dict for each virtual bridge, which groups the hosts with ports on that bridge by their set of zone IDs."""
    bridges: dict[str | None, dict[_ZoneIds, set[str]]] = {}
    outside_run = agents_outside_run(fleet)
    for port in fleet.topology.ports.values():
        name = fleet.name_by_host_id(port.host_id or "") or outside_run.get(port.host_id or "", "")
        zones = zones_by_host.get(name)
        if port.kind == "bridge" and zones:
            hosts_by_zones = bridges.setdefault(port.device_id, {})
            hosts_by_zones.setdefault(zones, set()).add(name)
    return bridges.values()


def _add_split_bridge(unreachable: dict[str, set[str]], hosts_by_zones: dict[_ZoneIds, set[str]], host_counts: Counter[_ZoneIds]) -> None:
    """Record the hosts that have ports on one virtual bridge but share no tunnel zone.

    Of two such groups, the one whose zones have fewer hosts is reported, or both in a tie.

    Args:
        unreachable: The unreachable peers of each host, which is updated in place.
        hosts_by_zones: The hosts on the bridge, grouped by their set of zone IDs.
        host_counts: The number of hosts in the cloud with each set of zone IDs.
    """
    for zones, names in hosts_by_zones.items():
        for other_zones, other_names in hosts_by_zones.items():
            if zones.isdisjoint(other_zones) and host_counts[zones] <= host_counts[other_zones]:
                for name in names:
                    unreachable.setdefault(name, set()).update(other_names)


def _unreachable_computes(fleet: Fleet, gateway: Host, zones_by_host: dict[str, _ZoneIds]) -> set[str]:
    """Return the run's compute hosts if the gateway shares a tunnel zone with no compute host in the cloud, or else an empty set.

    Gateways and compute hosts that are in no zone at all are ignored.
    """
    gateway_zones = zones_by_host.get(gateway.name)
    if not gateway_zones:
        return set()
    computes = {host.name for host in fleet.agents if host.is_in("compute") and zones_by_host.get(host.name)}
    if any(zones_by_host[name] & gateway_zones for name in computes):
        return set()
    if any(zones_by_host[name] & gateway_zones for name in _possible_computes_outside_run(fleet)):
        return set()
    return computes


def _possible_computes_outside_run(fleet: Fleet) -> set[str]:
    """Return the live agents outside the run that have a port on a virtual bridge, or all of them if some ports were not read."""
    agents = agents_outside_run(fleet)
    if not fleet.topology.ports.was_read or fleet.topology.is_partial_read:
        return set(agents.values())
    return {agents[port.host_id] for port in fleet.topology.ports.values() if port.kind == "bridge" and port.host_id in agents}
