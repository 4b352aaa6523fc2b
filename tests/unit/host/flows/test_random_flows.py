# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reducer must recover the values of random flows printed in every layout (flow_printer.py)."""

from __future__ import annotations

import io
import random
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import CRITERIA, FlowFilter
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts import flow_printer

CRITERIA_NAMES = sorted(name for name, _kind, _sides in CRITERIA)
SEEDS = st.integers(0, 2**32)
READ_SIZES = st.sampled_from([97, 3000, 1 << 18])
FLOW_COUNTS = st.integers(0, 40)


def random_flows(seed: int, count: int) -> list[dict[str, Any]]:
    """Return random flows in mm-dpctl's order, with unused flows first."""
    rng = random.Random(seed)
    return sorted((flow_printer.flow(rng) for _at in range(count)), key=lambda original: original["used"])


def read(data: bytes, **options: Any) -> dict[str, Any]:
    """Run the reducer on a dump, without limiting its tables."""
    return summary.reduce(io.BytesIO(data), keep=10**6, **options)


def summed(result: dict[str, Any]) -> dict[str, Any]:
    """Convert the reducer's result to the format of flow_printer.sums()."""
    found = {name: result[name] for name in ("flows", "packets", "bytes", "never_used")}
    names = {"tunnel_peers": ("address", "direction"), "ethertypes": ("ethertype",)}
    for table in ("in_ports", "out_ports", "tunnel_peers", "ethertypes", "drops"):
        found[table] = {}
        for entry in result[table]:
            name = tuple(entry[field] for field in names.get(table, ("port",)))
            found[table][name if len(name) > 1 else name[0]] = [entry["flows"], entry["packets"], entry["bytes"]]
    return found


def counters_of(flow: dict[str, Any]) -> tuple[int, int]:
    """Return a parsed or random flow's packets and bytes."""
    # 2014.11 prints no zeros.
    return flow["packets"] or 0, flow["bytes"] or 0


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS, FLOW_COUNTS, READ_SIZES, st.booleans())
def test_the_reducer_recovers_the_totals_of_random_flows(layout: str, seed: int, count: int, read_size: int, has_crlf: bool) -> None:
    flows = random_flows(seed, count)
    data = flow_printer.dump(flows, layout)
    result = read(data.replace(b"\n", b"\r\n") if has_crlf else data, size=read_size)
    assert (result["unknown"], result["unknown_lines"], result["unknown_flows"], result["others"]) == ([], 0, 0, {})
    assert summed(result) == flow_printer.sums(flows, layout)
    assert result["layout"] == (layout if flows else None)
    assert result["announced"] == count
    assert result["complete"] is True
    largest = sorted((original["bytes"] for original in flows if original["bytes"]), reverse=True)[:10]
    assert [flow["bytes"] for flow in result["top"]] == largest


@given(st.data(), st.sampled_from(flow_printer.LAYOUTS), SEEDS, st.integers(1, 40), READ_SIZES)
def test_a_filter_with_up_to_four_criteria_finds_the_flows_that_meet_all(
    data: Any, layout: str, seed: int, count: int, read_size: int
) -> None:
    flows = random_flows(seed, count)
    searchable = [flow_printer.shown(original, layout) for original in flows]
    # Draw values from a single flow to get matches, and from any flow to get misses.
    chosen = data.draw(st.sampled_from(searchable))
    wanted = {}
    for name in data.draw(st.lists(st.sampled_from(CRITERIA_NAMES), min_size=1, max_size=4, unique=True)):
        values = chosen[name] if data.draw(st.integers(0, 5)) else set().union(*(flow_values[name] for flow_values in searchable))
        if values:
            wanted[name] = data.draw(st.sampled_from(sorted(values)))
    if not wanted:
        return
    expected = [
        original
        for original, flow_values in zip(flows, searchable, strict=True)
        if all(value in flow_values[name] for name, value in wanted.items())
    ]
    top = data.draw(st.integers(0, 3))
    result = read(flow_printer.dump(flows, layout), size=read_size, top=top, match=FlowFilter(**wanted))
    assert (result["flows"], result["matched"], result["unknown_lines"]) == (count, len(expected), 0)
    assert [counters_of(flow) for flow in result["matches"]] == [counters_of(original) for original in expected[:top]]
    # The flow count covers the whole dump. The other totals cover only the matches.
    assert summed(result) == {**flow_printer.sums(expected, layout), "flows": count}


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS, st.integers(2, 12), st.integers(0, 10**6), READ_SIZES)
def test_a_dump_that_is_cut_keeps_every_whole_flow(layout: str, seed: int, count: int, place: int, read_size: int) -> None:
    flows = random_flows(seed, count)
    data = flow_printer.dump(flows, layout)
    flow_ends = [len(flow_printer.dump(flows[:at], layout, count)) for at in range(count + 1)]
    # 2014.11 omits unknown values, so a truncated last flow looks like a complete one.
    data = data[: place % flow_ends[-2 if layout == flow_printer.OLD else -1]]
    whole_flows = sum(end <= len(data) for end in flow_ends[1:])
    result = read(data, size=read_size)
    assert result["flows"] in ((whole_flows - 1, whole_flows) if layout == flow_printer.OLD else (whole_flows,))
    assert summed(result) == flow_printer.sums(flows[: result["flows"]], layout)
    assert result["complete"] is False
    assert result["note"]


