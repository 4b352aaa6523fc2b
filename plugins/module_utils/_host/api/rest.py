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
Both MidoNet generations use the same field names; a field that one of them lacks is None there. The media type gives the version of a
resource ("application/vnd.org.midonet.Port-v3+json"), but the fields that are read here mean the same in every version.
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
from ..parsing.parsed import OK as PARSED_OK
from ..parsing.sections import Section, spans, with_absolute_lines, without_codes
from . import http_response

T = TypeVar("T")
Record = Dict[str, Any]

LISTS = "topology.rest"
DETAILS = "topology.rest_details"
RULES = "topology.rules"
# Only in older records, where locate and trace ran them in place of RULES.
_RETIRED_VMS_COMMAND = "topology.machines"
_RETIRED_PATH_COMMAND = "topology.way"
RETIRED = (_RETIRED_VMS_COMMAND, _RETIRED_PATH_COMMAND)
COMMANDS = (LISTS, "topology.host_bindings", "topology.subnets", _RETIRED_VMS_COMMAND, RULES, _RETIRED_PATH_COMMAND, DETAILS)

OK = 200
UNAUTHORIZED = 401
NOT_FOUND = 404
# Statuses for a list that this release does not have. A rejected media type (406), in contrast, makes the facts incomplete.
NO_SUCH_LIST = (NOT_FOUND, 405)
# Details are requested for at most this many objects of each kind.
_MAX_DETAILS = 100
_MAX_HEAD_LENGTH = 65536


class Response(NamedTuple):
    """The API's response to one request.

    A body can be tens of megabytes long, so it is only copied out of the command's output while it is parsed.

    Attributes:
        path: The requested path, or "login".
        status: The HTTP status code; None if no HTTP response arrived.
        command_output: The whole output of the command that made the request.
        body_span: The body's position in that output.
        body_line: The number of the body's first line in that output.
    """

    command_id: str
    path: str
    status: int | None
    command_output: str
    body_span: slice
    body_line: int

    @property
    def body(self) -> Section:
        """A copy of the body, with the path and its first line number."""
        return Section(self.path, self.body_line, self.command_output[self.body_span])


class Responses:
    """The API responses that were collected from one host, by request path.

    A failed login marks the facts as incomplete, but a command that was not run does not.
    """

    def __init__(self, evidence: Evidence) -> None:
        """Index the responses of every API command that was collected, including a round 2 command that only older records have."""
        self._evidence = evidence
        self._by_path: dict[str, Response] = {}
        self.complete_paths: set[str] = set()  # the paths whose bodies read_object() has parsed completely
        for command_id in COMMANDS:
            if evidence.was_collected(command_id):
                self._index_responses(command_id, round_number=1)
        if evidence.was_collected(_RETIRED_PATH_COMMAND, round_number=2):
            self._index_responses(_RETIRED_PATH_COMMAND, round_number=2)

    def get(self, path: str) -> Response | None:
        """Return the response for a path such as "/hosts", or for "login", or None if it was not requested."""
        return self._by_path.get(path)

    def paths_like(self, template: str) -> dict[str, str]:
        """Return the requested paths that match a template such as "/routers/{}/routes", by the object ID in place of "{}".

        Details are only collected for a limited number of objects. If that limit was reached, the facts are marked as incomplete.
        """
        pattern = re.compile(template.format("([^/]+)"))
        matches = filter(None, map(pattern.fullmatch, self._by_path))
        responses_by_id = {match[1]: self._by_path[match[0]] for match in matches}
        detail_count = sum(response.command_id == DETAILS for response in responses_by_id.values())
        if detail_count >= _MAX_DETAILS:
            collection = template.split("/")[1]  # such as "routers"
            self._evidence.note_gap(f"{DETAILS} is limited to {_MAX_DETAILS} {collection}", DETAILS)
        return {uuid: response.path for uuid, response in responses_by_id.items()}

    def is_absent(self, path: str) -> bool:
        """Return whether the API itself has not found a path. A proxy, or a web server without the API, returns 404 too."""
        response = self._by_path.get(path)
        if response is None or response.status != NOT_FOUND:
            return False
        return read_objects(response.body.text, dict).state == TOOL_ERROR

    def read_object(self, path: str, parse: Parser[T]) -> T | None:
        """Parse the body of the response for a path, or return None if there is no usable response.

        A failed request marks the facts as incomplete, unless its status (404 or 405) means that this MidoNet release lacks the resource.
        """
        response = self._by_path.get(path)
        if response is None or response.status in NO_SUCH_LIST:
            return None
        body = response.body
        parsed = parse(body.text)
        if response.status != OK:
            self._evidence.note_gap(f"{response.command_id}: {path}: {_describe_failure(response.status, parsed)}", response.command_id)
            return None
        if parsed.state == PARSED_OK:
            self.complete_paths.add(path)
        return self._evidence.unwrap_optional(response.command_id, with_absolute_lines(parsed, body), allow_empty=False)

    def _index_responses(self, command_id: str, round_number: int) -> None:
        """Index the responses in one command's output by path, and mark the facts as incomplete if the login failed.

        The first response for a path wins. Paths of the connectivity test's own objects are skipped.
        """
        # The exit code only reflects the last request.
        text = self._evidence.text_optional(command_id, round_number, accept=None)
        if text is None:
            return
        self._evidence.note_error_line(command_id)
        text = without_codes(text)
        for path, first_line, start, end in spans(text, is_name=_is_request):
            if not path or path in self._by_path or has_test_id(path):
                continue
            # Only copy enough to cover the headers, because the body may be huge.
            head = text[start : min(end, start + _MAX_HEAD_LENGTH)]
            status, body_in_head, body_line = http_response.split(head)
            body_start = start + len(head) - len(body_in_head)
            self._by_path[path] = Response(
                command_id, path, status, command_output=text, body_span=slice(body_start, end), body_line=first_line + body_line - 1
            )
        login = self.get("login")
        if login is not None and login.status != OK:
            self._evidence.note_gap(f"{command_id}: API login failed ({login.status or 'no response'})", command_id)


