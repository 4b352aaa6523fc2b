# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The flow reducer on huge dumps, on dumps that are cut anywhere, and with every filter value."""

from __future__ import annotations

import io
import re
import subprocess
import sys

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import CRITERIA

from tests.support import ROOT
from tests.support.hosts import flow_reference
from tests.support.hosts.golden_dumps import (
    DUMPS,
    GOLDEN_DATA,
    SMALL_DUMPS,
    counters_of,
    dump_id,
    filtered,
    in_reference_format,
    searchable_values,
    truth_of,
)


def cut_offsets(data):
    """Return the offset of every line end, and of every seventh byte in one line of each kind."""
    lines = list(re.finditer(rb".*\n", data))
    one_of_each_kind = {re.sub(rb"\b[0-9a-f]+\b", b"0", line[0]): line for line in lines}.values()
    return {line.end() for line in lines} | {end for line in one_of_each_kind for end in range(*line.span(), 7)}


@pytest.mark.parametrize("data", SMALL_DUMPS, ids=range(len(SMALL_DUMPS)))
def test_a_dump_that_is_cut_anywhere_is_read_like_the_reference_and_marked_incomplete(data):
    for end in sorted(cut_offsets(data)):
        cut = data[:end]
        result = summary.reduce(io.BytesIO(cut), keep=10**9)
        assert in_reference_format(result) == flow_reference.summary(cut), end
        assert result["complete"] is (result["flows"] == result["announced"] and cut.endswith(b"\n")), end
        assert bool(result["note"]) is not result["complete"]


@pytest.mark.parametrize("name", ["2015.06/dump-06.txt", "v5/dump-06.txt"])
def test_sums_are_exact_however_large(name):
    """Sums are exact for a full batch of the fast path's largest counters, and for larger counters."""
    # The first flow that has counters, from its heading to the second line after them.
    flow = re.search(rb"  Flow:?\n(?:(?!  Flow)[^\n]*\n)*?[^\n]*packets=[^\n]*\n[^\n]*\n[^\n]*\n", (GOLDEN_DATA / name).read_bytes())[0]
    assert summary.reduce(io.BytesIO(flow))["flows"] == 1
    template = re.sub(rb"packets=[0-9]+, bytes=[0-9]+", b"packets=%d, bytes=%d", flow)
    largest_fast = 10**11 - 1
    counters = [largest_fast] * (summary._FLOWS_PER_FLUSH + 100) + [10**12 - 3, 2**63 - 1, largest_fast]
    result = summary.reduce(io.BytesIO(b"%d flows\n" % len(counters) + b"".join(template % (value, value) for value in counters)))
    assert result["complete"] and result["flows"] == len(counters)
    assert result["bytes"] == result["packets"] == sum(counters)
    assert [port["bytes"] for port in result["in_ports"]] == [sum(counters)]


def test_ports_beyond_the_limit_are_summed_as_others():
    """Each of 30,000 flows has its own ports, and one byte more than the flow before it."""
    head = b"    match keys:\n      Ethernet{src=00:00:00:00:00:01, dst=00:00:00:00:00:02}\n      EtherType{0x800}\n    actions: \n"
    parts = [b"30000 flows\n"]
    for port in range(30000):
        parts.append(b"  Flow:\n" + head.replace(b"      Ethernet", b"      InPort{%d}\n      Ethernet" % port))
        parts.append(b"      Output{port=%d}\n    stats: FlowStats{packets=1, bytes=%d}\n    lastUsedTime: 5\n" % (port, port + 1))
    result = summary.reduce(io.BytesIO(b"".join(parts)), keep=100)
    assert result["flows"] == 30000
    for table in ("in_ports", "out_ports"):
        assert len(result[table]) == 100
        assert result["others"][table]["flows"] == 29900
        assert sum(row["bytes"] for row in result[table]) + result["others"][table]["bytes"] == result["bytes"]
    assert [flow["bytes"] for flow in result["top"]] == list(range(30000, 29990, -1))  # the ten largest flows


NONSENSE = (b"x", b"\n", b"  Flow:\n", b"{", b"    match keys:\n", b"\x1b[", b"      SetKey{", b"  Flow:\n    match keys:\n")


@pytest.mark.parametrize("piece", NONSENSE)
def test_three_megabytes_of_nonsense_are_read_to_the_end(piece):
    """At this size, a reducer that takes quadratic time would not finish."""
    data = b"5 flows\n  Flow:\n" + piece * (3_000_000 // len(piece))
    result = summary.reduce(io.BytesIO(data))
    assert result["complete"] is False


MEASURE = """
import io, resource, sys
sys.path.insert(0, {build!r})
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
class Repeated(io.RawIOBase):
    def __init__(self, data, times):
        self.data, self.left, self.buffer = data, times, b""
    def read(self, size=-1):
        while len(self.buffer) < size and self.left:
            self.left -= 1
            self.buffer += self.data
        piece, self.buffer = self.buffer[:size], self.buffer[size:]
        return piece
data = open({path!r}, "rb").read().split(b"\\n", 1)[1]
result = summary.reduce(Repeated(data, {times}))
assert result["flows"] == 200 * {times}, result
print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)
"""


@pytest.mark.parametrize("name", ["2015.06/dump-06.txt", "v5/dump-06.txt"])
def test_memory_does_not_grow_with_the_number_of_flows(name):
    """A separate process reads a dump of 200 flows, repeated 50 or 1,000 times."""

    def peak_memory(times):
        code = MEASURE.format(build=str(ROOT / ".build"), path=str(GOLDEN_DATA / name), times=times)
        return int(subprocess.run([sys.executable, "-c", code], check=True, capture_output=True, text=True).stdout)

    assert peak_memory(1000) <= 1.1 * peak_memory(50)


def values_to_try(criterion, flows):
    """Return about eight of the values that the flows have, and for addresses also the likely false matches of a byte search."""
    values = sorted({value for _flow, searchable in flows for value in searchable[criterion]})
    tunnel_sources = sorted({key["ipv4_src"] for flow, _searchable in flows for key in flow["keys"] if key["key"] == "Tunnel"})
    return values[:: 1 + len(values) // 8] + (tunnel_sources[:5] if criterion in ("address", "src", "dst") else [])


@pytest.mark.parametrize("path", DUMPS, ids=dump_id)
def test_a_filter_finds_exactly_the_flows_that_have_its_value(path):
    data = path.read_bytes()
    versions = [data, data.replace(b"\n", b"\r\n")] if len(data) < 50_000 else [data]
    shows_sctp = b"FlowMatch" not in data  # 5.x prints no ports of SCTP
    flows = [(flow, searchable_values(flow, shows_sctp)) for flow in truth_of(path)["flows"]]
    for criterion, _kind, _sides in CRITERIA:
        for value in values_to_try(criterion, flows):
            expected = [flow for flow, searchable in flows if value in searchable[criterion]]
            for version in versions:
                result = filtered(version, **{criterion: value})
                assert list(map(counters_of, result["matches"])) == list(map(counters_of, expected)), (criterion, value)
                assert (result["matched"], result["flows"]) == (len(expected), len(flows))
                assert result["bytes"] == sum(flow["bytes"] for flow in expected)
                assert result["complete"] is True
