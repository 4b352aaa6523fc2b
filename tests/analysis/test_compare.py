# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What compare lists for a change, and which edit it names."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.names import PROTOCOL_NUMBERS
from msgspec.structs import astuple

from tests.support import TESTS
from tests.support.clouds import cloud_cases, recorded_cloud
from tests.support.clouds.compare_cases import CASES, cloud, has_address, has_service
from tests.support.clouds.recorded_cloud import Listings, rules, uuid
from tests.support.records import unpack

DB_INGRESS = f"OS_SG_{uuid('sg:db')}_INGRESS"


def has_witness(change: diff.Change, witness: str) -> bool:
    source, destination, protocol, client_port, port, *flags = witness.split()
    name, _at, address = destination.rpartition("@")
    service = Service(PROTOCOL_NUMBERS[protocol], int(port), int(client_port), fragment="first" if "fragment" in flags else None)
    if protocol == "icmp":
        service = Service(1, icmp=(int(client_port), int(port)))
    is_source = any(
        end.name == source if end.id else source[0].isdigit() and has_address(*astuple(end.addresses), source) for end in change.sources
    )
    ends = (end for end in change.destinations if (end.name if end.id else "") == name and has_address(*astuple(end.addresses), address))
    return is_source and any(has_service(end.services, service) for end in ends)


@pytest.mark.sweep
@pytest.mark.parametrize("name", CASES)
def test_the_witness_lies_in_a_change_that_names_an_object(name):
    case = CASES[name]
    found = diff.changes(cloud(case["before"]), cloud(case["before"], case["after"]))
    assert found.contradicted == []
    if case["expect"] == "no change":
        assert found.changes == []
        return
    assert [change.kind for change in found.changes if has_witness(change, case["witness"])] == [case["expect"]]
    assert all(change.cause.edit.object_id for change in found.changes)
    assert case.get("never_named") not in {end.name for change in found.changes for end in change.sources}


def reasons(found: diff.Changes) -> set[str]:
    assert found.contradicted == []
    return {change.cause.edit.text for change in found.changes}


def real_changes(directory: Path, *names: str) -> diff.Changes:
    return diff.changes(*(topology_of(Record.open(unpack(f"cloud-{name}", directory / name))) for name in names))


def test_four_real_changes_through_neutron_each_get_their_reason(tmp_path):
    found = real_changes(tmp_path, "changed-1", "changed-2")
    assert {reason.split(" of ", 1)[1] if reason.startswith("rule") else reason for reason in reasons(found)} == {
        "SNAT of router r-beta was switched off",
        "security group locked is gone",
        "port security of port pub1 was switched off",
        "port web2 left security group web",
        "port web2 joined security group db",
        "10.0.1.12 left security group web",
        "10.0.1.12 joined security group db",
    }
    assert all(change.cause.edit.by_neutron for change in found.changes)


def test_a_moved_floating_ip_is_lost_for_one_vm_and_opens_the_other(tmp_path):
    inward = [change for change in real_changes(tmp_path, "healthy", "changed-1").changes if not change.sources[0].id]
    assert [(change.kind, change.destinations[0].name) for change in inward] == [("lost", "web2"), ("opened", "db1")]
    assert {change.cause.edit.text for change in inward} == {"floating IP 203.0.113.22 now belongs to port db1"}


def test_a_lost_announcement_is_not_blamed_on_a_tenants_change_on_the_same_path(tmp_path):
    found = real_changes(tmp_path, "changed-1", "nothing-announced")
    outward = [change.cause.edit for change in found.changes if change.kind == "lost" and not change.destinations[0].id]
    assert ("router edge no longer announces 203.0.113.0/24", False) in [(edit.text, edit.by_neutron) for edit in outward]
    assert len(outward) == 1


def rule(name: str, first: int, last: int = 0, **fields: Any) -> dict[str, Any]:
    return {"id": name, "type": "accept", "nwProto": 6, "tpDst": {"start": first, "end": last or first}, **fields}


def with_rules(*added: dict[str, Any]) -> Listings:
    bodies = recorded_cloud.listings()
    chain = rules(bodies, DB_INGRESS)
    chain[:] = [{**one, "position": position} for position, one in enumerate([*added, *chain], 1)]
    return bodies


def changes(before: Listings, after: Listings) -> diff.Changes:
    return diff.changes(recorded_cloud.topology_of(before), recorded_cloud.topology_of(after))


