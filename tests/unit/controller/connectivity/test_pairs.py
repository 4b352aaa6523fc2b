"""Test which pairs of hosts a connectivity test probes."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.connectivity.plan import Member, choose_peers


def in_racks(*sizes: int) -> list[Member]:
    return [Member(f"r{rack}-{number}", "zone", f"r{rack}") for rack, size in enumerate(sizes) for number in range(size)]


def most_peers(members: list[Member]) -> int:
    return max(map(len, choose_peers(members).values()))


def test_a_small_zone_tests_every_pair() -> None:
    assert {len(peers) for peers in choose_peers(in_racks(20, 10)).values()} == {29}


@pytest.mark.parametrize("sizes", [(10,) * 5, (40, 13, 27), (31,)])
def test_each_host_meets_every_rack_in_both_directions(sizes: tuple[int, ...]) -> None:
    plan = choose_peers(in_racks(*sizes))
    for host, peers in plan.items():
        assert len({peer.partition("-")[0] for peer in peers}) == len(sizes)
        assert all(host in plan[peer] for peer in peers)


def test_the_peers_of_a_host_do_not_grow_with_its_racks() -> None:
    assert most_peers(in_racks(*[10] * 5)) == most_peers(in_racks(*[100] * 5)) == 6
    assert most_peers(in_racks(1, 25, 24)) == most_peers(in_racks(1, 250, 249))


def test_a_subnet_for_each_host_is_no_full_mesh() -> None:
    assert most_peers(in_racks(*[1] * 1000)) == 20


def test_hosts_meet_only_in_a_common_zone() -> None:
    members = [Member("a", "east", ""), Member("b", "west", ""), Member("gw", "east", ""), Member("gw", "west", ""), Member("c", "own", "")]
    assert choose_peers(members) == {"a": ["gw"], "b": ["gw"], "c": [], "gw": ["a", "b"]}


def test_every_host_of_a_large_zone_meets_every_gateway_of_that_zone() -> None:
    plan = choose_peers([*in_racks(50, 50), Member("far", "other", "")], gateways=["r0-3", "r1-17", "far"])
    assert [len(plan[gateway]) for gateway in ("r0-3", "r1-17", "far")] == [99, 99, 0]
    assert len(plan["r0-35"]) == 5
