# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse process lists, and identify the program that each process runs."""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Line, Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed

_EXECUTABLES = (
    ("watchdog", re.compile(r"wdog")),
    ("bgpd", re.compile(r"bgpd")),
    ("ovs_vswitchd", re.compile(r"ovs-vswitchd")),
    ("neutron_ovs_agent", re.compile(r"neutron-openvswitch-agent")),
    ("qemu", re.compile(r"qemu(?:-system-\S+|-kvm)?|kvm")),
)
_MAIN_CLASSES = {
    "Midolman": "agent",
    "AgentServicesNode": "agent_minions",
    "ClusterNode": "cluster",
    "Bootstrap": "tomcat",
    "QuorumPeerMain": "zookeeper",
    "ZooKeeperServerMain": "zookeeper",
    "CassandraDaemon": "cassandra",
}
_JAVA_LAUNCHER = re.compile(r"java[0-9.-]*|jsvc(?:\.exec)?")
_JAVA_CLASS = re.compile(r"(?:[a-z0-9_]{1,40}\.)+([A-Z]\w*)")
_INTERPRETER = re.compile(r"python[0-9.]*|sh|bash|dash|env")


@memoised
def identify_program(command_line: str) -> str | None:
    """Identify the program behind a command line, such as "agent", "zookeeper" or "qemu", or return None if it is of no interest.

    Only the executable, the script or the Java main class counts. Other arguments prove nothing: a monitoring tool, for example, names the
    class that it watches.
    """
    words = command_line.split()
    if not words:
        return None
    file_names = [word.rsplit("/", 1)[-1] for word in words[:2]]
    executable = file_names[0]
    if _JAVA_LAUNCHER.fullmatch(executable):
        return _MAIN_CLASSES.get(_main_class(words[1:]))
    if _INTERPRETER.fullmatch(executable):
        # A script runs as its interpreter's first argument.
        executable = file_names[-1]
    for program, pattern in _EXECUTABLES:
        if pattern.fullmatch(executable):
            return program
    return None


def _main_class(arguments: list[str]) -> str:
    """Find the main class among a JVM's arguments and return it without its package, or "" if none is named, as with -jar."""
    for argument in arguments:
        if argument == "-jar":
            break
        if java_class := _JAVA_CLASS.fullmatch(argument):
            return java_class[1]
    return ""


# --- ps


class Process(TypedDict):
    """One process."""

    pid: int
    parent_pid: int | None  # None if the listing has no PPID column
    age_s: int | None  # seconds since it was started
    command: str  # the command line, without the arguments that redaction removed


_PROCESS = re.compile(r"[ \t]*([0-9]{1,10})[ \t]+([0-9]{1,10})[ \t]+([0-9:-]{1,20})[ \t]+(\S.*)", re.DOTALL)
_COMMAND_COLUMNS = ("COMMAND", "CMD", "ARGS")
_AGE = re.compile(r"(?:(?:([0-9]{1,6})-)?([0-9]{1,2}):)?([0-9]{1,2}):([0-9]{2})")


@memoised
def parse_ps(text: str) -> Parsed[list[Process]]:
    """Parse the output of `ps -e -o pid= -o ppid= -o etime= -o args=` into processes, in order.

    In this format, a truncated last line is kept if its first three columns are complete. Other formats (`ps -ef`, `ps aux`, busybox) are
    accepted if a heading names the columns and the command line comes last.

    Example:
        1432     1  4-02:13:55 /usr/bin/wdog -- java … org.midonet.midolman.Midolman
    """
    scan = Scan(text)
    processes: list[Process] = []
    heading: list[str] = []
    for line, stripped in nonblank(text):
        if "PID" in stripped:
            words = stripped.split()
            if words[:3] == ["PID", "PPID", "ELAPSED"]:  # the heading of the default columns
                continue
            if not processes and line.terminated and _is_heading(words):  # only above the first process
                heading = words
                continue
        process = _parse_named_columns(heading, line) if heading else _parse_default_columns(line.text)
        if process is None:
            scan.reject(line)
        else:
            processes.append(process)
    return scan.result(processes, understood=bool(processes))


def _is_heading(words: list[str]) -> bool:
    """Return whether these words are a `ps` heading that has a PID column and ends with the command line."""
    return "PID" in words and words[-1] in _COMMAND_COLUMNS


def _parse_default_columns(line: str) -> Process | None:
    """Parse a line of "PID PPID ELAPSED COMMAND…", the format that the collector requests, or return None for another line."""
    match = _PROCESS.fullmatch(line)
    if match is None:
        return None
    pid, parent_pid, elapsed, command = match.groups()
    return Process(pid=int(pid), parent_pid=int(parent_pid), age_s=_parse_elapsed_s(elapsed), command=command.rstrip())


def _parse_named_columns(heading: list[str], line: Line) -> Process | None:
    """Parse a line of `ps` by the column names in its heading, or return None if the line is malformed or truncated.

    Only the last column, the command line, may contain spaces.
    """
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
    return Process(pid=pid, parent_pid=parent_pid, age_s=_parse_elapsed_s(columns.get("ELAPSED", "")), command=words[-1].rstrip())


def _parse_elapsed_s(text: str) -> int | None:
    """Convert an elapsed time from `ps`, "[[days-]hours:]minutes:seconds", to seconds, or return None for any other text."""
    match = _AGE.fullmatch(text)
    if match is None:
        return None
    days, hours, minutes, seconds = map(int, match.groups("0"))
    return ((days * 24 + hours) * 60 + minutes) * 60 + seconds
