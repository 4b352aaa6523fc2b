# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about BGP sessions and tables, ZooKeeper clients and limits, and Cassandra pools and schemas."""

from __future__ import annotations

from operator import itemgetter
from typing import Any

import pytest

from tests.support.hosts.host_facts import build_facts, fixture_text

NAMESPACE = "### bgp-072db73\n"
ROUTES_HEADING = "### routes of bgp-072db73\n"


def router(**texts: str) -> Any:
    """Return the facts of a gateway's only BGP router. Each keyword is a command of the bgp role, with "_2" for the second round."""
    texts = {f"bgp.{name}": NAMESPACE + text for name, text in {"namespaces": "12 /usr/lib/frr/bgpd\n", **texts}.items()}
    return build_facts("gateway", **texts)["bgp"]["routers"][0]


def test_a_session_has_its_state_hold_time_and_dropped_connections() -> None:
    session = router(sessions=fixture_text("vtysh_neighbors", "frr_8.4"))["sessions"][0]
    assert (session["address"], session["state"], session["hold_time_s"], session["connections_dropped"]) == (
        "203.0.113.2",
        "established",
        9,
        0,
    )


def test_a_bgp_table_is_reduced_to_the_default_route_the_own_networks_and_counts() -> None:
    table = router(routes=fixture_text("vtysh_rib", "frr_8.4"))["routes"]
    fields = itemgetter("network", "next_hop", "valid", "best", "dampened")
    assert list(map(fields, table["default"])) == [("0.0.0.0/0", "203.0.113.2", True, True, False)]
    assert list(map(fields, table["own"])) == [("198.51.100.0/24", "0.0.0.0", True, True, False)]
    assert (table["networks"], table["paths"], table["complete"]) == (3, 3, True)


@pytest.mark.parametrize("status_codes", ["*>", "  "])
def test_an_own_network_is_best_only_if_the_table_marks_it(status_codes: str) -> None:
    text = fixture_text("vtysh_rib", "frr_8.4").replace("*> 198.51.100.0/24", status_codes + " 198.51.100.0/24")
    assert router(routes=text)["routes"]["own"][0]["best"] is (status_codes == "*>")


def test_the_paths_to_one_network_are_listed_empty_or_unknown() -> None:
    table = fixture_text("vtysh_rib", "frr_8.4").split("\n")
    rows = [line for line in table if not line.startswith("*") or "198.51.100.0/24" in line]
    [path] = router(paths_2="\n".join(rows))["paths"]
    assert (path["network"], path["best"], path["origin"]) == ("198.51.100.0/24", True, "igp")
    only_headings = [line for line in table if not line.startswith("*")]
    assert router(paths_2="\n".join(only_headings))["paths"] == []
    assert router(paths_2="% BGP instance not found\n")["paths"] is None


def test_what_was_not_collected_is_unknown_and_no_gap() -> None:
    assert (router()["sessions"], router()["routes"], router()["paths"], router()["zebra"]) == (None, None, None, None)


@pytest.mark.parametrize(("release", "table", "software"), [("quagga_0.99", "quagga_0.99", "quagga"), ("frr_8.4", "frr_10", "frr")])
def test_zebra_reports_its_software_version_and_learned_routes(release: str, table: str, software: str) -> None:
    zebra = router(zebra=fixture_text("vtysh_version", release) + ROUTES_HEADING + fixture_text("vtysh_routes", table))["zebra"]
    assert (zebra["software"], zebra["complete"]) == (software, True)
    assert zebra["version"].startswith(release.removeprefix(f"{software}_"))
    learned = next(route for route in zebra["routes"] if route["protocol"] == "bgp" and route["selected"])
    assert learned["distance"] == 20  # that of external BGP
    assert learned["next_hops"][0]["installed"] is True


@pytest.mark.parametrize("table", ["quagga_0.99", "frr_10"])
def test_more_than_1000_routes_of_zebra_are_incomplete(table: str) -> None:
    routes = fixture_text("vtysh_routes", table) + "K * 10.0.0.0/8 via 192.0.2.254, eth0\n" * 1000
    zebra = router(zebra=ROUTES_HEADING + routes)["zebra"]
    assert (zebra["version"], zebra["complete"]) == (None, False)


def test_zebra_is_unknown_if_vtysh_reaches_no_daemon() -> None:
    assert router(zebra="Exiting: failed to connect to any daemons.\n")["zebra"] is None


SHOWN = "Name: midonet\nIndex: 7\nSupports megaflows: yes\nStats:\n  Flows  0\n  Hits   0\n  Lost   0\n  Misses 0\n"


def datapath_with(open_vswitch: str | None) -> Any:
    """Return the datapath's facts with this output of overlay.open_vswitch, or without that command."""
    outputs = {} if open_vswitch is None else {"overlay__open_vswitch": open_vswitch}
    return build_facts("compute", overlay__datapath=SHOWN, **outputs)["datapath"]


def test_the_errors_of_open_vswitch_ports_are_kept() -> None:
    bridges = datapath_with("### bridges\n" + fixture_text("ovs_vsctl", "3.1_kinds"))["open_vswitch"]["bridges"]
    errors = [entry["error"] for bridge in bridges for entry in bridge["errors"]]
    assert errors == ["could not open network device gone9 (No such device)"]


def test_the_version_of_open_vswitch_is_read() -> None:
    output = "### bridges\n" + fixture_text("ovs_vsctl", "3.1") + '    ovs_version: "3.1.0"\n'
    assert datapath_with(output)["open_vswitch"]["version"] == "3.1.0"


