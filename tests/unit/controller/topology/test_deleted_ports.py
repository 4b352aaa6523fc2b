# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the leftovers of deleted VMs: addresses in security groups, and floating IPs."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff, intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import api_repairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Change, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_cloud import Listings, rules, topology_of, uuid

WEB = uuid("sg:web")  # db1 admits its members on tcp/5432


def nova_record(name: str, folder: Path) -> Record:
    extract_recording(recorded_cloud.RECORDED.parent / f"nova/records/nova-{name}.tar.xz", folder / name)
    return Record.open(next((folder / name).iterdir()))


def neutron_port(bodies: Listings, name: str) -> dict:
    return next(port for port in bodies["/neutron/ports"] if port["name"] == name)


def with_extra(*addresses: str, group: str = WEB) -> Listings:
    bodies = recorded_cloud.listings()
    bodies[f"/ip_addr_groups/{group}/ip_addrs"] += [{"addr": address} for address in addresses]
    return bodies


def found(topology: Topology) -> dict[Kind, Problem]:
    problems = [problem for problem in intent.problems(topology) if problem.kind is not Kind.CHOICE]
    by_kind = {problem.kind: problem for problem in problems}
    assert len(by_kind) == len(problems)
    return by_kind


def cleaned_up(bodies: Listings, repair: str = "addresses") -> list[str]:
    """Return the addresses that the repair deletes."""
    with api_repairs.collecting_offers() as offers:
        found(topology_of(bodies))
    requests = next((offer.requests for offer in offers if offer.name == repair), [])
    return [request.path.rpartition("/")[2] for request in requests]


def only_warning(bodies: Listings) -> Problem:
    [warning] = found(topology_of(bodies)).values()
    assert (warning.kind, warning.vms) == (Kind.LEFTOVER, [])
    return warning


@pytest.mark.parametrize("name", ["server-deleted", "server-migrating"])
def test_a_really_deleted_vm_leaves_one_warning(name, tmp_path):
    [finding] = (one for one in Analysis(nova_record(name, tmp_path)).findings.by_role["topology"] if "10.0.1.110" in one.message)
    assert (finding.check, finding.status) == ("topology.sg.leftovers", "warn")
    assert "--become" in finding.remedy and "midonet_repair=addresses" in finding.remedy


def test_all_groups_share_one_warning():
    bodies = recorded_cloud.listings()
    for path in (path for path in bodies if path.endswith("/ip_addrs")):
        bodies[path] += [{"addr": "10.0.1.77"}, {"addr": "192.168.7.7"}]
    assert "now has" not in only_warning(bodies).text


def test_a_port_of_the_same_project_is_named():
    assert "port tool1 now has 10.0.1.30" in only_warning(with_extra("10.0.1.30")).text


def test_the_same_address_in_another_projects_own_network_gains_nothing():
    [group] = neutron_port(recorded_cloud.listings(), "app2")["security_groups"]
    assert "now has" not in only_warning(with_extra("10.0.1.30", group=group)).text


@pytest.mark.parametrize(
    ("address", "vm"), [("10.0.1.30", "tool1"), ("203.0.113.50", "pub1"), ("203.0.113.31", "app1"), ("203.0.113.11", "app2")]
)
def test_another_project_that_gets_in_is_a_fault(address, vm):
    bodies = with_extra(address)
    neutron_port(bodies, vm)["tenant_id"] = "another"
    fault = found(topology_of(bodies))[Kind.TOO_OPEN]
    assert f"{address}, which admits port {vm}" in fault.text
    assert fault.vms == [uuid("port:db1")]


def test_another_project_that_gets_in_anyway_gains_nothing():
    bodies = with_extra("203.0.113.50")
    rules(bodies, f"OS_SG_{uuid('sg:db')}_INGRESS").insert(0, {"id": "added", "position": 0, "type": "accept"})
    assert "Neutron does not know" in found(topology_of(bodies))[Kind.TOO_OPEN].text


@pytest.mark.parametrize(("writer", "is_fault"), [("api", True), ("neutron", False)])
def test_access_by_a_list_that_was_edited_by_hand_is_a_fault(writer, is_fault):
    topology = topology_of(with_extra("10.0.1.30"))
    topology.changes.append(Change(WEB, "IPAddrGroup", 60, writer=writer))
    assert (Kind.TOO_OPEN in found(topology)) == is_fault


