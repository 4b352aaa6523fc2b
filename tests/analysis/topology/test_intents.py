# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the intents of the recorded Neutron cloud by violating each of them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import CLIENT_PORT, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import Engine, SenderReachability, space
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from oxidd.util import DDMemoryError

from tests.support.clouds import edge_cloud, real_neutron, recorded_cloud
from tests.support.clouds.edited_cloud import Change, EditedCloud
from tests.support.clouds.known_clouds import real_analysis
from tests.support.clouds.problems import Summary, summarise, without_choices
from tests.support.clouds.recorded_cloud import Listings, chain_id, ingress_chain, parse, prepend_rule, rules, uuid

EDGE = uuid("router:edge")
EDGE_IN = f"OS_PRE_ROUTING_{EDGE}"
DB_INGRESS = ingress_chain("db")
DB1_INGRESS = f"OS_PORT_{uuid('port:db1')}_OUTBOUND"
POSTGRES_RULE = "a43b3343-db98-4e99-ab2b-09df544dfe7d"  # in DB_INGRESS
EVERY_VM = ["app1", "app2", "db1", "pub1", "tool1", "vpn1", "web1", "web2"]

Damage = Callable[[Listings], None]


def problems_after(*damages: Damage) -> list[Summary]:
    """Damage the healthy cloud and return its problems, except for the two notes that it always has."""
    bodies = recorded_cloud.listings()
    for damage in damages:
        damage(bodies)
    topology = parse(bodies)
    problems = intent.problems(topology)
    usual_notes = [problem for problem in problems if problem.kind is Kind.CHOICE and problem.subject.name in ("public", "web-vip")]
    return summarise(topology, (problem for problem in problems if problem not in usual_notes))


def new_first_rule(chain: str, **fields: Any) -> Damage:
    return lambda bodies: prepend_rule(bodies, chain, **fields)


def new_first_jump(chain: str, target: str) -> Damage:
    return lambda bodies: prepend_rule(bodies, chain, type="jump", jumpChainId=chain_id(bodies, target))


def changed_postgres_rule(**fields: Any) -> Damage:
    return lambda bodies: next(rule for rule in rules(bodies, DB_INGRESS) if rule["id"] == POSTGRES_RULE).update(fields)


def tcp(first_port: int, last_port: int | None = None) -> dict[str, Any]:
    """Return the fields of a rule that matches these destination ports."""
    return {"nwProto": TCP, "tpDst": {"start": first_port, "end": last_port or first_port}}


def announce_another_network(bodies: Listings) -> None:
    [announced] = bodies[f"/routers/{EDGE}/bgp_networks"]
    announced["subnetAddress"] = "198.18.0.0"


def forget_learned_routes(bodies: Listings) -> None:
    bodies[f"/routers/{EDGE}/routes"] = [route for route in bodies[f"/routers/{EDGE}/routes"] if not route["learned"]]


def remove_bgp(bodies: Listings) -> None:
    forget_learned_routes(bodies)
    bodies.update({f"/routers/{EDGE}/bgp_peers": [], f"/routers/{EDGE}/bgp_networks": []})
    next(router for router in bodies["/routers"] if router["id"] == EDGE)["asNumber"] = -1


