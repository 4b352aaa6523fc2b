# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the leftovers of deleted VMs: addresses in security groups, and floating IPs."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.repair.api_requests import consented
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import api_repairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Change, Topology

from tests.support import records
from tests.support.clouds import partial_reads, recorded_cloud, recorded_nsdb
from tests.support.clouds.known_clouds import real_analysis
from tests.support.clouds.problems import without_choices
from tests.support.clouds.recorded_cloud import (
    Listings,
    chain_id,
    ingress_chain,
    neutron_port,
    parse,
    prepend_rule,
    rules,
    uuid,
)

WEB = uuid("sg:web")  # db1 admits its members on tcp/5432
FREED = "10.0.1.77"  # an address of the subnet that no port has
OF_TOOL1 = "10.0.1.30"  # tool1 is in the same project, but not in group web
FROM_OUTSIDE = "198.18.7.7"


def with_listed_addresses(*addresses: str, group: str = WEB) -> Listings:
    """Return the healthy listings, with these addresses added to MidoNet's list of a security group's members."""
    bodies = recorded_cloud.listings()
    bodies[f"/ip_addr_groups/{group}/ip_addrs"] += [{"addr": address} for address in addresses]
    return bodies


def problems_by_kind(topology: Topology) -> dict[Kind, Problem]:
    """Return the problems that are more than a note, of which there may be one of each kind."""
    problems = without_choices(intent.problems(topology))
    by_kind = {problem.kind: problem for problem in problems}
    assert len(by_kind) == len(problems)
    return by_kind


def deleted_by_repair(bodies: Listings, repair: str = "addresses") -> list[str]:
    """Return the addresses that the repair deletes."""
    with api_repairs.collecting_offers() as offers:
        problems_by_kind(parse(bodies))
    requests = next((offer.requests for offer in offers if offer.name == repair), [])
    return [request.path.rpartition("/")[2] for request in requests]


def only_warning(bodies: Listings) -> Problem:
    """Assert that the only problem is a warning about leftovers that affects no VM, and return it."""
    [warning] = problems_by_kind(parse(bodies)).values()
    assert (warning.kind, warning.vms) == (Kind.LEFTOVER, [])
    return warning


@pytest.mark.parametrize("record", ["nova-server-deleted", "nova-server-migrating"])
def test_a_really_deleted_vm_leaves_one_warning(record):
    address_of_deleted_vm = "10.0.1.110"
    [finding] = (finding for finding in real_analysis(record).findings.by_role["topology"] if address_of_deleted_vm in finding.message)
    assert (finding.check, finding.status) == ("topology.sg.leftovers", "warn")
    assert "--become" in finding.remedy
    assert "midonet_repair=addresses" in finding.remedy


def test_unused_addresses_in_all_groups_are_one_warning_that_names_no_new_owner():
    bodies = recorded_cloud.listings()
    for path in (path for path in bodies if path.endswith("/ip_addrs")):
        bodies[path] += [{"addr": FREED}, {"addr": "192.168.7.7"}]
    assert "now has" not in only_warning(bodies).text


def test_the_warning_names_a_port_of_the_same_project_that_has_got_the_address():
    assert "port tool1 now has 10.0.1.30" in only_warning(with_listed_addresses(OF_TOOL1)).text


def test_a_port_with_the_same_address_on_an_unconnected_network_is_not_named():
    """The address is left in the group of app2, whose project's networks tool1 cannot reach."""
    [group] = neutron_port(recorded_cloud.listings(), "app2")["security_groups"]
    assert "now has" not in only_warning(with_listed_addresses(OF_TOOL1, group=group)).text


