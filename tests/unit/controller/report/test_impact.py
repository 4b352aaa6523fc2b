"""Test which VMs a cause affects."""

from __future__ import annotations

import csv
from collections import Counter

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.impact import Impact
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
CUTS_OFF = "overlay.datapath.exists"


def affected_by(found, effects=()) -> list[str]:
    cause = Cause("title", (found,), symptoms(list(effects), found.check) if effects else ())
    return [vm["name"] for vm in Impact(VMS, [RedundancyGroup("gateway", ["gateway1"], ["gateway1"], [])]).entry(cause)["vms"]]


def test_a_broken_host_affects_its_vms() -> None:
    assert affected_by(finding(CUTS_OFF, "compute1", name="eth0", kind="link")) == ["web1", "web2"]


def test_a_mere_risk_affects_no_vm() -> None:
    assert affected_by(finding("underlay.resource.disk", "compute1")) == []


def test_a_broken_tap_affects_one_vm() -> None:
    assert affected_by(finding(CUTS_OFF, "compute1", name="tap2", kind="link")) == ["web2"]


def test_a_broken_gateway_affects_the_vms_with_external_connectivity() -> None:
    assert affected_by(finding(CUTS_OFF, "gateway1", name="eth0", kind="link")) == ["web1", "db1"]


def test_a_failed_egress_test_affects_its_users_whichever_host_sent_it() -> None:
    assert affected_by(finding("connectivity.gateway.outside", "compute9")) == ["web1", "db1"]


def test_an_unbound_vm_is_affected_only_by_a_fault_of_its_own_port() -> None:
    of_fleet = finding(CUTS_OFF, "", kind="fleet")
    assert affected_by(of_fleet) == ["web1", "web2", "db1"]
    assert affected_by(replace(of_fleet, subject=Subject("port", key="p4"))) == ["unbound"]


def test_vms_are_counted_by_project_and_all_their_ports_are_in_the_csv() -> None:
    ports = [replace(VMS[1], port=f"p{number}", server=f"s{number // 2}", project="a", project_name="=[x](y)") for number in range(1200)]
    vms = [*ports, replace(VMS[1], port="other", project="b")]
    found = finding(CUTS_OFF, "compute1", name="eth0", kind="link")
    made = diagnosis(DiagnosisInput(hosts=[], findings=[found], causes=[Cause("no link", (found,))], impact=Impact(vms)))
    assert 'affects 601 VMs: 600 in project "=[x](y)", 1 in project b' in screen(made, 100)
    assert "[x](y)" not in markdown(made)
    rows = csv.DictReader(affected_csv(made["causes"], vms).splitlines())
    assert Counter(row["project"] for row in rows) == {"'=[x](y)": 1200, "": 1}


def test_a_few_vms_are_named_and_more_are_counted() -> None:
    found = finding(CUTS_OFF, "compute1", name="eth0", kind="link")
    vms = [replace(VMS[1], port=name, name=f"acme/{name}", server_name=name, project="p", project_name="acme") for name in "abcd"]
    for count, expected in ((3, "affects 3 VMs: acme/a, acme/b and acme/c"), (4, "affects 4 VMs: all in project acme")):
        made = diagnosis(DiagnosisInput(hosts=[], findings=[found], causes=[Cause("no link", (found,))], impact=Impact(vms[:count])))
        assert expected in screen(made, 100)


def test_a_fault_of_the_topology_affects_the_ports_that_it_names() -> None:
    assert affected_by(finding("topology.sg.chains", "compute1", values={AFFECTED_PORTS: ["p3", "gone"]})) == ["db1"]


def test_a_host_that_only_probed_the_broken_one_is_not_affected() -> None:
    probe = finding("underlay.ping.peer", "compute2", kind="pair", peer="compute1")
    assert affected_by(finding(CUTS_OFF, "compute1", name="eth0", kind="link"), [probe]) == ["web1", "web2"]


def test_a_server_affects_only_through_the_agents_that_it_makes_fail() -> None:
    server = finding("zookeeper.quorum", "compute1")
    assert affected_by(server) == []
    assert affected_by(server, [finding("nsdb.zookeeper.session", "compute2")]) == ["db1"]


def test_the_cause_that_affects_most_vms_comes_first() -> None:
    found = [finding(CUTS_OFF, host, name="eth0", kind="link") for host in ("compute2", "compute1")]
    causes = [Cause(f"{entry.subject.host} has no link", (entry,)) for entry in found]
    made = diagnosis(DiagnosisInput(hosts=[], findings=found, causes=causes, impact=Impact(VMS)))
    assert [cause["impact"]["vm_count"] for cause in made["causes"]] == [2, 1]
    assert "affects 2 VMs" in screen(made, 100)
