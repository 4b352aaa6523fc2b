"""make quick finds the changed files, and the tests that are named after them."""

from __future__ import annotations

from pathlib import Path

import pytest
import quick

EDGES = "tests/unit/controller/causes/test_edges.py"
FAULTS = "tests/unit/controller/causes/test_faults.py"
CASES = "tests/unit/controller/checks/test_cases.py"
ANALYSIS = "tests/unit/controller/test_analysis.py"
DOCS = "tests/unit/docs/test_docs.py"
TESTS = [Path(test) for test in (EDGES, FAULTS, CASES, ANALYSIS, DOCS)]


@pytest.mark.parametrize(
    ("changed", "chosen"),
    [
        (EDGES, {EDGES}),
        ("plugins/plugin_utils/_controller/causes/graph.py", {EDGES, FAULTS}),
        ("plugins/plugin_utils/_controller/speed/packed.py", {ANALYSIS}),
        ("tests/unit/controller/checks/cases.yml", {CASES}),
        ("roles/bgp/checks.yml", {CASES}),
        ("testbed/faults/S01.yml", {FAULTS}),
        ("README.md", {DOCS}),
        ("Makefile", set()),
    ],
)
def test_tests_are_found_by_name(changed: str, chosen: set[str]) -> None:
    assert set(map(str, quick.tests_of(Path(changed), TESTS))) == chosen


def test_what_changed_on_this_branch_counts_whether_committed_or_not(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def commit(name: str) -> None:
        (tmp_path / name).write_text(name)
        quick.git("add", name)
        quick.git("-c", "user.name=x", "-c", "user.email=x@example.org", "-c", "commit.gpgsign=false", "commit", "-m", name)

    monkeypatch.setattr(quick, "ROOT", tmp_path)
    quick.git("init", "--initial-branch=main")
    commit("edited")
    commit("untouched")
    quick.git("branch", "mine")
    commit("later on main")
    quick.git("switch", "mine")
    commit("committed")
    (tmp_path / "edited").write_text("again")
    (tmp_path / "new").touch()
    assert list(map(str, quick.changed_files("main"))) == ["committed", "edited", "new"]
