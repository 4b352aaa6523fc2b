#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that the diagnosis stays right while tenants change the cloud.

    make bench NAME=churn [ARGS="--only healthy --runs 20 --rates 60,10,1 --keep DIRECTORY"]

The real playbook reads a generated cloud on a real ZooKeeper (testbed/changing_cloud). VMs boot, stop, migrate and are deleted, and
rules and floating IPs change, at random.

healthy   runs at each rate. Target: no cause, and at most one run in 20 incomplete
faults    one run for each planted fault, at the rates in turn. Target: 19 of 20 are the only cause, and none ends with 0

The exit code is 1 if a target is missed. It needs Java, and Debian's libzookeeper-java or --classpath.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import math
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from support.builds import ANSIBLE_PLAYBOOK, ROOT, Build, export_working_tree, patch_build

sys.path[:0] = [str(ROOT / ".build"), str(ROOT / "testbed")]

import zookeeper_server  # noqa: E402
from changing_cloud import calls, hosts, injected_faults  # noqa: E402
from changing_cloud.cloud import Cloud  # noqa: E402
from changing_cloud.schedule import Schedule  # noqa: E402
from simulator import generate  # noqa: E402

HOST_FAULTS = ("S05", "S09", "S22", "S25", "S29", "S34", "S43", "S50", "S52")  # of testbed/faults
RUNS_PER_MISS = 20
PORTS_PER_DELETED = 100


class Run(NamedTuple):
    """The result of one playbook run."""

    directory: Path  # with the record, and the screen in `log`
    exit_code: int
    outcome: str
    causes: list[dict[str, Any]]
    wall_s: float

    def summary(self) -> str:
        """Describe the run in one line."""
        checks = Counter(finding["check"] for cause in self.causes for finding in cause["findings"])
        return f"exit {self.exit_code}, {self.outcome}, {self.wall_s:.0f} s, {len(self.causes)} causes  {format_counts(checks)}".rstrip()


class Result(NamedTuple):
    """A line of the final summary, and whether its target was met."""

    text: str
    meets_target: bool


class ServedCloud(NamedTuple):
    """A generated cloud in a running ZooKeeper, with its schedule of changes."""

    cloud: Cloud
    schedule: Schedule
    fault: injected_faults.InjectedFault
    zookeeper_port: int
    zookeeper_config: Path


def format_counts(counts: Counter[Any]) -> str:
    """Format counts as `a (2), b (1)`."""
    return ", ".join(f"{name} ({count})" for name, count in sorted(counts.items()))


