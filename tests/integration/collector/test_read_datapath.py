# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the datapath reader on hosts with an old Python or none."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import available_shells, path_with_only, python_2_7, run_command

COMMAND = COMMANDS["overlay.upcalls"]


def collect(directory: Path, shell: str = "dash") -> Output:
    """Run the command with only the collector's own tools and the programs in the directory."""
    return run_command(COMMAND, shell, path=path_with_only(directory, "date", "head", "tail", "sleep", "cat"))


def about_upcalls(outputs: list[Output], state: str = "complete") -> tuple[str, str]:
    """Return the collection state of the upcall facts, and the reason for it."""
    scrubbed = Pseudonymiser(b"key").scrub_all(outputs, [COMMAND], 30)
    built = facts.build({(output.command_id, 1): output for output in scrubbed}, {"name": "c1", "groups": ["compute"], "state": state})
    return built["about"]["upcalls"]["state"], built["about"]["upcalls"]["reason"]


@pytest.mark.parametrize("shell", available_shells())
def test_without_python_the_reason_is_given(shell: str, tmp_path: Path) -> None:
    if Path("/usr/libexec/platform-python").exists():
        pytest.skip("this machine's Python cannot be hidden")
    assert about_upcalls([collect(tmp_path, shell)]) == ("unknown", "overlay.upcalls: command not found: python3")


def test_python_2_7_runs_the_program(tmp_path: Path) -> None:
    (tmp_path / "python2").symlink_to(python_2_7())
    output = collect(tmp_path)
    assert (output.exit_code, output.stderr) == (0, "")
    state, _reason = about_upcalls([output])
    assert state in ("known", "not_applicable")


@pytest.mark.parametrize(("host_state", "expected"), [("complete", "not_applicable"), ("not_reached", "unknown")])
def test_missing_output_is_a_gap_only_if_the_host_was_not_reached(host_state: str, expected: str) -> None:
    """A complete host without this output is from a record older than the command."""
    state, _reason = about_upcalls([], state=host_state)
    assert state == expected
