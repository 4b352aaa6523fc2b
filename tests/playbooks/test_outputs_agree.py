# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every output of a run carries the same verdict as its exit code, with the time and source of the evidence."""

from __future__ import annotations

import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from junitparser import Error, Failure, JUnitXml, Skipped

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.logged_errors import HEALTHY_HOST, UNKNOWN_ERROR, Logged, record_with_errors
from tests.support.runs.replays import demo_replaying
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner, read_json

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


def verdict_in_junit(record: Path) -> tuple[list[type], str]:
    """Return the types of the results of the case "verdict", which are none if it passed, and its text."""
    [[case]] = [list(suite) for suite in JUnitXml.fromfile(str(record / "junit.xml")) if suite.name == "verdict"]
    return list(map(type, case.result)), case.system_out


def command_for(outcome: str, directory: Path) -> list[str]:
    """Return the command of a run that has this outcome."""
    if outcome == "unexplained":
        record = record_with_errors(directory, Logged(HEALTHY_HOST, UNKNOWN_ERROR)).path
        return ["ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}"]
    record = unpack("demo-broken" if outcome == "faults" else "demo-healthy", directory)
    options = {"partial": ["--tags", "midonet_bgp"], "incomplete": ["-e", "midonet_skip_evidence=overlay.*"]}.get(outcome, [])
    return ["ansible-playbook", "midonet.diagnostics.smoke", *demo_replaying(record), *options]


@pytest.mark.parametrize(
    ("outcome", "exit_code", "junit_results", "badge", "source"),
    [
        ("healthy", EXIT_OK, [], "healthy", "replay"),
        # Only this row analyses a record. The others replay one.
        ("unexplained", EXIT_OK, [Skipped], "unexplained", "live"),
        ("partial", EXIT_OK, [Skipped], "partial", "replay"),
        ("incomplete", EXIT_FAILED, [Failure], "incomplete", "replay"),
        ("faults", EXIT_FAILED, [Failure], "2 causes", "replay"),
    ],
)
def test_all_outputs_agree_with_the_exit_code(in_process: InProcess, outcome, exit_code, junit_results, badge, source) -> None:
    ended = in_process.run(*command_for(outcome, in_process.path))
    published, diagnosis, last_line = in_process.state.outcome, in_process.result, ended.lines[-1]
    record, collected = Path(published.record), diagnosis["times"]["collected"]
    age_of_evidence = last_line.rpartition("; ")[2]

    assert (ended.code, published.verdict) == (exit_code, outcome), ended.output
    assert (diagnosis["verdict"]["outcome"], diagnosis["verdict"]["exceeded"]) == (outcome, exit_code == EXIT_FAILED)
    assert read_json(record / "diagnosis.json") == diagnosis

    assert age_of_evidence.startswith({"live": "collected ", "replay": "replay of "}[source] + collected.partition("T")[0])
    assert (record / "screen.txt").read_text().splitlines()[-1] == last_line
    assert ("healthy" in ended.output.lower()) == (outcome == "healthy")

    results, junit_text = verdict_in_junit(record)
    assert (results, junit_text.splitlines()[0]) == (junit_results, last_line)

    html, markdown = (record / "report.html").read_text(), (record / "report.md").read_text()
    assert f">{badge}</span>" in html and age_of_evidence in html
    assert markdown.startswith(f"## Diagnosis: {badge}\n") and age_of_evidence in markdown

    assert f'midonet_diagnosis_outcome{{outcome="{outcome}"}} 1' in (record / "metrics.prom").read_text()

    assert (published.artifacts["midonet_outcome"], published.artifacts["midonet_summary"]) == (outcome, last_line)
    assert published.artifacts["midonet_evidence"] == {"source": source, "collected": collected}


@pytest.mark.parametrize(("outcome", "exit_code"), [("partial", EXIT_OK), ("faults", EXIT_FAILED)])
def test_the_json_document_and_awx_get_the_same_verdict_as_the_screen(ansible: AnsibleRunner, outcome: str, exit_code: int) -> None:
    (ansible.path / "callbacks").mkdir()
    ansible.write("callbacks/artifacts.py", ARTIFACTS_CALLBACK)
    ended, document = ansible.run_with_json_callback(*command_for(outcome, ansible.path), ANSIBLE_CALLBACK_PLUGINS="callbacks")
    diagnosis, last_line = read_json(Path(document["record"], "diagnosis.json")), ended.output.splitlines()[-1]

    assert ended.code == exit_code, ended.output
    assert "healthy" not in ended.output.lower()
    assert document["failed"] == (exit_code == EXIT_FAILED)
    assert (document["outcome"], document["summary"], document["result"]) == (outcome, last_line, diagnosis)
    artifacts = read_json(ansible.path / "artifacts.json")
    assert (artifacts["midonet_outcome"], artifacts["midonet_summary"]) == (outcome, last_line)
    assert artifacts["midonet_evidence"] == {"source": "replay", "collected": diagnosis["times"]["collected"]}


@pytest.mark.parametrize(("is_accepted", "exit_code"), [(True, EXIT_OK), (False, EXIT_FAILED)])
def test_junit_fails_for_an_unreachable_host_only_if_the_run_does(in_process: InProcess, is_accepted: bool, exit_code: int) -> None:
    record = unpack("demo-healthy", in_process.path)
    shutil.rmtree(record / "hosts/compute1")
    ended = in_process.read_record("analyse", {"midonet_record": str(record), "midonet_accept_incomplete": is_accepted})
    junit_passes = JUnitXml.fromfile(str(record / "junit.xml")).failures == 0
    assert (ended.code, junit_passes) == (exit_code, is_accepted), ended.output


def test_a_report_that_crashes_leaves_no_other_report_green(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", Mock(side_effect=TypeError))
    ended = in_process.run(*command_for("healthy", in_process.path))
    [record] = in_process.records()
    junit_results, _text = verdict_in_junit(record)
    assert (ended.code, junit_results) == (EXIT_ERROR, [Error])
    assert in_process.result["verdict"]["outcome"] == "incomplete"
    assert in_process.last_diagnosis() == in_process.result
    assert (record / "report.md").read_text().startswith("## Diagnosis: incomplete")


@pytest.mark.parametrize(("module", "exit_code"), [("midonet.diagnostics.bgp_info", EXIT_OK), ("ansible.builtin.fail", EXIT_FAILED)])
def test_the_document_of_an_ad_hoc_command_follows_its_exit_code(ansible: AnsibleRunner, module: str, exit_code: int) -> None:
    demo = demo_replaying(unpack("demo-healthy", ansible.path))
    ended, document = ansible.run_with_json_callback("ansible", "gateway", "-m", module, *demo, ANSIBLE_LOAD_CALLBACK_PLUGINS="true")
    assert (ended.code, document["failed"]) == (exit_code, exit_code == EXIT_FAILED), ended.output
    assert list(document["result"]) == ["gw1"]
