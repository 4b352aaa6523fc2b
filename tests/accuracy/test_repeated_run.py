# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neither an earlier run nor a confirmation round hides a generated fault that affects a VM."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.spreadsheet import affected_csv

from tests.support.fleets.generated import GENERATIONS, GeneratedFleet, faults_of
from tests.support.records import add_confirmation_round
from tests.support.runs.live_runs import diagnose_live


@pytest.mark.parametrize(("fault", "generation"), [(fault, generation) for generation in GENERATIONS for fault in faults_of(generation)])
def test_the_next_days_run_affects_the_same_vms(fault: str, generation: str, tmp_path: Path) -> None:
    fleet = GeneratedFleet((fault,), generation, confirms=False)
    first, _expected = fleet.collect(tmp_path / "2027-01-01T00-00-00")
    if "affected" not in diagnose_live(first.record)["vms"]:
        return
    record = fleet.collect(tmp_path / "2027-01-02T00-00-00")[0].record
    add_confirmation_round(record)
    second = diagnose_live(Record.open(record.path))

    assert second["tool_errors"] == []
    assert second["verdict"]["exceeded"]
    assert second["affected_vm_count"]
    has_thin_sample = any(finding.state == "thin" for finding in first.findings.reported())
    if not has_thin_sample:  # more samples may narrow a lossy pair of hosts down to one of them
        vms = first.facts.overview.vms
        assert affected_csv(second["causes"], vms) == affected_csv(first.diagnosis["causes"], vms)
