# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Short forms for the tests that analyse a whole record."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.mechanism import RoundPlan
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from run_states import state_of

from tests.support.edits import Edit
from tests.support.records import record_with


def diagnose(record: Record) -> Diagnosis:
    """Return the diagnosis of a record, and assert that none of our code crashed."""
    diagnosis = Analysis(record).diagnosis
    assert diagnosis["tool_errors"] == []
    return diagnosis


def outcome_of(diagnosis: Diagnosis) -> str:
    return diagnosis["verdict"]["outcome"]


def checks_of_causes(diagnosis: Diagnosis) -> list[str]:
    """Return the check of each finding of each cause."""
    return [finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]]


def function_named(name: str, diagnosis: Diagnosis) -> dict[str, Any]:
    """Return what a diagnosis says about a function of the cloud, such as tunnels."""
    [function] = (function for function in diagnosis["functions"] if function["name"] == name)
    return function


def next_confirmation_round(record: Record) -> RoundPlan | None:
    """Return the confirmation round that a live run would collect next, or None if it would end here."""
    return next(plan_rounds(state_of(record), record.hosts()), None)


def path_of_day(directory: Path, day: int) -> Path:
    """Return where the run of a day in December 2026 has its record."""
    return directory / f"2026-12-{day}T03-00-00"


def record_of_day(directory: Path, day: int, edits: Iterable[Edit], **manifest: Any) -> Record:
    """Write the record nova-healthy, with these edits and changes to its manifest, as the run of a day in December 2026."""
    record = Record.open(record_with(directory, edits).path.rename(path_of_day(directory, day)))
    record.update_manifest({"started": f"2026-12-{day}T03:00:00+00:00", **manifest})
    return record
