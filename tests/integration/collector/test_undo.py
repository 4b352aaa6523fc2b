# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The timer of the opt-in tools outlives the collector, undoes the change, and leaves nothing behind."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program

from tests.support import ROOT
from tests.support.hosts.shells import Run, available_shells, make_command, processes_with


def eventually(condition: Callable[[], object]) -> bool:
    """Wait up to 30 s for a condition, and return whether it holds."""
    deadline = time.monotonic() + 30
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.1)
    return bool(condition())


class Tool:
    """A tool whose undo adds a line to the file "undone"."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.lock = path / "lock"

    def arm(self, seconds: int = 600, undo: str = "echo >>../undone", then: str = ":", **more: object) -> Run:
        """Start the tool with a timer that undoes it after `seconds`. The collector's command goes on with `then`."""
        command = f"undo_later {self.lock} {seconds} '{undo}' 'sleep 600' && {then}"
        return Run([make_command("arm", command)], env={"TIMER_OF": str(self.path)}, **more)

    def has_timer(self) -> bool:
        return Run([make_command("look", f"has_timer {self.lock}")]).outputs["look"].exit_code == 0

    def kill_timer(self) -> None:
        os.killpg(int((self.lock / "timer").read_text()), signal.SIGKILL)

    def is_undone(self, times: int = 1) -> bool:
        """Wait for the tool's processes to end, and return whether its lock is gone and its undo ran this often."""
        is_gone = eventually(lambda: not processes_with(f"TIMER_OF={self.path}"))
        return is_gone and not self.lock.exists() and (self.path / "undone").read_text() == "\n" * times


@pytest.fixture
def tool(tmp_path: Path) -> Iterator[Tool]:
    yield Tool(tmp_path)
    subprocess.run(["sh", tmp_path / "lock/undo"], capture_output=True, check=False)


KILL_THE_COMMAND = "sh -c 'kill -9 $PPID'"


def test_the_timer_expires_and_undoes_although_its_command_was_killed(tool: Tool) -> None:
    tool.arm(seconds=1, then=KILL_THE_COMMAND)
    assert tool.is_undone()


def test_the_timer_of_a_killed_command_holds_its_lock_until_it_is_stopped(tool: Tool) -> None:
    tool.arm(then=KILL_THE_COMMAND)
    assert "could not be armed" in tool.arm().outputs["arm"].stderr
    assert not (tool.path / "undone").exists()
    (tool.lock / "stop").touch()
    assert tool.is_undone()


@pytest.mark.parametrize("shell", available_shells())
def test_a_copy_of_the_collectors_variable_does_not_get_the_timer_killed(shell: str, tool: Tool) -> None:
    """At its end, the collector kills every process that has MIDONET_COLLECTOR in its environment."""
    # sudo exports its command line, which sets the mark.
    copies = 'export SUDO_COMMAND="/bin/sh -c MIDONET_COLLECTOR=$MIDONET_COLLECTOR /bin/sh -s"\n'
    copies += 'export OLD_MIDONET_COLLECTOR=$MIDONET_COLLECTOR SAVED="\n$(env)\n"\n'
    tool.arm(shell=shell, prefix=copies)
    assert tool.has_timer()


def test_the_tool_ends_and_is_undone_even_if_its_timer_is_killed(tool: Tool) -> None:
    slow_setsid = tool.path / "setsid"  # a busy host starts the tool's session late
    slow_setsid.write_text(f'#!/bin/sh\nsleep 0.5\nexec {shutil.which("setsid")} "$@"\n')
    slow_setsid.chmod(0o755)
    kill_timer = f"kill -9 -$(cat {tool.lock}/timer)"
    Run([make_command("arm", f"PATH={tool.path}:$PATH; undo_later {tool.lock} 2 'echo >>../undone' 'sleep 600' && {kill_timer}")])
    assert not tool.has_timer()
    assert eventually(lambda: not tool.lock.exists())
    assert tool.is_undone()


def test_the_next_run_undoes_a_tool_that_lost_its_timer(tool: Tool) -> None:
    """The undo runs twice: for the abandoned tool when the second one starts, and for the second one at the end of the test."""
    tool.arm()
    tool.kill_timer()
    assert tool.arm().outputs["arm"].state == "ok"
    assert (tool.path / "undone").exists()
    subprocess.run(["sh", tool.lock / "undo"], check=True)
    assert tool.is_undone(times=2)


def test_a_lock_with_the_pid_of_another_process_is_stale(tool: Tool) -> None:
    tool.lock.mkdir()
    (tool.lock / "timer").write_text(f"{os.getpid()}\n")
    assert tool.arm().outputs["arm"].state == "ok"


def test_a_timer_whose_undo_fails_ends_and_leaves_the_undo_script_for_later(tool: Tool) -> None:
    tool.arm(seconds=1, undo="[ -e ../possible ] && echo >>../undone")
    assert eventually(lambda: not tool.has_timer())
    (tool.path / "possible").touch()
    subprocess.run(["sh", tool.lock / "undo"], check=True)
    assert tool.is_undone()


def test_a_directory_that_is_being_removed_is_not_called_abandoned(tmp_path: Path) -> None:
    """The undo script fails, but the directory disappears while vm.undo waits. So the section "left" stays empty."""
    directory = tmp_path / "midonet-undo.run.tool"
    directory.mkdir()
    (directory / "undo").write_text("exit 1")
    program = read_program(ROOT / "roles/vm/files/undo.sh").replace("/var/run", str(tmp_path))
    removed_while_it_waits = f"tool_run=run; sleep() {{ rm -r {directory}; }}"
    assert Run([make_command("undo", f"{removed_while_it_waits}\n{program}")]).outputs["undo"].stdout.endswith("### left\n### end\n")
