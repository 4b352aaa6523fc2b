"""Run the playbooks as a user does, and capture the exit code and output."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support import ROOT

COLLECTIONS = ROOT / ".build"
PROGRAMS = Path(sys.executable).parent
PATIENCE_S = 240  # only a failing test waits so long

# The exit codes of ansible and ansible-playbook.
EXIT_OK = 0
EXIT_FAILED = 2  # faults, an incomplete diagnosis, or a failed task
EXIT_ERROR = 4  # the run was refused, has crashed, or could not reach its host
VERDICT_CODES = (EXIT_OK, EXIT_FAILED)  # a run without a verdict must never end with one of these

# Settings for a run with Ansible's own output. Tests share them, because each combination of settings needs a fork server.
DEFAULT_CALLBACK = {"ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_NOCOLOR": "1", "ANSIBLE_GATHERING": "explicit"}
CLONE_CONFIG = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "COLUMNS": "100"}

_READ_AT_IMPORT = ("ANSIBLE_", "LC_", "COLUMNS")  # prefixes of variables

FLEET = """
all:
  children:
    compute: {hosts: {c1: , c2: }}
    gateway: {hosts: {g1: }}
    zookeeper: {hosts: {z1: }}
    cassandra: {hosts: {z1: }}
    api: {hosts: {a1: }}
  vars:
    ansible_connection: local
    ansible_python_interpreter: /nonexistent
"""


@dataclass(frozen=True)
class RunResult:
    """The exit code and output of a run."""

    code: int
    output: str

    @property
    def lines(self) -> list[str]:
        """The output, without blank lines and Ansible's own warnings."""
        return [line for line in self.output.splitlines() if line.strip() and not line.startswith("[WARNING]")]

    @property
    def text(self) -> str:
        """The output as one line, in which a phrase is found wherever the screen has wrapped it."""
        return " ".join(self.output.split())


class ForkServers:
    """One fork_server.py for each combination of settings, started when it is first needed."""

    def __init__(self, home: Path) -> None:
        self._home = home
        self._servers: dict[frozenset[tuple[str, str]], subprocess.Popen[str]] = {}

    def run(self, argv: list[str], cwd: Path, environment: dict[str, str]) -> RunResult:
        settings = {name: value for name, value in environment.items() if name.startswith(_READ_AT_IMPORT)}
        server = self._server_for({**settings, "HOME": str(self._home), "PATH": os.environ["PATH"]})
        with tempfile.NamedTemporaryFile(dir=self._home) as output:
            request = {"argv": argv, "cwd": str(cwd), "environment": environment, "output": output.name}
            print(json.dumps(request), file=server.stdin, flush=True)
            return RunResult(int(server.stdout.readline()), output.read().decode("utf-8", "replace"))

    def stop(self) -> None:
        for server in self._servers.values():
            server.communicate()

    def _server_for(self, environment: dict[str, str]) -> subprocess.Popen[str]:
        key = frozenset(environment.items())
        if key not in self._servers:
            # Tests edit their copy of the collection, so each run must load it again.
            options = [] if environment["ANSIBLE_COLLECTIONS_PATH"] == str(COLLECTIONS) else ["--only-ansible"]
            command = [sys.executable, "-P", str(Path(__file__).with_name("fork_server.py")), *options]
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
            self._servers[key] = subprocess.Popen(command, cwd=self._home, env=environment, text=True, **pipes)
        return self._servers[key]


@dataclass
class AnsibleRunner:
    """A runner for Ansible's programs, in a working directory whose inventory lists this machine under five names.

    Without fork servers, every run starts a new Python.
    """

    path: Path
    servers: ForkServers | None = None
    collections: Path = COLLECTIONS

    def __post_init__(self) -> None:
        (self.path / "fleet.yml").write_text(FLEET)

    def run(self, program: str, *arguments: str, **environment: str) -> RunResult:
        """Run an Ansible program, isolated from the caller's environment."""
        if self.servers:
            return self.servers.run([str(PROGRAMS / program), *arguments], self.path, self._environment({"COLUMNS": "400", **environment}))
        with self.start(program, *arguments, **environment) as process:
            try:
                output, _ = process.communicate(timeout=PATIENCE_S)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                raise
        return RunResult(process.returncode, output.decode("utf-8", "replace"))

    def start(
        self, program: str, *arguments: str, stdout: Any = subprocess.PIPE, stderr: Any = subprocess.STDOUT, **environment: str
    ) -> subprocess.Popen[bytes]:
        """Start an Ansible program in a new Python and its own process group."""
        return subprocess.Popen(
            [str(PROGRAMS / program), *arguments],
            cwd=self.path,
            env=self._environment(environment),
            stdin=subprocess.DEVNULL,
            stdout=stdout,
            stderr=stderr,
            start_new_session=True,
        )

    def run_with_json_callback(self, program: str, *arguments: str, **environment: str) -> tuple[RunResult, dict[str, Any]]:
        """Run an Ansible program with the callback json. Return its exit code and screen, and the document that it printed."""
        environment["ANSIBLE_STDOUT_CALLBACK"] = "midonet.diagnostics.json"
        with self.start(program, *arguments, stderr=subprocess.PIPE, **environment) as process:
            document, screen = process.communicate(timeout=PATIENCE_S)
        return RunResult(process.returncode, screen.decode()), json.loads(document)

    def _environment(self, more: dict[str, str]) -> dict[str, str]:
        return {
            "HOME": str(self.path),
            "PATH": os.environ["PATH"],
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(self.collections),
            "ANSIBLE_STDOUT_CALLBACK": "midonet.diagnostics.quiet",
            "ANSIBLE_LOCALHOST_WARNING": "False",
            "ANSIBLE_INVENTORY_UNPARSED_WARNING": "False",
            **more,
        }

    def play(self, name: str, *arguments: str, **environment: str) -> RunResult:
        """Run one of our playbooks on the inventory fleet.yml."""
        return self.playbook(name, "-i", "fleet.yml", *arguments, **environment)

    def playbook(self, name: str, *arguments: str, **environment: str) -> RunResult:
        """Run one of our playbooks, with no inventory but those among the arguments."""
        return self.run("ansible-playbook", f"midonet.diagnostics.{name}", *arguments, **environment)

    def own_playbook(self, plays: list[dict[str, Any]], *arguments: str, **environment: str) -> RunResult:
        """Run an operator's own playbook. Its plays gather no facts unless they say so."""
        self.write("own.yml", [{"gather_facts": False, **play} if "hosts" in play else play for play in plays])
        return self.run("ansible-playbook", "own.yml", *arguments, **environment)

    def write(self, name: str, content: Any) -> None:
        """Write a file into the working directory. Anything but a text is written as JSON, which is also YAML."""
        (self.path / name).write_text(content if isinstance(content, str) else json.dumps(content))

    def last_diagnosis(self) -> dict[str, Any]:
        """Return the diagnosis.json of the newest record."""
        return read_json(self.records()[-1] / "diagnosis.json")

    def records(self) -> list[Path]:
        """Return the records that this runner has created, oldest first."""
        return sorted((self.path / "records").glob("2*"))


def read_json(file: Path) -> Any:
    return json.loads(file.read_text("utf-8"))
