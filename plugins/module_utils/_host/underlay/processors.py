# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute CPU usage from two samples of /proc/stat."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, share, subsystem
from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .kernel_files import ACTIVITY, read_activity, read_second_activity


class Delta(TypedDict):
    """CPU usage between the two samples; null without a second sample."""

    seconds: Annotated[float, "Time between the samples, in seconds."]
    user_ratio: Annotated[float | None, "Share of CPU time in user space (0 to 1)"]
    system_ratio: Annotated[float | None, "Share of CPU time in the kernel (0 to 1)"]
    idle_ratio: Annotated[float | None, "Share of CPU time spent idle (0 to 1)"]
    iowait_ratio: Annotated[float | None, "Share of CPU time waiting for I/O (0 to 1)"]
    softirq_ratio: Annotated[float | None, "Share of CPU time in soft interrupts, which is where packets are handled (0 to 1)"]
    busiest_softirq_ratio: Annotated[float | None, "The largest share that a single processor spent in soft interrupts (0 to 1)"]
    steal_ratio: Annotated[float | None, "Share of CPU time stolen by the hypervisor (0 to 1)"]


class Processors(TypedDict):
    """CPU usage."""

    count: Annotated[int | None, "Online CPUs (count)."]
    boot_epoch_s: Annotated[int | None, "Boot time, in seconds since 1970-01-01 UTC."]
    running: Annotated[int | None, "Runnable processes at the first sample (count)."]
    blocked: Annotated[int | None, "Processes blocked on I/O at the first sample (count)."]
    delta: Delta | None


class Stat(TypedDict):
    """One sample of /proc/stat."""

    processors: Processors
    ticks: dict[str, int]  # summed over all CPUs, by mode; old kernels lack some modes
    softirq_ticks: list[int]  # one value per CPU


# The columns `guest` and `guest_nice` are left out, because user and nice already include them.
_CPU_MODES = ("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal")
_SOFTIRQ_COLUMN = _CPU_MODES.index("softirq")
_CPU = re.compile(r"cpu([0-9]{0,6})((?: {1,2}[0-9]{1,20})+)")
_FIELDS = {"btime": "boot_epoch_s", "procs_running": "running", "procs_blocked": "blocked"}
_IGNORED_FIELDS = ("intr", "ctxt", "processes", "softirq", "page", "swap")


@subsystem("processors", [ACTIVITY])
def build(evidence: Evidence) -> Processors:
    """Build the CPU facts from the first sample of /proc/stat, with the usage between the two samples as `delta`.

    Raises:
        Missing: The first sample lacks /proc/stat, or one of the two samples of it cannot be parsed.
    """
    first = _read_stat(evidence, read_activity(evidence))
    if first is None:
        raise Missing(f"{ACTIVITY} does not include /proc/stat", ACTIVITY)
    second = _read_stat(evidence, read_second_activity(evidence) or {})
    return {**first["processors"], "delta": _delta(first, second, evidence.seconds_between(ACTIVITY))}


def _read_stat(evidence: Evidence, files: dict[str, str]) -> Stat | None:
    """Parse /proc/stat from `files` (contents by path). Return None if it is absent, and raise Missing if it cannot be parsed."""
    text = files.get("/proc/stat")
    if text is None:
        return None
    return evidence.unwrap(ACTIVITY, parse_proc_stat(text), allow_empty=False)


def _delta(first: Stat, second: Stat | None, seconds: float | None) -> Delta | None:
    """Compute the share of CPU time spent in each mode between two samples that are `seconds` apart.

    The result is None without a second sample or its time, or if the counters stood still or went backwards.
    """
    if second is None or seconds is None:
        return None
    before, after = first["ticks"], second["ticks"]
    # Some kernels let idle and iowait drop by a tick.
    ticks = {mode: max(0, after[mode] - before[mode]) for mode in before if mode in after}
    total = sum(ticks.values())
    went_backwards = after.get("user", 0) < before.get("user", 0)
    if not total or went_backwards:
        return None
    return Delta(
        seconds=seconds,
        user_ratio=share(ticks.get("user"), total),
        system_ratio=share(ticks.get("system"), total),
        idle_ratio=share(ticks.get("idle"), total),
        iowait_ratio=share(ticks.get("iowait"), total),
        softirq_ratio=share(ticks.get("softirq"), total),
        steal_ratio=share(ticks.get("steal"), total),
        busiest_softirq_ratio=_busiest_softirq_ratio(first, second, total),
    )


def _busiest_softirq_ratio(first: Stat, second: Stat, total_ticks: int) -> float | None:
    """Return the largest share of its time that any one CPU spent in soft interrupts between two samples (0 to 1).

    `total_ticks` is the elapsed time summed over all CPUs. The result is None without per-CPU counters, or if the number of CPUs changed.
    """
    ticks_by_processor = [new - old for old, new in zip(first["softirq_ticks"], second["softirq_ticks"])]
    if not ticks_by_processor or first["processors"]["count"] != second["processors"]["count"]:
        return None
    busiest = max(0, *ticks_by_processor)
    return round(min(1.0, busiest * len(ticks_by_processor) / total_ticks), 6)


def parse_proc_stat(text: str) -> Parsed[Stat]:
    """Parse all or some lines of /proc/stat.

    Example input:
        cpu  426223 76 85118 464734 5592 0 1367 793 0 0
        btime 1795358555

    CPU times are in ticks (usually 10 ms) since boot. The line "cpu" is the total, and "cpu0" and so on are the individual CPUs.
    """
    scan = Scan(text)
    stat = Stat(processors=blank(Processors), ticks={}, softirq_ticks=[])
    understood = False
    for line, stripped in scan.complete_lines():
        name, _space, value = stripped.partition(" ")
        if cpu := _CPU.fullmatch(stripped):
            understood = True
            cpu_number, ticks = cpu.groups()
            if cpu_number:
                _add_processor(stat, ticks.split())
            else:
                stat["ticks"].update(zip(_CPU_MODES, map(int, ticks.split())))
        elif name in _FIELDS and maybe_integer(value) is not None:
            understood = True
            stat["processors"][_FIELDS[name]] = int(value)  # type: ignore[literal-required]
        elif name not in _IGNORED_FIELDS or not value[:1].isdigit():
            scan.reject(line)
    return scan.result(stat, understood)


def _add_processor(stat: Stat, ticks: list[str]) -> None:
    """Count the CPU of a "cpuN" line, and store its softirq time if the kernel prints that column."""
    stat["processors"]["count"] = (stat["processors"]["count"] or 0) + 1
    if len(ticks) > _SOFTIRQ_COLUMN:
        stat["softirq_ticks"].append(int(ticks[_SOFTIRQ_COLUMN]))