@pytest.mark.parametrize(
    ("address", "vm"), [("10.0.1.30", "tool1"), ("203.0.113.50", "pub1"), ("203.0.113.31", "app1"), ("203.0.113.11", "app2")]
)
def test_a_leftover_address_that_admits_another_projects_vm_is_a_fault(address, vm):
    """The addresses are a fixed one, one on the external network, a floating IP and a router's SNAT address."""
    bodies = with_listed_addresses(address)
    neutron_port(bodies, vm)["tenant_id"] = "another"
    fault = problems_by_kind(parse(bodies))[Kind.TOO_OPEN]
    assert f"{address}, which admits port {vm}" in fault.text
    assert fault.vms == [uuid("port:db1")]


def test_a_leftover_address_is_no_fault_if_another_rule_admits_its_owner_anyway():
    address_of_pub1 = "203.0.113.50"
    bodies = with_listed_addresses(address_of_pub1)
    prepend_rule(bodies, ingress_chain("db"), type="accept")
    only_fault = problems_by_kind(parse(bodies))[Kind.TOO_OPEN]
    assert "Neutron does not know" in only_fault.text  # it is about the added rule


@pytest.mark.parametrize(("writer", "is_fault"), [("api", True), ("neutron", False)])
def test_access_by_a_list_that_was_edited_by_hand_is_a_fault(writer, is_fault):
    """The list admits tool1, which is no member. If Neutron wrote it last, that is a leftover. If MidoNet's API did, it was by hand."""
    topology = parse(with_listed_addresses(OF_TOOL1))
    topology.changes.append(Change(WEB, "IPAddrGroup", age_s=60, writer=writer))
    assert (Kind.TOO_OPEN in problems_by_kind(topology)) == is_fault


def test_an_address_from_outside_is_a_fault_with_another_repair_than_a_leftover():
    bodies = with_listed_addresses(FREED, FROM_OUTSIDE)
    assert f"midonet_repair=delete -e midonet_object={FROM_OUTSIDE}" in problems_by_kind(parse(bodies))[Kind.TOO_OPEN].fix
    assert deleted_by_repair(bodies, "delete") == [FROM_OUTSIDE]
    assert deleted_by_repair(bodies, "addresses") == [FREED]


@pytest.mark.parametrize(
    ("name", "addresses", "whole"), [("addresses", (FREED, "10.0.1.78"), "all"), ("delete", (FROM_OUTSIDE, "198.18.7.8"), WEB)]
)
def test_a_repair_deletes_only_the_addresses_that_the_operator_names(name, addresses, whole):
    with api_repairs.collecting_offers() as offers:
        problems_by_kind(parse(with_listed_addresses(*addresses)))
    offer = next(offer for offer in offers if offer.name == name)
    assert {whole, *addresses} <= set(offer.ids)
    assert [request.path.rpartition("/")[2] for request in consented(offer.requests, addresses[:1])] == [addresses[0]]
    with pytest.raises(ApiError, match=",".join(addresses)):
        consented(offer.requests, [whole])


def test_a_missing_member_is_a_fault_beside_a_leftover():
    """10.0.1.12 is web2, a member of the group. Its entry is overwritten with an unused address."""
    bodies = with_listed_addresses(FREED)
    next(entry for entry in bodies[f"/ip_addr_groups/{WEB}/ip_addrs"] if entry["addr"] == "10.0.1.12")["addr"] = "10.0.1.78"
    assert "lacks 10.0.1.12" in problems_by_kind(parse(bodies))[Kind.NOT_MADE].text


def test_an_unused_address_that_still_has_a_port_id_is_a_fault_and_no_leftover():
    """Deleting a port removes its ID from the entry, so an entry with one was not left by a deletion."""
    topology = parse(with_listed_addresses(FREED))
    topology.address_groups[WEB].addresses_with_port = frozenset([FREED])
    assert list(problems_by_kind(topology)) == [Kind.TOO_OPEN]


def test_in_a_real_tree_every_member_of_a_group_has_a_port_id():
    groups = partial_reads.read(recorded_nsdb.recording("5.6.0-neutron-tree")).address_groups.values()
    assert any(group.addresses_with_port for group in groups)
    assert all(group.addresses_with_port == group.member_set for group in groups)


