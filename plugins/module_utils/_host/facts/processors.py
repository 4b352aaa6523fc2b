# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""CPU usage between the two samples."""

from __future__ import annotations

from typing import Any, Dict, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import proc_stat
from . import _parts
from ._context import Evidence, Missing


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


ITEMS: Tuple[str, ...] = ("underlay.activity",)
GROUPS: Tuple[str, ...] = ()

# Guests are counted in user and nice already.
_TIMES = ("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal")
_SHOWN = ("user", "system", "idle", "iowait", "softirq", "steal")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    first = _stat(evidence, _parts.activity(evidence))
    if first is None:
        raise Missing("underlay.activity does not include /proc/stat")
    read_second_sample = _parts.activity_again(evidence)
    second = _stat(evidence, read_second_sample) if read_second_sample is not None else None
    return {
        "count": first["processors"],
        "boot_epoch_s": first["boot_epoch_s"],
        "running": first["running"],
        "blocked": first["blocked"],
        "delta": _delta(first, second, evidence.seconds_between("underlay.activity")) if second else None,
    }


def _stat(evidence: Evidence, files: Dict[str, str]) -> Optional[proc_stat.Stat]:
    text = files.get("/proc/stat")
    return None if text is None else evidence.take("underlay.activity", proc_stat.parse(text), empty_is_known=False)


def _delta(first: proc_stat.Stat, second: proc_stat.Stat, seconds: Optional[float]) -> Optional[Dict[str, Any]]:
    """CPU time shares. None if the counters stood still or went backwards (some kernels let idle and iowait drop by a tick)."""
    before, after = first["ticks"], second["ticks"]
    grown: Dict[str, Optional[int]] = {}
    for name in _TIMES:
        old, new = before[name], after[name]  # type: ignore[literal-required]
        grown[name] = None if old is None or new is None else max(0, new - old)
    total = sum(value for value in grown.values() if value is not None)
    if seconds is None or not total or (after["user"] or 0) < (before["user"] or 0):
        return None
    shares: Dict[str, Any] = {"seconds": seconds}
    for name in _SHOWN:
        value = grown[name]
        shares[f"{name}_ratio"] = None if value is None else round(value / total, 6)
    each = [new - old for old, new in zip(first["softirq_ticks"], second["softirq_ticks"])]
    comparable = each and first["processors"] == second["processors"]
    shares["busiest_softirq_ratio"] = round(min(1.0, max(0, *each) * len(each) / total), 6) if comparable else None
    return shares
