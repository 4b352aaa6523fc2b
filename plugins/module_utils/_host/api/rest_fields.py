# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shared code for parsing responses of MidoNet's REST API.

A body is one object or a list of objects in JSON; an error is an object too: {"code": 404, "message": "…", "violations": []}.
Both generations name fields alike; what only one of them has is None in the other. Media types tell which version of a type
an answer is of ("application/vnd.org.midonet.Port-v3+json"); the fields that are read here did not change their meaning.
"""

from __future__ import annotations

from typing import Any, Callable, Dict, TypeVar

from ..parsing import json_text
from ..parsing.json_text import get_int, get_str
from ..parsing.lines import first_unread, list_outcome, outcome
from ..parsing.parsed import NOT_UNDERSTOOD, OK, PARTIAL, Parsed

T = TypeVar("T")
Record = Dict[str, Any]


def read(text: str, convert: Callable[[Record], T | None]) -> Parsed[list[T]]:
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
    return list_outcome(text, converted, reader.unread)


def read_one(text: str, convert: Callable[[Record], T | None], default: T) -> Parsed[T]:
    """Convert a body that holds a single object."""
    parsed = read(text, convert)
    if parsed.state not in (OK, PARTIAL):
        return Parsed(parsed.state, default, parsed.unread, parsed.error)
    if len(parsed.data) != 1:
        return Parsed(NOT_UNDERSTOOD, default, parsed.unread or first_unread(text), parsed.error)
    return Parsed(parsed.state, parsed.data[0], parsed.unread, parsed.error)


def _api_error(record: Record) -> str | None:
    """The API's error message, if the body is one."""
    message = get_str(record, "message")
    code = get_int(record, "code")
    if message is None or code is None or "id" in record:
        return None
    return f"{code}: {message[:200]}"
