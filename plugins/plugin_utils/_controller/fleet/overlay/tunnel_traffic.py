# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the tunnel packets that one host sent with those that the other received, using their flow counters.

Pings don't test tunnels, because a router may pass ICMP and drop UDP. Missing packets prove a loss only if they were sent while
the peer was counting, and if no flow that has ended since can have counted them.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Mapping
from itertools import combinations
from operator import attrgetter
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.overlay.tunnels import Delta, Peer
from ...grouping import group_by
from ...three_valued import any_of
from ..agent.conversations import Conversation, addresses_of
from ..builders import fleet_fact, intermediate
from ..connectivity.paths import ProbedPath
from ..entry import NO_SECOND_ROUND, Built, Entry, about
from ..hosts import Host
from ..index import Fleet
from ..vm.guests import VmLookup, shows_all_vms, stopped_taps
from ..vm.leftovers import runs_nowhere
from .tunnel_timing import Period, Timing, sampling_period
from .tunnels import Endpoint


class TunnelTraffic(Struct, kw_only=True):
    """The tunnel packets that one host sent to another between the two samples, and how many arrived."""

    host: Annotated[str, "Inventory name of the host that sends."]
    peer: Annotated[str, "Inventory name of the host that should receive; empty when no member of a tunnel zone has the address."]
    from_address: Annotated[str | None, "Tunnel address of host."] = None
    to_address: Annotated[str, "Tunnel address to which it is sent."]
    sent: Annotated[int, "Packets sent (count), at least."]
    sent_possibly: Annotated[int, "The same, or all packets of the remaining flows if others ended between the samples (count)."]
    sent_large: Annotated[int, "Packets sent in flows with 1200 bytes a packet or more (count)."]
    sent_mean_bytes: Annotated[int, "Mean size of the packets sent, in bytes."]
    seconds: Annotated[float | None, "Time between the two samples of the host that sends, in seconds."] = None
    arrived: Annotated[bool | None, "The far end saw a packet of this host between its samples."] = None
    received: Annotated[int | None, "Packets that the far end counted (count), at least."] = None
    received_largest_bytes: Annotated[int | None, "Largest mean size of packets in a flow from this host, at the far end, in bytes."] = None
    received_mean_bytes: Annotated[int | None, "Mean size of the packets that the far end counted, in bytes."] = None
    dropped: Annotated[int | None, "Packets of this host that the far end dropped, because they match none of its ports (count)."] = None
    for_stopped_guest: Annotated[
        bool | None, "The dropped packets may be for a VM that is stopped there; tunnel keys cannot confirm it."
    ] = None
    delivered_ratio: Annotated[
        float | None,
        "Bytes per second at the far end, as a share of those sent; null if they cannot be compared. Cards merge packets, not bytes.",
    ] = None
    rate_ratio: Annotated[float | None, "The same, even with so few packets that only the mean of many tunnels is of use."] = None
    may_be_burst: Annotated[
        bool, "What is missing is no more than a short connection at the edge of a sample, and the flows' totals show no loss."
    ] = False
    proven_ratio: Annotated[float | None, "The largest share of the bytes that can have arrived; null if no limit is proven."] = None
    best_ratio: Annotated[
        float | None,
        "The best delivered_ratio of the busy tunnels from host or of those to peer, whichever is lower; null if no host is lossy.",
    ] = None
    loses_requests: Annotated[bool, "Packets are missing, and no sampled connection through the tunnel is known to get a reply."] = False
    to_gateway: Annotated[bool, "One of the two hosts is a gateway."] = False
    sample_hosts: Annotated[list[str], "If it loses requests, the hosts whose flows can tell more."] = []
    sample_addresses: Annotated[list[str], "The addresses of those flows."] = []
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class TunnelCoverage(Struct, kw_only=True):
    """The number of host pairs whose tunnel was tested by traffic."""

    host: Annotated[str, "Always empty, because the entry covers the whole fleet."]
    pairs: Annotated[int | None, "Pairs of hosts that are in one tunnel zone (count)."] = None
    tested: Annotated[int, "Pairs with traffic in at least one direction (count)."]
    untested: Annotated[int | None, "Pairs without traffic, or whose flows are not known (count)."] = None
    has_test: Annotated[bool, "A connectivity test ran."]
    example: Annotated[list[str], "Two hosts of a pair that was not tested."]
    unread_count: Annotated[int, "Hosts whose flows are not known (count)."]
    reason: Annotated[str | None, "Why something is not known; null when nothing is missing."] = None


