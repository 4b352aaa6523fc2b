# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Weigh lost pings against what other packets show, because routers often limit or filter ICMP (docs/internals/verdict.md#path-probes)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from msgspec import Struct

from ...builders import intermediate
from ...overlay.pings import TunnelPair
from ...overlay.tunnel_traffic import TunnelTraffic
from ...overlay.tunnels import Endpoint
from .path_probes import ProbedPair, ProbeResults

_MANY_PINGS_RATIO = 0.25
_MOST_PINGS_RATIO = 0.5  # TCP connections and the tunnels' counters would show that much loss, but hardly less
_DELIVERING_RATIO = 0.8

_Ends = frozenset[str]  # two hosts, or their racks


class PingVerdicts(Struct, frozen=True):
    """What the path probes and the tunnels' counters say about lost pings. A route is a pair of racks, or one rack for its inside.

    Attributes:
        probed_hosts: The hosts that took part in probes with a result.
        clean_pairs: The pairs of hosts between which all datagrams got through.
        misleading_routes: The routes on which hosts have lost many pings, and no probe was lost.
        misleading_racks: The racks at the ends of those routes.
        decided_routes: The routes on which some probes were lost, or some hosts get their pings through.
        doubtful_routes: The routes between racks, without probes, on which hosts have lost most pings, while their tunnels delivered;
            and those that lose probes in a zone that may be unused.
        full_size_pairs: The pairs of hosts that have lost their full-size pings, where datagrams of that size get through.
    """

    probed_hosts: set[str]
    clean_pairs: set[_Ends]
    misleading_routes: set[_Ends]
    misleading_racks: set[str]
    decided_routes: set[_Ends]
    doubtful_routes: set[_Ends]
    full_size_pairs: set[_Ends]
    racks: Mapping[str, str]

    def overrules(self, host: str, peer: str) -> bool:
        """Return whether the probes outweigh any pings that were lost between two hosts.

        A host probes only a few peers, and no server. So a route that shows nothing by itself is judged like the others of its racks.
        """
        route = _route_of((host, peer), self.racks)
        is_like_the_others = route <= self.misleading_racks and route not in self.decided_routes
        return frozenset((host, peer)) in self.clean_pairs or route in self.misleading_routes or is_like_the_others

    def doubts(self, host: str, peer: str) -> bool:
        """Return whether pings that were lost between two hosts may as well show a limit on ICMP as a bad path."""
        return _route_of((host, peer), self.racks) in self.doubtful_routes


@intermediate("ping_verdicts")
def judge_pings(
    probe_results: ProbeResults,
    pinged_pairs: Iterable[TunnelPair] | None,
    tunnel_traffic: Iterable[TunnelTraffic] | None,
    racks: Mapping[str, str],
    endpoint_by_host: Mapping[str, Endpoint],
) -> PingVerdicts:
    """Compare the pairs that have lost many pings with their other packets. A limit on ICMP shows between all hosts of two racks."""

    def routes_of(pairs: Iterable[_Ends]) -> set[_Ends]:
        return {_route_of(ends, racks) for ends in pairs}

    unfiltered = [pair for pair in pinged_pairs or () if pair.filtered == "none"]
    losing_many = _losing_pings(unfiltered, _MANY_PINGS_RATIO)
    losing_most = _losing_pings(unfiltered, _MOST_PINGS_RATIO)
    in_pinged_zone = [pair for pair in probe_results.pairs if pair.from_address == endpoint_by_host[pair.host].address]
    with_result = [pair for pair in in_pinged_zone if pair.loss]
    probed = set(map(_ends, with_result))
    lossy = {_ends(pair) for pair in with_result if pair.loss != "none"}
    clean = probed - lossy
    misleading = routes_of((losing_many & clean) | (losing_most & probed)) - routes_of(lossy)
    doubtful = routes_of(losing_most & _delivering_pairs(unfiltered, list(tunnel_traffic or ()))) - routes_of(probed)
    maybe_unused = (_ends(pair) for pair in with_result if pair.standing == "other_zone")
    losing_large = _losing_only_full_size(unfiltered, with_result, endpoint_by_host)
    full_size_routes = routes_of(losing_large & clean) - routes_of(lossy)
    return PingVerdicts(
        probed_hosts=set().union(*probed),
        clean_pairs=clean,
        misleading_routes=misleading,
        misleading_racks=set().union(*misleading),
        decided_routes=routes_of(lossy | (_losing_pings(unfiltered, 0) - losing_many)),
        doubtful_routes={route for route in doubtful if len(route) == 2} | routes_of(maybe_unused),
        full_size_pairs=(losing_large & clean) | _on_routes(losing_large, full_size_routes, racks),
        racks=racks,
    )


def _losing_pings(pairs: Iterable[TunnelPair], least_ratio: float) -> set[_Ends]:
    """Return the pairs of hosts of which one has pinged the other, and lost at least this share."""
    return {_ends(pair) for pair in pairs if pair.ping and (pair.ping["loss_ratio"] or 0) >= least_ratio}


def _losing_only_full_size(pairs: Iterable[TunnelPair], probed: Iterable[ProbedPair], endpoints: Mapping[str, Endpoint]) -> set[_Ends]:
    """Return the pairs of hosts that have lost only full-size pings, which were no larger than the probes and the MTU of their uplinks."""
    probed_bytes = min((pair.size_bytes or 0 for pair in probed), default=0)
    room_bytes = {host: min(probed_bytes, endpoint.mtu or 0) for host, endpoint in endpoints.items()}

    def fits(pair: TunnelPair) -> bool:
        return all(room_bytes.get(host, 0) >= (pair.full_size_bytes or 0) for host in _ends(pair))

    return {_ends(pair) for pair in pairs if pair.loses_only_full_size and fits(pair)}


def _on_routes(pairs: Iterable[_Ends], routes: set[_Ends], racks: Mapping[str, str]) -> set[_Ends]:
    return {ends for ends in pairs if _route_of(ends, racks) in routes}


def _delivering_pairs(pinged_pairs: Iterable[TunnelPair], traffic: Sequence[TunnelTraffic]) -> set[_Ends]:
    """Return the pairs of hosts that got some pings through, and whose busy tunnels delivered nearly everything.

    Pairs without any reply are left to the rules about filters (server_pings.py).
    """
    ratios = [(_ends(tunnel), tunnel.delivered_ratio) for tunnel in traffic if tunnel.delivered_ratio is not None]
    delivering = {ends for ends, ratio in ratios if ratio >= _DELIVERING_RATIO}
    losing = {ends for ends, ratio in ratios if ratio < _DELIVERING_RATIO}
    losing.update(_ends(tunnel) for tunnel in traffic if tunnel.arrived is False)
    answering = {_ends(pair) for pair in pinged_pairs if pair.received or pair.other_path_answered}
    return (answering & delivering) - losing


def _route_of(hosts: Iterable[str], racks: Mapping[str, str]) -> _Ends:
    return frozenset(racks.get(host, "") for host in hosts)


def _ends(pair: ProbedPair | TunnelPair | TunnelTraffic) -> _Ends:
    return frozenset((pair.host, pair.peer))
