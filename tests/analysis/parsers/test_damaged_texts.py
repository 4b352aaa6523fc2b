# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every parser survives texts that are cut, edited at random or repetitive, and keeps what is still readable."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing import json_text
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import (
    OK,
    PARTIAL,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts.parser_cases import FUNCTIONS, NAMES, count_calls, tools
from tests.support.hosts.parser_samples import TEXTS, assert_valid_result, main_parser, sample_texts

# Short enough to be cut at every byte, and to be the seed of mutations.
MAX_SHORT_TEXT = 4000


def cut_offsets(text: str) -> Iterator[int]:
    """Yield offsets before, inside and after each token, skipping lines that repeat an earlier one with other numbers."""
    for line in {re.sub(r"\d+", "0", line[0]): line for line in reversed(list(re.finditer(r".*\n?", text)))}.values():
        tokens = re.finditer(r"[A-Za-z]+|\d+| +|.|\n", line[0])
        yield from {line.start() + offset for token in tokens for offset in (token.start(), token.end() - 1)}


@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_a_cut_text_gives_a_valid_result(name: tuple[str, str]) -> None:
    """A truncated text gives a valid result, in which only the last record may be incomplete."""
    parse = FUNCTIONS[name]
    for text in sample_texts(name[0]):
        if len(text) > MAX_SHORT_TEXT:
            continue
        whole = parse(text).data
        for offset in cut_offsets(text):
            parsed = parse(text[:offset])
            assert_valid_result(parsed, text[:offset], name)
            if isinstance(whole, list) and isinstance(parsed.data, list) and name[1] == "parse":
                # The last record may have been cut itself; those before it are whole.
                assert parsed.data[:-1] == whole[: max(len(parsed.data) - 1, 0)]


MAX_CUTS = 40
# Cases whose lists are not line-by-line records.
NOT_RECORDS = {
    ("rest_application", "v5.2"): "one object",
    ("rest_application", "v1_2015"): "one object",
}


def record_lists(data: Any) -> dict[str, list[Any]]:
    """Return the lists of records in a parser's result by key. A top-level list has the key ""."""
    if isinstance(data, list):
        return {"": data}
    return {key: value for key, value in data.items() if isinstance(value, list)} if isinstance(data, dict) else {}


def _common_prefix_length(records: list[Any], whole: list[Any]) -> int:
    """Count the leading records that are equal in both lists."""
    return next(
        (number for number, (record, whole_record) in enumerate(zip(records, whole, strict=False)) if record != whole_record),
        min(len(records), len(whole)),
    )


@pytest.mark.parametrize("path", sorted(TEXTS), ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_cut_text_gives_every_complete_record_before_the_cut(path: Path) -> None:
    """A complete record stays complete at every later cut, and dropping the last line loses at most one record."""
    tool, text = path.parent.name, TEXTS[path]
    if tool not in tools() or (tool, path.stem) in NOT_RECORDS:
        pytest.skip(NOT_RECORDS.get((tool, path.stem), "not of a parser"))
    parse = main_parser(tool)
    whole = record_lists(parse(text).data)
    if not any(whole.values()):
        pytest.skip("no records")
    line_ends = [offset + 1 for offset, character in enumerate(text) if character == "\n"]
    line_ends = line_ends[:: max(1, len(line_ends) // MAX_CUTS)]
    evenly_spread = [len(text) * number // MAX_CUTS for number in range(MAX_CUTS + 1)]
    most_complete: dict[str, int] = {}
    for offset in sorted({*line_ends, *(end - 1 for end in line_ends), *evenly_spread}):
        found = record_lists(parse(text[:offset]).data)
        for key, records in whole.items():
            complete = _common_prefix_length(found.get(key, []), records)
            # The last parsed record may be incomplete.
            assert len(found.get(key, [])) <= complete + 1, f"{key or 'records'}, cut at {offset}"
            assert complete >= most_complete.get(key, 0) - 1, f"{key or 'records'}, cut at {offset}"
            most_complete[key] = max(most_complete.get(key, 0), complete)
    stripped = text.rstrip("\n")
    start_of_last_line = stripped.rfind("\n") + 1 if "\n" in stripped else len(stripped) - 2
    found = record_lists(parse(text[:start_of_last_line]).data)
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
    "tc_filter": "a filter's unknown line is a condition that cannot be evaluated",
    "watchdog_log": "a log",
    "web_xml": "the inside of an element",
    "zoo_cfg": "Java's properties: two words are a name and its value",
}
MAX_LENGTH_FOR_INSERTIONS = 20000


@pytest.mark.parametrize("path", sorted(TEXTS), ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_an_unknown_line_is_reported_at_any_position(path: Path) -> None:
    """A nonsense line is inserted below each line in turn, with that line's indentation."""
    tool, text = path.parent.name, TEXTS[path]
    if tool not in tools() or {tool, f"{tool}/{path.stem}"} & set(ANYTHING_GOES):
        pytest.skip(ANYTHING_GOES.get(tool) or ANYTHING_GOES.get(f"{tool}/{path.stem}") or "not of a parser")
    parse = main_parser(tool)
    original = parse(text)
    if original.state not in (OK, PARTIAL) or len(text) > MAX_LENGTH_FOR_INSERTIONS or text.lstrip()[:1] in "{[":
        pytest.skip("no lines of which some are understood, or too many of them")
    lines = text.split("\n")[:-1]
    for number, line in enumerate(lines, 1):
        nonsense = line[: len(line) - len(line.lstrip())] + "zzqx Wbbl ~ vvrk"
        unparsed = parse("\n".join([*lines[:number], nonsense, *lines[number:]]) + "\n").unparsed
        assert number + 1 in {entry.line for entry in unparsed} or len(unparsed) > len(original.unparsed), f"below line {number}"


@pytest.mark.parametrize("name", NAMES, ids=".".join)
@given(data=st.data())
def test_a_text_with_random_edits_or_shuffled_lines_gives_a_valid_result(name: tuple[str, str], data: st.DataObject) -> None:
    sample = data.draw(st.sampled_from(sample_texts(name[0])))[:MAX_SHORT_TEXT]
    characters = st.text(max_size=12)
    if data.draw(st.booleans()):
        start = data.draw(st.integers(0, len(sample)))
        end = data.draw(st.integers(start, min(len(sample), start + 200)))
        text = sample[:start] + data.draw(characters) + sample[end:]
    else:
        lines = sample.splitlines(keepends=True)
        text = "".join(data.draw(st.lists(st.sampled_from([*lines, "\n", "{", "[", "x: <"]), max_size=12)) if lines else [])
        text += data.draw(characters)
    assert_valid_result(FUNCTIONS[name](text), text, name)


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


@pytest.mark.parametrize("name", NAMES, ids=".".join)
def test_four_times_the_text_takes_less_than_six_times_the_work(name: tuple[str, str]) -> None:
    """Only function calls are counted; `make bench NAME=parser_scaling` measures the regular expressions."""
    parse = FUNCTIONS[name]
    lines = [line for text in sample_texts(name[0])[:2] for line in text.split("\n")[:4] if len(line) < 250]
    for piece in [*PIECES, *(line + "\n" for line in lines), *(line + " " for line in lines)]:
        if not piece.strip("\n"):
            continue
        # Nested documents cost more with depth, up to the nesting limit.
        copies = max(50, 600 // len(piece))
        small, large = piece * copies, piece * 4 * copies
        assert_valid_result(parse(large), large, name)
        # A quadratic pass makes it sixteen times as much. The first piece may cost less than the others.
        assert count_calls(parse, large) < 6 * count_calls(parse, small) + 500, repr(piece)


@pytest.mark.parametrize(
    "piece",
    [
        "[]\n",
        "[]",
        "{}",
        "[{}]",
        '{"a":1}\n',
        '[{"a":1}',
        '{"a":{',
        '{"a":[',
        "[1,",
        '["',
        '"\\',
        "x\n[",
        "[\n",
        "[{\n",
        '{"a":1,"a":2,',
        "x",
        "{",
        "[[1],",
    ],
)
def test_eight_times_the_json_takes_about_eight_times_the_work(piece: str) -> None:
    """Each text is read with and without its opening bracket."""
    small, large = ("[" + piece * (length // len(piece)) for length in (5_000, 40_000))
    for read in (json_text.records, lambda text: json_text.records(text[1:])):
        assert count_calls(read, large) < 8.5 * count_calls(read, small) + 100