_EVIDENCE = ("overlay.datapath",)
# Entries to keep per host in addition to its sampled peers (pings.plan_probes), so that findings don't grow quadratically.
_MAX_EXTRA_PEERS = 32
_BUSY_PACKETS = 100  # with fewer, a few packets at the edges of the periods distort the share that arrived
_MIN_TUNNELS = 3  # needed to call a host lossy: this many of its tunnels rarely have a burst at the same moment
_LOSSLESS_RATIO = 0.9
_BURST_BYTES = 128 * 1024  # a short connection sends up to two offloaded segments at once
_NO_DELTA = Delta(active=None, packets=0, bytes=0, large_packets=0, dropped_packets=0, intact=False, idle_before_s=None)


class _Received(Struct, frozen=True):
    """The tunnel traffic that a host received from one sender between its two counter samples.

    Attributes:
        any_arrived: Whether any packet arrived; None if that is unknown because the flows ended between the samples.
        largest_bytes: The largest mean packet size of any flow.
        lifetime_bytes: The bytes that the current flows have counted since they were created.
        idle_before_s: How long the flows had been unused at the first sample; infinite if they were never used.
    """

    any_arrived: bool | None = False
    packets: int = 0
    largest_bytes: int = 0
    dropped: int = 0
    bytes: int = 0
    lifetime_bytes: int = 0
    no_counter_fell: bool = True  # a total may fall between the samples when a flow expires
    idle_before_s: float = math.inf

    def plus(self, flows: Peer) -> _Received:
        """Return a copy of these totals that also includes the flows from one more tunnel source address."""
        delta = flows["delta"] or _NO_DELTA
        return _Received(
            any_arrived=any_of((self.any_arrived, delta["active"])),
            packets=self.packets + delta["packets"],
            largest_bytes=max(self.largest_bytes, flows["largest_mean_bytes"]),
            dropped=self.dropped + delta["dropped_packets"],
            bytes=self.bytes + delta["bytes"],
            lifetime_bytes=self.lifetime_bytes + flows["bytes"],
            no_counter_fell=self.no_counter_fell and delta["intact"],
            idle_before_s=min(self.idle_before_s, _idle_before_s(delta)),
        )


_NOTHING_RECEIVED = _Received()


class _TrafficIndex(Struct, frozen=True):
    """The owners of tunnel addresses, and the traffic that each host received."""

    owner_by_address: Mapping[str, str]
    address_by_host: Mapping[str, str]
    zone_addresses: frozenset[str] | None  # including those of hosts outside the inventory; None unless all are known
    received: Mapping[str, Mapping[str, _Received]]  # by receiver, then by sender
    periods: Mapping[str, Period | None]  # by host
    unassigned_bytes: Mapping[str, int]  # by receiver; see _unassigned_bytes()
    stopped_vm_keys: Mapping[str, set[int | None]]  # by receiver; see _stopped_vm_keys()
    unanswered_attempts: Mapping[tuple[str, str], list[Conversation]]  # by sender and receiver; see _unanswered_attempts()

    def knows_flows_of(self, host_name: str) -> bool:
        """Return whether the totals of a host's datapath flows were collected. Only such hosts have an entry in `received`."""
        return host_name in self.received

    def is_outside_all_zones(self, address: str) -> bool:
        """Return whether it is certain that no tunnel zone member has this address."""
        return self.zone_addresses is not None and address not in self.zone_addresses

    def timing(self, sender: str, receiver: str, sent: Peer, received: _Received) -> Timing | None:
        """Return the sampling periods and idle times at both ends of a tunnel, or None unless both hosts were sampled twice.

        Args:
            sent: The totals of the sender's flows towards the receiver.
            received: The totals of the receiver's flows from the sender.
        """
        sending = self.periods[sender]
        receiving = self.periods[receiver]
        if sending is None or receiving is None:
            return None
        return Timing(
            sender_period=sending,
            receiver_period=receiving,
            sender_idle_at_start_s=_idle_before_s(sent["delta"] or _NO_DELTA),
            # Flows without a last-used time may have been used just now.
            sender_idle_at_end_s=sent["idle_s"] or 0.0,
            receiver_idle_at_start_s=received.idle_before_s,
        )


