# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the processes of MidoNet, its dependencies and conflicting services."""

from __future__ import annotations

import re
from typing import Literal, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, sections_by_name, subsystem
from ..parsing.parsed import blank
from ..services import daemons
from ..services.programs import identify_program
from ..underlay.kernel_files import RESOURCES

State = Literal["normal", "stopped", "blocked"]


class Process(TypedDict):
    """A process of MidoNet, a dependency or a conflicting service."""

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
    entered_by: Annotated[str | None, "The command that runs a tool in this service's container; null if none was found."]


class AgentProcess(TypedDict):
    """The processes of the agent and its watchdog."""

    running: Annotated[bool | None, "An agent process is running; null on hosts without an agent."]
    count: Annotated[int | None, "Agent processes (count)."]
    pid: Annotated[int | None, "PID of the newest agent."]
    uptime_s: Annotated[int | None, "Uptime of the newest agent, in seconds."]
    watchdog: Annotated[bool | None, "The watchdog is running."]


_STATE_LINE = re.compile(r"^/proc/([0-9]{1,10})/status:State:\s([TD]) ", re.MULTILINE)
_CONTAINER_LINE = re.compile(r"^([0-9]{1,10}) ((?:docker|podman|nsenter|setpriv) .*)\n", re.MULTILINE)
_STATES: dict[str, State] = {"T": "stopped", "D": "blocked"}


@subsystem("processes", [daemons.PROCESSES, RESOURCES])
def build(evidence: Evidence) -> list[Process]:
    """List the host's processes that belong to MidoNet, its dependencies or conflicting services.

    A process in a container also gets the command that enters the container (docker, podman, nsenter or setpriv).

    Raises:
        Missing: The process list is unavailable.
    """
    listing = daemons.read_processes(evidence)
    if listing is None:
        raise Missing.because_of(evidence.gaps)
    halted_states = _read_halted_states(evidence)
    container_commands = {int(pid): command for pid, command in _CONTAINER_LINE.findall(evidence.stdout(RESOURCES))}
    processes = []
    for process in listing:
        program = identify_program(process["command"])
        if not program:
            continue
        pid = process["pid"]
        processes.append(
            Process(
                program=program,
                pid=pid,
                parent_pid=process["parent_pid"],
                age_s=process["age_s"],
                state=None if halted_states is None else halted_states.get(pid, "normal"),
                entered_by=container_commands.get(pid),
            )
        )
    return processes


def _read_halted_states(evidence: Evidence) -> dict[int, State] | None:
    """Return the state of each stopped (T) or blocked (D) process by PID, or None if the states were not collected."""
    section = sections_by_name(evidence.stdout(RESOURCES)).get("halted")
    if section is None:
        return None
    return {int(pid): _STATES[letter] for pid, letter in _STATE_LINE.findall(section.text)}


def read_agent_process(evidence: Evidence) -> AgentProcess:
    """Find the agent and its watchdog in the host's process list.

    The PID and uptime are those of the newest agent. Every field is None if the processes could not be listed.
    """
    processes = daemons.read_processes(evidence)
    if processes is None:
        return blank(AgentProcess)
    jvms = {process["pid"]: process for process in processes if identify_program(process["command"]) == "agent"}
    # A child of the agent has the same command line between fork and exec.
    agents = [process for process in jvms.values() if process["parent_pid"] not in jvms]
    newest = min(agents, key=lambda process: process["age_s"] or 0, default=None)
    has_watchdog = any(identify_program(process["command"]) == "watchdog" for process in processes)
    # A process that was not found may be in the truncated part of the list.
    list_is_complete = daemons.PROCESSES not in evidence.incomplete_commands
    return AgentProcess(
        running=bool(agents) if agents or list_is_complete else None,
        count=len(agents) if list_is_complete else None,
        pid=newest["pid"] if newest else None,
        uptime_s=newest["age_s"] if newest else None,
        watchdog=has_watchdog if has_watchdog or list_is_complete else None,
    )
