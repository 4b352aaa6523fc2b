# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""CPU usage between the two samples."""

from __future__ import annotations

from typing import (
    Any,
    Mapping,
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, share, subsystem
from . import proc_stat
from .kernel_files import ACTIVITY, read_activity, read_second_activity


class Growth(TypedDict):
    """CPU usage between the two samples; null without a second sample."""

    seconds: Annotated[float, "Time between the samples, in seconds."]
    user_ratio: Annotated[float | None, "Share of CPU time in user space (0 to 1)"]
    system_ratio: Annotated[float | None, "Share of CPU time in the kernel (0 to 1)"]
    idle_ratio: Annotated[float | None, "Share of CPU time spent idle (0 to 1)"]
    iowait_ratio: Annotated[float | None, "Share of CPU time waiting for I/O (0 to 1)"]
    softirq_ratio: Annotated[
        float | None,
        "Share of CPU time in soft interrupts, which is where packets are handled (0 to 1)",
    ]
    busiest_softirq_ratio: Annotated[float | None, "The largest share that a single processor spent in soft interrupts (0 to 1)"]
    steal_ratio: Annotated[float | None, "Share of CPU time stolen by the hypervisor (0 to 1)"]


class Processors(TypedDict):
    """CPU usage."""

    count: Annotated[int | None, "Online CPUs (count)."]
    boot_epoch_s: Annotated[int | None, "Boot time, in seconds since 1970-01-01 UTC."]
    running: Annotated[int | None, "Runnable processes at the first sample (count)."]
    blocked: Annotated[int | None, "Processes blocked on I/O at the first sample (count)."]
    delta: Growth | None


# Guests are counted in user and nice already.
_CPU_MODES = ("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal")


@subsystem("processors", [ACTIVITY])
def build(evidence: Evidence) -> Processors:
    """/proc/stat at the first sample, and its growth until the second."""
    first = _read_stat(evidence, read_activity(evidence))
    if first is None:
        raise Missing(f"{ACTIVITY} does not include /proc/stat")
    second = _read_stat(evidence, read_second_activity(evidence) or {})
    return Processors(
        count=first["processors"],
        boot_epoch_s=first["boot_epoch_s"],
        running=first["running"],
        blocked=first["blocked"],
        delta=_growth(first, second, evidence.seconds_between(ACTIVITY)),
    )


def _read_stat(evidence: Evidence, files: dict[str, str]) -> proc_stat.Stat | None:
    text = files.get("/proc/stat")
    if text is None:
        return None
    return evidence.take(ACTIVITY, proc_stat.parse(text), empty_is_known=False)


def _growth(first: proc_stat.Stat, second: proc_stat.Stat | None, seconds: float | None) -> Growth | None:
    """CPU time shares. None without a second sample, or if the counters stood still or went backwards."""
    if second is None or seconds is None:
        return None
    ticks = _ticks_between(first["ticks"], second["ticks"])
    total = sum(ticks.values())
    went_backwards = (second["ticks"]["user"] or 0) < (first["ticks"]["user"] or 0)
    if not total or went_backwards:
        return None
    return Growth(
        seconds=seconds,
        user_ratio=share(ticks.get("user"), total),
        system_ratio=share(ticks.get("system"), total),
        idle_ratio=share(ticks.get("idle"), total),
        iowait_ratio=share(ticks.get("iowait"), total),
        softirq_ratio=share(ticks.get("softirq"), total),
        steal_ratio=share(ticks.get("steal"), total),
        busiest_softirq_ratio=_busiest_softirq_ratio(first, second, total),
    )


def _ticks_between(before: Mapping[str, Any], after: Mapping[str, Any]) -> dict[str, int]:
    """The ticks spent in each mode that both samples have."""
    ticks = {}
    for mode in _CPU_MODES:
        if before[mode] is not None and after[mode] is not None:
            # Some kernels let idle and iowait drop by a tick.
            ticks[mode] = max(0, after[mode] - before[mode])
    return ticks


def _busiest_softirq_ratio(first: proc_stat.Stat, second: proc_stat.Stat, total_ticks: int) -> float | None:
    """The largest share that a single processor spent in soft interrupts; None if the number of processors changed."""
    ticks_by_processor = [new - old for old, new in zip(first["softirq_ticks"], second["softirq_ticks"])]
    if not ticks_by_processor or first["processors"] != second["processors"]:
        return None
    busiest = max(0, *ticks_by_processor)
    return round(min(1.0, busiest * len(ticks_by_processor) / total_ticks), 6)
