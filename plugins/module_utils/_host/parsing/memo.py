# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Most lines, and most configuration files, are the same on every host of a fleet: read them once."""

from __future__ import annotations

from functools import partial, update_wrapper
from typing import Callable, Dict, TypeVar

T = TypeVar("T")

_MAX_CHARACTERS = 200_000  # of the texts that one function remembers


class _Memo(Dict[str, T]):
    def __init__(self, read: Callable[[str], T]) -> None:
        super().__init__()
        self._read, self._characters = read, 0

    def __missing__(self, text: str) -> T:
        if self._characters > _MAX_CHARACTERS:
            for old in list(self)[: len(self) // 2 + 1]:
                self._characters -= len(old)
                del self[old]
        self._characters += len(text)
        found = self[text] = self._read(text)
        return found


def memoised(read: Callable[[str], T]) -> Callable[[str], T]:
    """Cache the results of a pure function of one text. Callers share them, and must not change them.

    Unlike functools.lru_cache it is bounded by the length of the texts, which comes from untrusted hosts.
    """
    return update_wrapper(partial(_Memo(read).__getitem__), read)
