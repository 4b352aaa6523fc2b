# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The outcome of a run.

This module uses only the standard library, because an outcome must also be able to report that an import has failed.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


@dataclass
class RunOutcome:
    """The results of a run, which the `plan` and `verdict` tasks present to the user."""

    record: str = ""  # the record's path; empty until one is open
    analyse_command: str = ""  # analyses what the run has collected, should it end early
    junit_file: str = ""  # set once the run has replaced any earlier report there
    latest_in: str = ""  # if the run is to end with a JUnit report in a new record, the directory of the link "latest"
    planner_pid: int = 0
    stage: str = ""  # the name of the stage that began last
    layers: dict[str, str] = field(default_factory=dict)  # by role, its result in one line
    is_final: bool = False
    error: dict[str, Any] | None = None  # the task result of an error that has ended the run
    tool_errors: list[str] = field(default_factory=list)  # crashes of our own code that the run survived
    verdict: str = ""  # such as "healthy"; empty if the playbook gives none
    fails: bool | None = None  # whether the exit code is 2; None until a stage has decided
    changed: bool = False
    summary: str = ""  # the last line of the run's output
    message: str = ""  # AWX shows the last task's message as the result of a job
    planning_host: str = ""  # the host of the run's first task
    failing_hosts: list[str] = field(default_factory=list)  # those that Ansible should mark as failed, if not the planning host
    defers_failure: bool = False  # the playbook `verdict` fails in place of this run
    fleet_verdict: dict[str, Any] = field(default_factory=dict)  # the variable midonet_verdict
    artifacts: dict[str, Any] = field(default_factory=dict)  # for the next job of a workflow in AWX
    result: object = None  # the diagnosis, or the playbook's other answer, as plain data for the callback json
    screen_file: str = ""
    guarded_layers: list[str] = field(default_factory=list)  # the layers of a role in the user's own playbook
    guards: dict[str, Any] = field(default_factory=dict)  # for each of them, the findings and other data that decide which hosts fail
