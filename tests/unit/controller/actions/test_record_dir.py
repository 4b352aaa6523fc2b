# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test where a record is written when disk space is low, and which old records are pruned."""

from __future__ import annotations

import json
import shutil
from collections import namedtuple
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Cloud, Incident, IncidentLog, Root
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import record_dir
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.incident_store import IncidentStore
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.record_dir import has_free_space, last_healthy
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.retention import MAX_INCIDENT_RECORDS, hold, prune

Usage = namedtuple("Usage", "total used free")


def test_ten_free_megabytes_are_enough_for_ten_hosts_but_not_for_a_thousand(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: Usage(total=10**10, used=10**10 - 10**7, free=10**7))
    assert has_free_space(tmp_path / "not" / "created" / "yet", 10)
    assert not has_free_space(tmp_path, 1000)


def test_a_file_system_without_a_size_is_not_reported_as_full(monkeypatch) -> None:
    """Writing to it then fails with a more helpful error."""
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: Usage(0, 0, 0))
    assert has_free_space(Path("/proc/x"), 10)


def test_pruning_removes_only_old_finished_records_that_we_have_named(tmp_path: Path) -> None:
    finished = {"tool": {"name": "midonet.diagnostics"}, "finished": "2026-11-22T03:14:55+00:00"}
    old = {"2026-11-21T00-00-00": finished, "2026-11-22T03-14-07": finished}
    kept = {
        "incident": finished,  # renamed by the operator
        "2026-01-01T00-00-00": {},  # not ours
        "2026-01-02T00-00-00": {**finished, "finished": None},
        "2026-11-22T03-14-07-9": finished,  # the newest two
        "2026-11-22T03-14-07-10": finished,
    }
    for name, manifest in (old | kept).items():
        Record.create(tmp_path / name, manifest)
    prune(tmp_path, 2)
    assert {path.name for path in tmp_path.iterdir()} == set(kept)


def test_pruning_keeps_the_last_healthy_record_after_a_long_outage(tmp_path: Path) -> None:
    paths = [tmp_path / f"2026-11-22T03-{minute:02}-00" for minute in range(40)]
    healthy, newest = paths[0], paths[-1]
    for path in paths:
        Record.create(path, {"tool": {"name": "midonet.diagnostics"}, "finished": "yes", "last_healthy": last_healthy(tmp_path)})
        (path / "diagnosis.json").write_text(json.dumps({"verdict": {"outcome": "healthy" if path == healthy else "faults", "scope": ""}}))
    prune(tmp_path, 1)
    assert sorted(tmp_path.iterdir()) == [healthy, newest]


def finished_records(directory: Path, count: int) -> list[Path]:
    paths = [directory / f"2026-11-22T03-{minute:02}-00" for minute in range(count)]
    for path in paths:
        Record.create(path, {"tool": {"name": "midonet.diagnostics"}, "finished": "yes"})
    return paths


def test_pruning_spares_a_record_that_a_run_is_using(tmp_path: Path) -> None:
    in_use, _idle, newest = finished_records(tmp_path, 3)
    with hold(in_use):
        prune(tmp_path, 1)
    assert sorted(tmp_path.iterdir()) == [in_use, newest]


def test_pruning_keeps_the_first_records_of_open_incidents_before_those_of_recent_ones_up_to_a_limit(tmp_path: Path) -> None:
    paths = finished_records(tmp_path, 40)
    now = datetime.now(UTC)
    long_ago = now - timedelta(days=8)
    ends = [None, *(now - timedelta(minutes=minutes) for minutes in range(30, 0, -1)), long_ago]
    common = {"check": "a.b", "roots": [Root("a.b", Subject("host"))], "first_seen": long_ago, "last_seen": long_ago}
    incidents = [
        Incident(id=f"{number:08}", first_record=str(paths[number]), ended=end, **common)
        for number, end in enumerate(ends)
    ]
    IncidentStore(tmp_path).save(IncidentLog(id="0" * 8, cloud=Cloud([], {}), incidents=incidents, runs=[]))
    prune(tmp_path, 1)
    assert sorted(tmp_path.glob("2026-*")) == [paths[0], *paths[32 - MAX_INCIDENT_RECORDS : 31], paths[-1]]


def test_a_fallback_that_others_can_enter_is_not_used(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(record_dir, "_MEMORY", tmp_path)
    monkeypatch.setattr(record_dir.tempfile, "gettempdir", lambda: str(tmp_path))
    fallback = record_dir.new_fallback_dir(tmp_path / "records", 1)
    assert record_dir.fallback_dirs(tmp_path / "records") == [fallback]
    fallback.chmod(0o755)
    assert (record_dir.fallback_dirs(tmp_path / "records"), record_dir.new_fallback_dir(tmp_path / "records", 1)) == ([], None)
