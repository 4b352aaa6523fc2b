# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test commands that depend on the exit code of an earlier command in their lane."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import sections
from support import Run, available_shells, make_command

from tests.unit.host.collector.test_allowlists import COMMANDS


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize(("code", "asked"), [(0, ["first", "then"]), (1, ["first"]), (130, ["first"])])
def test_what_follows_from_an_exit_code(shell, code, asked):
    commands = [
        make_command("first", f"exit {code}"),
        make_command("then", "echo then", after="test.first"),
    ]
    assert sorted(Run(commands, shell).outputs) == sorted(asked)


def test_without_the_earlier_one_there_is_no_condition():
    assert set(Run([make_command("then", "echo then", after="test.first")]).outputs) == {"then"}


def test_every_command_that_starts_java_checks_the_memory():
    java = re.compile(r"\b(?:mm-[a-z]+|mn-conf|nodetool) ")
    texts = {command.id: " ".join(command.commands.values()) for command in COMMANDS.values() if not command.java}
    assert [name for name, text in texts.items() if java.search(text) and "require_room_for " not in text] == []
    assert "require_room_for " in sections()["dump_flows"]  # through which a trace may start mm-dpctl
