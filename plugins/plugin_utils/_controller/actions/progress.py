# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The progress counter for a collection round."""

from __future__ import annotations

import contextlib
import os
import shutil
import threading
import time

from rich.cells import set_cell_size

from ..texts import t
from ..texts.plain import plain
from .display import ERASE_LINE, is_terminal

_HOSTS_NAMED = 3
# Seconds between two updates.
_TERMINAL_S = 0.2
_LOG_S = 10.0
_WATCH_LOG_S = 60.0


class Progress:
    """One line that is redrawn in place on a terminal; elsewhere a new line every ten seconds.

    Its thread writes to the file descriptor directly: Ansible forks its workers meanwhile, and they must not inherit a held lock.
    rich's Live writes through a locked stream, and shows nothing in a log until it ends.
    """

    def __init__(self, hosts: int, deadline_s: float, output: int = 1, watches: bool = False) -> None:
        """output: a file descriptor. watches: the hosts answer only at the end, so count those being watched, and log less often."""
        self._hosts = hosts
        self._watches = watches
        self._deadline_s = deadline_s
        self._output = output
        self._terminal = is_terminal(output)
        self._waiting: dict[str, float] = {}  # by host, when it was asked
        self._responded = 0
        self._done = 0
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def started(self, host: str, now: float) -> None:
        """Note that a host is being asked; `now` as of time.monotonic()."""
        self._waiting[host] = now

    def done(self, host: str, responded: bool) -> None:
        """Note that a host has answered or failed."""
        self._waiting.pop(host, None)
        self._done += 1
        self._responded += responded

    def line(self, now: float) -> str:
        """ "812 of 1,000 answered, waiting for compute7, compute8, 21 s left". The time is known once the last host has been asked."""
        waiting = dict(self._waiting)  # a copy, because the main thread changes it
        parts = [t("progress.watching", n=len(waiting))] if self._watches else self._collection_status(list(waiting))
        all_started = self._done + len(waiting) >= self._hosts
        if waiting and (all_started or self._watches):
            last_deadline = max(waiting.values()) + self._deadline_s
            parts.append(t("progress.left", n=max(0, round(last_deadline - now))))
        return plain(", ".join(parts))

    def _collection_status(self, missing: list[str]) -> list[str]:
        parts = [t("progress.responded", n=self._responded, hosts=self._hosts)]
        if missing:
            parts.append(t("progress.waiting", hosts=", ".join(missing[:_HOSTS_NAMED]), more=len(missing[_HOSTS_NAMED:])))
        return parts

    def erase(self) -> None:
        """Make room for another line."""
        if self._terminal:
            self._write(ERASE_LINE)

    def stop(self) -> None:
        """Remove the counter for good."""
        self._stopped.set()
        self._thread.join()
        self.erase()

    def _run(self) -> None:
        log_interval_s = _WATCH_LOG_S if self._watches else _LOG_S
        interval_s = _TERMINAL_S if self._terminal else log_interval_s
        while not self._stopped.wait(interval_s):
            line = self.line(time.monotonic())
            if self._terminal:
                columns = shutil.get_terminal_size().columns
                self._write(ERASE_LINE + set_cell_size(line, columns - 1).rstrip())
            else:
                self._write(line + "\n")

    def _write(self, text: str) -> None:
        with contextlib.suppress(OSError):
            os.write(self._output, text.encode("utf-8", "replace"))
