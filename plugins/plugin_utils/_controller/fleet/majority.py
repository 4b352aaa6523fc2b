# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for comparing values across hosts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Any, TypeVar

T = TypeVar("T")


def lower(word: Any) -> str | None:
    """Convert to lower case, passing None through."""
    return None if word is None else str(word).lower()


def most_common(values: Iterable[T], preferred: object = None) -> T | None:
    """The most frequent value. The preferred one wins a tie, or else the greatest, so that the result does not depend on order."""
    counts = Counter(values)
    return max(counts, key=lambda value: (counts[value], value == preferred, str(type(value)), value), default=None)
