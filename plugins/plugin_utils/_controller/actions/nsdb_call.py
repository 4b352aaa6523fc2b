# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The call that reads NSDB. Its time and its size follow the size of the cloud.

The reader first counts the objects, or the bytes of ZooKeeper's files. If they need more time than it has, it stops at once, and is called
again with enough. So a host that hangs delays the run by the usual deadline only.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.collector.stream import CollectorOutput
from ....module_utils._host.parsing.json_text import get_int
from ..run.topology_readers import FILES_COMMAND, NSDB_COMMAND
from ..texts import t

# Runs commands on the host within a deadline in seconds.
Call = Callable[[Sequence[Command], float], CollectorOutput]

_READERS = (NSDB_COMMAND, FILES_COMMAND)
_NEEDS_MORE_TIME = 76  # the reader's exit code
# The reader expects 500 objects a second at worst, and gets three quarters of the command's time.
_OBJECTS_PER_S = 375
_MAX_OBJECTS = 5_000_000  # more would not fit into a record
_USUAL_BYTES_PER_OBJECT = 105  # as they are sent
_MAX_BYTES_PER_OBJECT = 300
_REDACTED_BYTES_PER_S = 1_000_000  # on a slow controller
_PROGRESS_S = 10
_MAX_FOR_FILES_S = 3600


def run(call: Call, commands: Sequence[Command], deadline_s: float, say: Callable[[str], None]) -> CollectorOutput:
    """Run any commands. If one of them reads NSDB, its output is unpacked, and `say` gets its progress. Raises the errors of `call`."""
    collected = _unpacked(call(commands, deadline_s))
    # The output of a reader that only counted the objects, and stopped for lack of time.
    count = next((output for output in collected.outputs if output.command_id in _READERS and output.exit_code == _NEEDS_MORE_TIME), None)
    if count is None:
        return collected
    objects = max(0, min(nsdb_journal.count_listed(count), _MAX_OBJECTS))
    for_files_s = max(0, min(get_int(nsdb_journal.header_of(count), "seconds") or 0, _MAX_FOR_FILES_S))
    more_s = for_files_s or objects / _OBJECTS_PER_S
    more_bytes = round(more_s * _OBJECTS_PER_S) * _MAX_BYTES_PER_OBJECT
    reader = next(command for command in commands if command.id == count.command_id)
    patient = replace(reader, timeout_s=reader.timeout_s + more_s, cap_bytes=reader.cap_bytes + more_bytes)
    with _showing_progress(objects, say):
        retry = call([patient], deadline_s + more_s)
    others = [output for output in collected.outputs if output is not count]
    return replace(collected if retry.complete else retry, outputs=[*others, *_unpacked(retry).outputs])


def time_to_redact_s(outputs: Iterable[Output], deadline_s: float) -> float:
    """The host's deadline, and more for a large reading of NSDB."""
    return deadline_s + sum(len(output.stdout) for output in outputs if output.command_id in _READERS) / _REDACTED_BYTES_PER_S


def _unpacked(collected: CollectorOutput) -> CollectorOutput:
    return replace(
        collected, outputs=[nsdb_journal.unpack(output) if output.command_id in _READERS else output for output in collected.outputs]
    )


@contextlib.contextmanager
def _showing_progress(objects: int, say: Callable[[str], None]) -> Iterator[None]:
    """Say every ten seconds how much has arrived."""
    began = time.monotonic()
    bytes_before = _bytes_read()
    expected_mb = round(objects * _USUAL_BYTES_PER_OBJECT / 1e6)
    done = threading.Event()

    def report() -> None:
        while not done.wait(_PROGRESS_S):
            arrived_mb = round((_bytes_read() - bytes_before) / 1e6)
            seconds = round(time.monotonic() - began)
            say(t("progress.nsdb_so_far", seconds=seconds, arrived=arrived_mb, expected=objects and max(arrived_mb, expected_mb)))

    say(t("progress.nsdb", n=objects))
    reporter = threading.Thread(target=report, daemon=True)
    reporter.start()
    try:
        yield
    finally:
        done.set()
        reporter.join()


def _bytes_read() -> int:
    """What this process has read from pipes and files; 0 except on Linux. Ansible itself shows no output until a call ends."""
    try:
        return int(Path("/proc/self/io").read_text("ascii").split()[1])
    except (OSError, ValueError, IndexError):
        return 0
