# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect from the hosts in two rounds, and take the snapshot of the topology."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any

from msgspec.structs import replace

from ...analysis.check_config import roles_of
from ...analysis.host_facts import facts_of
from ...fleet.agent.flows import MAX_FLOWS, sample_size
from ...model import SERVERS
from ...network.ip import is_ipv4_address
from ...record.record import Record, RecordError
from .. import nova_lookup, topology_readers
from ..errors import UserError, logged_internal_errors
from ..jobs import READ_TOPOLOGY, Counter, Job, Round, Step, snapshot_jobs
from ..state import RunState
from . import narrow

# The topology of a smaller fleet is read so quickly that it would take longer to split the round.
LARGE_FLEET_HOSTS = 30
_MAX_FLOWS_TO_DUMP = 200_000  # a host with more flows does not print them for a trace
_ROUND_1 = "Collect, round 1"


def round_1(run: RunState) -> Iterator[Step]:
    """Run the commands that depend on no other host."""
    step = Step(_ROUND_1, round_1_jobs(run, run.hosts, run.sample_addresses), counter=_progress_counter(1, run.hosts))
    yield step
    _record_errors(run, step)


def topology(run: RunState) -> Iterator[Step]:
    """Let a few hosts try to read the topology, one after the other."""
    yield Step(READ_TOPOLOGY, then=snapshot_jobs(topology_readers.plan(run.record, run.invocation.available)))


def round_1_and_topology(run: RunState) -> Iterator[Step]:
    """Run round 1 and read the topology, concurrently in a large fleet.

    A slice does not read the topology, because the split job has already done so.
    """
    if run.record.run.is_slice:
        yield from round_1(run)
    elif narrow.may_read_part(run):
        yield from round_1(run)
        yield from narrow.read_part(run)
    elif len(run.hosts) >= LARGE_FLEET_HOSTS and run.record.hosts_in(*SERVERS):
        yield from _round_1_beside_topology(run)
    else:
        yield from round_1(run)
        yield from topology(run)


def _round_1_beside_topology(run: RunState) -> Iterator[Step]:
    """Read the topology while the compute and gateway hosts run round 1.

    The ZooKeeper, Cassandra and API hosts run round 1 beforehand, so that their statistics do not include our own requests.
    Neutron is listed meanwhile: it has a database of its own, and Cassandra's tools keep that step waiting anyway.
    """
    jobs = round_1_jobs(run, run.hosts, addresses={})
    server_jobs = {host: jobs.pop(host) for host in run.record.hosts_in(*SERVERS)}
    lister = topology_readers.neutron_lister(run.record, run.invocation.available)
    if lister in server_jobs:
        server_jobs[lister] = replace(server_jobs[lister], lists_neutron=True)
    servers_step = Step(_ROUND_1, server_jobs, counter=_progress_counter(1, run.hosts))
    yield servers_step
    _record_errors(run, servers_step)

    has_listed_neutron = any(result.has_listed_neutron for result in servers_step.results.values())
    attempts = topology_readers.plan(run.record, run.invocation.available, has_listed_neutron=has_listed_neutron)
    # NSDB's root path must be known before a ZooKeeper server can read its files.
    root_attempts = list(takewhile(lambda attempt: attempt["source"] == "root", attempts))
    yield Step(READ_TOPOLOGY, then=snapshot_jobs(root_attempts))

    reader_jobs = snapshot_jobs(attempts[len(root_attempts) :])
    # Only the first attempt runs in parallel with round 1, and only if its host has no other job. The rest are fallbacks.
    first_reader = {host: job for host, job in reader_jobs[:1] if host not in jobs}
    agents_step = Step(_ROUND_1, first_reader | jobs, then=reader_jobs[len(first_reader) :])
    yield agents_step
    _record_errors(run, servers_step, agents_step)


def nova_states(run: RunState) -> None:
    """Ask Nova about the VMs that do not run, to tell an outage from their owner's choice. In a sliced run, the merge does this."""
    if topology_readers.Progress.of(run.record).is_replayed:
        run.open(Record.open(run.record.path))  # the worker that replayed the topology has added the recorded states to the manifest
        return
    nova_lookup.verify_maintenance_state(run.analysis, run.invocation.cloud, run.note)
    if "vm" in roles_of(run.record) and not run.record.run.plan:
        incident_ports = run.incidents.open_ports() if run.incidents else ()
        nova_lookup.fetch_states_of_stopped_vms(run.analysis, run.invocation.cloud, run.note, incident_ports)


def round_2(run: RunState) -> Iterator[Step]:
    """Run the commands that depend on other hosts, and read the counters again."""
    hosts = responsive_hosts(run)
    jobs: dict[str, Job] = {host: Round(2, non_empty_params({**run.round_2.get(host, {}), **_flow_search(run, host)})) for host in hosts}
    yield Step("Collect, round 2", jobs, counter=_progress_counter(2, hosts))


def responsive_hosts(run: RunState) -> list[str]:
    """Return the hosts that responded in round 1, so that later steps do not wait for the others to time out again."""
    return [host for host in run.hosts if run.record.host(host).rounds]


def round_1_jobs(run: RunState, hosts: Sequence[str], addresses: Mapping[str, list[str]], replaces_earlier: bool = False) -> dict[str, Job]:
    """Return the round 1 job for each host. The hosts share one budget of sampled datapath flows.

    Args:
        addresses: By host, the addresses whose flows are sampled first. These hosts get the largest sample instead of a share.
        replaces_earlier: Whether the output replaces the host's earlier output in the record.
    """
    share = sample_size(len(hosts) if run.record.run.playbook.diagnoses else None)

    def sampling_params(host: str) -> dict[str, Any]:
        if host not in addresses:
            return {"sample_size": share}
        return {"sample_size": MAX_FLOWS, "sample_addresses": sorted(filter(is_ipv4_address, set(addresses[host])))}

    return {host: Round(1, sampling_params(host), replaces_earlier=replaces_earlier) for host in hosts}


def non_empty_params(params: Mapping[str, Any]) -> dict[str, Any]:
    """Return the command parameters that are neither None nor empty."""
    return {name: value for name, value in params.items() if value not in ("", [], (), None)}


def _progress_counter(round_number: int, hosts: list[str]) -> Counter:
    return Counter(f"round {round_number:,}", hosts)


def _flow_search(run: RunState, host: str) -> dict[str, Any]:
    """Return the parameters with which a host searches its datapath flows for locate or trace; empty if there is no search.

    "path_dump" is "yes" if the host has a datapath with few enough flows to print.
    """
    if not run.flow_search:
        return {}
    datapath = facts_of(run.record, host)["datapath"]
    can_dump = (datapath["flows"] or 0) <= _MAX_FLOWS_TO_DUMP if datapath else False
    return {**run.flow_search, "path_dump": "yes" if can_dump else "no"}


def _record_errors(run: RunState, *steps: Step) -> None:
    """Record Ansible's error for each host on which it could not run these steps.

    Raises:
        UserError: All hosts failed and our own code has not crashed, which points to an option, the inventory or Ansible itself.
    """
    record = run.record
    reasons = {host: result.error for step in steps for host, result in step.results.items() if result.error}
    if reasons and len(reasons) == len(record.hosts()) and not logged_internal_errors(str(record.path)):
        raise UserError(f"Ansible could not query any host: {next(iter(reasons.values()))}")
    for host, reason in reasons.items():
        if not record.was_contacted(host):
            with contextlib.suppress(RecordError):
                record.write_host_output(host, record.planned(host).groups, 1, "not_reached", f"Ansible could not query it: {reason}", ())
