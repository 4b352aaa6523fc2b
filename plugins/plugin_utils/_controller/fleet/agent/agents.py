# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts and agents across the fleet: collection status, NSDB registration, and shared IDs and settings."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Annotated, Any, Literal, TypedDict

from ..entry import HostEntry
from ..hosts import Entry, Facts, Fleet, Host, Lists, about, host_of, is_local, most_common
from ..overlay import tunnels


class FleetHost(TypedDict):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    groups: Annotated[list[str] | None, "Inventory groups of the host."]
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "How the host answered."]
    answer_reason: Annotated[str | None, "Why it did not answer completely."]
    missing: Annotated[list[str] | None, "Ids of items that were not obtained."]
    missed_by_peers: Annotated[int, "Hosts that could ping others but not this one."]


class FleetAgent(HostEntry):
    host_id: Annotated[str | None, "The host ID, from the host or else from NSDB."]
    twins: Annotated[list[str] | None, "Other hosts with the same identity."]
    registered: Annotated[bool | None, "Whether NSDB knows the identity."]
    alive: Annotated[bool | None, "Whether NSDB says that the agent is alive; false when it is not registered."]
    zones: Annotated[list[str] | None, "Names of the overlay zones that it is a member of."]
    zone_types: Annotated[list[str] | None, "Types of these zones."]
    zone_count: Annotated[int | None, "Number of these zones."]
    zookeeper_servers: Annotated[list[str] | None, "ZooKeeper servers in the agent's configuration, sorted."]
    semicolons: Annotated[bool, "Whether semicolons separate them instead of commas."]
    common_zookeeper_servers: Annotated[list[str] | None, "The list that most agents have."]
    same_zookeeper_servers: Annotated[bool | None, "Whether the agent has that list."]
    root_key: Annotated[str | None, "Root of NSDB in the agent's configuration."]
    common_root_key: Annotated[str | None, "The root that most agents have."]
    same_root_key: Annotated[bool | None, "Whether the agent has that root."]
    foreign_servers: Annotated[list[str] | None, "Configured servers that are not of the ensemble."]
    one_server: Annotated[bool | None, "Whether the only server that it knows is one of the ensemble, and no balancer or common name."]
    ensemble_size: Annotated[int | None, "Servers in the configurations of the ensemble."]


class AgentSettings(HostEntry):
    overlay_udp_port: Annotated[int | None, "UDP port that the agent uses for tunnels between hosts."]
    common_overlay_udp_port: Annotated[int | None, "The port that most agents use."]
    vtep_udp_port: Annotated[int | None, "UDP port that the agent uses for hardware VTEPs."]
    max_flow_count: Annotated[int | None, "Flows that the agent installs at most (count)."]
    flows: Annotated[int | None, "Flows that are installed (count)."]
    taken_udp_ports: Annotated[list[str] | None, "The agent's UDP ports that another program holds, with its name."]


class Binding(HostEntry):
    interface: Annotated[str, "Name of the interface."]
    key: Annotated[str, "Id of the virtual port."]
    is_tap: Annotated[bool, "Whether the interface belongs to a VM."]
    expected_tap: Annotated[str, "The tap's name by convention: tap and the first eleven characters of the port's id."]
    link_exists: Annotated[bool | None, "Whether the host has the interface."]
    admin_up: Annotated[bool | None, "Whether the interface is administratively up."]
    carrier: Annotated[bool | None, "Whether it has a carrier; a tap has one when a VM is attached."]
    in_datapath: Annotated[bool | None, "Whether it is a port of the datapath."]
    taken_by: Annotated[str | None, "The other bridge that has the interface; empty when none has."]


class AgentFacts(TypedDict):
    hosts: Annotated[list[FleetHost], "Every host of the inventory."]
    agents: Annotated[list[FleetAgent], "Every host that should run an agent."]
    agent_settings: Annotated[list[AgentSettings], "Each agent's tunnel and flow settings."]
    bindings: Annotated[
        list[Binding] | None,
        "Virtual ports bound to interfaces of hosts of the inventory; null when the API returned nothing.",
    ]


_OVERLAY_UDP_PORT = 6677
_VTEP_UDP_PORT = 4789
_DATAPATH = "midonet"


