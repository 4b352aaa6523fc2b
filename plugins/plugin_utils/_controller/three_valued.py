# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three-valued logic for conditions that cannot always be decided. None means unknown."""

from __future__ import annotations

from collections.abc import Iterable


def all_of(conditions: Iterable[bool | None]) -> bool | None:
    """Return False if any condition is false, otherwise None if any is unknown (None), otherwise True."""
    values = set(conditions)
    if False in values:
        return False
    return None if None in values else True


def any_of(conditions: Iterable[bool | None]) -> bool | None:
    """Return True if any condition is true, otherwise None if any is unknown (None), otherwise False."""
    values = set(conditions)
    if True in values:
        return True
    return None if None in values else False


def negate(condition: bool | None) -> bool | None:
    """Return the opposite of a condition, or None if it is unknown."""
    return None if condition is None else not condition


def certain[T](found: T, is_complete: bool) -> T | None:
    """Return the result of a search, or None (unknown) if it found nothing in incomplete data.

    Args:
        found: The result. False, 0 or an empty collection means that nothing was found.
        is_complete: Whether all the data was available, so that finding nothing proves absence.
    """
    return found if found or is_complete else None
