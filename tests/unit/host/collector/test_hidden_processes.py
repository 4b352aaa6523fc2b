# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands that list processes report it when /proc is mounted with hidepid."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run, available_shells, make_command

ROOT = Path(__file__).resolve().parents[4]
COMMANDS = {
    one.id: one.commands["any"]
    for one in load_commands([ROOT / "roles" / name / "commands.yml" for name in ("agent", "underlay")])
    if one.id in ("agent.processes", "underlay.resources")
}
MOUNTED = ["unshare", "--mount", "--pid", "--fork", "--mount-proc"]
ORDINARY = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"]


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("name", sorted(COMMANDS))
def test_hidden_processes_are_reported(name: str, shell: str, tmp_path: Path) -> None:
    for file, is_reported in ((tmp_path / "stat", True), (Path("/proc/self/stat"), False)):
        output = Run([make_command("list", COMMANDS[name].replace("/proc/1/stat", str(file)))], shell).outputs["list"]
        assert str(file) in COMMANDS[name].replace("/proc/1/stat", str(file))
        assert ("hidepid" in output.stderr) is is_reported
        assert output.state in ("ok", "failed")


def _cannot() -> str:
    if os.geteuid() != 0 or not shutil.which("unshare") or not shutil.which("setpriv"):
        return "needs root, unshare and setpriv"
    tried = subprocess.run([*MOUNTED, "mount", "-o", "remount,hidepid=2", "/proc"], capture_output=True, check=False)
    return "needs namespaces of its own, which are not available here" if tried.returncode else ""


@pytest.mark.parametrize("level", [0, 1, 2])
def test_on_a_real_mount(level: int) -> None:
    if _cannot():
        pytest.skip(_cannot())
    # PID 1 of the namespace belongs to root, and outlives the unprivileged process.
    command = f"mount -o remount,hidepid={level} /proc && {' '.join(ORDINARY)} sh -c '[ -r /proc/1/stat ] || echo hidden'; exit $?"
    output = subprocess.run([*MOUNTED, "sh", "-c", command], capture_output=True, text=True, check=False)
    assert (output.returncode in (0, 1), output.stdout) == (True, "hidden\n" if level else "")
