# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a record to its reports: facts, findings, diagnosis. Used by live runs and for existing records.

    plan        the answers of round 1 → the parameters of round 2
    evaluate    one role's checks → findings/<role>.json
    diagnose    all findings → diagnosis.json
    render      the diagnosis → report.html, report.md, affected.csv, junit.xml, screen.txt
    compare     two records → comparison.json, comparison.html

Findings are kept in the record and made again only when one of their inputs has changed, so a later run can use them.
A crash in our own code is caught where it happens and
reported in the diagnosis; the rest goes on. No Ansible here.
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
from .check_config import CheckConfig, roles_of, thresholds_of
from .check_results import results_by_role, results_for_trace
from .connection_changes import connection_changes
from .diagnosis_input import gather_input
from .early_causes import EarlyCauses
from .facts import HostOverview, LoadedFacts
from .gc_tuning import without_garbage_collection
from .history import diagnose_with_history
from .host_facts import facts_of
from .reports import write_reports

_SCREEN_WIDTH = 100
_INDENTED_HOSTS = 200  # above this, diagnosis.json is not indented, which would double its size


class Plan(Struct, frozen=True):
    """params: by host, what its commands of round 2 need."""

    params: Mapping[str, Mapping[str, Any]]
    watch: Mapping[str, Mapping[str, Any]] | None = None  # like params, if the run watches


@without_garbage_collection()
def plan(record: Record, servers: Record | None = None, say: Callable[[str], None] | None = None) -> Plan:
    """Plan round 2 from the answers of round 1.

    servers   for a slice: the record of the servers, with the topology
    say       gets a line for each cause that round 2 cannot change
    """
    if not record.run.playbook.diagnoses:
        return _plan_slice(record, servers)

    facts = LoadedFacts(record)
    params = {}
    to_watch = None
    with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; round 2 must not be lost
        params = fleet.plan_whole(facts.hosts, facts.topology, record.run.fleet_probes)
        if record.run.watch_s:
            to_watch = fleet.plan_watch(facts.hosts, facts.topology)
        if say and record.run.playbook.shows_early_causes:
            EarlyCauses(record, say).show_conclusive(facts, CheckConfig.of(record))
    return Plan(params, to_watch)


def _plan_slice(record: Record, servers: Record | None) -> Plan:
    own = LoadedFacts(record)
    of_servers = LoadedFacts(servers) if servers else own
    by_name = {host.name: host for host in of_servers.hosts + own.hosts}
    params = fleet.plan_slice(by_name.values(), of_servers.topology)

    probes_fleet = any("tunnel_peers" in host_params for host_params in params.values())
    with contextlib.suppress(RecordError):
        record.update_manifest({"fleet_probes": probes_fleet})
    return Plan(params)


@without_garbage_collection()
def plan_connectivity(record: Record, external_address: str) -> tuple[connectivity.Plan, dict[str, str]]:
    """Plan a connectivity test from the answers of round 1, and say why hosts are left out. Raises CannotTest."""
    left_out = set(filter(CheckConfig.of(record).is_out_of_service, record.hosts()))
    return connectivity.plan_test(LoadedFacts(record).indexed(), external_address, left_out)


def absent_agents(record: Record) -> list[str]:
    """The names of the live agents in NSDB that are on none of the record's hosts."""
    registered, _source = coverage.build_registered_hosts(LoadedFacts(record).indexed())
    return [agent.name for agent in registered or () if agent.alive and not agent.in_inventory]


def has_working_endpoints(record: Record, host: str) -> bool:
    """Whether the host's agent has answered its endpoints in a connectivity test that is still running."""
    test = facts_of(record, host, skip=SUBSYSTEMS.keys() - {"connectivity"})["connectivity"]
    return test is not None and is_answered(test)


def needs_watch(round_record: Record, host: str) -> bool:
    """Whether a look has yet to show what the host's agent does with its packets."""
    return packet_processing.needs_watch(fleet.Host(facts_of(round_record, host), is_collected_again=True))


