# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the hosts' facts and the virtual topology from the output in a record.

Facts are never written to the record. Facts and topology are cached in memory with the Record object, so callers share them and must not
modify them.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, cast

from msgspec.structs import asdict, replace

from ....module_utils._host import facts
from ....module_utils._host.agent.config import parse_host_id
from ....module_utils._host.agent.facts import HOST_ID
from ....module_utils._host.evidence import NOT_COLLECTED, Evidence
from ....module_utils._host.overlay import flow_sample
from ....module_utils._host.services.daemons import no_response_reason
from ..model import crash_text
from ..record.record import Record, RecordError, evidence_file_of
from ..topology import loading
from ..topology.model import Topology
from ..topology.model.vm_addresses import VmAddress
from .gc_tuning import without_garbage_collection
from .vm_names import directory_of

_HOSTS_AT_ONCE = 20  # hosts whose evidence is in memory at the same time
_SNAPSHOT_COMMAND = "topology.nsdb"  # its evidence file also holds the output of the other topology sources
_NO_ADDRESS_YET = "0.0.0.0"  # the source of a request for DHCP
_API_PROBE = "api.http"  # explains why the API returned no topology


def facts_of(record: Record, host: str, skip: Collection[str] = ()) -> facts.HostFacts:
    """Return the facts of one host.

    Args:
        skip: The subsystems that the caller does not need. They are left unknown to save time, unless all facts are already cached.
    """
    if skip and not record.has_memo(*_memo_name_and_key(record, host)):
        return facts.build(*_read_host_output(record, host, skip))
    return _cached_facts(record, [host])[0]


def subsystem_of(record: Record, host: str, name: str) -> Any:
    """Return the facts of one of a host's subsystems, or None if they are unknown, without parsing the host's other output."""
    return cast(Mapping[str, Any], facts_of(record, host, skip=facts.SUBSYSTEMS.keys() - {name}))[name]


@without_garbage_collection()
def topology_of(record: Record) -> Topology:
    """Return the cloud's virtual topology, with the record's names of VMs and projects attached.

    Code outside this package reads Analysis.topology instead.
    """
    readers = _topology_key(record)
    topology = record.memo("topology", readers, lambda: loading.load(_read_host_output(record, host) for host in readers))
    if topology.unaddressed_vm_ports:
        topology = _with_sampled_sources(record, topology)
    topology.directory = directory_of(record)
    if topology.last_known:
        topology.last_known.directory = topology.directory
    return topology


def _with_sampled_sources(record: Record, topology: Topology) -> Topology:
    """Return a copy of the topology that knows which addresses its unaddressed VMs were seen to send from."""

    def build() -> Topology:
        port_ids = {(port.host_id, port.interface): port.id for port in topology.unaddressed_vm_ports}
        host_ids = {host_id for host_id, _interface in port_ids}
        sources = defaultdict(set)
        for host in samples:
            host_id = _host_id_of(record, host)
            for interface, source in _sampled_sources(record, host) if host_id in host_ids else ():
                if port_id := port_ids.get((host_id, interface)):
                    sources[port_id].add(source)
        return replace(topology, reported_addresses=dict(sources))

    with record.files.keep_open("hosts"):
        samples = {host: key for host in record.hosts() if (key := record.evidence_cache_key(host, flow_sample.COMMAND))}
    return record.memo("topology with sampled sources", (_topology_key(record), samples), build)


def _host_id_of(record: Record, host: str) -> str | None:
    """Return a host's UUID in NSDB, without parsing its other output."""
    return Evidence(record.outputs_in_file_of(host, HOST_ID), {}).read_optional(HOST_ID, parse_host_id)


