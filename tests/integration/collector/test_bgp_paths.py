# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the command that extracts one network's paths from a BGP table on the host with the parser of whole tables."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp import vtysh_rib

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import available_shells, run_command

TABLES = sorted((ROOT / "tests" / "fixtures" / "vtysh_rib").glob("*.txt"))
TEXT_TABLES = [path for path in TABLES if not path.stem.endswith(("json", "no_such_neighbor"))]
COMMAND = COMMANDS["bgp.paths"].commands["any"]


def paths_command(table: Path, network: str) -> str:
    """Return the command bgp.paths for one network, with a daemon that prints this table."""
    command = COMMAND.replace("$(bgp_routers)", "mbgp0_ns").replace("bgp_shell \"$router\" 'show ip bgp'", f"cat {table}")
    assert str(table) in command and "bgp_routers" not in command
    return f"bgp_prefix='{network.replace('/', ' ')}'\n{command}"


def paths_on_host(table: Path, network: str, shell: str = "dash") -> Any:
    """Run bgp.paths for one network, and parse its output."""
    heading, text = run_command(paths_command(table, network), shell).stdout.split("\n", 1)
    assert heading == "### mbgp0_ns"
    return vtysh_rib.parse_part(text)


def routes_to(network: str, routes: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [route for route in routes if route["network"] == network]


@pytest.mark.parametrize("path", TEXT_TABLES, ids=lambda path: path.stem)
def test_the_host_extracts_the_same_paths_as_the_parser_of_the_whole_table(path: Path) -> None:
    all_routes = vtysh_rib.parse(path.read_text()).data["routes"]
    ipv4_networks = sorted({route["network"] for route in all_routes if ":" not in route["network"]})
    assert ipv4_networks
    for network in ipv4_networks[:12]:
        extracted = paths_on_host(path, network)
        assert (extracted.state, extracted.unparsed) == ("ok", [])
        assert routes_to(network, extracted.data["routes"]) == routes_to(network, all_routes)
        # Other prefix lengths of the same address may come along, but no other address.
        assert {route["network"].split("/")[0] for route in extracted.data["routes"]} == {network.split("/")[0]}


@pytest.mark.parametrize("shell", available_shells())
def test_a_network_that_is_not_in_the_table_has_no_paths(shell: str) -> None:
    found = paths_on_host(TEXT_TABLES[0], "203.0.113.77/32", shell)
    assert (found.state, found.data["routes"]) == ("ok", [])


def test_an_unresponsive_daemon_is_not_mistaken_for_an_empty_table(tmp_path: Path) -> None:
    (tmp_path / "error.txt").write_text("vtysh: error: failed to connect to any daemons.\n")
    assert paths_on_host(tmp_path / "error.txt", "203.0.113.0/24").state not in ("ok", "empty")
