# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the test of tests/analysis/test_one_vm_cut_off.py for every VM and every kind of outage."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.fleets import vm_outages


@pytest.mark.parametrize("vm_number", range(len(vm_outages.vms_of(vm_outages.cloud()))))
@pytest.mark.parametrize("way", vm_outages.WAYS)
def test_a_vm_that_is_cut_off_is_the_only_affected_one(way: str, vm_number: int, tmp_path: Path) -> None:
    vm_outages.assert_found_alone(way, vm_number, tmp_path)