def _sampled_sources(record: Record, host: str) -> Iterator[tuple[str | None, VmAddress]]:
    """Yield (interface, source) for each flow in a host's sample."""
    datapath, sample = (subsystem_of(record, host, name) for name in ("datapath", "flow_sample"))
    if not (datapath and sample):
        return
    interfaces = {port["number"]: port["name"] for port in datapath["ports"] or ()}
    for flow in sample["flows"]:
        packet = flow["received"]
        if packet["source"] != _NO_ADDRESS_YET:
            yield interfaces.get(flow["in_port"]), VmAddress(packet["source"], packet["source_mac"])


def _topology_key(record: Record) -> dict[str, object]:
    """Return the topology's cache key, with one entry for each host that may have read it. VM names are not part of the key."""
    with record.files.keep_open("hosts"):
        return {host: _reader_key(record, host) for host in record.hosts() if _may_have_read_topology(record, host)}


def _reader_key(record: Record, host: str) -> object:
    """Return one host's part of the topology's cache key: its snapshot file, its groups, and any failure of the host or its API."""
    entry = record.host(host)
    failure = (entry.state, entry.reason) if entry.state in NOT_COLLECTED else None
    api_failure = no_response_reason(Evidence(record.outputs_in_file_of(host, _API_PROBE), {}), _API_PROBE)
    return record.evidence_cache_key(host, _SNAPSHOT_COMMAND), entry.groups, failure, api_failure


def _may_have_read_topology(record: Record, host: str) -> bool:
    """Return whether the host is an API host that the run has contacted, or has a file of topology output in the record."""
    is_contacted_api_host = "api" in record.planned(host).groups and (record.was_contacted(host) or not record.run.playbook.vm_options)
    return is_contacted_api_host or evidence_file_of(_SNAPSHOT_COMMAND) in record.evidence_files(record.directory(host))


def facts_of_hosts(record: Record, errors: list[str]) -> Iterator[facts.HostFacts]:
    """Yield the facts of all hosts, sorted by name.

    If building a host's facts crashes, the host is left out and a line is appended to `errors`.
    """
    hosts = record.hosts()
    for start in range(0, len(hosts), _HOSTS_AT_ONCE):
        yield from _facts_of_batch(record, hosts[start : start + _HOSTS_AT_ONCE], errors)


def _facts_of_batch(record: Record, hosts: Sequence[str], errors: list[str]) -> list[facts.HostFacts]:
    """Return the facts of a batch of hosts. A host whose facts crash our code is left out, and reported in `errors`."""
    try:
        with record.files.keep_open("hosts"):
            return _cached_facts(record, hosts)
    except RecordError:
        raise
    except Exception as error:
        if len(hosts) > 1:  # try again host by host, so that only the host that causes the crash is lost
            return [built for host in hosts for built in _facts_of_batch(record, [host], errors)]
        errors.append(f"facts of {hosts[0]}: {crash_text(error)}")
        return []


def _cached_facts(record: Record, hosts: Sequence[str]) -> list[facts.HostFacts]:
    """Return the facts of these hosts, and rebuild only those that are not cached or whose files have changed."""
    keys = {host: _memo_name_and_key(record, host) for host in hosts}
    changed = [host for host in hosts if not record.has_memo(*keys[host])]
    built = facts.build_each([_read_host_output(record, host) for host in changed])
    by_host = dict(zip(changed, built, strict=True))
    return [record.memo(*keys[host], partial(by_host.__getitem__, host)) for host in hosts]


def _memo_name_and_key(record: Record, host: str) -> tuple[str, object]:
    """Return the name and the cache key under which Record.memo() keeps a host's facts."""
    return f"facts of {host}", (record.cache_key(host), record.planned(host))


def _read_host_output(record: Record, host: str, skip: Collection[str] = ()) -> tuple[Any, dict[str, Any]]:
    """Read a host's command outputs and its entry in the record, as the two arguments of facts.build()."""
    with record.files.keep_open("hosts", record.directory(host)):
        entry = record.host(host)
        outputs = record.outputs(host)
    return outputs, {**asdict(entry), "skip": skip}
