# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which connections compare lists for a change, and which edit it names as the reason."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.names import PROTOCOL_NUMBERS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support.clouds import recorded_cloud
from tests.support.clouds.compare_cases import CASES, has_address, has_service
from tests.support.clouds.known_clouds import real_topology
from tests.support.clouds.recorded_cloud import ingress_chain, parse, rules
from tests.support.scenarios import schema


def reasons(comparison: topology_diff.Changes) -> set[str]:
    """Return the texts of the edits that are blamed, after asserting that the simulator has confirmed every change."""
    assert comparison.contradicted == []
    return {change.cause.edit.text for change in comparison.changes}


def is_outside(endpoint: topology_diff.NamedEndpoint) -> bool:
    return not endpoint.id


# ---- the cases in tests/cases/compare


def contains_witness(change: topology_diff.Change, witness: str) -> bool:
    """Return whether a change includes a packet such as "a-web1 a-db1@10.0.1.21 tcp 49152 5432"."""
    source, destination, protocol, client_port, port, *flags = witness.split()
    receiver, _at, address = destination.rpartition("@")
    if protocol == "icmp":
        service = Service(ICMP, icmp=(int(client_port), int(port)))
    else:
        service = Service(PROTOCOL_NUMBERS[protocol], int(port), int(client_port), fragment="first" if "fragment" in flags else None)

    def has(endpoint: topology_diff.NamedEndpoint, wanted: str) -> bool:
        return has_address(endpoint.addresses.prefixes, endpoint.addresses.excepted, wanted)

    def is_source(endpoint: topology_diff.NamedEndpoint) -> bool:
        return source[0].isdigit() and has(endpoint, source) if is_outside(endpoint) else endpoint.name == source

    def is_destination(endpoint: topology_diff.NamedEndpoint) -> bool:
        name = "" if is_outside(endpoint) else endpoint.name
        return name == receiver and has(endpoint, address) and has_service(endpoint.services, service)

    return any(map(is_source, change.sources)) and any(map(is_destination, change.destinations))


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if case.expect != "no change"])
def test_the_packet_of_a_case_lies_in_exactly_one_change_of_the_expected_kind(name):
    case = CASES[name]
    comparison = topology_diff.changes(case.earlier(), case.later())
    assert comparison.contradicted == []
    assert [change.kind for change in comparison.changes if contains_witness(change, case.witness)] == [case.expect]
    for change in comparison.changes:
        assert change.cause.edit.object_id, "each change blames an object"
        assert case.never_named not in {source.name for source in change.sources}


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if case.expect == "no change"])
def test_a_case_with_a_harmless_edit_has_no_change(name):
    comparison = topology_diff.changes(CASES[name].earlier(), CASES[name].later())
    assert comparison.contradicted == []
    assert comparison.changes == []


# ---- real records of tests/recorded/whole-cloud


def test_four_real_changes_through_neutron_each_get_their_reason():
    """The last four reasons are one change: web2, which has 10.0.1.12, moved from the security group web to db."""
    comparison = topology_diff.changes(real_topology("cloud-changed-1"), real_topology("cloud-changed-2"))
    without_rule_ids = {reason.split(" of ", 1)[1] if reason.startswith("rule") else reason for reason in reasons(comparison)}
    assert without_rule_ids == {
        "SNAT of router r-beta was switched off",
        "security group locked is gone",  # a rule of it
        "port security of port pub1 was switched off",
        "port web2 left security group web",
        "port web2 joined security group db",
        "10.0.1.12 left security group web",
        "10.0.1.12 joined security group db",
    }
    assert all(change.cause.edit.by_neutron for change in comparison.changes)


