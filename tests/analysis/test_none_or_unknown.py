# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connectivity matrix and the summary of a collection never report missing data as "none"."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.gather.stages import summarize_collection
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability.page import matrix_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability.spreadsheet import matrix_csv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import port_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.outages import outages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support import records
from tests.support.clouds import recorded_cloud


def take_everything_down(topology: Topology) -> None:
    """Mark all agents as dead and all ports as inactive, and withdraw the learned routes."""
    for host in topology.hosts.values():
        host.alive = False
    for port in topology.ports.values():
        port.active = False
    for router in topology.routers.values():
        router.routes.fill(route for route in router.routes.known if not route.learned)


@pytest.mark.parametrize("name", ["contained-healthy", "2015.06-healthy"])
def test_an_outage_is_named_beside_the_matrix_and_does_not_change_it(name, tmp_path):
    """The matrix shows what the configuration allows, so it assumes that everything is up."""
    topology = Analysis(records.copy(name, tmp_path / "record")).topology
    healthy = build_matrix(topology)
    assert healthy["destinations"][0]["from_outside"]
    assert healthy["assumed_up"] == healthy["left_out"] == []

    take_everything_down(topology)
    matrix = build_matrix(topology)
    assert matrix | {"assumed_up": []} == healthy
    assert [phrase.split(" (")[0] for phrase in matrix["assumed_up"]] == ["uplinks", "agents", "inactive ports"]
    assert matrix["assumed_up"][0] in matrix_csv(matrix)
    assert matrix["assumed_up"][0] in matrix_html(topology, matrix, "", {})

    # Building the matrix has not left its assumptions in the topology.
    assert outages(topology) == matrix["assumed_up"]
    assert not any(route.learned for router in topology.routers.values() for route in router.routes.known)


def test_a_bgp_session_that_is_down_on_a_working_uplink_is_named_as_an_outage(tmp_path):
    topology = Analysis(records.copy("2015.06-bgp-wrong-as", tmp_path / "record")).topology
    assert outages(topology) == ["BGP sessions (198.51.100.1)"]


def test_the_matrix_says_what_it_leaves_out(tmp_path):
    topology = Analysis(records.copy("contained-healthy", tmp_path / "record")).topology
    topology.uplinks.clear()
    topology.chains.is_whole = False
    for port in topology.ports.values():
        port.host_id = None

    no_uplink, unread, unbound = build_matrix(topology)["left_out"]
    assert "uplink" in no_uplink
    assert "chains" in unread
    assert "not bound" in unbound


def test_a_port_is_known_to_be_absent_only_if_all_ports_were_read(monkeypatch):
    absent, unknown = {}, None
    topology = recorded_cloud.topology()
    assert port_state(topology, "no-such-port") == absent

    monkeypatch.setattr(topology.ports, "is_whole", False)
    assert port_state(topology, "no-such-port") is unknown


@pytest.mark.parametrize(
    ("unresponsive", "verdict", "fails"),
    [("nobody", "", False), ("gw*", "incomplete", False), ("*", "incomplete", True)],
    ids=["all respond", "the gateway does not", "none does"],
)
def test_gather_fails_only_if_no_host_responded(unresponsive, verdict, fails, tmp_path):
    record = records.copy("demo-healthy", tmp_path / "record")
    for file in record.path.glob(f"hosts/{unresponsive}/host.json"):
        file.write_text('{"state": "not_reached"}')

    run = state_of(record, "gather")
    summarize_collection(run)
    assert run.outcome.verdict == verdict
    assert run.outcome.fails == fails