class _DeliveryRatios:
    """The best delivered_ratio among the tunnels from each host, and among the tunnels to it.

    A burst at the edge of a sampling period looks like loss, but rarely in all tunnels at once. If even the best one is lossy, the host is
    losing packets.
    """

    def __init__(self) -> None:
        self._best_ratios: dict[tuple[str, str], float] = {}  # by direction and host
        self._tunnel_counts: Counter[tuple[str, str]] = Counter()

    def add(self, traffic: Iterable[TunnelTraffic]) -> None:
        """Count each tunnel with a known delivered_ratio for its sender and its receiver, and keep each host's best ratio."""
        for entry in traffic:
            ratio = entry.delivered_ratio
            if ratio is None:
                continue
            for end in (("from", entry.host), ("to", entry.peer)):
                self._best_ratios[end] = max(ratio, self._best_ratios.get(end, 0.0))
                self._tunnel_counts[end] += 1

    def has_lossy_host(self) -> bool:
        """Return whether some host has enough measured tunnels in one direction, and even the best of them loses traffic."""
        return any(ratio < _LOSSLESS_RATIO and self._tunnel_counts[end] >= _MIN_TUNNELS for end, ratio in self._best_ratios.items())

    def best_at_worse_end(self, entry: TunnelTraffic) -> float | None:
        """Return the share of bytes delivered by the sender's best outgoing or the receiver's best incoming tunnel, whichever is lower.

        A host with too few measured tunnels is ignored. If both are, the result is None.
        """
        ends = (("from", entry.host), ("to", entry.peer))
        return min((self._best_ratios[end] for end in ends if self._tunnel_counts[end] >= _MIN_TUNNELS), default=None)


class TunnelCounts(Struct, frozen=True):
    """The facts tunnel_traffic and tunnel_coverage, which are built in one pass over the hosts, and their provenance."""

    traffic: Iterable[TunnelTraffic] | None
    coverage: list[TunnelCoverage] | None
    source: Entry


@fleet_fact("tunnel_traffic")
def build_tunnel_traffic(tunnel_counts: TunnelCounts) -> Built[Iterable[TunnelTraffic] | None]:
    """List the tunnel traffic that each host sent to each peer between the two samples, and how much of it arrived.

    Pairs without traffic are left out, and in large fleets so are some others. Null without a second sample.
    """
    return tunnel_counts.traffic, tunnel_counts.source


@fleet_fact("tunnel_coverage")
def build_tunnel_coverage(tunnel_counts: TunnelCounts) -> Built[Iterable[TunnelCoverage] | None]:
    """Count, in a single entry, the pairs of hosts that exchanged tunnel packets between the two samples; null without a second sample."""
    return tunnel_counts.coverage, tunnel_counts.source


