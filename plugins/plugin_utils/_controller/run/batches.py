# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts of all hosts of a record: taken from the run's workers where they prepared them, else built on all processors."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from pathlib import Path

from ....module_utils._host import facts
from ..record.record import Record
from ..speed.forking import map_in_processes
from ..speed.packed import LARGE_FLEET, chunks
from . import host_facts
from .host_facts import Batch, build_batch
from .prepared import take_batches


def batches(record: Record, parts: Collection[str] = (), prepared: Path | None = None) -> Iterator[Batch]:
    """The facts of all hosts, in no particular order.

    parts     what checks need (Check.parts), besides what the fleet needs
    prepared  the directory that was given to prepare()
    """
    hosts = record.hosts()
    pack = len(hosts) > LARGE_FLEET

    remaining = set(hosts)
    if prepared:
        for batch in take_batches(record, parts, prepared, remaining):
            remaining.difference_update(host.name for host in batch.hosts)
            yield batch

    tasks = list(chunks(sorted(remaining), host_facts.BATCH_SIZE))
    yield from map_in_processes(lambda names: build_batch(record, names, parts, pack), tasks)
    if pack:
        facts.forget()
