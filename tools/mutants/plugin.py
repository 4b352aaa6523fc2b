"""A pytest plugin that runs the tests with all surviving mutants switched on at once.

Running the suite once for each survivor would take a day. So it runs once for all of them. When a test fails, the mutants that it has
reached are halved until one is left that fails it alone, and that one is switched off. A mutant thus meets only the tests that cover its
line. Two mutants could hide each other from a test, so the number of killed ones is a lower bound.
"""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

import pytest

_TEST_LIMIT_S = 90  # of processor time; a mutant may cause an endless loop
_CHUNK = 100  # neighbouring tests stay on one worker, because they share fixtures


def pytest_addoption(parser: pytest.Parser) -> None:
    """Declare the options that tools/mutants/run.py passes."""
    parser.addoption("--mutants", type=int, help="the size of the sample")
    parser.addoption("--switch", help="the module that switches them")
    parser.addoption("--killed", type=Path, help="a directory, shared by all workers, that gets a file for each killed mutant")
    parser.addoption("--worker", type=int, nargs=2, help="the index of this worker, and the number of workers")


def pytest_runtestloop(session: pytest.Session) -> bool:
    """Run this worker's share of the collected tests."""
    if session.testsfailed:
        raise session.Interrupted("some tests could not be collected")
    index, worker_count = session.config.option.worker
    tests = [test for position, test in enumerate(session.items) if position // _CHUNK % worker_count == index]
    Hunt(session.config).run(tests)
    return True


class Hunt:
    """The search for the mutants that a list of tests kills."""

    def __init__(self, config: pytest.Config) -> None:
        """Register as a plugin, to see the results of tests."""
        self._switch = import_module(config.option.switch)
        self._all = set(range(config.option.mutants))
        self._killed: Path = config.option.killed
        self._has_failed = False
        config.pluginmanager.register(self)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Note a failure of a test, of its fixtures or of one of its subtests."""
        self._has_failed |= report.failed

    def run(self, tests: Sequence[pytest.Item]) -> None:
        """Run all tests, and note each mutant that one of them kills."""
        while tests := tests[self._count_passing(tests, self._survivors()) :]:
            self._kill_with(tests[0])
            tests = tests[1:]

    def _survivors(self) -> set[int]:
        return self._all - {int(file.name) for file in self._killed.iterdir()}

    def _kill_with(self, test: pytest.Item) -> None:
        """Note all the mutants that make this test fail."""
        if self._fails(test, set()):
            print(f"\n{test.nodeid} fails without any mutant, and is left out")
            return
        tried: set[int] = set()
        while self._fails(test, self._survivors() - tried):
            suspects = sorted(self._switch.reached())
            if not suspects:
                return
            culprit = self._culprit(test, suspects)
            tried.add(culprit)
            if self._fails(test, {culprit}):
                (self._killed / str(culprit)).write_text(test.nodeid)

    def _culprit(self, test: pytest.Item, suspects: list[int]) -> int:
        """Halve a list of mutants that fails the test together, and return the first one without which it would pass."""
        passing, failing = 0, len(suspects)
        while failing - passing > 1:
            middle = (passing + failing) // 2
            if self._fails(test, set(suspects[:middle])):
                failing = middle
            else:
                passing = middle
        return suspects[passing]

    def _fails(self, test: pytest.Item, mutants: set[int]) -> bool:
        return self._count_passing([test], mutants) == 0

    def _count_passing(self, tests: Sequence[pytest.Item], mutants: set[int]) -> int:
        """Run the tests until one fails, in a child process whose caches end with it, and return how many passed."""
        self._switch.switch_on(mutants)
        reader, writer = os.pipe()
        child = os.fork()
        if child == 0:
            try:
                self._run_in_child(tests, writer)
            finally:
                os._exit(0)
        os.close(writer)
        os.waitpid(child, 0)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(child, signal.SIGKILL)  # servers that a failed test left behind
        os.set_blocking(reader, False)
        with os.fdopen(reader, "rb", buffering=0) as progress:
            return len(progress.read() or b"")

    def _run_in_child(self, tests: Sequence[pytest.Item], progress: int) -> None:
        os.setpgid(0, 0)
        for test, following in zip(tests, [*tests[1:], None], strict=True):
            signal.setitimer(signal.ITIMER_PROF, _TEST_LIMIT_S)
            test.ihook.pytest_runtest_protocol(item=test, nextitem=following)
            if self._has_failed:
                return
            os.write(progress, b".")
