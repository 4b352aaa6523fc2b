#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Time whole commands beside Ansible's floor, and optionally beside another commit.

    make bench [BASE=main] [ARGS="--repeat 1 --seed 7 demo small:troubleshoot,guard-*"]

demo    the README's recording of three real hosts
small   50 generated hosts with 2,000 ports
large   300 generated hosts with 10,000 ports

support/cases.py has the command lines: the playbooks, each role as a guard, the modules, the proofs and the filters.

The floor is one task that does nothing, on the same hosts. The ratio is this tree's median divided by BASE's.
The exit code is 1 if two runs of a command differ in their answers.

It needs Linux, and for generated clouds Java and Debian's libzookeeper-java. docs/reference/performance.md says what is measured.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
from collections.abc import Sequence
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

from support.builds import ANSIBLE_PLAYBOOK, Build, export_commit, export_working_tree, patch_build
from support.clouds import CPU_TIME, SIZES, WALL_TIME, AnyCloud, Run, cases_of, start_cloud
from support.resource_usage import measure

CLOUDS = ("demo", *SIZES)
FLOOR_PLAYBOOK = "- {hosts: '%s', gather_facts: false, tasks: [ansible.builtin.debug: {msg: ''}]}\n"


@cache
def measure_floor(cloud: AnyCloud, hosts: str, build: Build, repeat: int) -> dict[str, float]:
    """Return the median times of a playbook that does nothing on these hosts, with the build's ansible.cfg but none of its code."""
    (cloud.directory / "floor.yml").write_text(FLOOR_PLAYBOOK % hosts)
    command = [ANSIBLE_PLAYBOOK, "floor.yml", "-i", str(cloud.inventory)]
    runs = [measure(command, cloud.directory, build.environment | {"ANSIBLE_STDOUT_CALLBACK": "default"}) for _ in range(repeat)]
    if any(run.exit_code for run in runs):
        raise SystemExit("the floor's playbook failed")
    return {WALL_TIME: statistics.median(run.wall_s for run in runs), CPU_TIME: statistics.median(run.cpu_s for run in runs)}


def benchmark_case(cloud: AnyCloud, name: str, builds: Sequence[Build], repeat: int) -> bool:
    """Run a case with each build in turn and print the medians. Return whether all runs had the same answers."""
    case = cloud.cases[name]
    floor = measure_floor(cloud, case.hosts.format_map(cloud.values), builds[0], repeat)
    builds = builds[:1] if case.is_new else builds
    runs: dict[Build, list[Run]] = {build: [] for build in builds}
    for _ in range(repeat):
        for build in builds:
            runs[build].append(cloud.run(build, name))

    for label in runs[builds[0]][0].figures:
        medians = [statistics.median(run.figures[label] for run in runs[build]) for build in builds]
        cells = [f"{floor[label]:.1f}" if label in floor else "", *(f"{median:.1f}" for median in medians)]
        if len(builds) == 2:
            cells.append(f"{medians[0] / medians[1]:.2f}")
        print_row(f"  {name:<28}{label}", cells)

    results = {run.answers: build.name for build in builds for run in runs[build]}
    if len(results) > 1:
        shared = frozenset.intersection(*results)
        for answers, build_name in results.items():
            print(f"  ANSWERS DIFFER: only {build_name} has {sorted(answers - shared, key=str)[:5]}")
    return len(results) == 1


def print_row(title: str, cells: Sequence[str]) -> None:
    """Print one row of the table without buffering."""
    print(f"{title:<48}" + "".join(f"{cell:>12.11}" for cell in cells), flush=True)


def parse_selection(text: str) -> tuple[str, Sequence[str]]:
    """Split `small:locate,guard-*` into the cloud and its cases. A cloud alone selects all of them."""
    cloud, _colon, names = text.partition(":")
    matches = [[name for name in cases_of(cloud) if fnmatchcase(name, pattern)] for pattern in (names or "*").split(",")]
    if cloud not in CLOUDS or not all(matches):
        raise argparse.ArgumentTypeError(f"the clouds are {', '.join(CLOUDS)}; the commands are {', '.join(cases_of(cloud))}")
    return cloud, [name for name in cases_of(cloud) if any(name in matching for matching in matches)]


def parse_arguments() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    everything = list(map(parse_selection, CLOUDS))
    parser.add_argument("selection", nargs="*", type=parse_selection, default=everything, metavar="CLOUD[:COMMAND,…]", help="default: all")
    parser.add_argument("--base", metavar="COMMIT", help="also run this commit, and print the ratios")
    parser.add_argument("--repeat", type=int, default=3, help="runs of each command with each build (default: %(default)s)")
    parser.add_argument("--seed", type=int, default=1, help="of the generated clouds (default: %(default)s)")
    parser.add_argument("--keep", type=Path, metavar="DIRECTORY", help="keep the records, and the screens with the time of each line")
    return parser.parse_args()


def main() -> int:
    """Print a table for each selected cloud, and return the exit code."""
    arguments = parse_arguments()
    results_agree = True
    with tempfile.TemporaryDirectory(prefix="bench-") as temporary:
        builds = [export_working_tree(Path(temporary, "tree"))]
        columns = ["floor", builds[0].name]
        if arguments.base:
            builds.append(export_commit(arguments.base, Path(temporary, "base")))
            columns += [arguments.base, "ratio"]
        with start_cloud("demo", Path(temporary)) as demo:
            for build in builds:
                patch_build(build)
                demo.run(build, "troubleshoot")  # compiles the bytecode

        output = Path(arguments.keep or temporary).resolve()
        output.mkdir(parents=True, exist_ok=True)
        for name, cases in arguments.selection:
            print_row(name, columns)
            with start_cloud(name, output, arguments.seed) as cloud:
                for case in cases:
                    results_agree &= benchmark_case(cloud, case, builds, arguments.repeat)
    return 0 if results_agree else 1


if __name__ == "__main__":
    sys.exit(main())
