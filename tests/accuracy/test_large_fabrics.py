# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In a model of a large fabric that loses 0.1 % on every path, the probes raise no alarm, and still find a lossy link."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.fabric_faults import Part

from tests.support.checks.fabric_model import Fabric, locate, on_link

HOSTS_300 = Fabric(racks=15, hosts=20, leaves=1, spines=4)
HOSTS_3000 = Fabric(racks=75, hosts=40, leaves=2, spines=8)
LINK = Part("link", ("r2", "s1"))


@pytest.mark.parametrize("fabric", [HOSTS_300, HOSTS_3000], ids=["300", "3000"])
def test_a_large_fabric_raises_no_false_alarm_and_finds_a_lossy_link(fabric: Fabric) -> None:
    false_alarms = sum(bool(locate(fabric, lambda _path: 0.001, seed)) for seed in range(100))
    found = sum(locate(fabric, on_link(0.02, background=0.001), seed) == [LINK] for seed in range(30))
    print(f"{false_alarms} false alarms in 100 runs; the link was named in {found} of 30")
    assert false_alarms <= 1
    assert found >= 27
