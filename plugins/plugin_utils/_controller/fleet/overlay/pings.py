# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pings between tunnel endpoints: which are sent, and their results."""

from __future__ import annotations

import math
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.ping import PingRun
from .....module_utils._host.underlay.probes import PING_HEADERS, Path, Ping
from ...topology.model import group_by
from ..builders import intermediate
from ..entry import UNMEASURED, Measured, PairEntry
from ..hosts import Host
from ..index import Fleet
from ..underlay.packet_filter import Stopped, stopped_pings
from .tunnels import Endpoint
from .zones import overlay_zones


class TunnelPair(PairEntry, kw_only=True):
    from_address: Annotated[str, "Tunnel address of host."]
    to_address: Annotated[str, "Tunnel address of peer."]
    link: Annotated[str | None, "Interface with the tunnel address of host."] = None
    ping: Annotated[Ping | None, "The ping with small packets."] = None
    full_size: Annotated[PingRun | None, "The ping with full-size packets."] = None
    received: Annotated[int | None, "Answers to small packets."] = None
    answered_again: Annotated[bool, "No small packet was answered, but those of a further ping process were."] = False
    answers_arp: Annotated[bool, "No small packet was answered, but an ARP request for to_address was."]
    other_path_answered: Annotated[bool, "No small packet was answered, but those of any other ping were, of either size."] = False
    both_ways_sent: Annotated[int, "Small packets that either of the two sent to the other, as far as any were answered (count)."] = 0
    both_ways_lost: Annotated[int, "Those of them that were not answered (count)."] = 0
    both_ways_loss_ratio: Annotated[float | None, "Their share, 0 to 1; null when nothing was answered."] = None
    usual_rtt_ms: Annotated[float | None, "The median of rtt_avg_ms over all pairs, in milliseconds."] = None
    full_size_bytes: Annotated[int | None, "Size of the full-size packets on the wire, IP header included, in bytes."] = None
    full_size_traced: Annotated[
        bool,
        "Whether a trace of the path with packets of that size, which is made when no ping was answered, reached the peer.",
    ]
    path_mtu: Annotated[int | None, "MTU that a router or the kernel named, in bytes."] = None
    filtered: Annotated[Stopped, "Which pings between the two a firewall drops, where any were lost."] = "none"
    measured: Annotated[Measured, "Whether tunnel packets get through where pings do not."]


FULL_MESH = 30  # up to this size, every host probes all others


# --- the plan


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
    zones = group_by(endpoint_by_host, lambda name: endpoint_by_host[name].zone)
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
    for _zone_id, zone in sorted(overlay_zones(fleet).items()):
        addresses = {member.host_id: member.address for member in zone.members.known if member.address}
        host_ids = sorted(addresses, key=lambda host_id: (names.get(host_id) or "", host_id))
        for host_id, peer_ids in sample(host_ids).items():
            name = fleet.member(host_id)
            if name:
                plan[name] = [addresses[peer_id] for peer_id in peer_ids]
    return plan


def payload(endpoint: Endpoint) -> int | None:
    """The ping payload, in bytes, that fills the zone's most common MTU."""
    mtu = endpoint.common_mtu or endpoint.mtu
    if mtu is None or mtu <= PING_HEADERS:
        return None
    return mtu - PING_HEADERS


# --- the results


class _ProbeResults(Struct, frozen=True):
    """One host's probes, by the address that was probed."""

    small: dict[str | None, Ping]
    full_size: dict[str | None, PingRun]
    traces: dict[str | None, Path]  # only those that reached the peer
    answered_arp: set[str]


@intermediate("pinged_pairs")
def pinged_pairs(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: dict[str, list[str]]) -> list[TunnelPair] | None:
    """The tunnel pairs as far as their own pings show; None without a second round."""
    had_second_round = any(host.facts["probes"] or (probed_peers and host.facts["server_pings"]) for host in fleet.agents)
    if not had_second_round:
        return None
    pairs = list(_pairs(fleet, endpoint_by_host, probed_peers))
    _pool_losses(pairs)
    _add_usual_round_trip(pairs)
    return pairs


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
    small = results.small.get(address)
    full_size = results.full_size.get(address)
    payload_bytes = full_size["payload_bytes"] if full_size else None
    packet_bytes = None if payload_bytes is None else payload_bytes + PING_HEADERS
    pair = TunnelPair(
        host=host.name,
        peer=peer,
        from_address=str(endpoint.address),
        to_address=str(address),
        link=endpoint.link,
        ping=small,
        full_size=full_size,
        answers_arp=address in results.answered_arp,
        full_size_bytes=packet_bytes,
        full_size_traced=_trace_carried(results.traces.get(address), packet_bytes),
        path_mtu=full_size["path_mtu"] if full_size else None,
        measured=UNMEASURED,
        reason=_why_not_probed(host, address, results),
    )
    if small:
        pair.received = small["received"]
        pair.answered_again = small["answered_again"]
    if pair.received == 0:
        pair.other_path_answered = pair.answered_again or bool(full_size and full_size["received"])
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


def _lost_packets(ping: Ping | PingRun | None) -> bool:
    return ping is not None and (ping["sent"] or 0) > (ping["received"] or 0)


def _filtered_pings(host: Host, peer: Host | None, pair: TunnelPair) -> Stopped:
    """Which pings the peer's firewall drops, or which replies the host's firewall drops."""
    requests = stopped_pings(peer, pair.from_address, pair.to_address)
    replies = stopped_pings(host, pair.to_address, pair.from_address, "ESTABLISHED")
    if "all" in (requests, replies):
        return "all"
    if "some" in (requests, replies):
        return "some"
    return "none"


def _pool_losses(pairs: list[TunnelPair]) -> None:
    """Add up the packet loss between two hosts over the directions that got any reply.

    Every ping crosses the path in both directions, so both hosts' results can be pooled to detect low loss rates. Total loss is a
    different fault, and filtered pings are ignored.
    """
    sent: Counter[frozenset[str]] = Counter()
    lost: Counter[frozenset[str]] = Counter()
    paths = [frozenset((pair.host, pair.peer or pair.to_address)) for pair in pairs]
    for pair, path in zip(pairs, paths, strict=True):
        if pair.ping and pair.ping["sent"] and pair.received and pair.filtered == "none":
            sent[path] += pair.ping["sent"]
            lost[path] += max(0, pair.ping["sent"] - pair.received)
    for pair, path in zip(pairs, paths, strict=True):
        pair.both_ways_sent = sent[path]
        pair.both_ways_lost = lost[path]
        pair.both_ways_loss_ratio = lost[path] / sent[path] if sent[path] else None


def _add_usual_round_trip(pairs: list[TunnelPair]) -> None:
    round_trips_ms = [pair.ping["rtt_avg_ms"] for pair in pairs if pair.ping and pair.ping["rtt_avg_ms"] is not None]
    median_ms = statistics.median(round_trips_ms) if round_trips_ms else None
    for pair in pairs:
        pair.usual_rtt_ms = median_ms
