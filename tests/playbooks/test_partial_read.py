# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A query reads only the relevant part of ZooKeeper's tree, and the whole tree only if that is not enough."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds.recorded_nsdb import GET_CHILDREN, MODELS, recording, served
from tests.support.runs.in_process import InProcess

LISTING_OF_ALL_RULES = (GET_CHILDREN, f"{MODELS}/Rule", False)  # only a read of the whole tree makes this request


@pytest.fixture
def zookeeper(in_process: InProcess) -> Iterator[Any]:
    """Yield a stand-in for ZooKeeper with the tree of a real cloud, and write an inventory with its host."""
    in_process.write("fleet.yml", {"zookeeper": {"hosts": {"z1": {"ansible_connection": "local"}}}})
    with served(recording("5.6.0-agents")["tree"]) as server:
        yield server


def delete_all_chains(zookeeper: Any) -> None:
    for path in [path for path in zookeeper.tree if path.startswith(f"{MODELS}/Chain/")]:
        zookeeper.delete(path)


def test_trace_reads_the_whole_tree_only_if_an_object_is_missing(in_process: InProcess, zookeeper: Any) -> None:
    def trace() -> str:
        return in_process.play("trace", "-e", "midonet_from=10.0.0.11 midonet_to=dhcp", MIDO_ZOOKEEPER_HOSTS=zookeeper.address).text

    assert "DHCP" in trace()
    assert LISTING_OF_ALL_RULES not in zookeeper.requests
    delete_all_chains(zookeeper)
    assert "lost a chain" in trace()
    assert LISTING_OF_ALL_RULES in zookeeper.requests
    assert [Analysis.open(record).topology.is_partial_read for record in in_process.records()] == [True, False]


def test_reachability_info_reads_the_whole_tree_only_if_an_object_is_missing(in_process: InProcess, zookeeper: Any) -> None:
    def ask() -> str:
        arguments = {"questions": [{"from": "10.0.0.11", "to": "dhcp"}]}
        return str(in_process.module("reachability_info", "z1", arguments, "-i", "fleet.yml", MIDO_ZOOKEEPER_HOSTS=zookeeper.address))

    assert "DHCP" in ask()
    assert LISTING_OF_ALL_RULES not in zookeeper.requests
    delete_all_chains(zookeeper)
    assert "lost a chain" in ask()
    assert LISTING_OF_ALL_RULES in zookeeper.requests