def test_a_moved_floating_ip_is_lost_for_one_vm_and_opens_the_other():
    """Between these records, 203.0.113.22 moved from web2 to db1."""
    comparison = topology_diff.changes(real_topology("cloud-healthy"), real_topology("cloud-changed-1"))
    inward = [change for change in comparison.changes if is_outside(change.sources[0])]
    assert [(change.kind, change.destinations[0].name) for change in inward] == [("lost", "web2"), ("opened", "db1")]
    assert {change.cause.edit.text for change in inward} == {"floating IP 203.0.113.22 now belongs to port db1"}


def test_a_lost_announcement_is_not_blamed_on_a_tenants_change_on_the_same_path():
    comparison = topology_diff.changes(real_topology("cloud-changed-1"), real_topology("cloud-nothing-announced"))
    [outward] = [change for change in comparison.changes if change.kind == "lost" and is_outside(change.destinations[0])]
    assert outward.cause.edit.text == "router edge no longer announces 203.0.113.0/24"
    assert not outward.cause.edit.by_neutron


# ---- edits of the recorded Neutron cloud


def tcp_rule(rule_id: str, first_port: int, last_port: int = 0, **fields: Any) -> dict[str, Any]:
    """Build a rule for a range of TCP ports, which accepts unless it is given another type."""
    return {"id": rule_id, "type": "accept", "nwProto": TCP, "tpDst": {"start": first_port, "end": last_port or first_port}, **fields}


def with_db_rules(*added: dict[str, Any]) -> Topology:
    """Return the healthy cloud, with these rules at the top of the ingress chain of security group db."""
    bodies = recorded_cloud.listings()
    chain = rules(bodies, ingress_chain("db"))
    chain[:] = [{**rule, "position": position} for position, rule in enumerate([*added, *chain], 1)]
    return parse(bodies)


@pytest.fixture
def healthy() -> Topology:
    return recorded_cloud.topology()


def test_deleted_rules_for_neighbouring_ports_each_get_their_own_change(healthy):
    changes = topology_diff.changes(with_db_rules(tcp_rule("a", 81), tcp_rule("b", 82)), healthy).changes
    assert {(change.cause.edit.object_id, change.services) for change in changes} == {("a", ("tcp/81",)), ("b", ("tcp/82",))}


def test_senders_with_the_same_loss_each_get_their_own_reason(healthy):
    earlier = with_db_rules(
        tcp_rule("for web1", 81, nwSrcAddress="10.0.1.11", nwSrcLength=32),
        tcp_rule("for web2", 81, nwSrcAddress="10.0.1.12", nwSrcLength=32),
    )
    changes = topology_diff.changes(earlier, healthy).changes
    rule_by_sender = [(source.name, change.cause.edit.object_id) for change in changes for source in change.sources]
    assert rule_by_sender == [("web1", "for web1"), ("web2", "for web2")]


def test_a_split_port_range_is_no_change():
    one_rule, two_rules = with_db_rules(tcp_rule("a", 81, 90)), with_db_rules(tcp_rule("b", 81, 85), tcp_rule("c", 86, 90))
    assert topology_diff.changes(one_rule, two_rules).changes == []


def test_two_rules_that_swap_places_are_named_as_the_reason():
    accept, drop = tcp_rule("a", 81), tcp_rule("b", 81, type="drop")
    comparison = topology_diff.changes(with_db_rules(accept, drop), with_db_rules(drop, accept))
    assert reasons(comparison) == {"rule a of security group db now comes after rule b"}


@pytest.mark.parametrize(
    ("address", "length", "sender"),
    [
        pytest.param("192.0.2.8", 30, "192.0.2.8/30", id="a few outside addresses"),
        pytest.param("203.0.113.11", 32, "app2", id="the SNAT address of another tenant"),
    ],
)
def test_a_new_rule_for_a_narrow_source_names_who_gains_access(healthy, address, length, sender):
    [change] = topology_diff.changes(healthy, with_db_rules(tcp_rule("a", 81, nwSrcAddress=address, nwSrcLength=length))).changes
    assert [source.name for source in change.sources] == [sender]


