#!/usr/bin/env python3
"""Count the mutants that the tests of a commit kill: `make mutants BASE=COMMIT`. It takes about as long as two runs of `make units`.

mutmut supplies the mutations. Its own runner does not fit: it cannot import a collection by the name that Ansible gives it, and it would
run thousands of diagnoses for each surviving mutant. plugin.py explains what is done instead.
"""

from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

import sample

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / ".cache/mutants"


def export(commit: str, tree: Path) -> None:
    """Write the files of a commit into a new directory, and link them as a collection."""
    subprocess.run(["git", "clone", "--quiet", "--shared", "--no-checkout", str(ROOT), str(tree)], check=True)
    subprocess.run(["git", "checkout", "--quiet", commit], cwd=tree, check=True)
    subprocess.run(["tools/link_farm.sh"], cwd=tree, check=True)


def start_worker(tree: Path, options: list[str]) -> subprocess.Popen[bytes]:
    """Start pytest with the plugin in a mutated tree. Its output goes to pytest.log there."""
    paths = {"PYTHONPATH": str(ROOT / "tools"), "ANSIBLE_COLLECTIONS_PATH": str(tree / ".build")}
    command = [sys.executable, "-m", "pytest", "-p", "mutants.plugin", "-p", "no:cacheprovider", "--tb=no", *options]
    with (tree / "pytest.log").open("wb") as log:
        return subprocess.Popen(command, cwd=tree, env=os.environ | paths, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def main() -> int:
    """Print the fate of each mutant and the totals. Return 1 if a worker did not finish."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    parser.add_argument("--count", type=int, default=120, help="the size of the sample")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--workers", type=int, default=os.cpu_count())
    parser.add_argument("--tests", nargs="+", default=[], help="by default, those of make units")
    given = parser.parse_args()

    commit = subprocess.check_output(["git", "rev-parse", "--short", given.commit], cwd=ROOT, text=True).strip()
    work = WORK / commit
    shutil.rmtree(work, ignore_errors=True)
    killed = work / "killed"
    killed.mkdir(parents=True)
    trees = [work / f"worker-{index}" for index in range(given.workers)]
    for tree in trees:
        export(commit, tree)
    mutants = sample.draw(trees[0], given.count, given.seed)
    workers = []
    for index, tree in enumerate(trees):
        sample.build_in(tree, mutants)
        options = [f"--mutants={len(mutants)}", f"--switch={sample.SWITCH_MODULE}", f"--killed={killed}"]
        workers.append(start_worker(tree, [*given.tests, *options, "--worker", str(index), str(len(trees))]))
    exit_codes = [worker.wait() for worker in workers]

    for index, mutant in enumerate(mutants):
        killer = killed / str(index)
        print(f"killed   {mutant}\n         by {killer.read_text()}" if killer.exists() else f"survived {mutant}")
    print(f"{commit}: {len(list(killed.iterdir()))} of {len(mutants)} mutants killed (seed {given.seed})")
    if any(exit_codes):
        print(f"A worker did not finish, so this is too low. See {work}/worker-*/pytest.log")
    return int(any(exit_codes))


if __name__ == "__main__":
    sys.exit(main())
