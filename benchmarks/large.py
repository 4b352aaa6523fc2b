#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What whole commands cost in a large cloud with a few faults, side by side with another commit.

    benchmarks/large.py 35c90b8f [--hosts 300] [--ports 10000] [--again troubleshoot smoke] [--keep DIRECTORY]

A real ZooKeeper holds the generator's varied cloud, and the readers really run. All other answers are replayed. Three hosts are off, and
a VM is out of its datapath. Tenants make 20 changes after the first troubleshoot.

Times are processor seconds of ansible-playbook, its children and ZooKeeper, without the second looks, which are printed apart. The hosts
have no flows to replay. Memory is that of the largest process. Each figure is from one run.
The exit code is 1 if a target is missed, or if the builds name different causes.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import math
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import whole
from files import server_s
from whole import Build

# isort: split
from moving import calls, changes, hosts
from moving.cloud import Cloud
from simulator import generate

FAULTS = ("C14", "C14", "C14", "S29")
CHANGES = (changes.boot, changes.delete, changes.migrate, changes.toggle_floating_ip)
CONFIRMATION = "Second look"  # the play
CAUSE_LINE = re.compile(r"^ *(found|cause|1\b)", re.IGNORECASE)

# Appended to a build's actions/collect.py: the generated ensemble has three members, and the real server is alone.
ONE_MEMBER = """
if hasattr(readers, "Ensemble"):
    _requested = readers.Ensemble.requested
    def _requested_of_one(ensemble, *arguments):
        return preceded_by('zookeeper_config() { echo "$ZOO_CFG"; }', _requested(structs.replace(ensemble, size=1), *arguments))
    readers.Ensemble.requested = _requested_of_one
"""
# Appended too: promises that have waited for a look are verified within its play, and must count. Loading the first
# topology again for them counts for the look, without which it would not happen.
AFTER_LOOK = """
with contextlib.suppress(ImportError):
    import os
    from ..run.stages import _Stages
    def _timed(step):
        def timed(stages, *arguments, **keywords):
            if step.__name__ == "_with_promises" and stages._record.looks():
                stages._facts.topology
            began = time.process_time()
            result = step(stages, *arguments, **keywords)
            if stages._record.looks() and "PLAY_TIMES" in os.environ:
                with open(os.environ["PLAY_TIMES"] + "-after-look", "a") as log:
                    print(time.process_time() - began, file=log)
            return result
        return timed
    _Stages._with_promises, _Stages._finish = _timed(_Stages._with_promises), _timed(_Stages._finish)
"""
# The kernel counts a parent's memory in its child's peak, so the parent must be small.
MEASURED = """
import resource, subprocess, sys
subprocess.run(sys.argv[1:])
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(used.ru_utime + used.ru_stime, used.ru_maxrss * 1024 / 1e6)
"""


class Run(NamedTuple):
    record: Path
    processor_s: float
    looks_s: float
    first_cause_s: float  # of wall time
    largest_mb: float
    causes: set[tuple[str, str]]  # check and host


class Scene:
    """A cloud that is being served. work: for each build's records and screens."""

    def __init__(self, cloud: Cloud, port: int, config: Path, work: Path) -> None:
        self.cloud, self.port, self.config, self.work = cloud, port, config, work
        self.hosts = hosts.ReplayedHosts(cloud)
        self.inventory = hosts.write_inventory(cloud.fleet, work / "inventory.json")
        self._numbers = itertools.count(1)

    def change(self, count: int) -> None:
        for change in itertools.islice(itertools.cycle(CHANGES), count):
            changes.advance(change(self.cloud, self.cloud.take()))
        self.hosts = hosts.ReplayedHosts(self.cloud)

    def run(self, build: Build, playbook: str, **options: object) -> Run:
        home = self.work / build.directory.name
        home.mkdir(exist_ok=True)
        screen = home / f"{next(self._numbers)}-{playbook}.txt"
        command = [Path(sys.executable).with_name("ansible-playbook"), f"midonet.diagnostics.{playbook}"]
        command += [] if playbook in ("analyse", "compare") else ["-i", self.inventory]
        command += [f"-emidonet_{name}={value}" for name, value in options.items()]
        server_before_s = server_s(self.config)
        lines = list(self._timed_lines(build, command, screen.with_suffix(".plays")))
        used_s, largest_mb = map(float, lines.pop()[1].split())
        used_s += server_s(self.config) - server_before_s

        by_play = seconds_by_play(screen.with_suffix(".plays"))
        summary = [f"{seconds:6.1f} s of processor time: {play}\n" for play, seconds in by_play.items()]
        screen.write_text("".join([*(f"{seconds:6.1f}  {line}" for seconds, line in lines), *summary]))
        record = Path(str(options["record"])) if playbook == "analyse" else max(home.glob("records/2*"))
        first_cause_s = next((seconds for seconds, line in lines if CAUSE_LINE.match(line)), math.nan)
        return Run(record, used_s - by_play[CONFIRMATION], by_play[CONFIRMATION], first_cause_s, largest_mb, causes_of(record))

    def _timed_lines(self, build: Build, command: list[object], play_times: Path) -> Iterator[tuple[float, str]]:
        self.hosts.rewind()
        with calls.received(self.hosts.answer) as of_calls:
            environment = {name: value for name, value in build.environment.items() if not name.startswith("OS_")} | of_calls
            environment["ANSIBLE_CALLBACK_PLUGINS"] += f":{Path(__file__).with_name('callback_plugins')}"
            environment |= {
                "HOME": str(play_times.parent),
                "MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{self.port}",
                "ZOO_CFG": str(self.config),
                "SERVER_PID": subprocess.check_output(["pgrep", "-f", f"ServerMain {self.config}"], text=True).strip(),
                "PLAY_TIMES": str(play_times),
            }
            streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
            began = time.monotonic()
            with subprocess.Popen([sys.executable, "-c", MEASURED, *command], cwd=play_times.parent, env=environment, **streams) as process:
                yield from ((time.monotonic() - began, line) for line in process.stdout)