@dataclass
class Benchmark:
    """The trials that the command line selects."""

    options: argparse.Namespace
    build: Build

    def healthy(self) -> Iterator[Result]:
        """Diagnose a healthy cloud repeatedly, and yield a result for each rate of change."""
        for interval_s in self.options.rates:
            runs = []
            with self.start_cloud(interval_s) as served:
                for number in range(1, self.options.runs + 1):
                    run = self.run(served)
                    self._report(f"healthy-{interval_s:g}s-{number}", run, is_right=run.exit_code == 0 and not run.causes)
                    runs.append(run)
            with_cause = sum(bool(run.causes) for run in runs)
            incomplete = sum(run.outcome == "incomplete" for run in runs)
            codes = Counter(run.exit_code for run in runs)
            others_are_green = codes[0] + incomplete == len(runs)
            yield Result(
                f"a change every {interval_s:g} s ({served.schedule.begun} in all): of {len(runs)} runs, {with_cause} had a cause and "
                f"{incomplete} were incomplete; exit codes {format_counts(codes)}",
                others_are_green and not with_cause and incomplete <= math.ceil(len(runs) / RUNS_PER_MISS),
            )

    def faults(self) -> Iterator[Result]:
        """Diagnose each fault once, and yield one result for all of them."""
        named = alone = green = 0
        for name, interval_s in zip(self.options.faults, itertools.cycle(sorted(self.options.rates))):
            with self.start_cloud(interval_s, name) as served:
                run = self.run(served)
            is_named = any(map(served.fault.is_named_by, run.causes))
            is_alone = is_named and len(run.causes) == 1
            self._report(f"{name}-{interval_s:g}s", run, is_right=is_alone and run.exit_code != 0)
            named += is_named
            alone += is_alone
            green += run.exit_code == 0
        total = len(self.options.faults)
        yield Result(
            f"of {total} faults, {named} were a cause of their own, {alone} the only cause, and {green} ended with 0",
            not green and total - alone <= total // RUNS_PER_MISS,
        )

    @contextlib.contextmanager
    def start_cloud(self, interval_s: float, fault_name: str = "") -> Iterator[ServedCloud]:
        """Start a cloud that changes every `interval_s` seconds on average, optionally with a fault."""
        cloud, fault = self._generate(interval_s, fault_name)
        schedule = Schedule(cloud, interval_s)
        schedule.add(fault.meanwhile)
        schedule.catch_up()
        with (
            tempfile.TemporaryDirectory(prefix="churn-") as name,
            cloud.tree.served(Path(name, "zookeeper"), self.options.classpath) as port,
            schedule.running(),
        ):
            yield ServedCloud(cloud, schedule, fault, port, Path(name, "zookeeper/zoo.cfg"))

    def _generate(self, interval_s: float, fault_name: str) -> tuple[Cloud, injected_faults.InjectedFault]:
        options = self.options
        has_fault_file = bool(fault_name) and fault_name not in injected_faults.FAULTS
        wanted = (fault_name,) if has_fault_file else ()
        deleted = options.ports // PORTS_PER_DELETED if interval_s and options.leftovers else 0
        fleet_state, expected = generate.fleet(
            options.hosts, "v5", options.seed, wanted, laid=(), ports=options.ports, nameless=True, deleted=deleted
        )
        cloud = Cloud(fleet_state, keeps_addresses=options.leftovers)
        cloud.rng.seed(f"{options.seed} {interval_s} {fault_name}")
        if fault_name in injected_faults.FAULTS:
            return cloud, injected_faults.inject(cloud, fault_name)
        return cloud, injected_faults.InjectedFault(tuple(root.removesuffix("*") for root in expected.roots))

    def run(self, served: ServedCloud) -> Run:
        """Run the playbook in a new directory."""
        work = Path(tempfile.mkdtemp(dir=self.build.directory))
        inventory = hosts.write_inventory(served.cloud.fleet, work / "inventory.json")
        command = [ANSIBLE_PLAYBOOK, f"midonet.diagnostics.{self.options.playbook}", "-i", inventory]
        environment = self.build.environment | {"HOME": str(work), "MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{served.zookeeper_port}"}
        if self.options.log:
            environment["ZOO_CFG"] = str(served.zookeeper_config)
        simulated_hosts = hosts.Hosts(served.cloud, self.options.lag, self.options.neutron)
        with calls.received(simulated_hosts.respond) as call_variables, (work / "log").open("w") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            started = time.monotonic()
            code = subprocess.call(command, cwd=work, env=environment | call_variables, **streams)
            wall_s = time.monotonic() - started
        result = next(work.glob("records/2*/diagnosis.json"), None)
        if result is None:
            return Run(work, code, "no diagnosis", [], wall_s)
        diagnosis = json.loads(result.read_text("utf-8"))
        return Run(work, code, diagnosis["verdict"]["outcome"], diagnosis["causes"], wall_s)

    def _report(self, name: str, run: Run, is_right: bool) -> None:
        """Print a run's result and delete its files. With --keep, copy those of a miss first."""
        print(f"{'ok' if is_right else 'MISS':<6}{name:<33}{run.summary()}", flush=True)
        if self.options.keep and not is_right:
            shutil.copytree(run.directory, self.options.keep / name, dirs_exist_ok=True)
        shutil.rmtree(run.directory)


def split_words(text: str) -> list[str]:
    """Split a comma-separated list."""
    return text.split(",")


def split_numbers(text: str) -> list[float]:
    """Split a comma-separated list of numbers."""
    return [float(word) for word in split_words(text)]


def parse_arguments() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--only", type=split_words, default="healthy,faults")
    add("--playbook", choices=("troubleshoot", "smoke"), default="troubleshoot")
    add("--ports", type=int, default=2000)
    add("--hosts", type=int, default=6, help="of 6, three are compute hosts; of 12 or more, all but nine")
    add("--runs", type=int, default=20, help="for each rate")
    add("--rates", type=split_numbers, default="60,10,1", help="mean seconds between two changes; 0 is none")
    add(
        "--faults",
        type=split_words,
        default=[*injected_faults.FAULTS, *HOST_FAULTS],
        help=f"IDs of testbed/faults, or {', '.join(injected_faults.FAULTS)}",
    )
    add("--seed", type=int, default=1)
    add("--lag", type=float, default=1, help="seconds from a host's list of links to its datapath and its VMs")
    add("--no-leftovers", dest="leftovers", action="store_false", help="unlike in MidoNet, groups forget a deleted port's address")
    add("--no-neutron", dest="neutron", action="store_false", help="there are no credentials for Neutron")
    add("--no-log", dest="log", action="store_false", help="NSDB is read by a client, so nothing tells what was written")
    add("--keep", type=Path, metavar="DIRECTORY", help="keep the record and the screen of each miss there")
    add("--classpath", default=zookeeper_server.DEBIAN_CLASSPATH, help="ZooKeeper's Java archives")
    return parser.parse_args()


def main() -> int:
    """Run the trials, and return 1 if a target was missed."""
    options = parse_arguments()
    with tempfile.TemporaryDirectory(prefix="churn-") as name:
        benchmark = Benchmark(options, export_working_tree(Path(name)))
        if options.log:
            patch_build(benchmark.build)
        parts = {"healthy": benchmark.healthy, "faults": benchmark.faults}
        chosen = [parts[part] for part in options.only]
        results = [result for part in chosen for result in part()]
    print()
    for result in results:
        print(f"{'met' if result.meets_target else 'MISSED':<8}{result.text}")
    return 0 if all(result.meets_target for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
