# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Analyse a record: build its facts, findings, diagnosis and reports. Live runs and existing records share this code.

    plan        the output of round 1 → the parameters of round 2
    evaluate    one role's checks → findings/<role>.json
    diagnose    all findings → diagnosis.json
    render      the diagnosis → report.html, report.md, affected.csv, junit.xml, screen.txt
    compare     two records → comparison.json, comparison.html

Findings are cached in the record for later runs, and computed again only when one of their inputs has changed. A crash in our own code is
caught where it happens and reported in the diagnosis, and the analysis continues. This module does not use Ansible.
"""

from __future__ import annotations

import contextlib
import gc
import json
from collections.abc import Callable, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import Struct

from ....module_utils._host.connectivity.results import is_answered
from ....module_utils._host.facts import SUBSYSTEMS
from .. import fleet
from ..analysis.check_config import CheckConfig, roles_of, thresholds_of
from ..analysis.check_results import results_by_role, results_for_trace
from ..analysis.connection_changes import connection_changes
from ..analysis.diagnosis_input import gather_input
from ..analysis.facts import HostOverview, LoadedFacts
from ..analysis.gc_tuning import without_garbage_collection
from ..analysis.history import diagnose_with_history
from ..analysis.host_facts import facts_of
from ..analysis.reports import write_reports
from ..connectivity import plan as connectivity
from ..diagnosis.build import diagnosis
from ..diagnosis.comparison import Side, comparison
from ..diagnosis.containers import remedy_for
from ..diagnosis.types import Diagnosis
from ..fleet import coverage, redundancy_groups, watch
from ..fleet.agent import packet_processing
from ..model import Threshold
from ..record.findings import CheckResults
from ..record.record import Record, RecordError
from ..report.html import comparison_html
from ..topology.diff.history_window import HistoryWindow
from ..topology.model.history import as_datetime
from .early_causes import EarlyCauses

_SCREEN_WIDTH = 100
_MAX_HOSTS_FOR_INDENTED_JSON = 200  # above this, diagnosis.json is not indented, which would double its size


class Plan(Struct, frozen=True):
    """The command parameters that are derived from the output of round 1.

    Attributes:
        params: Each host's parameters for round 2, such as the peers to probe.
        watch: Each host's parameters for the watch, or None if the run does not watch.
    """

    params: Mapping[str, Mapping[str, Any]]
    watch: Mapping[str, Mapping[str, Any]] | None = None


@without_garbage_collection()
def plan(record: Record, servers: Record | None = None, say: Callable[[str], None] | None = None) -> Plan:
    """Plan collection round 2 (peer probes and a second sample of counters) from the hosts' state that round 1 collected.

    Args:
        servers: For a slice of the fleet, the record that holds the servers' output and the topology.
        say: Prints a line for each cause that is already certain, whatever round 2 finds.
    """
    if not record.run.playbook.diagnoses:
        return _plan_slice(record, servers)

    facts = LoadedFacts(record)
    params = {}
    watch_params = None
    with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; round 2 must not be lost
        params = fleet.plan_whole(facts.hosts, facts.topology, record.run.fleet_probes)
        if record.run.watch_s:
            watch_params = fleet.plan_watch(facts.hosts, facts.topology)
        if say and record.run.playbook.shows_early_causes:
            EarlyCauses(record, say).show_conclusive(facts, CheckConfig.of(record))
    return Plan(params, watch_params)


def _plan_slice(record: Record, servers: Record | None) -> Plan:
    """Plan round 2 for a run that only collects, and may cover just a slice of the fleet.

    `servers` is the record with the servers' output and the topology, or None if `record` has them. The manifest is updated to show whether
    any host will probe its tunnel peers.
    """
    slice_facts = LoadedFacts(record)
    server_facts = LoadedFacts(servers) if servers else slice_facts
    by_name = {host.name: host for host in server_facts.hosts + slice_facts.hosts}
    params = fleet.plan_slice(by_name.values(), server_facts.topology)

    probes_fleet = any("tunnel_peers" in host_params for host_params in params.values())
    with contextlib.suppress(RecordError):
        record.update_manifest({"fleet_probes": probes_fleet})
    return Plan(params)


@without_garbage_collection()
def plan_connectivity(record: Record, external_address: str) -> tuple[connectivity.Plan, dict[str, str]]:
    """Plan a connectivity test from the output of round 1, without the hosts that are out of service.

    Returns:
        The plan, and the reason for each host that cannot take part.

    Raises:
        CannotTest: The test cannot run at all.
    """
    left_out = set(filter(CheckConfig.of(record).is_out_of_service, record.hosts()))
    return connectivity.plan_test(LoadedFacts(record).build_fleet_index(), external_address, left_out)


def absent_agents(record: Record) -> list[str]:
    """Return the names of the agents that NSDB shows as alive, but that match none of the record's hosts."""
    registered, _source = coverage.build_registered_hosts(LoadedFacts(record).build_fleet_index())
    return [agent.name for agent in registered or () if agent.alive and not agent.in_inventory]


def has_working_endpoints(record: Record, host: str) -> bool:
    """Return whether the host's agent has answered the host's own test endpoints, during a connectivity test."""
    test = facts_of(record, host, skip=SUBSYSTEMS.keys() - {"connectivity"})["connectivity"]
    return test is not None and is_answered(test)


def needs_watch(round_record: Record, host: str) -> bool:
    """Return whether a confirmation round needs more samples to show if the host's agent is processing packets."""
    return packet_processing.needs_watch(fleet.Host(facts_of(round_record, host), is_collected_again=True))


def adapt_fix_to_host(record: Record, host: str, fix: str) -> str:
    """Adapt the text of a fix to a host, so that its commands also work if the host's services run in containers."""
    summary = HostOverview.of(record, CheckConfig.of(record)).hosts.get(host)
    return remedy_for(summary, fix) if summary else fix


