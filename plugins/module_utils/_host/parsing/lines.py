# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a tool's output into lines without terminal control codes, and build the result of a line-based parser."""

from __future__ import annotations

import re
from itertools import count, islice, repeat
from typing import Callable, Iterator, NamedTuple, TypeVar

from .errors import TRACEBACK, error_message
from .parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed, UnparsedLine

T = TypeVar("T")

# Colours and cursor movements (CSI), and window titles (OSC). mm-dpctl 5.x colours errors even without a terminal, and interactive
# midonet-cli toggles bracketed paste around each response.
_ANSI = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_MAX_QUOTE_LENGTH = 300
MAX_ERROR_LENGTH = 300
_MAX_FOREIGN_LINES = 20  # lines to report as unparsed when the whole text is rejected


class Line(NamedTuple):
    """One line of a tool's output.

    Attributes:
        number: The line number, counted from 1.
        text: The line without its newline.
        terminated: The line ended with a newline. A last line without one may be truncated, so don't trust a number at its end.
    """

    number: int
    text: str
    terminated: bool


def strip_ansi(text: str) -> str:
    """Remove ANSI escape codes, such as colours and cursor movements, from a text."""
    return _ANSI.sub("", text) if "\x1b" in text else text


def lines(text: str) -> list[Line]:
    """Split a text into numbered lines, removing ANSI codes and trailing carriage returns.

    Unlike str.splitlines(), this splits at line feeds only, because the kernel allows a form feed in a port name.
    """
    pieces = strip_ansi(text).split("\n")
    if "\r" in text:
        pieces = [piece.rstrip("\r") for piece in pieces]
    last = pieces.pop()  # empty if the text ends with a newline
    # Line(number, piece, True), without a Python call for each line.
    result = list(map(tuple.__new__, repeat(Line), zip(count(1), pieces, repeat(True))))
    if last:
        result.append(Line(len(pieces) + 1, last, terminated=False))
    return result


def nonblank(text: str) -> Iterator[tuple[Line, str]]:
    """Yield (line, stripped text) for each line that is not blank."""
    for line in lines(text):
        stripped = line.text.strip()
        if stripped:
            yield line, stripped


def unparsed_line(line: Line, column: int | None = None) -> UnparsedLine:
    """Build the report for a line that a parser did not understand.

    Args:
        column: Where parsing failed, counted from 1. Defaults to the first non-blank character.
    """
    if column is None:
        column = len(line.text) - len(line.text.lstrip()) + 1
    return UnparsedLine(line.number, column, line.text[:_MAX_QUOTE_LENGTH])


def first_unparsed(text: str, limit: int = 1) -> list[UnparsedLine]:
    """Return the first `limit` non-blank lines as unparsed lines, to show a sample of a text that was not understood."""
    return [unparsed_line(line) for line, _stripped in islice(nonblank(text), limit)]


class Scan:
    """A parser's helper that collects the problems found in one text and then builds the parser's result.

    Attributes:
        unparsed: The lines that were not understood.
        error: The first error message that the tool printed, or None.
        truncated: The text ends in the middle of a line or record.
    """

    def __init__(self, text: str) -> None:
        self.text = text
        self.unparsed: list[UnparsedLine] = []
        self.error: str | None = None
        self.truncated = False

    def complete_lines(self, reject_truncated: bool = True) -> Iterator[tuple[Line, str]]:
        """Yield (line, stripped text) for each non-blank line that ends with a newline.

        A last line without a newline is skipped and marks the text as truncated. It is also recorded as unparsed, unless `reject_truncated`
        is False.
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
        """Record a line as unparsed, optionally with the column (counted from 1) at which parsing failed."""
        self.unparsed.append(unparsed_line(line, column))

    def reject_all(self) -> None:
        """Replace the unparsed lines with the text's first lines, because the text is not the expected output at all."""
        self.unparsed = first_unparsed(self.text, _MAX_FOREIGN_LINES)

    def note_error(self, message: str) -> None:
        """Record an error message that the tool printed, unless an earlier one is already recorded."""
        if self.error is None:
            self.error = message[:MAX_ERROR_LENGTH]

    def result(self, data: T, understood: bool, incomplete: bool = False) -> Parsed[T]:
        """Build the parser's result from the parsed data and the problems recorded so far.

        Args:
            understood: The parser recognised something other than an error message.
            incomplete: A part that the tool always prints is missing, so the result is at best partial.
        """
        return outcome(self.text, data, understood, self.unparsed, self.error, self.truncated or incomplete)

    def table_result(self, rows: list[T], has_heading: bool) -> Parsed[list[T]]:
        """Build the result of a table parser. A heading with nothing below it is a valid, empty table."""
        is_empty_table = has_heading and not self.unparsed
        return self.result(rows, understood=bool(rows) or is_empty_table)


def each_line(text: str, read: Callable[[str], T | None]) -> Parsed[list[T]]:
    """Parse a text that has one record on each line.

    Blank lines are skipped. A last line without a newline may be truncated, so it is rejected.

    Args:
        read: Converts a stripped line to a record, or returns None to reject the line.
    """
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
    """Build the result of parsing a JSON list. An empty list is valid as long as no text was left unparsed."""
    return outcome(text, records, understood=bool(records) or not unparsed, unparsed=unparsed)


def outcome(
    text: str, data: T, understood: bool, unparsed: list[UnparsedLine], error: str | None = None, truncated: bool = False
) -> Parsed[T]:
    """Build a parser's result and determine its state: ok, partial, empty, tool_error or not_understood.

    Args:
        text: The parser's whole input.
        understood: The parser recognised something other than an error message.
        error: An error message that the tool printed, if the parser found one.
        truncated: The text ends in the middle of a record, which is therefore missing from `data`.
    """
    if not understood:
        return _failed_outcome(text, data, unparsed, error)
    if _is_blank(text):
        return Parsed(EMPTY, data, unparsed, error)
    is_partial = unparsed or truncated or error is not None
    return Parsed(PARTIAL if is_partial else OK, data, unparsed, error)


def _failed_outcome(text: str, data: T, unparsed: list[UnparsedLine], error: str | None) -> Parsed[T]:
    """Build the result for a text in which the parser recognised nothing: empty, tool_error or not_understood.

    If the parser found no error message, or only the heading of a Python traceback, the text is searched for a common one, such as "command
    not found". The lines of such an error do not count as unparsed.
    """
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
