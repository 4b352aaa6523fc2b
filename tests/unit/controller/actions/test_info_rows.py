# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tables of the *_info modules show the BGP table and the matching flows, and say when a firewall has no rules."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter
from ansible_collections.midonet.diagnostics.plugins.modules import flows_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info_tables

from tests.support import ROOT
from tests.support.hosts.flows_info import params
from tests.support.runs.info_modules import run_module, variables_of


def table(module, result) -> list[str]:
    text = info_tables.render(info_tables.table_for(module, result), {"host1": result})
    return [" ".join(line.split()) for line in text.splitlines()]


def flows(path, top=10, **wanted):
    dump = flows_info.from_file(params(path=str(ROOT / "tests" / path), top=top), FlowFilter(**wanted) or None)
    return table("flows_info", {"dump": dump})


def test_flows_info_lists_the_matching_flows():
    assert flows("fixtures/mm_dpctl/2014.11_dump.txt", address="10.0.13.69", wildcards=False)[3:] == [
        "queried in port protocol source destination out port packets matches",
        "host1 3 udp 10.0.13.69:37024 10.0.15.233:67 4 38297 exactly",
    ]


@pytest.mark.parametrize("release", ["2015.06", "v5"])
def test_flows_info_shows_tunnels_and_drops_and_counts_what_it_leaves_out(release):
    path = f"golden/data/{release}/dump-06.txt"
    assert len(flows(path)) == 2
    assert flows(path, top=1, in_port=3)[-1].startswith("host1: ")
    rows = "\n".join(line for port in range(25) for line in flows(path, top=200, in_port=port))
    assert all(word in rows for word in (" drop ", " from 10.", " to 10.", " arp ", " tcp "))
    assert "not shown" not in rows


def test_bgp_info_lists_the_table_or_the_paths_to_a_prefix():
    result = run_module("bgp_info", variables_of("gw1"))
    [router] = result["bgp"]["routers"]
    paths = router["routes"]["table"]
    assert len(paths) == router["routes"]["paths"]
    assert [line.split()[2] for line in table("bgp_info", result)[4:7]] == ["0.0.0.0/0", "192.0.2.0/24", "198.51.100.0/24"]
    router["routes"] = {**router["routes"], "table": paths[:1] * 30, "paths": 900}
    assert "host1: 880 paths not shown; prefix=NETWORK finds one" in table("bgp_info", result)
    router["paths"] = paths[1:2]
    assert table("bgp_info", result)[4].split()[2] == "192.0.2.0/24"
    router["paths"] = []
    assert "host1: no path to this prefix" in table("bgp_info", result)


@pytest.mark.parametrize(
    ("changes", "state", "has_no_rules"),
    [
        ({}, "known", True),
        ({"chains": [{"name": "INPUT", "policy": "ACCEPT"}]}, "known", True),
        ({"chains": [{"name": "INPUT", "policy": "DROP"}]}, "known", False),
        ({"nftables": {"chains": [], "rules": [{"text": "drop"}]}}, "known", False),
        ({"unlisted": "iptables-legacy is missing"}, "known", False),
        ({}, "partial", False),
    ],
)
def test_firewall_info_says_no_rules_only_if_it_has_read_all_and_nothing_can_stop_a_packet(changes, state, has_no_rules):
    firewall = {"chains": [], "rules": [], "nftables": None, "unlisted": None, **changes}
    lines = table("firewall_info", {"firewall": firewall, "about": {"state": state, "reason": ""}})
    assert (lines == ["host1: no rules"]) == has_no_rules
