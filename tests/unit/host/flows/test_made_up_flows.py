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
SIZES = st.sampled_from([97, 3000, 1 << 18])
NUMBERS = st.integers(0, 40)


def random_flows(seed: int, number: int) -> list[dict[str, Any]]:
    """Return random flows in mm-dpctl's order, with unused flows first."""
    rng = random.Random(seed)
    return sorted((flow_printer.flow(rng) for _at in range(number)), key=lambda made: made["used"])


def read(data: bytes, **options: Any) -> dict[str, Any]:
    return summary.reduce(io.BytesIO(data), keep=10**6, **options)


def summed(result: dict[str, Any]) -> dict[str, Any]:
    """Convert the reducer's result to the format of flow_printer.sums()."""
    found = {name: result[name] for name in ("flows", "packets", "bytes", "never_used")}
    names = {"tunnel_peers": ("address", "direction"), "ethertypes": ("ethertype",)}
    for table in ("in_ports", "out_ports", "tunnel_peers", "ethertypes", "drops"):
        found[table] = {}
        for entry in result[table]:
            name = tuple(entry[one] for one in names.get(table, ("port",)))
            found[table][name if len(name) > 1 else name[0]] = [entry["flows"], entry["packets"], entry["bytes"]]
    return found


def identity(flow: dict[str, Any]) -> tuple[int, int]:
    # 2014.11 prints no zeros.
    return flow["packets"] or 0, flow["bytes"] or 0


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS, NUMBERS, SIZES, st.booleans())
def test_the_sums_are_those_of_the_flows(layout: str, seed: int, number: int, size: int, of_windows: bool) -> None:
    flows = random_flows(seed, number)
    data = flow_printer.dump(flows, layout)
    result = read(data.replace(b"\n", b"\r\n") if of_windows else data, size=size)
    assert (result["unknown"], result["unknown_lines"], result["unknown_flows"], result["others"]) == ([], 0, 0, {})
    assert summed(result) == flow_printer.sums(flows, layout)
    assert result["layout"] == (layout if flows else None)
    assert result["announced"] == number
    assert result["complete"] is True
    largest = sorted((made["bytes"] for made in flows if made["bytes"]), reverse=True)[:10]
    assert [flow["bytes"] for flow in result["top"]] == largest


@given(st.data(), st.sampled_from(flow_printer.LAYOUTS), SEEDS, st.integers(1, 40), SIZES)
def test_filters_in_any_combination_find_what_has_it_all(data: Any, layout: str, seed: int, number: int, size: int) -> None:
    flows = random_flows(seed, number)
    its = [flow_printer.shown(made, layout) for made in flows]
    # Draw values from a single flow to get matches, and from any flow to get misses.
    one = data.draw(st.sampled_from(its))
    wanted = {}
    for name in data.draw(st.lists(st.sampled_from(CRITERIA_NAMES), min_size=1, max_size=4, unique=True)):
        values = one[name] if data.draw(st.integers(0, 5)) else set().union(*(shown[name] for shown in its))
        if values:
            wanted[name] = data.draw(st.sampled_from(sorted(values)))
    if not wanted:
        return
    expected = [made for made, shown in zip(flows, its, strict=True) if all(value in shown[name] for name, value in wanted.items())]
    most = data.draw(st.integers(0, 3))
    result = read(flow_printer.dump(flows, layout), size=size, top=most, match=FlowFilter(**wanted))
    assert (result["flows"], result["matched"], result["unknown_lines"]) == (number, len(expected), 0)
    assert [identity(flow) for flow in result["matches"]] == [identity(made) for made in expected[:most]]
    # The flow count covers the whole dump. The other totals cover only the matches.
    assert summed(result) == {**flow_printer.sums(expected, layout), "flows": number}


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS, st.integers(2, 12), st.integers(0, 10**6), SIZES)
def test_a_dump_that_is_cut_keeps_every_whole_flow(layout: str, seed: int, number: int, place: int, size: int) -> None:
    flows = random_flows(seed, number)
    data = flow_printer.dump(flows, layout)
    ends = [len(flow_printer.dump(flows[:at], layout, number)) for at in range(number + 1)]
    # 2014.11 omits unknown values, so a truncated last flow looks like a complete one.
    data = data[: place % ends[-2 if layout == flow_printer.OLD else -1]]
    whole = sum(end <= len(data) for end in ends[1:])
    result = read(data, size=size)
    assert result["flows"] in ((whole - 1, whole) if layout == flow_printer.OLD else (whole,))
    assert summed(result) == flow_printer.sums(flows[: result["flows"]], layout)
    assert result["complete"] is False
    assert result["note"]


