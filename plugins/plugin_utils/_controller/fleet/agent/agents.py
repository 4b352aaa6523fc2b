# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Agents across the fleet: their registration in NSDB, their settings, and how far they have started."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal

from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common
from ..overlay.zones import ZoneMembership, zone_memberships
from .zookeeper_settings import FleetSettings, ZookeeperSettings


class FleetAgent(HostEntry, kw_only=True):
    """An agent's identity and its registration in NSDB."""

    host_id: Annotated[str | None, "The host ID, from the host or else from NSDB."] = None
    twins: Annotated[list[str] | None, "Other hosts with the same identity."] = None
    registered: Annotated[bool | None, "Whether NSDB knows the identity."] = None
    alive: Annotated[bool | None, "Whether NSDB says that the agent is alive; false when it is not registered."] = None
    is_gateway: Annotated[bool, "The host is in the group gateway."] = False
    starting: Annotated[bool | None, "The agent has not finished starting."] = None
    zones: Annotated[ZoneMembership | None, "Its overlay zones."] = None
    nsdb: Annotated[ZookeeperSettings, "Where it looks for NSDB, compared with the other agents."]


class AgentSettings(HostEntry, kw_only=True):
    """An agent's tunnel ports and flow limit."""

    overlay_udp_port: Annotated[int | None, "UDP port that the agent uses for tunnels between hosts."] = None
    common_overlay_udp_port: Annotated[int | None, "The port that most agents use."] = None
    vtep_udp_port: Annotated[int | None, "UDP port that the agent uses for hardware VTEPs."] = None
    max_flow_count: Annotated[int | None, "Flows that the agent installs at most (count)."] = None
    flows: Annotated[int | None, "Flows that are installed (count)."] = None


_DEFAULT_OVERLAY_UDP_PORT = 6677
_DEFAULT_VTEP_UDP_PORT = 4789


@fleet_fact("agents")
def build_agents(fleet: Fleet) -> Built[Iterable[FleetAgent]]:
    """List every host that should run an agent."""
    memberships = zone_memberships(fleet)
    settings = FleetSettings(fleet)
    agents = [_agent_entry(fleet, host, memberships.get(host.name), settings.compare(host)) for host in fleet.agents]
    return agents, about(evidence=["agent.host_id", "agent.config"], shared=fleet.topology_evidence("topology.rest"))


@fleet_fact("agent_settings")
def build_agent_settings(fleet: Fleet) -> Built[Iterable[AgentSettings]]:
    """List each agent's tunnel and flow settings."""
    ports = map(_known_tunnel_udp_port, fleet.agents)
    common_port = most_common((port for port in ports if port is not None), preferred=_DEFAULT_OVERLAY_UDP_PORT)
    entries = []
    for host in fleet.agents:
        entry = AgentSettings(
            host=host.name,
            overlay_udp_port=_known_tunnel_udp_port(host),
            common_overlay_udp_port=common_port,
            vtep_udp_port=setting(host, "vxlan_vtep_udp_port"),
            max_flow_count=setting(host, "max_flow_count"),
            flows=host.datapath["flows"],
            reason=host.collection_error("agent") or "the agent's settings could not be read from mn-conf or a file",
        )
        entries.append(entry)
    return entries, about(evidence=["agent.settings", "agent.config", "overlay.datapath", "underlay.sockets"])


# --- agents in NSDB


def _why_unknown(fleet: Fleet, host: Host) -> str | None:
    """Return why data about an agent is missing, joining the host's reason and the topology's; None if there is no reason."""
    reasons = []
    if not host.host_id and host.facts["agent"] is None:
        reasons = [host.why_missing("agent")]
    elif host.agent["config"] is None and (reason := host.command_error("agent", "agent.config")):
        reasons = [reason]
    topology = fleet.topology
    if not (topology.hosts.was_read and topology.zone_members.was_read and topology.zones.was_read):
        reasons.append(fleet.topology.origin.reason)
    return "; ".join(reasons) or None


def _agent_entry(fleet: Fleet, host: Host, zones: ZoneMembership | None, nsdb: ZookeeperSettings) -> FleetAgent:
    """Build an agent's entry, and look up in NSDB whether it is registered and alive.

    The agent counts as unregistered only if NSDB's list of hosts is complete. Otherwise both values stay None.
    """
    agent = FleetAgent(
        host=host.name,
        host_id=host.host_id or _id_from_nsdb(fleet, host),
        twins=_hosts_with_same_id(fleet, host),
        is_gateway=host.is_in("gateway"),
        starting=host.agent["starting"],
        zones=zones,
        nsdb=nsdb,
        reason=_why_unknown(fleet, host),
    )
    nsdb_hosts = fleet.topology.hosts
    if agent.host_id is None or not nsdb_hosts.was_read:
        return agent
    if agent.host_id in nsdb_hosts:
        agent.registered = True
        agent.alive = nsdb_hosts[agent.host_id].alive
    elif nsdb_hosts.lacks(agent.host_id) and fleet.knows_hosts("topology.rest"):
        agent.registered = False
        agent.alive = False
    return agent


