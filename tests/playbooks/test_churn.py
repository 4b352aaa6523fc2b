# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cloud that changes at chosen moments of a run. No change is a cause, and the faults that resemble them still are.

ZooKeeper takes seconds to start, so each run has several changes.
"""

from __future__ import annotations

import json
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import Transport
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import collect
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.topology_readers import FILES_COMMAND, NEUTRON_COMMAND
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from changing_cloud import calls, changes, hosts, injected_faults
from changing_cloud.callback_plugins import report_calls
from changing_cloud.changes import advance
from changing_cloud.cloud import Cloud
from changing_cloud.triggers import AFTER_ROUND_2, AFTER_SNAPSHOT, BEFORE_ROUND_2, BEFORE_SNAPSHOT, DURING_SNAPSHOT, WHILE_LISTING, Triggers
from simulator import generate, tenants

from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, AnsibleRunner

pytestmark = [
    pytest.mark.skipif(not zookeeper_server.is_installed(), reason="NOT RUN: needs Java and Debian's libzookeeper-java"),
]


class Scene:
    """A small cloud, its faults, and the changes that are planned for one run."""

    def __init__(self, runner: AnsibleRunner) -> None:
        fleet_state, _expected = generate.fleet(4, "v5", seed=1, laid=(), ports=50, nameless=True)
        self.cloud = Cloud(fleet_state)
        self._runner = runner
        self._hosts = hosts.Hosts(self.cloud)
        self._triggers = Triggers()
        self._faults: dict[str, injected_faults.InjectedFault] = {}
        self._screen = ""
        self.commands: list[str] = []  # the IDs of all that were run, in order

    def inject(self, *names: str) -> None:
        """Break the cloud with these faults of testbed/changing_cloud/injected_faults.py."""
        self._faults = {name: injected_faults.inject(self.cloud, name) for name in names}

    def at(self, moment: str, change: changes.Change, to: str = "") -> None:
        """Schedule a change to advance to the stage `to`, or by default to its end, at this moment of the run."""
        self._triggers.at(moment, partial(advance, change, to))

    def assert_only_the_faults_are_causes(self) -> None:
        """Run troubleshoot, and assert that its causes are exactly the injected faults."""
        code, diagnosis = self._run("troubleshoot")
        findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
        assert set(self._triggers.waiting) <= {AFTER_ROUND_2, *WHILE_LISTING[1:]}, "a moment that every run has did not come"
        assert set(map(self._fault_or_message, findings)) == set(self._faults)
        assert (code, diagnosis["verdict"]["outcome"]) == ((EXIT_FAILED, "faults") if self._faults else (EXIT_OK, "healthy"))

    def _fault_or_message(self, finding: dict[str, Any]) -> str:
        names = (name for name, fault in self._faults.items() if fault.is_subject_of(finding))
        return next(names, f"{finding['check']}: {finding['message']}")

    def locate(self, port: str) -> tuple[list[str], Topology]:
        """Return the checks of the causes that locate finds, and the topology that it has read."""
        _code, diagnosis = self._run("locate", "-e", f"midonet_vm={port}")
        checks = [cause["findings"][0]["check"] for cause in diagnosis["causes"]]
        return checks, Analysis.open(self._runner.records()[0]).topology

    def ask(self, playbook: str, question: str) -> str:
        """Return the screen of locate or trace as one line."""
        self._run(playbook, "-e", question)
        return " ".join(self._screen.split())

    def _run(self, playbook: str, *options: str) -> tuple[int, dict[str, Any]]:
        hosts.write_inventory(self.cloud.fleet, self._runner.path / "fleet.yml")
        with (
            self.cloud.tree.served(self._runner.path / "zookeeper") as zookeeper_port,
            self._triggers.in_front_of(zookeeper_port) as port,
            calls.received(self._respond) as environment,
        ):
            ended = self._runner.play(playbook, *options, MIDO_ZOOKEEPER_HOSTS=f"127.0.0.1:{port}", **environment)
        print(ended.output)
        self._screen = ended.output
        return ended.code, json.loads((self._runner.records()[0] / "diagnosis.json").read_text("utf-8"))

    def _respond(self, call: calls.Call) -> calls.Reply:
        with self.cloud.lock:
            self.commands += call.commands
            self._triggers.before_call(call)
            if hosts.NSDB_COMMAND in call.commands:
                for fault in self._faults.values():
                    next(fault.meanwhile, None)
        return self._hosts.respond(call)


@pytest.fixture
def scene(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> Scene:
    """Return a scene whose runs take place in this process. Ansible would load report_calls as a callback."""
    monkeypatch.setattr(Transport, "run", Transport.run)  # restores what the callback replaces
    report_calls.CallbackModule().v2_playbook_on_start(None)
    return Scene(in_process)


def test_vms_that_boot_stop_or_migrate_before_the_topology_is_read_are_no_cause(ansible: AnsibleRunner) -> None:
    scene = Scene(ansible)
    cloud = scene.cloud
    scene.inject("failed-migration", "new-vm-outside-datapath", "inactive-after-restart")
    for change in (changes.boot, changes.stop, changes.migrate):
        scene.at(BEFORE_SNAPSHOT, change(cloud, cloud.take()))
    scene.assert_only_the_faults_are_causes()


def test_transactions_while_the_topology_is_being_read_are_no_cause(scene: Scene) -> None:
    cloud = scene.cloud
    floating_ips_of = partial(tenants.floating_ips_of, cloud.fleet)
    scene.inject("new-floating-ip-without-nat", "wrong-rule-in-busy-group")
    for moment in (DURING_SNAPSHOT, *WHILE_LISTING):
        scene.at(moment, changes.toggle_floating_ip(cloud, cloud.take(floating_ips_of)))
        scene.at(moment, changes.toggle_floating_ip(cloud, cloud.take(lambda port: not floating_ips_of(port))))
        scene.at(moment, changes.boot(cloud, cloud.take()), to="scheduled")
    scene.at(DURING_SNAPSHOT, changes.open_and_close(cloud, cloud.take()), to="open")
    scene.assert_only_the_faults_are_causes()


def test_a_large_fleet_lists_neutron_once_during_the_servers_round(scene: Scene, in_process: InProcess, monkeypatch) -> None:
    monkeypatch.setattr(collect, "LARGE_FLEET_HOSTS", 1)
    cloud = scene.cloud
    scene.inject("new-floating-ip-without-nat")
    scene.at(BEFORE_SNAPSHOT, changes.toggle_floating_ip(cloud, cloud.take()))
    scene.assert_only_the_faults_are_causes()
    before_snapshot = scene.commands[: scene.commands.index(FILES_COMMAND)]
    assert before_snapshot.count(NEUTRON_COMMAND) == 1
    assert any(result.has_listed_neutron for result in in_process.steps[0].results.values())


def test_vms_that_stay_halfway_through_a_change_for_the_whole_run_are_no_cause(scene: Scene) -> None:
    cloud = scene.cloud
    advance(changes.boot(cloud, cloud.take()), to="scheduled")
    advance(changes.boot(cloud, cloud.take()), to="starting")
    advance(changes.migrate(cloud, cloud.take()), to="copying")
    advance(changes.delete(cloud, cloud.take()), to="inactive")
    scene.inject("stuck-migration", "failed-plug")
    scene.assert_only_the_faults_are_causes()


def test_a_cloud_that_changes_at_every_moment_is_healthy(scene: Scene) -> None:
    cloud = scene.cloud
    for change, stage in ((changes.boot, "bound"), (changes.migrate, "bound"), (changes.delete, "unbound")):
        steps = change(cloud, cloud.take())
        scene.at(BEFORE_SNAPSHOT, steps, to=stage)
        scene.at(BEFORE_ROUND_2, steps)
    scene.at(AFTER_SNAPSHOT, changes.toggle_floating_ip(cloud, cloud.take()))
    scene.at(AFTER_ROUND_2, changes.migrate(cloud, cloud.take()))
    scene.at(AFTER_ROUND_2, changes.delete(cloud, cloud.take()))
    scene.assert_only_the_faults_are_causes()


def add_rule_only_in_neutron(cloud: Cloud, port: tenants.Row) -> None:
    """Let the port's security group admit udp/987 in Neutron, but not in MidoNet."""
    rules = cloud.find("security_groups", port["security_groups"][0])["security_group_rules"]
    only_in_neutron = {"id": str(uuid4()), "direction": "ingress", "protocol": "udp", "port_range_min": 987, "port_range_max": 987}
    rules.append(rules[0] | only_in_neutron | {"remote_ip_prefix": "0.0.0.0/0"})


