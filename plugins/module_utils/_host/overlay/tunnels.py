# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about the traffic to and from each tunnel peer, from the counters of the datapath's flows in two samples."""

from __future__ import annotations

import re
from typing import Literal, NamedTuple, Sequence, TypedDict, cast

from ..annotated import Annotated
from ..evidence import FINISHED, Evidence, Missing, NotApplicable, subsystem
from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.sections import sections
from . import mm_dpctl

Direction = Literal["to", "from"]


class Delta(TypedDict):
    """Traffic between the two samples (a lower bound); null without a second sample."""

    active: Annotated[bool | None, "A packet used one of the flows in that time; null if unknown because flows expired."]
    packets: Annotated[int, "Packets in that time (count)."]
    bytes: Annotated[int, "Bytes in that time."]
    large_packets: Annotated[int, "New packets in flows that average at least 1200 bytes per packet (count)."]
    dropped_packets: Annotated[int, "New packets in drop flows (count)."]
    intact: Annotated[bool, "No total has fallen. A flow that ends takes its counters with it, which an increase in others can hide."]
    idle_before_s: Annotated[float | None, "idle_s at the first sample, in seconds; null if no flow had been used."]


class Totals(TypedDict):
    """The flows to or from one tunnel address, each counted since it was created."""

    address: Annotated[str, "Tunnel address of the peer."]
    direction: Annotated[Direction, "to: sent to the peer; from: received from it."]
    flows: Annotated[int, "Flows (count)."]
    packets: Annotated[int, "Total packets in these flows (count)."]
    bytes: Annotated[int, "Total bytes in these flows."]
    large_packets: Annotated[int, "Packets in flows that average at least 1200 bytes per packet (count)."]
    largest_mean_bytes: Annotated[int, "The highest mean packet size of any flow, in bytes."]
    dropped_packets: Annotated[int, "Packets in drop flows (count)."]
    last_used_ms: Annotated[int, "When any of the flows was last used, in milliseconds since boot; 0 if never."]


class Peer(Totals):
    """Flow totals to or from one tunnel address."""

    idle_s: Annotated[float | None, "Seconds since any of the flows was last used, negative if during the dump; null if never."]
    delta: Delta | None


class Losses(TypedDict):
    """Packets lost by flows that exist in both samples and drop them or output to a missing port; null without a second sample."""

    ports: Annotated[list[str], "The five ports with the most packets, by name, or by number when they have none."]
    packets: Annotated[int, "Packets on all ports between the samples (count)."]


class KeyDrops(TypedDict):
    """Packets from one peer with one tunnel key that were dropped."""

    address: Annotated[str, "Tunnel address of the peer."]
    key: Annotated[int, "The tunnel key, which identifies a virtual port."]
    packets: Annotated[int, "Dropped packets (count); a lower bound."]


class Tunnels(TypedDict):
    """Traffic to and from each tunnel peer, from the datapath's flows. Idle flows expire after a minute or more."""

    flows: Annotated[int, "Flows that were summed (count)."]
    seconds: Annotated[float | None, "Time between the two samples; null without a second one."]
    peers: Annotated[list[Peer], "One entry for each peer and direction."]
    drops: Annotated[Losses | None, "Flows that drop packets from local ports."]
    dead_ends: Annotated[Losses | None, "Flows that output to ports which the datapath no longer has."]
    key_drops: Annotated[list[KeyDrops] | None, "Tunnel packets dropped between the samples, by key; null unless both list all their keys."]


class _Sample(NamedTuple):
    """The totals of one complete dump of the flows.

    Attributes:
        flows: The number of flows.
        at_ms: The time of the dump, in milliseconds since boot.
        peers: The totals by (peer address, direction).
        losses: The totals of the flows that drop packets or output to a missing port.
        drops_by_tunnel_key: Dropped packets by (peer address, tunnel key); None unless all keys are listed.
    """

    flows: int
    at_ms: int
    peers: dict[tuple[str, Direction], Totals]
    losses: list[Loss]
    drops_by_tunnel_key: dict[tuple[str, int], int] | None


_COMMAND = "overlay.datapath"


# The kernel derives the last-used time from an age in ticks, so it varies between dumps.
_LAST_USED_JITTER_MS = 2000
_MAX_LISTED_PORTS = 5
_LARGE_PACKET_BYTES = 1200
_NO_FLOWS = Totals(
    address="", direction="to", flows=0, packets=0, bytes=0, large_packets=0, largest_mean_bytes=0, dropped_packets=0, last_used_ms=0
)


