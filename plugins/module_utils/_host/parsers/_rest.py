# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shared code for parsing responses of MidoNet's REST API.

A body is one object or a list of objects in JSON; an error is an object too: {"code": 404, "message": "…", "violations": []}.
Both generations name fields alike; what only one of them has is None in the other. Media types tell which version of a type
an answer is of ("application/vnd.org.midonet.Port-v3+json"); the fields that are read here did not change their meaning.
"""

from __future__ import annotations

import contextlib
from typing import Any, Callable, Dict, List, Optional, Tuple, TypeVar

from . import _json
from ._json import number, word
from ._lines import first, outcome, unread
from ._parsed import OK, Parsed, Unread

T = TypeVar("T")
Record = Dict[str, Any]


def read(text: str, convert: Callable[[Record], Optional[T]]) -> Parsed[List[T]]:
    """Convert each object in a body, in order; `convert` returns None to reject one. A truncated list gives its complete objects."""
    with contextlib.suppress(ValueError):
        every: List[Any] = list(map(convert, _json.each_object(text)))
        if len(every) > 1 and None not in every:  # a single object may be an error
            return Parsed(OK, every)
    records, not_read = _records(text)
    said = _error(records)
    if said is not None:
        return outcome(text, [], False, [], said)
    found: List[T] = []
    strange: List[Unread] = []
    for record, place in records:
        one = convert(record) if isinstance(record, dict) else None
        if one is None:
            strange.append(place)
        else:
            found.append(one)
    not_read = sorted(strange + not_read, key=lambda place: (place.line, place.column))
    return outcome(text, found, bool(found) or (not not_read and bool(text.strip())), not_read)


def read_one(text: str, convert: Callable[[Record], Optional[T]], nothing: T) -> Parsed[T]:
    """Convert a body that holds a single object."""
    parsed = read(text, convert)
    if parsed.state in ("ok", "partial") and len(parsed.data) == 1:
        return Parsed(parsed.state, parsed.data[0], parsed.unread, parsed.error)
    state = "not_understood" if parsed.state in ("ok", "partial") else parsed.state
    not_read = parsed.unread or ([unread(line) for line in first(text)] if state == "not_understood" else [])
    return Parsed(state, nothing, not_read, parsed.error)


def _records(text: str) -> Tuple[List[Tuple[Any, Unread]], List[Unread]]:
    """Return the body's objects with their positions, and the parts that could not be parsed."""
    found = _json.read(text)
    records: List[Tuple[Any, Unread]] = []
    places = _json.Places(found.text)
    for document in found.documents:
        part = document.part
        if not part.is_list and document.whole:
            records.append((dict(_json.items(part)), places.at(document.begin)))
        elif part.is_list:
            records += [(member.value, places.at(member.at)) for member in part.members if not isinstance(member.value, _json.Part)]
    return records, found.unread


def _error(records: List[Tuple[Record, Unread]]) -> Optional[str]:
    """The API's error message."""
    if len(records) != 1 or not isinstance(records[0][0], dict):
        return None
    record = records[0][0]
    message, code = word(record, "message"), number(record, "code")
    if message is None or code is None or "id" in record:
        return None
    return f"{code}: {message[:200]}"


def positive(record: Record, name: str) -> Optional[int]:
    """A numeric field; None for 0 and -1, which the API uses for "not set"."""
    value = number(record, name)
    return None if value is None or value < 1 else value


def addresses(record: Record, name: str) -> List[str]:
    """A list of addresses. Up to 2015.06, host addresses have a leading slash."""
    return [address.lstrip("/") for address in ids(record, name) or []]


def truth(record: Record, name: str) -> Optional[bool]:
    """A boolean field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, bool) else None


def ids(record: Record, name: str) -> Optional[List[str]]:
    """The texts of a list; None when there is no such list."""
    value = record.get(name)
    return [entry for entry in value if isinstance(entry, str)] if isinstance(value, list) else None


def prefix(record: Record, address: str, length: str) -> Optional[str]:
    """Combine separate address and prefix length fields into a network."""
    network, bits = word(record, address), number(record, length)
    return None if network is None or bits is None else f"{network}/{bits}"
