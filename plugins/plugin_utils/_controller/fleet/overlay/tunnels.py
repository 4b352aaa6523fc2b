# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find each agent host's tunnel endpoints, and the datapath ports that carry its tunnels."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from operator import attrgetter
from typing import Annotated, Literal, cast

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.overlay.mm_dpctl import Port
from .....module_utils._host.underlay.ip_addr import Address
from .....module_utils._host.underlay.links import Delta
from ...grouping import group_by
from ...network import ip
from ...three_valued import certain
from ...topology.model import Zone, ZoneMember
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common
from ..underlay.hops.link_losses import Loss, count_loss
from ..underlay.routing import lacks_local_route, route_table_of
from .tunnel_timing import sampling_period
from .zones import overlay_zones, tunnel_address_candidates


class Endpoint(HostEntry, kw_only=True):
    """A host's tunnel address and interface in one tunnel zone, compared with the other members."""

    zone: Annotated[str | None, "Id of the tunnel zone."] = None
    zone_name: Annotated[str | None, "Name of the tunnel zone."] = None
    zone_type: Annotated[Literal["gre", "vxlan"] | None, "Type of the tunnel zone."] = None
    address: Annotated[str | None, "The host's zone address in NSDB."] = None
    host_id: Annotated[str | None, "The host's UUID in the zone."] = None
    is_in_use: Annotated[bool | None, "Its tunnels use this zone; null if the host is in several, and no flow shows which."] = True
    likely_address: Annotated[str | None, "If the address looks wrong, the host's only other one that fits the zone."] = None
    address_on_host: Annotated[bool | None, "Whether an interface of the host holds the address."] = None
    lacks_local_route: Annotated[bool, "The host has the address, but not the local route that delivers its packets."] = False
    address_link: Annotated[str | None, "The interface that holds the address."] = None
    address_mtu: Annotated[int | None, "MTU of that interface, in bytes."] = None
    uplinks: Annotated[list[str], "The interfaces that carry its tunnels: that one, or those of its routes."] = field(default_factory=list)
    common_uplinks: Annotated[int | None, "The most frequent number of uplinks in the zone."] = None
    link: Annotated[str | None, "The uplink with the smallest MTU; without zones, the interface towards the NSDB."] = None
    link_up: Annotated[bool | None, "Whether that interface is administratively up."] = None
    mtu: Annotated[int | None, "MTU of that interface, in bytes."] = None
    overhead: Annotated[int | None, "Bytes that a tunnel of this type adds to a packet: 50 for vxlan, 46 for gre."] = None
    common_mtu: Annotated[
        int | None,
        "The most frequent MTU of tunnel interfaces in the zone, in bytes; without zones, of the interfaces in its network.",
    ] = None
    members: Annotated[int | None, "Hosts of the inventory in the zone; without zones, interfaces in the network."] = None
    same_address: Annotated[int | None, "Members of the zone with this address, this host included."] = None
    owner: Annotated[str | None, "Another inventory host that holds the address; empty when there is none."] = None
    in_common_subnet: Annotated[
        bool | None,
        "Whether the address lies in a subnet of several members, or the host has no address that does.",
    ] = None
    common_subnet: Annotated[str | None, "The subnet of most members; without zones, that of the interface."] = None


class TunnelPort(HostEntry, kw_only=True):
    """A datapath port that an agent host needs for its tunnels."""

    name: Annotated[str, "Name of the port."]
    zone_type: Annotated[str, "Type of tunnels that it carries."]
    present: Annotated[bool | None, "Whether the datapath has it."] = None
    port: Annotated[Port | None, "The port with its counters."] = None
    loss: Annotated[Loss | None, "What it lost between the samples."] = None
    has_machines: Annotated[bool, "It is a compute host."]


# Bytes that a tunnel adds to a VM's packet: outer IP, and UDP+VXLAN+Ethernet or GRE with key+Ethernet.
OVERHEAD = {"vxlan": 50, "gre": 46}
_SAMPLED_PEERS = 32  # looking up the routes to all would take quadratic time
PORT_OF_TYPE = {"gre": "tngre-overlay", "vxlan": "tnvxlan-overlay"}


