# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shared code for parsing responses of MidoNet's REST API.

A body is one object or a list of objects in JSON; an error is an object too: {"code": 404, "message": "…", "violations": []}.
Both generations name fields alike; what only one of them has is None in the other. Media types tell which version of a type
an answer is of ("application/vnd.org.midonet.Port-v3+json"); the fields that are read here did not change their meaning.
"""

from __future__ import annotations

import contextlib
from typing import Any, Callable, Dict, NamedTuple, TypeVar

from . import _json
from ._json import get_int, get_str, get_strings
from ._lines import first_unread, list_outcome, outcome
from ._parsed import NOT_UNDERSTOOD, OK, PARTIAL, Parsed, Unread

T = TypeVar("T")
Record = Dict[str, Any]


class _Element(NamedTuple):
    """A value in a response body. It should be an object."""

    value: Any
    position: Unread


def read(text: str, convert: Callable[[Record], T | None]) -> Parsed[list[T]]:
    """Convert each object in a body, in order; `convert` returns None to reject one. A truncated list gives its complete objects."""
    if text.strip() == "[]":
        return Parsed(OK, [])
    with contextlib.suppress(ValueError):
        streamed: list[Any] = list(map(convert, _json.each_object(text)))
        may_be_error = len(streamed) == 1 and '"message"' in text
        if None not in streamed and not may_be_error:
            return Parsed(OK, streamed)
    content = _json.read(text)
    elements = _elements(content)
    error = _api_error(elements)
    if error is not None:
        return outcome(text, [], False, [], error)
    converted: list[T] = []
    rejected: list[Unread] = []
    for element in elements:
        result = convert(element.value) if isinstance(element.value, dict) else None
        if result is None:
            rejected.append(element.position)
        else:
            converted.append(result)
    return list_outcome(text, converted, _json.in_text_order(rejected + content.unread))


def read_one(text: str, convert: Callable[[Record], T | None], default: T) -> Parsed[T]:
    """Convert a body that holds a single object."""
    parsed = read(text, convert)
    if parsed.state not in (OK, PARTIAL):
        return Parsed(parsed.state, default, parsed.unread, parsed.error)
    if len(parsed.data) != 1:
        return Parsed(NOT_UNDERSTOOD, default, parsed.unread or first_unread(text), parsed.error)
    return Parsed(parsed.state, parsed.data[0], parsed.unread, parsed.error)


def _elements(content: _json.Text) -> list[_Element]:
    """The body's single object, or the complete elements of its list."""
    elements: list[_Element] = []
    positions = _json.Positions(content.text)
    for document in content.documents:
        if document.part.is_list:
            complete = [member for member in document.part.members if not isinstance(member.value, _json.Part)]
            elements += [_Element(member.value, positions.at(member.offset)) for member in complete]
        elif document.whole:
            elements.append(_Element(dict(_json.items(document.part)), positions.at(document.begin)))
    return elements


def _api_error(elements: list[_Element]) -> str | None:
    """The API's error message, if the body is one."""
    if len(elements) != 1 or not isinstance(elements[0].value, dict):
        return None
    record = elements[0].value
    message = get_str(record, "message")
    code = get_int(record, "code")
    if message is None or code is None or "id" in record:
        return None
    return f"{code}: {message[:200]}"


def positive(record: Record, name: str) -> int | None:
    """A numeric field; None for 0 and -1, which the API uses for "not set"."""
    value = get_int(record, name)
    return None if value is None or value < 1 else value


def addresses(record: Record, name: str) -> list[str]:
    """A list of addresses. Up to 2015.06, host addresses have a leading slash."""
    return [address.lstrip("/") for address in get_strings(record, name)]


def prefix(record: Record, address_field: str, length_field: str) -> str | None:
    """Combine separate address and prefix length fields into a network."""
    address = get_str(record, address_field)
    length = get_int(record, length_field)
    if address is None or length is None:
        return None
    return f"{address}/{length}"
