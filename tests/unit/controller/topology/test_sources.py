# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test loading the model from real trees and listings: malformed objects are reported, and are not treated as missing."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from functools import cache

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, loading, model
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import BrokenObject, NotRead, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.decoding import Malformed, decode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
)

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_cloud import uuid

TREES = ["5.6.0-every-kind", "2015.06-every-kind"]


@cache
def snapshot(name: str):
    recording = recorded_nsdb.recording(name)
    return recorded_cloud.snapshot_of(recording.get("tree", recording))[0]


def each_kind(name: str) -> Iterator[tuple[str, int, list[dict]]]:
    """Yield the object kind, line number and parsed nodes for the first line of each section of a snapshot."""
    lines = snapshot(name).stdout.split("\n")
    for number, line in enumerate(lines):
        if line.startswith("[") and lines[number - 1].startswith("### "):
            yield lines[number - 1][4:], number, json.loads(line)


def with_line(name: str, number: int, nodes: list[dict]) -> Topology:
    lines = snapshot(name).stdout.split("\n")
    lines[number] = json.dumps(nodes)
    return recorded_cloud.from_outputs([replace(snapshot(name), stdout="\n".join(lines))])


def problems(topology: Topology) -> set[tuple[str, str]]:
    return {(problem.kind.value, problem.subject.id) for problem in audit.problems(topology)}


@pytest.mark.slow
@pytest.mark.parametrize("name", TREES)
def test_a_malformed_node_of_any_kind_is_named_and_causes_no_other_problem(name):
    known = problems(recorded_cloud.from_outputs([snapshot(name)]))
    for kind, number, (first, *rest) in each_kind(name):
        topology = with_line(name, number, [{"at": first["at"], "malformed": True}, *rest])
        assert topology.all_broken() == [BrokenObject(kind, first["at"][0])]
        assert (problems(topology) - known, topology.origin.reason, topology.ports.is_whole) == (set(), "", True), kind


@pytest.mark.slow
@pytest.mark.parametrize("name", TREES)
@pytest.mark.parametrize("value", [7, "x", [[]], {"a": None}])
def test_values_of_the_wrong_type_raise_nothing(name, value):
    for _kind, number, nodes in each_kind(name):
        fullest = max(nodes, key=len)
        damaged = [{**fullest, key: value} for key in fullest if key != "at"]
        as_data(with_line(name, number, [*nodes, *damaged]))


@pytest.mark.parametrize("damage", [{"deviceId": None}, {"adminStateUp": "yes"}, {"portAddress": "10.0.0"}, {"tunnelKey": True}])
def test_a_malformed_port_of_the_api_is_neither_known_nor_missing(damage):
    bodies, web1 = recorded_cloud.listings(), uuid("port:web1")
    next(port for port in bodies["/ports"] if port["id"] == web1).update(damage)
    topology = recorded_cloud.topology_of(bodies)
    assert topology.all_broken() == [BrokenObject("Port", web1)]
    assert (web1 in topology.ports, topology.ports.lacks(web1), topology.ports.lacks("other")) == (False, False, True)
    assert gaps(topology) == gaps(recorded_cloud.topology())


def test_a_malformed_rule_leaves_only_its_own_chain_unread():
    bodies = recorded_cloud.listings()
    rule = recorded_cloud.rules(bodies, f"OS_SG_{uuid('sg:db')}_INGRESS")[0]
    rule["nwProto"] = "tcp"
    topology = recorded_cloud.topology_of(bodies)
    assert [chain.id for chain in topology.chains.values() if not chain.rules.is_whole] == [rule["chainId"]]
    with pytest.raises(NotRead, match=f"/chains/{rule['chainId']}/rules"):
        topology.rules_of(rule["chainId"]).all()


def test_rules_of_the_api_are_in_the_order_of_their_positions():
    bodies = recorded_cloud.listings()
    rules = recorded_cloud.rules(bodies, f"OS_SG_{uuid('sg:db')}_INGRESS")
    in_order = [rule["id"] for rule in rules]
    rules.reverse()
    assert [rule.id for rule in recorded_cloud.topology_of(bodies).rules_of(rules[0]["chainId"]).all()] == in_order != in_order[::-1]


def test_a_port_has_its_links_its_project_and_its_vm():
    topology = recorded_cloud.topology()
    wanted = next(port for port in recorded_cloud.listings()["/neutron/ports"] if port["id"] == uuid("port:web1"))
    port = topology.port(wanted["id"])
    assert (port.project, port.server, port.device.id) == (wanted["tenant_id"], wanted["device_id"], wanted["network_id"])
    links = [link for link in port.device.ports.all() if link.peer]
    assert "r-alpha" in [link.peer.device.name for link in links]
    assert {link.server for link in links} == {None}


