# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the tunnel packets that one host sent with those that the other received, using their flow counters.

Pings don't test tunnels, because a router may pass ICMP and drop UDP. Packets sent between the two samples that the peer never saw were
lost in transit.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import combinations
from operator import itemgetter
from typing import Annotated, Literal, NamedTuple, TypedDict

from .....module_utils._host.facts.tunnels import Peer
from ..hosts import NO_SECOND_ROUND, Fleet, Host, Lists, about
from .tunnels import Endpoint


class TunnelTraffic(TypedDict):
    host: Annotated[str, "Inventory name of the host that sends."]
    peer: Annotated[str, "Inventory name of the host that should receive; empty when no member of a tunnel zone has the address."]
    from_address: Annotated[str | None, "Tunnel address of host."]
    to_address: Annotated[str, "Tunnel address to which it is sent."]
    sent: Annotated[int, "Packets sent (count), at least."]
    sent_large: Annotated[int, "Packets sent in flows with 1200 bytes a packet or more (count)."]
    sent_mean_bytes: Annotated[int, "Mean size of the packets sent, in bytes."]
    seconds: Annotated[float | None, "Time between the two samples of the host that sends, in seconds."]
    arrived: Annotated[bool | None, "The far end saw a packet of this host between its samples."]
    received: Annotated[int | None, "Packets that the far end counted (count), at least."]
    received_largest_bytes: Annotated[int | None, "Largest mean size of packets in a flow from this host, at the far end, in bytes."]
    received_mean_bytes: Annotated[int | None, "Mean size of the packets that the far end counted, in bytes."]
    dropped: Annotated[int | None, "Packets of this host that the far end dropped, because none of its ports is meant (count)."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class TunnelCoverage(TypedDict):
    host: Annotated[str, "Always empty: it is about the fleet."]
    pairs: Annotated[int | None, "Pairs of hosts that are in one tunnel zone (count)."]
    tested: Annotated[int, "Pairs with traffic in at least one direction (count)."]
    untested: Annotated[int | None, "Pairs without traffic, or whose flows are not known (count)."]
    example: Annotated[list[str], "Two hosts of a pair that was not tested."]
    unread: Annotated[list[str], "The first hosts whose flows are not known."]
    unread_count: Annotated[int, "Hosts whose flows are not known (count)."]
    reason: Annotated[str | None, "Why something is not known; null when nothing is missing."]


class TunnelTrafficFacts(TypedDict):
    tunnel_traffic: Annotated[
        list[TunnelTraffic] | None,
        "What a host sent to another one through the tunnels between the two samples, and what of it arrived; pairs without "
        "traffic are left out, and in large fleets some of the others. Null without a second sample.",
    ]
    tunnel_coverage: Annotated[
        list[TunnelCoverage] | None,
        "How many pairs of hosts exchanged tunnel packets between the two samples: one entry. Null without a second sample.",
    ]


_ITEM = "overlay.datapath"
# Entries to keep per host in addition to its sampled peers (tunnels.plan_probes), so that findings don't grow quadratically.
_MOST = 32
# A flow that was used this recently is still active.
_STILL_S = 3.0
_SLACK_S = 30  # tolerance for clock skew and sampling times


def build(fleet: Fleet, endpoints: list[Endpoint], plan: Mapping[str, list[str]]) -> Lists:
    told = [host for host in fleet.agents if host.state("tunnels") in ("known", "partial")]
    why = _not_applicable(fleet, told)
    if why:
        nothing = about("not_applicable", why, (_ITEM,))
        return {"tunnel_traffic": (None, nothing), "tunnel_coverage": (None, nothing)}
    ends = _index(fleet, endpoints, told)
    entries = fleet.new_list()
    tested: dict[str, list[str]] = {}  # each pair once, under its first name
    for host in told:
        sent = _sent(fleet, host, ends)
        entries.extend(_bounded(sent, plan.get(host.name, [])))
        for one, other in (sorted((host.name, entry["peer"])) for entry in sent if entry["peer"] and entry["arrived"] is not None):
            if other not in tested.setdefault(one, []):
                tested[one].append(other)
    source = about("known", "", (_ITEM,), fleet.shared("overlay.tunnel_zones"))
    return {
        "tunnel_traffic": (entries, source),
        "tunnel_coverage": ([_coverage(fleet, endpoints, tested)], source),
    }


class _Received(NamedTuple):
    """What a host received from one sender between the samples. active is None if the flows ended in between."""

    active: bool | None = False
    packets: int = 0
    largest_bytes: int = 0
    dropped: int = 0
    bytes: int = 0

    def plus(self, row: Peer) -> _Received:
        states = (self.active, row["delta"] and row["delta"]["active"])
        active = True if True in states else None if None in states else False
        largest = max(self.largest_bytes, row["largest_mean_bytes"])
        return _Received(
            active=active,
            packets=self.packets + _grown(row, "packets"),
            largest_bytes=largest,
            dropped=self.dropped + _grown(row, "dropped_packets"),
            bytes=self.bytes + _grown(row, "bytes"),
        )


_NOTHING = _Received()


@dataclass(frozen=True)
class _Ends:
    """The owners of tunnel addresses, and the traffic that each host received by sender."""

    owners: Mapping[str, str]
    addresses: Mapping[str, str]
    members: frozenset[str] | None  # addresses in tunnel zones, of hosts outside of the inventory, too; None when they are not all known
    received: Mapping[str, Mapping[str, _Received]]  # by receiver, then by sender
    samples: Mapping[str, tuple[float | None, float | None]]  # by host: when it took the first, and the seconds until the second


def _index(fleet: Fleet, endpoints: list[Endpoint], told: list[Host]) -> _Ends:
    owners = {str(entry["address"]): str(entry["host"]) for entry in endpoints if entry["address"]}
    members = fleet.topology["members"] if fleet.is_complete("overlay.tunnel_zones", "topology.rest") else None
    # NSDB may have one address for two hosts: then either may have sent.
    senders: dict[str, list[str]] = {}
    for entry in endpoints:
        senders.setdefault(str(entry["address"]), []).append(str(entry["host"]))
    received: dict[str, dict[str, _Received]] = {}
    for host in told:
        mine = received[host.name] = {}
        for row in host.facts["received_from"] or ():
            for sender in senders.get(row["address"]) or [fleet.named(row["address"])]:
                mine[sender] = mine.get(sender, _NOTHING).plus(row)
    return _Ends(
        owners,
        {name: address for address, name in owners.items()},
        None if members is None else frozenset(str(member["address"]) for member in members),
        received,
        {host.name: (host.asked_at, host.facts["tunnel_seconds"]) for host in fleet.hosts},
    )


def _not_applicable(fleet: Fleet, told: list[Host]) -> str:
    """Why no pair can be evaluated, or ""."""
    if told:
        return "" if any(host.facts["tunnel_seconds"] is not None for host in told) else NO_SECOND_ROUND
    unknown = any(host.state("tunnels") == "unknown" for host in fleet.agents)
    return "" if unknown else "no host reported flow totals"


def _grown(row: Peer, name: Literal["packets", "bytes", "large_packets", "dropped_packets"]) -> int:
    """A lower bound for the packets between the samples."""
    return row["delta"][name] if row["delta"] else 0


def _mean_size(size: int, packets: int) -> int:
    return size // packets if packets else 0


def _sent(fleet: Fleet, host: Host, ends: _Ends) -> list[TunnelTraffic]:
    """One entry for each peer to which the host sent something between the samples."""
    entries = []
    for row in host.facts["sent_to"] or ():
        address = row["address"]
        peer = ends.owners.get(address) or fleet.named(address)
        nobody = not peer and ends.members is not None and address not in ends.members
        if row["delta"] and row["delta"]["active"] and (peer or nobody):
            entries.append(_entry(fleet, host, row, peer, ends))
    return entries


def _entry(fleet: Fleet, host: Host, row: Peer, peer: str, ends: _Ends) -> TunnelTraffic:
    there = fleet.by_name.get(peer)
    received = ends.received.get(peer, {}).get(host.name, _NOTHING)
    arrived = _arrived(host, there, received, row, ends) if there is not None else False
    return {
        "host": host.name,
        "peer": peer,
        "from_address": ends.addresses.get(host.name),
        "to_address": row["address"],
        "sent": _grown(row, "packets"),
        "sent_large": _grown(row, "large_packets"),
        "sent_mean_bytes": _mean_size(_grown(row, "bytes"), _grown(row, "packets")),
        "seconds": ends.samples[host.name][1],
        "arrived": arrived,
        "received": None if arrived is None else received.packets,
        "received_largest_bytes": None if arrived is None else received.largest_bytes,
        "received_mean_bytes": None if arrived is None else _mean_size(received.bytes, received.packets),
        "dropped": None if arrived is None else received.dropped,
        "reason": _why_not(host, there, peer, ends) if arrived is None else None,
    }


def _overlap(host: Host, other: Host, ends: _Ends) -> bool:
    """Whether the two hosts' sampling periods overlap. They may not in a merged record."""
    (began, seconds), (theirs, their_seconds) = ends.samples[host.name], ends.samples[other.name]
    return began is None or theirs is None or -(their_seconds or 0) - _SLACK_S <= theirs - began <= (seconds or 0) + _SLACK_S


def _arrived(host: Host, there: Host, received: _Received, sent: Peer, ends: _Ends) -> bool | None:
    """Whether the far end received anything from this host between its samples; None if unknown."""
    if not _overlap(host, there, ends):
        return None
    if there.name not in ends.received:
        # There are too many flows to sum, but a port that received nothing got nothing from this host. Reset counters prove nothing.
        deltas = [port["delta"] for port in there.tunnel_ports.values()]
        return False if deltas and all(delta and delta["rx_packets"] == 0 for delta in deltas) else None
    if ends.samples[there.name][1] is None:
        return None
    if received.active:
        return True
    # Its flows expired between the samples. Continuing traffic would have created new ones.
    idle = sent["idle_s"]
    return None if received.active is None and (idle is None or idle > _STILL_S) else False


def _why_not(host: Host, there: Host | None, peer: str, ends: _Ends) -> str:
    if there is not None and not _overlap(host, there, ends):
        return f"{peer} was sampled at a different time"
    if there is not None and there.name not in ends.received:
        return there.why("tunnels")
    return f"the flows on {peer} expired between the samples"


def _bounded(entries: list[TunnelTraffic], sampled: list[str]) -> list[TunnelTraffic]:
    """Keep the entries for sampled peers, plus a few others per host, with lost traffic first."""
    if len(entries) > _MOST:
        entries = sorted(entries, key=lambda one: (one["arrived"] is not False and not one["dropped"], one["peer"]))
        entries = [one for one in entries if one["peer"] in sampled] + [one for one in entries if one["peer"] not in sampled][:_MOST]
    return sorted(entries, key=itemgetter("peer", "to_address"))


def _coverage(fleet: Fleet, endpoints: list[Endpoint], tested: Mapping[str, list[str]]) -> TunnelCoverage:
    """The number of host pairs in a zone whose tunnel was tested by real traffic."""
    zones: dict[str, set[str]] = {}
    for endpoint in endpoints:
        if endpoint["address"] and endpoint["zone"]:
            zones.setdefault(endpoint["zone"], set()).add(endpoint["host"])
    count = sum(map(len, tested.values()))
    pairs = sum(len(members) * (len(members) - 1) // 2 for members in zones.values()) if zones else None
    quiet = next(
        (pair for members in zones.values() for pair in combinations(sorted(members), 2) if pair[1] not in tested.get(pair[0], ())), None
    )
    unread = [host for host in fleet.agents if host.state("tunnels") == "unknown"]
    return {
        "host": "",
        "pairs": pairs,
        "tested": count if pairs is None else min(count, pairs),
        "untested": None if pairs is None else max(0, pairs - count),
        "example": list(quiet or ()),
        "unread": [host.name for host in unread][:3],
        "unread_count": len(unread),
        "reason": unread[0].why("tunnels") if unread else None if zones else fleet.topology_reason,
    }
