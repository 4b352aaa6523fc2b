# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the reducer with the reference implementation and with known totals, on genuine and damaged dumps."""

from __future__ import annotations

import io
from collections import Counter, defaultdict

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser, layouts, summary
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts import flow_reference
from tests.support.hosts.golden_dumps import DUMPS, GOLDEN_DATA, SMALL_DUMPS, dump_id, reduced, truth_of, without_masks


class Trickle(io.BytesIO):
    """A stream that returns short reads."""

    def read(self, size=-1):
        return super().read(min(size, 4099) if size and size > 0 else size)


@pytest.mark.parametrize("path", DUMPS, ids=dump_id)
def test_a_genuine_dump_has_the_totals_of_its_expected_json(path):
    truth = truth_of(path)
    flows = truth["flows"]
    result = summary.reduce(io.BytesIO(path.read_bytes()), keep=10**9)
    assert result.items() >= {"announced": truth["flow_count"], "flows": len(flows), "complete": True, "note": ""}.items()
    assert result.items() >= {"unknown_lines": 0, "unknown_flows": 0, "unknown": []}.items()
    assert result["packets"] == sum(flow["packets"] for flow in flows)
    assert result["bytes"] == sum(flow["bytes"] for flow in flows)
    assert result["never_used"] == sum(flow["last_used_ms"] == 0 for flow in flows)
    largest = sorted((flow["bytes"] for flow in flows if flow["bytes"] > 0), reverse=True)[:10]
    assert [flow["bytes"] for flow in result["top"]] == largest


def key_field(flow, kind, field):
    """Return a field of an expected flow's key of this kind, or None if it has no such key."""
    return next((key[field] for key in flow["keys"] if key["key"] == kind), None)


def rows_of(flow):
    """Return the rows in which an expected flow counts, by table."""
    in_port, tunnel_source = key_field(flow, "InPort", "port"), key_field(flow, "Tunnel", "ipv4_src")
    set_keys = [action["key"] for action in flow["actions"] if action["action"] == "SetKey"]
    sent_to = {(key["ipv4_dst"], "to") for key in set_keys if key["key"] == "Tunnel"}
    return {
        "in_ports": {in_port},
        "out_ports": {action["port"] for action in flow["actions"] if action["action"] == "Output"},
        "drops": set() if flow["actions"] else {in_port},
        "tunnel_peers": sent_to | ({(tunnel_source, "from")} if tunnel_source else set()),
    }


@pytest.mark.parametrize("path", DUMPS, ids=dump_id)
def test_a_genuine_dump_has_the_totals_by_port_and_peer_of_its_expected_json(path):
    result, flows = reduced(path.read_bytes()), truth_of(path)["flows"]
    for table in ("in_ports", "out_ports", "drops", "tunnel_peers"):
        expected = defaultdict(Counter)
        for flow in flows:
            for row in rows_of(flow)[table]:
                expected[row].update(flows=1, packets=flow["packets"], bytes=flow["bytes"])
        assert result[table] == {row: dict(totals) for row, totals in expected.items()}, table


@pytest.mark.parametrize("path", DUMPS, ids=dump_id)
@pytest.mark.parametrize("change", [bytes, without_masks], ids=["as it is", "without masks"])
@pytest.mark.parametrize("size", [97, 5000, 1 << 18])
def test_the_reducer_agrees_with_the_reference_at_any_read_size(path, change, size):
    data = change(path.read_bytes())
    assert reduced(data, size) == flow_reference.summary(data)


@pytest.mark.parametrize("path", DUMPS, ids=dump_id)
def test_every_line_of_a_flow_is_understood(path):
    data = path.read_bytes()
    for version in (data, without_masks(data), data.replace(b"\n", b"\r\n")):
        flows = flow_parser.flows(version.decode())
        assert all(flow["unknown"] == [] for flow in flows)


