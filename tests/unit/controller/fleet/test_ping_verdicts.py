"""Test which tunnels outweigh lost pings."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric.ping_verdicts import _delivering_pairs


@pytest.mark.parametrize(("ratio_back", "is_delivering"), [(1.0, True), (None, True), (0.5, False), (0.0, False)])
def test_a_pair_delivers_unless_one_direction_is_known_to_lose(ratio_back: float | None, is_delivering: bool) -> None:
    there = SimpleNamespace(host="a", peer="b", arrived=True, delivered_ratio=1.0)
    back = SimpleNamespace(host="b", peer="a", arrived=True, delivered_ratio=ratio_back)
    pinged = SimpleNamespace(host="a", peer="b", received=1, other_path_answered=False)
    assert bool(_delivering_pairs([pinged], [there, back])) == is_delivering
