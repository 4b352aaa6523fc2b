# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No suppression hides a generated fault that affects a VM. tests/cases has the current generation."""

import pytest

from tests.support.fleets.grading import faults_of
from tests.support.fleets.suppression_invariants import assert_nothing_hides


@pytest.mark.sweep
@pytest.mark.parametrize("fault", faults_of("legacy"))
def test_nothing_hides(fault, tmp_path):
    assert_nothing_hides(fault, "legacy", tmp_path)
