# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a confirmation round may read only a part of the topology, to save time in a large cloud."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...model import Vm
from .. import intent_verification
from .first_collection import FirstCollection
from .recent_writes import RecentWrites
from .unconfirmed import UnconfirmedProblem, is_consistent_snapshot


def ids_for_partial_read(first: FirstCollection, problems: Sequence[UnconfirmedProblem], vms: Mapping[str, Vm]) -> list[str]:
    """Return the UUIDs of the problems' ports and hosts for a partial read of NSDB, or an empty list if everything must be read.

    Args:
        vms: The VMs by port ID.
    """
    if not problems or not all(_is_decided_by_part(first, problem) for problem in problems) or not _may_read_part(first):
        return []
    ports = set[str]().union(*(problem.ports for problem in problems))
    hosts = set[str]().union(*(problem.hosts for problem in problems))
    if not hosts:  # a round's part is recognised by the hosts that it names, so it needs one
        hosts = set(sorted(vms[port].host for port in ports if port in vms)[-1:])
    host_ids = _host_ids(first)
    if not hosts or not hosts.issubset(host_ids):
        return []
    return sorted({*ports, *(host_ids[host] for host in hosts)})


def _is_decided_by_part(first: FirstCollection, problem: UnconfirmedProblem) -> bool:
    """Return whether a part can decide a problem. In a run on a few hosts, one about the topology needs the part that it began with."""
    return problem.can_use_partial_snapshot and not (first.record.run.focus_hosts and problem.is_about_topology)


def _host_ids(first: FirstCollection) -> dict[str, str]:
    """Return the UUIDs of the agents in NSDB, by inventory name."""
    in_nsdb = first.facts.topology.hosts
    return {host.name: host.host_id for host in first.facts.hosts if host.host_id and host.host_id in in_nsdb}


def _may_read_part(first: FirstCollection) -> bool:
    """Return whether the run allows a partial read.

    Sliced runs are excluded, and the API and the legacy NSDB layout do not support partial reads. locate and trace read their own part
    again.
    """
    record, topology = first.record, first.facts.topology
    if first.is_sliced or (topology.is_partial_read and not record.run.focus_hosts):
        return False
    may_doubt_all_intents = not is_consistent_snapshot(topology) and RecentWrites.before(topology) is None
    if first.is_preliminary and may_doubt_all_intents:  # their violations may then need all rounds in full
        return False
    supports_partial_read = topology.origin.source == "nsdb" and not topology.origin.is_legacy_nsdb
    saves_time = intent_verification.is_large_run(record, topology) or bool(record.run.playbook.vm_options or record.run.focus_hosts)
    return supports_partial_read and saves_time
