# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the parts of a fabric that explain the lossy flows of the path probes (docs/internals/fabric.md).

Each flow votes for the parts that it crosses. The smallest part that explains nearly as many flows as any other is a fault, and the flows
that remain vote again.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, get_args

from msgspec import Struct

# From the smallest to the largest.
PartKind = Literal["uplink", "link", "hosts", "host", "racks", "switch", "rack", "network"]

CONFIRMING_LOSS = 4  # packets, of the 300 that repeat a flow
_HEAVY_LOSS_RATIO = 0.1  # no background loss gives one flow this much
# The chance that a flow loses one of its first 16 packets and then four of 300, if every path loses 0.1 %.
_CHANCE_OF_FALSE_FLOW = 4.3e-6
_CHANCE_OF_FALSE_ALARM = 0.006
_NEARLY_ALL = 0.9
_MOST_FAULTS = 3  # more are one fault that we cannot see, such as a switch that has another address on each link
_LEAST_RACKS = 3  # with two, nothing tells a rack's switch from the routers between them


class End(Struct, frozen=True):
    """The sender or receiver of a flow."""

    host: str
    rack: str
    has_several_uplinks: bool = False


class LossyFlow(Struct, frozen=True):
    """A flow that lost packets again when it was repeated.

    Attributes:
        source_port: None for a TCP connection, which is not traced either.
        link: The sender's interface, if it is known.
        hops: The routers on the way, with None for those that were silent. In a fabric, they are a leaf, a spine and a leaf.
        is_cut_off: The two hosts lost all their flows, so no choice of path matters.
    """

    sender: End
    receiver: End
    source_port: int | None
    link: str | None
    hops: tuple[str | None, ...]
    sent: int  # of each size
    small_lost: int
    large_lost: int
    is_cut_off: bool = False

    @property
    def loss_ratio(self) -> float:
        """The share of the packets of both sizes that were lost."""
        return (self.small_lost + self.large_lost) / (2 * self.sent)

    @property
    def spine(self) -> str | None:
        """The second router, if the flow leaves its rack and that router replied."""
        return self.hop(2) if self.sender.rack != self.receiver.rack else None

    @property
    def last_leaf(self) -> str | None:
        """The router before the receiver, if it replied."""
        return self.hop(1 if self.sender.rack == self.receiver.rack else 3)

    def hop(self, number: int) -> str | None:
        """Return the router at a hop, counted from 1."""
        return self.hops[number - 1] if number <= len(self.hops) else None


class Part(Struct, frozen=True, order=True):
    """A part of the network.

    Attributes:
        names: By kind: uplink (host, interface, leaf), link (rack, spine), hosts (both), host, racks (both), switch (address), rack.
    """

    kind: PartKind
    names: tuple[str, ...] = ()


class Fault(Struct, frozen=True):
    """A part, and the flows that it explains."""

    part: Part
    flows: Sequence[LossyFlow]


class Traffic(Struct, frozen=True):
    """The first series of probes from one host to another."""

    sender: End
    receiver: End
    flows: int
    lossy_flows: int


def locate_faults(flows: Sequence[LossyFlow], traffic: Sequence[Traffic]) -> list[Fault]:
    """Return the faults that explain the lossy flows. Flows that background loss may have produced belong to none."""
    least = least_votes(sum(pair.flows for pair in traffic))
    lossy_shares = _lossy_shares(traffic)
    rack_count = len({end.rack for pair in traffic for end in (pair.sender, pair.receiver)})
    faults: list[Fault] = []
    remaining = list(flows)
    while len(faults) <= _MOST_FAULTS and (fault := _best_fault(remaining, least, lossy_shares, rack_count)):
        faults.append(fault)
        explained = set(fault.flows)
        remaining = [flow for flow in remaining if flow not in explained]
    if len(faults) > _MOST_FAULTS:
        return [Fault(Part("network"), flows)]
    if len(remaining) >= least or any(flow.loss_ratio >= _HEAVY_LOSS_RATIO for flow in remaining):
        faults.append(Fault(Part("network"), remaining))
    return faults


def least_votes(flow_count: int) -> int:
    """Return how many flows must agree on a fault, so that background loss rarely gives that many among all that were sent."""
    expected = flow_count * _CHANCE_OF_FALSE_FLOW
    votes = 2
    while 1 - sum(math.exp(-expected) * expected**count / math.factorial(count) for count in range(votes)) > _CHANCE_OF_FALSE_ALARM:
        votes += 1
    return votes


def _parts_by_ends(sender: End, receiver: End) -> Iterator[Part]:
    """Yield the parts that a flow crosses whichever path it takes."""
    yield Part("hosts", tuple(sorted((sender.host, receiver.host))))
    yield from (Part("host", (end.host,)) for end in (sender, receiver))
    if sender.rack != receiver.rack:
        yield Part("racks", tuple(sorted((sender.rack, receiver.rack))))
    yield from (Part("rack", (rack,)) for rack in dict.fromkeys((sender.rack, receiver.rack)))


