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

from tests.support.runs.replays import BROKEN_FLEET, BROKEN_RECORD, HEALTHY_RECORD, fleet_replaying
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_ERROR, EXIT_FAILED, EXIT_OK, PATIENCE_S, AnsibleRunner

TWO_HOSTS = (*BROKEN_FLEET, "--limit", "compute1,compute2")
THEIR_FAULT = "eth1 has no carrier"

# Ansible loads a callback before it forks, so that its patches reach the planner.
CALLBACK = """
import os, signal, time
from operator import length_hint
from types import SimpleNamespace
from ansible.plugins.callback import CallbackBase
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import planning
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.smoke import stages as waiting
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.troubleshoot import stages as report
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import watchdog
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "patches"
"""
# The patches. Without NEVER_VERIFIES, the planner's child could end before a test has seen it.
VERIFIES_IN_BACKGROUND = "intent_verification.LARGE_CLOUD_PORTS = 0"
NEVER_VERIFIES = f"{VERIFIES_IN_BACKGROUND}; verification.verify = lambda topology: signal.pause()"
HANGS_IN_PLANNING = "planning.plan_probes = lambda analysis, servers, say: (say(f'planner {os.getpid()}'), signal.pause())"
HANGS_IN_REPORT = "report._set_outcome = lambda run, *given: (run.say('writing'), signal.pause())"
# smoke collects from compute1 12 more times, and then its time is up.
WAITS_12_TIMES = """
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
        "ansible-playbook", f"midonet.diagnostics.{playbook}", *TWO_HOSTS, *options, ANSIBLE_CALLBACK_PLUGINS=".", **environment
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
    while not (match := re.search(pattern, output)):
        assert select.select([process.stdout], [], [], PATIENCE_S)[0] and process.poll() is None, output
        output += process.stdout.read1()
    return match


def hanging_planner(ansible: AnsibleRunner, process: subprocess.Popen[bytes]) -> int:
    """Wait until the planner hangs, and return its PID."""
    pid = int(read_until(process, rb"planner (\d+)\n")[1])
    children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    assert len(children) == 1 and {pid, int(children[0])} <= set(processes_of(ansible)), "the intents are being verified"
    return pid


def output_of(process: subprocess.Popen[bytes]) -> str:
    """Wait for the run to end, and return the rest of its output."""
    return process.communicate(timeout=PATIENCE_S)[0].decode()


def test_no_process_outlives_a_run(ansible):
    """started() asserts it, here for the planner and its child."""
    with started(ansible, "troubleshoot", VERIFIES_IN_BACKGROUND) as process:
        output = output_of(process)
        assert process.returncode == EXIT_FAILED and THEIR_FAULT in output, output


def assert_ended_early(ansible: AnsibleRunner) -> None:
    """Assert that "latest" leads to a failing JUnit report of the only run, and that Ansible's temporary directory is gone."""
    assert (ansible.path / "records/latest").resolve() == ansible.records()[0]
    assert JUnitXml.fromfile(str(ansible.path / "records/latest/junit.xml")).errors == 1
    assert not list(ansible.path.glob(".ansible/tmp/ansible-local-*"))


def test_a_killed_planner_leaves_a_record_and_the_command_that_analyses_it(ansible):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS_IN_PLANNING) as process:
        os.kill(hanging_planner(ansible, process), signal.SIGKILL)
        output = output_of(process)
        assert process.returncode == EXIT_ERROR and "the process that plans the run has ended in the stage plan_round_2" in output, output
    assert_ended_early(ansible)
    (ansible.path / "patches.py").unlink()
    analysed = ansible.run(*shlex.split(output.partition("To analyse what was collected, run:")[2]))
    assert analysed.code == EXIT_FAILED and THEIR_FAULT in analysed.output, analysed.output


def test_a_hanging_planner_is_stopped(ansible):
    """The watchdog's decision is planted, so that the test needs no clock. test_watchdog.py covers it."""
    impatient = "watchdog.POLL_S = 0.05; watchdog.Watchdog.poll = lambda self, record: 'planted' if os.path.exists('hangs') else ''"
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS_IN_PLANNING, impatient) as process:
        os.kill(hanging_planner(ansible, process), signal.SIGSTOP)
        (ansible.path / "hangs").touch()
        output = output_of(process)
        assert process.returncode == EXIT_ERROR and "hung in the stage plan_round_2, and was stopped: planted. To analyse" in output, output
    assert_ended_early(ansible)


@pytest.mark.parametrize(
    ("signal_number", "callback"),
    [
        pytest.param(signal.SIGINT, "midonet.diagnostics.quiet", id="Ctrl-C"),
        pytest.param(signal.SIGTERM, "default", id="SIGTERM"),
    ],
)
def test_an_interrupted_run_is_diagnosed(ansible, signal_number, callback):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS_IN_PLANNING, ANSIBLE_STDOUT_CALLBACK=callback) as process:
        hanging_planner(ansible, process)
        (ansible.path / "patches.py").unlink()  # the analysis that follows must not hang
        os.killpg(process.pid, signal_number)
        output = output_of(process)
        assert process.returncode == EXIT_FAILED and THEIR_FAULT in output.partition("interrupted by")[2], output
        assert "Traceback" not in output and (ansible.path / "records/latest/report.html").exists()
    assert not list(ansible.path.glob(".ansible/tmp/ansible-local-*"))


