# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tunnel zones, the tunnel endpoints of each agent host, the ports that carry the tunnels, and probes between them."""

from __future__ import annotations

import math
import statistics
from array import array
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from operator import attrgetter
from typing import Annotated, Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.overlay.mm_dpctl import Port
from .....module_utils._host.parsing.parsed import blank
from .....module_utils._host.underlay.ip_addr import Address
from .....module_utils._host.underlay.links import Growth as LinkGrowth
from .....module_utils._host.underlay.ping import PingRun
from .....module_utils._host.underlay.probes import PING_HEADERS, Path, Ping
from ...network import ip
from ...topology.model import ZoneMember
from ..builders import fleet_fact, intermediate
from ..entry import UNMEASURED, Built, Entry, HostEntry, Measured, PairEntry, about
from ..hosts import Host
from ..index import Fleet
from ..underlay.packet_filter import Stopped, stopped_pings
from ..underlay.routing import RouteTable
from ..values import most_common


class Overlay(Struct, kw_only=True):
    zones: Annotated[int | None, "Tunnel zones of any type."] = None
    overlay_zones: Annotated[int | None, "Tunnel zones of type gre or vxlan, which carry the overlay."] = None
    zone_names: Annotated[list[str] | None, "Names of the overlay zones."] = None
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class Endpoint(HostEntry, kw_only=True):
    zone: Annotated[str | None, "Id of the tunnel zone."] = None
    zone_name: Annotated[str | None, "Name of the tunnel zone."] = None
    zone_type: Annotated[Literal["gre", "vxlan"] | None, "Type of the tunnel zone."] = None
    address: Annotated[str | None, "The host's zone address in NSDB."] = None
    host_id: Annotated[str | None, "The host's UUID in the zone."] = None
    likely_address: Annotated[str | None, "The host's only other address in a subnet of a member."] = None
    address_on_host: Annotated[bool | None, "Whether an interface of the host holds the address."] = None
    link: Annotated[str | None, "Interface that holds the address; without zones, the one towards the NSDB."] = None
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
    name: Annotated[str, "Name of the port."]
    zone_type: Annotated[str, "Type of tunnels that it carries."]
    present: Annotated[bool | None, "Whether the datapath has it."] = None
    rx_packets: Annotated[int | None, "Packets received since the port was made."] = None
    rx_errors: Annotated[int | None, "Receive errors since the port was made."] = None
    rx_dropped: Annotated[int | None, "Received packets dropped since the port was made."] = None
    tx_packets: Annotated[int | None, "Packets sent since the port was made."] = None
    tx_errors: Annotated[int | None, "Send errors since the port was made."] = None
    tx_dropped: Annotated[int | None, "Packets to be sent that were dropped since the port was made."] = None
    delta: Annotated[
        LinkGrowth | None, "Growth of the counters between the two samples; null without a second sample or after a reset."
    ] = None
    has_machines: Annotated[bool, "It is a compute host."]


