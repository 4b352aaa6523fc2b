# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What holds for every scenario. A property is a function that asserts something about a run; list a new one in PROPERTIES."""

from __future__ import annotations

import datetime
import json
from collections.abc import Iterator
from typing import Any

import field_names
import msgspec
import printed_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.diagnosis_input import gather_input
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.findings import with_suppression
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.incidents.matching import RunResults, updated
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.root_causes import find_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis as build_diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import entry_key
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.waivers import WaiverRule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Cloud, IncidentLog, encode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from msgspec.structs import replace

from tests.support.fleets import grading
from tests.support.scenarios.runner import ScenarioRun


def nothing_crashes(run: ScenarioRun) -> None:
    assert run.diagnosis["tool_errors"] == []


def texts_and_commands_follow_the_rules(run: ScenarioRun) -> None:
    """Titles are short, commands can be pasted, and no sentence shows the name of a field (testbed/printed_commands.py)."""
    assert list(printed_commands.nested_brackets(run.screen_in_one_line)) == []
    if run.answer is None:
        assert printed_commands.flaws(run.diagnosis) == []
    else:
        assert field_names.names_in(run.screen_in_one_line) == []


def the_next_run_can_read_the_incidents(run: ScenarioRun) -> None:
    now = datetime.datetime.now(datetime.UTC)
    results = RunResults(run.diagnosis, now, now, "record", run.analysis.record.hosts(), False, baseline=[], follow_ups={})
    log = updated(IncidentLog(id="0" * 8, cloud=Cloud([], {}), incidents=[], runs=[]), results)
    # Causes with the same check and subject cannot be followed up separately, so they share an incident.
    assert len(log.open_incidents) == len({entry_key(cause["findings"][0]) for cause in run.diagnosis["causes"]})
    assert msgspec.convert(json.loads(encode(log)), IncidentLog) == log


def exactly_the_injected_faults_are_named(run: ScenarioRun) -> None:
    fleet = run.scenario.base
    if not run.is_as_generated:
        return
    if fleet.reported_fault:
        assert grading.grade(fleet.reported_fault, run.injected, run.diagnosis) == fleet.reported_fault.now
    else:
        assert grading.compare(fleet, run.injected, run.diagnosis).problems() == []


def every_generated_line_is_parsed(run: ScenarioRun) -> None:
    if not run.is_as_generated or run.scenario.base.variant:  # some variants have text that no parser is meant to know
        return
    for host in run.analysis.facts.hosts:
        for subsystem, about in host.about.items():
            assert not about["unread"], f"{subsystem} on {host.name}"
            assert not about["crash"], f"{subsystem} on {host.name}"


def no_suppression_hides_an_affected_vm(run: ScenarioRun) -> None:
    """No waiver that does not accept the loss, and no host's maintenance, changes the exit code or what the VMs have lost."""
    if not run.is_as_generated or "affected" not in run.diagnosis["vms"]:
        return
    for name, options in _suppressions(run.analysis):
        diagnosis = _diagnosis_with(run.analysis, **options)
        assert diagnosis["tool_errors"] == [], name
        assert diagnosis["verdict"]["exceeded"], name
        assert _losses(diagnosis) == _losses(run.diagnosis), name


def _losses(diagnosis: Diagnosis) -> set[tuple[str, str]]:
    """Return each affected port with each function that it has lost."""
    losses = (loss for cause in diagnosis["causes"] for loss in cause["impact"]["losses"])
    return {(port, function) for loss in losses for port in loss["ports"] for function in loss["functions"]}


def _suppressions(analysis: Analysis) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield a waiver of each check that has a finding, the fault's own included, and maintenance, for each kind of host."""
    findings = [finding for results in analysis.findings.by_role.values() for finding in results.reported()]
    places = sorted({(finding.check, finding.subject.host or "*") for finding in findings if finding.status != "unknown"})
    hosts = _distinct_hosts(analysis, findings)
    alike = set(analysis.record.hosts()).difference(hosts)
    for check, host in [*(place for place in places if place[1] not in alike), ("*", "*")]:
        yield f"a waiver of {check} on {host}", {"waivers": [WaiverRule(check=check, host=host, reason="known", until=datetime.date.max)]}
    for host in hosts:
        yield f"maintenance of {host}", {"maintenance": [host]}


def _distinct_hosts(analysis: Analysis, findings: list[Finding]) -> list[str]:
    """Return one of all hosts that have the same groups, the same part in the same findings, and lose the same functions."""

    def traits(host: str) -> frozenset[object]:
        own = {(finding.check, finding.status) for finding in findings if finding.subject.host == host}
        as_peer = {(finding.check, finding.status, "peer") for finding in findings if finding.subject.peer == host}
        causes = analysis.diagnosis["causes"]
        lost = {(cause["number"], name) for cause in causes for name, places in cause["impact"]["functions"].items() if host in places}
        has_affected_vms = {cause["number"] for cause in causes if host in cause["impact"]["hosts"]}
        return frozenset((*analysis.record.host(host).groups, *own, *as_peer, *lost, *has_affected_vms))

    return list({traits(host): host for host in analysis.record.hosts()}.values())


def _diagnosis_with(analysis: Analysis, **options: Any) -> Diagnosis:
    """Build the diagnosis with other waivers or maintenance, without evaluating the checks again."""
    config, record = replace(analysis.config, **options), analysis.record
    findings = with_suppression(analysis.findings, record, config)
    return build_diagnosis(gather_input(findings, find_causes(findings, record, config), record, config))


PROPERTIES = (
    nothing_crashes,
    texts_and_commands_follow_the_rules,
    the_next_run_can_read_the_incidents,
    exactly_the_injected_faults_are_named,
    every_generated_line_is_parsed,
    no_suppression_hides_an_affected_vm,
)
