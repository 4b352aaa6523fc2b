# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the flows between two VMs, selected by awk on the host and parsed into facts, match those in the whole dump."""

from __future__ import annotations

import os
import re
import shutil
from collections import Counter
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_fields, flow_parser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import path_flows
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands

from tests.support.hosts.shells import Run, with_modules_loaded

ROOT = Path(__file__).parents[4]
(COMMAND,) = [with_modules_loaded(one) for one in load_commands([ROOT / "roles/overlay/commands.yml"]) if one.id == "overlay.path"]


@pytest.mark.slow
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_flows_between_two_vms(generation: str, tmp_path: Path) -> None:
    dump = ROOT / "tests/golden/data" / generation / "dump-06.txt"
    (tmp_path / "mm-dpctl").write_text(f"#!/bin/sh\ncat '{dump}'\n")
    (tmp_path / "mm-dpctl").chmod(0o755)
    # One more drop at each call. A child qdisc's drops are also counted by its parent.
    qdiscs = ("htb 1: dev lo root refcnt 2", "pfifo 2: dev lo parent 1:1", "clsact ffff: dev lo parent ffff:fff1")
    listing = "".join(f"qdisc {one}\n Sent 0 bytes 0 pkt (dropped $n, overlimits 0 requeues 0)\n" for one in qdiscs)
    (tmp_path / "tc").write_text(f'#!/bin/sh\necho >>"$0.calls"\nn=$(wc -l <"$0.calls")\necho "{listing}"\n')
    (tmp_path / "tc").chmod(0o755)
    # The pause between the samples is left out.
    (tmp_path / "sleep").write_text(f'#!/bin/sh\n[ "$1" = 5 ] || exec {shutil.which("sleep")} "$@"\n')
    (tmp_path / "sleep").chmod(0o755)
    ends = [
        (addresses["src"], addresses["dst"], flow["packets"])
        for flow in flow_parser.flows(dump.read_text().partition("\n")[2])
        for view in [flow_fields.FlowEndpoints(flow)]
        if view.ethertype == 0x0800 and flow["packets"] > 0
        for addresses in [{side: value for kind, side, value in view.printed_values if kind == "address"}]
    ]
    one, other, _packets = max(ends, key=lambda end: end[2])
    params = {"path_from": [one, "fa:16:3e:99:99:99"], "path_to": [other], "path_peers": ["192.0.2.9"], "path_dump": "yes"}
    run = Run([COMMAND], path=f"{tmp_path}:{os.environ['PATH']}", params=params)
    output = run.outputs["overlay.path"]
    assert (output.state, output.stderr) == ("ok", "")
    found = facts.build({("overlay.path", 2): output}, {"name": "c1", "groups": ["compute"], "state": "complete"})
    assert found["about"]["path_flows"]["state"] == "known"
    path_facts = found["path_flows"]
    assert path_facts is not None
    expected = {(one, other), (other, one)}
    assert sum(flow["packets"] for flow in path_facts["flows"]) == sum(packets for *end, packets in ends if tuple(end) in expected)
    assert {flow["more"] for flow in path_facts["flows"]} == {0}
    assert [(one["dropped_in"], one["dropped_out"], one["filtered"]) for one in path_facts["counters"] if one["link"] == "lo"] == [
        (0, 1, 1)
    ]


@pytest.mark.slow
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_a_flow_from_a_tunnel_is_shared_by_all_addresses(generation: str, tmp_path: Path) -> None:
    dump = (ROOT / f"tests/golden/data/{generation}/dump-06.txt").read_text()
    shared = dump.replace("KeyIPv4{src=255.255.255.255, dst=0.0.0.0", "KeyIPv4{src=0.0.0.0, dst=0.0.0.0")
    path_facts = sampled(tmp_path, [shared, shared])
    assert path_facts is not None
    assert {(flow["tunnel_from"], flow["protocol"], *flow["sources"]) for flow in path_facts["flows"]} == {("10.0.3.13", None)}


