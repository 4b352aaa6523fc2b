# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether each agent handles the packets that match no flow, by its own metrics and by the datapath's counters.

An agent whose packet thread stands still keeps its watchdog and its session, and the datapath counts nothing as lost.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal

from msgspec import Struct

from .....module_utils._host.agent.metrics_log import Throughput
from .....module_utils._host.overlay.datapath import Delta
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Activity = Literal["forwarding", "stalled", "abandoning", "frozen", "just_frozen", "no_result", "not_shown"]


class PacketProcessing(HostEntry, kw_only=True):
    activity: Annotated[
        Activity | None,
        "forwarding: it sends packets on. By its metrics, stalled: it finishes none; abandoning: it gives all up. "
        "By the datapath, frozen: it does nothing; just_frozen: its metrics do not confirm that; no_result: it sends nothing on, "
        "perhaps by right. not_shown: too little happened.",
    ] = None
    packets: Annotated[int, "Packets that it was given (count)."]
    seconds: Annotated[float, "The time in which they were counted, in seconds."]
    needs_watch: Annotated[bool, "Only a longer observation can tell whether it works."] = False


class _Observation(Struct, frozen=True):
    activity: Activity
    packets: int
    seconds: float


_NOT_SHOWN = _Observation("not_shown", 0, 0)
_MIN_PACKETS = 10  # fewer may be keepalives, or may all have come just before a count
_MIN_DEMAND = 2  # packets without a result that are worth a watch
FLOW_LIFETIME_S = 60  # for packets from local ports, whether the flow is in use or not (FlowExpirationIndexer)
WATCH_LIMIT_S = 130  # an agent reports its metrics once a minute, so this holds one whole interval
_MIN_EXPIRIES = 5
_SAMPLING_ERROR = 0.1  # of the misses: a datapath and its ports are not read at the same instant


@fleet_fact("packet_processing")
def build_packet_processing(fleet: Fleet) -> Built[Iterable[PacketProcessing]]:
    """What each agent does with the first packets of connections."""
    return map(_processing, fleet.agents), about(evidence=["overlay.datapath", "agent.metrics"])


def has_stopped(host: Host) -> bool:
    """Whether the agent takes no packet from its queues."""
    return _processing(host).activity in ("stalled", "frozen")


def needs_watch(host: Host) -> bool:
    """Whether the agent was given packets, and has shown neither a result nor a failure."""
    return _processing(host).needs_watch


def _processing(host: Host) -> PacketProcessing:
    if host.state("datapath") == "unknown":
        return PacketProcessing(host=host.name, packets=0, seconds=0, reason=host.why("datapath"))
    observation = _observe(host)
    if observation.activity == "not_shown" and host.is_collected_again and host.datapath["delta"] is None:
        return PacketProcessing(host=host.name, packets=0, seconds=0, reason="its datapath could not be watched")
    is_open = observation.activity in ("just_frozen", "no_result")
    return PacketProcessing(
        host=host.name, activity=observation.activity, packets=observation.packets, seconds=observation.seconds, needs_watch=is_open
    )


def _observe(host: Host) -> _Observation:
    """Classify the agent's activity from its own metrics and from `growth`, the datapath's counter deltas between two samples."""
    delta = _delta_without_drops(host)
    # The counters are newer than the metrics.
    if delta and _is_forwarding(delta):
        return _counted("forwarding", _upcalls(delta), delta["seconds"]) or _NOT_SHOWN
    metrics = current_metrics(host)
    if metrics and (failure := _reported_failure(metrics, delta)):
        return failure
    if delta and _has_result(host, delta, metrics):
        return _NOT_SHOWN
    return _unanswered_demand(host, delta, metrics)


def _delta_without_drops(host: Host) -> Delta | None:
    """The datapath's growth, without the hits of the flows that are known to send nothing."""
    delta, drops = host.datapath["delta"], host.tunnels["drops"]
    if not delta or not drops or not delta["hits"]:
        return delta
    return {**delta, "hits": max(0, delta["hits"] - drops["packets"])}


def _reported_failure(metrics: Throughput, delta: Delta | None) -> _Observation | None:
    """The failure that the metrics show, if any. Flow state needs no simulation, so even an agent that gives up all else takes it."""
    if metrics["processed"] > metrics["flow_state"]:
        return None
    stalled = None if metrics["processed"] else _counted("stalled", *_demand(metrics, delta))
    return _counted("abandoning", metrics["abandoned"] or 0, metrics["seconds"]) or stalled


