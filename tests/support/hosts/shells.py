# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the collector's script in a real shell, with fake or missing programs, and find what it leaves behind."""

from __future__ import annotations

import os
import secrets
import shutil
import subprocess
import tempfile
import time
from dataclasses import replace
from functools import cached_property
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script, process_key
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import CollectorOutput, decode

SHELLS = {
    "dash": ["dash"],
    "bash": ["bash"],
    "bash-posix": ["bash", "--posix"],
    "busybox": ["busybox", "sh"],
    "ksh93": ["ksh93"],
    "mksh": ["mksh"],
    "yash": ["yash"],
}

# On a busy machine, commands take far longer than their own timeouts allow.
PATIENCE_S = 280

# At the collector's low priority, a command beside other tests hardly gets any processor time.
NORMAL_PRIORITY = 'renice() { :; }; nice() { shift 2; "$@"; }\n'
# The prefix for a test that is about priorities.
REAL_PRIORITIES = "unset -f nice renice\n"


_TICKER = "while sleep {} & wait"
# The programs that the collector needs on every host.
BASIC_PROGRAMS = ("sh", "head", "cat", "date", "sleep", "tail", "kill", "sed", "grep", "tr")


def available_shells() -> list[str]:
    """List the installed shells. Only tests in tests/integration run under all of them; the others use dash."""
    return [name for name, command in SHELLS.items() if shutil.which(command[0])]


def python_2_7() -> Path:
    """Return the path of Python 2.7, or skip the test."""
    pythons = [*Path("~/.pyenv/versions").expanduser().glob("2.7*/bin/python2.7"), *Path("/usr/bin").glob("python2.7")]
    if not pythons:
        pytest.skip("Python 2.7 is not installed")
    return pythons[0]


def path_with_fakes(directory: Path, scripts: dict[str, str]) -> str:
    """Install shell scripts as programs, by name, and return a PATH in which they hide the real ones."""
    for name, script in scripts.items():
        (directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (directory / name).chmod(0o755)
    return f"{directory}:{os.environ['PATH']}"


def path_with_only(directory: Path, *names: str) -> str:
    """Link these real programs into the directory, and return it for use as PATH."""
    directory.mkdir(exist_ok=True)
    for name in names:
        program = shutil.which(name)
        assert program, name
        (directory / name).symlink_to(program)
    return str(directory)


def path_without_curl(directory: Path) -> str:
    """Return a PATH with which the collector has to speak HTTP through bash."""
    return path_with_only(directory, *BASIC_PROGRAMS, "awk", "base64", "bash", "dd")


def make_command(name: str, command: str, timeout_s: float = PATIENCE_S, **more: object) -> Command:
    """Build a command for a test. Pass a timeout only if the test is about timeouts."""
    return Command(id=f"test.{name}", role="test", describes=name, commands={"any": command}, timeout_s=timeout_s, **more)  # type: ignore[arg-type]


def patient(command: Command) -> Command:
    """Return the command with a timeout that is long enough on any machine. A command from make_command() keeps its own."""
    if command.role == "test":
        return command
    without_inner_timeouts = _with_function(command, 'c_guarded() { shift; "$@"; }')
    return replace(without_inner_timeouts, timeout_s=PATIENCE_S)


def with_modules_loaded(command: Command) -> Command:
    """Return a copy of the command that treats every kernel module as loaded."""
    return _with_function(command, "is_loaded() { :; }")


def _with_function(command: Command, definition: str) -> Command:
    return replace(command, commands={generation: f"{definition}\n{text}" for generation, text in command.commands.items()})


def processes_with(word: str) -> list[str]:
    """Return the command lines of all other processes whose environment contains the word."""
    found = []
    for path in Path("/proc").glob("[0-9]*"):
        try:
            if word.encode() in (path / "environ").read_bytes() and path.name != str(os.getpid()):
                found.append((path / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace") or path.name)
        except OSError:
            continue
    return found


class Run:
    """One run of the collector, with its `outputs` by command, its duration and what it leaves behind.

    Args:
        path: The PATH on the host.
        env: More environment variables.
        prefix: Shell code that precedes the script.
        tick_s: The interval at which the collector looks at a command that is overdue. It gives up after at most nine ticks.
        options: More arguments of compile_script().
    """

    def __init__(self, commands, shell="dash", deadline_s=2 * PATIENCE_S, params=None, path=None, env=None, prefix="", tick_s=1, **options):
        commands = list(map(patient, commands))
        self.nonce = secrets.token_hex(16)
        self.key = process_key(self.nonce)
        script = compile_script(commands, self.nonce, deadline_s, params, **options)
        assert _TICKER.format(1) in script
        self.script = NORMAL_PRIORITY + prefix + script.replace(_TICKER.format(1), _TICKER.format(tick_s))
        libraries = {name: os.environ[name] for name in ("LD_LIBRARY_PATH",) if name in os.environ}
        environment = {**libraries, "HOME": "/", "PATH": path or os.environ["PATH"], **(env or {}), "MIDONET_COLLECTOR": f"{self.key}/"}
        program, *arguments = SHELLS[shell]
        with tempfile.TemporaryDirectory() as directory:
            began = time.monotonic()
            finished = subprocess.run(
                [shutil.which(program), *arguments, "-s"],
                input=self.script.encode(),
                capture_output=True,
                cwd=directory,
                env=environment,
                timeout=3 * PATIENCE_S,
                check=False,
            )
            self.seconds = time.monotonic() - began
            self.files_left = [path.name for path in Path(directory).iterdir()]
        self.raw = finished.stdout
        self.noise = finished.stderr.decode(errors="replace")
        self.collected: CollectorOutput = decode(finished.stdout, self.nonce, commands)
        self.outputs = {output.command_id.removeprefix("test."): output for output in self.collected.outputs}

    @cached_property
    def left(self) -> list[str]:
        """The command lines of the run's processes that still exist. One that was just killed gets two seconds to exit."""
        for _attempt in range(20):
            if not processes_with(self.key):
                return []
            time.sleep(0.1)
        return processes_with(self.key)


def run_command(command: Command | str, shell: str = "dash", **options: object) -> Output:
    """Run one command or line of shell through the collector, and return its output. The options are those of Run."""
    command = make_command("only", command) if isinstance(command, str) else command
    [output] = Run([command], shell, **options).collected.outputs
    return output
