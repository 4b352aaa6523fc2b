# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts and agents across the fleet: collection status, NSDB registration, and shared IDs and settings."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal, TypedDict

from msgspec import Struct

from .....module_utils._host.parsing.parsed import blank
from ...record.commands import with_labels
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import OverlayZone, overlay_zones, zone_label
from .zookeeper_settings import FleetSettings, ZookeeperSettings


class FleetHost(Struct, kw_only=True):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    groups: Annotated[list[str] | None, "Inventory groups of the host."] = None
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "How the host answered."] = None
    answer_reason: Annotated[str | None, "Why it did not answer completely."] = None
    missing: Annotated[list[str] | None, "Labels of the commands that did not finish."] = None
    missed_by_peers: Annotated[int, "Hosts that could ping others but not this one."]


class Registration(TypedDict):
    host_id: Annotated[str | None, "The host ID, from the host or else from NSDB."]
    twins: Annotated[list[str] | None, "Other hosts with the same identity."]
    registered: Annotated[bool | None, "Whether NSDB knows the identity."]
    alive: Annotated[bool | None, "Whether NSDB says that the agent is alive; false when it is not registered."]


class ZoneMembership(TypedDict):
    zones: Annotated[list[str] | None, "Names of the overlay zones that it is a member of."]
    zone_types: Annotated[list[str] | None, "Types of these zones."]
    zone_count: Annotated[int | None, "Number of these zones."]
    likely_zone: Annotated[str | None, "If it is in no zone, UUID of the only one that fits."]
    likely_address: Annotated[str | None, "Its only address in a network of that zone's members, unless a member has it."]


class FleetAgent(Registration, ZoneMembership, ZookeeperSettings):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]
    pass


class AgentSettings(HostEntry, kw_only=True):
    overlay_udp_port: Annotated[int | None, "UDP port that the agent uses for tunnels between hosts."] = None
    common_overlay_udp_port: Annotated[int | None, "The port that most agents use."] = None
    vtep_udp_port: Annotated[int | None, "UDP port that the agent uses for hardware VTEPs."] = None
    max_flow_count: Annotated[int | None, "Flows that the agent installs at most (count)."] = None
    flows: Annotated[int | None, "Flows that are installed (count)."] = None
    taken_udp_ports: Annotated[list[str] | None, "The agent's UDP ports that another program holds, with its name."] = None


_DEFAULT_OVERLAY_UDP_PORT = 6677
_DEFAULT_VTEP_UDP_PORT = 4789


@fleet_fact("hosts")
def build_hosts(fleet: Fleet, missed_by_peers: Counter[str]) -> Built[Iterable[FleetHost]]:
    """Every host of the inventory."""
    return _hosts(fleet, missed_by_peers), about()


@fleet_fact("agents")
def build_agents(fleet: Fleet) -> Built[Iterable[FleetAgent]]:
    """Every host that should run an agent."""
    shared = fleet.shared("topology.rest")
    return _agents(fleet), about(evidence=["agent.host_id", "agent.config"], shared=shared)


@fleet_fact("agent_settings")
def build_agent_settings(fleet: Fleet) -> Built[Iterable[AgentSettings]]:
    """Each agent's tunnel and flow settings."""
    return _settings(fleet), about(evidence=["agent.settings", "agent.config", "overlay.datapath", "underlay.sockets"])


def _hosts(fleet: Fleet, missed_by_peers: Counter[str]) -> Iterator[FleetHost]:
    """One entry per host: its collection status, and how many otherwise working peers could not ping it."""
    for host in fleet.hosts:
        yield FleetHost(
            host=host.name,
            groups=list(host.groups),
            answer=host.info["answer"],
            answer_reason=host.info["answer_reason"],
            missing=[with_labels(command_id) for command_id in host.info["missing"] or ()],
            missed_by_peers=missed_by_peers[host.name],
        )


# --- agents in NSDB


def _agents(fleet: Fleet) -> Iterator[FleetAgent]:
    alive_by_id = {host.id: host.alive for host in fleet.topology.hosts.values()}
    zones_by_host = _zones_by_host(fleet)
    zookeeper_settings = FleetSettings(fleet)
    for host in fleet.agents:
        yield {
            "host": host.name,
            **_registration(fleet, host, alive_by_id),
            **_zone_membership(fleet, host, zones_by_host),
            **zookeeper_settings.compare(host),
            "reason": _why_unknown(fleet, host),
        }


def _why_unknown(fleet: Fleet, host: Host) -> str | None:
    """Why an agent's data is missing: the host's reason first, then the topology's."""
    reasons = []
    if not host.host_id and host.facts["agent"] is None:
        reasons = [host.why("agent")]
    elif host.agent["config"] is None:
        reasons = [reason for reason in host.why("agent").split("; ") if reason.startswith("agent.config")]
    topology = fleet.topology
    if not (topology.hosts.was_read and topology.zone_members.was_read and topology.zones.was_read):
        reasons.append(fleet.topology.origin.reason)
    return "; ".join(reasons) or None


def _registration(fleet: Fleet, host: Host, alive_by_id: Mapping[str, bool | None]) -> Registration:
    host_id = host.host_id or _id_from_nsdb(fleet, host)
    registration: Registration = {
        "host_id": host_id,
        "twins": _hosts_with_same_id(fleet, host),
        "registered": None,
        "alive": None,
    }
    if host_id is None or not fleet.topology.hosts.was_read:
        return registration
    if host_id in alive_by_id:
        registration["registered"] = True
        registration["alive"] = alive_by_id[host_id]
    elif fleet.topology.hosts.lacks(host_id) and fleet.knows_hosts("topology.rest"):
        registration["registered"] = False
        registration["alive"] = False
    return registration


