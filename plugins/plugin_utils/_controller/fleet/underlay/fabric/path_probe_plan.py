# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts that send path probes to each other: a few of each rack, and those that have lost pings (docs/internals/verdict.md)."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Annotated

from msgspec import Struct, field
from msgspec.structs import replace

from ....grouping import group_by
from ....network import ip
from ...agent.agents import tunnel_udp_port
from ...builders import fleet_fact, intermediate
from ...entry import Built, about
from ...hosts import Host
from ...index import Fleet
from ...overlay.pings import TunnelPair, full_size_bytes
from ...overlay.tunnels import Endpoint

HOSTS_PER_RACK = 4
_PEERS_IN_OTHER_RACKS = 2
_MOST_PEERS = 4
_LEAST_LOST_PINGS = 2
_USUAL_MTU = 1500
# An older kernel queues a datagram without the VNI flag on the tunnel's socket, where nothing ever reads it.
_FIRST_KERNEL_THAT_DISCARDS = (4, 9)
OTHER_PORT = 6699
_KERNEL_VERSION = re.compile(r"([0-9]{1,3})\.([0-9]{1,3})")


class Prober(Struct):
    """One host's part in the path probes of one tunnel zone."""

    host: Annotated[str, "Its inventory name."]
    address: Annotated[str, "Its tunnel address."]
    port: Annotated[int, "The UDP port that the probes go to."]
    uses_tunnel_port: Annotated[bool, "That is the tunnels' own port."]
    size_bytes: Annotated[int, "Size of the full-size probes, IP header included, in bytes."]
    peers: Annotated[list[str], "The tunnel addresses that it probes."] = field(default_factory=list)
    senders: Annotated[list[str], "The tunnel addresses whose probes it counts."] = field(default_factory=list)
    optional_peers: Annotated[list[str], "The peers that answer pings, and may have the port closed."] = field(default_factory=list)


class ProbedZone(Struct, frozen=True):
    """A tunnel zone that is, or may be, in use.

    Attributes:
        endpoints: Its members, by inventory name.
        racks: The rack of each host of the run, servers included; empty if it is unknown.
        is_certain: The tunnels are known to use it.
    """

    name: str
    endpoints: Mapping[str, Endpoint]
    racks: Mapping[str, str]
    is_certain: bool


@intermediate("rack_labels")
def assume_no_labels() -> dict[str, str]:
    """Return no rack for any host. The labels of a recorded run's inventory override this."""
    return {}


@intermediate("incident_paths")
def assume_no_incidents() -> Callable[[], list[tuple[str, str]]]:
    """Return a function that lists no path. A recorded run overrides it with the (host, peer) pairs of its open incidents."""
    return list


@intermediate("racks")
def racks_by_host(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], rack_labels: Mapping[str, str]) -> dict[str, str]:
    """Return the rack of each host that has a label or an address in a subnet of the tunnels. Without a label, that subnet is the rack.

    Addresses on lo have no subnet. They are mostly handed out by rack too, so the first 24 bits stand in.
    """
    subnets = ip.Networks(_subnet_of(fleet.by_name[name], endpoint) for name, endpoint in endpoint_by_host.items())
    racks = {}
    for host in fleet.hosts:
        endpoint = endpoint_by_host.get(host.name)
        addresses = [str(endpoint.address)] if endpoint else [source.address for source in host.source_addresses]
        racks[host.name] = rack_labels.get(host.name) or next(filter(None, map(subnets.longest_match, addresses)), "")
    return racks


def _subnet_of(host: Host, endpoint: Endpoint) -> str:
    lengths = (source.prefix_length for source in host.source_addresses if source.address == endpoint.address)
    length = next(lengths, 32)
    return ip.subnet(str(endpoint.address), 24 if length == 32 else length)


@intermediate("probed_zones")
def zones_to_probe(fleet: Fleet, endpoints: list[Endpoint], rack_labels: Mapping[str, str]) -> list[ProbedZone]:
    """Return the zones that the flows use, or else all. Of two with the same addresses, GRE's is kept, whose port is safe for both."""
    candidates = [endpoint for endpoint in endpoints if endpoint.address and endpoint.is_in_use is not False]
    gre_last = sorted(candidates, key=lambda endpoint: endpoint.zone_type == "gre")
    distinct = {(endpoint.host, endpoint.address): endpoint for endpoint in gre_last}.values()
    address_counts = Counter(endpoint.host for endpoint in distinct)
    zones = []
    for _id, members in sorted(group_by(distinct, lambda endpoint: str(endpoint.zone)).items()):
        by_host = {member.host: member for member in members}
        is_certain = any(member.is_in_use or address_counts[member.host] == 1 for member in members)
        zones.append(ProbedZone(members[0].zone_name or "", by_host, racks_by_host(fleet, by_host, rack_labels), is_certain))
    return zones


@fleet_fact("path_probe_plan")
def build_path_probe_plan(
    fleet: Fleet,
    probed_zones: list[ProbedZone],
    tunnel_pairs: Iterable[TunnelPair] | None,
    largest_tunnel_packet: int | None,
    incident_paths: Callable[[], list[tuple[str, str]]],
) -> Built[list[Prober]]:
    """List each host's part in the path probes of each zone."""
    pinged = list(tunnel_pairs or ())
    paths = incident_paths()
    return [prober for zone in probed_zones for prober in _plan_zone(fleet, zone, pinged, largest_tunnel_packet, paths)], about()


