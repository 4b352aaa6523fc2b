"""Test which pairs of hosts a connectivity test probes."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.connectivity.plan import Member, choose_peers


def in_racks(*sizes: int) -> list[Member]:
    """Build one tunnel zone with racks of these sizes. The fourth host of the first rack is r0-3."""
    return [Member(f"r{rack}-{number}", "zone", f"r{rack}") for rack, size in enumerate(sizes) for number in range(size)]


def most_peers(members: list[Member]) -> int:
    """Return the largest number of peers that any host gets."""
    return max(map(len, choose_peers(members).values()))


def test_in_a_zone_of_30_hosts_each_probes_all_others() -> None:
    assert {len(peers) for peers in choose_peers(in_racks(20, 10)).values()} == {29}


@pytest.mark.parametrize("sizes", [(10,) * 5, (40, 13, 27), (31,)])
def test_each_host_has_a_peer_in_every_rack_and_is_probed_in_return(sizes: tuple[int, ...]) -> None:
    plan = choose_peers(in_racks(*sizes))
    for host, peers in plan.items():
        racks_of_peers = {peer.partition("-")[0] for peer in peers}
        assert len(racks_of_peers) == len(sizes)
        assert all(host in plan[peer] for peer in peers)


def test_the_number_of_peers_does_not_grow_with_the_size_of_the_racks() -> None:
    two_neighbours_and_four_other_racks = 6
    assert most_peers(in_racks(*[10] * 5)) == two_neighbours_and_four_other_racks
    assert most_peers(in_racks(*[100] * 5)) == two_neighbours_and_four_other_racks
    assert most_peers(in_racks(1, 25, 24)) == most_peers(in_racks(1, 250, 249))


def test_a_thousand_racks_of_one_host_give_each_at_most_20_peers() -> None:
    """Each rack chooses 10 others (log2 of 1000, rounded up), and is chosen by 10."""
    assert most_peers(in_racks(*[1] * 1000)) == 20


def test_hosts_are_peers_only_in_a_common_tunnel_zone() -> None:
    members = [Member("a", "east", ""), Member("b", "west", ""), Member("gw", "east", ""), Member("gw", "west", ""), Member("c", "own", "")]
    assert choose_peers(members) == {"a": ["gw"], "b": ["gw"], "c": [], "gw": ["a", "b"]}


def test_a_gateway_is_a_peer_of_every_host_in_its_own_zone_however_large() -> None:
    plan = choose_peers([*in_racks(50, 50), Member("far", "other", "")], gateways=["r0-3", "r1-17", "far"])
    assert len(plan["r0-3"]) == len(plan["r1-17"]) == 99
    assert len(plan["far"]) == 0
    assert len(plan["r0-35"]) == 5  # two neighbours, one host in the other rack, and the two gateways
