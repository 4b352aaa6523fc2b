# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stand-in for an action plugin and its connection, for tests of the transport. tests/live/transports uses real connections."""

from __future__ import annotations

import subprocess
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import CollectorOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import TaskHost
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import Transport
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import HostOptions

# What a host does with a command line and its standard input. It returns a reply(), or raises like a connection plugin.
Remote = Callable[[str, bytes | None], dict[str, Any]]

# Together they are too long for one command line. The last prints what is not UTF-8.
COMMANDS = [
    Command("a.one", "a", "x", {"any": "echo one"}),
    Command("a.two", "a", "x", {"any": ": " + "x" * 20000 + "; echo two"}),
    Command("a.three", "a", "x", {"any": ": " + "y" * 20000 + "; printf '\\377\\r\\n'"}),
]
THEIR_OUTPUT = ["one\n", "two\n", "\udcff\r\n"]


class RemoteCall(NamedTuple):
    """A call over the connection, with the settings that were in effect."""

    command: str
    stdin: bytes | None
    no_log: bool
    pipelining: bool


def reply(exit_code: int = 0, stdout: str = "", stderr: str = "") -> dict[str, Any]:
    return {"rc": exit_code, "stdout": stdout, "stderr": stderr}


def local_shell(command: str, stdin: bytes | None) -> dict[str, Any]:
    """Run the command on this machine."""
    done = subprocess.run(["sh", "-c", command], input=stdin, capture_output=True, check=False)
    return reply(done.returncode, done.stdout.decode("utf-8", "surrogateescape"), done.stderr.decode())


class FakeAction:
    """An action whose connection leads to `remote`. It keeps its `calls`, and the lines that it has `printed`."""

    def __init__(self, remote: Remote = local_shell, become: object = None, has_pipelining: bool = True) -> None:
        self.context = self._play_context = SimpleNamespace(no_log=False)
        self.options = {"pipelining": False}
        self._connection = SimpleNamespace(
            become=become,
            has_pipelining=has_pipelining,
            _play_context=self.context,
            get_option=self.options.__getitem__,
            set_option=self.options.__setitem__,
            close=lambda: None,
        )
        self._task = SimpleNamespace(timeout=0)
        self._remote = remote
        self.calls: list[RemoteCall] = []
        self.printed: list[str] = []
        self.say = self.show_progress = self.printed.append

    def _compute_environment_string(self) -> str:
        return "FLAVOUR=vanilla"

    def _low_level_execute_command(self, command, in_data=None, sudoable=True, encoding_errors=None):
        self.calls.append(RemoteCall(command, in_data, self.context.no_log, self.options["pipelining"]))
        return self._remote(command, in_data)


def collect(action: FakeAction, deadline_s: float = 20.0) -> CollectorOutput:
    """Run COMMANDS over the action's connection, as round 2."""
    return Transport(action, {}).run(COMMANDS, {}, deadline_s, 2)


def host_with(*remotes: Remote, run_id: str = "") -> TaskHost:
    """Return a host that handles its first call with the first function, the second with the second, and so on."""
    remaining = iter(remotes)

    def remote(command: str, stdin: bytes | None) -> dict[str, Any]:
        return next(remaining)(command, stdin)

    return TaskHost(FakeAction(remote), {}, HostOptions(), "compute1", ["compute"], run_id)
