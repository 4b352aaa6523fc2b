# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a guard refuses if members of the host's group were not collected, unless another member confirms that they work."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.verdict import _role_verdict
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
    ("group", "collected", "left_out", "expected"),
    [
        ("gateway", ["gw1"], ["gw2"], ["gw2"]),
        ("gateway", ["gw1", "api1"], [], ["gw2"]),
        ("gateway", ["gw1", "gw2", "api1"], [], []),
        ("api", ["api1"], ["api2"], ["api2"]),
        ("zookeeper", ["zk1"], ["zk2", "zk3"], ["zk2", "zk3"]),
        ("zookeeper", ["zk1", "zk2", "zk3"], ["observer"], []),
        ("cassandra", ["cas1"], ["cas2"], []),
        ("cassandra", ["cas1"], ["cas2", "cas3"], ["cas2", "cas3"]),
    ],
)
def test_members_of_a_healthy_fleet(hosts, group, collected, left_out, expected):
    assert unconfirmed_members(only(hosts, *collected), group, left_out) == expected


@pytest.mark.parametrize(("synced", "expected"), [(2, []), (1, ["zk1", "zk2"]), (None, ["zk1", "zk2"])])
def test_the_leader_confirms_synced_followers(hosts, synced, expected, monkeypatch):
    fleet = only(hosts, "zk3")
    monkeypatch.setitem(fleet.hosts[0].zookeeper, "followers_synced", synced)
    assert unconfirmed_members(fleet, "zookeeper", ["zk1", "zk2"]) == expected
    states, _about = ensemble.build_ensemble_states(fleet)
    built, _about = ensemble.build_ensemble(fleet, states)
    assert built.has_quorum is (None if expected else True)


@pytest.mark.parametrize(("field", "value"), [("up", False), ("state", "joining")])
def test_the_ring_confirms_only_working_nodes(hosts, field, value, monkeypatch):
    fleet = only(hosts, "cas1")
    [other] = [node for node in fleet.hosts[0].cassandra["ring"] if not fleet.name_by_address(node["address"])]
    monkeypatch.setitem(other, field, value)
    assert unconfirmed_members(fleet, "cassandra", ["cas2"]) == ["cas2"]
    assert unconfirmed_members(fleet, "cassandra", []) == [other["address"]]


@pytest.mark.parametrize(
    ("host", "options", "fails"),
    [("gw1", {}, True), ("compute1", {}, False), ("gw1", {"fail_on": "never"}, False), ("gw1", {"accept_incomplete": True}, False)],
)
def test_only_a_guarded_member_is_refused(host, options, fails):
    arguments = {"findings": [], "fail_on": "fail", "members": {"gateway": ["gw1"]}, "unasked": {"gateway": "Not collected: gw2."}}
    assert _role_verdict(arguments | options, [], host).get("failed", False) == fails
