# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Progress of long computations. They only count; the action that runs them decides where that is shown."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TypeVar

_Item = TypeVar("_Item")
_INTERVAL_S = 5.0


class _Reporter:
    def __init__(self, show: Callable[[str], None], clock: Callable[[], float]) -> None:
        self.show = show
        self.clock = clock
        self.silent_since = clock()

    def report(self, what: str, done: int, total: int) -> None:
        now = self.clock()
        if now - self.silent_since >= _INTERVAL_S:
            self.silent_since = now
            self.show(f"{what}: {done:,} of {total:,}")


_REPORTER: ContextVar[_Reporter | None] = ContextVar("reporter", default=None)


@contextmanager
def shown_by(show: Callable[[str], None], clock: Callable[[], float] = time.monotonic) -> Iterator[None]:
    """While the body runs, tracked() calls `show` with a line every five seconds. clock: in seconds."""
    token = _REPORTER.set(_Reporter(show, clock))
    try:
        yield
    finally:
        _REPORTER.reset(token)


def tracked(items: Collection[_Item], what: str) -> Iterator[_Item]:
    """The items, counted in lines such as "checking the connections of VMs: 1,200 of 5,541". Silent outside of shown_by()."""
    reporter = _REPORTER.get()
    for done, item in enumerate(items):
        if reporter:
            reporter.report(what, done, len(items))
        yield item
