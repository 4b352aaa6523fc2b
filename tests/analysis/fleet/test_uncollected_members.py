# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which members of a group the inventory lacks, and whether another member confirms that they work."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import index_hosts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.redundancy_groups import unconfirmed_members
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.zookeeper import ensemble
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import TESTS


@pytest.fixture(scope="module")
def demo():
    return Analysis.open(TESTS / "inventories/demo-healthy").facts


def fleet_of(demo, *names):
    """Return the fleet as a run sees it that has collected only from these hosts of the healthy demo."""
    return index_hosts((host for host in demo.hosts if host.name in names), demo.topology)


@pytest.mark.parametrize(
    ("group", "collected", "expected"),
    [("gateway", ["gw1", "api1"], ["gw2"]), ("gateway", ["gw1", "gw2", "api1"], []), ("cassandra", ["cas1"], [])],
    ids=["one of two gateways", "both gateways", "one of two Cassandra nodes"],
)
def test_a_member_outside_the_run_is_unconfirmed_unless_another_member_vouches_for_it(demo, group, collected, expected):
    """A Cassandra node reports the whole ring, but a gateway knows nothing about the other."""
    assert unconfirmed_members(fleet_of(demo, *collected), group) == expected


@pytest.mark.parametrize(("followers_synced", "has_quorum"), [(2, True), (1, None), (None, None)])
def test_the_leader_alone_proves_a_quorum_only_if_it_reports_both_followers_as_synced(demo, followers_synced, has_quorum, monkeypatch):
    """zk3 leads an ensemble of three. None means unknown."""
    fleet = fleet_of(demo, "zk3")
    monkeypatch.setitem(fleet.hosts[0].zookeeper, "followers_synced", followers_synced)
    states, _about = ensemble.build_ensemble_states(fleet)
    ensemble_fact, _about = ensemble.build_ensemble(fleet, states)
    assert ensemble_fact.has_quorum is has_quorum


@pytest.mark.parametrize(("field", "value"), [("up", False), ("state", "joining")])
def test_a_node_outside_the_run_is_unconfirmed_if_the_ring_shows_it_as_down_or_joining(demo, field, value, monkeypatch):
    fleet = fleet_of(demo, "cas1")
    [other] = [node for node in fleet.hosts[0].cassandra["ring"] if not fleet.name_by_address(node["address"])]
    monkeypatch.setitem(other, field, value)
    assert unconfirmed_members(fleet, "cassandra") == [other["address"]]