def _id_from_nsdb(fleet: Fleet, host: Host) -> str | None:
    """The ID that NSDB has for the host's name, unless another host claims it too."""
    host_ids = fleet.identities.get(host.name, ())
    return next(filter(fleet.member, host_ids), None)


def _hosts_with_same_id(fleet: Fleet, host: Host) -> list[str] | None:
    """Other hosts that report the same ID. None if NSDB assigns it to a host that did not report its own."""
    if not host.host_id:
        return None
    others = [name for name in fleet.by_id.get(host.host_id, ()) if name != host.name]
    confirmed = [name for name in others if fleet.by_name[name].host_id == host.host_id]
    if others and not confirmed:
        return None
    return confirmed


def _zones_by_host(fleet: Fleet) -> dict[str, list[OverlayZone]] | None:
    members = fleet.topology.zone_members
    if not members.was_read or not fleet.topology.zones.was_read:
        return None
    overlay = overlay_zones(fleet)
    zones: dict[str, list[OverlayZone]] = {}
    for member in members.known:
        if member.zone_id not in overlay:
            continue
        for name in fleet.by_id.get(member.host_id, ()):
            zones.setdefault(name, []).append(overlay[member.zone_id])
    return zones


def _zone_membership(fleet: Fleet, host: Host, zones_by_host: dict[str, list[OverlayZone]] | None) -> ZoneMembership:
    if zones_by_host is None or host.name not in fleet.identities:
        return blank(ZoneMembership)
    zones = zones_by_host.get(host.name, [])
    if not zones and not fleet.knows_zones("topology.rest", "topology.rest_details"):
        return blank(ZoneMembership)
    likely_zone, likely_address = (None, None) if zones else _likely_membership(fleet, host)
    return {
        "zones": sorted(map(zone_label, zones)),
        "zone_types": sorted({zone.type for zone in zones}),
        "zone_count": len(zones),
        "likely_zone": likely_zone,
        "likely_address": likely_address,
    }


def _likely_membership(fleet: Fleet, host: Host) -> tuple[str | None, str | None]:
    """The zone that a host should join, and its address there. Each is None if the record leaves a choice."""
    overlay = overlay_zones(fleet)
    members = [member for member in fleet.topology.zone_members.known if member.zone_id in overlay]
    taken = {member.address for member in members}
    beside_members = {(member.zone_id, host.address_beside(member.address or "")) for member in members}
    choices = [(zone, address) for zone, address in beside_members if address and address not in taken]
    if len(choices) == 1:
        return choices[0]
    only_zone = next(iter(overlay)) if len(overlay) == 1 else None
    return only_zone, None


# --- tunnel and flow settings


def _settings(fleet: Fleet) -> Iterator[AgentSettings]:
    common_port = _common_overlay_udp_port(fleet)
    for host in fleet.agents:
        yield AgentSettings(
            host=host.name,
            overlay_udp_port=_setting(host, "vxlan_overlay_udp_port"),
            common_overlay_udp_port=common_port,
            vtep_udp_port=_setting(host, "vxlan_vtep_udp_port"),
            max_flow_count=_setting(host, "max_flow_count"),
            flows=host.datapath["flows"],
            taken_udp_ports=_taken_udp_ports(host),
            reason=host.reason("agent") or "the agent's settings could not be read from mn-conf or a file",
        )


def _setting(host: Host, name: Literal["vxlan_overlay_udp_port", "vxlan_vtep_udp_port", "max_flow_count"]) -> int | None:
    """An agent setting: the effective value from mn-conf, or else the one in its configuration file."""
    settings = host.agent["settings"]
    if settings and settings["of_host"] and settings[name] is not None:
        return settings[name]
    return host.agent_config[name]


def _common_overlay_udp_port(fleet: Fleet) -> int | None:
    ports = (_setting(host, "vxlan_overlay_udp_port") for host in fleet.agents)
    counts = Counter(port for port in ports if port is not None)
    # In a tie, prefer the agents' default.
    return max(counts, key=lambda port: (counts[port], port == _DEFAULT_OVERLAY_UDP_PORT, port), default=None)


def _taken_udp_ports(host: Host) -> list[str] | None:
    """Tunnel UDP ports that a program holds instead of the kernel."""
    owners = {socket["port"]: [str(owner["name"]) for owner in socket["owners"]] for socket in host.sockets("udp") if socket["owners"]}
    if host.facts["sockets"] is None or not host.is_complete("sockets"):
        return None
    overlay_port = _setting(host, "vxlan_overlay_udp_port") or _DEFAULT_OVERLAY_UDP_PORT
    vtep_port = _setting(host, "vxlan_vtep_udp_port") or _DEFAULT_VTEP_UDP_PORT
    taken = [f"{port} ({', '.join(owners[port])})" for port in (overlay_port, vtep_port) if port in owners]
    # Only root can see who owns a port.
    if not taken and host.state("sockets") != "known":
        return None
    return taken


def tunnel_udp_port(host: Host) -> int:
    """A host's VXLAN port: the configured one, else the one open in the kernel, else the default."""
    configured = _setting(host, "vxlan_overlay_udp_port")
    if configured:
        return configured
    sockets = host.sockets("udp")
    # The kernel's own ports have no owner. Only root can see owners, so that means nothing if all are missing.
    shows_owners = any(socket["owners"] for socket in sockets)
    open_ports = {socket["port"] for socket in sockets if not socket["owners"]} - {_DEFAULT_VTEP_UDP_PORT}
    if shows_owners and len(open_ports) == 1:
        return next(iter(open_ports))
    return _DEFAULT_OVERLAY_UDP_PORT
