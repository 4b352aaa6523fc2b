# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documented examples for CI pipelines, chat and site-specific rules work as shown."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import BROKEN_RECORD
from tests.support.runs.runner import EXIT_FAILED, read_json

EXAMPLES = ROOT / "docs" / "examples"
CI = EXAMPLES / "ci"
EARLIER_DIAGNOSIS = "/0/diagnosis.json"  # records/2*/diagnosis.json also matches earlier runs


@pytest.fixture(scope="module")
def record(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the broken test fleet's record, analysed with the example waivers, checks and thresholds."""
    runner = InProcess(tmp_path_factory.mktemp("results"))
    shutil.copytree(BROKEN_RECORD, runner.path / "record")
    rules = EXAMPLES / "rules"
    options = f"midonet_record=record midonet_waivers={rules}/waivers.yml midonet_check_paths={rules}/site-checks.yml"
    ended = runner.playbook("analyse", "-e", options, "-e", f"@{rules}/thresholds.yml")
    assert ended.code == EXIT_FAILED, ended.output
    return runner.path / "record"


def test_the_example_waiver_of_a_full_disk_is_ignored_because_the_server_has_stopped(record: Path) -> None:
    assert any("zookeeper.disk on zk2" in note["message"] for note in read_json(record / "diagnosis.json")["ignored_waivers"])


def test_the_example_site_checks_become_causes_and_symptoms(record: Path) -> None:
    """The example check site.mtu demands an MTU of 9000, which no host of this fleet has."""
    diagnosis = read_json(record / "diagnosis.json")
    causes = diagnosis["causes"]
    assert diagnosis["counts"]["by_check"]["site.mtu"]["fail"] == len(Record.open(record).hosts())
    assert any("eth1 has an MTU of 1500, not 9000" in finding["message"] for cause in causes for finding in cause["findings"])
    assert "site.backup" in {group["check"] for cause in causes for group in cause["symptoms"]}


def test_the_example_threshold_is_kept_in_the_record(record: Path) -> None:
    assert read_json(record / "manifest.json")["judged_by"]["limits"]["underlay_time_offset_fail_s"] == 0.2


def test_the_confirm_command_finds_a_record_outside_the_record_directory(record: Path) -> None:
    command = json.loads((record / "diagnosis.json").read_text())["causes"][0]["confirm"][0]
    options = dict(re.findall(r"-e midonet_(\w+)=(\S+)", command))
    assert (record.parent / options["record_dir"] / record.name).resolve() == record.resolve()


def shell_steps(name: str) -> list[str]:
    """Return a CI pipeline's shell commands, in order."""
    text = (CI / name).read_text()
    if name == "Jenkinsfile":
        return re.findall(r"\bsh '(.*)'", text)
    data = yaml.safe_load(text)
    if name == "gitlab-ci.yml":
        return [*data["midonet"]["before_script"], *data["midonet"]["script"]]
    return [step["run"] for step in data["jobs"]["diagnose"]["steps"] if "run" in step]


def install_stubs(directory: Path, record: Path) -> dict[str, str]:
    """Write stubs of the programs that a pipeline runs, and return its environment.

    ansible-playbook saves its arguments in the file "arguments", leaves a copy of the record, and exits with 2.
    """
    programs = directory / ".venv/bin"
    programs.mkdir(parents=True)
    playbook = f'printf "%s\\n" "$@" >{directory}/arguments; mkdir records; cp -r {record} records/2; echo "faults: 2 causes"; exit 2'
    for program, script in {"python3": "", "pip": "", "ansible-galaxy": "", "ansible-playbook": playbook}.items():
        (programs / program).write_text(f"#!/bin/sh\n{script}\n")
        (programs / program).chmod(0o755)
    (directory / "key").touch()
    secrets = {"SSH_KEY": "key", "SSH_KNOWN_HOSTS": "key"}
    return {"PATH": f"{programs}:/usr/bin:/bin", "HOME": str(directory), "GITHUB_STEP_SUMMARY": "summary.md", **secrets}


@pytest.mark.parametrize("name", ["gitlab-ci.yml", "github-actions.yml", "Jenkinsfile"])
def test_an_example_pipeline_runs_smoke_and_fails_with_its_exit_code(name: str, record: Path, tmp_path: Path) -> None:
    environment = install_stubs(tmp_path, record)
    steps = [
        subprocess.run(["sh", "-ec", step], cwd=tmp_path, env=environment, capture_output=True, check=False) for step in shell_steps(name)
    ]

    assert [step.returncode for step in steps if step.returncode] == [EXIT_FAILED]
    assert any(b"faults" in step.stdout for step in steps)
    arguments = (tmp_path / "arguments").read_text().splitlines()
    assert arguments[:4] == ["midonet.diagnostics.smoke", "-i", "inventory", "--become"]
    assert {"midonet_wait=300", "midonet_record_dir=records"} <= set(arguments)
    assert list(tmp_path.glob("records/2*/junit.xml"))
    if name == "github-actions.yml":
        assert "## Diagnosis" in (tmp_path / "summary.md").read_text()


def chat_message(record: Path, chat: str = "slack") -> str:
    """Run webhook.py, and return the text that it posts."""
    posted = []

    class Chat(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            posted.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_unused: object) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), Chat) as server:
        thread = threading.Thread(target=server.handle_request)
        thread.start()
        program = [
            sys.executable,
            str(CI / "webhook.py"),
            f"http://127.0.0.1:{server.server_port}",
            EARLIER_DIAGNOSIS,
            str(record / "diagnosis.json"),
            *(["teams"] if chat == "teams" else []),
        ]
        subprocess.run(program, check=True, timeout=60, env={})
        thread.join()
    return posted[0]["attachments"][0]["content"]["body"][0]["text"] if chat == "teams" else posted[0]["text"]


@pytest.mark.parametrize("chat", ["slack", "teams"])
def test_the_example_webhook_posts_the_outcome_and_the_causes(record: Path, chat: str) -> None:
    text = chat_message(record, chat)
    assert text.startswith("MidoNet: faults\n\n1. ")
    assert "eth1 has no carrier" in text


def test_the_example_webhook_says_that_a_healthy_run_was_only_partial(record: Path, tmp_path: Path) -> None:
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    diagnosis["verdict"].update(outcome="healthy", scope="partial run: only bgp.*")
    file = tmp_path / "diagnosis.json"
    file.write_text(json.dumps({**diagnosis, "selection": {"patterns": ["bgp.*"]}}))
    assert chat_message(tmp_path).startswith("MidoNet: healthy; partial run")
