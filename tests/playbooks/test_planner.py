# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The planner under the real Ansible: how its processes end, and the steps that the ordinary plays cannot take."""

from __future__ import annotations

import contextlib
import json
import os
import re
import select
import shlex
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from junitparser import JUnitXml

from tests.support.runs.runner import ROOT, AnsibleRunner

DEMO = ("-i", str(ROOT / "tests/inventories/demo"), "--limit", "compute1,compute2")
PATIENCE_S = 240  # only a failing test waits so long

# Ansible loads a callback before it forks, so that its patches reach the planner.
CALLBACK = """
import os, signal, time
from operator import length_hint
from types import SimpleNamespace
from ansible.plugins.callback import CallbackBase
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import planning, report, waiting
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import watchdog
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "patches"
"""
VERIFIES_IN_BACKGROUND = "intent_verification.LARGE_CLOUD_PORTS = 0"
NEVER_VERIFIES = f"{VERIFIES_IN_BACKGROUND}; verification.verify = lambda topology: signal.pause()"
HANGS = "planning.plan_probes = lambda analysis, servers, say: (say(f'planner {os.getpid()}'), signal.pause())"
HANGS_IN_REPORT = "report._set_outcome = lambda run, *given: (run.say('writing'), signal.pause())"
WAITS_13_TIMES = """
attempts = iter([["compute1"]] * 12 + [["compute2"]])
waiting.hosts_to_collect = lambda record, diagnosis: next(attempts, ["compute2"])
waiting.pause_s = lambda *given: 0
waiting.time = SimpleNamespace(sleep=time.sleep, time=lambda: time.time() + (0 if length_hint(attempts) else 7200))
"""


@contextlib.contextmanager
def started(
    ansible: AnsibleRunner, playbook: str, *patches: str, options: tuple[str, ...] = (), **environment: str
) -> Iterator[subprocess.Popen[bytes]]:
    """Start a playbook with patches to our code, and assert afterwards that all its processes exit."""
    (ansible.path / "patches.py").write_text("\n".join([CALLBACK, *patches]))
    with ansible.start(
        "ansible-playbook", f"midonet.diagnostics.{playbook}", *DEMO, *options, ANSIBLE_CALLBACK_PLUGINS=".", **environment
    ) as process:
        try:
            yield process
            deadline = time.monotonic() + PATIENCE_S
            while left := processes_of(ansible):
                assert time.monotonic() < deadline, f"{left} have outlived the run"
                time.sleep(0.1)
        finally:
            for pid in processes_of(ansible):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)


def processes_of(ansible: AnsibleRunner) -> list[int]:
    """Return the living processes that have inherited this test's home directory."""
    pids = []
    for name in filter(str.isdigit, (path.name for path in Path("/proc").iterdir())):
        with contextlib.suppress(OSError):
            if f"HOME={ansible.path}".encode() in Path("/proc", name, "environ").read_bytes().split(b"\0"):
                pids.append(int(name))
    return pids


def read_until(process: subprocess.Popen[bytes], pattern: bytes) -> re.Match[bytes]:
    """Wait for a line of the planner. It must come through the pipe while the task is still running."""
    output = b""
    while not (said := re.search(pattern, output)):
        assert select.select([process.stdout], [], [], PATIENCE_S)[0] and process.poll() is None, output
        output += process.stdout.read1()
    return said


def hanging_planner(ansible: AnsibleRunner, process: subprocess.Popen[bytes]) -> int:
    """Wait until the planner hangs, and return its PID."""
    pid = int(read_until(process, rb"planner (\d+)\n")[1])
    children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    assert len(children) == 1 and {pid, int(children[0])} <= set(processes_of(ansible)), "the intents are being verified"
    return pid


def output_of(process: subprocess.Popen[bytes]) -> str:
    return process.communicate(timeout=PATIENCE_S)[0].decode()


def test_no_process_outlives_a_run(ansible):
    with started(ansible, "troubleshoot", VERIFIES_IN_BACKGROUND) as process:
        output = output_of(process)
        assert process.returncode == 2 and "eth1 has no carrier" in output, output


def assert_ended_early(ansible: AnsibleRunner) -> None:
    """Assert that "latest" leads to a failing JUnit report of the only run, and that Ansible's temporary directory is gone."""
    assert (ansible.path / "records/latest").resolve() == ansible.records()[0]
    assert JUnitXml.fromfile(str(ansible.path / "records/latest/junit.xml")).errors == 1
    assert not list(ansible.path.glob(".ansible/tmp/ansible-local-*"))


@pytest.mark.representative
def test_a_killed_planner_leaves_a_record_and_the_command_that_analyses_it(ansible):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS) as process:
        os.kill(hanging_planner(ansible, process), signal.SIGKILL)
        output = output_of(process)
        assert process.returncode == 4 and "the process that plans the run has ended in the stage plan_round_2" in output, output
    assert_ended_early(ansible)
    (ansible.path / "patches.py").unlink()
    analysed = ansible.run(*shlex.split(output.partition("To analyse what was collected, run:")[2]))
    assert analysed.code == 2 and "eth1 has no carrier" in analysed.output, analysed.output


def test_a_hanging_planner_is_stopped(ansible):
    """The watchdog's decision is planted, so that the test needs no clock. test_watchdog.py covers it."""
    impatient = "watchdog.POLL_S = 0.05; watchdog.Watchdog.poll = lambda self, record: 'planted' if os.path.exists('hangs') else ''"
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS, impatient) as process:
        os.kill(hanging_planner(ansible, process), signal.SIGSTOP)
        (ansible.path / "hangs").touch()
        output = output_of(process)
        assert process.returncode == 4 and "hung in the stage plan_round_2, and was stopped: planted. To analyse" in output, output
    assert_ended_early(ansible)


