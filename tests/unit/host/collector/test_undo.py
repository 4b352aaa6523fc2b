# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The timer of the opt-in tools outlives the collector, undoes the change, and leaves nothing behind."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
from support import Run, item, processes_with


@pytest.mark.parametrize("seconds", [1, 600], ids=["expired", "stopped"])
def test_the_timer_survives_a_killed_command(seconds: int, tmp_path: Path) -> None:
    command = f"undo_later {tmp_path}/lock {seconds} 'touch ../undone' 'sleep 600' && sh -c 'kill -9 $PPID'"
    Run([item("change", command)], env={"TIMER_OF": str(tmp_path)})
    if seconds > 1:
        assert not (tmp_path / "undone").exists()
        assert "could not be armed" in Run([item("again", command)]).outputs["again"].stderr
        (tmp_path / "lock/stop").touch()
    deadline = time.monotonic() + 60
    while processes_with(f"TIMER_OF={tmp_path}") and time.monotonic() < deadline:
        time.sleep(0.1)
    assert not processes_with(f"TIMER_OF={tmp_path}")
    assert [path.name for path in tmp_path.iterdir()] == ["undone"]
