# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters search the raw bytes of genuine dumps, and must find exactly the flows that have the value."""

from __future__ import annotations

import io

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter

from tests.support.hosts.golden_dumps import GOLDEN_DATA, counters_of, filtered, searchable_values, truth_of


@pytest.mark.parametrize("name", ["2015.06/dump-06.txt", "v5/dump-06.txt"])
def test_a_flow_must_meet_all_criteria_of_a_filter(name):
    """Every seventh flow gives one value for each criterion that applies to it."""
    data = (GOLDEN_DATA / name).read_bytes()
    flows = [(flow, searchable_values(flow, shows_sctp=True)) for flow in truth_of(GOLDEN_DATA / name)["flows"]]
    criteria = ("src", "dst", "src_mac", "dst_port", "in_port", "out_port", "tunnel_key")
    for flow, values in flows[::7]:
        wanted = {criterion: min(values[criterion], key=str) for criterion in criteria if values[criterion]}
        expected = [counters_of(other) for other, has in flows if all(value in has[criterion] for criterion, value in wanted.items())]
        assert counters_of(flow) in expected
        for read_size in (97, 3000, 1 << 18):
            assert list(map(counters_of, filtered(data, read_size, **wanted)["matches"])) == expected
    assert filtered(data, src="10.0.0.1", in_port=3, address="1.2.3.4")["matched"] == 0


def test_with_a_filter_the_totals_cover_only_the_matches():
    data = (GOLDEN_DATA / "v5/dump-06.txt").read_bytes()
    result = filtered(data, in_port=3)
    assert [entry["port"] for entry in result["in_ports"]] == [3]
    assert result["in_ports"][0]["flows"] == result["matched"] == len(result["matches"])
    assert result["top"] == []


def test_top_limits_the_matches_that_are_listed_but_not_their_count():
    data = (GOLDEN_DATA / "v5/dump-06.txt").read_bytes()
    result = summary.reduce(io.BytesIO(data), top=2, match=FlowFilter(in_port=3))
    assert len(result["matches"]) == 2 < result["matched"]


@pytest.mark.parametrize(
    ("wanted", "problem"),
    [
        ({"address": "10.0.0"}, "address: not an IP address: 10.0.0"),
        ({"src": "10.0.0.256"}, "src: not an IP address: 10.0.0.256"),
        ({"dst": "fe80::g"}, "dst: not an IP address: fe80::g"),
        ({"mac": "fa:16:3e"}, "mac: not a MAC address: fa:16:3e"),
        ({"port": 70000}, "port: out of range: 70000"),
        ({"tunnel_key": "x"}, "tunnel_key: not a number: x"),
        ({"colour": "red"}, "no such criterion: colour"),
    ],
)
def test_an_invalid_criterion_is_refused_in_one_line(wanted, problem):
    with pytest.raises(ValueError) as raised:
        FlowFilter(**wanted)
    assert str(raised.value) == problem


def test_a_filter_without_criteria_is_false():
    assert not FlowFilter()
    assert not FlowFilter(address=None)