@intermediate("tunnel_counts")
def count_tunnel_packets(
    fleet: Fleet,
    endpoints: list[Endpoint],
    probed_peers: Mapping[str, list[str]],
    probed_paths: Iterable[ProbedPath] | None,
    conversations: list[Conversation],
) -> TunnelCounts:
    """Compare the flow counters at both ends of every tunnel in use, and count the host pairs that this tests.

    Args:
        probed_peers: The peers that each host pings. Their entries are kept when a host has too many to keep all.
        probed_paths: The results of the connectivity test, whose pairs also count as tested; None without a test.
        conversations: The sampled flows with their replies, which show whether connections through a tunnel succeed.
    """
    hosts_with_flows = [host for host in fleet.agents if host.collection_state("tunnels") in ("known", "partial")]
    reason = _why_not_applicable(fleet, hosts_with_flows)
    if reason:
        return TunnelCounts(traffic=None, coverage=None, source=about("not_applicable", reason, _EVIDENCE))
    index = _index_traffic(fleet, endpoints, hosts_with_flows, conversations)
    entries = []
    tested = _tested_pairs(probed_paths or ())
    ratios = _DeliveryRatios()
    for host in hosts_with_flows:
        traffic = _traffic_from(fleet, host, index)
        ratios.add(traffic)
        entries.extend(_limit_entries(traffic, probed_peers.get(host.name, [])))
        tested |= _tested_pairs(traffic)
    if ratios.has_lossy_host():
        # If even a host's best tunnel loses traffic, the fault is on the host rather than in one tunnel.
        for entry in entries:
            entry.best_ratio = ratios.best_at_worse_end(entry)
    source = about(evidence=_EVIDENCE, shared=fleet.topology_evidence("topology.rest"))
    return TunnelCounts(entries, [_coverage(fleet, endpoints, tested)], source)


def _why_not_applicable(fleet: Fleet, hosts_with_flows: list[Host]) -> str:
    """Return the reason why comparing tunnel counters does not apply to this run, or "" if it does.

    It also applies if reading the flows failed on every host, so that the failure is reported rather than skipped.
    """
    if hosts_with_flows:
        has_second_sample = any(host.tunnels["seconds"] is not None for host in hosts_with_flows)
        return "" if has_second_sample else NO_SECOND_ROUND
    if _hosts_with_unknown_flows(fleet):
        return ""
    return "no host reported flow totals"


def _hosts_with_unknown_flows(fleet: Fleet) -> list[Host]:
    return [host for host in fleet.agents if host.collection_state("tunnels") == "unknown"]


def _index_traffic(fleet: Fleet, endpoints: list[Endpoint], receivers: list[Host], conversations: list[Conversation]) -> _TrafficIndex:
    """Build the lookup tables for matching each sender's tunnel counters with the receiver's.

    Args:
        receivers: The hosts whose flow totals were collected.
    """
    # NSDB may have one address for two hosts: then either may have sent.
    hosts_by_address: dict[str, list[str]] = {}
    for endpoint in endpoints:
        if endpoint.address:
            hosts_by_address.setdefault(endpoint.address, []).append(endpoint.host)
    owners = {address: names[-1] for address, names in hosts_by_address.items()}
    return _TrafficIndex(
        owner_by_address=owners,
        address_by_host={name: address for address, name in owners.items()},
        zone_addresses=_zone_addresses(fleet),
        received={host.name: _received_by_sender(fleet, host, hosts_by_address) for host in receivers},
        periods={host.name: sampling_period(host) for host in fleet.hosts},
        unassigned_bytes={host.name: _unassigned_bytes(host) for host in receivers},
        stopped_vm_keys=_stopped_vm_keys(fleet, receivers),
        unanswered_attempts=_unanswered_attempts(conversations),
    )


def _unanswered_attempts(conversations: Iterable[Conversation]) -> dict[tuple[str, str], list[Conversation]]:
    """Group the sampled connection attempts by (sending host, receiving host), keeping only tunnels with no known success."""

    def is_attempt(conversation: Conversation) -> bool:
        """Return whether a flow tried to open a connection, going by its TCP handshakes if they were counted."""
        if conversation.replay.handshakes:
            return bool(conversation.completed or conversation.failed)
        return conversation.is_request

    by_tunnel = group_by(filter(is_attempt, conversations), lambda attempt: (attempt.host, attempt.egress_host))
    return {tunnel: attempts for tunnel, attempts in by_tunnel.items() if not any(attempt.completed for attempt in attempts)}