@fleet_fact("tunnel_endpoints")
def build_tunnel_endpoints(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[Endpoint] | None]:
    """List the tunnel endpoint of every agent host in every overlay zone; null if no host runs MidoNet.

    If no topology was read, each agent host has one entry. Its values are null, unless the host's interface towards NSDB has a smaller MTU
    than most in its network: then the entry describes that interface.
    """
    return endpoints, fleet.provenance_of(fleet.topology.zone_members, "underlay.ip_addr", "underlay.ip_link")


@fleet_fact("tunnel_ports")
def build_tunnel_ports(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[TunnelPort]]:
    """List each agent host's datapath port for its zone's tunnel type, or both the GRE and the VXLAN port if the type is unknown."""
    types_by_host: dict[str, set[str]] = {}
    for endpoint in endpoints:
        if endpoint.zone_type:
            types_by_host.setdefault(endpoint.host, set()).add(endpoint.zone_type)
    all_types = set(PORT_OF_TYPE)
    ports = []
    for host in fleet.agents:
        ports += [_tunnel_port(host, tunnel_type) for tunnel_type in sorted(types_by_host.get(host.name, all_types))]
    return ports, about(evidence=["overlay.datapath"], shared=fleet.topology_evidence("topology.rest"))


@intermediate("endpoint_by_host")
def index_endpoints(endpoints: list[Endpoint]) -> dict[str, Endpoint]:
    """Map each host that has a tunnel address to its endpoint. Of several, it keeps the last, which is the one in use."""
    return {endpoint.host: endpoint for endpoint in endpoints if endpoint.address}


# --- endpoints


class _Member(Struct, frozen=True):
    """A tunnel endpoint with its subnet and the host's other addresses, for comparing it with the rest of its zone."""

    endpoint: Endpoint
    subnet: str  # empty if it is unknown
    other_addresses: list[str]


@intermediate("endpoints")
def endpoints_of(fleet: Fleet) -> list[Endpoint]:
    """Return the tunnel endpoint of every inventory host in every GRE or VXLAN zone, sorted by host, with the one in use last.

    An endpoint whose address looks wrong gets a suggested replacement if there is a clear one. If the zones' members were not read, each
    agent host gets one endpoint without a zone or an address.
    """
    nsdb_members = fleet.topology.zone_members
    if not nsdb_members.was_read:
        return _endpoints_without_zones(fleet)
    zones = overlay_zones(fleet)
    members_by_zone: dict[str, list[_Member]] = {}
    for nsdb_member in nsdb_members.known:
        host = fleet.by_name.get(fleet.name_by_host_id(nsdb_member.host_id))
        zone = zones.get(nsdb_member.zone_id)
        if host is not None and zone is not None:
            members_by_zone.setdefault(zone.id, []).append(_build_member(fleet, host, zone, nsdb_member))
    endpoints: list[Endpoint] = []
    for members in members_by_zone.values():
        _compare_members(members)
        endpoints.extend(member.endpoint for member in members)
    for endpoint in endpoints:
        if endpoint.address_on_host is False or endpoint.in_common_subnet is False:
            endpoint.likely_address = _likely_address(fleet, fleet.by_name[endpoint.host], zones[str(endpoint.zone)], endpoint)
    _mark_zones_in_use(fleet, endpoints)
    return sorted(endpoints, key=lambda endpoint: (endpoint.host, endpoint.is_in_use is not False, endpoint.zone))


def _mark_zones_in_use(fleet: Fleet, endpoints: Sequence[Endpoint]) -> None:
    """Decide which zone each host uses that is in several. The agent takes any that it shares with a peer, so only the flows can tell."""
    choices = [own for own in group_by(endpoints, attrgetter("host")).values() if len(own) > 1]
    if not choices:
        return
    in_flows = {peer["address"] for host in fleet.agents for peer in host.tunnels["peers"] or ()}
    used_zones = {endpoint.zone for endpoint in endpoints if endpoint.address in in_flows}
    busy_ports = {name for host in fleet.agents for name, port in host.tunnel_ports.items() if port["tx_packets"]}
    for own in choices:
        in_use = _in_use(own, used_zones, busy_ports)
        for endpoint in own:
            endpoint.is_in_use = endpoint in in_use if in_use else None


def _in_use(endpoints: Sequence[Endpoint], used_zones: Collection[str | None], busy_ports: Collection[str]) -> list[Endpoint]:
    """Return a host's endpoints in the used zones. If a GRE zone and a VXLAN zone have the same addresses, the datapath's ports decide."""
    by_address = [endpoint for endpoint in endpoints if endpoint.zone in used_zones]
    return [endpoint for endpoint in by_address if PORT_OF_TYPE[str(endpoint.zone_type)] in busy_ports] or by_address


