# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Scale the timeout and the output limit of the command that reads NSDB to the size of the cloud.

That command, the reader, first counts the objects, or the bytes in ZooKeeper's files. If it needs more time than it was given, it stops at
once and is run again with enough. A host that hangs therefore delays the run only by the usual deadline.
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
from ..texts import sentence

# Runs commands on the host within a deadline in seconds.
Call = Callable[[Sequence[Command], float], CollectorOutput]

_NSDB_READERS = (NSDB_COMMAND, FILES_COMMAND)
_NEEDS_MORE_TIME = 76  # the reader's exit code
# The reader expects 500 objects a second at worst, and gets three quarters of the command's time.
_OBJECTS_PER_S = 375
_MAX_OBJECTS = 5_000_000  # more would not fit into a record
_USUAL_BYTES_PER_OBJECT = 105  # as transferred from the host
_MAX_BYTES_PER_OBJECT = 300
_REDACTED_BYTES_PER_S = 1_000_000  # on a slow controller
_PROGRESS_S = 10
_MAX_FILE_READ_S = 3600


def run(call: Call, commands: Sequence[Command], deadline_s: float, say: Callable[[str], None]) -> CollectorOutput:
    """Run commands on a host, and rerun the one that reads NSDB with higher limits if it reports that it needs more time.

    Args:
        call: Runs commands on the host within a deadline in seconds. Its exceptions are passed on.
        commands: Any commands; they need not include an NSDB reader.
        say: Prints a line of progress during the rerun.

    Returns:
        The output of all commands, with the NSDB reader's output unpacked.
    """
    collected = _unpack_nsdb_outputs(call(commands, deadline_s))
    estimate = _find_size_estimate(collected.outputs)
    if estimate is None:
        return collected
    object_count = max(0, min(nsdb_journal.count_listed(estimate), _MAX_OBJECTS))
    file_read_s = max(0, min(get_int(nsdb_journal.header_of(estimate), "seconds") or 0, _MAX_FILE_READ_S))
    # The reader of ZooKeeper's files reports the seconds that it needs. The ZooKeeper client reports a number of objects.
    extra_s = file_read_s or object_count / _OBJECTS_PER_S
    extra_bytes = round(extra_s * _OBJECTS_PER_S) * _MAX_BYTES_PER_OBJECT
    reader = next(command for command in commands if command.id == estimate.command_id)
    extended_reader = replace(reader, timeout_s=reader.timeout_s + extra_s, cap_bytes=reader.cap_bytes + extra_bytes)
    with _showing_progress(object_count, say):
        retry = call([extended_reader], deadline_s + extra_s)
    others = [output for output in collected.outputs if output is not estimate]
    # The result has the status of the first call, unless the rerun was cut off.
    return replace(collected if retry.complete else retry, outputs=[*others, *_unpack_nsdb_outputs(retry).outputs])


def _find_size_estimate(outputs: Iterable[Output]) -> Output | None:
    """Return the output of an NSDB reader that only measured the database and then stopped for lack of time, or None."""
    for output in outputs:
        if output.command_id in _NSDB_READERS and output.exit_code == _NEEDS_MORE_TIME:
            return output
    return None


def time_to_redact_s(outputs: Iterable[Output], deadline_s: float) -> float:
    """Return the seconds allowed for redacting a host's output: its deadline, plus time in proportion to any NSDB snapshot."""
    return deadline_s + sum(len(output.stdout) for output in outputs if output.command_id in _NSDB_READERS) / _REDACTED_BYTES_PER_S


def _unpack_nsdb_outputs(collected: CollectorOutput) -> CollectorOutput:
    """Return a host's output with any NSDB snapshot unpacked from the form in which it was transferred."""
    return replace(
        collected, outputs=[nsdb_journal.unpack(output) if output.command_id in _NSDB_READERS else output for output in collected.outputs]
    )


@contextlib.contextmanager
def _showing_progress(object_count: int, say: Callable[[str], None]) -> Iterator[None]:
    """Report every ten seconds how many megabytes of NSDB have arrived, while the `with` block runs.

    Args:
        object_count: The number of objects in NSDB, from which the total size is estimated; 0 if unknown.
        say: Shows a line of progress.
    """
    began = time.monotonic()
    bytes_before = _bytes_read()
    expected_mb = round(object_count * _USUAL_BYTES_PER_OBJECT / 1e6)
    done = threading.Event()

    def report() -> None:
        while not done.wait(_PROGRESS_S):
            arrived_mb = round((_bytes_read() - bytes_before) / 1e6)
            seconds = round(time.monotonic() - began)
            total_mb = max(arrived_mb, expected_mb) if object_count else 0
            say(sentence(t"reading NSDB: {arrived_mb} of about {total_mb} MB after {seconds} s", t"reading NSDB: {seconds} s so far"))

    say(sentence(t"reading {object_count} objects from NSDB", t"reading ZooKeeper's files"))
    reporter = threading.Thread(target=report, daemon=True)
    reporter.start()
    try:
        yield
    finally:
        done.set()
        reporter.join()


def _bytes_read() -> int:
    """Return the number of bytes that this process has read from pipes and files, or 0 on systems other than Linux.

    This measures a transfer's progress, because Ansible returns no output until a remote call ends.
    """
    try:
        return int(Path("/proc/self/io").read_text("ascii").split()[1])  # the file starts with "rchar: <bytes>"
    except OSError, ValueError, IndexError:
        return 0
