# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A fleet that is collected in slices and merged gets the diagnosis of one run. tests/accuracy/test_sliced_fleets.py has more cases."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.generate import fleet
from simulator.write import write

from tests.support.fleets.sliced import gist, merged


@pytest.mark.parametrize(
    ("faults", "slicing"), [pytest.param((), "ours", id="healthy"), pytest.param(("S10",), "awx", id="a rack with a small MTU")]
)
def test_merged_slices_get_the_outcome_and_causes_of_a_whole_run(tmp_path: Path, faults: tuple[str, ...], slicing: str) -> None:
    """The hosts are divided as our playbook does it, or as AWX does: in turn, by name."""
    fleet_state, _expected = fleet(45, "v5", 1, faults)  # so large that each host pings only a sample of its peers
    whole = write(fleet_state, tmp_path / "whole")
    diagnosis, notes = merged(fleet_state, whole, slicing, count=3)
    assert gist(diagnosis) == gist(Analysis(whole).diagnosis)
    assert notes == []


@pytest.mark.parametrize("count", [3, 14], ids=["three slices", "a slice for each host"])
def test_slices_without_a_shared_plan_are_incomplete(tmp_path: Path, count: int) -> None:
    fleet_state, _expected = fleet(14, "v5", seed=1)
    diagnosis, notes = merged(fleet_state, write(fleet_state, tmp_path / "whole"), "awx", count, with_plan=False)
    assert diagnosis["verdict"]["outcome"] == "incomplete"
    assert diagnosis["causes"] == []
    [note] = notes
    assert "did not probe the other slices" in note
