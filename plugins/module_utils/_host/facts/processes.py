# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Processes of MidoNet, its dependencies and conflicting services."""

from __future__ import annotations

import re
from typing import (
    Dict,
    List,
    Literal,
    Optional,
    Pattern,
    TypedDict,
)

from ..annotated import Annotated
from ..parsers._memo import memoised
from . import _daemons
from ._context import Evidence, Missing, sections_by_name
from ._kernel_files import RESOURCES

State = Literal["normal", "stopped", "blocked"]


class Process(TypedDict):
    program: Annotated[
        str,
        "Its type: agent, agent_minions, watchdog, cluster, tomcat, zookeeper, cassandra, bgpd, ovs_vswitchd, neutron_ovs_agent or qemu.",
    ]
    pid: Annotated[int, "PID."]
    parent_pid: Annotated[int | None, "The parent's PID; null if not shown."]
    age_s: Annotated[int | None, "How long it has been running, in seconds."]
    state: Annotated[
        State | None,
        "stopped by a signal (T), blocked in the kernel, usually by a disk (D), or normal; null if the record does not show it.",
    ]


COMMANDS = (_daemons.PROCESSES, RESOURCES)
GROUPS = ()


def _main_class(name: str) -> Pattern[str]:
    """A pattern that finds a Java class of any package in a command line."""
    return re.compile(rf"(?:^|\s)(?:[a-z0-9_]{{1,40}}\.)+{name}(?:\s|$)")


# The first match wins. Programs are identified only by executable name or Java main class.
_EXECUTABLES = (
    ("watchdog", re.compile(r"wdog")),
    ("bgpd", re.compile(r"bgpd")),
    ("ovs_vswitchd", re.compile(r"ovs-vswitchd")),
    ("neutron_ovs_agent", re.compile(r"neutron-openvswitch-agent")),
    ("qemu", re.compile(r"qemu(?:-system-\S+|-kvm)?|kvm")),
)
_MAIN_CLASSES = (
    ("agent", _main_class("Midolman")),
    ("agent_minions", _main_class("AgentServicesNode")),
    ("cluster", _main_class("ClusterNode")),
    ("tomcat", _main_class("Bootstrap")),
    ("zookeeper", _main_class("QuorumPeerMain")),
    ("zookeeper", _main_class("ZooKeeperServerMain")),
    ("cassandra", _main_class("CassandraDaemon")),
)
_STATE_LINE = re.compile(r"^/proc/([0-9]{1,10})/status:State:\s([TD]) ", re.MULTILINE)
_STATES: Dict[str, State] = {"T": "stopped", "D": "blocked"}
_JAVA_LAUNCHERS = ("java", "jsvc")
_INTERPRETER = re.compile(r"python[0-9.]*|sh|bash|dash|env")


def build(evidence: Evidence) -> List[Process]:
    """The processes of the programs that we know."""
    listing = _daemons.read_processes(evidence)
    if listing is None:
        raise Missing(evidence.describe_gaps())
    halted = _halted(evidence)
    processes = []
    for process in listing:
        program = identify_program(process["command"])
        if program:
            pid = process["pid"]
            state = None if halted is None else halted.get(pid, "normal")
            processes.append(Process(program=program, pid=pid, parent_pid=process["parent_pid"], age_s=process["age_s"], state=state))
    return processes


def _halted(evidence: Evidence) -> Optional[Dict[int, State]]:
    """The state of each process that cannot run, by PID; None if they were not listed."""
    section = sections_by_name(evidence.stdout(RESOURCES)).get("halted")
    if section is None:
        return None
    return {int(pid): _STATES[letter] for pid, letter in _STATE_LINE.findall(section.text)}


@memoised
def identify_program(command_line: str) -> Optional[str]:
    """The kind of program that has this command line; None if it is of no interest."""
    # Later arguments prove nothing: qemu's guests may be called anything.
    file_names = [word.rsplit("/", 1)[-1] for word in command_line.split(None, 2)[:2]]
    if not file_names:
        return None
    executable = file_names[0]
    if executable in _JAVA_LAUNCHERS:
        return next((program for program, pattern in _MAIN_CLASSES if pattern.search(command_line)), None)
    if _INTERPRETER.fullmatch(executable):
        # A script runs as its interpreter's first argument.
        executable = file_names[-1]
    return next((program for program, pattern in _EXECUTABLES if pattern.fullmatch(executable)), None)
