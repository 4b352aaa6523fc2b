# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify a large cloud's intents in the background, while the run collects from the hosts."""

from __future__ import annotations

import json
import multiprocessing
import os
import threading
from collections.abc import Callable
from multiprocessing.connection import Connection

import msgspec

from ..analysis.analysis import Analysis
from ..analysis.intent_verification import violations_cache
from ..fleet.topology.problems import TopologyProblem, verify
from ..topology import progress
from .errors import log_internal_error


class Verification:
    """A forked process that verifies a record's intents in the background. The constructor starts it.

    The process sends JSON messages through a pipe: progress lines as strings, and finally the list of violations.
    """

    def __init__(self, analysis: Analysis) -> None:
        """Fork a process that verifies the intents of the record's topology, and reports back through a pipe."""
        self._topology = analysis.topology
        self._topology.rules.load()  # decode the chain rules once, before the fork, as both processes need them
        self._vm_names_at_start = dict(self._topology.directory.vms)
        self._messages, sender = multiprocessing.Pipe(duplex=False)
        self._process = multiprocessing.get_context("fork").Process(target=self._verify, args=(sender,), daemon=True)
        self._process.start()
        sender.close()

    def finish(self, analysis: Analysis, say: Callable[[str], None]) -> None:
        """Wait for the process, print its progress with `say`, and cache its result.

        The result is discarded if the topology or the VM names have changed since the process started. If the process has died, an internal
        error is logged. In both cases find_violations() later repeats the work.

        Args:
            analysis: The analysis of the record as it is now.
        """
        record = analysis.record
        try:
            while isinstance(message := json.loads(self._messages.recv_bytes()), str):
                if not self._messages.poll():  # skip a progress line if a newer message is waiting
                    say(message)
        except (EOFError, OSError):
            log_internal_error(str(record.path), "verifying the intents", ChildProcessError("its process ended without a result"))
            return
        finally:
            self._process.join()
        topology = analysis.topology
        if topology is self._topology and topology.directory.vms == self._vm_names_at_start:
            violations_cache(record, record).write(msgspec.convert(message, list[TopologyProblem]))

    def _verify(self, sender: Connection) -> None:
        """Verify the intents in the child process, and send the progress and the result to the parent."""

        def send(message: object) -> None:
            sender.send_bytes(json.dumps(msgspec.to_builtins(message)).encode())

        threading.Thread(target=_exit_with_parent, daemon=True).start()
        with progress.shown_by(send):
            send(verify(self._topology))


def _exit_with_parent() -> None:
    """Wait for the parent process to end and then exit, so that a killed run leaves no process behind."""
    if parent := multiprocessing.parent_process():
        parent.join()
        os._exit(1)