def build(fleet: Fleet, lost: Counter[str]) -> Lists:
    """lost: by host, how many others that can ping their peers cannot ping it."""
    api = fleet.shared("overlay.hosts")
    zones = fleet.shared("overlay.tunnel_zones")
    return {
        "hosts": (_hosts(fleet, lost), about()),
        "agents": (_agents(fleet), about("known", "", ("agent.host_id", "agent.config"), [*api, *zones])),
        "agent_settings": (
            _settings(fleet),
            about("known", "", ("agent.settings", "agent.config", "overlay.datapath", "underlay.sockets")),
        ),
        "bindings": (_bindings(fleet), _about_bindings(fleet)),
    }


def _hosts(fleet: Fleet, lost: Counter[str]) -> Iterator[Entry]:
    """One entry per host: its collection status, and how many otherwise working peers could not ping it."""
    return (
        {
            "host": host.name,
            "groups": list(host.groups),
            "answer": host.info.get("answer"),
            "answer_reason": host.info.get("answer_reason"),
            "missing": list(host.info.get("missing") or ()),
            "missed_by_peers": lost[host.name],
        }
        for host in fleet.hosts
    )


def _agents(fleet: Fleet) -> Iterator[Entry]:
    agents = fleet.agents
    rows = fleet.rows("hosts")
    known = None if rows is None else {str(row["id"]): row["alive"] for row in rows}
    zones = _zones_of(fleet)
    ensemble = _ensemble_addresses(fleet)
    common_servers = _common_servers(fleet, map(_config, agents), ensemble)
    common_root = most_common(key for host in agents if (key := host.agent_config["root_key"]))
    return (
        {
            **_identity(fleet, host, known),
            **_membership(fleet, host, zones),
            **_configured(fleet, host, _config(host), common_servers, common_root, ensemble),
            "reason": _why(fleet, host, known),
        }
        for host in agents
    )


def _settings(fleet: Fleet) -> Iterator[Entry]:
    ports = {host.name: _setting(host, "vxlan_overlay_udp_port") for host in fleet.agents}
    counted = Counter(port for port in ports.values() if port is not None)
    # In a tie, prefer the agents' default.
    common = max(counted, key=lambda port: (counted[port], port == _OVERLAY_UDP_PORT, port)) if counted else None
    return (
        {
            "host": host.name,
            "overlay_udp_port": ports[host.name],
            "common_overlay_udp_port": common,
            "vtep_udp_port": _setting(host, "vxlan_vtep_udp_port"),
            "max_flow_count": _setting(host, "max_flow_count"),
            "flows": host.facts["flows"],
            "taken_udp_ports": _taken_udp_ports(host),
            "reason": host.reason("agent") or "the agent's settings could not be read from mn-conf or a file",
        }
        for host in fleet.agents
    )


def _taken_udp_ports(host: Host) -> list[str] | None:
    """Tunnel UDP ports that a program holds instead of the kernel."""
    owners = host.facts["udp_owners"]
    if owners is None or not host.is_complete("sockets"):
        return None
    wanted = (_setting(host, "vxlan_overlay_udp_port") or _OVERLAY_UDP_PORT, _setting(host, "vxlan_vtep_udp_port") or _VTEP_UDP_PORT)
    taken = [f"{port} ({', '.join(owners[port])})" for port in wanted if port in owners]
    # Only root can see who owns a port.
    return taken if taken or host.state("sockets") == "known" else None


def tunnel_udp_port(host: Host) -> int:
    """A host's VXLAN port: the configured one, else the one open in the kernel, else the default."""
    known = _setting(host, "vxlan_overlay_udp_port")
    others = host.facts["kernel_udp_ports"] - {_VTEP_UDP_PORT}
    return known or (next(iter(others)) if len(others) == 1 else _OVERLAY_UDP_PORT)


def _setting(host: Host, name: str) -> int | None:
    """An agent setting: the effective value from mn-conf, or else the one in its configuration file."""
    settings: Facts = host.facts["agent_settings"] or {}
    config: Facts = host.agent_config
    value = settings.get(name) if settings.get("of_host") else None
    found: int | None = config.get(name) if value is None else value
    return found


