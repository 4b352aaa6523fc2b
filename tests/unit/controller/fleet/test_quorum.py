# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the count towards a quorum with ZooKeeper's definition, for every set of serving voters."""

from __future__ import annotations

from itertools import combinations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.zookeeper.quorum import Ballot, has_quorum, margin

# Each voter's group and weight.
ENSEMBLES = {
    "three": [(0, 1)] * 3,
    "four": [(0, 1)] * 4,
    "three groups": [(group, 1) for group in range(3) for _voter in range(3)],
    "weights": [(1, 3), (1, 1), (1, 1), (2, 2), (2, 2), (3, 0), (4, 1)],
}


@pytest.mark.parametrize("voters", ENSEMBLES.values(), ids=ENSEMBLES)
def test_the_margin_is_the_distance_to_the_nearest_set_with_the_other_result(voters):
    def weight(group, chosen):
        return sum(voters[number][1] for number in chosen if voters[number][0] == group)

    everyone = range(len(voters))
    groups = {group for group, _weight in voters if weight(group, everyone)}
    subsets = [frozenset(chosen) for size in range(len(voters) + 1) for chosen in combinations(everyone, size)]
    quorums = {chosen for chosen in subsets if 2 * sum(2 * weight(g, chosen) > weight(g, everyone) for g in groups) > len(groups)}
    for serving in subsets:
        if serving in quorums:
            expected = min(len(serving - rest) for rest in subsets if rest <= serving and rest not in quorums) - 1
        else:
            expected = -min(len(quorum - serving) for quorum in quorums)
        assert margin([Ballot(number in serving, *voters[number]) for number in everyone]) == expected


@pytest.mark.parametrize(("heavy", "expected"), [(True, True), (None, None), (False, False)])
def test_a_voter_in_an_unknown_state_leaves_the_quorum_open_if_it_decides(heavy, expected):
    assert has_quorum([Ballot(heavy, weight=3), Ballot(True), Ballot(None)]) is expected
