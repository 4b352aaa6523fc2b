# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An outage never passes as "seen working" because one source of evidence is missing."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.fleets import less_evidence
from tests.support.fleets.generated import GENERATIONS, faults_of
from tests.support.fleets.rotation import in_turn

GENERATED_FAULTS = [(fault, generation) for generation in GENERATIONS for fault in faults_of(generation)]


@pytest.mark.parametrize("name", in_turn(less_evidence.real_outages(), one_in=3))
def test_a_real_outage_does_not_pass_whichever_source_is_missing(name: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(name, tmp_path) == []


@pytest.mark.parametrize(("fault", "generation"), in_turn(GENERATED_FAULTS, one_in=5))
def test_a_generated_outage_does_not_pass_whichever_source_is_missing(fault: str, generation: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_generated(fault, generation, tmp_path) == []
