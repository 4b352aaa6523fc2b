# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands that list processes report it when /proc is mounted with hidepid."""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import available_shells, run_command

IN_NEW_NAMESPACES = ["unshare", "--mount", "--pid", "--fork", "--mount-proc"]
AS_NOBODY = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"]


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("command_id", ["agent.processes", "underlay.resources"])
@pytest.mark.parametrize("is_hidden", [True, False], ids=["hidden", "visible"])
def test_hidepid_is_reported_if_process_1_is_invisible(command_id: str, shell: str, is_hidden: bool) -> None:
    command = COMMANDS[command_id].commands["any"]
    assert "/proc/1/stat" in command
    output = run_command(command.replace("/proc/1/stat", "/nonexistent" if is_hidden else "/proc/self/stat"), shell)
    assert ("hidepid" in output.stderr) is is_hidden
    assert output.state in ("ok", "failed")


def reason_to_skip() -> str:
    if os.geteuid() != 0 or not shutil.which("unshare") or not shutil.which("setpriv"):
        return "needs root, unshare and setpriv"
    tried = subprocess.run([*IN_NEW_NAMESPACES, "mount", "-o", "remount,hidepid=2", "/proc"], capture_output=True, check=False)
    return "needs namespaces of its own, which are not available here" if tried.returncode else ""


@pytest.mark.parametrize("level", [0, 1, 2])
def test_the_kernel_hides_process_1_at_every_hidepid_level_above_0(level: int) -> None:
    """The commands rely on this to detect hidepid."""
    if reason_to_skip():
        pytest.skip(reason_to_skip())
    # PID 1 of the namespace belongs to root, and outlives the unprivileged process.
    command = f"mount -o remount,hidepid={level} /proc && {' '.join(AS_NOBODY)} sh -c '[ -r /proc/1/stat ] || echo hidden'; exit $?"
    output = subprocess.run([*IN_NEW_NAMESPACES, "sh", "-c", command], capture_output=True, text=True, check=False)
    assert output.returncode in (0, 1)
    assert output.stdout == ("hidden\n" if level else "")
