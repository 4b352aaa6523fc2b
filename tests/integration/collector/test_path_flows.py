# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the flows between two VMs, selected by awk on the host and parsed into facts, match those in the whole dump."""

from __future__ import annotations

import re
import shutil
from collections import Counter
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_fields, flow_parser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import path_flows

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import path_with_fakes, run_command, with_modules_loaded

COMMAND = with_modules_loaded(COMMANDS["overlay.path"])
DUMPS = {generation: (ROOT / f"tests/golden/data/{generation}/dump-06.txt").read_text() for generation in ("2015.06", "v5")}
PINGS = (ROOT / "tests/recorded/agent-5.6.0/dpctl/dump.pings.txt").read_text()
PEER = "10.0.3.13"  # the source of some tunnel flows in DUMPS
IPV4 = 0x0800


def sample_twice(tmp_path: Path, dumps: list[str], fakes: dict[str, str] | None = None, **params: Any) -> tuple[Any, dict[str, Any]]:
    """Run overlay.path without its pause, while mm-dpctl prints one of the dumps at each call. Return its output and the host's facts."""
    for number, text in enumerate(dumps, 1):
        (tmp_path / f"dump{number}").write_text(text)
    programs = {
        "mm-dpctl": f'echo >>"$0.calls"; cat {tmp_path}/dump$(wc -l <"$0.calls")',
        "sleep": f'[ "$1" = 5 ] || exec {shutil.which("sleep")} "$@"',
        **(fakes or {}),
    }
    defaults = {"path_from": "192.0.2.1", "path_to": "192.0.2.2", "path_peers": PEER, "path_dump": "yes"}
    output = run_command(COMMAND, path=path_with_fakes(tmp_path, programs), params=defaults | params)
    return output, facts.build({("overlay.path", 2): output}, {"name": "c1", "groups": ["compute"], "state": "complete"})


def path_facts_of(tmp_path: Path, dumps: list[str], **options: Any) -> Any:
    """Return the path_flows facts of a host whose mm-dpctl prints these dumps, one at each call."""
    _output, host_facts = sample_twice(tmp_path, dumps, **options)
    return host_facts["path_flows"]


def flows_in(dump: str) -> list[dict[str, Any]]:
    return flow_parser.flows(dump.partition("\n")[2])


def with_two_more_packets(dump: str) -> str:
    """Return the dump after every flow has carried two more packets."""
    return re.sub(r"packets=([0-9]+)", lambda counter: f"packets={int(counter[1]) + 2}", dump)


def with_any_source(dump: str) -> str:
    """Return the dump with the source address wildcarded in the flows that come out of tunnels."""
    return dump.replace("KeyIPv4{src=255.255.255.255, dst=0.0.0.0", "KeyIPv4{src=0.0.0.0, dst=0.0.0.0")


def ipv4_flows_in(dump: str) -> list[tuple[str, str, int]]:
    """List (source, destination, packets) for each IPv4 flow that has carried packets."""
    rows = []
    for flow in flows_in(dump):
        endpoints = flow_fields.FlowEndpoints(flow)
        if endpoints.ethertype == IPV4 and flow["packets"] > 0:
            addresses = {side: value for kind, side, value in endpoints.printed_values if kind == "address"}
            rows.append((addresses["src"], addresses["dst"], flow["packets"]))
    return rows


@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_the_host_selects_the_flows_between_two_vms_in_both_directions(generation: str, tmp_path: Path) -> None:
    dump = DUMPS[generation]
    flows = ipv4_flows_in(dump)
    sender, receiver, _packets = max(flows, key=lambda flow: flow[2])
    expected_packets = sum(packets for source, destination, packets in flows if {source, destination} == {sender, receiver})
    ends = {"path_from": [sender, "fa:16:3e:99:99:99"], "path_to": [receiver], "path_peers": ["192.0.2.9"]}
    output, host_facts = sample_twice(tmp_path, [dump, dump], **ends)
    assert (output.state, output.stderr) == ("ok", "")
    assert host_facts["about"]["path_flows"]["state"] == "known"
    selected = host_facts["path_flows"]["flows"]
    assert sum(flow["packets"] for flow in selected) == expected_packets
    assert {flow["more"] for flow in selected} == {0}, "no flow has grown between the samples"


