# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the choice of probed hosts, and the naming of faults."""

from __future__ import annotations

import re
from collections import Counter

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.parts import name_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.path_probe_plan import sample_pairs

from tests.support.checks.fabric_model import Fabric, Loss, Path, everywhere, leaf_address, locate, on_link, on_spine, spine_address

SMALL = Fabric(racks=4, hosts=3, leaves=1, spines=4)
DUAL_HOMED = SMALL._replace(leaves=2)  # r1 has the leaves 2 and 3
NUMBERED = SMALL._replace(is_numbered=True)
ONE_PATH = Fabric(racks=2, hosts=3, leaves=1, spines=1)
SEEDS = range(10)  # each one hashes the flows to other paths


def on_uplink(path: Path) -> tuple[float, float, float, float]:
    """Lose all packets between the host r1h2 and the leaf 3."""
    return float((path.sender.host, path.first_leaf) == ("r1h2", 3)), 0, 0, float((path.receiver.host, path.last_leaf) == ("r1h2", 3))


def on_leaf(leaf: int) -> Loss:
    return lambda path: (0, float(path.first_leaf == leaf), 0, float(path.last_leaf == leaf))


def on_sender(host: str) -> Loss:
    return lambda path: (0.05 * (path.sender.host == host), 0, 0, 0)


def together(*losses: Loss) -> Loss:
    return lambda path: tuple(map(max, *(loss(path) for loss in losses), strict=False))


def parts(fabric: Fabric, loss: Loss, seed: int) -> list[tuple[str, ...]]:
    return sorted((fault.part.kind, *filter(None, fault.part.names)) for fault in locate(fabric, loss, seed))


LINK = ("link", "r2", spine_address(1))
SPINE = ("switch", spine_address(3))
UPLINK = ("uplink", "r1h2", "eth1", leaf_address(3))
NETWORK = ("network",)
FAULTS = {
    "a spine": (SMALL, on_spine(3, 1), [SPINE]),
    "two spines": (SMALL, together(on_spine(2, 1), on_spine(3, 1)), [("switch", spine_address(2)), SPINE]),
    "a dead link, behind which no hop answers": (SMALL, on_link(2, 1, 1), [LINK]),
    "a link that loses 2 %": (SMALL, on_link(2, 1, 0.02, background=0.001), [LINK]),
    "a dead link and a lossy one": (SMALL, together(on_link(0, 3, 1), on_link(2, 1, 0.1)), [("link", "r0", spine_address(3)), LINK]),
    "two dead links": (SMALL, together(on_link(0, 3, 1), on_link(2, 1, 1)), [("link", "r0", spine_address(3)), LINK]),
    "a dead link of one of two leaves": (DUAL_HOMED, on_link(4, 1, 1), [(*LINK, leaf_address(4))]),
    "an uplink": (DUAL_HOMED, on_uplink, [UPLINK]),
    "one of two leaves": (DUAL_HOMED, on_leaf(2), [("switch", leaf_address(2))]),
    "the only leaf": (SMALL, on_leaf(1), [("rack", "r1")]),
    "a host's cable": (SMALL, lambda path: (0.05 * ("r0h1" in (path.sender.host, path.receiver.host)), 0, 0, 0), [("host", "r0h1")]),
    "one direction of a host's cable, with one path": (ONE_PATH, on_sender("r0h1"), [("host", "r0h1")]),
    "the only link of a rack": (ONE_PATH, on_link(0, 0, 0.05), [NETWORK]),
    "a lost route": (SMALL, lambda path: (0, float({path.sender.rack, path.receiver.rack} == {"r0", "r3"}), 0, 0), [("racks", "r0", "r3")]),
    "everything a little": (SMALL, everywhere(0.05), [NETWORK]),
    "a spine with an address on each link": (NUMBERED, on_spine(3, 1), [("switch", "10.3.0.0")]),
    "a lossy spine with an address on each link": (NUMBERED, on_spine(3, 0.05), [("switch", "10.3.0.0")]),
    "a numbered link": (NUMBERED, on_link(2, 1, 0.03), [("link", "r2", "10.1.0.0")]),
    "a spine, if no switch sends ICMP": (SMALL._replace(sends_icmp=False), on_spine(3, 1), [NETWORK]),
    "a spine, if the leaves spray packets": (SMALL._replace(balancing="packets"), on_spine(3, 1), [NETWORK]),
    "a link, if the leaves spray packets": (SMALL._replace(balancing="packets"), on_link(2, 1, 1), [("rack", "r2")]),
}


@pytest.mark.parametrize(("fabric", "loss", "faulty_parts"), FAULTS.values(), ids=list(FAULTS))
def test_the_faulty_part_is_named_in_nine_runs_of_ten(fabric: Fabric, loss: Loss, faulty_parts: list[tuple[str, ...]]) -> None:
    answers = [parts(fabric, loss, seed) for seed in SEEDS]
    assert answers.count(faulty_parts) >= 0.9 * len(SEEDS), answers


def test_a_spine_and_an_uplink_are_two_faults() -> None:
    for seed in SEEDS:
        spine, uplink = parts(DUAL_HOMED, together(on_spine(3, 1), on_uplink), seed)
        assert (spine, uplink[:2]) == (SPINE, UPLINK[:2]), seed


@pytest.mark.parametrize(
    ("loss", "pattern"),
    [(on_spine(3, 1), "^spine 10.255.0.3"), *((on_link(2, 1, share), "r2 and spine 10.255.0.1|0.1 or one of its") for share in (1, 0.03))],
)
def test_with_a_hash_of_addresses_no_healthy_part_is_named(loss: Loss, pattern: str) -> None:
    faults = [fault for seed in SEEDS for fault in locate(SMALL._replace(balancing="addresses"), loss, seed)]
    names = [name_of(fault) for fault in faults if fault.part.kind not in ("racks", "rack", "network")]
    assert all(re.search(pattern, name) for name in names), names


def test_with_a_hash_of_addresses_the_traces_of_silent_pairs_can_name_a_dead_spine() -> None:
    fabric = Fabric(racks=6, hosts=4, leaves=1, spines=4, balancing="addresses")
    assert [parts(fabric, on_spine(3, 1), seed) for seed in SEEDS].count([SPINE]) >= 0.8 * len(SEEDS)


def test_a_link_that_loses_too_little_to_be_sure_is_not_taken_for_another() -> None:
    named = {part for seed in range(40) for part in parts(SMALL._replace(racks=3), on_link(2, 1, 0.01), seed)}
    assert {part for part in named if part[0] == "link"} == {LINK}


def test_with_two_racks_a_lossy_link_cannot_be_told_from_its_spine() -> None:
    [fault] = locate(SMALL._replace(racks=2), on_link(1, 3, 0.03), seed=0)
    assert name_of(fault) == "spine 10.255.0.3 or one of its links"


@pytest.mark.parametrize("rack_sizes", [[40] * 75, [1, 40, 40], [2, 2], [9]])
def test_every_rack_is_probed_and_each_sender_has_two_peers_in_a_fleet_of_any_size(rack_sizes: list[int]) -> None:
    racks = [[f"{rack}.{host}" for host in range(size)] for rack, size in enumerate(rack_sizes)]
    pairs = list(sample_pairs(racks))
    peers_by_sender = Counter(sender for sender, _receiver in pairs)
    probed_racks = {int(receiver.partition(".")[0]) for _sender, receiver in pairs}
    assert set(peers_by_sender.values()) == {2}
    assert probed_racks == set(range(len(racks)))
