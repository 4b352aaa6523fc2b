# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where troubleshoot has a cause, smoke does not end with 0."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_FAILED
from tests.support.scenarios import schema

WITH_FAULTS = [name for name, scenario in schema.of_real_records().items() if scenario.truth.outcome == "faults"]


@pytest.mark.parametrize("name", WITH_FAULTS)
def test_smoke_fails_where_troubleshoot_has_a_cause(name: str, tmp_path: Path) -> None:
    in_process = InProcess(tmp_path)
    replay(in_process, name)
    smoke = in_process.play("smoke")
    if smoke.code != EXIT_FAILED:
        in_process.play("troubleshoot")
        assert in_process.result["causes"] == [], smoke.output
