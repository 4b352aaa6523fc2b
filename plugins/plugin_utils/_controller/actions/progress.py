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
    """A progress line that is redrawn in place on a terminal, and printed every ten seconds elsewhere.

    Its thread writes directly to the file descriptor, because Ansible forks workers meanwhile, and they must not inherit a held lock.
    rich's Live is unsuitable: it writes through a locked stream, and shows nothing in a log until it ends.
    """

    def __init__(self, hosts: int, deadline_s: float, output: int = 1, watches: bool = False) -> None:
        """Start the thread that displays the counter.

        Args:
            hosts: The number of hosts in the round.
            deadline_s: Each host's time limit.
            output: The file descriptor to write to.
            watches: The round is a watch, in which hosts finish only at the end. The line then counts the hosts being watched, and is
                logged less often.
        """
        self._host_count = hosts
        self._is_watch = watches
        self._deadline_s = deadline_s
        self._output_fd = output
        self._is_terminal = is_terminal(output)
        self._pending_since: dict[str, float] = {}  # the start time of each host that has not finished
        self._responded_count = 0
        self._finished_count = 0
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._update_until_stopped, daemon=True)
        self._thread.start()

    def started(self, host: str, now: float) -> None:
        """Record that collection from a host began at `now`, a value of time.monotonic()."""
        self._pending_since[host] = now

    def done(self, host: str, responded: bool) -> None:
        """Record that collection from a host has ended, and whether the host responded."""
        self._pending_since.pop(host, None)
        self._finished_count += 1
        self._responded_count += responded

    def line(self, now: float) -> str:
        """Return the progress line, such as "812 of 1,000 responded, waiting for compute7, compute8, 21 s left".

        Except in a watch, the remaining time is shown only once the last host has started, because it is unknown until then.

        Args:
            now: The current value of time.monotonic().
        """
        pending_since = dict(self._pending_since)  # a copy, because the main thread changes it
        parts = [t("progress.watching", n=len(pending_since))] if self._is_watch else self._collection_status(list(pending_since))
        all_started = self._finished_count + len(pending_since) >= self._host_count
        if pending_since and (all_started or self._is_watch):
            last_deadline = max(pending_since.values()) + self._deadline_s
            parts.append(t("progress.left", n=max(0, round(last_deadline - now))))
        return plain(", ".join(parts))

    def _collection_status(self, pending_hosts: list[str]) -> list[str]:
        """Return the parts of the progress line that count the hosts that responded and name the first few pending ones."""
        parts = [t("progress.responded", n=self._responded_count, hosts=self._host_count)]
        if pending_hosts:
            parts.append(t("progress.waiting", hosts=", ".join(pending_hosts[:_HOSTS_NAMED]), more=len(pending_hosts[_HOSTS_NAMED:])))
        return parts

    def erase(self) -> None:
        """Erase the counter from the terminal until its next update, so that another line can be printed."""
        if self._is_terminal:
            self._write(ERASE_LINE)

    def stop(self) -> None:
        """Stop updating the counter, and erase it."""
        self._stopped.set()
        self._thread.join()
        self.erase()

    def _update_until_stopped(self) -> None:
        """Redraw the progress line on a terminal, or append it to a log, at regular intervals until stop() is called."""
        log_interval_s = _WATCH_LOG_S if self._is_watch else _LOG_S
        interval_s = _TERMINAL_S if self._is_terminal else log_interval_s
        while not self._stopped.wait(interval_s):
            line = self.line(time.monotonic())
            if self._is_terminal:
                columns = shutil.get_terminal_size().columns
                self._write(ERASE_LINE + set_cell_size(line, columns - 1).rstrip())
            else:
                self._write(line + "\n")

    def _write(self, text: str) -> None:
        with contextlib.suppress(OSError):
            os.write(self._output_fd, text.encode("utf-8", "replace"))