def _stopped_vm_keys(fleet: Fleet, hosts: list[Host]) -> dict[str, set[int | None]]:
    """Map each host to the tunnel keys of its stopped VMs' ports. A set contains None if a port's key is unknown.

    A VM that has crashed or is gone counts as stopped. The checks of its port decide whether that is a fault.
    """
    vm_lookup = VmLookup(fleet)
    in_datapath = {host.name: set(host.datapath_port_names or ()) for host in hosts}
    keys: dict[str, dict[str, int | None]] = {host.name: dict.fromkeys(stopped_taps(host)) for host in hosts}
    for binding in fleet.bindings:
        if binding.host not in keys or binding.interface in in_datapath[binding.host]:
            continue
        if binding.interface in keys[binding.host] or runs_nowhere(fleet, vm_lookup, binding):
            port = fleet.topology.ports.get(binding.port)
            keys[binding.host][binding.interface] = port.tunnel_key if port else None
    return {host: set(by_tap.values()) for host, by_tap in keys.items()}


def _unassigned_bytes(host: Host) -> int:
    """Return the bytes that the host's tunnel ports received between the samples, but that no current flow counted.

    Flows that have expired may have counted them, so they could be from any sender.
    """
    at_ports = sum(port["delta"]["rx_bytes"] or 0 for port in host.tunnel_ports.values() if port["delta"])
    in_flows = sum(flows["delta"]["bytes"] for flows in host.tunnel_flows("from") if flows["delta"])
    return max(0, at_ports - in_flows)


def _idle_before_s(delta: Delta) -> float:
    """Return how many seconds the flows had been unused at the first sample, or infinity if no use was recorded."""
    return math.inf if delta["idle_before_s"] is None else delta["idle_before_s"]


def _zone_addresses(fleet: Fleet) -> frozenset[str] | None:
    """Return the tunnel addresses of all zone members in NSDB, or None unless all members were read."""
    members = fleet.topology.zone_members
    if not members.was_read or not fleet.knows_zones("topology.rest"):
        return None
    return frozenset(str(member.address) for member in members.known)


def _received_by_sender(fleet: Fleet, host: Host, hosts_by_address: Mapping[str, list[str]]) -> dict[str, _Received]:
    """Sum a host's incoming tunnel flows by the sender's inventory name, which is "" for an unknown sender.

    Args:
        hosts_by_address: The hosts that NSDB lists for each tunnel address. Traffic from a shared address is credited to each of them.
    """
    received: dict[str, _Received] = {}
    for flows in host.tunnel_flows("from"):
        senders = hosts_by_address.get(flows["address"]) or [fleet.name_by_address(flows["address"])]
        for sender in senders:
            received[sender] = received.get(sender, _NOTHING_RECEIVED).plus(flows)
    return received


def _mean_size(total_bytes: int, packets: int) -> int:
    return total_bytes // packets if packets else 0


def _traffic_from(fleet: Fleet, host: Host, index: _TrafficIndex) -> list[TunnelTraffic]:
    """Return an entry for each tunnel on which the host sent packets between the samples, or lost requests just before them."""
    entries = []
    for flows in host.tunnel_flows("to"):
        delta = flows["delta"] or _NO_DELTA
        address = flows["address"]
        peer = index.owner_by_address.get(address) or fleet.name_by_address(address)
        has_failures = any(attempt.failed for attempt in index.unanswered_attempts.get((host.name, peer), ()))
        if not delta["active"] and not has_failures:
            continue
        if not peer and not index.is_outside_all_zones(address):
            continue  # the receiver may be a zone member that the run did not collect
        entry = _traffic_entry(fleet, host, peer, flows, delta, index)
        if delta["active"] or entry.loses_requests:
            entries.append(entry)
    return entries


