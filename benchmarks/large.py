#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measure whole commands in a large cloud with a few faults, side by side with another commit.

    benchmarks/large.py 317e7abd [--hosts 300] [--ports 10000] [--repeat 3] [--only troubleshoot] [--keep DIRECTORY]

A real ZooKeeper holds the generator's varied cloud, and the readers really run. All other output is replayed. Three hosts are off, and
a VM is out of its datapath. The hosts have no flows to replay.

Processor time is that of ansible-playbook, all processes that it starts, and ZooKeeper. Memory is the peak of the proportional set size
of those processes together, without ZooKeeper. Figures are medians. The exit code is 1 if the builds name different causes.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import math
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import whole
from files import server_s
from whole import Build

# isort: split
from moving import calls, hosts
from moving.cloud import Cloud
from simulator import generate

FAULTS = ("C14", "C14", "C14", "S29")
PLAYBOOKS = ("troubleshoot", "smoke", "locate", "trace", "compare")
FIGURES = {"wall_s": "wall time, s", "processor_s": "processor time, s", "shown_s": "until the VM is shown, s", "peak_mib": "memory, MiB"}

# The generated ensemble has three members, and the real server is alone.
ONE_MEMBER = """
_requested = Ensemble.requested
def _requested_of_one(ensemble, *arguments):
    return preceded_by('zookeeper_config() { echo "$ZOO_CFG"; }', _requested(msgspec.structs.replace(ensemble, size=1), *arguments))
Ensemble.requested = _requested_of_one
"""
# As a subreaper, it also counts the processes that outlive their parents.
MEASURED = f"""
import contextlib, ctypes, os, subprocess, sys
ctypes.CDLL(None).prctl({whole.SET_CHILD_SUBREAPER}, 1)
subprocess.run(sys.argv[1:])
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
print(sum(os.times()[2:4]))
"""


class Run(NamedTuple):
    wall_s: float
    processor_s: float
    shown_s: float
    peak_mib: float
    causes: frozenset[tuple[str, str]]  # check and host


class Scene:
    """A cloud that is being served. work: for each run's record and screen."""

    def __init__(self, cloud: Cloud, port: int, config: Path, work: Path) -> None:
        self.port, self.config, self.work = port, config, work
        self.hosts = hosts.ReplayedHosts(cloud)
        self.inventory = hosts.write_inventory(cloud.fleet, work / "inventory.json")
        self.broken_port = ""  # as troubleshoot has named it
        self._numbers = itertools.count(1)

    def run(self, build: Build, playbook: str) -> Run:
        """Run a playbook in a new directory, so that it has no history."""
        home = self.work / f"{next(self._numbers)}-{build.directory.name}-{playbook}"
        home.mkdir()
        command = [Path(sys.executable).with_name("ansible-playbook"), f"midonet.diagnostics.{playbook}", "-i", self.inventory]
        options = {"locate": [f"vm={self.broken_port}"], "trace": [f"from={self.broken_port}", "to=external"], "compare": ["since=10s"]}
        command += [f"-emidonet_{option}" for option in options.get(playbook, ())]
        server_before_s = server_s(self.config)
        (*lines, (wall_s, used_s)), peak_mib = self._measure(build, command, home)
        processor_s = float(used_s) + server_s(self.config) - server_before_s
        (home / "screen.txt").write_text("".join(f"{seconds:6.1f}  {line}" for seconds, line in lines))
        if errors := [line for _seconds, line in lines if line.startswith(("ERROR", "error"))]:
            raise SystemExit(f"{home}: {errors[0]}")

        causes = [cause for file in home.glob("records/*/diagnosis.json") for cause in json.loads(file.read_text("utf-8"))["causes"]]
        shown_s = math.nan
        if playbook == "troubleshoot":
            of_vm = next(cause for cause in causes if cause["findings"][0]["subject"]["kind"] == "port")
            self.broken_port = of_vm["findings"][0]["subject"]["key"]
            shown_s = next(seconds for seconds, line in lines if of_vm["title"][:40] in line)
        roots = frozenset((finding["check"], finding["subject"]["host"]) for cause in causes for finding in cause["findings"])
        return Run(wall_s, processor_s, shown_s, peak_mib, roots)

    def _measure(self, build: Build, command: list[object], home: Path) -> tuple[list[tuple[float, str]], float]:
        """Return each line of output with its time, and the peak of memory."""
        self.hosts.rewind()
        with calls.received(self.hosts.respond) as of_calls, ThreadPoolExecutor() as threads:
            environment = {name: value for name, value in build.environment.items() if not name.startswith("OS_")} | of_calls
            environment |= {"HOME": str(home), "MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{self.port}", "ZOO_CFG": str(self.config)}
            streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
            began = time.monotonic()
            with subprocess.Popen([sys.executable, "-c", MEASURED, *command], cwd=home, env=environment, **streams) as process:
                peak = threads.submit(whole.peak_mib, process)
                return [(time.monotonic() - began, line) for line in process.stdout], peak.result()


@contextlib.contextmanager
def scene_of(host_count: int, ports: int, work: Path) -> Iterator[Scene]:
    world, _expected = generate.fleet(host_count, "v5", 1, FAULTS, laid=(), ports=ports)
    cloud = Cloud(world, keeps_addresses=False)
    with tempfile.TemporaryDirectory(prefix="large-") as name, cloud.tree.served(Path(name, "zookeeper")) as port:
        yield Scene(cloud, port, Path(name, "zookeeper/zoo.cfg"), work)


def compare(scene: Scene, builds: list[Build], playbook: str, repeat: int) -> bool:
    """Run both builds in turns, and print the figures. Returns whether all runs name the same causes."""
    turns = [[scene.run(build, playbook) for build in builds] for _turn in range(repeat)]
    print(f"{playbook:<28}" + "".join(f"{build.name:>12}" for build in builds) + f"{'ratio':>8}")
    for figure, title in FIGURES.items():
        old, new = (statistics.median(getattr(turn[side], figure) for turn in turns) for side in (0, 1))
        if not math.isnan(old):
            print(f"  {title:<26}{old:>12.1f}{new:>12.1f}{new / old:>8.2f}", flush=True)
    causes = {run.causes for turn in turns for run in turn}
    if len(causes) > 1:
        print(f"  only some runs name {sorted(frozenset.union(*causes) - frozenset.intersection(*causes))}")
    return len(causes) == 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--hosts", type=int, default=300)
    parser.add_argument("--ports", type=int, default=10_000)
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each build gets")
    parser.add_argument("--only", nargs="+", choices=PLAYBOOKS, default=PLAYBOOKS, help="troubleshoot always runs, to name the VM")
    parser.add_argument("--keep", type=Path, help="a new directory for the records, and for the screens with the time of each line")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="large-") as name:
        builds = whole.both_builds(given.commit, Path(name), {"def preceded_by(": ONE_MEMBER})
        work = (given.keep or Path(name, "work")).resolve()
        work.mkdir()
        with scene_of(given.hosts, given.ports, work) as scene:
            results = [compare(scene, builds, playbook, given.repeat) for playbook in dict.fromkeys(["troubleshoot", *given.only])]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
