# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The transport with processes that are slow or hang."""

from __future__ import annotations

import contextlib
import subprocess
import time
from types import SimpleNamespace

import pytest
from ansible.plugins.connection import ssh
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import transport
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import NotReached, NoUsableOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_access import access_problem

from tests.support.runs.fake_action import COMMANDS, FakeAction, collect, host_with, local_shell, reply


def test_a_refused_login_is_named_even_if_ssh_is_slow_to_exit():
    """Ansible then fails to send the script, and its error lacks what ssh has printed."""

    def send_to_exiting_ssh(_command, _stdin):
        script = "echo 'root@x: Permission denied (publickey).' >&2; exec <&- >&-; sleep 0.3; exit 255"
        process = subprocess.Popen(["sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)
        for pipe in (process.stdin, process.stdout, process.stderr):
            pipes.enter_context(pipe)
        process.stdout.read()
        still_running = SimpleNamespace(poll=lambda: None, returncode=None)
        ssh.Connection._send_initial_data(SimpleNamespace(host="x"), process.stdin, b"x" * 200_000, still_running)

    with contextlib.ExitStack() as pipes, pytest.raises(NotReached) as raised:
        collect(FakeAction(send_to_exiting_ssh))
    assert access_problem("not_reached", str(raised.value)) == "login"


def test_a_step_of_the_controllers_clock_does_not_shrink_the_margin_of_error(monkeypatch):
    """The host is this machine, so its true skew of 0 must lie within the margin."""

    def slow_login_then_clock_step(command, stdin):
        time.sleep(0.3)
        answer = local_shell(command, stdin)
        monkeypatch.setattr(transport, "time", SimpleNamespace(time=lambda: time.time() - 60, monotonic=time.monotonic))
        return answer

    clock = collect(FakeAction(slow_login_then_clock_step)).clock
    assert abs(clock["skew_s"]) <= clock["skew_error_s"]


def test_only_the_command_that_timed_out_is_run_again(tmp_path):
    hangs_once = f"[ -e {tmp_path}/tried ] || {{ : >{tmp_path}/tried; sleep 60; }}; echo again"
    host = host_with(local_shell, local_shell)
    collected = host.run_with_retry([COMMANDS[0], Command("a.slow", "a", "x", {"any": hangs_once}, timeout_s=1)])
    assert (collected.state, [output.stdout for output in collected.outputs]) == ("complete", ["one\n", "again\n"])
    assert b"echo one" not in host.action.calls[1].stdin


def test_a_connection_that_hangs_is_killed_after_the_deadline(monkeypatch):
    monkeypatch.setattr(transport, "GRACE_S", 0.2)
    processes = []

    def hang(_command, _stdin):
        processes.append(subprocess.Popen(["sleep", "60"]))
        with contextlib.suppress(Exception):  # connection plugins catch everything
            processes[0].wait()
        return reply()

    with pytest.raises(NoUsableOutput, match="no response within"):
        collect(FakeAction(hang), deadline_s=0.3)
    assert processes[0].poll() < 0
