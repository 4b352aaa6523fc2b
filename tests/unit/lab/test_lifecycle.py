# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Error messages on a machine that cannot run a lab."""

from __future__ import annotations

import subprocess

import pytest
from lab import lifecycle
from lab.commands import LabError


@pytest.mark.parametrize("feature", list(lifecycle.TRIALS))
def test_a_missing_kernel_feature_is_reported_in_one_line(monkeypatch: pytest.MonkeyPatch, feature: str) -> None:
    def run_failing_for_the_feature(*command: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        fails = command == lifecycle.TRIALS[feature]
        return subprocess.CompletedProcess(command, int(fails), "", "Error: Unknown\ndevice type.\n" if fails else "")

    monkeypatch.setattr(lifecycle, "run", run_failing_for_the_feature)
    with pytest.raises(LabError) as refused:
        lifecycle._check_kernel_features()
    assert str(refused.value) == f"this machine cannot have a lab: its kernel gives no {feature}: Error: Unknown device type."
