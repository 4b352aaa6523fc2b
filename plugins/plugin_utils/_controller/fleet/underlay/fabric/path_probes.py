# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the path probes: what each pair of hosts loses, which faults explain it, and what was left out (docs/internals/verdict.md)."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Annotated, get_args

from msgspec import Struct
from msgspec.structs import replace

from ......module_utils._host.underlay.path_probes import SEND
from ....grouping import group_by
from ...builders import fleet_fact, intermediate
from ...entry import Built, Entry, about
from ...hosts import Host
from ...index import Fleet
from .faults import Fault, Part, locate_faults
from .loss_significance import REPEATED_PAIRS, LossStatus, OtherPackets, standing_of
from .path_probe_plan import OTHER_PORT, ProbedZone, Prober, among_hosts, members_to_probe
from .paths import Flow, hops_reached
from .probe_series import Loss, Pair, ProbesByHost, Series, flows_to_compare, is_lost_on_a_host, kind_of_loss, loss_ratio_of, read_series

_NOT_SENT = "no path probes were sent"
_FILTERED = "a policer or filter drops the path probes"
_UNUSABLE_LOSS_RATIO = 0.2  # TCP hardly moves any data beyond it
_EXPECTED_LOSSES = 5  # of each size, in a repeated flow
_FEWEST_PACKETS = 10
_MOST_PACKETS = 150


class PathLoss(Struct, kw_only=True):
    """What some flows of the path probes lose, and one of them as an example."""

    loss: Annotated[
        Loss | None,
        "all: every flow loses everything; whole_flows: some do; large: some lose their full-size packets; scattered: some lose a share.",
    ] = None
    standing: Annotated[
        LossStatus,
        "confirmed: it lasts, or other packets show it; unconfirmed: no round has decided it; disputed: the tunnels' counters show "
        "none; other_zone: the zone may be unused; passed: it is over; policed: only bursts lose; filtered: only the probes lose.",
    ] = "confirmed"
    arrived: Annotated[bool | None, "Some probes got through."] = None
    loss_ratio: Annotated[float | None, "The share of packets that the lossy flows lost, 0 to 1."] = None
    tolerable_loss_ratio: Annotated[float | None, "That share, if it only slows connections."] = None
    size_bytes: Annotated[int | None, "Size of the full-size probes, IP header included, in bytes."] = None
    sender: Annotated[str, "Inventory name of the host that sent the example."] = ""
    receiver: Annotated[str, "Inventory name of the host that counted it."] = ""
    from_address: Annotated[str | None, "Source address of the example."] = None
    to_address: Annotated[str | None, "Its destination address."] = None
    source_port: Annotated[int | None, "Its source port."] = None
    udp_port: Annotated[int | None, "Its destination port."] = None

    def describe(self, flows: Sequence[Flow]) -> None:
        """Fill in the kind and the share of the loss of these lossy flows."""
        self.loss = kind_of_loss(flows)
        self.arrived = self.loss != "all"
        if not flows:
            return
        self.loss_ratio = loss_ratio_of(flows)
        self.source_port = example_of(flows).source_port
        if self.loss == "scattered" and self.loss_ratio < _UNUSABLE_LOSS_RATIO:
            self.tolerable_loss_ratio = self.loss_ratio


class ProbedPair(PathLoss, kw_only=True):
    """The path probes from one host to another."""

    host: Annotated[str, "Inventory name of the host that sends."]
    peer: Annotated[str, "Inventory name of the host that counts; empty if the sender's results are missing."]
    flows: Annotated[int | None, "Flows that were sent (count)."] = None
    lossy_flows: Annotated[int | None, "Those that lost a packet (count)."] = None
    other_path_answered: Annotated[bool, "Some flows lose everything, and others get through."] = False
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class ProbeCoverage(Struct, kw_only=True):
    """What the path probes have left out in one tunnel zone."""

    host: Annotated[str, "Always empty, because the entry covers a whole zone."] = ""
    name: Annotated[str, "Name of the zone."]
    unprobed_racks: Annotated[list[str], "For each rack whose paths to some other were not probed, its hosts, separated by spaces."]
    closed_port: Annotated[int | None, "The UDP port on which a peer got nothing, which a firewall may forbid."] = None
    unable_hosts: Annotated[list[str], "Hosts that lack Python or root."]
    untested_hosts: Annotated[list[str], "Members that took no part."]
    gre_pairs: Annotated[int, "Pairs of hosts whose tunnels are GRE, and so may take paths that no probe took (count)."]


class Repetition(Struct):
    """The path probes of the confirmation round."""

    probers: Annotated[list[Prober], "The part of the plan that takes place between the hosts of some lossy pairs."]
    packets: Annotated[int, "Packets of each size that a repeated flow needs to show its loss again (count)."]
    fault_count: Annotated[int, "The faults to confirm (count)."]


class AssessedFault(Struct, frozen=True):
    """A fault of the path probes, and what it means for the VMs."""

    fault: Fault
    standing: LossStatus