class TunnelPair(PairEntry, kw_only=True):
    from_address: Annotated[str, "Tunnel address of host."]
    to_address: Annotated[str, "Tunnel address of peer."]
    link: Annotated[str | None, "Interface with the tunnel address of host."] = None
    sent: Annotated[int | None, "Small packets sent."] = None
    received: Annotated[int | None, "Answers to small packets."] = None
    duplicates: Annotated[int | None, "Further answers to the same packets (count)."] = None
    answered_again: Annotated[bool, "No small packet was answered, but those of a further ping process were."]
    answers_arp: Annotated[bool, "No small packet was answered, but an ARP request for to_address was."]
    other_path_answered: Annotated[bool, "No small packet was answered, but those of any other ping were, of either size."]
    loss_ratio: Annotated[float | None, "Share of small packets without answer, 0 to 1."] = None
    rtt_avg_ms: Annotated[float | None, "Average round trip of small packets, in milliseconds."] = None
    both_ways_sent: Annotated[
        int | None, "Small packets that either of the two sent to the other, as far as any were answered (count)."
    ] = None
    both_ways_lost: Annotated[int | None, "Those of them that were not answered (count)."] = None
    both_ways_loss_ratio: Annotated[float | None, "Their share, 0 to 1; null when nothing was answered."] = None
    usual_rtt_ms: Annotated[float | None, "The median of rtt_avg_ms over all pairs, in milliseconds."] = None
    full_size_bytes: Annotated[int | None, "Size of the full-size packets on the wire, IP header included, in bytes."] = None
    full_size_sent: Annotated[int | None, "Full-size packets sent."] = None
    full_size_traced: Annotated[
        bool,
        "Whether a trace of the path with packets of that size, which is made when no ping was answered, reached the peer.",
    ]
    full_size_received: Annotated[int | None, "Answers to full-size packets."] = None
    full_size_loss_ratio: Annotated[float | None, "Share of full-size packets without answer, 0 to 1."] = None
    full_size_error: Annotated[
        str | None,
        "The error for a full-size ping: message_too_long (local) or frag_needed (from a router).",
    ] = None
    path_mtu: Annotated[int | None, "MTU that a router or the kernel named, in bytes."] = None
    filtered: Annotated[Stopped, "Which pings between the two a firewall drops, where any were lost."]
    measured: Annotated[Measured, "Whether tunnel packets get through where pings do not."]


class OverlayZone(Struct, kw_only=True):
    """A tunnel zone that carries tunnels between agents."""

    id: str
    name: str | None = None
    type: Literal["gre", "vxlan"]


# Bytes that a tunnel adds to a packet of a virtual machine: outer IP, and UDP+VXLAN+Ethernet or GRE with key+Ethernet.
OVERHEAD = {"vxlan": 50, "gre": 46}
PORT_OF_TYPE = {"gre": "tngre-overlay", "vxlan": "tnvxlan-overlay"}
FULL_MESH = 30  # up to this size, every host probes all others
# The zone types that carry tunnels between agents. The values have the type that Endpoint declares.
_OVERLAY_TYPES: dict[str, Literal["gre", "vxlan"]] = {"gre": "gre", "vxlan": "vxlan"}
_NO_PORT = blank(Port)
_NO_PING = blank(Ping)
_NO_FULL_SIZE_PING = blank(PingRun)


@fleet_fact("overlay")
def build_overlay(fleet: Fleet) -> Built[Overlay | None]:
    """Tunnel zones as a whole."""
    return _overlay(fleet), _about_zones(fleet)


@fleet_fact("tunnel_endpoints")
def build_tunnel_endpoints(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[Endpoint] | None]:
    """The tunnel end of every agent host in every overlay zone; one entry for each agent host when no topology was read: with null
    leaves, or with the interface towards the NSDB when its MTU is smaller than that of most in its network; null where no host runs
    MidoNet.
    """
    return endpoints, _about_zones(fleet, "underlay.ip_addr", "underlay.ip_link")


@fleet_fact("tunnel_ports")
def build_tunnel_ports(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[TunnelPort]]:
    """The datapath ports that carry tunnels: the one of the zone's type for each agent host, both when the type is not known."""
    return _tunnel_ports(fleet, endpoints), about(evidence=["overlay.datapath"], shared=fleet.shared("topology.rest"))


def _about_zones(fleet: Fleet, *evidence: str) -> Entry:
    state = "known" if fleet.topology.zone_members.was_read else "unknown"
    return about(state, fleet.topology.origin.reason, evidence, fleet.shared("topology.rest"))


@intermediate("pinged_pairs")
def pinged_pairs(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: dict[str, list[str]]) -> Iterable[TunnelPair] | None:
    """The tunnel pairs as far as their own pings show; None without a second round."""
    had_second_round = any(host.facts["probes"] or (probed_peers and host.facts["server_pings"]) for host in fleet.agents)
    if not had_second_round:
        return None
    return _PooledPairs(fleet, _pairs(fleet, endpoint_by_host, probed_peers))


@intermediate("endpoint_by_host")
def index_endpoints(endpoints: list[Endpoint]) -> dict[str, Endpoint]:
    """The tunnel endpoint of each host that has a tunnel address."""
    return {endpoint.host: endpoint for endpoint in endpoints if endpoint.address}


