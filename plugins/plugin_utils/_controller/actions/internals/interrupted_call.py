# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recover what a connection plugin had received when an exception ended its call.

Ansible returns output only from a call that ends normally, and hides SSH's error under no_log. Both are still in the local variables of
the interrupted functions. They are searched by type and content, because their names differ between plugins and releases.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import traceback
from collections.abc import Iterator

_EXIT_WAIT_S = 2


def received_text(error: BaseException, marker: str) -> str:
    """Recover the output that a connection plugin had received before `error` interrupted it.

    Returns:
        The longest byte buffer that contains `marker` among the traceback's local variables, decoded; empty if there is none.
    """
    buffers = (buffer for buffer in map(_as_bytes, _local_values(error)) if marker.encode() in buffer)
    return max(buffers, key=len, default=b"").decode("utf-8", "surrogateescape")


def standard_error(error: BaseException) -> str:
    """Recover a finished command's stderr from the traceback of a connection plugin's error; empty if it is not found.

    Ansible hides it under no_log, but a local variable still holds the tuple (exit code, stdout, stderr).
    """
    for value in _local_values(error):
        match value:
            case (int(), bytes(), bytes() as stderr):
                return stderr.decode("utf-8", "replace")
    return ""


def unread_standard_error(error: BaseException) -> str:
    """Wait for the subprocess that a connection plugin abandoned with `error`, and return its stderr; empty if there is none.

    Ansible gives an ssh that has closed its input one millisecond to exit. After that, it reports a broken pipe and never reads why.
    """
    for value in _local_values(error):
        if isinstance(value, subprocess.Popen) and value.stderr and not value.stderr.closed:
            with contextlib.suppress(subprocess.TimeoutExpired):
                value.wait(_EXIT_WAIT_S)
            os.set_blocking(value.stderr.fileno(), False)  # a control master or proxy command can keep the pipe open
            return _as_bytes(value.stderr.read()).decode("utf-8", "replace")
    return ""


def kill_subprocesses(error: BaseException) -> None:
    """Terminate the subprocesses, such as ssh, that a connection plugin left running when `error` interrupted it."""
    for value in _local_values(error):
        if isinstance(value, subprocess.Popen) and value.poll() is None:
            with contextlib.suppress(OSError):
                _terminate(value)


def _local_values(error: BaseException) -> Iterator[object]:
    """Yield the values of all local variables in an exception's traceback, and the members of any that are tuples."""
    for frame, _line in traceback.walk_tb(error.__traceback__):
        for value in list(frame.f_locals.values()):
            yield value
            if isinstance(value, tuple):
                yield from value


def _as_bytes(value: object) -> bytes:
    """Return the content of a byte buffer or a list of byte chunks, or b"" for any other value."""
    chunks = value if isinstance(value, list) else [value]  # Popen.communicate() keeps a list
    return b"".join(chunk for chunk in chunks if isinstance(chunk, bytes | bytearray))


def _terminate(process: subprocess.Popen[bytes]) -> None:
    """Ask a process to end, and kill it if it has not after a second."""
    process.terminate()
    try:
        process.wait(1)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait(1)
