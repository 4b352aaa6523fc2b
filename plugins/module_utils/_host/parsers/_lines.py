# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a tool's output into lines, without terminal control codes."""

from __future__ import annotations

import re
from itertools import count, repeat
from typing import Callable, List, NamedTuple, Optional, Tuple, TypeVar

from ._errors import TRACEBACK, complaint
from ._parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed, Unread

T = TypeVar("T")

# Colours and cursor movements (CSI), and window titles (OSC). mm-dpctl 5.x colours errors even without a terminal, and interactive
# midonet-cli toggles bracketed paste around each answer.
_ANSI = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_LONGEST_QUOTE = 300


class Line(NamedTuple):
    """A line's number (from 1), its text without the newline, and whether it had a newline.

    An unterminated last line may be truncated, so don't trust a number at its end.
    """

    number: int
    text: str
    terminated: bool


def plain(text: str) -> str:
    """The text without ANSI codes."""
    return _ANSI.sub("", text) if "\x1b" in text else text


def lines(text: str) -> List[Line]:
    """Split at line feeds only (a kernel's port name may hold a form feed), without carriage returns and ANSI codes."""
    pieces = plain(text).split("\n")
    if "\r" in text:
        pieces = [piece.rstrip("\r") for piece in pieces]
    last = pieces.pop()
    # Line(number, piece, True), without a Python call for each line.
    result = list(map(tuple.__new__, repeat(Line), zip(count(1), pieces, repeat(True))))
    if last:
        result.append(Line(len(pieces) + 1, last, False))
    return result


def nonblank(text: str) -> List[Tuple[Line, str]]:
    """Each line that is not blank, together with its stripped text."""
    return [(line, stripped) for line in lines(text) if (stripped := line.text.strip())]


def each_line(text: str, read: Callable[[str], Optional[T]]) -> Parsed[List[T]]:
    """Parse one record per line. `read` gets the stripped line and returns None to reject it. An unterminated line is rejected too."""
    found, not_read = [], []
    pieces = plain(text).split("\n")
    for number, piece in enumerate(pieces, 1):
        if not (stripped := piece.strip()):
            continue
        record = read(stripped) if number < len(pieces) else None
        if record is None:
            not_read.append(unread(Line(number, piece.rstrip("\r"), number < len(pieces))))
        else:
            found.append(record)
    return outcome(text, found, bool(found), not_read)


def first(text: str) -> List[Line]:
    """The first non-blank line as a list, or an empty list."""
    return next(([line] for line in lines(text) if line.text.strip()), [])


def unread(line: Line, column: Optional[int] = None) -> Unread:
    """An unparsed line. The column defaults to its first non-blank character."""
    if column is None:
        column = len(line.text) - len(line.text.lstrip()) + 1
    return Unread(line.number, column, line.text[:_LONGEST_QUOTE])


def outcome(text: str, data: T, anything: bool, not_read: List[Unread], error: Optional[str] = None, cut: bool = False) -> Parsed[T]:
    """Build a parser's result and determine its state.

    anything  something was understood besides errors
    error     the tool's own message; looked for in a text of which nothing was understood, whose lines are then not unread
    cut       the text ends inside a record, which data therefore does not hold
    """
    if anything and not not_read and error is None and not cut and text[:1] > " ":
        return Parsed(OK, data, not_read)
    if not anything and (error is None or error == TRACEBACK):
        error = complaint(plain(text)) or error
        not_read = [] if error else not_read
    if not plain(text).strip():
        state = EMPTY
    elif error is not None and not anything:
        state = TOOL_ERROR
    elif not anything:
        state = NOT_UNDERSTOOD
        not_read = not_read or [unread(line) for line in first(text)]
    elif not_read or cut or error is not None:
        state = PARTIAL
    else:
        state = OK
    return Parsed(state, data, not_read, error)
