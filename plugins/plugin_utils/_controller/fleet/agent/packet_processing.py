# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect agents that no longer process upcalls (packets that match no flow), from their metrics and the datapath's counters.

If an agent's packet thread hangs, its watchdog and its ZooKeeper session stay healthy, and the datapath counts no packet as lost.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.agent.metrics_log import Throughput
from .....module_utils._host.overlay.datapath import Delta
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Activity = Literal["forwarding", "stalled", "abandoning", "frozen", "just_frozen", "no_result", "not_shown"]


class PacketProcessing(HostEntry, kw_only=True):
    """One agent's handling of the packets that match no flow."""

    activity: Annotated[
        Activity | None,
        "forwarding: it sends packets on. By its metrics, stalled: it finishes none; abandoning: it gives all up. "
        "By the datapath, frozen: it does nothing; just_frozen: its metrics do not confirm that; no_result: it sends nothing on, "
        "which may be correct. not_shown: too little happened.",
    ] = None
    packets: Annotated[int, "Packets that it was given (count)."]
    seconds: Annotated[float, "The time in which they were counted, in seconds."]
    needs_watch: Annotated[bool, "Only a longer observation can tell whether it works."] = False
    failed_command: Annotated[str, "The command whose lost output is the reason, if any."] = ""


class _Observation(Struct, frozen=True):
    """An agent's activity, with the number of packets and the period that the classification is based on."""

    activity: Activity
    packets: int
    seconds: float


_DATAPATH = "overlay.datapath"
_METRICS = "agent.metrics"
_INCONCLUSIVE = _Observation("not_shown", 0, 0)
_MIN_PACKETS = 10  # fewer may be keepalives, or may all have arrived just before the counters were read
_MIN_PACKETS_TO_WATCH = 2  # this many packets without a visible result justify watching the agent for longer
FLOW_LIFETIME_S = 60  # for packets from local ports, whether the flow is in use or not (FlowExpirationIndexer)
WATCH_LIMIT_S = 130  # an agent reports its metrics once a minute, so a watch of this length covers a full interval
_MIN_EXPIRIES = 5  # this many flows must have been due to expire before their survival counts as evidence
_SAMPLING_ERROR = 0.1  # as a share of the misses: a datapath and its ports are not read at the same instant


@fleet_fact("packet_processing")
def build_packet_processing(fleet: Fleet) -> Built[Iterable[PacketProcessing]]:
    """List what each agent does with the first packets of connections."""
    return map(_processing_entry, fleet.agents), about(evidence=[_DATAPATH, _METRICS])


def has_stopped(host: Host) -> bool:
    """Return whether the agent has stopped taking packets from its queues."""
    return _processing_entry(host).activity in ("stalled", "frozen")


def needs_watch(host: Host) -> bool:
    """Return whether the agent must be observed for longer, because it received packets but showed neither success nor failure."""
    return _processing_entry(host).needs_watch


def _processing_entry(host: Host) -> PacketProcessing:
    """Build the entry that classifies the agent's packet processing.

    The activity is None if the datapath was not read, or if the counters or the metrics were lost and the rest shows nothing.
    """
    if host.collection_state("datapath") == "unknown":
        return PacketProcessing(host=host.name, packets=0, seconds=0, reason=host.why_missing("datapath"))
    observation = _classify_activity(host)
    if observation.activity == "not_shown" and (loss := _why_not_observable(host)):
        return PacketProcessing(host=host.name, packets=0, seconds=0, reason=loss[0], failed_command=loss[1])
    if observation.activity == "no_result" and _has_lost_metrics(host):  # only they could have told rules that drop from a hung agent
        observation = replace(observation, activity="just_frozen")
    is_undecided = observation.activity in ("just_frozen", "no_result")
    return PacketProcessing(
        host=host.name, activity=observation.activity, packets=observation.packets, seconds=observation.seconds, needs_watch=is_undecided
    )


def _why_not_observable(host: Host) -> tuple[str, str] | None:
    """Return which lost evidence might have shown a hung agent, with its command, or None if none was lost."""
    if _DATAPATH in host.lost_samples:
        return f"one of the two samples of {_DATAPATH} did not finish", _DATAPATH
    if host.is_collected_again and host.datapath["delta"] is None:
        return "its datapath could not be watched", ""
    return (f"{_METRICS} did not run to its end", _METRICS) if _has_lost_metrics(host) else None


def _has_lost_metrics(host: Host) -> bool:
    return _METRICS in (host.info["missing"] or ())


