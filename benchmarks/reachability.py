#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What all promises and the whole matrix of a large cloud cost, against another commit's `analyse` of a large fleet.

    benchmarks/reachability.py b722533f [--hosts 3000] [--ports 10000] [--repeat 3]

The generator of fleets makes its public cloud, and the collection's reader fetches it from a stand-in for ZooKeeper; that is not timed. One
process then builds the facts from that reading, checks all promises, and writes the matrix as JSON, CSV and a page. It does so again for
twice the ports. Figures are medians.
"""

from __future__ import annotations

import argparse
import json
import pickle
import shutil
import statistics
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import whole
from topology import MEASURED
from whole import Build

sys.path.append(str(whole.ROOT / "tests/recorded"))

import recorded_nsdb
from simulator import generate, topology
from simulator.printers import nsdb

HOSTS_OF_CLOUD = 300
LONGEST_READING_S = 1800
# Prints the processor time that the facts took, the faults that were found, and the size of the matrix.
WORK = """
import gc, json, pickle, sys, time
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.matrix import matrix_csv, matrix_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import access, audit, loading, promises
gc.disable()  # as in a run
with open(sys.argv[1], "rb") as file:
    outputs = {(output.item, output.round): output for output in pickle.load(file)}
listed = loading.load([(outputs, {"name": "api1", "groups": ["api"], "state": "complete"})])
listed.all_broken()  # which decodes every rule
del outputs
facts_s = time.process_time()
faults = [problem for problem in promises.problems(listed) if problem.kind is not audit.Kind.CHOICE]
promises_s = time.process_time() - facts_s
matrix = access.Matrix(listed)
described = access.describe(matrix)
size = sum(map(len, (json.dumps(described), matrix_csv(described), matrix_html(described))))
unknown = described["not_simulated"]["connections"] + matrix.left_out
print(json.dumps([facts_s, promises_s, len(faults), len(matrix.groups), matrix.walks, unknown]))
"""


class Cost(NamedTuple):
    processor_s: float
    largest_mb: float
    facts_s: float = 0
    promises_s: float = 0
    faults: float = 0
    groups: float = 0
    walks: float = 0
    not_simulated: float = 0


def read_cloud(ports: int, file: Path) -> Path:
    """Save what the reader prints of a cloud, after the redaction."""
    world, _expected = generate.fleet(HOSTS_OF_CLOUD, "v5", seed=1, laid=(), ports=ports)
    with recorded_nsdb.served(nsdb.tree(topology.api(world).things)) as server:
        output = recorded_nsdb.read(server, seconds=LONGEST_READING_S)
    file.write_bytes(pickle.dumps(recorded_nsdb.redacted(output)))
    return file


def measured(build: Build, *command: object) -> tuple[float, float, str]:
    """The processor time in seconds, the largest process in MB, and the output."""
    log = build.directory / "log"
    _wall_s, processor_s, largest_mb = json.loads(build.python("-c", MEASURED, log, build.directory, *command))
    return processor_s, largest_mb, log.read_text("utf-8")


def analyse(build: Build, hosts: int) -> Cost:
    """On a fresh copy of the record, which has no findings yet."""
    whole.generated(build, hosts)
    record = Path(shutil.copytree(build.directory / f"fleet-{hosts}", build.directory / "analysed"))
    program = Path(sys.executable).with_name("ansible-playbook")
    processor_s, largest_mb, screen = measured(build, program, "midonet.diagnostics.analyse", "-e", f"midonet_record={record}")
    if not (record / "diagnosis.json").exists():
        raise SystemExit(f"analyse of {build.name} gave no result:\n{screen[-2000:]}")
    shutil.rmtree(record)
    return Cost(processor_s, largest_mb)


def simulate(build: Build, reading: Path) -> Cost:
    processor_s, largest_mb, printed = measured(build, sys.executable, "-c", WORK, reading)
    return Cost(processor_s, largest_mb, *json.loads(printed))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--hosts", type=int, default=3000)
    parser.add_argument("--ports", type=int, default=10_000)
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each gets")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="reachability-") as name:
        old, new = whole.both_builds(given.commit, Path(name), "")
        readings = [read_cloud(ports, Path(name, str(ports))) for ports in (given.ports, 2 * given.ports)]
        turns = [[analyse(old, given.hosts), *(simulate(new, reading) for reading in readings)] for _turn in range(given.repeat)]
    other, once, twice = (Cost(*map(statistics.median, zip(*costs, strict=True))) for costs in zip(*turns, strict=True))
    print(f"{old.name}: analyse of {given.hosts:,} hosts: {other.processor_s:.1f} s, {other.largest_mb:.0f} MB")
    print(f"{'':<16}{given.ports:>12,}{2 * given.ports:>12,} ports")
    for field in Cost._fields:
        print(f"{field:<16}{getattr(once, field):>12,.1f}{getattr(twice, field):>12,.1f}")
    if once.not_simulated or twice.not_simulated:
        print("the matrix is incomplete (not_simulated), so the following figures are not those of the whole work")
    print(f"processor time against analyse: {once.processor_s / other.processor_s:.2f} (target: at most 1)")
    print(f"largest process: {once.largest_mb:.0f} MB (target: at most 600)")
    print(f"twice the ports: {twice.processor_s / once.processor_s:.2f} (target: at most 2.3)")


if __name__ == "__main__":
    main()
