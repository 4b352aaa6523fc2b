# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group objects by a key."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Any


def group_by[T, Key](objects: Iterable[T], key: Callable[[T], Key | None]) -> dict[Key, list[T]]:
    """Group objects by key, preserving their order. Objects whose key is None or otherwise false are grouped under ""."""
    groups: dict[Any, list[T]] = defaultdict(list)
    for entry in objects:
        groups[key(entry) or ""].append(entry)
    return dict(groups)
