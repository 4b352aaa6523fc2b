# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Truncated, malformed and unusual JSON. A truncated document gives exactly the records before the cut."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.api import http_response, rest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing import json_text
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.topology import neutron_list

from tests.support.hosts.parser_cases import FILES, FIXTURES, FUNCTIONS, count_calls, functions

# The parsers of a JSON list of records.
LIST_PARSERS = ("neutron_list", "rest_hosts")
MAX_CUTS = 400
THREE_LINKS = '[{"name":"a","status":[],"mtu":1},{"name":"b","status":[],"mtu":2},{"name":"c","status":[],"mtu":3}]'


def parse_links(text: str) -> Any:
    """Parse a JSON list of interfaces with the API's list reader."""

    def link(record: dict[str, Any]) -> dict[str, Any] | None:
        name = json_text.get_str(record, "name")
        return {"name": name, "mtu": json_text.get_int(record, "mtu"), "type": json_text.get_str(record, "type")} if name else None

    return rest.read_objects(text, link)


def scan_values(text: str) -> Iterator[tuple[str, int, str]]:
    """Yield (path, end offset, brackets that would close the document there) for every JSON value.

    This scans character by character, independently of the parser under test.
    """
    steps: list[Any] = []
    closers: list[str] = []
    offset = 0
    key: str | None = None
    while offset < len(text):
        char = text[offset]
        if char == '"':
            end = offset + 1
            while text[end] != '"':
                end += 2 if text[end] == "\\" else 1
            end += 1
            if closers and closers[-1] == "}" and key is None:
                key = json.loads(text[offset:end])
                steps[-1] = key
            else:
                yield " ".join(map(str, steps)), end, "".join(reversed(closers))
            offset = end
            continue
        if char in "[{":
            closers.append("]" if char == "[" else "}")
            steps.append(0 if char == "[" else "")
            key = None
        elif char in "]}":
            closers.pop()
            steps.pop()
            yield " ".join(map(str, steps)), offset + 1, "".join(reversed(closers))
            key = "" if closers and closers[-1] == "}" else None
        elif char == ",":
            key = None
            if closers[-1] == "]":
                steps[-1] += 1
        elif char not in ": \t\r\n":
            end = offset
            while text[end] not in ",]} \t\r\n":
                end += 1
            # A word or number is only complete when something follows that cannot belong to it.
            yield " ".join(map(str, steps)), end + 1, "".join(reversed(closers))
            offset = end
            continue
        offset += 1


def test_the_reference_scanner_finds_each_value() -> None:
    assert list(scan_values('{"a": [1, {"b":"x]"}], "c": true}')) == [
        ("a 0", 9, "]}"),
        ("a 1 b", 19, "}]}"),
        ("a 1", 20, "]}"),
        ("a", 21, "}"),
        ("c", 33, "}"),
        ("", 33, ""),
    ]


def valid_documents() -> Iterator[Path]:
    """Yield the fixtures of LIST_PARSERS that are valid, non-empty JSON."""
    for tool in LIST_PARSERS:
        for path in sorted((FIXTURES / tool).glob("*.txt")):
            try:
                document = json.loads(path.read_text())
            except ValueError:
                continue
            if document and FUNCTIONS[tool, "parse"](path.read_text()).state == "ok":
                yield path


DOCUMENTS = list(valid_documents())


def test_every_parser_of_json_lists_has_a_document_to_cut() -> None:
    json_parsers = {tool for tool, path in FILES.items() if "json_text.re" in path.read_text()}
    assert {path.parent.name for path in DOCUMENTS} >= json_parsers - {"http_response"}


