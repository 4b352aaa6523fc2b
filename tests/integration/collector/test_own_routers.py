# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how the collector queries a host's own FRR or Quagga, and that it writes no history files."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.hosts.shells import Run, available_shells, make_command, path_with_fakes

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


def run_with_fakes(tools: Path, commands: dict[str, str], shell: str = "dash", **programs: str) -> dict[str, str]:
    """Install the programs as shell scripts, run the commands, and return each command's stdout and stderr by name."""
    run = Run([make_command(name, command) for name, command in commands.items()], shell, path=path_with_fakes(tools, programs))
    return {name: output.stdout + output.stderr for name, output in run.outputs.items()}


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
def test_each_vrf_of_the_hosts_own_bgpd_is_a_router(tools: Path, vtysh: str, routers: list[str]) -> None:
    """A daemon that cannot list its VRFs is one router without a name."""
    assert run_with_fakes(tools, {"routers": "bgp_routers"}, vtysh=vtysh)["routers"].split() == routers


@pytest.mark.parametrize("router", ["vrf:", "vrf:red"])
def test_a_full_internet_table_is_not_queried_but_a_small_one_is(tools: Path, router: str) -> None:
    commands = {"routes": f"bgp_shell {router} 'show ip bgp'", "zebra": f"bgp_shell {router} 'show ip route'"}
    vtysh_with_table_size = 'case $2 in *summary) echo "RIB entries %s, using 264 MiB of memory" ;; *) echo "$2" ;; esac'
    outputs = run_with_fakes(tools, commands, vtysh=vtysh_with_table_size % 1_800_000)
    assert set(outputs.values()) == {"not queried: the table has 1800000 entries\n"}
    assert "not queried" not in str(run_with_fakes(tools, commands, vtysh=vtysh_with_table_size % 40))


@pytest.mark.parametrize("shell", available_shells())
def test_no_history_is_written(tools: Path, shell: str) -> None:
    """The fake vtysh and nodetool print the settings that decide where the real ones write their history."""
    commands = {"bgp": "bgp_shell vrf: 'show version'", "cassandra": "nodetool status"}
    outputs = run_with_fakes(tools, commands, shell, vtysh='echo "$HOME $VTYSH_HISTFILE"', nodetool='echo "$HOME $JAVA_AGENT"')
    assert outputs["bgp"].split()[:2] == ["/nonexistent", "/dev/null"]
    assert outputs["cassandra"].split()[:2] == ["/", "-Duser.home=/dev/null"]
