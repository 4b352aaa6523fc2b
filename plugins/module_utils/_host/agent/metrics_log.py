# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the agent's midolman.metrics.log (5.x), as the Metrics library writes it, preceded by the host's clock.

    1795353042 2026-11-22 22:10:42 +0900
    2026.11.22 22:10:00.123 compute1 - type=COUNTER, name=org.midonet.…PacketPipelineCounter.worker-0.packetsOnHold, count=0
    2026.11.22 22:10:00.124 compute1 - type=METER, name=org.midonet.netlink.NetlinkMeter.htbDrops, count=12, mean_rate=0.01, m1=0.2, …

The agent writes metrics periodically if configured to. Otherwise the file is empty.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, age_s, sum_of_known
from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Measure(TypedDict):
    """The values of one metric at one time."""

    time_s: float | None  # seconds since the epoch
    kind: str  # counter, gauge, meter, histogram or timer
    name: str
    values: dict[str, float | None]  # by the library's field name: count, mean_rate, m1 (per second, over a minute), value, …


class Metrics(TypedDict):
    """The parsed metrics log."""

    now_s: int | None  # the host's time when the log was read, in seconds since the epoch
    measures: list[Measure]


class Throughput(TypedDict):
    """Packets between the agent's last two reports; null without two reports of the same process."""

    seconds: Annotated[float, "Time between the reports, in seconds."]
    received: Annotated[int | None, "Packets that the datapath passed up (count)."]
    processed: Annotated[int, "Packets that the workers finished, including flow state and those that a rule drops (count)."]
    flow_state: Annotated[int, "Processed packets that carried flow state (count)."]
    abandoned: Annotated[int | None, "Packets that the workers gave up on after an error or a timeout (count)."]


class Pipeline(TypedDict):
    """The agent's queue metrics (5.x); null if it logs none."""

    age_s: Annotated[float | None, "Age of the latest sample, in seconds."]
    packets_on_hold: Annotated[float | None, "Packets waiting for NSDB, across all workers (count)."]
    queue_overflows_per_s: Annotated[float | None, "Packets dropped by full worker queues in the last minute (per second)."]
    htb_drops_per_s: Annotated[float | None, "Packets dropped by per-port rate limits in the last minute (per second)."]
    throughput: Throughput | None


METRICS = "agent.metrics"
_LINE = re.compile(
    r"(?P<time>[0-9]{4}[-./][0-9]{2}[-./][0-9]{2}[ T][0-9]{2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]{1,6})?) (?P<host>\S{1,255}) - "
    r"type=(?P<kind>[A-Z]{1,20}), name=(?P<name>[^,\s]{1,300})(?P<values>(?:, [a-z0-9_]{1,30}=[^,\n]{0,100}){0,40})\s{0,10}"
)
_NUMBER = re.compile(r"-?[0-9]{1,19}(?:\.[0-9]{1,19})?(?:[eE][+-]?[0-9]{1,2})?")


def parse(text: str) -> Parsed[Metrics]:
    """Parse midolman.metrics.log into its measurements, in the order of the log and without a truncated last line."""
    scan = Scan(text)
    clock, body = logtime.split_log_clock(text)
    measures: list[Measure] = []
    for line in body:
        if not line.text.strip():
            continue
        match = _LINE.fullmatch(line.text)
        if not line.terminated:
            scan.truncated = True
        elif match is None:
            scan.reject(line)
        else:
            time_s = logtime.parse_local_time(match["time"], clock)
            measures.append(Measure(time_s=time_s, kind=match["kind"].lower(), name=match["name"], values=_parse_values(match["values"])))
    data = Metrics(now_s=clock.epoch_s if clock else None, measures=measures)
    return scan.result(data, understood=bool(clock or measures or scan.truncated))


def _parse_values(text: str) -> dict[str, float | None]:
    """Parse fields such as ", count=12, m1=0.2, rate_unit=events/second" into numbers by name.

    Units are skipped. Any other value that is not a number becomes None.
    """
    values = {}
    for pair in text.split(", ")[1:]:
        name, _equals, value = pair.partition("=")
        if not name.endswith("_unit"):
            values[name] = float(value) if _NUMBER.fullmatch(value) else None
    return values