# --- zones


def overlay_zones(fleet: Fleet) -> dict[str, OverlayZone]:
    """Zones that carry tunnels between agents, by ID."""
    return {zone.id: zone for zone in _listed_overlay_zones(fleet) if zone.id}


def _listed_overlay_zones(fleet: Fleet) -> Iterator[OverlayZone]:
    """NSDB's zones, except those of type vtep."""
    for zone in fleet.topology.zones.values():
        tunnel_type = _OVERLAY_TYPES.get(str(zone.type).lower())
        if tunnel_type:
            yield OverlayZone(id=zone.id, name=zone.name, type=tunnel_type)


def zone_label(zone: OverlayZone) -> str:
    return zone.name or zone.id


def _overlay(fleet: Fleet) -> Overlay:
    zones = fleet.topology.zones
    names = sorted(map(zone_label, _listed_overlay_zones(fleet)))
    may_be_truncated = not names and not fleet.knows_zones("topology.rest")
    if not zones.was_read or may_be_truncated:
        return Overlay(reason=fleet.topology.origin.reason)
    return Overlay(
        zones=len(zones),
        overlay_zones=len(names),
        zone_names=names,
    )


# --- endpoints


class _Member(NamedTuple):
    """An endpoint, with what is needed to compare it with the others in its zone."""

    endpoint: Endpoint
    subnet: str  # empty if it is unknown
    other_addresses: list[str]


@intermediate("endpoints")
def endpoints_of(fleet: Fleet) -> list[Endpoint]:
    """The tunnel endpoint of every host in every overlay zone."""
    nsdb_members = fleet.topology.zone_members
    if not nsdb_members.was_read:
        return _endpoints_without_zones(fleet)
    zones = overlay_zones(fleet)
    members_by_zone: dict[str, list[_Member]] = {}
    for nsdb_member in nsdb_members.known:
        host = fleet.by_name.get(fleet.member(nsdb_member.host_id))
        zone = zones.get(nsdb_member.zone_id)
        if host is not None and zone is not None:
            members_by_zone.setdefault(zone.id, []).append(_member(fleet, host, zone, nsdb_member))
    endpoints: list[Endpoint] = []
    for members in members_by_zone.values():
        _compare_members(members)
        endpoints.extend(member.endpoint for member in members)
    return sorted(endpoints, key=attrgetter("host", "zone"))


def _addresses(host: Host) -> list[Address]:
    return host.addresses


def _member(fleet: Fleet, host: Host, zone: OverlayZone, nsdb_member: ZoneMember) -> _Member:
    tunnel_address = nsdb_member.address or ""
    addresses = _addresses(host)
    assigned = next((address for address in addresses if address["address"] == tunnel_address), None)
    owner = fleet.named(tunnel_address)
    endpoint = Endpoint(
        host=host.name,
        zone=zone.id,
        zone_name=zone.name,
        zone_type=zone.type,
        address=tunnel_address or None,
        host_id=nsdb_member.host_id,
        address_on_host=_has_tunnel_address(host, assigned),
        overhead=OVERHEAD[zone.type],
        owner=owner if owner != host.name else "",
        reason=_why_endpoint_unknown(host, assigned),
    )
    other_addresses = [address["address"] for address in addresses if address["address"] != tunnel_address]
    if assigned is None:
        return _Member(endpoint, "", other_addresses)
    endpoint.link = _tunnel_interface(host, assigned)
    link = host.link(endpoint.link)
    if link:
        endpoint.link_up = link["admin_up"]
        endpoint.mtu = link["mtu"]
    return _Member(endpoint, _subnet(assigned), other_addresses)


def _has_tunnel_address(host: Host, assigned: Address | None) -> bool | None:
    if assigned is not None:
        return True
    if host.facts["addresses"] is None or not host.is_complete("addresses"):
        return None
    return False


def _why_endpoint_unknown(host: Host, assigned: Address | None) -> str | None:
    if host.facts["addresses"] is None:
        return host.why("addresses")
    if host.links is None:
        return host.why("links")
    if assigned is not None:
        return None
    if not host.is_complete("addresses"):
        return host.why("addresses")
    return "the host does not have its tunnel address"


