# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a command's output into sections.

what the first command said
### inodes
what the second said
"""

from __future__ import annotations

import re
from typing import Callable, Iterable, Iterator, NamedTuple, TypeVar

from .lines import lines
from .parsed import Parsed, UnparsedLine

T = TypeVar("T")

_HEADER = re.compile(r"### (?<![^\n]### )(\S[^\n]*)")  # at the start of a line; "^" would be tried at every character


class Section(NamedTuple):
    """One part: its name ("" before the first header), the number of its first line in the whole text, and its text."""

    name: str
    first_line: int
    text: str


def sections(text: str, is_name: Callable[[str], bool] | None = None) -> list[Section]:
    """Split a text at its "### NAME" lines. The part before the first header is left out when it is empty.

    is_name  tells headers from comments of the same look in a file that was printed; without it every "### " is a header
    """
    text = without_codes(text)
    return [tuple.__new__(Section, (name, line, text[start:end])) for name, line, start, end in spans(text, is_name)]


def spans(text: str, is_name: Callable[[str], bool] | None = None) -> Iterator[tuple[str, int, int, int]]:
    """Like sections(), without copying: (name, first line, start, end) of each part of a text that has no colour codes."""
    name = ""
    start = 0
    first_line = 1
    for header in _headers(text):
        next_name = header[1].rstrip(" \t\r")
        if is_name is not None and not is_name(next_name):
            continue
        end = header.start()
        if name or start < end:
            yield name, first_line, start, end
        first_line += text.count("\n", start, end) + 1
        name = next_name
        start = min(header.end() + 1, len(text))
    if name or start < len(text):
        yield name, first_line, start, len(text)


def _headers(text: str) -> Iterable[re.Match[str]]:
    # Most texts have no header, and find() shows that faster than the regular expression.
    first_hash = text.find("#")
    return _HEADER.finditer(text, first_hash) if first_hash >= 0 else ()


def without_codes(text: str) -> str:
    """Strip ANSI codes and, from a text that has any, carriage returns."""
    if "\x1b" not in text:
        return text
    final_newline = "\n" if text.endswith("\n") else ""
    return "\n".join(line.text for line in lines(text)) + final_newline


def placed(parsed: Parsed[T], part: Section) -> Parsed[T]:
    """A section's parse result, with its unread lines renumbered from the start of the whole text."""
    if not parsed.unparsed:
        return parsed
    moved = [UnparsedLine(line.line + part.first_line - 1, line.column, line.text) for line in parsed.unparsed]
    return Parsed(parsed.state, parsed.data, moved, parsed.error)