@pytest.mark.parametrize("layout", flow_printer.LAYOUTS)
@pytest.mark.parametrize(("announced", "complete"), [(0, True), (19, True), (20, True), (21, False), (10**9, False)])
def test_a_dump_of_20_flows_is_incomplete_only_if_more_were_announced(layout: str, announced: int, complete: bool) -> None:
    result = read(flow_printer.dump(random_flows(7, 20), layout, announced))
    assert (result["flows"], result["announced"], result["complete"]) == (20, announced, complete)
    assert ("grew" in result["note"], "early" in result["note"]) == (announced < 20, announced > 20)


@pytest.mark.parametrize("layout", flow_printer.LAYOUTS)
def test_what_follows_the_last_flow_is_reported(layout: str) -> None:
    """Text without a final newline may be a flow that was cut off, while a whole line is merely unknown."""
    data = flow_printer.dump(random_flows(7, 20), layout)
    result = read(data + b"Aborting")
    assert (result["flows"], result["complete"]) == (20, False)
    assert result["note"] == "something follows the last flow: 20 flows, 20 were announced"
    result = read(data + b"Aborting\n")
    assert (result["flows"], result["complete"], result["unknown"]) == (20, True, ["Aborting"])


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS)
def test_a_flow_that_is_listed_in_full_has_the_values_that_were_printed(layout: str, seed: int) -> None:
    flows = random_flows(seed, 12)
    # Read each flow separately, so that it is always among the top flows by bytes.
    for original in flows:
        original.update(packets=3, bytes=300, used=5)
        (found,) = read(flow_printer.dump([original], layout))["top"]
        assert (found["packets"], found["bytes"], found["unknown"]) == (3, 300, [])
        assert found["last_used_ms"] == 5
        assert len(found["actions"]) == len(original["actions"])
        check = assert_match_agrees if layout == flow_printer.NEW else assert_keys_agree
        check(original, found)


def assert_match_agrees(original: dict[str, Any], found: dict[str, Any]) -> None:
    """Assert that the FlowMatch of a 5.x flow has the random flow's values."""
    match = found["match"]
    assert match["InputPortNumber"] == original["in_port"]
    assert (match["EthSrc"], match["EthDst"], match["EtherType"]) == (original["src_mac"], original["dst_mac"], original["ethertype"])
    assert (match.get("NetworkSrc"), match.get("NetworkDst")) == (original["src"], original["dst"])
    if original["ethertype"] in (0x0800, 0x86DD):
        assert (match["NetworkProto"], match["NetworkTTL"], match["NetworkTOS"]) == (original["protocol"], original["ttl"], original["tos"])
        assert match["FragmentType"] == flow_printer.FRAGMENTS[original["fragment"]]
    if original["tunnel"]:
        assert (match["TunnelKey"], match["TunnelDst"]) == (original["tunnel"]["key"], original["tunnel"]["dst"])


def assert_keys_agree(original: dict[str, Any], found: dict[str, Any]) -> None:
    """Assert that the keys of a flow of 2015 have the random flow's values."""
    keys = {key["key"]: key for key in found["keys"]}
    if original["vlan"] is not None:
        assert keys["VLAN"]["tci"] == original["vlan"] | original["pcp"] << 13
        keys.update((key["key"], key) for key in keys["Encap"]["keys"])
    assert keys["InPort"]["port"] == original["in_port"]
    assert (keys["Ethernet"]["src"], keys["Ethernet"]["dst"]) == (original["src_mac"], original["dst_mac"])
    assert keys["EtherType"]["type"] == original["ethertype"]
    if original["tunnel"]:
        assert (keys["Tunnel"]["tun_id"], keys["Tunnel"]["ipv4_dst"]) == (original["tunnel"]["key"], original["tunnel"]["dst"])
    network = keys.get("IPv4") or keys.get("IPv6")
    if original["ethertype"] in (0x0800, 0x86DD):
        assert (network["src"], network["dst"], network["proto"], network["frag"]) == (
            original["src"], original["dst"], original["protocol"], original["fragment"],
        )  # fmt: skip
        assert {original["ttl"], original["tos"]} <= set(network.values())
    if original["ethertype"] == 0x0806:
        assert (keys["ARP"]["sip"], keys["ARP"]["tip"], keys["ARP"]["op"]) == (original["src"], original["dst"], original["arp"])
