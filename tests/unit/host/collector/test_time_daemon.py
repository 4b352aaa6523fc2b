# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""timedatectl starts a systemd service, so it only runs if no time daemon responds."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import path_with_fakes, run_command

COMMAND = COMMANDS["underlay.time_daemon"]

RESPONDS = "echo 'the status'"
CHRONY_IS_DOWN = "echo '506 Cannot talk to daemon'; exit 1"
NTPD_IS_DOWN = "echo 'ntpq: read: Connection refused' >&2"


@pytest.mark.parametrize(
    ("chronyc", "ntpq", "is_needed"),
    [(RESPONDS, NTPD_IS_DOWN, False), (CHRONY_IS_DOWN, RESPONDS, False), (CHRONY_IS_DOWN, NTPD_IS_DOWN, True)],
)
def test_timedatectl_runs_only_if_neither_daemon_responds(chronyc: str, ntpq: str, is_needed: bool, tmp_path: Path) -> None:
    path = path_with_fakes(tmp_path, {"chronyc": chronyc, "ntpq": ntpq, "timedatectl": "echo 'from systemd'"})
    output = run_command(COMMAND, path=path).stdout
    assert ("from systemd" in output) is is_needed
    assert ("the status" in output) is not is_needed
