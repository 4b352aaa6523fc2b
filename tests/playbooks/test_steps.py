# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps that a run gives to the hosts, also after a crash, and the process that verifies the intents beside them."""

from __future__ import annotations

import json
import os
import signal
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record, RecordError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import ReadTopology, Round
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import collect, connectivity, planning

from tests.support.edits import replaced
from tests.support.nova_edits import READER
from tests.support.records import record_with, unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, RunResult

pytestmark = pytest.mark.newest_only

HEALTHY = ROOT / "tests/inventories/demo-healthy"
SERVERS = ["api1", "zk1", "zk2", "zk3", "cas1", "cas2"]
AGENTS = ["gw1", "gw2", *(f"compute{number}" for number in range(1, 7))]
ROUND_1, TOPOLOGY, ROUND_2 = "Collect, round 1", "Read the topology", "Collect, round 2"
WRONG_NAT = replaced(READER, "topology.nsdb", r'"nw_(start|end)":"10.0.1.11"', r'"nw_\1":"10.0.1.99"')
ERRORS = pytest.mark.parametrize("error", [RuntimeError("planted"), RecordError("planted")], ids=["crash", "full disk"])


def replay(in_process: InProcess, source: Path, playbook: str, *options: str) -> RunResult:
    """Run a playbook on the hosts of a record."""
    record = Record.open(source)
    groups = ("api", "zookeeper", "cassandra", "gateway", "compute")
    inventory = {group: {"hosts": dict.fromkeys(record.hosts_in(group))} for group in groups}
    (in_process.path / "fleet.yml").write_text(json.dumps(inventory))
    return in_process.play(playbook, "-e", " ".join([f"midonet_replay={source}", *options]))


def trace(in_process: InProcess, *options: str) -> RunResult:
    source = unpack("healthy-trace-bridged", in_process.path)
    return replay(in_process, source, "trace", "midonet_from=10.0.0.11", "midonet_to=10.0.0.12", *options)


def titles(in_process: InProcess) -> list[str]:
    return [step.title for step in in_process.steps]


def test_troubleshoot_collects_twice_from_every_group_with_the_topology_in_between(in_process):
    assert replay(in_process, HEALTHY, "troubleshoot").code == 0
    assert titles(in_process) == [ROUND_1, TOPOLOGY, ROUND_2]
    first, topology, second = in_process.steps
    assert list(first.jobs) == list(second.jobs) == SERVERS + AGENTS
    assert topology.then and not topology.jobs


def test_a_large_fleet_reads_the_topology_after_the_servers_and_beside_the_agents(in_process, monkeypatch):
    monkeypatch.setattr(collect, "LARGE_FLEET_HOSTS", len(SERVERS + AGENTS))
    assert replay(in_process, HEALTHY, "troubleshoot").code == 0
    servers, _preparation, shared, second = in_process.steps
    assert (set(servers.jobs), set(map(type, servers.jobs.values())), servers.then) == (set(SERVERS), {Round}, [])
    reader, *others = shared.jobs
    assert reader in SERVERS and isinstance(shared.jobs[reader], ReadTopology)
    assert others == AGENTS and {shared.jobs[host].number for host in others} == {1}
    assert list(second.jobs) == SERVERS + AGENTS


def test_a_trace_collects_only_from_the_hosts_of_its_vms_and_sends_nothing(in_process):
    ended = trace(in_process)
    assert ended.code == 0, ended.output
    assert titles(in_process) == [TOPOLOGY, ROUND_1, ROUND_2]
    _topology, first, second = in_process.steps
    assert list(first.jobs) == list(second.jobs) == ["compute1", "compute2"]
    assert sorted(second.jobs["compute1"].params) == ["path_dump", "path_from", "path_peers", "path_to"]


@ERRORS
def test_the_tools_are_undone_after_an_error(error, in_process, monkeypatch):
    monkeypatch.setattr(planning, "plan_probes", Mock(side_effect=error))
    ended = trace(in_process, "midonet_capture=true")
    assert ended.code == 4 and "planted" in ended.lines[-1], ended.output
    started, undone = (step.jobs for step in in_process.steps if "opt-in tools" in step.title)
    assert {host: job.tools for host, job in undone.items()} == {host: ["vm.undo"] for host in started}


@ERRORS
def test_the_test_network_is_removed_after_an_error(error, in_process, monkeypatch):
    monkeypatch.setattr(connectivity, "_has_working_endpoints", Mock(side_effect=error))
    ended = replay(in_process, unpack("connectivity-healthy", in_process.path), "connectivity")
    assert ended.code == 4 and "planted" in ended.lines[-1], ended.output
    assert [title.split()[0] for title in titles(in_process) if "the test" in title] == ["Create", "Start", "Stop", "Remove"]


@pytest.mark.parametrize(("is_killed", "code"), [(False, 2), (True, 4)], ids=["finishes", "dies"])
def test_verifying_in_the_background_gives_the_same_causes(is_killed, code, in_process, monkeypatch):
    source = record_with(in_process.path, [WRONG_NAT]).path

    def causes(directory: str, expected_code: int) -> list:
        ended = replay(in_process, source, "troubleshoot", f"midonet_record_dir={directory}")
        assert ended.code == expected_code, ended.output
        (file,) = in_process.path.glob(f"{directory}/2*/diagnosis.json")
        return [(cause["findings"][0]["check"], cause["title"], cause["impact"]) for cause in json.loads(file.read_text())["causes"]]

    expected = causes("foreground", 2)
    assert "topology.translation" in [check for check, _title, _impact in expected]
    verify, planner_pid = Mock(wraps=intent_verification.verify), os.getpid()

    def verify_or_die(topology, focus=()):
        if is_killed and os.getpid() != planner_pid:
            os.kill(os.getpid(), signal.SIGKILL)
        return verify(topology, focus)

    monkeypatch.setattr(intent_verification, "verify", verify_or_die)
    monkeypatch.setattr(verification, "verify", verify_or_die)
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    assert causes("background", code) == expected
    assert verify.called == is_killed, "the planner verifies only in place of a process that has died"