def test_the_drops_of_a_child_qdisc_are_not_counted_twice(tmp_path: Path) -> None:
    """Each qdisc of the fake tc has dropped one more packet at each call. A parent's counter includes its child's."""
    qdiscs = ("htb 1: dev lo root refcnt 2", "pfifo 2: dev lo parent 1:1", "clsact ffff: dev lo parent ffff:fff1")
    listing = "".join(f"qdisc {qdisc}\n Sent 0 bytes 0 pkt (dropped $n, overlimits 0 requeues 0)\n" for qdisc in qdiscs)
    tc = f'echo >>"$0.calls"\nn=$(wc -l <"$0.calls")\necho "{listing}"'
    counters = path_facts_of(tmp_path, [PINGS, PINGS], fakes={"tc": tc})["counters"]
    [loopback] = [row for row in counters if row["link"] == "lo"]
    assert loopback.items() >= {"dropped_in": 0, "dropped_out": 1, "filtered": 1}.items()  # from the root qdisc, and from clsact


@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_a_wildcard_flow_from_the_peers_tunnel_is_selected_for_any_vm(generation: str, tmp_path: Path) -> None:
    """The traced addresses occur in no flow, so only the flows from PEER that match any source and protocol are selected."""
    dump = with_any_source(DUMPS[generation])
    flows = path_facts_of(tmp_path, [dump, dump])["flows"]
    assert {(flow["tunnel_from"], flow["protocol"]) for flow in flows} == {(PEER, None)}
    assert not any(flow["sources"] for flow in flows)


@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_the_deltas_of_all_flows_are_summed_by_port(generation: str, tmp_path: Path) -> None:
    dump = DUMPS[generation]
    expected: Counter[tuple[int, str]] = Counter()
    for traffic in map(path_flows.traffic_of, flows_in(dump)):
        expected[traffic["in_port"], "received"] += 2
        for port in traffic["out_ports"]:
            expected[port, "sent"] += 2
    ports = path_facts_of(tmp_path, [dump, with_two_more_packets(dump)])["ports"]
    assert {(port["number"], side): port[side] for port in ports for side in ("received", "sent") if port[side]} == expected


@pytest.mark.parametrize(
    ("path_dump", "reason"), [("no", ""), ("yes", "overlay.path: the flows could not be read twice")], ids=["not wanted", "empty dumps"]
)
def test_interface_counters_are_sampled_even_without_flows(path_dump: str, reason: str, tmp_path: Path) -> None:
    path_facts = path_facts_of(tmp_path, ["", ""], path_dump=path_dump)
    assert (path_facts["flows"], path_facts["unread"]) == (None, reason)
    assert path_facts["counters"] and len(path_facts["window"]) == 2
    assert (tmp_path / "mm-dpctl.calls").exists() == (path_dump == "yes")


def test_the_deltas_of_all_flows_are_summed_by_tunnel_key(tmp_path: Path) -> None:
    """Two of the recorded flows send into a tunnel, each with its own key."""
    path_facts = path_facts_of(tmp_path, [PINGS, with_two_more_packets(PINGS)])
    assert path_facts["tunnel_keys"] == [{"key": 1849502, "sent": 2}, {"key": 7, "sent": 2}]


def test_a_total_that_falls_because_flows_expired_is_not_new_traffic(tmp_path: Path) -> None:
    """The second dump has half the flows of the first. "more" is the number of packets that a flow has gained between them."""
    dump = with_any_source(DUMPS["v5"])
    every_flow_twice = dump + dump.partition("\n")[2]
    assert {flow["more"] for flow in path_facts_of(tmp_path, [every_flow_twice, dump])["flows"]} == {0}


@pytest.mark.parametrize("cut", [0, 1], ids=["first dump", "second dump"])
def test_a_dump_that_was_cut_off_is_not_compared(cut: int, tmp_path: Path) -> None:
    """Flows that the first dump lacks would count as new traffic, and those that the second lacks as none."""
    dumps = [PINGS, PINGS]
    dumps[cut] = dumps[cut].rpartition("  Flow\n")[0]
    path_facts = path_facts_of(tmp_path, dumps)
    assert (path_facts["flows"], path_facts["unread"]) == (None, "overlay.path: a dump of the flows was cut off")
    assert path_facts["counters"]
