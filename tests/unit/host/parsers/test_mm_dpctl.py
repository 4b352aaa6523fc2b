# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""mm-dpctl output that no golden file has: random datapaths and flows in every layout, text from the guide, and errors."""

from __future__ import annotations

import random
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import values as _values
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import mm_dpctl
from formats import mm_dpctl as printer
from hypothesis import given
from hypothesis import strategies as st

STATS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")

SHOW = {"old": printer.show_a, "new": printer.show_b}

# --- what is printed

u8, u16 = st.integers(0, 0xFF), st.integers(0, 0xFFFF)
s32, s64 = st.integers(-(2**31), 2**31 - 1), st.integers(-(2**63), 2**63 - 1)
ip4 = st.integers(0, 2**32 - 1).map(lambda n: ".".join(str(n >> shift & 255) for shift in (24, 16, 8, 0)))
ip6 = st.lists(u16, min_size=8, max_size=8).map(lambda groups: ":".join(f"{group:04x}" for group in groups))
mac = st.integers(0, 2**48 - 1).map(lambda n: ":".join(f"{n >> shift & 255:02x}" for shift in (40, 32, 24, 16, 8, 0)))
# The tool sign-extends the flags byte, so NS means nothing when CWR is set.
flag_names = st.sets(st.sampled_from(_values.FLAG_NAMES)).map(
    lambda names: [name for name in _values.FLAG_NAMES if name in names - ({"NS"} if "CWR" in names else set())]
)


def key(kind: str, **fields: Any) -> Any:
    return st.fixed_dictionaries({"key": st.just(kind), **fields})


plain_key = st.one_of(
    key("InPort", port=s32),
    key("Priority", priority=s32),
    key("Ethernet", src=mac, dst=mac),
    key("EtherType", type=u16),
    key("VLAN", tci=u16),
    key("IPv4", src=ip4, dst=ip4, proto=u8, tos=u8, ttl=u8, frag=u8),
    key("IPv6", src=ip6, dst=ip6, label=s32, proto=u8, tclass=u8, hlimit=u8, frag=u8),
    key("ARP", sip=ip4, tip=ip4, op=u16, sha=mac, tha=mac),
    key("TCP", src=u16, dst=u16),
    key("UDP", src=u16, dst=u16),
    key("SCTP", src=u16, dst=u16),
    key("ICMP", type=u8, code=u8),
    key("ICMPv6", type=u8, code=u8),
    key("ND", target=ip6, sll=mac, tll=mac),
    key("Tunnel", tun_id=s64, ipv4_src=ip4, ipv4_dst=ip4, tun_flag=st.integers(0, 3), ipv4_tos=u8, ipv4_ttl=u8),
    flag_names.map(lambda names: {"key": "TCPFlags", "flags": _values.flag_bits(names), "names": names}),
)
any_key = st.one_of(plain_key, st.lists(plain_key, max_size=3).map(lambda keys: {"key": "Encap", "keys": keys}))
plain_action = st.one_of(
    st.fixed_dictionaries({"action": st.just("Output"), "port": s32}),
    st.just({"action": "PopVLAN"}),
    st.fixed_dictionaries({"action": st.just("PushVLAN"), "tpid": u16, "tci": u16}),
    st.fixed_dictionaries({"action": st.just("ToUserspace"), "socket": s32, "data": st.none() | s64}),
    st.fixed_dictionaries({"action": st.just("SetKey"), "key": any_key}),
)


def sample(inner: Any) -> Any:
    return st.fixed_dictionaries({"action": st.just("Sample"), "probability": s32, "actions": st.none() | st.lists(inner, max_size=2)})


