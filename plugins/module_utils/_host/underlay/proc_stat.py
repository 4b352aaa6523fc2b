# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/proc/stat: CPU time since boot, in ticks (usually 10 ms).

cpu  426223 76 85118 464734 5592 0 1367 793 0 0
btime 1795358555
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank


class Ticks(TypedDict):
    """Ticks of all CPUs together; None if an old kernel lacks the counter. Guest time is also included in user and nice."""

    user: int | None
    nice: int | None
    system: int | None
    idle: int | None
    iowait: int | None
    irq: int | None
    softirq: int | None
    steal: int | None
    guest: int | None
    guest_nice: int | None


class Stat(TypedDict):
    """Missing fields are None."""

    ticks: Ticks
    processors: int | None
    softirq_ticks: list[int]  # of each processor
    boot_epoch_s: int | None
    running: int | None  # runnable processes
    blocked: int | None  # processes blocked on I/O


_NAMES = ("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal", "guest", "guest_nice")
_SOFTIRQ = _NAMES.index("softirq")
_CPU = re.compile(r"cpu([0-9]{0,6})((?: {1,2}[0-9]{1,20})+)")
_FIELDS = {"btime": "boot_epoch_s", "procs_running": "running", "procs_blocked": "blocked"}
_OTHERS = ("intr", "ctxt", "processes", "softirq", "page", "swap")


def parse(text: str) -> Parsed[Stat]:
    """The file, or some of its lines."""
    scan = Scan(text)
    stat = Stat(ticks=blank(Ticks), processors=None, softirq_ticks=[], boot_epoch_s=None, running=None, blocked=None)
    understood = False
    for line, stripped in scan.complete_lines():
        name, _space, value = stripped.partition(" ")
        if cpu := _CPU.fullmatch(stripped):
            understood = True
            number, ticks = cpu.groups()
            if number:
                _add_processor(stat, ticks.split())
            else:
                stat["ticks"].update(zip(_NAMES, map(int, ticks.split())))  # type: ignore[typeddict-item]
        elif name in _FIELDS and maybe_integer(value) is not None:
            understood = True
            stat[_FIELDS[name]] = int(value)  # type: ignore[literal-required]
        elif name not in _OTHERS or not value[:1].isdigit():
            scan.reject(line)
    return scan.result(stat, understood)


def _add_processor(stat: Stat, ticks: list[str]) -> None:
    stat["processors"] = (stat["processors"] or 0) + 1
    if len(ticks) > _SOFTIRQ:
        stat["softirq_ticks"].append(int(ticks[_SOFTIRQ]))
