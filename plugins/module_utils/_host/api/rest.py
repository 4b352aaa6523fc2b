# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""REST API responses in the output of the commands below.

### login
HTTP/1.1 200 OK
### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes
HTTP/1.1 200 OK
Content-Type: application/vnd.org.midonet.collection.Route-v1+json

[{"id": "de9b…", …}]
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypeVar

from ..connectivity.own_objects import has_test_id
from ..evidence import Evidence, Parser
from ..parsing import parsed as _parsed
from ..parsing.parsed import TOOL_ERROR, Parsed
from ..parsing.sections import Section, spans, without_codes
from . import http_response

T = TypeVar("T")

LISTS = "topology.rest"
DETAILS = "topology.rest_details"
RULES = "topology.rules"
# Only in older records, where locate and trace ran them in place of RULES.
_MACHINES = "topology.machines"
_WAY = "topology.way"
RETIRED = (_MACHINES, _WAY)
COMMANDS = (LISTS, "topology.host_bindings", "topology.subnets", _MACHINES, RULES, _WAY, DETAILS)

OK = 200
UNAUTHORIZED = 401
NOT_FOUND = 404
# Statuses for a list that this release does not have. A rejected media type (406) is a gap.
NO_SUCH_LIST = (NOT_FOUND, 405)
# Details are requested for at most this many objects of each kind.
_MOST_DETAILS = 100
_LONGEST_HEAD = 65536


class Response(NamedTuple):
    """One response. Its body can have tens of megabytes, so it is only copied out of the command's output while it is parsed."""

    command_id: str
    path: str
    status: int | None
    command_output: str
    body_span: slice
    body_line: int

    @property
    def body(self) -> Section:
        return Section(self.path, self.body_line, self.command_output[self.body_span])


class Responses:
    """API responses by path. A failed login is a gap, but a command that was not run is not."""

    def __init__(self, evidence: Evidence) -> None:
        self._evidence = evidence
        self._by_path: dict[str, Response] = {}
        self.complete_paths: set[str] = set()  # those that were parsed so far, and in full
        for command_id in COMMANDS:
            if evidence.was_collected(command_id):
                self._add_responses_of(command_id, 1)
        if evidence.was_collected(_WAY, 2):
            self._add_responses_of(_WAY, 2)

    def get(self, path: str) -> Response | None:
        """The response to a path, or to "login"; None if it was not requested."""
        return self._by_path.get(path)

    def paths_like(self, template: str, status: int | None = None) -> dict[str, str]:
        """The requested paths of a form such as /routers/{}/routes, by the ID in them. status: only those that were answered with it."""
        pattern = re.compile(template.format("([^/]+)"))
        matches = filter(None, map(pattern.fullmatch, self._by_path))
        responses = {match[1]: self._by_path[match[0]] for match in matches}
        if sum(response.command_id == DETAILS for response in responses.values()) >= _MOST_DETAILS:
            self._evidence.note_gap(f"{DETAILS} is limited to {_MOST_DETAILS} {template.split('/')[1]}")
        return {uuid: response.path for uuid, response in responses.items() if status in (None, response.status)}

    def read_object(self, path: str, parse: Parser[T]) -> T | None:
        """The data of one response, or None if it is missing."""
        response = self._by_path.get(path)
        return None if response is None else self._parse(response, parse)

    def _add_responses_of(self, command_id: str, round_number: int) -> None:
        # The exit code only reflects the last request.
        text = self._evidence.text_optional(command_id, round_number, accept=None)
        if text is None:
            return
        self._evidence.note_error_line(command_id)
        text = without_codes(text)
        for path, first_line, start, end in spans(text, is_name=_is_request):
            if not path or path in self._by_path or has_test_id(path):
                continue
            head = text[start : min(end, start + _LONGEST_HEAD)]
            status, body_in_head, body_line = http_response.split(head)
            body_start = start + len(head) - len(body_in_head)
            self._by_path[path] = Response(command_id, path, status, text, slice(body_start, end), first_line + body_line - 1)
        login = self.get("login")
        if login is not None and login.status != OK:
            self._evidence.note_gap(f"{command_id}: API login failed ({login.status or 'no answer'})")

    def _parse(self, response: Response, parse: Parser[T]) -> T | None:
        """The data of a successful response. Any other is a gap, unless this release has no such list."""
        if response.status in NO_SUCH_LIST:
            return None
        if response.status == OK:
            parse_and_note = self._noting_completeness(response.path, parse)
            return self._evidence.parse_section(response.command_id, response.body, parse_and_note, empty_is_known=False)
        reason = _why_failed(response.status, parse(response.body.text))
        self._evidence.note_gap(f"{response.command_id}: {response.path}: {reason}")
        return None

    def _noting_completeness(self, path: str, parse: Parser[T]) -> Parser[T]:
        def parse_and_note(text: str) -> Parsed[T]:
            parsed = parse(text)
            if parsed.state == _parsed.OK:
                self.complete_paths.add(path)
            return parsed

        return parse_and_note


def _is_request(header: str) -> bool:
    return header.startswith("/") or header == "login"


def _why_failed(status: int | None, body: Parsed[T]) -> str:
    if body.state == TOOL_ERROR and body.error:
        return body.error
    return f"status {status}" if status else "no answer"
