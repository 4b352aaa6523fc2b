# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test loading the model from real trees and listings: malformed objects are reported, and are not treated as missing."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import loading, model
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import BrokenObject, NotRead
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.decoding import Malformed, decode

from tests.support.clouds import partial_reads, recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_cloud import ingress_chain, midonet_port, neutron_port, uuid
from tests.support.clouds.snapshot_lines import load_with, nodes_by_kind, snapshot

TREE = "5.6.0-every-kind"


@pytest.mark.parametrize("damage", [{"deviceId": None}, {"adminStateUp": "yes"}, {"portAddress": "10.0.0"}, {"tunnelKey": True}])
def test_a_malformed_port_of_the_api_is_neither_known_nor_missing(damage):
    bodies, web1 = recorded_cloud.listings(), uuid("port:web1")
    midonet_port(bodies, "web1").update(damage)
    topology = recorded_cloud.topology_of(bodies)
    assert topology.all_broken() == [BrokenObject("Port", web1)]
    assert web1 not in topology.ports
    assert not topology.ports.lacks(web1)
    assert topology.ports.lacks("another port")
    assert gaps(topology) == gaps(recorded_cloud.topology())


def test_a_malformed_rule_leaves_only_its_own_chain_unread():
    bodies = recorded_cloud.listings()
    rule = recorded_cloud.rules(bodies, ingress_chain("db"))[0]
    rule["nwProto"] = "tcp"
    topology = recorded_cloud.topology_of(bodies)
    assert [chain.id for chain in topology.chains.values() if not chain.rules.is_whole] == [rule["chainId"]]
    with pytest.raises(NotRead, match=f"/chains/{rule['chainId']}/rules"):
        topology.rules_of(rule["chainId"]).all()


def test_rules_of_the_api_are_in_the_order_of_their_positions():
    bodies = recorded_cloud.listings()
    rules = recorded_cloud.rules(bodies, ingress_chain("db"))
    in_order = [rule["id"] for rule in rules]
    rules.reverse()
    loaded = recorded_cloud.topology_of(bodies).rules_of(rules[0]["chainId"]).all()
    assert len(loaded) > 1
    assert [rule.id for rule in loaded] == in_order


def test_a_port_has_the_project_vm_and_network_of_its_neutron_port():
    in_neutron = neutron_port(recorded_cloud.listings(), "web1")
    port = recorded_cloud.topology().port(in_neutron["id"])
    assert port.project == in_neutron["tenant_id"]
    assert port.server == in_neutron["device_id"]
    assert port.device.id == in_neutron["network_id"]


def test_the_linked_ports_of_a_network_lead_to_its_router_and_have_no_vm():
    network = recorded_cloud.topology().bridges[uuid("net:alpha-web")]
    links = [port for port in network.ports.all() if port.peer]
    assert "r-alpha" in [link.peer.device.name for link in links]
    assert {link.server for link in links} == {None}


@pytest.mark.parametrize(
    ("model_class", "raw", "given", "expected"),
    [
        (model.Router, {"id": "r", "asNumber": -1}, {}, {"asn": None}),  # -1 means no AS number
        (model.Port, {"id": "p", "type": "ExteriorRouter", "deviceId": "r"}, {}, {"kind": "router", "active": None}),
        (model.Port, {"id": "p", "type": "Bridge", "deviceId": "b", "insertionIds": ["i"], "rtrPortVni": 0}, {},
         {"insertions": 1, "vni": None}),
        (model.Interface, {"name": "eth0", "status": 1, "addresses": ["/10.0.0.1"]}, {}, {"link": False, "addresses": ["10.0.0.1"]}),
        (model.BgpPeer, {"id": "p", "address": "192.0.2.1", "password": "secret"}, {}, {"password": True}),
        (model.Subnet, {"subnetPrefix": "10.2.0.0", "subnetLength": 24, "interfaceMTU": 0}, {"bridge_id": "b"}, {"mtu": None}),
        (model.Lease, {"macAddr": "FA:16:3E:00:00:01"}, {"bridge_id": "b"}, {"mac": "fa:16:3e:00:00:01"}),
        (model.Condition, {"dlType": -31011, "nwProto": -124}, {}, {"ether_type": 0x86DD, "protocol": 132}),
        (model.TraceRequest, {"id": "t", "limit": 2**63 - 1, "creationTimestampMs": 1500}, {}, {"limit": None, "created_s": 1.5}),
        (model.Vtep, {"managementIp": "192.0.2.80", "connectionState": "CONNECTED"}, {}, {"state": "connected"}),
    ],
)
def test_the_apis_odd_values_are_normalised(model_class, raw, given, expected):
    """`raw` is an object as the API returns it, with Java's signed numbers and its markers for "none"; `given` comes from its URL."""
    decoded = as_data(decode(model_class, "api", raw, **given))
    assert {name: decoded[name] for name in expected} == expected


