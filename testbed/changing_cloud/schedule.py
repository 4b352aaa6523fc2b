# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes at random times. The cloud's seed decides their order and their delays."""

from __future__ import annotations

import contextlib
import heapq
import itertools
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from changing_cloud import changes
from changing_cloud.changes import Change, Stage
from changing_cloud.cloud import Cloud

# The schedule starts in the past, so that even the first run finds VMs in every stage.
WARM_UP_S = 60
_WEIGHTS = {
    changes.boot: 25,
    changes.delete: 25,
    changes.migrate: 15,
    changes.stop_and_start: 10,
    changes.open_and_close: 10,
    changes.toggle_floating_ip: 15,
}


class Schedule:
    """Begins a change every `interval_s` on average; none if that is 0. `begun` counts them."""

    def __init__(self, cloud: Cloud, interval_s: float) -> None:
        self.begun = 0
        self._cloud = cloud
        self._now_s = time.time() - WARM_UP_S
        self._order = itertools.count()
        self._due: list[tuple[float, int, Change]] = []
        if interval_s:
            self.add(self._arrivals(interval_s))

    def add(self, change: Change, after_s: float = 0) -> None:
        """Plan the next step of a change."""
        heapq.heappush(self._due, (self._now_s + after_s, next(self._order), change))

    def catch_up(self) -> None:
        """Make the steps that are due. Before NSDB is served, each gets the date that was planned for it."""
        while self._due and self._due[0][0] <= time.time():
            self._step()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Keep the cloud changing while the block lasts. An error in a change is raised at its end."""
        done = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            worker = pool.submit(self._run_until, done)
            try:
                yield
            finally:
                done.set()
                worker.result()

    def _run_until(self, done: threading.Event) -> None:
        while self._due and not done.wait(self._due[0][0] - time.time()):
            self._step()

    def _step(self) -> None:
        self._now_s, _order, change = heapq.heappop(self._due)
        with self._cloud.lock:
            self._cloud.tree.past_s = self._now_s
            stage = next(change, None)
        if stage:
            self.add(change, self._cloud.rng.uniform(*stage.lasts_s))

    def _arrivals(self, interval_s: float) -> Change:
        while True:
            pause_s = self._cloud.rng.expovariate(1 / interval_s)
            yield Stage("pause", (pause_s, pause_s))
            self.add(self._any_change())

    def _any_change(self) -> Change:
        (change,) = self._cloud.rng.choices(list(_WEIGHTS), list(_WEIGHTS.values()))
        port = self._cloud.take()
        self.begun += 1
        yield from change(self._cloud, port)
        self._cloud.taken.remove(port["id"])
