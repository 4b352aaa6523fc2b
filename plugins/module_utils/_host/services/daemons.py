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
    """The result of one TCP connection attempt from the host to a server."""

    server: Annotated[str, "The server as address:port."]
    address: Annotated[str, "Its address or name."]
    port: Annotated[int, "Its TCP port."]
    result: Annotated[
        ConnectResult,
        "open, refused (nothing is listening), timeout, unreachable (no route), unresolved (unknown name) or no_tool (nothing to test "
        "with).",
    ]


# Why a TCP exchange got no response. "silent" means that it connected, but nothing came back.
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
    """Return the host's collected processes, or None if they could not be listed.

    If the kernel hides other users' processes (hidepid), the list is marked as truncated, so that a missing process proves nothing.
    """
    # The exit code comes from the end of the pipeline. No output on either stream means no such process.
    processes = evidence.read_optional(PROCESSES, parse_ps, accept=(0, 1))
    if not processes and evidence.error_line(PROCESSES):
        evidence.note_error_line(PROCESSES)
        return None
    if processes is not None and hides_processes(evidence, PROCESSES):
        evidence.incomplete_commands.add(PROCESSES)
    return processes


def hides_processes(evidence: Evidence, command_id: str) -> bool:
    """Return whether a command warned that /proc is mounted with hidepid, and if so, mark the facts as incomplete."""
    warning = _HIDEPID_WARNING.search(evidence.stderr(command_id))
    if warning is None:
        return False
    evidence.note_gap(f"{command_id}: {first_line(warning.group())}", command_id)
    return True


def is_running(evidence: Evidence, program: str) -> bool | None:
    """Return whether a program is running on the host, or None if that is unknown.

    Args:
        program: A name that identify_program() returns, such as "zookeeper".
    """
    processes = read_processes(evidence)
    if processes is None:
        return None
    if any(identify_program(process["command"]) == program for process in processes):
        return True
    # It may be in the truncated part of the list.
    return None if PROCESSES in evidence.incomplete_commands else False


def no_response_reason(evidence: Evidence, command_id: str) -> NoResponse | None:
    """Return why a command's TCP request got no response: "refused", "timeout" or "silent" (connected, but no reply).

    The result is None if there was a response, or if the reason is unknown, as when the command was not collected or the host has no tool
    for TCP connections.
    """
    output = evidence.output(command_id)
    if output is None or output.state not in FINISHED or evidence.stdout(command_id).strip():
        return None
    errors = evidence.stderr(command_id)
    if _REFUSED.search(errors):
        return "refused"
    if _TIMED_OUT.search(errors):
        return "timeout"
    # The collector's TCP client, `say`, exits silently with 0 or 1 if it connected but got no reply.
    if not errors.strip() and output.exit_code in (0, 1):
        return "silent"
    return None


def describe_no_response(no_response: NoResponse | None, running: bool | None) -> str | None:
    """Return a clause for messages that says why a request to a local service got no response.

    The result is None if no failure is known, or if the service is not running, which is explanation enough.
    """
    if no_response is None or running is False:
        return None
    return NO_RESPONSE_CLAUSES[no_response]


def refusal_is_conclusive(
    evidence: Evidence, command_id: str, running: bool | None, configured_port: int | None, default_ports: tuple[int, ...]
) -> bool:
    """Return whether a refused local connection proves that the service is not listening.

    The service might instead listen on an address or port that was not tried. In that case, the facts are marked as incomplete.

    Args:
        command_id: The command whose connection was refused.
        running: Whether the service's process exists; None if unknown.
        configured_port: The port in the service's configuration; None if unknown.
    """
    listeners = _tcp_listeners(evidence)
    for listener in listeners or ():
        if listener["port"] in (configured_port, *default_ports):
            evidence.note_gap(
                f"{command_id} was refused, but something is listening on {listener['address']} port {listener['port']}", command_id
            )
            return False
    if running is False:
        return True
    if listeners is not None and _SOCKETS not in evidence.incomplete_commands:
        # All of these services run on Java, so if the port is unknown, any Java listener may be the service.
        may_use_other_port = not configured_port and any(map(_may_be_java, listeners))
        if not may_use_other_port:
            return True
    evidence.note_gap(f"{command_id} was refused, and the service's listen address is unknown", command_id)
    return False


def _may_be_java(socket: listening.Socket) -> bool:
    """Return whether a listening socket belongs to a Java process or to an unknown one."""
    return not socket["owners"] or any(owner["name"] in (None, "java") for owner in socket["owners"])


def _tcp_listeners(evidence: Evidence) -> list[listening.Socket] | None:
    """Return the listening TCP sockets in the host's own network namespace, or None if they are unknown."""
    if not evidence.was_collected(_SOCKETS):
        return None
    try:
        own_namespace = evidence.sections(_SOCKETS).get("")  # the unnamed section, before the first header
    except Missing:
        return None
    sockets = evidence.parse_nonblank_section(_SOCKETS, own_namespace, listening.parse)
    if sockets is None:
        return None
    return [socket for socket in sockets if socket["protocol"] == "tcp"]


def read_connections(evidence: Evidence, command_id: str) -> list[Connection] | None:
    """Return the results of a command's TCP connection tests, one for each server.

    The tests run in the second collection round. The result is None if they did not run or their output is unusable.
    """
    if not evidence.was_collected(command_id, round_number=2):
        return None
    return evidence.read_optional(command_id, parse_connect, round_number=2, accept=None, allow_empty=False)


@memoised
def parse_connect(text: str) -> Parsed[list[Connection]]:
    """Parse the output of the collector's `connect` function, which prints one line for each TCP connection attempt.

    Example:
        connect 10.20.0.12 2181 open
        connect 10.20.0.13 2181 refused Connection refused
    """
    scan = Scan(text)
    attempts: list[Connection] = []
    for line, stripped in nonblank(text):
        attempt = _parse_connect_line(stripped)
        if attempt:
            attempts.append(attempt)
        elif line.terminated:
            scan.reject(line)
        else:
            scan.truncated = True
    return scan.result(attempts, understood=bool(attempts))


def _parse_connect_line(line: str) -> Connection | None:
    """Parse a line such as "connect 10.20.0.12 2181 open", or return None if its form or its result is not recognised."""
    match = _CONNECT_LINE.fullmatch(line)
    if match is None:
        return None
    host, port, result = match.groups()
    if result not in get_args(ConnectResult):
        return None
    return Connection(server=f"{host}:{int(port)}", address=host.strip("[]"), port=int(port), result=cast(ConnectResult, result))


def server_list(setting: object, default_port: int) -> list[str] | None:
    """Parse a setting that lists servers into "address:port" strings, or return None if it is unset or not a string."""
    if not isinstance(setting, str):
        return None
    return midolman_conf.servers(setting, default_port)


def max_heap_bytes(environment: Mapping[str, str]) -> int | None:
    """Return MAX_HEAP_SIZE from the variables of a JVM's start script, in bytes.

    The result is None if the variable is unset or is not a size such as "2048M".
    """
    size = _JAVA_SIZE.fullmatch(environment.get("MAX_HEAP_SIZE", "").strip())
    if size is None:
        return None
    number, unit = size.groups()
    return int(number) * _SIZE_UNITS[unit.lower()]
