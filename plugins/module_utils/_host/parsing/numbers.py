# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Numbers as the tools print them. Those of a fixed width, which Java prints signed, are read by flows/values.py."""

from __future__ import annotations

import re

_INTEGER = re.compile(r"-?[0-9]{1,20}")
_INTEGERS = re.compile(r"(?:-?[0-9]{1,20} )*")


def integer(text: str) -> int:
    """A decimal number of at most 20 digits (an unsigned 64-bit number has no more). Raises ValueError for anything else."""
    if not _INTEGER.fullmatch(text):
        raise ValueError("not a number: " + text[:40])
    return int(text)


def maybe_integer(text: str) -> int | None:
    """A decimal number, or None for anything else."""
    # Most numbers are plain digits, which are recognised faster without the regular expression.
    is_unsigned = text.isdigit() and text.isascii() and len(text) <= 20
    return int(text) if is_unsigned or _INTEGER.fullmatch(text) else None


def optional_int(digits: str | None) -> int | None:
    """The number in an optional group of a regular expression; None if the group did not match."""
    return int(digits) if digits else None


def utc_offset_s(sign: str, hours: str, minutes: str) -> int:
    """Local time minus UTC in seconds, from the parts of "+0900"."""
    seconds = (int(hours) * 60 + int(minutes)) * 60
    return -seconds if sign == "-" else seconds


def maybe_integers(text: str) -> list[int] | None:
    """Decimal numbers with white space between them, or None when there is anything else."""
    words = text.split()
    return list(map(int, words)) if _INTEGERS.fullmatch(" ".join([*words, ""])) else None