def _likely_address(fleet: Fleet, host: Host, zone: Zone, endpoint: Endpoint) -> str | None:
    """Suggest the host address that should replace a wrong tunnel address, or return None unless exactly one fits the zone.

    All other members of the zone are considered, including those outside the run.
    """
    others = (member.address for member in zone.members.known if member.host_id != endpoint.host_id)
    addresses = tunnel_address_candidates(fleet, host, others) - {endpoint.address}
    return addresses.pop() if len(addresses) == 1 else None


def _build_member(fleet: Fleet, host: Host, zone: Zone, nsdb_member: ZoneMember) -> _Member:
    """Build a host's tunnel endpoint from its zone membership in NSDB and the interface, if any, that has its tunnel address."""
    tunnel_address = nsdb_member.address or ""
    addresses = host.addresses
    assigned = next((address for address in addresses if address["address"] == tunnel_address), None)
    owner = fleet.name_by_address(tunnel_address)
    zone_type = cast(Literal["gre", "vxlan"], zone.type)
    endpoint = Endpoint(
        host=host.name,
        zone=zone.id,
        zone_name=zone.name,
        zone_type=zone_type,
        address=tunnel_address or None,
        host_id=nsdb_member.host_id,
        address_on_host=certain(assigned is not None, host.lists_all("addresses")),
        overhead=OVERHEAD[zone_type],
        owner=owner if owner != host.name else "",  # another host that has the address
        reason=_why_endpoint_unknown(host, assigned),
    )
    other_addresses = [address["address"] for address in addresses if address["address"] != tunnel_address]
    if assigned is None:
        return _Member(endpoint, subnet="", other_addresses=other_addresses)
    endpoint.address_link = assigned["link"]
    endpoint.lacks_local_route = lacks_local_route(host, assigned)
    endpoint.uplinks = _uplinks(host, assigned, zone)
    _describe_link(endpoint, host, assigned)
    return _Member(endpoint, _subnet(assigned), other_addresses)


def _why_endpoint_unknown(host: Host, assigned: Address | None) -> str | None:
    """Return the reason why the host's tunnel interface is unknown, or None if it is known.

    Args:
        assigned: The tunnel address's entry in the host's address list; None if it was not found there.
    """
    if host.facts["addresses"] is None:
        return host.why_missing("addresses")
    if host.links is None:
        return host.why_missing("links")
    if assigned is not None:
        return None
    if not host.is_complete("addresses"):
        return host.why_missing("addresses")
    return "the host does not have its tunnel address"