def _traffic_entry(fleet: Fleet, host: Host, peer: str, flows: Peer, delta: Delta, index: _TrafficIndex) -> TunnelTraffic:
    """Compare the tunnel traffic that a host sent to one address with the traffic that the receiver counted.

    If it is unknown whether anything arrived, the receiver's counts stay None and the entry has a reason.

    Args:
        peer: The receiver's inventory name. It is empty if no zone member has the address, and then the traffic counts as lost.
        flows: The totals of the host's flows towards the address.
        delta: The increase of those totals between the two samples.
    """
    entry = TunnelTraffic(
        host=host.name,
        peer=peer,
        from_address=index.address_by_host.get(host.name),
        to_address=flows["address"],
        sent=delta["packets"],
        sent_possibly=delta["packets"] if delta["intact"] else flows["packets"],
        sent_large=delta["large_packets"],
        sent_mean_bytes=_mean_size(delta["bytes"], delta["packets"]),
        seconds=host.tunnels["seconds"],
        arrived=False,
        for_stopped_guest=False,
    )
    received = index.received.get(peer, {}).get(host.name, _NOTHING_RECEIVED)
    receiver = fleet.by_name.get(peer)
    timing = index.timing(host.name, peer, flows, received) if receiver else None
    if receiver is not None:
        entry.arrived = _has_arrived(receiver, delta, received, timing, index) if delta["active"] else None
        entry.to_gateway = "gateway" in (*host.groups, *receiver.groups)
        _add_lost_requests(entry, received, timing, index)
        if entry.arrived is None:
            entry.reason = _why_arrival_unknown(receiver, received, timing, index)
            return entry
    entry.received = received.packets
    entry.received_largest_bytes = received.largest_bytes
    entry.received_mean_bytes = _mean_size(received.bytes, received.packets)
    entry.dropped = received.dropped
    if receiver and received.dropped:
        _discount_stopped_vms(entry, receiver, index)
    # Byte counts can only be compared if no expired flow has taken its counters with it at the receiver.
    if timing and entry.arrived and received.no_counter_fell and delta["bytes"]:
        _add_ratios(entry, flows, received, timing, index.unassigned_bytes[peer])
    return entry


def _add_lost_requests(entry: TunnelTraffic, received: _Received, timing: Timing | None, index: _TrafficIndex) -> None:
    """Set loses_requests on an entry if no sampled connection through the tunnel succeeded, and the receiver is missing a packet.

    Counters alone are weak evidence for a dead tunnel: few packets enter it, because no connection gets beyond its SYN. If packets keep
    going missing and none of the receiver's flow totals fell, `arrived` is also set to False.
    """
    attempts = index.unanswered_attempts.get((entry.host, entry.peer))
    received_nothing = index.knows_flows_of(entry.peer) and not received.any_arrived
    if not attempts or not received_nothing:
        return
    if timing is None or not timing.misses_a_packet:
        return
    entry.loses_requests = True
    entry.sample_hosts = [entry.host, entry.peer]
    entry.sample_addresses = addresses_of(attempts)
    if received.no_counter_fell and timing.keeps_missing_packets:
        entry.arrived = False


def _discount_stopped_vms(entry: TunnelTraffic, receiver: Host, index: _TrafficIndex) -> None:
    """Exclude packets for stopped VMs from entry.dropped, or set for_stopped_guest if tunnel keys cannot identify them.

    Such drops are harmless: agents tunnel to the host of a bound port even while it is inactive, using the port's tunnel key in NSDB.
    for_stopped_guest becomes True if the drops may be for a stopped VM, and None if the receiver's VMs are not all known.
    """
    if not shows_all_vms(receiver):
        entry.for_stopped_guest = None
        entry.reason = receiver.why_missing("libvirt")
        return
    stopped_vm_keys = index.stopped_vm_keys[receiver.name]
    if not stopped_vm_keys:
        return
    key_drops = [drops for drops in receiver.tunnels["key_drops"] or () if drops["address"] == entry.from_address]
    has_unknown_key = None in stopped_vm_keys
    if not key_drops or has_unknown_key:
        entry.for_stopped_guest = True
        return
    entry.dropped = sum(drops["packets"] for drops in key_drops if drops["key"] not in stopped_vm_keys)


