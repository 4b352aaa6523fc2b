# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test a cloud built by a real Neutron (tests/recorded/neutron-real): no false findings, and the same connectivity as the real agent."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of, topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Reachability
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.neutron_api import neutron_lists

from tests.support.clouds import real_neutron, recorded_cloud


@cache
def healthy() -> Topology:
    return recorded_cloud.topology_of(real_neutron.cloud().midonet)


def ask(source: str, destination: str, service: str) -> traceroute.Answer:
    return real_neutron.ask(healthy(), source, destination, service)


def problems(cloud: real_neutron.Cloud, path: Path) -> list[str]:
    """Return the messages of all findings that fail or warn."""
    results = Analysis(real_neutron.write_record(cloud, path), keeps_passes=True).findings.by_role.values()
    return [finding.message for findings in results for finding in findings if finding.status in ("fail", "warn")]


def fleet_facts(cloud: real_neutron.Cloud, path: Path) -> dict:
    record = real_neutron.write_record(cloud, path)
    return fleet.build([facts_of(record, host) for host in record.hosts()], topology_of(record))


def test_without_drift_only_what_is_really_wrong_is_named(tmp_path):
    # No container ran when the cloud was recorded, so its VPN has no status message.
    found = [message for message in problems(real_neutron.cloud(), tmp_path) if not message.endswith("reports no tunnel")]
    named = [[words for words in real_neutron.TRUTH["healthy"]["may_be_named"] if words in message] for message in found]
    assert sorted(named) == [["93fa2fd1-da0f-4e45-8c18-006b3e2e9dab"], ["IPv6 subnet"]], found


@pytest.mark.slow
@pytest.mark.parametrize("case", [case for case in real_neutron.TRUTH if case != "healthy"])
def test_a_drift_is_named(case, tmp_path):
    found = problems(real_neutron.cloud(case), tmp_path)
    assert any(words in message for words in real_neutron.TRUTH[case]["words"] for message in found), found


def test_connections_end_as_with_the_real_agent():
    answers = [(asked, ask(asked["from"], asked["to"], asked["service"])) for asked in real_neutron.CONNECTIONS]
    assert [answer.summary for asked, answer in answers if answer.verdict.value != asked["real"]] == []


@pytest.mark.parametrize(
    ("source", "destination", "service", "verdict", "words"),
    [
        ("dual1", "dhcp", "icmp", Reachability.BLOCKED, "has an IPv6 subnet (2001:db8:4::/64)"),
        ("10.0.1.16", "dhcp", "icmp", Reachability.REACHES, "twoip"),
        ("dflt1", "10.0.1.50", "tcp/80", Reachability.REACHES, ""),
        ("dflt1", "10.0.1.50", "icmp", Reachability.BLOCKED, "and no pings"),
        ("pub1", "10.0.1.50", "tcp/80", Reachability.BLOCKED, "goes to uplink"),
        ("external", "203.0.113.11", "udp/500", Reachability.UNKNOWN, "is not modelled"),  # the VPN's own traffic
    ],
)
def test_unusual_endpoints(source, destination, service, verdict, words):
    answer = ask(source, destination, service)
    assert (answer.verdict, words in answer.summary) == (verdict, True), answer.summary


def test_a_side_that_lists_none_of_a_kind_is_distrusted(tmp_path):
    cloud = real_neutron.cloud()
    for group in cloud.neutron["/v2.0/security-groups"]["security_groups"]:
        group["security_group_rules"] = []
    [entry] = [entry for entry in fleet_facts(cloud, tmp_path)["neutron_differences"] if entry["difference"] != ""]
    assert entry["difference"] is None
    assert entry["reason"].startswith("Neutron lists no security group rules although MidoNet has")


def test_no_rule_is_foreign_when_the_copy_lists_none():
    cloud = real_neutron.cloud()
    for group in cloud.midonet["/neutron/security_groups"]:
        group["security_group_rules"] = []
    found = audit.problems(recorded_cloud.topology_of(cloud.midonet))
    assert [problem.text for problem in found if "Neutron does not know" in problem.text] == []


def test_a_container_makes_no_edge_router(tmp_path):
    routers = fleet_facts(real_neutron.cloud(), tmp_path)["virtual_routers"]
    assert [router["name"] for router in routers if router["is_edge"]] == ["edge"]


