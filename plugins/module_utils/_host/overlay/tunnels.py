# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traffic to and from each tunnel peer according to the datapath's flows, and its growth between the two samples."""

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

    active: Annotated[bool | None, "A packet used one of the flows in that time; null if only flows that ended could tell."]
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
    """Flows that lead nowhere, exist in both samples, and carried packets in between; null without a second sample."""

    ports: Annotated[list[str], "The five ports with the most packets, by name, or by number when they have none."]
    packets: Annotated[int, "Packets on all ports between the samples (count)."]


class KeyDrops(TypedDict):
    """Packets from one peer with one tunnel key that were dropped."""

    address: Annotated[str, "Tunnel address of the peer."]
    key: Annotated[int, "The tunnel key, which stands for a virtual port."]
    packets: Annotated[int, "Packets (count), at least."]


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

    peers   by address and direction
    losses  the totals of the flows that lead nowhere
    by_key  dropped packets by address and tunnel key; None unless all are listed
    """

    flows: int
    at_ms: int
    peers: dict[tuple[str, Direction], Totals]
    losses: list[Loss]
    by_key: dict[tuple[str, int], int] | None


_COMMAND = "overlay.datapath"


# The kernel derives the last-used time from an age in ticks, so it varies between dumps.
_JITTER_MS = 2000
_WORST_PORTS = 5
_LARGE_PACKET_BYTES = 1200
_NO_FLOWS = Totals(
    address="", direction="to", flows=0, packets=0, bytes=0, large_packets=0, largest_mean_bytes=0, dropped_packets=0, last_used_ms=0
)


@subsystem("tunnels", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Tunnels:
    """The totals of the newest sample, with their growth if there are two."""
    first = _read_sample(evidence, round_number=1)
    if evidence.output(_COMMAND, round_number=2) is None:
        return Tunnels(flows=first.flows, seconds=None, peers=_peers_without_delta(first), drops=None, dead_ends=None, key_drops=None)
    second = _read_sample(evidence, round_number=2)
    seconds = evidence.seconds_between(_COMMAND)
    return Tunnels(
        flows=second.flows,
        seconds=seconds,
        peers=_peers_without_delta(first) if seconds is None else _peers_with_delta(first, second),
        drops=_losses(evidence, first, second, "drops"),
        dead_ends=_losses(evidence, first, second, "gone"),
        key_drops=_key_drops(first, second),
    )


def _whole_text(evidence: Evidence, round_number: int) -> str:
    """The command's output. Raises Missing if it was cut off, because a missing peer would seem to have had no flows."""
    text = evidence.text(_COMMAND, round_number)
    output = evidence.output(_COMMAND, round_number)
    if output and (output.truncated or output.state not in FINISHED):
        raise Missing(evidence.describe_gaps())
    return text


def _read_sample(evidence: Evidence, round_number: int) -> _Sample:
    """One round's flow totals. Raises Missing unless all flows were summed, or NotApplicable for a record without flow totals."""
    text = _whole_text(evidence, round_number)
    section = next((section for section in sections(text) if section.name == "tunnels"), None)
    if section is None and evidence.gaps:
        raise Missing(evidence.describe_gaps())
    if section is None:
        raise NotApplicable("there is no datapath, or its flows were not summed")
    totals = evidence.parse_section_if_any(_COMMAND, section, parse_tunnel_flows)
    if totals is None or totals["seen"] is None:
        raise Missing(f"{_COMMAND}: the flows could not be read")
    seen = totals["seen"]
    announced = totals["announced"]
    if announced is None:
        raise Missing(f"{_COMMAND}: {seen} of ? flows were read")
    if seen == 0 and announced > 0:
        raise Missing(f"there are {announced} flows, too many to count")
    if seen < announced:
        raise Missing(f"{_COMMAND}: {seen} of {announced} flows were read")
    peers = {(peer["address"], peer["direction"]): peer for peer in totals["peers"]}
    return _Sample(flows=seen, at_ms=totals["at_ms"], peers=peers, losses=totals["losses"], by_key=_dropped_by_key(totals))


def _dropped_by_key(totals: TunnelFlows) -> dict[tuple[str, int], int] | None:
    by_key = {(drops["address"], drops["key"]): drops["packets"] for drops in totals["key_drops"]}
    has_all_keys = sum(by_key.values()) == sum(peer["dropped_packets"] for peer in totals["peers"])
    return by_key if has_all_keys else None


def _peers_without_delta(sample: _Sample) -> list[Peer]:
    return [_peer(sample.peers[key], sample.at_ms, delta=None) for key in sorted(sample.peers)]


def _peers_with_delta(first: _Sample, second: _Sample) -> list[Peer]:
    """The peers of either sample, each with its newest totals."""
    peers = []
    for key in sorted(first.peers.keys() | second.peers.keys()):
        delta = _totals_delta(first.peers.get(key, _NO_FLOWS), second.peers.get(key, _NO_FLOWS), first.at_ms)
        newest = second if key in second.peers else first
        peers.append(_peer(newest.peers[key], newest.at_ms, delta))
    return peers


def _peer(totals: Totals, sampled_ms: int, delta: Delta | None) -> Peer:
    return Peer(**totals, idle_s=_idle_s(totals, sampled_ms), delta=delta)


