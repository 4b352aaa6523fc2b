# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the HOCON output of mn-conf (2015.03 and newer).

    agent {                                        agent.loggers.root = "INFO"
        loggers {
            # the level of everything else
            root="INFO"
        }
        midolman {
            bgp_holdtime="180s"
        }
    }
    zookeeper.zookeeper_hosts="10.0.0.1:2181"

Only the syntax that mn-conf prints is supported: objects, lists, quoted and unquoted strings, numbers and comments.
"""

from __future__ import annotations

import math
import re
from typing import Any, NamedTuple

from ..parsing.errors import error_message
from ..parsing.lines import outcome, strip_ansi
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed, UnparsedLine

# Real configurations nest five levels deep.
_MAX_DEPTH = 32
_TOKEN = re.compile(
    r"(?P<blank>[ \t\r]+)|(?P<comment>(?:#|//)[^\n]*)|(?P<newline>\n)"
    r'|(?P<triple>""".{0,100000}?""")|(?P<string>"(?:[^"\\\n]|\\.){0,100000}")|(?P<sign>[{}\[\]=:,])|(?P<plain>[^\s{}\[\]=:,#"]+)',
    re.DOTALL,
)
_INTEGER = re.compile(r"-?[0-9]{1,19}")
_DECIMAL = re.compile(r"-?[0-9]{1,17}(?:\.[0-9]{1,17})?(?:[eE][+-]?[0-9]{1,3})?")
_KEYWORDS = {"true": True, "false": False, "null": None}
_ESCAPE = re.compile(r'\\(["\\/bfnrt]|u[0-9a-fA-F]{4})')
_ESCAPES = {'"': '"', "\\": "\\", "/": "/", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t"}


class _Token(NamedTuple):
    """A HOCON token, with its character offset in the text."""

    kind: str  # the name of a group in _TOKEN, or "end"
    text: str
    offset: int

    @property
    def is_name(self) -> bool:
        """Whether the token can be part of a setting's name."""
        return self.kind in ("plain", "string")

    @property
    def is_quoted(self) -> bool:
        return self.kind in ("string", "triple")

    @property
    def is_separator(self) -> bool:
        """Whether the token separates two settings or list elements."""
        return self.kind == "newline" or self.text == ","

    @property
    def is_part_of_value(self) -> bool:
        """Whether the token can be part of a scalar value, which may contain ":" and "=" even without quotes."""
        return self.is_quoted or self.kind == "plain" or self.text in (":", "=")


class _SyntaxError(ValueError):
    """A syntax error, with its offset."""

    def __init__(self, offset: int) -> None:
        super().__init__("not a configuration")
        self.offset = offset


@memoised
def parse(text: str) -> Parsed[dict[str, Any]]:
    """Parse mn-conf's HOCON output into its values by dotted name, such as "agent.loggers.root".

    Lists stay lists, and an empty configuration gives {}. If the text is truncated or has a syntax error, the complete values before that
    point are returned as a partial result.
    """
    text = strip_ansi(text)
    error = error_message(text, ("[mn-conf]",))
    if error:
        return outcome(text, {}, understood=False, unparsed=[], error=error)
    reader = _Reader(text)
    unparsed: list[UnparsedLine] = []
    try:
        reader.read()
    except _SyntaxError as problem:
        unparsed.append(_unparsed_line_at(text, problem.offset))
    complete = text.endswith("\n") or reader.ends_with_outermost_brace
    understood = bool(reader.values) or reader.has_complete_object
    return outcome(text, reader.values, understood, unparsed, truncated=not complete)


