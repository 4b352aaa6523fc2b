# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts that the workers of a run build in advance, so that little is left to do when the last host has answered.

Building them in every worker would repeat the warm-up of a new process for each host. Hosts therefore queue up, and the worker that
fills a batch builds it.
"""

from __future__ import annotations

import fcntl
import json
import pickle
from collections.abc import Collection, Container, Iterator
from pathlib import Path

from ..record.names import safe_name
from ..record.record import Record
from . import host_facts
from .host_facts import Batch, build_batch

_BATCH_SUFFIX = ".facts"


def prepare(path: Path, host: str, parts: Collection[str], directory: Path) -> None:
    """Note that a host's answer is in the record at `path`, and build a batch of facts if one is full.

    directory  for the queue and the results. It must be private to this run, because they are pickled.
    Raises OSError and RecordError.
    """
    directory.mkdir(mode=0o700, exist_ok=True)
    hosts = _join_queue(directory, host)
    if not hosts:
        return

    record = Record.open(path)
    stamps = {name: record.stamp(name) for name in hosts}
    with (directory / f"{safe_name(host)}{_BATCH_SUFFIX}").open("wb") as stream:
        pickle.dump((parts, stamps, build_batch(record, hosts, parts, pack=True)), stream)


def take_batches(record: Record, parts: Collection[str], directory: Path, wanted: Container[str]) -> Iterator[Batch]:
    """The prepared facts of the wanted hosts, as far as they are up to date."""
    for path in sorted(directory.glob(f"*{_BATCH_SUFFIX}")):
        batch = _take(record, parts, path, wanted)
        if batch:
            yield batch


def _join_queue(directory: Path, host: str) -> list[str]:
    """Add a host to the queue. If that fills a batch, empty the queue and return its hosts."""
    with (directory / "queue").open("a+", encoding="utf-8") as queue:
        fcntl.flock(queue, fcntl.LOCK_EX)
        queue.write(json.dumps(host) + "\n")
        queue.seek(0)
        lines = queue.readlines()
        if len(lines) < host_facts.BATCH_SIZE:
            return []
        queue.truncate(0)
    return sorted(set(map(json.loads, lines)))


def _take(record: Record, parts: Collection[str], path: Path, wanted: Container[str]) -> Batch | None:
    """Read and remove a file of prepare(). Hosts whose evidence has changed since are left out."""
    try:
        prepared_parts, stamps, batch = pickle.loads(path.read_bytes())
        path.unlink()
    except (OSError, EOFError, pickle.UnpicklingError):
        return None
    if not set(parts).issubset(prepared_parts):
        return None
    with record.files.holding("hosts"):
        unchanged = [host for host in batch.hosts if host.name in wanted and record.stamp(host.name) == stamps[host.name]]
    return Batch(unchanged, [], batch.problems)
