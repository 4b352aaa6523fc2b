# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A crash anywhere in our own code gives exit code 4 and a one-line message, and the rest of the report is still written."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script, sources
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect, plan, verdict

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET
from tests.support.runs.runner import COLLECTIONS, EXIT_ERROR, EXIT_FAILED, VERDICT_CODES, AnsibleRunner, RunResult

# One host and one layer are enough to reach every crash site.
ONE_HOST_AND_LAYER = (*HEALTHY_FLEET, "--limit", "compute1", "--tags", "midonet_underlay")

COLLECTION = "ansible_collections/midonet/diagnostics"
CONTROLLER = "plugin_utils/_controller"
AT_IMPORT = None

PlantCrash = Callable[[str, str | None], None]


@pytest.fixture(scope="module")
def collections(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a collections path that contains a copy of this collection."""
    path = tmp_path_factory.mktemp("collections")
    (path / COLLECTION).mkdir(parents=True)
    shutil.copy(ROOT / "galaxy.yml", path / COLLECTION)
    for name in ("meta", "plugins", "roles", "playbooks"):
        shutil.copytree(ROOT / name, path / COLLECTION / name)
    return path


@pytest.fixture
def plant_crash(ansible: AnsibleRunner, collections: Path) -> Iterator[PlantCrash]:
    """Let Ansible use the copy, and yield a function that makes one of its files under plugins/ raise in a function, or AT_IMPORT."""
    ansible.collections = collections
    originals = {}

    def plant(path: str, function: str | None) -> None:
        file = collections / COLLECTION / "plugins" / path
        originals[file] = file.read_text()
        file.write_text(with_crash(originals[file], function))

    yield plant
    for file, text in originals.items():
        file.write_text(text)


def with_crash(source: str, function: str | None) -> str:
    """Insert a raise statement at the beginning of a function, or of the module."""
    crash = 'raise RuntimeError("planted")\n'
    if function is AT_IMPORT:
        return source.replace("from __future__ import annotations\n", f"from __future__ import annotations\n{crash}", 1)
    return re.sub(rf"(?ms)^( *)def {function}\(.*?:\n", rf"\g<0>\1    {crash}", source, count=1)


def assert_internal_error(ended: RunResult) -> None:
    """Assert that the run has failed and names the planted error, without a traceback."""
    assert ended.code == EXIT_ERROR, ended.output
    assert "midonet.diagnostics hit an internal error" in ended.output
    assert "planted" in ended.output
    assert "Traceback" not in ended.output


@pytest.mark.parametrize(
    ("owner", "function"), [(collect.ActionModule, "act"), (causes, "find")], ids=["while collecting", "while finding causes"]
)
def test_a_crash_in_one_part_still_leaves_a_report(in_process: InProcess, monkeypatch, owner: object, function: str) -> None:
    monkeypatch.setattr(owner, function, Mock(side_effect=RuntimeError("planted")))
    assert_internal_error(in_process.playbook("smoke", *ONE_HOST_AND_LAYER))
    assert in_process.last_diagnosis()["verdict"]["tool_failed"] is True


@pytest.mark.parametrize(
    "path", [f"{CONTROLLER}/actions/collect.py", f"{CONTROLLER}/actions/transport.py"]
)
def test_collecting_code_that_cannot_be_imported_still_leaves_a_report(ansible: AnsibleRunner, plant_crash: PlantCrash, path: str) -> None:
    plant_crash(path, AT_IMPORT)
    assert_internal_error(ansible.playbook("smoke", *ONE_HOST_AND_LAYER))
    assert ansible.last_diagnosis()["verdict"]["tool_failed"] is True


def test_a_crash_in_a_layers_result_leaves_a_report_and_a_traceback(ansible: AnsibleRunner, plant_crash: PlantCrash) -> None:
    plant_crash(f"{CONTROLLER}/playbooks/roles/stages.py", "_result_of_layer")
    assert_internal_error(ansible.playbook("smoke", *ONE_HOST_AND_LAYER))
    assert ansible.last_diagnosis()["verdict"]["tool_failed"] is True
    assert "Traceback" in (ansible.records()[0] / "errors.log").read_text()


@pytest.mark.parametrize("action", [plan, verdict], ids=["plan", "verdict"])
def test_a_crash_in_an_action_that_leads_the_run_ends_it_with_one_line(in_process: InProcess, monkeypatch, action) -> None:
    monkeypatch.setattr(action.ActionModule, "act", Mock(side_effect=RuntimeError("planted")))
    assert_internal_error(in_process.playbook("smoke", *ONE_HOST_AND_LAYER))


@pytest.mark.parametrize(
    ("path", "function"),
    [
        (f"{CONTROLLER}/actions/plan.py", AT_IMPORT),
        pytest.param(f"{CONTROLLER}/playbooks/troubleshoot/stages.py", "diagnose"),
        pytest.param(f"{CONTROLLER}/playbooks/troubleshoot/stages.py", AT_IMPORT),
        pytest.param(f"{CONTROLLER}/actions/verdict.py", AT_IMPORT),
        pytest.param("module_utils/_host/facts.py", AT_IMPORT),
    ],
)
def test_a_crash_that_prevents_the_report_ends_the_run_with_one_line(
    ansible: AnsibleRunner, plant_crash: PlantCrash, path, function
) -> None:
    plant_crash(path, function)
    assert_internal_error(ansible.playbook("smoke", *ONE_HOST_AND_LAYER))


def test_a_role_does_not_pass_a_healthy_host_after_a_crash(ansible: AnsibleRunner, plant_crash: PlantCrash) -> None:
    plant_crash(f"{CONTROLLER}/fleet/underlay/filesystems.py", "build_used_filesystems")
    role = {"role": "midonet.diagnostics.zookeeper", "vars": {"zookeeper_fail_on": "fail"}}
    ended = ansible.own_playbook([{"hosts": "zookeeper", "roles": [role]}], *HEALTHY_FLEET)
    assert ended.code == EXIT_FAILED, ended.output
    assert re.search("hit an internal error.*planted", ended.text)


def test_the_plugins_that_report_a_crash_do_not_import_the_analysis() -> None:
    """Only load_action() may import it, because it survives a crash at import time."""
    plugins = "ansible_collections.midonet.diagnostics.plugins"
    program = f"import sys, {plugins}.action.verdict, {plugins}.callback.quiet, {plugins}.callback.screen; print(*sys.modules)"
    loaded = subprocess.run([sys.executable, "-c", program], cwd=COLLECTIONS, capture_output=True, text=True, check=True).stdout
    our_modules = set(re.findall(r"\._(?:controller|host)\.(\S+)", loaded))
    assert "actions.verdict" in our_modules
    assert not our_modules & {"run.options", "analysis.analysis", "checks.evaluate", "report.screen"}


@pytest.mark.parametrize(
    "path",
    [
        "action/plan.py",
        "action/collect.py",
        "action/verdict.py",
        f"{CONTROLLER}/actions/base.py",
    ],
)
def test_an_action_plugin_that_ansible_cannot_import_gives_no_verdict(ansible: AnsibleRunner, plant_crash: PlantCrash, path: str) -> None:
    plant_crash(path, AT_IMPORT)
    assert ansible.playbook("smoke", *ONE_HOST_AND_LAYER).code not in VERDICT_CODES


@pytest.mark.parametrize("playbook", ["smoke", "gather"])
def test_a_collector_that_runs_nowhere_is_not_blamed_on_hosts(in_process: InProcess, monkeypatch, playbook: str) -> None:
    exiting_at_once = {name: code.replace("umask 077\n", "exit 3\n") for name, code in sources.sections().items()}
    monkeypatch.setattr(script, "sections", lambda: exiting_at_once)
    ended = in_process.play(playbook, "--limit", "c1", "--tags", "midonet_underlay")
    assert ended.code == EXIT_ERROR, ended.output
    assert "the collector does not run on the controller either" in ended.output