def _add_ratios(entry: TunnelTraffic, sent: Peer, received: _Received, timing: Timing, unassigned_bytes: int) -> None:
    """Set the entry's two measures of how much traffic arrived, each only if the hosts' sampling periods match well enough.

    proven_ratio is an upper bound on the share of bytes that arrived. delivered_ratio is an estimate from the byte rates at both ends. It
    needs a busy tunnel, and sender's totals that are "intact": none fell between the samples, as happens when flows expire.

    Args:
        sent: The totals of the sender's flows. Their byte count must have grown between the samples.
        unassigned_bytes: The bytes at the receiver's tunnel ports that no flow counted, which may be from this sender.
    """
    delta = sent["delta"] or _NO_DELTA
    if timing.covers_all_packets:
        entry.proven_ratio = (received.bytes + unassigned_bytes) / delta["bytes"]
    if not delta["intact"]:
        return
    if timing.periods_coincide:
        entry.rate_ratio = (received.bytes / timing.receiver_period.seconds) / (delta["bytes"] / timing.sender_period.seconds)
    if entry.rate_ratio is not None and delta["packets"] >= _BUSY_PACKETS:
        entry.delivered_ratio = entry.rate_ratio
        totals_agree = received.lifetime_bytes >= _LOSSLESS_RATIO * sent["bytes"]
        entry.may_be_burst = totals_agree and (1 - entry.delivered_ratio) * delta["bytes"] <= _BURST_BYTES
    earlier_bytes = sent["bytes"] - delta["bytes"]
    if entry.proven_ratio is None and timing.covers_steady_stream and earlier_bytes > 0:
        # Clock error could put a burst outside the receiver's period, which would look like loss. So also compare the bytes that
        # were sent before the first sample, and take the more favourable ratio.
        entry.proven_ratio = max(received.bytes / delta["bytes"], received.lifetime_bytes / earlier_bytes)


def _has_arrived(receiver: Host, sent: Delta, received: _Received, timing: Timing | None, index: _TrafficIndex) -> bool | None:
    """Return True if the receiver counted any packet from the sender, False if it should have but did not, and None if unsure."""
    if received.any_arrived:
        return True
    if timing is None:
        return None
    return False if _silence_proves_loss(receiver, sent, received, timing, index) else None


def _silence_proves_loss(receiver: Host, sent: Delta, received: _Received, timing: Timing, index: _TrafficIndex) -> bool:
    """Return whether a receiver that counted nothing from the sender would have counted the packets, had they arrived.

    There are two harmless explanations to rule out: the packets arrived outside the receiver's sampling period, or the flow that counted
    them expired before the second sample. The latter is possible if a flow total fell, or if the tunnel ports received more
    than half of the sent volume without any flow accounting for it. See docs/internals/verdict.md#tunnels.
    """
    was_counting = timing.covers_last_packet or timing.covers_steady_stream
    if receiver.tunnels_are_idle("rx_packets"):
        # The tunnel ports received nothing at all. Their counters never expire, and exist even if there are too many flows to sum.
        return was_counting or timing.was_already_losing
    if not index.knows_flows_of(receiver.name):
        return False
    # A flow that has ended may have counted the packets, but it would not explain a lasting silence.
    is_lasting_silence = timing.was_already_losing and timing.is_only_sender_busy
    if not received.no_counter_fell:
        return is_lasting_silence and timing.periods_coincide
    may_be_in_expired_flows = 2 * index.unassigned_bytes[receiver.name] > sent["bytes"]
    if may_be_in_expired_flows:
        return is_lasting_silence
    return was_counting or timing.was_already_losing