def _idle_s(totals: Totals, sampled_ms: int) -> float | None:
    if not totals["last_used_ms"]:
        return None
    return (sampled_ms - totals["last_used_ms"]) / 1000


def _totals_delta(before: Totals, after: Totals, first_sample_ms: int) -> Delta:
    """A lower bound of the traffic between the samples. A fallen total counts as no growth, because what is left of it may be old."""
    intact = after["flows"] >= before["flows"] and after["packets"] >= before["packets"] and after["bytes"] >= before["bytes"]
    idle_before_s = _idle_s(before, first_sample_ms)
    if not _was_used(before, after):
        active = False if intact else None
        return Delta(active=active, packets=0, bytes=0, large_packets=0, dropped_packets=0, intact=intact, idle_before_s=idle_before_s)
    new_bytes = max(0, after["bytes"] - before["bytes"])
    more_large_packets = max(0, after["large_packets"] - before["large_packets"])
    return Delta(
        active=True,
        packets=max(0, after["packets"] - before["packets"]),
        bytes=new_bytes,
        # A flow whose mean size passes the threshold brings its old packets along.
        large_packets=min(more_large_packets, new_bytes // _LARGE_PACKET_BYTES),
        dropped_packets=_newly_dropped(before["dropped_packets"], after["dropped_packets"]),
        intact=intact,
        idle_before_s=idle_before_s,
    )


def _was_used(before: Totals, after: Totals) -> bool:
    has_more_packets = after["packets"] > before["packets"] or after["bytes"] > before["bytes"]
    # The packet that makes a flow is not counted in it.
    has_more_flows = after["flows"] > before["flows"]
    was_used_later = after["last_used_ms"] > before["last_used_ms"] + _JITTER_MS
    return has_more_packets or has_more_flows or was_used_later


def _newly_dropped(before: int, after: int) -> int:
    """The drops between the samples. A fallen total counts in full, because the flow for an unknown tunnel key lives only 5 seconds."""
    return after if after < before else after - before


def _key_drops(first: _Sample, second: _Sample) -> list[KeyDrops] | None:
    if first.by_key is None or second.by_key is None:
        return None
    return [
        KeyDrops(address=address, key=key, packets=_newly_dropped(first.by_key.get((address, key), 0), packets))
        for (address, key), packets in sorted(second.by_key.items())
    ]


def _losses(evidence: Evidence, first: _Sample, second: _Sample, kind: str) -> Losses:
    """The packets that the flows of one kind ("drops" or "gone") lost between the samples."""
    before = _lost_packets_by_port(first, kind)
    after = _lost_packets_by_port(second, kind)
    lost = {port: after[port] - before[port] for port in before.keys() & after.keys() if after[port] > before[port]}
    if not lost:
        return Losses(ports=[], packets=0)
    names = _port_names(evidence)
    worst_ports = sorted(lost, key=lambda port: (-lost[port], port))[:_WORST_PORTS]
    return Losses(ports=[names.get(port, f"port {port}") for port in worst_ports], packets=sum(lost.values()))


def _lost_packets_by_port(sample: _Sample, kind: str) -> dict[int, int]:
    return {loss["port"]: loss["packets"] for loss in sample.losses if loss["kind"] == kind}


def _port_names(evidence: Evidence) -> dict[int, str]:
    """The datapath's ports by number, which the command lists before its first section."""
    listing = evidence.text(_COMMAND).partition("### ")[0]
    return {port["number"]: port["name"] for port in mm_dpctl.parse_show(listing).data["ports"]}


# --- the collector's totals


class Loss(TypedDict):
    """Packets of flows that lead nowhere."""

    port: int
    kind: str  # drops: they come from the port and are dropped; gone: they go to the port, which does not exist
    packets: int


class TunnelFlows(TypedDict):
    """seen is less than announced when the dump was cut, and 0 when there were too many flows."""

    seen: int | None
    announced: int | None
    at_ms: int  # since boot
    peers: list[Totals]
    losses: list[Loss]
    key_drops: list[KeyDrops]


_HEAD = re.compile(r"([0-9]{1,12}) of ([0-9]{1,12}|\?) flows at ([0-9]{1,15})")
_LOSS = re.compile(r"port ([0-9]{1,10}) (drops|gone) (-?[0-9]{1,25})")
_KEY_DROPS = re.compile(r"([0-9.]{7,15}) key (-?[0-9]{1,20}) drops (-?[0-9]{1,25})")
_PEER = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){3}) (to|from)" + r" (-?[0-9]{1,25})" * 7)


def parse_tunnel_flows(text: str) -> Parsed[TunnelFlows]:
    """A datapath's flows summed by tunnel peer, as the collector's tunnel_flows prints them.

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
            data["peers"].append(_totals(peer.groups()))
        elif head := _HEAD.fullmatch(line.text):
            seen, announced, uptime_cs = head.groups()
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


def _totals(words: Sequence[str]) -> Totals:
    address, direction, flows, packets, size, large, mean, dropped, used = words
    return {
        "address": address,
        "direction": cast(Direction, direction),
        "flows": int(flows),
        "packets": int(packets),
        "bytes": int(size),
        "large_packets": int(large),
        "largest_mean_bytes": int(mean),
        "dropped_packets": int(dropped),
        "last_used_ms": int(used),
    }
