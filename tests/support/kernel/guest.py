"""A real Linux kernel in a process: Debian's user-mode-linux, with this machine's files and the real network tools."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support import ROOT, TESTS
from tests.support.kernel import spool
from tests.support.records import unpack

INSIDE = TESTS / "kernel" / "inside"  # the programs that run in the guest
KERNEL = Path("/usr/bin/linux.uml")
TOOLS = ROOT / ".cache" / "kernel-tools"
NEEDS_GUEST = [
    pytest.mark.skipif(not KERNEL.exists(), reason="NOT RUN: needs Debian's package user-mode-linux"),
    pytest.mark.skipif(not TOOLS.exists(), reason="NOT RUN: needs the tools that `make kernel` unpacks"),
]

# The guest kernel plays this host. The other hosts are replayed from a record of a real cloud.
HOST = "compute1"
RECORD = "healthy-trace-bridged"


@dataclass(frozen=True)
class KernelState:
    """The kernel state that read-only commands must not change."""

    modules: list[str]
    link_flags: dict[str, str]
    user_features: int | None
    owner_gets_packets: bool


@dataclass(frozen=True)
class Guest:
    """A running User-mode Linux guest, and the directory that it shares with the tests."""

    directory: Path

    def run(self, command: str, stdin: str = "") -> str:
        """Run a shell command as root, and return its output. It must succeed."""
        result = spool.run(self.directory, command, stdin.encode())
        assert result.code == 0, f"{command}: {result.stderr.decode(errors='replace')}"
        return result.stdout.decode(errors="replace")

    def count_jobs(self) -> int:
        """Return the number of commands that the guest has finished."""
        return len(list(self.directory.glob("*/code")))

    def state(self) -> KernelState:
        """Read the kernel's current state."""
        return KernelState(**json.loads(self.run("python3 -S /run/inside/observe.py")))

    def play(self, playbook: str, work: Path, **variables: str) -> subprocess.CompletedProcess[str]:
        """Run a playbook from this machine. Records go into `work`."""
        inventory = work / "inventory.json"
        inventory.write_text(json.dumps(_inventory(unpack(RECORD, work))))
        (work / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.05\n")  # it mostly waits for the guest
        environment = {
            "HOME": str(work),
            "PATH": os.environ["PATH"],
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
            "ANSIBLE_PIPELINING": "true",
            "GUEST_SPOOL": str(self.directory),
        }
        program = Path(sys.executable).with_name("ansible-playbook")
        command = [program, playbook, "-i", inventory, "-e", json.dumps(variables)]
        return subprocess.run(
            command, cwd=work, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=1200, check=False
        )


def _inventory(record: Path) -> dict[str, object]:
    """Build an inventory of the guest and two hosts that are replayed from the record."""
    guest = {
        "ansible_connection": "ssh",
        "ansible_ssh_executable": str(Path(spool.__file__).resolve()),
        "ansible_python_interpreter": "/usr/bin/python3",
        "midonet_host_deadline": 300,
    }
    replayed = {"ansible_connection": "local", "midonet_replay": str(record)}
    return {
        "compute": {"hosts": {HOST: guest, "compute2": replayed}},
        "zookeeper": {"hosts": {"nsdb1": replayed}},
        "api": {"hosts": {"nsdb1": replayed}},
    }


@contextmanager
def boot(directory: Path) -> Iterator[Guest]:
    """Boot a guest that is set up by inside/bare-host, and kill it afterwards."""
    (directory / "queue").mkdir()
    machine = ["mem=768M", f"uml_dir={directory}", "con=null", "con0=null,fd:1", "quiet"]
    files = ["rootfstype=hostfs", "rootflags=/", "ro", f"init={INSIDE}/init", f"spool={directory}", f"tools={TOOLS}"]
    command = [KERNEL, *machine, *files]
    with (directory / "console").open("wb") as console:
        kernel = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=console, stderr=subprocess.STDOUT, start_new_session=True)
    try:
        guest = Guest(directory)
        guest.run("/run/inside/bare-host")
        yield guest
    finally:
        # Every process of the guest is a process in this group.
        os.killpg(kernel.pid, signal.SIGKILL)
        kernel.wait()
