# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the tunnel endpoints that each host pings, and evaluate the results."""

from __future__ import annotations

import math
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.ping import PingRun
from .....module_utils._host.underlay.probes import PING_HEADERS, Path, Ping
from ...grouping import group_by
from ..builders import intermediate
from ..entry import UNMEASURED, Measured, PairEntry
from ..hosts import Host
from ..index import Fleet
from ..underlay.firewall.stopped_pings import Stopped, stopped_pings
from .tunnels import Endpoint
from .zones import overlay_zones


class TunnelPair(PairEntry, kw_only=True):
    """The results of pinging one host's tunnel address from another host."""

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
    full_size_bytes: Annotated[int | None, "The size that the path must carry, IP header included, in bytes."] = None
    is_too_narrow: Annotated[
        bool | None, "If the full-size pings were lost, whether that shows that the size does not fit; null if they were larger."
    ] = None
    full_size_traced: Annotated[
        bool,
        "Whether a trace of the path with packets of that size, which is made when no ping was answered, reached the peer.",
    ]
    path_mtu: Annotated[int | None, "MTU that a router or the kernel named, in bytes."] = None
    filtered: Annotated[Stopped, "Which pings between the two a firewall drops, where any were lost."] = "none"
    may_have_bad_path: Annotated[
        bool, "Tunnel packets and some pings cross the same routers, so lost pings may show a limit on ICMP or a bad path, but no filter."
    ] = False
    is_overruled: Annotated[bool, "The path probes get through where these pings are lost."] = False
    full_size_probed: Annotated[bool, "Only the full-size pings are lost, and path probes of their size get through."] = False
    measured: Annotated[Measured, "Whether tunnel packets get through where pings do not."]

    @property
    def loses_only_full_size(self) -> bool:
        """Return whether small pings were answered, but no full-size one."""
        return bool(self.received) and self.full_size is not None and self.full_size["received"] == 0


FULL_MESH = 30  # up to this many hosts, every host probes all others
# In a larger zone only one end of a path pings, and 20 pings would often miss a loss of 10% (docs/internals/verdict.md#rates).
ONE_WAY_PINGS = 60
_OTHER_ZONE = "the pings went to a tunnel zone that the flows do not use"


# --- the plan


def ring_offsets(count: int) -> list[int]:
    """Return how many positions ahead each host's probe targets are, in a ring of `count` hosts.

    With up to FULL_MESH hosts, each host probes all others. In a larger ring it probes max(3, log2 count) peers, at offsets 1, 2, 4 and so
    on. Every host is then probed as often as it probes, and any two hosts are within that many steps of each other.
    """
    if count <= FULL_MESH:
        return list(range(1, count))
    peer_count = max(3, math.ceil(math.log2(count)))
    return [2**power for power in range(peer_count)]


def ring_peers(names: Sequence[str]) -> dict[str, list[str]]:
    """Map each host to the peers that it should probe, treating `names` as a ring (see ring_offsets())."""
    steps = ring_offsets(len(names))
    peers = {}
    for position, name in enumerate(names):
        peers[name] = [names[(position + step) % len(names)] for step in steps]
    return peers


@intermediate("probed_peers")
def plan_probes(endpoint_by_host: Mapping[str, Endpoint]) -> dict[str, list[str]]:
    """Map each host that has a tunnel endpoint to the inventory names of the peers that it should ping in its tunnel zone."""
    zones = group_by(endpoint_by_host, lambda name: endpoint_by_host[name].zone)
    plan: dict[str, list[str]] = {}
    for members in zones.values():
        plan.update(ring_peers(sorted(members)))
    return plan


def plan_sliced_probes(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint]) -> dict[str, list[str]]:
    """Map each host to the tunnel addresses that it should ping when the fleet is collected in slices (several partial runs).

    The sample is drawn from the zones' members as NSDB lists them, dead ones included, so every slice arrives at the same plan whichever
    hosts it has.
    """
    names = {host.id: host.name for host in fleet.topology.hosts.values()}
    plan = {}
    for zone_id, zone in sorted(overlay_zones(fleet).items()):
        addresses = {member.host_id: member.address for member in zone.members.known if member.address}
        host_ids = sorted(addresses, key=lambda host_id: (names.get(host_id) or "", host_id))
        for host_id, peer_ids in ring_peers(host_ids).items():
            name = fleet.name_by_host_id(host_id)
            uses_other_zone = name in endpoint_by_host and endpoint_by_host[name].zone != zone_id
            if name and not uses_other_zone:
                plan[name] = [addresses[peer_id] for peer_id in peer_ids]
    return plan