any_action = st.recursive(plain_action, sample, max_leaves=4)
any_match = st.fixed_dictionaries(
    {},
    optional={
        "InputPortNumber": s32,
        "TunnelKey": s64,
        "TunnelSrc": ip4,
        "TunnelDst": ip4,
        "TunnelTOS": u8,
        "TunnelTTL": u8,
        "EthSrc": mac,
        "EthDst": mac,
        "EtherType": u16,
        "VlanId": st.lists(u16, max_size=2),
        "NetworkSrc": ip4 | ip6,
        "NetworkDst": ip4 | ip6,
        "NetworkProto": u8,
        "NetworkTTL": u8,
        "NetworkTOS": u8,
        "FragmentType": st.sampled_from(["None", "First", "Later"]),
        "SrcPort": u16,
        "DstPort": u16,
        "IcmpId": u16,
        "UserspaceMark": s32,
    },
)
seen_flags = flag_names.map(lambda names: [name for name in names if name != "NS"])  # a byte has no room for it
rest = {"actions": st.lists(any_action, max_size=4), "packets": s64, "bytes": s64, "tcp_flag_names": seen_flags, "last_used_ms": s64}
pairs = st.lists(st.tuples(any_key, any_key), max_size=4)
old_flow = st.builds(
    lambda keys_and_masks, other_fields: {
        **other_fields,
        "keys": [flow_key for flow_key, _ in keys_and_masks],
        "masks_per_key": [mask for _, mask in keys_and_masks],
    },
    pairs,
    st.fixed_dictionaries(rest),
)
any_mask = st.lists(any_key, max_size=4).map(lambda keys: sorted(keys, key=lambda flow_key: printer.MASK_ORDER.index(flow_key["key"])))
new_flow = st.fixed_dictionaries({"match": any_match, "mask": any_mask, **rest})
# The kernel takes any bytes in a name but white space and "/"; Open vSwitch takes those, too.
port_names = st.text(
    st.characters(min_codepoint=32, max_codepoint=126) | st.sampled_from("éß\u2018\u2019\u201c\u201d日\u2028"), min_size=1, max_size=15
) | st.sampled_from(
    ["a b", "'", '"', "x' Internal Stats{", '"  Gre  null', "Port #3", "null", "{", "}", "tap'1\" ", " lead", "Stats{}", "\\"]
)
port = st.fixed_dictionaries(
    {
        "no": st.integers(0, 65535),
        "name": port_names,
        "type": st.sampled_from(["NetDev", "Internal", "Gre", "VXLan"]),
        "stats": st.tuples(*[s64] * len(STATS)).map(lambda values: dict(zip(STATS, values, strict=True))),
    }
)
datapath = st.fixed_dictionaries(
    {
        "name": st.text(st.characters(min_codepoint=33, max_codepoint=126), min_size=1, max_size=15),
        "index": st.integers(0, 2**31 - 1),
        "supports_megaflows": st.booleans(),
        "stats": st.fixed_dictionaries(dict.fromkeys(("flows", "hits", "lost", "misses"), s64)),
        "ports": st.lists(port, max_size=5).map(lambda ports: sorted(ports, key=lambda entry: entry["no"])),
    }
)


def as_parsed(flow: dict[str, Any]) -> dict[str, Any]:
    """Return what the parser must return for a random flow."""
    names = flow["tcp_flag_names"]
    empty = dict.fromkeys(("keys", "masks_per_key", "match", "mask"))
    return {**empty, **flow, "unknown": [], "tcp_flags": None if names is None else _values.flag_bits(names)}


@given(st.lists(old_flow, max_size=4))
def test_a_dump_of_2015_survives_printing_and_parsing(flows: list[dict[str, Any]]) -> None:
    assert flow_parser.flows(printer.dump_a(flows)) == [as_parsed(flow) for flow in flows]


@given(st.lists(new_flow, max_size=4))
def test_a_dump_of_5x_survives_printing_and_parsing(flows: list[dict[str, Any]]) -> None:
    assert flow_parser.flows(printer.dump_b(flows)) == [as_parsed(flow) for flow in flows]


@given(st.lists(old_flow, max_size=4), st.randoms(use_true_random=False), st.booleans())
def test_a_dump_without_masks_or_counters_survives_printing_and_parsing(
    flows: list[dict[str, Any]], rng: random.Random, has_masks: bool
) -> None:
    """2014.11 has no masks; it and 2015.01 leave out what they do not know."""
    for flow in flows:
        if rng.random() < 0.5:
            flow["packets"] = flow["bytes"] = None
        if rng.random() < 0.5:
            flow["tcp_flag_names"] = None
        if rng.random() < 0.5:
            flow["last_used_ms"] = None
    if not has_masks:
        for flow in flows:
            flow["masks_per_key"] = [None] * len(flow["keys"])
    assert flow_parser.flows(printer.dump_a(flows)) == [as_parsed(flow) for flow in flows]


@given(datapath, st.sampled_from(["old", "new"]), st.data())
def test_a_datapath_survives_printing_and_parsing(truth: dict[str, Any], layout: str, data: st.DataObject) -> None:
    """5.x may print a port without counters."""
    if layout == "new":
        for printed_port in truth["ports"]:
            printed_port["stats"] = data.draw(st.none() | st.just(printed_port["stats"]))
    parsed = mm_dpctl.parse_show(SHOW[layout](truth))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data == printer.as_parsed(truth)


@given(datapath, st.sampled_from(["old", "new"]), st.integers(0, 10**6))
def test_cut_show_keeps_every_complete_port(truth: dict[str, Any], layout: str, place: int) -> None:
    text = SHOW[layout](truth)
    cut = text[: place % (len(text) + 1)]
    parsed = mm_dpctl.parse_show(cut)
    complete = sum(1 for line, whole in zip(cut.split("\n"), text.split("\n"), strict=False) if line.startswith("Port #") and line == whole)
    assert parsed.data["ports"] == printer.as_parsed(truth)["ports"][:complete]
    for name in ("name", "index"):
        assert parsed.data[name] in (truth[name], None)


