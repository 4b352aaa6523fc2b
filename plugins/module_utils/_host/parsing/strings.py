# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""String helpers: parse the quoted values and lists of configuration files, and convert output back to bytes."""

from __future__ import annotations


def unquote(value: str, quotes: str = "\"'") -> str:
    """Remove one pair of matching quotes around a value."""
    is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in quotes
    return value[1:-1] if is_quoted else value


def split_commas(text: str) -> list[str]:
    """Split a comma-separated list, stripping each element and dropping empty ones."""
    return list(filter(None, map(str.strip, text.split(","))))


def sent_bytes(text: str, errors: str) -> bytes:
    """Convert decoded output back to the bytes that the host sent, including any that were not valid UTF-8.

    Args:
        errors: The codec error handler to fall back on if the text has a surrogate that does not represent such a byte.
    """
    try:
        return text.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:
        return text.encode("utf-8", errors)
