# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile and render the messages and remedies of checks, which are texts with expressions in braces.

An example is ``"{name} has MTU {mtu}, its zone mostly {common_mtu}"``. The expressions are validated when the check is loaded, and a
missing value is rendered as "unknown". An expression can have a Python format (``{used_ratio:.0%}``) or one of these:

- ``words`` gives the everyday term for what a link, file system or port is used for (``{used_for:words}``).
- ``duration`` formats seconds in a suitable unit.
- ``aside`` adds a semicolon and a clause, or nothing if the clause is empty.
- ``remedy`` inserts a fact that is a complete remedy, with its commands already quoted (``{fix:remedy}``).

A text can also be a list of alternative sentences. The first one whose ``when`` is true and whose values are all known is used, and the
last one is the fallback. In a remedy, backticks mark a command to paste.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from string import Formatter
from typing import Any

from msgspec import Struct

from ..check_files.definition import Sentence, Sentences
from ..model import duration
from ..texts import term
from ..texts.shell import REMEDY_FORMAT, with_value
from .errors import ExpressionError
from .expression import Expression, Frame, Scope, compile_condition, compile_value

WORDS_FORMAT = "words"
DURATION_FORMAT = "duration"
ASIDE_FORMAT = "aside"


class _Piece(Struct, frozen=True):
    """Literal text, and the field in braces that follows it, if there is one."""

    literal: str
    expression: Expression | None = None
    spec: str = ""


class _Sentence(Struct, frozen=True):
    """One alternative of a template, with the condition for using it, if there is one."""

    when: Expression | None
    pieces: tuple[_Piece, ...]

    def values(self, frame: Frame) -> list[Any]:
        """Evaluate the expression of each piece. A piece that is only literal text gives "", and a missing value gives None."""
        return [piece.expression.run(frame) if piece.expression else "" for piece in self.pieces]


class Template(Struct, frozen=True):
    """A compiled message or remedy. With `has_commands`, the inserted values are made safe to paste into a shell."""

    sentences: tuple[_Sentence, ...]
    has_commands: bool = False

    def render(self, frame: Frame) -> str:
        """Render the first sentence whose condition is true and whose values are all known, or else the last sentence.

        The values that are read are recorded in the frame.
        """
        *alternatives, fallback = self.sentences
        for sentence in alternatives:
            if sentence.when and not sentence.when.run(frame):
                continue
            values = sentence.values(frame)
            if None not in values:
                return self._fill_in(sentence, values)
        return self._fill_in(fallback, fallback.values(frame))

    def _fill_in(self, sentence: _Sentence, values: Sequence[Any]) -> str:
        """Join the sentence's literal text with the formatted values, of which there is one for each piece.

        In a remedy, a value after an odd number of backticks is inside a command, and is shell-quoted. A value with the format `remedy` has
        been quoted already.
        """
        text = ""
        for piece, value in zip(sentence.pieces, values, strict=True):
            text += piece.literal
            if piece.expression is None:
                continue
            formatted = _format_value(value, piece.spec)
            needs_quoting = self.has_commands and formatted and piece.spec != REMEDY_FORMAT
            text = with_value(text, formatted) if needs_quoting else text + formatted
        return text


def compile_template(source: Sentences, scope: Scope, has_commands: bool = False) -> Template:
    """Compile a message or remedy, given as one text or as a list of alternative sentences.

    Args:
        has_commands: Whether backticks mark commands, in which values must be shell-quoted.

    Raises:
        ExpressionError: For an invalid expression, a format that does not suit its value, or a list without a fallback.
    """
    entries = [source] if isinstance(source, str) else source
    alternatives = [Sentence(when="", text=entry) if isinstance(entry, str) else entry for entry in entries]
    if alternatives[-1].when:
        raise ExpressionError('the last sentence is the fallback and cannot have "when"')

    sentences = []
    for alternative in alternatives:
        when = compile_condition(alternative.when, scope) if alternative.when else None
        sentences.append(_Sentence(when, _compile_pieces(alternative.text, scope)))
    return Template(tuple(sentences), has_commands)


def _compile_pieces(text: str, scope: Scope) -> tuple[_Piece, ...]:
    """Split a text such as "MTU is {mtu}" into literal parts and compiled expressions, with its whitespace collapsed."""
    try:
        parsed = list(Formatter().parse(" ".join(text.split())))
    except ValueError as error:
        raise ExpressionError(f"cannot be read: {error}") from None

    pieces = []
    for literal, source, spec, conversion in parsed:
        if source is None:
            pieces.append(_Piece(literal))
            continue
        if not source or conversion:
            raise ExpressionError("a field in braces is an expression, without !conversion")
        expression = compile_value(source, scope)
        piece = _Piece(literal, expression, spec or "")
        _validate_format(source, piece.spec, expression.types)
        pieces.append(piece)
    return tuple(pieces)


def _validate_format(source: str, spec: str, types: frozenset[str]) -> None:
    """Raise ExpressionError if the format in ``{source:spec}`` is too wide, or does not suit an expression of these JSON types."""
    is_number = "number" in types
    if spec in ("", WORDS_FORMAT, REMEDY_FORMAT, ASIDE_FORMAT):
        return
    if spec == DURATION_FORMAT and is_number:
        return
    has_three_digit_number = re.search(r"\d{3}", spec)
    if has_three_digit_number:
        raise ExpressionError(f"the width and precision of {source} must be below 100")
    example = 1.5 if is_number else ""
    try:
        format(example, spec)
    except ValueError:
        raise ExpressionError(f'the format "{spec}" does not fit {source}') from None


def _format_value(value: Any, spec: str) -> str:
    """Format a value for a message. `spec` is the text after the colon in the braces: a Python format, a *_FORMAT, or empty."""
    if value is None:
        return "unknown"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, (list, tuple)):
        return _format_list(value, spec)
    if spec == WORDS_FORMAT:
        return _printable(term(value))
    if spec == ASIDE_FORMAT:
        return _printable(f"; {value}") if value else ""
    if spec == DURATION_FORMAT:
        return duration(value)
    if spec and spec != REMEDY_FORMAT:
        return _printable(format(value, spec))
    return f"{value:g}" if isinstance(value, float) else _printable(str(value))


def _format_list(values: Sequence[Any], spec: str) -> str:
    """Format a list as "a, b, c", or as "a, b and c" with the format `words`. An empty list gives "none"."""
    words = [_format_value(value, spec) for value in values]
    if spec == WORDS_FORMAT and len(words) > 1:
        return f"{', '.join(words[:-1])} and {words[-1]}"
    return ", ".join(words) or "none"


def _printable(text: str) -> str:
    """Replace unprintable characters, because text from hosts is untrusted and control characters could move a terminal's cursor."""
    if text.isprintable():
        return text
    return "".join(character if character.isprintable() else "\ufffd" for character in text)
