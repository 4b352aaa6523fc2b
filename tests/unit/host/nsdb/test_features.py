# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardware VTEPs, peering tables and the routes of a BGP speaker, from the nodes of a real cloud."""

from __future__ import annotations

import json
import lzma

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import FEATURES
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.features import users_by_feature
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Port, Route, Vtep
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import feature_marks

from tests.support import RECORDED
from tests.support.clouds import recorded_nsdb

VTEP = "a7e59507-0322-4de9-9d01-6b67b15de098"
ZONE = "f35850ef-24a6-45d3-b73f-21304dd13c28"
COMPUTE1 = "90e43a0c-d1c4-4505-a25d-5b59dc58196c"
NETWORK = "5e34a42e-6ef7-4365-bcfd-6406e9f31983"
VTEP_PORT = "f9d13129-6dd5-4e8c-a1fc-0f6158aef91b"
PEERING_PORT = "4892cacd-597f-4c39-ac08-711eebe3d7b5"
UPLINK = "265d5b40-cf03-4610-be39-64be144210a1"
WEB2 = "8f698958-e14b-48af-b0fc-f13f9651aeda"
IDS1 = "514543fa-3413-49ca-bc37-021b36f7c113"
STATE = "/midonet/zoom/0/state/00000000-0000-0000-0000-000000000000"


def _node(text: str = "") -> dict:
    return {"text": text, "ctime": 0, "mtime": 0, "version": 0}


@pytest.fixture
def tree():
    """Return the recorded nodes, which are only those of the features, with their folders."""
    recorded = json.loads(lzma.decompress((RECORDED / "peering/zookeeper.json.xz").read_bytes()))
    folders = {path.rsplit("/", depth)[0]: _node() for path in recorded for depth in range(1, path.count("/"))}
    return folders | {path: _node(node["data"]) for path, node in recorded.items()}


def test_a_vtep_has_its_state_its_bindings_and_its_flooding_proxy(tree):
    topology = recorded_nsdb.topology_of(tree)
    vtep = topology.vteps[VTEP]
    assert (vtep.name, vtep.state, vtep.address, vtep.tunnel_addresses) == ("tor1", "connected", "192.0.2.50", ["192.0.2.51"])
    assert [(binding.port_name, binding.vlan, binding.network_id) for binding in vtep.bindings] == [("swp1", 10, NETWORK)]
    assert topology.zones[vtep.zone_id].flooding_proxy == COMPUTE1


def test_without_the_clusters_nodes_a_vtep_is_disconnected_and_has_no_flooding_proxy(tree):
    topology = recorded_nsdb.topology_of({path: node for path, node in tree.items() if not path.startswith(STATE)})
    assert (topology.vteps[VTEP].state, topology.zones[ZONE].flooding_proxy) == ("disconnected", "")


def test_a_malformed_flooding_proxy_is_unknown_and_not_missing(tree):
    tree[f"{STATE}/TunnelZone/{ZONE}/flooding_proxy"]["text"] = "?"
    assert recorded_nsdb.topology_of(tree).zones[ZONE].flooding_proxy is None


def test_the_port_of_a_vtep_works_without_a_host_or_a_state(tree):
    assert recorded_nsdb.topology_of(tree).ports[VTEP_PORT].is_active


def test_a_port_with_a_vni_has_its_peering_table(tree):
    assert recorded_nsdb.topology_of(tree).ports[PEERING_PORT].peering_table == {"fa:16:3e:b0:00:02": "198.18.2.1"}


def test_a_peering_table_with_a_malformed_entry_is_unknown(tree):
    tree[f"/midonet/zoom/0/tables/Port/{PEERING_PORT}/peering_table/no-mac,198.18.2.1,1"] = _node()
    assert recorded_nsdb.topology_of(tree).ports[PEERING_PORT].peering_table is None


def test_a_route_that_the_speaker_has_learned_leaves_by_the_uplink(tree):
    assert f'"next_hop_port_id":"{UPLINK}"' in recorded_nsdb.output_of(tree).stdout


def test_the_marks_of_the_fields_show_each_feature_and_its_users(tree):
    users = users_by_feature(recorded_nsdb.topology_of(tree))
    assert users.keys() == {"vteps", "peering", "insertion"}
    assert (users["vteps"], users["insertion"]) == ({NETWORK}, {WEB2, IDS1})


def test_every_feature_is_marked_on_some_field():
    assert {mark.feature for model_class in (Port, Route, Vtep) for _name, mark in feature_marks(model_class)} == set(FEATURES)
