# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The parts of the API's virtual topology that are compared with other hosts' facts."""

from __future__ import annotations

from typing import Any, Callable, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import (
    http_response,
    midonet_cli,
    neutron_list,
    rest_bgp,
    rest_bridges,
    rest_chains,
    rest_hosts,
    rest_ports,
    rest_routers,
    rest_traces,
    rest_tunnel_zones,
    vtysh_neighbors,
)
from ..parsers._parsed import OK, Parsed
from ..parsers._sections import placed, sections
from . import _log
from ._context import Evidence, Missing, first_line
from ._daemons import silence
from ._rest import Answers


class Host(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Host name."]
    alive: Annotated[bool | None, "Its agent has a session with the network state database."]
    addresses: Annotated[list[str], "Its addresses."]


class ZoneMember(TypedDict):
    zone: Annotated[str, "UUID of the zone."]
    host_id: Annotated[str | None, "UUID of the host."]
    address: Annotated[str | None, "Tunnel address of the host."]


class Binding(TypedDict):
    host_id: Annotated[str, "UUID of the host."]
    interface: Annotated[str | None, "Name of the interface."]
    port: Annotated[str | None, "UUID of the virtual port."]


class Router(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    admin_up: Annotated[bool | None, "It is enabled."]
    asn: Annotated[int | None, "AS number; null when it has none, and in MidoNet before 5.0."]


class RouterPort(TypedDict):
    id: Annotated[str, "UUID."]
    device: Annotated[str | None, "UUID of the router."]
    admin_up: Annotated[bool | None, "It is enabled."]
    plugged: Annotated[bool | None, "It is active: bound to an interface on a live host, or linked to a peer."]
    mac: Annotated[str | None, "MAC address."]
    address: Annotated[str | None, "IP address."]
    network: Annotated[str | None, "Its network, with prefix length."]
    peer: Annotated[str | None, "UUID of the virtual port at the other end."]


class BgpSession(TypedDict):
    address: Annotated[str, "The peer's address."]
    state: Annotated[str | None, "State of the session in lower case."]


class Port(TypedDict):
    id: Annotated[str, "UUID."]
    kind: Annotated[str | None, "The port type, such as router, bridge or vxlan."]
    device: Annotated[str | None, "UUID of the router or bridge."]
    host_id: Annotated[str | None, "UUID of the host that it is bound to."]
    interface: Annotated[str | None, "Interface that it is bound to."]
    peer: Annotated[str | None, "UUID of the virtual port at the other end."]
    vif: Annotated[str | None, "UUID of the Neutron port."]
    admin_up: Annotated[bool | None, "It is enabled."]
    active: Annotated[bool | None, "The port is active on its host; null if not reported."]
    mac: Annotated[str | None, "MAC address of a router's port."]
    address: Annotated[str | None, "IP address of a router's port."]
    network: Annotated[str | None, "Its network, with prefix length."]
    vlan: Annotated[int | None, "VLAN of a bridge's port."]
    in_filter: Annotated[str | None, "UUID of the chain for packets from the port."]
    out_filter: Annotated[str | None, "UUID of the chain for packets to the port."]
    tunnel_key: Annotated[int | None, "The port's tunnel key; 5.2 and later use different keys on the wire."]
    bgp_sessions: Annotated[list[BgpSession] | None, "Sessions of the port's BGP daemon (5.x); null if not reported."]


class Lease(rest_bridges.Lease):
    bridge: Annotated[str, "UUID of the bridge."]


class NeutronName(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]


class NeutronNetwork(NeutronName):
    kind: Annotated[str | None, "Its type, such as midonet or vlan; only administrators see it."]


class NeutronRouter(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    status: Annotated[str | None, "active, down, build or error."]
    admin_up: Annotated[bool | None, "It is administratively up."]


class NeutronPort(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    status: Annotated[str | None, "active, down, build or error."]
    mac: Annotated[str | None, "MAC address in lower case."]
    addresses: Annotated[list[str] | None, "Its fixed addresses."]
    security_groups: Annotated[list[str] | None, "UUIDs of its security groups; null if not reported."]
    network: Annotated[str | None, "UUID of its network."]
    kind: Annotated[str | None, "Its device_owner, such as compute:nova."]
    host: Annotated[str | None, "The host that it is bound to; only administrators see it."]
    admin_up: Annotated[bool | None, "It is administratively up."]


class NeutronAgent(TypedDict):
    id: Annotated[str, "UUID."]
    agent_type: Annotated[str | None, "The agent type."]
    host: Annotated[str | None, "The host on which it runs."]
    alive: Annotated[bool | None, "It has sent a recent heartbeat."]
    admin_up: Annotated[bool | None, "It is administratively up."]


class NeutronObjects(TypedDict):
    """Neutron's objects as MidoNet stores them; null when they were not requested. A list that was not read in full is null."""

    networks: Annotated[list[NeutronNetwork] | None, "Networks."]
    ports: Annotated[list[NeutronPort] | None, "Ports."]
    security_group_rules: Annotated[list[neutron_list.Rule] | None, "Security group rules; null if not listed."]
    floating_ips: Annotated[list[neutron_list.FloatingAddress] | None, "Floating IPs; null if not listed."]
    security_groups: Annotated[list[NeutronName] | None, "Security groups."]


class Neutron(NeutronObjects):
    """Neutron's own lists; null when they were not requested."""

    routers: Annotated[list[NeutronRouter] | None, "Routers."]
    agents: Annotated[list[NeutronAgent] | None, "Agents."]
    changing: Annotated[list[str] | None, "UUIDs of objects that changed in MidoNet while Neutron was listing."]
    error: Annotated[str | None, "Why lists are missing: no client, no credentials, or the client's error."]


class Topology(TypedDict):
    """The virtual topology from the API."""

    hosts: Annotated[list[Host] | None, "Hosts known to the network state database."]
    zones: Annotated[list[rest_tunnel_zones.Zone] | None, "Tunnel zones."]
    members: Annotated[list[ZoneMember] | None, "Members of the tunnel zones."]
    bindings: Annotated[list[Binding] | None, "Virtual ports bound to interfaces."]
    listed_hosts: Annotated[list[str] | None, "IDs of the hosts whose own binding list was read; null if none was."]
    host_bindings: Annotated[
        list[Binding] | None,
        "Each host's own binding list (up to 2015.06, which stores bindings twice); null if not requested.",
    ]
    routers: Annotated[list[Router] | None, "Virtual routers."]
    ports: Annotated[list[RouterPort] | None, "Ports of the virtual routers."]
    all_ports: Annotated[
        list[Port] | None,
        "All router and bridge ports, from the REST API; null if not requested.",
    ]
    bridges: Annotated[
        list[rest_bridges.Bridge] | None,
        "Virtual bridges (Neutron networks); null if the REST API was not queried.",
    ]
    chains: Annotated[list[rest_chains.Chain] | None, "Rule chains; null if the REST API was not queried."]
    traces: Annotated[list[rest_traces.Trace] | None, "Trace requests (5.x); null when the REST API was not queried or has none."]
    bgp_peers: Annotated[
        list[rest_bgp.Peer] | None,
        "BGP peers of routers (5.x) or of their ports (2015.06); null when the REST API was not queried or no router speaks BGP.",
    ]
    bgp_networks: Annotated[
        list[rest_bgp.Network] | None,
        "Networks to be announced; null when the REST API was not queried or no router speaks BGP.",
    ]
    routes: Annotated[
        list[rest_routers.Route] | None,
        "Routes of virtual routers (in a fleet run, only BGP routers); null if not requested.",
    ]
    interfaces: Annotated[
        list[rest_hosts.Interface] | None,
        "Host interfaces as last reported by the agents; null if not requested.",
    ]
    subnets: Annotated[list[rest_bridges.Subnet] | None, "DHCP subnets; null if not requested."]
    leases: Annotated[list[Lease] | None, "DHCP assignments; null if not requested."]
    table_entries: Annotated[
        list[rest_bridges.Entry] | None,
        "Entries in the bridges' MAC and ARP tables; null if not requested.",
    ]
    rules: Annotated[list[rest_chains.Rule] | None, "Chain rules; null if not requested."]
    neutron: Neutron | None
    neutron_copy: NeutronObjects | None


ITEMS: Tuple[str, ...] = (
    "overlay.hosts",
    "overlay.tunnel_zones",
    "overlay.bindings",
    "topology.routers",
    "topology.rest",
    "topology.host_bindings",
    "topology.subnets",
    "topology.machines",
    "topology.neutron",
    "topology.neutron_copy",
    "topology.rest_details",
)
GROUPS: Tuple[str, ...] = ("api",)

Rows = Optional[List[Dict[str, Any]]]
# "theirs:ours".
_HOST = ("id", "name", "alive", "addresses")
_ZONE = ("id", "name", "type")
_MEMBER = ("zone", "host:host_id", "address")
_BINDING = ("host:host_id", "interface", "port")
_ROUTER = ("id", "name", "admin_up", "asn")
_LISTED_PORT = ("id", "device", "admin_up", "plugged", "mac", "address", "network", "peer")
_ROUTER_PORT = tuple("active:plugged" if name == "plugged" else name for name in _LISTED_PORT)
# The midonet-cli command that provides each list.
_ITEM_OF = {
    "hosts": "overlay.hosts",
    "zones": "overlay.tunnel_zones",
    "members": "overlay.tunnel_zones",
    "bindings": "overlay.bindings",
    "routers": "topology.routers",
    "ports": "topology.routers",
}
_NEUTRON_ITEM, _COPY_ITEM = "topology.neutron", "topology.neutron_copy"
# The fields to keep from each list.
_NEUTRON = {
    "networks": ("id", "name", "kind"),
    "routers": ("id", "name", "status", "admin_up"),
    "ports": ("id", "name", "status", "mac", "addresses", "security_groups", "network", "kind", "host", "admin_up"),
    "security_groups": ("id", "name"),
    "agents": ("id", "agent_type", "host", "alive", "admin_up"),
    "security_group_rules": ("id", "group", "direction", "ether_type", "protocol", "ports", "remote", "remote_group"),
    "floating_ips": ("id", "address", "fixed_address", "port"),
}
_NEUTRON_READERS: Dict[str, Callable[[str], Parsed[List[Any]]]] = {
    "security_group_rules": neutron_list.parse_rules,
    "floating_ips": neutron_list.parse_floating,
}
_Parse = Callable[[str], Parsed[List[Dict[str, Any]]]]


def build(evidence: Evidence) -> Dict[str, Any]:
    """Build the topology from the REST API, falling back to midonet-cli's listings."""
    answers = Answers(evidence)
    all_ports = _long(evidence, _all_ports(answers.rows(r"/ports", rest_ports.parse)))
    data: Dict[str, Any] = {
        "hosts": _long(evidence, _renamed(answers.rows(r"/hosts", rest_hosts.parse), _HOST)),
        "zones": _renamed(answers.rows(r"/tunnel_zones", rest_tunnel_zones.parse), _ZONE),
        "members": _long(
            evidence, _renamed(answers.rows(r"/tunnel_zones/(?P<zone>[^/]+)/hosts", rest_tunnel_zones.parse_members), _MEMBER)
        ),
        "bindings": _long(evidence, _bindings(all_ports, answers)),
        "host_bindings": _long(evidence, _renamed(answers.rows(r"/hosts/(?P<host>[^/]+)/ports", rest_hosts.parse_bindings), _BINDING)),
        "listed_hosts": answers.answered(r"/hosts/([^/]+)/ports") or None,
        "routers": _renamed(answers.rows(r"/routers", rest_routers.parse), _ROUTER),
        "ports": _of_routers(all_ports),
        "all_ports": all_ports,
        "bridges": answers.rows(r"/bridges", rest_bridges.parse),
        "chains": _long(evidence, answers.rows(r"/chains", rest_chains.parse)),
        "traces": answers.rows(r"/traces", rest_traces.parse),
        "bgp_peers": answers.rows(r"/(?:routers/(?P<router>[^/]+)/bgp_peers|ports/(?P<port>[^/]+)/bgps)", rest_bgp.parse),
        "bgp_networks": answers.rows(
            r"/(?:routers/(?P<router>[^/]+)/bgp_networks|bgps/(?P<peer>[^/]+)/ad_routes)", rest_bgp.parse_networks
        ),
        "routes": answers.rows(r"/routers/(?P<router>[^/]+)/routes", rest_routers.parse_routes),
        "interfaces": answers.rows(r"/hosts/(?P<host>[^/]+)/interfaces", rest_hosts.parse_interfaces),
        "subnets": answers.rows(r"/bridges/(?P<bridge>[^/]+)/dhcp", rest_bridges.parse_subnets),
        "leases": answers.rows(r"/bridges/(?P<bridge>[^/]+)/dhcp/[^/]+/hosts", rest_bridges.parse_leases),
        "table_entries": answers.rows(r"/bridges/(?P<bridge>[^/]+)/(?:mac|arp)_table", rest_bridges.parse_tables),
        "rules": answers.rows(r"/chains/(?P<chain>[^/]+)/rules", rest_chains.parse_rules),
        **_neutron(evidence),
    }
    _listed(evidence, data)
    if all(rows is None for name, rows in data.items() if name != "neutron") and not (data["neutron"] or {}).get("ports"):
        # This request comes first. If it hangs, no others are sent.
        hangs = evidence.output("topology.rest") is None and silence(evidence, "api.http") is not None
        raise Missing("the API does not answer" if hangs else "; ".join(evidence.gaps) or "the API returned nothing")
    return data


def _long(evidence: Evidence, rows: Rows) -> Rows:
    """A list that grows with the fleet. The caller may want it compressed, and then it can only be iterated."""
    return evidence.host.get("pack", list)(rows) if rows else rows


def _bindings(ports: Rows, answers: Answers) -> Rows:
    """Bindings according to the ports, or according to the hosts if the ports were not listed."""
    if ports is None:
        return _renamed(answers.rows(r"/hosts/(?P<host>[^/]+)/ports", rest_hosts.parse_bindings), _BINDING)
    return [{"host_id": port["host_id"], "interface": port["interface"], "port": port["id"]} for port in ports if port["host_id"]]


def _of_routers(ports: Rows) -> Rows:
    return None if ports is None else _renamed([port for port in ports if port["kind"] == "router"], _ROUTER_PORT)


def _listed(evidence: Evidence, data: Dict[str, Any]) -> None:
    """Add midonet-cli's listings, which are only collected when the REST API cannot be queried directly.

    Older records have both. There, the API's response takes precedence over an incomplete listing.
    """
    found: Dict[str, Rows] = {}
    if _log.asked(evidence, "overlay.hosts"):
        # The tool leaves the word "addresses" out when there are none.
        found["hosts"] = _renamed(_one(evidence, "overlay.hosts", midonet_cli.parse_hosts), _HOST, addresses=[])
    if _log.asked(evidence, "overlay.tunnel_zones"):
        zones, members = _two(evidence, "overlay.tunnel_zones", midonet_cli.parse_tunnel_zones, "members", midonet_cli.parse_members)
        found["zones"], found["members"] = _renamed(zones, _ZONE), _renamed(members, _MEMBER)
    if _log.asked(evidence, "overlay.bindings"):
        found["bindings"] = _renamed(_one(evidence, "overlay.bindings", midonet_cli.parse_bindings), _BINDING)
    if _log.asked(evidence, "topology.routers"):
        routers, ports = _two(evidence, "topology.routers", midonet_cli.parse_routers, "ports", midonet_cli.parse_ports)
        found["routers"], found["ports"] = _renamed(routers, _ROUTER), _renamed(ports, _LISTED_PORT)
    for name, rows in found.items():
        output = evidence.output(_ITEM_OF[name])
        is_whole = _ITEM_OF[name] not in evidence.cut and output is not None and output.exit_code in (0, None)
        if data[name] is None or (rows is not None and is_whole):
            data[name] = _long(evidence, rows) if name in ("hosts", "members", "bindings") else rows


def _neutron(evidence: Evidence) -> Dict[str, Any]:
    """Neutron's lists and MidoNet's copy of them. Neither is a gap in the virtual topology when it is missing."""
    parts, error = _sections_of(evidence, _NEUTRON_ITEM)
    found: Dict[str, Any] = {"neutron": None, "neutron_copy": None}
    if parts or error:
        found["neutron"] = {
            **{name: _neutron_rows(name, parts.get(name, "")) for name in _NEUTRON},
            "changing": parts["changing"].split() if "changing" in parts else None,
            "error": error or None,
        }
    answers = {**_sections_of(evidence, _COPY_ITEM)[0], **parts}
    replies = {name.rpartition("/")[2]: http_response.split(text) for name, text in answers.items() if name.startswith("/neutron/")}
    bodies = {name: body for name, (status, body, _line) in replies.items() if status == 200}
    if bodies:
        copy = {name: _neutron_rows(name, bodies.get(name, "")) for name in NeutronObjects.__annotations__}
        if copy["security_groups"] is not None:
            groups = neutron_list.parse_rules_of_groups(bodies["security_groups"]).data
            copy["security_group_rules"] = [dict(rule) for rules in groups for rule in rules]
        found["neutron_copy"] = copy
    return found


def _sections_of(evidence: Evidence, item: str) -> Tuple[Dict[str, str], str]:
    """The sections of an optional command by name, from whichever round ran it, and the first line of its errors."""
    output = evidence.output(item) or evidence.output(item, 2)
    if output is None:
        evidence.items.remove(item)
        return {}, ""
    # The older client starts with a deprecation notice.
    errors = [line for line in (output.stderr or "").splitlines() if "deprecated" not in line]
    if output.truncated:
        errors = ["the lists of Neutron and MidoNet are too large to compare"]
    elif output.state in ("timeout", "killed") or errors[:1] == ["Terminated"]:
        errors = ["Neutron did not answer in time"]
    elif output.state == "not_run":
        errors = [output.reason]
    return {part.name: part.text for part in sections(output.stdout or "") if part.name}, first_line("\n".join(errors))


def _neutron_rows(name: str, text: str) -> Rows:
    """One list; None unless it was read in full, because a missing entry would count as a difference."""
    parsed = _NEUTRON_READERS.get(name, neutron_list.parse)(text)
    return [{key: one[key] for key in _NEUTRON[name]} for one in parsed.data] if parsed.state == OK else None


def _all_ports(rows: Rows) -> Rows:
    """All ports, with the BGP session status of each (5.x)."""
    for port in rows or ():
        port["host_id"], said = port.pop("host"), port.pop("bgp_status")
        sessions = vtysh_neighbors.parse(said if said.endswith("\n") else said + "\n").data if said else None
        port["bgp_sessions"] = None if sessions is None else [{"address": one["address"], "state": one["state"]} for one in sessions]
    return rows


def _renamed(rows: Rows, names: Tuple[str, ...], **absent: Any) -> Rows:
    """Select and rename each row's fields ("theirs:ours"), with defaults for absent ones."""
    if rows is None:
        return None
    pairs = [(name.partition(":")[0], name.partition(":")[2] or name) for name in names]
    return [{ours: absent.get(ours) if row[theirs] is None else row[theirs] for theirs, ours in pairs} for row in rows]


def _one(evidence: Evidence, item: str, parse: _Parse) -> Rows:
    return evidence.read_optional(item, parse)


def _two(evidence: Evidence, item: str, parse: _Parse, second: str, parse_second: _Parse) -> Tuple[Rows, Rows]:
    """The listing of an item, and the one in its second section.

    The tool prints nothing for an empty list, so empty output only counts if it succeeded.
    """
    try:
        text = evidence.text(item)
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None, None
    output = evidence.output(item)
    failed = output is not None and output.exit_code not in (0, None)
    found: Dict[str, Rows] = {"": None, second: None}
    for part in sections(text, is_name=lambda name: name == second):
        parsed = placed((parse_second if part.name else parse)(part.text), part)
        found[part.name] = None if failed and not part.text.strip() else evidence.try_take(item, parsed)
    if not failed and found[second] is not None and found[""] is None and not text.split("### ", 1)[0].strip():
        found[""] = []
    return found[""], found[second]