def test_an_address_from_outside_is_a_fault_beside_a_leftover():
    problems = found(topology_of(with_extra("10.0.1.77", "198.18.7.7")))
    assert f"midonet_repair=delete -e midonet_object={WEB}" in problems[Kind.TOO_OPEN].fix
    assert cleaned_up(with_extra("10.0.1.77", "198.18.7.7"), "delete") == ["198.18.7.7"]
    assert cleaned_up(with_extra("10.0.1.77", "198.18.7.7")) == ["10.0.1.77"]


def test_a_missing_member_is_a_fault_beside_a_leftover():
    bodies = with_extra("10.0.1.77")
    next(entry for entry in bodies[f"/ip_addr_groups/{WEB}/ip_addrs"] if entry["addr"] == "10.0.1.12")["addr"] = "10.0.1.78"
    assert "lacks 10.0.1.12" in found(topology_of(bodies))[Kind.NOT_MADE].text


def test_an_entry_with_a_port_is_no_leftover():
    topology = topology_of(with_extra("10.0.1.77"))
    topology.address_groups[WEB].addresses_with_port = frozenset(["10.0.1.77"])
    assert list(found(topology)) == [Kind.TOO_OPEN]


def test_nsdb_names_the_ports_of_real_members():
    snapshot = recorded_nsdb.output_of(recorded_nsdb.recording("5.6.0-neutron-tree"))
    groups = recorded_cloud.from_outputs(recorded_nsdb.redacted(snapshot)).address_groups.values()
    assert any(group.addresses_with_port for group in groups)
    assert all(group.addresses_with_port == group.member_set for group in groups)


def test_midonet_before_5_0_leaves_nothing():
    bodies = with_extra("10.0.1.77")
    for port in bodies["/ports"]:
        port.pop("tunnelKey", None)
    assert list(found(topology_of(bodies))) == [Kind.TOO_OPEN]


@pytest.mark.parametrize("address", ["10.0.1.100", "203.0.113.21"])
def test_a_members_pair_or_floating_ip_is_spared(address):
    warning = only_warning(with_extra("10.0.1.77", address))
    assert address not in warning.text
    assert cleaned_up(with_extra("10.0.1.77", address)) == ["10.0.1.77"]


@pytest.mark.parametrize("accepts", [True, False])
def test_compare_passes_tenants_real_work_if_it_accepts_neutrons_changes(accepts, tmp_path):
    comparison = compare_records(nova_record("healthy", tmp_path), nova_record("server-deleted", tmp_path), "fail", accepts)
    assert comparison["verdict"]["exceeded"] != accepts


@pytest.mark.parametrize(("address", "by_neutron"), [("192.168.7.7", True), ("198.18.7.7", False)])
def test_neutron_accounts_for_a_leftover_and_its_clean_up(address, by_neutron):
    sides = recorded_cloud.topology(), topology_of(with_extra(address))
    for earlier, later in (sides, reversed(sides)):
        assert {change.cause.edit.by_neutron for change in diff.changes(earlier, later).changes} == {by_neutron}


def with_web1_replaced() -> Listings:
    return json.loads(json.dumps(recorded_cloud.listings()).replace(uuid("port:web1"), "00000000-0000-4000-8000-000000000001"))


def losses(later: Listings) -> list[diff.Change]:
    changes = diff.changes(recorded_cloud.topology(), topology_of(later))
    assert changes.contradicted == []
    return [change for change in changes.changes if change.kind == "lost"]


def test_an_equal_replacement_loses_nothing():
    assert losses(with_web1_replaced()) == []


def test_a_floating_ip_loses_the_services_that_the_replacement_lacks():
    bodies = with_web1_replaced()
    port = neutron_port(bodies, "web1")
    port["name"] = "web3"
    port["security_groups"].remove(WEB)
    ingress = next(chain["id"] for chain in bodies["/chains"] if chain["name"] == f"OS_SG_{WEB}_INGRESS")
    own = rules(bodies, f"OS_PORT_{port['id']}_OUTBOUND")
    own[:] = [rule for rule in own if rule.get("jumpChainId") != ingress]
    lost = losses(bodies)
    assert "tcp/80" in lost[0].services and not lost[0].sources[0].id
    assert {end.label for change in lost for end in change.destinations} == {"web1 at 203.0.113.21"}
    assert {(change.cause.edit.text, change.cause.edit.by_neutron) for change in lost} == {
        ("floating IP 203.0.113.21 now belongs to port web3", True)
    }


def test_many_addresses_from_outside_leave_room_for_a_short_title():
    text = found(topology_of(with_extra(*(f"198.18.100.{last}" for last in range(100, 105)))))[Kind.TOO_OPEN].text
    assert text.startswith("MidoNet's list of security group web has addresses that none of its ports has (198.18.100.100, ")
