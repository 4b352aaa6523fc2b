# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The progress counter for a collection round."""

from __future__ import annotations

import contextlib
import os
import threading
import time

from ..texts import sentence
from ..texts.plain import plain
from .display import draw_status, is_terminal

_HOSTS_NAMED = 3
# Seconds between two updates.
_TERMINAL_S = 0.2
_FIRST_LOG_S = 15.0
_MAX_LOG_S = 60.0


class Progress:
    """A progress line that is redrawn in place on a terminal, and printed at growing intervals elsewhere.

    Its thread writes directly to the file descriptor, because Ansible forks workers meanwhile, and they must not inherit a held lock.
    rich's Live is unsuitable: it writes through a locked stream, and shows nothing in a log until it ends.
    """

    def __init__(self, label: str, hosts: int, deadline_s: float, output: int = 1, watches: bool = False) -> None:
        """Start the thread that displays the counter.

        Args:
            label: The name of the round.
            hosts: The number of hosts in the round.
            deadline_s: Each host's time limit.
            output: The file descriptor to write to.
            watches: The round is a watch, in which hosts finish only at the end. The line then counts the hosts being watched.
        """
        self._label = label
        self._host_count = hosts
        self._is_watch = watches
        self._deadline_s = deadline_s
        self._output_fd = output
        self._is_terminal = is_terminal(output)
        self._pending_since: dict[str, float] = {}  # the start time of each host that has not finished
        self._responded_count = 0
        self._finished_count = 0
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._redraw_until_stopped if self._is_terminal else self._log_until_stopped, daemon=True)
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
        """Return the progress line, such as "round 1: 812 of 1,000 responded, waiting for compute7, compute8, 21 s left".

        Except in a watch, the remaining time is shown only once the last host has started, because it is unknown until then.

        Args:
            now: The current value of time.monotonic().
        """
        pending_since = dict(self._pending_since)  # a copy, because the main thread changes it
        parts = [sentence(t"watching {len(pending_since):host}")] if self._is_watch else self._collection_status(list(pending_since))
        all_started = self._finished_count + len(pending_since) >= self._host_count
        if pending_since and (all_started or self._is_watch):
            last_deadline = max(pending_since.values()) + self._deadline_s
            parts.append(f"{max(0, round(last_deadline - now)):,} s left")
        return plain(", ".join(parts))

    def _collection_status(self, pending_hosts: list[str]) -> list[str]:
        """Return the parts of the progress line that count the hosts that responded and name the first few pending ones."""
        parts = [f"{self._label}: {self._responded_count:,} of {self._host_count:,} responded"]
        if pending_hosts:
            hosts = ", ".join(pending_hosts[:_HOSTS_NAMED])
            parts.append(sentence(t"waiting for {hosts} and {len(pending_hosts[_HOSTS_NAMED:])} more", t"waiting for {hosts}"))
        return parts

    def stop(self) -> None:
        """Stop updating the counter, and erase it."""
        self._stopped.set()
        self._thread.join()
        if self._is_terminal:
            draw_status("", self._output_fd)

    def _redraw_until_stopped(self) -> None:
        while not self._stopped.wait(_TERMINAL_S):
            draw_status(self.line(time.monotonic()), self._output_fd)

    def _log_until_stopped(self) -> None:
        interval_s = _FIRST_LOG_S
        while not self._stopped.wait(interval_s):
            with contextlib.suppress(OSError):
                os.write(self._output_fd, f"{self.line(time.monotonic())}\n".encode("utf-8", "replace"))
            interval_s = min(2 * interval_s, _MAX_LOG_S)
