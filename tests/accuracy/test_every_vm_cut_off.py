# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The property of tests/cases/test_one_vm_cut_off.py, for every VM of its cloud in every way."""

from __future__ import annotations

from pathlib import Path

import cut_off
import pytest


@pytest.mark.slow
@pytest.mark.parametrize("number", range(len(cut_off.vms_of(cut_off.cloud()))))
@pytest.mark.parametrize("way", cut_off.WAYS)
def test_only_that_vm_is_affected(way: str, number: int, tmp_path: Path) -> None:
    cut_off.assert_found_alone(way, number, tmp_path)
