# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a tool's output into lines, without terminal control codes."""

from __future__ import annotations

import re
from itertools import count, islice, repeat
from typing import Callable, Iterator, NamedTuple, TypeVar

from .errors import TRACEBACK, error_message
from .parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed, UnparsedLine

T = TypeVar("T")

# Colours and cursor movements (CSI), and window titles (OSC). mm-dpctl 5.x colours errors even without a terminal, and interactive
# midonet-cli toggles bracketed paste around each answer.
_ANSI = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_MAX_QUOTE_LENGTH = 300
MAX_ERROR_LENGTH = 300
_MAX_FOREIGN_LINES = 20


class Line(NamedTuple):
    """A line's number (from 1), its text without the newline, and whether it had a newline.

    An unterminated last line may be truncated, so don't trust a number at its end.
    """

    number: int
    text: str
    terminated: bool


def strip_ansi(text: str) -> str:
    """The text without ANSI codes."""
    return _ANSI.sub("", text) if "\x1b" in text else text


def lines(text: str) -> list[Line]:
    """Split at line feeds only (a kernel's port name may hold a form feed), without carriage returns and ANSI codes."""
    pieces = strip_ansi(text).split("\n")
    if "\r" in text:
        pieces = [piece.rstrip("\r") for piece in pieces]
    last = pieces.pop()
    # Line(number, piece, True), without a Python call for each line.
    result = list(map(tuple.__new__, repeat(Line), zip(count(1), pieces, repeat(True))))
    if last:
        result.append(Line(len(pieces) + 1, last, False))
    return result


def nonblank(text: str) -> Iterator[tuple[Line, str]]:
    """Each line that is not blank, together with its stripped text."""
    for line in lines(text):
        stripped = line.text.strip()
        if stripped:
            yield line, stripped


def unparsed_line(line: Line, column: int | None = None) -> UnparsedLine:
    """An unparsed line. The column defaults to its first non-blank character."""
    if column is None:
        column = len(line.text) - len(line.text.lstrip()) + 1
    return UnparsedLine(line.number, column, line.text[:_MAX_QUOTE_LENGTH])


def first_unparsed(text: str, limit: int = 1) -> list[UnparsedLine]:
    """The first non-blank lines, marked as unparsed."""
    return [unparsed_line(line) for line, _stripped in islice(nonblank(text), limit)]


class Scan:
    """One pass over a tool's output. It collects what goes wrong on the way, and builds the parser's result."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.unparsed: list[UnparsedLine] = []
        self.error: str | None = None
        self.truncated = False

    def complete_lines(self, reject_truncated: bool = True) -> Iterator[tuple[Line, str]]:
        """Each non-blank line that ends with a newline, together with its stripped text.

        An unterminated last line marks the text as truncated. It also counts as unread, unless reject_truncated is False.
        """
        for line in lines(self.text):
            stripped = line.text.strip()
            if not stripped:
                continue
            if line.terminated:
                yield line, stripped
                continue
            self.truncated = True
            if reject_truncated:
                self.reject(line)

    def reject(self, line: Line, column: int | None = None) -> None:
        """Count a line as unread."""
        self.unparsed.append(unparsed_line(line, column))

    def reject_all(self) -> None:
        """Count the text as unread from its start, because it turned out not to be this tool's."""
        self.unparsed = first_unparsed(self.text, _MAX_FOREIGN_LINES)

    def note_error(self, message: str) -> None:
        """Keep the tool's first error message."""
        if self.error is None:
            self.error = message[:MAX_ERROR_LENGTH]

    def result(self, data: T, understood: bool, incomplete: bool = False) -> Parsed[T]:
        """The parser's result. `incomplete` says that something is missing which the tool always prints."""
        return outcome(self.text, data, understood, self.unparsed, self.error, self.truncated or incomplete)

    def table_result(self, rows: list[T], has_heading: bool) -> Parsed[list[T]]:
        """The result for a table. A heading with nothing below it is a valid empty table."""
        is_empty_table = has_heading and not self.unparsed
        return self.result(rows, understood=bool(rows) or is_empty_table)


def each_line(text: str, read: Callable[[str], T | None]) -> Parsed[list[T]]:
    """Parse one record per line. `read` gets the stripped line and returns None to reject it. An unterminated line is rejected too."""
    scan = Scan(text)
    records = []
    for line, stripped in scan.complete_lines():
        record = read(stripped)
        if record is None:
            scan.reject(line)
        else:
            records.append(record)
    return scan.result(records, understood=bool(records))


def list_outcome(text: str, records: list[T], unparsed: list[UnparsedLine]) -> Parsed[list[T]]:
    """The result for a JSON list. An empty list is valid if nothing was left unread."""
    return outcome(text, records, understood=bool(records) or not unparsed, unparsed=unparsed)


def outcome(
    text: str, data: T, understood: bool, unparsed: list[UnparsedLine], error: str | None = None, truncated: bool = False
) -> Parsed[T]:
    """Build a parser's result and determine its state.

    understood  something other than an error message was understood
    error       the tool's own message
    truncated   the text ends inside a record, which data therefore does not hold
    """
    if not understood:
        return _failure(text, data, unparsed, error)
    if _is_blank(text):
        return Parsed(EMPTY, data, unparsed, error)
    is_partial = unparsed or truncated or error is not None
    return Parsed(PARTIAL if is_partial else OK, data, unparsed, error)


def _failure(text: str, data: T, unparsed: list[UnparsedLine], error: str | None) -> Parsed[T]:
    """The result for a text of which nothing was understood. If it is a common error message, its lines do not count as unread."""
    if error in (None, TRACEBACK):
        error = error_message(strip_ansi(text)) or error
        if error:
            unparsed = []
    if _is_blank(text):
        return Parsed(EMPTY, data, unparsed, error)
    if error is not None:
        return Parsed(TOOL_ERROR, data, unparsed, error)
    return Parsed(NOT_UNDERSTOOD, data, unparsed or first_unparsed(text))


def _is_blank(text: str) -> bool:
    text = strip_ansi(text)
    return not text or text.isspace()
