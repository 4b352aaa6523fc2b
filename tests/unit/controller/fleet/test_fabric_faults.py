# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the choice of probed hosts, and the naming of faults."""

from __future__ import annotations

from collections import Counter

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric_faults import Part
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.path_probe_plan import sample_pairs

from tests.support.checks.fabric_model import Fabric, Path, locate, on_link

SMALL = Fabric(racks=4, hosts=3, leaves=1, spines=4)
DUAL_HOMED = Fabric(racks=4, hosts=3, leaves=2, spines=4)


def on_uplink(path: Path) -> float:
    return float(("r1h2", "r1l1") in ((path.sender.host, path.hops[0]), (path.receiver.host, path.hops[2])))


def on_spine(path: Path) -> float:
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


@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_is_named(name: str) -> None:
    fabric, loss, parts = FAULTS[name]
    answers = [locate(fabric, loss, seed) for seed in range(20)]
    assert answers.count(parts) >= 18, answers


def test_a_silent_hop_abstains() -> None:
    def is_beyond_dead_link(path: Path, hop: str) -> bool:
        return path.hops.index(hop) > (0 if path.sender.rack == "r2" else 1)

    assert {tuple(locate(SMALL, on_link(1), seed, is_beyond_dead_link)) for seed in range(20)} == {(LINK,)}


@pytest.mark.parametrize("fabric", [SMALL, DUAL_HOMED])
def test_without_icmp_no_part_is_blamed_for_a_spine(fabric: Fabric) -> None:
    assert {tuple(locate(fabric, on_spine, seed, lambda _path, _hop: True)) for seed in range(20)} == {(Part("network"),)}


@pytest.mark.parametrize("sizes", [[40] * 75, [1, 40, 40], [2, 2], [9]])
def test_every_rack_is_probed_and_no_host_sends_more_in_a_larger_fleet(sizes: list[int]) -> None:
    racks = [[f"{rack}.{host}" for host in range(size)] for rack, size in enumerate(sizes)]
    pairs = list(sample_pairs(racks))
    assert set(Counter(sender for sender, _receiver in pairs).values()) == {2}
    assert {receiver.partition(".")[0] for _sender, receiver in pairs} == set(map(str, range(len(sizes))))