def _tunnel_interface(host: Host, address: Address) -> str | None:
    """The interface that carries an address's tunnels. An address on lo or a dummy can be reached over any route."""
    name = address["link"]
    link = host.link(name)
    is_dummy = link is not None and link["kind"] == "dummy"
    if name == "lo" or is_dummy:
        return _interface_towards_zookeeper(host) or name
    return name


def _interface_towards_zookeeper(host: Host) -> str | None:
    """The first interface that leads to the agent's ZooKeeper servers."""
    table = RouteTable.of(host)
    addresses = map(ip.host_of, host.servers("zookeeper"))
    for address in filter(ip.is_ipv4_address, addresses):
        route = table.lookup(address)
        if route and route["link"]:
            return str(route["link"])
    return None


def _subnet(address: Address) -> str:
    if not address["address"] or address["prefix_length"] is None:
        return ""
    return ip.subnet(address["address"], address["prefix_length"])


def _compare_members(members: list[_Member]) -> None:
    """Fill in how each endpoint compares with the others in its zone."""
    mtus = [member.endpoint.mtu for member in members]
    common_mtu = most_common(mtu for mtu in mtus if mtu is not None)
    subnets = Counter(member.subnet for member in members if member.subnet)
    common_subnet = most_common(subnets.elements())
    shared_subnets = ip.Networks(subnet for subnet, count in subnets.items() if count > 1)
    all_subnets = ip.Networks(subnets)
    address_uses = Counter(member.endpoint.address for member in members)
    for member in members:
        endpoint = member.endpoint
        endpoint.common_mtu = common_mtu
        endpoint.members = len(members)
        endpoint.common_subnet = common_subnet
        alternatives = [other for other in member.other_addresses if other in all_subnets]
        endpoint.likely_address = alternatives[0] if len(alternatives) == 1 else None
        address = endpoint.address
        if address:
            endpoint.same_address = address_uses[address]
            endpoint.in_common_subnet = _is_in_expected_subnet(address, member.other_addresses, shared_subnets)


def _is_in_expected_subnet(address: str, other_addresses: Sequence[str], shared_subnets: ip.Networks) -> bool:
    """Whether the address lies in a subnet of several members, or the host has no address that does.

    A zone may span racks, and a rack may have only one agent. An address is only suspicious if the host shares a different network with
    other members.
    """
    if address in shared_subnets:
        return True
    return not any(other in shared_subnets for other in other_addresses)


# --- endpoints when the API listed no zones


class _NetworkMtu(NamedTuple):
    """The MTU that the interfaces in a network should have, and how many interfaces it has."""

    mtu: int
    interfaces: int


def _endpoints_without_zones(fleet: Fleet) -> list[Endpoint]:
    """Find interfaces towards NSDB whose MTU is below the majority's in their network.

    Hosts on one network must agree on the MTU, because no router can report an oversized packet. A matching MTU says nothing about
    tunnels, so all other hosts stay unknown.
    """
    expected = _expected_mtus(_mtus_by_network(fleet))
    return [_endpoint_without_zone(fleet, host, expected) for host in fleet.agents]


def _mtus_by_network(fleet: Fleet) -> dict[str, list[int]]:
    mtus: dict[str, list[int]] = {}
    for host in fleet.hosts:
        for address in _addresses(host):
            mtu = _mtu(host, address)
            network = _subnet(address)
            # Every interface has an address in fe80::/64, whatever network it is on.
            if mtu is not None and network and address["scope"] != "link":
                mtus.setdefault(network, []).append(mtu)
    return mtus


def _expected_mtus(mtus_by_network: Mapping[str, list[int]]) -> dict[str, _NetworkMtu]:
    """By network, the MTU of more than half of its interfaces."""
    expected = {}
    for network, mtus in mtus_by_network.items():
        mtu, count = Counter(mtus).most_common(1)[0]
        if 2 * count > len(mtus):
            expected[network] = _NetworkMtu(mtu, len(mtus))
    # Between just two interfaces, other networks break the tie.
    usual_mtus = {majority.mtu for majority in expected.values()}
    for network, mtus in mtus_by_network.items():
        if len(mtus) == 2 and usual_mtus.intersection(mtus) == {max(mtus)}:
            expected[network] = _NetworkMtu(max(mtus), len(mtus))
    return expected


