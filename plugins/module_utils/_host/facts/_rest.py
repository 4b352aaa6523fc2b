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
from typing import Any, Mapping, NamedTuple, TypeVar, cast

from ..parsers import _parsed, http_response
from ..parsers._parsed import TOOL_ERROR, Parsed
from ..parsers._sections import Section, spans, without_codes
from ._context import Evidence, Parser
from ._nsdb import listings as _nsdb
from ._test_objects import ID_PREFIX, has_test_id, is_test_object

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

    def __init__(self, evidence: Evidence, from_nsdb: _nsdb.Listings | None = None) -> None:
        """from_nsdb: lists to use in place of the API's."""
        self._evidence = evidence
        self._by_path: dict[str, Response] = {}
        self._incomplete = from_nsdb.incomplete if from_nsdb else set()
        self.complete_paths: list[str] = []  # those that were parsed so far, and in full
        self.test_objects: dict[str, list[Any]] = {}  # by path, what read_list() has left out so far
        if from_nsdb:
            bodies = {path: body for path, body in from_nsdb.bodies.items() if not has_test_id(path)}
            self._by_path = {path: Response(_nsdb.COMMAND, path, OK, body, slice(0, len(body)), 1) for path, body in bodies.items()}
            return
        for command_id in COMMANDS:
            if evidence.was_collected(command_id):
                self._add_responses_of(command_id, 1)
        if evidence.was_collected(_WAY, 2):
            self._add_responses_of(_WAY, 2)

    def get(self, path: str) -> Response | None:
        """The response to a path, or to "login"; None if it was not requested."""
        return self._by_path.get(path)

    def answered_ids(self, path_pattern: str, status: int = OK) -> list[str]:
        """The pattern's first group in each path that was answered with this status."""
        matches = [re.fullmatch(path_pattern, path) for path, response in self._by_path.items() if response.status == status]
        return [match[1] for match in matches if match]

    def read_object(self, path: str, parse: Parser[T]) -> T | None:
        """The data of one response, or None if it is missing."""
        response = self._by_path.get(path)
        return None if response is None else self._parse(response, parse)

    def read_list(self, path_pattern: str, parse: Parser[list[T]]) -> list[T] | None:
        """The objects of all responses whose path matches, or None if there are no such responses.

        Named groups become fields of each object, because an object's parent often appears only in the path. The objects of
        connectivity tests are left out.
        """
        objects: list[T] = []
        any_was_read = False
        detail_requests = 0
        pattern = re.compile(path_pattern)
        for path, response in self._by_path.items():
            match = pattern.fullmatch(path)
            if match is None:
                continue
            if response.command_id == DETAILS:
                detail_requests += 1
            listed = self._parse(response, parse)
            if listed is not None:
                any_was_read = True
                objects += _with_parent(self._without_test_objects(listed, response), match.groupdict())
        if detail_requests >= _MOST_DETAILS:
            parent_kind = re.findall(r"[a-z_]+", path_pattern)[0]
            self._evidence.note_gap(f"{DETAILS} is limited to {_MOST_DETAILS} {parent_kind}")
        return objects if any_was_read else None

    def _without_test_objects(self, listed: list[Any], response: Response) -> list[Any]:
        if response.command_output.find(ID_PREFIX, response.body_span.start, response.body_span.stop) < 0:
            return listed
        self.test_objects[response.path] = list(filter(is_test_object, listed))
        return [entry for entry in listed if not is_test_object(entry)]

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
            if parsed.state == _parsed.OK and path not in self._incomplete:
                self.complete_paths.append(path)
            return parsed

        return parse_and_note


def _is_request(header: str) -> bool:
    return header.startswith("/") or header == "login"


def _why_failed(status: int | None, body: Parsed[T]) -> str:
    if body.state == TOOL_ERROR and body.error:
        return body.error
    return f"status {status}" if status else "no answer"


def _with_parent(objects: list[T], path_groups: Mapping[str, str | None]) -> list[T]:
    """The objects with the IDs from their path as fields."""
    parent = {field: uuid for field, uuid in path_groups.items() if uuid}
    for record in cast("list[dict[str, object]]", objects):
        record.update(parent)
    return objects
