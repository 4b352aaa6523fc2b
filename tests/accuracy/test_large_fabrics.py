# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In a model of a large fabric that loses 0.1 % on every path, the probes raise no alarm, and still find a lossy link."""

from __future__ import annotations

import pytest

from tests.support.checks.fabric_model import Fabric, everywhere, locate, on_link, spine_address

HOSTS_300 = Fabric(racks=15, hosts=20, leaves=1, spines=4)
HOSTS_3000 = Fabric(racks=75, hosts=40, leaves=2, spines=8)


@pytest.mark.parametrize("fabric", [HOSTS_300, HOSTS_3000], ids=["300", "3000"])
def test_a_large_fabric_raises_no_false_alarm_and_finds_a_lossy_link(fabric: Fabric) -> None:
    false_alarms = sum(bool(locate(fabric, everywhere(0.001), seed)) for seed in range(100))
    lossy_link = on_link(2 * fabric.leaves, 1, 0.02, background=0.001)  # of the first leaf in r2
    found = sum([fault.part.names[:2] for fault in locate(fabric, lossy_link, seed)] == [("r2", spine_address(1))] for seed in range(30))
    print(f"{false_alarms} false alarms in 100 runs; the link was named in {found} of 30")
    assert false_alarms <= 1
    assert found >= 27
