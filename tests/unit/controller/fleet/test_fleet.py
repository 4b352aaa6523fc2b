"""Test fleet facts: their schema, how they scale, and how they handle missing values."""

from __future__ import annotations

import copy
import json
import math
from collections import Counter
from collections.abc import Iterator
from typing import Any

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import iptables, routing_rules
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import majority
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.overlay import pings, tunnels
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay import routing, server_pings
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import ip
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import types_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import model
from msgspec.structs import replace
from simulator import healthy

from tests.support.checks.collected_hosts import CollectedHost, fleet_facts, topology_of
from tests.support.clouds import topology_sketch

SCHEMA = known_schemas()["fleet"]
VALIDATOR = jsonschema.Draft202012Validator(SCHEMA)


def problems(built: dict[str, Any]) -> list[str]:
    return [f"{list(error.path)}: {error.message}"[:300] for error in VALIDATOR.iter_errors(built)]


@pytest.fixture(scope="module")
def every() -> list[dict[str, Any]]:
    return [CollectedHost(evidence, healthy.host(name)) for name, evidence in healthy.fleet().items()]


def test_schema_fits_a_healthy_fleet(every: list[dict[str, Any]]) -> None:
    jsonschema.Draft202012Validator.check_schema(SCHEMA)
    assert problems(fleet_facts(every)) == []


def test_schema_fits_an_empty_fleet() -> None:
    assert problems(fleet_facts([])) == []


def test_every_property_is_described() -> None:
    def walk(schema: dict[str, Any], path: str) -> Iterator[str]:
        for name, inner in schema.get("properties", {}).items():
            if not inner.get("description"):
                yield f"{path}.{name}"
            yield from walk(inner, f"{path}.{name}")
            yield from walk(inner.get("items", {}), f"{path}.{name}[]")

    assert list(walk(SCHEMA, "")) == []


def test_the_order_of_hosts_does_not_matter(every: list[dict[str, Any]]) -> None:
    assert fleet_facts(every) == fleet_facts(reversed(every))


def test_a_witness_counts_if_it_reaches_one_of_the_voters_outside_the_run(every: list[dict[str, Any]]) -> None:
    hosts = {host["host"]["name"]: host for host in every}
    witness = copy.deepcopy(hosts["z1"])
    attempts = witness["zookeeper"]["peers"]
    for attempt in attempts:
        attempt["result"] = "timeout"
    attempts.insert(0, {**attempts[0], "server": "192.0.2.4:3888", "result": "open"})
    voters = fleet_facts([witness, hosts["z2"]])["zookeeper_voters"]
    assert [voter["closed_for"] for voter in voters if voter["host"] == "z2"] == [["z1"]]


@pytest.mark.parametrize(("is_on_same_gateway", "nsdb_as"), [(False, 64513), (True, None)])
def test_a_bgp_daemon_is_not_compared_with_another_router_with_the_same_addresses(
    every: list[dict[str, Any]], is_on_same_gateway: bool, nsdb_as: int | None
) -> None:
    topology = topology_of(every)
    uplink = next(port for port in topology.router_ports if port.address == "203.0.113.14")
    other = model.Router(id="other", asn=65001)
    other.bgp_peers.fill([model.BgpPeer("peer", "203.0.113.1", router_id="other", remote_as=65002)])
    other.bgp_networks.fill([model.BgpNetwork(id="network", network="198.18.0.0/24")])
    topology.routers["other"] = other
    duplicate = replace(uplink, id="duplicate", device_id="other", device=other, host_id=uplink.host_id if is_on_same_gateway else None)
    topology.ports["duplicate"] = duplicate
    topology.router_ports.append(duplicate)

    router = fleet.build(every, topology)["bgp_routers"][0]

    assert router["nsdb_as"] == nsdb_as
    assert not router["listed_as_peers"]
    assert "198.18.0.0" not in json.dumps(router)


def test_facts_are_not_changed(every: list[dict[str, Any]]) -> None:
    before = copy.deepcopy(every)
    fleet_facts(every)
    assert every == before


