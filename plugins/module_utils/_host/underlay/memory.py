# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the host's memory, and the swap usage of each process."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, share, subsystem
from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..services.daemons import PROCESSES, hides_processes
from ..services.programs import identify_program, parse_ps
from .kernel_files import RESOURCES, read_resources


class Swapped(TypedDict):
    """A process with memory in swap."""

    pid: Annotated[int, "PID."]
    bytes: Annotated[int, "Swapped memory of the process, in bytes."]
    program: Annotated[str | None, "The program type, as in processes; null for other programs."]


class Memory(TypedDict):
    """Memory usage."""

    total_bytes: Annotated[int | None, "Total memory, in bytes."]
    available_bytes: Annotated[
        int | None,
        "Memory available without swapping, in bytes; before Linux 3.14, free memory plus buffers and cache.",
    ]
    available_ratio: Annotated[float | None, "available_bytes as a share of total_bytes (0 to 1)"]
    swap_total_bytes: Annotated[int | None, "Size of all swap space, in bytes."]
    swap_free_bytes: Annotated[int | None, "Unused swap space, in bytes."]
    services_swapped_bytes: Annotated[int | None, "Swapped memory of the agent, API, ZooKeeper and Cassandra together, in bytes."]
    swapped: Annotated[list[Swapped] | None, "Processes with swapped memory, the largest first; null if not requested."]


_MEMINFO_LINE = re.compile(r"([A-Za-z0-9_()]{1,40}):\s+([0-9]{1,20})( kB)?")
_STATUS_LINE = re.compile(r"(?:/proc/([0-9]{1,10})/status:)?([A-Za-z][A-Za-z0-9_]{0,40}):(?:\t(.*))?")
_SIZE = re.compile(r"([0-9]{1,18}) kB")
_KIBIBYTE = 1024
_SERVICES = ("agent", "cluster", "tomcat", "zookeeper", "cassandra")


@subsystem("memory", [RESOURCES, PROCESSES])
def build(evidence: Evidence) -> Memory:
    """Build the memory facts from /proc/meminfo and the swap usage of each process.

    Raises:
        Missing: /proc/meminfo was not collected or cannot be parsed.
    """
    text = read_resources(evidence).get("/proc/meminfo")
    if text is None:
        raise Missing(f"{RESOURCES} does not include /proc/meminfo", RESOURCES)
    memory = evidence.unwrap(RESOURCES, parse_meminfo(text), allow_empty=False)
    available = _available_bytes(memory)
    swapped = _swapped_processes(evidence)
    return Memory(
        total_bytes=memory.get("MemTotal"),
        available_bytes=available,
        available_ratio=share(available, memory.get("MemTotal")),
        swap_total_bytes=memory.get("SwapTotal"),
        swap_free_bytes=memory.get("SwapFree"),
        services_swapped_bytes=None if swapped is None else _services_swapped_bytes(swapped),
        swapped=swapped,
    )


def _available_bytes(memory: dict[str, int]) -> int | None:
    """Return MemAvailable from the parsed /proc/meminfo, an estimate before Linux 3.14, or None if neither is possible."""
    if "MemAvailable" in memory:
        return memory["MemAvailable"]
    if "MemFree" not in memory or "Cached" not in memory:
        return None
    return memory["MemFree"] + memory["Cached"] + memory.get("Buffers", 0)


def _services_swapped_bytes(swapped: list[Swapped]) -> int:
    """Sum the swapped memory of MidoNet's agent and API, ZooKeeper and Cassandra."""
    return sum(process["bytes"] for process in swapped if process["program"] in _SERVICES)


def _swapped_processes(evidence: Evidence) -> list[Swapped] | None:
    """List the processes with swapped memory, the largest first.

    Returns:
        The processes, or None if they are unknown: swap usage was not collected, or none was found on a host that hides other users'
        processes.
    """
    section = evidence.sections(RESOURCES).get("swapped")
    if section is None:
        return None
    processes = evidence.parse_nonblank_section(RESOURCES, section, parse_proc_status) or []
    swapped = [process for process in processes if process["bytes"]]
    if not swapped:
        return None if hides_processes(evidence, RESOURCES) else []
    # The status files have no command lines, so take them from the list of processes.
    command_lines = {process["pid"]: process["command"] for process in parse_ps(evidence.stdout(PROCESSES)).data}
    for process in swapped:
        process["program"] = identify_program(command_lines.get(process["pid"], ""))
    return sorted(swapped, key=lambda process: (-process["bytes"], process["pid"]))


def parse_meminfo(text: str) -> Parsed[dict[str, int]]:
    """Parse /proc/meminfo into a mapping from the kernel's field names to values, converting sizes to bytes.

    Example input:
        MemTotal:       24684084 kB
        HugePages_Total:       0
    """
    scan = Scan(text)
    memory: dict[str, int] = {}
    for line, stripped in scan.complete_lines():
        if field := _MEMINFO_LINE.fullmatch(stripped):
            name, amount, unit = field.groups()
            memory[name] = int(amount) * _KIBIBYTE if unit else int(amount)
        else:
            scan.reject(line)
    return scan.result(memory, understood=bool(memory))


def parse_proc_status(text: str) -> Parsed[list[Swapped]]:
    """Parse the swap usage of processes from their /proc/PID/status files.

    The text may hold whole files or selected lines, with or without the path that `grep -H` adds:

        Name:   java
        Pid:    1440
        VmSwap:     2048 kB
        /proc/1440/status:VmSwap:     2048 kB

    Returns:
        The processes that have a PID and a VmSwap line (kernel threads have none), in the order printed. `program` is left None.
    """
    scan = Scan(text)
    processes: list[Swapped] = []
    pid: int | None = None
    has_fields = False
    for line, stripped in scan.complete_lines():
        field = _STATUS_LINE.fullmatch(stripped)
        if field is None:
            scan.reject(line)
            continue
        has_fields = True
        pid_in_path, name, value = field.groups("")
        if pid_in_path:
            pid = int(pid_in_path)
        elif name == "Name":
            pid = None  # the next process begins, and its "Pid" line is still to come
        elif name == "Pid":
            pid = maybe_integer(value.strip())
        if name == "VmSwap" and pid is not None and (size := _SIZE.fullmatch(value.strip())):
            processes.append(Swapped(pid=pid, bytes=int(size[1]) * _KIBIBYTE, program=None))
    return scan.result(processes, understood=has_fields)
