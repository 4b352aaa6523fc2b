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


def most_common(values: Iterable[T]) -> T | None:
    """The most frequent value. The greatest wins a tie, so that the result does not depend on order."""
    counts = Counter(values)
    if not counts:
        return None
    highest = max(counts.values())
    tied = [value for value, count in counts.items() if count == highest]
    return max(tied, key=lambda value: (str(type(value)), value))
