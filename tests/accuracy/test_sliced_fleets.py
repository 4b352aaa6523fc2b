# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""However a fleet is sliced, the merged record names the causes that one run over all hosts names."""

from __future__ import annotations

from itertools import product
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.generate import fleet
from simulator.write import write

from tests.support.fleets.rotation import in_turn
from tests.support.fleets.sliced import WAYS, gist, merged

# IDs of testbed/faults.
FAULTS = ("S01", "S03", "S05", "S09", "S10", "S11", "S12", "S13", "S21", "S26", "S35", "S55", "S57", "S59", "S61", "C15")


@pytest.mark.parametrize(("fault", "hosts"), [*product(in_turn(FAULTS, one_in=5), [300]), *product(FAULTS, [60])])
def test_merged_slices_get_the_outcome_and_causes_of_a_whole_run(tmp_path: Path, fault: str, hosts: int) -> None:
    """The faults take turns in the generation, and in the number of slices that each way of slicing gets."""
    turn = FAULTS.index(fault)
    fleet_state = fleet(hosts, ("v5", "legacy")[turn % 2], 1, (fault,))[0]
    whole = write(fleet_state, tmp_path / "whole")
    expected = gist(Analysis(whole).diagnosis)
    for number, way in enumerate(WAYS, turn):
        count = (2, 3, 7)[number % 3]
        diagnosis, _notes = merged(fleet_state, whole, way, count)
        assert gist(diagnosis) == expected, (way, count)
