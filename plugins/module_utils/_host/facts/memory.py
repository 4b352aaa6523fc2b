# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Memory usage, and swap usage per process."""

from __future__ import annotations

from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import meminfo, proc_status
from . import _daemons, _parts, _shared
from ._context import Evidence, Missing
from .processes import program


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


ITEMS: Tuple[str, ...] = ("underlay.resources", "agent.processes")
GROUPS: Tuple[str, ...] = ()

_SERVICES = ("agent", "cluster", "tomcat", "zookeeper", "cassandra")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    text = _parts.resources(evidence).get("/proc/meminfo")
    if text is None:
        raise Missing("underlay.resources does not include /proc/meminfo")
    memory = evidence.take("underlay.resources", meminfo.parse(text), empty_is_known=False)
    total, available = memory["total_bytes"], memory["available_bytes"]
    if available is None and memory["free_bytes"] is not None and memory["cached_bytes"] is not None:
        available = memory["free_bytes"] + memory["cached_bytes"] + (memory["buffers_bytes"] or 0)
    swapped = _swapped(evidence)
    return {
        "total_bytes": total,
        "available_bytes": available,
        "available_ratio": round(available / total, 6) if total and available is not None else None,
        "swap_total_bytes": memory["swap_total_bytes"],
        "swap_free_bytes": memory["swap_free_bytes"],
        "services_swapped_bytes": None if swapped is None else sum(one["bytes"] for one in swapped if one["program"] in _SERVICES),
        "swapped": swapped,
    }


def _swapped(evidence: Evidence) -> Optional[List[Dict[str, Any]]]:
    """Processes with swapped memory, the largest first; an empty list when there is none."""
    part = _parts.parts(evidence, "underlay.resources").get("swapped")
    if part is None:
        return None
    found = _parts.read(evidence, "underlay.resources", part, proc_status.parse) or []
    swapped = [process for process in found if process["pid"] is not None and process["swapped_bytes"]]
    if not swapped:
        return None if _daemons.hides(evidence, "underlay.resources") else []
    # These files have no command lines, so take them from agent.processes.
    output = evidence.output("agent.processes")
    known = {process["pid"]: process["command"] for process in _shared.parse_ps(output.stdout or "").data} if output is not None else {}
    entries = [
        {"pid": process["pid"], "bytes": process["swapped_bytes"], "program": program(known.get(process["pid"] or 0, ""))}
        for process in swapped
    ]
    return sorted(entries, key=lambda entry: (-int(entry["bytes"] or 0), int(entry["pid"] or 0)))
