# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`make same` tolerates changes of wording, but no other changes."""

from __future__ import annotations

import gzip
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.upgrade import upgrade_diagnosis
from same import inputs
from same.compare import report

BEFORE = {"outcome": "faults", "hosts": ["gw1"], "title": "the way from gw1 loses 3 packets"}


def changed_cases(directory: Path, after: dict[str, Any], before: dict[str, Any] = BEFORE) -> int:
    for name, result in (("before", before), ("after", after)):
        (directory / name).mkdir()
        (directory / name / "record.json.gz").write_bytes(gzip.compress(json.dumps({"case": result}).encode()))
    return report(directory / "before", directory / "after", ["inputs/record"])


@pytest.mark.parametrize(
    "change",
    [
        {"outcome": "healthy"},
        {"hosts": ["gw2"]},
        {"hosts": ["gw1", "gw2"]},
        {"title": "the way from gw2 loses 3 packets"},
        {"title": "the way from gw1 loses 4 packets"},
        {"title": None},
        {"new": 1},
    ],
)
def test_a_changed_result_is_a_difference(change: dict[str, Any], tmp_path: Path) -> None:
    assert changed_cases(tmp_path, BEFORE | change) == 1


def test_a_rewording_is_listed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert changed_cases(tmp_path, BEFORE | {"title": "the path from gw1 loses 3 packets"}) == 0
    assert "wording: 'way' → 'path' (1)" in capsys.readouterr().out


@pytest.mark.parametrize(("affected_now", "changed"), [(2, 0), (3, 1)])
def test_an_older_diagnosis_is_compared_in_the_current_format(affected_now: int, changed: int, tmp_path: Path) -> None:
    older = {"format": 2, "vms": {"hurt": 2}}
    current = {**upgrade_diagnosis(older), "vms": {"affected": affected_now}}
    assert changed_cases(tmp_path, before={"diagnosis": older}, after={"diagnosis": current}) == changed


@pytest.mark.slow
def test_the_writer_of_inputs_starts_without_pytests_search_path(tmp_path: Path) -> None:
    subprocess.run([sys.executable, "-E", inputs.__file__, str(tmp_path)], check=True)


def test_a_record_of_each_directory_of_cases_can_be_written(tmp_path: Path) -> None:
    for record in inputs.edited_records():
        target = tmp_path / record.name.partition("-")[0]
        if not target.exists():
            record.write(target)
    assert (tmp_path / "topology" / "manifest.json").exists()


def test_an_archive_without_a_record_is_no_input() -> None:
    names = {record.name for record in inputs.committed_records()}
    assert "gateway-agent-killed" in names
    assert (inputs.ROOT / "tests/recorded/zookeeper-3.10/files.tar.xz").exists()
    assert "files" not in names
