# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No fault's incident ends while it lasts, even if a run sees only the hosts that gave its evidence.

A failure means that a check lacks the key `compares_hosts`.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from simulator import generate, write

from tests.support.analyses import path_of_day
from tests.support.edits import NotInInventory, Unreachable
from tests.support.fleets.generated import faults_of
from tests.support.runs.live_runs import diagnose_live, open_incidents


@pytest.mark.parametrize("fault", [fault for fault in faults_of("v5") if fault != "S55"])  # that one needs more hosts
def test_an_incident_outlasts_runs_that_see_only_its_own_hosts(fault: str, tmp_path: Path) -> None:
    fleet, _expected = generate.fleet(14, "v5", 3, (fault,), laid=())
    first = write.write(fleet, path_of_day(tmp_path, 10))
    diagnose_live(first)
    incidents = open_incidents(tmp_path)
    needed = {host for incident in incidents for root in incident.roots for host in root.hosts}
    others = sorted(set(first.hosts()) - needed)
    if not needed:
        return

    for day, edit, left_out in ((11, Unreachable(others), 0), (12, NotInInventory(others), len(others))):
        record = write.write(fleet, path_of_day(tmp_path, day))
        edit(record)
        record.update_manifest({"left_out": left_out})
        diagnose_live(Record.open(record.path))
        assert {incident.id for incident in incidents} <= {incident.id for incident in open_incidents(tmp_path)}