def test_a_new_rule_that_cannot_be_simulated_makes_its_connections_unknown(healthy):
    [change] = topology_diff.changes(healthy, with_db_rules(tcp_rule("a", 81, type="l2transform"))).changes
    assert (change.kind, change.services) == ("unknown", ("tcp/81",))


def test_connections_that_were_unknown_before_are_no_change():
    unknown = tcp_rule("a", 81, type="l2transform")
    comparison = topology_diff.changes(with_db_rules(unknown), with_db_rules(unknown, tcp_rule("b", 82, type="drop")))
    assert comparison.changes == []
    assert comparison.not_simulated


def test_the_count_of_unknown_connections_covers_only_those_that_a_change_can_affect():
    earlier, later = (with_db_rules(tcp_rule("a", 81, type="l2transform")) for _snapshot in range(2))
    comparison = topology_diff.changes(earlier, later)
    assert (comparison.changes, comparison.is_bounded, comparison.not_simulated) == ([], True, 0)


def test_a_filter_on_one_of_two_uplinks_loses_some_paths(healthy):
    bodies = recorded_cloud.listings()
    chain = "00000000-0000-4000-8000-000000000001"
    bodies["/chains"].append({"id": chain, "name": "no-web"})
    bodies[f"/chains/{chain}/rules"] = [tcp_rule("a", 80, type="drop", position=1)]
    next(port for port in bodies["/ports"] if port.get("interfaceName") == "eth2")["inboundFilterId"] = chain
    comparison = topology_diff.changes(healthy, parse(bodies))
    inward = [change for change in comparison.changes if is_outside(change.sources[0])]
    assert {change.kind for change in inward} == {"lost"}
    assert all(change.on_some_paths for change in inward)
    assert reasons(comparison) == {"uplink eth2 on gw1 of router edge is now filtered by chain no-web"}


@pytest.mark.parametrize(
    ("listing", "address_field", "reason"),
    [("/pool_members", "address", "member 10.0.1.12:80 of pool"), ("/ip_addrs", "addr", "10.0.1.12 left security group")],
)
def test_a_member_that_only_midonet_has_lost_is_named_and_not_attributed_to_neutron(healthy, listing, address_field, reason):
    bodies = recorded_cloud.listings()
    for path in (path for path in bodies if path.endswith(listing)):
        bodies[path] = [entry for entry in bodies[path] if entry[address_field] != "10.0.1.12"]
    changes = topology_diff.changes(healthy, parse(bodies)).changes
    assert changes
    for change in changes:
        assert change.cause.edit.text.startswith(reason)
        assert not change.cause.edit.by_neutron


@pytest.mark.parametrize(
    ("scenario", "reason"),
    [
        ("interface-only-in-neutron", "is gone"),
        ("second-floating-range", "floating IP 192.0.2.150 now belongs to port tool1"),
        ("metadata-by-the-old-dhcp-address", "10.0.1.2"),
        ("floating-ip-answered-by-another-router", "the ARP entry for 203.0.113.31 of network public now leads to"),
        ("router-peering", "port 192.168.0.1 of router r-alpha is new, and"),
    ],
)
def test_an_address_that_appears_vanishes_or_changes_its_owner_is_named(healthy, scenario, reason):
    """The later cloud is that of a scenario in tests/scenarios/topology.yml."""
    later = parse(schema.in_file("topology")[scenario].base.listings())
    assert any(reason in text for text in reasons(topology_diff.changes(healthy, later)))


def test_a_lost_rule_that_only_made_the_agent_track_the_connection_is_named():
    before, after = (json.loads(recorded_cloud.EUCALYPTUS.read_text()) for _snapshot in range(2))
    lost_rule = rules(after, "ic_i-55ee66ff_postchain").pop(5)
    changes = topology_diff.changes(parse(before), parse(after)).changes
    assert {change.cause.edit.object_id for change in changes} == {lost_rule["id"]}
