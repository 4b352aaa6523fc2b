# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse numbers in command output. Fixed-width numbers, which Java prints as signed, are parsed by flows/values.py."""

from __future__ import annotations

import re

_INTEGER = re.compile(r"-?[0-9]{1,20}")
_INTEGERS = re.compile(r"(?:-?[0-9]{1,20} )*")


def integer(text: str) -> int:
    """Parse a decimal integer of at most 20 digits, which is enough for any unsigned 64-bit number.

    Raises:
        ValueError: The text is anything else.
    """
    if not _INTEGER.fullmatch(text):
        raise ValueError("not a number: " + text[:40])
    return int(text)


def maybe_integer(text: str) -> int | None:
    """Parse a decimal integer of at most 20 digits, or return None for any other text."""
    # Most numbers are plain digits, which are recognised faster without the regular expression.
    is_unsigned = text.isdigit() and text.isascii() and len(text) <= 20
    return int(text) if is_unsigned or _INTEGER.fullmatch(text) else None


def optional_int(digits: str | None) -> int | None:
    """Convert an optional group of a regular expression to an integer, or to None if the group is empty or did not match."""
    return int(digits) if digits else None


def utc_offset_s(sign: str, hours: str, minutes: str) -> int:
    """Convert the parts of a UTC offset to seconds, such as ("+", "09", "00") to 32400."""
    seconds = (int(hours) * 60 + int(minutes)) * 60
    return -seconds if sign == "-" else seconds


def maybe_integers(text: str) -> list[int] | None:
    """Parse whitespace-separated decimal integers, or return None if any word is not one."""
    words = text.split()
    normalised = " ".join([*words, ""])  # the pattern expects one space after each number
    if not _INTEGERS.fullmatch(normalised):
        return None
    return list(map(int, words))
