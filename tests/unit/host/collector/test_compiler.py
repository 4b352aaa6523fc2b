# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile commands into the collector's script. tests/integration/collector runs it."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import sections

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import (
    make_command,
)


def test_every_command_that_starts_java_checks_the_memory_first():
    """A command either declares `java`, which makes the collector check, or calls require_room_for itself."""
    java_tool = re.compile(r"\b(?:mm-[a-z]+|mn-conf|nodetool) ")
    for command in COMMANDS.values():
        text = " ".join(command.commands.values())
        if java_tool.search(text):
            assert command.java or "require_room_for " in text, command.id
    assert "require_room_for " in sections()["dump_flows"]  # through which a trace may start mm-dpctl


NONCE = "0123456789abcdef" * 2
ALL_COMMANDS = list(COMMANDS.values())
LONG_PARAMS = {name: ["203.0.113.1:2181"] * 7 for command in ALL_COMMANDS for name in command.needs}


@pytest.fixture(scope="module")
def calls():
    """Split all commands into calls that each fit into one argument. A call is a list of indexes into ALL_COMMANDS."""
    return script.split(ALL_COMMANDS, LONG_PARAMS)


def test_every_command_is_in_exactly_one_call(calls):
    assert sorted(index for call in calls for index in call) == list(range(len(ALL_COMMANDS)))


def test_every_call_fits_into_an_argument(calls):
    """A single command cannot be split, so it may be twice as long."""
    for call in calls:
        argument = script.compile_argument([ALL_COMMANDS[index] for index in call], NONCE, 30, LONG_PARAMS, numbers=call)
        assert len(argument.encode()) <= script.ARGUMENT_LIMIT * (2 if len(call) == 1 else 1)


def test_a_dependent_command_is_in_the_same_call_as_its_condition(calls):
    call_of = {ALL_COMMANDS[index].id: call for call in calls for index in call}
    for command in ALL_COMMANDS:
        if command.after in call_of:
            assert call_of[command.id] is call_of[command.after], command.id


def test_a_collection_needs_at_most_thirteen_calls():
    # The commands of the connectivity test and the path probes are sent one at a time anyway.
    sent_together = [command for command in ALL_COMMANDS if command.role != "connectivity" and "test_lifetime" not in command.needs]
    assert len(script.split(sent_together, LONG_PARAMS)) <= 13


@pytest.mark.parametrize(
    "value",
    ["a b", "$(reboot)", "`x`", "-o", "a;b", "a'b", 'a"b', "a\nb", "", "ä", "*", ["ok", "a b"], ["203.0.113.1:2181", ">x"]],
)
def test_a_parameter_that_is_not_a_plain_word_is_refused(value):
    with pytest.raises(script.ScriptError):
        script.compile_script([make_command("x", "echo $server", needs=("server",))], NONCE, 30, {"server": value})


@pytest.mark.parametrize(
    ("commands", "nonce"),
    [
        pytest.param([], "not hex", id="malformed nonce"),
        pytest.param([make_command("x", "echo", scrub=("nothing",))], NONCE, id="unknown redaction rule"),
        pytest.param([make_command("x", "echo", needs=("nothing",))], NONCE, id="missing parameter"),
    ],
)
def test_invalid_input_is_refused(commands, nonce):
    with pytest.raises(script.ScriptError):
        script.compile_script(commands, nonce, 30)