@pytest.mark.parametrize("path", DOCUMENTS, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_truncated_list_gives_exactly_the_records_before_the_cut(path: Path) -> None:
    parse, text = FUNCTIONS[path.parent.name, "parse"], path.read_text().rstrip()
    record_ends = [end for json_path, end, _closers in scan_values(text) if json_path.isdigit()]
    all_records = parse(text).data
    assert len(all_records) == len(record_ends) > 0
    for cut in range(0, len(text), 1 + len(text) // MAX_CUTS):
        complete_ends = [end for end in record_ends if end <= cut]
        parsed = parse(text[:cut])
        assert parsed.data == all_records[: len(complete_ends)], f"cut at {cut}"
        assert parsed.state == ("partial" if complete_ends else "not_understood" if cut else "empty")
        if complete_ends:
            rest = parsed.unparsed[-1]
            rest_offset = sum(len(line) + 1 for line in text.split("\n")[: rest.line - 1]) + rest.column - 1
            assert complete_ends[-1] - 1 <= rest_offset <= cut, "the unparsed rest begins after the last complete record"


@pytest.mark.parametrize(
    ("damaged", "names"),
    [
        (THREE_LINKS.replace('"mtu":1}', '"mtu":1,'), []),  # a bracket that is not there
        (THREE_LINKS.replace('"mtu":1}', '"mtu":1}}'), ["a"]),
        (THREE_LINKS.replace('"a"', '"a'), []),
        (THREE_LINKS.replace('"a"', '"a""'), []),
        (THREE_LINKS.replace('"status":[]', '"status":[', 1), []),
        (THREE_LINKS.replace('{"name":"b"', '"name":"b"'), ["a"]),
        (THREE_LINKS.replace('{"name":"b"', '{{"name":"b"'), ["a"]),
        (THREE_LINKS.replace('"mtu":2', '"mtu":\x00'), ["a"]),
        (THREE_LINKS.replace('"mtu":2', '"mtu"'), ["a"]),
        (THREE_LINKS.replace('"mtu":', '"mtu":?'), []),
    ],
)
def test_reading_ends_at_the_first_damage(damaged: str, names: list[str]) -> None:
    """`names` are the links that come before the damaged place."""
    assert damaged != THREE_LINKS
    parsed = parse_links(damaged)
    assert [link["name"] for link in parsed.data] == names
    assert parsed.unparsed


LINKS = '[{"ifindex":1, "name":"lo","status":["UP"],"mtu":65536},{"ifindex":2, "name":"eth0","status":["UP"],"mtu":1500}]\n'
NAMES = ["lo", "eth0"]


def read_links(text: str) -> tuple[str, list[str], list[tuple[int, int]]]:
    """Return the parser's state, the names of the links, and the (line, column) of each unparsed place."""
    parsed = parse_links(text)
    return parsed.state, [entry["name"] for entry in parsed.data], [(entry.line, entry.column) for entry in parsed.unparsed]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (LINKS, ("ok", NAMES, [])),
        (LINKS.replace(",", ",\r\n").replace("\n", "\r\n"), ("ok", NAMES, [])),
        ("\ufeff" + LINKS, ("ok", NAMES, [])),
        ("Warning: something is deprecated\n" + LINKS, ("partial", NAMES, [(1, 1)])),
        ("\n  warning: [x]\nanother\n" + LINKS, ("partial", NAMES, [(2, 3)])),
        (LINKS + "Dump was interrupted\n", ("partial", NAMES, [(2, 1)])),
        (LINKS.rstrip() + " garbage", ("partial", NAMES, [(1, 114)])),
        (LINKS + "]\n", ("partial", NAMES, [(2, 1)])),
        (LINKS + LINKS, ("ok", NAMES * 2, [])),
        (LINKS.rstrip() + LINKS, ("ok", NAMES * 2, [])),
        (LINKS + "between\n" + LINKS, ("partial", NAMES * 2, [(2, 1)])),
        (LINKS.replace("},{", "}{"), ("partial", ["lo"], [(1, 56)])),
        (LINKS.replace("},{", "},,{"), ("partial", ["lo"], [(1, 57)])),
        (LINKS.replace("},{", "},{},{"), ("partial", NAMES, [(1, 57)])),
        (LINKS.replace("},{", "},7,{"), ("partial", NAMES, [(1, 57)])),
        (LINKS.replace("},{", "},\x00{"), ("partial", ["lo"], [(1, 57)])),
        (LINKS.replace("65536", "6553\udc80"), ("not_understood", [], [(1, 2)])),
        (LINKS.replace("]", "", 1), ("not_understood", [], [(1, 2)])),
        ("\x1b[1m" + LINKS + "\x1b[0m", ("ok", NAMES, [])),
        (LINKS.encode("utf-16-le").decode("utf-8"), ("not_understood", [], [(1, 1)])),
        (LINKS.encode("utf-16").decode("utf-8", "surrogateescape"), ("not_understood", [], [(1, 1)])),
    ],
)
def test_text_around_or_inside_a_list_is_reported_with_its_position(text: str, expected: Any) -> None:
    """Columns 56 and 57 are the comma between the two links and the character after it. An unusable but valid element is skipped."""
    assert read_links(text) == expected


