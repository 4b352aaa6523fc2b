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

from tests.support.runs.runner import ROOT, AnsibleRunner, ForkServers

pytestmark = pytest.mark.newest_only

EXAMPLES = ROOT / "docs" / "examples"
CI = EXAMPLES / "ci"
OLDER = "/0/diagnosis.json"  # records/2*/diagnosis.json also matches earlier runs


@pytest.fixture(scope="module")
def record(tmp_path_factory: pytest.TempPathFactory, fork_servers: ForkServers) -> Path:
    """Return the demo record, analysed with all the example rules."""
    ansible = AnsibleRunner(tmp_path_factory.mktemp("results"), fork_servers)
    shutil.copytree(ROOT / "tests/inventories/demo-record", ansible.path / "record")
    rules = EXAMPLES / "rules"
    given = [f"midonet_waivers={rules / 'waivers.yml'}", f"midonet_check_paths={rules / 'site-checks.yml'}", f"@{rules / 'thresholds.yml'}"]
    options = [word for one in ("midonet_record=record", *given) for word in ("-e", one)]
    ended = ansible.run("ansible-playbook", "midonet.diagnostics.analyse", *options)
    assert ended.code == 2, ended.output
    return ansible.path / "record"


def test_own_rules(record: Path) -> None:
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    assert any("zookeeper.disk on zk2" in note["message"] for note in diagnosis["ignored_waivers"])  # the server has stopped
    assert diagnosis["counts"]["by_check"]["site.mtu"]["fail"] == 14
    assert "site.backup" in {group["check"] for cause in diagnosis["causes"] for group in cause["symptoms"]}
    assert any("eth1 has an MTU of 1500, not 9000" in one["message"] for cause in diagnosis["causes"] for one in cause["findings"])
    assert json.loads((record / "manifest.json").read_text())["judged_by"]["limits"]["underlay_time_offset_fail_s"] == 0.2


def test_the_confirm_command_finds_a_record_outside_the_record_directory(record: Path) -> None:
    command = json.loads((record / "diagnosis.json").read_text())["causes"][0]["confirm"][0]
    options = dict(re.findall(r"-e midonet_(\w+)=(\S+)", command))
    assert (record.parent / options["record_dir"] / record.name).resolve() == record.resolve()


def steps(name: str) -> list[str]:
    """Return a CI pipeline's shell commands, in order."""
    text = (CI / name).read_text()
    if name == "Jenkinsfile":
        return re.findall(r"\bsh '(.*)'", text)
    data = yaml.safe_load(text)
    if name == "gitlab-ci.yml":
        return [*data["midonet"]["before_script"], *data["midonet"]["script"]]
    return [step["run"] for step in data["jobs"]["diagnose"]["steps"] if "run" in step]


@pytest.mark.parametrize("name", ["gitlab-ci.yml", "github-actions.yml", "Jenkinsfile"])
def test_pipelines(name: str, record: Path, tmp_path: Path) -> None:
    """Each step runs in a real shell. A stub for our run leaves a record and exits with 2, and the job must exit with 2 too."""
    programs = tmp_path / ".venv/bin"
    programs.mkdir(parents=True)
    playbook = f'printf "%s\\n" "$@" >{tmp_path}/given; mkdir records; cp -r {record} records/2; echo "faults: 2 causes"; exit 2'
    for program, does in {"python3": "", "pip": "", "ansible-galaxy": "", "ansible-playbook": playbook}.items():
        (programs / program).write_text(f"#!/bin/sh\n{does}\n")
        (programs / program).chmod(0o755)
    (tmp_path / "key").touch()
    environment = {"PATH": f"{programs}:/usr/bin:/bin", "SSH_KEY": "key", "GITHUB_STEP_SUMMARY": "summary.md"}
    environment |= {"HOME": str(tmp_path), "SSH_KNOWN_HOSTS": "key"}
    ended = [subprocess.run(["sh", "-ec", step], cwd=tmp_path, env=environment, capture_output=True, check=False) for step in steps(name)]
    assert [one.returncode for one in ended if one.returncode] == [2]
    assert b"faults" in b"".join(one.stdout for one in ended)
    given = (tmp_path / "given").read_text().split("\n")
    assert given[:4] == ["midonet.diagnostics.smoke", "-i", "inventory", "--become"]
    assert "midonet_wait=300" in given
    assert "midonet_record_dir=records" in given
    assert list(tmp_path.glob("records/2*/junit.xml"))
    assert name != "github-actions.yml" or "## Diagnosis" in (tmp_path / "summary.md").read_text()


def chat_message(record: Path, teams: list[str]) -> str:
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
            OLDER,
            str(record / "diagnosis.json"),
            *teams,
        ]
        subprocess.run(program, check=True, timeout=60, env={})
        thread.join()
    return posted[0]["attachments"][0]["content"]["body"][0]["text"] if teams else posted[0]["text"]


@pytest.mark.parametrize("teams", [[], ["teams"]])
def test_webhook(record: Path, teams: list[str]) -> None:
    text = chat_message(record, teams)
    assert text.startswith("MidoNet: faults\n\n1. ")
    assert "eth1 has no carrier" in text


def test_a_partial_run_gives_no_all_clear(record: Path, tmp_path: Path) -> None:
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    diagnosis["verdict"].update(outcome="healthy", scope="partial run: only bgp.*")
    file = tmp_path / "diagnosis.json"
    file.write_text(json.dumps({**diagnosis, "selection": {"patterns": ["bgp.*"]}}))
    assert chat_message(tmp_path, []).startswith("MidoNet: healthy; partial run")
