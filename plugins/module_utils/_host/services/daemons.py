# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for subsystems that inspect a host's services: their processes, ports and settings."""

from __future__ import annotations

import re
from typing import Literal, Mapping, TypedDict, cast, get_args

from ..agent import midolman_conf
from ..annotated import Annotated
from ..evidence import FINISHED, Evidence, Missing, first_line
from ..parsing.lines import Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed
from ..underlay import listening
from .programs import Process, identify_program, parse_ps

ConnectResult = Literal["open", "refused", "timeout", "unreachable", "unresolved", "no_tool"]


class Connection(TypedDict):
    server: Annotated[str, "The server as address:port."]
    address: Annotated[str, "Its address or name."]
    port: Annotated[int, "Its TCP port."]
    result: Annotated[
        ConnectResult,
        "open, refused (nothing is listening), timeout, unreachable (no route), unresolved (unknown name) or no_tool (nothing to test "
        "with).",
    ]


# Why a TCP exchange got no answer; silent means connected, but no reply.
NoResponse = Literal["refused", "timeout", "silent"]
NO_RESPONSE_CLAUSES = {
    "refused": "the local connection was refused",
    "timeout": "the local connection timed out",
    "silent": "the local request got no reply",
}

PROCESSES = "agent.processes"
_SOCKETS = "underlay.sockets"

# Printed by process listings when /proc is mounted with hidepid.
_HIDEPID_WARNING = re.compile(r"^.*\bhidepid\b.*$", re.MULTILINE)
_CONNECT_LINE = re.compile(r"connect (\S+) ([0-9]{1,5}) ([a-z_]+)(?: .*)?")
_SIZE_UNITS = {"": 1, "k": 1024, "m": 1024**2, "g": 1024**3, "t": 1024**4}
_JAVA_SIZE = re.compile(r"([0-9]{1,15})([kKmMgGtT]?)")  # 2048M, 6g, 512k, or bytes
_REFUSED = re.compile(r"[Cc]onnection refused|\brefused\b")
_TIMED_OUT = re.compile(r"[Tt]imed out|TIMEOUT")


def read_processes(evidence: Evidence) -> list[Process] | None:
    """The relevant processes, or None if unavailable. The list may be incomplete if the kernel hides some."""
    # The exit code comes from the end of the pipeline. No output on either stream means no such process.
    processes = evidence.read_optional(PROCESSES, parse_ps, accept=(0, 1))
    if not processes and evidence.error_line(PROCESSES):
        evidence.note_error_line(PROCESSES)
        return None
    if processes is not None and hides_processes(evidence, PROCESSES):
        evidence.truncated.add(PROCESSES)
    return processes


def hides_processes(evidence: Evidence, command_id: str) -> bool:
    """Whether the kernel hid processes from this command. Notes a gap if so."""
    warning = _HIDEPID_WARNING.search(evidence.stderr(command_id))
    if warning is None:
        return False
    evidence.note_gap(f"{command_id}: {first_line(warning.group())}")
    return True


def is_running(evidence: Evidence, program: str) -> bool | None:
    """Whether a process of this program exists; None if that is unknown."""
    processes = read_processes(evidence)
    if processes is None:
        return None
    if any(identify_program(process["command"]) == program for process in processes):
        return True
    # It may be in the truncated part of the list.
    return None if PROCESSES in evidence.truncated else False


def no_response_reason(evidence: Evidence, command_id: str) -> NoResponse | None:
    """Why a TCP exchange got no answer.

    None when there was an answer, or when it is not known (nothing was collected, or the host has no tool for TCP).
    """
    output = evidence.output(command_id)
    if output is None or output.state not in FINISHED or evidence.stdout(command_id).strip():
        return None
    errors = evidence.stderr(command_id)
    if _REFUSED.search(errors):
        return "refused"
    if _TIMED_OUT.search(errors):
        return "timeout"
    # `say` exits silently with 0 or 1 if it connected but got no reply.
    if not errors.strip() and output.exit_code in (0, 1):
        return "silent"
    return None


def describe_no_response(no_response: NoResponse | None, running: bool | None) -> str | None:
    """Return why a probe failed, as a clause. Return None if it did not, or if the server is stopped."""
    if no_response is None or running is False:
        return None
    return NO_RESPONSE_CLAUSES[no_response]


def refusal_is_conclusive(
    evidence: Evidence, command_id: str, running: bool | None, configured_port: int | None, default_ports: tuple[int, ...]
) -> bool:
    """Whether a refused connection proves that the service is not listening. Notes a gap if it may listen on another address."""
    listeners = _tcp_listeners(evidence)
    for listener in listeners or ():
        if listener["port"] in (configured_port, *default_ports):
            evidence.note_gap(f"{command_id} was refused, but something is listening on {listener['address']} port {listener['port']}")
            return False
    if running is False:
        return True
    if listeners is not None and _SOCKETS not in evidence.truncated:
        # All of these services run on Java, so if the port is unknown, any Java listener may be the service.
        may_use_other_port = not configured_port and any(map(_may_be_java, listeners))
        if not may_use_other_port:
            return True
    evidence.note_gap(f"{command_id} was refused, and the service's listen address is unknown")
    return False


def _may_be_java(socket: listening.Socket) -> bool:
    return not socket["owners"] or any(owner["name"] in (None, "java") for owner in socket["owners"])


def _tcp_listeners(evidence: Evidence) -> list[listening.Socket] | None:
    """Listening TCP sockets in the host's own namespace; None if unknown."""
    if not evidence.was_collected(_SOCKETS):
        return None
    try:
        own_namespace = evidence.sections(_SOCKETS).get("")
    except Missing:
        return None
    sockets = evidence.parse_section_if_any(_SOCKETS, own_namespace, listening.parse)
    if sockets is None:
        return None
    return [socket for socket in sockets if socket["protocol"] == "tcp"]


def read_connections(evidence: Evidence, command_id: str) -> list[Connection] | None:
    """The result of connecting to each server, or None without a second round."""
    if not evidence.was_collected(command_id, round_number=2):
        return None
    return evidence.read_optional(command_id, parse_connect, round_number=2, accept=None, empty_is_known=False)


@memoised
def parse_connect(text: str) -> Parsed[list[Connection]]:
    """Read the lines of the collector's own `connect` function.

    connect 10.20.0.12 2181 open
    connect 10.20.0.13 2181 refused Connection refused
    """
    scan = Scan(text)
    attempts: list[Connection] = []
    for line, stripped in nonblank(text):
        attempt = _connection(stripped)
        if attempt:
            attempts.append(attempt)
        elif line.terminated:
            scan.reject(line)
        else:
            scan.truncated = True
    return scan.result(attempts, understood=bool(attempts))


def _connection(line: str) -> Connection | None:
    match = _CONNECT_LINE.fullmatch(line)
    if match is None or match[3] not in get_args(ConnectResult):
        return None
    host, port, result = match.groups()
    return Connection(server=f"{host}:{int(port)}", address=host.strip("[]"), port=int(port), result=cast(ConnectResult, result))


def server_list(setting: object, default_port: int) -> list[str] | None:
    """The servers that a setting names, as address:port; None if it is not set."""
    if not isinstance(setting, str):
        return None
    return midolman_conf.servers(setting, default_port)


def max_heap_bytes(environment: Mapping[str, str]) -> int | None:
    """The heap size among the variables of a JVM's start script; None if it is not set or is not a size."""
    size = _JAVA_SIZE.fullmatch(environment.get("MAX_HEAP_SIZE", "").strip())
    return int(size[1]) * _SIZE_UNITS[size[2].lower()] if size else None
