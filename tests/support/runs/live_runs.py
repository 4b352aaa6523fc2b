# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let a finished record count as a live run, so that it opens, follows up and ends incidents without a host being contacted."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.inventory import Inventory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.incidents import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Incident, IncidentLog, Root
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.incident_store import IncidentStore
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import path_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.state import RunState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Diagnosis
from msgspec.structs import replace
from run_states import state_of

RUN_LENGTH = timedelta(minutes=1)


def count_replays_as_live(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the playbooks that run in this process treat replayed hosts as if they had been contacted."""
    monkeypatch.setattr(Inventory, "is_replay", property(lambda _self: False, lambda _self, _value: None), raising=False)
    monkeypatch.setattr(path_probes, "_is_wanted", lambda _run: False)  # as in any replay, round 1 copies the recorded probes


def dated(record: Record, start: datetime) -> Record:
    """Move a record's run to this time, unless it was interrupted, and return the record."""
    finished = None if record.run.finished is None else (start + RUN_LENGTH).isoformat()
    record.update_manifest({"started": start.isoformat(), "finished": finished})
    return record


def begin(record: Record, textfile_dir: Path | None = None) -> RunState:
    """Analyse a record with the incidents in its directory, and return its run, which has not updated them yet."""
    run = state_of(record)
    run.incidents = IncidentStore(record.path.parent, textfile_dir)
    run.open(record)
    run.analysis.save_diagnosis()
    return run


def finish(run: RunState) -> Diagnosis:
    """Update the incidents with a run's results, and return its diagnosis."""
    diagnosis = run.analysis.diagnosis
    notes: list[str] = []
    run.say = notes.append
    assert stages.update(run, diagnosis), notes
    return diagnosis


def diagnose_live(record: Record) -> Diagnosis:
    """Diagnose a record as a live run that began at the time in its name."""
    start = datetime.strptime(record.path.name, "%Y-%m-%dT%H-%M-%S").replace(tzinfo=UTC)
    return finish(begin(dated(record, start)))


def log_in(directory: Path) -> IncidentLog:
    """Return the incidents of the only cloud in a directory of records."""
    [log] = IncidentStore(directory).load().logs
    return log


def edit_roots(directory: Path, edit: Callable[[Root], Root]) -> None:
    """Change each root of the incidents in a directory of records."""
    log = log_in(directory)
    edited = [replace(incident, roots=list(map(edit, incident.roots))) for incident in log.incidents]
    IncidentStore(directory).save(replace(log, incidents=edited))


def open_incidents(directory: Path) -> list[Incident]:
    return log_in(directory).open_incidents
