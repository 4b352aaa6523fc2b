# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test a cloud built by a real Neutron (tests/recorded/neutron-real): no false findings, and the same connectivity as the real agent."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Reachability
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.neutron_api import neutron_lists

from tests.support import strict
from tests.support.clouds import real_neutron, recorded_cloud
from tests.support.clouds.edited_cloud import Change, EditedCloud
from tests.support.clouds.real_neutron import CONNECTIONS, TRUTH, ask


@cache
def healthy() -> Topology:
    return recorded_cloud.topology_of(real_neutron.cloud().midonet)


def analyse(cloud: real_neutron.Cloud, path: Path, narrowed_to: str | None = None) -> Analysis:
    """Analyse a record of the cloud. With `narrowed_to`, Neutron has listed only the project of that port, as for locate and trace."""
    return Analysis(real_neutron.write_record(cloud, path, names=[narrowed_to] if narrowed_to else ()), keeps_passes=True)


def messages(analysis: Analysis) -> list[str]:
    """Return the messages of all findings that fail or warn."""
    return [
        finding.message for findings in analysis.findings.by_role.values() for finding in findings if finding.status in ("fail", "warn")
    ]


def differences(analysis: Analysis) -> dict:
    """Return the objects that differ between Neutron and MidoNet, or that could not be compared, by name."""
    return {entry.name: entry for entry in analysis.facts.fleet_facts["neutron_differences"] if entry.difference != ""}


@pytest.fixture(scope="module")
def recorded(tmp_path_factory):
    """Return a function that analyses a recorded state of the cloud, each only once."""
    return cache(lambda case: analyse(real_neutron.cloud(case), tmp_path_factory.mktemp(case)))


def test_without_drift_only_what_is_really_wrong_is_named(recorded):
    """truth.json lists the two real flaws of the healthy cloud."""
    rule_that_midonet_refused = "93fa2fd1-da0f-4e45-8c18-006b3e2e9dab"
    # No container ran when the cloud was recorded, so its VPN has no status message.
    found = [message for message in messages(recorded("healthy")) if not message.endswith("reports no tunnel")]
    flaws_by_message = [[flaw for flaw in TRUTH["healthy"]["may_be_named"] if flaw in message] for message in found]
    assert sorted(flaws_by_message) == [[rule_that_midonet_refused], ["IPv6 subnet"]], found


@pytest.mark.parametrize("drift", [case for case in TRUTH if case != "healthy"])
def test_each_real_drift_is_reported_with_one_of_the_phrases_of_its_truth(recorded, drift):
    found = messages(recorded(drift))
    assert any(phrase in message for phrase in TRUTH[drift]["words"] for message in found), found


def test_each_connection_gets_the_verdict_that_the_real_agent_gave():
    for connection in CONNECTIONS:
        answer = ask(healthy(), connection["from"], connection["to"], connection["service"])
        assert answer.verdict.value == connection["real"], answer.summary


@pytest.mark.parametrize(
    ("source", "destination", "service", "verdict", "phrase"),
    [
        pytest.param("dual1", "dhcp", "icmp", Reachability.BLOCKED, "has an IPv6 subnet (2001:db8:4::/64)", id="DHCP beside IPv6"),
        pytest.param("10.0.1.16", "dhcp", "icmp", Reachability.REACHES, "twoip", id="DHCP for a port with two addresses"),
        pytest.param("dflt1", "10.0.1.50", "tcp/80", Reachability.REACHES, "", id="a VIP"),
        pytest.param("dflt1", "10.0.1.50", "icmp", Reachability.BLOCKED, "and no pings", id="a ping to a VIP"),
        pytest.param("pub1", "10.0.1.50", "tcp/80", Reachability.BLOCKED, "goes to uplink", id="a private VIP from the external network"),
        pytest.param("external", "203.0.113.11", "udp/500", Reachability.UNKNOWN, "is not modelled", id="a VPN's own traffic"),
    ],
)
def test_a_trace_to_an_unusual_endpoint_gets_its_verdict_and_reason(source, destination, service, verdict, phrase):
    answer = ask(healthy(), source, destination, service)
    assert answer.verdict is verdict, answer.summary
    assert phrase in answer.summary


def test_a_side_that_lists_none_of_a_kind_is_distrusted(tmp_path):
    cloud = real_neutron.cloud()
    for group in cloud.neutron["/v2.0/security-groups"]["security_groups"]:
        group["security_group_rules"] = []
    [entry] = differences(analyse(cloud, tmp_path)).values()
    assert entry.difference is None, "the rules were not compared"
    assert entry.reason.startswith("Neutron lists no security group rules although MidoNet has")


def test_no_rule_is_reported_as_unknown_to_neutron_if_midonets_copy_lists_no_rules_at_all():
    cloud = real_neutron.cloud()
    for group in cloud.midonet["/neutron/security_groups"]:
        group["security_group_rules"] = []
    problems = audit.problems(recorded_cloud.parse(cloud.midonet))
    assert [problem.text for problem in problems if "Neutron does not know" in problem.text] == []


def test_the_bound_port_of_a_service_container_does_not_make_its_router_an_edge_router(recorded):
    routers = recorded("healthy").facts.fleet_facts["virtual_routers"]
    assert [router.name for router in routers if router.is_edge] == ["edge"]


PARTNER_ARP_TABLE = "/bridges/4bdf79d8-46ea-4322-8540-29edba9d6466/arp_table"


