# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse JSON that may be truncated, preceded by a warning, or followed by another document.

A list is parsed element by element, so a truncated list still yields its complete elements:

    [{"name":"lo","mtu":65536},{"name":"eth0","mtu":15

Nothing is repaired: everything from the first damaged element on is left unparsed. NaN, infinities and absurdly large numbers become None,
and so does the value of a key that occurs twice with different values.
"""

from __future__ import annotations

import json
import math
import re
from typing import Any, Iterator

from .parsed import UnparsedLine
from .sections import without_codes

_BLANK = re.compile(r"[ \t\r\n\ufeff]*")
# A line that starts a JSON document. Plain text in brackets, such as "[detached]" or "{link}", does not match.
_DOCUMENT_START = re.compile(r"^[ \t\ufeff]*(?=\[[ \t]*(?:[\[{\]\"\r]|$)|\{[ \t]*(?:[\"}\r]|$))", re.MULTILINE)
_MAX_PREAMBLE_LENGTH = 2000
_MAX_NUMBER_LENGTH = 40
_MAX_DEPTH = 40


def _parse_int(digits: str) -> int | None:
    """Parse a JSON integer, or return None if it is absurdly long: Python needs quadratic time to convert long integers."""
    return int(digits) if len(digits) <= _MAX_NUMBER_LENGTH else None


def _parse_float(digits: str) -> float | None:
    """Parse a JSON floating-point number from its first 400 characters, or return None if it overflows to infinity."""
    value = float(digits[:400])
    return value if math.isfinite(value) else None


def _build_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Build a dict from a JSON object's (key, value) pairs, with None for a key that is repeated with different values."""
    members = dict(pairs)
    if len(members) == len(pairs):
        return members
    ambiguous = [name for name, value in pairs if members[name] != value]
    return {**members, **dict.fromkeys(ambiguous)}


_DECODER = json.JSONDecoder(
    object_pairs_hook=_build_object, parse_int=_parse_int, parse_float=_parse_float, parse_constant=lambda word: None, strict=False
)


def is_json(text: str) -> bool:
    """Return whether a JSON list or object starts a line within the first 2000 characters of the text."""
    head = text[:_MAX_PREAMBLE_LENGTH]
    if "[" not in head and "{" not in head:
        return False
    return _DOCUMENT_START.search(without_codes(head)) is not None


class Reader:
    """A tolerant JSON parser that makes one pass over a text, in linear time.

    Attributes:
        unparsed: The positions of the text that was skipped or rejected so far.
        is_in_list: True if the value last yielded is an element of a top-level list, False if it is a whole document.
    """

    def __init__(self, text: str) -> None:
        self.unparsed: list[UnparsedLine] = []
        self.is_in_list = False
        self._text = without_codes(text)
        self._positions = _Positions(self._text)
        self._offset = 0
        self._value_start = 0

    def values(self) -> Iterator[Any]:
        """Yield each JSON document in the text or, if the document is a list, each of its elements.

        A long list is therefore never held in memory. Malformed JSON does not raise: it ends the iteration, and its position is added to
        `unparsed`.
        """
        self._skip_to_document()
        try:
            while self._peek():
                self.is_in_list = self._consume("[")
                if self.is_in_list:
                    yield from self._list_elements()
                else:
                    yield self._decode()
                self._skip_between_documents()
        except (ValueError, RecursionError):
            self.unparsed.append(self._positions.at(self._offset))

    def reject(self) -> None:
        """Add the position of the value last yielded to `unparsed`, because the caller cannot use that value."""
        self.unparsed.append(self._positions.at(self._value_start))

    def _list_elements(self) -> Iterator[Any]:
        """Yield the elements of the list whose "[" was just consumed. Raise ValueError if the list is malformed or truncated."""
        if self._consume("]"):
            return
        yield self._decode()
        while self._consume(","):
            yield self._decode()
        if not self._consume("]"):
            raise ValueError("the list is not closed")

    def _decode(self) -> Any:
        """Decode the next JSON value and move past it. Raise ValueError if it is malformed."""
        self._value_start = self._offset = _skip_whitespace(self._text, self._offset)
        value, self._offset = _DECODER.raw_decode(self._text, self._offset)
        return value

    def _peek(self) -> str:
        """Skip whitespace and return the next character without consuming it, or "" at the end of the text."""
        self._offset = _skip_whitespace(self._text, self._offset)
        return self._text[self._offset : self._offset + 1]

    def _consume(self, character: str) -> bool:
        """Move past the next non-blank character if it is the expected one, and return whether it was."""
        if self._peek() != character:
            return False
        self._offset += 1
        return True

    def _skip_between_documents(self) -> None:
        """Move from the end of one document to the start of the next, which may follow directly on the same line."""
        if self._peek() not in ("[", "{"):
            self._skip_to_document()

    def _skip_to_document(self) -> None:
        """Move to the next document that starts a line, or to the end, and record any skipped text as unparsed."""
        document = _DOCUMENT_START.search(self._text, self._offset)
        next_character = _skip_whitespace(self._text, self._offset)
        self._offset = document.end() if document else len(self._text)
        if next_character < self._offset:
            self.unparsed.append(self._positions.at(next_character))


def records(text: str) -> tuple[list[dict[str, Any]], list[UnparsedLine]]:
    """Parse the objects in the text's top-level JSON lists.

    Returns:
        The complete, non-empty objects in order, and the positions of anything unexpected: plain text, malformed JSON, and values that are
        outside a list, are not objects or nest too deeply.
    """
    reader = Reader(text)
    objects = []
    for value in reader.values():
        if not reader.is_in_list or not isinstance(value, dict) or _is_too_deep(value):
            reader.reject()
        elif value:
            objects.append(value)
    return objects, reader.unparsed


def _is_too_deep(json_object: dict[str, Any]) -> bool:
    """Return whether a JSON object nests more deeply than any real output does.

    Such an object could overflow the stack of a caller that prints it, so it is examined level by level, without recursion.
    """
    level: list[Any] = [json_object]
    for _depth in range(_MAX_DEPTH):
        next_level = []
        for container in level:
            children = container.values() if isinstance(container, dict) else container
            next_level += [child for child in children if isinstance(child, (dict, list))]
        if not next_level:
            return False
        level = next_level
    return True


def unreadable(text: str) -> list[UnparsedLine]:
    """Return the positions at which the text is not valid JSON; an empty list if all of it is."""
    reader = Reader(text)
    for _value in reader.values():
        pass
    return reader.unparsed


def get_int(json_object: dict[str, Any], name: str) -> int | None:
    """Return an integer field of a JSON object, or None if the field is missing or has another type."""
    value = json_object.get(name)
    return value if isinstance(value, int) and not isinstance(value, bool) else None


def get_str(json_object: dict[str, Any], name: str) -> str | None:
    """Return a string field of a JSON object, or None if the field is missing or has another type."""
    value = json_object.get(name)
    return value if isinstance(value, str) else None


def get_object(json_object: dict[str, Any], name: str) -> dict[str, Any]:
    """Return a nested object of a JSON object, or {} if the field is missing or has another type."""
    value = json_object.get(name)
    return value if isinstance(value, dict) else {}


def _get_list(json_object: dict[str, Any], name: str) -> list[Any]:
    value = json_object.get(name)
    return value if isinstance(value, list) else []


def get_objects(json_object: dict[str, Any], name: str) -> list[dict[str, Any]]:
    """Return the objects in a list field, skipping other elements; [] if the field is missing or is not a list."""
    return [element for element in _get_list(json_object, name) if isinstance(element, dict)]


def get_strings(json_object: dict[str, Any], name: str) -> list[str]:
    """Return the strings in a list field, skipping other elements; [] if the field is missing or is not a list."""
    return [element for element in _get_list(json_object, name) if isinstance(element, str)]


class _Positions:
    """A converter from character offsets to lines and columns that scans the text only once."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._line = 1
        self._line_start = 0
        self._previous_offset = 0

    def at(self, offset: int) -> UnparsedLine:
        """Return the line, the column and a short excerpt of the text at a character offset.

        Offsets must be passed in ascending order, because counting resumes at the previous one. The end of the text is reported as its last
        character.
        """
        offset = max(min(offset, len(self._text) - 1), 0)
        self._line += self._text.count("\n", self._previous_offset, offset)
        self._line_start = max(self._line_start, self._text.rfind("\n", self._previous_offset, offset) + 1)
        self._previous_offset = offset
        excerpt = self._text[offset : offset + 80].partition("\n")[0]
        return UnparsedLine(self._line, offset - self._line_start + 1, excerpt)


def _skip_whitespace(text: str, offset: int) -> int:
    """Return the first offset, from `offset` on, that holds neither whitespace nor a byte order mark."""
    blanks = _BLANK.match(text, offset)
    return blanks.end() if blanks else offset
