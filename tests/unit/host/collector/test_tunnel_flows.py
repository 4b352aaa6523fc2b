# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every installed awk gives the same flow totals as the reducer of flows_info."""

from __future__ import annotations

import io
import os
import re
import shutil
import subprocess
from collections import Counter
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import sections
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser, summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import path_flows, tunnels
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands

from tests.support.hosts.shells import NORMAL_PRIORITY, REAL_PRIORITIES, Run, available_shells, with_modules_loaded

ROOT = Path(__file__).parents[4]
DUMPS = sorted((ROOT / "tests" / "golden" / "data").rglob("dump-*.txt"))
AWKS = [words for words in (["mawk"], ["gawk"], ["gawk", "--posix"], ["busybox", "awk"], ["original-awk"]) if shutil.which(words[0])]

# A fake mm-dpctl that prints the contents of $DATA and logs its arguments.
TOOL = """#!/bin/sh
echo "$(nice) $*" >>"$DATA/calls"
case " $* " in
*" --timeout 5 "*show*) cat "$DATA/show" ;;
*dump*) cat "$DATA/dump" ;;
esac
"""


def approx(number: int) -> object:
    return number if abs(number) < 2**53 else pytest.approx(number, rel=1e-12)


def run_tunnel_flows(awk: list[str], text: bytes, directory: Path) -> tunnels.TunnelFlows:
    """Run the tunnel_flows shell function on a dump with this awk, and parse its output."""
    (directory / "awk").write_text(f'#!/bin/sh\nexec {" ".join([shutil.which(awk[0]) or "", *awk[1:]])} "$@"\n')
    (directory / "awk").chmod(0o755)
    script = f"{NORMAL_PRIORITY}{sections()['tunnel_flows']}tunnel_flows 400017 '#1 #2 #3 '\n"
    environment = {**os.environ, "PATH": f"{directory}:{os.environ['PATH']}"}
    ran = subprocess.run(["sh", "-c", script], input=text, capture_output=True, check=True, env=environment)
    assert ran.stderr == b""
    parsed = tunnels.parse_tunnel_flows(ran.stdout.decode())
    assert parsed.state == "ok"
    return parsed.data


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
def test_the_sums_are_those_of_flows_info(awk: list[str], tmp_path: Path) -> None:
    assert DUMPS
    for path in DUMPS:
        text = path.read_bytes()
        for part in (text, b"".join(text.splitlines(keepends=True)[:-7])):
            known = summary.reduce(io.BytesIO(part), keep=10**6)
            found = run_tunnel_flows(awk, part, tmp_path)
            assert (found["seen"], found["announced"], found["at_ms"]) == (known["flows"], known["announced"], 4_000_170), path
            peers = {(one["address"], one["direction"]): (one["flows"], one["packets"], one["bytes"]) for one in found["peers"]}
            # The numbers of awk are exact up to 2 ** 53; some of these dumps were made up with larger ones.
            assert peers == {
                (one["address"], one["direction"]): (one["flows"], approx(one["packets"]), approx(one["bytes"]))
                for one in known["tunnel_peers"]
            }, path


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_flows_that_lead_nowhere(awk: list[str], generation: str, tmp_path: Path) -> None:
    path = ROOT / f"tests/golden/data/{generation}/dump-06.txt"
    expected: Counter[tuple[int, str]] = Counter()
    for flow in flow_parser.flows(path.read_text().partition("\n")[2]):
        row = path_flows.traffic_of(flow)
        expected.update({(port, "gone"): flow["packets"] for port in row["out_ports"] if port not in (1, 2, 3)})
        if not flow["actions"] and not row["tunnel_from"]:
            expected[row["in_port"], "drops"] += flow["packets"]
    assert {kind for _port, kind in +expected} == {"drops", "gone"}
    assert (
        Counter({(one["port"], one["kind"]): one["packets"] for one in run_tunnel_flows(awk, path.read_bytes(), tmp_path)["losses"]})
        == expected
    )


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_dropped_tunnel_packets_by_key(awk: list[str], generation: str, tmp_path: Path) -> None:
    path = ROOT / f"tests/golden/data/{generation}/dump-06.txt"
    expected: Counter[int] = Counter()
    for text in re.split(r"(?m)^(?=  Flow)", path.read_text())[1:]:
        [flow] = flow_parser.flows(text)
        key = re.search(r"(?:tun_id|TunnelKey)=([0-9]+)", text)
        if key and not flow["actions"] and path_flows.traffic_of(flow)["tunnel_from"]:
            expected[int(key[1])] += flow["packets"]
    assert +expected
    assert {one["key"]: one["packets"] for one in run_tunnel_flows(awk, path.read_bytes(), tmp_path)["key_drops"]} == +expected


