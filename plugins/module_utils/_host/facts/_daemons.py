# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for subsystems that inspect a host's processes and TCP services."""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, List, Literal, Optional, Pattern, Tuple, TypedDict, TypeVar

from ..annotated import Annotated
from ..parsers import listening, ps
from ..parsers._parsed import Parsed
from . import _parts, _shared
from ._context import Evidence, Missing, first_line


class Connection(TypedDict):
    server: Annotated[str, "The server as address:port."]
    address: Annotated[str, "Its address or name."]
    port: Annotated[int, "Its TCP port."]
    result: Annotated[
        Literal["open", "refused", "timeout", "unreachable", "unresolved", "no_tool"],
        "open, refused (nothing is listening), timeout, unreachable (no route), unresolved (unknown name) or no_tool (nothing to test "
        "with).",
    ]


T = TypeVar("T")

PROCESSES = "agent.processes"
_SOCKETS = "underlay.sockets"

# Printed by process listings when /proc is mounted with hidepid.
_HIDDEN = re.compile(r"^.*\bhidepid\b.*$", re.MULTILINE)
_REFUSED = re.compile(r"[Cc]onnection refused|\brefused\b")
_TIMED_OUT = re.compile(r"[Tt]imed out|TIMEOUT")
_SECOND_ROUND = 2


def processes(evidence: Evidence) -> Optional[List[ps.Process]]:
    """The relevant processes, or None if unavailable. The list may be incomplete if the kernel hides some."""
    # The exit code comes from the end of the pipeline. No output on either stream means no such process.
    found = evidence.read_optional(PROCESSES, _shared.parse_ps, accept=(0, 1))
    output = evidence.output(PROCESSES)
    complaint = first_line(output.stderr) if output is not None else ""
    if found is None or (not found and complaint):
        if complaint:
            evidence.note_missing(f"{PROCESSES}: {complaint}")
        return None
    if hides(evidence, PROCESSES):
        evidence.mark_truncated(PROCESSES)
    return found


def hides(evidence: Evidence, item: str) -> bool:
    """Whether the kernel hid processes from this command. Notes a gap if so."""
    output = evidence.output(item)
    said = _HIDDEN.search((output.stderr or "") if output is not None else "")
    if said is not None:
        evidence.note_missing(f"{item}: {first_line(said.group())}")
    return said is not None


def commands(evidence: Evidence) -> Optional[List[str]]:
    """Command lines of the relevant processes, or None if unavailable."""
    found = processes(evidence)
    return None if found is None else [process["command"] for process in found]


def running(evidence: Evidence, pattern: Pattern[str]) -> Optional[bool]:
    """Whether any command line matches the pattern; None if the processes are unknown."""
    found = commands(evidence)
    if found is not None and any(pattern.search(command) for command in found):
        return True
    # It may be in the truncated part of the list.
    return None if found is None or PROCESSES in evidence.cut else False


def silence(evidence: Evidence, item: str) -> Optional[str]:
    """Why a TCP exchange got no answer: refused, timeout, or silent (connected, but no reply).

    None when there was an answer, or when it is not known (nothing was collected, or the host has no tool for TCP).
    """
    output = evidence.output(item)
    if output is None or output.state not in ("ok", "failed") or (output.stdout or "").strip():
        return None
    said = output.stderr or ""
    if _REFUSED.search(said):
        return "refused"
    if _TIMED_OUT.search(said):
        return "timeout"
    # `say` exits silently with 0 or 1 if it connected but got no reply.
    return "silent" if not said.strip() and output.exit_code in (0, 1) else None


def takes_connections(evidence: Evidence, item: str, runs: Optional[bool], port: Optional[int], usual: Tuple[int, ...]) -> Optional[bool]:
    """Interpret a refused connection: False if the service is not listening, None if it may be listening on another address.

    port    the configured port; None if unknown
    usual   the default for this service
    """
    ports = (port, *usual)
    listed = _listeners(evidence)
    found = next((one for one in listed or () if one["port"] in ports), None)
    if found is not None:
        evidence.note_missing(f"{item} was refused, but something is listening on {found['address']} port {found['port']}")
        return None
    # All of these services run on Java, so a Java listener on another address may be the service.
    nowhere = listed is not None and _SOCKETS not in evidence.cut and (port or not any(_may_be_java(one) for one in listed))
    if runs is False or nowhere:
        return False
    evidence.note_missing(f"{item} was refused, and the service's listen address is unknown")
    return None


def _may_be_java(socket: listening.Socket) -> bool:
    return not socket["owners"] or any(owner["name"] in (None, "java") for owner in socket["owners"])


def _listeners(evidence: Evidence) -> Optional[List[listening.Socket]]:
    """Listening TCP sockets in the host's own namespace; None if unknown."""
    if evidence.output(_SOCKETS) is None:
        evidence.items.remove(_SOCKETS)
        return None
    try:
        found = _parts.read(evidence, _SOCKETS, _parts.parts(evidence, _SOCKETS).get(""), listening.parse)
    except Missing:
        return None
    return None if found is None else [one for one in found if one["protocol"] == "tcp"]


def optional(evidence: Evidence, item: str, parse: Callable[[str], Parsed[T]]) -> Optional[T]:
    """Data from a supplementary command. Returns None, without noting a gap, if it was not run or got no answer."""
    output = evidence.output(item)
    if output is None:
        evidence.items.remove(item)
        return None
    if not (output.stdout or "").strip():
        return None
    return evidence.read_optional(item, parse, accept=None)


def attempts(evidence: Evidence, item: str) -> Optional[List[Dict[str, Any]]]:
    """The result of connecting to each server, or None without a second round."""
    if evidence.output(item, _SECOND_ROUND) is None:
        evidence.items.remove(item)
        return None
    found = evidence.read_optional(item, _shared.parse_connect, _SECOND_ROUND, accept=None, empty_is_known=False)
    if found is None:
        return None
    return [
        {
            "server": f"{one['host']}:{one['port']}",
            "address": one["host"].strip("[]"),
            "port": one["port"],
            "result": one["result"],
        }
        for one in found
    ]