class ZoneResults(Struct, frozen=True):
    """The series of one zone's first probes, the pairs of hosts, and the faults that explain their losses."""

    zone: ProbedZone
    series: Sequence[Series]
    pairs: Sequence[ProbedPair]
    verdicts: Sequence[AssessedFault]


class ProbeResults(Struct, frozen=True):
    """The results in each zone that has several paths, or may be in use."""

    zones: Sequence[ZoneResults]
    source: Entry

    @property
    def pairs(self) -> list[ProbedPair]:
        """The pairs of all zones."""
        return [pair for results in self.zones for pair in results.pairs]


@intermediate("repeated_probes")
def assume_no_repetition() -> ProbesByHost:
    """Return no probes of any host. Those of a confirmation round override this."""
    return {}


@fleet_fact("probed_pairs")
def build_probed_pairs(fleet: Fleet, probe_results: ProbeResults) -> Built[Iterable[ProbedPair] | None]:
    """List the path probes from each host to each of its peers; null if none were sent.

    A host whose results are missing has one entry, with the reason.
    """
    missing = [ProbedPair(host=host.name, peer="", reason=host.why_missing("path_probes")) for host in _without_results(fleet)]
    pairs = [*probe_results.pairs, *missing]
    return pairs or None, about(evidence=[SEND]) if pairs else about("not_applicable", _NOT_SENT, [SEND])


def _without_results(fleet: Fleet) -> list[Host]:
    """Return the hosts that were asked to send path probes, and whose output is missing."""
    return [host for host in fleet.agents if host.facts["path_probes"] is None and host.collection_state("path_probes") == "unknown"]


@fleet_fact("probe_coverage")
def build_probe_coverage(fleet: Fleet, probe_results: ProbeResults, other_packets: OtherPackets) -> Built[Iterable[ProbeCoverage] | None]:
    """List what the path probes have not tested in each zone, which is everything in a run without them; null if no zone needs them."""
    failed = _without_results(fleet)
    if failed and not probe_results.pairs:
        return None, about("unknown", failed[0].why_missing("path_probes"), [SEND])
    return [_coverage(fleet, results, other_packets.tested) for results in probe_results.zones] or None, probe_results.source


@fleet_fact("path_probe_repetition")
def build_path_probe_repetition(probe_results: ProbeResults, path_probe_plan: list[Prober]) -> Built[Repetition | None]:
    """Plan the probes that confirm the faults; null if there is none."""
    faults = [verdict.fault for results in probe_results.zones for verdict in results.verdicts]
    if not faults:
        return None, probe_results.source
    hosts, packets = plan_repetition(faults)
    return Repetition(among_hosts(path_probe_plan, hosts), packets, len(faults)), probe_results.source


def plan_repetition(faults: Sequence[Fault]) -> tuple[set[str], int]:
    """Return the hosts that probe again, and the packets of each size with which they repeat a flow.

    The slightest loss decides, because a heavy one needs few packets to show. So after a policer, the repetition is slow enough to pass.
    """
    pairs = (pair for fault in faults for pair in sorted(fault.pairs)[:: math.ceil(len(fault.pairs) / REPEATED_PAIRS)])
    needed = math.ceil(_EXPECTED_LOSSES / min(loss_ratio_of([flow]) for fault in faults for flow in fault.flows))
    return set().union(*pairs), min(max(needed, _FEWEST_PACKETS), _MOST_PACKETS)


@intermediate("probe_results")
def evaluate_probes(
    fleet: Fleet, probed_zones: list[ProbedZone], repeated_probes: ProbesByHost, other_packets: OtherPackets
) -> ProbeResults:
    """Find the faults that explain the lossy flows of each zone, and decide what each pair of hosts loses."""
    first_probes = {host.name: host.facts["path_probes"] for host in fleet.agents}
    zones = [_evaluate_zone(fleet, zone, first_probes, repeated_probes, other_packets) for zone in probed_zones]
    zones = [results for results in zones if results.series or members_to_probe(fleet, results.zone)]
    has_working_choice = any(not results.zone.is_certain and not _has_confirmed_loss(results) for results in zones)
    if has_working_choice:
        zones = [results if results.zone.is_certain else _in_doubt(results) for results in zones]
    return ProbeResults(zones, about(evidence=[SEND]) if zones else about("not_applicable", _NOT_SENT, [SEND]))


def _evaluate_zone(fleet: Fleet, zone: ProbedZone, probes: ProbesByHost, repeated: ProbesByHost, others: OtherPackets) -> ZoneResults:
    """Evaluate one zone. A loss that a host's own firewall or MTU explains says nothing about the switches, and needs no confirmation."""
    series = read_series(fleet, zone, probes, others.without_pings)
    with_result = [one for one in series if not one.reason]
    on_hosts = {one.pair: one.lossy_flows for one in with_result if zone.is_certain and is_lost_on_a_host(fleet, zone, one)}
    first = {one.pair: one for one in with_result if one.pair not in on_hosts}
    again = {one.pair: one for one in read_series(fleet, zone, repeated, others.without_pings) if not one.reason and one.pair in first}
    faults = locate_faults(flows_to_compare([*first.values(), *again.values()]), sum(one.first["flows"] for one in first.values()))
    verdicts = [_assessed(fault, standing_of(fault, first, again, others)) for fault in faults]
    return ZoneResults(zone, series, _probed_pairs(series, verdicts, on_hosts), verdicts)