def _id_from_nsdb(fleet: Fleet, host: Host) -> str | None:
    """Return the host ID that NSDB has for this host's name, or None if there is none or another host claims it too."""
    for host_id in fleet.ids_by_name.get(host.name, ()):
        is_unique = bool(fleet.name_by_host_id(host_id))
        if is_unique:
            return host_id
    return None


def _hosts_with_same_id(fleet: Fleet, host: Host) -> list[str] | None:
    """Return the other hosts that report the same host ID as this one.

    Return None if this host's ID is unknown, or if only NSDB suggests a duplicate and that host did not report its own ID.
    """
    if not host.host_id:
        return None
    others = [name for name in fleet.by_id.get(host.host_id, ()) if name != host.name]
    confirmed = [name for name in others if fleet.by_name[name].host_id == host.host_id]
    if others and not confirmed:
        return None
    return confirmed


# --- tunnel and flow settings


def setting(host: Host, name: Literal["vxlan_overlay_udp_port", "vxlan_vtep_udp_port", "max_flow_count", "dhcp_mtu_bytes"]) -> int | None:
    """Return an agent setting: the host's effective value in mn-conf, or else the value in its configuration file, or None."""
    settings = host.agent["settings"]
    if settings and settings["of_host"] and settings[name] is not None:
        return settings[name]
    return host.agent_config[name]


def configured_tunnel_udp_port(host: Host) -> int:
    """Return the UDP port that the agent tries to open for overlay VXLAN, whatever is open in the kernel."""
    return setting(host, "vxlan_overlay_udp_port") or _DEFAULT_OVERLAY_UDP_PORT


def vtep_udp_port(host: Host) -> int:
    """Return the UDP port on which a host exchanges VXLAN with hardware VTEPs."""
    return setting(host, "vxlan_vtep_udp_port") or _DEFAULT_VTEP_UDP_PORT


def tunnel_udp_port(host: Host) -> int:
    """Return a host's UDP port for overlay VXLAN: as configured, or else the port open in the kernel, or else 6677."""
    return _known_tunnel_udp_port(host) or _DEFAULT_OVERLAY_UDP_PORT


def _known_tunnel_udp_port(host: Host) -> int | None:
    configured = setting(host, "vxlan_overlay_udp_port")
    if configured:
        return configured
    sockets = host.sockets("udp")
    # A kernel socket has no owning process. Without root no socket shows an owner, so the kernel's cannot be recognised.
    shows_owners = any(socket["owners"] for socket in sockets)
    kernel_ports = {socket["port"] for socket in sockets if not socket["owners"]} - {_DEFAULT_VTEP_UDP_PORT}
    if shows_owners and _DEFAULT_OVERLAY_UDP_PORT in kernel_ports:
        return _DEFAULT_OVERLAY_UDP_PORT
    return next(iter(kernel_ports)) if shows_owners and len(kernel_ports) == 1 else None


# --- starts


Stage = Literal["connecting", "setting_up", "started"]


class AgentStart(HostEntry, kw_only=True):
    """The progress of an agent's start-up."""

    running: Annotated[bool | None, "An agent process is running."] = None
    uptime_s: Annotated[int | None, "Its age, in seconds."] = None
    stage: Annotated[Stage | None, "connecting: it waits for ZooKeeper; setting_up: its datapath and ports are not ready."] = None
    zookeeper_servers: Annotated[list[str] | None, "The servers that it waits for."] = None


_START_TIMEOUT_S = 60  # how long the agent's watchdog waits for it to start


@fleet_fact("agent_starts")
def build_agent_starts(fleet: Fleet) -> Built[Iterable[AgentStart]]:
    """List the start-up stage of each agent."""
    return map(_start_entry, fleet.agents), about(evidence=["agent.processes", "agent.log", "nsdb.sessions", "overlay.datapath"])


def _start_entry(host: Host) -> AgentStart:
    """Build the entry that shows how far the host's agent has got in starting up."""
    agent = host.agent
    stage = _start_stage(host)
    return AgentStart(
        host=host.name,
        running=agent["running"],
        uptime_s=agent["uptime_s"],
        stage=stage,
        zookeeper_servers=host.agent_config["zookeeper_servers"] if stage == "connecting" else None,
        reason=None if stage else host.collection_error("agent") or None,
    )


def _start_stage(host: Host) -> Stage | None:
    """Return the agent's start-up stage, or None if it is unknown.

    The log may report that start-up has finished before the ports are added, so the datapath of a young agent is checked too.
    """
    agent = host.agent
    if agent["starting"]:
        return "connecting" if host.nsdb["zookeeper_sessions"] == 0 else "setting_up"
    is_young = agent["uptime_s"] is not None and agent["uptime_s"] < _START_TIMEOUT_S
    if is_young and _has_ports_to_add(host):
        return "setting_up"
    has_unknown_ports = is_young and host.collection_state("datapath") == "unknown"
    return None if agent["starting"] is None or has_unknown_ports else "started"


def _has_ports_to_add(host: Host) -> bool:
    """Return whether the datapath has no tunnel port, or none of the host's taps, as while the agent starts.

    A single missing port does not indicate a start-up.
    """
    if host.datapath_port_names is None:
        return False
    if not host.tunnel_ports:
        return True
    return bool(host.taps) and host.datapath_port_names.isdisjoint(host.taps)
