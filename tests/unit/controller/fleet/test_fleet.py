# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the fleet facts of the small fleet: their schema, the plan of the second round, and single facts.

Each host is 10.0.0.N, and an agent's tunnel address is 172.16.0.N. N is 11 to 13 for the compute hosts c1 to c3, 14 and 15 for the gateways
g1 and g2, 16 to 18 for ZooKeeper on z1 to z3, 19 and 20 for Cassandra on k1 and k2, and 21 for the API host a1.
"""

from __future__ import annotations

import copy
import json
import math
from collections import Counter
from typing import Any

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import iptables
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import majority
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.overlay import pings, tunnels
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay import server_pings
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import ip
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import model
from msgspec.structs import replace
from simulator import healthy

from tests.support.checks.collected_hosts import fleet_facts, topology_of
from tests.support.checks.small_fleet import Hosts, editable_facts, healthy_hosts, hosts_with

Facts = dict[str, Any]
SCHEMA = known_schemas()["fleet"]


def facts_with(**changed: Facts) -> Facts:
    """Build the fleet facts of the small fleet, with other facts for these hosts."""
    return fleet_facts((healthy_hosts() | changed).values())


def entries_of(host: str, fact: list[Facts]) -> list[Facts]:
    return [entry for entry in fact if entry["host"] == host]


def schema_errors(facts: Facts) -> list[str]:
    return [f"{list(error.path)}: {error.message}"[:300] for error in jsonschema.Draft202012Validator(SCHEMA).iter_errors(facts)]


@pytest.fixture(scope="module")
def healthy_facts() -> Facts:
    return facts_with()


# ---- all facts


def test_the_schema_is_valid() -> None:
    jsonschema.Draft202012Validator.check_schema(SCHEMA)


def test_the_facts_of_a_healthy_fleet_match_the_schema(healthy_facts: Facts) -> None:
    assert schema_errors(healthy_facts) == []


def test_the_facts_of_an_empty_fleet_match_the_schema() -> None:
    assert schema_errors(fleet_facts([])) == []


def test_the_order_of_hosts_does_not_matter(healthy_facts: Facts) -> None:
    assert fleet_facts(reversed(healthy_hosts().values())) == healthy_facts


def test_building_the_fleet_facts_does_not_change_those_of_the_hosts() -> None:
    hosts = hosts_with({name: (evidence, healthy.host(name)) for name, evidence in healthy.fleet().items()})
    before = {name: copy.deepcopy(dict(facts)) for name, facts in hosts.items()}
    fleet_facts(hosts.values())
    assert hosts == before


# ---- the second round


@pytest.mark.parametrize("host_count", [1, 2, 3, 30])
def test_in_a_small_fleet_each_host_pings_all_others(host_count: int) -> None:
    names = [f"h{number:04d}" for number in range(host_count)]
    for name, peers in pings.ring_peers(names).items():
        assert sorted([*peers, name]) == names


@pytest.mark.parametrize("host_count", [31, 100, 1000])
def test_in_a_large_fleet_each_host_pings_and_is_pinged_by_a_logarithmic_sample(host_count: int) -> None:
    peers_by_host = pings.ring_peers([f"h{number:04d}" for number in range(host_count)])
    sample_size = math.ceil(math.log2(host_count))
    for name, peers in peers_by_host.items():
        assert len(set(peers)) == sample_size
        assert name not in peers
    times_pinged = Counter(peer for peers in peers_by_host.values() for peer in peers)
    assert set(times_pinged.values()) == {sample_size}


def test_in_round_two_an_agent_probes_its_tunnel_peers_and_all_servers(healthy_facts: Facts) -> None:
    targets = healthy_facts["round_two"]["c1"]
    assert targets["tunnel_address"] == "172.16.0.11"
    assert targets["tunnel_peers"] == ["172.16.0.12", "172.16.0.13", "172.16.0.14", "172.16.0.15"]
    assert targets["tunnel_payload"] == "1472"  # the MTU, less the headers of IP and ICMP
    assert targets["zookeeper_servers"] == ["10.0.0.16:2181", "10.0.0.17:2181", "10.0.0.18:2181"]
    assert targets["cassandra_servers"] == ["10.0.0.19:9042", "10.0.0.20:9042"]
    assert targets["server_addresses"] == ["10.0.0.16", "10.0.0.17", "10.0.0.18", "10.0.0.19", "10.0.0.20", "10.0.0.21"]


def test_in_round_two_a_server_probes_only_the_servers_that_it_talks_to(healthy_facts: Facts) -> None:
    targets = healthy_facts["round_two"]
    assert set(targets["a1"]) == {"zookeeper_servers", "server_addresses", "server_payload"}
    assert targets["z1"] == {
        "zookeeper_peers": ["10.0.0.17:3888", "10.0.0.18:3888"],
        "server_addresses": ["10.0.0.17", "10.0.0.18"],
        "server_payload": "1472",
    }
    assert targets["k1"] == {"server_addresses": ["10.0.0.20"], "server_payload": "1472"}
    assert targets.keys() <= set(healthy.NAMES)


def test_a_configured_server_that_is_no_address_is_not_probed() -> None:
    c1 = editable_facts("c1")
    c1["agent"]["config"]["zookeeper_servers"] = ["10.0.0.16:2181;10.0.0.17:2181", "10.0.0.18:2181", "$(reboot)"]
    assert facts_with(c1=c1)["round_two"]["c1"]["zookeeper_servers"] == ["10.0.0.18:2181"]


def test_without_the_api_host_an_agent_probes_servers_but_no_tunnel_peers() -> None:
    targets = fleet_facts(healthy_hosts(without="a1").values())["round_two"]["c1"]
    assert set(targets) == {"zookeeper_servers", "cassandra_servers", "server_addresses", "server_payload"}


def test_in_a_large_fleet_each_server_is_pinged_by_only_a_few_hosts() -> None:
    c1 = healthy_hosts()["c1"]
    clones = {name: {**c1, "host": {**c1["host"], "name": name, "hostname": name}} for name in (f"c{number}" for number in range(100, 160))}
    targets_by_host = facts_with(**clones)["round_two"]
    times_pinged = Counter(address for targets in targets_by_host.values() for address in targets.get("server_addresses", ()))
    assert set(times_pinged.values()) == {server_pings.CLIENTS_PER_SERVER}


def test_a_host_that_lacks_its_tunnel_address_does_not_ping_but_is_still_pinged() -> None:
    c1 = editable_facts("c1")
    c1["addresses"] = [entry for entry in c1["addresses"] if entry["address"] != "172.16.0.11"]
    targets = facts_with(c1=c1)["round_two"]
    assert "tunnel_address" not in targets["c1"]
    assert "172.16.0.11" in targets["c2"]["tunnel_peers"]


# ---- without the API host, which reads the tunnel zones


def endpoints_without_api(**mtu_by_host: int) -> dict[str, Facts]:
    """Set the MTU of eth0, which leads to NSDB, on these hosts, and return the tunnel endpoints by host. The others have 1500."""
    hosts: Hosts = healthy_hosts(without="a1")
    for name, mtu in mtu_by_host.items():
        hosts[name] = editable_facts(name)
        next(link for link in hosts[name]["links"] if link["name"] == "eth0")["mtu"] = mtu
    return {entry["host"]: entry for entry in fleet_facts(hosts.values())["tunnel_endpoints"]}


def hosts_with_reported_mtu(endpoints: dict[str, Facts]) -> list[str]:
    return [host for host, endpoint in endpoints.items() if endpoint["mtu"] is not None]


def test_without_the_api_an_mtu_below_that_of_the_majority_is_reported() -> None:
    endpoints = endpoints_without_api(c1=1400)
    expected = {"link": "eth0", "mtu": 1400, "common_mtu": 1500, "common_subnet": "10.0.0.0/24", "zone": None, "address": None}
    assert expected.items() <= endpoints["c1"].items()
    assert hosts_with_reported_mtu(endpoints) == ["c1"]


def test_without_the_api_no_mtu_is_reported_if_none_has_a_majority() -> None:
    """Five of the ten hosts keep 1500."""
    assert hosts_with_reported_mtu(endpoints_without_api(c1=1400, c2=1401, c3=1402, g1=1403, g2=1404)) == []


def test_without_the_api_an_mtu_above_that_of_the_majority_is_not_reported() -> None:
    assert hosts_with_reported_mtu(endpoints_without_api(c1=9000)) == []


@pytest.mark.parametrize(
    ("ports_with_traffic", "verdicts"),
    [
        (["tngre-overlay"], {"gre": "accept"}),
        (["tnvxlan-overlay"], {"udp/6677": "drop"}),
        ([], {"gre": "accept", "udp/6677": None}),
        (["tngre-overlay", "tnvxlan-overlay"], {"gre": "accept", "udp/6677": None}),
    ],
)
def test_without_the_api_the_datapath_shows_which_tunnel_protocol_the_firewall_must_accept(
    ports_with_traffic: list[str], verdicts: dict[str, str | None]
) -> None:
    """The firewall accepts only GRE. Unless exactly one protocol is in use, it is unknown whether dropping VXLAN matters."""
    c1 = editable_facts("c1")
    only_gre = iptables.parse_iptables_save("*filter\n:INPUT DROP [0:0]\n-A INPUT -p gre -j ACCEPT\nCOMMIT\n").data
    c1["firewall"] |= {**only_gre, "nftables": None}
    for port in c1["datapath"]["ports"]:
        if port["name"] in tunnels.PORT_OF_TYPE.values():
            port.update(rx_packets=9 if port["name"] in ports_with_traffic else 0, tx_packets=0)

    ports = fleet_facts((healthy_hosts(without="a1") | {"c1": c1}).values())["firewall_ports"]

    of_tunnels = [port for port in entries_of("c1", ports) if port["service"] == "tunnel"]
    incoming = {port["key"]: port["verdict"] for port in of_tunnels if not port["key"].endswith(" out")}
    assert incoming == verdicts
    assert all("unknown" in port["reason"] for port in of_tunnels if port["verdict"] is None)


# ---- links, addresses and clocks


def links_used_for(purpose: str, host: str, facts: Facts) -> list[str]:
    return [link["name"] for link in entries_of(host, facts["used_links"]) if purpose in link["used_for"]]


def test_without_the_topology_the_datapath_identifies_the_uplink(healthy_facts: Facts) -> None:
    without_topology = fleet.build(healthy_hosts().values(), topology_of([]))
    assert links_used_for("uplink", "g1", healthy_facts) == ["eth2"]
    assert links_used_for("uplink", "g1", without_topology) == ["eth2"]


@pytest.mark.parametrize(("service", "servers"), [("zookeeper", ["z1", "z2", "z3"]), ("cassandra", ["k1", "k2"])])
def test_the_link_with_a_server_s_address_is_in_use_even_if_its_routes_were_not_read(service: str, servers: list[str]) -> None:
    without_routes = {name: {**healthy_hosts()[name], "routes": None} for name in servers}
    facts = facts_with(**without_routes)
    for name in servers:
        assert links_used_for(service, name, facts) == ["eth0"]


@pytest.mark.parametrize(("uptime_difference_s", "holders"), [(12, 1), (600, 2)], ids=["the same machine", "a clone"])
def test_a_machine_that_the_inventory_names_twice_holds_its_addresses_once(uptime_difference_s: int, holders: int) -> None:
    """A clone has the same host name and cards too, but it booted at another time."""
    twin = editable_facts("c1")
    twin["host"]["name"] = "twin"
    twin["host"]["uptime_s"] += uptime_difference_s
    addresses = facts_with(twin=twin)["addresses"]
    assert {entry["holders"] for entry in addresses if entry["host"] in ("c1", "twin")} == {holders}


@pytest.mark.parametrize(
    ("address", "link", "is_host_local"),
    [
        ("172.23.0.1", "bgp-072db73_br", True),
        ("172.23.0.5", "mbgp1_vty", True),
        ("172.23.0.1", "eth1", False),  # the console's address, but on an ordinary link
        ("203.0.113.31", "bgp-072db73", False),  # a BGP link, but not the console's address
        ("172.17.0.1", "docker0", True),
        ("127.0.0.1", "eth0", True),
    ],
)
def test_addresses_of_loopback_docker_and_the_bgp_console_may_repeat_on_every_host(address: str, link: str, is_host_local: bool) -> None:
    assert ip.is_host_local(address, link) is is_host_local


def test_imprecise_measurements_of_most_clocks_do_not_make_a_right_clock_look_wrong() -> None:
    """Slow logins make the other clocks seem 0.5 s ahead, within their error. Only c2 is really off."""
    precise = {"c1": {"skew_s": 0.0, "skew_error_s": 0.01}, "c2": {"skew_s": -3.0, "skew_error_s": 0.01}}
    imprecise = {"skew_s": 0.5, "skew_error_s": 0.6}
    hosts = [{**facts, "clock": facts["clock"] | precise.get(name, imprecise)} for name, facts in healthy_hosts().items()]
    apart_s = {clock["host"]: clock["apart_s"] for clock in fleet_facts(hosts)["clocks"] if clock["apart_s"]}
    assert apart_s == {"c2": 2.89}  # the median may be as low as -0.1 s, and c2's own error is 0.01 s


@pytest.mark.parametrize(
    ("only_tcp_between", "pings_answered_between", "drops_all_pings"),
    [
        pytest.param({"rack1", "rack2"}, {"rack1"}, True, id="no ping crosses a router"),
        pytest.param({"rack1", "rack2"}, {"rack2", "rack3"}, False, id="some racks answer"),
        pytest.param({"management1", "management2"}, {"rack1"}, False, id="only the management network is known to filter"),
    ],
)
def test_routers_drop_all_pings_if_tcp_crosses_them_but_no_ping_does(
    only_tcp_between: set[str], pings_answered_between: set[str], drops_all_pings: bool
) -> None:
    """Each set names the subnets at the two ends of a path. A set of one is a path within a subnet, which crosses no router."""
    tunnels_between = {frozenset(racks) for racks in (("rack1", "rack2"), ("rack1", "rack3"), ("rack2", "rack3"))}
    result = server_pings._routers_drop_all_pings({frozenset(only_tcp_between)}, tunnels_between, {frozenset(pings_answered_between)})
    assert result is drops_all_pings


@pytest.mark.parametrize(
    ("values", "expected"),
    [([1500, 1500, 9000], 1500), ([], None), ([1, 2], 2), ([("a",), ("b",), ("b",)], ("b",))],
)
def test_the_most_common_value_wins_and_in_a_tie_the_larger_one(values: list[Any], expected: Any) -> None:
    assert majority.most_common(values) == expected


# ---- agents and gateways


@pytest.mark.parametrize(("c2_reports_its_id", "twins"), [(True, ["c2"]), (False, None)])
def test_a_clone_with_another_host_s_id_does_not_get_that_host_s_bindings(c2_reports_its_id: bool, twins: list[str] | None) -> None:
    """NSDB lists the ID under the name c2, which shows that it is not that of c1."""
    clone, original = editable_facts("c1"), editable_facts("c2")
    clone["agent"]["host_id"] = original["agent"]["host_id"]
    if not c2_reports_its_id:
        original["agent"]["host_id"] = None
    facts = facts_with(c1=clone, c2=original)
    [agent] = entries_of("c1", facts["agents"])
    assert agent["twins"] == twins
    assert entries_of("c1", facts["bindings"]) == []


@pytest.mark.parametrize(("is_on_same_gateway", "nsdb_as"), [(False, 64513), (True, None)])
def test_a_bgp_daemon_is_not_compared_with_another_router_that_has_the_same_address(is_on_same_gateway: bool, nsdb_as: int | None) -> None:
    """If the ports of both routers are bound to g1, it is unknown for which of them its daemon speaks. Its own router has AS 64513."""
    hosts = list(healthy_hosts().values())
    topology = topology_of(hosts)
    uplink = next(port for port in topology.router_ports if port.address == "203.0.113.14")
    other = topology.routers["other"] = model.Router(id="other", asn=65001)
    other.bgp_peers.fill([model.BgpPeer("peer", "203.0.113.1", router_id="other", remote_as=65002)])
    other.bgp_networks.fill([model.BgpNetwork(id="network", network="198.18.0.0/24")])
    duplicate = replace(uplink, id="duplicate", device_id="other", device=other, host_id=uplink.host_id if is_on_same_gateway else None)
    topology.ports["duplicate"] = duplicate
    topology.router_ports.append(duplicate)

    [daemon] = entries_of("g1", fleet.build(hosts, topology)["bgp_routers"])

    assert daemon["nsdb_as"] == nsdb_as
    assert not daemon["listed_as_peers"]
    assert "198.18.0.0" not in json.dumps(daemon)


# ---- ZooKeeper


def test_a_voter_s_port_counts_as_closed_if_its_peer_reaches_a_voter_outside_the_run() -> None:
    """That one open connection shows that the timeouts are not the fault of z1 itself."""
    z1 = editable_facts("z1")
    attempts = z1["zookeeper"]["peers"]
    for attempt in attempts:
        attempt["result"] = "timeout"
    attempts.insert(0, {**attempts[0], "server": "192.0.2.4:3888", "result": "open"})
    [z2] = entries_of("z2", fleet_facts([z1, healthy_hosts()["z2"]])["zookeeper_voters"])
    assert z2["closed_for"] == ["z1"]


def test_a_standalone_server_needs_no_myid() -> None:
    z1 = editable_facts("z1")
    z1["zookeeper"]["config"].update(servers=[], my_id=None)
    [server] = fleet_facts([z1])["ensemble_servers"]
    assert {"my_id_listed": True, "my_id_taken": False, "same_list": True, "reason": None}.items() <= server.items()


def test_the_number_of_leaders_is_unknown_if_a_serving_server_does_not_report_its_mode() -> None:
    leader = editable_facts("z2")
    leader["zookeeper"]["mode"] = None
    ensemble = facts_with(z2=leader)["ensemble"]
    assert ensemble["has_quorum"] is True
    assert ensemble["leaders"] == []
    assert ensemble["leader_count"] is None
    assert "z2" in ensemble["reason"]


def test_the_address_of_an_unresponsive_server_is_found_by_elimination() -> None:
    """The only unresponsive ZooKeeper server must have the only address that belongs to no other host."""
    hosts = hosts_with({"z1": ({}, {**healthy.host("z1"), "state": "not_reached"})})
    connections = fleet_facts(hosts.values())["zookeeper_clients"]
    assert {connection["peer"] for connection in connections if connection["server"] == "10.0.0.16:2181"} == {"z1"}
