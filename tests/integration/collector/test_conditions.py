# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test commands that depend on the exit code of an earlier command in their lane."""

from __future__ import annotations

import pytest

from tests.support.hosts.shells import Run, available_shells, make_command


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize(("exit_code", "expected_to_run"), [(0, ["first", "then"]), (1, ["first"]), (130, ["first"])])
def test_a_dependent_command_runs_only_if_the_earlier_one_succeeded(shell, exit_code, expected_to_run):
    commands = [
        make_command("first", f"exit {exit_code}"),
        make_command("then", "echo then", after="test.first"),
    ]
    assert sorted(Run(commands, shell).outputs) == sorted(expected_to_run)


def test_a_dependent_command_runs_if_the_earlier_one_is_not_in_the_script():
    assert set(Run([make_command("then", "echo then", after="test.first")]).outputs) == {"then"}
