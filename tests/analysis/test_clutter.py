# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Leftover ports and background noise change no diagnosis. tests/accuracy/test_more_clutter.py tries this with every fault."""

from __future__ import annotations

import pytest
from simulator import clutter
from simulator.generate import fleet
from simulator.model import Fleet, Vm

from tests.support.fleets.cluttered import results
from tests.support.fleets.grading import affected_ports, diagnosed


@pytest.mark.parametrize(("faults", "seed"), [pytest.param((), 1, id="healthy"), pytest.param(("S76",), 2, id="an unbound port")])
def test_clutter_changes_neither_outcome_nor_causes_nor_affected_vms(faults: tuple[str, ...], seed: int) -> None:
    tidy, cluttered = results(faults, "v5", seed, has_tenants=True)
    assert cluttered == tidy


def test_a_fault_that_affects_all_ports_of_a_host_does_not_count_its_leftovers() -> None:
    flow_state_is_dropped = "G12"
    leftovers: list[Vm] = []

    def add_leftovers(model: Fleet) -> None:
        leftovers.extend(clutter.add_leftovers(model, 3))

    fleet_state, _expected = fleet(10, "v5", 1, (flow_state_is_dropped,), laid=(), ports=30, finish=add_leftovers)
    diagnosis, _seconds = diagnosed(fleet_state)

    assert affected_ports(diagnosis)
    assert affected_ports(diagnosis).isdisjoint(vm.port for vm in leftovers)