def _why_arrival_unknown(receiver: Host, received: _Received, timing: Timing | None, index: _TrafficIndex) -> str:
    """Return the reason why the receiver's counters prove neither arrival nor loss of a sender's tunnel packets."""
    if not index.knows_flows_of(receiver.name):
        return receiver.why_missing("tunnels")
    if timing is None or not timing.periods_overlap:
        return f"{receiver.name} was sampled at a different time"
    if timing.covers_last_packet or not received.no_counter_fell:
        return f"flows on {receiver.name} may have counted the packets and expired between the samples"
    return f"the packets may have arrived just before or after the samples of {receiver.name}"


def _limit_entries(entries: list[TunnelTraffic], pinged_peers: list[str]) -> list[TunnelTraffic]:
    """Trim one host's entries to the peers that it pings plus _MAX_EXTRA_PEERS others, preferring tunnels that lose traffic.

    This keeps the number of findings from growing quadratically with the fleet.
    """
    if len(entries) > _MAX_EXTRA_PEERS:
        entries = sorted(entries, key=_lost_traffic_first)
        sampled = [entry for entry in entries if entry.peer in pinged_peers]
        others = [entry for entry in entries if entry.peer not in pinged_peers]
        entries = sampled + others[:_MAX_EXTRA_PEERS]
    return sorted(entries, key=attrgetter("peer", "to_address"))


def _lost_traffic_first(entry: TunnelTraffic) -> tuple[bool, str]:
    """Return a sort key that puts tunnels with any sign of loss first, and then orders by peer."""
    is_lossy = entry.delivered_ratio is not None and entry.delivered_ratio < _LOSSLESS_RATIO
    is_lost = entry.arrived is False or entry.loses_requests or entry.dropped or is_lossy
    return not is_lost, entry.peer


def _tested_pairs(traffic: Iterable[TunnelTraffic | ProbedPath]) -> set[tuple[str, str]]:
    """Return the pairs of hosts, each in sorted order, for which it is known whether traffic arrived."""
    decided = [(entry.host, entry.peer) for entry in traffic if entry.peer and entry.arrived is not None]
    return {(min(ends), max(ends)) for ends in decided}


def _coverage(fleet: Fleet, endpoints: list[Endpoint], tested: set[tuple[str, str]]) -> TunnelCoverage:
    """Count how many of the host pairs that share a tunnel zone were tested by traffic, and how many were not.

    Args:
        tested: The pairs of inventory names, each in sorted order, for which it is known whether traffic arrived.
    """
    zones = _hosts_by_zone(endpoints).values()
    unread = _hosts_with_unknown_flows(fleet)
    coverage = TunnelCoverage(
        host="",
        tested=len(tested),
        has_test=bool(fleet.test_hosts),
        example=_first_untested_pair(zones, tested),
        unread_count=len(unread),
    )
    if zones:
        pairs = sum(math.comb(len(members), 2) for members in zones)
        coverage.pairs = pairs
        coverage.tested = min(coverage.tested, pairs)
        coverage.untested = pairs - coverage.tested
    if unread:
        coverage.reason = unread[0].why_missing("tunnels")
    elif not zones:
        coverage.reason = fleet.topology.origin.reason
    return coverage


def _hosts_by_zone(endpoints: list[Endpoint]) -> dict[str, set[str]]:
    zones: dict[str, set[str]] = {}
    for endpoint in endpoints:
        if endpoint.address and endpoint.zone and endpoint.is_in_use is not False:
            zones.setdefault(endpoint.zone, set()).add(endpoint.host)
    return zones


def _first_untested_pair(zones: Iterable[set[str]], tested: set[tuple[str, str]]) -> list[str]:
    """Return the first two hosts that share a zone and are not in `tested`, or an empty list. Each zone is a set of host names."""
    for members in zones:
        for first, second in combinations(sorted(members), 2):
            if (first, second) not in tested:
                return [first, second]
    return []
