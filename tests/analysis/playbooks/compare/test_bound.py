# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A comparison that follows only the connections within its bound gives the same answer as one that follows all."""

from __future__ import annotations

import os
from collections import Counter
from random import Random
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.topology_diff import (
    bound,
    changed_objects,
    comparison,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Port, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import header_space
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.symbolic_cloud import SymbolicCloud

from tests.support.clouds.compare_cases import CASES
from tests.support.clouds.known_clouds import CLOUDS, editable_topology, real_topology
from tests.support.clouds.random_clouds import TopologyMutator

SEEDS = int(os.environ.get("RANDOM_BOUNDS", "8"))  # for each cloud
REAL_PAIRS = [
    ("demo-healthy", "demo-after-change"),
    ("cloud-healthy", "cloud-changed-1"),
    ("cloud-changed-1", "cloud-changed-2"),
    ("ha-healthy", "ha-healthy-2"),
    ("nova-healthy", "nova-server-booting"),
]


def compared_both_ways(earlier: Topology, later: Topology) -> topology_diff.Changes:
    """Return the result of the bounded comparison, after asserting that the whole one agrees with it."""
    bounded = topology_diff.changes(earlier, later)
    if bounded.is_bounded:
        with mock.patch.object(comparison, "find_bound", return_value=None):
            whole = topology_diff.changes(earlier, later)
        assert (bounded.changes, bounded.contradicted) == (whole.changes, whole.contradicted)
    return bounded


def bound_of(earlier: Topology, later: Topology) -> bound.Bound:
    with header_space(earlier, later) as space:
        return bound.require_bound(SymbolicCloud(earlier, space), SymbolicCloud(later, space))


@pytest.mark.parametrize(("earlier", "later"), REAL_PAIRS)
def test_real_records_give_the_same_changes(earlier, later):
    compared_both_ways(real_topology(earlier), real_topology(later))


def test_the_cases_of_compare_give_the_same_changes():
    results = [compared_both_ways(case.earlier(), case.later()) for case in list(CASES.values())[:: 1 if SEEDS > 8 else 3]]
    assert sum(result.is_bounded and bool(result.changes) for result in results) > len(results) / 4


@pytest.mark.parametrize("name", ["5.6.0", "real Neutron", "Eucalyptus", "2015.06"])
def test_a_random_change_in_a_randomly_wired_cloud_gives_the_same_changes(name):
    """Both snapshots share a few changes, such as a route or NAT rule that names another tenant's address, and one has a further change."""
    original, tally = CLOUDS[name](), Counter()
    for seed in range(SEEDS):
        mutators = [TopologyMutator(CLOUDS[name](), original, Random(seed)) for _snapshot in range(2)]
        for mutator in mutators:
            for _change in range(seed % 7):
                mutator.random.choice([mutator.add_nat, mutator.add_route, mutator.change])()
        mutators[seed % 2].change_anything()
        result = compared_both_ways(*(mutator.topology for mutator in mutators))
        tally[result.is_bounded, bool(result.changes)] += 1
    assert tally[True, True] + tally[True, False]


def test_a_new_rule_is_bounded_to_its_tenant_and_its_public_addresses():
    earlier, later = real_topology("ha-healthy"), editable_topology("ha-healthy")
    [shop] = (port for port in later.neutron.ports.values() if port.name == "shop1")
    later.rules_of(later.chain_for("OS_SG_INGRESS", shop.security_groups[0])).known.pop(0)
    found = bound_of(earlier, later)
    assert {later.ports[port].project for port in found.ports if later.ports[port].role == "vm"} == {shop.project}
    assert "203.0.113.23" in found.addresses.all
    assert "203.0.113.21" not in found.addresses.all


def test_nothing_is_followed_if_nothing_differs():
    found = bound_of(real_topology("ha-healthy"), editable_topology("ha-healthy"))
    assert (found.ports, found.addresses.all) == (set(), set())


def test_each_field_of_a_located_kind_has_a_rule():
    for kind, fields in changed_objects.FIELDS.items():
        assert sorted([*fields.local.split(), *fields.skipped.split()]) == sorted(kind.__struct_fields__), kind


def test_a_field_or_list_without_a_rule_compares_everything():
    earlier, later = real_topology("ha-healthy"), editable_topology("ha-healthy")
    next(port for port in later.ports.values() if port.role == "vm").admin_up = False
    rule = changed_objects.FIELDS[Port]
    without_rule = type(rule)(rule.local.replace("admin_up", ""), rule.skipped)
    with mock.patch.dict(changed_objects.FIELDS, {Port: without_rule}), pytest.raises(changed_objects.Unbounded, match=r"Port\.admin_up"):
        bound_of(earlier, later)
    later.port_groups_failed = True
    with pytest.raises(changed_objects.Unbounded, match="port_groups_failed"):
        bound_of(earlier, later)
