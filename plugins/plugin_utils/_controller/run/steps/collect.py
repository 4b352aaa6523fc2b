# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the two rounds of commands, and the snapshot of the topology."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any

from ...fleet.agent.flows import MAX_FLOWS, sample_size
from ...model import SERVERS
from ...network.ip import is_ipv4_address
from ...record.record import RecordError
from ...texts import t
from .. import pipeline, topology_readers
from ..errors import UserError, logged_internal_errors
from ..host_facts import facts_of
from ..jobs import Counter, Job, ReadTopology, Round, Step
from ..state import RunState
from . import slices

# The topology of a smaller fleet is read so quickly that it would take longer to split the round.
LARGE_FLEET_HOSTS = 30
_MAX_FLOWS = 200_000  # that a host is asked to print for a trace
_ROUND_1 = "Collect, round 1"
_READ_TOPOLOGY = "Read the topology"


def round_1(run: RunState) -> Iterator[Step]:
    """Run the commands that depend on no other host."""
    step = Step(_ROUND_1, first_round(run, run.hosts, run.sample_addresses), counter=_counter(1, run.hosts))
    yield step
    _record_errors(run, step)


def topology(run: RunState) -> Iterator[Step]:
    """Let a few hosts try to read the topology, one after the other."""
    yield Step(_READ_TOPOLOGY, then=snapshot_jobs(topology_readers.plan(run.record, run.invocation.available)))


def round_1_and_topology(run: RunState) -> Iterator[Step]:
    """Run round 1, and read the topology. A slice has the topology in its plan."""
    if run.record.run.is_slice:
        yield from round_1(run)
    elif len(run.hosts) >= LARGE_FLEET_HOSTS and run.record.hosts_in(*SERVERS):
        yield from _round_1_beside_topology(run)
    else:
        yield from round_1(run)
        yield from topology(run)


def _round_1_beside_topology(run: RunState) -> Iterator[Step]:
    """Read the topology while the agents' hosts run round 1. The servers come first, so that their statistics exclude our requests."""
    jobs = first_round(run, run.hosts, {})
    servers = Step(_ROUND_1, {host: jobs.pop(host) for host in run.record.hosts_in(*SERVERS)}, counter=_counter(1, run.hosts))
    yield servers
    _record_errors(run, servers)

    attempts = topology_readers.plan(run.record, run.invocation.available)
    preparations = list(takewhile(lambda attempt: attempt["source"] == "root", attempts))
    yield Step(_READ_TOPOLOGY, then=snapshot_jobs(preparations))

    reader_jobs = snapshot_jobs(attempts[len(preparations) :])
    first_reader = {host: job for host, job in reader_jobs[:1] if host not in jobs}
    others = Step(_ROUND_1, first_reader | jobs, then=reader_jobs[len(first_reader) :])
    yield others
    _record_errors(run, servers, others)


def plan_round_2(run: RunState) -> None:
    """Choose the peers and servers that each host probes, from the output of round 1."""
    servers = slices.fetched_plan(run.invocation)[0] if run.record.run.is_slice else None
    plan = pipeline.plan(run.record, servers, run.say)
    run.watch = plan.watch or {}
    is_passive_trace = run.flow_search is not None and not run.record.run.probe
    run.round_2 = {} if is_passive_trace else plan.params


def round_2(run: RunState) -> Iterator[Step]:
    """Run the commands that depend on other hosts, and read the counters again."""
    hosts = responsive_hosts(run)
    jobs: dict[str, Job] = {host: Round(2, known_params({**run.round_2.get(host, {}), **_flow_search(run, host)})) for host in hosts}
    yield Step("Collect, round 2", jobs, counter=_counter(2, hosts))


def responsive_hosts(run: RunState) -> list[str]:
    """Return the hosts that answered in round 1. The run does not wait for the deadline of the others again."""
    return [host for host in run.hosts if run.record.host(host).rounds]


def first_round(run: RunState, hosts: Sequence[str], addresses: Mapping[str, list[str]], replaces_earlier: bool = False) -> dict[str, Job]:
    """Return the jobs of round 1 for hosts that share one budget of sampled flows. addresses: by host, those to sample first."""
    share = sample_size(len(hosts) if run.record.run.playbook.diagnoses else None)

    def params(host: str) -> dict[str, Any]:
        if host not in addresses:
            return {"sample_size": share}
        return {"sample_size": MAX_FLOWS, "sample_addresses": sorted(filter(is_ipv4_address, set(addresses[host])))}

    return {host: Round(1, params(host), replaces_earlier=replaces_earlier) for host in hosts}


def snapshot_jobs(attempts: Iterable[topology_readers.Attempt]) -> list[tuple[str, Job]]:
    return [(attempt["host"], ReadTopology(attempt["source"])) for attempt in attempts]


def known_params(params: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in params.items() if value not in ("", [], (), None)}


def _counter(round_number: int, hosts: list[str]) -> Counter:
    return Counter(t("progress.round", n=round_number), hosts)


def _flow_search(run: RunState, host: str) -> dict[str, Any]:
    """Return the addresses to search a host's flows for, and whether it has few enough to print them."""
    if not run.flow_search:
        return {}
    datapath = facts_of(run.record, host)["datapath"]
    can_dump = datapath and (datapath["flows"] or 0) <= _MAX_FLOWS
    return {**run.flow_search, "path_dump": "yes" if can_dump else "no"}


def _record_errors(run: RunState, *steps: Step) -> None:
    """Record Ansible's error for each host that it could not query.

    Raises UserError if that is all hosts and our own code has not crashed, which points to an option, the inventory or Ansible itself.
    """
    record = run.record
    reasons = {host: result.error for step in steps for host, result in step.results.items() if result.error}
    if reasons and len(reasons) == len(record.hosts()) and not logged_internal_errors(str(record.path)):
        raise UserError(f"Ansible could not query any host: {next(iter(reasons.values()))}")
    for host, reason in reasons.items():
        if not record.was_contacted(host):
            with contextlib.suppress(RecordError):
                record.write_host_output(host, record.planned(host).groups, 1, "not_reached", f"Ansible could not query it: {reason}", ())
