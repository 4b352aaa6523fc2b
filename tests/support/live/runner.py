# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run Ansible against the SSH fleet as a user does."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from tests.support import ROOT
from tests.support.live.host_profiles import CANARY
from tests.support.live.ssh_fleet import SshFleet


@dataclass(frozen=True)
class RunResult:
    """The exit code, output and duration of a run."""

    code: int
    output: str
    seconds: float


class AnsibleRunner:
    """A runner for Ansible's programs, which keeps everything that they write on the controller under one directory."""

    def __init__(self, fleet: SshFleet, path: Path) -> None:
        self.fleet, self.path = fleet, path
        path.mkdir(parents=True, exist_ok=True)
        (path / "fleet.json").write_text(json.dumps(fleet.inventory()))

    def environment(self, **more: str) -> dict[str, str]:
        return {
            "HOME": str(self.path / "home"),
            "TMPDIR": "/tmp",
            "PATH": os.environ["PATH"],
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
            "ANSIBLE_TIMEOUT": "3",
            **more,
        }

    def start(self, program: str, *arguments: str, **environment: str) -> subprocess.Popen[bytes]:
        """Start an Ansible program in the controller's network namespace, in its own process group."""
        command = [str(Path(sys.executable).with_name(program)), "-i", "fleet.json", *arguments]
        return subprocess.Popen(
            ["ip", "netns", "exec", self.fleet.controller, *command],
            cwd=self.path, env=self.environment(**environment), start_new_session=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )  # fmt: skip

    def run(self, program: str, *arguments: str, **environment: str) -> RunResult:
        began = time.monotonic()
        process = self.start(program, *arguments, **environment)
        output, _ = process.communicate(timeout=180)
        text = output.decode("utf-8", "replace")
        (self.path / f"output-{time.time()}.txt").write_text(text)
        return RunResult(process.returncode, text, time.monotonic() - began)

    def play(self, name: str, *arguments: str, **more: str) -> RunResult:
        return self.run("ansible-playbook", f"midonet.diagnostics.{name}", *arguments, **more)  # type: ignore[arg-type]

    def records(self) -> list[Path]:
        return sorted((self.path / "records").glob("2*"))

    def leaks(self) -> list[str]:
        """Find the files under this directory that contain a planted secret."""
        found = []
        for file in sorted(self.path.rglob("*")):
            if file.is_file():
                text = file.read_bytes().lower().decode("latin-1")
                place = text.find(CANARY)
                if place >= 0:
                    found.append(f"{file.relative_to(self.path)}: {text[max(0, place - 80) : place + 40]!r}")
        return found