def members_to_probe(fleet: Fleet, zone: ProbedZone) -> list[Endpoint]:
    """Return the members of a zone that can take part, or none if they have only one path, which the pings have tested."""
    able = [endpoint for endpoint in zone.endpoints.values() if endpoint.address_on_host and fleet.by_name[endpoint.host].links]
    return [] if zone.is_certain and _has_one_path(fleet, able) else able


def _plan_zone(
    fleet: Fleet,
    zone: ProbedZone,
    pinged: Sequence[TunnelPair],
    largest_tunnel_packet: int | None,
    incident_paths: Iterable[tuple[str, str]],
) -> list[Prober]:
    """Return the parts of those members of a zone that send or count. Only a probe of its own path can end an incident."""
    members = members_to_probe(fleet, zone)
    if not members:
        return []
    port = _tunnel_port(fleet, members)
    size_bytes = full_size_bytes(members[0], largest_tunnel_packet) or _USUAL_MTU
    probers = {member.host: Prober(member.host, str(member.address), port or OTHER_PORT, bool(port), size_bytes) for member in members}
    by_rack = group_by(sorted(probers), zone.racks.__getitem__)
    losing = ((pair.host, pair.peer) for pair in pinged if lost_pings(pair) and probers.keys() >= {pair.host, pair.peer})
    suspects = sorted(losing, key=lambda pair: zone.racks[pair[0]] != zone.racks[pair[1]])  # the sample leaves out the inside of a rack
    followed_up = (path for path in incident_paths if probers.keys() >= set(path))
    _assign(probers, chain(sample_pairs([by_rack[rack] for rack in sorted(by_rack)]), followed_up), suspects)
    if not port:
        _mark_optional_peers(probers.values(), pinged)
    return [prober for prober in probers.values() if prober.peers or prober.senders]


def _mark_optional_peers(probers: Iterable[Prober], pinged: Sequence[TunnelPair]) -> None:
    """Let each host give up on a silent peer that answers pings. In a large zone, the pings of other hosts must do."""
    answering = {pair.to_address for pair in pinged if pair.received}
    unanswered = {(pair.from_address, pair.to_address) for pair in pinged if pair.received == 0}
    for prober in probers:
        prober.optional_peers = [peer for peer in prober.peers if peer in answering and (prober.address, peer) not in unanswered]


def among_hosts(plan: Iterable[Prober], hosts: Collection[str]) -> list[Prober]:
    """Return the part of a plan that takes place between these hosts."""
    chosen = [prober for prober in plan if prober.host in hosts]
    addresses = {prober.address for prober in chosen}

    def inside(others: Iterable[str]) -> list[str]:
        return [address for address in others if address in addresses]

    return [replace(prober, peers=inside(prober.peers), senders=inside(prober.senders)) for prober in chosen]


def lost_pings(pair: TunnelPair) -> bool:
    """Return whether a pair has lost pings that no filter explains."""
    lost = (pair.ping["sent"] or 0) - (pair.received or 0) if pair.ping else 0
    loses_pings = lost >= _LEAST_LOST_PINGS and pair.measured.outcome != "works"
    return (loses_pings or pair.loses_only_full_size) and pair.filtered == "none"


def _has_one_path(fleet: Fleet, members: Sequence[Endpoint]) -> bool:
    subnets = {_subnet_of(fleet.by_name[member.host], member) for member in members}
    return len(subnets) == 1 and all(len(member.uplinks) == 1 for member in members)


def _tunnel_port(fleet: Fleet, members: Sequence[Endpoint]) -> int | None:
    """Return the zone's VXLAN port if it is the same on all members and probes there are harmless, or else None."""
    hosts = [fleet.by_name[member.host] for member in members]
    ports = set(map(tunnel_udp_port, hosts))
    is_harmless = members[0].zone_type == "vxlan" and all(map(_discards_probes, hosts))
    return ports.pop() if is_harmless and len(ports) == 1 else None


def _discards_probes(host: Host) -> bool:
    version = _KERNEL_VERSION.match(host.info["kernel"] or "")
    return version is not None and (int(version[1]), int(version[2])) >= _FIRST_KERNEL_THAT_DISCARDS


def sample_pairs(racks: Sequence[Sequence[str]]) -> Iterator[tuple[str, str]]:
    """Yield (sender, receiver) so that a few hosts of each rack probe two hosts each, in as many different racks as possible.

    With only one rack, its hosts probe each other.
    """
    if len(racks) == 1:
        racks = [[host] for host in racks[0][:HOSTS_PER_RACK]]
    if len(racks) == 1:
        return
    samples = [rack[:HOSTS_PER_RACK] for rack in racks]
    for position, sample in enumerate(samples):
        for turn in range(_PEERS_IN_OTHER_RACKS * len(sample)):
            index, choice = divmod(turn, _PEERS_IN_OTHER_RACKS)
            other = samples[(position + 1 + turn % (len(samples) - 1)) % len(samples)]
            yield sample[index], other[(index + choice) % len(other)]


def _assign(probers: Mapping[str, Prober], sampled: Iterable[tuple[str, str]], suspects: Iterable[tuple[str, str]]) -> None:
    """Make the sampled pairs probe, and both ends of the suspected ones, as far as that keeps the load of each host within the limit."""
    both_ways = chain.from_iterable(((one, other), (other, one)) for one, other in suspects)
    for host, peer in chain(sampled, both_ways):
        sender, receiver = probers[host], probers[peer]
        has_room = len(sender.peers) < _MOST_PEERS and len(receiver.senders) < 2 * _MOST_PEERS
        if has_room and receiver.address not in (sender.address, *sender.peers):
            sender.peers.append(receiver.address)
            receiver.senders.append(sender.address)