def _probed_pairs(
    series: Iterable[Series], verdicts: Iterable[AssessedFault], lost_on_hosts: Mapping[Pair, list[Flow]]
) -> list[ProbedPair]:
    standings: dict[Pair, dict[LossStatus, list[Flow]]] = {pair: {"confirmed": flows} for pair, flows in lost_on_hosts.items()}
    for verdict in verdicts:
        for flow in verdict.fault.flows:
            standings.setdefault(flow.pair, {}).setdefault(verdict.standing, []).append(flow)
    return [_probed_pair(one, standings.get(one.pair, {})) for one in series]


def _assessed(fault: Fault, standing: LossStatus) -> AssessedFault:
    """Name no part for a loss that was seen only once. The flows that seem to avoid it may only have been sent at another time."""
    was_seen_once = standing in ("passed", "unconfirmed")
    return AssessedFault(replace(fault, part=Part("network")) if was_seen_once else fault, standing)


def _probed_pair(series: Series, flows_by_standing: Mapping[LossStatus, Sequence[Flow]]) -> ProbedPair:
    """Describe a pair by its worst loss. A flow counts only if it belongs to a fault."""
    pair = ProbedPair(
        host=series.sender.host,
        peer=series.receiver.host,
        sender=series.sender.host,
        receiver=series.receiver.host,
        flows=series.first["flows"],
        lossy_flows=series.first["lossy_flows"],
        size_bytes=series.probes["size_bytes"],
        from_address=series.probes["address"],
        to_address=series.first["address"],
        udp_port=series.probes["port"],
        reason=series.reason,
    )
    pair.standing = min(flows_by_standing, key=get_args(LossStatus).index, default="confirmed")
    if pair.standing == "filtered":
        pair.reason = _FILTERED
    if not pair.reason:
        pair.describe(() if pair.standing in ("policed", "passed") else flows_by_standing.get(pair.standing, ()))
        pair.other_path_answered = pair.loss == "whole_flows"
    return pair


def _has_confirmed_loss(results: ZoneResults) -> bool:
    return any(pair.standing == "confirmed" and pair.loss not in (None, "none") for pair in results.pairs)


def _in_doubt(results: ZoneResults) -> ZoneResults:
    """Return a zone's results without confirmed faults, because its hosts may use another zone that works."""
    verdicts = [replace(one, standing="other_zone") if one.standing == "confirmed" else one for one in results.verdicts]
    in_faults = set().union(*(verdict.fault.pairs for verdict in verdicts if verdict.standing == "other_zone"))
    pairs = [replace(pair, standing="other_zone") if (pair.host, pair.peer) in in_faults else pair for pair in results.pairs]
    return replace(results, pairs=pairs, verdicts=verdicts)


def example_of(flows: Sequence[Flow]) -> Flow:
    """Return the flow whose trace shows the most. If all are cut off, some may only lack their reports, so take the one that ends first."""
    choose = min if all(flow.is_cut_off for flow in flows) else max
    return choose(flows, key=hops_reached)


def _coverage(fleet: Fleet, results: ZoneResults, tested_pairs: Collection[Pair]) -> ProbeCoverage:
    zone = results.zone
    tested = {end for pair in results.pairs if pair.loss for end in (pair.host, pair.peer)}
    gre_members = sum(endpoint.zone_type == "gre" for endpoint in zone.endpoints.values())
    closed_ports = (one.probes["port"] for one in results.series if one.reason and one.probes["port"] == OTHER_PORT)
    hosts_by_rack = group_by(sorted(zone.racks), zone.racks.__getitem__)
    unprobed = set(_unprobed_racks(fleet, results, tested_pairs))
    return ProbeCoverage(
        name=zone.name,
        unprobed_racks=[" ".join(hosts_by_rack[rack]) for rack in sorted(unprobed)],
        closed_port=next(closed_ports, None),
        unable_hosts=sorted(name for name in zone.endpoints if fleet.by_name[name].facts["path_probes"] == []),
        untested_hosts=sorted(zone.endpoints.keys() - tested),
        gre_pairs=gre_members * (gre_members - 1) // 2,
    )


def _unprobed_racks(fleet: Fleet, results: ZoneResults, tested_pairs: Collection[Pair]) -> Iterator[str]:
    """Yield both racks of each route that neither probes nor the connectivity test took, and all racks if one has no tested route."""
    racks = results.zone.racks
    by_route = group_by(results.pairs, lambda pair: frozenset((racks[pair.host], racks[pair.peer])))
    probed_routes = {route for route, pairs in by_route.items() if any(pair.loss for pair in pairs)}
    probed_routes |= {frozenset((racks[host], racks.get(peer, ""))) for host, peer in tested_pairs}
    yield from chain.from_iterable(by_route.keys() - probed_routes)
    all_racks = {racks[member.host] for member in members_to_probe(fleet, results.zone)}
    if all_racks.difference(*probed_routes):
        yield from all_racks
