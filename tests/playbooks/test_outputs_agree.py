"""Every output of a run carries the same verdict as its exit code, with the time and source of the evidence."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from junitparser import Error, Failure, JUnitXml, Skipped

from tests.playbooks.test_log_messages import UNKNOWN, Logged, record_of
from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, AnsibleRunner

pytestmark = pytest.mark.newest_only

# Saves what AWX would pass to the next job.
ARTIFACTS_CALLBACK = """
import json
from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"

    def v2_playbook_on_stats(self, stats):
        with open("artifacts.json", "w") as file:
            json.dump(stats.custom["_run"], file)
"""


def run_with_json(ansible: AnsibleRunner, *command: str, **environment: str) -> tuple[int, dict[str, Any], str]:
    """Run an Ansible program with the callback json, and return its exit code, its document and its screen."""
    with ansible.start(*command, stderr=subprocess.PIPE, ANSIBLE_STDOUT_CALLBACK="midonet.diagnostics.json", **environment) as process:
        document, screen = process.communicate(timeout=240)
    return process.returncode, json.loads(document), screen.decode()


def verdict_in_junit(record: Path) -> tuple[list[type], str]:
    """Return the types of the results of the case "verdict", which are none if it passed, and its text."""
    [[case]] = [list(suite) for suite in JUnitXml.fromfile(str(record / "junit.xml")) if suite.name == "verdict"]
    return list(map(type, case.result)), case.system_out


def command_for(outcome: str, directory: Path) -> list[str]:
    """Return the playbook and the options of a run that has this outcome."""
    if outcome == "unexplained":
        return ["midonet.diagnostics.analyse", "-e", f"midonet_record={record_of(directory, Logged('HEALTHY', UNKNOWN)).path}"]
    record = unpack("demo-broken" if outcome == "faults" else "demo-healthy", directory)
    options = {"partial": ["--tags", "midonet_bgp"], "incomplete": ["-e", "midonet_skip_evidence=overlay.*"]}.get(outcome, [])
    return ["midonet.diagnostics.smoke", "-i", str(ROOT / "inventories/real.yml"), "-e", f"midonet_replay={record}", *options]


@pytest.mark.parametrize(
    ("outcome", "exit_code", "junit_results"),
    [("healthy", 0, []), ("unexplained", 0, [Skipped]), ("partial", 0, [Skipped]), ("incomplete", 2, [Failure]), ("faults", 2, [Failure])],
)
def test_all_outputs_agree_with_the_exit_code(ansible: AnsibleRunner, outcome: str, exit_code: int, junit_results: list[type]) -> None:
    (ansible.path / "callbacks").mkdir()
    (ansible.path / "callbacks/artifacts.py").write_text(ARTIFACTS_CALLBACK)
    command = command_for(outcome, ansible.path)
    code, document, screen = run_with_json(ansible, "ansible-playbook", *command, ANSIBLE_CALLBACK_PLUGINS="callbacks")
    record, diagnosis, last_line = Path(document["record"]), document["result"], document["summary"]
    source = "live" if outcome == "unexplained" else "replay"
    evidence = last_line.rpartition("; ")[2]

    assert (code, document["failed"], document["outcome"]) == (exit_code, exit_code != 0, outcome), screen
    assert (diagnosis["verdict"]["outcome"], diagnosis["verdict"]["exceeded"]) == (outcome, exit_code == 2)
    assert json.loads((record / "diagnosis.json").read_text()) == diagnosis

    assert evidence.startswith({"live": "collected ", "replay": "replay of "}[source] + diagnosis["times"]["collected"][:10])
    assert screen.splitlines()[-1] == (record / "screen.txt").read_text().splitlines()[-1] == last_line
    assert ("healthy" in screen.lower()) == (outcome == "healthy")

    results, junit_text = verdict_in_junit(record)
    assert (results, junit_text.splitlines()[0]) == (junit_results, last_line)

    badge = "2 causes" if outcome == "faults" else outcome
    html, markdown = (record / "report.html").read_text(), (record / "report.md").read_text()
    assert f">{badge}</span>" in html and evidence in html
    assert markdown.startswith(f"## Diagnosis: {badge}\n") and evidence in markdown

    assert f'midonet_diagnosis_outcome{{outcome="{outcome}"}} 1' in (record / "metrics.prom").read_text()

    artifacts = json.loads((ansible.path / "artifacts.json").read_text())
    assert (artifacts["midonet_outcome"], artifacts["midonet_summary"]) == (outcome, last_line)
    assert artifacts["midonet_evidence"] == {"source": source, "collected": diagnosis["times"]["collected"]}


@pytest.mark.parametrize(("is_accepted", "exit_code"), [(True, 0), (False, 2)])
def test_junit_fails_for_an_unreachable_host_only_if_the_run_does(in_process: InProcess, is_accepted: bool, exit_code: int) -> None:
    record = unpack("demo-healthy", in_process.path)
    shutil.rmtree(record / "hosts/compute1")
    ended = in_process.read_record("analyse", {"midonet_record": str(record), "midonet_accept_incomplete": is_accepted})
    assert (ended.code, JUnitXml.fromfile(str(record / "junit.xml")).failures > 0) == (exit_code, not is_accepted), ended.output


def test_a_report_that_crashes_leaves_no_other_report_green(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", None)
    ended = in_process.run("ansible-playbook", *command_for("healthy", in_process.path))
    [record] = in_process.records()
    assert (ended.code, verdict_in_junit(record)[0]) == (4, [Error])
    assert in_process.result["verdict"]["outcome"] == "incomplete"
    assert json.loads((record / "diagnosis.json").read_text()) == in_process.result
    assert (record / "report.md").read_text().startswith("## Diagnosis: incomplete")


@pytest.mark.parametrize(("module", "exit_code"), [("midonet.diagnostics.bgp_info", 0), ("ansible.builtin.fail", 2)])
def test_the_document_of_an_ad_hoc_command_follows_its_exit_code(ansible: AnsibleRunner, module: str, exit_code: int) -> None:
    _playbook, *options = command_for("healthy", ansible.path)
    code, document, screen = run_with_json(ansible, "ansible", "gateway", "-m", module, *options, ANSIBLE_LOAD_CALLBACK_PLUGINS="true")
    assert (code, document["failed"], list(document["result"])) == (exit_code, exit_code != 0, ["gw1"]), screen