def _common_servers(fleet: Fleet, configs: Iterable[Entry], ensemble: set[str] | None) -> tuple[str, ...] | None:
    """The most common server list. In a tie, prefer the one with the most ensemble members."""
    counted = Counter(tuple(servers) for config in configs if (servers := config["servers"]))
    if not counted:
        return None
    existing = {servers: sum(_is_of_ensemble(fleet, one.rsplit(":", 1)[0], ensemble or set()) for one in servers) for servers in counted}
    return max(counted, key=lambda servers: (counted[servers], existing[servers], servers))


def _why(fleet: Fleet, host: Host, known: Any) -> str | None:
    """Why an agent's data is missing: the host's reason first, then the topology's."""
    reasons = [host.why("agent")] if not host.host_id and host.get("agent") is None else _of_config(host)
    if known is None or fleet.rows("members") is None or fleet.rows("zones") is None:
        reasons.append(fleet.topology_reason)
    return "; ".join(reasons) or None


def _of_config(host: Host) -> list[str]:
    if host.facts["agent_config"] is not None:
        return []
    return [reason for reason in host.why("agent").split("; ") if reason.startswith("agent.config")]


def _identity(fleet: Fleet, host: Host, known: dict[str, bool | None] | None) -> Entry:
    own = host.host_id
    identity = own or next((one for one in fleet.identities.get(host.name, ()) if fleet.member(one)), None)
    listed = identity in (known or ())
    absent = known is not None and identity and fleet.is_complete("overlay.hosts", "topology.rest")
    return {
        "host": host.name,
        "host_id": identity,
        "twins": _twins(fleet, host, own) if own else None,
        "registered": True if listed else False if absent else None,
        "alive": known[identity] if known and identity and listed else False if absent else None,
    }


def _twins(fleet: Fleet, host: Host, own: str) -> list[str] | None:
    """Other hosts that report the same ID. None if NSDB assigns it to a host that did not report its own."""
    others = [name for name in fleet.by_id.get(own, ()) if name != host.name]
    sure = [name for name in others if fleet.by_name[name].host_id == own]
    return sure if sure or not others else None


def _zones_of(fleet: Fleet) -> dict[str, list[Facts]] | None:
    members = fleet.rows("members")
    if members is None or fleet.rows("zones") is None:
        return None
    zones = tunnels.overlay_zones(fleet)
    found: dict[str, list[Facts]] = {}
    for member in members:
        zone = zones.get(str(member.get("zone")))
        for host in fleet.by_id.get(str(member.get("host_id")), ()):
            if zone is not None:
                found.setdefault(host, []).append(zone)
    return found


def _membership(fleet: Fleet, host: Host, zones: dict[str, list[Facts]] | None) -> Entry:
    if zones is None or host.name not in fleet.identities:
        return {"zones": None, "zone_types": None, "zone_count": None}
    mine = zones.get(host.name, [])
    if not mine and not fleet.is_complete("overlay.tunnel_zones", "topology.rest", "topology.rest_details"):
        return {"zones": None, "zone_types": None, "zone_count": None}
    return {
        "zones": sorted(str(zone.get("name") or zone["id"]) for zone in mine),
        "zone_types": sorted({str(zone.get("type")).lower() for zone in mine}),
        "zone_count": len(mine),
    }


def _config(host: Host) -> Entry:
    config = host.agent_config
    servers = config.get("zookeeper_servers")
    return {"servers": sorted(servers) if servers else None, "root_key": config.get("root_key")}


def _same_servers(fleet: Fleet, host: Host, servers: list[str] | None, common: Any) -> bool | None:
    """Whether most agents use this host's servers, under any name. None if a name cannot be resolved."""
    if servers is None or common is None:
        return None
    if tuple(servers) == common and not any(host_of(one) == "localhost" or is_local(host_of(one)) for one in servers):
        return True
    own = {(fleet.whose(host_of(one), host.name) or host_of(one), one.rpartition(":")[2]) for one in servers}
    usual = {(fleet.whose(host_of(one)) or host_of(one), one.rpartition(":")[2]) for one in common}
    if own <= usual:
        return True
    names = [name for name, _port in (own ^ usual) if fleet.whose(name) is None]
    return None if names else False


