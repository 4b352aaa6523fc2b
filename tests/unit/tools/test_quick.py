# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make quick finds the changed files, and the tests that are named after them."""

from __future__ import annotations

from pathlib import Path

import pytest
import quick

EDGES = "tests/unit/controller/causes/test_edges.py"
FAULTS = "tests/unit/controller/causes/test_faults.py"
CAUSES_OF_FLEETS = "tests/analysis/causes/test_fleets.py"
CASES = "tests/unit/controller/checks/test_cases.py"
ANALYSIS = "tests/unit/controller/test_analysis.py"
BONDS = "tests/analysis/test_bonds.py"
NOVA = "tests/integration/test_nova.py"
TIMEOUTS = "tests/integration/collector/test_timeouts.py"
DOCS = "tests/unit/docs/test_docs.py"
RUNS = "tests/playbooks/test_runs.py"
SMOKE = "tests/playbooks/test_smoke.py"
TESTS = [Path(test) for test in (EDGES, FAULTS, CAUSES_OF_FLEETS, CASES, ANALYSIS, BONDS, NOVA, TIMEOUTS, DOCS, RUNS, SMOKE)]

CONTROLLER = "plugins/plugin_utils/_controller"
FILES = {
    **dict.fromkeys(map(str, TESTS), ""),
    BONDS: "from tests.support import ROOT, edits\n",
    NOVA: "from plugins._controller.inventory.keystone import token\n",
    "tests/scenarios/firewalls.yml": "full: {edits: [{stdout: !file outputs/rules.txt}]}\nclosed: {}\n",
    "tests/scenarios/outputs/rules.txt": "",
    "tests/scenarios/recorded/demo.yml": "demo-broken: {}\n",
    "tests/scenarios/verdicts/firewalls/full.yml": "",
}


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory that has the FILES."""
    root = tmp_path_factory.mktemp("project")
    for name, text in FILES.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


@pytest.mark.parametrize(
    ("changed", "chosen"),
    [
        pytest.param(EDGES, {EDGES}, id="a test"),
        pytest.param(f"{CONTROLLER}/causes/graph.py", {EDGES, FAULTS, CAUSES_OF_FLEETS}, id="its folder in each tier"),
        pytest.param(f"{CONTROLLER}/speed/packed.py", {ANALYSIS}, id="the nearest folder that has tests"),
        pytest.param(f"{CONTROLLER}/analysis/findings.py", {ANALYSIS}, id="not the tier of the same name"),
        pytest.param(f"{CONTROLLER}/inventory/keystone.py", {NOVA, ANALYSIS}, id="a test that imports it"),
        pytest.param("plugins/module_utils/_host/underlay/bonds.py", {BONDS}, id="a test of its name"),
        pytest.param("plugins/module_utils/_host/collector/shell/core.sh", {TIMEOUTS}, id="an integration test"),
        pytest.param("tests/support/edits.py", {BONDS}, id="a helper"),
        pytest.param("tests/unit/controller/checks/cases.yml", {CASES}, id="a table"),
        pytest.param("roles/bgp/checks/30-sessions.yml", {CASES}, id="checks"),
        pytest.param("testbed/faults/S01.yml", {FAULTS}, id="a fault"),
        pytest.param("README.md", {DOCS}, id="a page"),
        pytest.param("playbooks/_steps.yml", {RUNS, SMOKE}, id="what all playbooks share"),
        pytest.param("playbooks/smoke.yml", {SMOKE}, id="one playbook"),
        pytest.param("Makefile", set(), id="no test"),
    ],
)
def test_a_changed_file_selects_its_nearest_tests(project: Path, monkeypatch: pytest.MonkeyPatch, changed: str, chosen: set[str]) -> None:
    """Tests are chosen by the name of the file or of a folder above it, and by their imports, which FILES has."""
    monkeypatch.setattr(quick, "ROOT", project)
    assert quick.tests_of(Path(changed), TESTS) == chosen


@pytest.mark.parametrize(
    ("changed", "own", "most"),
    [
        ("playbooks/what_if/cloud.py", "tests/playbooks/test_what_if.py", 10),
        ("analysis/host_part.py", "tests/analysis/test_host_parts.py", 20),
    ],
)
def test_a_file_of_this_tree_selects_its_own_test_and_few_others(changed: str, own: str, most: int) -> None:
    chosen = quick.tests_of(Path(CONTROLLER, changed), quick.all_tests())
    assert own in chosen
    assert len(chosen) <= most


@pytest.mark.parametrize(
    ("changed", "scenarios"),
    [
        ("firewalls.yml", {"firewalls/full", "firewalls/closed"}),
        ("recorded/demo.yml", {"recorded/demo/demo-broken"}),
        ("verdicts/firewalls/full.yml", {"firewalls/full"}),
        ("outputs/rules.txt", {"firewalls/full", "firewalls/closed"}),
        ("deleted.yml", set()),
    ],
)
def test_a_changed_file_of_scenarios_selects_them(
    project: Path, monkeypatch: pytest.MonkeyPatch, changed: str, scenarios: set[str]
) -> None:
    monkeypatch.setattr(quick, "ROOT", project)
    expected = {f"tests/scenarios/test_scenarios.py::test_scenario[{name}]" for name in scenarios}
    assert quick.tests_of(Path("tests/scenarios", changed), TESTS) == expected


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
