# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the responses of MidoNet's REST API in the output of the commands below.

### login
HTTP/1.1 200 OK
### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes
HTTP/1.1 200 OK
Content-Type: application/vnd.org.midonet.collection.Route-v1+json

[{"id": "de9b…", …}]

A body is one object or a list of objects in JSON; an error is an object too: {"code": 404, "message": "…", "violations": []}.
Both generations name fields alike; what only one of them has is None in the other. Media types tell which version of a type
an answer is of ("application/vnd.org.midonet.Port-v3+json"); the fields that are read here did not change their meaning.
"""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, NamedTuple, TypedDict, TypeVar

from ..annotated import Annotated
from ..connectivity.probe_resources import has_test_id
from ..evidence import Evidence, Parser
from ..parsing import json_text
from ..parsing.json_text import get_int, get_str
from ..parsing.lines import first_unparsed, list_outcome, outcome
from ..parsing.parsed import NOT_UNDERSTOOD, PARTIAL, TOOL_ERROR, Parsed
from ..parsing.parsed import OK as UNDERSTOOD
from ..parsing.sections import Section, placed, spans, without_codes
from . import http_response

T = TypeVar("T")
Record = Dict[str, Any]

LISTS = "topology.rest"
DETAILS = "topology.rest_details"
RULES = "topology.rules"
# Only in older records, where locate and trace ran them in place of RULES.
_VMS = "topology.machines"
_WAY = "topology.way"
RETIRED = (_VMS, _WAY)
COMMANDS = (LISTS, "topology.host_bindings", "topology.subnets", _VMS, RULES, _WAY, DETAILS)

OK = 200
UNAUTHORIZED = 401
NOT_FOUND = 404
# Statuses for a list that this release does not have. A rejected media type (406) is a gap.
NO_SUCH_LIST = (NOT_FOUND, 405)
# Details are requested for at most this many objects of each kind.
_MAX_DETAILS = 100
_MAX_HEAD_LENGTH = 65536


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
        """Map each ID to its requested path, for a template such as /routers/{}/routes. With `status`, only paths that got that status."""
        pattern = re.compile(template.format("([^/]+)"))
        matches = filter(None, map(pattern.fullmatch, self._by_path))
        responses = {match[1]: self._by_path[match[0]] for match in matches}
        if sum(response.command_id == DETAILS for response in responses.values()) >= _MAX_DETAILS:
            self._evidence.note_gap(f"{DETAILS} is limited to {_MAX_DETAILS} {template.split('/')[1]}")
        return {uuid: response.path for uuid, response in responses.items() if status in (None, response.status)}

    def read_object(self, path: str, parse: Parser[T]) -> T | None:
        """The data of a successful response, or None. A failed one is a gap, unless this release has no such list."""
        response = self._by_path.get(path)
        if response is None or response.status in NO_SUCH_LIST:
            return None
        body = response.body
        parsed = parse(body.text)
        if response.status != OK:
            self._evidence.note_gap(f"{response.command_id}: {path}: {_why_failed(response.status, parsed)}")
            return None
        if parsed.state == UNDERSTOOD:
            self.complete_paths.add(path)
        return self._evidence.take_optional(response.command_id, placed(parsed, body), empty_is_known=False)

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
            head = text[start : min(end, start + _MAX_HEAD_LENGTH)]
            status, body_in_head, body_line = http_response.split(head)
            body_start = start + len(head) - len(body_in_head)
            self._by_path[path] = Response(command_id, path, status, text, slice(body_start, end), first_line + body_line - 1)
        login = self.get("login")
        if login is not None and login.status != OK:
            self._evidence.note_gap(f"{command_id}: API login failed ({login.status or 'no response'})")


def _is_request(header: str) -> bool:
    return header.startswith("/") or header == "login"


def _why_failed(status: int | None, body: Parsed[T]) -> str:
    if body.state == TOOL_ERROR and body.error:
        return body.error
    return f"status {status}" if status else "no response"


# Bodies


def read_objects(text: str, convert: Callable[[Record], T | None]) -> Parsed[list[T]]:
    """Convert each object in a body, in order; `convert` returns None to reject one. A truncated list gives its complete objects."""
    reader = json_text.Reader(text)
    converted: list[T] = []
    for value in reader.values():
        is_whole_body = not reader.is_in_list and not converted
        if is_whole_body and (error := _api_error(value)):
            return outcome(text, [], False, [], error)
        result = convert(value) if isinstance(value, dict) else None
        if result is None:
            reader.reject()
        else:
            converted.append(result)
    return list_outcome(text, converted, reader.unparsed)


def _read_one(text: str, convert: Callable[[Record], T | None], default: T) -> Parsed[T]:
    """Convert a body that holds a single object."""
    parsed = read_objects(text, convert)
    if parsed.state not in (UNDERSTOOD, PARTIAL):
        return Parsed(parsed.state, default, parsed.unparsed, parsed.error)
    if len(parsed.data) != 1:
        return Parsed(NOT_UNDERSTOOD, default, parsed.unparsed or first_unparsed(text), parsed.error)
    return Parsed(parsed.state, parsed.data[0], parsed.unparsed, parsed.error)


def _api_error(record: Record) -> str | None:
    """The API's error message, if the body is one."""
    message = get_str(record, "message")
    code = get_int(record, "code")
    if message is None or code is None or "id" in record:
        return None
    return f"{code}: {message[:200]}"