def _classify_activity(host: Host) -> _Observation:
    """Classify the agent's activity from its own metrics and from the datapath's counter deltas between two samples.

    The result is "not_shown" if the evidence proves neither that the agent forwards packets nor that something is wrong.
    """
    delta = _delta_without_drops(host)
    # The counters take precedence, because they are newer than the metrics.
    if delta and _is_forwarding(delta):
        return _if_enough_packets("forwarding", _upcalls(delta), delta["seconds"]) or _INCONCLUSIVE
    metrics = current_metrics(host)
    if metrics and (failure := _reported_failure(metrics, delta)):
        return failure
    if delta and _shows_progress(host, delta, metrics):  # it is not frozen, but that does not prove that it forwards
        return _INCONCLUSIVE
    return _classify_by_demand(host, delta, metrics)


def _delta_without_drops(host: Host) -> Delta | None:
    """Return the datapath's counter deltas with the hits of drop flows subtracted, so that hits and sent packets are comparable."""
    delta = host.datapath["delta"]
    drops = host.tunnels["drops"]
    if not delta or not drops or not delta["hits"]:
        return delta
    return {**delta, "hits": max(0, delta["hits"] - drops["packets"])}


def _reported_failure(metrics: Throughput, delta: Delta | None) -> _Observation | None:
    """Return the failure that the agent's metrics show: "abandoning" if it gives packets up, "stalled" if it finishes none, or None.

    Flow state messages do not count as successes. They need no simulation, so even an agent that abandons all else processes them.
    """
    has_simulated_packets = metrics["processed"] > metrics["flow_state"]
    if has_simulated_packets:
        return None
    if abandoning := _if_enough_packets("abandoning", metrics["abandoned"] or 0, metrics["seconds"]):
        return abandoning
    if metrics["processed"]:
        return None
    packets, seconds = _packets_received(metrics, delta)
    return _if_enough_packets("stalled", packets, seconds)


def _shows_progress(host: Host, delta: Delta, metrics: Throughput | None) -> bool:
    """Return whether the agent did any work between the two samples, such as changing the flow count or sending packets.

    A denied ping leaves no flow, so the longer watch of a confirmation round accepts weaker evidence: a metrics report that shows processed
    packets. The report must lie wholly within the watch, or overlap it and show no backlog.
    """
    if delta["flows"] or _sends_packets(delta):
        return True
    if not host.is_collected_again:
        return False
    pipeline = host.agent["pipeline"]
    if metrics is None or pipeline is None or 2 * metrics["seconds"] > WATCH_LIMIT_S:
        # No metrics report will arrive in time, but a working agent answers a VM's ARP requests about twice a minute.
        sent_by_agent = (delta["sent_packets"] or 0) - (delta["hits"] or 0)
        return sent_by_agent >= _MIN_PACKETS_TO_WATCH
    reported_s = delta["seconds"] - (pipeline["age_s"] or 0)  # how much of the watch the last report covers
    has_kept_up = reported_s > 0 and not _count_backlog(metrics)
    return metrics["processed"] > 0 and (has_kept_up or reported_s >= metrics["seconds"])


def _classify_by_demand(host: Host, delta: Delta | None, metrics: Throughput | None) -> _Observation:
    """Classify an agent that shows no progress, by how many packets it should have processed.

    Many upcalls without any effect can prove that it is frozen. A few, or a backlog in its metrics, give only "no_result", which becomes
    "just_frozen" (frozen, but unconfirmed) in a confirmation round. With next to no packets, the result is "not_shown".
    """
    upcalls = _upcalls(delta) if delta and _shows_no_result(delta) else 0
    if delta and upcalls >= _MIN_PACKETS:
        return _Observation(_classify_by_flow_expiry(host, delta, metrics), upcalls, delta["seconds"])
    activity: Activity = "just_frozen" if host.is_collected_again else "no_result"
    if metrics and _count_backlog(metrics):
        return _Observation(activity, _count_backlog(metrics), metrics["seconds"])
    if delta and upcalls >= _MIN_PACKETS_TO_WATCH:
        return _Observation(activity, upcalls, delta["seconds"])
    if delta and upcalls and host.is_collected_again:  # too few to decide; "no_result" keeps the agent under observation
        return _Observation("no_result", upcalls, delta["seconds"])
    return _INCONCLUSIVE


