# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The process that runs the stages of a run, and keeps its state in memory from one task to the next.

The first task forks it. Later tasks send it the results of a step, and get the lines to print and then the next step. Each message is a
line of JSON, on a socket in Ansible's private directory, which only the run's user can enter.
"""

from __future__ import annotations

import contextlib
import gc
import json
import os
import selectors
import shutil
import signal
import socket
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import msgspec

from ..analysis.check_config import collection_edges
from ..fleet.known_messages import known_messages
from ..playbooks.order import steps_of
from ..run.errors import EarlyEnd, ended_early
from ..run.jobs import Result, Step
from ..run.outcome import RunOutcome
from ..run.state import Invocation, RunState
from ..texts import sentence
from ..topology import progress
from . import assignments, watchdog
from .current_run import load_outcome, private_file, save_error, save_outcome

_SOCKET = "planner"
_RUN_CHECK_S = 0.2
_RECEIVE_BYTES = 1024 * 1024


def start(invocation: Invocation, ansible_pid: int) -> None:
    """Fork the planner, the background process that holds a new run's state and decides its steps.

    Later tasks reach it through a Unix socket. It exits after the last stage, when Ansible exits, or when another run begins.
    """
    address = private_file(_SOCKET)
    address.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        _call_with_socket_path(listener.bind)
        listener.listen()
        socket_inode = address.stat().st_ino
        outcome = load_outcome()
        if planner_pid := os.fork():
            save_outcome(replace(outcome, planner_pid=planner_pid))  # the planner saves nothing until this task has connected
            return
        try:
            _detach(keep=listener.fileno())
            threading.Thread(target=_exit_when_run_ends, args=(ansible_pid, socket_inode), daemon=True).start()
            # Facts and topology are millions of long-lived objects. Code that creates garbage runs the collector explicitly.
            gc.disable()
            _Planner(invocation, replace(outcome, planner_pid=os.getpid())).serve(listener)
        except EarlyEnd as error:
            save_error(ended_early(error))
        finally:
            os._exit(0)


def next_step(results: Mapping[str, Result], say: Callable[[str], None]) -> assignments.PlannerReply:
    """Send the last step's results to the planner process, and wait for its reply with the next step.

    Args:
        results: The result of each host's job, by inventory name.
        say: Prints the lines of text that the planner sends before its reply.

    Raises:
        EarlyEnd: The planner has exited without replying, or it hung and was killed.
    """
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(watchdog.BLOCKED_S)
        _call_with_socket_path(connection.connect)
        with contextlib.suppress(TimeoutError):  # the planner does not read, which the watchdog will report
            connection.sendall(assignments.encode(results))
        for message in _messages(connection):
            if isinstance(message, str):
                say(message)
            elif "progress" in message:
                progress.announce(message["progress"])
            elif "wait_s" not in message:
                return msgspec.convert(message, assignments.PlannerReply)
    raise EarlyEnd(
        sentence(
            (
                t"the process that plans the run has ended in the stage {load_outcome().stage}: "
                t"it was killed, or the controller is out of memory"
            ),
            t"the process that plans the run has ended: it was killed, or the controller is out of memory",
        )
    )


def kill(outcome: RunOutcome) -> None:
    """Kill the run's planner and its children, even if they hang."""
    if outcome.planner_pid and not outcome.is_final:
        with contextlib.suppress(OSError):
            os.killpg(outcome.planner_pid, signal.SIGKILL)


def _messages(connection: socket.socket) -> Iterator[Any]:
    """Yield the planner's messages until it closes the connection. Raises EarlyEnd if it hangs."""
    unfinished_line = b""
    wait_s = 0.0
    while True:
        _wait_for_data(connection, wait_s)
        data = connection.recv(_RECEIVE_BYTES)
        if not data:
            return
        *lines, unfinished_line = (unfinished_line + data).split(b"\n")
        for message in map(json.loads, lines):
            wait_s = message.get("wait_s", 0) if isinstance(message, dict) else 0
            yield message


def _wait_for_data(connection: socket.socket, announced_wait_s: float) -> None:
    """Wait until the planner sends something or exits. If it hangs, kill it and raise EarlyEnd."""
    observer = None
    with selectors.DefaultSelector() as selector:
        selector.register(connection, selectors.EVENT_READ)
        while not selector.select(watchdog.POLL_S):
            outcome = load_outcome()
            observer = observer or watchdog.Watchdog(outcome.planner_pid, announced_wait_s)
            if symptom := observer.poll(outcome.record):
                kill(outcome)
                raise EarlyEnd(
                    sentence(
                        t"the process that plans the run hung in the stage {outcome.stage}, and was stopped: {symptom}",
                        t"the process that plans the run hung, and was stopped: {symptom}",
                    )
                )


