# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A list and a mapping that keep their content compressed, so that 10,000 hosts fit into memory. PRIVATE to the collection.

Values read from them may be copies or shared, so do not modify them. They use pickle, and must never be stored in a record.
"""

from __future__ import annotations

import pickle
import zlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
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

    def __init__(self, entries: Iterable[T] = (), compress: bool = True, chunk: int = _CHUNK) -> None:
        self._packed: list[bytes] = []
        self._plain: list[T] = []
        self._compress, self._chunk = compress, chunk
        for some in chunks(entries):
            self.extend(some)

    def extend(self, entries: Iterable[T]) -> None:
        self._plain += entries
        if self._compress and len(self._plain) >= self._chunk:
            self._packed.append(zlib.compress(pickle.dumps(self._plain), 1))
            self._plain = []

    def __iter__(self) -> Iterator[T]:
        return chain(chain.from_iterable(map(pickle.loads, map(zlib.decompress, self._packed))), self._plain)

    def __bool__(self) -> bool:
        return bool(self._packed or self._plain)


def to_columns(rows: Sequence[Sequence[Any]]) -> list[Any]:
    """Rows as their number and their columns. A column of equal values has only one, which makes this much cheaper to store."""
    return [len(rows), *(column[:1] if column.count(column[0]) == len(rows) else column for column in zip(*rows, strict=True))]


def from_columns(table: Sequence[Any]) -> list[Sequence[Any]]:
    """The columns of to_columns() in full."""
    return [column if len(column) > 1 else column * table[0] for column in table[1:]]


class PackedDict(Mapping[str, Any]):
    """A read-only mapping whose values are compressed one by one. Made by a Packer."""

    __slots__ = ("_columns", "_values")

    def __init__(self, columns: Mapping[str, tuple[int, bytes]], values: tuple[Any, ...]) -> None:
        self._columns, self._values = columns, values

    def __getitem__(self, name: str) -> Any:
        place, sample = self._columns[name]
        value = self._values[place]
        return _unpack(value, sample) if isinstance(value, bytes) else value

    def get(self, key: str, default: Any = None) -> Any:  # twice as fast as the inherited one
        return self[key] if key in self._columns else default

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

    def pack(self, values: Mapping[str, Any], plain: Collection[str] = ()) -> PackedDict:
        """plain: keys whose values are kept as they are."""
        self._columns = self._columns or {name: (place, b"") for place, name in enumerate(values)}
        return PackedDict(
            self._columns,
            tuple(values[name] if values[name] is None or name in plain else self._one(name, values[name]) for name in self._columns),
        )

    def _one(self, name: str, value: Any) -> bytes:
        data = pickle.dumps(value)
        if (name, data) not in self._seen:
            place, sample = self._columns[name]
            self._columns[name] = place, (sample := sample or data[: 2**-_WINDOW])
            deflate = zlib.compressobj(2, wbits=_WINDOW, memLevel=5, zdict=sample)
            self._seen[name, data] = deflate.compress(data) + deflate.flush()
        return self._seen[name, data]
