# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Logic for conditions that cannot always be decided. None means undecidable."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypeVar

T = TypeVar("T")


def all_of(conditions: Iterable[bool | None]) -> bool | None:
    values = set(conditions)
    if False in values:
        return False
    return None if None in values else True


def any_of(conditions: Iterable[bool | None]) -> bool | None:
    values = set(conditions)
    if True in values:
        return True
    return None if None in values else False


def negate(condition: bool | None) -> bool | None:
    return None if condition is None else not condition


def certain(found: T, is_complete: bool) -> T | None:
    """What a search has found. If that is nothing (False, 0 or empty) and the evidence is incomplete, the result is None."""
    return found if found or is_complete else None
