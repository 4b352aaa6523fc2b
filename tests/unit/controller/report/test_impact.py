"""Who lies behind a cause."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import HURT_PORTS, Cause, Vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.diagnosis import Material, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.impact import Cloud
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from report_cases import finding, symptoms

VMS = [
    Vm("p1", "web1", "compute1", "tap1", "n1", "web", ["203.0.113.21"]),
    Vm("p2", "web2", "compute1", "tap2", "n1", "web", []),
    Vm("p3", "db1", "compute2", "tap3", "n2", "db", []),
]
CARRIER = "underlay.link.carrier"


def hurt_by(found, effects=()) -> list[str]:
    cause = Cause("title", (found,), symptoms(list(effects), found.check) if effects else ())
    return [vm["name"] for vm in Cloud(VMS, ["gateway1"], CheckDetails()).impact(cause)["vms"]]


def test_a_broken_host_hurts_its_vms() -> None:
    assert hurt_by(finding(CARRIER, "compute1", name="eth0", kind="link")) == ["web1", "web2"]


def test_a_broken_tap_hurts_one_vm() -> None:
    assert hurt_by(finding(CARRIER, "compute1", name="tap2", kind="link")) == ["web2"]


def test_a_broken_gateway_hurts_the_vms_with_floating_ips() -> None:
    assert hurt_by(finding(CARRIER, "gateway1", name="eth0", kind="link")) == ["web1"]


def test_a_fault_of_the_topology_hurts_the_ports_that_it_names() -> None:
    assert hurt_by(finding("topology.chains", "compute1", values={HURT_PORTS: ["p3", "gone"]})) == ["db1"]


def test_a_host_that_only_probed_the_broken_one_is_not_hurt() -> None:
    probe = finding("underlay.ping.peer", "compute2", kind="pair", peer="compute1")
    assert hurt_by(finding(CARRIER, "compute1", name="eth0", kind="link"), [probe]) == ["web1", "web2"]


def test_a_server_hurts_only_through_the_agents_that_it_makes_fail() -> None:
    server = finding("zookeeper.quorum", "compute1")
    assert hurt_by(server) == []
    assert hurt_by(server, [finding("agent.nsdb.session", "compute2")]) == ["db1"]


def test_the_cause_that_hurts_most_vms_comes_first() -> None:
    found = [finding(CARRIER, host, name="eth0", kind="link") for host in ("compute2", "compute1")]
    causes = [Cause(f"{entry.subject.host} has no link", (entry,)) for entry in found]
    made = diagnosis(Material(hosts=[], findings=found, causes=causes, vms=VMS))
    assert [cause["impact"]["vm_count"] for cause in made["causes"]] == [2, 1]
    assert "affects 2 VMs on 1 network" in screen(made, 100)
