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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import waiting

from tests.support.runs.runner import ROOT

DEMO = ("-i", str(ROOT / "tests/inventories/demo"))


@pytest.mark.newest_only
@pytest.mark.slow
def test_smoke_waits_until_the_cloud_is_healthy(in_process, monkeypatch):
    """The hosts replay the record of a broken cloud at first, and then that of a healthy one."""
    cloud = in_process.path / "cloud"
    cloud.symlink_to(ROOT / "tests/inventories/demo-record")
    slept = []

    def repair(seconds):
        slept.append(seconds)
        cloud.unlink()
        cloud.symlink_to(ROOT / "tests/inventories/demo-healthy")

    monkeypatch.setattr(waiting, "time", SimpleNamespace(time=lambda: time.time() + sum(slept), sleep=repair))
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.smoke", *DEMO, "-e", f"midonet_replay={cloud} midonet_wait=7200")
    assert ended.code == 0, ended.output
    first, *_others, last = (line for line in ended.lines if line.startswith("wait"))
    assert "no carrier" in first and "cas1" not in first, first
    assert re.match(r"wait +healthy after \d+ s: ", last), last
    up_s = dict(re.findall(r"(\w+) up after (\d+) s", last))
    assert int(up_s["cassandra"]) < int(up_s["compute"])


@pytest.mark.newest_only
@pytest.mark.slow
def test_smoke_ends_with_the_fault_when_the_time_is_up(in_process):
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.smoke", *DEMO, "--limit", "compute1,compute2", "-e", "midonet_wait=1")
    assert ended.code == 2, ended.output
    assert re.search(r"(?m)^wait +time is up after \d+ s: .*not up: compute", ended.output), ended.output
    assert "eth1 has no carrier" in ended.output.partition("Diagnosis")[2]


@pytest.mark.newest_only
def test_smoke_does_not_wait_for_a_host_that_refuses_it(in_process):
    cloud = Record.open(shutil.copytree(ROOT / "tests/inventories/demo-healthy", in_process.path / "cloud"))
    cloud.forget_host_output("compute1")
    cloud.write_host_output("compute1", ["compute"], 1, "failed", "sudo: the password is wrong", ())
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.smoke", *DEMO, "-e", f"midonet_replay={cloud.path} midonet_wait=20")
    assert (ended.code, "not waiting for compute1" in ended.output) == (2, True), ended.output


@pytest.mark.representative
def test_ctrl_c_ends_a_watch_with_what_was_seen(ansible):
    arguments = ("-i", "fleet.yml", "--limit", "z1", "-e", "midonet_skip_evidence=cassandra.*,agent.*")
    with ansible.start(
        "ansible-playbook",
        "midonet.diagnostics.watch",
        *arguments,
        stderr=subprocess.PIPE,
        ANSIBLE_STDOUT_CALLBACK="midonet.diagnostics.json",
    ) as process:
        while not any("underlay.watch" in path.read_text() for path in ansible.path.glob("records/*/hosts/z1/underlay.evidence")):
            assert process.poll() is None, process.stdout.read()
            time.sleep(0.5)
        os.killpg(process.pid, signal.SIGINT)
        stdout, output = map(bytes.decode, process.communicate(timeout=240))
    document = json.loads(stdout)
    assert (document["failed"], document["error"]) == (True, None)
    assert document["result"] == json.loads((ansible.path / "records/latest/diagnosis.json").read_text())
    assert process.returncode == 2 and "Diagnosis" in output.partition("interrupted")[2], output
    assert "zookeeper - " in (ansible.records()[0] / "hosts/z1/underlay.evidence").read_text()
