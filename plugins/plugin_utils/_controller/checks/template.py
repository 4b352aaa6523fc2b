# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Messages of checks: text with expressions in braces, checked when the check is loaded. PRIVATE to the collection.

``"{name} has MTU {mtu}, its zone mostly {common_mtu}"``; a field may be any expression and may carry a format
(``{used_ratio:.0%}``). The format ``words`` writes what links, file systems and ports are for as people say it
(``{used_for:words}``), and ``duration`` writes seconds in the fitting unit. A missing value is written as "unknown".

A message can also be a list of whole sentences. The first one whose ``when`` holds and whose values are all known is used; the last
one is the fallback. In a remedy, backticks mark a command to paste.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from string import Formatter
from typing import Any, NamedTuple

from ..model import duration
from ..texts import t, term
from .errors import ExpressionError
from .expression import Expression, Frame, Scope, compile_condition, compile_value

WORDS_FORMAT = "words"
DURATION_FORMAT = "duration"


class _Sentence(NamedTuple):
    """pieces: literal text, each followed by an expression with its format, or by nothing."""

    when: Expression | None
    pieces: tuple[tuple[str, Expression | None, str], ...]


@dataclass(frozen=True)
class Template:
    """A compiled message. text is the source of all its sentences and conditions."""

    text: str
    sentences: tuple[_Sentence, ...]
    has_commands: bool = False

    def render(self, frame: Frame) -> str:
        """The first sentence that applies. The values it reads are recorded in frame."""
        for when, pieces in self.sentences:
            if when is None or when.run(frame):
                values = [expression.run(frame) if expression else "" for _literal, expression, _spec in pieces]
                if None not in values:
                    break
        text = ""
        for (literal, expression, spec), value in zip(pieces, values, strict=True):
            text += literal
            if not expression:
                continue
            in_command = self.has_commands and text.count("`") % 2
            written = _written(value, spec)
            if self.has_commands and written:
                # Values come from hosts and tenants: they must not start a command, or be more than one word of it.
                written = written.replace("`", "'")
                written = shlex.quote(written) if in_command else written
            text += written
        return text


def compile_template(source: str | Sequence[str | Mapping[str, str]], scope: Scope, has_commands: bool = False) -> Template:
    """Raises ExpressionError for an unknown field, a format that does not fit it, or a list without a fallback."""
    entries = [source] if isinstance(source, str) else source
    pairs = [("", one) if isinstance(one, str) else (one["when"], one["text"]) for one in entries]
    if pairs[-1][0]:
        raise ExpressionError('the last sentence is the fallback and cannot have "when"')
    sentences = tuple(_Sentence(compile_condition(when, scope) if when else None, _pieces(text, scope)) for when, text in pairs)
    return Template(" ".join(part for pair in pairs for part in pair if part), sentences, has_commands)


def _pieces(text: str, scope: Scope) -> tuple[tuple[str, Expression | None, str], ...]:
    pieces: list[tuple[str, Expression | None, str]] = []
    try:
        parsed = list(Formatter().parse(" ".join(text.split())))
    except ValueError as error:
        raise ExpressionError(f"cannot be read: {error}") from None
    for literal, source, spec, conversion in parsed:
        if source is None:
            pieces.append((literal, None, ""))
            continue
        if not source or conversion:
            raise ExpressionError("a field in braces is an expression, without !conversion")
        expression = compile_value(source, scope)
        _try_format(source, spec or "", expression.types)
        pieces.append((literal, expression, spec or ""))
    return tuple(pieces)


def _try_format(source: str, spec: str, types: frozenset[str]) -> None:
    if not spec or spec == WORDS_FORMAT or (spec == DURATION_FORMAT and types & {"number", "integer"}):
        return
    if re.search(r"\d{3}", spec):
        raise ExpressionError(f"the width and precision of {source} must be below 100")
    try:
        format(1.5 if "number" in types else "", spec)
    except ValueError:
        raise ExpressionError(f'the format "{spec}" does not fit {source}') from None


def _written(value: Any, spec: str) -> str:
    """Format a value."""
    if value is None:
        return t("word.unknown")
    if isinstance(value, bool):
        return t("word.yes" if value else "word.no")
    if isinstance(value, (list, tuple)):
        words = [_written(one, spec) for one in value]
        if spec == WORDS_FORMAT and len(words) > 1:
            return t("word.and", first=", ".join(words[:-1]), last=words[-1])
        return ", ".join(words) or t("word.none")
    if spec == WORDS_FORMAT:
        return _printable(term(value))
    if spec == DURATION_FORMAT:
        return duration(value)
    if spec:
        return format(value, spec)
    return f"{value:g}" if isinstance(value, float) else _printable(str(value))


def _printable(text: str) -> str:
    """Evidence is hostile: what would move a terminal's cursor becomes a mark."""
    return text if text.isprintable() else "".join(one if one.isprintable() else "\ufffd" for one in text)
