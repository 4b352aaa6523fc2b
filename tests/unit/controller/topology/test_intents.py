# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the intents of the recorded Neutron cloud by violating each of them."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import Engine, SenderReachability, space
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from oxidd.util import DDMemoryError

from tests.support.clouds import cloud_cases, edge_cloud, real_neutron, recorded_cloud
from tests.support.clouds.recorded_cloud import Listings, rules, uuid

EDGE_IN = f"OS_PRE_ROUTING_{uuid('router:edge')}"
DB_INGRESS = f"OS_SG_{uuid('sg:db')}_INGRESS"
DB1_INGRESS = f"OS_PORT_{uuid('port:db1')}_OUTBOUND"
EVERY_VM = ["app1", "app2", "db1", "pub1", "tool1", "vpn1", "web1", "web2"]
DB_INTERFACE = next(
    port["id"]
    for port in recorded_cloud.listings()["/neutron/ports"]
    if (port["device_owner"], port["network_id"]) == ("network:router_interface", uuid("net:alpha-db"))
)
FREE_IN_ERROR = {"id": "f0000000-0000-4000-8000-000000000099", "floating_ip_address": "203.0.113.99", "port_id": None, "status": "ERROR"}
POSTGRES = "a43b3343-db98-4e99-ab2b-09df544dfe7d"


def found(bodies: Listings) -> list[tuple[Kind, str, list[str]]]:
    """Return (kind, text, VM names) for each problem, except the notes that the healthy cloud also has."""
    topology = recorded_cloud.topology_of(bodies)
    problems = [
        problem
        for problem in intent.problems(topology)
        if problem.subject.name not in ("public", "web-vip") or problem.kind is not Kind.CHOICE
    ]
    return [(problem.kind, problem.text, sorted(names.port(topology, vm).name for vm in problem.vms)) for problem in problems]


def first(chain: str, **rule: Any):
    return lambda bodies: rules(bodies, chain).insert(0, {"id": "added", "position": 0, **rule})


def edit(chain: str, identity: str, **fields: Any):
    return lambda bodies: next(rule for rule in rules(bodies, chain) if rule["id"] == identity).update(fields)


def ports(first_port: int, last_port: int | None = None) -> dict[str, Any]:
    return {"nwProto": 6, "tpDst": {"start": first_port, "end": last_port or first_port}}


def jump_to_ssh(bodies: Listings) -> None:
    target = next(chain["id"] for chain in bodies["/chains"] if chain["name"] == f"OS_SG_{uuid('sg:ssh')}_INGRESS")
    first(DB1_INGRESS, type="jump", jumpChainId=target)(bodies)


def unannounced(bodies: Listings) -> None:
    [announced] = bodies[f"/routers/{uuid('router:edge')}/bgp_networks"]
    announced["subnetAddress"] = "198.18.0.0"


def jump_in_a_circle(bodies: Listings) -> None:
    chain = next(chain["id"] for chain in bodies["/chains"] if chain["name"] == DB_INGRESS)
    first(DB_INGRESS, type="jump", jumpChainId=chain)(bodies)


def without_a_default_route(bodies: Listings, has_bgp: bool = False) -> None:
    edge = uuid("router:edge")
    bodies[f"/routers/{edge}/routes"] = [route for route in bodies[f"/routers/{edge}/routes"] if not route["learned"]]
    if not has_bgp:
        bodies.update({f"/routers/{edge}/bgp_peers": [], f"/routers/{edge}/bgp_networks": []})
        next(router for router in bodies["/routers"] if router["id"] == edge)["asNumber"] = -1


BREACHES = {
    "a static edge has no default route": (without_a_default_route, Kind.BROKEN, "no BGP peer to learn one from", EVERY_VM),
    "the edge drops everything": (first(EDGE_IN, type="drop"), Kind.BROKEN, "on router edge drops everything", EVERY_VM),
    "the edge drops mail": (first(EDGE_IN, type="drop", **ports(25)), Kind.CHOICE, "on tcp/25", ["pub1", "tool1", "vpn1", "web1", "web2"]),
    "a port's own filter drops a service": (first(DB1_INGRESS, type="drop", **ports(5432)), Kind.BROKEN, "on port db1 drops tcp", ["db1"]),
    "a router drops a service": (
        first(f"OS_PRE_ROUTING_{uuid('router:r-alpha')}", type="drop", **ports(5432), nwDstAddress="10.0.2.0", nwDstLength=24),
        Kind.BROKEN,
        "cannot reach db1",
        ["db1"],
    ),
    "a rule is wider": (edit(DB_INGRESS, POSTGRES, **ports(5000, 6000)), Kind.TOO_OPEN, "tcp/5000-5431 and tcp/5433-6000", ["db1"]),
    "a rule is for another port": (edit(DB_INGRESS, POSTGRES, nwTos=7), Kind.NOT_MADE, "narrower in MidoNet", ["db1"]),
    "a port's own filter accepts more": (first(DB1_INGRESS, type="accept", **ports(23)), Kind.TOO_OPEN, "lets tcp/23 in", ["db1"]),
    "a group that the port has left": (jump_to_ssh, Kind.TOO_OPEN, "is not in security group ssh", ["db1"]),
    "an address that the port has lost": (
        first(f"OS_PORT_{uuid('port:db1')}_ANTI_SPOOF", type="return", nwSrcAddress="10.0.2.99", nwSrcLength=32),
        Kind.TOO_OPEN,
        "send from 10.0.2.99",
        ["db1"],
    ),
    "a foreign rule that adds nothing": (
        first(f"OS_SG_{uuid('sg:web')}_INGRESS", type="accept", **ports(80)),
        Kind.DRIFT,
        "Neutron does not know",
        ["web1", "web2"],
    ),
    "a subnet is not announced": (unannounced, Kind.BROKEN, "does not announce 203.0.113.0/24", EVERY_VM),
    "a jump in a circle": (jump_in_a_circle, Kind.DRIFT, "Neutron does not know: jump", ["db1"]),
}


