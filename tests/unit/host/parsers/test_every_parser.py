# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for every parser: it has sample input, returns the expected values, and survives any text.

Parsers are found, not listed: every public function of a public module whose one parameter is called `text`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import (
    EMPTY,
    NOT_UNDERSTOOD,
    OK,
    PARTIAL,
    TOOL_ERROR,
    Parsed,
)
from hypothesis import given
from hypothesis import strategies as st
from simulator.write import commands_with_examples

from tests.support.hosts.parser_cases import FIXTURES, FUNCTIONS, NAMES, TESTS, Parse, agrees, functions, tools, work

GOLDEN = TESTS / "golden"
STATES = {OK, PARTIAL, EMPTY, TOOL_ERROR, NOT_UNDERSTOOD}

TEXTS = {path: path.read_text(encoding="utf-8", errors="surrogateescape") for path in sorted(FIXTURES.glob("*/*.txt"))}
EXPECTED = sorted(
    path for path in FIXTURES.glob("*/*.json") if path.with_suffix(".txt") in TEXTS and "state" in json.loads(path.read_text())
)
# Short enough to be cut at every byte, and to be the seed of mutations.
SHORT = 4000
# Responses read from a socket never have colour codes.
SOCKETS = {"four_letter_words", "cql", "http_response"}
# In binary input, white space is data.
BINARY = {("cql", "parse_frame")}


def _texts(tool: str) -> list[str]:
    return [text for path, text in TEXTS.items() if path.parent.name == tool] or _examples(tool) or ["some text\n"]


def _examples(tool: str) -> list[str]:
    """Return the examples in roles/*/commands.yml that this tool's parser accepts."""
    return [one["example"] for one in commands_with_examples() if _main(tool)(one["example"]).state == OK]


def _main(tool: str) -> Parse:
    found = functions(tool)
    return found.get("parse") or next(iter(found.values()))


def _check(parsed: Parsed[Any], text: str, name: tuple[str, str]) -> None:
    """Assert the invariants that hold for every parser's result."""
    assert parsed.state in STATES
    json.dumps(parsed.data)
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


@pytest.mark.parametrize("tool", tools())
def test_every_parser_has_a_function_and_a_fixture(tool: str) -> None:
    assert functions(tool), f"{tool}.py has no parse function of one text"
    # The golden test brings its own texts.
    others = [*GOLDEN.glob("test_*.py"), *Path(__file__).parent.glob(f"test_{tool}.py")]
    assert (FIXTURES / tool).is_dir() or _examples(tool) or any(tool in path.read_text() for path in others)


