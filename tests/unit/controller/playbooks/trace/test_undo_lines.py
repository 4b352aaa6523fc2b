# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the screen relies on the undo timer only if the timer was seen running."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import (
    START_ROUND,
    UNDO_ROUND,
    read_tool_results,
)

DEBUG = "/var/run/midonet-undo.debug"
PROBE = "/var/run/midonet-undo.r1.probe"


@pytest.mark.parametrize(
    ("tool", "undo_output", "words", "may_be_left"),
    [
        ("probe", "### probe\n### left\n### end\n", "done", False),
        ("probe", f"### probe\n### left\ntimer {DEBUG}\n### end\n", "done", False),  # another tool's timer
        ("probe", f"### probe\n### left\ntimer {PROBE}\n### end\n", "its timer is running", False),
        ("probe", f"### probe\n### left\nabandoned {PROBE}\n### end\n", f"run `sh {PROBE}/undo`", True),
        ("probe", "### probe\n### left\n", "no timer was seen", True),  # the output is cut off
        ("debug", f"### left\ntimer {DEBUG}\n### end\n", "to end that early", False),
        ("debug", f"### left\nabandoned {DEBUG}\n### end\n", f"run `sh {DEBUG}/undo`", True),
        ("debug", "### left\n### end\n", "already restored", False),
        ("debug", "", "no timer was seen", True),
    ],
)
def test_a_change_may_be_left_on_the_host_unless_it_was_undone_or_its_timer_runs(
    tool: str, undo_output: str, words: str, may_be_left: bool
) -> None:
    outputs = {(f"vm.{tool}", START_ROUND): Output(f"vm.{tool}"), ("vm.undo", UNDO_ROUND): Output("vm.undo", stdout=undo_output)}
    results = read_tool_results(outputs, [], {})
    _tool, last_line = results.lines[-1]
    assert words in last_line
    assert results.may_be_left == may_be_left