def test_an_unknown_field_of_a_rule_is_kept_if_it_is_set():
    bodies = recorded_cloud.listings()
    rule = recorded_cloud.rules(bodies, ingress_chain("db"))[0]
    rule.update(matchFutureField=True, unsetFutureField=None)
    assert recorded_cloud.topology_of(bodies).rules_by_id[rule["id"]].condition.unknown_fields == ("matchFutureField",)


def test_a_malformed_router_port_makes_the_port_lists_of_its_router_and_its_bridge_incomplete():
    bodies, healthy = recorded_cloud.listings(), recorded_cloud.topology()
    link = next(port for port in healthy.router_ports if port.device.name == "r-alpha" and port.peer)
    next(port for port in bodies["/ports"] if port["id"] == link.id)["portMac"] = 7
    topology = recorded_cloud.topology_of(bodies)
    assert [router.name for router in topology.routers.values() if not router.ports.is_whole] == ["r-alpha"]
    assert [bridge.id for bridge in topology.bridges.values() if not bridge.router_ports.is_whole] == [link.peer.device_id]


def test_a_nat_target_with_a_port_above_65535_is_malformed():
    with pytest.raises(Malformed):
        decode(model.NatTarget, "api", {"addressFrom": "10.0.0.1", "portTo": 65536})


def test_of_two_truncated_snapshots_the_longer_one_is_used():
    def host_whose_output_ends_before(section, name):
        output = replace(snapshot(TREE), stdout=snapshot(TREE).stdout.partition(section)[0], truncated=True)
        return {(output.command_id, 1): output}, {"name": name, "groups": ["api"]}

    topology = loading.load([host_whose_output_ends_before("### Network", "short"), host_whose_output_ends_before("### Rule\n", "long")])
    assert topology.origin.host == "long"
    # It has the chains, but their rules count as not read.
    assert {chain["rules"] for chain in as_data(topology.chains) if chain["rules"] != []} == {None}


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
    ids=[
        "an invalid MAC",
        "a route without a destination",
        "a peer without an address",
        "a jump without a target",
        "NAT without its data",
        "an incomplete fixed IP",
        "an invalid tunnel address",
        "a prefix as a lease's address",
        "an invalid MAC in an ARP entry",
    ],
)
def test_a_value_that_agents_cannot_use_is_malformed(kind, key, value):
    nodes = nodes_by_kind(TREE)[kind]
    node = next(node for node in nodes if key in node)
    node[key] = value
    assert load_with(TREE, kind, nodes).all_broken() == [BrokenObject(kind, node["at"][0])]


@pytest.mark.parametrize("name", ["web1", uuid("port:web1")])
def test_looking_up_a_vm_with_a_malformed_port_says_that_it_is_malformed(name):
    bodies = recorded_cloud.listings()
    del midonet_port(bodies, "web1")["deviceId"]
    with pytest.raises(EndpointNotFound, match="cut or malformed"):
        resolve_endpoint(recorded_cloud.topology_of(bodies), name)


def test_a_partial_snapshot_still_knows_after_the_redaction_which_lists_are_complete():
    part = partial_reads.read(recorded_nsdb.recording("5.6.0-agents")["tree"], names=["web1"])
    assert part.hosts.is_whole
    assert part.zones.is_whole
    assert not part.ports.is_whole
