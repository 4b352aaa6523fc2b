# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide from a slow repetition, and from other packets, whether the VMs lose what the path probes lose (docs/internals/verdict.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Literal

from msgspec import Struct

from ...builders import intermediate
from ...connectivity.paths import ProbedPath
from ...entry import PairEntry
from ...overlay.pings import TunnelPair
from ...overlay.tunnel_traffic import TunnelTraffic
from .faults import Fault
from .path_probe_plan import lost_pings
from .paths import CONFIRMING_LOSS, Flow
from .probe_series import Pair, Series, kind_of_loss, loss_ratio_of

# The worst first.
LossStatus = Literal[
    "confirmed",  # it lasted until the confirmation round or, without one, other packets show it too
    "unconfirmed",  # only the probes saw it, and no round has either confirmed or cleared it
    "disputed",  # it lasts on some paths, but the tunnels' counters show none
    "other_zone",  # it is in one of several zones, and no flow shows which is in use
    "filtered",  # it lasts, but the tunnels' own packets get through
    "policed",  # the round showed it only in the burst, and not in the slow repetition
    "passed",  # the round did not show it
]

REPEATED_PAIRS = 24  # of each fault, at most
_NEARLY_ALL = 0.9
_BACKGROUND_LOSS_RATIO = 0.0025
_LEAST_PACKETS = 3  # with fewer, a tunnel's silence may be due to the edges of the samples
_LEAST_MISSED_PACKETS = 20  # the tunnels would have lost this many at the probes' rate
_RESOLUTION = 0.2  # the two ends count at different times, so the counters cannot show a smaller loss


class OtherPackets(Struct, frozen=True):
    """What other packets than the path probes show between pairs of hosts.

    Attributes:
        tunnels: The tunnels that carried a few packets, by sender and receiver.
        losing: The pairs that lost pings, or packets of their tunnels or of the connectivity test.
        without_pings: The pairs between which no ping was answered, and no firewall explains that.
        with_path_mtu: The pairs to whose full-size pings a router has named a smaller MTU.
        tested: The pairs whose tunnels passed the connectivity test, which takes many paths.
    """

    tunnels: Mapping[Pair, TunnelTraffic] = {}
    losing: Collection[frozenset[str]] = ()
    without_pings: Collection[frozenset[str]] = ()
    with_path_mtu: Collection[frozenset[str]] = ()
    tested: Collection[Pair] = ()


@intermediate("other_packets")
def index_other_packets(
    pinged_pairs: Iterable[TunnelPair] | None, tunnel_traffic: Iterable[TunnelTraffic] | None, probed_paths: Iterable[ProbedPath] | None
) -> OtherPackets:
    """Index the pings, the tunnels' counters and the connectivity test by pair of hosts."""
    pinged = list(pinged_pairs or ())
    tunnels = [tunnel for tunnel in tunnel_traffic or () if tunnel.sent >= _LEAST_PACKETS]
    tests = list(probed_paths or ())
    return OtherPackets(
        tunnels={(tunnel.host, tunnel.peer): tunnel for tunnel in tunnels},
        losing=_ends_of([*filter(lost_pings, pinged), *filter(_lost_traffic, tunnels), *filter(_failed_test, tests)]),
        without_pings=_ends_of(pair for pair in pinged if pair.received == 0 and pair.filtered == "none"),
        with_path_mtu=_ends_of(pair for pair in pinged if pair.path_mtu),
        tested={(test.host, test.peer) for test in tests if test.loss == "none"},
    )


def _ends_of(pairs: Iterable[PairEntry | TunnelTraffic]) -> set[frozenset[str]]:
    return {frozenset((pair.host, pair.peer)) for pair in pairs}


def _failed_test(test: ProbedPath) -> bool:
    return test.loss not in (None, "none")


def _lost_traffic(tunnel: TunnelTraffic) -> bool:
    return tunnel.arrived is False or ((tunnel.delivered_ratio or 1) < 1 - _RESOLUTION and not tunnel.may_be_burst)


