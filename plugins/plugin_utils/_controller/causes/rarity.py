# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How unusual a host's value is among its peers. PRIVATE to the collection."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from statistics import mean, median_high
from typing import Any

from .conditions import is_number
from .features import MACHINE, Features, Place, is_same

_AGREEMENT = 0.8  # the share of the peers that must have one value before another one is odd
_FEWEST_PEERS = 2  # if two hosts differ, either may be the odd one
_WEIGHTS = {"state": 0.7, "kernel log": 0.95, "log": 0.65, "load": 0.45, "seen": 0.4}  # all others: 1


class Peers:
    """The hosts that a suspect is compared with.

    closest  the peers of the suspect's own groups, if there are others too
    """

    def __init__(self, features_by_host: Mapping[str, Features], closest: Sequence[str] | None) -> None:
        self._features_by_host = features_by_host
        self._closest = closest
        self.values: dict[Place, list[Any]] = {}
        for host_features in features_by_host.values():
            for place, value in host_features.items():
                self.values.setdefault(place, []).append(value)
        # In some lists, such as sockets, many hosts have a row of their own.
        self._hosts_with_unique_row: Counter[str] = Counter()
        for host_features in features_by_host.values():
            rows = (place for place in host_features if not place.name)
            self._hosts_with_unique_row.update({row.path for row in rows if len(self.values[row]) == 1})

    def score(self, place: Place, own: Features) -> float:
        """How much a host stands out in this place (0 to 1)."""
        if len(self.values.get(place.parent, ())) < _FEWEST_PEERS:
            return 0.0
        score = self._rarity(place, own.get(place))
        if not score:
            return 0.0
        score *= self._difference_from_closest(place, own)
        if not place.name and not place.is_log:
            score *= 1 - self._hosts_with_unique_row[place.path] / len(self.values[place.parent])
        return score

    def _difference_from_closest(self, place: Place, own: Features) -> float:
        """A factor that is low if hosts of the same groups have the same value."""
        if self._closest is None:
            return 1
        closest = (self._features_by_host[host] for host in self._closest)
        comparable = [peer for peer in closest if place.parent in peer]
        if comparable:
            return mean(not is_same(place, peer, own) for peer in comparable) ** 2 * self._role_factor(place, len(comparable))
        # Without a host of the same groups, a row or the setup of a service may just be part of the role.
        is_about_machine = place.path.startswith(MACHINE)
        return float(is_about_machine and (bool(place.name) or place.is_log))

    @staticmethod
    def _role_factor(place: Place, closest_peers: int) -> float:
        """A row that only a single host of the same groups lacks, such as a gateway's interface, is probably a name of its own."""
        return float(closest_peers >= _FEWEST_PEERS or bool(place.name) or place.is_log or place.path.startswith("firewall"))

    def _rarity(self, place: Place, value: Any) -> float:
        """How unusual a value is among the peers (0 to 1). It is lower for properties that few peers have."""
        peer_values = self.values.get(place, [])
        total = len(self.values[place.parent])
        lacking = total - len(peer_values)
        if value is None:
            agreeing = lacking
        elif place.name:
            agreeing = peer_values.count(value)
        else:
            agreeing = len(peer_values)
        if 2 * agreeing > total:
            return 0.0
        if place.name and _is_measurement(place, value, peer_values):
            score = _distance(value, peer_values) * len(peer_values) / total
        elif place.name and _varies_harmlessly(peer_values):
            return 0.0
        else:
            counts = Counter(peer_values).values() if place.name else [len(peer_values)]
            majority = max([lacking, *counts])
            score = math.log((total + 1) / (agreeing + 0.5), 2 * (total + 1)) * majority / total
        # Few peers count only a little less than many: a ZooKeeper server has just two.
        weight = _WEIGHTS.get(place.kind, 1.0) * total / (total + 0.6)
        if value is None:
            weight *= 0.6
        if place.is_raw:
            return score * weight
        prevalence = min(1, 2 * total / len(self.values[Place(place.path)]))
        return score * weight * prevalence


def _varies_harmlessly(peer_values: Sequence[Any]) -> bool:
    """Whether the peers work with different values, so that one more means nothing."""
    return max(Counter(peer_values).values(), default=0) < _AGREEMENT * len(peer_values)


def _is_measurement(place: Place, value: Any, peer_values: Sequence[Any]) -> bool:
    """Whether it is a number that varies by nature or among the peers, so that only its distance from theirs counts."""
    if not peer_values or not all(map(is_number, (value, *peer_values))):
        return False
    return isinstance(value, float) or len(set(peer_values)) > 1 or place.kind == "load"


def _distance(value: float, peer_values: Sequence[float]) -> float:
    """How far a number is outside the peers' range (0 to 1), on a logarithmic scale and relative to their spread."""
    size = math.log2(1 + abs(value))
    sizes = sorted(math.log2(1 + abs(peer_value)) for peer_value in peer_values)
    middle = median_high(sizes)
    spread = median_high(abs(peer_size - middle) for peer_size in sizes)
    beyond = max(size - sizes[-1], sizes[0] - size, 0)
    return 1 - math.exp(-beyond / (1 + 2 * spread))