def test_a_value_that_is_not_a_usable_integer_is_null() -> None:
    text = LINKS.replace("65536", "NaN").replace("1500", "9" * 41)
    assert [link["mtu"] for link in parse_links(text).data] == [None, None]
    for value in ("-Infinity", "1e999", "9" * 100_000, "0." + "1" * 100_000, "null", '"1500"'):
        parsed = parse_links(LINKS.replace("1500", value))
        assert (parsed.state, parsed.data[1]["mtu"]) == ("ok", None)
        json.dumps(parsed.data, allow_nan=False)


def test_a_duplicate_key_is_null_unless_both_values_agree() -> None:
    """The key "type" has two different values, and "mtu" the same one twice."""
    link = '[{"name":"eth0","status":[],"mtu":1500,"type":"Virtual","type":"Tunnel","mtu":1500}]'
    assert [(row["type"], row["mtu"]) for row in parse_links(link).data] == [(None, 1500)]


@pytest.mark.parametrize("depth", [39, 41, 900, 20_000])
def test_deep_nesting_never_raises_and_takes_linear_work(depth: int) -> None:
    """The limit of nesting lies between the first two depths."""
    deep_list = "[" * depth + "]" * depth
    deep_object = '{"a":' * depth + "1" + "}" * depth
    for nested in (deep_list, deep_list[: depth + 1], deep_object, '{"a":' * depth):
        for text in (nested, LINKS.replace("65536", nested)):
            for tool in LIST_PARSERS:
                for parse in functions(tool).values():
                    assert count_calls(parse, text) < 40 * len(text) + 2000
    state, names, _unparsed = read_links(LINKS.replace("1500", deep_list))
    # How deep the interpreter's own reader goes depends on the interpreter.
    assert (state, names) in ([("ok", NAMES)] if depth < 500 else [("ok", NAMES), ("partial", ["lo"])])


def test_a_record_that_is_nested_absurdly_is_unparsed() -> None:
    """The limit is 40 levels."""
    records, unparsed = json_text.records('[{"a":' + "[" * 50 + "]" * 50 + '},{"a":[[]]}]')
    assert (records, len(unparsed)) == ([{"a": [[]]}], 1)


def test_json_that_is_not_a_list_of_objects_is_not_understood() -> None:
    for text in ('{"some":"thing"}', '{"a":{"b":{"c":1}}}', "[1,2]", '[["x"]]'):
        assert neutron_list.parse(text).state == "not_understood", text
    assert rest.parse_rest_hosts("[1]").state == "not_understood"


def test_a_body_that_was_cut_is_still_json() -> None:
    head = "HTTP/1.1 200 OK\r\nContent-Length: 40\r\n\r\n"
    assert http_response.parse(head + '{"a":1,"b":[{"c').data["body"] == "json"
    assert http_response.parse(head + '{"a":1,"b":[{"c').state == "partial"
    assert http_response.parse(head + "{not json").data["body"] == "text"