def fix_on(record: Record, host: str, fix: str) -> str:
    """A fix for that host, in a form that also works if its services run in containers."""
    summary = HostOverview.of(record, CheckConfig.of(record)).hosts.get(host)
    return remedy_for(summary, fix) if summary else fix


def evaluate(record: Record, role: str) -> CheckResults:
    """Evaluate the checks of `role` for the whole fleet, and keep the findings in the record.

    Raises FileError when a file of checks, thresholds or waivers is wrong.
    """
    check_config = CheckConfig.of(record)
    return results_by_role(record, [role], check_config)[role]


def unconfirmed_members(record: Record, left_out: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """By group, the unasked members whose health the asked ones cannot confirm. left_out: the inventory's unasked hosts, by group."""
    if not left_out:
        return {}
    collected = LoadedFacts(record).indexed()
    by_group = {group: redundancy_groups.unconfirmed_members(collected, group, hosts) for group, hosts in left_out.items()}
    return {group: hosts for group, hosts in by_group.items() if hosts}


def every_finding(record: Record) -> dict[str, CheckResults]:
    """The results of all roles, with a finding for each subject that passed, too."""
    return results_by_role(record, roles_of(record), CheckConfig.of(record), every=True)


@without_garbage_collection()
def diagnose(record: Record) -> Diagnosis:
    """Name the causes of everything that was found, and keep the diagnosis in the record.

    Roles without findings, or with outdated ones, are evaluated now.
    """
    result = _build_diagnosis(record)
    with contextlib.suppress(RecordError):
        if len(record.hosts()) <= _INDENTED_HOSTS:
            record.write_json("diagnosis.json", result)
        else:
            record.write_text("diagnosis.json", json.dumps(result, sort_keys=True, separators=(",", ":")) + "\n")
    return result


@without_garbage_collection()
def _build_diagnosis(record: Record) -> Diagnosis:
    check_config = CheckConfig.of(record)
    return diagnose_with_history(record, check_config, results_by_role(record, roles_of(record), check_config))


@without_garbage_collection()
def diagnose_for_trace(record: Record) -> tuple[Diagnosis, CheckResults]:
    """The diagnosis and the underlay's results, without simulating the whole cloud. A record of an earlier run keeps its own diagnosis."""
    check_config = CheckConfig.of(record)
    own_roles = roles_of(record)
    needed_roles = list(dict.fromkeys([*own_roles, "underlay"]))
    if not record.run.playbook.simulates_cloud and not (record.path / "diagnosis.json").exists():
        results = results_by_role(record, needed_roles, check_config)
        return diagnose(record), results["underlay"]
    results = results_for_trace(record, needed_roles, check_config)
    inputs = gather_input(record, check_config, {role: results[role] for role in own_roles})
    return diagnosis(inputs), results["underlay"]


@without_garbage_collection()
def render(record: Record, result: Diagnosis, width: int = _SCREEN_WIDTH) -> list[str]:
    """Write the reports of a diagnosis into its record. Raises RecordError when it cannot be written.

    A report that crashes is left out, so that the others are not lost. Its error is added to diagnosis.json, and returned.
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
    """What changed between two records, each evaluated by its own rules. It is kept in the later one, if that can be written.

    A Past of the later record has only its topology. Raises RecordError and FileError as diagnose() does.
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
    """A line for each outage that a host has seen in a watch that is still running."""
    return watch.outages(host, facts_of(record, host, skip=SUBSYSTEMS.keys() - {"watch"})["watch"] or ())


def _comparison_side(record: Record) -> Side:
    results = every_finding(record).values()
    if record.confirmation_rounds():
        gc.collect()  # their topologies
    return Side(str(record.path), _build_diagnosis(record), lambda: chain.from_iterable(results), record.hosts(), thresholds_of(record))