def parse_rest_hosts(text: str) -> Parsed[list[str]]:
    """The UUIDs of the hosts that the API lists. They show which NSDB it uses.

    /hosts, Host-v2 (2015.06), Host-v3 (5.x):
    [{"id": "2ff0…", "name": "gateway1", "alive": true, "addresses": ["10.0.0.1"], …}]
    """
    return read_objects(text, lambda record: get_str(record, "id") if "alive" in record else None)


class Application(TypedDict):
    """The API's root document."""

    version: Annotated[str | None, "Version."]
    uri: Annotated[str | None, "The base URL of the API."]
    resources: Annotated[list[str], "The collections it offers."]
    templates: Annotated[list[str], "The objects it has URL templates for."]


def parse_rest_application(text: str) -> Parsed[Application]:
    """The root of the API (Application-v5 and earlier): its version and resources.

    {"uri": "http://127.0.0.1:8181/midonet-api/", "version": "v5.2", "hosts": "http://127.0.0.1:8181/midonet-api/hosts", …,
     "portTemplate": "http://127.0.0.1:8181/midonet-api/ports/{id}"}
    """
    return _read_one(text, _application, Application(version=None, uri=None, resources=[], templates=[]))


def _application(record: Record) -> Application | None:
    links = sorted(name for name, value in record.items() if isinstance(value, str) and name not in ("uri", "version"))
    if not links and "uri" not in record:
        return None
    return Application(
        version=get_str(record, "version"),
        uri=get_str(record, "uri"),
        resources=[name for name in links if not name.endswith("Template")],
        templates=[name[: -len("Template")] for name in links if name.endswith("Template")],
    )


class SystemState(TypedDict):
    """active: no upgrade is under way; writable: the API takes changes."""

    active: Annotated[bool | None, "No upgrade is under way."]
    writable: Annotated[bool | None, "The API accepts changes."]
    version: Annotated[str | None, "The write version."]


_STATES = {"ACTIVE": True, "UPGRADE": False}
_AVAILABILITIES = {"READWRITE": True, "READONLY": False}


def parse_rest_system_state(text: str) -> Parsed[SystemState]:
    """/system_state (SystemState-v2). It is constant in 5.x.

    {"state": "ACTIVE", "availability": "READWRITE", "writeVersion": "1.10", "uri": "http://…/system_state"}
    {"state": "ACTIVE", "availability": "READWRITE", "version": "5.2", "information": null}
    """
    return _read_one(text, _system_state, SystemState(active=None, writable=None, version=None))


def _system_state(record: Record) -> SystemState | None:
    if "state" not in record and "availability" not in record:
        return None
    return SystemState(
        active=_STATES.get(get_str(record, "state") or ""),
        writable=_AVAILABILITIES.get(get_str(record, "availability") or ""),
        version=get_str(record, "version") or get_str(record, "writeVersion"),
    )