def test_locate_compares_only_the_vms_own_project_with_neutron(scene: Scene) -> None:
    """The VM has two faults: a rule that only Neutron has (topology.sync) and a lost NAT rule (topology.translation)."""
    cloud = scene.cloud
    port = injected_faults.lose_nat_rule(cloud)
    add_rule_only_in_neutron(cloud, port)
    checks, topology = scene.locate(port["id"])
    assert sorted(checks) == ["topology.sync", "topology.translation"]
    assert topology.is_partial_read and not topology.neutron.ports.is_whole
    assert topology.neutron_answers[0].projects == [port["tenant_id"]]


def test_a_trace_names_the_rule_that_only_neutron_has(scene: Scene) -> None:
    port = scene.cloud.take(partial(tenants.floating_ips_of, scene.cloud.fleet))
    add_rule_only_in_neutron(scene.cloud, port)
    [floating] = tenants.floating_ips_of(scene.cloud.fleet, port)
    screen = scene.ask("trace", f"midonet_from=8.8.8.8 midonet_to={floating['floating_ip_address']} midonet_service=udp/987")
    assert "A difference from Neutron may be the reason" in screen


def test_locate_compares_all_projects_if_the_floating_ip_belongs_to_another(scene: Scene) -> None:
    cloud = scene.cloud
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    [floating] = tenants.floating_ips_of(cloud.fleet, port)
    with cloud.in_neutron(port):
        floating["tenant_id"] = "another"
    floating.update(port_id=None, fixed_ip_address=None, router_id=None)  # disassociated in Neutron only
    checks, topology = scene.locate(port["id"])
    assert checks == ["topology.sync"]
    assert not topology.neutron_answers[0].projects


def test_locate_does_not_blame_a_nat_rule_that_was_missing_only_briefly(scene: Scene) -> None:
    cloud = scene.cloud
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    scene.at(AFTER_SNAPSHOT, injected_faults.lose_nat_rule_briefly(cloud, port))
    screen = scene.ask("locate", f"midonet_vm={port['id']}")
    assert "gone when checked again" in screen and "Action: none yet" in screen
