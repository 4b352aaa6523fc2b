# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Memory usage, and swap usage per process."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, share, subsystem
from ..services import shared
from ..services.daemons import PROCESSES, hides_processes
from ..services.programs import identify_program
from . import meminfo, proc_status
from .kernel_files import RESOURCES, read_resources


class Swapped(TypedDict):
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


_SERVICES = ("agent", "cluster", "tomcat", "zookeeper", "cassandra")


@subsystem("memory", [RESOURCES, PROCESSES])
def build(evidence: Evidence) -> Memory:
    """The totals of /proc/meminfo, and the processes that are swapped out."""
    text = read_resources(evidence).get("/proc/meminfo")
    if text is None:
        raise Missing(f"{RESOURCES} does not include /proc/meminfo")
    memory = evidence.take(RESOURCES, meminfo.parse(text), empty_is_known=False)
    available = _available_bytes(memory)
    swapped = _swapped_processes(evidence)
    return Memory(
        total_bytes=memory["total_bytes"],
        available_bytes=available,
        available_ratio=share(available, memory["total_bytes"]),
        swap_total_bytes=memory["swap_total_bytes"],
        swap_free_bytes=memory["swap_free_bytes"],
        services_swapped_bytes=None if swapped is None else _bytes_of_services(swapped),
        swapped=swapped,
    )


def _available_bytes(memory: meminfo.Memory) -> int | None:
    """MemAvailable, or an estimate of it before Linux 3.14."""
    if memory["available_bytes"] is not None:
        return memory["available_bytes"]
    if memory["free_bytes"] is None or memory["cached_bytes"] is None:
        return None
    return memory["free_bytes"] + memory["cached_bytes"] + (memory["buffers_bytes"] or 0)


def _bytes_of_services(swapped: list[Swapped]) -> int:
    return sum(process["bytes"] for process in swapped if process["program"] in _SERVICES)


def _swapped_processes(evidence: Evidence) -> list[Swapped] | None:
    """Processes with swapped memory, the largest first; an empty list when there is none."""
    section = evidence.sections(RESOURCES).get("swapped")
    if section is None:
        return None
    statuses = evidence.parse_section_if_any(RESOURCES, section, proc_status.parse) or []
    swapped = [
        Swapped(pid=status["pid"], bytes=status["swapped_bytes"], program=None)
        for status in statuses
        if status["pid"] is not None and status["swapped_bytes"]
    ]
    if not swapped:
        return None if hides_processes(evidence, RESOURCES) else []
    # The status files have no command lines, so take them from the list of processes.
    command_lines = {process["pid"]: process["command"] for process in shared.parse_ps(evidence.stdout(PROCESSES)).data}
    for process in swapped:
        process["program"] = identify_program(command_lines.get(process["pid"], ""))
    return sorted(swapped, key=lambda process: (-process["bytes"], process["pid"]))
