# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the test of tests/cases/test_one_vm_cut_off.py for every VM and every kind of outage."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.fleets import vm_outages


@pytest.mark.parametrize("number", range(len(vm_outages.vms_of(vm_outages.cloud()))))
@pytest.mark.parametrize("way", vm_outages.WAYS)
def test_only_that_vm_is_affected(way: str, number: int, tmp_path: Path) -> None:
    vm_outages.assert_found_alone(way, number, tmp_path)
