# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify a snapshot's intents, and cache the result in the record."""

from __future__ import annotations

import json
import multiprocessing
import os
import threading
from collections.abc import Callable
from multiprocessing.connection import Connection

import msgspec

from ..fleet.topology.problems import TopologyProblem, verify
from ..record.cache import Cache
from ..record.record import Record
from ..topology import progress
from ..topology.model import Topology
from . import cache_keys
from .errors import log_internal_error
from .host_facts import topology_of

LARGE_CLOUD_PORTS = 200  # the promises of a smaller one take under a second


def is_large_run(record: Record, topology: Topology) -> bool:
    """Whether the run asks the hosts of a cloud whose promises are slow to verify."""
    return record.run.playbook.collects and len(topology.ports) >= LARGE_CLOUD_PORTS


def verified(snapshot: Record, run: Record, topology: Topology) -> list[TopologyProblem]:
    """Return the violations of a snapshot's intents. snapshot: the run itself, or one of its confirmation passes."""
    return _cache(snapshot, run).get_or_compute(lambda: verify(topology))


def is_verified(record: Record) -> bool:
    return _cache(record, record).read() is not None


def _cache(snapshot: Record, run: Record) -> Cache[list[TopologyProblem]]:
    # No threshold or waiver changes the result, but the run's names of VMs do.
    inputs = [(cache_keys.facts_key(record), record.run.lookup) for record in dict.fromkeys((snapshot, run))]
    return Cache(snapshot, "promises", list[TopologyProblem], cache_keys.findings_key(inputs))


class Verification:
    """A forked process that verifies a record's intents. It sends lines of progress and then its result, as JSON."""

    def __init__(self, record: Record) -> None:
        self._record = record
        self._topology = topology_of(record)
        self._topology.rules.load()  # both processes need them
        self._names = dict(self._topology.directory.vms)
        self._messages, sender = multiprocessing.Pipe(duplex=False)
        self._process = multiprocessing.get_context("fork").Process(target=self._verify, args=(sender,), daemon=True)
        self._process.start()
        sender.close()

    def finish(self, say: Callable[[str], None]) -> None:
        """Wait for the result, and cache it. If the process has died, log an internal error: verified() then does the work itself."""
        record = self._record
        try:
            while isinstance(message := json.loads(self._messages.recv_bytes()), str):
                if not self._messages.poll():  # otherwise it is out of date
                    say(message)
        except (EOFError, OSError):
            log_internal_error(str(record.path), "verifying the intents", ChildProcessError("its process ended without a result"))
            return
        finally:
            self._process.join()
        topology = topology_of(record)
        if topology is self._topology and topology.directory.vms == self._names:
            _cache(record, record).write(msgspec.convert(message, list[TopologyProblem]))

    def _verify(self, sender: Connection) -> None:
        def send(message: object) -> None:
            sender.send_bytes(json.dumps(msgspec.to_builtins(message)).encode())

        threading.Thread(target=_exit_with_parent, daemon=True).start()
        with progress.shown_by(send):
            send(verify(self._topology))


def _exit_with_parent() -> None:
    if parent := multiprocessing.parent_process():
        parent.join()
        os._exit(1)
