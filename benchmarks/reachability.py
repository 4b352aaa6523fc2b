#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the matrix, `compare` and `analyse` cost in the generator's public cloud, with another commit and with this tree.

    benchmarks/reachability.py bdf7936b [--only matrix compare compare-large analyse growth] [--keep FOLDER] [--ports 1000]

matrix   reachability_info on a replayed host, writing its three files
compare  of two records that the same build has analysed, as troubleshoot leaves them. In the later one, a security group has lost a rule
analyse  of a record without findings

Figures are the processor time and the largest process of the whole ansible-playbook command, from one run each. With --keep, the generated
records and the other commit's figures are used again, and each run's screen and matrix.json are kept.
The exit code is 1 if a target is missed, or if a build gives no result.
"""

from __future__ import annotations

import argparse
import json
import math
import shutil
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import NamedTuple

import whole
from topology import MEASURED
from whole import Build

# isort: split
# topology.py has put the testbed on the path.
from simulator import generate, simulate, tenants, write
from simulator.model import Fleet

HOSTS = 30


class Row(NamedTuple):
    """Sizes are multiples of --ports. The base is the other commit's run, unless is_against_itself."""

    command: str
    size: int
    base_size: int
    most_ratio: float
    most_mb: float = math.inf
    is_against_itself: bool = False


ROWS = {
    "matrix": Row("matrix", 1, 1, 0.15),
    "compare": Row("compare", 1, 1, 0.2),
    "compare-large": Row("compare", 10, 1, 1, most_mb=1200),
    "analyse": Row("analyse", 10, 10, 0.6, most_mb=800),
    "growth": Row("matrix", 50, 10, 6, is_against_itself=True),
}


class Cost(NamedTuple):
    processor_s: float
    largest_mb: float


def close_a_web_server(fleet: Fleet) -> None:
    """Delete a rule that opens tcp/80 of a floating IP to everybody."""
    public = {floating["port_id"] for floating in fleet.neutron["floating_ips"]}
    used = {group for vm in tenants.vm_ports(fleet) if vm["id"] in public for group in vm["security_groups"]}
    for group in fleet.neutron["security_groups"]:
        for rule in group["security_group_rules"]:
            is_open = (rule["direction"], rule["port_range_min"], rule["remote_ip_prefix"]) == ("ingress", 80, "0.0.0.0/0")
            if is_open and group["id"] in used:
                group["security_group_rules"].remove(rule)
                return
    raise SystemExit("the cloud has no public web server: raise --ports")


def write_record(path: Path, ports: int, is_changed: bool) -> None:
    world, _expected = generate.fleet(HOSTS, "v5", seed=1, laid=(), ports=ports)
    if is_changed:
        close_a_web_server(world.fleet)
        world = simulate.world(world.fleet)
    with tempfile.TemporaryDirectory(dir=path.parent) as unfinished:
        write.write(world, Path(unfinished, "record"))
        Path(unfinished, "record").rename(path)


