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

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import (
    NORMAL_PRIORITY,
    REAL_PRIORITIES,
    Run,
    available_shells,
    path_with_fakes,
    with_modules_loaded,
)

DUMPS = sorted((ROOT / "tests" / "golden" / "data").rglob("dump-*.txt"))
AWKS = [words for words in (["mawk"], ["gawk"], ["gawk", "--posix"], ["busybox", "awk"], ["original-awk"]) if shutil.which(words[0])]

# A fake mm-dpctl that prints the contents of $DATA and logs its niceness and arguments.
FAKE_DPCTL = """echo "$(nice) $*" >>"$DATA/calls"
case " $* " in
*" --timeout 5 "*show*) cat "$DATA/show" ;;
*dump*) cat "$DATA/dump" ;;
esac"""
DATAPATH_COMMAND = with_modules_loaded(COMMANDS["overlay.datapath"])
UPTIME_CS = 400_017
EXISTING_PORTS = (1, 2, 3)


def approx(number: int) -> object:
    """Allow for rounding above 2 ** 53, where awk's numbers are no longer exact."""
    return number if abs(number) < 2**53 else pytest.approx(number, rel=1e-12)


def run_tunnel_flows(awk: list[str], text: bytes, directory: Path) -> tunnels.TunnelFlows:
    """Run the tunnel_flows shell function on a dump with this awk, and parse its output."""
    path = path_with_fakes(directory, {"awk": f'exec {" ".join([shutil.which(awk[0]), *awk[1:]])} "$@"'})
    ports = "".join(f"#{port} " for port in EXISTING_PORTS)
    script = f"{NORMAL_PRIORITY}{sections()['tunnel_flows']}tunnel_flows {UPTIME_CS} '{ports}'\n"
    finished = subprocess.run(["sh", "-c", script], input=text, capture_output=True, check=True, env={**os.environ, "PATH": path})
    assert finished.stderr == b""
    parsed = tunnels.parse_tunnel_flows(finished.stdout.decode())
    assert parsed.state == "ok"
    return parsed.data