def _uplinks(host: Host, address: Address, zone: Zone) -> list[str]:
    """Return the interfaces that carry the tunnels of an address; empty if the routes do not show them.

    An address on lo or a dummy interface uses those of all next hops towards the zone's other members. Any other address uses its own
    interface, and those that share a multipath route with it.
    """
    name = address["link"]
    link = host.link(name)
    is_virtual = name == "lo" or (link is not None and link["kind"] == "dummy")
    if not is_virtual and not any(route["multipath"] for route in host.routes):
        return [name]
    table = route_table_of(host)
    members = zone.members.known
    peers = (member.address for member in members[:: len(members) // _SAMPLED_PEERS + 1])
    paths = [table.links_towards(peer, address["address"]) for peer in peers if peer and peer != address["address"]]
    if is_virtual:
        return sorted(set().union(*paths) - {"lo"})
    return sorted({name}.union(*(links for links in paths if name in links)))


def _describe_link(endpoint: Endpoint, host: Host, address: Address) -> None:
    """Fill in the endpoint's uplink with the smallest MTU. Without an uplink, it gets the interface that has the address, and no MTU."""
    links = filter(None, map(host.link, endpoint.uplinks))
    narrowest = min(links, key=lambda link: (link["mtu"] or 0, link["name"] != address["link"]), default=None)
    with_address = host.link(address["link"])
    link = narrowest or with_address
    endpoint.address_mtu = with_address["mtu"] if with_address else None
    endpoint.link = link["name"] if link else address["link"]
    endpoint.link_up = link["admin_up"] if link else None
    endpoint.mtu = narrowest["mtu"] if narrowest else None
    if not endpoint.uplinks:
        endpoint.reason = endpoint.reason or "the routes to its tunnel peers name no interface"


def _interface_towards_zookeeper(host: Host) -> str | None:
    """Return the outgoing interface for the first of the agent's ZooKeeper servers that has an IPv4 address and a route, or None."""
    table = route_table_of(host)
    addresses = map(ip.host_of, host.configured_servers("zookeeper"))
    for address in filter(ip.is_ipv4_address, addresses):
        route = table.lookup(address)
        if route and route["link"]:
            return str(route["link"])
    return None


def _subnet(address: Address) -> str:
    return ip.subnet(address["address"], address["prefix_length"])


def _compare_members(members: list[_Member]) -> None:
    """Fill in the fields that compare each endpoint with the rest of its zone: the usual MTU and subnet, and duplicate addresses."""
    mtus = [member.endpoint.mtu for member in members]
    common_mtu = most_common(mtu for mtu in mtus if mtu is not None)
    common_uplinks = most_common(len(member.endpoint.uplinks) for member in members if member.endpoint.uplinks)
    subnets = Counter(member.subnet for member in members if member.subnet)
    common_subnet = most_common(subnets.elements())
    shared_subnets = ip.Networks(subnet for subnet, count in subnets.items() if count > 1)
    address_uses = Counter(member.endpoint.address for member in members)
    for member in members:
        endpoint = member.endpoint
        endpoint.common_mtu = common_mtu
        endpoint.common_uplinks = common_uplinks
        endpoint.members = len(members)
        endpoint.common_subnet = common_subnet
        address = endpoint.address
        if address:
            endpoint.same_address = address_uses[address]
            endpoint.in_common_subnet = _is_in_expected_subnet(address, member.other_addresses, shared_subnets)


def _is_in_expected_subnet(address: str, other_addresses: Sequence[str], shared_subnets: ip.Networks) -> bool:
    """Return whether a tunnel address is in a subnet that several zone members use, or the host has no better address.

    A zone may span racks, and a rack may have only one agent. An address outside `shared_subnets` is therefore only suspicious if one of
    the host's `other_addresses` is inside.
    """
    if address in shared_subnets:
        return True
    return not any(other in shared_subnets for other in other_addresses)


# --- endpoints when the API listed no zones


class _NetworkMtu(Struct, frozen=True):
    """The MTU that the interfaces in a network should have, and how many interfaces it has."""

    mtu: int
    interfaces: int


def _endpoints_without_zones(fleet: Fleet) -> list[Endpoint]:
    """Return a stand-in endpoint for each agent host, so that MTU mismatches are found even if the tunnel zones are unknown.

    Hosts on one network must agree on the MTU, because no router can report an oversized packet. An endpoint is filled in only if the
    interface towards NSDB has a smaller MTU than the majority. A matching MTU proves nothing about tunnels, so other hosts stay unknown.
    """
    expected = _expected_mtus(_mtus_by_network(fleet))
    return [_endpoint_without_zone(fleet, host, expected) for host in fleet.agents]


def _mtus_by_network(fleet: Fleet) -> dict[str, list[int]]:
    """Map each subnet, in CIDR notation, to the interface MTU of every host address in it."""
    mtus: dict[str, list[int]] = {}
    for host in fleet.hosts:
        for address in host.addresses:
            mtu = _interface_mtu(host, address)
            network = _subnet(address)
            # Every interface has an address in fe80::/64, whatever network it is on.
            if mtu is not None and network and address["scope"] != "link":
                mtus.setdefault(network, []).append(mtu)
    return mtus


def _expected_mtus(mtus_by_network: Mapping[str, list[int]]) -> dict[str, _NetworkMtu]:
    """Map each subnet to the MTU that its interfaces should have, normally their majority's; omit subnets without a clear result."""
    expected = {}
    for network, mtus in mtus_by_network.items():
        mtu, count = Counter(mtus).most_common(1)[0]
        if 2 * count > len(mtus):
            expected[network] = _NetworkMtu(mtu, len(mtus))
    # Two interfaces that disagree have no majority. Expect the larger MTU if other networks use it as their majority
    # MTU, and none uses the smaller one.
    usual_mtus = {majority.mtu for majority in expected.values()}
    for network, mtus in mtus_by_network.items():
        if len(mtus) == 2 and usual_mtus.intersection(mtus) == {max(mtus)}:
            expected[network] = _NetworkMtu(max(mtus), len(mtus))
    return expected


def _endpoint_without_zone(fleet: Fleet, host: Host, expected_mtus: Mapping[str, _NetworkMtu]) -> Endpoint:
    """Return an endpoint for the host's interface towards NSDB if its MTU is too small for its subnet, or else one without data."""
    unknown = Endpoint(host=host.name, reason=fleet.topology.origin.reason)
    for address in host.addresses:
        mtu = _interface_mtu(host, address)
        network = _subnet(address)
        expected = expected_mtus.get(network)
        if mtu is None or expected is None:
            continue
        if mtu < expected.mtu and address["link"] == _interface_towards_zookeeper(host):
            return replace(
                unknown,
                link=address["link"],
                mtu=mtu,
                common_mtu=expected.mtu,
                members=expected.interfaces,
                common_subnet=network,
            )
    return unknown


def _interface_mtu(host: Host, address: Address) -> int | None:
    link = host.link(address["link"])
    return link["mtu"] if link else None


# --- datapath ports


def _tunnel_port(host: Host, tunnel_type: str) -> TunnelPort:
    """Describe the host's datapath port for "gre" or "vxlan" tunnels: whether it exists, and its counters."""
    name = PORT_OF_TYPE[tunnel_type]
    present = is_in_datapath(host, name)
    port = host.tunnel_ports.get(name)
    return TunnelPort(
        host=host.name,
        name=name,
        zone_type=tunnel_type,
        present=present,
        reason=host.why_missing("datapath") if present is None else None,
        has_machines=host.is_in("compute"),
        port=port,
        loss=count_loss(port["delta"]) if port else None,
    )


def is_in_datapath(host: Host, name: str) -> bool | None:
    """Return whether the host's datapath has a port of this name, or None if a missing or truncated port list leaves that open."""
    port_names = host.datapath_port_names
    if port_names is None:
        return None
    return certain(name in port_names, host.is_complete("datapath"))


# --- each host's tunnel port counters, compared with the totals of all other hosts


class TunnelBalance(HostEntry, kw_only=True):
    """The packet counts of one host's tunnel ports, and the totals of all other hosts."""

    sent: Annotated[int, "Packets that its tunnel ports sent between the two samples (count)."]
    received: Annotated[int, "Packets that they received (count)."]
    others_sent: Annotated[int, "Packets that the tunnel ports of all other hosts sent (count)."]
    others_received: Annotated[int, "Packets that the tunnel ports of all other hosts received (count)."]


@fleet_fact("tunnel_balances")
def build_tunnel_balances(fleet: Fleet) -> Built[list[TunnelBalance] | None]:
    """Compare each agent's tunnel port counters with the totals of the others; null unless all live agents were sampled together.

    Pings through security groups or NAT leave no flow, so tunnel_traffic does not show them. Ports count them, but not by peer.
    """
    deltas = {host.name: _overlay_port_deltas(host) for host in fleet.agents}
    has_all_agents = all(agent.id in fleet.by_id for agent in fleet.topology.hosts.values() if agent.alive)
    if not has_all_agents or not all(deltas.values()) or not _were_counted_together(fleet.agents):
        return None, about("not_applicable", "needs two samples of the tunnel ports of all agents, taken at the same time")
    sent = {name: sum(delta["tx_packets"] or 0 for delta in port_deltas) for name, port_deltas in deltas.items()}
    received = {name: sum(delta["rx_packets"] or 0 for delta in port_deltas) for name, port_deltas in deltas.items()}
    all_sent = sum(sent.values())
    all_received = sum(received.values())
    balances = [
        TunnelBalance(
            host=host,
            sent=sent[host],
            received=received[host],
            others_sent=all_sent - sent[host],
            others_received=all_received - received[host],
        )
        for host in sent
    ]
    return balances, about(evidence=["overlay.datapath"])


def _overlay_port_deltas(host: Host) -> list[Delta]:
    """Return the counter deltas of the host's ports for tunnels between agents.

    The other tunnel ports lead to VTEPs, or back into the host.
    """
    return [port["delta"] for name, port in host.tunnel_ports.items() if name.endswith("-overlay") and port["delta"]]


def _were_counted_together(hosts: list[Host]) -> bool:
    """Return whether there are at least two hosts, each sampled its datapath counters twice, and all these periods overlap."""
    periods = list(filter(None, map(sampling_period, hosts)))
    if len(hosts) < 2 or len(periods) < len(hosts):
        return False
    return max(period.start for period in periods) < min(period.end for period in periods)
