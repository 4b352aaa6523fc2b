# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan collection round 2 and the watch from the output of round 1."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping
from typing import Any

from msgspec import Struct

from ... import fleet
from ...analysis.analysis import Analysis
from ...analysis.gc_tuning import without_garbage_collection
from ...record.record import RecordError
from ..early_causes import EarlyCauses
from ..state import RunState
from . import handover


class Plan(Struct, frozen=True):
    """The command parameters that are derived from the output of round 1.

    Attributes:
        params: Each host's parameters for round 2, such as the peers to probe.
        watch: Each host's parameters for the watch, or None if the run does not watch.
    """

    params: Mapping[str, Mapping[str, Any]]
    watch: Mapping[str, Mapping[str, Any]] | None = None


def plan_round_2(run: RunState) -> None:
    """Choose the peers and servers that each host probes in round 2 and in the watch, from the output of round 1.

    A trace sends no probes unless the user has enabled them.
    """
    servers = None
    if run.record.run.is_slice:  # the split job has collected from the servers
        servers_record, _slice_plan = handover.fetched_plan(run.invocation)
        servers = Analysis(servers_record)
    plan = plan_probes(run.analysis, servers, run.say)
    run.watch = plan.watch or {}
    is_passive_trace = run.flow_search is not None and not run.record.run.probe
    run.round_2 = {} if is_passive_trace else plan.params


@without_garbage_collection()
def plan_probes(analysis: Analysis, servers: Analysis | None = None, say: Callable[[str], None] | None = None) -> Plan:
    """Plan collection round 2 (peer probes and a second sample of counters) from the hosts' state that round 1 collected.

    Args:
        servers: For a slice of the fleet, the analysis of the record that holds the servers' output and the topology.
        say: Prints a line for each cause that is already certain, whatever round 2 finds.
    """
    record = analysis.record
    if not record.run.playbook.diagnoses:
        return _plan_slice(analysis, servers or analysis)

    facts = analysis.facts
    params = {}
    watch_params = None
    with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; round 2 must not be lost
        params = fleet.plan_whole(facts.hosts, facts.topology, record.run.fleet_probes)
        if record.run.watch_s:
            watch_params = fleet.plan_watch(facts.hosts, facts.topology)
        if say and record.run.playbook.shows_early_causes:
            EarlyCauses(record, say).show_conclusive(facts, analysis.config)
    return Plan(params, watch_params)


def _plan_slice(part: Analysis, servers: Analysis) -> Plan:
    """Plan round 2 for a run that only collects, and may cover just a slice of the fleet.

    `servers` has the servers' output and the topology. The manifest is updated to show whether any host will probe its tunnel peers.
    """
    by_name = {host.name: host for host in servers.facts.hosts + part.facts.hosts}
    params = fleet.plan_slice(by_name.values(), servers.topology)

    probes_fleet = any("tunnel_peers" in host_params for host_params in params.values())
    with contextlib.suppress(RecordError):
        part.record.update_manifest({"fleet_probes": probes_fleet})
    return Plan(params)
