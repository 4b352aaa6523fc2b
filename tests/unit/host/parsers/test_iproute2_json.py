# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Our readers of iproute2's and nft's text, compared with the JSON of the same tools: recorded pairs, and the `ip` of this machine."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import (
    ip_addr,
    ip_link,
    ip_neigh,
    nft,
    routes,
    routing_rules,
)

from tests.support.hosts.parser_cases import FIXTURES, TESTS, assert_matches

FORMS = TESTS / "recorded" / "data" / "host" / "many_forms"

Entry = dict[str, Any]


def _text(tool: str, name: str) -> str:
    return (FIXTURES / tool / f"{name}.txt").read_text()


def link_of(link: Entry) -> Iterator[Entry]:
    """Convert a link of `ip -j` to the fields that our parser returns. The functions below do the same for other objects."""
    yield {
        "name": link["ifname"],
        "index": link["ifindex"],
        "flags": link["flags"],
        "oper_state": link["operstate"],
        "mtu": link["mtu"],
        "qdisc": link["qdisc"],
        "master": link.get("master"),
        "parent": link.get("link"),
        **({"mac": link["address"]} if link["link_type"] == "ether" else {}),
        **({"kind": link["linkinfo"]["info_kind"]} if "info_kind" in link.get("linkinfo", {}) else {}),
    }


def link_with_counters_of(link: Entry) -> Iterator[Entry]:
    stats, common = link["stats64"], ("packets", "bytes", "errors", "dropped")
    names = {"rx": (*common, "crc_errors"), "tx": (*common, "carrier_errors")}
    counters = {f"{direction}_{name}": stats[direction][name] for direction in names for name in names[direction]}
    yield {**next(link_of(link)), **counters, "rx_missed": stats["rx"]["missed_errors"]}


def addresses_of(link: Entry) -> Iterator[Entry]:
    for address in link["addr_info"]:
        same = {name: address[name] for name in ("family", "scope")}
        yield {"link": link["ifname"], "address": address["local"], "prefix_length": address["prefixlen"], **same}


def routes_of(route: Entry) -> Iterator[Entry]:
    is_host = route["dst"] != "default" and "/" not in route["dst"]
    host_length = "/128" if ":" in route["dst"] else "/32"
    for next_hop in route.get("nexthops", [route]):
        yield {
            "destination": route["dst"] + (host_length if is_host else ""),
            "type": route.get("type", "unicast"),
            "gateway": next_hop.get("gateway") or next_hop.get("via", {}).get("host"),
            "link": next_hop.get("dev"),
            "source": route.get("prefsrc"),
            "metric": route.get("metric"),
            "table": route.get("table"),
            "linkdown": "linkdown" in next_hop["flags"],
            "dead": "dead" in next_hop["flags"],
            "multipath": "nexthops" in route,
        }


def rule_of(rule: Entry) -> Iterator[Entry]:
    def joined(value: str, suffix: str) -> str | None:
        text = "/".join(str(rule[name]) for name in (value, suffix) if name in rule)
        return None if text in ("", "all") else text

    yield {
        "priority": rule["priority"],
        "inverted": "not" in rule,
        "source": joined("src", "srclen"),
        "destination": joined("dst", "dstlen"),
        "mark": joined("fwmark", "fwmask"),
        "in_link": rule.get("iif"),
        "out_link": rule.get("oif"),
        **{name: rule[name] for name in ("table", "action") if name in rule},
    }


def neighbour_of(entry: Entry) -> Iterator[Entry]:
    yield {"address": entry["dst"], "link": entry["dev"], "mac": entry.get("lladdr"), "state": entry.get("state", [None])[-1]}


def expected_records(convert: Any, document: str) -> list[Entry]:
    """Convert the tool's JSON to the records that our text parser must return.

    If a key appears twice, the first value wins: a second "dst" is a tunnel's remote end.
    """
    entries = json.loads(document, object_pairs_hook=lambda pairs: dict(reversed(pairs)))
    return [converted for entry in entries for converted in convert(entry)]


@pytest.mark.parametrize(
    ("parser", "convert", "name", "json_name"),
    [
        (ip_addr.parse, addresses_of, "addr", "j_addr"),
        (ip_addr.parse, addresses_of, "d_addr", "j_addr"),
        (ip_link.parse, link_with_counters_of, "s_s_d_link_show", "j_s_s_d_link_show"),
        (ip_link.parse, link_of, "link_show", "j_link"),
        (routes.parse_ip_route, routes_of, "route", "j_route"),
        (routes.parse_ip_route, routes_of, "6_route_show_table_all", "j_6_route_show_table_all"),
        (routing_rules.parse_ip_rule, rule_of, "rule", "j_rule"),
        (ip_neigh.parse, neighbour_of, "neigh", "j_neigh"),
        (ip_neigh.parse, neighbour_of, "s_neigh", "j_s_neigh"),
    ],
)
def test_recorded_text_parses_to_what_the_same_command_prints_as_json(parser: Any, convert: Any, name: str, json_name: str) -> None:
    text, document = ((FORMS / f"h_ip_{stem}.txt").read_text() for stem in (name, json_name))
    parsed = parser(text)
    assert len(parsed.data) > 2
    assert_matches(expected_records(convert, document), parsed.data)