@pytest.mark.parametrize("path", EXPECTED, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_fixture_is_read_as_a_person_reads_it(path: Path) -> None:
    wanted = json.loads(path.read_text())
    parsed = _main(path.parent.name)(TEXTS[path.with_suffix(".txt")])
    assert (parsed.state, parsed.unparsed if wanted["state"] == OK else []) == (wanted["state"], [])
    agrees(wanted["data"], parsed.data)


GENUINE = [path for path in TEXTS if path.parent.name in tools() and f"| {path.stem} | genuine" in (FIXTURES / "README.md").read_text()]


@pytest.mark.parametrize("path", GENUINE, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_no_line_of_a_genuine_text_is_left_unparsed(path: Path) -> None:
    parsed = _main(path.parent.name)(TEXTS[path])
    if "cut" in path.stem:
        assert parsed.state == PARTIAL
    else:
        assert parsed.unparsed == []
        assert parsed.state in (OK, TOOL_ERROR)


def test_the_origin_of_every_fixture_is_documented() -> None:
    told = (FIXTURES / "README.md").read_text()
    assert [str(path) for path in TEXTS if f"| {path.stem} |" not in told and path.stem not in told] == []


def _cuts(text: str) -> Iterator[int]:
    """Yield offsets before, inside and after each token, skipping lines that repeat an earlier one with other numbers."""
    for line in {re.sub(r"\d+", "0", line[0]): line for line in reversed(list(re.finditer(r".*\n?", text)))}.values():
        tokens = re.finditer(r"[A-Za-z]+|\d+| +|.|\n", line[0])
        yield from {line.start() + at for token in tokens for at in (token.start(), token.end() - 1)}


@pytest.mark.sweep
@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_a_cut_text_gives_a_valid_result(name: tuple[str, str]) -> None:
    """A truncated text gives a valid result, in which only the last record may be incomplete."""
    parse = FUNCTIONS[name]
    for text in _texts(name[0]):
        if len(text) > SHORT:
            continue
        whole = parse(text).data
        for at in _cuts(text):
            parsed = parse(text[:at])
            _check(parsed, text[:at], name)
            if isinstance(whole, list) and isinstance(parsed.data, list) and name[1] == "parse":
                # The last record may have been cut itself; those before it are whole.
                assert parsed.data[:-1] == whole[: max(len(parsed.data) - 1, 0)]


MAX_PLACES = 40
# Cases whose lists are not line-by-line records.
NOT_RECORDS = {
    ("rest_application", "v5.2"): "one object",
    ("rest_application", "v1_2015"): "one object",
}


def _lists(data: Any) -> dict[str, list[Any]]:
    """Return the lists of records in a parser's result by key. A top-level list has the key ""."""
    if isinstance(data, list):
        return {"": data}
    return {key: value for key, value in data.items() if isinstance(value, list)} if isinstance(data, dict) else {}


def _common_prefix_length(some: list[Any], whole: list[Any]) -> int:
    """Count the leading records that are equal in both lists."""
    return next((number for number, (one, other) in enumerate(zip(some, whole, strict=False)) if one != other), min(len(some), len(whole)))


@pytest.mark.parametrize("path", sorted(TEXTS), ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_cut_text_gives_every_complete_record_before_the_cut(path: Path) -> None:
    """A complete record stays complete at every later cut, and dropping the last line loses at most one record."""
    tool, text = path.parent.name, TEXTS[path]
    if tool not in tools() or (tool, path.stem) in NOT_RECORDS:
        pytest.skip(NOT_RECORDS.get((tool, path.stem), "not of a parser"))
    parse = _main(tool)
    whole = _lists(parse(text).data)
    if not any(whole.values()):
        pytest.skip("no records")
    ends = [at + 1 for at, sign in enumerate(text) if sign == "\n"]
    ends = ends[:: max(1, len(ends) // MAX_PLACES)]
    spread = [len(text) * number // MAX_PLACES for number in range(MAX_PLACES + 1)]
    before: dict[str, int] = {}
    for at in sorted({*ends, *(end - 1 for end in ends), *spread}):
        found = _lists(parse(text[:at]).data)
        for key, records in whole.items():
            alike = _common_prefix_length(found.get(key, []), records)
            # The last parsed record may be incomplete.
            assert len(found.get(key, [])) <= alike + 1, f"{key or 'records'}, cut at {at}"
            assert alike >= before.get(key, 0) - 1, f"{key or 'records'}, cut at {at}"
            before[key] = max(before.get(key, 0), alike)
    bare = text.rstrip("\n")
    last = bare.rfind("\n") + 1 if "\n" in bare else len(bare) - 2
    found = _lists(parse(text[:last]).data)
    for key, records in whole.items():
        assert _common_prefix_length(found.get(key, []), records) >= len(records) - 1, key or "records"


# Tools and single cases in which an arbitrary line can be valid content.
ANYTHING_GOES = {
    "http_response": "a body",
    "logback_xml": "the inside of an element",
    "logs": "messages and stacks go on over several lines",
    "mn_conf": "a value without quotes has several words",
    "modinfo/newer_with_signature": "the rest of a signature",
    "nft/0.9.3_firewalld": "the inside of a set",
    "nft/1.0.6": "the inside of a set",
    "shell_variables": "a file of the shell's language",
    "timedatectl/systemd_229": "a warning goes on over several lines",
    "watchdog_log": "a log",
    "web_xml": "the inside of an element",
    "zoo_cfg": "Java's properties: two words are a name and its value",
}
MAX_WITH_STRANGERS = 20000


@pytest.mark.parametrize("path", sorted(TEXTS), ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_an_unknown_line_is_reported_at_any_position(path: Path) -> None:
    tool, text = path.parent.name, TEXTS[path]
    if tool not in tools() or {tool, f"{tool}/{path.stem}"} & set(ANYTHING_GOES):
        pytest.skip(ANYTHING_GOES.get(tool) or ANYTHING_GOES.get(f"{tool}/{path.stem}") or "not of a parser")
    parse = _main(tool)
    before = parse(text)
    if before.state not in (OK, PARTIAL) or len(text) > MAX_WITH_STRANGERS or text.lstrip()[:1] in "{[":
        pytest.skip("no lines of which some are understood, or too many of them")
    lines = text.split("\n")[:-1]
    for number, line in enumerate(lines, 1):
        stranger = line[: len(line) - len(line.lstrip())] + "zzqx Wbbl ~ vvrk"
        found = parse("\n".join([*lines[:number], stranger, *lines[number:]]) + "\n").unparsed
        assert number + 1 in {one.line for one in found} or len(found) > len(before.unparsed), f"below line {number}"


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
def test_awkward_texts(name: tuple[str, str]) -> None:
    for awkward in AWKWARD:
        _check(FUNCTIONS[name](awkward), awkward, name)
    for text in _texts(name[0]):
        for changed in (
            text.replace("\n", "\r\n"),
            text.replace(" ", "\t"),
            text.upper(),
            text.lower(),
            text[::-1],
            "garbage\n" + text,
            text * 2,
        ):
            _check(FUNCTIONS[name](changed), changed, name)


@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_carriage_returns_and_colours_change_nothing(name: tuple[str, str]) -> None:
    parse = FUNCTIONS[name]
    for text in _texts(name[0]):
        if name[0] not in SOCKETS and text[:1] not in ("{", "") and "\x1b" not in text and "\r" not in text:
            assert parse(text.replace("\n", "\r\n")).data == parse(text).data
            assert (
                parse("".join(f"\x1b[1m{line}\x1b[0m\n" for line in text.splitlines())).data
                == parse(text if text.endswith("\n") else text + "\n").data
            )


@pytest.mark.sweep
@pytest.mark.parametrize("name", NAMES, ids=".".join)
@given(data=st.data())
def test_mutated_and_random_texts(name: tuple[str, str], data: st.DataObject) -> None:
    seed = data.draw(st.sampled_from(_texts(name[0])))[:SHORT]
    characters = st.text(max_size=12)
    if data.draw(st.booleans()):
        start = data.draw(st.integers(0, len(seed)))
        end = data.draw(st.integers(start, min(len(seed), start + 200)))
        text = seed[:start] + data.draw(characters) + seed[end:]
    else:
        lines = seed.splitlines(keepends=True)
        text = "".join(data.draw(st.lists(st.sampled_from([*lines, "\n", "{", "[", "x: <"]), max_size=12)) if lines else [])
        text += data.draw(characters)
    _check(FUNCTIONS[name](text), text, name)


# Pieces that make a careless expression or loop take quadratic time when there are many of them on one line or in one text.
PIECES = [
    " ",
    "0",
    "a",
    "<",
    "[",
    "{",
    "(",
    '"',
    '"\\',
    "\\",
    "-",
    ": ",
    ", ",
    "=",
    "\x1b[",
    "\x1b]",
    "### x\n",
    "\n",
    "x\n",
    "1 ",
    "x=",
    "[{",
    "a.",
    "\t-",
]


@pytest.mark.sweep
@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_work_grows_with_the_text_and_no_faster(name: tuple[str, str]) -> None:
    """Only function calls are counted; `make bench NAME=parser_scaling` measures the regular expressions."""
    parse = FUNCTIONS[name]
    lines = [line for text in _texts(name[0])[:2] for line in text.split("\n")[:4] if len(line) < 250]
    for piece in [*PIECES, *(line + "\n" for line in lines), *(line + " " for line in lines)]:
        if not piece.strip("\n"):
            continue
        # Nested documents cost more with depth, up to the nesting limit.
        copies = max(50, 600 // len(piece))
        small, large = piece * copies, piece * 4 * copies
        _check(parse(large), large, name)
        # A quadratic pass makes it sixteen times as much. The first piece may cost less than the others.
        assert work(parse, large) < 6 * work(parse, small) + 500, repr(piece)