def test_rules_for_neighbouring_ports_each_get_their_change():
    found = changes(with_rules(rule("a", 81), rule("b", 82)), with_rules())
    assert {(change.cause.edit.object_id, change.services) for change in found.changes} == {("a", ("tcp/81",)), ("b", ("tcp/82",))}


def test_senders_with_the_same_loss_each_get_their_own_reason():
    by_source = (rule(f"for web{n}", 81, nwSrcAddress=f"10.0.1.1{n}", nwSrcLength=32) for n in (1, 2))
    found = changes(with_rules(*by_source), with_rules())
    assert [(change.cause.edit.object_id, end.name) for change in found.changes for end in change.sources] == [
        ("for web1", "web1"),
        ("for web2", "web2"),
    ]


def test_a_split_port_range_is_no_change():
    assert changes(with_rules(rule("a", 81, 90)), with_rules(rule("b", 81, 85), rule("c", 86, 90))).changes == []


def test_the_first_match_decides():
    accept, drop = rule("a", 81), rule("b", 81, type="drop")
    assert reasons(changes(with_rules(accept, drop), with_rules(drop, accept))) == {"rule a of security group db now comes after rule b"}


@pytest.mark.parametrize(("address", "length", "sources"), [("192.0.2.8", 30, ["192.0.2.8/30"]), ("203.0.113.11", 32, ["app2"])])
def test_a_narrow_source_outside_or_another_tenants_snat_address(address, length, sources):
    [change] = changes(with_rules(), with_rules(rule("a", 81, nwSrcAddress=address, nwSrcLength=length))).changes
    assert [end.name for end in change.sources] == sources


def test_what_is_unknown_is_a_change_only_if_it_was_computed_before():
    strange = with_rules(rule("a", 81, type="l2transform"))
    assert [(change.kind, change.services) for change in changes(with_rules(), strange).changes] == [("unknown", ("tcp/81",))]
    again = changes(strange, strange)
    assert again.changes == [] and again.not_simulated


def test_a_filter_on_one_of_two_uplinks_loses_some_paths():
    bodies = recorded_cloud.listings()
    chain = "00000000-0000-4000-8000-000000000001"
    bodies["/chains"].append({"id": chain, "name": "no-web"})
    bodies[f"/chains/{chain}/rules"] = [rule("a", 80, type="drop", position=1)]
    next(port for port in bodies["/ports"] if port.get("interfaceName") == "eth2")["inboundFilterId"] = chain
    found = changes(recorded_cloud.listings(), bodies)
    assert {(change.kind, change.on_some_paths) for change in found.changes if not change.sources[0].id} == {("lost", True)}
    assert reasons(found) == {"uplink eth2 on gw1 of router edge is now filtered by chain no-web"}


@pytest.mark.parametrize(
    ("ending", "field", "reason"),
    [("/pool_members", "address", "member 10.0.1.12:80 of pool"), ("/ip_addrs", "addr", "10.0.1.12 left security group")],
)
def test_a_lost_member_is_named_and_is_not_neutrons_doing(ending, field, reason):
    bodies = recorded_cloud.listings()
    for path in (path for path in bodies if path.endswith(ending)):
        bodies[path] = [entry for entry in bodies[path] if entry[field] != "10.0.1.12"]
    edits = [change.cause.edit for change in changes(recorded_cloud.listings(), bodies).changes]
    assert edits and all(edit.text.startswith(reason) and not edit.by_neutron for edit in edits), edits


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("interface-only-in-neutron", "is gone"),
        ("second-floating-range", "floating IP 192.0.2.150 now belongs to port tool1"),
        ("metadata-by-the-old-dhcp-address", "10.0.1.2"),
        ("floating-ip-answered-by-another-router", "the ARP entry for 203.0.113.31 of network public now leads to"),
        ("router-peering", "port 192.168.0.1 of router r-alpha is new, and"),
    ],
)
def test_an_address_that_changes_hands(name, reason):
    case = json.loads((TESTS / "cases/topology" / name / "case.json").read_text())
    assert any(reason in text for text in reasons(changes(recorded_cloud.listings(), cloud_cases.listings(case))))


def test_a_lost_rule_that_only_made_the_agent_track_the_connection_is_named():
    before, after = (json.loads((TESTS / "cases/topology/eucalyptus.json").read_text()) for _side in range(2))
    lost = rules(after, "ic_i-55ee66ff_postchain").pop(5)
    assert {change.cause.edit.object_id for change in changes(before, after).changes} == {lost["id"]}
