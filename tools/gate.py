#!/usr/bin/env python3
"""Run all linters and tests, and list the result of each part: `make test-all`.

A failing part stops no other. A part that has passed is run again only if one of its inputs has changed. Every file and every installed
tool is an input of every part, unless the part ignores it. To run everything, delete .cache/gate, which also has each part's output.
"""

from __future__ import annotations

import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import cache
from pathlib import Path
from typing import Literal

ROOT = Path(__file__).resolve().parents[1]
MEMORY = Path(".cache/gate")

# How a script says that it cannot run here, and how pytest lists a test that was skipped for that reason.
_NOT_RUN = re.compile(r"(?m)^(?:[\w-]+|SKIPPED \[\d+\] \S+): NOT RUN: (.*)")
_SETTINGS = ("ANSIBLE_", "PYTEST_", "PYTHON", "MIDONET_", "HYPOTHESIS_", "LC_", "LANG", "TZ")
_SWITCHES_OF_TESTS = ("GOLDEN_", "INCIDENT_", "NARROW_", "ORACLE_", "RANDOM_", "RECORDED_")
_PROGRAM_FOLDERS = (*os.get_exec_path(), "/usr/sbin")
# Tools that are not on the PATH: the packages of our environments, and what tests use if it happens to be there.
_LIBRARIES = (".venv*/lib/*/site-packages/*-info", ".cache/node_modules/*/package.json")
_SYSTEM_PACKAGES = ("/var/lib/dpkg/status", "/var/lib/rpm")


@dataclass(frozen=True)
class Part:
    """A command that passes or fails by itself. `ignores` has patterns for the files that cannot change its result."""

    name: str
    command: Sequence[str]
    ignores: Sequence[str] = ()


@dataclass(frozen=True)
class Result:
    """How a part ended."""

    state: Literal["passed", "failed", "not run"]
    remark: str


def _target(name: str, ignores: Sequence[str] = ()) -> Part:
    return Part(name, ["make", name], ignores)


def _folder(name: str, ignores: Sequence[str] = (), waiting: int = 0) -> Part:
    """Describe a folder of tests. `waiting` is the number of workers beyond one for each processor."""
    return Part(f"tests/{name}", ["make", "units", f"waiting={waiting}", f"ARGS=-rfEs --durations=5 tests/{name}"], ignores)


def _tests_beside(own: str) -> list[str]:
    """Return patterns for the test modules of all folders but one. No folder imports another's tests, but some read its data."""
    return [f"tests/{name}/*test_*.py" for name in _FOLDERS if name != own]


_FOLDERS = ("unit", "scenarios", "analysis", "integration", "playbooks", "kernel", "live", "accuracy")
_ALL_TESTS = _tests_beside("")
_PINS = "tests/scenarios/verdicts/*"
_PROSE = ("docs/*.md", "README.md", "CONTRIBUTING.md", "changelogs/*")
_NO_SOURCE = (*_ALL_TESTS, "tests/scenarios/*", "tests/support/*")

LINTERS = (
    _target("ruff"),
    _target("sanity", (*_NO_SOURCE, "docs/*")),  # it takes as long as all the others
    _target("shellcheck", _NO_SOURCE),
    _target("imports", (*_NO_SOURCE, *_PROSE)),
    _target("changelog", _NO_SOURCE),
    _target("generated", _ALL_TESTS),
    _target("density", (*_NO_SOURCE, *_PROSE)),
    _target("mypy", (*_NO_SOURCE, *_PROSE)),
    _target("ansible-lint", _NO_SOURCE),
    _target("yamllint", _ALL_TESTS),
    _target("docs", _ALL_TESTS),
    _target("importer", _NO_SOURCE),
)
# It mostly waits, but has deadlines. So the other tests run beside it, with the processor time that it leaves.
LIVE = _target("live", (*_tests_beside("live"), _PINS, *_PROSE))
TESTS = (
    _folder("unit"),  # some of these search the whole tree
    _target("kernel", (*_tests_beside("kernel"), _PINS, *_PROSE)),
    _target("artefact", _NO_SOURCE),
    _target("molecule", (*_ALL_TESTS, _PINS, *_PROSE)),
    _folder("scenarios", (*_tests_beside("scenarios"), *_PROSE)),
    _folder("playbooks", (*_tests_beside("playbooks"), _PINS)),
    _folder("integration", (*_tests_beside("integration"), _PINS), waiting=2),
    _folder("analysis", _tests_beside("analysis")),
)


