# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Leftovers and background noise change neither the verdict of a generated fleet, nor its causes, nor the affected VMs."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from simulator.model import Generation

from tests.support.fleets.cluttered import results
from tests.support.fleets.generated import GENERATIONS, faults_of

HEALTHY_SEEDS = 5


def _fleets() -> Iterator[object]:
    """Yield every fault with a seed of its own, and some healthy fleets."""
    for generation in GENERATIONS:
        cases = [((fault,), seed) for seed, fault in enumerate(faults_of(generation), start=1)]
        cases += [((), seed) for seed in range(1, HEALTHY_SEEDS + 1)]
        for faults, seed in cases:
            yield pytest.param(faults, generation, seed, id=f"{'+'.join(faults) or 'healthy'}-{generation}-{seed}")


@pytest.mark.parametrize(("faults", "generation", "seed"), list(_fleets()))
def test_clutter_changes_neither_outcome_nor_causes_nor_affected_vms(faults: tuple[str, ...], generation: Generation, seed: int) -> None:
    tidy, cluttered = results(faults, generation, seed, has_tenants=generation == "v5")
    assert cluttered == tidy