def _nullable_fields(value: Any, schema: dict[str, Any]) -> Iterator[tuple[Any, Any]]:
    """Yield (container, key) for every nullable value in the facts, visiting only the first element of each list."""
    if isinstance(value, list):
        for one in value[:1]:
            yield from _nullable_fields(one, schema["items"])
    for key, inner in value.items() if isinstance(value, dict) and "properties" in schema else ():
        if inner is not None and "null" in types_of(schema["properties"][key]):
            yield value, key
        yield from _nullable_fields(inner, schema["properties"][key])


@pytest.mark.slow
@pytest.mark.parametrize("name", ["c1", "g1", "z1", "k1", "a1"])
def test_any_value_may_be_missing(every: list[dict[str, Any]], name: str) -> None:
    place = [one["host"]["name"] for one in every].index(name)
    mine = copy.deepcopy(every[place])
    others = [one for one in every if one["host"]["name"] in {"c2", "z2", "a1"} - {name}]
    topology = topology_of([*others, mine])
    valid = copy.deepcopy(fleet.build([*others, mine], topology))
    for container, key in list(_nullable_fields(mine, known_schemas()["facts"])):
        kept, container[key] = container[key], None
        for part, value in fleet.build([*others, mine], topology).items():
            assert value == valid[part] or jsonschema.Draft202012Validator(SCHEMA["properties"][part]).is_valid(value), key
        container[key] = kept


# --- sampling and the second round


@pytest.mark.parametrize("count", [1, 2, 3, 30])
def test_a_small_fleet_is_probed_in_full(count: int) -> None:
    names = [f"h{number:04d}" for number in range(count)]
    assert all(sorted([*peers, name]) == names for name, peers in pings.ring_peers(names).items())


@pytest.mark.parametrize("count", [31, 100, 1000])
def test_a_large_fleet_is_sampled(count: int) -> None:
    plan = pings.ring_peers([f"h{number:04d}" for number in range(count)])
    each = math.ceil(math.log2(count))
    targets = Counter(peer for peers in plan.values() for peer in peers)
    assert {len(set(peers)) for peers in plan.values()} == {each}
    assert set(targets.values()) == {each}, "every host is probed as often as it probes"
    assert all(name not in peers for name, peers in plan.items())


def test_round_two(every: list[dict[str, Any]]) -> None:
    params = fleet_facts(every)["round_two"].get("c1", {})
    assert params["tunnel_address"] == "172.16.0.11"
    assert params["tunnel_peers"] == ["172.16.0.12", "172.16.0.13", "172.16.0.14", "172.16.0.15"]
    assert params["tunnel_payload"] == "1472"
    assert params["zookeeper_servers"] == ["10.0.0.16:2181", "10.0.0.17:2181", "10.0.0.18:2181"]
    assert params["cassandra_servers"] == ["10.0.0.19:9042", "10.0.0.20:9042"]
    assert params["server_addresses"] == ["10.0.0.16", "10.0.0.17", "10.0.0.18", "10.0.0.19", "10.0.0.20", "10.0.0.21"]
    assert set(fleet_facts(every)["round_two"].get("a1", {})) == {"zookeeper_servers", "server_addresses", "server_payload"}
    assert fleet_facts(every)["round_two"].get("z1", {}) == {
        "zookeeper_peers": ["10.0.0.17:3888", "10.0.0.18:3888"],
        "server_addresses": ["10.0.0.17", "10.0.0.18"],
        "server_payload": "1472",
    }
    assert fleet_facts(every)["round_two"].get("k1", {}) == {"server_addresses": ["10.0.0.20"], "server_payload": "1472"}
    assert fleet_facts(every)["round_two"].get("nobody", {}) == {}


def test_what_is_no_address_is_not_probed(every: list[dict[str, Any]]) -> None:
    mine = copy.deepcopy(next(one for one in every if one["host"]["name"] == "c1"))
    mine["agent"]["config"]["zookeeper_servers"] = ["10.0.0.16:2181;10.0.0.17:2181", "10.0.0.18:2181", "$(reboot)"]
    built = fleet_facts([mine, *(one for one in every if one["host"]["name"] != "c1")])
    assert built["round_two"].get("c1", {})["zookeeper_servers"] == ["10.0.0.18:2181"]


