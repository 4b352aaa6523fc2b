# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Declare a kind of object as docs/internals/extending.md describes, and follow it from ZooKeeper to the model.

The node is a real VPN connection. It is stored under an invented class, so that the collection can declare the real one too.
"""

from __future__ import annotations

import json
import runpy
from typing import Annotated

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import sources as programs
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import api_text
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import sources
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import object_by_source
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import BrokenObject, NotRead, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import NAME, Keys, as_data, lower
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.kinds import Kind, KindCatalog, catalog_of
from generate_nsdb_fields import render_module
from msgspec import Struct, defstruct, field

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_nsdb import MODELS, recording

CONNECTION_ID = "0187a025-7a29-4682-bb70-88858b6547ca"
CONNECTION_PATH = f"{MODELS}/Invented/{CONNECTION_ID}"
REAL_CONNECTION = recording("5.6.0-neutron-tree")[f"{MODELS}/IPSecSiteConnection/{CONNECTION_ID}"]
DECLARED_KINDS = [catalog.kind for catalog in Topology().kind_catalogs.values()]


class Policy(Struct):
    lifetime_s: Annotated[int | None, "Lifetime of its keys, in seconds.", Keys("lifetime_value")] = None


class Connection(Struct):
    id: Annotated[str, "UUID.", Keys("id")]
    name: Annotated[str | None, "Name.", NAME] = None
    dead_peer_action: Annotated[str | None, "What happens if the peer is dead.", Keys("dpd_action", normalise=lower, is_text=True)] = None
    peer_networks: Annotated[list[str], "The networks behind the peer.", Keys("peer_cidrs")] = field(default_factory=list)
    policy: Annotated[Policy | None, "Its IKE policy.", Keys("ikepolicy")] = None
    has_key: Annotated[bool | None, "It has a key.", Keys("psk", is_secret=True)] = None


class ExtendedTopology(Topology):
    connections: Annotated[KindCatalog[Connection], "VPN connections."] = catalog_of(
        Kind(Connection, node="Invented", noun="VPN connection")
    )


@pytest.fixture
def model_has_the_kind(monkeypatch):
    """Make the controller use the model with the new kind."""
    monkeypatch.setattr(sources, "Topology", ExtendedTopology)
    monkeypatch.setattr(sources.nsdb, "Topology", ExtendedTopology)


@pytest.fixture
def reader_has_the_kind(monkeypatch, tmp_path):
    """Do what `make generate` does after the declaration."""
    generated = tmp_path / "nsdb_fields.py"
    generated.write_text(render_module(ExtendedTopology))
    monkeypatch.setitem(programs._SHARED_MODULES, "nsdb_fields", generated)
    text_fields = runpy.run_path(str(generated))["TEXT_FIELDS"]
    monkeypatch.setattr(api_text, "_ALLOWED_FIELDS", api_text._ALLOWED_FIELDS.union(text_fields))


@pytest.fixture
def tree():
    """Return a small 5.x tree with one connection."""
    small_tree = recording("5.6.0-agents")["tree"]
    return {**small_tree, f"{MODELS}/Invented": small_tree[f"{MODELS}/Port"], CONNECTION_PATH: dict(REAL_CONNECTION)}


@pytest.fixture
def topology(model_has_the_kind, reader_has_the_kind, tree):
    return recorded_nsdb.topology_of(tree)


def test_a_declared_kind_is_read(topology):
    expected = Connection(
        CONNECTION_ID, name="site", dead_peer_action="hold", peer_networks=["172.16.0.0/24"], policy=Policy(lifetime_s=3600), has_key=True
    )
    assert topology.connections.all() == [expected]


def test_a_declared_kind_is_named_by_its_noun(topology):
    assert str(names.of_kind(topology, CONNECTION_ID, "Invented")) == f"VPN connection {CONNECTION_ID}"


def test_an_object_of_a_declared_kind_is_shown_by_its_uuid(topology):
    (shown,) = object_by_source(topology, CONNECTION_ID)["midonet"]["connections"]
    assert shown["name"] == "site"


@pytest.mark.usefixtures("reader_has_the_kind")
def test_only_the_declared_fields_leave_the_host(tree):
    unredacted = recorded_nsdb.output_of(tree).stdout
    section = unredacted.partition("### Invented\n")[2].partition("\n")[0]
    assert json.loads(section) == [
        {
            "at": [CONNECTION_ID],
            "name": "site",
            "dpd_action": "HOLD",
            "peer_cidrs": ["172.16.0.0/24"],
            "ikepolicy": {"lifetime_value": 3600},
            "psk": True,
        }
    ]


@pytest.mark.usefixtures("model_has_the_kind", "reader_has_the_kind")
def test_a_cloud_without_such_objects_has_an_empty_list(tree):
    del tree[CONNECTION_PATH]
    assert recorded_nsdb.topology_of(tree).connections.all() == []


@pytest.mark.usefixtures("model_has_the_kind", "reader_has_the_kind")
def test_a_malformed_object_of_a_declared_kind_is_reported(tree):
    tree[CONNECTION_PATH]["text"] = "name: 5\n"
    assert recorded_nsdb.topology_of(tree).broken == [BrokenObject("Invented", CONNECTION_ID)]


@pytest.fixture(params=["an older record", "2015.06", "the API", "a partial read"])
def topology_without_the_kind(request, model_has_the_kind, tree):
    """Provide a topology from each source that cannot have read the new kind."""
    if request.param == "an older record":
        return recorded_nsdb.topology_of(tree)
    request.getfixturevalue("reader_has_the_kind")
    if request.param == "2015.06":
        return recorded_nsdb.topology_of(recording("2015.06-agents")["tree"])
    if request.param == "the API":
        return recorded_cloud.topology_of(recording("5.6.0-agents")["api"])
    with recorded_nsdb.served(tree) as server:
        return recorded_cloud.from_outputs(recorded_nsdb.redacted(recorded_nsdb.read(server, names=["external"])))


def test_a_kind_that_was_not_read_does_not_look_empty(topology_without_the_kind):
    connections = topology_without_the_kind.connections
    assert as_data(connections) is None
    assert not connections.lacks(CONNECTION_ID)
    with pytest.raises(NotRead, match="the list of VPN connections could not be read"):
        connections.all()


@pytest.mark.usefixtures("model_has_the_kind")
def test_an_older_record_stays_complete(tree):
    assert gaps(recorded_nsdb.topology_of(tree)) == []


@pytest.mark.parametrize(
    ("keys", "complaint"),
    [
        (Keys("psk"), "psk looks like a secret"),
        (Keys(legacy="auth.sharedKey"), "sharedKey looks like a secret"),
        (Keys("psk", is_secret=True, is_text=True), "psk cannot have both"),
    ],
)
def test_a_declaration_that_would_reveal_a_secret_is_refused(keys, complaint):
    careless = defstruct("Careless", [("key", Annotated[str | None, "Its key.", keys], None)], bases=(Topology,))
    with pytest.raises(SystemExit, match=complaint):
        render_module(careless)


def test_every_declared_class_exists_in_nsdb():
    """A misspelt class would read as a cloud without such objects."""
    folders = recording("5.6.0-every-kind")["tree"]
    assert [kind.node for kind in DECLARED_KINDS if f"{MODELS}/{kind.node}" not in folders] == []


def test_every_declared_legacy_folder_exists_in_nsdb():
    folders = recording("2015.06-every-kind")["tree"]
    declared = [kind.legacy_folder for kind in DECLARED_KINDS if kind.legacy_folder]
    assert [folder for folder in declared if f"/midonet/v1/{folder}" not in folders] == []


@pytest.mark.parametrize("name", ["5.6.0-every-kind", "5.6.0-neutron-tree", "2015.06-every-kind"])
def test_redaction_hides_no_field_of_a_plain_kind(name):
    """A field that holds words needs is_text."""
    recorded = recording(name)
    catalogs = recorded_nsdb.topology_of(recorded.get("tree", recorded)).kind_catalogs.values()
    objects = [as_data(entry) for catalog in catalogs for entry in catalog.values()]
    assert objects
    assert [entry for entry in objects if '"***"' in json.dumps(entry)] == []
