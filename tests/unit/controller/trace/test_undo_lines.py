# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the screen relies on the undo timer only if the timer was seen running."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import (
    START_ROUND,
    UNDO_ROUND,
    read_tool_results,
)

DEBUG = "/var/run/midonet-undo.debug"
PROBE = "/var/run/midonet-undo.r1.probe"


@pytest.mark.parametrize(
    ("tool", "read_out", "last_line"),
    [
        ("probe", "### probe\n### left\n### end\n", "done"),
        ("probe", f"### probe\n### left\ntimer {DEBUG}\n### end\n", "done"),
        ("probe", f"### probe\n### left\ntimer {PROBE}\n### end\n", "its timer is running"),
        ("probe", f"### probe\n### left\nabandoned {PROBE}\n### end\n", f"run `sh {PROBE}/undo`"),
        ("probe", "### probe\n### left\n", "no timer was seen"),
        ("debug", f"### left\ntimer {DEBUG}\n### end\n", "to end that early"),
        ("debug", f"### left\nabandoned {DEBUG}\n### end\n", f"run `sh {DEBUG}/undo`"),
        ("debug", "### left\n### end\n", "already restored"),
        ("debug", "", "no timer was seen"),
    ],
)
def test_the_undo_message(tool: str, read_out: str, last_line: str) -> None:
    outputs = {(f"vm.{tool}", START_ROUND): Output(f"vm.{tool}"), ("vm.undo", UNDO_ROUND): Output("vm.undo", stdout=read_out)}
    results = read_tool_results(outputs, [], {})
    _tool, line = results.lines[-1]
    assert last_line in line
    assert results.may_be_left == last_line.startswith(("run `sh", "no timer"))
