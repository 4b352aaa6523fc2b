# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The terminal: its width, colours, status line, and output that survives a broken pipe.

Worker processes have no terminal, so its properties are read when this module is imported, in the parent process.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import sys
from collections.abc import Iterator
from typing import Any

from ansible.utils import color


def is_under_runner() -> bool:
    """Return whether this job was started by ansible-runner. Under AWX, a job's files are deleted when it ends."""
    return "AWX_ISOLATED_DATA_DIR" in os.environ


def is_terminal(descriptor: int) -> bool:
    """Return whether a file descriptor is a terminal on which a line can be redrawn. That of ansible-runner only feeds a log."""
    return os.isatty(descriptor) and os.environ.get("TERM") != "dumb" and not is_under_runner()


_ERASE_LINE = "\r\x1b[K"
# The terminal itself cuts a status at its right edge, because a line that has wrapped cannot be erased.
_WRAP_OFF = "\x1b[?7l"
_WRAP_ON = "\x1b[?7h"

_WIDTH = shutil.get_terminal_size((100, 24)).columns
_IS_TERMINAL = is_terminal(1)
_COLOURED = bool(color.ANSIBLE_COLOR)

# The range of readable widths.
_MIN_WIDTH = 60
_MAX_WIDTH = 160


def width() -> int:
    """Return the terminal's width in columns, limited to a readable range."""
    return max(_MIN_WIDTH, min(_WIDTH, _MAX_WIDTH))


def detect_terminal() -> None:
    """Check again whether stdout is a terminal, after it was redirected."""
    global _IS_TERMINAL  # noqa: PLW0603
    _IS_TERMINAL = is_terminal(1)


def has_status_line() -> bool:
    """Return whether stdout is a terminal, on which progress is one line that is redrawn."""
    return _IS_TERMINAL and isinstance(sys.stdout, _GuardedStream)


def status_line(text: str) -> str:
    """Return the output that replaces the terminal's status line with `text`. Any other output erases that line."""
    return f"{_ERASE_LINE}{_WRAP_OFF}{text}{_WRAP_ON}" if text else _ERASE_LINE


def draw_status(text: str, descriptor: int = 1) -> None:
    """Replace the status line from any thread of the parent process, without taking a lock. An empty text erases it."""
    with contextlib.suppress(OSError):
        os.write(descriptor, status_line(text).encode("utf-8", "replace"))
    _GuardedStream.is_status_shown = bool(text)


def coloured(setting: str) -> bool:
    """Return whether to print in colour.

    Args:
        setting: "always", "never", or "auto", which follows Ansible unless NO_COLOR is set.
    """
    if setting == "auto":
        return _COLOURED and not os.environ.get("NO_COLOR")
    return setting == "always"


class _GuardedStream:
    """Text stream that erases the status line before any other output, and ignores broken pipes and full disks."""

    is_status_shown = False  # stdout and stderr share the terminal

    def __init__(self, stream: Any) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def write(self, text: str) -> int:
        """Write `text`, ignoring I/O errors."""
        if _GuardedStream.is_status_shown:
            draw_status("")
        _GuardedStream.is_status_shown = text.endswith(_WRAP_ON)
        try:
            self._stream.write(text)
            self._stream.flush()  # otherwise early results would reach a pipe only when Ansible forks for its next task
        except OSError:
            self._redirect_to_devnull()
        return len(text)

    def flush(self) -> None:
        """Flush, ignoring I/O errors."""
        try:
            self._stream.flush()
        except OSError:
            self._redirect_to_devnull()

    def _redirect_to_devnull(self) -> None:
        """Point the stream's file descriptor at /dev/null, so that further writes cannot fail."""
        devnull = os.open(os.devnull, os.O_WRONLY)
        os.dup2(devnull, self._stream.fileno())
        os.close(devnull)


def guard_output() -> None:
    """Keep Ansible running after a broken pipe, a closed terminal or a full disk, and keep its output off the status line.

    Ansible prints worker output in its results thread. An error there kills the thread, and the run hangs.
    """
    for name in ("stdout", "stderr"):
        stream = getattr(sys, name)
        if stream is not getattr(sys, f"__{name}__"):
            continue  # already replaced
        if stream is None:
            stream = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115, PTH123
        setattr(sys, name, _GuardedStream(stream))


@contextlib.contextmanager
def guarded_output() -> Iterator[None]:
    """Apply guard_output(), and then put the previous streams back."""
    streams = sys.stdout, sys.stderr
    guard_output()
    try:
        yield
    finally:
        sys.stdout, sys.stderr = streams
