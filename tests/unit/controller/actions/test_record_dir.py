"""Test where a record is written when disk space is low, and which old records are pruned."""

from __future__ import annotations

import json
import shutil
from collections import namedtuple
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.record_dir import has_free_space, last_healthy, prune

Usage = namedtuple("Usage", "total used free")


def test_free_space_on_a_disk(tmp_path: Path, monkeypatch) -> None:
    free = 10_000_000
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: Usage(10**10, 10**10 - free, free))
    assert has_free_space(tmp_path / "not" / "there" / "yet", 10)
    assert not has_free_space(tmp_path, 1000)


def test_what_is_no_disk_is_refused_by_whoever_writes_to_it(monkeypatch) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: Usage(0, 0, 0))
    assert has_free_space(Path("/proc/x"), 10)


def test_only_our_finished_records_are_pruned(tmp_path: Path) -> None:
    done = {"tool": {"name": "midonet.diagnostics"}, "finished": "2026-11-22T03:14:55+00:00"}
    stay = {"incident": done, "2026-01-01T00-00-00": {}, "2026-01-02T00-00-00": {**done, "finished": None}}
    stay |= {"2026-11-22T03-14-07-9": done, "2026-11-22T03-14-07-10": done}
    for name, manifest in {**stay, "2026-11-21T00-00-00": done, "2026-11-22T03-14-07": done}.items():
        Record.create(tmp_path / name, manifest)
    prune(tmp_path / "2026-11-22T03-14-07-10", 2)
    assert {path.name for path in tmp_path.iterdir()} == set(stay)


def test_the_last_healthy_record_outlasts_a_long_outage(tmp_path: Path) -> None:
    paths = [tmp_path / f"2026-11-22T03-{minute:02}-00" for minute in range(40)]
    for path in paths:
        Record.create(path, {"tool": {"name": "midonet.diagnostics"}, "finished": "yes", "last_healthy": last_healthy(tmp_path)})
        (path / "diagnosis.json").write_text(json.dumps({"verdict": {"outcome": "healthy" if path == paths[0] else "faults", "scope": ""}}))
    prune(paths[-1], 1)
    assert sorted(tmp_path.iterdir()) == [paths[0], paths[-1]]
