# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hand the jobs of a step to Ansible's workers, and their results back, through a file for each job.

Task arguments would do, but Ansible compiles a task's templates again for each host.
"""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import msgspec
from msgspec import Struct

from ..record.names import safe_name
from ..run.jobs import Job, Result, Step
from ..run.state import RunState
from .current_run import private_file


class RunInfo(Struct):
    """What a worker needs to know of the run. It does not read the manifest, which can be large."""

    record: str = ""
    playbook: str = ""
    default_groups: list[str] = []  # of a host that is in none of the five
    skipped_commands: list[str] = []

    @classmethod
    def of(cls, run: RunState) -> RunInfo:
        return cls(run.outcome.record, run.invocation.playbook.name, list(run.invocation.default_groups), list(run.skipped_commands))


class PlannerReply(Struct):
    """The planner's reply. It has no step at the end of the run."""

    step: Step | None = None
    run: RunInfo = msgspec.field(default_factory=RunInfo)
    fleet: list[str] = []  # all hosts that later steps may need
    deadline_s: float = 0  # for a host in each round


class Assignment(Struct):
    """A job for one host."""

    run: RunInfo
    confirmation: int
    host: str
    job: Job
    position: int | None = None  # among the jobs that run by delegation
    result: Result | None = None

    @classmethod
    def load(cls, host: str, position: int | None) -> Assignment | None:
        """Return the job at this position, or else the host's own; None if there is no such job."""
        file = _file_of(host, position)
        return _read(file) if file.exists() else None

    def save(self) -> None:
        _file_of(self.host, self.position).write_bytes(encode(self))


def take_all() -> list[Assignment]:
    """Return the assignments of the last step in the order in which they ran, and make room for those of the next."""
    directory = private_file("jobs")
    taken = list(map(_read, sorted(directory.glob("*"))))
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    return taken


def encode(message: object) -> bytes:
    """Return a line of JSON. msgspec's own encoder refuses Ansible's subclasses of str, and names that are not UTF-8."""
    return json.dumps(msgspec.to_builtins(message, enc_hook="".join)).encode() + b"\n"


def _file_of(host: str, position: int | None) -> Path:
    return private_file("jobs") / (f"host-{safe_name(host)}" if position is None else f"then-{position:05}")


def _read(file: Path) -> Assignment:
    return msgspec.convert(json.loads(file.read_bytes()), Assignment)