@subsystem("tunnels", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Tunnels:
    """Build the traffic totals for each tunnel peer, with deltas and losses if the flows were sampled in both collection rounds.

    Raises:
        Missing: A sample does not cover all flows.
        NotApplicable: There is no datapath, or its flows were not summed.
    """
    first = _read_sample(evidence, round_number=1)
    if evidence.output(_COMMAND, round_number=2) is None:
        return Tunnels(flows=first.flows, seconds=None, peers=_peers_without_delta(first), drops=None, dead_ends=None, key_drops=None)
    second = _read_sample(evidence, round_number=2)
    seconds = evidence.seconds_between(_COMMAND)
    return Tunnels(
        flows=second.flows,
        seconds=seconds,
        peers=_peers_without_delta(first) if seconds is None else _peers_with_delta(first, second),
        drops=_losses(evidence, first, second, kind="drops"),
        dead_ends=_losses(evidence, first, second, kind="gone"),
        key_drops=_key_drops(first, second),
    )


def _require_complete_output(evidence: Evidence, round_number: int) -> str:
    """Return the datapath command's output in one collection round.

    Raises:
        Missing: The output was cut off. A peer in the lost part would seem to have had no flows.
    """
    text = evidence.text(_COMMAND, round_number)
    output = evidence.output(_COMMAND, round_number)
    if output and (output.truncated or output.state not in FINISHED):
        raise Missing.because_of(evidence.gaps)
    return text


def _read_sample(evidence: Evidence, round_number: int) -> _Sample:
    """Read the flow totals by tunnel peer that the collector computed in one collection round.

    Raises:
        Missing: The output is incomplete, or fewer flows were summed than the datapath announced.
        NotApplicable: The output has no section with flow totals.
    """
    text = _require_complete_output(evidence, round_number)
    section = next((section for section in sections(text) if section.name == "tunnels"), None)
    if section is None and evidence.gaps:
        raise Missing.because_of(evidence.gaps)
    if section is None:
        raise NotApplicable("there is no datapath, or its flows were not summed")
    totals = evidence.parse_nonblank_section(_COMMAND, section, parse_tunnel_flows)
    if totals is None or totals["seen"] is None:
        raise Missing(f"{_COMMAND}: the flows could not be read", _COMMAND)
    seen = totals["seen"]
    announced = totals["announced"]
    if announced is None:
        raise Missing(f"{_COMMAND}: {seen} of ? flows were read", _COMMAND)
    if seen == 0 and announced > 0:  # the collector does not sum a very large flow table
        raise Missing(f"there are {announced} flows, too many to count")
    if seen < announced:
        raise Missing(f"{_COMMAND}: {seen} of {announced} flows were read", _COMMAND)
    peers = {(peer["address"], peer["direction"]): peer for peer in totals["peers"]}
    return _Sample(flows=seen, at_ms=totals["at_ms"], peers=peers, losses=totals["losses"], drops_by_tunnel_key=_dropped_by_key(totals))


def _dropped_by_key(totals: TunnelFlows) -> dict[tuple[str, int], int] | None:
    """Return the dropped packets by (peer address, tunnel key), or None if the listed keys do not account for all drops."""
    drops_by_tunnel_key = {(drops["address"], drops["key"]): drops["packets"] for drops in totals["key_drops"]}
    has_all_keys = sum(drops_by_tunnel_key.values()) == sum(peer["dropped_packets"] for peer in totals["peers"])
    return drops_by_tunnel_key if has_all_keys else None


def _peers_without_delta(sample: _Sample) -> list[Peer]:
    """Return the tunnel peers of a single sample, sorted by address and direction."""
    return [_build_peer(sample.peers[key], sample.at_ms, delta=None) for key in sorted(sample.peers)]


def _peers_with_delta(first: _Sample, second: _Sample) -> list[Peer]:
    """Return the tunnel peers that occur in either sample, each with its newest totals and its traffic between the samples."""
    peers = []
    for key in sorted(first.peers.keys() | second.peers.keys()):
        delta = _totals_delta(first.peers.get(key, _NO_FLOWS), second.peers.get(key, _NO_FLOWS), first.at_ms)
        newest = second if key in second.peers else first
        peers.append(_build_peer(newest.peers[key], newest.at_ms, delta))
    return peers


def _build_peer(totals: Totals, sampled_ms: int, delta: Delta | None) -> Peer:
    """Extend a tunnel peer's flow totals with their delta and their idle time at `sampled_ms` (milliseconds since boot)."""
    return Peer(**totals, idle_s=_idle_s(totals, sampled_ms), delta=delta)


def _idle_s(totals: Totals, sampled_ms: int) -> float | None:
    """Return how long a peer's flows had been idle at `sampled_ms` (milliseconds since boot), or None if they were never used."""
    if not totals["last_used_ms"]:
        return None
    return (sampled_ms - totals["last_used_ms"]) / 1000


def _totals_delta(before: Totals, after: Totals, first_sample_ms: int) -> Delta:
    """Return a lower bound for the traffic to or from one tunnel peer between two samples.

    A flow that expires takes its counters out of the totals. A total that fell therefore gives a delta of 0, because the remaining packets
    may all be old. If totals fell and nothing shows new traffic, "active" is None: the expired flows may have been used.
    """
    no_total_fell = after["flows"] >= before["flows"] and after["packets"] >= before["packets"] and after["bytes"] >= before["bytes"]
    idle_before_s = _idle_s(before, first_sample_ms)
    if not _was_used(before, after):
        active = False if no_total_fell else None
        return Delta(
            active=active, packets=0, bytes=0, large_packets=0, dropped_packets=0, intact=no_total_fell, idle_before_s=idle_before_s
        )
    new_bytes = max(0, after["bytes"] - before["bytes"])
    more_large_packets = max(0, after["large_packets"] - before["large_packets"])
    return Delta(
        active=True,
        packets=max(0, after["packets"] - before["packets"]),
        bytes=new_bytes,
        # When a flow's mean size crosses the threshold, its old packets count as large too, so cap the delta by the new bytes.
        large_packets=min(more_large_packets, new_bytes // _LARGE_PACKET_BYTES),
        dropped_packets=_newly_dropped(before["dropped_packets"], after["dropped_packets"]),
        intact=no_total_fell,
        idle_before_s=idle_before_s,
    )


def _was_used(before: Totals, after: Totals) -> bool:
    """Return whether a peer's flow totals prove that at least one packet passed between two samples."""
    has_more_packets = after["packets"] > before["packets"] or after["bytes"] > before["bytes"]
    # The packet that creates a flow is not counted in it.
    has_more_flows = after["flows"] > before["flows"]
    was_used_later = after["last_used_ms"] > before["last_used_ms"] + _LAST_USED_JITTER_MS
    return has_more_packets or has_more_flows or was_used_later


def _newly_dropped(before: int, after: int) -> int:
    """Return the number of packets dropped between two samples, given the drop total in each.

    The drop flow for an unknown tunnel key lives only 5 seconds. A total that fell thus comes from a new flow, and counts in full.
    """
    return after if after < before else after - before


def _key_drops(first: _Sample, second: _Sample) -> list[KeyDrops] | None:
    """Return the packets dropped between the samples for each peer and tunnel key, or None unless both samples list all keys."""
    if first.drops_by_tunnel_key is None or second.drops_by_tunnel_key is None:
        return None
    drops = []
    for (address, key), packets_after in sorted(second.drops_by_tunnel_key.items()):
        packets_before = first.drops_by_tunnel_key.get((address, key), 0)
        drops.append(KeyDrops(address=address, key=key, packets=_newly_dropped(packets_before, packets_after)))
    return drops


def _losses(evidence: Evidence, first: _Sample, second: _Sample, kind: str) -> Losses:
    """Count the packets lost between two samples, and name the datapath ports that lost the most.

    `kind` is "drops" for flows that drop packets from a local port, or "gone" for flows that output to a port that no longer exists. Only
    ports that have such flows in both samples count.
    """
    before = _lost_packets_by_port(first, kind)
    after = _lost_packets_by_port(second, kind)
    lost_by_port = {}
    for port in before.keys() & after.keys():
        if after[port] > before[port]:
            lost_by_port[port] = after[port] - before[port]
    if not lost_by_port:
        return Losses(ports=[], packets=0)
    names = _port_names(evidence)
    worst_ports = sorted(lost_by_port, key=lambda port: (-lost_by_port[port], port))[:_MAX_LISTED_PORTS]
    return Losses(ports=[names.get(port, f"port {port}") for port in worst_ports], packets=sum(lost_by_port.values()))


def _lost_packets_by_port(sample: _Sample, kind: str) -> dict[int, int]:
    """Return packet counts by datapath port for flows that drop packets (kind "drops") or output to a missing port ("gone")."""
    return {loss["port"]: loss["packets"] for loss in sample.losses if loss["kind"] == kind}


def _port_names(evidence: Evidence) -> dict[int, str]:
    """Return the names of the datapath's ports by number, from the listing before the first "###" section of the output."""
    listing = evidence.text(_COMMAND).partition("### ")[0]
    return {port["number"]: port["name"] for port in mm_dpctl.parse_show(listing).data["ports"]}


# --- the collector's totals


class Loss(TypedDict):
    """The packets that flows failed to deliver from or to one datapath port."""

    port: int
    kind: str  # "drops": packets from this port are dropped; "gone": packets are sent to this port, which no longer exists
    packets: int


class TunnelFlows(TypedDict):
    """The flow totals of one dump, as the collector prints them."""

    seen: int | None  # flows that were summed: fewer than announced if the dump was truncated, and 0 if there were too many
    announced: int | None  # flows that the datapath reported
    at_ms: int  # since boot
    peers: list[Totals]
    losses: list[Loss]
    key_drops: list[KeyDrops]


_HEADING = re.compile(r"([0-9]{1,12}) of ([0-9]{1,12}|\?) flows at ([0-9]{1,15})")
_LOSS = re.compile(r"port ([0-9]{1,10}) (drops|gone) (-?[0-9]{1,25})")
_KEY_DROPS = re.compile(r"([0-9.]{7,15}) key (-?[0-9]{1,20}) drops (-?[0-9]{1,25})")
_PEER = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){3}) (to|from)" + r" (-?[0-9]{1,25})" * 7)


