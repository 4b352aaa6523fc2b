# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts from a reading of NSDB, built once for all tasks of a run. Each task is a process of its own, and several need them."""

from __future__ import annotations

import hashlib
import os
import pickle
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, TypeVar, cast

from ....module_utils._host.collector.command import Output
from .garbage import without_garbage_collection

T = TypeVar("T")

_SMALLEST_BYTES = 1_000_000  # a smaller reading is parsed in a fraction of a second


class Memory:
    """directory: where processes share the facts. It must be private to the run, because they are pickled. None: they do not."""

    def __init__(self) -> None:
        self.directory: Path | None = None
        self._last: dict[str, Any] = {}

    @without_garbage_collection()
    def recall(self, output: Output, build: Callable[[], T]) -> T:
        """What build() makes of this output. Callers share the result, and must not change it."""
        if len(output.stdout) < _SMALLEST_BYTES or self.directory is None:
            return build()
        digest = hashlib.sha256(output.stdout.encode("utf-8", "surrogatepass"))
        digest.update(ascii(replace(output, stdout="")).encode())
        key = digest.hexdigest()
        if key not in self._last:
            self._last.clear()
            self._last[key] = _load_or_build(self.directory, key, build)
        return cast(T, self._last[key])


def _load_or_build(directory: Path, key: str, build: Callable[[], T]) -> T:
    with suppress(OSError), (directory / f"{key}.nsdb").open("rb") as stream:
        return cast(T, pickle.load(stream))
    facts = build()
    with suppress(OSError):
        for outdated in directory.glob("*.nsdb"):
            outdated.unlink()
        unfinished = directory / f"{key}.{os.getpid()}"
        with unfinished.open("wb") as stream:
            pickle.dump(facts, stream, pickle.HIGHEST_PROTOCOL)
        unfinished.replace(directory / f"{key}.nsdb")
    return facts


MEMORY = Memory()