class Trial(NamedTuple):
    """One build on one cloud. Its commands raise SystemExit if they give no result. work: an empty directory."""

    build: Build
    ports: int
    kept: Path
    work: Path

    def matrix(self) -> Cost:
        task = {"midonet.diagnostics.reachability_info": {"dest": str(self.work)}}
        playbook = self.work / "matrix.yml"
        playbook.write_text(json.dumps([{"hosts": "api1", "gather_facts": False, "tasks": [task]}]))
        cost, screen = self._play("matrix", playbook, "-i", whole.replaying(self._record()))
        self._require((self.work / "matrix.html").exists(), screen)
        shutil.move(self.work / "matrix.json", self.kept / f"{label(self.build, 'result', self.ports)}.json")
        return cost

    def analyse(self, record: Path | None = None) -> Cost:
        record = record or self._record()
        cost, screen = self._play("analyse", "midonet.diagnostics.analyse", "-e", f"midonet_record={record}")
        self._require((record / "diagnosis.json").exists(), screen)
        return cost

    def compare(self) -> Cost:
        before, after = self._record(), self._record(is_changed=True)
        self.analyse(after)
        self.analyse(before)
        cost, screen = self._play("compare", "midonet.diagnostics.compare", "-e", f"midonet_before={before} midonet_after={after}")
        self._require((after / "comparison.html").exists(), screen)
        if "tcp/80" not in screen:
            print(f"{self.build.name} did not report the lost connection at {self.ports:,} ports", flush=True)
        return cost

    def _record(self, is_changed: bool = False) -> Path:
        """A copy, because runs write into their record."""
        original = self.kept / f"{'changed' if is_changed else 'cloud'}-{self.ports}"
        if not original.exists():
            with ProcessPoolExecutor(1) as process:  # which gives its gigabytes back
                process.submit(write_record, original, self.ports, is_changed).result()
        return Path(shutil.copytree(original, self.work / original.name))

    def _play(self, command: str, *arguments: object) -> tuple[Cost, str]:
        log = self.kept / f"{label(self.build, command, self.ports)}.txt"
        program = Path(sys.executable).with_name("ansible-playbook")
        _wall_s, *used = json.loads(self.build.python("-c", MEASURED, log, self.work, program, *arguments))
        return Cost(*used), log.read_text("utf-8")

    def _require(self, has_result: bool, screen: str) -> None:
        if not has_result:
            raise SystemExit(f"{self.build.name} did not give the expected result for {self.ports:,} ports:\n{screen[-2000:]}")


def label(build: Build, command: str, ports: int) -> str:
    return f"{command}-{ports}-{build.name}".replace(" ", "-").replace("/", "-")


def measure(build: Build, command: str, ports: int, kept: Path) -> Cost:
    with tempfile.TemporaryDirectory(dir=build.directory) as work:
        return getattr(Trial(build, ports, kept, Path(work)), command)()


def measure_once(build: Build, command: str, ports: int, kept: Path) -> Cost:
    figures = kept / f"{label(build, command, ports)}.json"
    if not figures.exists():
        figures.write_text(json.dumps(measure(build, command, ports, kept)))
    return Cost(*json.loads(figures.read_text()))


def print_row(row: Row, ports: int, base: Cost, ours: Cost) -> bool:
    """Returns whether its target is met."""
    title = f"{row.command}, {row.size * ports:,} against {'its own ' if row.is_against_itself else ''}{row.base_size * ports:,}"
    costs = "".join(f"{cost.processor_s:>8.1f} s{cost.largest_mb:>6.0f} MB" for cost in (base, ours))
    ratio = ours.processor_s / base.processor_s
    memory = f" within {row.most_mb} MB" if math.isfinite(row.most_mb) else ""
    is_met = ratio <= row.most_ratio and ours.largest_mb <= row.most_mb
    print(f"{title:<40}{costs}{ratio:>8.2f}  {row.most_ratio}{memory}: {'met' if is_met else 'missed'}", flush=True)
    return is_met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--only", nargs="+", choices=ROWS, default=list(ROWS), help="these rows")
    parser.add_argument("--keep", type=Path, help="a folder for records, screens and the other commit's figures")
    parser.add_argument("--ports", type=int, default=1000, help="of the smallest cloud; the targets are for the default")
    given = parser.parse_args()
    results = []
    with tempfile.TemporaryDirectory(prefix="reachability-") as name:
        kept = (given.keep or Path(name, "kept")).resolve()
        kept.mkdir(parents=True, exist_ok=True)
        old, new = whole.both_builds(given.commit, Path(name), "")
        for build in (old, new):
            build.python("-m", "compileall", "-q", build.tree / "plugins")
        print(f"{'command, ports':<40}{'base':>19}{new.name:>19}{'ratio':>8}  target", flush=True)
        for row in map(ROWS.__getitem__, given.only):
            of_base = (row.command, row.base_size * given.ports, kept)
            base = measure(new, *of_base) if row.is_against_itself else measure_once(old, *of_base)
            results.append(print_row(row, given.ports, base, measure(new, row.command, row.size * given.ports, kept)))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
