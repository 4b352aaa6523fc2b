# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An outage never passes as "seen working" because one source of evidence is missing."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.fleets import less_evidence
from tests.support.fleets.generated import GENERATIONS, faults_of

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", less_evidence.real_outages())
def test_a_real_outage(name: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(name, tmp_path) == []


@pytest.mark.parametrize(("fault", "generation"), [(fault, generation) for generation in GENERATIONS for fault in faults_of(generation)])
def test_a_generated_outage(fault: str, generation: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_generated(fault, generation, tmp_path) == []
