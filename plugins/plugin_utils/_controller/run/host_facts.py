# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the evidence of hosts to their facts: the first step of pipeline.py. Facts are never stored in the record.

run/batches.py decides when and in which process they are built. PRIVATE to the collection.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Sequence
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from ....module_utils._host import facts
from .. import fleet
from ..model import crash_text
from ..record.record import Record, RecordError, evidence_file_of
from ..speed.packed import Packer, chunks
from ..topology import loading
from ..topology.model import Topology
from .garbage import without_garbage_collection
from .server_names import directory_of

BATCH_SIZE = 100
_HOSTS_AT_ONCE = 20  # hosts whose evidence is in memory at the same time
# By record: the stamps of its readers' evidence, and the topology that was built from it.
_TOPOLOGIES: WeakKeyDictionary[Record, tuple[dict[str, str], Topology]] = WeakKeyDictionary()
# By topology, the stamp of the run when its names were read. Any compute host's answer may add some.
_NAMED_AT: WeakKeyDictionary[Topology, str] = WeakKeyDictionary()


class Batch(NamedTuple):
    """The facts of some hosts.

    errors    one line for each host whose facts crashed our own code
    problems  what could not be read of the record
    """

    hosts: list[fleet.Host]
    errors: list[str]
    problems: list[str]


def facts_of(record: Record, host: str, skip: Collection[str] = ()) -> facts.HostFacts:
    """The facts of one host. skip: subsystems to leave unknown."""
    return facts.build(*_read_answer(record, host, skip))


@without_garbage_collection()
def topology_of(record: Record) -> Topology:
    """The cloud's virtual topology. Callers share it for as long as its evidence stays the same, and must not change it."""
    with record.files.holding("hosts"):
        stamps = {host: record.stamp(host) for host in record.hosts() if _may_have_read_topology(record, host)}
    if record not in _TOPOLOGIES or _TOPOLOGIES[record][0] != stamps:
        _TOPOLOGIES[record] = stamps, loading.load(_read_answer(record, host, skip=()) for host in stamps)
    _stamps, topology = _TOPOLOGIES[record]
    run_stamp = record.stamp_of_run()
    if _NAMED_AT.get(topology) != run_stamp:
        topology.directory = directory_of(record)
        _NAMED_AT[topology] = run_stamp
    return topology


def _may_have_read_topology(record: Record, host: str) -> bool:
    return "api" in record.planned_groups(host) or evidence_file_of("topology.nsdb") in record.evidence_files(record.directory(host))


def build_batch(record: Record, names: Sequence[str], parts: Collection[str], pack: bool) -> Batch:
    """The facts of these hosts, reduced to what the fleet needs and to `parts` (Check.parts). pack: compress them."""
    skip = [] if "links" in parts or "datapath.ports" in parts else ["tap counters"]
    packer = Packer() if pack else None

    def build(some_names: Sequence[str]) -> list[fleet.Host]:
        with record.files.holding("hosts"):
            built = facts.build_each([_read_answer(record, name, skip) for name in some_names])
        return [fleet.read_host(host_facts, parts, packer) for host_facts in built]

    hosts: list[fleet.Host] = []
    errors: list[str] = []
    pending = deque(chunks(names, _HOSTS_AT_ONCE))
    while pending:
        chunk = pending.popleft()
        try:
            hosts += build(chunk)
        except RecordError:
            raise
        except Exception as error:
            if len(chunk) == 1:
                errors.append(f"facts of {chunk[0]}: {crash_text(error)}")
            else:  # try again host by host, so that only the host that causes the crash is lost
                pending.extendleft([name] for name in reversed(chunk))
    return Batch(hosts, errors, record.problems)


def _read_answer(record: Record, host: str, skip: Collection[str]) -> tuple[Any, dict[str, Any]]:
    """The arguments of facts.build() for a host."""
    with record.files.holding("hosts", record.directory(host)):
        entry = record.host(host)
        outputs = record.outputs(host)
    about = {
        "name": host,
        "groups": list(entry.groups),
        "address": entry.address,
        "state": entry.state,
        "reason": entry.reason,
        "clock": dict(entry.clock),
        "generation": entry.generation,
        "skip": skip,
    }
    return outputs, about
