# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result type of every parser."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Generic, TypeVar, cast

T = TypeVar("T")

OK = "ok"
PARTIAL = "partial"
EMPTY = "empty"
TOOL_ERROR = "tool_error"
NOT_UNDERSTOOD = "not_understood"


def blank(typed_dict: type[T]) -> T:
    """Create an instance of a TypedDict class with None in every field."""
    return cast(T, dict.fromkeys(typed_dict.__annotations__))


@dataclass(frozen=True)
class UnparsedLine:
    """A line that the parser did not understand, with its place in the text (both counted from 1)."""

    line: int
    column: int
    text: str


@dataclass
class Parsed(Generic[T]):
    """The result of parsing one text.

    Attributes:
        state: "ok" if every line was understood; "partial" if some lines were not, the text ends early or it also contains an error
            message; "empty" if it is only whitespace; "tool_error" if the tool printed an error instead of its output; "not_understood" if
            nothing could be parsed.
        data: The parsed data. If nothing was parsed, this is the empty value of its type.
        unparsed: The lines that were not understood.
        error: The tool's error message, or None.
    """

    state: str
    data: T
    unparsed: list[UnparsedLine] = field(default_factory=list)
    error: str | None = None
