# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect from a compute host with many guests, with another commit's code and with this tree's, in turns.

Run it with `make bench-guests`, which gives it namespaces of its own. The guests are sleeping processes with QEMU's recorded arguments
that hold real taps, and their files are copies of libvirt's. The host has no agent and no SSH, whose time would hide the difference.
"""

from __future__ import annotations

import argparse
import fcntl
import os
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from whole import ROOT, Build, both_builds, children_seconds, write_inventory

RECORDED = ROOT / "tests/recorded/libvirt"
TUNSETIFF = 0x400454CA
IFF_TAP = 2
STOPPED_EVERY = 10
# Prints the seconds that the first round's script and its redaction take.
FIRST_ROUND = """
import time
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host, script, stream
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
try:
    from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import commands
except ImportError:  # in earlier commits
    from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import commands
chosen = commands.select(commands.load_commands(sorted(COLLECTION.glob("roles/*/commands.yml"))), ["compute"])
started = time.monotonic()
answer = stream.decode(on_host.run(script.compile_script(chosen, "ab" * 16, 30), 30), "ab" * 16, chosen)
Pseudonymiser(bytes(32)).scrub_all(answer.outputs, chosen, 30)
print(time.monotonic() - started)
"""


def isolate() -> None:
    """Give this namespace its own interfaces in /sys, and its own directories of libvirt."""
    script = """
        mount -t sysfs sysfs /sys; mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/log
        cp -a /etc /run/etc; rm -rf /run/etc/libvirt; mount --bind /run/etc /etc
        mkdir -p /etc/libvirt/qemu /run/libvirt/qemu /var/log/libvirt/qemu; ip link set lo up
    """
    subprocess.run(["sh", "-ec", script], check=True)


def add_guest(number: int) -> None:
    digits = f"{number:08x}"

    def copy_of(file: str) -> str:
        return (RECORDED / file).read_text("utf-8").replace("0000002a", digits).replace("6c0f5e1a", digits).replace("3f2a9c1e", digits)

    Path(f"/etc/libvirt/qemu/instance-{digits}.xml").write_text(copy_of("9.0/definition.xml"), "utf-8")
    Path(f"/var/log/libvirt/qemu/instance-{digits}.log").write_text(copy_of("9.0/log-saved.txt"), "utf-8")
    if number % STOPPED_EVERY == 0:
        return
    Path(f"/run/libvirt/qemu/instance-{digits}.xml").write_text(copy_of("9.0/status.xml"), "utf-8")
    arguments = next(line for line in copy_of("7.0/access.txt").splitlines() if line.startswith("/usr/bin/qemu"))
    tap = f"tap{digits}-7b"
    with Path("/dev/net/tun").open("r+b", buffering=0) as device:
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", tap.encode(), IFF_TAP))
        subprocess.Popen([arguments, "3600"], executable="sleep", stdin=device)  # ends with the PID namespace
    subprocess.run(["ip", "link", "set", tap, "up"], check=True)


def measure(build: Build) -> dict[str, float]:
    """Seconds by figure."""
    inventory = write_inventory(build.directory / "hosts.json", {"compute1": ["compute"]}, {"ansible_connection": "local"})
    playbook = [Path(sys.executable).with_name("ansible-playbook"), "midonet.diagnostics.gather", "-i", inventory]
    seconds_before = children_seconds()
    started = time.monotonic()
    build.python(*playbook, "-e", f"midonet_record_dir={build.directory}/gathered")
    return {
        "gather, s": time.monotonic() - started,
        "its processor time, s": children_seconds() - seconds_before,
        "first round alone, s": float(build.python("-c", FIRST_ROUND)),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--guests", type=int, default=200, help="every tenth is stopped")
    parser.add_argument("--repeat", type=int, default=7, help="how many turns each build gets")
    given = parser.parse_args()
    if os.getpid() != 1:
        raise SystemExit("this needs namespaces of its own: make bench-guests")
    with tempfile.TemporaryDirectory() as directory:
        builds = both_builds(given.commit, Path(directory), "")
        isolate()
        for number in range(given.guests):
            add_guest(number)
        turns = [[measure(build) for build in builds] for _turn in range(given.repeat)]
        evidence = max(builds[1].directory.glob("gathered/*/hosts/compute1/vm.evidence")).read_text("utf-8")
    print(evidence.count('"domain"'), "guests were read, and", evidence.count('"held":"yes"'), "hold their taps")
    for figure in turns[0][0]:
        old, new = (statistics.median(turn[side][figure] for turn in turns) for side in (0, 1))
        print(f"{figure:<24}{given.commit} {old:.2f}   this tree {new:.2f}   ratio {new / old:.2f}")


if __name__ == "__main__":
    main()
