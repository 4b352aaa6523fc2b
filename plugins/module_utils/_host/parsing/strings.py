# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Quoted values and lists, as configuration files write them."""

from __future__ import annotations


def unquote(value: str, quotes: str = "\"'") -> str:
    """Remove one pair of matching quotes around a value."""
    is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in quotes
    return value[1:-1] if is_quoted else value


def split_commas(text: str) -> list[str]:
    """The non-empty elements of a comma-separated list, without the white space around them."""
    return list(filter(None, map(str.strip, text.split(","))))