def floating_ip_problems(*more: Change) -> list[str]:
    """Give tool1 a floating IP from the network partner, on which its router has an interface and not its gateway. Audit the result."""
    changes = strict.load(Path(__file__).with_name("floating_ip_on_an_interface.json"), list[Change])
    topology = recorded_cloud.parse(EditedCloud(changes=[*changes, *more]).listings())
    return [problem.text for problem in audit.problems(topology) if problem.subject.kind == "floating IP"]


def test_a_floating_ip_from_a_network_on_a_routers_interface_is_no_problem():
    assert floating_ip_problems() == []


def test_a_floating_ip_from_a_network_on_a_routers_interface_needs_its_arp_entry_there():
    [problem] = floating_ip_problems(Change(PARTNER_ARP_TABLE, body=[]))
    assert "no ARP entry for its router on network partner" in problem


def test_unrelated_drifts_on_one_host_are_separate_causes(tmp_path):
    cloud = real_neutron.cloud()
    ports = {port["name"]: port for port in cloud.neutron["/v2.0/ports"]["ports"]}
    ports["web1"]["mac_address"] = "fa:16:3e:00:00:01"
    ports["app1"]["admin_state_up"] = False
    causes = [cause for cause in analyse(cloud, tmp_path).diagnosis["causes"] if cause["findings"][0]["check"] == "topology.sync"]
    subjects_by_cause = [[finding["subject"]["name"] for finding in cause["findings"]] for cause in causes]
    assert sorted(subjects_by_cause) == [["port app1"], ["port web1"]]


def test_the_fix_for_an_edge_router_with_an_unbound_uplink_says_that_it_has_no_uplink():
    listings = real_neutron.cloud().midonet
    for port in listings["/ports"]:
        if port.get("interfaceName") == "eth1":
            port.update(hostId=None, interfaceName=None, active=False)
    answer = ask(recorded_cloud.parse(listings), "web1", "8.8.8.8", "tcp/443")
    assert "has no uplink" in answer.round_trip.explanation.fix


# ---- listings of a single project


def affecting(port_id: str, entries: dict) -> set[str]:
    """Return the names of the differences that affect the VM on a port."""
    return {name for name, entry in entries.items() if port_id in entry.vm_ports}


@pytest.mark.parametrize("case", TRUTH)
def test_a_listing_of_one_project_shows_the_same_differences_for_its_vms(recorded, case, tmp_path):
    cloud, in_whole = real_neutron.cloud(case), differences(recorded(case))
    port_by_project = {port["tenant_id"]: port["id"] for port in cloud.neutron["/v2.0/ports"]["ports"] if port["name"]}
    affected_ports = [entry.vm_ports[0] for entry in in_whole.values() if entry.vm_ports]
    for port_id in {*port_by_project.values(), *affected_ports}:
        in_project = differences(analyse(cloud, tmp_path / port_id, narrowed_to=port_id))
        assert in_project.keys() <= in_whole.keys()
        assert affecting(port_id, in_project) == affecting(port_id, in_whole)


@pytest.mark.parametrize(
    ("names", "is_narrowed"),
    [
        pytest.param(["web1"], True, id="a port's name"),
        pytest.param(["203.0.113.21", "8.8.8.8"], True, id="a floating IP and an outside address"),
        pytest.param(["web1", "10.0.1.250"], False, id="a private address that Neutron lacks"),
        pytest.param(["tap1234"], False, id="a name that Neutron lacks"),
        pytest.param(["8.8.8.8"], False, id="only an outside address"),
    ],
)
def test_neutrons_listing_is_narrowed_to_projects_only_if_neutron_knows_the_names(names, is_narrowed):
    output = neutron_lists(real_neutron.cloud().neutron, names)
    assert ("### projects" in output) == is_narrowed


def floating_ip_of_another_project(disassociated_in: str, path: Path):
    """Give a port's floating IP to another project, and take it off the port on one side. Return the port and the resulting entry."""
    cloud = real_neutron.cloud()
    in_neutron = next(entry for entry in cloud.neutron["/v2.0/floatingips"]["floatingips"] if entry["port_id"])
    [in_midonet] = (entry for entry in cloud.midonet["/neutron/floating_ips"] if entry["id"] == in_neutron["id"])
    port_id = in_neutron["port_id"]
    in_neutron["tenant_id"] = in_midonet["tenant_id"] = "another"
    {"neutron": in_neutron, "midonet": in_midonet}[disassociated_in].update(port_id=None, fixed_ip_address=None)
    entries = analyse(cloud, path, narrowed_to=port_id).facts.fleet_facts["neutron_differences"]
    [entry] = (entry for entry in entries if entry.name.startswith("floating"))
    return port_id, entry


def test_a_listing_of_one_project_shows_a_foreign_floating_ip_that_only_neutron_has_on_its_vm(tmp_path):
    port_id, entry = floating_ip_of_another_project(disassociated_in="midonet", path=tmp_path)
    assert entry.vm_ports == [port_id]


def test_a_listing_of_one_project_leaves_a_foreign_floating_ip_unknown_that_only_midonet_has_on_its_vm(tmp_path):
    """Neutron lists neither the other project nor, as it is on no port there, this floating IP. None means "not compared"."""
    _port_id, entry = floating_ip_of_another_project(disassociated_in="neutron", path=tmp_path)
    assert entry.difference is None
