# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/proc/stat: CPU time since boot, in ticks (usually 10 ms).

cpu  426223 76 85118 464734 5592 0 1367 793 0 0
btime 1795358555
"""

from __future__ import annotations

import re
from typing import Any, List, Optional, TypedDict

from ._lines import nonblank, outcome, unread
from ._numbers import maybe_integer
from ._parsed import OK, Parsed


class Ticks(TypedDict):
    """Ticks of all CPUs together; None if an old kernel lacks the counter. Guest time is also included in user and nice."""

    user: Optional[int]
    nice: Optional[int]
    system: Optional[int]
    idle: Optional[int]
    iowait: Optional[int]
    irq: Optional[int]
    softirq: Optional[int]
    steal: Optional[int]
    guest: Optional[int]
    guest_nice: Optional[int]


class Stat(TypedDict):
    """Missing fields are None."""

    ticks: Ticks
    processors: Optional[int]
    softirq_ticks: List[int]  # of each processor
    boot_epoch_s: Optional[int]
    running: Optional[int]  # runnable processes
    blocked: Optional[int]  # processes blocked on I/O


_NAMES = ("user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal", "guest", "guest_nice")
_SOFTIRQ = _NAMES.index("softirq")
_LINE = re.compile(r"([a-z]+)([0-9]{0,6})((?: {1,2}[0-9]{1,20})+)")
_NUMBER = " [0-9]{1,20}"
_TICKS = _NUMBER * len(_NAMES)
_USUAL = re.compile(
    rf"cpu ({_TICKS})\n((?:cpu[0-9]{{1,6}}{_TICKS}\n)+)btime({_NUMBER})\nprocs_running({_NUMBER})\nprocs_blocked({_NUMBER})\n"
)
_FIELDS = {"btime": "boot_epoch_s", "procs_running": "running", "procs_blocked": "blocked"}
_OTHERS = ("intr", "ctxt", "processes", "softirq", "page", "swap")


def parse(text: str) -> Parsed[Stat]:
    """The file, or some of its lines."""
    return _parse_usual(text) or _parse_any(text)


def _parse_usual(text: str) -> Optional[Parsed[Stat]]:
    usual = _USUAL.fullmatch(text)
    if usual is None:
        return None
    ticks: Any = dict(zip(_NAMES, map(int, usual[1].split())))
    each = list(map(int, usual[2].split()[1 + _SOFTIRQ :: 1 + len(_NAMES)]))
    boot, running, blocked = map(int, usual.group(3, 4, 5))
    return Parsed(OK, Stat(ticks=ticks, processors=len(each), softirq_ticks=each, boot_epoch_s=boot, running=running, blocked=blocked))


def _parse_any(text: str) -> Parsed[Stat]:
    ticks = Ticks(**dict.fromkeys(_NAMES))  # type: ignore[typeddict-item]
    data = Stat(ticks=ticks, processors=None, softirq_ticks=[], boot_epoch_s=None, running=None, blocked=None)
    anything = False
    not_read = []
    for line, stripped in nonblank(text):
        name, _blank, rest = stripped.partition(" ")
        match = _LINE.fullmatch(stripped) if line.terminated and not name.startswith(("intr", "softirq", "procs")) else None
        if match and match.group(1) == "cpu":
            anything = True
            if match.group(2):
                data["processors"] = (data["processors"] or 0) + 1
                data["softirq_ticks"] += map(int, match.group(3).split()[_SOFTIRQ : _SOFTIRQ + 1])
            else:
                for field, value in zip(_NAMES, match.group(3).split()):
                    ticks[field] = int(value)
        elif line.terminated and name in _FIELDS and maybe_integer(rest) is not None:
            anything = True
            data[_FIELDS[name]] = int(rest)  # type: ignore[literal-required]
        elif not (line.terminated and name in _OTHERS and rest[:1].isdigit()):
            not_read.append(unread(line))
    return outcome(text, data, anything, not_read)