def full_size_bytes(endpoint: Endpoint, largest_tunnel_packet: int | None) -> int | None:
    """Return the size of a probe that is as large as the VMs' tunnel packets, IP header included; None without a usable size.

    The zone's most common MTU, or else the endpoint's, is the limit: other checks report interfaces that are too small.
    """
    size = min(filter(None, (endpoint.common_mtu or endpoint.mtu, largest_tunnel_packet)), default=0)
    return size if size > PING_HEADERS else None


# --- the results


class _ProbeResults(Struct, frozen=True):
    """One host's ping, path trace and ARP results, keyed by the probed address."""

    small_pings: dict[str | None, Ping]
    full_size_pings: dict[str | None, PingRun]
    traces: dict[str | None, Path]  # only those that reached the peer
    answered_arp: set[str]


@intermediate("pinged_pairs")
def pinged_pairs(
    fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: dict[str, list[str]], largest_tunnel_packet: int | None
) -> list[TunnelPair] | None:
    """Return the ping results for each probed pair of tunnel endpoints, or None without a second collection round.

    The field `measured` is left at UNMEASURED, because real tunnel traffic is not considered here.
    """
    # Pings are only sent in the second round, so pings to servers also prove that it ran.
    had_second_round = any(host.facts["probes"] or (probed_peers and host.facts["server_pings"]) for host in fleet.agents)
    if not had_second_round:
        return None
    pairs = list(_pair_entries(fleet, endpoint_by_host, probed_peers))
    for pair in pairs:
        _compare_with_needed_size(pair, largest_tunnel_packet)
    _pool_losses(pairs)
    _add_usual_round_trip(pairs)
    return pairs


def _pair_entries(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], plan: dict[str, list[str]]) -> Iterator[TunnelPair]:
    """Yield an entry for each tunnel address that an agent host pinged or should have pinged.

    Args:
        plan: The names of the peers that each host pings in an ordinary run. If the fleet was collected in slices (several partial runs),
            the hosts followed plan_sliced_probes() instead.
    """
    host_by_address = {endpoint.address: name for name, endpoint in endpoint_by_host.items()}
    slice_plan = plan_sliced_probes(fleet, endpoint_by_host)
    # Slices also ping members that turn out to be in no slice, such as decommissioned hosts.
    uncollected_addresses = set[str | None]().union(*slice_plan.values()) - host_by_address.keys()
    unused_addresses = _addresses_in_other_zones(fleet, endpoint_by_host)
    for host in fleet.agents:
        endpoint = endpoint_by_host.get(host.name)
        if endpoint is None or not plan.get(host.name):
            continue
        results = _probe_results(host)
        planned = {endpoint_by_host[peer].address: peer for peer in plan[host.name]}
        slice_addresses = slice_plan.get(host.name, [])
        if _followed_slice_plan(set(results.small_pings), planned, slice_addresses):
            planned = {address: host_by_address.get(address, "") for address in slice_addresses}
        pinged_other_zone = bool(results.small_pings) and unused_addresses.issuperset(results.small_pings)
        for address in planned if pinged_other_zone else dict.fromkeys([*planned, *results.small_pings, *results.full_size_pings]):
            if address not in uncollected_addresses:
                pair = _pair_entry(fleet, host, endpoint, planned.get(address) or fleet.name_by_address(str(address)), address, results)
                yield replace(pair, reason=_OTHER_ZONE) if pinged_other_zone else pair


def _addresses_in_other_zones(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint]) -> set[str | None]:
    """Return the addresses that are only in zones which no host uses. A run pings them if the first flows appear after its plan."""
    used_zones = {endpoint.zone for endpoint in endpoint_by_host.values()}
    members = (member for member in fleet.topology.zone_members.known if member.zone_id not in used_zones)
    return {member.address for member in members} - {endpoint.address for endpoint in endpoint_by_host.values()}


def _probe_results(host: Host) -> _ProbeResults:
    """Index a host's probe results by target address, leaving out path traces and ARP requests that failed."""
    probes = host.probes
    return _ProbeResults(
        small_pings={ping["peer"]: ping for ping in probes["ping"] or ()},
        full_size_pings={ping["peer"]: ping for ping in probes["ping_full_size"] or ()},
        traces={path["peer"]: path for path in probes["paths"] or () if path["reached"]},
        answered_arp={arping["peer"] for arping in probes["arping"] or () if arping["received"]},
    )