def seconds_by_play(play_times: Path) -> Counter[str]:
    by_play: Counter[str] = Counter()
    for (play, _wall_s, before_s), (*_next, after_s) in itertools.pairwise(map(json.loads, play_times.read_text().splitlines())):
        by_play[play] += after_s - before_s
    for log in play_times.parent.glob(f"{play_times.name}-after-look"):
        by_play["Promises"] = sum(map(float, log.read_text().split()))
        by_play[CONFIRMATION] -= by_play["Promises"]
    return by_play


def causes_of(record: Path) -> set[tuple[str, str]]:
    diagnosis = json.loads((record / "diagnosis.json").read_text("utf-8"))
    if diagnosis["tool_errors"]:
        raise SystemExit(f"{record}: {diagnosis['tool_errors']}")
    return {(finding["check"], finding["subject"]["host"]) for cause in diagnosis["causes"] for finding in cause["findings"]}


@contextlib.contextmanager
def scene_of(host_count: int, ports: int, work: Path) -> Iterator[Scene]:
    world, _expected = generate.fleet(host_count, "v5", 1, FAULTS, laid=(), ports=ports)
    cloud = Cloud(world, keeps_addresses=False)  # commits before the second look take a deleted port's address for a fault
    with tempfile.TemporaryDirectory(prefix="large-") as name, cloud.tree.served(Path(name, "zookeeper")) as port:
        yield Scene(cloud, port, Path(name, "zookeeper/zoo.cfg"), work)


def evidence_of(record: Path) -> Path:
    """A copy without what was derived from the first answers, or asked later."""
    copy = Path(tempfile.mkdtemp(dir=record.parents[1]))
    shutil.copy(record / "manifest.json", copy)
    shutil.copytree(record / "hosts", copy / "hosts")
    return copy


def print_row(title: str, old: Run, new: Run, target: float, figure: str = "processor_s") -> bool:
    """Returns whether the target is met, with the same causes and no more memory."""
    ratio = getattr(new, figure) / getattr(old, figure)
    is_met = ratio <= target and new.largest_mb <= old.largest_mb and new.causes == old.causes
    costs = "".join(f"{getattr(run, figure):>8.1f} s{run.largest_mb:>6.0f} MB" for run in (old, new))
    print(f"{title:<32}{costs}{new.looks_s:>7.1f} s{ratio:>7.2f}  {target}: {'met' if is_met else 'MISSED'}", flush=True)
    if new.causes != old.causes:
        print(f"  only one build names {sorted(new.causes ^ old.causes)}")
    return is_met


def rows(scene: Scene, builds: list[Build], again: list[str]) -> Iterator[bool]:
    first = [scene.run(build, "troubleshoot") for build in builds]
    yield print_row("first troubleshoot", *first, 0.6)
    yield print_row("wall time to its first cause", *first, 0.33, "first_cause_s")
    scene.change(20)
    records = [(build, run.record) for build, run in zip(builds, first, strict=True)]
    analysed = [scene.run(build, "analyse", record=evidence_of(record), layers="topology") for build, record in records]
    yield print_row("analyse of the topology", *analysed, 0.45)
    for playbook in again:
        later = [scene.run(build, playbook) for build in builds]
        yield print_row(f"{playbook} after 20 changes", *later, 0.45)
        if playbook == "troubleshoot":
            pairs = zip(records, later, strict=True)
            yield print_row("compare", *(scene.run(build, "compare", before=one, after=run.record) for (build, one), run in pairs), 0.5)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--hosts", type=int, default=300)
    parser.add_argument("--ports", type=int, default=10_000)
    playbooks = ["troubleshoot", "smoke"]
    parser.add_argument("--again", nargs="*", choices=playbooks, default=playbooks, help="what runs after the changes")
    parser.add_argument("--keep", type=Path, help="a new directory for the records, and for the screens with the time of each play")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="large-") as name:
        builds = whole.both_builds(given.commit, Path(name), ONE_MEMBER + AFTER_LOOK)
        work = (given.keep or Path(name, "work")).resolve()
        work.mkdir()
        with scene_of(given.hosts, given.ports, work) as scene:
            print(f"{'':<32}{builds[0].name:>19}{builds[1].name:>19}{'looks':>9}{'ratio':>7}  target", flush=True)
            results = list(rows(scene, builds, given.again))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
