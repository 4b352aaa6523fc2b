# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A server that only the inventory lacks is still counted by the others, which keeps its incident open."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis

from tests.support import records
from tests.support.edits import NotInInventory


@pytest.mark.parametrize("missing", [[], ["192.0.2.33"]], ids=["none", "one"])
def test_the_ensemble_and_the_ring_count_the_servers_that_the_inventory_lacks(missing, tmp_path):
    record = records.record_with(tmp_path / "record", [NotInInventory(missing)], name="ha-healthy")
    uncollected = {group.kind: group.uncollected for group in Analysis(record).facts.overview.groups}
    assert (uncollected["zookeeper"], uncollected["cassandra"]) == (len(missing), len(missing))
