#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Analyse the same records with another commit's code and with this tree's, in turns, and print how they compare.

    benchmarks/versus.py 35c90b8f [--hosts 1000] [--fault S35] [--generation legacy] [--seed 7] [--record PATH] [--repeat 3]

As in a playbook, each role's checks and the diagnosis with its reports are processes of their own. Of several turns the fastest
counts. Processor time and memory are the operating system's figures; written is what lies in the record afterwards and did not before.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
COLLECTION = "ansible_collections/midonet/diagnostics"
FIGURES = {
    "cpu_s": "processor time, s",
    "peak_mib": "peak memory, MiB",
    "written_kib": "written a host, KiB",
    "causes": "causes",
}


def builds(commit: str, directory: Path) -> dict[str, Path]:
    """Paths of collections by the name of the build."""
    target = directory / "other" / COLLECTION
    target.mkdir(parents=True)
    with subprocess.Popen(["git", "-C", str(ROOT), "archive", commit, "plugins", "roles", "galaxy.yml"], stdout=subprocess.PIPE) as archive:
        subprocess.run(["tar", "-x", "-C", str(target)], stdin=archive.stdout, check=True)
    if archive.returncode:
        raise SystemExit(f"{commit}: there is no such commit")
    return {commit: directory / "other", "this tree": ROOT / ".build"}


def generated_record(directory: Path, hosts: int, given: argparse.Namespace) -> Path:
    path = directory / f"{hosts} hosts"
    command = [sys.executable, str(ROOT / "testbed/simulator/generate.py"), "--hosts", str(hosts), "--out", str(path)]
    command += ["--generation", given.generation, "--seed", str(given.seed)]
    command += [word for fault in given.fault for word in ("--fault", fault)]
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
    return path


def _raw_copy(record: Path, target: Path) -> None:
    """Copy the manifest and the evidence, without any derived files."""
    for path in (record / "manifest.json", *record.glob("hosts/*/host.json"), *record.glob("hosts/*/*.evidence")):
        copy = target / path.relative_to(record)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(path, copy)


def _bytes(record: Path) -> int:
    return sum(path.stat().st_size for path in record.rglob("*") if path.is_file())


def measure(collections: Path, record: Path, directory: Path) -> dict[str, float]:
    with tempfile.TemporaryDirectory(dir=directory) as copy:
        _raw_copy(record, Path(copy))
        before = _bytes(Path(copy))
        environment = {
            **os.environ,
            "PYTHONPATH": str(collections),
            "PYTHONHASHSEED": "0",
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(directory / "bytecode"),
        }
        done = subprocess.run(
            [sys.executable, __file__, "--analyse", copy],
            env=environment,
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        hosts = len(list((record / "hosts").iterdir()))
        return {**json.loads(done.stdout), "written_kib": (_bytes(Path(copy)) - before) / 1024 / hosts}


def _analyse(path: str) -> None:
    """In a process with one build on its path."""
    controller = "ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller"
    has_run_package = find_spec(f"{controller}.run") is not None
    pipeline = import_module(f"{controller}.run.pipeline" if has_run_package else f"{controller}.pipeline")
    rules = import_module(f"{controller}.run.rules") if has_run_package else pipeline

    def report() -> None:
        record = pipeline.Record.open(path)
        pipeline.render(record, pipeline.diagnose(record))

    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    rules.collection_checks()
    for role in rules.roles():
        _in_a_process(lambda role=role: pipeline.evaluate(pipeline.Record.open(path), role))
    _in_a_process(report)
    seconds, peak = _usage()
    causes: list[Mapping[str, Any]] = json.loads((Path(path) / "diagnosis.json").read_text("utf-8"))["causes"]
    print(json.dumps({"cpu_s": seconds, "peak_mib": peak / 1024, "causes": len(causes)}))


def _usage() -> tuple[float, int]:
    """CPU seconds and peak KiB of this process and its children."""
    used = [resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)]
    return sum(one.ru_utime + one.ru_stime for one in used), max(one.ru_maxrss for one in used)


def _in_a_process(work: Callable[[], object]) -> None:
    child = os.fork()
    if child == 0:
        work()
        os._exit(0)
    if os.waitpid(child, 0)[1]:
        raise SystemExit("the analysis broke")


def main() -> int:
    parser = argparse.ArgumentParser(description="Analyse the same records with another commit's code and with this tree's.")
    parser.add_argument("commit", nargs="?", help="the other build")
    parser.add_argument("--hosts", type=int, action="append", help="make a record of so many hosts (default 300); may be repeated")
    parser.add_argument("--fault", action="append", default=[], help="a fault of testbed/faults in these records; may be repeated")
    parser.add_argument("--generation", choices=("legacy", "v5"), default="v5")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--record", type=Path, action="append", default=[], help="an existing record; may be repeated")
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each build gets (default 3)")
    parser.add_argument("--analyse", help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.analyse:
        _analyse(given.analyse)
        return 0
    if not given.commit:
        parser.error("name a commit")
    with tempfile.TemporaryDirectory(prefix="versus-") as name:
        directory = Path(name)
        paths = builds(given.commit, directory)
        sizes = given.hosts or ([] if given.record else [300])
        for record in [*given.record, *(generated_record(directory, hosts, given) for hosts in sizes)]:
            turns = [{build: measure(path, record, directory) for build, path in paths.items()} for _unused in range(given.repeat)]
            print(f"{record.name:<22}" + "".join(f"{build:>12}" for build in paths) + f"{'ratio':>8}")
            for figure, words in FIGURES.items():
                old, new = (min(turn[build][figure] for turn in turns) for build in paths)
                print(f"  {words:<20}{old:>12.1f}{new:>12.1f}" + (f"{new / old:>8.2f}" if old else ""), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
