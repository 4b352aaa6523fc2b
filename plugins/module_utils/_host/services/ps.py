# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ps -e -o pid= -o ppid= -o etime= -o args=`: processes with their age.

1432     1  4-02:13:55 /usr/bin/wdog -- java … org.midonet.midolman.Midolman

Also other columns below a heading that names them, the command line last: `ps -ef`, `ps aux`, busybox.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Line, Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Process(TypedDict):
    """One process."""

    pid: int
    parent_pid: int | None  # None without that column
    age_s: int | None  # seconds since it was started
    command: str  # the command line, with what was scrubbed left out


_PROCESS = re.compile(r"[ \t]*([0-9]{1,10})[ \t]+([0-9]{1,10})[ \t]+([0-9:-]{1,20})[ \t]+(\S.*)", re.DOTALL)
_COMMANDS = ("COMMAND", "CMD", "ARGS")
_AGE = re.compile(r"(?:(?:([0-9]{1,6})-)?([0-9]{1,2}):)?([0-9]{1,2}):([0-9]{2})")


def parse(text: str) -> Parsed[list[Process]]:
    """The processes in the tool's order. A truncated last line counts if its first three columns are complete."""
    scan = Scan(text)
    processes: list[Process] = []
    heading: list[str] = []
    for line, stripped in nonblank(text):
        if "PID" in stripped:
            words = stripped.split()
            if words[:3] == ["PID", "PPID", "ELAPSED"]:
                continue
            if not processes and line.terminated and _is_heading(words):
                heading = words
                continue
        process = _from_columns(heading, line) if heading else _from_our_format(line.text)
        if process is None:
            scan.reject(line)
        else:
            processes.append(process)
    return scan.result(processes, understood=bool(processes))


def _is_heading(words: list[str]) -> bool:
    return "PID" in words and words[-1] in _COMMANDS


def _from_our_format(line: str) -> Process | None:
    match = _PROCESS.fullmatch(line)
    if match is None:
        return None
    pid, parent_pid, elapsed, command = match.groups()
    return Process(pid=int(pid), parent_pid=int(parent_pid), age_s=_age_s(elapsed), command=command.rstrip())


def _from_columns(heading: list[str], line: Line) -> Process | None:
    """Read a line below a heading. Only the last column may have blanks in it."""
    words = line.text.split(None, len(heading) - 1)
    if len(words) < len(heading) or not line.terminated:
        return None
    columns = dict(zip(heading, words))
    pid = maybe_integer(columns["PID"])
    parent_pid = maybe_integer(columns.get("PPID", ""))
    if pid is None or pid < 0:
        return None
    if "PPID" in columns and parent_pid is None:
        return None
    return Process(pid=pid, parent_pid=parent_pid, age_s=_age_s(columns.get("ELAPSED", "")), command=words[-1].rstrip())


def _age_s(text: str) -> int | None:
    """Seconds of [[days-]hours:]minutes:seconds; None for anything else."""
    match = _AGE.fullmatch(text)
    if match is None:
        return None
    days, hours, minutes, seconds = map(int, match.groups("0"))
    return ((days * 24 + hours) * 60 + minutes) * 60 + seconds