@pytest.mark.parametrize(
    ("model_class", "raw", "given", "expected"),
    [
        (model.Router, {"id": "r", "asNumber": -1}, {}, {"asn": None}),
        (model.Port, {"id": "p", "type": "ExteriorRouter", "deviceId": "r"}, {}, {"kind": "router", "active": None}),
        (model.Port, {"id": "p", "type": "Bridge", "deviceId": "b", "insertionIds": ["i"], "rtrPortVni": 0}, {}, {"redirects": True}),
        (model.Interface, {"name": "eth0", "status": 1, "addresses": ["/10.0.0.1"]}, {}, {"link": False, "addresses": ["10.0.0.1"]}),
        (model.BgpPeer, {"id": "p", "address": "192.0.2.1", "password": "secret"}, {}, {"password": True}),
        (model.Subnet, {"subnetPrefix": "10.2.0.0", "subnetLength": 24, "interfaceMTU": 0}, {"bridge_id": "b"}, {"mtu": None}),
        (model.Lease, {"macAddr": "FA:16:3E:00:00:01"}, {"bridge_id": "b"}, {"mac": "fa:16:3e:00:00:01"}),
        (model.Condition, {"dlType": -31011, "nwProto": -124}, {}, {"ether_type": 0x86DD, "protocol": 132}),
        (model.TraceRequest, {"id": "t", "limit": 2**63 - 1, "creationTimestampMs": 1500}, {}, {"limit": None, "created_s": 1.5}),
        (model.Vtep, {"managementIp": "192.0.2.80", "connectionState": "CONNECTED"}, {}, {"state": "connected"}),
    ],
)
def test_values_are_normalised(model_class, raw, given, expected):
    decoded = as_data(decode(model_class, "api", raw, **given))
    assert {name: decoded[name] for name in expected} == expected


def test_an_unknown_field_of_a_rule_is_kept_if_it_is_set():
    bodies = recorded_cloud.listings()
    rule = recorded_cloud.rules(bodies, f"OS_SG_{uuid('sg:db')}_INGRESS")[0]
    rule.update(matchFutureField=True, unsetFutureField=None)
    assert recorded_cloud.topology_of(bodies).rules_by_id[rule["id"]].condition.unknown_fields == ("matchFutureField",)


def test_a_router_whose_port_is_malformed_does_not_seem_to_have_fewer():
    bodies, healthy = recorded_cloud.listings(), recorded_cloud.topology()
    link = next(port for port in healthy.router_ports if port.device.name == "r-alpha" and port.peer)
    next(port for port in bodies["/ports"] if port["id"] == link.id)["portMac"] = 7
    topology = recorded_cloud.topology_of(bodies)
    assert [router.name for router in topology.routers.values() if not router.ports.is_whole] == ["r-alpha"]
    assert [bridge.id for bridge in topology.bridges.values() if not bridge.router_ports.is_whole] == [link.peer.device_id]


def test_a_nat_target_has_only_real_ports():
    with pytest.raises(Malformed):
        decode(model.NatTarget, "api", {"addressFrom": "10.0.0.1", "portTo": 65536})


def test_of_two_cut_snapshots_the_longer_one_is_used():
    whole = snapshot(TREES[0])
    cuts = {"api1": "### Network", "api2": "### Rule\n"}
    outputs = {host: replace(whole, stdout=whole.stdout.partition(cut)[0], truncated=True) for host, cut in cuts.items()}
    topology = loading.load(({(output.command_id, 1): output}, {"name": host, "groups": ["api"]}) for host, output in outputs.items())
    assert (topology.origin.host, {chain["rules"] for chain in as_data(topology.chains) if chain["rules"] != []}) == ("api2", {None})


@pytest.mark.parametrize(
    ("kind", "key", "value"),
    [
        ("Port", "port_mac", "zz"),
        ("Route", "dst_subnet", None),
        ("BgpPeer", "address", None),
        ("Rule", "jump_rule_data", None),
        ("Rule", "nat_rule_data", {}),
        ("NeutronPort", "fixed_ips", [{"ip_address": "10.0.3"}]),
        ("TunnelZone", "hosts", [{"host_id": "h", "ip": "nope"}]),
        ("Dhcp", "hosts", [{"mac": "fa:16:3e:00:00:01", "ip_address": "10.0.3.0/24"}]),
        ("ArpEntry", "entry", ["10.9.9.9", "junk"]),
    ],
)
def test_a_value_that_agents_cannot_use_is_malformed(kind, key, value):
    [(number, nodes)] = [(number, nodes) for other, number, nodes in each_kind(TREES[0]) if other == kind]
    node = next(node for node in nodes if key in node)
    node[key] = value
    assert with_line(TREES[0], number, nodes).all_broken() == [BrokenObject(kind, node["at"][0])]


@pytest.mark.parametrize("name", ["web1", uuid("port:web1")])
def test_a_vm_with_a_malformed_port_is_not_said_to_have_none(name):
    bodies = recorded_cloud.listings()
    del next(port for port in bodies["/ports"] if port["id"] == uuid("port:web1"))["deviceId"]
    with pytest.raises(EndpointNotFound, match="cut or malformed"):
        resolve_endpoint(recorded_cloud.topology_of(bodies), name)


def test_a_redacted_part_still_knows_what_it_has_in_full():
    with recorded_nsdb.served(recorded_nsdb.recording("5.6.0-agents")["tree"]) as server:
        part = recorded_cloud.from_outputs(recorded_nsdb.redacted(recorded_nsdb.read(server, names=["web1"])))
    assert (part.hosts.is_whole, part.zones.is_whole, part.ports.is_whole) == (True, True, False)