def test_over_nine_tenths_of_real_flows_take_the_fast_path(monkeypatch):
    """A fast-path pattern that never matched would give correct results, only slowly."""
    slowly_read_lines = []
    monkeypatch.setattr(summary.Reader, "read", lambda self, line: slowly_read_lines.append(line))
    for name in ("2015.06/dump-06.txt", "v5/dump-06.txt"):
        data = (GOLDEN_DATA / name).read_bytes()
        for version in (data, without_masks(data)) if name.startswith("2015") else (data,):
            slowly_read_lines.clear()
            summary.reduce(io.BytesIO(version * 2))
            slow_flows = sum(line.startswith(b"  Flow") for line in slowly_read_lines)
            assert slow_flows < 0.1 * version.count(b"\n  Flow") * 2, name


def test_the_layout_is_recognised_also_with_crlf_and_short_reads():
    old = (GOLDEN_DATA / "2015.06/dump-05.txt").read_bytes()
    new = (GOLDEN_DATA / "v5/dump-05.txt").read_bytes()
    for data, layout in (
        (old, layouts.LAYOUT_2015),
        (without_masks(old), layouts.LAYOUT_2014),
        (new, layouts.LAYOUT_5X),
        (b"0 flows\n", None),
    ):
        assert summary.reduce(io.BytesIO(data))["layout"] == layout
        assert summary.reduce(io.BytesIO(data.replace(b"\n", b"\r\n")))["layout"] == layout
        assert summary.reduce(Trickle(data))["layout"] == layout


LINES = sorted({line + b"\n" for text in SMALL_DUMPS for line in text.split(b"\n")[:400]})


def test_a_dump_with_more_flows_than_announced_is_complete_and_has_a_note():
    data = SMALL_DUMPS[0].replace(b"10 flows", b"8 flows")
    result = summary.reduce(io.BytesIO(data))
    assert (result["complete"], result["note"]) == (True, "the dump grew: 10 flows, 8 were announced")


DAMAGE = st.tuples(
    st.integers(0, 10**6),
    st.sampled_from(["replace", "insert", "delete", "line", "drop", "cut"]),
    st.binary(max_size=3),
    st.sampled_from(LINES),
)


def damaged(data, damage) -> bytes:
    """Apply each of the edits in `damage` to the dump."""
    data = bytearray(data)
    for place, kind, new_bytes, line in damage:
        at = place % (len(data) + 1)
        start = data.rfind(b"\n", 0, at) + 1
        if kind == "replace":
            data[at : at + len(new_bytes)] = new_bytes
        elif kind == "insert":
            data[at:at] = new_bytes
        elif kind == "delete":
            del data[at : at + len(new_bytes)]
        elif kind == "line":
            data[start:start] = line
        elif kind == "drop":
            del data[start : data.find(b"\n", start) + 1]
        else:
            del data[max(at, len(data) // 2) :]
    return bytes(data)


@given(st.sampled_from(SMALL_DUMPS), st.lists(DAMAGE, max_size=6), st.sampled_from([64, 1000, 1 << 18]))
def test_damaged_dumps_are_read_as_the_reference_reads_them(data, damage, size):
    data = damaged(data, damage)
    assert reduced(data, size) == flow_reference.summary(data)


@given(st.sampled_from(SMALL_DUMPS), st.lists(DAMAGE, max_size=6))
def test_damaged_flows_are_read_in_full_without_an_error(data, damage):
    flow_parser.flows(damaged(data, damage).decode("utf-8", "replace"))


@given(st.lists(st.one_of(st.sampled_from(LINES), st.binary(max_size=30)), max_size=60), st.sampled_from([64, 1 << 18]))
def test_lines_in_any_order_are_read_as_the_reference_reads_them(pieces, size):
    data = b"".join(pieces)
    assert reduced(data, size) == flow_reference.summary(data)


def test_only_five_unknown_lines_are_quoted_shortened_and_without_colours():
    data = b"3 flows\n" + b"what is this? " * 100 + b"\n" + b"\x1b[31mno\x1b[0m \xff\n" * 50
    result = summary.reduce(io.BytesIO(data))
    assert result["unknown_lines"] == 51
    assert len(result["unknown"]) == 5
    assert max(map(len, result["unknown"])) <= 200
    assert result["unknown"][1] == "no \ufffd"
