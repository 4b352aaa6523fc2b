# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Truncated, malformed and unusual JSON. A truncated document gives exactly the records before the cut."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.api import http_response, rest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing import json_text
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.topology import neutron_list

from tests.support.hosts.parser_cases import FILES, FIXTURES, FUNCTIONS, Parse, work

# Patterns for the space-separated path of a record in a document. Keys are "tool", or "tool:function" if that is not `parse`.
TOP = r"\d+"
RECORDS = {
    "neutron_list": TOP,
    "rest_hosts": TOP,
}
MAX_CUTS = 400
LINKS3 = '[{"name":"a","status":[],"mtu":1},{"name":"b","status":[],"mtu":2},{"name":"c","status":[],"mtu":3}]'


def parse_links(text: str) -> Any:
    def link(record: dict[str, Any]) -> dict[str, Any] | None:
        name = json_text.get_str(record, "name")
        return {"name": name, "mtu": json_text.get_int(record, "mtu"), "type": json_text.get_str(record, "type")} if name else None

    return rest.read_objects(text, link)


def _values(text: str) -> Iterator[tuple[str, int, str]]:
    """Yield (path, end offset, brackets that would close the document there) for every JSON value.

    This scans character by character, independently of the parser under test.
    """
    steps: list[Any] = []
    closers: list[str] = []
    at = 0
    key: str | None = None
    while at < len(text):
        char = text[at]
        if char == '"':
            end = at + 1
            while text[end] != '"':
                end += 2 if text[end] == "\\" else 1
            end += 1
            if closers and closers[-1] == "}" and key is None:
                key = json.loads(text[at:end])
                steps[-1] = key
            else:
                yield " ".join(map(str, steps)), end, "".join(reversed(closers))
            at = end
            continue
        if char in "[{":
            closers.append("]" if char == "[" else "}")
            steps.append(0 if char == "[" else "")
            key = None
        elif char in "]}":
            closers.pop()
            steps.pop()
            yield " ".join(map(str, steps)), at + 1, "".join(reversed(closers))
            key = "" if closers and closers[-1] == "}" else None
        elif char == ",":
            key = None
            if closers[-1] == "]":
                steps[-1] += 1
        elif char not in ": \t\r\n":
            end = at
            while text[end] not in ",]} \t\r\n":
                end += 1
            # A word or number is only complete when something follows that cannot belong to it.
            yield " ".join(map(str, steps)), end + 1, "".join(reversed(closers))
            at = end
            continue
        at += 1


def test_the_reference_scanner_finds_each_value() -> None:
    assert list(_values('{"a": [1, {"b":"x]"}], "c": true}')) == [
        ("a 0", 9, "]}"),
        ("a 1 b", 19, "}]}"),
        ("a 1", 20, "]}"),
        ("a", 21, "}"),
        ("c", 33, "}"),
        ("", 33, ""),
    ]


def _lists(data: Any) -> Any:
    """Keep only the result's lists, if it has any, ignoring headers and counts."""
    lists = {key: value for key, value in data.items() if isinstance(value, list)} if isinstance(data, dict) else {}
    return lists or data


def _cases() -> Iterator[tuple[str, Path]]:
    for name in RECORDS:
        tool = name.partition(":")[0]
        for path in sorted((FIXTURES / tool).glob("*.txt")):
            try:
                document = json.loads(path.read_text())
            except ValueError:
                continue
            if document and _parser(name)(path.read_text()).state == "ok":
                yield name, path


def _parser(name: str) -> Parse:
    tool, _colon, function = name.partition(":")
    return FUNCTIONS[tool, function or "parse"]


CASES = list(_cases())


def test_every_parser_of_json_has_a_document_that_is_cut() -> None:
    users = {tool for tool, path in FILES.items() if "json_text.re" in path.read_text()}
    assert {name.partition(":")[0] for name, _path in CASES} >= users - {"http_response"}


