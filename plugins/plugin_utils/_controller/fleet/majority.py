# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for comparing values across hosts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Any


def lower(word: Any) -> str | None:
    """Convert to lower case, passing None through."""
    return None if word is None else str(word).lower()


def most_common[T](values: Iterable[T], preferred: object = None) -> T | None:
    """Return the most frequent value, or None if there are no values.

    A tie goes to `preferred`, or else to the greatest value, so that the result does not depend on the order.
    """
    counts = Counter(values)
    return max(counts, key=lambda value: (counts[value], value == preferred, str(type(value)), value), default=None)
