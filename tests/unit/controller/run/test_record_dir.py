# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test where a record is written when disk space is low, and which old records are pruned."""

from __future__ import annotations

import errno
import json
import shutil
from collections import namedtuple
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Cloud, Incident, IncidentLog, Root
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.names import records_in
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import record_dir
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.incident_store import IncidentStore
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.record_dir import has_free_space, last_healthy
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.retention import (
    MAX_INCIDENT_RECORDS,
    compress,
    hold,
    prune,
)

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


def finished_record(path: Path, started: str, outcome: str = "faults") -> Path:
    record = Record.create(path, {"tool": {"name": "midonet.diagnostics"}, "started": started, "finished": started})
    record.write_json("diagnosis.json", {"verdict": {"outcome": outcome, "scope": ""}})
    record.write_text("hosts/gw1/underlay.evidence", "")
    return path


def run_on_day(directory: Path, day: int, outcome: str = "faults") -> Path:
    """Create a record as a run does whose clock shows this day."""
    now = datetime(2020, 1, day, 12, tzinfo=UTC)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(record_dir, "datetime", Mock(now=lambda: now))
        return finished_record(record_dir.reserve_record_path(directory), now.isoformat(), outcome)


@pytest.mark.parametrize("days", [(10, 11, 12, 9, 13, 14), (10, 28, 11, 12, 13, 14), (10, 11, 12, 1, 2, 3), (10, 10, 10, 10, 10, 10)])
def test_the_records_of_the_earliest_runs_are_pruned_first_whatever_the_clock(days: tuple[int, ...], tmp_path: Path) -> None:
    paths = []
    for day in days:
        prune(tmp_path, 2)
        paths.append(run_on_day(tmp_path, day))
        record_dir.link_latest(tmp_path, paths[-1])
        prune(tmp_path, 3, paths[-1])
        assert (records_in(tmp_path), record_dir.latest_record(tmp_path)) == (paths[-3:], paths[-1])


def test_records_of_an_earlier_version_or_a_backup_are_ordered_by_their_start_and_not_by_their_local_names(tmp_path: Path) -> None:
    east = finished_record(tmp_path / "2020-01-05T12-00-00", "2020-01-05T03:00:00+00:00")
    west = finished_record(tmp_path / "2020-01-04T20-00-00", "2020-01-05T04:00:00+00:00")
    listed = run_on_day(tmp_path, 6)
    restored = finished_record(tmp_path / "2020-01-01T00-00-00", "2020-01-01T00:00:00+00:00")
    after_downgrade = finished_record(tmp_path / "2020-01-07T00-00-00", "2020-01-07T00:00:00+00:00")
    assert records_in(tmp_path) == [restored, east, west, listed, after_downgrade]


def test_the_last_healthy_record_is_that_of_the_latest_run_even_beside_a_renamed_one(tmp_path: Path) -> None:
    renamed = run_on_day(tmp_path, 9, "healthy").rename(tmp_path / "before-upgrade")
    assert last_healthy(tmp_path) == str(renamed)
    _earlier, healthy, newest = run_on_day(tmp_path, 10, "healthy"), run_on_day(tmp_path, 2, "healthy"), run_on_day(tmp_path, 3)
    prune(tmp_path, 1)
    assert records_in(tmp_path) == [healthy, newest]


def test_the_next_run_finishes_a_deletion_that_was_killed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def killed(path: Path, **_options: object) -> None:
        (path / "manifest.json").unlink()
        raise KeyboardInterrupt

    _old, newest = run_on_day(tmp_path, 1, "healthy"), run_on_day(tmp_path, 2, "healthy")
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(shutil, "rmtree", killed)
        prune(tmp_path, 1)
    prune(tmp_path, 5)
    assert list(tmp_path.glob("*/")) == [newest]


def test_an_old_directory_without_a_manifest_is_pruned_only_if_it_has_nothing_but_parts_of_a_record(tmp_path: Path) -> None:
    remnant, foreign, kept, being_created = (run_on_day(tmp_path, day) for day in range(1, 5))
    (foreign / "notes.txt").touch()
    for path in (remnant, foreign, being_created):
        (path / "manifest.json").unlink()
    prune(tmp_path, 1)
    assert set(tmp_path.glob("*/")) == {foreign, kept, being_created}


def test_a_record_is_pruned_on_a_disk_that_is_too_full_to_rename_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def rename(path: Path, target: Path) -> Path:
        if (path / "hosts").exists():
            raise OSError(errno.ENOSPC, "No space left on device")
        return path.replace(target)

    _old, newest = run_on_day(tmp_path, 1), run_on_day(tmp_path, 2)
    monkeypatch.setattr(Path, "rename", rename)
    prune(tmp_path, 1)
    assert list(tmp_path.glob("*/")) == [newest]


def test_the_next_run_removes_the_temporary_files_of_a_killed_one_and_no_others(tmp_path: Path) -> None:
    old, in_use, latest = (run_on_day(tmp_path, day) for day in range(1, 4))
    gone = [old / "hosts/gw1/.underlay.evidence.gz.0123456789ab", tmp_path / ".incidents-01234567.json.0123456789ab"]
    kept = [old / ".notes", in_use / ".report.html.0123456789ab", tmp_path / ".foreign.0123456789ab"]
    for file in (*gone, *kept):
        file.touch()
    with hold(in_use):
        prune(tmp_path, 3, latest)
        compress(tmp_path, latest)
    assert [file for file in (*gone, *kept) if file.exists()] == kept


def test_a_fallback_that_others_can_enter_is_not_used(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(record_dir, "_MEMORY", tmp_path)
    monkeypatch.setattr(record_dir.tempfile, "gettempdir", lambda: str(tmp_path))
    fallback = record_dir.new_fallback_dir(tmp_path / "records", 1)
    assert record_dir.fallback_dirs(tmp_path / "records") == [fallback]
    fallback.chmod(0o755)
    assert (record_dir.fallback_dirs(tmp_path / "records"), record_dir.new_fallback_dir(tmp_path / "records", 1)) == ([], None)
