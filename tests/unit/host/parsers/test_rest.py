# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse error responses and truncated responses from the REST API."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.api import rest

from tests.support.hosts.parser_cases import work

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"


def fixture(name: str) -> str:
    return (FIXTURES / name).read_text(encoding="utf-8")


def test_errors_are_not_data() -> None:
    for said in ('{"message":"not found","code":404,"violations":[]}', '{"code":500,"message":"x"}'):
        parsed = rest.parse_rest_hosts(said)
        assert (parsed.state, parsed.data) == ("tool_error", [])
        assert parsed.error
    assert rest.parse_rest_hosts("curl: (7) Failed to connect: Connection refused\n").state == "tool_error"
    assert rest.parse_rest_hosts("<html>502</html>").state == "not_understood"
    assert rest.parse_rest_hosts("[]").state == "ok"
    assert rest.parse_rest_hosts("").state == "empty"


def test_a_truncated_response_keeps_its_complete_objects() -> None:
    text = fixture("rest_hosts/v5.2.txt")
    whole = rest.parse_rest_hosts(text).data
    for at in range(1, len(text) - 3, 13):
        parsed = rest.parse_rest_hosts(text[:at])
        assert parsed.data == whole[: len(parsed.data)]
        assert parsed.state == ("partial" if parsed.data else "not_understood") or text[:at].strip() == "["
        assert len(parsed.unparsed) == 1


def test_an_object_of_another_kind_is_reported() -> None:
    parsed = rest.parse_rest_hosts('[\n {"id": "x"},\n {"id":"y","alive":true}]')
    assert (parsed.state, parsed.data) == ("partial", ["y"])
    assert [(one.line, one.column) for one in parsed.unparsed] == [(2, 2)]


def test_a_long_list_on_one_line_takes_linear_work() -> None:
    one = json.loads(fixture("rest_hosts/v5.2.txt"))[0]
    small, large = (json.dumps([one] * count) for count in (200, 800))
    assert len(rest.parse_rest_hosts(large).data) == 800
    assert work(rest.parse_rest_hosts, large) < 4.5 * work(rest.parse_rest_hosts, small)