def test_the_healthy_cloud_satisfies_every_intent():
    assert found(recorded_cloud.listings()) == []


@pytest.mark.sweep
@pytest.mark.parametrize("breach", BREACHES)
def test_a_violation_is_one_problem_with_its_vms(breach):
    change, kind, words, vms = BREACHES[breach]
    bodies = recorded_cloud.listings()
    change(bodies)
    [(found_kind, text, found_vms)] = found(bodies)
    assert (found_kind, words in text, found_vms) == (kind, True, vms), text


def test_a_static_route_of_neutrons_edge_is_added_in_neutron():
    bodies = recorded_cloud.listings()
    without_a_default_route(bodies)
    [fix] = [problem.fix for problem in intent.problems(recorded_cloud.topology_of(bodies)) if problem.kind is Kind.BROKEN]
    assert "openstack router set --route destination=0.0.0.0/0" in fix


def test_a_route_that_bgp_has_not_learned_is_left_to_its_checks():
    bodies = recorded_cloud.listings()
    without_a_default_route(bodies, has_bgp=True)
    assert found(bodies) == []


@pytest.mark.parametrize(
    ("rule", "vms", "kinds"),
    [
        ({"type": "accept"}, ["web1", "db1"], {Kind.TOO_OPEN}),
        ({"type": "drop", **ports(5432)}, ["web1", "db1"], {Kind.BROKEN, Kind.CHOICE}),
        ({"type": "accept", **ports(23)}, [vm for vm in EVERY_VM if vm != "vpn1"], set()),
    ],
    ids=["two are open to all", "two drop a service", "every filtered port"],
)
def test_a_rule_on_several_ports_is_not_always_the_operators(rule, vms, kinds):
    bodies = recorded_cloud.listings()
    for vm in vms:
        first(f"OS_PORT_{uuid(f'port:{vm}')}_OUTBOUND", **rule, id=vm)(bodies)
    assert {kind for kind, _text, _vms in found(bodies)} == kinds


def diagnosis_with_edge_rule(path: Path, **rule: Any) -> dict[str, Any]:
    bodies = recorded_cloud.listings()
    first(EDGE_IN, **rule)(bodies)
    return Analysis(real_neutron.write_record(real_neutron.Cloud(bodies, {}), path)).diagnosis


def gaps_of(diagnosis: dict[str, Any]) -> list[str]:
    return [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]


def test_an_unknown_part_is_a_note():
    bodies = recorded_cloud.listings()
    first(EDGE_IN, type="drop", somethingNew=True, nwDstAddress="198.18.0.0", nwDstLength=24)(bodies)
    [(kind, text, vms)] = found(bodies)
    assert (kind, "somethingNew" in text, vms) == (Kind.NOT_SIMULATED, True, EVERY_VM)


def test_a_whole_unknown_intent_makes_the_run_incomplete(tmp_path):
    diagnosis = diagnosis_with_edge_rule(tmp_path, type="drop", somethingNew=True)
    assert not diagnosis["causes"]
    assert any("somethingNew" in gap for gap in gaps_of(diagnosis))


def test_out_of_memory_the_run_is_incomplete_and_the_audit_works(tmp_path, monkeypatch):
    monkeypatch.setattr(space, "Space", Mock(side_effect=DDMemoryError))
    diagnosis = Analysis(cloud_cases.write_record({"variant": "rule-missing"}, tmp_path)).diagnosis
    [cause] = diagnosis["causes"]
    assert "MidoNet lacks Neutron's rule" in cause["description"]
    assert sum("its sets need more" in gap for gap in gaps_of(diagnosis)) == 1


def test_a_loss_that_the_simulator_does_not_confirm_is_no_finding(monkeypatch):
    monkeypatch.setattr(Engine, "reach_from_outside", lambda engine, _edge, among: SenderReachability(engine.space, []))
    [(kind, text, _vms)] = found(recorded_cloud.listings())
    assert (kind, text.startswith("internal error")) == (Kind.NOT_COMPUTED, True)