def test_before_5_0_an_unused_address_is_a_fault():
    """Those releases remove the address of a deleted port. Their API shows no tunnel keys."""
    bodies = with_listed_addresses(FREED)
    for port in bodies["/ports"]:
        port.pop("tunnelKey", None)
    assert list(problems_by_kind(parse(bodies))) == [Kind.TOO_OPEN]


@pytest.mark.parametrize("address", ["10.0.1.100", "203.0.113.21"], ids=["allowed address pair", "floating IP"])
def test_another_address_of_a_member_is_neither_reported_nor_deleted(address):
    bodies = with_listed_addresses(FREED, address)
    assert address not in only_warning(bodies).text
    assert deleted_by_repair(bodies, "addresses") == [FREED]


def test_compare_fails_for_a_really_deleted_vm_unless_it_accepts_neutrons_changes(tmp_path):
    before, after = (records.copy(name, tmp_path / name) for name in ("nova-healthy", "nova-server-deleted"))
    assert compare_records(before, after, accepts_neutron_changes=False)["verdict"]["exceeded"]
    assert not compare_records(before, after, accepts_neutron_changes=True)["verdict"]["exceeded"]


@pytest.mark.parametrize(("address", "by_neutron"), [("192.168.7.7", True), (FROM_OUTSIDE, False)], ids=["private", "from outside"])
def test_compare_attributes_a_leftover_and_its_removal_to_neutron_only_if_a_port_may_have_had_it(address, by_neutron):
    """A private address may be that of a deleted port. A public one from outside the cloud cannot."""
    clean, with_leftover = recorded_cloud.topology(), parse(with_listed_addresses(address))
    for earlier, later in ((clean, with_leftover), (with_leftover, clean)):
        assert {change.cause.edit.by_neutron for change in topology_diff.changes(earlier, later).changes} == {by_neutron}


def with_web1_replaced() -> Listings:
    """Return the listings after web1 was deleted and created again: only the ID of its port differs."""
    return json.loads(json.dumps(recorded_cloud.listings()).replace(uuid("port:web1"), "00000000-0000-4000-8000-000000000001"))


def losses(later: Listings) -> list[topology_diff.Change]:
    """Return the changes in which connections of the healthy cloud are lost."""
    changes = topology_diff.changes(recorded_cloud.topology(), parse(later))
    assert changes.contradicted == []
    return [change for change in changes.changes if change.kind == "lost"]


def test_a_vm_that_is_replaced_by_an_equal_one_loses_no_connection():
    assert losses(with_web1_replaced()) == []


def test_a_floating_ip_loses_the_services_that_its_new_vm_does_not_admit():
    # web1 is replaced by web3, which has its addresses but is not in group web.
    bodies = with_web1_replaced()
    port = neutron_port(bodies, "web1")
    port["name"] = "web3"
    port["security_groups"].remove(WEB)
    own_rules = rules(bodies, f"OS_PORT_{port['id']}_OUTBOUND")
    own_rules[:] = [rule for rule in own_rules if rule.get("jumpChainId") != chain_id(bodies, ingress_chain("web"))]

    lost = losses(bodies)
    assert "tcp/80" in lost[0].services
    assert not lost[0].sources[0].id, "the source is outside the cloud"
    for change in lost:
        assert {destination.label for destination in change.destinations} == {"web1 at 203.0.113.21"}
        assert change.cause.edit.text == "floating IP 203.0.113.21 now belongs to port web3"
        assert change.cause.edit.by_neutron


def test_many_addresses_from_outside_are_listed_after_a_clause_that_can_serve_as_the_title():
    addresses = [f"198.18.100.{last}" for last in range(100, 105)]
    fault = problems_by_kind(parse(with_listed_addresses(*addresses)))[Kind.TOO_OPEN]
    assert fault.text.startswith("MidoNet's list of security group web has addresses that none of its ports has (198.18.100.100, ")
