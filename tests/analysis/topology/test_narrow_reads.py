# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A list or an object that topology_info reads alone must be the same as in the whole topology. Run with -s to see the counts."""

from __future__ import annotations

import random
from functools import cache

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nsdb_partial_read
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import (
    needs_whole_topology,
    object_by_source,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data, declared_fields

from tests.support.clouds.damaged_tree import damaged_tree
from tests.support.clouds.partial_reads import read
from tests.support.clouds.recorded_nsdb import MODELS, recording

RECORDED_V5 = ["5.6.0-agents", "5.6.0-every-kind", "5.6.0-neutron-tree"]
LISTS = [name for name in [*declared_fields(Topology), "bindings"] if nsdb_partial_read.of_lists([name])]
SAMPLES_PER_KIND = 2


@cache
def tree_of(name):
    if name == "damaged":
        return damaged_tree(random.Random(2))
    recorded = recording(name)
    return recorded.get("tree", recorded)


@cache
def whole_of(name):
    return read(tree_of(name))


def test_the_lists_that_need_everything():
    assert set(declared_fields(Topology)) - set(LISTS) == {
        *("origin", "ports", "port_bgp_peers", "neutron_copy_failed", "neutron_answers", "changes", "changing", "broken")
    }


@pytest.mark.parametrize("cloud", [*RECORDED_V5, "2015.06-agents", "2015.06-every-kind"])
def test_a_list_that_is_read_alone_equals_that_of_the_whole(cloud):
    for name in LISTS:
        alone = read(tree_of(cloud), question=nsdb_partial_read.of_lists([name]))
        assert as_data(getattr(alone, name)) == as_data(getattr(whole_of(cloud), name)), name
        assert name == "chains" or not alone.rules.known


def test_a_list_that_was_not_read_is_null():
    alone = as_data(read(tree_of("5.6.0-every-kind"), question=nsdb_partial_read.of_lists(["zones"])))
    assert [name for name in LISTS if name in alone and alone[name] and name != "neutron"] == ["zones"]
    assert alone["hosts"] is alone["ports"] is alone["neutron"]["ports"] is None


@pytest.mark.parametrize("cloud", [*RECORDED_V5, "damaged"])
def test_an_object_that_is_read_alone_is_shown_as_in_the_whole(cloud):
    tree, rng = tree_of(cloud), random.Random(1)
    by_kind = {}
    for path in sorted(path for path in tree if path.startswith(f"{MODELS}/") and path.count("/") == MODELS.count("/") + 2):
        by_kind.setdefault(path.split("/")[-2], []).append(path[-36:])
    uuids = {uuid for listed in by_kind.values() for uuid in rng.sample(listed, min(len(listed), SAMPLES_PER_KIND))}
    from_part = 0
    for uuid in sorted(uuids):
        part = read(tree, question=nsdb_partial_read.of_object(uuid))
        if not needs_whole_topology(part, uuid):
            from_part += 1
            assert object_by_source(part, uuid) == object_by_source(whole_of(cloud), uuid), uuid
    print(f"\n{cloud}: a part was enough for {from_part} of {len(uuids)} objects")
    assert from_part >= len(uuids) / 5
