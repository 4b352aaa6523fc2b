# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology, from ZooKeeper or else from the API."""

from __future__ import annotations

from typing import (
    Any,
    Callable,
    Iterable,
    Literal,
    Mapping,
    NamedTuple,
    Sequence,
    TypedDict,
    TypeVar,
    cast,
)

from ..annotated import Annotated
from ..parsers import (
    http_response,
    neutron_list,
    rest_balancers,
    rest_bgp,
    rest_bridges,
    rest_chains,
    rest_containers,
    rest_groups,
    rest_hosts,
    rest_ports,
    rest_routers,
    rest_traces,
    rest_tunnel_zones,
    rest_vteps,
    vtysh_neighbors,
)
from ..parsers._parsed import OK, blank
from ..parsers._sections import sections
from . import _rest
from ._context import (
    Evidence,
    Missing,
    Output,
    Parser,
    convert_each,
    first_line,
    has_any_value,
)
from ._daemons import why_unanswered
from ._nsdb import listings as _nsdb
from ._rest import Responses

Vtep = rest_vteps.Vtep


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
    in_filters: Annotated[list[str], "UUIDs of the chains before routing, in order."]
    out_filters: Annotated[list[str], "UUIDs of the chains after routing, in order."]
    load_balancer: Annotated[str | None, "UUID of its load balancer."]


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
    container: Annotated[str | None, "UUID of the service container behind it (5.x)."]
    redirects: Annotated[bool, "It has a service insertion, or puts frames into VXLAN for a peered router."]


class Lease(rest_bridges.Lease):
    bridge: Annotated[str, "UUID of the bridge."]
    subnet: Annotated[str, "Its subnet, as in the API's paths (10.0.0.0_24)."]


class Balancers(TypedDict):
    """The parts of all load balancers."""

    balancers: Annotated[list[rest_balancers.Part], "Load balancers."]
    pools: Annotated[list[rest_balancers.Part], "Their pools."]
    vips: Annotated[list[rest_balancers.Part], "Their virtual addresses."]
    members: Annotated[list[rest_balancers.Part], "The members of the pools."]


class NeutronName(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]


class NeutronNetwork(NeutronName):
    kind: Annotated[str | None, "Its type, such as midonet or vlan; only administrators see it."]
    admin_up: Annotated[bool | None, "It is administratively up."]
    status: Annotated[str | None, "active, down, build or error."]
    mtu: Annotated[int | None, "Its MTU in bytes; null in MidoNet's copy."]


class NeutronRouter(TypedDict):
    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    status: Annotated[str | None, "active, down, build or error."]
    admin_up: Annotated[bool | None, "It is administratively up."]
    gateway_port: Annotated[str | None, "UUID of its port on an external network; null if it has none, or not reported."]
    snat: Annotated[bool | None, "Its gateway translates source addresses; null without a gateway, or if not reported."]
    routes: Annotated[list[rest_bridges.HostRoute] | None, "Its extra routes; null if not reported."]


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
    device: Annotated[str | None, "UUID of the VM or router that it belongs to."]
    port_security: Annotated[bool | None, "Port security is enabled; null if not reported."]
    address_pairs: Annotated[list[str] | None, "Other addresses or networks that it may use; null if not reported."]


class NeutronAgent(TypedDict):
    id: Annotated[str, "UUID."]
    agent_type: Annotated[str | None, "The agent type."]
    host: Annotated[str | None, "The host on which it runs."]
    alive: Annotated[bool | None, "It has sent a recent heartbeat."]
    admin_up: Annotated[bool | None, "It is administratively up."]


class NeutronObjects(TypedDict):
    """Neutron's objects. A list that was not read in full is null."""

    networks: Annotated[list[NeutronNetwork] | None, "Networks."]
    ports: Annotated[list[NeutronPort] | None, "Ports."]
    security_group_rules: Annotated[list[neutron_list.Rule] | None, "Security group rules; null if not listed."]
    floating_ips: Annotated[list[neutron_list.FloatingAddress] | None, "Floating IPs; null if not listed."]
    security_groups: Annotated[list[NeutronName] | None, "Security groups."]
    routers: Annotated[list[NeutronRouter] | None, "Routers."]
    subnets: Annotated[list[neutron_list.Subnet] | None, "Subnets."]


class NeutronCopy(NeutronObjects):
    """What Neutron sent to MidoNet; null when it was not requested. Agents do not read this, but the objects that were made from it."""