def _is_request(header: str) -> bool:
    """Return whether a section header in the command's output names an API request: a path or "login"."""
    return header.startswith("/") or header == "login"


def _describe_failure(status: int | None, body: Parsed[T]) -> str:
    """Describe a failed request by the error message in its body, or else by its HTTP status."""
    if body.state == TOOL_ERROR and body.error:
        return body.error
    return f"status {status}" if status else "no response"


# Bodies


def read_objects(text: str, convert: Callable[[Record], T | None]) -> Parsed[list[T]]:
    """Parse a JSON body that holds one object or a list of objects, and convert each object in order.

    A truncated list gives its complete objects. If the body is the API's error object, the result carries its message and no data.

    Args:
        convert: Converts one JSON object, or returns None to count it as unparsed.
    """
    reader = json_text.Reader(text)
    converted: list[T] = []
    for value in reader.values():
        is_whole_body = not reader.is_in_list and not converted
        if is_whole_body and (error := _api_error(value)):
            return outcome(text, [], understood=False, unparsed=[], error=error)
        result = convert(value) if isinstance(value, dict) else None
        if result is None:
            reader.reject()
        else:
            converted.append(result)
    return list_outcome(text, converted, reader.unparsed)


def _read_single_object(text: str, convert: Callable[[Record], T | None], default: T) -> Parsed[T]:
    """Parse and convert a JSON body that must hold exactly one object; otherwise the result is a failure with `default` as its data."""
    parsed = read_objects(text, convert)
    if parsed.state not in (PARSED_OK, PARTIAL):
        return Parsed(parsed.state, default, parsed.unparsed, parsed.error)
    if len(parsed.data) != 1:
        return Parsed(NOT_UNDERSTOOD, default, parsed.unparsed or first_unparsed(text), parsed.error)
    return Parsed(parsed.state, parsed.data[0], parsed.unparsed, parsed.error)


def _api_error(json_object: Record) -> str | None:
    """Return "code: message" if a JSON object is an API error, or else None; an object with an ID is a resource, not an error."""
    message = get_str(json_object, "message")
    code = get_int(json_object, "code")
    if message is None or code is None or "id" in json_object:
        return None
    return f"{code}: {message[:200]}"


def parse_rest_hosts(text: str) -> Parsed[list[str]]:
    """Parse the body of /hosts into the hosts' UUIDs, which show which NSDB the API uses.

    A host is recognised by its "alive" field, both in Host-v2 (2015.06) and in Host-v3 (5.x):

        [{"id": "2ff0…", "name": "gateway1", "alive": true, "addresses": ["10.0.0.1"], …}]
    """
    return read_objects(text, lambda json_object: get_str(json_object, "id") if "alive" in json_object else None)


class Application(TypedDict):
    """The API's root document."""

    version: Annotated[str | None, "Version."]
    uri: Annotated[str | None, "The base URL of the API."]
    resources: Annotated[list[str], "The collections it offers."]
    templates: Annotated[list[str], "The objects it has URL templates for."]


def parse_rest_application(text: str) -> Parsed[Application]:
    """Parse the API's root document (Application-v5 and earlier) into its version and resources.

    {"uri": "http://127.0.0.1:8181/midonet-api/", "version": "v5.2", "hosts": "http://127.0.0.1:8181/midonet-api/hosts", …,
     "portTemplate": "http://127.0.0.1:8181/midonet-api/ports/{id}"}
    """
    return _read_single_object(text, _application, Application(version=None, uri=None, resources=[], templates=[]))


def _application(json_object: Record) -> Application | None:
    """Convert the API's root document, or return None if the object has neither links nor a URI.

    Every string field except "uri" and "version" is a link: to a collection ("hosts"), or a URL template ("portTemplate").
    """
    links = sorted(name for name, value in json_object.items() if isinstance(value, str) and name not in ("uri", "version"))
    if not links and "uri" not in json_object:
        return None
    return Application(
        version=get_str(json_object, "version"),
        uri=get_str(json_object, "uri"),
        resources=[name for name in links if not name.endswith("Template")],
        templates=[name[: -len("Template")] for name in links if name.endswith("Template")],
    )


class SystemState(TypedDict):
    """The system state that the API reports."""

    active: Annotated[bool | None, "No upgrade is under way."]
    writable: Annotated[bool | None, "The API accepts changes."]
    version: Annotated[str | None, "The write version."]


_STATES = {"ACTIVE": True, "UPGRADE": False}
_AVAILABILITIES = {"READWRITE": True, "READONLY": False}


def parse_rest_system_state(text: str) -> Parsed[SystemState]:
    """Parse the body of /system_state (SystemState-v2), which never changes in 5.x.

    {"state": "ACTIVE", "availability": "READWRITE", "writeVersion": "1.10", "uri": "http://…/system_state"}
    {"state": "ACTIVE", "availability": "READWRITE", "version": "5.2", "information": null}
    """
    return _read_single_object(text, _system_state, SystemState(active=None, writable=None, version=None))


def _system_state(json_object: Record) -> SystemState | None:
    """Convert the JSON object of /system_state, or return None if it has neither a state nor an availability."""
    if "state" not in json_object and "availability" not in json_object:
        return None
    return SystemState(
        active=_STATES.get(get_str(json_object, "state") or ""),
        writable=_AVAILABILITIES.get(get_str(json_object, "availability") or ""),
        version=get_str(json_object, "version") or get_str(json_object, "writeVersion"),
    )
