# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether each agent handles the packets that match no flow, by its own metrics and by the datapath's counters.

An agent whose packet thread stands still keeps its watchdog and its session, and the datapath counts nothing as lost.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal

from .....module_utils._host.facts.agent import Throughput
from .....module_utils._host.facts.datapath import Growth
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Activity = Literal["forwarding", "stalled", "abandoning", "frozen", "just_frozen", "not_shown"]


class PacketProcessing(HostEntry):
    activity: Annotated[
        Activity | None,
        "forwarding: it sends packets and changes flows. By its metrics, stalled: it finishes none; abandoning: it gives all up. "
        "By the datapath, frozen: it does nothing; just_frozen: only since its last metrics. not_shown: too little happened.",
    ]
    packets: Annotated[int, "Packets that it was given (count)."]
    seconds: Annotated[float, "The time in which they were counted, in seconds."]


_LEAST_PACKETS = 10  # fewer may all have come just before a count
_FLOW_LIFETIME_S = 60  # for packets from local ports, whether the flow is in use or not (FlowExpirationIndexer)
_LEAST_EXPIRIES = 5
_SAMPLING_ERROR = 0.1  # of the misses: a datapath and its ports are not read at the same instant


@fleet_fact("packet_processing")
def build_packet_processing(fleet: Fleet) -> Built[Iterable[PacketProcessing]]:
    """What each agent does with the first packets of connections."""
    return map(_processing, fleet.agents), about(evidence=["overlay.datapath", "agent.metrics"])


def has_stopped(host: Host) -> bool:
    """Whether the agent takes no packet from its queues."""
    return _processing(host)["activity"] in ("stalled", "frozen")


def _processing(host: Host) -> PacketProcessing:
    def entry(activity: Activity | None, packets: int = 0, seconds: float = 0) -> PacketProcessing:
        reason = None if activity else host.why("datapath")
        return PacketProcessing(host=host.name, activity=activity, packets=packets, seconds=seconds, reason=reason)

    if host.state("datapath") == "unknown":
        return entry(None)
    growth = host.facts["datapath_growth"]
    # The counters are newer than the metrics.
    if growth and _sends_packets(growth) and growth["flows"]:
        return entry("forwarding", _upcalls(growth), growth["seconds"])

    metrics = _current_metrics(host)
    if metrics and not metrics["processed"]:
        abandoned = metrics["abandoned"] or 0
        if abandoned >= _LEAST_PACKETS:
            return entry("abandoning", abandoned, metrics["seconds"])
        packets, seconds = _demand(metrics, growth)
        if packets >= _LEAST_PACKETS:
            return entry("stalled", packets, seconds)

    if growth and _is_frozen(host, growth):
        return entry("just_frozen" if metrics else "frozen", _upcalls(growth), growth["seconds"])
    return entry("not_shown")


def _current_metrics(host: Host) -> Throughput | None:
    """None if the reports have stopped, or if one of them may be from an earlier process."""
    pipeline = host.agent["pipeline"]
    if not pipeline or not pipeline["throughput"] or pipeline["age_s"] is None:
        return None
    interval_s = pipeline["throughput"]["seconds"]
    is_overdue = pipeline["age_s"] > 2 * interval_s
    began_before_process = pipeline["age_s"] + interval_s > (host.agent["uptime_s"] or 0)
    return None if is_overdue or began_before_process else pipeline["throughput"]


def _demand(metrics: Throughput, growth: Growth | None) -> tuple[int, float]:
    """(packets, seconds) that the agent was given. Its own count is the better one, because it is of the same period as its results."""
    if metrics["received"] is not None:
        return metrics["received"], metrics["seconds"]
    if growth and _shows_no_result(growth):
        return _upcalls(growth), growth["seconds"]
    return 0, 0


def _upcalls(growth: Growth) -> int:
    return (growth["misses"] or 0) - (growth["lost"] or 0)


def _sends_packets(growth: Growth) -> bool | None:
    """Whether the ports sent more than the flows account for; None if they cannot be compared."""
    if growth["sent_packets"] is None or growth["hits"] is None:
        return None
    surplus = growth["sent_packets"] - growth["hits"]
    error = _SAMPLING_ERROR * _upcalls(growth)
    if surplus < -error:  # flows that drop packets would hide those that the agent sent
        return None
    return _upcalls(growth) > 0 and surplus > error


def _shows_no_result(growth: Growth) -> bool:
    return growth["flows"] == 0 and _sends_packets(growth) is False


def _is_frozen(host: Host, growth: Growth) -> bool:
    """Pings that a rule drops leave no result either. But the same thread expires flows, so a working agent would have removed some."""
    if _upcalls(growth) < _LEAST_PACKETS or not _shows_no_result(growth):
        return False
    peers = host.facts["sent_to"] or ()
    if not all(peer["delta"] and peer["delta"]["intact"] for peer in peers):
        return False
    share_due = min(1, growth["seconds"] / _FLOW_LIFETIME_S)
    return sum(peer["flows"] for peer in peers) * share_due >= _LEAST_EXPIRIES
