# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pass a step's jobs to Ansible's workers, and their results back, in one file per job.

Task arguments would also work, but Ansible recompiles a task's templates for every host.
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
from .current_run import private_file, write_private


class RunInfo(Struct):
    """The details of the run that a worker needs, so that it does not have to read the manifest, which can be large."""

    record: str = ""
    playbook: str = ""
    default_groups: list[str] = []  # for a host that is in none of the five MidoNet inventory groups
    skipped_commands: list[str] = []

    @classmethod
    def of(cls, run: RunState) -> RunInfo:
        """Extract the details that workers need from the planner's state."""
        return cls(run.outcome.record, run.invocation.playbook.name, list(run.invocation.default_groups), list(run.skipped_commands))


class PlannerReply(Struct):
    """The planner's reply to a request for the next step. `step` is None when the run has ended."""

    step: Step | None = None
    run: RunInfo = msgspec.field(default_factory=RunInfo)
    fleet: list[str] = []  # all hosts that later steps may need
    deadline_s: float = 0  # each host's time limit per collection round


class Assignment(Struct):
    """A job for one host, and later its result.

    Attributes:
        confirmation: The number of the confirmation round that the job belongs to; 0 outside confirmation.
        position: The job's index among the step's delegated jobs; None if the host runs it as a member of the play.
        result: None until the job has run.
    """

    run: RunInfo
    confirmation: int
    host: str
    job: Job
    position: int | None = None
    result: Result | None = None

    @classmethod
    def load(cls, host: str, position: int | None) -> Assignment | None:
        """Load the delegated job with index `position`, or the host's own job if that is None; return None if there is no such job."""
        file = _job_file(host, position)
        return _read(file) if file.exists() else None

    def save(self) -> None:
        """Write the assignment to its file, where the run's other processes can load it."""
        write_private(_job_file(self.host, self.position), encode(self))


def take_all() -> list[Assignment]:
    """Return the last step's assignments, and empty their directory for the next step.

    They are in the order of execution: first the jobs that ran in parallel, then the delegated ones.
    """
    directory = private_file("jobs")
    assignments = [_read(file) for file in sorted(directory.glob("*"))]
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    return assignments


def encode(message: object) -> bytes:
    """Encode a message as one line of JSON.

    msgspec's own encoder rejects Ansible's subclasses of str, and names that are not valid UTF-8. The hook `"".join` turns such a subclass
    into a plain str.
    """
    return json.dumps(msgspec.to_builtins(message, enc_hook="".join)).encode() + b"\n"


def _job_file(host: str, position: int | None) -> Path:
    """Return the path of a host's job file, or of the delegated job with index `position`. Delegated jobs sort last."""
    return private_file("jobs") / (f"host-{safe_name(host)}" if position is None else f"then-{position:05}")


def _read(file: Path) -> Assignment:
    return msgspec.convert(json.loads(file.read_bytes()), Assignment)
