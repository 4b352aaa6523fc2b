"""Helpers for the collector tests: run a script under a shell, and find its leftovers."""

from __future__ import annotations

import os
import secrets
import shutil
import subprocess
import tempfile
import time
from dataclasses import replace
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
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


def available_shells() -> list[str]:
    return [name for name, command in SHELLS.items() if shutil.which(command[0])]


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
    """One run of the collector, with its output, duration and leftovers."""

    def __init__(self, commands, shell="dash", deadline_s=2 * PATIENCE_S, params=None, path=None, env=None, mark=True, prefix="", **more):
        commands = list(map(patient, commands))
        nonce = secrets.token_hex(16)
        self.nonce = nonce
        self.script = NORMAL_PRIORITY + prefix + compile_script(commands, nonce, deadline_s, params, **more)
        libraries = {name: os.environ[name] for name in ("LD_LIBRARY_PATH",) if name in os.environ}
        environment = {**libraries, "HOME": "/", "PATH": path or os.environ["PATH"], **(env or {})}
        key = process_key(nonce)
        if mark:
            environment["MIDONET_COLLECTOR"] = f"{key}/"
        command = SHELLS[shell]
        program = shutil.which(command[0])
        assert program
        with tempfile.TemporaryDirectory() as directory:
            began = time.monotonic()
            done = subprocess.run(
                [program, *command[1:], "-s"],
                input=self.script.encode(),
                capture_output=True,
                cwd=directory,
                env=environment,
                timeout=3 * PATIENCE_S,
                check=False,
            )
            self.seconds = time.monotonic() - began
            self.files_left = [path.name for path in Path(directory).iterdir()]
        self.raw = done.stdout
        self.noise = done.stderr.decode(errors="replace")
        self.collected: CollectorOutput = decode(done.stdout, nonce, commands)
        self.outputs = {output.command_id.removeprefix("test."): output for output in self.collected.outputs}
        # A process that was just killed may not have exited yet.
        self.left = processes_with(key)
        for _ in range(20):
            if self.left:
                time.sleep(0.1)
                self.left = processes_with(key)
