# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cut one running VM off: the run is not green, and affected.csv lists that VM and no other.

Each way is tried on one VM here, and on every VM in tests/accuracy/test_every_vm_cut_off.py.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.fleets import vm_outages


def test_the_untouched_cloud_is_green_and_lists_no_vm(tmp_path: Path) -> None:
    is_green, affected_ports = vm_outages.run(vm_outages.cloud(), tmp_path)
    assert is_green
    assert affected_ports == set()


@pytest.mark.parametrize("way", vm_outages.WAYS)
def test_a_vm_that_is_cut_off_is_the_only_affected_one(way: str, tmp_path: Path) -> None:
    """Each way takes another VM, so that together they cover the whole cloud evenly."""
    vm_count = len(vm_outages.vms_of(vm_outages.cloud()))
    vm_number = vm_outages.WAYS.index(way) * vm_count // len(vm_outages.WAYS)
    vm_outages.assert_found_alone(way, vm_number, tmp_path)