VIOLATIONS = {
    "a static edge has no default route": (remove_bgp, Kind.BROKEN, "no BGP peer to learn one from", EVERY_VM),
    "the edge drops everything": (new_first_rule(EDGE_IN, type="drop"), Kind.BROKEN, "on router edge drops everything", EVERY_VM),
    "the edge drops mail": (
        new_first_rule(EDGE_IN, type="drop", **tcp(25)),
        Kind.CHOICE,
        "on tcp/25",
        ["pub1", "tool1", "vpn1", "web1", "web2"],  # db1's group and r-beta's firewall already block mail from the other VMs
    ),
    "a port's own filter drops a service": (
        new_first_rule(DB1_INGRESS, type="drop", **tcp(5432)),
        Kind.BROKEN,
        "on port db1 drops tcp",
        ["db1"],
    ),
    "a router drops a service": (
        new_first_rule(f"OS_PRE_ROUTING_{uuid('router:r-alpha')}", type="drop", **tcp(5432), nwDstAddress="10.0.2.0", nwDstLength=24),
        Kind.BROKEN,
        "cannot reach db1",
        ["db1"],
    ),
    "a rule is wider": (changed_postgres_rule(**tcp(5000, 6000)), Kind.TOO_OPEN, "tcp/5000-5431 and tcp/5433-6000", ["db1"]),
    "a rule is narrower": (changed_postgres_rule(nwTos=7), Kind.NOT_MADE, "narrower in MidoNet", ["db1"]),
    "a port's own filter accepts more": (new_first_rule(DB1_INGRESS, type="accept", **tcp(23)), Kind.TOO_OPEN, "lets tcp/23 in", ["db1"]),
    "a group that the port has left": (
        new_first_jump(DB1_INGRESS, ingress_chain("ssh")),
        Kind.TOO_OPEN,
        "is not in security group ssh",
        ["db1"],
    ),
    "an address that the port has lost": (
        new_first_rule(f"OS_PORT_{uuid('port:db1')}_ANTI_SPOOF", type="return", nwSrcAddress="10.0.2.99", nwSrcLength=32),
        Kind.TOO_OPEN,
        "send from 10.0.2.99",
        ["db1"],
    ),
    "a foreign rule that adds nothing": (
        new_first_rule(ingress_chain("web"), type="accept", **tcp(80)),
        Kind.DRIFT,
        "Neutron does not know",
        ["web1", "web2"],
    ),
    "a subnet is not announced": (announce_another_network, Kind.BROKEN, "does not announce 203.0.113.0/24", EVERY_VM),
    "a jump in a circle": (new_first_jump(DB_INGRESS, DB_INGRESS), Kind.DRIFT, "Neutron does not know: jump", ["db1"]),
}


def test_the_healthy_cloud_satisfies_every_intent():
    assert problems_after() == []


@pytest.mark.parametrize(("damage", "kind", "phrase", "vms"), VIOLATIONS.values(), ids=list(VIOLATIONS))
def test_a_violated_intent_is_one_problem_with_its_vms(damage, kind, phrase, vms):
    [problem] = problems_after(damage)
    assert phrase in problem.text
    assert (problem.kind, problem.vms) == (kind, vms)


def test_the_missing_default_route_of_an_edge_that_neutron_made_is_added_in_neutron():
    bodies = recorded_cloud.listings()
    remove_bgp(bodies)
    [fix] = [problem.fix for problem in intent.problems(parse(bodies)) if problem.kind is Kind.BROKEN]
    assert "openstack router set --route destination=0.0.0.0/0" in fix


def test_a_default_route_that_bgp_has_not_learned_is_left_to_the_checks_of_bgp():
    assert problems_after(forget_learned_routes) == []


@pytest.mark.parametrize(
    ("rule", "vms", "kinds"),
    [
        pytest.param({"type": "accept"}, ["web1", "db1"], {Kind.TOO_OPEN}, id="two are open to all"),
        pytest.param({"type": "drop", **tcp(5432)}, ["web1", "db1"], {Kind.BROKEN, Kind.CHOICE}, id="two drop a service"),
        pytest.param({"type": "accept", **tcp(23)}, [vm for vm in EVERY_VM if vm != "vpn1"], set(), id="every filtered port"),
    ],
)
def test_a_hand_made_rule_passes_as_the_operators_policy_on_all_ports_but_not_on_two(rule, vms, kinds):
    """The rule is added to the ingress filter of each of `vms`. vpn1 has no port security, and so no filter."""
    problems = problems_after(*(new_first_rule(f"OS_PORT_{uuid(f'port:{vm}')}_OUTBOUND", **rule, id=vm) for vm in vms))
    assert {problem.kind for problem in problems} == kinds


