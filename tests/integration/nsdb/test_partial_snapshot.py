# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a partial snapshot of a real tree, starting from the endpoints of a query."""

from __future__ import annotations

import json
from typing import NamedTuple

import pytest

from tests.support.clouds.recorded_nsdb import MODELS, read, recording, served
from tests.support.hosts.shells import python_2_7


@pytest.fixture
def tree():
    return recording("5.6.0-neutron-tree")


class Snapshot(NamedTuple):
    """The reader's output. In a node, "at" holds its ID."""

    header: dict
    nodes: dict[str, list[dict]]  # by kind


def parsed(output) -> Snapshot:
    sections = {name: lines for name, *lines in map(str.splitlines, output.stdout.split("### ")[1:])}
    header = json.loads(sections.pop("reading")[0])
    return Snapshot(header, {name: [node for line in lines for node in json.loads(line)] for name, lines in sections.items()})


def snapshot(tree, *names, **options) -> Snapshot:
    """Read the part of a tree that concerns these names, or all of it without names."""
    with served(tree) as server:
        output = read(server, names=names, **options)
    assert (output.exit_code, output.stderr) == (0, "")
    return parsed(output)


@pytest.fixture(scope="module")
def whole():
    """Provide all nodes of the tree, by kind."""
    return snapshot(recording("5.6.0-neutron-tree")).nodes


@pytest.fixture(scope="module")
def port(whole):
    """Provide the port of a VM that has a floating IP."""
    with_floating_ip = [copy["at"] for copy in whole["NeutronPort"] if "floating_ip_ids" in copy]
    return next(port for port in whole["Port"] if port["at"] in with_floating_ip and "inbound_filter_id" in port)


def test_a_part_has_all_ports_of_the_devices_that_it_opens_but_only_some_rules(tree, whole, port):
    header, part = snapshot(tree, *port["at"], "external")
    for kind, nodes in part.items():
        assert all(node in whole[kind] for node in nodes), kind
    for kind in header["part"]["whole"]:
        assert part[kind["type"]] == whole[kind["type"]]
    assert 0 < len(part["Rule"]) == header["listed"]["Rule"] < len(whole["Rule"])
    assert header["part"]["absent"] == []
    opened_devices = header["part"]["opened"]
    assert port["network_id"] in opened_devices
    for other in whole["Port"]:
        if other.get("network_id", other.get("router_id")) in opened_devices:
            assert other in part["Port"]


def test_the_part_for_a_host_has_all_its_ports():
    tree = recording("5.6.0-agents")["tree"]
    for host in snapshot(tree).nodes["Host"]:
        port_ids = {port["at"][0] for port in snapshot(tree, *host["at"]).nodes["Port"]}
        assert port_ids.issuperset(host.get("port_ids", ()))


def test_a_part_can_have_all_copies_of_neutrons_objects(tree, whole):
    header, part = snapshot(tree, "nobody", more="+copies")
    assert {"type": "NeutronPort"} in header["part"]["whole"]
    assert part["NeutronPort"] == whole["NeutronPort"]


def test_a_name_is_found_in_any_case_and_with_any_letters_but_not_by_a_prefix(tree, port):
    tree[f"{MODELS}/NeutronPort/{port['at'][0]}"]["text"] += 'name: "\\303\\204 $(x)"\n'  # Ä, as protobuf escapes it
    assert port["network_id"] in snapshot(tree, "ä $(X)").header["part"]["opened"]
    assert port["network_id"] not in snapshot(tree, "ä").header["part"]["opened"]


def test_a_missing_chain_is_reported_only_by_a_part_that_needs_it(tree, port):
    del tree[f"{MODELS}/Chain/{port['inbound_filter_id']}"]
    assert snapshot(tree, *port["at"]).header["part"]["absent"] == [port["inbound_filter_id"]]
    assert snapshot(tree, "nobody").header["part"]["absent"] == []


def test_an_unfinished_part_lists_nothing_and_another_server_begins_again(tree, port):
    def hang_up(path):
        if "/Rule/" in path:
            raise ConnectionError

    with served(tree) as follower, served(tree, "leader") as leader:
        follower.before = hang_up
        assert parsed(read(follower, names=port["at"])).header["listed"] == {}
        assert parsed(read(follower, leader, names=port["at"])).nodes == snapshot(tree, *port["at"]).nodes


def test_python_2_prints_the_same_part(tree, whole, port):
    [mac] = [copy["mac_address"] for copy in whole["NeutronPort"] if copy["at"] == port["at"]]
    names = (mac, "10.0.1.250", "ä")
    assert snapshot(tree, *names, python=str(python_2_7())).nodes == snapshot(tree, *names).nodes


def test_an_old_release_is_read_whole():
    assert "part" not in snapshot(recording("2015.06-agents")["tree"], "10.0.0.11").header
