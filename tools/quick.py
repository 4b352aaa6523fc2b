#!/usr/bin/env python3
"""Run the tests of what changed: `make quick`.

usage: quick.py BASE [PYTEST_ARGUMENT…]

A file has changed if it differs from the commit at which this branch left BASE, or if git does not know it yet. Its tests are found by
name. For _controller/causes/edges.py they are test_edges.py and the tests in the folder causes; for roles/bgp/checks.yml, those in the
folder checks. This finds the nearest tests, not all that a change can break: `make test` runs those.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

import tomllib

ROOT = Path(__file__).resolve().parents[1]


def git(*arguments: str) -> str:
    """Run git in the repository and return its output."""
    return subprocess.run(["git", *arguments], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout


def changed_files(base: str) -> list[Path]:
    """List the files that were added, changed or deleted since this branch left `base`, relative to the root."""
    names = git("diff", "-z", "--name-only", "--merge-base", base) + git("ls-files", "-z", "--others", "--exclude-standard")
    return sorted(Path(name) for name in names.split("\0") if name)


def all_tests() -> list[Path]:
    """List the test files of `make test`, relative to the root."""
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    folders = settings["tool"]["pytest"]["ini_options"]["testpaths"]
    return sorted(path.relative_to(ROOT) for folder in folders for path in (ROOT / folder).rglob("test_*.py"))


def tests_of(file: Path, tests: list[Path]) -> set[Path]:
    """Select the tests named after the file or its parent folders, stopping at the first name that matches a test folder."""
    if file in tests:
        return {file}
    names = ["docs"] if file.suffix == ".md" else [file.stem, *reversed(file.parent.parts)]
    found = set()
    for name in (name.lstrip("_") for name in names):
        found |= {test for test in tests if test.stem == f"test_{name}"}
        in_folder = {test for test in tests if test.parent.name == name}
        if in_folder:
            return found | in_folder
    return found


def print_paths(title: str, paths: Iterable[Path]) -> None:
    """Print the paths under a title, or nothing if there are none."""
    lines = [f"  {path}" for path in sorted(paths)]
    if lines:
        print(f"quick: {title}:", *lines, sep="\n", flush=True)


def main(base: str, *pytest_arguments: str) -> int:
    """Run the tests of the changed files, and return pytest's exit code."""
    tests = all_tests()
    by_file = {file: tests_of(file, tests) for file in changed_files(base)}
    chosen = sorted(set().union(*by_file.values()))
    print_paths("no tests are named after these changed files", (file for file, found in by_file.items() if not found))
    print_paths(f"running the tests of what changed since {base}", chosen)
    if not chosen:
        print(f"quick: NO TESTS RUN: {len(by_file)} files changed since {base}")
        return 0
    return subprocess.run([sys.executable, "-m", "pytest", *pytest_arguments, *map(str, chosen)], cwd=ROOT, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
