# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how the collector queries a host's own FRR or Quagga, and that it writes no history files."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from support import Run, available_shells, make_command

VRFS = """Type  Id     routerId          #PeersCfg  #PeersEstb  Name
             L3-VNI            RouterMAC              Interface
DFLT  0      10.0.0.1          2          2           default
             0                 00:00:00:00:00:00      unknown
 VRF  7      10.0.0.1          1          1           red
             0                 00:00:00:00:00:00      unknown

Total number of VRFs (including default): 2
"""


@pytest.fixture
def tools(tmp_path: Path) -> Iterator[Path]:
    """Yield a directory for fake tools while a process named bgpd is running."""
    sleep = shutil.which("sleep")
    assert sleep
    shutil.copy(sleep, tmp_path / "bgpd")
    with subprocess.Popen([tmp_path / "bgpd", "60"]) as daemon:
        yield tmp_path
        daemon.kill()


def run(tools: Path, commands: dict[str, str], shell: str = "dash", **programs: str) -> dict[str, str]:
    """Install the programs as shell scripts, run the commands, and return each command's stdout and stderr by name."""
    for name, text in programs.items():
        (tools / name).write_text(f"#!/bin/sh\n{text}\n")
        (tools / name).chmod(0o755)
    done = Run([make_command(name, command) for name, command in commands.items()], shell, path=f"{tools}:{os.environ['PATH']}")
    return {name: output.stdout + output.stderr for name, output in done.outputs.items()}


@pytest.mark.parametrize(
    ("vtysh", "routers"),
    [
        (f"cat <<'E'\n{VRFS}E", ["vrf:default", "vrf:red"]),
        ("echo '% Unknown command.'", ["vrf:"]),
        ("echo 'Exiting: failed to connect to any daemons.' >&2; exit 1", ["vrf:"]),
        (":", []),
    ],
    ids=["frr", "quagga", "nothing runs", "no router"],
)
def test_routers_of_a_daemon(tools: Path, vtysh: str, routers: list[str]) -> None:
    assert run(tools, {"routers": "bgp_routers"}, vtysh=vtysh)["routers"].split() == routers


@pytest.mark.parametrize("router", ["vrf:", "vrf:red"])
def test_a_table_of_the_internet_is_not_printed(tools: Path, router: str) -> None:
    commands = {"routes": f"bgp_shell {router} 'show ip bgp'", "zebra": f"bgp_shell {router} 'show ip route'"}
    summary = 'case $2 in *summary) echo "RIB entries %s, using 264 MiB of memory" ;; *) echo "$2" ;; esac'
    said = run(tools, commands, vtysh=summary % 1_800_000)
    assert set(said.values()) == {"not queried: the table has 1800000 entries\n"}
    assert "not queried" not in str(run(tools, commands, vtysh=summary % 40))


@pytest.mark.parametrize("shell", available_shells())
def test_no_history_is_written(tools: Path, shell: str) -> None:
    commands = {"bgp": "bgp_shell vrf: 'show version'", "cassandra": "nodetool status"}
    said = run(tools, commands, shell, vtysh='echo "$HOME $VTYSH_HISTFILE"', nodetool='echo "$HOME $JAVA_AGENT"')
    assert [one.split()[:2] for one in said.values()] == [["/nonexistent", "/dev/null"], ["/", "-Duser.home=/dev/null"]]