def files() -> dict[str, str]:
    """Return the mode and a hash of each file that git does not ignore."""
    names = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True).split("\0")
    return {name: _digest(Path(name).absolute()) for name in sorted(names) if Path(name).is_file()}


def _digest(file: Path) -> str:
    changed_at = file.stat().st_ctime
    # Two writes in one tick of the file system's clock have the same time.
    return _cached_digest(file, changed_at if time.time() - changed_at > 2 else time.monotonic_ns())


@cache
def _cached_digest(file: Path, _version: float) -> str:
    return f"{file.stat().st_mode} {hashlib.sha256(file.read_bytes()).hexdigest()}"


def machine() -> Iterator[object]:
    """Yield what identifies the user, the kernel, the settings and the installed tools."""
    yield os.getuid(), os.uname(), sys.version, Path.cwd()
    yield sorted(item for item in os.environ.items() if item[0].startswith(_SETTINGS + _SWITCHES_OF_TESTS))
    yield [sorted(Path().glob(pattern)) for pattern in _LIBRARIES]
    programs = [program for folder in _PROGRAM_FOLDERS for program in sorted(Path(folder).glob("*"))]
    for path in (*programs, *map(Path, _SYSTEM_PACKAGES)):
        if path.exists():
            yield path, path.stat().st_size, path.stat().st_mtime_ns


def fingerprint(part: Part) -> str:
    """Return a hash of a part's inputs as they are now."""
    inputs = {name: digest for name, digest in files().items() if not any(fnmatch(name, pattern) for pattern in part.ignores)}
    return hashlib.sha256(repr((part.command, inputs, list(machine()))).encode()).hexdigest()


def run(part: Part, prefix: Sequence[str] = ()) -> Result:
    """Run a part unless it has passed on the same inputs, and print its output in one piece when it has ended."""
    log = MEMORY / f"{part.name.replace('/', '-')}.log"
    memory, inputs = log.with_suffix(".passed"), fingerprint(part)
    if memory.exists() and memory.read_text() == inputs:
        return Result("passed", "earlier, on the same inputs")
    began = time.monotonic()
    with log.open("wb") as output:
        code = subprocess.call([*prefix, *part.command], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    duration, text = f"in {time.monotonic() - began:.0f} s", log.read_text("utf-8", "replace")
    print(f"==== {shlex.join(part.command)}: exit code {code} {duration}\n{text}", flush=True)
    if code:
        return Result("failed", f"{duration}: see {log}")
    if reasons := _NOT_RUN.findall(text):
        return Result("not run", "; ".join(dict.fromkeys(reasons)))
    # After an edit meanwhile, nobody knows which version has passed.
    if fingerprint(part) == inputs:
        memory.write_text(inputs)
    return Result("passed", duration)


def run_all(linters: Sequence[Part], live: Part, tests: Sequence[Part]) -> dict[str, Result]:
    """Run the linters and then the tests, two at a time, so that the end of one part leaves no processor idle."""
    MEMORY.mkdir(parents=True, exist_ok=True)
    when_idle = ["chrt", "--idle", "0"] if shutil.which("chrt") else ["nice", "-n", "19"]
    with ThreadPoolExecutor(2) as pool, ThreadPoolExecutor(1) as beside:
        results = list(pool.map(run, linters))
        of_live = beside.submit(run, live)
        results += [*pool.map(lambda part: run(part, when_idle), tests), of_live.result()]
    return {part.name: result for part, result in zip([*linters, *tests, live], results, strict=True)}


def report(results: dict[str, Result], must_run: bool) -> int:
    """Print each part's result and the totals, and return the gate's exit code."""
    for name, result in results.items():
        print(f"{name:18} {result.state:8} {result.remark}")
    states = [result.state for result in results.values()]
    passed, failed, not_run = (states.count(state) for state in ("passed", "failed", "not run"))
    if must_run and not_run:
        print("In CI as root, a part that has not run counts as failed.")
        failed, not_run = failed + not_run, 0
    print(f"gate: {passed} passed, {failed} failed" + (f", {not_run} skipped" if not_run else ""))
    return int(failed > 0)


if __name__ == "__main__":
    os.chdir(ROOT)
    # Otherwise `make test-all ARGS="-k name"` would pass for the whole of a part.
    for variable in ("MAKEFLAGS", "MAKELEVEL"):
        os.environ.pop(variable, None)
    sys.exit(report(run_all(LINTERS, LIVE, TESTS), must_run=bool(os.environ.get("CI")) and os.getuid() == 0))
