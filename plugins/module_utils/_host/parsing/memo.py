# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cache parser results, because most lines and most configuration files are the same on every host of a fleet."""

from __future__ import annotations

from functools import partial, update_wrapper
from typing import Callable, Dict, TypeVar

T = TypeVar("T")

_MAX_CHARACTERS = 200_000  # total length of the cached inputs of one function


class _Memo(Dict[str, T]):
    """A dict from input text to parser result that calls the parser for a missing key."""

    def __init__(self, parse: Callable[[str], T]) -> None:
        super().__init__()
        self._parse = parse
        self._cached_characters = 0

    def __missing__(self, text: str) -> T:
        """Parse a text and cache the result, first evicting the older half of the entries if the cache is full."""
        if self._cached_characters > _MAX_CHARACTERS:
            for old_text in list(self)[: len(self) // 2 + 1]:
                self._cached_characters -= len(old_text)
                del self[old_text]
        self._cached_characters += len(text)
        result = self[text] = self._parse(text)
        return result


def memoised(parse: Callable[[str], T]) -> Callable[[str], T]:
    """Decorate a pure function of one string so that its results are cached.

    Callers share the results and must not change them. Unlike functools.lru_cache, the cache is limited by the total length of the inputs,
    because they come from untrusted hosts and can be of any size.
    """
    return update_wrapper(partial(_Memo(parse).__getitem__), parse)
