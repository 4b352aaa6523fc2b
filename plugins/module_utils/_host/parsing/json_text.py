# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the objects in JSON that may be cut off, preceded by a warning, or followed by another document.

[{"name":"lo","mtu":65536},{"name":"eth0","mtu":15

A list is read element by element, so those before a cut are kept. Nothing is repaired: all from the first damaged element on is unread.
NaN, infinities, absurdly large numbers and a name with two different values become None.
"""

from __future__ import annotations

import json
import math
import re
from typing import Any, Iterator

from .parsed import UnparsedLine
from .sections import without_codes

_BLANK = re.compile(r"[ \t\r\n\ufeff]*")
# How a document begins, on a line of its own: not like "[detached]" or "{link}" in the text of a tool.
_DOCUMENT_START = re.compile(r"^[ \t\ufeff]*(?=\[[ \t]*(?:[\[{\]\"\r]|$)|\{[ \t]*(?:[\"}\r]|$))", re.MULTILINE)
_MAX_PREAMBLE_LENGTH = 2000
_MAX_NUMBER_LENGTH = 40
_MAX_DEPTH = 40


def _integer(digits: str) -> int | None:
    """Parse an integer of limited length, because Python needs quadratic time for long ones."""
    return int(digits) if len(digits) <= _MAX_NUMBER_LENGTH else None


def _fraction(digits: str) -> float | None:
    value = float(digits[:400])
    return value if math.isfinite(value) else None


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) == len(pairs):
        return members
    ambiguous = [name for name, value in pairs if members[name] != value]
    return {**members, **dict.fromkeys(ambiguous)}


_DECODER = json.JSONDecoder(
    object_pairs_hook=_object, parse_int=_integer, parse_float=_fraction, parse_constant=lambda word: None, strict=False
)


def is_json(text: str) -> bool:
    """Whether there is a document in the first lines of a text."""
    head = text[:_MAX_PREAMBLE_LENGTH]
    if "[" not in head and "{" not in head:
        return False
    return _DOCUMENT_START.search(without_codes(head)) is not None


class Reader:
    """Reads a text once, in linear time. `unread` grows as it goes."""

    def __init__(self, text: str) -> None:
        self.unparsed: list[UnparsedLine] = []
        self.is_in_list = False  # whether the last value is an element, and not a whole document
        self._text = without_codes(text)
        self._positions = _Positions(self._text)
        self._offset = 0
        self._value_start = 0

    def values(self) -> Iterator[Any]:
        """Each document, or its elements if it is a list. A long list is never held in memory. Never raises."""
        self._skip_to_document()
        try:
            while self._peek():
                self.is_in_list = self._take("[")
                yield from self._elements() if self.is_in_list else [self._decode()]
                self._skip_between_documents()
        except (ValueError, RecursionError):
            self.unparsed.append(self._positions.at(self._offset))

    def reject(self) -> None:
        """Count the last value as unread."""
        self.unparsed.append(self._positions.at(self._value_start))

    def _elements(self) -> Iterator[Any]:
        if self._take("]"):
            return
        yield self._decode()
        while self._take(","):
            yield self._decode()
        if not self._take("]"):
            raise ValueError("the list is not closed")

    def _decode(self) -> Any:
        self._value_start = self._offset = _after_blanks(self._text, self._offset)
        value, self._offset = _DECODER.raw_decode(self._text, self._offset)
        return value

    def _peek(self) -> str:
        """Move to the next character that is not blank, and return it; empty at the end."""
        self._offset = _after_blanks(self._text, self._offset)
        return self._text[self._offset : self._offset + 1]

    def _take(self, character: str) -> bool:
        if self._peek() != character:
            return False
        self._offset += 1
        return True

    def _skip_between_documents(self) -> None:
        """Unlike the first document, a further one need not start a line."""
        if self._peek() not in ("[", "{"):
            self._skip_to_document()

    def _skip_to_document(self) -> None:
        """Move to the next document that starts a line, or to the end. Text on the way is unread."""
        document = _DOCUMENT_START.search(self._text, self._offset)
        next_character = _after_blanks(self._text, self._offset)
        self._offset = document.end() if document else len(self._text)
        if next_character < self._offset:
            self.unparsed.append(self._positions.at(next_character))


def records(text: str) -> tuple[list[dict[str, Any]], list[UnparsedLine]]:
    """Every complete object in the text's lists, in order, and the positions of everything else. Empty objects are dropped."""
    reader = Reader(text)
    objects = []
    for value in reader.values():
        if not (reader.is_in_list and isinstance(value, dict)) or _is_too_deep(value):
            reader.reject()
        elif value:
            objects.append(value)
    return objects, reader.unparsed


def _is_too_deep(record: dict[str, Any]) -> bool:
    """Whether an object nests deeper than any real one. It could overflow the stack of a caller that prints it."""
    level: list[Any] = [record]
    for _depth in range(_MAX_DEPTH):
        contents = (container.values() if isinstance(container, dict) else container for container in level)
        level = [child for children in contents for child in children if isinstance(child, (dict, list))]
        if not level:
            return False
    return True


def unreadable(text: str) -> list[UnparsedLine]:
    """The positions at which a text is not JSON."""
    reader = Reader(text)
    for _value in reader.values():
        pass
    return reader.unparsed


def get_int(record: dict[str, Any], name: str) -> int | None:
    """An integer field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, int) and not isinstance(value, bool) else None


def get_str(record: dict[str, Any], name: str) -> str | None:
    """A string field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, str) else None


def get_object(record: dict[str, Any], name: str) -> dict[str, Any]:
    """An object field; empty if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, dict) else {}


def _get_list(record: dict[str, Any], name: str) -> list[Any]:
    value = record.get(name)
    return value if isinstance(value, list) else []


def get_objects(record: dict[str, Any], name: str) -> list[dict[str, Any]]:
    """The objects in a list field."""
    return [element for element in _get_list(record, name) if isinstance(element, dict)]


def get_strings(record: dict[str, Any], name: str) -> list[str]:
    """The strings in a list field."""
    return [element for element in _get_list(record, name) if isinstance(element, str)]


class _Positions:
    """Converts ascending offsets to lines and columns in a single pass."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._line = 1
        self._line_start = 0
        self._previous = 0

    def at(self, offset: int) -> UnparsedLine:
        """The position of an offset, which may be the end of the text."""
        offset = max(min(offset, len(self._text) - 1), 0)
        self._line += self._text.count("\n", self._previous, offset)
        self._line_start = max(self._line_start, self._text.rfind("\n", self._previous, offset) + 1)
        self._previous = offset
        excerpt = self._text[offset : offset + 80].partition("\n")[0]
        return UnparsedLine(self._line, offset - self._line_start + 1, excerpt)


def _after_blanks(text: str, offset: int) -> int:
    blanks = _BLANK.match(text, offset)
    return blanks.end() if blanks else offset
