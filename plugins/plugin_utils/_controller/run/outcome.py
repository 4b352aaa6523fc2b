# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a run has come to. This needs only the standard library, because it must also carry the news that a package is missing."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


@dataclass
class Outcome:
    """The results that the tasks check and verdict present."""

    record: str = ""  # its path
    layers: dict[str, str] = field(default_factory=dict)  # by role, a line with the counts of its findings
    is_final: bool = False
    error: dict[str, Any] | None = None  # the task result of an error that has ended the run
    tool_errors: list[str] = field(default_factory=list)  # crashes that it has survived
    verdict: str = ""  # such as "healthy"; empty if the playbook gives none
    fails: bool | None = None  # whether the exit code is 2; None until a stage has decided
    changed: bool = False
    summary: str = ""  # the last line
    message: str = ""  # the same with the causes: AWX shows the last task's message as the result of a job
    affected_host: str = ""  # the one that Ansible is to mark as failed
    artifacts: dict[str, Any] = field(default_factory=dict)  # for the next job of a workflow in AWX
    screen_file: str = ""
    guard: dict[str, Any] = field(default_factory=dict)  # of a role that is used alone: its findings, and what else fails a host
