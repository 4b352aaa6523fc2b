# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose which hosts exchange test packets. Both hosts of a pair send to each other."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations
from typing import NamedTuple

from ..fleet.overlay.pings import FULL_MESH, sample

# So that the only host of a small rack, such as a gateway, need not serve every host of a large one.
_MOST_PEERS_PER_RACK = 4


class Member(NamedTuple):
    """A host in one of its tunnel zones."""

    host: str
    zone: str
    rack: str


def choose_peers(members: Iterable[Member]) -> dict[str, list[str]]:
    """The peers of each host: all in a small zone, and in a large one two in its own rack and one in each other rack."""
    by_zone: dict[str, list[Member]] = defaultdict(list)
    peers: dict[str, set[str]] = {}
    for member in sorted(set(members)):
        by_zone[member.zone].append(member)
        peers[member.host] = set()
    for zone_members in by_zone.values():
        for one, other in _pairs(zone_members):
            peers[one].add(other)
            peers[other].add(one)
    return {host: sorted(others - {host}) for host, others in peers.items()}


def _pairs(members: Sequence[Member]) -> Iterator[tuple[str, str]]:
    if len(members) <= FULL_MESH:
        yield from combinations([member.host for member in members], 2)
        return
    racks: dict[str, list[str]] = defaultdict(list)
    for member in members:
        racks[member.rack].append(member.host)
    # Racks are sampled too if there are many: where each host has a routed subnet of its own, there are as many racks as hosts.
    for rack, other_racks in sample(sorted(racks)).items():
        hosts = racks[rack]
        yield from zip(hosts, [*hosts[1:], hosts[0]], strict=True)
        for other_rack in other_racks:
            yield from _across(hosts, racks[other_rack])


def _across(one: Sequence[str], other: Sequence[str]) -> Iterator[tuple[str, str]]:
    smaller, larger = sorted((one, other), key=len)
    return zip(list(smaller) * _MOST_PEERS_PER_RACK, larger, strict=False)