@pytest.mark.parametrize(("flows", "calls"), [("200", 2), ("0", 1), ("100001", 1), ("1300000", 1)])
@pytest.mark.parametrize("shell", available_shells())
def test_too_many_flows_are_left_alone(shell: str, flows: str, calls: int, tmp_path: Path) -> None:
    (command,) = [one for one in load_commands([ROOT / "roles/overlay/commands.yml"]) if one.id == "overlay.datapath"]
    golden = ROOT / "tests/golden/data/v5"
    (tmp_path / "mm-dpctl").write_text(TOOL)
    (tmp_path / "mm-dpctl").chmod(0o755)
    (tmp_path / "show").write_text(f"Name: midonet\nIndex: 5\nStats:\n  Flows  {flows}\n  Hits   1\n")
    (tmp_path / "dump").write_bytes((golden / "dump-06.txt").read_bytes())
    show = with_modules_loaded(command)
    run = Run([show], shell, path=f"{tmp_path}:{os.environ['PATH']}", env={"DATA": str(tmp_path)}, prefix=REAL_PRIORITIES)
    output = run.outputs[command.id]
    assert (output.state, output.stderr) == ("ok", "")
    shown, _unused, sums = output.stdout.partition("### tunnels\n")
    assert shown == (tmp_path / "show").read_text()
    assert sums.startswith("200 of 200 flows at " if calls == 2 else f"0 of {flows} flows at 0\n")
    asked = (tmp_path / "calls").read_text().splitlines()
    assert len(asked) == calls
    assert (asked[-1].split()[0] == "19") == (calls == 2)
    assert run.left == []


@pytest.mark.parametrize("generation", ["2015.06", "v5"])
@pytest.mark.parametrize("name", ["overlay", "vtep", "recirc", "fip64"])
def test_only_the_overlay_leads_to_peers(generation: str, name: str, tmp_path: Path) -> None:
    """Hardware VTEPs, recirculation and NAT64 have addresses in no tunnel zone, and that is no fault."""
    (command,) = [one for one in load_commands([ROOT / "roles/overlay/commands.yml"]) if one.id == "overlay.datapath"]
    dump = (ROOT / f"tests/golden/data/{generation}/dump-06.txt").read_text()
    ports = {int(port) for port in re.findall(r"SetKey\{Tunnel.*\n +Output\{\w+=(\d+)", dump)}
    (tmp_path / "mm-dpctl").write_text(TOOL)
    (tmp_path / "mm-dpctl").chmod(0o755)
    (tmp_path / "show").write_text("  Flows  200\n" + "".join(f"Port #{port} 'tnvxlan-{name}' VXLan Stats{{}}\n" for port in ports))
    (tmp_path / "dump").write_text(dump)
    show = with_modules_loaded(command)
    output = Run([show], available_shells()[0], path=f"{tmp_path}:{os.environ['PATH']}", env={"DATA": str(tmp_path)}).outputs[command.id]
    peers = tunnels.parse_tunnel_flows(output.stdout.partition("### tunnels\n")[2]).data["peers"]
    assert {one["direction"] for one in peers} == ({"from", "to"} if name == "overlay" else {"from"})


@pytest.mark.parametrize("release", ["2015.06", "5.6.0"])
def test_the_flows_of_a_connectivity_test_are_not_summed(release: str, tmp_path: Path) -> None:
    dump = max((path.read_bytes() for path in ROOT.glob(f"tests/recorded/agent-{release}/dpctl/dump*")), key=len)
    of_vms = run_tunnel_flows(AWKS[0], dump, tmp_path)
    of_test = run_tunnel_flows(AWKS[0], re.sub(rb"rc=(?:\w\w:){3}", b"rc=d2:a6:7e:", dump), tmp_path)
    assert of_vms["peers"] and not of_test["peers"]
    assert of_test["seen"] == of_vms["seen"]