def test_linux_bridges_are_listed_with_their_ports() -> None:
    bridges = datapath_with("### linux_bridges\n" + fixture_text("brctl", "1.5_tabs"))["linux_bridges"]
    assert bridges[0] == {"name": "br0", "ports": ["em1", "vnet0", "vnet1"]}


@pytest.mark.parametrize(
    ("output", "expected"),
    [(None, None), ("", None), ("### bridges\n", {"version": None, "bridges": None})],
    ids=["not collected", "not installed", "its database does not respond"],
)
def test_open_vswitch_has_facts_only_if_it_is_installed(output: str | None, expected: Any) -> None:
    assert datapath_with(output)["open_vswitch"] == expected


def test_clients_are_counted_by_address_without_our_own_query() -> None:
    """The fixture has a third connection, from 10.0.0.9. It has no session, so it is our query."""
    found = build_facts("zookeeper", **{"zookeeper.ruok": "imok", "zookeeper.cons": fixture_text("zookeeper_cons", "3.4")})["zookeeper"]
    assert found["clients"] == [
        {"address": "0:0:0:0:0:0:0:1", "connections": 1, "queued": 2, "latency_max_ms": 5},
        {"address": "10.0.0.5", "connections": 1, "queued": 0, "latency_max_ms": 41},
    ]
    assert found["limits"] is None


def test_zookeepers_effective_limits_come_from_conf() -> None:
    conf = "clientPort=2181\nmaxClientCnxns=60\nminSessionTimeout=4000\nmaxSessionTimeout=40000\nserverId=1\n"
    limits = build_facts("zookeeper", **{"zookeeper.ruok": "imok", "zookeeper.conf": conf})["zookeeper"]["limits"]
    assert limits == {"max_client_connections": 60, "min_session_timeout_ms": 4000, "max_session_timeout_ms": 40000}


def test_the_tree_shows_which_of_midonets_root_nodes_exist() -> None:
    found = build_facts("zookeeper", **{"zookeeper.ruok": "imok", "zookeeper.tree": fixture_text("zookeeper_tree", "3.8")})["zookeeper"]
    assert [(node["path"], node["exists"]) for node in found["tree"]] == [
        ("/", True),
        ("/midonet", True),
        ("/midonet/v1", False),
        ("/midonet/zoom", False),
    ]
    assert found["tree"][0]["children"] == ["midonet", "zookeeper"]
    assert build_facts("zookeeper", **{"zookeeper.ruok": "imok"})["zookeeper"]["tree"] is None


def test_a_node_that_we_may_not_read_is_unknown_and_not_missing() -> None:
    # The hex dump of the reply for /midonet/v1 gets the error -102 (not allowed) instead of -101 (no such node).
    start_of_next_reply = " 00 00 00 10 00 00 00\n 04"
    replies = fixture_text("zookeeper_tree", "3.8").replace(f"ff ff ff 9b{start_of_next_reply}", f"ff ff ff 9a{start_of_next_reply}")
    found = build_facts("zookeeper", zookeeper__ruok="imok", zookeeper__tree=replies)
    exists = {node["path"]: node["exists"] for node in found["zookeeper"]["tree"]}
    assert exists == {"/": True, "/midonet": True, "/midonet/v1": None, "/midonet/zoom": False}
    assert "error -102 for /midonet/v1" in found["about"]["zookeeper"]["reason"]


def test_the_tree_is_unknown_if_zookeeper_sends_no_reply() -> None:
    found = build_facts("zookeeper", zookeeper__ruok="imok", zookeeper__tree="asked / /midonet\n")
    assert found["zookeeper"]["tree"] is None
    assert "granted no session" in found["about"]["zookeeper"]["reason"]


def test_the_clients_are_unknown_if_cons_is_not_whitelisted() -> None:
    refused = "cons is not executed because it is not in the whitelist.\n"
    assert build_facts("zookeeper", **{"zookeeper.ruok": "imok", "zookeeper.cons": refused})["zookeeper"]["clients"] is None


def test_nodetool_gives_cassandras_heap_pools_drops_and_schema_versions() -> None:
    """The last schema version is that of the unreachable nodes, and so is null."""
    names = ("info", "tpstats", "describecluster")
    text = "".join(f"### {name}\n" + fixture_text(f"nodetool_{name}", "2.0") for name in names)
    found = build_facts("cassandra", **{"cassandra.nodetool_details": text})["cassandra"]
    assert (found["uptime_s"], found["heap_used_bytes"], found["exceptions"]) == (10456, 211288064, 3)
    assert [pool["name"] for pool in found["pools"] if pool["pending"]] == ["MutationStage", "CompactionExecutor"]
    assert [drops["type"] for drops in found["dropped"] if drops["count"]] == ["MUTATION"]
    assert [schema["version"] is None for schema in found["schema_versions"]] == [False, False, True]


def firewalld(text: str | None) -> Any:
    """Return firewalld's facts for this output of underlay.firewalld, or without that command."""
    texts = {"underlay.firewall": "# table filter is not loaded\n", **({} if text is None else {"underlay.firewalld": text})}
    found = build_facts("compute", **texts)
    assert found["about"]["firewall"]["reason"] == ""
    return found["firewall"]["firewalld"]


def test_firewalld_has_zones_if_it_runs_and_no_facts_if_it_is_not_installed() -> None:
    [zone] = firewalld(fixture_text("firewall_cmd", "0.6_zones"))["zones"]
    assert (zone["name"], zone["active"], zone["services"], len(zone["rich_rules"])) == ("public", True, ["dhcpv6-client", "ssh"], 2)
    assert (firewalld(None), firewalld("")) == (None, None)
    assert firewalld("FirewallD is not running\n") == {"running": False, "zones": []}
