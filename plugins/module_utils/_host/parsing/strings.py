# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Quoted values and lists, as configuration files write them, and the bytes behind a text."""

from __future__ import annotations


def unquote(value: str, quotes: str = "\"'") -> str:
    """Remove one pair of matching quotes around a value."""
    is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in quotes
    return value[1:-1] if is_quoted else value


def split_commas(text: str) -> list[str]:
    """The non-empty elements of a comma-separated list, without the white space around them."""
    return list(filter(None, map(str.strip, text.split(","))))


def sent_bytes(text: str, errors: str) -> bytes:
    """The bytes that the host sent. errors: how to encode a text with a surrogate that stands for no byte."""
    try:
        return text.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:
        return text.encode("utf-8", errors)
