# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""More loss never gives a milder verdict, and never fewer affected VMs."""

from __future__ import annotations

import pytest

from tests.support.fleets.loss_scales import SCALES, climb, milder_steps


@pytest.mark.parametrize("name", SCALES)
def test_more_loss_is_never_milder(name: str) -> None:
    steps = climb(SCALES[name])
    assert milder_steps(steps) == []
    assert (steps[0].outcome, steps[-1].outcome) == ("healthy", "faults")
    assert set(SCALES[name].checks) <= set().union(*(step.noticed_by for step in steps)) - steps[0].noticed_by