def _configured(fleet: Fleet, host: Host, config: Entry, common: Any, root: str | None, ensemble: set[str] | None) -> Entry:
    servers = config["servers"]
    foreign = one_server = None
    if servers is not None and ensemble is not None:
        owners = {server: fleet.whose(host_of(server), host.name) for server in servers}
        others = [server for server, owner in owners.items() if owner and not _is_of_ensemble(fleet, owner, ensemble)]
        # Assume a load balancer if most agents use the address, no host owns it, and it accepts connections.
        foreign = [one for one in others if one not in (common or ()) or owners[one] in fleet.by_name or not _answers(host, one)]
        one_server = len(servers) == 1 and not others and None not in owners.values()
    return {
        "zookeeper_servers": servers,
        "semicolons": ";" in "".join(servers or ()),
        "common_zookeeper_servers": list(common) if common else None,
        "same_zookeeper_servers": _same_servers(fleet, host, servers, common),
        "root_key": config["root_key"],
        "common_root_key": root,
        "same_root_key": None if config["root_key"] is None or root is None else config["root_key"] == root,
        "foreign_servers": foreign,
        "one_server": one_server,
        "ensemble_size": len(ensemble) if ensemble is not None else None,
    }


def _answers(host: Host, server: str) -> bool:
    """Whether the host is connected to a server, or could connect."""
    nsdb = host.section("nsdb")
    tried = [row["server"] for row in nsdb.get("zookeeper") or () if row["result"] == "open"]
    return server in (*tried, *(row["server"] for row in nsdb.get("sessions") or ()))


def _ensemble_addresses(fleet: Fleet) -> set[str] | None:
    """The members in the ZooKeeper servers' own server lists, else the standalone servers; None if no configuration was read."""
    configs = {host.name: config for host in fleet.hosts if (config := host.zookeeper["config"])}
    members = {server["host"] for config in configs.values() for server in config["servers"] or () if server["host"]}
    standalone = {name for name in configs if fleet.by_name[name].zookeeper["mode"] == "standalone"}
    return members or standalone or None


def _is_of_ensemble(fleet: Fleet, address: str, ensemble: set[str]) -> bool:
    """Whether an address or name belongs to an ensemble member, which the servers may know by a different one."""
    owner = fleet.named(address)
    host = fleet.by_name.get(owner)
    return (
        address in ensemble
        or (host is not None and host.is_in("zookeeper"))
        or any(owner and fleet.named(one) == owner for one in ensemble)
    )


# --- bindings of virtual ports to interfaces


def _about_bindings(fleet: Fleet) -> Entry:
    state = "known" if fleet.rows("bindings") is not None else "unknown"
    return about(state, fleet.topology_reason, ("underlay.ip_link", "overlay.datapath"), fleet.shared("overlay.bindings"))


def _bindings(fleet: Fleet) -> Iterator[Entry] | None:
    if fleet.topology["bindings"] is None:
        return None
    return (_binding(fleet.by_name[name], interface, port) for name, interface, port, _id in fleet.bindings if name)


def router_bindings(fleet: Fleet) -> list[Entry]:
    """The entries of "bindings" that can be uplinks: those of router ports, and of interfaces other than taps."""
    ports = {port["id"] for port in fleet.topology["ports"] or ()}
    rows = (row for row in fleet.bindings if row[0] and (row[2] in ports or not row[1].startswith("tap")))
    return [_binding(fleet.by_name[name], interface, port) for name, interface, port, _id in rows]


def _binding(host: Host, interface: str, port: str) -> Entry:
    link = host.link(interface)
    # A truncated list proves nothing about missing entries.
    link_known = link is not None or (host.links is not None and host.is_complete("links"))
    port_known = host.port_names is not None and (interface in host.port_names or host.is_complete("datapath"))
    silent = "links" if not link_known else "datapath" if not port_known else ""
    return {
        "host": host.name,
        "interface": interface,
        "key": port,
        "is_tap": interface.startswith("tap"),
        "expected_tap": "tap" + port[:11],
        "link_exists": link is not None if link_known else None,
        "admin_up": link.get("admin_up") if link else None,
        "carrier": link.get("carrier") if link else None,
        "in_datapath": interface in (host.port_names or ()) if port_known else None,
        "taken_by": _taken_by(host, link, interface) if link and port_known else None,
        "reason": host.why(silent) if silent else None,
    }


def _taken_by(host: Host, link: Facts, interface: str) -> str:
    """The non-MidoNet bridge or datapath that an interface belongs to."""
    master = str(link.get("master") or "")
    return "" if interface in (host.port_names or ()) or master == _DATAPATH else master