class _Reader:
    """A HOCON parser that collects the settings in `values`, by dotted name."""

    def __init__(self, text: str) -> None:
        self.values: dict[str, Any] = {}
        self.has_complete_object = False  # whether a complete object was read, even an empty one
        self.ends_with_outermost_brace = False
        self._text = text
        self._offset = 0
        self._path: list[str] = []  # the parts of the current object's dotted name
        self._enclosing_path_lengths: list[int] = []  # for each open brace, the length of the path outside it

    def read(self) -> None:
        """Read all settings into `values`, whether or not the whole text is enclosed in braces.

        Raises:
            _SyntaxError: The text is invalid, or ends inside an object.
        """
        while True:
            token = self._next_token()
            is_inside_object = bool(self._enclosing_path_lengths)
            if token.kind == "end" and not is_inside_object:
                return
            if token.is_separator:
                continue
            if token.is_name:
                self._read_member(token)
            elif token.text == "{" and not is_inside_object and not self.values:
                self._open_object(names=[])  # the optional brace around the whole text
            elif token.text == "}" and is_inside_object:
                self._close_object()
            else:
                raise self._unexpected(token)

    def _next_token(self) -> _Token:
        """Consume and return the next token, skipping spaces and comments; its kind is "end" once the text is exhausted."""
        while self._offset < len(self._text):
            match = _TOKEN.match(self._text, self._offset)
            if match is None:
                raise _SyntaxError(self._offset)
            self._offset = match.end()
            kind = match.lastgroup or ""
            if kind not in ("blank", "comment"):
                return _Token(kind, match.group(), match.start())
        return _Token("end", "", len(self._text))

    def _put_back(self, token: _Token) -> None:
        """Rewind to the start of the token, so that it is read again."""
        self._offset = token.offset

    def _unexpected(self, token: _Token) -> _SyntaxError:
        """Return the syntax error for an unexpected token, pointing at the last character if the text ended too soon."""
        return _SyntaxError(min(token.offset, len(self._text) - 1))

    def _open_object(self, names: list[str]) -> None:
        """Enter an object after its "{", adding the parts of its dotted name to the current path."""
        self._enclosing_path_lengths.append(len(self._path))
        self._path += names

    def _close_object(self) -> None:
        """Leave the innermost object after its "}", restoring the path of the enclosing one."""
        enclosing_length = self._enclosing_path_lengths.pop()
        del self._path[enclosing_length:]
        self.has_complete_object = True
        self.ends_with_outermost_brace = not self._enclosing_path_lengths

    def _read_member(self, first_token: _Token) -> None:
        """Read a setting ("name = value") or the start of an object ("name {" or "name = {"), given the name's first token."""
        names = self._read_name(first_token)
        if len(self._path) + len(names) > _MAX_DEPTH:
            raise _SyntaxError(first_token.offset)
        operator = self._next_token()
        if operator.text not in ("{", "=", ":"):
            raise _SyntaxError(operator.offset)
        if operator.text == "{" or self._consume_opening_brace():
            self._open_object(names)
        else:
            self._read_value(".".join([*self._path, *names]))
        self.ends_with_outermost_brace = False

    def _read_name(self, token: _Token) -> list[str]:
        """Consume the dotted name that starts with `token`, and return its parts; a dot inside quotes does not split."""
        names: list[str] = []
        while token.is_name:
            if token.is_quoted:
                names.append(_unquote(token.text))
            else:
                names.extend(filter(None, token.text.split(".")))
            token = self._next_token()
        self._put_back(token)
        return names

    def _consume_opening_brace(self) -> bool:
        """Consume a "{" if it comes next, on this or a later line, and return whether it did."""
        start = self._offset
        token = self._next_token()
        while token.kind == "newline":
            token = self._next_token()
        if token.text != "{":
            self._offset = start
        return token.text == "{"

    def _read_value(self, name: str) -> None:
        """Read a list or a scalar value, and store it under the dotted `name`.

        A scalar that runs into the end of the text may be truncated, so it is dropped.
        """
        tokens, terminator = self._read_scalar_tokens()
        if terminator.text == "[" and not tokens:
            self.values[name] = self._read_list()
        elif terminator.is_separator or terminator.text == "}":
            self.values[name] = _scalar(tokens)
            self._put_back(terminator)
        elif terminator.kind != "end":
            raise self._unexpected(terminator)

    def _read_list(self) -> list[Any]:
        """Consume a list whose "[" has been read, and return its scalar elements."""
        elements: list[Any] = []
        while True:
            tokens, terminator = self._read_scalar_tokens()
            if not terminator.is_separator and terminator.text != "]":
                # Lists of objects do not occur in MidoNet's configuration.
                raise self._unexpected(terminator)
            if tokens:
                elements.append(_scalar(tokens))
            if terminator.text == "]":
                return elements

    def _read_scalar_tokens(self) -> tuple[list[_Token], _Token]:
        """Consume one scalar value, and return (its tokens, the token that ended it)."""
        tokens = []
        token = self._next_token()
        while token.is_part_of_value:
            tokens.append(token)
            token = self._next_token()
        return tokens, token


def _scalar(tokens: list[_Token]) -> Any:
    """Convert the tokens of a HOCON value to a Python value, or to None if there are no tokens.

    A single unquoted token may be a number, a boolean or null. Anything else is joined into a string.
    """
    if not tokens:
        return None
    if len(tokens) == 1 and not tokens[0].is_quoted:
        return _literal(tokens[0].text)
    return "".join(_unquote(word.text) if word.is_quoted else word.text for word in tokens)


def _literal(word: str) -> Any:
    """Convert an unquoted word to a number, a boolean or None (for "null"), or return it unchanged if it is none of these."""
    if _INTEGER.fullmatch(word):
        return int(word)
    if _DECIMAL.fullmatch(word) and math.isfinite(float(word)):
        return float(word)
    return _KEYWORDS.get(word, word)


def _unquote(text: str) -> str:
    """Remove a HOCON string's quotes and decode its escape sequences; a triple-quoted string has none."""
    if text.startswith('"""'):
        return text[3:-3]
    return _ESCAPE.sub(_unescape, text[1:-1])


def _unescape(escape: re.Match[str]) -> str:
    """Return the character for a matched JSON escape sequence."""
    code = escape.group(1)
    if code.startswith("u"):
        return chr(int(code[1:], 16))
    return _ESCAPES[code]


def _unparsed_line_at(text: str, offset: int) -> UnparsedLine:
    """Return the line and column of a character offset, both counted from 1, with an excerpt of the text there."""
    line = text.count("\n", 0, offset) + 1
    column = offset - text.rfind("\n", 0, offset)
    return UnparsedLine(line, column, text[offset : offset + 80].partition("\n")[0])