def parse_tunnel_flows(text: str) -> Parsed[TunnelFlows]:
    """Parse the flow totals that the collector's tunnel_flows prints.

    The heading has the numbers of summed and announced flows, and the uptime in centiseconds. The other lines hold a peer's totals (in the
    order of the fields of Totals), the drops for a tunnel key, or the losses at a port:

    200 of 200 flows at 400017
    10.0.3.8 from 3 2452479 836070274 210627 1234 0 4000129
    10.0.3.18 to 5 1254578 1501754941 1076664 1351 0 4000176
    10.0.3.9 key 41 drops 12
    port 7 drops 310
    """
    scan = Scan(text)
    data: TunnelFlows = {"seen": None, "announced": None, "at_ms": 0, "peers": [], "losses": [], "key_drops": []}
    for line, _stripped in scan.complete_lines():
        if peer := _PEER.fullmatch(line.text):
            data["peers"].append(_parse_peer_totals(peer.groups()))
        elif heading := _HEADING.fullmatch(line.text):
            seen, announced, uptime_cs = heading.groups()
            data["seen"] = int(seen)
            data["announced"] = maybe_integer(announced)
            data["at_ms"] = 10 * int(uptime_cs)
        elif loss := _LOSS.fullmatch(line.text):
            port, kind, packets = loss.groups()
            data["losses"].append({"port": int(port), "kind": kind, "packets": int(packets)})
        elif drops := _KEY_DROPS.fullmatch(line.text):
            address, key, packets = drops.groups()
            data["key_drops"].append({"address": address, "key": int(key), "packets": int(packets)})
        else:
            scan.reject(line)
    return scan.result(data, understood=data["seen"] is not None)


def _parse_peer_totals(columns: Sequence[str]) -> Totals:
    """Convert the columns of a tunnel peer's line, such as "10.0.3.8 from 3 2452479 836070274 210627 1234 0 4000129"."""
    address, direction, flows, packets, size, large_packets, largest_mean, dropped, last_used_ms = columns
    return {
        "address": address,
        "direction": cast(Direction, direction),
        "flows": int(flows),
        "packets": int(packets),
        "bytes": int(size),
        "large_packets": int(large_packets),
        "largest_mean_bytes": int(largest_mean),
        "dropped_packets": int(dropped),
        "last_used_ms": int(last_used_ms),
    }