@pytest.mark.parametrize(
    "condition",
    [tcp(CLIENT_PORT), tcp(80), {"nwProto": UDP}, {"nwSrcAddress": "192.0.2.0", "nwSrcLength": 24}],
    ids=["a client's port", "a port that tenants have opened", "a protocol", "a block list"],
)
def test_a_selective_filter_on_the_edge_router_is_the_operators_choice(condition):
    [problem] = problems_after(new_first_rule(EDGE_IN, type="drop", **condition))
    assert problem.kind is Kind.CHOICE


@pytest.mark.parametrize("next_hop", ["203.0.113.77", "203.0.113.50", "203.0.113.11", None], ids=["nobody", "a VM", "a router", "none"])
def test_a_default_route_with_a_wrong_next_hop_is_the_only_problem(next_hop):
    bodies = recorded_cloud.listings()
    [route] = [route for route in bodies[f"/routers/{uuid('router:r-alpha')}/routes"] if route["dstNetworkLength"] == 0]
    route["nextHopGateway"] = next_hop
    [problem] = without_choices(intent.problems(parse(bodies)))
    assert problem.kind in (Kind.BROKEN, Kind.NOT_MADE)
    assert problem.subject.id == route["id"]
    assert "gw 203.0.113.1 " in problem.fix  # the right next hop: the edge router on the external network
    assert "midonet.diagnostics.trace" in problem.example


@pytest.mark.parametrize(("announced", "expected"), [(False, {("vip-pair", Kind.DEAD_END)}), (True, set())])
def test_a_failover_address_is_a_dead_end_until_a_vm_has_announced_it(announced, expected):
    """The port vip-pair only reserves an address that the VMs ha1 and ha2 share."""
    problems = without_choices(intent.problems(edge_cloud.topology(announced)))
    assert {(problem.subject.name, problem.kind) for problem in problems} == expected


def test_a_really_withdrawn_default_route_affects_only_the_vms_that_had_external_connectivity():
    """The upstream router sends no default route. These six VMs had a way out before."""
    [cause] = real_analysis("cloud-default-route-withdrawn").diagnosis["causes"]
    assert {vm["name"] for vm in cause["impact"]["vms"]} == {"web1", "web2", "app1", "app2", "db1", "pub1"}
    assert [project["vm_count"] for project in cause["impact"]["projects"]] == [3, 2, 1], "most affected project first"


# ---- what cannot be computed


def gaps_of(diagnosis: Diagnosis) -> list[str]:
    return [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]


def test_an_unknown_condition_on_some_destinations_is_a_note():
    [problem] = problems_after(new_first_rule(EDGE_IN, type="drop", somethingNew=True, nwDstAddress="198.18.0.0", nwDstLength=24))
    assert (problem.kind, problem.vms) == (Kind.NOT_SIMULATED, EVERY_VM)
    assert "somethingNew" in problem.text


def test_an_unknown_condition_on_all_outside_traffic_is_a_gap_and_no_cause(tmp_path):
    bodies = recorded_cloud.listings()
    prepend_rule(bodies, EDGE_IN, type="drop", somethingNew=True)
    diagnosis = Analysis(real_neutron.write_record(real_neutron.Cloud(bodies, neutron={}), tmp_path)).diagnosis
    assert not diagnosis["causes"]
    assert any("somethingNew" in gap for gap in gaps_of(diagnosis))


def test_without_memory_for_the_intents_there_is_one_gap_and_the_audit_still_finds_its_cause(tmp_path, monkeypatch):
    monkeypatch.setattr(space, "Space", Mock(side_effect=DDMemoryError))
    diagnosis = Analysis(EditedCloud("rule-missing").write_record(tmp_path)).diagnosis
    [cause] = diagnosis["causes"]
    assert "MidoNet lacks Neutron's rule" in cause["description"]
    assert len([gap for gap in gaps_of(diagnosis) if "its sets need more" in gap]) == 1


def test_running_out_of_nodes_is_reported_with_the_limit(monkeypatch):
    monkeypatch.setattr(space, "_NODES_FOR_ANY_CLOUD", 3000)
    monkeypatch.setattr(space, "_NODES_PER_PORT", 0)
    [problem] = problems_after()
    assert problem.kind is Kind.NOT_COMPUTED
    assert "3,000 nodes" in problem.text


