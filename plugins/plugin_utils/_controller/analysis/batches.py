# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts of all hosts of a record: taken from the run's workers where they prepared them, else built on all processors."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from pathlib import Path

from ....module_utils._host import facts
from .. import host_facts
from ..fleet import Host
from ..host_facts import Batch, build_batch
from ..record.record import Record
from ..speed.forking import map_in_processes
from ..speed.packed import LARGE_FLEET, chunks
from .prepared import take_api_host, take_batches


def batches(record: Record, parts: Collection[str] = (), prepared: Path | None = None) -> Iterator[Batch]:
    """The facts of all hosts, in no particular order.

    parts     what checks need (Check.parts), besides what the fleet needs
    prepared  the directory that was given to prepare()
    """
    hosts = record.hosts()
    pack = len(hosts) > LARGE_FLEET

    # API hosts go first, because reading their answers takes the most memory.
    api_hosts = [host for host in hosts if "api" in record.planned_groups(host)]
    yield from _api_batches(record, api_hosts, parts, prepared, pack)

    remaining = set(hosts).difference(api_hosts)
    if prepared:
        for batch in take_batches(record, parts, prepared, remaining):
            remaining.difference_update(host.name for host in batch.hosts)
            yield batch

    tasks = list(chunks(sorted(remaining), host_facts.BATCH_SIZE))
    yield from map_in_processes(lambda names: build_batch(record, names, parts, pack), tasks)
    if pack:
        facts.forget()


def _api_batches(record: Record, api_hosts: list[str], parts: Collection[str], prepared: Path | None, pack: bool) -> Iterator[Batch]:
    """One batch for each API host. The fleet uses only the best topology, but an operator's check may want each of them."""
    needs_topology = True
    for name in sorted(api_hosts, key=lambda name: not record.has_output(name, "topology.rules")):
        with_topology = needs_topology or record.has_output(name, "topology.nsdb")
        batch = None
        if prepared and with_topology:
            batch = take_api_host(record, parts, prepared, name)
        if batch is None:
            batch = build_batch(record, [name], parts, pack, with_topology)

        if any(map(_speaks_for_all, batch.hosts)) and "topology" not in parts:
            needs_topology = False
        yield batch


def _speaks_for_all(host: Host) -> bool:
    """Whether other API hosts have nothing to add. One that read NSDB while its API failed lacks the comparison with Neutron."""
    topology = host.facts["topology"]
    if topology is None or host.state("topology") != "known":
        return False
    return topology.get("source") != "nsdb" or bool(host.api["reads_database"])