@pytest.mark.parametrize("has_arp_entry", [True, False])
def test_a_floating_ip_from_a_network_on_an_interface(has_arp_entry):
    bodies = recorded_cloud.listings()
    for change in json.loads(Path(__file__).with_name("floating_ip_on_an_interface.json").read_text()):
        listed = bodies.setdefault(change["path"], change.get("body"))
        if "add" in change:
            listed.insert(change.get("at", len(listed)), {"position": 0, **change["add"]})
    if not has_arp_entry:
        bodies["/bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/arp_table"] = []
    found = [problem.text for problem in audit.problems(recorded_cloud.topology_of(bodies)) if problem.subject.kind == "floating IP"]
    assert ["no ARP entry for its router on network partner" in text for text in found] == ([] if has_arp_entry else [True])


def test_unrelated_drifts_on_one_host_are_separate_causes(tmp_path):
    cloud = real_neutron.cloud()
    ports = {port["name"]: port for port in cloud.neutron["/v2.0/ports"]["ports"]}
    ports["web1"]["mac_address"] = "fa:16:3e:00:00:01"
    ports["app1"]["admin_state_up"] = False
    causes = Analysis(real_neutron.write_record(cloud, tmp_path)).diagnosis["causes"]
    drifts = [cause["findings"] for cause in causes if cause["findings"][0]["check"] == "topology.sync"]
    assert sorted([finding["subject"]["name"] for finding in findings] for findings in drifts) == [["port app1"], ["port web1"]]


def test_an_edge_without_an_uplink_is_not_told_to_set_a_gateway():
    listings = real_neutron.cloud().midonet
    for port in listings["/ports"]:
        if port.get("interfaceName") == "eth1":
            port.update(hostId=None, interfaceName=None, active=False)
    fix = real_neutron.ask(recorded_cloud.topology_of(listings), "web1", "8.8.8.8", "tcp/443").round_trip.explanation.fix
    assert "has no uplink" in fix


@pytest.mark.sweep
@pytest.mark.parametrize("case", real_neutron.TRUTH)
def test_a_listing_of_one_project_shows_the_same_differences_for_its_vms(case, tmp_path):
    cloud = real_neutron.cloud(case)
    entries = Analysis(real_neutron.write_record(cloud, tmp_path / "whole")).facts.fleet_facts["neutron_differences"]
    one_of_each_project = {port["tenant_id"]: port["id"] for port in cloud.neutron["/v2.0/ports"]["ports"] if port["name"]}
    for port in {*one_of_each_project.values(), *(entry.vm_ports[0] for entry in entries if entry.vm_ports)}:
        narrowed = real_neutron.write_record(cloud, tmp_path / port, names=[port])
        found = {entry.name: entry for entry in Analysis(narrowed).facts.fleet_facts["neutron_differences"] if entry.difference != ""}
        expected = {entry.name: entry for entry in entries if entry.difference != ""}
        assert found.keys() <= expected.keys()
        assert {name for name in found if port in found[name].vm_ports} == {name for name in expected if port in expected[name].vm_ports}


@pytest.mark.parametrize(
    ("names", "is_narrowed"),
    [(["web1"], True), (["203.0.113.21", "8.8.8.8"], True), (["web1", "10.0.1.250"], False), (["tap1234"], False), (["8.8.8.8"], False)],
)
def test_a_name_that_neutron_may_have_lost_gets_the_whole_listing(names, is_narrowed):
    assert ("### projects" in neutron_lists(real_neutron.cloud().neutron, names)) == is_narrowed


@pytest.mark.parametrize("is_associated", [True, False])
def test_a_floating_ip_of_another_project_never_passes_unseen(is_associated, tmp_path):
    cloud = real_neutron.cloud()
    floating = next(entry for entry in cloud.neutron["/v2.0/floatingips"]["floatingips"] if entry["port_id"])
    port = floating["port_id"]
    [copy] = (entry for entry in cloud.midonet["/neutron/floating_ips"] if entry["id"] == floating["id"])
    floating["tenant_id"] = copy["tenant_id"] = "another"
    (copy if is_associated else floating).update(port_id=None, fixed_ip_address=None)
    entries = Analysis(real_neutron.write_record(cloud, tmp_path / "record", names=[port])).facts.fleet_facts["neutron_differences"]
    [entry] = (entry for entry in entries if entry.name.startswith("floating"))
    assert entry.vm_ports == [port] if is_associated else entry.difference is None