def run_datapath_command(directory: Path, show: str, dump: str, shell: str = "dash", **options: object) -> Run:
    """Run overlay.datapath with an mm-dpctl that prints these texts."""
    (directory / "show").write_text(show)
    (directory / "dump").write_text(dump)
    return Run(
        [DATAPATH_COMMAND], shell, path=path_with_fakes(directory, {"mm-dpctl": FAKE_DPCTL}), env={"DATA": str(directory)}, **options
    )


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
@pytest.mark.parametrize("path", DUMPS, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_awk_gives_the_same_totals_by_peer_as_flows_info(awk: list[str], path: Path, tmp_path: Path) -> None:
    whole = path.read_bytes()
    without_last_lines = b"".join(whole.splitlines(keepends=True)[:-7])
    for dump in (whole, without_last_lines):
        by_reducer = summary.reduce(io.BytesIO(dump), keep=10**6)
        expected = {
            (peer["address"], peer["direction"]): (peer["flows"], approx(peer["packets"]), approx(peer["bytes"]))
            for peer in by_reducer["tunnel_peers"]
        }
        by_awk = run_tunnel_flows(awk, dump, tmp_path)
        assert (by_awk["seen"], by_awk["announced"]) == (by_reducer["flows"], by_reducer["announced"])
        assert by_awk["at_ms"] == 10 * UPTIME_CS
        assert {
            (peer["address"], peer["direction"]): (peer["flows"], peer["packets"], peer["bytes"]) for peer in by_awk["peers"]
        } == expected


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_packets_that_are_dropped_or_sent_to_a_missing_port_are_summed_by_port(awk: list[str], generation: str, tmp_path: Path) -> None:
    path = ROOT / f"tests/golden/data/{generation}/dump-06.txt"
    expected: Counter[tuple[int, str]] = Counter()
    for flow in flow_parser.flows(path.read_text().partition("\n")[2]):
        traffic = path_flows.traffic_of(flow)
        expected.update({(port, "gone"): flow["packets"] for port in traffic["out_ports"] if port not in EXISTING_PORTS})
        if not flow["actions"] and not traffic["tunnel_from"]:
            expected[traffic["in_port"], "drops"] += flow["packets"]
    assert {kind for _port, kind in +expected} == {"drops", "gone"}, "the dump must have both kinds of loss"
    losses = run_tunnel_flows(awk, path.read_bytes(), tmp_path)["losses"]
    assert Counter({(loss["port"], loss["kind"]): loss["packets"] for loss in losses}) == expected


@pytest.mark.parametrize("awk", AWKS, ids=" ".join)
@pytest.mark.parametrize("generation", ["2015.06", "v5"])
def test_dropped_tunnel_packets_are_summed_by_tunnel_key(awk: list[str], generation: str, tmp_path: Path) -> None:
    path = ROOT / f"tests/golden/data/{generation}/dump-06.txt"
    expected: Counter[int] = Counter()
    for text in re.split(r"(?m)^(?=  Flow)", path.read_text())[1:]:
        [flow] = flow_parser.flows(text)
        key = re.search(r"(?:tun_id|TunnelKey)=([0-9]+)", text)
        if key and not flow["actions"] and path_flows.traffic_of(flow)["tunnel_from"]:
            expected[int(key[1])] += flow["packets"]
    assert +expected
    assert {drops["key"]: drops["packets"] for drops in run_tunnel_flows(awk, path.read_bytes(), tmp_path)["key_drops"]} == +expected


DUMP_OF_200_FLOWS = (ROOT / "tests/golden/data/v5/dump-06.txt").read_text()
SHOW = "Name: midonet\nIndex: 5\nStats:\n  Flows  {}\n  Hits   1\n"
LOWEST_PRIORITY = "19"


@pytest.mark.parametrize("shell", available_shells())
def test_a_usual_number_of_flows_is_dumped_at_the_lowest_priority(shell: str, tmp_path: Path) -> None:
    run = run_datapath_command(tmp_path, SHOW.format(200), DUMP_OF_200_FLOWS, shell, prefix=REAL_PRIORITIES)
    [output] = run.collected.outputs
    assert (output.state, output.stderr) == ("ok", "")
    assert output.stdout.startswith(SHOW.format(200) + "### tunnels\n200 of 200 flows at ")
    _show_call, dump_call = (tmp_path / "calls").read_text().splitlines()
    assert dump_call.split()[0] == LOWEST_PRIORITY
    assert run.left == []


@pytest.mark.parametrize("flows", [0, 100_001, 1_300_000])
@pytest.mark.parametrize("shell", available_shells())
def test_a_datapath_with_no_flows_or_over_100000_is_not_dumped(shell: str, flows: int, tmp_path: Path) -> None:
    run = run_datapath_command(tmp_path, SHOW.format(flows), DUMP_OF_200_FLOWS, shell, prefix=REAL_PRIORITIES)
    [output] = run.collected.outputs
    assert (output.state, output.stderr) == ("ok", "")
    assert output.stdout.startswith(SHOW.format(flows) + f"### tunnels\n0 of {flows} flows at 0\n")
    [show_call] = (tmp_path / "calls").read_text().splitlines()
    assert show_call.split()[0] != LOWEST_PRIORITY
    assert run.left == []


@pytest.mark.parametrize("generation", ["2015.06", "v5"])
@pytest.mark.parametrize("name", ["overlay", "vtep", "recirc", "fip64"])
def test_only_packets_sent_to_the_overlay_port_count_as_sent_to_peers(generation: str, name: str, tmp_path: Path) -> None:
    """Hardware VTEPs, recirculation and NAT64 have addresses in no tunnel zone, and that is no fault."""
    dump = (ROOT / f"tests/golden/data/{generation}/dump-06.txt").read_text()
    tunnel_ports = set(re.findall(r"SetKey\{Tunnel.*\n +Output\{\w+=(\d+)", dump))
    show = "  Flows  200\n" + "".join(f"Port #{port} 'tnvxlan-{name}' VXLan Stats{{}}\n" for port in tunnel_ports)
    [output] = run_datapath_command(tmp_path, show, dump).collected.outputs
    peers = tunnels.parse_tunnel_flows(output.stdout.partition("### tunnels\n")[2]).data["peers"]
    assert {peer["direction"] for peer in peers} == ({"from", "to"} if name == "overlay" else {"from"})


@pytest.mark.parametrize("release", ["2015.06", "5.6.0"])
def test_the_flows_of_a_connectivity_test_are_not_summed(release: str, tmp_path: Path) -> None:
    """The connectivity test's source MACs begin with d2:a6:7e. The same dump is summed with and without that prefix."""
    dump = max((path.read_bytes() for path in ROOT.glob(f"tests/recorded/agent-{release}/dpctl/dump*")), key=len)
    of_vms = run_tunnel_flows(AWKS[0], dump, tmp_path)
    of_test = run_tunnel_flows(AWKS[0], re.sub(rb"rc=(?:\w\w:){3}", b"rc=d2:a6:7e:", dump), tmp_path)
    assert of_vms["peers"] and not of_test["peers"]
    assert of_test["seen"] == of_vms["seen"]
