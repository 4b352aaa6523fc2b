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

Objects, lists, strings in quotes or without, numbers, comments: what a rendered configuration has. Includes, substitutions and
additions (+=) of hand-written files are left to midolman_conf, which reads those.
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
_NUMBER = re.compile(r"-?[0-9]{1,19}")
_DECIMAL = re.compile(r"-?[0-9]{1,17}(?:\.[0-9]{1,17})?(?:[eE][+-]?[0-9]{1,3})?")
_WORDS = {"true": True, "false": False, "null": None}
_ESCAPE = re.compile(r'\\(["\\/bfnrt]|u[0-9a-fA-F]{4})')
_ESCAPES = {'"': '"', "\\": "\\", "/": "/", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t"}


class _Token(NamedTuple):
    kind: str  # a group of _TOKEN, or "end"
    text: str
    offset: int

    @property
    def is_name(self) -> bool:
        return self.kind in ("plain", "string")

    @property
    def is_quoted(self) -> bool:
        return self.kind in ("string", "triple")

    @property
    def is_separator(self) -> bool:
        return self.kind == "newline" or self.text == ","

    @property
    def is_part_of_value(self) -> bool:
        return self.is_quoted or self.kind == "plain" or self.text in (":", "=")


class _SyntaxError(ValueError):
    """A syntax error, with its offset."""

    def __init__(self, offset: int) -> None:
        super().__init__("not a configuration")
        self.offset = offset


@memoised
def parse(text: str) -> Parsed[dict[str, Any]]:
    """Values by dotted name ("agent.loggers.root"). Lists stay lists, an empty object is {}, and truncated input gives its complete
    values.
    """
    text = strip_ansi(text)
    error = error_message(text, ("[mn-conf]",))
    if error:
        return outcome(text, {}, False, [], error)
    reader = _Reader(text)
    unparsed: list[UnparsedLine] = []
    try:
        reader.read()
    except _SyntaxError as problem:
        unparsed.append(_position(text, problem.offset))
    complete = text.endswith("\n") or reader.ends_with_brace
    return outcome(text, reader.values, bool(reader.values) or reader.has_object, unparsed, truncated=not complete)


class _Reader:
    """Reads tokens into values by dotted name."""

    def __init__(self, text: str) -> None:
        self.values: dict[str, Any] = {}
        self.has_object = False  # a complete one, which may be empty
        self.ends_with_brace = False
        self._text = text
        self._offset = 0
        self._path: list[str] = []
        self._outer_depths: list[int] = []  # for each open brace, the length of the path outside it

    def read(self) -> None:
        """Read assignments until the end, with or without braces around them."""
        while True:
            token = self._next()
            is_inside_object = bool(self._outer_depths)
            if token.kind == "end" and not is_inside_object:
                return
            if token.is_separator:
                continue
            if token.is_name:
                self._read_member(token)
            elif token.text == "{" and not is_inside_object and not self.values:
                self._open_object([])
            elif token.text == "}" and is_inside_object:
                self._close_object()
            else:
                raise self._unexpected(token)

    def _next(self) -> _Token:
        """Consume the next significant token."""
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
        self._offset = token.offset

    def _unexpected(self, token: _Token) -> _SyntaxError:
        """The error for a token. For the end of the text, it points at the last character."""
        return _SyntaxError(min(token.offset, len(self._text) - 1))

    def _open_object(self, names: list[str]) -> None:
        self._outer_depths.append(len(self._path))
        self._path += names

    def _close_object(self) -> None:
        del self._path[self._outer_depths.pop() :]
        self.has_object = True
        self.ends_with_brace = not self._outer_depths

    def _read_member(self, first: _Token) -> None:
        """Read "name = value" or "name {"."""
        names = self._read_name(first)
        if len(self._path) + len(names) > _MAX_DEPTH:
            raise _SyntaxError(first.offset)
        sign = self._next()
        if sign.text not in ("{", "=", ":"):
            raise _SyntaxError(sign.offset)
        if sign.text == "{" or self._consume_opening_brace():
            self._open_object(names)
        else:
            self._read_value(".".join([*self._path, *names]))
        self.ends_with_brace = False

    def _read_name(self, token: _Token) -> list[str]:
        """Split a name into its parts, which are quoted if they contain dots."""
        names: list[str] = []
        while token.is_name:
            if token.is_quoted:
                names.append(_unquote(token.text))
            else:
                names.extend(filter(None, token.text.split(".")))
            token = self._next()
        self._put_back(token)
        return names

    def _consume_opening_brace(self) -> bool:
        """Consume a brace on this or a following line. Returns False, and consumes nothing, if something else comes first."""
        start = self._offset
        token = self._next()
        while token.kind == "newline":
            token = self._next()
        if token.text != "{":
            self._offset = start
        return token.text == "{"

    def _read_value(self, name: str) -> None:
        """Read a value up to the end of its line. One that runs into the end of the text may be truncated, and is dropped."""
        words, end = self._read_words()
        if end.text == "[" and not words:
            self.values[name] = self._read_list()
        elif end.is_separator or end.text == "}":
            self.values[name] = _scalar(words)
            self._put_back(end)
        elif end.kind != "end":
            raise self._unexpected(end)

    def _read_list(self) -> list[Any]:
        elements: list[Any] = []
        while True:
            words, end = self._read_words()
            if not end.is_separator and end.text != "]":
                # Lists of objects do not occur in MidoNet's configuration.
                raise self._unexpected(end)
            if words:
                elements.append(_scalar(words))
            if end.text == "]":
                return elements

    def _read_words(self) -> tuple[list[_Token], _Token]:
        """The tokens of one scalar value, and the token after them."""
        words = []
        token = self._next()
        while token.is_part_of_value:
            words.append(token)
            token = self._next()
        return words, token


def _scalar(words: list[_Token]) -> Any:
    if not words:
        return None
    if len(words) == 1 and not words[0].is_quoted:
        return _literal(words[0].text)
    return "".join(_unquote(word.text) if word.is_quoted else word.text for word in words)


def _literal(word: str) -> Any:
    """The number, boolean or null that an unquoted word stands for, or else the word."""
    if _NUMBER.fullmatch(word):
        return int(word)
    if _DECIMAL.fullmatch(word) and math.isfinite(float(word)):
        return float(word)
    return _WORDS.get(word, word)


def _unquote(text: str) -> str:
    if text.startswith('"""'):
        return text[3:-3]
    return _ESCAPE.sub(_unescape, text[1:-1])


def _unescape(escape: re.Match[str]) -> str:
    code = escape.group(1)
    if code.startswith("u"):
        return chr(int(code[1:], 16))
    return _ESCAPES[code]


def _position(text: str, offset: int) -> UnparsedLine:
    line = text.count("\n", 0, offset) + 1
    column = offset - text.rfind("\n", 0, offset)
    return UnparsedLine(line, column, text[offset : offset + 80].partition("\n")[0])
