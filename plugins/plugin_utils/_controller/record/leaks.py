# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Search an anonymised record for the values that it should no longer contain.

This shares no pattern with anonymous.py, so that a mistake there cannot hide here too. It compares whole words with the known values, and
does not know what an address looks like.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from msgspec import Struct

from .names import name_of

# Every value consists of these characters, so it lies within one such token.
_TOKEN = re.compile(r"[\w.:-]+")
_WORD_START = re.compile(r"(?<![^\W_])")
_JSON_CHARACTER = re.compile(r"\\u([0-9a-fA-F]{4})")
# These end a word although they are letters: JSON's escapes of white space, and the prefix of an interface that is named after its port.
_SEPARATOR = re.compile(r"\\[nrt]|(?:tap|qvo|qvb|qbr)(?=[0-9a-f]{8}-)")


class Leak(Struct, frozen=True):
    """A file that contains a hidden value: its path within the record, and the kind of the value."""

    file: str
    kind: str


def find_leak(directory: Path, hidden: Mapping[str, str], allowed: Iterable[str]) -> Leak | None:
    """Return the first file below a directory whose name or content has a hidden value as a whole word, in any case.

    Args:
        hidden: The kind of each value to search for.
        allowed: The aliases. One may equal a hidden value or contain it, as a MAC address may contain the host name "c2".

    Raises:
        OSError: A file cannot be read.
    """
    search = _Search(hidden, allowed)
    for path in sorted(directory.rglob("*")):
        relative = path.relative_to(directory)
        kind = search.kind_in("/".join(map(name_of, relative.parts)))
        if not kind and path.is_file():
            kind = search.kind_in(path.read_text("utf-8", "surrogateescape"))
        if kind:
            return Leak(str(relative), kind)
    return None


class _Search:
    """A search for many values at once, whose time does not grow with their number."""

    def __init__(self, hidden: Mapping[str, str], allowed: Iterable[str]) -> None:
        self._kinds = {value.lower(): kind for value, kind in hidden.items()} | {value.lower(): "" for value in allowed}
        self._lengths = sorted(set(map(len, self._kinds)), reverse=True)
        self._clean_tokens = {value for value, kind in self._kinds.items() if not kind}

    def kind_in(self, text: str) -> str:
        """Return the kind of a hidden value in the text, or "" if it has none."""
        text = _JSON_CHARACTER.sub(lambda match: chr(int(match[1], 16)), text)
        tokens = set(_TOKEN.findall(_SEPARATOR.sub(" ", text).lower())) - self._clean_tokens
        for token in sorted(tokens):
            if kind := self._kind_in_token(token):
                return kind
        self._clean_tokens |= tokens
        return ""

    def _kind_in_token(self, token: str) -> str:
        """Return the kind of the first hidden value in a token that is not part of an alias, or ""."""
        end_of_alias = 0
        for word in _WORD_START.finditer(token):
            if word.start() < end_of_alias:
                continue
            value = self._longest_value_at(token, word.start())
            if value and self._kinds[value]:
                return self._kinds[value]
            end_of_alias = word.start() + len(value)
        return ""

    def _longest_value_at(self, token: str, start: int) -> str:
        """Return the longest hidden value or alias that begins at `start` and ends with a word, or ""."""
        for length in self._lengths:
            end = start + length
            if end <= len(token) and token[start:end] in self._kinds and not token[end : end + 1].isalnum():
                return token[start:end]
        return ""