def test_round_two_without_an_api_host(every: list[dict[str, Any]]) -> None:
    params = fleet_facts(one for one in every if one["host"]["name"] != "a1")["round_two"].get("c1", {})
    assert set(params) == {"zookeeper_servers", "cassandra_servers", "server_addresses", "server_payload"}


def test_each_server_is_pinged_by_a_few_hosts(every: list[dict[str, Any]]) -> None:
    agents = [copy.deepcopy(every[0]) for _number in range(60)]
    for number, one in enumerate(agents):
        one["host"]["name"] = one["host"]["hostname"] = f"c{100 + number}"
    params = fleet_facts([*every, *agents])["round_two"]
    pinged = Counter(address for one in params.values() for address in one.get("server_addresses", ()))
    assert set(pinged.values()) == {server_pings.CLIENTS_PER_SERVER}


def _without_api(every: list[dict[str, Any]], mtus: dict[str, int]) -> dict[str, dict[str, Any]]:
    """Return the tunnel endpoints of a fleet without an API host; `mtus` sets the MTU of the interface towards NSDB, by host."""
    changed = copy.deepcopy([one for one in every if one["host"]["name"] != "a1"])
    for one in changed:
        for link in one.get("links") or ():
            if link["name"] == "eth0" and one["host"]["name"] in mtus:
                link["mtu"] = mtus[one["host"]["name"]]
    return {entry["host"]: entry for entry in fleet_facts(changed)["tunnel_endpoints"]}


def test_a_small_mtu_is_seen_without_an_api(every: list[dict[str, Any]]) -> None:
    ends = _without_api(every, {"c1": 1400})
    assert {name: ends["c1"][name] for name in ("link", "mtu", "common_mtu", "common_subnet", "zone", "address")} == {
        "link": "eth0", "mtu": 1400, "common_mtu": 1500, "common_subnet": "10.0.0.0/24", "zone": None, "address": None
    }  # fmt: skip
    assert all(end["mtu"] is None for name, end in ends.items() if name != "c1")


