# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Damage each kind of node in the snapshots of real trees: a malformed object is reported, and is not treated as missing."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import BrokenObject, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data

from tests.support.clouds import recorded_cloud
from tests.support.clouds.snapshot_lines import load_with, nodes_by_kind, snapshot

TREES = ["5.6.0-every-kind", "2015.06-every-kind"]


def problems(topology: Topology) -> set[tuple[str, str]]:
    """Return the kind and the subject's ID of each problem that the audit finds."""
    return {(problem.kind.value, problem.subject.id) for problem in audit.problems(topology)}


@pytest.mark.parametrize("tree", TREES)
def test_a_malformed_node_of_any_kind_is_named_and_causes_no_other_problem(tree):
    usual_problems = problems(recorded_cloud.from_outputs([snapshot(tree)]))
    for kind, (first, *others) in nodes_by_kind(tree).items():
        topology = load_with(tree, kind, [{"at": first["at"], "malformed": True}, *others])
        assert topology.all_broken() == [BrokenObject(kind, first["at"][0])]
        assert problems(topology) <= usual_problems, kind
        assert topology.origin.reason == "", kind
        assert topology.ports.is_whole, kind


@pytest.mark.parametrize("tree", TREES)
@pytest.mark.parametrize("value", [7, "x", [[]], {"a": None}], ids=["number", "text", "list", "mapping"])
def test_a_value_of_the_wrong_type_in_any_field_does_not_crash_the_loader(tree, value):
    for kind, nodes in nodes_by_kind(tree).items():
        fullest = max(nodes, key=len)
        damaged_copies = [{**fullest, field: value} for field in fullest if field != "at"]
        as_data(load_with(tree, kind, [*nodes, *damaged_copies]))