def _count_backlog(metrics: Throughput) -> int:
    """Count the packets that the agent received but neither finished nor abandoned.

    Return 0 for a small number, because some packets are always being processed when a report is written.
    """
    received = metrics["received"] or 0
    unfinished = received - metrics["processed"] - (metrics["abandoned"] or 0)
    return unfinished if unfinished > max(_MIN_PACKETS_TO_WATCH, _SAMPLING_ERROR * received) else 0


def _if_enough_packets(activity: Activity, packets: int, seconds: float) -> _Observation | None:
    """Return an observation of this activity, or None if there are too few packets to support it."""
    return _Observation(activity, packets, seconds) if packets >= _MIN_PACKETS else None


def current_metrics(host: Host) -> Throughput | None:
    """Return the agent's packet counts between its last two metrics reports.

    Return None if the reports are missing or overdue, or if the process list shows that the earlier one may come from a previous agent.
    """
    pipeline = host.agent["pipeline"]
    if not pipeline or not pipeline["throughput"] or pipeline["age_s"] is None:
        return None
    interval_s = pipeline["throughput"]["seconds"]
    is_overdue = pipeline["age_s"] > 2 * interval_s
    has_process_list = host.agent["running"] is not None  # without one, the metrics must still be able to show a stalled agent
    began_before_process = has_process_list and pipeline["age_s"] + interval_s > (host.agent["uptime_s"] or 0)
    return None if is_overdue or began_before_process else pipeline["throughput"]


def _packets_received(metrics: Throughput, delta: Delta | None) -> tuple[int, float]:
    """Return (packets that reached the agent, seconds in which they were counted), or (0, 0) if unknown.

    The agent's own count is preferred, because it covers the same period as its other metrics. The datapath's upcalls cover another period,
    so they are used only if they had no effect either.
    """
    if metrics["received"] is not None:
        return metrics["received"], metrics["seconds"]
    if delta and _shows_no_result(delta):
        return _upcalls(delta), delta["seconds"]
    return 0, 0


def _upcalls(delta: Delta) -> int:
    """Return how many packets the datapath passed to the agent: the flow misses that were not lost."""
    return (delta["misses"] or 0) - (delta["lost"] or 0)


def _sends_packets(delta: Delta) -> bool | None:
    """Return whether the agent itself sent packets; None if the counters cannot show that.

    A flow hit normally sends one packet. If there were upcalls and the ports sent clearly more than the hits, the agent sent the rest.
    """
    if delta["sent_packets"] is None or delta["hits"] is None:
        return None
    surplus = delta["sent_packets"] - delta["hits"]
    tolerance = _SAMPLING_ERROR * _upcalls(delta)
    if surplus < -tolerance:  # flows that drop packets would hide those that the agent sent
        return None
    return _upcalls(delta) > 0 and surplus > tolerance


def _shows_no_result(delta: Delta) -> bool:
    """Return whether the number of flows stayed the same and the agent itself is known to have sent no packets."""
    return delta["flows"] == 0 and _sends_packets(delta) is False


def _is_forwarding(delta: Delta) -> bool:
    """Return whether the datapath's counters prove that the agent forwards packets.

    A flow that floods also sends more packets than it has hits. So if any flow was hit, the number of flows must have changed too.
    """
    if not _sends_packets(delta):
        return False
    return bool(delta["flows"]) or not delta["hits"]


def _classify_by_flow_expiry(host: Host, delta: Delta, metrics: Throughput | None) -> Activity:
    """Decide whether an agent that got many upcalls, but sent no packets and added no flows, is frozen.

    It may only be dropping pings that a security rule denies. But the packet thread also expires flows, so a working agent would have
    removed some tunnel flows.

    Returns:
        "frozen" if enough flows were due to expire, none did, and there are no current metrics. "just_frozen" (frozen, but unconfirmed) if
        the metrics show a backlog or no work, if they contradict the unexpired flows, or if a confirmation round is still inconclusive.
        Otherwise "no_result".
    """
    if metrics and (not metrics["processed"] or _count_backlog(metrics)):
        return "just_frozen"
    peers = host.tunnel_flows("to")
    kept_all_flows = all(peer["delta"] and peer["delta"]["intact"] for peer in peers)
    due_to_expire = sum(peer["flows"] for peer in peers) * min(1, delta["seconds"] / FLOW_LIFETIME_S)
    if not kept_all_flows or due_to_expire < _MIN_EXPIRIES:
        return "just_frozen" if host.is_collected_again else "no_result"
    return "just_frozen" if metrics else "frozen"