def sampled(tmp_path: Path, dumps: list[str], dump: str = "yes") -> Any:
    """Return the facts of a host whose mm-dpctl prints these texts, one at each call."""
    for number, text in enumerate(dumps, 1):
        (tmp_path / f"dump{number}").write_text(text)
    mm_dpctl = f'echo >>"$0.calls"; cat {tmp_path}/dump$(wc -l <"$0.calls")'
    for name, text in (("mm-dpctl", mm_dpctl), ("sleep", f'[ "$1" = 5 ] || exec {shutil.which("sleep")} "$@"')):
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    params = {"path_from": "192.0.2.1", "path_to": "192.0.2.2", "path_peers": "10.0.3.13", "path_dump": dump}
    output = Run([COMMAND], path=f"{tmp_path}:{os.environ['PATH']}", params=params).outputs["overlay.path"]
    return facts.build({("overlay.path", 2): output}, {"name": "c1", "groups": ["compute"], "state": "complete"})["path_flows"]


@pytest.mark.slow
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_the_deltas_of_all_flows_are_summed_by_port(generation: str, tmp_path: Path) -> None:
    dump = (ROOT / f"tests/golden/data/{generation}/dump-06.txt").read_text()
    grown = re.sub(r"packets=([0-9]+)", lambda found: f"packets={int(found[1]) + 2}", dump)
    rows = [path_flows.traffic_of(flow) for flow in flow_parser.flows(dump.partition("\n")[2])]
    expected = Counter((row["in_port"], "received") for row in rows) + Counter((port, "sent") for row in rows for port in row["out_ports"])
    ports = sampled(tmp_path, [dump, grown])["ports"]
    assert {(one["number"], side): one[side] / 2 for one in ports for side in ("received", "sent") if one[side]} == expected


@pytest.mark.slow
@pytest.mark.parametrize(("dump", "unread"), [("no", ""), ("yes", "overlay.path: the flows could not be read twice")])
def test_counters_are_read_without_flows(dump: str, unread: str, tmp_path: Path) -> None:
    path_facts = sampled(tmp_path, ["", ""], dump)
    assert (path_facts["flows"], path_facts["unread"], len(path_facts["window"]), bool(path_facts["counters"])) == (None, unread, 2, True)
    assert (tmp_path / "mm-dpctl.calls").exists() == (dump == "yes")


@pytest.mark.slow
def test_the_deltas_of_all_flows_are_summed_by_tunnel_key(tmp_path: Path) -> None:
    dump = (ROOT / "tests/recorded/agent-5.6.0/dpctl/dump.pings.txt").read_text()
    grown = re.sub(r"packets=([0-9]+)", lambda found: f"packets={int(found[1]) + 2}", dump)
    assert sampled(tmp_path, [dump, grown])["tunnel_keys"] == [{"key": 1849502, "sent": 2}, {"key": 7, "sent": 2}]


def test_what_is_left_of_a_fallen_total_is_not_new(tmp_path: Path) -> None:
    dump = (ROOT / "tests/golden/data/v5/dump-06.txt").read_text()
    shared = dump.replace("KeyIPv4{src=255.255.255.255, dst=0.0.0.0", "KeyIPv4{src=0.0.0.0, dst=0.0.0.0")
    every_flow_twice = shared + shared.partition("\n")[2]
    assert {flow["more"] for flow in sampled(tmp_path, [every_flow_twice, shared])["flows"]} == {0}


@pytest.mark.parametrize("cut", [0, 1])
def test_a_dump_that_was_cut_off_is_not_compared(cut: int, tmp_path: Path) -> None:
    """Flows that the first dump lacks would count as new traffic, and those that the second lacks as none."""
    dumps = 2 * [(ROOT / "tests/recorded/agent-5.6.0/dpctl/dump.pings.txt").read_text()]
    dumps[cut] = dumps[cut].rpartition("  Flow\n")[0]
    path_facts = sampled(tmp_path, dumps)
    assert (path_facts["flows"], path_facts["unread"]) == (None, "overlay.path: a dump of the flows was cut off")
    assert path_facts["counters"]
