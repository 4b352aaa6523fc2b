# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Spread work over all processors. If a child cannot be started, or dies, the parent does its share."""

from __future__ import annotations

import os
import pickle
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, suppress
from typing import IO, Any, TypeVar

Task = TypeVar("Task")
Result = TypeVar("Result")


def map_in_processes(work: Callable[[Task], Result], tasks: Sequence[Task]) -> Iterator[Result]:
    """Like map(), with the tasks dealt out in turn to this process and its children. A result must not be None."""
    processes = max(1, min(_processors(), len(tasks)))
    with ExitStack() as stack:
        children = {share: _start_child(map(work, tasks[share::processes]), stack) for share in range(1, processes)}
        for number, task in enumerate(tasks):
            result = _receive(children.get(number % processes))
            yield work(task) if result is None else result


def _processors() -> int:
    if hasattr(os, "sched_getaffinity"):
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1


def _start_child(results: Iterator[Any], stack: ExitStack) -> IO[bytes] | None:
    """Run an iterator in a new process. Returns the stream of its pickled results, or None if fork fails."""
    read_end, write_end = os.pipe()
    try:
        child = os.fork()
    except OSError:
        os.close(read_end)
        os.close(write_end)
        return None
    if child == 0:
        try:
            os.close(read_end)
            _send(results, write_end)
        finally:
            os._exit(0)
    os.close(write_end)
    stack.callback(_wait_for, child)
    return stack.enter_context(os.fdopen(read_end, "rb"))


def _send(results: Iterator[Any], descriptor: int) -> None:
    with os.fdopen(descriptor, "wb") as stream:
        for result in results:
            pickle.dump(result, stream)
            stream.flush()


def _receive(stream: IO[bytes] | None) -> Any:
    """A child's next result; None if there is no child, or it has died."""
    if stream is None:
        return None
    try:
        return pickle.load(stream)
    except (EOFError, OSError, pickle.UnpicklingError):
        return None


def _wait_for(child: int) -> None:
    with suppress(ChildProcessError):
        os.waitpid(child, 0)
