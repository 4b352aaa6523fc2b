# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A model of the path probes in a fabric, where each flow hashes to one path. It stands in for probe_paths.py and the network."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from random import Random
from typing import NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric_faults import (
    CONFIRMING_LOSS,
    End,
    LossyFlow,
    Part,
    Traffic,
    locate_faults,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.path_probe_plan import sample_pairs
from probe_paths import FIRST_PACKETS, FLOWS, MOST_REPEATED, REPEATED_PACKETS


class Fabric(NamedTuple):
    racks: int
    hosts: int  # in each rack
    leaves: int  # likewise
    spines: int


class Path(NamedTuple):
    sender: End
    receiver: End
    hops: tuple[str, str, str]


Loss = Callable[[Path], float]


def lost_of(packets: int, loss: float, random: Random) -> int:
    """Draw how many of so many packets are lost, if each is lost with this probability."""
    if random.random() < (1 - loss) ** packets:
        return 0
    while not (lost := sum(random.random() < loss for _packet in range(packets))):
        pass
    return lost


def locate(fabric: Fabric, loss: Loss, seed: int, is_silent: Callable[[Path, str], bool] = lambda _path, _hop: False) -> list[Part]:
    """Probe the fabric as probe_paths.py does, and return the parts that are named."""
    random = Random(seed)
    ends = {f"r{r}h{h}": End(f"r{r}h{h}", f"r{r}", fabric.leaves > 1) for r in range(fabric.racks) for h in range(fabric.hosts)}
    racks = [[f"r{r}h{h}" for h in range(fabric.hosts)] for r in range(fabric.racks)]
    traffic = []
    ranked = defaultdict(list)

    def draw_path(sender: End, receiver: End) -> Path:
        first, last = (f"{end.rack}l{random.randrange(fabric.leaves)}" for end in (sender, receiver))
        return Path(sender, receiver, (first, f"s{random.randrange(fabric.spines)}", last))

    for sender, receiver in sample_pairs(racks):
        paths = [draw_path(ends[sender], ends[receiver]) for _flow in range(FLOWS)]
        losses = sorted(((lost_of(2 * FIRST_PACKETS, loss(path), random), random.random(), path) for path in paths), reverse=True)
        lossy = [path for lost, _order, path in losses if lost]
        is_cut_off = losses[-1][0] == 2 * FIRST_PACKETS
        traffic.append(Traffic(ends[sender], ends[receiver], FLOWS, len(lossy)))
        ranked[sender] += [(rank, receiver, path, is_cut_off) for rank, path in enumerate(lossy)]
    flows = []
    for candidates in ranked.values():
        for port, (_rank, _peer, path, is_cut_off) in enumerate(sorted(candidates, key=lambda flow: flow[:2])[:MOST_REPEATED]):
            small, large = (lost_of(REPEATED_PACKETS, loss(path), random) for _size in range(2))
            hops = tuple(None if is_silent(path, hop) else hop for hop in path.hops)
            if small + large >= CONFIRMING_LOSS:
                link = f"eth{path.hops[0][-1]}"
                flows.append(LossyFlow(path.sender, path.receiver, port, link, hops, REPEATED_PACKETS, small, large, is_cut_off))
    return [fault.part for fault in locate_faults(flows, traffic)]


def on_link(share: float, background: float = 0) -> Loss:
    """Return the loss of a fabric whose link between the spine s1 and the leaf r2l0 loses this share of its packets."""
    return lambda path: share if path.hops[1] == "s1" and "r2l0" in path.hops else background
