# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Data that could not be collected is never reported as "none"."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import tables
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.matrix import matrix_csv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.matrix_page import matrix_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.report import summarize_collection
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import port_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix import build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix.outages import outages
from run_states import state_of

from tests.support.clouds import recorded_cloud
from tests.support.records import unpack


@pytest.mark.parametrize("name", ["contained-healthy", "2015.06-healthy"])
def test_an_outage_hides_nothing_from_the_matrix(name, tmp_path):
    topology = topology_of(Record.open(unpack(name, tmp_path)))
    healthy = build_matrix(topology)
    assert healthy["destinations"][0]["from_outside"]
    assert healthy["assumed_up"] == healthy["left_out"] == []

    for host in topology.hosts.values():
        host.alive = False
    for port in topology.ports.values():
        port.active = False
    for router in topology.routers.values():
        router.routes.fill(route for route in router.routes.known if not route.learned)
    matrix = build_matrix(topology)
    assert {**matrix, "assumed_up": []} == healthy
    assert [phrase.split(" (")[0] for phrase in matrix["assumed_up"]] == ["uplinks", "agents", "inactive ports"]
    for text in (matrix_csv(matrix), matrix_html(topology, matrix, "", {})):
        assert matrix["assumed_up"][0] in text

    # The real state is back.
    assert outages(topology) == matrix["assumed_up"]
    assert not any(route.learned for router in topology.routers.values() for route in router.routes.known)


def test_a_session_that_is_down_on_a_working_uplink_is_named(tmp_path):
    topology = topology_of(Record.open(unpack("2015.06-bgp-wrong-as", tmp_path)))
    assert outages(topology) == ["BGP sessions (198.51.100.1)"]


def test_the_matrix_says_what_it_leaves_out(tmp_path):
    topology = topology_of(Record.open(unpack("contained-healthy", tmp_path)))
    for port in topology.ports.values():
        port.host_id = None
    topology.uplinks.clear()
    topology.chains.is_whole = False
    no_uplink, unread, unbound = build_matrix(topology)["left_out"]
    assert "uplink" in no_uplink and "chains" in unread and "not bound" in unbound


def test_a_port_is_absent_only_from_a_whole_list(monkeypatch):
    topology = recorded_cloud.topology()
    assert port_state(topology, "other") == {}
    monkeypatch.setattr(topology.ports, "is_whole", False)
    assert port_state(topology, "other") is None


@pytest.mark.parametrize(
    ("bgp", "cells"),
    [
        ({"routers": [{"peers": [{"prefixes_received": 0, "prefixes_sent": None}]}]}, ["0", "?"]),
        ({"routers": [{"peers": []}]}, ["-", "-"]),
        ({"routers": []}, ["-", "-"]),
        ({"routers": [{"peers": None}]}, ["?", "?"]),
        ({"routers": None}, ["?", "?"]),
        (None, ["?", "?"]),
    ],
)
def test_a_table_tells_none_from_not_reported(bgp, cells):
    assert tables.render(tables.TABLES["bgp_info"][0], {"gw1": {"bgp": bgp}}).split()[-2:] == cells


@pytest.mark.parametrize(
    ("unresponsive", "expected"), [("nobody", ("", False)), ("gw*", ("incomplete", False)), ("*", ("incomplete", True))]
)
def test_gather_fails_only_if_no_host_responded(unresponsive, expected, tmp_path):
    record = shutil.copytree(Path(__file__).parents[3] / "tests/inventories/demo-healthy", tmp_path / "record")
    for file in record.glob(f"hosts/{unresponsive}/host.json"):
        file.write_text('{"state": "not_reached"}')
    run = state_of(Record.open(record), "gather")
    summarize_collection(run)
    assert (run.outcome.verdict, run.outcome.fails) == expected
