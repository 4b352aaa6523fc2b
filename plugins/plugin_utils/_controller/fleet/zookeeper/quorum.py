# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count towards a ZooKeeper quorum: more than half of the weight, in each of more than half of the groups (QuorumHierarchical).

A plain majority is the case of one group in which every voter has the weight 1.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import accumulate

from msgspec import Struct


class Ballot(Struct, frozen=True):
    """One voter's group and weight, and whether it serves; None if that is unknown."""

    serves: bool | None
    group: int = 0
    weight: int = 1


def has_quorum(ballots: list[Ballot]) -> bool | None:
    """Return whether the voters that serve are a quorum, or None if that depends on those whose state is unknown."""
    if margin(ballots) >= 0:
        return True
    at_best = [Ballot(ballot.serves is not False, ballot.group, ballot.weight) for ballot in ballots]
    return None if margin(at_best) >= 0 else False


def margin(ballots: list[Ballot]) -> int:
    """Return how many of the serving voters may fail, whichever they are. Without a quorum, return minus the fewest that must join."""
    groups = {ballot.group for ballot in ballots if ballot.weight > 0}
    to_lose, to_win = [], []
    for group in groups:
        serving = [ballot.weight for ballot in ballots if ballot.group == group and ballot.serves]
        others = [ballot.weight for ballot in ballots if ballot.group == group and not ballot.serves]
        surplus = sum(serving) - (sum(serving) + sum(others)) // 2 - 1
        if surplus >= 0:
            to_lose.append(_fewest_that_weigh(serving, surplus + 1))
        else:
            to_win.append(_fewest_that_weigh(others, -surplus))
    spare_groups = len(to_lose) - len(groups) // 2 - 1
    return sum(sorted(to_lose)[: spare_groups + 1]) - 1 if spare_groups >= 0 else -sum(sorted(to_win)[:-spare_groups])


def _fewest_that_weigh(weights: Iterable[int], wanted: int) -> int:
    return 1 + sum(total < wanted for total in accumulate(sorted(weights, reverse=True)))
