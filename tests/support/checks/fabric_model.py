# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A model of the path probes and their confirmation round. It stands in for probe_paths.py, and for switches that run Linux."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from random import Random
from typing import Literal, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.faults import Fault, locate_faults
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.path_probe_plan import sample_pairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.path_probes import plan_repetition
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.paths import End, Flow
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.probe_series import (
    Series,
    flows_to_compare,
)
from probe_paths import FIRST_PACKETS, FLOWS, REPEATED_PACKETS, best_flows, lossy_flows, worst_flows

_ICMP_BURST = 6


class Fabric(NamedTuple):
    racks: int
    hosts: int  # in each rack
    leaves: int  # likewise
    spines: int
    balancing: Literal["flows", "addresses", "packets"] = "flows"
    is_numbered: bool = False
    sends_icmp: bool = True


class Path(NamedTuple):
    """A leaf is numbered within the whole fabric."""

    sender: End
    receiver: End
    first_leaf: int
    spine: int
    last_leaf: int


# The share of packets that a path loses on each of its four cables, from the sender to the receiver.
Loss = Callable[[Path], tuple[float, float, float, float]]


def spine_address(spine: int) -> str:
    """Return the address from which a spine replies, unless the links are numbered."""
    return f"10.255.0.{spine}"


def leaf_address(leaf: int) -> str:
    """Return the address from which a leaf replies, unless the links are numbered."""
    return f"10.255.1.{leaf}"


def lost_of(packets: int, loss: float, random: Random) -> int:
    """Draw how many of so many packets are lost, if each is lost with this probability."""
    if random.random() < (1 - loss) ** packets:
        return 0
    while not (lost := sum(random.random() < loss for _packet in range(packets))):
        pass
    return lost


class _Network:
    """A fabric with a fault."""

    def __init__(self, fabric: Fabric, loss: Loss, seed: int) -> None:
        self.fabric, self.loss, self.seed, self.random = fabric, loss, seed, Random(seed)

    def draw_path(self, sender: End, receiver: End) -> Path:
        random = Random(f"{self.seed} {sender} {receiver}") if self.fabric.balancing == "addresses" else self.random
        first, last = (int(end.rack[1:]) * self.fabric.leaves + random.randrange(self.fabric.leaves) for end in (sender, receiver))
        return Path(sender, receiver, first, random.randrange(self.fabric.spines), last)

    def loss_of(self, path: Path) -> float:
        is_sprayed = self.fabric.balancing == "packets"
        paths = [path._replace(spine=spine) for spine in range(self.fabric.spines)] if is_sprayed else [path]
        return sum(1 - math.prod(1 - share for share in self.loss(one)) for one in paths) / len(paths)

    def received(self, path: Path, packets: int) -> tuple[int, int]:
        small, large = (packets - lost_of(packets, self.loss_of(path), self.random) for _size in range(2))
        return small, large

    def trace(self, path: Path, replies: Counter) -> Iterator[str | None]:
        for hop in range(3):
            taken = self.draw_path(path.sender, path.receiver) if self.fabric.balancing == "packets" else path
            loopback = (leaf_address(taken.first_leaf), spine_address(taken.spine), leaf_address(taken.last_leaf))[hop]
            on_link = (loopback, f"10.{taken.spine}.{taken.first_leaf}.0", f"10.{taken.spine}.{taken.last_leaf}.1")[hop]
            arrives = all(self.random.random() >= share for share in self.loss(taken)[: hop + 1])
            replies[loopback] += arrives
            is_answered = arrives and self.fabric.sends_icmp and replies[loopback] <= _ICMP_BURST
            yield (on_link if self.fabric.is_numbered else loopback) if is_answered else None

    def probe(self, sender: End, peers: list[End], slow_packets: int) -> Iterator[Series]:
        """Yield what one host finds. The reports of a peer are lost if all paths back are dead."""
        paths = {peer: [self.draw_path(sender, peer) for _flow in range(FLOWS)] for peer in peers}
        reporting = [
            peer
            for peer in peers
            if all(any(self.loss_of(self.draw_path(*ends)) < 1 for _path in range(FLOWS)) for ends in ((sender, peer), (peer, sender)))
        ]
        totals = {peer: [self.received(path, FIRST_PACKETS) for path in paths[peer]] for peer in reporting}
        by_name = {peer.host: peer for peer in peers}
        named = {peer.host: counts for peer, counts in totals.items()}
        chosen = worst_flows(named, by_name) + (best_flows(named, by_name) if slow_packets else [])
        packets = slow_packets or REPEATED_PACKETS
        flows = defaultdict(list)
        replies: Counter = Counter()
        for name, number in dict.fromkeys(chosen):
            path = paths[by_name[name]][number]
            small, large = self.received(path, packets) if name in named else (0, 0)
            link, hops = f"eth{path.first_leaf % self.fabric.leaves}", tuple(self.trace(path, replies))
            lost = packets - small, packets - large
            flows[name].append(Flow(sender, path.receiver, number, link, hops, packets, *lost, name not in named, bool(slow_packets)))
        for name, peer in by_name.items():
            first = {"flows": FLOWS, "lossy_flows": len(lossy_flows(named, name))}
            yield Series(sender, peer, {}, first, flows[name])


def locate(fabric: Fabric, loss: Loss, seed: int) -> list[Fault]:
    """Probe the fabric, and again if anything was lost. Return the faults that last."""
    network = _Network(fabric, loss, seed)
    racks = [[End(f"r{rack}h{host}", f"r{rack}", fabric.leaves > 1) for host in range(fabric.hosts)] for rack in range(fabric.racks)]
    ends = {end.host: end for rack in racks for end in rack}
    peers = defaultdict(list)
    for sender, receiver in sample_pairs([[end.host for end in rack] for rack in racks]):
        peers[sender].append(ends[receiver])
    series = [one for sender in peers for one in network.probe(ends[sender], peers[sender], 0)]
    flow_count = FLOWS * len(series)
    faults = locate_faults(flows_to_compare(series), flow_count)
    if not faults:
        return []
    hosts, packets = plan_repetition(faults)
    for sender in sorted(hosts):
        series += network.probe(ends[sender], [peer for peer in peers[sender] if peer.host in hosts], packets)
    return [fault for fault in locate_faults(flows_to_compare(series), flow_count) if any(flow.is_slow for flow in fault.flows)]


def on_link(leaf: int, spine: int, share: float, background: float = 0) -> Loss:
    """Return the loss of a fabric in which the cable between a leaf and a spine loses this share of its packets, in both directions."""

    def loss(path: Path) -> tuple[float, float, float, float]:
        up, down = (share * (end == leaf and path.spine == spine) for end in (path.first_leaf, path.last_leaf))
        return background, up, down, 0

    return loss


def on_spine(spine: int, share: float) -> Loss:
    """Return the loss of a fabric in which a spine loses this share of what it should forward."""
    return lambda path: (0, 0, share * (path.spine == spine), 0)


def everywhere(share: float) -> Loss:
    """Return the loss of a fabric in which all paths lose this share."""
    return lambda _path: (share, 0, 0, 0)