@pytest.mark.parametrize(
    "rule",
    [ports(49152), ports(80), {"nwProto": 17}, {"nwSrcAddress": "192.0.2.0", "nwSrcLength": 24}],
    ids=["a client's port", "a port that tenants have opened", "a protocol", "a block list"],
)
def test_a_filter_of_the_edge_violates_no_intent(rule):
    bodies = recorded_cloud.listings()
    first(EDGE_IN, type="drop", **rule)(bodies)
    assert [kind for kind, _text, _vms in found(bodies)] == [Kind.CHOICE]


@pytest.mark.parametrize("next_hop", ["203.0.113.77", "203.0.113.50", "203.0.113.11", None], ids=["nobody", "a VM", "a router", "none"])
def test_a_wrong_next_hop_is_one_cause_at_its_route(next_hop):
    bodies = recorded_cloud.listings()
    [route] = [route for route in bodies[f"/routers/{uuid('router:r-alpha')}/routes"] if route["dstNetworkLength"] == 0]
    route["nextHopGateway"] = next_hop
    [problem] = [problem for problem in intent.problems(recorded_cloud.topology_of(bodies)) if problem.kind is not Kind.CHOICE]
    assert (problem.kind in (Kind.BROKEN, Kind.NOT_MADE), problem.subject.id) == (True, route["id"])
    assert "gw 203.0.113.1 " in problem.fix
    assert "midonet.diagnostics.trace" in problem.example


@pytest.mark.parametrize(("announced", "dead"), [(False, {"vip-pair"}), (True, set())])
def test_a_failover_address_that_nobody_has_announced_is_a_warning(announced, dead):
    problems = [problem for problem in intent.problems(edge_cloud.topology(announced)) if problem.kind is not Kind.CHOICE]
    assert {(problem.subject.name, problem.kind) for problem in problems} == {(name, Kind.DEAD_END) for name in dead}


def change_in_neutron(list_name: str, identity: str, **fields: Any) -> dict[str, Any]:
    return {"neutron": [{"path": list_name, "where": {"id": identity}, "set": fields}]}


def new_rule(group: str, port: int) -> dict[str, Any]:
    fields = {"direction": "ingress", "ethertype": "IPv4", "protocol": "tcp", "port_range_min": port, "port_range_max": port}
    return {"path": "security_group_rules", "add": {"id": f"rule-{port}", "security_group_id": uuid(f"sg:{group}"), **fields}}


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("case", "status", "words"),
    [
        (
            {"neutron": [new_rule("db", 8), new_rule("db", 9)]},
            "fail",
            "group db exist in Neutron but not in MidoNet; VMs: db1",
        ),
        ({"neutron": [new_rule("web", 80)]}, "warn", "rule rule-80 (ingress tcp/80 from anywhere) of security group web"),
        (change_in_neutron("routers", uuid("router:r-beta"), admin_state_up=False), "fail", "; VMs: app1 and app2"),
        (change_in_neutron("routers", uuid("router:r-beta"), status="ERROR"), "warn", "router r-beta is in state ERROR"),
        ({"neutron": [{"path": "floating_ips", "add": FREE_IN_ERROR}]}, "warn", "floating address 203.0.113.99 is in state ERROR"),
        (change_in_neutron("ports", uuid("port:web2"), allowed_address_pairs=[]), "fail", "no allowed address pairs in Neutron"),
        (change_in_neutron("ports", uuid("port:db1"), port_security_enabled=False, security_groups=[]), "fail", "; VMs: db1"),
        ({"neutron": [{"path": "ports", "where": {"id": DB_INTERFACE}, "remove": True}]}, "fail", "but not in Neutron; VMs: db1"),
    ],
    ids=[
        "two rules",
        "a rule that another covers",
        "router disabled",
        "router in error",
        "free floating IP in error",
        "pair removed",
        "port security off",
        "interface removed",
    ],
)
def test_a_difference_from_neutron_is_a_fault_only_if_a_vm_is_affected(case, status, words, tmp_path):
    findings = Analysis(cloud_cases.write_record(case, tmp_path)).findings.by_role["topology"]
    [finding] = [finding for finding in findings if finding.status in ("fail", "warn")]
    assert (finding.status, words in finding.message) == (status, True), finding.message


@pytest.mark.parametrize(("case", "said"), [({}, True), ({"neutron": [{"path": "subnets", "body": []}]}, True), ({"neutron": []}, False)])
def test_the_diagnosis_says_if_neutron_was_not_fully_compared(case, said, tmp_path):
    unknown = Analysis(cloud_cases.write_record(case, tmp_path)).diagnosis["unknown"]
    assert any("topology.sync" in group["checks"] for group in unknown) is said


def test_a_lack_of_memory_is_reported(monkeypatch):
    monkeypatch.setattr(space, "_NODES_FOR_ANY_CLOUD", 3000)
    monkeypatch.setattr(space, "_NODES_PER_PORT", 0)
    [(kind, text, _vms)] = found(recorded_cloud.listings())
    assert (kind, "3,000 nodes" in text) == (Kind.NOT_COMPUTED, True)