def _endpoint_without_zone(fleet: Fleet, host: Host, expected_mtus: Mapping[str, _NetworkMtu]) -> Endpoint:
    """The interface towards NSDB if its MTU is too small for its network, or else an endpoint without data."""
    unknown = Endpoint(host=host.name, reason=fleet.topology.origin.reason)
    for address in _addresses(host):
        mtu = _mtu(host, address)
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


def _mtu(host: Host, address: Address) -> int | None:
    link = host.link(address["link"])
    return link["mtu"] if link else None


# --- datapath ports


def _tunnel_ports(fleet: Fleet, endpoints: list[Endpoint]) -> Iterator[TunnelPort]:
    types_by_host: dict[str, set[str]] = {}
    for endpoint in endpoints:
        if endpoint.zone_type:
            types_by_host.setdefault(endpoint.host, set()).add(endpoint.zone_type)
    all_types = set(PORT_OF_TYPE)
    for host in fleet.agents:
        for tunnel_type in sorted(types_by_host.get(host.name, all_types)):
            yield _tunnel_port(host, tunnel_type)


def _tunnel_port(host: Host, tunnel_type: str) -> TunnelPort:
    name = PORT_OF_TYPE[tunnel_type]
    port = host.tunnel_ports.get(name, _NO_PORT)
    present = is_in_datapath(host, name)
    return TunnelPort(
        host=host.name,
        name=name,
        zone_type=tunnel_type,
        present=present,
        reason=host.why("datapath") if present is None else None,
        has_machines=host.is_in("compute"),
        rx_packets=port["rx_packets"],
        rx_errors=port["rx_errors"],
        rx_dropped=port["rx_dropped"],
        tx_packets=port["tx_packets"],
        tx_errors=port["tx_errors"],
        tx_dropped=port["tx_dropped"],
        delta=port["delta"],
    )


def is_in_datapath(host: Host, name: str) -> bool | None:
    """Whether the host's datapath has a port of this name; None if its list of ports is missing or truncated."""
    port_names = host.port_names
    if port_names is None:
        return None
    if name in port_names:
        return True
    return False if host.is_complete("datapath") else None


# --- the plan of probes


def offsets(count: int) -> list[int]:
    """The offsets of the peers that each host probes, in a ring of `count` hosts.

    Up to FULL_MESH hosts all others; beyond that 1, 2, 4, …, max(3, log2 count) of them: every host is probed as often as
    it probes, and any two hosts are within that many steps of each other.
    """
    if count <= FULL_MESH:
        return list(range(1, count))
    peers = max(3, math.ceil(math.log2(count)))
    return [2**power for power in range(peers)]


def sample(names: Sequence[str]) -> dict[str, list[str]]:
    """The peers that each host probes."""
    steps = offsets(len(names))
    peers = {}
    for position, name in enumerate(names):
        peers[name] = [names[(position + step) % len(names)] for step in steps]
    return peers


@intermediate("probed_peers")
def plan_probes(endpoint_by_host: Mapping[str, Endpoint]) -> dict[str, list[str]]:
    """The tunnel peers of each host that has an endpoint, sampled within each zone."""
    zones: dict[str | None, list[str]] = {}
    for name, endpoint in endpoint_by_host.items():
        zones.setdefault(endpoint.zone, []).append(name)
    plan: dict[str, list[str]] = {}
    for members in zones.values():
        plan.update(sample(sorted(members)))
    return plan


def plan_fleet_probes(fleet: Fleet) -> dict[str, list[str]]:
    """The tunnel addresses that each host pings when the fleet is collected in slices.

    The sample is drawn from the zones' members as NSDB lists them, dead ones included, so every slice arrives at the same plan
    whichever hosts it has.
    """
    names = {host.id: host.name for host in fleet.topology.hosts.values()}
    plan = {}
    for zone_id in sorted(overlay_zones(fleet)):
        addresses = _member_addresses(fleet, zone_id)
        host_ids = sorted(addresses, key=lambda host_id: (names.get(host_id) or "", host_id))
        for host_id, peer_ids in sample(host_ids).items():
            name = fleet.member(host_id)
            if name:
                plan[name] = [addresses[peer_id] for peer_id in peer_ids]
    return plan


