# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the record of a scenario, and diagnose it once."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from msgspec import UNSET
from simulator.inject import Expected

from tests.support import edits, records
from tests.support.clouds.edited_cloud import EditedCloud
from tests.support.fleets.generated import GeneratedFleet
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import diagnose_live
from tests.support.scenarios.schema import Scenario

_SCREEN_WIDTH = 400
_EARLIER, _LATEST = "2027-01-01T00-00-00", "2027-01-01T01-00-00"  # a live run begins at the time in its name


@dataclass(frozen=True)
class ScenarioRun:
    """What came out for a scenario.

    Attributes:
        screen: What the operator sees.
        answer: What locate or trace returned; None for a diagnosis of the whole cloud.
        injected: For a generated fleet, the findings that its fault files expect.
    """

    scenario: Scenario
    analysis: Analysis
    outcome: str
    exit_code: int
    screen: str
    answer: dict[str, Any] | None = None
    injected: Expected | None = None

    @property
    def diagnosis(self) -> Diagnosis:
        return self.analysis.diagnosis

    @property
    def screen_in_one_line(self) -> str:
        """The screen with single blanks, in which a phrase is found wherever its lines were broken."""
        return " ".join(self.screen.split())

    @property
    def is_as_generated(self) -> bool:
        """Whether the cloud is a generated fleet with no other change than its faults and its variant."""
        return self.injected is not None and not self.scenario.base.changes


def run_scenario(scenario: Scenario, directory: Path) -> ScenarioRun:
    """Write the scenario's record into an empty directory, and diagnose it."""
    if scenario.earlier_edits is not UNSET:
        diagnose_live(_write(scenario, scenario.earlier_edits, directory / _EARLIER)[0].record)
    analysis, injected = _write(scenario, scenario.edits, directory / _LATEST)
    if scenario.earlier_edits is not UNSET:
        diagnose_live(analysis.record)
        analysis = Analysis.open(analysis.record.path)
    if scenario.playbook:
        return _run_playbook(scenario, analysis.record.path, directory)
    verdict = analysis.diagnosis["verdict"]
    text = screen(analysis.diagnosis, _SCREEN_WIDTH)
    return ScenarioRun(scenario, analysis, verdict["outcome"], 2 if verdict["exceeded"] else 0, text, injected=injected)


def write_record(scenario: Scenario, path: Path) -> Record:
    """Write the scenario's record, for a test that asks something other than its verdict."""
    return _write(scenario, scenario.edits, path)[0].record


def _write(scenario: Scenario, changes: list[edits.ScenarioEdit], path: Path) -> tuple[Analysis, Expected | None]:
    """Write the base and apply the edits. Return the analysis, which a generated fleet may have begun, and what its faults expect."""
    base, injected = scenario.base, None
    if isinstance(base, GeneratedFleet):
        analysis, injected = base.collect(path)
        if not changes and not scenario.confirmation_rounds:
            return analysis, injected
    elif isinstance(base, EditedCloud):
        # Its hosts have no evidence for the other layers, which would make every run incomplete. So without a fault, it is partial.
        base.write_record(path).update_manifest({"roles": ["topology"]})
    else:
        records.copy(base, path)
    for _number in range(scenario.confirmation_rounds):
        records.add_confirmation_round(Record.open(path))
    readings = [Record.open(path), *Record.open(path).confirmation_rounds()]
    assert all(number < len(readings) for edit in changes for number in edit.readings), "an edit names a reading that the record lacks"
    # Real records are redacted already, and would not survive a second pass.
    is_real = isinstance(base, str) and base != records.LAB
    for number, reading in enumerate(readings):
        _edit(reading, [edit for edit in changes if edits.applies_to_reading(edit, number)], redacts=not is_real)
    return Analysis.open(path), None


def _edit(reading: Record, changes: list[edits.ScenarioEdit], redacts: bool) -> None:
    for edit in changes:
        edit(reading)
    edited_hosts = {host for edit in changes if isinstance(edit, edits.ChangeOutput) for host in edit.hosts_in(reading)}
    for host in edited_hosts if redacts else ():
        records.redact(reading, host)


def _run_playbook(scenario: Scenario, record: Path, directory: Path) -> ScenarioRun:
    runner = InProcess(directory)
    ended = runner.read_record(scenario.playbook, {**scenario.vars, "midonet_record": str(record)})
    is_diagnosis = "functions" in (runner.result or {})
    assert ended.code in (0, 2), ended.output
    answer = None if is_diagnosis else json.loads(json.dumps(runner.result))
    return ScenarioRun(scenario, runner.state.analysis, runner.state.outcome.verdict, ended.code, ended.output, answer)
