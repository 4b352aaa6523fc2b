# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the flows of one zone's path probes, and set aside the pairs of hosts whose silence shows no loss (docs/internals/verdict.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal

from msgspec import Struct

from ......module_utils._host.underlay.path_probes import PathProbes, ProbedPeer, RepeatedFlow
from ....linux.netfilter.matches import FirstPacket
from ...agent.agents import tunnel_udp_port
from ...index import Fleet
from ..firewall.host_filter import packet_filter_of
from .path_probe_plan import ProbedZone
from .paths import End, Flow

Loss = Literal["none", "all", "whole_flows", "large", "scattered"]
ProbesByHost = Mapping[str, Sequence[PathProbes] | None]
Pair = tuple[str, str]  # sender and receiver

_MOSTLY = 0.9
_FIRST_PACKETS = 8  # of each size, as in probe_paths.py


class Series(Struct):
    """The path probes from one host to another, in one round.

    Attributes:
        probes: All that the sender sent in the zone.
        first: The counts of this pair's first packets.
        flows: Its repeated flows.
        reason: Why it shows nothing; None if it has a result.
    """

    sender: End
    receiver: End
    probes: PathProbes
    first: ProbedPeer
    flows: list[Flow]
    reason: str | None = None

    @property
    def pair(self) -> Pair:
        """The names of the sender and the receiver."""
        return self.sender.host, self.receiver.host

    @property
    def is_silent(self) -> bool:
        """Whether nothing arrived, or no report came back."""
        return self.first["dead_flows"] == self.first["flows"]

    @property
    def lossy_flows(self) -> list[Flow]:
        """The repeated flows that lost packets again."""
        return [flow for flow in self.flows if flow.is_lossy]


def read_series(fleet: Fleet, zone: ProbedZone, probes_by_host: ProbesByHost, without_pings: Collection[frozenset[str]]) -> list[Series]:
    """Return the series of each pair of hosts that was probed in a zone, in one round.

    Args:
        without_pings: The pairs of hosts between which no ping was answered.
    """
    in_zone = dict(_probes_in(zone, probes_by_host))
    series = list(_series_of(zone, in_zone))
    with_open_port = {host for one in series if not one.is_silent for host in one.pair}
    for one in (one for one in series if one.is_silent):
        peer, port = one.receiver.host, one.probes["port"]
        is_tunnel_port = zone.endpoints[peer].zone_type == "vxlan" and port == tunnel_udp_port(fleet.by_name[peer])
        is_dead_path = frozenset(one.pair) in without_pings and with_open_port.issuperset(one.pair)
        if peer not in in_zone or not in_zone[peer]["was_listening"]:
            one.reason = f"{peer} did not count the path probes"
        elif not is_tunnel_port and not is_dead_path:
            one.reason = f"no path probe reached {peer} on udp/{port}, which a firewall may forbid"
    return series


def _probes_in(zone: ProbedZone, probes_by_host: ProbesByHost) -> Iterator[tuple[str, PathProbes]]:
    for name, endpoint in zone.endpoints.items():
        yield from ((name, probes) for probes in probes_by_host.get(name) or () if probes["address"] == endpoint.address)


def _series_of(zone: ProbedZone, probes_by_host: Mapping[str, PathProbes]) -> Iterator[Series]:
    ends = {endpoint.address: End(name, zone.racks[name], len(endpoint.uplinks) > 1) for name, endpoint in zone.endpoints.items()}
    for probes in probes_by_host.values():
        for first in (peer for peer in probes["peers"] if peer["address"] in ends):
            series = Series(ends[probes["address"]], ends[first["address"]], probes, first, flows=[])
            series.flows = [_flow(series, flow) for flow in probes["flows"] if flow["peer"] == first["address"] and flow["sent"]]
            if first["lossy_flows"] and not series.flows and not series.is_silent:
                _complete_without_repetition(series)
            yield series


def _complete_without_repetition(series: Series) -> None:
    """Handle a peer that has reported a loss, and then nothing more. A dead flow is enough to start a round, but not to confirm one."""
    if series.first["dead_flows"] and not series.probes["is_slow"]:
        series.flows = [Flow(series.sender, series.receiver, sent=_FIRST_PACKETS, small_lost=_FIRST_PACKETS, large_lost=_FIRST_PACKETS)]
    else:
        series.reason = f"{series.receiver.host} did not report on the repeated path probes"


def _flow(series: Series, flow: RepeatedFlow) -> Flow:
    return Flow(
        sender=series.sender,
        receiver=series.receiver,
        source_port=flow["source_port"],
        link=flow["link"],
        hops=tuple(flow["hops"]),
        sent=flow["sent"],
        small_lost=max(0, flow["sent"] - flow["small_received"]),
        large_lost=max(0, flow["sent"] - flow["large_received"]),
        is_cut_off=series.is_silent,
        is_slow=series.probes["is_slow"],
    )


def flows_to_compare(series: Sequence[Series]) -> list[Flow]:
    """Return the clearly lossy or clean flows, and a clean one without a trace for each pair whose traced flows miss something.

    They miss that a pair was mostly clean if none of them is, and that it was clean on all paths if it lost nothing.
    """
    flows = [flow for one in series for flow in one.flows if flow.is_lossy or not flow.lost]
    with_clean_flow = {flow.pair for flow in flows if not flow.is_lossy}
    mostly_clean = (one for one in series if 2 * one.first["lossy_flows"] <= one.first["flows"])
    missed = (one for one in mostly_clean if one.pair not in with_clean_flow or not one.first["lossy_flows"])
    untraced = {one.pair: Flow(one.sender, one.receiver) for one in missed}
    return [*flows, *untraced.values()]


def is_lost_on_a_host(fleet: Fleet, zone: ProbedZone, series: Series) -> bool:
    """Return whether the MTU or the firewall of either host explains a pair's loss. The reports come back through the sender's."""
    ends = [zone.endpoints[host] for host in series.pair]
    loss = kind_of_loss(series.lossy_flows)
    if loss == "large":
        return any(end.mtu is not None and end.mtu < series.probes["size_bytes"] for end in ends)
    for receiver, sender in (ends, ends[::-1]) if loss == "all" else ():
        firewall = fleet.by_name[receiver.host].facts["firewall"]
        probe = FirstPacket("udp", series.probes["port"], str(sender.address), str(receiver.address), receiver.link or "")
        if firewall and packet_filter_of(fleet.by_name[receiver.host], firewall).packet_verdict(probe).outcome in ("drop", "reject"):
            return True
    return False


def kind_of_loss(flows: Sequence[Flow]) -> Loss:
    """Classify the loss of some lossy flows by what most of them show."""
    if not flows:
        return "none"
    if all(flow.is_cut_off for flow in flows):
        return "all"
    if sum(flow.large_lost / flow.sent for flow in flows) < _MOSTLY * len(flows):
        return "scattered"
    return "whole_flows" if sum(flow.small_lost / flow.sent for flow in flows) >= len(flows) / 2 else "large"


def loss_ratio_of(flows: Sequence[Flow]) -> float:
    """Return the mean share of their packets that some lossy flows lost."""
    return sum(flow.lost / (2 * flow.sent) for flow in flows) / len(flows)