def evaluate(record: Record, role: str) -> CheckResults:
    """Evaluate the checks of `role` for the whole fleet, and cache the findings in the record.

    Raises:
        FileError: A file of checks, thresholds or waivers is invalid.
    """
    check_config = CheckConfig.of(record)
    return results_by_role(record, [role], check_config)[role]


def unconfirmed_members(record: Record, left_out: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """Return, by group, the hosts outside this run whose health the collected hosts cannot confirm.

    Groups without such hosts are omitted.

    Args:
        left_out: The inventory's hosts that the run did not collect from, by group.
    """
    if not left_out:
        return {}
    collected = LoadedFacts(record).build_fleet_index()
    by_group = {group: redundancy_groups.unconfirmed_members(collected, group, hosts) for group, hosts in left_out.items()}
    return {group: hosts for group, hosts in by_group.items() if hosts}


def every_finding(record: Record) -> dict[str, CheckResults]:
    """Return the results of each role, with a finding even for each subject that passed."""
    return results_by_role(record, roles_of(record), CheckConfig.of(record), keep_all_subjects=True)


@without_garbage_collection()
def diagnose(record: Record) -> Diagnosis:
    """Find the root causes of all findings, and save the diagnosis as diagnosis.json if the record is writable.

    Roles whose findings are missing or outdated are evaluated first.
    """
    result = _build_diagnosis(record)
    with contextlib.suppress(RecordError):
        if len(record.hosts()) <= _MAX_HOSTS_FOR_INDENTED_JSON:
            record.write_json("diagnosis.json", result)
        else:
            record.write_text("diagnosis.json", json.dumps(result, sort_keys=True, separators=(",", ":")) + "\n")
    return result


@without_garbage_collection()
def _build_diagnosis(record: Record) -> Diagnosis:
    """Evaluate the record's roles where necessary and build the diagnosis, without saving it."""
    check_config = CheckConfig.of(record)
    return diagnose_with_history(record, check_config, results_by_role(record, roles_of(record), check_config))


@without_garbage_collection()
def diagnose_for_trace(record: Record) -> tuple[Diagnosis, CheckResults]:
    """Return the diagnosis and the underlay role's results for a trace, without simulating the whole cloud.

    The diagnosis is only saved if the record has none yet and its playbook does not simulate the cloud either. The record of an earlier run
    therefore keeps its own, fuller diagnosis.
    """
    check_config = CheckConfig.of(record)
    run_roles = roles_of(record)
    needed_roles = list(dict.fromkeys([*run_roles, "underlay"]))
    if not record.run.playbook.simulates_cloud and not (record.path / "diagnosis.json").exists():
        results = results_by_role(record, needed_roles, check_config)
        return diagnose(record), results["underlay"]
    results = results_for_trace(record, needed_roles, check_config)
    inputs = gather_input(record, check_config, {role: results[role] for role in run_roles})
    return diagnosis(inputs), results["underlay"]


@without_garbage_collection()
def render(record: Record, result: Diagnosis, width: int = _SCREEN_WIDTH) -> list[str]:
    """Write the reports of a diagnosis into its record.

    A report that crashes is left out, so that the others are not lost, and its error is added to diagnosis.json.

    Returns:
        One line for each report that crashed.

    Raises:
        RecordError: The record cannot be written.
    """
    errors = write_reports(record, result, width)
    if errors:
        amended = {
            **result,
            "tool_errors": [*result["tool_errors"], *errors],
            "verdict": {**result["verdict"], "tool_failed": True},
        }
        record.write_json("diagnosis.json", amended)
    return errors


@without_garbage_collection()
def compare(
    before: Record | HistoryWindow, after: Record, threshold: Threshold = "fail", accepts_neutron_changes: bool = False
) -> dict[str, Any]:
    """Compare two records, and save the comparison in the later one if it is writable.

    Each record is evaluated with its own checks, thresholds and waivers.

    Args:
        before: The earlier record, or a window of the later record's history. With a window, only the topology is compared.
        threshold: The lowest severity that makes the comparison fail.
        accepts_neutron_changes: Whether to accept changed connections that a change in Neutron explains.

    Returns:
        The content of comparison.json.

    Raises:
        RecordError: A record cannot be read.
        FileError: A file of checks, thresholds or waivers is invalid.
    """
    if isinstance(before, HistoryWindow):
        times_ms = before.time_ms, before.history.until_ms
        earlier, later = (Side.without_hosts(str(after.path), as_datetime(time_ms), after.run.tool.version) for time_ms in times_ms)
    else:
        earlier, later = _comparison_side(before), _comparison_side(after)
    connections = connection_changes(before, after, accepts_neutron_changes)
    changes = comparison(earlier, later, threshold, connections, after.run.accept_incomplete)
    result: dict[str, Any] = json.loads(json.dumps(changes))
    with contextlib.suppress(RecordError):
        after.write_json("comparison.json", result)
        after.write_text("comparison.html", comparison_html(result))
    return result


def outages_so_far(record: Record, host: str) -> list[str]:
    """Return a line for each outage that a host has seen so far in a running watch."""
    return watch.outages(host, facts_of(record, host, skip=SUBSYSTEMS.keys() - {"watch"})["watch"] or ())


def _comparison_side(record: Record) -> Side:
    """Analyse a record as one side of a comparison, with all its findings, including those that passed."""
    results = every_finding(record).values()
    if record.confirmation_rounds():
        gc.collect()  # free the topologies of the confirmation rounds, which have reference cycles
    return Side(str(record.path), _build_diagnosis(record), lambda: chain.from_iterable(results), record.hosts(), thresholds_of(record))
