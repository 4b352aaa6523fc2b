# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`make same` tolerates changes of wording, but no other changes."""

from __future__ import annotations

import gzip
import json
from pathlib import Path
from typing import Any

import pytest
from same import inputs
from same.compare import report

BEFORE = {"outcome": "broken", "hosts": ["gw1"], "answer": "the way from gw1 loses 3 packets"}


def count_changed_cases(directory: Path, after: dict[str, Any]) -> int:
    """Compare two snapshots of one case, whose result was BEFORE and is now `after`."""
    for name, result in (("before", BEFORE), ("after", after)):
        (directory / name).mkdir()
        (directory / name / "record.json.gz").write_bytes(gzip.compress(json.dumps({"case": result}).encode()))
    return report(directory / "before", directory / "after", ["inputs/record"])


@pytest.mark.parametrize(
    "change",
    [
        {"outcome": "works"},
        {"hosts": ["gw2"]},
        {"hosts": ["gw1", "gw2"]},
        {"answer": "the way from gw2 loses 3 packets"},
        {"answer": "the way from gw1 loses 4 packets"},
        {"answer": None},
        {"new": 1},
    ],
)
def test_a_changed_value_host_name_or_number_is_a_difference(change: dict[str, Any], tmp_path: Path) -> None:
    assert count_changed_cases(tmp_path, BEFORE | change) == 1


def test_a_rewording_is_listed_but_is_no_difference(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert count_changed_cases(tmp_path, BEFORE | {"answer": "the path from gw1 loses 3 packets"}) == 0
    assert "wording: 'way' → 'path' (1)" in capsys.readouterr().out


def test_an_archive_is_an_input_only_if_it_holds_a_record() -> None:
    """The pattern matches two archives, but files.tar.xz holds only ZooKeeper's data directory."""
    data_directory_of_zookeeper = inputs.ROOT / "tests/recorded/zookeeper-3.10/files.tar.xz"
    assert data_directory_of_zookeeper.exists()
    assert [record.name for record in inputs.real_records("^(gateway-agent-killed|files)$")] == ["gateway-agent-killed"]