class Neutron(NeutronObjects):
    """Neutron's own lists; null when they were not requested."""

    agents: Annotated[list[NeutronAgent] | None, "Agents."]
    changing: Annotated[list[str] | None, "UUIDs of objects that changed in MidoNet while Neutron was listing."]
    error: Annotated[str | None, "Why lists are missing: no client, no credentials, or the client's error."]


class Topology(TypedDict):
    """The virtual topology."""

    source: Annotated[Literal["nsdb", "api"] | None, "Where it was read: in ZooKeeper, or through the API."]
    reading: _nsdb.Reading | None
    changes: Annotated[list[_nsdb.Change] | None, "The 10,000 objects that were written last, newest first; null from the API."]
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
        "All router and bridge ports; null if they were not read.",
    ]
    bridges: Annotated[
        list[rest_bridges.Bridge] | None,
        "Virtual bridges (Neutron networks); null if they were not read.",
    ]
    chains: Annotated[list[rest_chains.Chain] | None, "Rule chains; null if they were not read."]
    traces: Annotated[list[rest_traces.Trace] | None, "Trace requests (5.x); null if they were not read."]
    vteps: Annotated[list[Vtep] | None, "Hardware VTEPs; only requested if there is a tunnel zone of type vtep."]
    bgp_peers: Annotated[
        list[rest_bgp.Peer] | None,
        "BGP peers of routers (5.x) or of their ports (2015.06); null if they were not read.",
    ]
    bgp_networks: Annotated[
        list[rest_bgp.Network] | None,
        "Networks to be announced; null if they were not read.",
    ]
    routes: Annotated[
        list[rest_routers.Route] | None,
        "Routes of virtual routers; null if not requested.",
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
    group_members: Annotated[list[rest_groups.Member] | None, "Members of address groups and port groups; null if not requested."]
    missing_groups: Annotated[list[str] | None, "UUIDs of the groups that rules name and the API did not find; null if there are none."]
    load_balancers: Annotated[Balancers | None, "Null unless all four lists were read."]
    containers: Annotated[list[rest_containers.Container] | None, "Service containers (5.x); null if they were not read."]
    complete_lists: Annotated[
        list[str] | None,
        "The API paths whose lists were read in full, such as /chains/ID/rules. This tells an empty list from one that was not read.",
    ]
    test_chains: Annotated[
        list[rest_chains.Chain] | None,
        "The chain of each connectivity test that exists; null if none does. No other list has a test's objects.",
    ]
    neutron: Neutron | None
    neutron_copy: NeutronCopy | None
    neutron_copy_failed: Annotated[bool | None, "A request to the API for Neutron's copy failed or was cut off; null if none did."]


class _NeutronOutput(NamedTuple):
    """The sections of a command that lists Neutron's objects, and why lists are missing."""

    sections: dict[str, str]
    error: str


class _FromNsdb(NamedTuple):
    """The facts from a reading of NSDB, and what Evidence noted about them."""

    topology: Topology | None
    gaps: list[str]
    truncated: set[str]
    unread: int


T = TypeVar("T")
U = TypeVar("U")
_Listed = Mapping[str, Any]

_NEUTRON = "topology.neutron"
_NEUTRON_COPY = "topology.neutron_copy"

COMMANDS = (_nsdb.COMMAND, *_rest.COMMANDS, _NEUTRON, _NEUTRON_COPY)
GROUPS = ("api",)

_HOST_BINDINGS_PATH = r"/hosts/(?P<host>[^/]+)/ports"
_LEASES_PATH = r"/bridges/(?P<bridge>[^/]+)/dhcp/(?P<subnet>[^/]+)/hosts"
_MEMBERS_PATH = r"/(?:ip_addr|port)_groups/(?P<group>[^/]+)/(?:ip_addrs|ports)"
# The path in 5.x, then the one up to 2015.06.
_BGP_PEERS_PATH = r"/(?:routers/(?P<router>[^/]+)/bgp_peers|ports/(?P<port>[^/]+)/bgps)"
_BGP_NETWORKS_PATH = r"/(?:routers/(?P<router>[^/]+)/bgp_networks|bgps/(?P<peer>[^/]+)/ad_routes)"


def build(evidence: Evidence) -> Topology:
    """Build the topology from ZooKeeper, falling back to the REST API."""
    if not _prefers_nsdb(evidence):
        return _from_api(evidence)
    # The caller may have built the same facts before. For a large cloud that takes many seconds.
    recall = evidence.host.get("recall", _build_anew)
    read: _FromNsdb = recall(evidence.output(_nsdb.COMMAND), lambda: _from_nsdb(evidence.without_gaps()))
    evidence.unread += read.unread
    evidence.truncated.update(read.truncated)
    evidence.gaps += read.gaps
    if read.topology is None:
        # Either source would do, so the reason names what is wrong with both.
        if evidence.was_collected(_rest.LISTS):
            evidence.text_optional(_rest.LISTS)
        raise Missing(evidence.describe_gaps())
    topology = read.topology.copy()
    if any(zone["type"] == "vtep" for zone in topology["zones"] or ()):
        # Only the API knows whether it can connect to a switch.
        topology["vteps"] = Responses(evidence.without_gaps()).read_list(r"/vteps", rest_vteps.parse)
    _add_neutron(evidence, topology)
    return topology


def _build_anew(_output: Output | None, build_facts: Callable[[], T]) -> T:
    return build_facts()


def _from_nsdb(evidence: Evidence) -> _FromNsdb:
    evidence.host = {**evidence.host, "pack": list}  # the same for every caller
    listings = _nsdb.read(evidence)
    topology = None
    if listings is not None:
        topology = _read_lists(evidence, Responses(evidence, listings))
        whole = listings.bodies.keys() - listings.incomplete
        copy = {path.rpartition("/")[2]: listings.bodies[path] for path in whole if path.startswith("/neutron/")}
        topology.update({"source": "nsdb", "reading": listings.reading, "changes": listings.changes})
        topology["neutron_copy"] = _neutron_copy(copy) if copy else None
    return _FromNsdb(topology, evidence.gaps, evidence.truncated, evidence.unread)


def _prefers_nsdb(evidence: Evidence) -> bool:
    """A reading that failed or was cut gives way to the API, if that was asked for the rest."""
    if not evidence.was_collected(_nsdb.COMMAND):
        return False
    aside = evidence.without_gaps()
    if aside.stdout(_nsdb.COMMAND).strip():
        is_whole = not aside.failed(_nsdb.COMMAND) and not aside.ended_early(_nsdb.COMMAND)
        return is_whole or not aside.stdout("topology.rules").strip()
    return not any(aside.stdout(command_id).strip() for command_id in (_NEUTRON, *_rest.COMMANDS))


def _from_api(evidence: Evidence) -> Topology:
    topology = _read_lists(evidence, Responses(evidence))
    _add_neutron(evidence, topology)
    neutron = topology["neutron"]
    has_neutron_ports = neutron is not None and neutron["ports"]
    if has_neutron_ports or has_any_value(topology, besides="neutron"):
        topology["source"] = "api"
        topology["neutron_copy_failed"] = _neutron_copy_failed(evidence, topology["neutron_copy"]) or None
        return topology
    # The anonymous request comes first. If it hangs, no others are sent.
    hangs = evidence.output(_rest.LISTS) is None and why_unanswered(evidence, "api.http") is not None
    of_api = "the API does not answer" if hangs else evidence.describe_gaps() or "the API returned nothing"
    raise Missing("; ".join(filter(None, (_why_not_from_nsdb(evidence), of_api))))


def _why_not_from_nsdb(evidence: Evidence) -> str:
    """It comes before the API's reason, because the API fails with its database."""
    aside = evidence.without_gaps()
    if aside.was_collected(_nsdb.COMMAND):
        aside.text_optional(_nsdb.COMMAND)
    return aside.describe_gaps()


def _pack(evidence: Evidence, entries: Iterable[T]) -> list[T]:
    """Make a list that grows with the fleet. The caller may want it compressed, and then it can only be iterated."""
    packed: list[T] = evidence.host.get("pack", list)(entries)
    return packed


def _long_list(evidence: Evidence, convert: Callable[[T], U], objects: Sequence[T] | None) -> list[U] | None:
    """Like convert_each(), for a list that grows with the fleet. Each entry is packed as soon as it is converted."""
    if objects is None:
        return None
    return _pack(evidence, map(convert, objects)) if objects else []


# The REST API


def _read_lists(evidence: Evidence, responses: Responses) -> Topology:
    read = responses.read_list
    all_ports = _long_list(evidence, _port, read(r"/ports", rest_ports.parse))
    hosts = _long_list(evidence, _host, read(r"/hosts", rest_hosts.parse))
    zones = convert_each(_zone, read(r"/tunnel_zones", rest_tunnel_zones.parse))
    members = _long_list(evidence, _zone_member, read(r"/tunnel_zones/(?P<zone>[^/]+)/hosts", rest_tunnel_zones.parse_members))
    host_bindings = _read_host_bindings(evidence, responses)
    return Topology(
        source=None,
        reading=None,
        changes=None,
        hosts=hosts,
        zones=zones,
        members=members,
        bindings=_read_host_bindings(evidence, responses) if all_ports is None else _port_bindings(evidence, all_ports),
        host_bindings=host_bindings,
        listed_hosts=responses.answered_ids(_HOST_BINDINGS_PATH) or None,
        routers=convert_each(_router, read(r"/routers", rest_routers.parse)),
        ports=None if all_ports is None else _router_ports(all_ports),
        all_ports=all_ports,
        bridges=read(r"/bridges", rest_bridges.parse),
        chains=_long_list(evidence, _chain, read(r"/chains", rest_chains.parse)),
        traces=read(r"/traces", rest_traces.parse),
        vteps=read(r"/vteps", rest_vteps.parse),
        bgp_peers=read(_BGP_PEERS_PATH, rest_bgp.parse),
        bgp_networks=read(_BGP_NETWORKS_PATH, rest_bgp.parse_networks),
        routes=read(r"/routers/(?P<router>[^/]+)/routes", rest_routers.parse_routes),
        interfaces=read(r"/hosts/(?P<host>[^/]+)/interfaces", rest_hosts.parse_interfaces),
        subnets=read(r"/bridges/(?P<bridge>[^/]+)/dhcp", rest_bridges.parse_subnets),
        # The path adds the bridge and the subnet.
        leases=cast("list[Lease] | None", read(_LEASES_PATH, rest_bridges.parse_leases)),
        table_entries=read(r"/bridges/(?P<bridge>[^/]+)/(?:mac|arp)_table", rest_bridges.parse_tables),
        rules=read(r"/chains/(?P<chain>[^/]+)/rules", rest_chains.parse_rules),
        group_members=read(_MEMBERS_PATH, rest_groups.parse),
        missing_groups=responses.answered_ids(_MEMBERS_PATH, _rest.NOT_FOUND) or None,
        load_balancers=_read_balancers(responses),
        containers=read(r"/service_containers", rest_containers.parse),
        complete_lists=responses.complete_paths or None,  # last, because reading adds to it
        test_chains=convert_each(_chain, responses.test_objects.get("/chains")),
        neutron=None,
        neutron_copy=None,
        neutron_copy_failed=None,
    )


def _read_balancers(responses: Responses) -> Balancers | None:
    paths = ("/load_balancers", "/pools", "/vips", "/pool_members")
    balancers, pools, vips, members = (responses.read_list(path, rest_balancers.parse) or [] for path in paths)
    if not set(paths).issubset(responses.complete_paths):
        return None
    return Balancers(balancers=balancers, pools=pools, vips=vips, members=members)


def _read_host_bindings(evidence: Evidence, responses: Responses) -> list[Binding] | None:
    """The bindings according to the hosts."""
    return _long_list(evidence, _binding, responses.read_list(_HOST_BINDINGS_PATH, rest_hosts.parse_bindings))


def _port_bindings(evidence: Evidence, ports: Iterable[Port]) -> list[Binding]:
    """The bindings according to the ports."""
    bindings = [Binding(host_id=port["host_id"], interface=port["interface"], port=port["id"]) for port in ports if port["host_id"]]
    return _pack(evidence, bindings) if bindings else []


def _router_ports(ports: Iterable[Port]) -> list[RouterPort]:
    return [_router_port(port, plugged=port["active"]) for port in ports if port["kind"] == "router"]


def _port(port: rest_ports.Port) -> Port:
    return Port(
        id=port["id"],
        kind=port["kind"],
        device=port["device"],
        interface=port["interface"],
        peer=port["peer"],
        vif=port["vif"],
        admin_up=port["admin_up"],
        active=port["active"],
        mac=port["mac"],
        address=port["address"],
        network=port["network"],
        vlan=port["vlan"],
        in_filter=port["in_filter"],
        out_filter=port["out_filter"],
        tunnel_key=port["tunnel_key"],
        host_id=port["host"],
        bgp_sessions=_bgp_sessions(port["bgp_status"]),
        container=port["container"],
        redirects=port["redirects"],
    )


def _bgp_sessions(bgp_status: str | None) -> list[BgpSession] | None:
    """The sessions in a port's BGP status (5.x), which is the daemon's own text."""
    if not bgp_status:
        return None
    if not bgp_status.endswith("\n"):
        bgp_status += "\n"
    neighbours = vtysh_neighbors.parse(bgp_status).data
    return [BgpSession(address=neighbour["address"], state=neighbour["state"]) for neighbour in neighbours]


def _chain(chain: rest_chains.Chain) -> rest_chains.Chain:
    return rest_chains.Chain(id=chain["id"], name=chain["name"], tenant=chain["tenant"])


def _host(host: _Listed) -> Host:
    return Host(id=host["id"], name=host["name"], alive=host["alive"], addresses=host["addresses"] or [])


def _zone(zone: _Listed) -> rest_tunnel_zones.Zone:
    return rest_tunnel_zones.Zone(id=zone["id"], name=zone["name"], type=zone["type"])


def _zone_member(member: _Listed) -> ZoneMember:
    return ZoneMember(zone=member["zone"], host_id=member["host"], address=member["address"])


def _binding(binding: _Listed) -> Binding:
    return Binding(host_id=binding["host"], interface=binding["interface"], port=binding["port"])


def _router(router: _Listed) -> Router:
    return Router(
        id=router["id"],
        name=router["name"],
        admin_up=router["admin_up"],
        asn=router["asn"],
        in_filters=_chain_ids(router, "redirect_filter", "in_filter"),
        out_filters=_chain_ids(router, "forward_filter", "out_filter"),
        load_balancer=router.get("load_balancer"),
    )


def _chain_ids(router: _Listed, *fields: str) -> list[str]:
    return [router[field] for field in fields if router.get(field)]


def _router_port(port: _Listed, plugged: bool | None) -> RouterPort:
    return RouterPort(
        id=port["id"],
        device=port["device"],
        admin_up=port["admin_up"],
        plugged=plugged,
        mac=port["mac"],
        address=port["address"],
        network=port["network"],
        peer=port["peer"],
    )


# Neutron


def _add_neutron(evidence: Evidence, topology: Topology) -> None:
    """Add Neutron's lists and the API's copy of them. Neither is a gap in the virtual topology when it is missing."""
    neutron = _read_neutron_output(evidence, _NEUTRON)
    if neutron.sections or neutron.error:
        topology["neutron"] = _neutron(neutron)
    # Either command may have asked MidoNet for its copy.
    copy = _read_neutron_output(evidence, _NEUTRON_COPY)
    bodies = _neutron_bodies({**copy.sections, **neutron.sections})
    if bodies:
        # These lists are from the same moment as Neutron's, so they replace those from NSDB.
        newer = {name: listed for name, listed in _neutron_copy(bodies).items() if listed is not None}
        topology["neutron_copy"] = cast(NeutronCopy, {**(topology["neutron_copy"] or blank(NeutronCopy)), **newer})


def _neutron_copy_failed(evidence: Evidence, copy: NeutronCopy | None) -> bool:
    """Whether a list is missing although it was requested. An API that has no such list has not failed."""
    missing = [f"/neutron/{name}" for name, listed in (copy or blank(NeutronCopy)).items() if listed is None]
    if not missing or not evidence.was_collected(_NEUTRON_COPY):
        return False
    if evidence.ended_early(_NEUTRON_COPY) or evidence.failed(_NEUTRON_COPY):
        return True
    responses = _read_neutron_output(evidence, _NEUTRON_COPY).sections
    statuses = {http_response.split(responses[path])[0] for path in missing if path in responses}
    return not statuses.issubset(_rest.NO_SUCH_LIST)


def _read_neutron_output(evidence: Evidence, command_id: str) -> _NeutronOutput:
    """The output of an optional command, from whichever round ran it."""
    round_number = 1 if evidence.was_collected(command_id) else 2
    if not evidence.was_collected(command_id, round_number):
        return _NeutronOutput({}, "")
    texts = {section.name: section.text for section in sections(evidence.stdout(command_id, round_number)) if section.name}
    return _NeutronOutput(texts, _neutron_error(evidence.output(command_id, round_number)))


def _neutron_error(output: Output) -> str:
    # The older client starts with a deprecation notice.
    errors = [line for line in (output.stderr or "").splitlines() if "deprecated" not in line]
    if output.truncated:
        return "the lists of Neutron and MidoNet are too large to compare"
    if output.state in ("timeout", "killed") or errors[:1] == ["Terminated"]:
        return "Neutron did not answer in time"
    if output.state == "not_run":
        return first_line(output.reason)
    return first_line("\n".join(errors))


def _neutron(output: _NeutronOutput) -> Neutron:
    texts = output.sections
    return Neutron(
        networks=_neutron_list(_neutron_network, texts.get("networks")),
        routers=_neutron_list(_neutron_router, texts.get("routers")),
        subnets=_whole_list(neutron_list.parse_subnets, texts.get("subnets")),
        ports=_neutron_list(_neutron_port, texts.get("ports")),
        security_groups=_neutron_list(_neutron_name, texts.get("security_groups")),
        agents=_neutron_list(_neutron_agent, texts.get("agents")),
        security_group_rules=_whole_list(neutron_list.parse_rules, texts.get("security_group_rules")),
        floating_ips=_whole_list(neutron_list.parse_floating, texts.get("floating_ips")),
        changing=texts["changing"].split() if "changing" in texts else None,
        error=output.error or None,
    )


def _neutron_bodies(texts: Mapping[str, str]) -> dict[str, str]:
    """The bodies of the successful responses under /neutron/, by the last part of their path."""
    responses = {path.rpartition("/")[2]: http_response.split(text) for path, text in texts.items() if path.startswith("/neutron/")}
    return {name: body for name, (status, body, _line) in responses.items() if status == _rest.OK}


def _neutron_copy(bodies: Mapping[str, str]) -> NeutronCopy:
    copy = NeutronCopy(
        routers=_neutron_list(_neutron_router, bodies.get("routers")),
        subnets=_whole_list(neutron_list.parse_subnets, bodies.get("subnets")),
        networks=_neutron_list(_neutron_network, bodies.get("networks")),
        ports=_neutron_list(_neutron_port, bodies.get("ports")),
        security_group_rules=_whole_list(neutron_list.parse_rules, bodies.get("security_group_rules")),
        floating_ips=_whole_list(neutron_list.parse_floating, bodies.get("floating_ips")),
        security_groups=_neutron_list(_neutron_name, bodies.get("security_groups")),
    )
    # MidoNet leaves out an empty list, but never one that it does not report.
    for port in copy["ports"] or ():
        port["address_pairs"] = port["address_pairs"] or []
    for router in copy["routers"] or ():
        router["routes"] = router["routes"] or []
    if copy["security_groups"] is not None:
        rules_by_group = neutron_list.parse_rules_of_groups(bodies["security_groups"]).data
        copy["security_group_rules"] = [rule for rules in rules_by_group for rule in rules]
    return copy


def _whole_list(parse: Parser[list[T]], text: str | None) -> list[T] | None:
    """One list; None unless it was read in full, because a missing entry would count as a difference."""
    parsed = parse(text or "")
    return parsed.data if parsed.state == OK else None


def _neutron_list(convert: Callable[[neutron_list.Entry], T], text: str | None) -> list[T] | None:
    return convert_each(convert, _whole_list(neutron_list.parse, text))


def _neutron_name(entry: neutron_list.Entry) -> NeutronName:
    return NeutronName(id=entry["id"], name=entry["name"])


def _neutron_network(entry: neutron_list.Entry) -> NeutronNetwork:
    return NeutronNetwork(
        id=entry["id"], name=entry["name"], kind=entry["kind"], admin_up=entry["admin_up"], status=entry["status"], mtu=entry["mtu"]
    )


def _neutron_router(entry: neutron_list.Entry) -> NeutronRouter:
    return NeutronRouter(
        id=entry["id"],
        name=entry["name"],
        status=entry["status"],
        admin_up=entry["admin_up"],
        gateway_port=entry["gateway_port"],
        snat=entry["snat"],
        routes=entry["routes"],
    )


def _neutron_port(entry: neutron_list.Entry) -> NeutronPort:
    return NeutronPort(
        id=entry["id"],
        name=entry["name"],
        status=entry["status"],
        mac=entry["mac"],
        addresses=entry["addresses"],
        security_groups=entry["security_groups"],
        network=entry["network"],
        kind=entry["kind"],
        host=entry["host"],
        admin_up=entry["admin_up"],
        device=entry["device"],
        port_security=entry["port_security"],
        address_pairs=entry["address_pairs"],
    )


def _neutron_agent(entry: neutron_list.Entry) -> NeutronAgent:
    return NeutronAgent(
        id=entry["id"],
        agent_type=entry["agent_type"],
        host=entry["host"],
        alive=entry["alive"],
        admin_up=entry["admin_up"],
    )
