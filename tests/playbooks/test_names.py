# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""VMs with nameless ports. NSDB is read from a stand-in for ZooKeeper, and the compute hosts replay a generated record.

The VM t0/web1 runs on compute01. The VM t1/web1 on compute02 is stopped.
"""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    ResolvedEndpoint,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, topology
from simulator.printers import nsdb

from tests.support.clouds.recorded_nsdb import served
from tests.support.runs.in_process import InProcess
from tests.support.runs.nova_stand_in import PASSWORD, TOKEN, OpenStack, openstack
from tests.support.runs.runner import AnsibleRunner


@dataclass
class Cloud:
    """The record that the compute hosts replay, the two VMs, and the variable that leads to ZooKeeper."""

    record: Path
    running_vm: ResolvedEndpoint
    stopped_vm: ResolvedEndpoint
    environment: dict[str, str]

    def locate(self, runner: AnsibleRunner, vm: str, **environment: str) -> tuple[str, Record]:
        """Run locate, and return its screen and its new record."""
        ended = runner.playbook("locate", "-i", "hosts.ini", "-v", "-e", f"midonet_vm={vm}", **self.environment, **environment)
        return ended.text, Record.open(runner.records()[-1])


@pytest.fixture(scope="module")
def original(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cloud]:
    fleet_state, _expected = generate.fleet(10, "v5", seed=1, laid=(), ports=20, nameless=True)
    stopped = fleet_state.fleet.hosts["compute02"].vms[0]
    stopped.guest, stopped.exists, stopped.carrier = "stopped", False, False
    record = generate.write(fleet_state, tmp_path_factory.mktemp("nameless"))
    vms = [resolve_endpoint(Analysis(record).topology, name) for name in ("t0/web1", "t1/web1")]
    with served(nsdb.tree(topology.api(fleet_state).objects)) as zookeeper:
        yield Cloud(record.path, *vms, {"MIDO_ZOOKEEPER_HOSTS": zookeeper.address})


@pytest.fixture
def cloud(original: Cloud, tmp_path: Path) -> Cloud:
    """Return the cloud with a record that the test may edit, and write its inventory."""
    record = shutil.copytree(original.record, tmp_path / "source")
    inventory = f"[zookeeper]\nzk1\n[compute]\ncompute0[1:3] midonet_replay={record}\n[all:vars]\nansible_connection=local\n"
    (tmp_path / "hosts.ini").write_text(inventory)
    return Cloud(record, original.running_vm, original.stopped_vm, original.environment)


@pytest.fixture
def nova(cloud: Cloud) -> Iterator[OpenStack]:
    """Yield an OpenStack in which the running VM has been renamed to Zenobia/Quokka-1 since it was started."""
    vm = cloud.running_vm
    with openstack({vm["project"]: "Zenobia"}, [{"id": vm["server"], "name": "Quokka-1", "tenant_id": vm["project"]}]) as stand_in:
        yield stand_in


def text_of_all_files(directory: Path) -> str:
    return "".join(file.read_text(errors="replace") for file in directory.rglob("*") if file.is_file())


def test_a_name_is_resolved_by_the_compute_hosts_and_only_those_with_the_vm_are_recorded(cloud: Cloud, ansible: AnsibleRunner) -> None:
    shutil.copy(cloud.record / "hosts/compute01/vm.evidence", cloud.record / "hosts/compute02")  # both hosts have the VM's domain
    screen, record = cloud.locate(ansible, "t0/web1")
    assert f"t0/web1 (VM {cloud.running_vm['server']} in project " in screen, screen
    assert [host for host in record.hosts() if record.has_output(host, "vm.libvirt")] == ["compute01", "compute02"]
    assert Analysis(record).topology.is_partial_read
    assert "Callback dispatch" not in screen  # Ansible's warning about a crash in our callback


def test_a_vm_on_a_dead_host_is_found_by_its_uuid_only(cloud: Cloud, in_process: InProcess) -> None:
    vm = cloud.running_vm
    shutil.rmtree(cloud.record / "hosts/compute01")
    screen, _record = cloud.locate(in_process, "t0/web1")
    assert "VMs of compute01 could not be listed" in screen and "give the VM's UUID" in screen, screen
    screen, record = cloud.locate(in_process, vm["server"])
    assert vm["port"] in screen and vm["project"] in screen and "could not be listed" not in screen, screen
    assert record.hosts() == ["compute01", "zk1"]


@pytest.mark.parametrize(("runs_on_compute01", "status"), [(False, "info"), (True, "fail")], ids=["stopped", "runs elsewhere"])
def test_a_vm_with_an_inactive_port_is_looked_for_on_all_hosts(cloud: Cloud, in_process: InProcess, runs_on_compute01, status) -> None:
    vm = cloud.stopped_vm
    if runs_on_compute01:
        domains = cloud.record / "hosts/compute01/vm.evidence"
        domains.write_text(domains.read_text().replace(cloud.running_vm["server"], vm["server"]))
    screen, record = cloud.locate(in_process, vm["server"])
    assert ("compute01" in record.hosts()) == runs_on_compute01, screen
    of_port = [finding for finding in Analysis(record).findings.by_role["vm"] if finding.subject.key == vm["port"]]
    assert [finding.status for finding in of_port if finding.check == "vm.guest.state"] == [status], screen


def test_a_name_from_nova_needs_no_other_host_and_leaves_no_secret(cloud: Cloud, in_process: InProcess, nova: OpenStack) -> None:
    vm = cloud.running_vm
    shutil.rmtree(cloud.record / "hosts/compute03")  # a note would name this host if the run contacted it
    screen, record = cloud.locate(in_process, "zenobia/quokka-1", **nova.environment)
    assert "Zenobia/Quokka-1" in screen and "VMs of compute03" not in screen, screen
    recorded = text_of_all_files(record.path)
    assert PASSWORD not in recorded and TOKEN not in recorded

    anonymised, aliases = merge.anonymised(record, in_process.path / "anonymised")
    shared = text_of_all_files(anonymised.path).lower()
    assert [word for word in ("zenobia", "quokka", vm["server"], vm["project"]) if word in shared] == []
    assert resolve_endpoint(Analysis(anonymised).topology, aliases.rewrite("zenobia/quokka-1"))["port"] == aliases.rewrite(vm["port"])


def test_reachability_info_accepts_a_name_from_nova(cloud: Cloud, in_process: InProcess, nova: OpenStack) -> None:
    arguments = {"questions": [{"from": "zenobia/quokka-1", "to": "dhcp"}]}
    result = in_process.module("reachability_info", "zk1", arguments, "-i", "hosts.ini", **cloud.environment, **nova.environment)
    assert cloud.running_vm["port"] in str(result)


def test_the_compute_hosts_resolve_a_name_if_keystone_is_down(cloud: Cloud, in_process: InProcess, nova: OpenStack) -> None:
    nova.failing["/v3/auth/tokens"] = 503
    screen, record = cloud.locate(in_process, "t0/web1", **nova.environment)
    assert "Nova could not be queried for names: Keystone" in screen and cloud.running_vm["port"] in screen, screen
    recorded = text_of_all_files(record.path)
    assert PASSWORD not in recorded and TOKEN not in recorded  # the stand-in's error quotes the token