@pytest.mark.skipif(shutil.which("ip") is None, reason="there is no ip on this machine")
@pytest.mark.parametrize(
    ("parser", "convert", "arguments"),
    [
        (ip_link.parse, link_of, "-s -s -d link show"),
        (ip_addr.parse, addresses_of, "addr show"),
        (ip_addr.parse, addresses_of, "-s -d addr show"),
        (routes.parse_ip_route, routes_of, "-4 route show table all"),
        (routing_rules.parse_ip_rule, rule_of, "rule show"),
    ],
)
def test_the_text_of_this_machines_ip_parses_to_what_it_prints_as_json(parser: Any, convert: Any, arguments: str) -> None:
    text, document = (subprocess.check_output(["ip", *option, *arguments.split()], text=True) for option in ([], ["-j"]))
    parsed = parser(text)
    assert parsed.unparsed == []
    assert_matches(expected_records(convert, document), parsed.data)


def test_nftables_has_the_chains_and_verdicts_of_its_json() -> None:
    ruleset = nft.parse((FORMS / "h_nft_list_ruleset.txt").read_text()).data
    objects = json.loads((FORMS / "h_nft_j_list_ruleset.txt").read_text())["nftables"]
    chains, rules = ([entry[kind] for entry in objects if kind in entry] for kind in ("chain", "rule"))
    expected_chains = [("{family} {table} {name}".format(**chain), chain.get("hook", ""), chain.get("prio")) for chain in chains]
    assert [(chain["name"], (chain["hook"] or "").rpartition(" ")[2], chain["priority"]) for chain in ruleset["chains"]] == expected_chains

    expected_verdicts = [
        ("{family} {table} {chain}".format(**rule), verdict.upper())
        for rule in rules
        for verdict in rule["expr"][-1]
        if verdict in ("accept", "drop", "return", "reject")
    ]
    assert len(expected_verdicts) > 5
    # Searching an iterator consumes it, which checks the order. We have more rules in between, one for each entry of a verdict map.
    remaining_verdicts = iter([(rule["chain"], rule["target"]) for rule in ruleset["rules"]])
    for verdict in expected_verdicts:
        assert verdict in remaining_verdicts


def test_the_links_of_a_recorded_host_have_their_kind_state_and_counters() -> None:
    links = {link["name"]: link for link in ip_link.parse(_text("ip_link", "iproute2-6.1_compute")).data}
    assert list(links) == ["lo", "eth0", "eth1", "ovs-netdev", "br-phy", "br-int", "tapvm1"]
    assert links["eth1"].items() >= {"kind": "veth", "mtu": 1500, "rx_bytes": 329213, "tx_packets": 1054}.items()
    assert links["ovs-netdev"].items() >= {"admin_up": False, "carrier": None, "kind": "tun"}.items()
    # The other end is in another namespace: "if2" is no interface here.
    assert links["tapvm1"]["parent"] is None


def test_a_nic_that_was_set_down_is_down_in_both_states() -> None:
    links = {link["name"]: link for link in ip_link.parse(_text("ip_link", "iproute2-6.1_nic_down")).data}
    assert links["eth1"].items() >= {"oper_state": "DOWN", "admin_up": False}.items()


def test_without_details_the_kind_is_not_guessed() -> None:
    links = {link["name"]: link for link in ip_link.parse(_text("ip_link", "iproute2-6.1_spine")).data}
    assert (links["lo"]["kind"], links["eth1"]["kind"]) == ("loopback", None)


def test_an_address_whose_line_was_cut_is_reported_as_unparsed() -> None:
    text = "1: lo: <UP> mtu 65536\n    inet 10.0.0.1/8 scope global lo\n    inet 10.0.0.2/2"
    parsed = ip_addr.parse(text)
    assert [address["address"] for address in parsed.data] == ["10.0.0.1"]
    assert [(line.line, line.column) for line in parsed.unparsed] == [(3, 5)]


def test_interfaces_may_be_named_like_the_keywords_of_ip() -> None:
    text = "7: mtu@state: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc mq master state state UP mode DEFAULT group default qlen 1000\n"
    [link] = ip_link.parse(text).data
    assert (link["name"], link["parent"], link["mtu"], link["master"], link["oper_state"]) == ("mtu", "state", 1500, "state", "UP")
