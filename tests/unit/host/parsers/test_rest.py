# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse error responses and truncated responses from the REST API."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.api import rest

from tests.support import TESTS
from tests.support.hosts.parser_cases import count_calls

FIXTURES = TESTS / "fixtures"


def fixture(name: str) -> str:
    return (FIXTURES / name).read_text(encoding="utf-8")


@pytest.mark.parametrize("body", ['{"message":"not found","code":404,"violations":[]}', '{"code":500,"message":"x"}'])
def test_an_error_object_of_the_api_is_a_tool_error(body: str) -> None:
    parsed = rest.parse_rest_hosts(body)
    assert (parsed.state, parsed.data) == ("tool_error", [])
    assert parsed.error


@pytest.mark.parametrize(
    ("text", "state"),
    [
        ("curl: (7) Failed to connect: Connection refused\n", "tool_error"),
        ("<html>502</html>", "not_understood"),
        ("[]", "ok"),
        ("", "empty"),
    ],
)
def test_only_an_empty_list_means_that_there_are_no_hosts(text: str, state: str) -> None:
    assert rest.parse_rest_hosts(text).state == state


def test_a_truncated_response_keeps_its_complete_objects() -> None:
    text = fixture("rest_hosts/v5.2.txt")
    whole = rest.parse_rest_hosts(text).data
    for at in range(1, len(text) - 3, 13):
        parsed = rest.parse_rest_hosts(text[:at])
        assert parsed.data == whole[: len(parsed.data)]
        assert parsed.state == ("partial" if parsed.data else "not_understood") or text[:at].strip() == "["
        assert len(parsed.unparsed) == 1


def test_an_object_that_is_not_a_host_is_reported_as_unparsed() -> None:
    """The first object lacks "alive"."""
    parsed = rest.parse_rest_hosts('[\n {"id": "x"},\n {"id":"y","alive":true}]')
    assert (parsed.state, parsed.data) == ("partial", ["y"])
    assert [(entry.line, entry.column) for entry in parsed.unparsed] == [(2, 2)]


def test_a_long_list_on_one_line_takes_linear_work() -> None:
    """Four times as many hosts may take little more than four times as many calls."""
    host = json.loads(fixture("rest_hosts/v5.2.txt"))[0]
    small, large = (json.dumps([host] * count) for count in (200, 800))
    assert len(rest.parse_rest_hosts(large).data) == 800
    assert count_calls(rest.parse_rest_hosts, large) < 4.5 * count_calls(rest.parse_rest_hosts, small)
