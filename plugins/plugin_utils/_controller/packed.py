# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A list and a mapping that keep their content compressed, so that 10,000 hosts fit into memory. PRIVATE to the collection.

Values read from them may be copies or shared, so do not modify them. They use pickle, and must never be stored in a record.
"""

from __future__ import annotations

import pickle
import zlib
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import chain, islice
from typing import Any, Generic, TypeVar

T = TypeVar("T")

LARGE_FLEET = 1200  # hosts above which compressing is worth its time
_CHUNK = 500
_WINDOW = -13  # raw deflate with 8 KiB: a larger window takes longer to set up than a small value takes to compress


def chunks(entries: Iterable[T]) -> Iterator[list[T]]:
    """The entries in lists of a few hundred."""
    rest = iter(entries)
    while chunk := list(islice(rest, _CHUNK)):
        yield chunk


class PackedList(Generic[T]):
    """A list that can only be extended and iterated. With compress=False it is as fast and as large as a plain one."""

    def __init__(self, entries: Iterable[T] = (), compress: bool = True) -> None:
        self._packed: list[bytes] = []
        self._plain: list[T] = []
        self._compress = compress
        for chunk in chunks(entries):
            self.extend(chunk)

    def extend(self, entries: Iterable[T]) -> None:
        self._plain += entries
        if self._compress and len(self._plain) >= _CHUNK:
            self._packed.append(zlib.compress(pickle.dumps(self._plain), 1))
            self._plain = []

    def __iter__(self) -> Iterator[T]:
        return chain(chain.from_iterable(map(pickle.loads, map(zlib.decompress, self._packed))), self._plain)

    def __bool__(self) -> bool:
        return bool(self._packed or self._plain)


class PackedDict(Mapping[str, Any]):
    """A read-only mapping whose values are compressed one by one. Made by a Packer."""

    __slots__ = ("_columns", "_values")

    def __init__(self, columns: Mapping[str, tuple[int, bytes]], values: tuple[bytes | None, ...]) -> None:
        self._columns, self._values = columns, values

    def __getitem__(self, name: str) -> Any:
        place, sample = self._columns[name]
        value = self._values[place]
        return value and _unpack(value, sample)

    def get(self, key: str, default: Any = None) -> Any:  # twice as fast as the inherited one
        place, sample = self._columns.get(key) or (None, b"")
        return default if place is None else (value := self._values[place]) and _unpack(value, sample)

    def __iter__(self) -> Iterator[str]:
        return iter(self._columns)

    def __len__(self) -> int:
        return len(self._columns)


@lru_cache(maxsize=256)
def _unpack(value: bytes, sample: bytes) -> Any:
    return pickle.loads(zlib.decompressobj(_WINDOW, sample).decompress(value))


class Packer:
    """Packs mappings that have the same keys and similar values: the first value of a key is the compression dictionary of the rest."""

    def __init__(self) -> None:
        self._columns: dict[str, tuple[int, bytes]] = {}
        self._seen: dict[tuple[str, bytes], bytes] = {}

    def pack(self, values: Mapping[str, Any]) -> PackedDict:
        self._columns = self._columns or {name: (place, b"") for place, name in enumerate(values)}
        return PackedDict(self._columns, tuple(None if values[name] is None else self._one(name, values[name]) for name in self._columns))

    def _one(self, name: str, value: Any) -> bytes:
        data = pickle.dumps(value)
        if (name, data) not in self._seen:
            place, sample = self._columns[name]
            self._columns[name] = place, (sample := sample or data[: 2**-_WINDOW])
            deflate = zlib.compressobj(4, wbits=_WINDOW, memLevel=5, zdict=sample)
            self._seen[name, data] = deflate.compress(data) + deflate.flush()
        return self._seen[name, data]
