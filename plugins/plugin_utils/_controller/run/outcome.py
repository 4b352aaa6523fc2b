# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The outcome of a run.

This module uses only the standard library, because an outcome must also be able to report that a Python package is missing.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


@dataclass
class RunOutcome:
    """The results of a run, which the `check` and `verdict` tasks present to the user."""

    record: str = ""  # the record's path; empty until one is open
    analyse_command: str = ""  # analyses what the run has collected, should it end early
    junit_file: str = ""  # set once the run has replaced any earlier report there
    latest_in: str = ""  # if the run is to end with a JUnit report in a new record, the directory of the link "latest"
    planner_pid: int = 0
    stage: str = ""  # the name of the stage that began last
    layers: dict[str, str] = field(default_factory=dict)  # by role, a line with the counts of its findings
    is_final: bool = False
    error: dict[str, Any] | None = None  # the task result of an error that has ended the run
    tool_errors: list[str] = field(default_factory=list)  # crashes of our own code that the run survived
    verdict: str = ""  # such as "healthy"; empty if the playbook gives none
    fails: bool | None = None  # whether the exit code is 2; None until a stage has decided
    changed: bool = False
    summary: str = ""  # the last line of the run's output
    message: str = ""  # the summary and the causes: AWX shows the last task's message as the result of a job
    affected_host: str = ""  # the host that Ansible should mark as failed
    artifacts: dict[str, Any] = field(default_factory=dict)  # for the next job of a workflow in AWX
    result: object = None  # the diagnosis, or the playbook's other answer, as plain data for the callback json
    screen_file: str = ""
    guard: dict[str, Any] = field(default_factory=dict)  # for a standalone role, the findings and other data that decide which hosts fail
