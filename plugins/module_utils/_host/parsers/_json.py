# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse JSON that may be truncated, preceded by a warning, or followed by another document.

[{"name":"lo","mtu":65536},{"name":"eth0","mtu":15

Documents are read member by member, so everything before a truncation is kept. Complete values become plain Python values. Incomplete
ones become a Part, which must not be used as a record: its lost fields would appear to be missing on the host. A number, name or word at
the very end may be truncated and is ignored. After an invalid byte, parsing resumes at the next recognisable member, and the damaged
record stays a Part.

NaN, infinities, absurdly large numbers and duplicate names with two scalar values become None.
"""

from __future__ import annotations

import json
import math
import re
from typing import Any, Iterator, NamedTuple

from ._parsed import Unread
from ._sections import without_codes

_BLANK = re.compile(r"[ \t\r\n]*")
# Between two members; a missing or doubled comma loses nothing.
_SEPARATOR = re.compile(r"[ \t\r\n,]*")
_COLON = re.compile(r"[ \t\r\n]*:[ \t\r\n]*")
# How a document begins, on a line of its own: not like "[detached]" or "{link}" in the text of a tool.
_DOCUMENT_START = re.compile(r"^[ \t\ufeff]*(?=\[[ \t]*(?:[\[{\]\"\r]|$)|\{[ \t]*(?:[\"}\r]|$))", re.MULTILINE)
_MAX_PREAMBLE_LENGTH = 2000
_MAX_NUMBER_LENGTH = 40
# Real documents nest a few levels deep. The limit keeps hostile input linear.
_MAX_DEPTH = 40
# The maximum number of recoveries per document.
_MAX_DAMAGES = 32
_STRING = r'"(?:[^"\\\n]|\\[^\n]){0,200}"'
_OBJECT_START = re.compile(r'\{[^\[\]{}"]{0,8}("(?:[^"\\\n]|\\[^\n]){0,200}")\s*:')
_MEMBER_NAME = re.compile(rf"{_STRING}\s*:\s*")
_BRACKET = re.compile(r"[\[\]{}]")
_LEVEL_CHANGE = {"[": 1, "{": 1, "]": -1, "}": -1}
_TOKEN = re.compile(rf"{_STRING}|[\[\]{{}}]")
_MAX_RECORD_LENGTH = 20_000
_SCALAR_MEMBER = re.compile(rf"{_STRING}\s*:\s*(?:{_STRING}|-?[0-9][0-9.eE+-]{{0,39}}|true|false|null)\s*[,}}]")
_MAX_SAMPLES = 8
_AFTER_A_NUMBER = frozenset(" \t\r\n,]}")


class Member(NamedTuple):
    """One member of an object or element of a list (name None), and where its value begins in the text without colours."""

    name: str | None
    value: Any
    offset: int


class Part(NamedTuple):
    """An incomplete list or object. A member that is itself a Part was truncated or malformed."""

    is_list: bool
    members: list[Member]


class Document(NamedTuple):
    """One document of a text. closed: it was read to its last bracket. Otherwise nothing could be read from `end` on."""

    part: Part
    begin: int
    end: int
    closed: bool
    damages: list[int]  # offsets of errors that parsing recovered from

    @property
    def whole(self) -> bool:
        """Whether all of it was read."""
        return self.closed and not self.damages


class Text(NamedTuple):
    """A text without ANSI codes, its JSON documents, and the positions of everything else: truncation, warnings, garbage."""

    text: str
    documents: list[Document]
    unread: list[Unread]

    @property
    def whole(self) -> bool:
        """Whether everything that was opened was also closed."""
        return all(document.whole for document in self.documents)


class _ObjectWithDuplicates(dict):  # type: ignore[type-arg]
    """An object in which a name comes more than once; all its members are kept."""

    __slots__ = ("pairs",)
    pairs: list[tuple[str, Any]]


def _integer(digits: str) -> int | None:
    """Parse an integer of limited length, because Python needs quadratic time for long ones."""
    return int(digits) if len(digits) <= _MAX_NUMBER_LENGTH else None


def _fraction(digits: str) -> float | None:
    value = float(digits[:400])
    return value if math.isfinite(value) else None


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Build an object. A name with two conflicting scalar values gets None."""
    members = dict(pairs)
    if len(members) == len(pairs):
        return members
    merged = _ObjectWithDuplicates()
    for name, value in pairs:
        conflicts = name in merged and merged[name] != value and not isinstance(value, (dict, list))
        merged[name] = None if conflicts else value
    merged.pairs = pairs
    return merged


_DECODER = json.JSONDecoder(
    object_pairs_hook=_object, parse_int=_integer, parse_float=_fraction, parse_constant=lambda word: None, strict=False
)


def is_json(text: str) -> bool:
    """Whether there is a document in the first lines of a text."""
    head = text[:_MAX_PREAMBLE_LENGTH]
    if "[" not in head and "{" not in head:
        return False
    return _DOCUMENT_START.search(without_codes(head)) is not None


def read(text: str) -> Text:
    """All documents of a text. Linear time; never raises."""
    text = without_codes(text)
    documents: list[Document] = []
    not_read: list[Unread] = []
    positions = Positions(text)
    offset = 0
    while True:
        next_character = _skip(_BLANK, text, offset)
        # The first document must start a line; the next may follow on the same one.
        follows_directly = documents and _opens_container(text, next_character)
        begin = next_character if follows_directly else _find_document(text, offset)
        skipped = text[next_character:begin]
        if skipped.strip(" \t\r\n\ufeff"):
            not_read.append(positions.at(next_character))
        if begin >= len(text):
            break
        document = _read_document(text, begin)
        documents.append(document)
        offset = document.end
        not_read.extend(map(positions.at, document.damages))
        if not document.closed:
            not_read.append(positions.at(offset))
            break
    return Text(text, documents, not_read)


def each_object(text: str) -> Iterator[dict[str, Any]]:
    """The objects of a flawless list, one at a time, so that a long one is never held in memory. Raises ValueError on any other text."""
    offset = 0
    separator = "["
    while text.startswith(separator, offset):
        offset += 1
        if text.startswith(" ", offset):
            offset += 1
        try:
            value, offset = _DECODER.raw_decode(text, offset)
        except RecursionError as error:
            raise ValueError("nested too deeply") from error
        if not isinstance(value, dict):
            raise ValueError("not an object")
        yield value
        separator = ","
    if not offset or text[offset:].rstrip("\r\n") != "]" or "\x1b" in text:
        raise ValueError("not a complete list")


def records(text: str) -> tuple[list[dict[str, Any]], list[Unread]]:
    """Return every complete object in the text's lists, in order, and the positions that could not be parsed.

    Empty objects are dropped.
    """
    content = read(text)
    objects: list[dict[str, Any]] = []
    unexpected: list[Unread] = []
    positions = Positions(content.text)
    for document in content.documents:
        if not document.part.is_list:
            unexpected.append(positions.at(document.begin))
            continue
        for member in document.part.members:
            if not isinstance(member.value, (dict, Part)):
                unexpected.append(positions.at(member.offset))
            elif isinstance(member.value, dict) and member.value:
                objects.append(member.value)
    return objects, in_text_order(unexpected + content.unread)


def in_text_order(not_read: list[Unread]) -> list[Unread]:
    """Sort positions by line and column."""
    return sorted(not_read, key=lambda position: (position.line, position.column))


def items(value: Any) -> Iterator[tuple[str, Any]]:
    """The members of a complete or partial object, in order and including duplicate names. Empty for other values."""
    if isinstance(value, _ObjectWithDuplicates):
        return iter(value.pairs)
    if isinstance(value, dict):
        return iter(value.items())
    if isinstance(value, Part):
        return iter([(member.name, member.value) for member in value.members if member.name is not None])
    return iter(())


def get_int(record: dict[str, Any], name: str) -> int | None:
    """An integer field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, int) and not isinstance(value, bool) else None


def get_bool(record: dict[str, Any], name: str) -> bool | None:
    """A boolean field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, bool) else None


def get_str(record: dict[str, Any], name: str) -> str | None:
    """A string field, or None if it is missing or has another type."""
    value = record.get(name)
    return value if isinstance(value, str) else None


def get_lower(record: dict[str, Any], name: str) -> str | None:
    """A string field in lower case, or None if it is missing, empty or has another type."""
    value = get_str(record, name)
    return value.lower() if value else None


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


class Positions:
    """Converts ascending offsets to lines and columns in a single pass."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._line = 1
        self._line_start = 0
        self._previous = 0

    def at(self, offset: int) -> Unread:
        """The position of an offset, which may be the end of the text."""
        offset = max(min(offset, len(self._text) - 1), 0)
        self._line += self._text.count("\n", self._previous, offset)
        self._line_start = max(self._line_start, self._text.rfind("\n", self._previous, offset) + 1)
        self._previous = offset
        excerpt = self._text[offset : offset + 80].partition("\n")[0]
        return Unread(self._line, offset - self._line_start + 1, excerpt)


def _skip(pattern: re.Pattern[str], text: str, offset: int) -> int:
    """The offset after the pattern if it matches there, otherwise the same offset."""
    match = pattern.match(text, offset)
    return match.end() if match else offset


def _opens_container(text: str, offset: int) -> bool:
    return text.startswith(("[", "{"), offset)


def _find_document(text: str, offset: int) -> int:
    """The offset of the next document that starts a line, or the end of the text."""
    start = _DOCUMENT_START.search(text, offset)
    return start.end() if start else len(text)


class _Stop(NamedTuple):
    """Where reading the members of a list or object stopped."""

    offset: int
    closed: bool = False  # the offset is just after the closing bracket
    name: str | None = None  # of the member whose value could not be read


class _ResumePoint(NamedTuple):
    """Where to continue after a syntax error, and the index of the open list or object that continues there."""

    offset: int
    level: int


def _read_document(text: str, begin: int) -> Document:
    """Read a document member by member, and descend into the members that do not decode as a whole."""
    root = Part(text[begin] == "[", [])
    open_parts = [root]
    damages: list[int] = []
    offset = begin + 1
    while open_parts:
        current = open_parts[-1]
        stop = _read_members(text, offset, current)
        offset = stop.offset
        expects_value = current.is_list or stop.name is not None
        if stop.closed:
            open_parts.pop()
        elif expects_value and _opens_container(text, offset):
            if len(open_parts) >= _MAX_DEPTH:
                break
            child = Part(text[offset] == "[", [])
            current.members.append(Member(stop.name, child, offset))
            open_parts.append(child)
            offset += 1
        else:
            _reopen_last_object(current)
            resume = _find_resume_point(text, offset, open_parts) if len(damages) < _MAX_DAMAGES else None
            if resume is None:
                break
            damages.append(offset)
            offset = resume.offset
            del open_parts[resume.level + 1 :]
    return Document(root, begin, end=offset, closed=not open_parts, damages=damages)


def _read_members(text: str, offset: int, container: Part) -> _Stop:
    """Add complete members to a list or object, up to its closing bracket or the first member that does not decode."""
    closer = "]" if container.is_list else "}"
    while True:
        offset = _skip(_SEPARATOR if container.members else _BLANK, text, offset)
        if text.startswith(closer, offset):
            return _Stop(offset + 1, closed=True)
        name = None
        value_start = offset
        if not container.is_list:
            label = _decode_name(text, offset)
            if label is None:
                return _Stop(offset)
            name, value_start = label
        decoded = _decode_value(text, value_start)
        if decoded is None:
            return _Stop(value_start if _opens_container(text, value_start) else offset, name=name)
        value, offset = decoded
        container.members.append(Member(name, value, value_start))


def _decode_name(text: str, offset: int) -> tuple[str, int] | None:
    """The member name at this offset, and the offset after its colon."""
    decoded = _decode_value(text, offset) if text.startswith('"', offset) else None
    if decoded is None:
        return None
    name, end = decoded
    colon = _COLON.match(text, end)
    return (name, colon.end()) if colon else None


def _decode_value(text: str, offset: int) -> tuple[Any, int] | None:
    """The complete value at this offset, and the offset after it."""
    try:
        value, end = _DECODER.raw_decode(text, offset)
    except (ValueError, RecursionError):
        return None
    # A number may have lost its last digits. Values with a closing delimiter are complete.
    if text[end - 1] not in '}]"' and text[end : end + 1] not in _AFTER_A_NUMBER:
        return None
    if isinstance(value, (dict, list)):
        _prune(value)
    return value, end


def _prune(value: dict[str, Any] | list[Any]) -> None:
    """Empty values that are nested too deeply, so that recursive callers don't overflow the stack."""
    containers: list[Any] = [value]
    for _depth in range(_MAX_DEPTH):
        containers = _containers_inside(containers)
        if not containers:
            return
    for container in containers:
        container.clear()


def _containers_inside(containers: list[Any]) -> list[Any]:
    nested = []
    for container in containers:
        children = container.values() if isinstance(container, dict) else container
        nested += [child for child in children if isinstance(child, (dict, list))]
    return nested


def _reopen_last_object(container: Part) -> None:
    """Reopen an object that a stray bracket closed, which shows as member names (strings) after it in a list."""
    if not container.is_list:
        return
    members = container.members
    first_name = len(members)
    while first_name > 0 and isinstance(members[first_name - 1].value, str):
        first_name -= 1
    if not 0 < first_name < len(members):
        return
    closed_early = members[first_name - 1]
    if isinstance(closed_early.value, dict):
        reopened = Part(False, [Member(name, value, closed_early.offset) for name, value in items(closed_early.value)])
        members[first_name - 1 :] = [Member(None, reopened, closed_early.offset)]


def _find_resume_point(text: str, offset: int, open_parts: list[Part]) -> _ResumePoint | None:
    """Find where to resume after a syntax error.

    Brackets decide, unless a bracket is the error. In that case, resume at the next scalar member of the same object if no bracket
    precedes it, or else at the first text that starts like the records already read.
    """
    # An object in place of a name may be the next record.
    search_from = offset if _opens_container(text, offset) else offset + 1
    return (
        _resume_by_brackets(text, offset, open_parts)
        or _resume_at_scalar_member(text, search_from, open_parts)
        or _resume_at_similar_record(text, search_from, open_parts)
    )


def _resume_by_brackets(text: str, offset: int, open_parts: list[Part]) -> _ResumePoint | None:
    """Find the next member or list entry by counting brackets; None if brackets or quotes are unbalanced."""
    level = lowest_level = len(open_parts) - 1
    offset = _skip(_MEMBER_NAME, text, offset)
    if offset >= len(text) or text[offset] in '[]{}":':
        return None
    for token in _TOKEN.finditer(text, offset, offset + _MAX_RECORD_LENGTH):
        # What was closed and opened again is another list or object.
        if level == lowest_level:
            member_start = _OBJECT_START if open_parts[level].is_list else _MEMBER_NAME
            if member_start.match(text, token.start()):
                return _ResumePoint(token.start(), level)
        level += _LEVEL_CHANGE.get(token.group(), 0)
        lowest_level = min(lowest_level, level)
        if lowest_level < 0:
            break
    return None


def _resume_at_scalar_member(text: str, offset: int, open_parts: list[Part]) -> _ResumePoint | None:
    bracket = _BRACKET.search(text, offset)
    if open_parts[-1].is_list or bracket is None:
        return None
    member = _SCALAR_MEMBER.search(text, offset, bracket.end())
    return _ResumePoint(member.start(), len(open_parts) - 1) if member else None


def _resume_at_similar_record(text: str, offset: int, open_parts: list[Part]) -> _ResumePoint | None:
    patterns = [_record_start_pattern(text, part) for part in open_parts]
    # A pattern that two levels share does not tell them apart.
    alternatives = [f"(?P<level_{level}>{pattern})" for level, pattern in enumerate(patterns) if pattern and patterns.count(pattern) == 1]
    if not alternatives:
        return None
    match = re.compile("|".join(alternatives)).search(text, offset)
    if match is None or match.lastgroup is None:
        return None
    level = int(match.lastgroup[len("level_") :])
    return _ResumePoint(_skip(_BLANK, text, match.start()), level)


def _record_start_pattern(text: str, container: Part) -> str:
    """A regular expression for how the records in a list or object begin; empty if it holds something else, or nothing."""
    patterns: list[str] = []
    for member in (*container.members[:_MAX_SAMPLES], *container.members[-1:]):
        if not isinstance(member.value, (dict, list, Part)):
            return ""
        pattern = _member_start_pattern(text, member)
        if pattern and pattern not in patterns:
            patterns.append(pattern)
    return "|".join(patterns)


def _member_start_pattern(text: str, member: Member) -> str | None:
    """A regular expression for members that begin like this one: with the same brackets, first name and indentation."""
    is_list = text[member.offset] == "["
    object_offset = _skip(_BLANK, text, member.offset + 1) if is_list else member.offset
    first_name = _OBJECT_START.match(text, object_offset)
    if first_name is None:
        return None
    pattern = r"\{\s*" + re.escape(first_name.group(1)) + r"\s*:"
    if is_list:
        pattern = r"\[\s*" + pattern
    if member.name is not None:
        pattern = rf"{_STRING}\s*:\s*{pattern}"
    # Pretty-printed documents show the depth by their indentation.
    indentation = _indentation(text, member)
    return pattern if indentation is None else rf"(?<=\n){indentation}{pattern}"


def _indentation(text: str, member: Member) -> str | None:
    """The white space before a member that starts its line; None if it does not."""
    line_start = text.rfind("\n", max(0, member.offset - _MAX_PREAMBLE_LENGTH), member.offset) + 1
    if not line_start:
        return None
    indentation_end = _skip(_BLANK, text, line_start)
    value_start = indentation_end if member.name is None else _skip(_MEMBER_NAME, text, indentation_end)
    return text[line_start:indentation_end] if value_start == member.offset else None