def _member_addresses(fleet: Fleet, zone_id: str) -> dict[str, str]:
    """The tunnel addresses in one zone, by host ID."""
    addresses = {}
    for member in fleet.topology.zone_members.known:
        if member.zone_id == zone_id and member.address:
            addresses[member.host_id] = member.address
    return addresses


def payload(endpoint: Endpoint) -> int | None:
    """The ping payload, in bytes, that fills the zone's most common MTU."""
    mtu = endpoint.common_mtu or endpoint.mtu
    if mtu is None or mtu <= PING_HEADERS:
        return None
    return mtu - PING_HEADERS


# --- the results of probes


class _ProbeResults(NamedTuple):
    """One host's probes, by the address that was probed."""

    small: dict[str | None, Ping]
    full_size: dict[str | None, PingRun]
    traces: dict[str | None, Path]  # only those that reached the peer
    answered_arp: set[str]


def _pairs(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], plan: dict[str, list[str]]) -> Iterator[TunnelPair]:
    """One entry for each probe that was planned or made."""
    owners = {endpoint.address: name for name, endpoint in endpoint_by_host.items()}
    slice_plan = plan_fleet_probes(fleet)
    # Slices also ping members that turn out to be in no slice, such as decommissioned hosts.
    outsiders = set[str | None]().union(*slice_plan.values()) - owners.keys()
    for host in fleet.agents:
        endpoint = endpoint_by_host.get(host.name)
        if endpoint is None or not plan.get(host.name):
            continue
        results = _probe_results(host)
        planned = {endpoint_by_host[peer].address: peer for peer in plan[host.name]}
        slice_addresses = slice_plan.get(host.name, [])
        if _followed_slice_plan(set(results.small), planned, slice_addresses):
            planned = {address: owners.get(address, "") for address in slice_addresses}
        for address in dict.fromkeys([*planned, *results.small, *results.full_size]):
            if address not in outsiders:
                peer = planned.get(address) or fleet.named(str(address))
                yield _pair(fleet, host, endpoint, peer, address, results)


def _probe_results(host: Host) -> _ProbeResults:
    probes = host.probes
    return _ProbeResults(
        small={ping["peer"]: ping for ping in probes["ping"] or ()},
        full_size={ping["peer"]: ping for ping in probes["ping_full_size"] or ()},
        traces={path["peer"]: path for path in probes["paths"] or () if path["reached"]},
        answered_arp={arping["peer"] for arping in probes["arping"] or () if arping["received"]},
    )


def _followed_slice_plan(pinged: set[str | None], planned: Iterable[str | None], slice_addresses: list[str]) -> bool:
    """Whether a host pinged the peers of plan_fleet_probes() instead of those of plan_probes()."""
    if not pinged or pinged.issuperset(planned):
        return False
    return pinged.issubset(slice_addresses)


def _pair(fleet: Fleet, host: Host, endpoint: Endpoint, peer: str, address: str | None, results: _ProbeResults) -> TunnelPair:
    small = results.small.get(address, _NO_PING)
    full_size = results.full_size.get(address, _NO_FULL_SIZE_PING)
    payload_bytes = full_size["payload_bytes"]
    packet_bytes = None if payload_bytes is None else payload_bytes + PING_HEADERS
    pair = TunnelPair(
        host=host.name,
        peer=peer,
        from_address=str(endpoint.address),
        to_address=str(address),
        link=endpoint.link,
        sent=small["sent"],
        received=small["received"],
        duplicates=small["duplicates"],
        answered_again=bool(small["answered_again"]),
        answers_arp=address in results.answered_arp,
        other_path_answered=small["received"] == 0 and bool(small["answered_again"] or full_size["received"]),
        loss_ratio=small["loss_ratio"],
        rtt_avg_ms=small["rtt_avg_ms"],
        full_size_bytes=packet_bytes,
        full_size_sent=full_size["sent"],
        full_size_received=full_size["received"],
        full_size_loss_ratio=full_size["loss_ratio"],
        full_size_error=full_size["error"],
        full_size_traced=_trace_carried(results.traces.get(address), packet_bytes),
        path_mtu=full_size["path_mtu"],
        measured=UNMEASURED,
        reason=_why_not_probed(host, address, results),
        filtered="none",
        # _PooledPairs fills these in.
    )
    if _lost_packets(small) or _lost_packets(full_size):
        pair.filtered = _filtered_pings(host, fleet.by_name.get(peer), pair)
    return pair


