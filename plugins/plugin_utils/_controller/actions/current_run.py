# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Share the run's outcome, and the name of its OpenStack cloud, between tasks.

Each task runs in a separate process, so both are stored in files in Ansible's local temporary directory.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible import constants

from ..run.errors import EarlyEnd, NotBegun, UserError
from ..run.outcome import RunOutcome

_DEFERRED = "deferred.json"  # the outcome of a run whose failure awaits the playbook `verdict`
_KEEP_RESULT = "keep-result"
_OUTCOME = "outcome.json"
_RUNNING = "running"  # exists from a run's first task until its exit code is decided
# The error that ends the run. Its space is reserved when the run begins, because the error may be that the disk is full.
_ERROR = "error.json"
_RESERVED = b" " * 16384

# A callback may add functions for Ansible's main process to call after a signal, when no other cleanup runs.
before_analysis: list[Callable[[], object]] = []  # before the process is replaced with the playbook analyse
before_exit: list[Callable[[str], None]] = []  # with the message that ends the run


def keep_result() -> None:
    """Make the saved outcome include the result. It is left out by default, because a large fleet's takes megabytes."""
    with contextlib.suppress(OSError):  # the run will report the full disk
        private_file(_KEEP_RESULT).touch()


def begin_run(outcome: RunOutcome) -> None:
    """Forget any earlier run of the same playbook, and save the first outcome of a new one. Raises EarlyEnd."""
    for name in (_OUTCOME, _ERROR):
        private_file(name).unlink(missing_ok=True)
    write_private(private_file(_ERROR), _RESERVED)
    save_outcome(outcome)
    write_private(private_file(_RUNNING), b"")


def end_run() -> None:
    """Note that the run's exit code is decided."""
    with contextlib.suppress(OSError):
        private_file(_RUNNING).unlink()


def is_running() -> bool:
    """Return whether a run has begun, and its exit code is not decided yet."""
    return private_file(_RUNNING).exists()


def save_outcome(outcome: RunOutcome) -> None:
    """Save the run's outcome for later tasks. Raises EarlyEnd."""
    if not private_file(_KEEP_RESULT).exists():
        outcome = replace(outcome, result=None)
    write_private(private_file(_OUTCOME), json.dumps(vars(outcome)).encode())


def save_error(result: dict[str, Any]) -> None:
    """End the run with this task result, unless an earlier error has ended it. This works on a full disk too."""
    if _load_error():
        return
    file = private_file(_ERROR)
    with contextlib.suppress(OSError):  # the verdict task will notice that there is no final outcome
        file.touch()
        with file.open("r+b") as stream:
            stream.write(json.dumps(result).encode().ljust(len(_RESERVED)))


def load_outcome() -> RunOutcome:
    """Load the outcome so far of the most recently started run.

    Raises:
        NotBegun: No run has been started.
    """
    error = _load_error()
    try:
        outcome = RunOutcome(**json.loads(private_file(_OUTCOME).read_bytes()))
    except FileNotFoundError:
        if not error:
            raise_if_unwritable()
            raise NotBegun("no record was opened: a run cannot begin in the middle, or without the tag always") from None
        outcome = RunOutcome()
    return replace(outcome, is_final=True, error=error) if error else outcome


def defer(outcome: RunOutcome) -> None:
    """Keep a failed run's outcome beyond later runs. An earlier one that was kept stays. Raises EarlyEnd."""
    if not load_deferred():
        write_private(private_file(_DEFERRED), json.dumps(vars(replace(outcome, defers_failure=False, result=None))).encode())


def load_deferred() -> RunOutcome | None:
    """Return the outcome that defer() has kept, if any."""
    file = private_file(_DEFERRED)
    return RunOutcome(**json.loads(file.read_bytes())) if file.exists() else None


def forget_latest(variables: Mapping[str, Any], template: Callable[[Any], Any]) -> None:
    """Remove the link to the latest record, whose JUnit report would otherwise be taken for that of a run that cannot begin."""
    # Imported late, because that is slow and most runs begin.
    from ..run.options import read_one, record_dir  # noqa: PLC0415
    from ..run.record_dir import unlink_latest  # noqa: PLC0415

    with contextlib.suppress(UserError):  # no earlier run can have used an invalid directory
        unlink_latest(record_dir(read_one("midonet_record_dir", variables, template) or ""))


def _load_error() -> dict[str, Any] | None:
    try:
        return dict(json.loads(private_file(_ERROR).read_bytes()))
    except OSError, ValueError:  # the file is blank until there is an error
        return None


def write_private(file: Path, data: bytes) -> None:
    """Write a file in Ansible's temporary directory atomically, so that no task reads half of it. Raises EarlyEnd."""
    draft = private_file(f"draft-{os.getpid()}")
    try:
        draft.write_bytes(data)
        draft.replace(file)
    except OSError as error:
        with contextlib.suppress(OSError):
            draft.unlink()
        raise EarlyEnd(
            f"Ansible's temporary directory {draft.parent.parent} cannot be written: {error.strerror}. "
            "Free some space, or set ANSIBLE_LOCAL_TEMP to another disk"
        ) from error


def raise_if_unwritable() -> None:
    """Raise EarlyEnd if Ansible's temporary directory takes no more files."""
    write_private(private_file("write-test"), _RESERVED)


def save_inventory_error(reason: str) -> None:
    """Remember that the inventory plugin has failed. By default, Ansible only warns, and goes on without its hosts."""
    with contextlib.suppress(EarlyEnd):  # the run will report the full disk
        write_private(private_file("inventory-error"), reason.encode(errors="replace"))


def inventory_error() -> str:
    """Return why the inventory plugin has failed, or "" if it has not."""
    file = private_file("inventory-error")
    return file.read_text(encoding="utf-8") if file.exists() else ""


def is_lockstep(strategy: str) -> bool:
    """Return whether a play's strategy finishes each task on all hosts before it begins the next."""
    return not str(strategy).endswith(("free", "host_pinned"))  # also with the prefix of a collection, or of Mitogen


def choose_cloud(name: str) -> None:
    """Make the rest of the run log in with this entry of clouds.yaml."""
    write_private(private_file("cloud"), name.encode())


def chosen_cloud() -> str:
    """Return the name of the clouds.yaml entry that the inventory selected, or else OS_CLOUD; empty if neither is set."""
    try:
        return private_file("cloud").read_text(encoding="utf-8")
    except FileNotFoundError:
        return os.environ.get("OS_CLOUD", "")


def private_file(name: str) -> Path:
    """Return the path of a temporary file that all processes of the run share, and that Ansible removes when it exits."""
    return Path(constants.DEFAULT_LOCAL_TMP) / f"midonet-{name}"
