"""VMs with nameless ports. NSDB is read from a stand-in for ZooKeeper, and the compute hosts replay a generated record."""

from __future__ import annotations

import json
import shutil
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    ResolvedEndpoint,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, topology
from simulator.printers import nsdb

from tests.support.clouds.recorded_nsdb import served
from tests.support.runs.nova_stand_in import PASSWORD, TOKEN, openstack
from tests.support.runs.runner import AnsibleRunner

pytestmark = pytest.mark.newest_only


@dataclass
class Cloud:
    """The test cloud. `vm` is t0/web1, which is bound to compute01. t1/web1 on compute02 is stopped."""

    ansible: AnsibleRunner
    record: Record
    vm: ResolvedEndpoint
    zookeeper: str

    def run(self, *command: str, **environment: str) -> str:
        ended = self.ansible.run(*command, "-i", "hosts.ini", MIDO_ZOOKEEPER_HOSTS=self.zookeeper, **environment)
        return " ".join(ended.output.split())

    def locate(self, name: str, **environment: str) -> tuple[str, Record]:
        screen = self.run("ansible-playbook", "midonet.diagnostics.locate", "-v", "-e", f"midonet_vm={name}", **environment)
        return screen, Record.open(self.ansible.records()[-1])


@pytest.fixture(scope="module")
def generated():
    fleet_state, _expected = generate.fleet(10, "v5", 1, laid=(), ports=20, nameless=True)
    stopped = next(host for host in fleet_state.fleet.hosts.values() if host.name == "compute02").vms[0]
    stopped.guest, stopped.exists, stopped.carrier = "stopped", False, False
    with served(nsdb.tree(topology.api(fleet_state).objects)) as zookeeper:
        yield fleet_state, zookeeper.address


@pytest.fixture
def cloud(in_process, generated) -> Cloud:
    fleet_state, zookeeper = generated
    source = in_process.path / "source"
    generate.write(fleet_state, source)
    inventory = f"[zookeeper]\nzk1\n[compute]\ncompute0[1:3] midonet_replay={source}\n[all:vars]\nansible_connection=local\n"
    (in_process.path / "hosts.ini").write_text(inventory)
    record = Record.open(source)
    return Cloud(in_process, record, resolve_endpoint(topology_of(record), "t0/web1"), zookeeper)


def text_of(directory: Path) -> str:
    return "".join(file.read_text(errors="replace") for file in directory.rglob("*") if file.is_file())


@pytest.mark.slow
def test_the_compute_hosts_resolve_a_name_and_the_one_that_has_the_vm_is_kept(cloud, ansible):
    cloud.ansible = ansible
    shutil.copy(cloud.record.path / "hosts/compute01/vm.evidence", cloud.record.path / "hosts/compute02")
    screen, record = cloud.locate("t0/web1")
    assert f"t0/web1 (VM {cloud.vm['server']} in project " in screen, screen
    assert [host for host in record.hosts() if record.has_output(host, "vm.libvirt")] == ["compute01", "compute02"]
    assert topology_of(record).is_partial_read
    assert "Callback dispatch" not in screen


@pytest.mark.slow
def test_a_vm_on_a_dead_host_is_found_by_its_uuid_only(cloud):
    shutil.rmtree(cloud.record.path / "hosts/compute01")
    screen, _record = cloud.locate("t0/web1")
    assert "VMs of compute01 could not be listed" in screen and "give the VM's UUID" in screen, screen
    screen, record = cloud.locate(cloud.vm["server"])
    assert cloud.vm["port"] in screen and cloud.vm["project"] in screen and "could not be listed" not in screen, screen
    assert record.hosts() == ["compute01", "zk1"]


@pytest.mark.slow
@pytest.mark.parametrize(("runs_elsewhere", "status"), [(False, "info"), (True, "fail")])
def test_a_vm_with_an_inactive_port_is_looked_for_on_all_hosts(cloud, runs_elsewhere, status):
    vm = resolve_endpoint(topology_of(cloud.record), "t1/web1")
    if runs_elsewhere:
        domains = cloud.record.path / "hosts/compute01/vm.evidence"
        domains.write_text(domains.read_text().replace(cloud.vm["server"], vm["server"]))
    screen, record = cloud.locate(vm["server"])
    assert ("compute01" in record.hosts()) == runs_elsewhere, screen
    findings = [finding for finding in Analysis(record).findings.by_role["vm"] if finding.subject.key == vm["port"]]
    assert [finding.status for finding in findings if finding.check == "vm.guest.state"] == [status], screen


@pytest.mark.slow
def test_nova_knows_a_new_name_and_the_compute_hosts_stand_in_for_it(cloud, ansible):
    vm = cloud.vm
    shutil.rmtree(cloud.record.path / "hosts/compute03")  # a note would name this host if the run contacted it
    with openstack({vm["project"]: "Zenobia"}, [{"id": vm["server"], "name": "Quokka-1", "tenant_id": vm["project"]}]) as stand_in:
        screen, record = cloud.locate("zenobia/quokka-1", **stand_in.environment)
        assert "Zenobia/Quokka-1" in screen and "VMs of compute03" not in screen, screen
        questions = json.dumps({"questions": [{"from": "zenobia/quokka-1", "to": "dhcp"}]})
        module = ("-m", "midonet.diagnostics.reachability_info", "-a", questions)
        screen = replace(cloud, ansible=ansible).run("ansible", "zk1", *module, **stand_in.environment)
        assert vm["port"] in screen, screen
        stand_in.failing["/v3/auth/tokens"] = 503
        screen, _record = cloud.locate("t0/web1", **stand_in.environment)
        assert "Nova could not be queried for names: Keystone" in screen and vm["port"] in screen, screen

    kept = text_of(record.path.parent)
    assert PASSWORD not in kept and TOKEN not in kept
    copy, aliases = merge.anonymised(record, cloud.ansible.path / "anonymised")
    shared = text_of(copy.path).lower()
    assert [word for word in ("zenobia", "quokka", vm["server"], vm["project"]) if word in shared] == []
    assert resolve_endpoint(topology_of(copy), aliases.rewrite("zenobia/quokka-1"))["port"] == aliases.rewrite(vm["port"])
