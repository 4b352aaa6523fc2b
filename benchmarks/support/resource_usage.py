# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measure the time and memory of a command with all its descendants, on Linux."""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

# Runs a command and prints its CPU seconds. As a subreaper, it also counts the processes that outlive their parents.
_SUBREAPER = """
import contextlib, ctypes, os, subprocess, sys
PR_SET_CHILD_SUBREAPER = 36
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
exit_code = subprocess.call(sys.argv[1:])
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
print(os.times().children_user + os.times().children_system)
sys.exit(exit_code)
"""


@dataclass(frozen=True)
class Measurement:
    """The result and the cost of one command."""

    exit_code: int
    lines: list[tuple[float, str]]  # seconds since the start, and a line of output
    wall_s: float
    cpu_s: float
    peak_mib: float  # proportional set size of all processes together, sampled at least once a second


def measure(command: Sequence[str], directory: Path, environment: Mapping[str, str]) -> Measurement:
    """Run a command in a directory, and wait for all its descendants."""
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    started = time.monotonic()
    with (
        subprocess.Popen([sys.executable, "-c", _SUBREAPER, *command], cwd=directory, env=environment, **streams) as process,
        ThreadPoolExecutor() as threads,
    ):
        peak_mib = threads.submit(_sample_peak_mib, process)
        lines = [(time.monotonic() - started, line) for line in process.stdout]
    wall_s, cpu_s = lines.pop()
    return Measurement(process.returncode, lines, wall_s, float(cpu_s), peak_mib.result())


def cpu_seconds(pid: int) -> float:
    """Return the CPU time that a running process has used so far."""
    user, system = Path(f"/proc/{pid}/stat").read_text().split()[13:15]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def _sample_peak_mib(process: subprocess.Popen[str]) -> float:
    peak_kib = 0
    interval_s = 0.1  # a run of two seconds would otherwise end before its peak is seen
    while process.poll() is None:
        peak_kib = max(peak_kib, _process_tree_kib(process.pid))
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(interval_s)
        interval_s = min(interval_s * 1.05, 1)
    return peak_kib / 1024


def _process_tree_kib(pid: int | str) -> int:
    try:
        lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
        children = [child for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()]
    except OSError:  # the process has exited
        return 0
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) + sum(map(_process_tree_kib, children))