def _followed_slice_plan(pinged: set[str | None], planned: Iterable[str | None], slice_addresses: list[str]) -> bool:
    """Return whether a host pinged the targets planned for a sliced collection, rather than those for an ordinary run.

    A large fleet can be collected in slices (several partial runs), which choose different targets. If the pings fit both plans, or there
    are none, the ordinary plan is assumed.

    Args:
        pinged: The addresses that the host really pinged.
        planned: Its target addresses in an ordinary run.
        slice_addresses: Its target addresses in a sliced collection.
    """
    if not pinged or pinged.issuperset(planned):
        return False
    return pinged.issubset(slice_addresses)


def _pair_entry(fleet: Fleet, host: Host, endpoint: Endpoint, peer: str, address: str | None, results: _ProbeResults) -> TunnelPair:
    """Combine a host's small and full-size pings to one tunnel address, and look for a firewall rule that explains any loss.

    Args:
        endpoint: The pinging host's own tunnel endpoint.
        peer: The inventory name of the host that has `address`; empty if it is unknown.
    """
    small = results.small_pings.get(address)
    full_size = results.full_size_pings.get(address)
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
        # A repeated or full-size ping is a separate process, whose packets may take another path through the underlay.
        pair.other_path_answered = pair.answered_again or bool(full_size and full_size["received"])
    if _lost_packets(small) or _lost_packets(full_size):
        pair.filtered = _filtered_pings(host, fleet.by_name.get(peer), pair)
    return pair


def _compare_with_needed_size(pair: TunnelPair, largest_tunnel_packet: int | None) -> None:
    """Decide what the loss of a pair's full-size pings would show. In older records, they are as large as the interface allows."""
    pinged = pair.full_size_bytes
    if pinged is None or largest_tunnel_packet is None or pinged <= largest_tunnel_packet:
        pair.is_too_narrow = True
        return
    pair.full_size_bytes = largest_tunnel_packet
    if pair.path_mtu:
        pair.is_too_narrow = pair.path_mtu < largest_tunnel_packet
    elif pair.full_size and not pair.full_size["received"]:
        pair.reason = pair.reason or f"pings of {pinged} bytes were lost, but VMs need only {largest_tunnel_packet}, which was not tried"


def _trace_carried(trace: Path | None, packet_bytes: int | None) -> bool:
    """Return whether a successful path trace found a path MTU of at least `packet_bytes`; False if either is missing."""
    if trace is None or packet_bytes is None:
        return False
    return (trace["path_mtu_bytes"] or 0) >= packet_bytes


def _why_not_probed(host: Host, address: str | None, results: _ProbeResults) -> str | None:
    """Return the reason why the host's small or full-size ping to an address is missing, or None if it has both."""
    has_small = address in results.small_pings
    has_full_size = address in results.full_size_pings
    if has_small and has_full_size:
        return None
    pinged_only_others = bool(results.small_pings) and not has_small and not has_full_size
    if pinged_only_others and host.collection_state("probes") == "known":
        return "hosts from different runs did not probe each other"
    return host.why_missing("probes")


def _lost_packets(ping: Ping | PingRun | None) -> bool:
    return ping is not None and (ping["sent"] or 0) > (ping["received"] or 0)


def _filtered_pings(host: Host, peer: Host | None, pair: TunnelPair) -> Stopped:
    """Return whether firewalls drop "all", "some" or "none" of the pings, as requests on the peer or as replies on the host."""
    sent_at_s = probes["started_s"] if (probes := host.facts["probes"]) else None
    requests = stopped_pings(peer, pair.from_address, pair.to_address, sent_at_s)
    replies = stopped_pings(host, pair.to_address, pair.from_address, sent_at_s, are_own=True)
    if "all" in (requests, replies):
        return "all"
    if "some" in (requests, replies):
        return "some"
    return "none"


def _pool_losses(pairs: list[TunnelPair]) -> None:
    """Set the both_ways_* fields of each pair by adding up the pings that its two hosts sent to each other.

    Every ping crosses the path in both directions, so both hosts' results can be pooled to detect low loss rates. A direction without any
    reply is left out, because total loss is a different fault. So are pings that a firewall filters.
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
    """Set usual_rtt_ms on every pair to the median of all pairs' average round-trip times."""
    round_trips_ms = [pair.ping["rtt_avg_ms"] for pair in pairs if pair.ping and pair.ping["rtt_avg_ms"] is not None]
    median_ms = statistics.median(round_trips_ms) if round_trips_ms else None
    for pair in pairs:
        pair.usual_rtt_ms = median_ms
