# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""More loss never gives a milder verdict, and never fewer affected VMs."""

from __future__ import annotations

import pytest

from tests.support.fleets.loss_scales import SCALES, climb, milder_steps


@pytest.mark.parametrize("place", SCALES)
def test_more_loss_is_never_milder_and_the_checks_of_the_place_notice_it(place: str) -> None:
    steps = climb(SCALES[place])
    no_loss, total_loss = steps[0], steps[-1]
    assert milder_steps(steps) == []
    assert (no_loss.outcome, total_loss.outcome) == ("healthy", "faults")
    noticed_by = {check for step in steps for check in step.noticed_by} - no_loss.noticed_by
    assert set(SCALES[place].checks) <= noticed_by
