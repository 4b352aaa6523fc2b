# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps that a run gives to the hosts, also after a crash, and the process that verifies the intents beside them."""

from __future__ import annotations

import os
import signal
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.connectivity import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import RecordError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import ReadTopology, Round
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import collect, planning

from tests.support.edits import replaced
from tests.support.nova_edits import READER
from tests.support.records import record_with
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_RECORD, replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, RunResult, read_json

SERVERS = ["api1", "zk1", "zk2", "zk3", "cas1", "cas2"]
AGENTS = ["gw1", "gw2", *(f"compute{number}" for number in range(1, 7))]
ROUND_1, TOPOLOGY, ROUND_2 = "Collect, round 1", "Read the topology", "Collect, round 2"
WRONG_NAT = replaced(READER, "topology.nsdb", r'"nw_(start|end)":"10.0.1.11"', r'"nw_\1":"10.0.1.99"')
for_each_error = pytest.mark.parametrize("error", [RuntimeError("planted"), RecordError("planted")], ids=["crash", "full disk"])


def trace(in_process: InProcess, *options: str) -> RunResult:
    """Trace between two healthy VMs, on compute1 and compute2."""
    replay(in_process, "healthy-trace-bridged")
    return in_process.play("trace", "-e", "midonet_from=10.0.0.11 midonet_to=10.0.0.12", *options)


def troubleshoot(in_process: InProcess, record: Path, *options: str) -> RunResult:
    replay(in_process, record)
    return in_process.play("troubleshoot", *options)


def step_titles(in_process: InProcess) -> list[str]:
    return [step.title for step in in_process.steps]


def test_troubleshoot_collects_twice_from_every_group_with_the_topology_in_between(in_process):
    assert troubleshoot(in_process, HEALTHY_RECORD).code == EXIT_OK
    assert step_titles(in_process) == [ROUND_1, TOPOLOGY, ROUND_2]
    first, topology, second = in_process.steps
    assert list(first.jobs) == list(second.jobs) == SERVERS + AGENTS
    assert topology.then and not topology.jobs, "its hosts take turns, and do not run in parallel"


def test_a_large_fleet_reads_the_topology_after_the_servers_and_beside_the_agents(in_process, monkeypatch):
    monkeypatch.setattr(collect, "LARGE_FLEET_HOSTS", len(SERVERS + AGENTS))
    assert troubleshoot(in_process, HEALTHY_RECORD).code == EXIT_OK
    round_1_of_servers, _preparation, topology_and_agents, round_2 = in_process.steps

    assert set(round_1_of_servers.jobs) == set(SERVERS) and round_1_of_servers.then == []
    assert all(isinstance(job, Round) for job in round_1_of_servers.jobs.values())

    jobs = topology_and_agents.jobs
    reader, *others = jobs
    assert reader in SERVERS and isinstance(jobs[reader], ReadTopology)
    assert others == AGENTS and all(jobs[host].number == 1 for host in others)

    assert list(round_2.jobs) == SERVERS + AGENTS


def test_a_trace_collects_only_from_the_hosts_of_its_vms_and_sends_nothing(in_process):
    ended = trace(in_process)
    assert ended.code == EXIT_OK, ended.output
    assert step_titles(in_process) == [TOPOLOGY, ROUND_1, ROUND_2]
    _topology, first, second = in_process.steps
    assert list(first.jobs) == list(second.jobs) == ["compute1", "compute2"]
    assert sorted(second.jobs["compute1"].params) == ["path_dump", "path_from", "path_peers", "path_to"]


@for_each_error
def test_the_tools_are_undone_after_an_error(error, in_process, monkeypatch):
    monkeypatch.setattr(planning, "plan_probes", Mock(side_effect=error))
    ended = trace(in_process, "-e", "midonet_capture=true")
    assert ended.code == EXIT_ERROR and "planted" in ended.lines[-1], ended.output
    started, undone = (step.jobs for step in in_process.steps if "opt-in tools" in step.title)
    assert {host: job.tools for host, job in undone.items()} == {host: ["vm.undo"] for host in started}


@for_each_error
def test_the_test_network_is_removed_after_an_error(error, in_process, monkeypatch):
    monkeypatch.setattr(stages, "_has_working_endpoints", Mock(side_effect=error))
    replay(in_process, "connectivity-healthy")
    ended = in_process.play("connectivity")
    assert ended.code == EXIT_ERROR and "planted" in ended.lines[-1], ended.output
    assert [title.split()[0] for title in step_titles(in_process) if "the test" in title] == ["Create", "Start", "Stop", "Remove"]


@pytest.mark.parametrize(("child_dies", "exit_code"), [(False, EXIT_FAILED), (True, EXIT_ERROR)], ids=["finishes", "dies"])
def test_verifying_the_topology_in_a_child_process_gives_the_same_causes(child_dies, exit_code, in_process, monkeypatch):
    """A large cloud is verified beside the collection. If that process dies, the planner does its work, and reports the crash."""
    record = record_with(in_process.path, [WRONG_NAT]).path

    def causes_of_run(record_dir: str, expected_code: int) -> list:
        ended = troubleshoot(in_process, record, "-e", f"midonet_record_dir={record_dir}")
        assert ended.code == expected_code, ended.output
        causes = read_json(in_process.path / record_dir / "latest/diagnosis.json")["causes"]
        return [(cause["findings"][0]["check"], cause["title"], cause["impact"]) for cause in causes]

    expected = causes_of_run("foreground", EXIT_FAILED)
    assert "topology.translation" in [check for check, _title, _impact in expected]

    verify, planner_pid = Mock(wraps=intent_verification.verify), os.getpid()

    def verify_or_die(topology, focus=()):
        if child_dies and os.getpid() != planner_pid:
            os.kill(os.getpid(), signal.SIGKILL)
        return verify(topology, focus)

    monkeypatch.setattr(intent_verification, "verify", verify_or_die)
    monkeypatch.setattr(verification, "verify", verify_or_die)
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    assert causes_of_run("background", exit_code) == expected
    assert verify.called == child_dies, "the planner verifies only in place of a process that has died"
