# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts from a large reading of NSDB are built once, and never taken for those of another."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.speed.recalled import Memory

READING = Output("topology.nsdb", stdout="x" * 2_000_000)


def in_another_task(directory, output: Output, built: str) -> str:
    memory = Memory()
    memory.directory = directory
    return memory.recall(output, lambda: built)


def test_a_later_task_gets_the_first_one_s_facts(tmp_path):
    assert [in_another_task(tmp_path, READING, built) for built in ("first", "second")] == ["first", "first"]


def test_another_reading_replaces_them(tmp_path):
    in_another_task(tmp_path, READING, "first")
    assert in_another_task(tmp_path, replace(READING, truncated=True), "cut") == "cut"
    assert in_another_task(tmp_path, replace(READING, stdout=READING.stdout + "y"), "newer") == "newer"
    assert len(list(tmp_path.iterdir())) == 1


def test_a_directory_that_cannot_be_written_only_costs_time(tmp_path):
    assert in_another_task(tmp_path / "missing", READING, "built") == "built"
