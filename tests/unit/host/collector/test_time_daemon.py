"""timedatectl starts a systemd service, so it only runs if no time daemon responds."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run

ROOT = Path(__file__).parents[4]
(COMMAND,) = [command for command in load_commands([ROOT / "roles/underlay/commands.yml"]) if command.id == "underlay.time_daemon"]

RESPONDS = "echo 'the status'"
CHRONY_IS_DOWN = "echo '506 Cannot talk to daemon'; exit 1"
NTPD_IS_DOWN = "echo 'ntpq: read: Connection refused' >&2"


@pytest.mark.parametrize(
    ("chronyc", "ntpq", "is_needed"),
    [(RESPONDS, NTPD_IS_DOWN, False), (CHRONY_IS_DOWN, RESPONDS, False), (CHRONY_IS_DOWN, NTPD_IS_DOWN, True)],
)
def test_timedatectl_is_the_last_resort(chronyc: str, ntpq: str, is_needed: bool, tmp_path: Path) -> None:
    for name, script in {"chronyc": chronyc, "ntpq": ntpq, "timedatectl": "echo 'from systemd'"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    output = Run([COMMAND], path=f"{tmp_path}:{os.environ['PATH']}").outputs[COMMAND.id].stdout
    assert ("from systemd" in output) is is_needed
    assert ("the status" in output) is not is_needed