# --- text that people typed, and errors

GUIDE = """\
Datapath name : midonet
Datapath index : 5
Datapath Stats:
 Flows :1340149
 Hits :17074
 Lost :0
 Misses:17
Port #0 "midonet" Internal Stats{rxPackets=0, txPackets=0, rxBytes=0,
txBytes=0, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
Port #2 "tnvxlan-overlay" VXLAN Stats{rxPackets=1, txPackets=2, rxBytes=3, txBytes=4,
rxErrors=5, txErrors=6, rxDropped=7, txDropped=8}
"""

MIXTURE = """\
Name: midonet
Index: 5
Supports megaflows: yes
Stats:
  Flows :10
  Hits  :20
  Lost  :0
  Misses:30
Port #0 'midonet' Internal Stats{rxPackets=0, txPackets=0, rxBytes=0, txBytes=0, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
"""


def test_the_sample_in_midonets_guide_is_parsed_despite_its_wrapped_lines() -> None:
    parsed = mm_dpctl.parse_show(GUIDE)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data.items() >= {"flows": 1340149, "hits": 17074, "lost": 0, "misses": 17}.items()
    assert [(row["number"], row["name"], row["kind"]) for row in parsed.data["ports"]] == [
        (0, "midonet", "internal"),
        (2, "tnvxlan-overlay", "vxlan"),
    ]
    assert {name: parsed.data["ports"][1][field] for field, name in mm_dpctl.PORT_COUNTERS.items()} == dict(
        zip(STATS, range(1, 9), strict=True)
    )


def test_the_sample_in_the_guide_of_5x_is_parsed_although_it_mixes_both_layouts() -> None:
    parsed = mm_dpctl.parse_show(MIXTURE)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data.items() >= {"flows": 10, "hits": 20, "lost": 0, "misses": 30}.items()
    assert len(parsed.data["ports"]) == 1


NOT_FOUND = """\
10:11:12.345 ERROR [] Mmdpctl -  Error while retrieving the datapath: {}
java.util.concurrent.ExecutionException: org.midonet.netlink.exceptions.NetlinkException: Could not find datapath: midonet
\tat com.google.common.util.concurrent.AbstractFuture.getDoneValue(AbstractFuture.java:1)
\t... 12 more
"""


@pytest.mark.parametrize(
    "text",
    [
        NOT_FOUND,
        "\x1b[31m[mm-dpctl]\x1b[0m Error: Request timeout\n",
        "[\x1b[31mmm-dpctl\x1b[0m] Error: Request timeout\n",
        "Didn't get result in time. Aborting\n",
        "ERROR: /usr/share/midolman does not exist\n",
        "Error with the options: Unrecognized option: --show\n",
    ],
)
def test_an_error_message_of_mm_dpctl_is_a_tool_error(text: str) -> None:
    parsed = mm_dpctl.parse_show(text)
    assert parsed.state == "tool_error"
    assert parsed.error


def test_an_unknown_flow_key_is_named() -> None:
    keys = "      InPort{3}\n      Recirc{7}\n        mask: Recirc{-1}\n      VLAN{x}\n"
    (flow,) = flow_parser.flows(f"1 flows\n  Flow:\n    match keys:\n{keys}    actions: empty\n    lastUsedTime: 4\n")
    assert flow["unknown"] == ["Recirc{7}", "mask: Recirc{-1}", "VLAN{x}"]
    assert (flow["keys"], flow["actions"]) == ([{"key": "InPort", "port": 3}], [])


def test_actions_that_are_not_understood_are_null_and_not_a_drop() -> None:
    (flow,) = flow_parser.flows("1 flows\n  Flow:\n    match keys: empty\n    actions: none\n    lastUsedTime: 4\n")
    assert flow["actions"] is None


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("ICMPEcho{type=0x8, code=0, id=4097}", {"key": "ICMPEcho", "type": 8, "code": 0, "id": 4097}),
        ("ICMPError{type=0x3, code=-1, data=[69, 0, -1, 127]}", {"key": "ICMPError", "type": 3, "code": 255, "data": [69, 0, 255, 127]}),
        ("ICMP{type=0xffffff80, code=-1}", {"key": "ICMP", "type": 128, "code": 255}),
        ("ICMPv6{type=255, code=128}", {"key": "ICMPv6", "type": 255, "code": 128}),
        ("VLAN{-1}", {"key": "VLAN", "tci": 65535}),
    ],
)
def test_keys_that_no_golden_dump_has_are_parsed_with_unsigned_values(text: str, expected: dict[str, Any]) -> None:
    assert flow_parser.parse_key(text) == expected
