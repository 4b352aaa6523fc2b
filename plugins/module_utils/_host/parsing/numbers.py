# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Numbers as the tools print them.

Java prints the kernel's unsigned fields as signed. 8-bit and 16-bit values are converted back. 32-bit values are kept.
Each function raises ValueError for invalid input.
"""

from __future__ import annotations

import re

_INTEGER = re.compile(r"-?[0-9]{1,20}")
_INTEGERS = re.compile(r"(?:-?[0-9]{1,20} )*")
_MAC = re.compile(r"[0-9a-fA-F]{2}(?::[0-9a-fA-F]{2}){5}")


def integer(text: str) -> int:
    """A decimal number of at most 20 digits (an unsigned 64-bit number has no more)."""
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


def _ranged(text: str, low: int, high: int) -> int:
    value = integer(text)
    if not low <= value <= high:
        raise ValueError("out of range: " + text[:40])
    return value


def unsigned8(text: str) -> int:
    """An 8-bit number, printed signed or unsigned: -1 is 255."""
    return _ranged(text, -0x80, 0xFF) & 0xFF


def unsigned16(text: str) -> int:
    """A 16-bit number, printed signed or unsigned: -32512 is 0x8100."""
    return _ranged(text, -0x8000, 0xFFFF) & 0xFFFF


def signed32(text: str) -> int:
    """A 32-bit number as printed."""
    return _ranged(text, -0x80000000, 0xFFFFFFFF)


def mac(text: str) -> str:
    """A MAC address, lower-case."""
    if not _MAC.fullmatch(text):
        raise ValueError("not a MAC address: " + text[:40])
    return text.lower()
