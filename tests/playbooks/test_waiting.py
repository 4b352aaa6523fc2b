# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""smoke waits for a cloud, and watch samples this machine."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import time
from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.smoke import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.edits import Unreachable
from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import BROKEN_FLEET, BROKEN_RECORD, HEALTHY_RECORD, fleet_replaying, replay
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, PATIENCE_S, AnsibleRunner, read_json

# A callback that makes watch save its samples every 2 s instead of every 20 s. Ansible loads it before it forks.
SHORT_WATCH_CALLS = """
from ansible.plugins.callback import CallbackBase
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect
collect._WATCH_CALL_S = 2
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "short_calls"
"""


def test_smoke_waits_until_the_cloud_is_healthy(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    """The cloud is repaired during the first pause, which only advances a fake clock. Its Cassandra servers were never broken."""
    cloud = in_process.path / "cloud"
    cloud.symlink_to(BROKEN_RECORD)
    pauses_s = []

    def repair(seconds: float) -> None:
        pauses_s.append(seconds)
        cloud.unlink()
        cloud.symlink_to(HEALTHY_RECORD)

    monkeypatch.setattr(stages, "time", SimpleNamespace(time=lambda: time.time() + sum(pauses_s), sleep=repair))
    ended = in_process.playbook("smoke", *fleet_replaying(cloud), "-e", "midonet_wait=7200")

    assert ended.code == EXIT_OK, ended.output
    first_wait, *_others, last_wait = (line for line in ended.lines if line.startswith("wait"))
    assert "no carrier" in first_wait and "cas1" not in first_wait, first_wait
    assert re.match(r"wait +healthy after \d+ s: ", last_wait), last_wait
    up_after_s = dict(re.findall(r"(\w+) up after (\d+) s", last_wait))
    assert int(up_after_s["cassandra"]) < int(up_after_s["compute"])


def test_smoke_starts_over_after_a_fault_that_only_round_2_shows(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    cloud = in_process.path / "cloud"
    cloud.symlink_to(unpack("cloud-path-mtu-1400", in_process.path))
    replay(in_process, cloud)
    fleet = (in_process.path / "fleet.yml").read_text()
    (in_process.path / "fleet.yml").write_text(fleet.replace(str(cloud.resolve()), str(cloud)))

    def repair(_seconds: float) -> None:
        cloud.unlink()
        cloud.symlink_to(unpack("cloud-healthy", in_process.path))

    monkeypatch.setattr(stages, "time", SimpleNamespace(time=time.time, sleep=repair))
    ended = in_process.play("smoke", "-e", "midonet_wait=7200")

    first_wait, last_wait = (line for line in ended.lines if line.startswith("wait"))
    assert ended.code == EXIT_OK and "full-size packets" in first_wait and "healthy after" in last_wait, ended.output


def test_smoke_ends_with_the_fault_when_the_time_is_up(in_process: InProcess) -> None:
    ended = in_process.playbook("smoke", *BROKEN_FLEET, "--limit", "compute1,compute2", "-e", "midonet_wait=1")
    assert ended.code == EXIT_FAILED, ended.output
    assert re.search(r"(?m)^wait +time is up after \d+ s: .*not up: compute", ended.output), ended.output
    assert "eth1 has no carrier" in ended.output.partition("Diagnosis")[2]


def test_smoke_does_not_wait_for_a_host_that_refuses_its_password(in_process: InProcess) -> None:
    cloud = Record.open(shutil.copytree(HEALTHY_RECORD, in_process.path / "cloud"))
    Unreachable(["compute1"], state="failed", reason="sudo: the password is wrong")(cloud)
    ended = in_process.playbook("smoke", *fleet_replaying(cloud.path), "-e", "midonet_wait=20")
    assert ended.code == EXIT_FAILED and "not waiting for compute1" in ended.output, ended.output


def test_ctrl_c_ends_a_watch_with_a_diagnosis_of_the_samples_so_far(ansible: AnsibleRunner) -> None:
    def evidence() -> str:
        return "".join(path.read_text() for path in ansible.path.glob("records/2*/hosts/z1/underlay.evidence"))

    ansible.write("short_calls.py", SHORT_WATCH_CALLS)
    arguments = ("-i", "fleet.yml", "--limit", "z1", "-e", "midonet_skip_evidence=cassandra.*,agent.*")
    callbacks = {"ANSIBLE_STDOUT_CALLBACK": "midonet.diagnostics.json", "ANSIBLE_CALLBACK_PLUGINS": "."}
    with ansible.start("ansible-playbook", "midonet.diagnostics.watch", *arguments, stderr=subprocess.PIPE, **callbacks) as process:
        while "underlay.watch" not in evidence():
            assert process.poll() is None, process.stdout.read()
            time.sleep(0.2)
        os.killpg(process.pid, signal.SIGINT)
        stdout, screen = map(bytes.decode, process.communicate(timeout=PATIENCE_S))

    document = json.loads(stdout)
    assert (document["failed"], document["error"]) == (True, None)  # no ZooKeeper runs here, which is a fault but no error
    assert document["result"] == read_json(ansible.path / "records/latest/diagnosis.json")
    assert process.returncode == EXIT_FAILED and "Diagnosis" in screen.partition("interrupted")[2], screen
    assert "zookeeper - " in evidence()