def test_a_loss_that_the_simulator_does_not_confirm_is_an_internal_error_and_no_fault(monkeypatch):
    """The patched engine claims that nothing from outside reaches the healthy cloud."""
    monkeypatch.setattr(Engine, "reach_from_outside", lambda engine, _edge, among: SenderReachability(engine.space, []))
    [problem] = problems_after()
    assert problem.kind is Kind.NOT_COMPUTED
    assert problem.text.startswith("internal error")


# ---- differences between Neutron and MidoNet

DB_INTERFACE = {"device_owner": "network:router_interface", "network_id": uuid("net:alpha-db")}
FREE_IN_ERROR = {"id": "f0000000-0000-4000-8000-000000000099", "floating_ip_address": "203.0.113.99", "port_id": None, "status": "ERROR"}


def update(list_name: str, name: str, **fields: Any) -> Change:
    """Build a change to the fields of one of Neutron's objects, such as port:web1."""
    return Change(list_name, where={"id": uuid(name)}, set=fields)


def new_group_rule(group: str, port: int) -> Change:
    fields = {"direction": "ingress", "ethertype": "IPv4", "protocol": "tcp", "port_range_min": port, "port_range_max": port}
    return Change("security_group_rules", add={"id": f"rule-{port}", "security_group_id": uuid(f"sg:{group}"), **fields})


DIFFERENCES = {
    "two rules": ([new_group_rule("db", 8), new_group_rule("db", 9)], "fail", "group db exist in Neutron but not in MidoNet; VMs: db1"),
    "a rule that another covers": (
        [new_group_rule("web", 80)],  # group web already admits tcp/80
        "warn",
        "rule rule-80 (ingress tcp/80 from anywhere) of security group web",
    ),
    "router disabled": ([update("routers", "router:r-beta", admin_state_up=False)], "fail", "; VMs: app1 and app2"),
    "router in error": ([update("routers", "router:r-beta", status="ERROR")], "warn", "router r-beta is in state ERROR"),
    "free floating IP in error": ([Change("floating_ips", add=FREE_IN_ERROR)], "warn", "floating address 203.0.113.99 is in state ERROR"),
    "pair removed": ([update("ports", "port:web2", allowed_address_pairs=[])], "fail", "no allowed address pairs in Neutron"),
    "port security off": ([update("ports", "port:db1", port_security_enabled=False, security_groups=[])], "fail", "; VMs: db1"),
    "interface removed": ([Change("ports", where=DB_INTERFACE, remove=True)], "fail", "but not in Neutron; VMs: db1"),
}


@pytest.mark.parametrize(("only_in_neutron", "status", "phrase"), DIFFERENCES.values(), ids=list(DIFFERENCES))
def test_a_difference_from_neutron_is_a_failure_only_if_a_vm_is_affected(only_in_neutron, status, phrase, tmp_path):
    findings = Analysis(EditedCloud(neutron=only_in_neutron).write_record(tmp_path)).findings.by_role["topology"]
    [finding] = [finding for finding in findings if finding.status in ("fail", "warn")]
    assert phrase in finding.message
    assert finding.status == status


@pytest.mark.parametrize(
    ("cloud", "is_unknown"),
    [
        pytest.param(EditedCloud(neutron=None), True, id="Neutron was not queried"),
        pytest.param(EditedCloud(neutron=[Change("subnets", body=[])]), True, id="Neutron lists no subnets"),
        pytest.param(EditedCloud(neutron=[]), False, id="Neutron lists everything"),
    ],
)
def test_the_comparison_with_neutron_is_listed_as_not_checked_unless_it_was_complete(cloud, is_unknown, tmp_path):
    diagnosis = Analysis(cloud.write_record(tmp_path)).diagnosis
    not_checked = {check for group in diagnosis["unknown"] for check in group["checks"]}
    assert ("topology.sync" in not_checked) == is_unknown
