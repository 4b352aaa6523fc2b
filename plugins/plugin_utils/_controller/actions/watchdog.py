# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell a planner that hangs from one that has much to compute.

Elapsed time cannot do that, because it depends on the size of the cloud and the load of the controller. So the watchdog looks at the
processor time that the planner has used since its last message: almost none means that it is blocked, and far more than its record could
need means that it is in a loop.
"""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from ..record.record import EVIDENCE_SUFFIX, GZIP_SUFFIX

POLL_S = 5.0
# Longer than any wait that the planner does not announce, such as a query of Nova.
BLOCKED_S = 120.0
_MIN_WORK_S = 0.5  # of processor time within BLOCKED_S. A process that only polls uses less.
# The processor time allowed between two messages. docs/internals/architecture.md#design-decisions has the measurements.
LOOP_S = 600.0
_LOOP_S_PER_BYTE = 5 / 1_000_000  # of the record
_COMPRESSION_RATIO = 10  # roughly, for evidence

# Positions in /proc/PID/stat, after the program's name.
_PROCESS_GROUP = 2
_USER_TIME = 11
_SYSTEM_TIME = 12


class Watchdog:
    """An observer of one silence of the planner. Time is counted in polls, so that a suspended controller raises no alarm."""

    def __init__(self, planner_pid: int, announced_wait_s: float = 0) -> None:
        """Begin to observe a planner, which may have announced that it will wait for some seconds."""
        self._planner_pid = planner_pid
        self._idle_s = -announced_wait_s
        self._last_seen: dict[int, float] = {}  # the processor time of each process at the previous poll
        self._work_s = 0.0
        self._work_before_idle_s = 0.0

    def poll(self, record: str) -> str:
        """Note that POLL_S seconds have passed without a message, and return how the planner hangs, or "" if it does not.

        Args:
            record: The path of the run's record, or "" if it has none yet.
        """
        seen = processor_seconds(self._planner_pid)
        if not seen:  # this system has no /proc
            return ""
        self._work_s += sum(seconds - self._last_seen.get(pid, seconds) for pid, seconds in seen.items())
        self._last_seen = seen
        self._idle_s += POLL_S
        if self._work_s - self._work_before_idle_s >= _MIN_WORK_S:
            self._work_before_idle_s = self._work_s
            self._idle_s = min(self._idle_s, 0)
        if self._idle_s >= BLOCKED_S:
            return f"it did no work for {round(BLOCKED_S):,} s"
        if self._work_s > LOOP_S and self._work_s > LOOP_S + _LOOP_S_PER_BYTE * _evidence_bytes(record):
            return f"it computed for {round(self._work_s):,} s without any progress"
        return ""


def _evidence_bytes(record: str) -> int:
    """Return the size of a record's evidence, which grows with both the hosts and the ports of a cloud."""
    total = 0
    for file in Path(record).rglob(f"*{EVIDENCE_SUFFIX}*") if record else ():
        with contextlib.suppress(OSError):
            total += file.lstat().st_size * (_COMPRESSION_RATIO if file.suffix == GZIP_SUFFIX else 1)
    return total


def processor_seconds(process_group: int) -> dict[int, float]:
    """Return the processor time of the main thread of each process in a group, by PID. The planner's other thread never rests."""
    seconds = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # the process has exited
            fields = (process / "task" / process.name / "stat").read_bytes().rpartition(b")")[2].split()
            if fields and int(fields[_PROCESS_GROUP]) == process_group:
                seconds[int(process.name)] = (int(fields[_USER_TIME]) + int(fields[_SYSTEM_TIME])) / os.sysconf("SC_CLK_TCK")
    return seconds
