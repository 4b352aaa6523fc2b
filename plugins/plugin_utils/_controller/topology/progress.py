# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the progress of long computations. A computation only counts its items; the caller decides where the count is shown."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

_INTERVAL_S = 5.0


class _Reporter:
    """A rate limiter for progress lines."""

    def __init__(self, show: Callable[[str], None], clock: Callable[[], float], on_wait: Callable[[float], None]) -> None:
        self.show = show
        self.on_wait = on_wait
        self.clock = clock
        self.silent_since = clock()

    def report(self, activity: str, done: int, total: int) -> None:
        """Show a progress line if _INTERVAL_S seconds have passed since the start or the previous line."""
        now = self.clock()
        if now - self.silent_since >= _INTERVAL_S:
            self.silent_since = now
            self.show(f"{activity}: {done:,} of {total:,}")


_REPORTER: ContextVar[_Reporter | None] = ContextVar("reporter", default=None)


@contextmanager
def shown_by(
    show: Callable[[str], None], clock: Callable[[], float] = time.monotonic, on_wait: Callable[[float], None] = lambda _seconds: None
) -> Iterator[None]:
    """Send the progress lines of tracked() to `show` for the duration of the `with` block, at most one every five seconds.

    Args:
        clock: Returns the current time in seconds.
        on_wait: Gets the seconds that are passed to expect_wait().
    """
    token = _REPORTER.set(_Reporter(show, clock, on_wait))
    try:
        yield
    finally:
        _REPORTER.reset(token)


def announce(text: str) -> None:
    """Show a progress line at once. Nothing is shown outside a shown_by() block."""
    if reporter := _REPORTER.get():
        reporter.show(text)


def expect_wait(seconds: float) -> None:
    """Announce that the caller is about to sleep, or to wait for a server, for up to `seconds`. That is then not taken for a hang."""
    if reporter := _REPORTER.get():
        reporter.on_wait(seconds)


def tracked[Item](items: Collection[Item], activity: str) -> Iterator[Item]:
    """Yield the items, and report progress in lines such as "checking the connections of VMs: 1,200 of 5,541".

    Nothing is reported outside a shown_by() block.
    """
    reporter = _REPORTER.get()
    for done, item in enumerate(items):
        if reporter:
            reporter.report(activity, done, len(items))
        yield item
