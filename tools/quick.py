#!/usr/bin/env python3
"""Run the tests of what changed: `make quick`.

usage: quick.py BASE [PYTEST_ARGUMENT…]

A file has changed if it differs from the commit at which this branch left BASE, or if git does not know it yet. Its tests are found by
name, in all tiers. For _controller/causes/edges.py they are test_edges.py, test_edges_*.py and the tests in the folders causes; for
roles/bgp/checks/*, those in the folders checks. A module also selects the tests that import it, a scenario file its scenarios, and a pin
its scenario. This finds the nearest tests, not all that a change can break: `make test-all` runs those.
"""

from __future__ import annotations

import re
import subprocess
import sys
import tomllib
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[1]
SCENARIOS = Path("tests/scenarios")
PINS = SCENARIOS / "verdicts"
SCENARIO_TESTS = SCENARIOS / "test_scenarios.py"
# These folders are named after a kind of test, and not after the code that they test.
TIERS = {Path("tests/analysis"), Path("tests/integration"), Path("tests/unit")}
# This one takes minutes, so it stands in only for a file of the playbooks that has no test of its own.
PLAYBOOKS = Path("tests/playbooks")


def git(*arguments: str) -> str:
    """Run git in the repository and return its output."""
    return subprocess.run(["git", *arguments], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout


def changed_files(base: str) -> list[Path]:
    """List the files that were added, changed or deleted since this branch left `base`, relative to the root."""
    names = git("diff", "-z", "--name-only", "--merge-base", base) + git("ls-files", "-z", "--others", "--exclude-standard")
    return sorted(Path(name) for name in names.split("\0") if name)


def all_tests() -> list[Path]:
    """List the test files of all tiers, relative to the root."""
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    folders = settings["tool"]["pytest"]["ini_options"]["testpaths"]
    return sorted(path.relative_to(ROOT) for folder in folders for path in (ROOT / folder).rglob("test_*.py"))


def tests_of(file: Path, tests: list[Path]) -> set[str]:
    """Return pytest's arguments for the tests of a changed file."""
    if file in tests:
        return {str(file)}
    if file.is_relative_to(SCENARIOS):
        return {f"{SCENARIO_TESTS}::test_scenario[{name}]" for name in scenarios_of(file)}
    return set(map(str, tests_named_after(file, tests) | tests_importing(file, tests)))


def tests_named_after(file: Path, tests: list[Path]) -> set[Path]:
    """Select the tests named after the file or its parent folders, stopping at the first name that matches a test folder."""
    names = ["docs"] if file.suffix == ".md" else [file.stem, *reversed(file.parent.parts)]
    # The test of host_part.py may be test_host_parts.py.
    found = {test for test in tests if re.fullmatch(rf"test_{re.escape(names[0].lstrip('_'))}s?(_.+)?", test.stem)}
    for name in (name.lstrip("_") for name in names):
        found |= {test for test in tests if test.stem == f"test_{name}"}
        left_out = TIERS | {PLAYBOOKS} if found else TIERS
        in_folder = {test for test in tests if test.parent.name == name and test.parent not in left_out}
        if in_folder:
            return found | in_folder
    return found


def tests_importing(file: Path, tests: list[Path]) -> set[Path]:
    """Select the tests that import a Python module directly, which they name by its package and its own name."""
    if file.suffix != ".py":
        return set()
    package, module = re.escape(file.parent.name), re.escape(file.stem)
    statement = re.compile(rf"(?m)^from (?:\S+\.)?{package}(?:\.{module} import | import (?:\([^)]*|.*)\b{module}\b)")
    return {test for test in tests if statement.search(text_of(ROOT / test))}


def scenarios_of(file: Path) -> list[str]:
    """List the IDs of the scenarios of a scenario file, of a pin, or of the scenario files that include a file with `!file`."""
    if not (ROOT / file).exists():
        return []
    if file.is_relative_to(PINS):
        return [str(file.relative_to(PINS).with_suffix(""))]
    sources = [path.relative_to(ROOT) for pattern in ("*.yml", "recorded/*.yml") for path in (ROOT / SCENARIOS).glob(pattern)]
    chosen = [file] if file in sources else [source for source in sources if file.name in text_of(ROOT / source)]
    return [
        f"{source.relative_to(SCENARIOS).with_suffix('')}/{name.value}"
        for source in chosen
        for name, _scenario in yaml.compose(text_of(ROOT / source)).value
    ]


@cache
def text_of(path: Path) -> str:
    """Return the content of a text file."""
    return path.read_text("utf-8")


def print_paths(title: str, paths: Iterable[str]) -> None:
    """Print the paths under a title, or nothing if there are none."""
    lines = [f"  {path}" for path in sorted(paths)]
    if lines:
        print(f"quick: {title}:", *lines, sep="\n", flush=True)


def main(base: str, *pytest_arguments: str) -> int:
    """Run the tests of the changed files, and return pytest's exit code."""
    tests = all_tests()
    by_file = {file: tests_of(file, tests) for file in changed_files(base)}
    chosen = sorted(set().union(*by_file.values()))
    if str(SCENARIO_TESTS) in chosen:
        chosen = [test for test in chosen if "::" not in test]
    print_paths("no tests are named after these changed files", (str(file) for file, found in by_file.items() if not found))
    files_and_subjects = {re.sub(r"/[^/]*\]$", "/…]", test) for test in chosen}
    print_paths(f"running the tests of what changed since {base}", files_and_subjects)
    if not chosen:
        print(f"quick: NO TESTS RUN: {len(by_file)} files changed since {base}")
        return 0
    return subprocess.run([sys.executable, "-m", "pytest", *pytest_arguments, *chosen], cwd=ROOT, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
