# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which members of a group the inventory lacks, and whether another member confirms that they work."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import index_hosts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.redundancy_groups import unconfirmed_members
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.zookeeper import ensemble
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis


@pytest.fixture(scope="module")
def hosts():
    return Analysis.open(Path(__file__).parents[4] / "tests/inventories/demo-healthy").facts


def only(hosts, *names):
    return index_hosts((host for host in hosts.hosts if host.name in names), hosts.topology)


@pytest.mark.parametrize(
    ("group", "collected", "expected"),
    [("gateway", ["gw1", "api1"], ["gw2"]), ("gateway", ["gw1", "gw2", "api1"], []), ("cassandra", ["cas1"], [])],
)
def test_members_of_a_healthy_fleet(hosts, group, collected, expected):
    assert unconfirmed_members(only(hosts, *collected), group) == expected


@pytest.mark.parametrize(("synced", "has_quorum"), [(2, True), (1, None), (None, None)])
def test_the_leader_confirms_synced_followers(hosts, synced, has_quorum, monkeypatch):
    fleet = only(hosts, "zk3")
    monkeypatch.setitem(fleet.hosts[0].zookeeper, "followers_synced", synced)
    states, _about = ensemble.build_ensemble_states(fleet)
    built, _about = ensemble.build_ensemble(fleet, states)
    assert built.has_quorum is has_quorum


@pytest.mark.parametrize(("field", "value"), [("up", False), ("state", "joining")])
def test_the_ring_confirms_only_working_nodes(hosts, field, value, monkeypatch):
    fleet = only(hosts, "cas1")
    [other] = [node for node in fleet.hosts[0].cassandra["ring"] if not fleet.name_by_address(node["address"])]
    monkeypatch.setitem(other, field, value)
    assert unconfirmed_members(fleet, "cassandra") == [other["address"]]
