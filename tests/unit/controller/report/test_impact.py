"""Test which VMs a cause affects."""

from __future__ import annotations

import csv
from collections import Counter

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.impact import Impact
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import (
    AFFECTED_PORTS,
    Cause,
    RedundancyGroup,
    Subject,
    Vm,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.markdown import markdown
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.spreadsheet import affected_csv
from msgspec.structs import replace

from tests.support.reports.report_cases import finding, symptoms

VMS = [
    Vm("p1", "web1", "compute1", "tap1", "n1", "web", ["203.0.113.21"], has_external_connectivity=True),
    Vm("p2", "web2", "compute1", "tap2", "n1", "web", []),
    Vm("p3", "db1", "compute2", "tap3", "n2", "db", [], has_external_connectivity=True),
    Vm("p4", "unbound", "", "", "n2", "db", []),
]
DATAPATH_MISSING = "overlay.datapath.exists"  # a check whose failure cuts VMs off
ONLY_GATEWAY = RedundancyGroup("gateway", members=["gateway1"], serving=["gateway1"], down=[])


def affected_by(root, effects=()) -> list[str]:
    """Return the names of the VMS that a cause with this finding and these symptoms affects."""
    cause = Cause("title", (root,), symptoms(list(effects), root.check) if effects else ())
    return [vm["name"] for vm in Impact(VMS, [ONLY_GATEWAY]).entry(cause)["vms"]]


def test_a_broken_host_affects_its_vms() -> None:
    assert affected_by(finding(DATAPATH_MISSING, "compute1", name="eth0", kind="link")) == ["web1", "web2"]


def test_a_full_disk_is_only_a_risk_and_affects_no_vm() -> None:
    assert affected_by(finding("underlay.resource.disk", "compute1")) == []


def test_a_broken_tap_affects_one_vm() -> None:
    assert affected_by(finding(DATAPATH_MISSING, "compute1", name="tap2", kind="link")) == ["web2"]


def test_a_broken_gateway_affects_the_vms_with_external_connectivity() -> None:
    assert affected_by(finding(DATAPATH_MISSING, "gateway1", name="eth0", kind="link")) == ["web1", "db1"]


def test_a_failed_test_of_external_connectivity_affects_all_vms_that_have_it() -> None:
    """The test ran on compute9, which has no VMs."""
    assert affected_by(finding("connectivity.gateway.outside", "compute9")) == ["web1", "db1"]


def test_an_unbound_vm_is_affected_only_by_a_fault_of_its_own_port() -> None:
    of_fleet = finding(DATAPATH_MISSING, "", kind="fleet")
    assert affected_by(of_fleet) == ["web1", "web2", "db1"]
    assert affected_by(replace(of_fleet, subject=Subject("port", key="p4"))) == ["unbound"]


def test_vms_are_counted_by_project_and_all_their_ports_are_in_the_csv() -> None:
    """Project a has 600 VMs with two ports each. Its name would be a link in Markdown and a formula in a spreadsheet."""
    ports = [replace(VMS[1], port=f"p{number}", server=f"s{number // 2}", project="a", project_name="=[x](y)") for number in range(1200)]
    vms = [*ports, replace(VMS[1], port="other", project="b")]
    root = finding(DATAPATH_MISSING, "compute1", name="eth0", kind="link")
    result = diagnosis(DiagnosisInput(hosts=[], findings=[root], causes=[Cause("no link", (root,))], impact=Impact(vms)))
    assert 'affects 601 VMs: 600 in project "=[x](y)", 1 in project b' in screen(result, 100)
    assert "[x](y)" not in markdown(result)
    rows = csv.DictReader(affected_csv(result["causes"], vms).splitlines())
    assert Counter(row["project"] for row in rows) == {"'=[x](y)": 1200, "": 1}  # project b has no name


@pytest.mark.parametrize(
    ("names", "expected"), [("abc", "affects 3 VMs: acme/a, acme/b and acme/c"), ("abcd", "affects 4 VMs: all in project acme")]
)
def test_up_to_three_vms_are_named_and_more_are_counted(names: str, expected: str) -> None:
    root = finding(DATAPATH_MISSING, "compute1", name="eth0", kind="link")
    vms = [replace(VMS[1], port=name, name=f"acme/{name}", server_name=name, project="p", project_name="acme") for name in names]
    result = diagnosis(DiagnosisInput(hosts=[], findings=[root], causes=[Cause("no link", (root,))], impact=Impact(vms)))
    assert expected in screen(result, 100)


def test_a_fault_of_the_topology_affects_the_ports_that_it_names() -> None:
    assert affected_by(finding("topology.sg.chains", "compute1", values={AFFECTED_PORTS: ["p3", "gone"]})) == ["db1"]


def test_a_host_that_only_probed_the_broken_one_is_not_affected() -> None:
    probe = finding("underlay.ping.peer", "compute2", kind="pair", peer="compute1")
    assert affected_by(finding(DATAPATH_MISSING, "compute1", name="eth0", kind="link"), [probe]) == ["web1", "web2"]


def test_a_lost_quorum_affects_only_the_vms_of_agents_that_lose_their_session() -> None:
    lost_quorum = finding("zookeeper.quorum", "compute1")
    assert affected_by(lost_quorum) == []
    assert affected_by(lost_quorum, [finding("nsdb.zookeeper.session", "compute2")]) == ["db1"]


def test_the_cause_that_affects_most_vms_comes_first() -> None:
    roots = [finding(DATAPATH_MISSING, host, name="eth0", kind="link") for host in ("compute2", "compute1")]
    causes = [Cause(f"{root.subject.host} has no link", (root,)) for root in roots]
    result = diagnosis(DiagnosisInput(hosts=[], findings=roots, causes=causes, impact=Impact(VMS)))
    assert [cause["impact"]["vm_count"] for cause in result["causes"]] == [2, 1]
    assert "affects 2 VMs" in screen(result, 100)
