"""The lab's controller: where an operator would type the playbooks and paste the commands that they print."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from lab.collection import ROOT
from lab.names import CONTROLLER, STATE

RUN_SECONDS = 600


def on_controller(command: str) -> subprocess.CompletedProcess[str]:
    """Run a shell command with this tree's Ansible and collection. Raises subprocess.TimeoutExpired after ten minutes."""
    settings = {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
    }
    words = ["ip", "netns", "exec", CONTROLLER, "bash", "-c", command]
    # Records that are given no directory go away with the lab.
    return subprocess.run(
        words, env=os.environ | settings, cwd=STATE, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=RUN_SECONDS, check=False
    )
