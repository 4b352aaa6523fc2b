"""A cloud that changes at chosen moments of a run. No change is a cause, and the faults that resemble them still are.

Ansible and ZooKeeper take seconds to start, so each run has several changes.
"""

from __future__ import annotations

import json
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from changing_cloud import calls, changes, hosts, injected_faults
from changing_cloud.changes import advance
from changing_cloud.cloud import Cloud
from changing_cloud.triggers import AFTER_ROUND_2, AFTER_SNAPSHOT, BEFORE_ROUND_2, BEFORE_SNAPSHOT, DURING_SNAPSHOT, WHILE_LISTING, Triggers
from simulator import generate, tenants

from tests.support.runs.runner import AnsibleRunner

pytestmark = [
    pytest.mark.newest_only,
    pytest.mark.skipif(not zookeeper_server.is_installed(), reason="NOT RUN: needs Java and Debian's libzookeeper-java"),
]


class Scene:
    """A small cloud, its faults, and the changes that are planned for one run."""

    def __init__(self, ansible: AnsibleRunner) -> None:
        fleet_state, _expected = generate.fleet(4, "v5", seed=1, laid=(), ports=50, nameless=True)
        self.cloud = Cloud(fleet_state)
        self._ansible = ansible
        self._hosts = hosts.Hosts(self.cloud)
        self._triggers = Triggers()
        self._faults: dict[str, injected_faults.InjectedFault] = {}
        self._screen = ""

    def inject(self, *names: str) -> None:
        self._faults = {name: injected_faults.inject(self.cloud, name) for name in names}

    def at(self, moment: str, change: changes.Change, to: str = "") -> None:
        """Schedule a change to advance to the stage `to`, or by default to its end, at this moment of the run."""
        self._triggers.at(moment, partial(advance, change, to))

    def assert_only_the_faults_are_causes(self) -> None:
        code, diagnosis = self._run("troubleshoot")
        findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
        assert set(self._triggers.waiting) <= {AFTER_ROUND_2, *WHILE_LISTING[1:]}, "a moment that every run has did not come"
        assert set(map(self._fault_or_message, findings)) == set(self._faults)
        assert (code, diagnosis["verdict"]["outcome"]) == ((2, "faults") if self._faults else (0, "healthy"))

    def _fault_or_message(self, finding: dict[str, Any]) -> str:
        names = (name for name, fault in self._faults.items() if fault.is_subject_of(finding))
        return next(names, f"{finding['check']}: {finding['message']}")

    def locate(self, port: str) -> tuple[list[str], Topology]:
        """Return the checks of the causes that locate finds, and the topology that it has read."""
        _code, diagnosis = self._run("locate", "-e", f"midonet_vm={port}")
        checks = [cause["findings"][0]["check"] for cause in diagnosis["causes"]]
        return checks, Analysis.open(self._ansible.records()[0]).topology

    def ask(self, playbook: str, question: str) -> str:
        """Return the screen of locate or trace as one line."""
        self._run(playbook, "-e", question)
        return " ".join(self._screen.split())

    def _run(self, playbook: str, *options: str) -> tuple[int, dict[str, Any]]:
        hosts.write_inventory(self.cloud.fleet, self._ansible.path / "fleet.yml")
        with (
            self.cloud.tree.served(self._ansible.path / "zookeeper") as zookeeper_port,
            self._triggers.in_front_of(zookeeper_port) as port,
            calls.received(self._respond) as environment,
        ):
            ended = self._ansible.play(playbook, *options, MIDO_ZOOKEEPER_HOSTS=f"127.0.0.1:{port}", **environment)
        print(ended.output)
        self._screen = ended.output
        return ended.code, json.loads((self._ansible.records()[0] / "diagnosis.json").read_text("utf-8"))

    def _respond(self, call: calls.Call) -> calls.Reply:
        with self.cloud.lock:
            self._triggers.before_call(call)
            if hosts.NSDB_COMMAND in call.commands:
                for fault in self._faults.values():
                    next(fault.meanwhile, None)
        return self._hosts.respond(call)


@pytest.fixture
def scene(ansible: AnsibleRunner) -> Scene:
    return Scene(ansible)