def _trace_carried(trace: Path | None, packet_bytes: int | None) -> bool:
    """Whether a trace reached the peer with packets of this size."""
    if trace is None or packet_bytes is None:
        return False
    return (trace["path_mtu_bytes"] or 0) >= packet_bytes


def _why_not_probed(host: Host, address: str | None, results: _ProbeResults) -> str | None:
    was_pinged = (address in results.small, address in results.full_size)
    if all(was_pinged):
        return None
    probed_only_others = not any(was_pinged) and results.small and host.state("probes") == "known"
    if probed_only_others:
        return "hosts from different runs did not probe each other"
    return host.why("probes")


def _lost_packets(ping: Ping | PingRun) -> bool:
    return (ping["sent"] or 0) > (ping["received"] or 0)


def _filtered_pings(host: Host, peer: Host | None, pair: TunnelPair) -> Stopped:
    """Which pings the peer's firewall drops, or which replies the host's firewall drops."""
    requests = stopped_pings(peer, pair.from_address, pair.to_address)
    replies = stopped_pings(host, pair.to_address, pair.from_address, "ESTABLISHED")
    if "all" in (requests, replies):
        return "all"
    if "some" in (requests, replies):
        return "some"
    return "none"


class _Loss(NamedTuple):
    sent: int
    lost: int


_NO_LOSS = _Loss(0, 0)


@lru_cache(maxsize=256)
def _shared_loss(sent: int, lost: int) -> _Loss:
    """One object for equal counts, of which a large fleet has over 100,000."""
    return _Loss(sent, lost)


class _PooledPairs:
    """The pairs, with the packet loss between their two hosts added up over the directions that got any reply.

    Every ping crosses the path in both directions, so both hosts' results can be pooled to detect low loss rates. Total loss is a
    different fault, and filtered pings are ignored.
    """

    def __init__(self, fleet: Fleet, pairs: Iterable[TunnelPair]) -> None:
        self._losses: dict[str, dict[str, _Loss]] = {}  # by the two ends, in sorted order
        self._round_trips_ms = array("d")
        self._pairs: Iterable[TunnelPair] = list(map(self._add_to_totals, pairs))
        self._median_rtt_ms = statistics.median(self._round_trips_ms) if self._round_trips_ms else None

    def _add_to_totals(self, pair: TunnelPair) -> TunnelPair:
        if pair.rtt_avg_ms is not None:
            self._round_trips_ms.append(pair.rtt_avg_ms)
        if pair.sent and pair.received and pair.filtered == "none":
            first, second = _sorted_ends(pair)
            losses = self._losses.setdefault(first, {})
            total = losses.get(second, _NO_LOSS)
            lost = max(0, pair.sent - pair.received)
            losses[second] = _shared_loss(total.sent + pair.sent, total.lost + lost)
        return pair

    def __iter__(self) -> Iterator[TunnelPair]:
        for pair in self._pairs:
            first, second = _sorted_ends(pair)
            sent, lost = self._losses.get(first, {}).get(second, _NO_LOSS)
            pair.both_ways_sent = sent
            pair.both_ways_lost = lost
            pair.both_ways_loss_ratio = lost / sent if sent else None
            pair.usual_rtt_ms = self._median_rtt_ms
            yield pair


def _sorted_ends(pair: TunnelPair) -> tuple[str, str]:
    host = pair.host
    peer = pair.peer or pair.to_address
    return (host, peer) if host < peer else (peer, host)