def standing_of(fault: Fault, first: Mapping[Pair, Series], again: Mapping[Pair, Series], others: OtherPackets) -> LossStatus:
    """Decide what a fault of the path probes means for the VMs.

    Args:
        first: The series of the first probes that have a result.
        again: Those of the confirmation round.
    """
    pairs = fault.pairs
    is_corroborated = any(frozenset(pair) in others.losing for pair in pairs)
    if any(flow.is_slow for flow in fault.flows):
        return _standing_of_lasting(fault, [again[pair] for pair in pairs if pair in again], others, is_corroborated)
    repeated = pairs & again.keys()
    if 2 * len(repeated) < min(len(pairs), REPEATED_PAIRS):
        is_refuted = kind_of_loss(fault.flows) == "all" and _tunnels_work(pairs, others)
        return "confirmed" if is_corroborated and not is_refuted else "unconfirmed"
    return _standing_of_vanished([first[pair] for pair in repeated], [again[pair] for pair in repeated])


def _standing_of_vanished(first: Sequence[Series], again: Sequence[Series]) -> LossStatus:
    """Explain a loss that no flow of the slow repetition has shown, from the series of the same pairs in both rounds."""
    if _still_loses([flow for series in again for flow in series.flows]):
        return "unconfirmed"
    return "policed" if 2 * _share_of_flows("lossy_flows", again) >= _share_of_flows("lossy_flows", first) else "passed"


def _still_loses(flows: Sequence[Flow]) -> bool:
    """Return whether some slow flows lose packets together. A slight loss beside a heavy one that has passed may show in none alone."""
    slight = [flow for flow in flows if not flow.is_lossy]  # the others belong to another fault
    lost = sum(flow.lost for flow in slight)
    return lost >= CONFIRMING_LOSS and lost > _BACKGROUND_LOSS_RATIO * sum(2 * flow.sent for flow in slight)


def _standing_of_lasting(fault: Fault, series: Sequence[Series], others: OtherPackets, is_corroborated: bool) -> LossStatus:
    """Compare a loss that the confirmation round has shown again with the tunnels between the same hosts.

    If only some flows are lost, the counters can raise a doubt but not refute it, because TCP sends very little on a dead path.
    """
    flows = [flow for flow in fault.flows if flow.is_slow]
    pairs = {flow.pair for flow in flows}
    loss = kind_of_loss(flows)
    if loss == "all":
        return "filtered" if _tunnels_work(pairs, others) else "confirmed"
    if loss == "whole_flows" and not is_corroborated and not pairs.isdisjoint(others.tested):
        return "filtered"
    affected_ratio = _share_of_flows("dead_flows" if loss == "whole_flows" else "lossy_flows", series)
    if loss == "large" or not _would_have_shown(affected_ratio * loss_ratio_of(flows), pairs, others):
        return "confirmed"
    if _loses_on_all_flows(series):
        return "filtered"
    return "confirmed" if is_corroborated else "disputed"


def _loses_on_all_flows(series: Sequence[Series]) -> bool:
    """Return whether the choice of path makes no difference. A policer may spoil all of the first burst, so the slow flows count too."""
    return _share_of_flows("lossy_flows", series) >= _NEARLY_ALL and all(flow.lost for one in series for flow in one.flows)


def _share_of_flows(kind: Literal["dead_flows", "lossy_flows"], series: Sequence[Series]) -> float:
    return sum(one.first[kind] for one in series) / max(1, sum(one.first["flows"] for one in series))


def _tunnels_work(pairs: Collection[Pair], others: OtherPackets) -> bool:
    """Return whether the tunnels deliver between hosts that exchange no probe. Either direction may be the dead one."""
    directions = {*pairs, *((receiver, sender) for sender, receiver in pairs)}
    busy = directions & others.tunnels.keys()
    working = {pair for pair in busy if others.tunnels[pair].arrived} | directions.intersection(others.tested)
    works_both_ways = any((receiver, sender) in working for sender, receiver in working)
    return works_both_ways and len(working) >= _NEARLY_ALL * len(busy | working)


def _would_have_shown(loss_ratio: float, pairs: Collection[Pair], others: OtherPackets) -> bool:
    """Return whether the tunnels between these hosts carried enough to show this share of loss, and showed none.

    More bytes received than sent mean that flows have expired with their counters, which could hide a loss.
    """
    tunnels = (others.tunnels[pair] for pair in pairs if pair in others.tunnels)
    measured = [(tunnel.sent, tunnel.rate_ratio) for tunnel in tunnels if tunnel.rate_ratio is not None]
    sent = sum(packets for packets, _ratio in measured)
    if loss_ratio < _RESOLUTION or loss_ratio * sent < _LEAST_MISSED_PACKETS:
        return False
    delivered_ratio = sum(packets * ratio for packets, ratio in measured) / sent
    return abs(1 - delivered_ratio) < loss_ratio / 3