def _has_result(host: Host, delta: Delta, metrics: Throughput | None) -> bool:
    """Whether the agent has done anything between the samples. A denied ping leaves no flow, so a watch also accepts fainter signs."""
    if delta["flows"] or _sends_packets(delta):
        return True
    if not host.is_collected_again:
        return False
    pipeline = host.agent["pipeline"]
    if metrics is None or pipeline is None or 2 * metrics["seconds"] > WATCH_LIMIT_S:
        # No report will tell in time, but a guest's ARP requests are answered about twice a minute.
        return (delta["sent_packets"] or 0) - (delta["hits"] or 0) >= _MIN_DEMAND
    reported_s = delta["seconds"] - (pipeline["age_s"] or 0)  # how much of the watch the last report covers
    has_kept_up = reported_s > 0 and not _unfinished(metrics)
    return metrics["processed"] > 0 and (has_kept_up or reported_s >= metrics["seconds"])


def _unanswered_demand(host: Host, delta: Delta | None, metrics: Throughput | None) -> _Observation:
    """Classify an agent that shows no result, by how many packets it was given."""
    upcalls = _upcalls(delta) if delta and _shows_no_result(delta) else 0
    if delta and upcalls >= _MIN_PACKETS:
        return _Observation(_without_result(host, delta, metrics), upcalls, delta["seconds"])
    activity: Activity = "just_frozen" if host.is_collected_again else "no_result"
    if metrics and _unfinished(metrics):
        return _Observation(activity, _unfinished(metrics), metrics["seconds"])
    if delta and upcalls >= _MIN_DEMAND:
        return _Observation(activity, upcalls, delta["seconds"])
    if delta and upcalls and host.is_collected_again:  # the watch goes on, in case more follow
        return _Observation("no_result", upcalls, delta["seconds"])
    return _NOT_SHOWN


def _unfinished(metrics: Throughput) -> int:
    """The packets that the agent received and neither finished nor gave up; 0 for as few as are on their way during any report."""
    received = metrics["received"] or 0
    unfinished = received - metrics["processed"] - (metrics["abandoned"] or 0)
    return unfinished if unfinished > max(_MIN_DEMAND, _SAMPLING_ERROR * received) else 0


def _counted(activity: Activity, packets: int, seconds: float) -> _Observation | None:
    """The observation, or None if it rests on too few packets."""
    return _Observation(activity, packets, seconds) if packets >= _MIN_PACKETS else None


def current_metrics(host: Host) -> Throughput | None:
    """The agent's throughput between its last reports; None if they have stopped, or if one may be from an earlier process."""
    pipeline = host.agent["pipeline"]
    if not pipeline or not pipeline["throughput"] or pipeline["age_s"] is None:
        return None
    interval_s = pipeline["throughput"]["seconds"]
    is_overdue = pipeline["age_s"] > 2 * interval_s
    began_before_process = pipeline["age_s"] + interval_s > (host.agent["uptime_s"] or 0)
    return None if is_overdue or began_before_process else pipeline["throughput"]


def _demand(metrics: Throughput, delta: Delta | None) -> tuple[int, float]:
    """The packets that reached the agent, as (count, seconds). Prefers its own count, which covers the same period as its results."""
    if metrics["received"] is not None:
        return metrics["received"], metrics["seconds"]
    if delta and _shows_no_result(delta):
        return _upcalls(delta), delta["seconds"]
    return 0, 0


def _upcalls(delta: Delta) -> int:
    return (delta["misses"] or 0) - (delta["lost"] or 0)


def _sends_packets(delta: Delta) -> bool | None:
    """Whether the ports sent more than the flows account for; None if they cannot be compared."""
    if delta["sent_packets"] is None or delta["hits"] is None:
        return None
    surplus = delta["sent_packets"] - delta["hits"]
    error = _SAMPLING_ERROR * _upcalls(delta)
    if surplus < -error:  # flows that drop packets would hide those that the agent sent
        return None
    return _upcalls(delta) > 0 and surplus > error


def _shows_no_result(delta: Delta) -> bool:
    """Whether the number of flows stayed the same and the agent itself sent no packets."""
    return delta["flows"] == 0 and _sends_packets(delta) is False


def _is_forwarding(delta: Delta) -> bool:
    """Whether the agent sends packets. A flooding flow looks the same, so if flows were hit, their number must have changed too."""
    return bool(_sends_packets(delta) and (delta["flows"] or not delta["hits"]))


def _without_result(host: Host, delta: Delta, metrics: Throughput | None) -> Activity:
    """Classify an agent that sent no packets and added no flows: frozen, just_frozen or no_result (see PacketProcessing).

    It may only be dropping pings by a rule. But the same thread expires flows, so a working agent would have removed some.
    """
    if metrics and (not metrics["processed"] or _unfinished(metrics)):
        return "just_frozen"
    peers = host.tunnel_flows("to")
    kept_all_flows = all(peer["delta"] and peer["delta"]["intact"] for peer in peers)
    due_to_expire = sum(peer["flows"] for peer in peers) * min(1, delta["seconds"] / FLOW_LIFETIME_S)
    if not kept_all_flows or due_to_expire < _MIN_EXPIRIES:
        return "just_frozen" if host.is_collected_again else "no_result"
    return "just_frozen" if metrics else "frozen"