class _Planner:
    """The server in the planner process. It accepts one connection from each `plan` task."""

    def __init__(self, invocation: Invocation, outcome: RunOutcome) -> None:
        self._run = RunState(invocation, self._send, outcome=outcome)
        # The outcome is saved before each stage, so that the tasks know the record and the stage if this process dies.
        self._steps = steps_of(self._run, on_stage=lambda: save_outcome(self._run.outcome))
        self._connection: socket.socket

    def serve(self, listener: socket.socket) -> None:
        """Reply to each `plan` task with the next step, and finally with an empty reply that ends the run.

        Every request but the first brings the results of the previous step.
        """
        run = self._run
        self._receive_results(listener)
        while step := self._plan_next_step():
            self._reply(assignments.PlannerReply(step, assignments.RunInfo.of(run), list(run.invocation.hosts), run.options.host_deadline))
            _preload_checks()
            step.results = self._receive_results(listener)
        self._reply(assignments.PlannerReply())

    def _plan_next_step(self) -> Step | None:
        """Resume the run's stages until they yield the next step for the hosts; return None when they have finished."""
        # Restarted for each step, so that waiting for hosts is not timed as computation.
        with progress.shown_by(self._send_progress, on_wait=self._announce_wait):
            return next(self._steps, None)

    def _receive_results(self, listener: socket.socket) -> dict[str, Result]:
        """Wait for the next `plan` task to connect, and return the job results that it sends, by host."""
        self._connection, _address = listener.accept()
        return msgspec.convert(json.loads(self._connection.makefile("rb").readline()), dict[str, Result])

    def _reply(self, reply: assignments.PlannerReply) -> None:
        """Save the run's outcome so far, send the reply to the waiting task, and close its connection."""
        save_outcome(self._run.outcome)
        self._send(reply)
        self._connection.close()

    def _send_progress(self, text: str) -> None:
        self._send({"progress": text})

    def _announce_wait(self, seconds: float) -> None:
        self._send({"wait_s": seconds})

    def _send(self, message: object) -> None:
        """Send a line to print, progress, or a PlannerReply, to the waiting task. Exit the process if the task has gone."""
        try:
            self._connection.sendall(assignments.encode(message))
        except OSError:  # the task was interrupted, and no stage may go on without it
            os._exit(1)


@cache
def _preload_checks() -> None:
    """Load and cache the checks and the known log messages while the planner waits for the hosts' first step.

    Errors are ignored here, because the stage that needs the checks reports them.
    """
    with contextlib.suppress(Exception):
        collection_edges()
        known_messages()


def _call_with_socket_path(operation: Callable[[str], Any]) -> None:
    """Call a socket's bind() or connect() with the path of the planner's socket.

    The path is made relative, because the address of a Unix socket is limited to about 100 bytes.
    """
    address = private_file(_SOCKET)
    working_directory = Path.cwd()
    os.chdir(address.parent)
    try:
        operation(address.name)
    finally:
        os.chdir(working_directory)


def _detach(keep: int) -> None:
    """Detach the forked process from Ansible's signal handlers, terminal and pipes.

    All file descriptors except `keep` are redirected to /dev/null. They are not closed, because inherited objects still refer to them.
    """
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    inherited = {int(path.name) for path in Path("/dev/fd").iterdir()}
    devnull = os.open(os.devnull, os.O_RDWR)
    for descriptor in inherited - {keep, devnull}:
        os.dup2(devnull, descriptor)


def _exit_when_run_ends(ansible_pid: int, socket_inode: int) -> None:
    """Wait until Ansible exits or the planner's socket is removed or replaced, then kill this process and its children.

    A new run replaces the socket, which changes its inode.
    """
    address = private_file(_SOCKET)
    try:
        while address.stat().st_ino == socket_inode:
            os.kill(ansible_pid, 0)
            time.sleep(_RUN_CHECK_S)
    except ProcessLookupError:  # Ansible was killed before it could remove its temporary directory
        shutil.rmtree(address.parent, ignore_errors=True)
    except OSError:
        pass
    os.killpg(0, signal.SIGKILL)
