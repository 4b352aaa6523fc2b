# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A guard, a limited run and a module read only what they ask about, from a real ZooKeeper."""

from __future__ import annotations

import json

import pytest
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import Transport
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from changing_cloud import calls, hosts, injected_faults
from changing_cloud.callback_plugins import report_calls
from changing_cloud.cloud import Cloud
from simulator import generate

from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK

pytestmark = pytest.mark.skipif(not zookeeper_server.is_installed(), reason="NOT RUN: needs Java and Debian's libzookeeper-java")


class Scene:
    """A cloud with one VM that is out of its datapath, and another on a second host that has lost its NAT rule."""

    def __init__(self):
        self.cloud = Cloud(generate.fleet(30, "v5", 1, ("S29",), laid=(), ports=120)[0], keeps_addresses=False)
        self.unplugged_on = next(host.name for host in self.cloud.computes for vm in host.vms if not vm.in_datapath)
        self.without_nat_on = injected_faults.lose_nat_rule(self.cloud)["binding:host_id"]
        self.sound = next(host.name for host in self.cloud.computes if host.name not in (self.unplugged_on, self.without_nat_on))
        self.hosts = hosts.ReplayedHosts(self.cloud)
        self.environment = {}


@pytest.fixture(scope="module")
def served(tmp_path_factory):
    scene = Scene()
    with scene.cloud.tree.served(tmp_path_factory.mktemp("zookeeper")) as port, calls.received(scene.hosts.respond) as environment:
        scene.environment = {"MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{port}", **environment}
        yield scene


@pytest.fixture
def scene(served, in_process, monkeypatch):
    monkeypatch.setattr(Transport, "run", Transport.run)  # restores what the callback replaces
    report_calls.CallbackModule().v2_playbook_on_start(None)
    usual = in_process._environment
    monkeypatch.setattr(in_process, "_environment", lambda more: usual(served.environment | more))
    hosts.write_inventory(served.cloud.fleet, in_process.path / "fleet.yml")
    served.hosts.rewind()
    return served


def last_run(in_process):
    """Return whether the last run ended with a part of the topology, and the checks of its causes."""
    record = in_process.state.record.path
    causes = json.loads((record / "diagnosis.json").read_bytes())["causes"]
    return Analysis.open(record).topology.is_partial_read, [cause["findings"][0]["check"] for cause in causes]


def test_a_guard_reads_the_whole_only_to_explain_a_fault_or_for_warnings(scene, in_process):
    options = ("-i", "fleet.yml", "-e", "midonet_fail_on=fail")
    assert in_process.guard("overlay", scene.sound, *options).code == EXIT_OK
    assert last_run(in_process)[0]
    assert "only the topology around the checked hosts" in in_process.variables["midonet_verdict"]["summary"]
    scene.hosts.rewind()
    assert in_process.guard("overlay", scene.unplugged_on, *options).code == EXIT_FAILED
    assert last_run(in_process) == (False, ["overlay.datapath.bound_ports"])
    scene.hosts.rewind()
    in_process.guard("agent", scene.sound, "-i", "fleet.yml", "-e", "agent_fail_on=warn")
    assert not last_run(in_process)[0]


def test_a_limited_run_finds_the_faults_of_its_hosts_vms_in_their_part(scene, in_process):
    expected = {scene.sound: [], scene.unplugged_on: ["overlay.datapath.bound_ports"], scene.without_nat_on: ["topology.translation"]}
    assert len(expected) == 3
    for host, checks in expected.items():
        scene.hosts.rewind()
        ended = in_process.play("troubleshoot", "--limit", host)
        assert (ended.code, last_run(in_process)) == (EXIT_FAILED if checks else EXIT_OK, (True, checks)), ended.output


def test_a_limited_run_evaluates_a_selected_check_of_the_whole_cloud(scene, in_process):
    ended = in_process.play("troubleshoot", "--limit", scene.sound, "-e", "midonet_checks=topology.nodes")
    assert (ended.code, last_run(in_process)) == (EXIT_OK, (False, [])), ended.output


def test_a_sample_of_the_compute_hosts_grows_to_all_if_one_may_have_a_bgp_speaker(in_process, monkeypatch):
    count_replays_as_live(monkeypatch)
    monkeypatch.setattr(layers, "_COMPUTE_SAMPLE", 0)
    for name, has_speaker in (("peering-speaker-healthy", True), ("ha-healthy", False)):
        recorded = replay(in_process, name)
        in_process.play("troubleshoot", "-e", "midonet_layers=bgp")
        record = in_process.state.record
        assert (record.run.is_sample, "compute1" in record.hosts() and record.was_contacted("compute1")) == (not has_speaker, has_speaker)
        assert (sorted(record.hosts()) == sorted(recorded.hosts())) == has_speaker


def test_the_layer_bgp_needs_only_some_compute_hosts(scene, in_process, monkeypatch):
    monkeypatch.setattr(layers, "_COMPUTE_SAMPLE", 3)
    ended = in_process.play("troubleshoot", "-e", "midonet_layers=bgp")
    assert (ended.code, last_run(in_process)) == (EXIT_OK, (True, []))
    assert len(in_process.state.record.hosts_in("compute")) == 3
    assert "hosts not needed for these layers" in ended.text


def test_a_task_reads_the_whole_topology_once_for_all_its_hosts_and_again_for_a_retry(served, ansible):
    hosts.write_inventory(served.cloud.fleet, ansible.path / "fleet.yml")
    task = {"midonet.diagnostics.topology_info": {"query": "length(topology.ports)"}, "register": "ports"}
    repeated = {**task, "until": "ports.attempts | default(0) > 1", "retries": 2, "delay": 0}
    check = {"ansible.builtin.assert": {"that": "ports.result > 120"}}
    ansible.write("site.yml", [{"hosts": "compute[0:2]", "gather_facts": False, "tasks": [task, check, repeated]}])
    ended = ansible.run("ansible-playbook", "site.yml", "-i", "fleet.yml", **served.environment)
    assert ended.code == EXIT_OK, ended.output
    assert ended.output.count("reads the whole topology") == 3
