# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warnings and errors that any nodetool command may print."""

from __future__ import annotations

import re

ERROR = re.compile(
    r"nodetool: |error: |Error: |.*Connection refused|.*command not found|.*ConnectException|-- StackTrace --"
    r"|.*: not found$|Failed to connect to "
)
_NOISE = re.compile(
    r"(?:at |\.\.\. [0-9]+ more|Caused by: |java\.|javax\.|com\.|org\.)\S.*"
    r"|.*(?:WARNING|WARN|warning): .*|WARN .*|Picked up [_A-Z]+: .*|Xshare.*|-- StackTrace --"
)
_DECIMAL = re.compile(r"-?[0-9]{1,15}(?:[.,][0-9]{1,15})?")
_SIZE = re.compile(r"([0-9]{1,12}(?:[.,][0-9]{1,6})?) (bytes|[KMGTP]i?B)")
# Cassandra divides by 1024 whether it prints KB or KiB.
_UNITS = {"bytes": 1, "KB": 1024, "MB": 1024**2, "GB": 1024**3, "TB": 1024**4, "PB": 1024**5}


def is_noise(text: str) -> bool:
    """Whether a line is a JVM warning or part of a stack trace."""
    return _NOISE.fullmatch(text) is not None


def size(text: str) -> int | None:
    """Bytes of "91.22 KiB", "866.58 KB", "0 bytes"; None for anything else."""
    match = _SIZE.fullmatch(text.strip())
    if match is None:
        return None
    amount, unit = match.groups()
    return round(float(amount.replace(",", ".")) * _UNITS[unit.replace("iB", "B")])


def decimal(text: str) -> float | None:
    """A decimal number with a point or a comma; None for anything else (NaN, too)."""
    if not _DECIMAL.fullmatch(text.strip()):
        return None
    return float(text.replace(",", "."))


def ratio(percent: str) -> float | None:
    """A percentage without its sign, as a ratio from 0 to 1; None for anything else."""
    value = decimal(percent)
    return None if value is None else round(value / 100, 6)
