# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the choice of probed hosts, and the naming of faults."""

from __future__ import annotations

from collections import Counter

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric_faults import Part
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.path_probe_plan import sample_pairs

from tests.support.checks.fabric_model import Fabric, Loss, Path, locate, on_link

SMALL = Fabric(racks=4, hosts=3, leaves=1, spines=4)
DUAL_HOMED = Fabric(racks=4, hosts=3, leaves=2, spines=4)


def on_uplink(path: Path) -> float:
    """Lose all packets between the host r1h2 and its leaf r1l1."""
    return float(("r1h2", "r1l1") in ((path.sender.host, path.hops[0]), (path.receiver.host, path.hops[2])))


def on_spine(path: Path) -> float:
    """Lose all packets that cross the spine s3."""
    return float(path.hops[1] == "s3")


LINK, SPINE, UPLINK = Part("link", ("r2", "s1")), Part("switch", ("s3",)), Part("uplink", ("r1h2", "eth1", "r1l1"))
FAULTS = {
    "a spine": (SMALL, on_spine, [SPINE]),
    "a dead link": (SMALL, on_link(1), [LINK]),
    "a link that loses 2 %": (SMALL, on_link(0.02, background=0.001), [LINK]),
    "an uplink": (DUAL_HOMED, on_uplink, [UPLINK]),
    "a spine and an uplink": (DUAL_HOMED, lambda path: max(on_spine(path), on_uplink(path)), [SPINE, UPLINK]),
    "one of two leaves": (DUAL_HOMED, lambda path: float("r1l0" in path.hops), [Part("switch", ("r1l0",))]),
    "the only leaf": (SMALL, lambda path: float("r1l0" in path.hops), [Part("rack", ("r1",))]),
    "a host's cable": (SMALL, lambda path: 0.05 * ("r0h1" in (path.sender.host, path.receiver.host)), [Part("host", ("r0h1",))]),
    "a lost route": (SMALL, lambda path: float({path.sender.rack, path.receiver.rack} == {"r0", "r3"}), [Part("racks", ("r0", "r3"))]),
    "everything a little": (SMALL, lambda _path: 0.05, [Part("network")]),
}


SEEDS = range(20)  # each one hashes the flows to other paths


@pytest.mark.parametrize(("fabric", "loss", "faulty_parts"), FAULTS.values(), ids=list(FAULTS))
def test_the_faulty_part_is_named_in_nine_runs_of_ten(fabric: Fabric, loss: Loss, faulty_parts: list[Part]) -> None:
    answers = [locate(fabric, loss, seed) for seed in SEEDS]
    assert answers.count(faulty_parts) >= 0.9 * len(SEEDS), answers


def test_a_dead_link_is_named_although_the_hops_behind_it_do_not_answer_the_traceroute() -> None:
    def is_beyond_dead_link(path: Path, hop: str) -> bool:
        return path.hops.index(hop) > (0 if path.sender.rack == "r2" else 1)

    for seed in SEEDS:
        assert locate(SMALL, on_link(1), seed, is_silent=is_beyond_dead_link) == [LINK], seed


@pytest.mark.parametrize("fabric", [SMALL, DUAL_HOMED])
def test_if_no_hop_answers_the_traceroute_a_dead_spine_is_blamed_on_the_network_as_a_whole(fabric: Fabric) -> None:
    for seed in SEEDS:
        assert locate(fabric, on_spine, seed, is_silent=lambda _path, _hop: True) == [Part("network")], seed


@pytest.mark.parametrize("rack_sizes", [[40] * 75, [1, 40, 40], [2, 2], [9]])
def test_every_rack_is_probed_and_each_sender_has_two_peers_in_a_fleet_of_any_size(rack_sizes: list[int]) -> None:
    racks = [[f"{rack}.{host}" for host in range(size)] for rack, size in enumerate(rack_sizes)]
    pairs = list(sample_pairs(racks))
    peers_by_sender = Counter(sender for sender, _receiver in pairs)
    probed_racks = {int(receiver.partition(".")[0]) for _sender, receiver in pairs}
    assert set(peers_by_sender.values()) == {2}
    assert probed_racks == set(range(len(racks)))