def read_pipeline(evidence: Evidence) -> Pipeline | None:
    """Return the latest metrics of the agent's packet queues, or None if it logs none.

    Logging metrics is optional, so the facts count as complete without them.
    """
    metrics = evidence.read_if_present(METRICS, parse)
    if not metrics or not metrics["measures"]:
        return None
    latest_values = {measure["name"]: measure["values"] for measure in metrics["measures"]}

    def total(name_suffix: str, field: str) -> float | None:
        """Sum a field's latest value over all metrics whose name has the suffix, or return None if none has the field."""
        return sum_of_known(values.get(field) for name, values in latest_values.items() if name.endswith(name_suffix))

    def loss_rate(name_suffix: str) -> float | None:
        series_by_name = _series_by_name(metrics["measures"])
        return sum_of_known(_current_rate(series) for name, series in series_by_name.items() if name.endswith(name_suffix))

    return Pipeline(
        age_s=age_s(metrics["measures"][-1]["time_s"], metrics["now_s"]),
        packets_on_hold=total(".packetsOnHold", "count"),
        queue_overflows_per_s=loss_rate(".packetQueue.overflow"),
        htb_drops_per_s=loss_rate(".htbDrops"),
        throughput=_throughput(metrics["measures"]),
    )


def _series_by_name(measures: list[Measure]) -> dict[str, list[Measure]]:
    series_by_name: dict[str, list[Measure]] = {}
    for measure in measures:
        series_by_name.setdefault(measure["name"], []).append(measure)
    return series_by_name


def _current_rate(series: list[Measure]) -> float | None:
    """Return a meter's events per second in the last minute.

    Its field "m1" is a moving average, which lags behind a new loss and takes minutes to forget a burst. The counts correct both.
    """
    rate = series[-1]["values"].get("m1")
    increase = _last_delta(series)
    if rate is None or increase is None:
        return rate
    seconds = (series[-1]["time_s"] or 0) - (series[-2]["time_s"] or 0)
    if increase and seconds > 0:
        return increase / seconds
    is_fading = not increase and rate < (series[-2]["values"].get("m1") or 0)
    return 0.0 if is_fading else rate


def _throughput(measures: list[Measure]) -> Throughput | None:
    """Count the packets that the agent handled between its last two periodic metrics reports.

    The result is None if there are fewer than two reports, their times are unknown, or a restart has reset the counters.
    """
    series_by_name = _series_by_name(measures)

    def delta(*name_suffixes: str) -> int | None:
        """Sum the named counters' increase between the last two reports over all workers, or return None if any is unknown."""
        deltas = [_last_delta(series) for name, series in series_by_name.items() if name.endswith(name_suffixes)]
        if not deltas or None in deltas:
            return None
        return sum(increase for increase in deltas if increase is not None)

    # Any one worker's counter gives the times of the reports.
    reports = next((series for name, series in series_by_name.items() if name.endswith(".packetsProcessed")), None)
    processed = delta(".packetsProcessed", ".statePacketsProcessed")
    if reports is None or processed is None:
        return None
    earlier_s, later_s = (report["time_s"] for report in reports[-2:])
    if earlier_s is None or later_s is None:
        return None
    return Throughput(
        seconds=round(later_s - earlier_s),
        received=delta("NetlinkMeter.notifications"),
        processed=processed,
        flow_state=delta(".statePacketsProcessed") or 0,
        abandoned=delta(".packetsDropped"),
    )


def _last_delta(series: list[Measure]) -> int | None:
    """Return a counter's increase between its last two reports, or None if a count is missing or a restart has reset it."""
    if len(series) < 2:
        return None
    earlier, later = (measure["values"].get("count") for measure in series[-2:])
    if earlier is None or later is None or later < earlier:
        return None
    return int(later - earlier)