@pytest.mark.parametrize(
    ("name", "path"), CASES, ids=lambda value: value if isinstance(value, str) else f"{value.parent.name}-{value.stem}"
)
def test_records_before_a_cut_are_kept(name: str, path: Path) -> None:
    """A truncated document gives the same records as one that ends after its last complete record."""
    parse, text = _parser(name), path.read_text().rstrip()
    ends = [(end, closers) for place, end, closers in _values(text) if re.fullmatch(RECORDS[name], place)]
    assert ends or path.stem in ("none", "not_found") or "one" in path.stem or parse(text).data in ([], {})
    before = _lists(parse("[]" if text.startswith("[") else "{}").data)
    shorter = -1
    pending = iter([*ends, (len(text) + 1, "")])
    end, closers = next(pending)
    for at in range(0, len(text), 1 + len(text) // MAX_CUTS):
        while at >= end:
            before = _lists(parse(text[:end].rstrip(" \t\r\n,") + closers).data)
            end, closers = next(pending)
        parsed = parse(text[:at])
        found = _lists(parsed.data)
        assert found == before, f"cut at {at}"
        anything = any(one != [] for one in found.values()) if isinstance(found, dict) else bool(found)
        assert parsed.state == ("partial" if anything else "not_understood" if at else "empty")
        number = len(json.dumps(found))
        assert number >= shorter
        shorter = number
        if parsed.state == "partial":
            line, column = parsed.unparsed[-1].line, parsed.unparsed[-1].column
            place = sum(len(one) + 1 for one in text.split("\n")[: line - 1]) + column - 1
            # Everything up to there was read, and nothing from there on.
            assert 0 < place <= at
            assert not any(place + 1 < other <= at for other, _closers in ends)


@pytest.mark.parametrize(
    ("damaged", "names"),
    [
        (LINKS3.replace('"mtu":1}', '"mtu":1,'), []),  # a bracket that is not there
        (LINKS3.replace('"mtu":1}', '"mtu":1}}'), ["a"]),
        (LINKS3.replace('"a"', '"a'), []),
        (LINKS3.replace('"a"', '"a""'), []),
        (LINKS3.replace('"status":[]', '"status":[', 1), []),
        (LINKS3.replace('{"name":"b"', '"name":"b"'), ["a"]),
        (LINKS3.replace('{"name":"b"', '{{"name":"b"'), ["a"]),
        (LINKS3.replace('"mtu":2', '"mtu":\x00'), ["a"]),
        (LINKS3.replace('"mtu":2', '"mtu"'), ["a"]),
        (LINKS3.replace('"mtu":', '"mtu":?'), []),
    ],
)
def test_reading_ends_at_the_first_damage(damaged: str, names: list[str]) -> None:
    assert damaged != LINKS3
    parsed = parse_links(damaged)
    assert [one["name"] for one in parsed.data] == names
    assert parsed.unparsed


LINKS = '[{"ifindex":1, "name":"lo","status":["UP"],"mtu":65536},{"ifindex":2, "name":"eth0","status":["UP"],"mtu":1500}]\n'
NAMES = ["lo", "eth0"]


def _names(text: str) -> tuple[str, list[str], list[tuple[int, int]]]:
    parsed = parse_links(text)
    return parsed.state, [one["name"] for one in parsed.data], [(one.line, one.column) for one in parsed.unparsed]


@pytest.mark.parametrize(
    ("text", "told"),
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
def test_text_around_a_document(text: str, told: Any) -> None:
    assert _names(text) == told


def test_values_that_tell_nothing() -> None:
    text = LINKS.replace("65536", "NaN").replace("1500", "9" * 41)
    assert [one["mtu"] for one in parse_links(text).data] == [None, None]
    for value in ("-Infinity", "1e999", "9" * 100_000, "0." + "1" * 100_000, "null", '"1500"'):
        parsed = parse_links(LINKS.replace("1500", value))
        assert (parsed.state, parsed.data[1]["mtu"]) == ("ok", None)
        json.dumps(parsed.data, allow_nan=False)


def test_a_name_that_comes_twice() -> None:
    """Two different values for one name are both rejected."""
    link = '[{"name":"eth0","status":[],"mtu":1500,"type":"Virtual","type":"Tunnel","mtu":1500}]'
    assert [(one["type"], one["mtu"]) for one in parse_links(link).data] == [(None, 1500)]


@pytest.mark.parametrize("depth", [39, 41, 900, 20_000])
def test_deep_documents(depth: int) -> None:
    """Excessive nesting never raises, and takes linear time."""
    deep = "[" * depth + "]" * depth
    for inner in (deep, deep[: depth + 1], '{"a":' * depth + "1" + "}" * depth, '{"a":' * depth):
        for name, parse in FUNCTIONS.items():
            if name[0] in {one.partition(":")[0] for one in RECORDS}:
                for text in (inner, LINKS.replace("65536", inner)):
                    assert work(parse, text) < 40 * len(text) + 2000
    links = LINKS.replace("1500", deep)
    # How deep the interpreter's own reader goes depends on the interpreter.
    assert _names(links)[:2] in ([("ok", NAMES)] if depth < 500 else [("ok", NAMES), ("partial", ["lo"])])


@pytest.mark.sweep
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
def test_documents_take_linear_work(piece: str) -> None:
    small, large = ("[" + piece * (length // len(piece)) for length in (5_000, 40_000))
    for read in (json_text.records, lambda text: json_text.records(text[1:])):
        assert work(read, large) < 8.5 * work(read, small) + 100


def test_a_record_that_is_nested_absurdly_is_unparsed() -> None:
    records, unparsed = json_text.records('[{"a":' + "[" * 50 + "]" * 50 + '},{"a":[[]]}]')
    assert (records, len(unparsed)) == ([{"a": [[]]}], 1)


def test_other_documents_are_not_understood() -> None:
    for text in ('{"some":"thing"}', '{"a":{"b":{"c":1}}}', "[1,2]", '[["x"]]'):
        assert neutron_list.parse(text).state == "not_understood", text
    assert rest.parse_rest_hosts("[1]").state == "not_understood"


def test_a_body_that_was_cut_is_still_json() -> None:
    head = "HTTP/1.1 200 OK\r\nContent-Length: 40\r\n\r\n"
    assert http_response.parse(head + '{"a":1,"b":[{"c').data["body"] == "json"
    assert http_response.parse(head + '{"a":1,"b":[{"c').state == "partial"
    assert http_response.parse(head + "{not json").data["body"] == "text"
