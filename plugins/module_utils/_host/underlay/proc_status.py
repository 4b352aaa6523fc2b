# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/proc/PID/status of one or several processes, whole or some of its lines, with or without the file's name that `grep -H` adds.

Name:   java
Pid:    1440
VmSwap:     2048 kB
/proc/1440/status:VmSwap:     2048 kB
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer, optional_int
from ..parsing.parsed import Parsed, blank


class Process(TypedDict):
    """One process. Missing fields are None, such as the memory of kernel threads."""

    pid: int | None
    name: str | None  # cut to 15 characters by the kernel
    parent_pid: int | None
    threads: int | None
    resident_bytes: int | None
    swapped_bytes: int | None
    locked_bytes: int | None


_LINE = re.compile(r"(?:/proc/([0-9]{1,10})/status:)?([A-Za-z][A-Za-z0-9_]{0,40}):(?:\t(.*))?")
_SIZE = re.compile(r"([0-9]{1,18}) kB")
_SIZES = {"VmRSS": "resident_bytes", "VmSwap": "swapped_bytes", "VmLck": "locked_bytes"}
_NUMBERS = {"Pid": "pid", "PPid": "parent_pid", "Threads": "threads"}
_KIBIBYTE = 1024


def parse(text: str) -> Parsed[list[Process]]:
    """The processes in the order of the text; a "Name" or another file's name begins the next."""
    scan = Scan(text)
    processes: list[Process] = []
    previous_pid = ""
    for line, stripped in scan.complete_lines():
        match = _LINE.fullmatch(stripped)
        if match is None:
            scan.reject(line)
            continue
        pid, name, value = match.groups("")
        starts_process = pid != previous_pid if pid else name == "Name"
        if starts_process or not processes:
            processes.append({**blank(Process), "pid": optional_int(pid)})
        previous_pid = pid
        _update_process(processes[-1], name, value.strip())
    return scan.result(processes, understood=bool(processes))


def _update_process(process: Process, name: str, value: str) -> None:
    if name == "Name":
        process["name"] = value or None
    elif name in _NUMBERS:
        process[_NUMBERS[name]] = maybe_integer(value)  # type: ignore[literal-required]
    elif name in _SIZES:
        size = _SIZE.fullmatch(value)
        process[_SIZES[name]] = int(size.group(1)) * _KIBIBYTE if size else None  # type: ignore[literal-required]