@pytest.mark.parametrize("layout", flow_printer.LAYOUTS)
@pytest.mark.parametrize(("announced", "complete"), [(0, True), (19, True), (20, True), (21, False), (10**9, False)])
def test_more_or_fewer_flows_than_announced(layout: str, announced: int, complete: bool) -> None:
    result = read(flow_printer.dump(random_flows(7, 20), layout, announced))
    assert (result["flows"], result["announced"], result["complete"]) == (20, announced, complete)
    assert ("grew" in result["note"], "early" in result["note"]) == (announced < 20, announced > 20)


@pytest.mark.parametrize("layout", flow_printer.LAYOUTS)
def test_what_follows_the_last_flow_is_reported(layout: str) -> None:
    data = flow_printer.dump(random_flows(7, 20), layout)
    result = read(data + b"Aborting")
    assert (result["flows"], result["complete"]) == (20, False)
    assert result["note"] == "something follows the last flow: 20 flows, 20 were announced"
    result = read(data + b"Aborting\n")
    assert (result["flows"], result["complete"], result["unknown"]) == (20, True, ["Aborting"])


@given(st.sampled_from(flow_printer.LAYOUTS), SEEDS)
def test_flows_in_full_have_the_values_of_the_flows(layout: str, seed: int) -> None:
    flows = random_flows(seed, 12)
    # Read each flow separately, so that it is always among the top flows by bytes.
    for made in flows:
        made.update(packets=3, bytes=300, used=5)
        (found,) = read(flow_printer.dump([made], layout))["top"]
        assert (found["packets"], found["bytes"], found["unknown"]) == (3, 300, [])
        assert found["last_used_ms"] == 5
        assert len(found["actions"]) == len(made["actions"])
        check = in_match if layout == flow_printer.NEW else in_keys
        check(made, found)


def in_match(made: dict[str, Any], found: dict[str, Any]) -> None:
    match = found["match"]
    assert match["InputPortNumber"] == made["in_port"]
    assert (match["EthSrc"], match["EthDst"], match["EtherType"]) == (made["src_mac"], made["dst_mac"], made["ethertype"])
    assert (match.get("NetworkSrc"), match.get("NetworkDst")) == (made["src"], made["dst"])
    if made["ethertype"] in (0x0800, 0x86DD):
        assert (match["NetworkProto"], match["NetworkTTL"], match["NetworkTOS"]) == (made["protocol"], made["ttl"], made["tos"])
        assert match["FragmentType"] == flow_printer.FRAGMENTS[made["fragment"]]
    if made["tunnel"]:
        assert (match["TunnelKey"], match["TunnelDst"]) == (made["tunnel"]["key"], made["tunnel"]["dst"])


def in_keys(made: dict[str, Any], found: dict[str, Any]) -> None:
    keys = {key["key"]: key for key in found["keys"]}
    if made["vlan"] is not None:
        assert keys["VLAN"]["tci"] == made["vlan"] | made["pcp"] << 13
        keys.update((key["key"], key) for key in keys["Encap"]["keys"])
    assert keys["InPort"]["port"] == made["in_port"]
    assert (keys["Ethernet"]["src"], keys["Ethernet"]["dst"]) == (made["src_mac"], made["dst_mac"])
    assert keys["EtherType"]["type"] == made["ethertype"]
    if made["tunnel"]:
        assert (keys["Tunnel"]["tun_id"], keys["Tunnel"]["ipv4_dst"]) == (made["tunnel"]["key"], made["tunnel"]["dst"])
    network = keys.get("IPv4") or keys.get("IPv6")
    if made["ethertype"] in (0x0800, 0x86DD):
        assert (network["src"], network["dst"], network["proto"], network["frag"]) == (
            made["src"], made["dst"], made["protocol"], made["fragment"],
        )  # fmt: skip
        assert {made["ttl"], made["tos"]} <= set(network.values())
    if made["ethertype"] == 0x0806:
        assert (keys["ARP"]["sip"], keys["ARP"]["tip"], keys["ARP"]["op"]) == (made["src"], made["dst"], made["arp"])
