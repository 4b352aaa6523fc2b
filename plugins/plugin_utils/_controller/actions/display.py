# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The terminal: its width, colours, and output that survives a broken pipe.

Worker processes have no terminal, so its properties are read when this module is imported, in the parent process.
"""

from __future__ import annotations

import os
import shutil
import sys
from typing import Any

from ansible.utils import color


def is_terminal(descriptor: int) -> bool:
    """Return whether a file descriptor is a terminal on which a line can be redrawn."""
    return os.isatty(descriptor) and os.environ.get("TERM") != "dumb"


ERASE_LINE = "\r\x1b[K"

_WIDTH = shutil.get_terminal_size((100, 24)).columns
_IS_TERMINAL = is_terminal(1)
_COLOURED = bool(color.ANSIBLE_COLOR)

# The range of readable widths.
_MIN_WIDTH = 60
_MAX_WIDTH = 160


def width() -> int:
    """Return the terminal's width in columns, limited to a readable range."""
    return max(_MIN_WIDTH, min(_WIDTH, _MAX_WIDTH))


def erase_line() -> str:
    """Return the escape sequence that erases the progress counter's line, or an empty string if stdout is not a terminal."""
    return ERASE_LINE if _IS_TERMINAL else ""


def coloured(setting: str) -> bool:
    """Return whether to print in colour.

    Args:
        setting: "always", "never", or "auto", which follows Ansible unless NO_COLOR is set.
    """
    if setting == "auto":
        return _COLOURED and not os.environ.get("NO_COLOR")
    return setting == "always"


class _BrokenPipeSafe:
    """Text stream that ignores broken pipes and full disks."""

    def __init__(self, stream: Any) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def write(self, text: str) -> int:
        """Write `text`, ignoring I/O errors."""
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


def ignore_broken_pipes() -> None:
    """Keep Ansible running after a broken pipe, a closed terminal or a full disk.

    Ansible prints worker output in its results thread. An error there kills the thread, and the run hangs.
    """
    for name in ("stdout", "stderr"):
        stream = getattr(sys, name)
        if stream is not getattr(sys, f"__{name}__"):
            continue  # already replaced
        if stream is None:
            stream = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115, PTH123
        setattr(sys, name, _BrokenPipeSafe(stream))
