# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The whole output of a run fits on a screen of 100 columns, in a log and on a terminal."""

from __future__ import annotations

import contextlib
import math
import os
import re
import shutil

import pytest
from real_records import unpack_demo
from rich.text import Text

from tests.support.runs.runner import PROGRAMS, ROOT, AnsibleRunner

COLUMNS = 100
ERASE_LINE = "\r\x1b[K"
SIGN_OF_LIFE = re.compile(r"round \d: \d+ of \d+ responded")  # a log gets it only if this machine is slow


def rows(output: str) -> int:
    """Count the rows that the output leaves on a terminal."""
    lines = [line for line in output.rstrip().split("\n") if not SIGN_OF_LIFE.match(line)]
    widths = [Text.from_ansi(line.rpartition(ERASE_LINE)[2].rstrip()).cell_len for line in lines]
    return sum(max(1, math.ceil(width / COLUMNS)) for width in widths)


def set_up_demo(runner: AnsibleRunner) -> None:
    unpack_demo(runner.path / "records/demo")
    shutil.copytree(ROOT / "inventories", runner.path / "inventories")
    (runner.path / ".venv").symlink_to(PROGRAMS.parent)


@pytest.mark.parametrize("open_output", [pytest.param(os.pipe, marks=pytest.mark.newest_only), os.openpty])
def test_the_demo_takes_at_most_35_rows(ansible: AnsibleRunner, open_output) -> None:
    set_up_demo(ansible)
    reading, writing = open_output()
    environment = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "COLUMNS": str(COLUMNS), "TERM": "xterm"}
    received = b""
    with ansible.start(str(ROOT / "tools/demo.sh"), stdout=writing, **environment) as process:
        os.close(writing)
        with contextlib.suppress(OSError):  # a closed terminal gives an error instead of the end of the file
            while chunk := os.read(reading, 4096):
                received += chunk
    os.close(reading)
    output = received.decode()
    assert process.returncode == 0, output
    assert rows(output) <= 35, output
    assert [output.count(label) for label in ("found   gw1", "    impact ", "    prove ", "    fix ")] == [1, 2, 2, 2], output
    assert (ERASE_LINE in output) == (open_output is os.openpty)
    assert not re.search(r"\x1b\[\?7h(?!\r\x1b\[K)", output), "a status was not erased"


@pytest.mark.slow
@pytest.mark.newest_only
@pytest.mark.parametrize("playbook", ["troubleshoot", "smoke"])
@pytest.mark.parametrize(
    ("inventory", "record"),
    [("inventories/real.yml", "records/demo/before"), (f"{ROOT}/tests/inventories/demo", f"{ROOT}/tests/inventories/demo-healthy")],
    ids=["real", "test fleet"],
)
def test_a_healthy_run_takes_at_most_12_rows(in_process: AnsibleRunner, playbook: str, inventory: str, record: str) -> None:
    set_up_demo(in_process)
    ended = in_process.run("ansible-playbook", playbook, "-i", inventory, "-e", f"midonet_replay={in_process.path / record}")
    assert ended.lines[-1].startswith("healthy: "), ended.output
    assert ("; one round of checks" in ended.lines[-1]) == (playbook == "smoke")
    heading_rows = 1  # the callback's, in a log
    assert heading_rows + rows(ended.output) <= 12, ended.output
