# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep one object for a value that most hosts have in common. Shared values must not be modified."""

from __future__ import annotations

from collections.abc import Hashable
from functools import lru_cache
from typing import Any, TypeVar, cast

T = TypeVar("T")


def shared(value: T) -> T:
    """An equal value that was seen recently, or else this one. It must be hashable."""
    return shared_by_key(value, value)


def shared_by_key(key: Hashable, value: T) -> T:
    """The first value that came with this key, for values that cannot be hashed."""
    slot = _slot_for(key)
    if not slot:
        slot.append(value)
    return cast(T, slot[0])


@lru_cache(maxsize=512)
def _slot_for(_key: Hashable) -> list[Any]:
    return []
