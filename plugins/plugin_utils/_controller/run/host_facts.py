# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the evidence of hosts to their facts: the first step of pipeline.py. Facts are never stored in the record.

PRIVATE to the collection.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from ....module_utils._host import facts
from ..model import crash_text
from ..record.record import Record, RecordError, evidence_file_of
from ..topology import loading
from ..topology.model import Topology
from .garbage import without_garbage_collection
from .server_names import directory_of

_HOSTS_AT_ONCE = 20  # hosts whose evidence is in memory at the same time


def facts_of(record: Record, host: str, skip: Collection[str] = ()) -> facts.HostFacts:
    """The facts of one host. skip: subsystems to leave unknown."""
    return facts.build(*_read_answer(record, host, skip))


@without_garbage_collection()
def topology_of(record: Record) -> Topology:
    """The cloud's virtual topology. Callers share it for as long as its evidence stays the same, and must not change it."""
    with record.files.holding("hosts"):
        stamps = {host: record.stamp(host) for host in record.hosts() if _may_have_read_topology(record, host)}
    topology = record.memo("topology", stamps, lambda: loading.load(_read_answer(record, host) for host in stamps))
    # Any compute host's answer may add names.
    topology.directory = record.memo("names", (stamps, record.stamp_of_run()), lambda: directory_of(record))
    if topology.last_known:
        topology.last_known.directory = topology.directory
    return topology


def devices_of(record: Record) -> Topology:
    """The topology as far as round 2 depends on it: hosts, zones, devices and ports. That is a small part of a reading."""
    answers = [_read_answer(record, host) for host in record.hosts() if _may_have_read_topology(record, host)]
    return loading.load((loading.without_filters(outputs), host) for outputs, host in answers)


def _may_have_read_topology(record: Record, host: str) -> bool:
    return "api" in record.planned(host).groups or evidence_file_of("topology.nsdb") in record.evidence_files(record.directory(host))


def facts_of_hosts(record: Record, errors: list[str]) -> Iterator[facts.HostFacts]:
    """The facts of all hosts, sorted by name. A host on which our own code crashes is left out, and gets a line in `errors`."""
    hosts = record.hosts()
    for start in range(0, len(hosts), _HOSTS_AT_ONCE):
        yield from _facts_of_some(record, hosts[start : start + _HOSTS_AT_ONCE], errors)


def _facts_of_some(record: Record, hosts: Sequence[str], errors: list[str]) -> list[facts.HostFacts]:
    try:
        with record.files.holding("hosts"):
            return facts.build_each([_read_answer(record, host) for host in hosts])
    except RecordError:
        raise
    except Exception as error:
        if len(hosts) > 1:  # try again host by host, so that only the host that causes the crash is lost
            return [built for host in hosts for built in _facts_of_some(record, [host], errors)]
        errors.append(f"facts of {hosts[0]}: {crash_text(error)}")
        return []


def _read_answer(record: Record, host: str, skip: Collection[str] = ()) -> tuple[Any, dict[str, Any]]:
    """The arguments of facts.build() for a host."""
    with record.files.holding("hosts", record.directory(host)):
        entry = record.host(host)
        outputs = record.outputs(host)
    return outputs, {**vars(entry), "skip": skip}
