# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sample texts for every parser, and the rules that every parser's result must follow."""

from __future__ import annotations

import json
from functools import cache
from typing import Any

import msgspec
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import (
    EMPTY,
    NOT_UNDERSTOOD,
    OK,
    PARTIAL,
    TOOL_ERROR,
    Parsed,
)
from simulator.write import commands_with_examples

from tests.support.hosts.parser_cases import FIXTURES, Parse, functions

STATES = {OK, PARTIAL, EMPTY, TOOL_ERROR, NOT_UNDERSTOOD}
TEXTS = {path: path.read_text(encoding="utf-8", errors="surrogateescape") for path in sorted(FIXTURES.glob("*/*.txt"))}
# In binary input, white space is data.
BINARY = {("cql", "parse_frame")}


@cache
def sample_texts(tool: str) -> list[str]:
    """Return a tool's fixtures, or else the examples of its commands."""
    return [text for path, text in TEXTS.items() if path.parent.name == tool] or command_examples(tool) or ["some text\n"]


def command_examples(tool: str) -> list[str]:
    """Return the examples in roles/*/commands.yml that this tool's parser accepts."""
    return [command["example"] for command in commands_with_examples() if main_parser(tool)(command["example"]).state == OK]


def main_parser(tool: str) -> Parse:
    """Return a tool's `parse` function, or its first parser if it has none by that name."""
    found = functions(tool)
    return found.get("parse") or next(iter(found.values()))


def assert_valid_result(parsed: Parsed[Any], text: str, name: tuple[str, str]) -> None:
    """Assert the invariants that hold for every parser's result."""
    assert parsed.state in STATES
    json.dumps(parsed.data, default=msgspec.to_builtins)
    lines = text.split("\n")
    for line in parsed.unparsed:
        assert 1 <= line.line <= len(lines)
        assert line.column >= 1
    if not text.strip():
        assert parsed.state == EMPTY or (text and name in BINARY)
    if parsed.state == OK:
        assert parsed.unparsed == []
    if parsed.state == NOT_UNDERSTOOD:
        assert parsed.unparsed, "where?"
    if parsed.state == TOOL_ERROR:
        assert parsed.error
