# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a command's output into sections at its "### NAME" header lines.

Example:
    output of the first tool
    ### inodes
    output of the second tool
"""

from __future__ import annotations

import re
from typing import Callable, Iterable, Iterator, NamedTuple, TypeVar

from .lines import lines
from .parsed import Parsed, UnparsedLine

T = TypeVar("T")

_HEADER = re.compile(r"### (?<![^\n]### )(\S[^\n]*)")  # at the start of a line; "^" would be tried at every character


class Section(NamedTuple):
    """One section of a command's output.

    Attributes:
        name: The name in its header; "" for the text before the first header.
        first_line: The number of its first line within the whole output, counted from 1.
        text: Its content, without the header.
    """

    name: str
    first_line: int
    text: str


def sections(text: str, is_name: Callable[[str], bool] | None = None) -> list[Section]:
    """Split a text at its "### NAME" header lines. Text before the first header, if any, is a section named "".

    Args:
        is_name: Decides whether NAME is a real header, since a printed file may contain comments that look the same. By default, every "###
            " line is a header.
    """
    text = without_codes(text)
    # A faster way to call Section(name, line, text).
    return [tuple.__new__(Section, (name, line, text[start:end])) for name, line, start, end in spans(text, is_name)]


def spans(text: str, is_name: Callable[[str], bool] | None = None) -> Iterator[tuple[str, int, int, int]]:
    """Yield (name, first line number, start offset, end offset) for each "### NAME" section, without copying its text.

    The text must be free of ANSI codes. Text before the first header, if any, has the name "". If `is_name` is given, only the names that
    it accepts start a section.
    """
    name = ""
    start = 0
    first_line = 1
    for header in _find_headers(text):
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


def _find_headers(text: str) -> Iterable[re.Match[str]]:
    """Find the "### NAME" lines of a text. Group 1 of each match is the name."""
    # Most texts have no header, and find() shows that faster than the regular expression.
    first_hash = text.find("#")
    return _HEADER.finditer(text, first_hash) if first_hash >= 0 else ()


def without_codes(text: str) -> str:
    """Remove ANSI codes and trailing carriage returns from a text. A text without ANSI codes is returned unchanged."""
    if "\x1b" not in text:
        return text
    final_newline = "\n" if text.endswith("\n") else ""
    return "\n".join(line.text for line in lines(text)) + final_newline


def with_absolute_lines(parsed: Parsed[T], section: Section) -> Parsed[T]:
    """Return a section's parse result with its unparsed lines renumbered from the start of the whole output."""
    if not parsed.unparsed:
        return parsed
    renumbered = [UnparsedLine(line.line + section.first_line - 1, line.column, line.text) for line in parsed.unparsed]
    return Parsed(parsed.state, parsed.data, renumbered, parsed.error)
