# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Messages of checks: text with expressions in braces, checked when the check is loaded.

``"{name} has MTU {mtu}, its zone mostly {common_mtu}"``; a field may be any expression and may carry a format
(``{used_ratio:.0%}``). The format ``words`` writes what links, file systems and ports are for as people say it
(``{used_for:words}``), and ``duration`` writes seconds in the fitting unit. ``aside`` writes a semicolon and a clause, or nothing
if the clause is empty. A missing value is written as "unknown".

A message can also be a list of whole sentences. The first one whose ``when`` holds and whose values are all known is used; the last
one is the fallback. In a remedy, backticks mark a command to paste. ``{fix:remedy}`` inserts a fact that is a whole remedy, with
its commands already quoted.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from string import Formatter
from typing import Any

from msgspec import Struct

from ..check_files.definition import Sentence, Sentences
from ..model import duration
from ..texts import t, term
from .errors import ExpressionError
from .expression import Expression, Frame, Scope, compile_condition, compile_value

WORDS_FORMAT = "words"
DURATION_FORMAT = "duration"
REMEDY_FORMAT = "remedy"
ASIDE_FORMAT = "aside"


class _Piece(Struct, frozen=True):
    """Literal text, and the field in braces that follows it, if there is one."""

    literal: str
    expression: Expression | None = None
    spec: str = ""


class _Sentence(Struct, frozen=True):
    when: Expression | None
    pieces: tuple[_Piece, ...]

    def values(self, frame: Frame) -> list[Any]:
        return [piece.expression.run(frame) if piece.expression else "" for piece in self.pieces]


class Template(Struct, frozen=True):
    """A compiled message."""

    sentences: tuple[_Sentence, ...]
    has_commands: bool = False

    def render(self, frame: Frame) -> str:
        """The first sentence that applies. The values it reads are recorded in frame."""
        *alternatives, fallback = self.sentences
        for sentence in alternatives:
            if sentence.when and not sentence.when.run(frame):
                continue
            values = sentence.values(frame)
            if None not in values:
                return self._fill_in(sentence, values)
        return self._fill_in(fallback, fallback.values(frame))

    def _fill_in(self, sentence: _Sentence, values: Sequence[Any]) -> str:
        text = ""
        for piece, value in zip(sentence.pieces, values, strict=True):
            text += piece.literal
            if piece.expression is None:
                continue
            formatted = _format_value(value, piece.spec)
            if self.has_commands and formatted and piece.spec != REMEDY_FORMAT:
                formatted = _safe_to_paste(formatted, in_command=text.count("`") % 2 == 1)
            text += formatted
        return text


def _safe_to_paste(value: str, in_command: bool) -> str:
    """Replace a value's backticks, which would mark a command, and shell-quote it inside one. Values come from hosts and tenants."""
    value = value.replace("`", "'")
    return shlex.quote(value) if in_command else value


def compile_template(source: Sentences, scope: Scope, has_commands: bool = False) -> Template:
    """Raises ExpressionError for an unknown field, a format that does not fit it, or a list without a fallback."""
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
    is_number = "number" in types
    if spec in ("", WORDS_FORMAT, REMEDY_FORMAT, ASIDE_FORMAT):
        return
    if spec == DURATION_FORMAT and is_number:
        return
    if re.search(r"\d{3}", spec):
        raise ExpressionError(f"the width and precision of {source} must be below 100")
    example = 1.5 if is_number else ""
    try:
        format(example, spec)
    except ValueError:
        raise ExpressionError(f'the format "{spec}" does not fit {source}') from None


def _format_value(value: Any, spec: str) -> str:
    if value is None:
        return t("word.unknown")
    if isinstance(value, bool):
        return t("word.yes" if value else "word.no")
    if isinstance(value, (list, tuple)):
        return _format_list(value, spec)
    if spec == WORDS_FORMAT:
        return _printable(term(value))
    if spec == ASIDE_FORMAT:
        return _printable(f"; {value}") if value else ""
    if spec == DURATION_FORMAT:
        return duration(value)
    if spec and spec != REMEDY_FORMAT:
        return format(value, spec)
    return f"{value:g}" if isinstance(value, float) else _printable(str(value))


def _format_list(values: Sequence[Any], spec: str) -> str:
    words = [_format_value(value, spec) for value in values]
    if spec == WORDS_FORMAT and len(words) > 1:
        return t("word.and", first=", ".join(words[:-1]), last=words[-1])
    return ", ".join(words) or t("word.none")


def _printable(text: str) -> str:
    """Evidence is hostile: control characters, which could move a terminal's cursor, are replaced."""
    if text.isprintable():
        return text
    return "".join(character if character.isprintable() else "\ufffd" for character in text)