def test_a_run_that_is_interrupted_after_its_last_collection_has_failed(ansible):
    """Its record is complete, so an analysis could end with 0."""
    options = ("-e", f"midonet_replay={HEALTHY_RECORD}")
    with started(ansible, "smoke", HANGS_IN_REPORT, options=options, ANSIBLE_STDOUT_CALLBACK="midonet.diagnostics.json") as process:
        read_until(process, rb"writing\n")
        process.terminate()
        document = json.loads(output_of(process).splitlines()[-1])
    assert (process.returncode, document["outcome"], document["record"]) == (EXIT_ERROR, "error", str(ansible.records()[0]))
    assert document["error"].startswith("interrupted by SIGTERM. To analyse")
    assert_ended_early(ansible)


def test_no_process_outlives_a_killed_ansible(ansible):
    with started(ansible, "troubleshoot", NEVER_VERIFIES, HANGS_IN_PLANNING) as process:
        hanging_planner(ansible, process)
        process.kill()
        process.wait()
    assert_ended_early(ansible)


def test_a_run_may_have_more_steps_than_there_are_plays(ansible):
    """Both hosts run round 1 at first, and both rounds at the end. WAITS_12_TIMES adds 12 jobs for compute1."""
    with started(ansible, "smoke", WAITS_12_TIMES, options=("-vv", "--tags", "midonet_underlay", "-e", "midonet_wait=7200")) as process:
        output = output_of(process)
    assert process.returncode == EXIT_FAILED and THEIR_FAULT in output.partition("Diagnosis")[2], output
    jobs_run = {host: output.count(f"ok: {host}: Collect from the hosts") for host in ("compute1", "compute2")}
    assert jobs_run == {"compute1": 15, "compute2": 3}, output


@pytest.mark.parametrize(
    "options", [pytest.param((), id="all"), pytest.param(("--limit", "compute"), id="first host of a limit")]
)
def test_a_host_whose_name_has_a_space_is_collected_in_both_rounds(ansible, options):
    ansible.write("fleet.yml", {"compute": {"hosts": {"rack 1": None}, "vars": {"ansible_connection": "local"}}})
    ended = ansible.play("gather", *options)
    assert ended.code == EXIT_OK, ended.output
    assert sorted(Record.open(ansible.records()[0]).host("rack 1").rounds) == [1, 2]


def test_each_batch_of_a_role_collects_from_the_whole_group_again(ansible):
    """The other members are reached by delegation. The cloud breaks after the first batch, so the second one must fail."""
    cloud = ansible.path / "cloud"
    cloud.symlink_to(HEALTHY_RECORD)
    play = {
        "hosts": "zookeeper",
        "serial": 1,
        "roles": [{"role": "midonet.diagnostics.zookeeper", "vars": {"zookeeper_fail_on": "fail"}}],
        "tasks": [{"name": "Break the cloud", "ansible.builtin.raw": f"ln -sfn {BROKEN_RECORD} {cloud}"}],
    }
    ended = ansible.own_playbook([play], *fleet_replaying(cloud))
    assert ended.code == EXIT_FAILED and "zookeeper.disk" in ended.output, ended.output
    servers_in_each_record = [len(list(record.glob("hosts/zk*"))) for record in ansible.records()]
    assert servers_in_each_record == [3, 3]


def test_a_role_that_a_condition_skips_on_the_first_host_does_not_pass(ansible):
    """In particular, it does not inherit the outcome of the role before it."""
    guard = {"role": "midonet.diagnostics.zookeeper", "zookeeper_fail_on": "fail", "when": "inventory_hostname == 'zk2'"}
    ended = ansible.own_playbook(
        [{"hosts": "zookeeper", "roles": ["midonet.diagnostics.cassandra", guard]}], *BROKEN_FLEET, **DEFAULT_CALLBACK
    )
    assert ended.code == EXIT_FAILED and "not with `when`" in ended.output, ended.output
    assert "Collect from the hosts" in ended.output, "the first role has run"


def test_roles_refuse_the_strategy_free_before_they_collect(ansible):
    roles = ["midonet.diagnostics.cassandra", {"role": "midonet.diagnostics.zookeeper", "zookeeper_fail_on": "fail"}]
    ended = ansible.own_playbook([{"hosts": "zookeeper", "strategy": "free", "roles": roles}], *BROKEN_FLEET, **DEFAULT_CALLBACK)
    assert ended.code == EXIT_FAILED and "strategy: linear" in ended.output, ended.output
    assert "Collect from the hosts" not in ended.output


def test_an_info_task_prints_one_table_even_if_hosts_do_not_wait_for_each_other(ansible):
    play = {"hosts": "zookeeper", "strategy": "host_pinned", "tasks": [{"midonet.diagnostics.zookeeper_info": {}}]}
    ended = ansible.own_playbook([play], *BROKEN_FLEET, "--forks", "1")
    table_heading = "followers synced"
    assert (ended.code, ended.output.count(table_heading)) == (EXIT_OK, 1), ended.output
