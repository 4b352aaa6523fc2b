# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for every parser: it has sample input, returns the expected values, and survives any text.

Parsers are found, not listed: every public function of a public module whose one parameter is called `text`.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import (
    OK,
    PARTIAL,
    TOOL_ERROR,
)

from tests.support.hosts.parser_cases import FIXTURES, FUNCTIONS, NAMES, assert_matches, functions, tools
from tests.support.hosts.parser_samples import TEXTS, assert_valid_result, command_examples, main_parser, sample_texts

EXPECTED_JSON = sorted(
    path for path in FIXTURES.glob("*/*.json") if path.with_suffix(".txt") in TEXTS and "state" in json.loads(path.read_text())
)
# Responses read from a socket never have colour codes.
SOCKETS = {"four_letter_words", "cql", "http_response"}


@pytest.mark.parametrize("tool", tools())
def test_every_parser_has_a_fixture_an_example_or_its_own_test(tool: str) -> None:
    assert functions(tool), f"{tool}.py has no parse function of one text"
    here = Path(__file__).parent
    tests_with_own_texts = [*here.glob("test_golden*.py"), *here.glob(f"test_{tool}.py")]
    assert (FIXTURES / tool).is_dir() or command_examples(tool) or any(tool in path.read_text() for path in tests_with_own_texts)


@pytest.mark.parametrize("path", EXPECTED_JSON, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_fixture_parses_to_its_hand_written_json(path: Path) -> None:
    expected = json.loads(path.read_text())
    parsed = main_parser(path.parent.name)(TEXTS[path.with_suffix(".txt")])
    assert parsed.state == expected["state"]
    if parsed.state == OK:
        assert parsed.unparsed == []
    assert_matches(expected["data"], parsed.data)


ORIGINS = (FIXTURES / "README.md").read_text()
GENUINE = [path for path in TEXTS if path.parent.name in tools() and f"| {path.stem} | genuine" in ORIGINS]


@pytest.mark.parametrize("path", GENUINE, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_no_line_of_a_genuine_text_is_left_unparsed(path: Path) -> None:
    parsed = main_parser(path.parent.name)(TEXTS[path])
    if "cut" in path.stem:
        assert parsed.state == PARTIAL
    else:
        assert parsed.unparsed == []
        assert parsed.state in (OK, TOOL_ERROR)


def test_the_readme_names_the_origin_of_every_fixture() -> None:
    assert [str(path) for path in TEXTS if path.stem not in ORIGINS] == []


AWKWARD = [
    "",
    " ",
    "\n\n\n",
    "\x00",
    "\ud800\udcff\n",
    "\x1b[31mred\x1b[0m\n",
    "\r\n\r\n",
    "²³½ ٣٤\n",
    "-bash: ip: command not found\n",
    "sh: 1: modinfo: not found\n",
    "cat: /etc/x: Permission denied\n",
    "### \n### x\n###\n",
    "asked /\n0045",
]


@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_awkward_and_mangled_texts_give_a_valid_result(name: tuple[str, str]) -> None:
    for awkward in AWKWARD:
        assert_valid_result(FUNCTIONS[name](awkward), awkward, name)
    for text in sample_texts(name[0]):
        for changed in (
            text.replace("\n", "\r\n"),
            text.replace(" ", "\t"),
            text.upper(),
            text.lower(),
            text[::-1],
            "garbage\n" + text,
            text * 2,
        ):
            assert_valid_result(FUNCTIONS[name](changed), changed, name)


@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_carriage_returns_and_colours_change_nothing(name: tuple[str, str]) -> None:
    tool, parse = name[0], FUNCTIONS[name]
    for text in sample_texts(tool):
        is_plain_terminal_output = tool not in SOCKETS and text[:1] not in ("{", "") and "\x1b" not in text and "\r" not in text
        if is_plain_terminal_output:
            assert parse(text.replace("\n", "\r\n")).data == parse(text).data
            in_bold = "".join(f"\x1b[1m{line}\x1b[0m\n" for line in text.splitlines())
            assert parse(in_bold).data == parse(text.removesuffix("\n") + "\n").data