def test_without_an_api_and_a_majority_no_mtu_is_the_right_one(every: list[dict[str, Any]]) -> None:
    hosts = sorted(one["host"]["name"] for one in every if one["host"]["name"] != "a1")
    half = {name: 1400 + number for number, name in enumerate(hosts) if number < -(-len(hosts) // 2)}
    assert all(end["mtu"] is None for end in _without_api(every, half).values())


def test_a_large_mtu_says_nothing_without_an_api(every: list[dict[str, Any]]) -> None:
    assert all(end["mtu"] is None for end in _without_api(every, {"c1": 9000}).values())


def test_slow_logins_elsewhere_do_not_accuse_a_precisely_measured_clock(every: list[dict[str, Any]]) -> None:
    changed = copy.deepcopy(every)
    for one in changed:
        one["clock"].update(skew_s=0.5, skew_error_s=0.6)
    changed[0]["clock"].update(skew_s=0.0, skew_error_s=0.01)
    changed[1]["clock"].update(skew_s=-3.0, skew_error_s=0.01)
    apart = {row["host"]: row["apart_s"] for row in fleet_facts(changed)["clocks"] if row["apart_s"]}
    assert apart == {changed[1]["host"]["name"]: 2.89}


def test_a_host_without_its_tunnel_address_does_not_ping(every: list[dict[str, Any]]) -> None:
    changed = copy.deepcopy(every)
    changed[0]["addresses"] = [row for row in changed[0]["addresses"] if row["address"] != "172.16.0.11"]
    built = fleet_facts(changed)
    assert "tunnel_address" not in built["round_two"].get("c1", {})
    assert "172.16.0.11" in built["round_two"].get("c2", {})["tunnel_peers"]


@pytest.mark.parametrize(("apart_s", "holders"), [(12, 1), (600, 2)])
def test_a_machine_that_the_inventory_names_twice_is_no_conflict(every: list[dict[str, Any]], apart_s: int, holders: int) -> None:
    again = copy.deepcopy(every[0])
    again["host"]["name"] = "again"
    again["host"]["uptime_s"] += apart_s  # a clone with the same name and NICs booted at a different time
    rows = [row for row in fleet_facts([*every, again])["addresses"] if row["host"] in ("again", every[0]["host"]["name"])]
    assert rows and {row["holders"] for row in rows} == {holders}


@pytest.mark.parametrize(
    ("address", "link", "shared"),
    [
        ("172.23.0.1", "bgp-072db73_br", True),
        ("172.23.0.5", "mbgp1_vty", True),
        ("172.23.0.1", "eth1", False),
        ("203.0.113.31", "bgp-072db73", False),
        ("172.17.0.1", "docker0", True),
        ("127.0.0.1", "eth0", True),
    ],
)
def test_addresses_that_every_host_may_have(address: str, link: str, shared: bool) -> None:
    assert ip.is_host_local(address, link) is shared


# --- scale


class Counting(dict[str, Any]):
    """A mapping that counts its lookups."""

    lookups = 0

    def get(self, key: str, default: Any = None) -> Any:
        Counting.lookups += 1
        return super().get(key, default)

    def __getitem__(self, key: str) -> Any:
        Counting.lookups += 1
        return super().__getitem__(key)


def _counting(value: Any) -> Any:
    if isinstance(value, dict):
        return Counting({key: _counting(inner) for key, inner in value.items()})
    return [_counting(inner) for inner in value] if isinstance(value, list) else value


def _large_fleet(every: list[dict[str, Any]], count: int) -> tuple[list[Any], Any]:
    """Build a fleet of the servers and `count` compute hosts, each with its own addresses and host ID."""
    model, rest = every[0], [one for one in every if one["host"]["name"][0] in "zka"]
    api = copy.deepcopy(next(one for one in rest if one["host"]["name"] == "a1"))
    rows: dict[str, Any] = {"hosts": [], "members": [], "ports": [], "zones": [{"id": healthy.ZONE, "type": "vxlan"}]}
    made = []
    for number in range(count):
        one = json.loads(json.dumps(model).replace("172.16.0.11", f"172.16.{1 + number // 250}.{1 + number % 250}"))
        one["host"]["name"] = one["host"]["hostname"] = f"n{number:05d}"
        one["agent"]["host_id"] = f"id-{number}"
        one["addresses"] = [row for row in one["addresses"] if row["link"] != "eth0"]
        rows["hosts"].append({"id": f"id-{number}", "name": f"n{number:05d}", "alive": True, "addresses": []})
        rows["members"].append(
            {"zone": healthy.ZONE, "host_id": f"id-{number}", "address": f"172.16.{1 + number // 250}.{1 + number % 250}"}
        )
        made.append(one)
    return [_counting(one) for one in [*made, *(one for one in rest if one["host"]["name"] != "a1"), api]], topology_sketch.built(
        rows, is_whole=True
    )


def _count_lookups(every: list[dict[str, Any]], count: int) -> int:
    many = _large_fleet(every, count)
    Counting.lookups = 0
    fleet.build(*many)
    return Counting.lookups


@pytest.mark.slow
def test_work_grows_with_the_number_of_hosts(every: list[dict[str, Any]]) -> None:
    """Four times as many hosts take four times the work, plus a little for the longer lists of sampled peers."""
    small, large = _count_lookups(every, 100), _count_lookups(every, 400)
    assert large / small < 4 * 1.4


# --- single parts


def _used_for(built: dict[str, Any], host: str) -> dict[str, list[str]]:
    return {one["name"]: one["used_for"] for one in built["used_links"] if one["host"] == host}


def test_the_uplink_is_known_without_bindings(every: list[dict[str, Any]]) -> None:
    """The datapath identifies the uplink if the API does not."""
    uplinks = [name for name, uses in _used_for(fleet_facts(every), "g1").items() if "uplink" in uses]
    assert uplinks
    assert [name for name, uses in _used_for(fleet.build(every, topology_of([])), "g1").items() if "uplink" in uses] == uplinks


@pytest.mark.parametrize("role", ["zookeeper", "cassandra"])
def test_the_interface_at_which_a_server_is_reached_is_in_use(every: list[dict[str, Any]], role: str) -> None:
    """This holds even if the host's routes were not read."""
    changed = copy.deepcopy(every)
    servers = [one for one in changed if role in one["host"]["groups"]]
    for one in servers:
        one["routes"] = None
    built = fleet_facts(changed)
    assert servers
    for one in servers:
        assert any(role in uses for uses in _used_for(built, one["host"]["name"]).values()), one["host"]["name"]


@pytest.mark.parametrize("told", [True, False])
def test_the_identity_of_a_clone_is_not_taken_for_its_own(every: list[dict[str, Any]], told: bool) -> None:
    """NSDB lists the ID under another host's name, so the clone gets no bindings, whether or not that host reports its ID."""
    changed = {one["host"]["name"]: one for one in copy.deepcopy(every)}
    agents = [name for name, one in changed.items() if "compute" in one["host"]["groups"]]
    clone, original = agents[:2]
    changed[clone]["agent"]["host_id"] = changed[original]["agent"]["host_id"]
    if not told:
        changed[original]["agent"]["host_id"] = None
    built = fleet_facts(list(changed.values()))
    duplicates = {one["host"]: one["twins"] for one in built["agents"]}
    assert duplicates[clone] == ([original] if told else None)
    assert clone not in {one["host"] for one in built["bindings"]}


def test_a_server_that_stands_alone_needs_no_number(every: list[dict[str, Any]]) -> None:
    only = copy.deepcopy([one for one in every if one["host"]["name"] == "z1"])
    only[0]["zookeeper"]["config"].update(servers=[], my_id=None)
    [server] = fleet_facts(only)["ensemble_servers"]
    assert (server["my_id_listed"], server["my_id_taken"], server["same_list"], server["reason"]) == (True, False, True, None)


def test_a_server_that_serves_and_does_not_tell_its_mode_may_lead(every: list[dict[str, Any]]) -> None:
    changed = copy.deepcopy(every)
    leader = next(one for one in changed if one["zookeeper"] and one["zookeeper"]["mode"] == "leader")
    leader["zookeeper"]["mode"] = None
    ensemble = fleet_facts(changed)["ensemble"]
    assert (ensemble["has_quorum"], ensemble["leaders"], ensemble["leader_count"]) == (True, [], None)
    assert leader["host"]["name"] in ensemble["reason"]


def test_a_dead_server_is_known_by_elimination(every: list[dict[str, Any]]) -> None:
    """The only unresponsive ZooKeeper server must have the only address that belongs to no other host."""
    changed = [one if one["host"]["name"] != "z1" else CollectedHost({}, {**healthy.host("z1"), "state": "not_reached"}) for one in every]
    clients = fleet_facts(changed)["zookeeper_clients"]
    assert {entry["peer"] for entry in clients if entry["server"] == "10.0.0.16:2181"} == {"z1"}


@pytest.mark.parametrize(
    ("address", "link"),
    [("10.1.2.3", "eth3"), ("10.9.9.9", "eth0"), ("192.168.1.1", None)],
)
def test_longest_prefix(address: str, link: str | None) -> None:
    table = routing.RouteTable(
        [
            {"destination": "10.0.0.0/8", "link": "eth0", "metric": 0},
            {"destination": "10.1.0.0/16", "link": "eth2", "metric": 100},
            {"destination": "10.1.0.0/16", "link": "eth3", "metric": 10},
            {"destination": "nonsense", "link": "eth9", "metric": 0},
        ]
    )
    assert (table.lookup(address) or {}).get("link") == link


@pytest.mark.parametrize(
    ("rule", "address", "kind"),
    [
        ("100: from all nop", "10.0.0.2", "unicast"),
        ("100: from all prohibit", "10.0.0.2", "prohibit"),
        ("40000: from all prohibit", "10.0.0.2", "unicast"),
        ("40000: from all prohibit", "10.9.0.2", "prohibit"),
    ],
)
def test_the_main_table_takes_its_turn_among_the_rules(rule: str, address: str, kind: str) -> None:
    parsed = routing_rules.parse_ip_rule(f"{rule}\n32766: from all lookup main\n").data
    rules = [{**one, "usual": one["table"] == "main", "routes": None} for one in sorted(parsed, key=lambda one: one["priority"])]
    table = routing.RouteTable([{"destination": "10.0.0.0/24", "type": "unicast", "link": "eth0", "metric": 0}], rules)
    route, is_certain = table.lookup_with_certainty(address)
    assert (route["type"], is_certain) == (kind, True)


@pytest.mark.parametrize(
    ("destination", "length", "kind"),
    [("default", 0, "prohibit"), ("default", 8, "prohibit"), ("10.0.0.0/8", 8, "prohibit"), ("10.0.0.0/8", 7, "unicast")],
)
def test_a_rule_suppresses_short_prefixes(destination: str, length: int, kind: str) -> None:
    parsed = routing_rules.parse_ip_rule(f"100: from all lookup main suppress_prefixlength {length}\n200: from all prohibit\n").data
    rules = [{**rule, "usual": False, "routes": None} for rule in parsed]
    table = routing.RouteTable([{"destination": destination, "type": "unicast", "link": "eth0", "metric": 0}], rules)
    assert table.lookup("10.0.0.2")["type"] == kind


@pytest.mark.parametrize(
    ("counts", "verdicts"),
    [
        (("tngre-overlay",), {"gre": "accept"}),
        (("tnvxlan-overlay",), {"udp/6677": "drop"}),
        ((), {"gre": "accept", "udp/6677": None}),
        (("tngre-overlay", "tnvxlan-overlay"), {"gre": "accept", "udp/6677": None}),
    ],
)
def test_without_an_api_the_datapath_tells_the_protocol_of_tunnels(
    every: list[dict[str, Any]], counts: tuple[str, ...], verdicts: dict[str, str | None]
) -> None:
    changed = copy.deepcopy([one for one in every if one["host"]["name"] != "a1"])
    mine = next(one for one in changed if one["host"]["name"] == "c1")
    table = iptables.parse_iptables_save("*filter\n:INPUT DROP [0:0]\n-A INPUT -p gre -j ACCEPT\nCOMMIT\n").data
    mine["firewall"] = {**mine["firewall"], **table, "nftables": None}
    template = next(port for port in mine["datapath"]["ports"] if port["name"].startswith("tn"))
    kept = [port for port in mine["datapath"]["ports"] if not port["name"].startswith("tn")]
    mine["datapath"]["ports"] = [*kept, *({**template, "name": name, "rx_packets": 9 if name in counts else 0, "tx_packets": 0}
                                          for name in tunnels.PORT_OF_TYPE.values())]  # fmt: skip
    told = {one["key"]: one for one in fleet_facts(changed)["firewall_ports"] if (one["host"], one["service"]) == ("c1", "tunnel")}
    assert {key: one["verdict"] for key, one in told.items() if not key.endswith(" out")} == verdicts
    assert all("unknown" in one["reason"] for one in told.values() if one["verdict"] is None)


@pytest.mark.parametrize(
    ("samples", "common"),
    [([1500, 1500, 9000], 1500), ([], None), ([1, 2], 2), ([("a",), ("b",), ("b",)], ("b",))],
)
def test_most_common(samples: list[Any], common: Any) -> None:
    assert majority.most_common(samples) == common


@pytest.mark.parametrize(
    ("tcp_only", "answered", "is_filter"),
    [("ab", "a", True), ("ab", "bc", False), ("mn", "a", False)],
    ids=["no ping crosses a router", "some racks answer", "only the management network is known to filter"],
)
def test_routers_that_drop_all_pings_excuse_racks_without_a_server(tcp_only: str, answered: str, is_filter: bool) -> None:
    """Each letter is a subnet. The tunnels run between a, b and c."""
    routed = {frozenset(pair) for pair in ("ab", "ac", "bc")}
    assert server_pings._routers_drop_all_pings({frozenset(tcp_only)}, routed, {frozenset(answered)}) is is_filter
