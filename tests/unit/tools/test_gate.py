# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The gate runs every part, and leaves one out only if it has passed on the same inputs. Shell commands stand in for the parts."""

from __future__ import annotations

import re
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

import gate
import pytest

from tests.support import ROOT

PARTS = {part.name: part for part in (*gate.LINTERS, gate.LIVE, *gate.TESTS)}


@pytest.fixture
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    # Looking at a machine's thousands of programs would take most of these tests' time.
    monkeypatch.setattr(gate, "_PROGRAM_FOLDERS", ["bin"])
    subprocess.run(["git", "init", "--quiet"], check=True)
    for name, text in {".gitignore": ".cache\nbin\n", "source.py": "1", "page.md": "1"}.items():
        Path(name).write_text(text)


def part(name, script="true", ignores=()):
    return gate.Part(name, ["sh", "-c", f"echo {name} >>.cache/ran; {script}"], ignores)


def run(*tests, linters=(), live="true"):
    """Return the names of the parts that were started, and the state of each."""
    Path(".cache/ran").unlink(missing_ok=True)
    results = gate.run_all(linters, part("live", live, ignores=["*"]), tests)
    started = Path(".cache/ran").read_text().split() if Path(".cache/ran").exists() else []
    return started, {name: result.state for name, result in results.items()}


def test_linters_come_first_and_a_failure_stops_nothing(project):
    linters = [part("ruff", "false"), part("mypy"), part("docs")]
    started, states = run(part("unit", "false"), part("analysis"), linters=linters)
    assert (set(started[:3]), set(started[3:])) == ({"ruff", "mypy", "docs"}, {"unit", "analysis", "live"})
    assert [name for name, state in states.items() if state != "passed"] == ["ruff", "unit"]


def test_tests_run_while_the_live_tests_wait(project):
    _started, states = run(part("kernel", "touch .cache/done"), live="timeout 200 sh -c 'until [ -e .cache/done ]; do sleep 0.01; done'")
    assert states["live"] == "passed"


def test_a_second_run_repeats_only_what_has_not_passed(project):
    parts = [part("good"), part("bad", "false"), part("absent", "echo 'absent: NOT RUN: needs root'")]
    run(*parts)
    started, states = run(*parts)
    assert sorted(started) == ["absent", "bad"]
    assert states == {"good": "passed", "bad": "failed", "absent": "not run", "live": "passed"}


@pytest.mark.parametrize(
    ("change", "repeated"),
    [
        ("touch source.py; echo 1 >.cache/other", set()),
        ("echo 2 >page.md", {"docs"}),
        ("echo 2 >source.py", {"docs", "mypy"}),
        ("chmod +x source.py", {"docs", "mypy"}),
        ("mv source.py other.py", {"docs", "mypy"}),
        ("touch new.txt", {"docs", "mypy"}),
        ("mkdir bin; touch bin/new-tool", {"docs", "mypy", "live"}),
        ("mkdir -p .venv/lib/python/site-packages/ruff-9.dist-info", {"docs", "mypy", "live"}),
    ],
)
def test_a_change_repeats_each_part_that_does_not_ignore_it(project, change, repeated):
    parts = [part("docs"), part("mypy", ignores=["*.md"])]
    run(*parts)
    subprocess.run(change, shell=True, check=True)
    assert set(run(*parts)[0]) == repeated


def test_a_pass_with_other_options_for_pytest_does_not_count(project, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setenv("PYTEST_ADDOPTS", "-k one")
        run(part("unit"))
    assert "unit" in run(part("unit"))[0]


def test_a_pass_does_not_count_if_a_file_was_edited_meanwhile(project):
    edits = part("unit", "echo 2 >source.py")
    run(edits)
    Path("source.py").write_text("1")
    assert run(edits)[0] == ["unit"]


@pytest.mark.parametrize(("reason", "state"), [("NOT RUN: needs Java", "not run"), ("a quirk of this shell", "passed")])
def test_a_test_that_pytest_skips_for_a_missing_tool_marks_its_part(project, reason, state):
    Path("test_it.py").write_text(f"import pytest\ndef test_it(): pytest.skip({reason!r})")
    skips = part("it", f"PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {sys.executable} -B -m pytest -rfEs -p no:cacheprovider test_it.py")
    assert run(skips)[1]["it"] == state


@pytest.mark.parametrize(
    ("state", "must_run", "code", "last_line"),
    [
        ("passed", True, 0, "gate: 2 passed, 0 failed"),
        ("failed", False, 1, "gate: 1 passed, 1 failed"),
        ("not run", False, 0, "gate: 1 passed, 0 failed, 1 skipped"),
        ("not run", True, 1, "gate: 1 passed, 1 failed"),
    ],
)
def test_the_end_lists_each_part(capsys, state, must_run, code, last_line):
    assert gate.report({"ruff": gate.Result("passed", ""), "live": gate.Result(state, "why")}, must_run) == code
    lines = [" ".join(line.split()) for line in capsys.readouterr().out.splitlines()]
    assert (lines[:2], lines[-1]) == (["ruff passed", f"live {state} why"], last_line)


def test_the_gate_has_every_linter_and_every_folder_of_tests():
    linters = " ".join(re.findall(r"(?m)^\w+_linters := (.*)", (ROOT / "Makefile").read_text())).split()
    folders = {test.relative_to(ROOT).parts[1] for test in ROOT.glob("tests/**/test_*.py")} - {"accuracy"}
    assert {*linters, *folders} <= {name.removeprefix("tests/") for name in PARTS}


def test_no_part_ignores_its_own_tests_or_the_product():
    for name, own in PARTS.items():
        for file in (f"tests/{name.removeprefix('tests/')}/test_it.py", "plugins/modules/it.py", "roles/bgp/commands.yml", "Makefile"):
            assert not any(fnmatch(file, pattern) for pattern in own.ignores), (name, file)


def test_no_test_module_is_imported_from_outside_its_folder():
    """Otherwise a part could not ignore the tests of other folders."""
    search = ["git", "grep", "--untracked", "-E", r"^\s*(from|import) tests\.", "--", "*.py"]
    lines = subprocess.check_output(search, cwd=ROOT, text=True).splitlines()
    imports = [(line, re.search(r":.*? tests\.(\w+)", line)[1]) for line in lines]
    assert [line for line, folder in imports if folder != "support" and not line.startswith(f"tests/{folder}/")] == []
