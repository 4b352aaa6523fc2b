#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare a run's cost per host with an earlier commit: CPU time, JVM starts and bytes sent. The last column is the controller's CPU
time.

    benchmarks/host.py [--against COMMIT] [--hosts N] [--repeat N] [--ansible DIRECTORY]

Needs root, sshd and git. The host is this machine behind an sshd of its own; each build asks it both rounds of all layers, in turns.
MidoNet's and Cassandra's tools are stand-ins that count themselves and print recorded text, because what counts of them is how often a
Java machine starts: seconds each time. Everything else is the machine's own and counts with its processor time.
The budget, for all work to come: at most one more start of Java a round than at the commit that it is held against.
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from collect import ROOT, start_sshd

BASE = "00e316b"
MORE_STARTS = 2  # one a round
_SUBREAPER = 36  # PR_SET_CHILD_SUBREAPER: whose parent has ended becomes our child
GROUPS = ("compute", "gateway", "cassandra")
JAVA = ("mm-dpctl", "mm-ctl", "mm-meter", "mm-trace", "mn-conf", "nodetool")
GOLDEN = ROOT / "tests/golden/data/v5"


@dataclass(frozen=True)
class Cost:
    seconds: float
    starts: float
    sent: float
    controller: float


def write_tools(directory: Path) -> None:
    """The stand-ins, which write a line for each of their starts."""
    (directory / "bin").mkdir()
    for name in JAVA:
        said = f"case $* in *show*) cat '{GOLDEN}/show-01.txt' ;; *dump*) cat '{GOLDEN}/dump-06.txt' ;; esac"
        tool = directory / "bin" / name
        tool.write_text(f"#!/bin/sh\necho \"$0 $*\" >>'{directory}/starts'\n{said if name == 'mm-dpctl' else ''}\n")
        tool.chmod(0o755)


def export(commit: str, to: Path) -> Path:
    """The collection as it was at a commit, as Ansible finds it."""
    place = to / "ansible_collections/midonet/diagnostics"
    place.mkdir(parents=True)
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], check=True, capture_output=True).stdout
    subprocess.run(["tar", "-x", "-C", place], input=archive, check=True)
    return to


def ask(directory: Path, collections: Path, ansible: Path, hosts: int) -> Cost:
    """One run of both rounds against a new sshd, of which the processor time of all sessions is known when it has ended."""
    work = Path(tempfile.mkdtemp(dir=directory))
    daemon, port = start_sshd(work, f"PATH={directory}/bin:/usr/sbin:/usr/bin:/sbin:/bin")
    host = {
        "ansible_host": "127.0.0.1",
        "ansible_port": port,
        "ansible_user": "root",
        "ansible_ssh_private_key_file": str(work / "key"),
        "ansible_ssh_common_args": "-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ControlMaster=no",
    }
    members = {f"h{number}": host for number in range(hosts)}
    (work / "hosts.json").write_text(json.dumps({"all": {"children": {group: {"hosts": members} for group in GROUPS}}}))
    (directory / "starts").write_text("")
    before = sum(os.times()[2:4])
    done = subprocess.run(
        [ansible / "ansible-playbook", "-i", "hosts.json", "midonet.diagnostics.gather"],
        cwd=work, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(collections), "ANSIBLE_HOME": str(work)},
    )  # fmt: skip
    controller = sum(os.times()[2:4]) - before
    evidence = list(work.glob("records/*/hosts/*/*.evidence"))
    if done.returncode or not evidence:
        raise SystemExit(f"the run ended with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    daemon.terminate()
    starts = len((directory / "starts").read_text().splitlines())
    return Cost(*(total / hosts for total in (sum(_seconds_of_ended()), starts, sum(file.stat().st_size for file in evidence), controller)))


def _seconds_of_ended() -> Iterator[float]:
    """Processor time of each child with its own children, until there is none; sshd's sessions have become ours when it ended."""
    with contextlib.suppress(ChildProcessError):
        while True:
            _pid, _status, used = os.wait4(-1, 0)
            yield used.ru_utime + used.ru_stime


def main() -> int:
    """Measure, print the table, end with 1 when the budget is exceeded."""
    arguments = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    arguments.add_argument("--against", default=BASE, help="the commit to compare with")
    arguments.add_argument("--hosts", type=int, default=10, help="under how many names the machine is asked")
    arguments.add_argument("--repeat", type=int, default=5)
    arguments.add_argument("--ansible", type=Path, default=ROOT / ".venv" / "bin", help="the directory with ansible-playbook")
    options = arguments.parse_args()
    if os.geteuid() != 0:
        print("host: NOT RUN: needs root, to start an sshd that lets root in")
        return 0
    ctypes.CDLL(None).prctl(_SUBREAPER, 1)
    directory = Path(tempfile.mkdtemp(prefix="mdbench-"))
    try:
        write_tools(directory)
        builds = {options.against: export(options.against, directory / "before"), "now": ROOT / ".build"}
        costs: dict[str, list[Cost]] = {name: [] for name in builds}
        for _ in range(options.repeat):
            for name, collections in builds.items():
                costs[name].append(ask(directory, collections, options.ansible.absolute(), options.hosts))
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    print(f"per host, {options.hosts} in {', '.join(GROUPS)}, both rounds, median of {options.repeat}\n")
    print(f"{'':<10}{'processor s':>12}{'starts of Java':>16}{'bytes sent':>12}{'controller s':>14}")
    fields = ("seconds", "starts", "sent", "controller")
    middle = {name: [statistics.median(getattr(one, field) for one in found) for field in fields] for name, found in costs.items()}
    for name, (seconds, starts, sent, controller) in middle.items():
        print(f"{name:<10}{seconds:>12.2f}{starts:>16.0f}{sent:>12.0f}{controller:>14.2f}")
    before, now = middle.values()
    ratios = (f"{new / (old or 1):>{width}.2f}" for old, new, width in zip(before, now, (12, 16, 12, 14), strict=True))
    print(f"{'ratio':<10}{''.join(ratios)}")
    print(f"\nbudget: at most {MORE_STARTS} more starts of Java")
    return int(now[1] > before[1] + MORE_STARTS)


if __name__ == "__main__":
    sys.exit(main())