@pytest.mark.slow
def test_vms_that_change_after_collection(scene: Scene) -> None:
    cloud = scene.cloud
    scene.inject("failed-migration", "new-vm-outside-datapath", "inactive-after-restart")
    for change in (changes.boot, changes.stop, changes.migrate):
        scene.at(BEFORE_SNAPSHOT, change(cloud, cloud.take()))
    scene.assert_only_the_faults_are_causes()


@pytest.mark.slow
def test_multis_in_the_middle_of_the_snapshot(scene: Scene) -> None:
    cloud = scene.cloud
    floating_ips_of = partial(tenants.floating_ips_of, cloud.fleet)
    scene.inject("new-floating-ip-without-nat", "wrong-rule-in-busy-group")
    for moment in (DURING_SNAPSHOT, *WHILE_LISTING):
        scene.at(moment, changes.toggle_floating_ip(cloud, cloud.take(floating_ips_of)))
        scene.at(moment, changes.toggle_floating_ip(cloud, cloud.take(lambda port: not floating_ips_of(port))))
        scene.at(moment, changes.boot(cloud, cloud.take()), to="scheduled")
    scene.at(DURING_SNAPSHOT, changes.open_and_close(cloud, cloud.take()), to="open")
    scene.assert_only_the_faults_are_causes()


@pytest.mark.slow
def test_vms_in_a_transitional_state_for_the_whole_run(scene: Scene) -> None:
    cloud = scene.cloud
    advance(changes.boot(cloud, cloud.take()), to="scheduled")
    advance(changes.boot(cloud, cloud.take()), to="starting")
    advance(changes.migrate(cloud, cloud.take()), to="copying")
    advance(changes.delete(cloud, cloud.take()), to="inactive")
    scene.inject("stuck-migration", "failed-plug")
    scene.assert_only_the_faults_are_causes()


@pytest.mark.slow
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
    rules = cloud.find("security_groups", port["security_groups"][0])["security_group_rules"]
    only_in_neutron = {"id": str(uuid4()), "direction": "ingress", "protocol": "udp", "port_range_min": 987, "port_range_max": 987}
    rules.append(rules[0] | only_in_neutron | {"remote_ip_prefix": "0.0.0.0/0"})


@pytest.mark.slow
def test_a_broken_vm_is_explained_by_its_own_project(scene: Scene) -> None:
    cloud = scene.cloud
    port = injected_faults.lose_nat_rule(cloud)
    add_rule_only_in_neutron(cloud, port)
    checks, topology = scene.locate(port["id"])
    assert sorted(checks) == ["topology.sync", "topology.translation"]
    assert topology.is_partial_read and not topology.neutron.ports.is_whole
    assert topology.neutron_answers[0].projects == [port["tenant_id"]]


@pytest.mark.slow
def test_a_trace_names_the_rule_that_only_neutron_has(scene: Scene) -> None:
    port = scene.cloud.take(partial(tenants.floating_ips_of, scene.cloud.fleet))
    add_rule_only_in_neutron(scene.cloud, port)
    [floating] = tenants.floating_ips_of(scene.cloud.fleet, port)
    screen = scene.ask("trace", f"midonet_from=8.8.8.8 midonet_to={floating['floating_ip_address']} midonet_service=udp/987")
    assert "A difference from Neutron may be the reason" in screen


@pytest.mark.slow
def test_a_floating_ip_of_another_project_is_compared_too(scene: Scene) -> None:
    cloud = scene.cloud
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    [floating] = tenants.floating_ips_of(cloud.fleet, port)
    with cloud.in_neutron(port):
        floating["tenant_id"] = "another"
    floating.update(port_id=None, fixed_ip_address=None, router_id=None)
    checks, topology = scene.locate(port["id"])
    assert checks == ["topology.sync"]
    assert not topology.neutron_answers[0].projects


@pytest.mark.slow
def test_locate_does_not_blame_a_rule_that_is_back(scene: Scene) -> None:
    cloud = scene.cloud
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    scene.at(AFTER_SNAPSHOT, injected_faults.lose_nat_rule_briefly(cloud, port))
    screen = scene.ask("locate", f"midonet_vm={port['id']}")
    assert "gone when checked again" in screen and "Action: none yet" in screen
