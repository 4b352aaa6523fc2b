# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the output of real components in known states. tests/recorded/README.md describes the layout and truth.json."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

import pytest

from tests.support import TESTS
from tests.support.hosts.parser_cases import assert_matches
from tests.support.hosts.recordings import RecordedOutput, pieces

RECORDED = Path(os.environ.get("RECORDED_DIR") or TESTS / "recorded/data")
IS_OTHER_DIRECTORY = "RECORDED_DIR" in os.environ

if not RECORDED.is_dir():
    pytest.fail(f"RECORDED_DIR: there is no directory {RECORDED}", pytrace=False)

TEXTS = sorted(RECORDED.glob("*/*/*.txt"))
OUTPUTS = [output for path in TEXTS for output in pieces(path)]


def truth_of(state: Path) -> dict[str, Any]:
    """Load the hand-written expectations of a recorded state, by output."""
    file = state / "truth.json"
    found: dict[str, Any] = json.loads(file.read_text(encoding="utf-8")) if file.is_file() else {}
    return found


def test_the_directory_has_recorded_outputs() -> None:
    assert OUTPUTS, f"{RECORDED} holds no <component>/<state>/<name>.txt that a parser here reads ({len(TEXTS)} texts)"


@pytest.mark.parametrize("output", OUTPUTS, ids=str)
def test_a_recorded_output_is_parsed_completely_and_matches_its_truth(output: RecordedOutput) -> None:
    parsed = output.parse(output.text)
    assert parsed.unparsed == []
    assert parsed.state in ("ok", "empty", "tool_error")
    truth = truth_of(output.path.parent).get(output.key)
    if truth is not None:
        assert parsed.state == truth["state"], parsed.error
        if "data" in truth:
            assert_matches(truth["data"], parsed.data)


@pytest.mark.parametrize("truth_file", sorted(RECORDED.glob("*/*/truth.json")), ids=lambda path: str(path.parent.relative_to(RECORDED)))
def test_every_truth_belongs_to_a_recorded_output(truth_file: Path) -> None:
    with_truth = set(truth_of(truth_file.parent))
    recorded = {output.key for output in OUTPUTS if output.path.parent == truth_file.parent}
    assert with_truth - recorded == set()


@pytest.mark.skipif(IS_OTHER_DIRECTORY, reason="another directory is read")
def test_every_state_of_the_repository_has_a_truth() -> None:
    states = {path.parent for path in TEXTS}
    assert {str(state.relative_to(RECORDED)) for state in states if not truth_of(state)} == set()


@pytest.mark.parametrize("output", OUTPUTS, ids=str)
def test_a_truncated_recording_keeps_the_records_before_the_cut(output: RecordedOutput) -> None:
    """Truncation at seven offsets never raises, and only removes records from the end of a list."""
    whole = output.parse(output.text).data
    for eighth in range(1, 8):
        cut = output.text[: len(output.text) * eighth // 8]
        parsed = output.parse(cut)
        if isinstance(whole, list) and isinstance(parsed.data, list) and output.text:
            kept = max(len(parsed.data) - 1, 0)
            assert parsed.data[:kept] == whole[:kept]
