# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The whole output of a run fits on a screen of 100 columns, in a log and on a terminal."""

from __future__ import annotations

import contextlib
import math
import os
import re
from collections.abc import Callable

import pytest
from rich.text import Text

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import set_up_clone
from tests.support.runs.runner import CLONE_CONFIG, EXIT_OK, PROGRAMS, AnsibleRunner

COLUMNS = 100
ERASE_LINE = "\r\x1b[K"
STATUS_THAT_STAYS = re.compile(r"\x1b\[\?7h(?!\r\x1b\[K)")  # the end of a status line, without ERASE_LINE after it
SIGN_OF_LIFE = re.compile(r"round \d: \d+ of \d+ responded")  # a log gets it only if this machine is slow


def rows(output: str) -> int:
    """Count the rows that the output leaves on a terminal."""
    lines = [line for line in output.rstrip().split("\n") if not SIGN_OF_LIFE.match(line)]
    widths = [Text.from_ansi(line.rpartition(ERASE_LINE)[2].rstrip()).cell_len for line in lines]
    return sum(max(1, math.ceil(width / COLUMNS)) for width in widths)


def run_demo(ansible: AnsibleRunner, open_output: Callable[[], tuple[int, int]]) -> str:
    """Run the script of `make demo` with its output on a pipe or a terminal, and return that output."""
    set_up_clone(ansible)
    (ansible.path / ".venv").symlink_to(PROGRAMS.parent)
    reading, writing = open_output()
    received = b""
    with ansible.start(str(ROOT / "tools/demo.sh"), stdout=writing, **CLONE_CONFIG, TERM="xterm") as process:
        os.close(writing)
        with contextlib.suppress(OSError):  # a closed terminal gives an error instead of the end of the file
            while chunk := os.read(reading, 4096):
                received += chunk
    os.close(reading)
    assert process.returncode == EXIT_OK, received
    return received.decode()


@pytest.mark.parametrize("is_terminal", [pytest.param(False, id="log"), pytest.param(True, id="terminal")])
def test_the_demo_shows_both_causes_in_at_most_35_rows(ansible: AnsibleRunner, is_terminal: bool) -> None:
    output = run_demo(ansible, os.openpty if is_terminal else os.pipe)
    assert rows(output) <= 35, output
    assert output.count("found   gw1") == 1, output
    for label_of_each_cause in ("impact", "prove", "fix"):
        assert output.count(f"    {label_of_each_cause} ") == 2, output
    assert (ERASE_LINE in output) == is_terminal
    assert not STATUS_THAT_STAYS.search(output)


@pytest.mark.parametrize("playbook", ["troubleshoot", "smoke"])
@pytest.mark.parametrize(
    ("inventory", "record"),
    [("inventories/real.yml", "records/demo/before"), (f"{ROOT}/tests/inventories/demo", f"{ROOT}/tests/inventories/demo-healthy")],
    ids=["real", "test fleet"],
)
def test_a_healthy_run_takes_at_most_12_rows(in_process: InProcess, playbook: str, inventory: str, record: str) -> None:
    set_up_clone(in_process)
    ended = in_process.playbook(playbook, "-i", inventory, "-e", f"midonet_replay={in_process.path / record}")
    assert ended.lines[-1].startswith("healthy: "), ended.output
    heading_rows = 1  # the callback's, in a log
    assert heading_rows + rows(ended.output) <= 12, ended.output
