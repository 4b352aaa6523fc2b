# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Handle a signal, or an exit of Ansible, in the middle of a run. This works with every callback.

Ansible runs no task after either, so its main process reports the end itself.
"""

from __future__ import annotations

import atexit
import contextlib
import json
import multiprocessing
import os
import shutil
import signal
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from types import FrameType
from typing import Any, NoReturn

from ansible import constants

from .. import RUN_FAILED
from ..record.record import Record, RecordError
from ..run import errors
from ..run.outcome import RunOutcome
from . import early_end, planner
from .current_run import before_analysis, before_exit, is_running, load_outcome

_COLLECTIONS_PATH = Path(__file__).parents[7]


@contextlib.contextmanager
def handlers() -> Iterator[None]:
    """Install the handlers for signals and for an exit, and then put the previous ones back."""
    is_under_nohup = signal.getsignal(signal.SIGHUP) == signal.SIG_IGN
    with contextlib.ExitStack() as restore:
        for number in (signal.SIGINT, signal.SIGTERM, *(() if is_under_nohup else (signal.SIGHUP,))):
            previous = signal.getsignal(number)
            signal.signal(number, partial(_on_signal, os.getpid(), previous))
            restore.callback(signal.signal, number, previous)
        restore.callback(atexit.unregister, atexit.register(partial(_on_exit, os.getpid())))
        yield


def _on_signal(main_pid: int, previous_handler: Any, number: int, frame: FrameType | None) -> None:
    """End the run, or else pass the signal on. Workers inherit this handler."""
    if os.getpid() == main_pid and is_running():
        _interrupt(signal.Signals(number))
    if callable(previous_handler):
        previous_handler(number, frame)
    elif previous_handler == signal.SIG_DFL:
        signal.signal(number, signal.SIG_DFL)
        signal.raise_signal(number)


def _on_exit(main_pid: int) -> None:
    """Report a run that Ansible has given up, for example because the kernel killed one of its workers."""
    if os.getpid() == main_pid and is_running():
        outcome = load_outcome()
        planner.kill(outcome)
        message = early_end.conclude(outcome.error or errors.ended_early("Ansible stopped before the run had ended"))["msg"]
        _print(f"ERROR: {message}")


def _interrupt(number: signal.Signals) -> NoReturn:
    """Stop all processes of the run and say so. Then diagnose what was collected, or else exit with 4.

    The process is replaced or ended at once, because the signal may have caught it in any state, even halfway through a fork.
    """
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    for repeated in (signal.SIGTERM, signal.SIGHUP):  # `timeout` signals its child, and then the whole process group
        signal.signal(repeated, signal.SIG_IGN)
    for worker in multiprocessing.active_children():
        _kill_worker(worker)
    outcome = load_outcome()
    planner.kill(outcome)
    is_ctrl_c = number == signal.SIGINT
    signal_text = "Ctrl-C" if is_ctrl_c else number.name
    reason = f"interrupted by {signal_text}"
    message = early_end.conclude(errors.ended_early(reason))["msg"]
    # This comes first, because a CI system sends SIGKILL a few seconds later.
    _print(f"\n{message}")
    if _can_diagnose(outcome):
        _print("diagnosing what was collected; press Ctrl-C again to quit" if is_ctrl_c else "diagnosing what was collected")
        _remove_temporary_directory()
        _become_analysis(outcome.record)
    for report in before_exit:
        report(message)
    _remove_temporary_directory()
    os._exit(RUN_FAILED)


def _can_diagnose(outcome: RunOutcome) -> bool:
    """Return whether the run was collecting for a diagnosis. The analysis of a complete record could end with exit code 0."""
    if not (outcome.latest_in and outcome.record):
        return False
    try:
        return Record.open(outcome.record).run.is_interrupted
    except RecordError:
        return False


def _become_analysis(record: str) -> NoReturn:
    """Replace this process with the playbook analyse, which uses the checks and waivers that were saved in the record."""
    for prepare in before_analysis:
        prepare()
    with contextlib.suppress(OSError):
        for stream in (0, 1, 2):
            os.set_inheritable(stream, True)  # Ansible switches this off
    options = json.dumps({"midonet_record": record, "midonet_rules": "record"})
    command = [sys.executable, sys.argv[0], "midonet.diagnostics.analyse", "-i", "localhost,", "-e", options]
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(_COLLECTIONS_PATH), "ANSIBLE_INVENTORY_ENABLED": "host_list"}
    os.execve(sys.executable, command, {**os.environ, **settings})


def _kill_worker(worker: Any) -> None:
    """Kill an Ansible worker process, and terminate its connection to the host.

    SIGKILL is needed because a worker that has only just been forked would run its parent's handler for SIGTERM, and survive.
    """
    worker.kill()
    with contextlib.suppress(OSError):  # a worker that has only just been forked has no process group yet
        os.killpg(worker.pid, signal.SIGTERM)


def _remove_temporary_directory() -> None:
    shutil.rmtree(constants.DEFAULT_LOCAL_TMP, ignore_errors=True)


def _print(line: str) -> None:
    """Print a line without Ansible's display, whose lock the interrupted code may hold."""
    with contextlib.suppress(OSError):
        os.write(1, f"{line}\n".encode(errors="replace"))