@pytest.mark.parametrize(
    ("number", "callback"), [(signal.SIGINT, "midonet.diagnostics.quiet"), (signal.SIGTERM, "default")], ids=["Ctrl-C", "SIGTERM"]
)
def test_an_interrupted_run_is_diagnosed(ansible, number, callback):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS, ANSIBLE_STDOUT_CALLBACK=callback) as process:
        hanging_planner(ansible, process)
        (ansible.path / "patches.py").unlink()  # the analysis that follows must not hang
        os.killpg(process.pid, number)
        output = output_of(process)
        assert process.returncode == 2 and "eth1 has no carrier" in output.partition("interrupted by")[2], output
        assert "Traceback" not in output and (ansible.path / "records/latest/report.html").exists()
    assert not list(ansible.path.glob(".ansible/tmp/ansible-local-*"))


def test_a_run_that_is_interrupted_after_its_last_collection_has_failed(ansible):
    """Its record is complete, so an analysis could end with 0."""
    options = ("-e", f"midonet_replay={ROOT}/tests/inventories/demo-healthy")
    with started(ansible, "smoke", HANGS_IN_REPORT, options=options, ANSIBLE_STDOUT_CALLBACK="midonet.diagnostics.json") as process:
        read_until(process, rb"writing\n")
        process.terminate()
        document = json.loads(output_of(process).splitlines()[-1])
    assert (process.returncode, document["outcome"], document["record"]) == (4, "error", str(ansible.records()[0]))
    assert document["error"].startswith("interrupted by SIGTERM. To analyse")
    assert_ended_early(ansible)


def test_no_process_outlives_a_killed_ansible(ansible):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS) as process:
        hanging_planner(ansible, process)
        process.kill()
        process.wait()
    assert_ended_early(ansible)


def test_a_run_may_have_more_steps_than_there_are_plays(ansible):
    with started(ansible, "smoke", WAITS_13_TIMES, options=("-vv", "--tags", "midonet_underlay", "-e", "midonet_wait=7200")) as process:
        output = output_of(process)
    assert process.returncode == 2 and "eth1 has no carrier" in output.partition("Diagnosis")[2], output
    assert [output.count(f"ok: {host}: Run the host's job") for host in ("compute1", "compute2")] == [13, 2], output


@pytest.mark.parametrize("options", [(), ("--limit", "compute")], ids=["all", "as the first host of a limit"])
def test_a_host_name_may_have_a_space(ansible, options):
    inventory = ansible.path / "fleet.yml"
    inventory.write_text(json.dumps({"compute": {"hosts": {"rack 1": None}, "vars": {"ansible_connection": "local"}}}))
    ended = ansible.play("gather", *options)
    assert ended.code == 0, ended.output
    assert sorted(Record.open(ansible.records()[0]).host("rack 1").rounds) == [1, 2]


def test_each_batch_of_a_role_has_a_run_of_its_own(ansible):
    """The other members are reached by delegation. The cloud breaks after the first batch."""
    play = {
        "hosts": "zookeeper",
        "serial": 1,
        "gather_facts": False,
        "roles": [{"role": "midonet.diagnostics.zookeeper", "vars": {"zookeeper_fail_on": "fail"}}],
        "tasks": [{"ansible.builtin.raw": f"ln -sfn {ROOT}/tests/inventories/demo-record {ansible.path}/cloud"}],
    }
    (ansible.path / "cloud").symlink_to(ROOT / "tests/inventories/demo-healthy")
    (ansible.path / "guard.yml").write_text(json.dumps([play]))
    ended = ansible.run(
        "ansible-playbook", "guard.yml", "-i", str(ROOT / "tests/inventories/demo"), "-e", f"midonet_replay={ansible.path}/cloud"
    )
    assert ended.code == 2 and "zookeeper.disk" in ended.output, ended.output
    assert [len(list(record.glob("hosts/zk*"))) for record in ansible.records()] == [3, 3]


@pytest.mark.parametrize(
    ("condition", "strategy", "said"), [("inventory_hostname == 'zk2'", "linear", "not with `when`"), (True, "free", "strategy: linear")]
)
def test_a_role_that_cannot_run_once_for_its_hosts_does_not_pass(ansible, condition, strategy, said):
    """In particular, the role does not inherit the outcome of the previous role."""
    guard = {"role": "midonet.diagnostics.zookeeper", "zookeeper_fail_on": "fail", "when": condition}
    play = {"hosts": "zookeeper", "gather_facts": False, "strategy": strategy, "roles": ["midonet.diagnostics.cassandra", guard]}
    (ansible.path / "guard.yml").write_text(json.dumps([play]))
    ended = ansible.run("ansible-playbook", "guard.yml", "-i", str(ROOT / "tests/inventories/demo"), ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 2 and said in ended.output, ended.output
    assert ("Run the host's job" in ended.output) == (strategy == "linear")


def test_an_info_task_prints_one_table_if_hosts_do_not_wait_for_each_other(ansible):
    play = {"hosts": "zookeeper", "gather_facts": False, "strategy": "host_pinned", "tasks": [{"midonet.diagnostics.zookeeper_info": {}}]}
    (ansible.path / "info.yml").write_text(json.dumps([play]))
    ended = ansible.run("ansible-playbook", "info.yml", "-i", str(ROOT / "tests/inventories/demo"), "--forks", "1")
    assert (ended.code, ended.output.count("followers synced")) == (0, 1), ended.output
