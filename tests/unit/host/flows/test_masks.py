# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A flow shows its first packet but carries every packet that matches its mask.

The dumps come from a real agent and from MidoNet's own classes.
"""

from __future__ import annotations

import io
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter

from tests.support import TESTS

# Flows 0 and 2 come out of tunnels, 1 and 3 are routed pings, and 4 is an ARP request for 10.0.0.12.
PINGS = (TESTS / "recorded/agent-5.6.0/dpctl/dump.pings.txt").read_bytes()
PACKETS_BY_FLOW = [46, 36, 49, 4, 37]


def matching(dump: bytes, **wanted: Any) -> dict[str, Any]:
    """Run the reducer with a filter that also matches wildcards."""
    return summary.reduce(io.BytesIO(dump), top=1000, match=FlowFilter(wildcards=True, **wanted))


@pytest.mark.parametrize("dump", [PINGS, PINGS.replace(b"\n", b"\r\n")], ids=["whole flows", "line by line"])
def test_a_flow_out_of_a_tunnel_has_no_ethertype(dump: bytes) -> None:
    totals = summary.reduce(io.BytesIO(dump))["ethertypes"]
    assert {total["ethertype"]: total["packets"] for total in totals} == {None: 46 + 49, "0x0800": 36 + 4, "0x0806": 37}


@pytest.mark.parametrize(
    ("wanted", "exact", "by_wildcard"),
    [
        ({"src": "10.0.0.12"}, [], [0, 2]),  # flows out of a tunnel may carry any packet
        ({"src": "10.0.1.13"}, [2], [0]),  # the source of flow 2's first packet
        ({"address": "10.0.0.12"}, [4], [0, 2]),
        ({"dst": "10.0.1.13", "in_port": 7}, [1], []),  # port 7 is the VM's tap, which rules out the tunnels' flows
        ({"dst_port": 22}, [], [0, 2]),
        ({"dst_port": 22, "in_port": 7}, [], []),
        ({"src_mac": "fa:16:3e:00:00:12", "out_port": 7}, [], [0, 2]),
        ({"src": "2001:db8::1"}, [], [0, 2]),
    ],
)
def test_filters_find_the_flows_that_may_carry_the_packets(wanted: dict[str, Any], exact: list[int], by_wildcard: list[int]) -> None:
    """The lists hold the numbers of the flows in PINGS. Exact matches come first."""
    result = matching(PINGS, **wanted)
    assert [PACKETS_BY_FLOW.index(flow["packets"]) for flow in result["matches"]] == exact + by_wildcard
    assert (result["matched"], result["matched_by_wildcard"], result["complete"]) == (len(exact + by_wildcard), len(by_wildcard), True)


def test_the_masks_of_2015_are_read_too() -> None:
    """A flow whose mask ignores the EtherType is summed under None, and may carry any address."""
    dumps = [path.read_bytes() for path in sorted((TESTS / "golden/data/2015.06").glob("dump-*.txt"))]
    masked = [dump for dump in dumps if b"mask: EtherType{0x0}" in dump]
    assert masked
    for dump in masked:
        totals = {total["ethertype"]: total["flows"] for total in summary.reduce(io.BytesIO(dump))["ethertypes"]}
        assert totals[None] == dump.count(b"mask: EtherType{0x0}")
        assert matching(dump, address="192.0.2.77")["matched_by_wildcard"] >= totals[None]
