#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the connectivity test costs: its time beside that of `troubleshoot` in the running lab, and its packets as a fleet grows.

benchmarks/connectivity.py [REPEAT]
"""

from __future__ import annotations

import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.connectivity.plan import Member, choose_peers
from whole import LAB_INVENTORY, ROOT

RACKS = 5


def seconds_of(playbook: str) -> float:
    """Raises CalledProcessError unless the lab is found healthy."""
    with tempfile.TemporaryDirectory() as records:
        command = [str(Path(sys.executable).with_name("ansible-playbook")), f"midonet.diagnostics.{playbook}"]
        command += ["-i", str(LAB_INVENTORY), "-e", f"midonet_record_dir={records}"]
        started = time.monotonic()
        subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, check=True)
        return time.monotonic() - started


def most_peers(hosts: int) -> int:
    """A host sends the same packets to each of its peers."""
    members = [Member(f"host{number}", "zone", f"rack{number % RACKS}") for number in range(hosts)]
    return max(map(len, choose_peers(members).values()))


def main(repeat: int = 3) -> None:
    print(f"peers of a host in {RACKS} racks: {most_peers(50)} with 50 hosts, {most_peers(500)} with 500")
    turns = [(seconds_of("troubleshoot"), seconds_of("connectivity")) for _turn in range(repeat)]
    without, with_test = map(statistics.median, zip(*turns, strict=True))
    print(f"troubleshoot {without:.1f} s, connectivity {with_test:.1f} s: the test adds {with_test / without - 1:.2f} of a troubleshoot")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
