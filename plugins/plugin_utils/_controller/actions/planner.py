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
import signal
import socket
import threading
import time
from collections.abc import Callable, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import msgspec

from ..fleet.known_messages import known_messages
from ..run.check_config import collection_edges
from ..run.jobs import Result, Step
from ..run.playbooks import steps_of
from ..run.state import Invocation, RunState
from ..topology import progress
from . import assignments
from .current_run import private_file, save_outcome

_SOCKET = "planner"
_WATCHDOG_S = 0.2


class PlannerLost(Exception):
    """The process has ended before its run."""


def start(invocation: Invocation, ansible_pid: int) -> None:
    """Fork the planner of a new run. It ends with its last stage, with Ansible, or when another run begins."""
    address = private_file(_SOCKET)
    address.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        _at_address(listener.bind)
        listener.listen()
        inode = address.stat().st_ino
        if os.fork():
            return
        try:
            _detach(keep=listener.fileno())
            threading.Thread(target=_exit_with_run, args=(ansible_pid, inode), daemon=True).start()
            gc.disable()  # facts and topology are millions of objects that live to the end; stages that make garbage collect it
            _Planner(invocation).serve(listener)
        finally:
            os._exit(0)


def next_step(results: Mapping[str, Result], say: Callable[[str], None]) -> assignments.PlannerReply:
    """Pass on the results of the last step, and print the planner's lines until it has the next step. Raises PlannerLost."""
    with contextlib.suppress(OSError, json.JSONDecodeError), socket.socket(socket.AF_UNIX) as connection:
        _at_address(connection.connect)
        connection.sendall(assignments.encode(results))
        for message in map(json.loads, connection.makefile("rb")):
            if not isinstance(message, str):
                return msgspec.convert(message, assignments.PlannerReply)
            say(message)
    raise PlannerLost("the process that plans the run has ended; the controller may be out of memory or disk space")


class _Planner:
    def __init__(self, invocation: Invocation) -> None:
        self._run = RunState(invocation, self._send)
        self._steps = steps_of(self._run)
        self._connection: socket.socket

    def serve(self, listener: socket.socket) -> None:
        run = self._run
        self._receive(listener)
        while step := self._plan():
            self._reply(assignments.PlannerReply(step, assignments.RunInfo.of(run), list(run.invocation.hosts), run.options.host_deadline))
            _warm_up()
            step.results = self._receive(listener)
        self._reply(assignments.PlannerReply())

    def _plan(self) -> Step | None:
        with progress.shown_by(self._send):  # anew for each step, so that the hosts' time does not make a computation seem slow
            return next(self._steps, None)

    def _receive(self, listener: socket.socket) -> dict[str, Result]:
        self._connection, _address = listener.accept()
        return msgspec.convert(json.loads(self._connection.makefile("rb").readline()), dict[str, Result])

    def _reply(self, reply: assignments.PlannerReply) -> None:
        save_outcome(self._run.outcome)
        self._send(reply)
        self._connection.close()

    def _send(self, message: object) -> None:
        try:
            self._connection.sendall(assignments.encode(message))
        except OSError:  # the task was interrupted, and no stage may go on without it
            os._exit(1)


@cache
def _warm_up() -> None:
    """Compile the checks while the hosts run their first step. The stage that needs them reports any error."""
    with contextlib.suppress(Exception):
        collection_edges()
        known_messages()


def _at_address(operation: Callable[[str], Any]) -> None:
    """Bind or connect by a relative path, because the address of a socket can only be about 100 bytes long."""
    address, working_directory = private_file(_SOCKET), Path.cwd()
    os.chdir(address.parent)
    try:
        operation(address.name)
    finally:
        os.chdir(working_directory)


def _detach(keep: int) -> None:
    """Let go of Ansible's signal handlers, terminal and pipes. The descriptors stay in use, because inherited objects refer to them."""
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    inherited = {int(path.name) for path in Path("/dev/fd").iterdir()}
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in inherited - {keep, nothing}:
        os.dup2(nothing, descriptor)


def _exit_with_run(ansible_pid: int, inode: int) -> None:
    """End this process and its children when Ansible has gone, or the socket has been removed or replaced."""
    with contextlib.suppress(OSError):
        while private_file(_SOCKET).stat().st_ino == inode:
            os.kill(ansible_pid, 0)
            time.sleep(_WATCHDOG_S)
    os.killpg(0, signal.SIGKILL)