def _lossy_shares(traffic: Sequence[Traffic]) -> dict[Part, float]:
    """Return the share of its flows that lost packets, for each part whose flows are known without a trace."""
    sent: Counter[Part] = Counter()
    lossy: Counter[Part] = Counter()
    for pair in traffic:
        for part in _parts_by_ends(pair.sender, pair.receiver):
            sent[part] += pair.flows
            lossy[part] += pair.lossy_flows
    return {part: lossy[part] / count for part, count in sent.items() if count}


def _best_fault(flows: Sequence[LossyFlow], least: int, lossy_shares: Mapping[Part, float], rack_count: int) -> Fault | None:
    """Return the smallest part that explains nearly as many of the flows as any other, or None if no part has enough votes."""

    def is_plausible(fault: Fault) -> bool:
        """Return whether more speaks for a part than that some of the flows happen to cross it."""
        part = fault.part
        explains_all = len(fault.flows) >= _NEARLY_ALL * len(flows)
        loses_all = lossy_shares.get(part, 0) >= _NEARLY_ALL
        if part.kind in ("rack", "racks") and rack_count < _LEAST_RACKS:
            return False
        if part.kind == "racks":
            return loses_all
        return part.kind == "uplink" or _is_beyond_leaf(part, fault.flows) or explains_all or loses_all

    candidates = list(filter(is_plausible, _candidates(flows, least)))
    most = max((len(fault.flows) for fault in candidates), default=0)
    good = (fault for fault in candidates if len(fault.flows) >= _NEARLY_ALL * most)
    return min(good, key=lambda fault: (get_args(PartKind).index(fault.part.kind), -len(fault.flows), fault.part), default=None)


def _candidates(flows: Sequence[LossyFlow], least: int) -> Iterator[Fault]:
    """Yield each part that enough flows cross. It also explains the flows that may cross it at a silent hop."""
    voters: dict[Part, list[LossyFlow]] = defaultdict(list)
    for flow in flows:
        for part in {*_parts_by_ends(flow.sender, flow.receiver), *_traced_parts(flow)}:
            voters[part].append(flow)
    for part, crossing in voters.items():
        if len(crossing) >= least:
            yield Fault(part, crossing + _may_cross(part, crossing, flows))
    yield from _uplink_candidates([flow for flow in flows if not flow.is_cut_off], least)


def _may_cross(part: Part, crossing: Sequence[LossyFlow], flows: Sequence[LossyFlow]) -> list[LossyFlow]:
    """Return the flows between racks whose spine was silent, and that may therefore cross a spine or a link to one."""
    if not _is_beyond_leaf(part, crossing):
        return []
    unplaced = (flow for flow in flows if not flow.spine and not flow.is_cut_off and flow.sender.rack != flow.receiver.rack)
    return [flow for flow in unplaced if part.kind == "switch" or part.names[0] in (flow.sender.rack, flow.receiver.rack)]


def _is_beyond_leaf(part: Part, crossing: Sequence[LossyFlow]) -> bool:
    """Return whether a part is a spine, or a link to one."""
    return any(flow.spine in part.names for flow in crossing)


def _traced_parts(flow: LossyFlow) -> Iterator[Part]:
    if flow.is_cut_off:
        return
    yield from (Part("switch", (hop,)) for hop in flow.hops if hop)
    if flow.spine:
        yield from (Part("link", (end.rack, flow.spine)) for end in (flow.sender, flow.receiver))


def _uplink_candidates(flows: Sequence[LossyFlow], least: int) -> Iterator[Fault]:
    """Yield the worst uplink of each host that has several. It also explains the incoming flows whose last leaf was silent."""
    outgoing: dict[str, list[LossyFlow]] = defaultdict(list)
    incoming: dict[str, list[LossyFlow]] = defaultdict(list)
    for flow in flows:
        outgoing[flow.sender.host].append(flow)
        incoming[flow.receiver.host].append(flow)
    for host in {end.host for flow in flows for end in (flow.sender, flow.receiver) if end.has_several_uplinks}:
        fault = _worst_uplink(host, outgoing[host], incoming[host])
        if len(fault.flows) >= least:
            unplaced = [flow for flow in incoming[host] if not flow.last_leaf]
            yield Fault(fault.part, [*fault.flows, *unplaced])


def _worst_uplink(host: str, outgoing: Sequence[LossyFlow], incoming: Sequence[LossyFlow]) -> Fault:
    """Return the uplink that most of a host's flows cross, with those flows. Outgoing ones show its interface, and incoming its leaf."""
    link = _most_common([flow.link for flow in outgoing])
    leaving = [flow for flow in outgoing if flow.link == link]
    leaf = _most_common([flow.hop(1) for flow in leaving]) or _most_common([flow.last_leaf for flow in incoming])
    return Fault(Part("uplink", (host, link, leaf)), leaving + [flow for flow in incoming if flow.last_leaf == leaf])


def _most_common(names: Sequence[str | None]) -> str:
    counts = Counter(filter(None, names))
    return max(sorted(counts), key=counts.__getitem__, default="")
