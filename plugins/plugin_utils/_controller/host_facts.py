# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the evidence of hosts to their facts: the first step of pipeline.py. Facts are never stored in the record.

analysis/batches.py decides when and in which process they are built. PRIVATE to the collection.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from ...module_utils._host import facts
from . import fleet
from .model import crash_text
from .record.record import Record, RecordError
from .speed.packed import PackedList, Packer, chunks
from .speed.recalled import MEMORY

BATCH_SIZE = 100
_HOSTS_AT_ONCE = 20  # hosts whose evidence is in memory at the same time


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
    return facts.build(*_read_answer(record, host, skip, pack_topology=False))


def build_batch(record: Record, names: Sequence[str], parts: Collection[str], pack: bool, with_topology: bool = True) -> Batch:
    """The facts of these hosts, reduced to what the fleet needs and to `parts` (Check.parts). pack: compress them."""
    skip = _unneeded(parts, with_topology)
    pack_topology = pack and "topology" not in parts  # checks cannot read packed lists
    packer = Packer() if pack else None

    def build(some_names: Sequence[str]) -> list[fleet.Host]:
        with record.files.holding("hosts"):
            built = facts.build_each([_read_answer(record, name, skip, pack_topology) for name in some_names])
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


def _unneeded(parts: Collection[str], with_topology: bool) -> list[str]:
    """What facts.build() may skip."""
    skip = []
    if not with_topology:
        skip.append("topology")
    if "links" not in parts and "datapath.ports" not in parts:
        skip.append("tap counters")
    return skip


def _read_answer(record: Record, host: str, skip: Collection[str], pack_topology: bool) -> tuple[Any, dict[str, Any]]:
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
        "pack": PackedList if pack_topology else list,
        "recall": MEMORY.recall,
    }
    return outputs, about
