# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a partial snapshot of a real tree, starting from the endpoints of a query."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.clouds.recorded_nsdb import MODELS, read, recording, served


@pytest.fixture
def tree():
    return recording("5.6.0-neutron-tree")


def parsed(output) -> tuple[dict, dict[str, list[dict]]]:
    """Parse the reader's output into (header, nodes by kind)."""
    sections = {name: lines for name, *lines in map(str.splitlines, output.stdout.split("### ")[1:])}
    header = json.loads(sections.pop("reading")[0])
    return header, {name: [node for line in lines for node in json.loads(line)] for name, lines in sections.items()}


def printed(tree, *names, **options):
    with served(tree) as server:
        output = read(server, names=names, **options)
    assert (output.exit_code, output.stderr) == (0, "")
    return parsed(output)


def find_vm_port(tree) -> tuple[dict, dict]:
    """Return a port that has a floating IP, and its NeutronPort."""
    _header, nodes = printed(tree)
    copies = {copy["at"][0]: copy for copy in nodes["NeutronPort"] if "floating_ip_ids" in copy}
    return next((port, copies[port["at"][0]]) for port in nodes["Port"] if port["at"][0] in copies and "inbound_filter_id" in port)


def test_a_part_has_some_of_the_nodes_of_the_whole(tree):
    port, _copy = find_vm_port(tree)
    _header, whole = printed(tree)
    header, part = printed(tree, port["at"][0], "external")
    assert all(node in whole[kind] for kind, nodes in part.items() for node in nodes)
    assert all(part[kind["type"]] == whole[kind["type"]] for kind in header["part"]["whole"])
    assert 0 < len(part["Rule"]) == header["listed"]["Rule"] < len(whole["Rule"])
    assert port["network_id"] in header["part"]["opened"] and header["part"]["absent"] == []
    opened = [port for port in whole["Port"] if port.get("network_id", port.get("router_id")) in header["part"]["opened"]]
    assert all(port in part["Port"] for port in opened)


def test_a_host_brings_all_its_ports():
    tree = recording("5.6.0-agents")["tree"]
    for host in printed(tree)[1]["Host"]:
        ports = {port["at"][0] for port in printed(tree, *host["at"])[1]["Port"]}
        assert ports.issuperset(host.get("port_ids", ()))


def test_a_part_can_have_all_copies_of_neutrons_objects(tree):
    header, part = printed(tree, "nobody", more="+copies")
    assert {"type": "NeutronPort"} in header["part"]["whole"]
    assert part["NeutronPort"] == printed(tree)[1]["NeutronPort"]


def test_a_name_is_found_in_any_case_and_with_any_letters(tree):
    port, copy = find_vm_port(tree)
    tree[f"{MODELS}/NeutronPort/{copy['at'][0]}"]["text"] += 'name: "\\303\\204 $(x)"\n'
    assert port["network_id"] in printed(tree, "ä $(X)")[0]["part"]["opened"]
    assert port["network_id"] not in printed(tree, "ä")[0]["part"]["opened"]


def test_only_what_was_requested_is_absent(tree):
    port, _copy = find_vm_port(tree)
    del tree[f"{MODELS}/Chain/{port['inbound_filter_id']}"]
    assert printed(tree, port["at"][0])[0]["part"]["absent"] == [port["inbound_filter_id"]]
    assert printed(tree, "nobody")[0]["part"]["absent"] == []


def test_an_unfinished_part_lists_nothing_and_another_server_begins_again(tree):
    def hang_up(path):
        if "/Rule/" in path:
            raise ConnectionError

    names = find_vm_port(tree)[0]["at"]
    with served(tree) as follower, served(tree, "leader") as leader:
        follower.before = hang_up
        assert parsed(read(follower, names=names))[0]["listed"] == {}
        assert parsed(read(follower, leader, names=names))[1] == printed(tree, *names)[1]


def test_python_2_prints_the_same_part(tree):
    pythons = [*Path("~/.pyenv/versions").expanduser().glob("2.7*/bin/python2.7"), *Path("/usr/bin").glob("python2.7")]
    if not pythons:
        pytest.skip("there is no Python 2.7")
    names = (find_vm_port(tree)[1]["mac_address"], "10.0.1.250", "ä")
    assert printed(tree, *names, python=str(pythons[0]))[1] == printed(tree, *names)[1]


def test_an_old_release_is_read_whole():
    assert "part" not in printed(recording("2015.06-agents")["tree"], "10.0.0.11")[0]
